"""Explains a schedule's lines on a failure card. A caption's placeholders are the parameters of its step."""

from faultlab.checks.judging.swarm import lines
from faultlab.checks.judging.swarm.simulation import Simulation
from faultlab.i18n import N_, _, number

COMMON = {
    "wait": N_("Wait {seconds} s"),
    "wait_for": N_("Wait up to {seconds} s for this event; its node becomes 'that node'"),
    "reboot": N_("Crash, and restart immediately"),
    "isolate": N_("Cut these nodes off from the rest"),
    "cut": N_("Drop all messages {sources} → {targets}"),
    "reconnect": N_("End all partitions"),
    "lose": N_("Drop the next messages {sources} → {targets} ({count} per link)"),
    "delay": N_("Delay the next messages {sources} → {targets} by {seconds} s ({count} per link)"),
    "replay": N_("Redeliver old messages {sources} → {targets} ({count} per link), skipping the latest {skip}"),
    "weather": N_("Set the network's loss rate, duplication rate, and jitter (0 if omitted)"),
    "heal": N_("Repair all faults"),
    "recover": N_("Repair all faults, and expect the system to work again"),
    "outlast_limits": N_("Wait long enough to exceed the limits in your code"),
}


def caption(simulation: type[Simulation], line: str) -> str:
    """Return "" for a step that speaks for itself, such as `crash('A')`."""
    owner: type = simulation
    name, args, keywords = lines.parse(owner, line)
    template = simulation.captions.get(name) or COMMON.get(name)
    if template is None:
        return ""
    call = lines.signatures(owner)[name].bind(*args, **keywords)
    call.apply_defaults()
    values = {key: number(value, 3) if type(value) is float else value for key, value in call.arguments.items()}
    return _(template, **values)
