"""The actions that each component on the map offers. Their help says what they do, never when they're right."""

from typing import Any

from faultlab.i18n import _, number
from faultlab.models.oncall.actions import VERBS, parse_command
from faultlab.models.oncall.controls import Controls
from faultlab.models.oncall.engine import Bank
from faultlab.models.oncall.system import DEPENDENCY_S, PARTITIONS, PARTNERS, RPO_S, ZONES
from faultlab.widgets.oncall.words import action_text

Json = dict[str, Any]


def levers(component: str, bank: Bank) -> list[Json]:
    """Return the component's levers. A lever is a labeled row of buttons, with optional help."""
    controls = bank.controls
    if component == "gateway":
        return _gateway_levers(controls)
    if component in DEPENDENCY_S:
        fallbacks = {
            "fraud": _("After a timeout, the transfer goes ahead unchecked. Ask the owner before you cut it."),
            "bureau": _("After a timeout, the page is shown without an offer."),
        }
        return [_timeout_lever(controls, component, fallbacks[component])]
    if component in ("primary", "replica"):
        return _database_levers(controls, bank.unreplicated_writes)
    if component == "cache":
        restart = button(controls, "restart cache", _("Restart"))
        return [_lever(_("Process"), _("The cache is kept only in memory."), [restart])]
    available = [_instances_lever(controls, component)]
    if component == "workers":
        options = [button(controls, f"dead-letter {name}", name) for name in PARTITIONS]
        available.append(_lever(_("Dead-letter"), _("Sets aside the first message in a partition."), options))
    else:
        shed_percent = str(round(100 * controls.shed[component]))
        options = _choices(controls, f"shed {component}", shed_percent, "{}%")
        available.append(_lever(_("Shed load"), _("The gateway rejects this share, and counts it as errors."), options))
    if component == "accounts":
        available.append(_reads_lever(controls))
    return available


def button(controls: Controls, command: str, label: str, *, is_on: bool | None = None, enabled: bool = True) -> Json:
    """Describe a button. Pass `is_on` if it shows the state of a setting. A pending command is always disabled."""
    action = parse_command(command)
    return {
        "command": command,
        "label": label,
        "title": _("{action} (takes {n} s)", action=action_text(action, controls), n=controls.delay_s(action)),
        "delay_s": controls.delay_s(action),
        "is_on": is_on,
        "is_pending": controls.is_pending(command),
        "is_available": enabled and not controls.is_pending(command),
    }


def _lever(label: str, help_text: str, options: list[Json]) -> Json:
    return {"label": label, "help": help_text, "options": options}


def _choices(controls: Controls, prefix: str, current: str, template: str = "{}", enabled: bool = True) -> list[Json]:
    """Return a button for each value of a setting. `prefix` is the command without its value, as in "shed accounts"."""
    buttons = []
    for value in VERBS[prefix.split()[0]].arguments[-1]:
        label = template.format(number(float(value), 1) if value[0].isdigit() else value)
        is_on = value == current
        buttons.append(button(controls, f"{prefix} {value}", label, is_on=is_on, enabled=enabled and not is_on))
    return buttons


def _timeout_lever(controls: Controls, callee: str, help_text: str) -> Json:
    current = f"{controls.timeout_s[callee]:g}"
    return _lever(_("Timeout, s"), help_text, _choices(controls, f"timeout {callee}", current))


def _gateway_levers(controls: Controls) -> list[Json]:
    zones = []
    for zone in ZONES:
        is_drained = zone not in controls.zones
        verb = "restore" if is_drained else "drain"
        is_last_zone = not is_drained and len(controls.zones) == 1
        zones.append(button(controls, f"{verb} {zone}", zone, is_on=is_drained, enabled=not is_last_zone))
    partners = []
    for partner in PARTNERS:
        is_throttled = partner in controls.throttled
        verb = "unthrottle" if is_throttled else "throttle"
        partners.append(button(controls, f"{verb} {partner}", partner, is_on=is_throttled))
    return [
        _lever(_("Drain a zone"), "", zones),
        _lever(_("Throttle a partner to its quota"), "", partners),
        _lever(_("Retries"), "", _choices(controls, "retries", str(controls.retries))),
        _timeout_lever(controls, "gateway", ""),
    ]


def _instances_lever(controls: Controls, component: str) -> Json:
    options = _choices(controls, f"scale {component}", str(controls.instances_per_zone[component]))
    options.append(button(controls, f"restart {component}", _("Restart")))
    help_text = _("Instances hold database connections. A restart takes most of them down for a minute.")
    return _lever(_("Instances per zone"), help_text, options)


def _reads_lever(controls: Controls) -> Json:
    options = _choices(controls, "reads", controls.reads_from, enabled=not controls.has_failed_over)
    return _lever(_("Read from"), _("The connections of accounts move too."), options)


def _database_levers(controls: Controls, unreplicated: int) -> list[Json]:
    is_done = controls.has_failed_over
    failover = button(controls, "failover", _("Fail over"), is_on=True if is_done else None, enabled=not is_done)
    failover["confirm"] = _("Click again to confirm")
    at_risk = number(unreplicated)
    help_text = _("Stops writes for a minute, and can't be undone. Commits that it would lose now: {n}.", n=at_risk)
    help_text += " " + _("If you must fail over, the RPO allows {n} s of lag.", n=number(RPO_S))
    return [_reads_lever(controls), _lever(_("Promote the replica"), help_text, [failover])]
