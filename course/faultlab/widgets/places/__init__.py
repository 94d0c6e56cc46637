"""Hot, warm, and cold backups in two regions: which ones survive a disaster, and how long recovery takes.

A hot backup is a running standby, a warm one is a file to load, and a cold one must first be retrieved from an archive.
`models/backup_plan.py` picks the backup to recover from. To check another warm or cold one, the panel simulates
the same disaster with only that backup. Each backup is drawn as a card, which the learner can click to turn it off.

Unreadable backups and stalled backup jobs are left to exercise 3.3.
"""

import math
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import accumulate
from typing import Any

from faultlab import i18n
from faultlab.formatting import price, rough_minutes
from faultlab.i18n import N_, _, ngettext, years
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import DAY_H, HERE, LOG, REGION, STANDBY, TRANSACTIONS, Copy, Disaster, Outcome, Plan
from faultlab.models.prices import DEEP, MONTH_D
from faultlab.widgets.kit.answers import option_for
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, hidden_list, number, outcome, preset, question, toggle

HOT, WARM, COLD, NOTHING = "hot", "warm", "cold", "nothing"
# A backup's fate in a disaster: used for recovery, unusable, not needed, or turned off.
USED, STRUCK, SPARE, OFF = "used", "struck", "spare", "off"
RPO_H, RTO_H = 30 / 3600, 15 / 60
PRACTICE_D = 30.0  # days between restore tests
# The options of the downtime and data loss questions, each with its upper limit in hours.
DOWNTIMES = (("minutes", 0.25), ("hour", 3.0), ("longer", 1e9))
LOSSES = (("seconds", 1 / 60), ("hours", DAY_H), ("longer", 1e9))

# A bank's payments, with every kind of backup. Only the cold one is immutable.
USUAL = Plan(
    copies={
        TRANSACTIONS.name: (
            Copy(model.CHANGES, HERE, every_h=6, keep_d=10),
            Copy(STANDBY, model.ZONE, synchronous=True),
            Copy(STANDBY, REGION),
            Copy(model.CHANGES, REGION, every_h=6, keep_d=10),
            Copy(LOG, REGION, keep_d=10),
            Copy(model.FULL, REGION, every_h=MONTH_D * DAY_H, keep_d=7 * model.YEAR_D, store=DEEP, locked=True),
        )
    },
    first={
        model.ZONE_LOST.name: model.SWITCH,
        model.REGION_LOST.name: model.SWITCH,
        model.MISTAKE.name: model.RESTORE,
        model.DAMAGE.name: model.RESTORE,
        model.RANSOM.name: model.RESTORE,
    },
    practice_d={TRANSACTIONS.name: PRACTICE_D},
)
COPIES = USUAL.copies[TRANSACTIONS.name]

HAPPENS = {
    model.ZONE_LOST.name: N_("Zone outage"),
    model.REGION_LOST.name: N_("Region outage"),
    model.MISTAKE.name: N_("Dropped table"),
    model.DAMAGE.name: N_("Data corruption"),
    model.RANSOM.name: N_("Ransomware attack"),
}
TITLES = {HOT: N_("Hot backup"), WARM: N_("Warm backup"), COLD: N_("Cold backup"), LOG: N_("WAL archive")}
PLACE_WORDS = {HERE: N_("Primary zone"), model.ZONE: N_("Second zone"), REGION: N_("Second region")}
# The reasons why a backup can be unusable.
WHY = {
    "place": N_("Lost in the outage"),
    "same": N_("Bad writes replicated"),
    "too short": N_("Retention too short"),
    "not locked": N_("Deleted by attacker"),
    "never restored": N_("Restore failed"),
    "alone": N_("No base backup"),
}
STEPS = {
    "notice": N_("Detection"),
    "decide": N_("Decision"),
    "promote": N_("Promotion"),
    "load": N_("Data load"),
    "wait for the archive": N_("Archive retrieval"),
    "try the standby": N_("Failover attempt"),
    "check": N_("Verification"),
    "replay the log": N_("WAL replay"),
    "work out what to do": N_("Recovery planning"),
    "clients follow": N_("Client reconnection"),
    "open the copy": N_("Backup mounting"),
}


class PlacesPanel(Panel):
    topic = "places"

    def describe(self) -> dict[str, Any]:
        disasters = [(name, _(label)) for name, label in HAPPENS.items()]
        return {
            "title": _("Hot, warm, and cold backups"),
            "chance": False,
            "question": questions()["region"],
            "reading": _("A hot backup is already running, a warm one must be loaded, and a cold one is archived."),
            "controls": [
                choice("disaster", _("Disaster type"), model.REGION_LOST.name, disasters),
                toggle("practised", _("Regular restore tests"), True),
                toggle("locked", _("Immutable backups"), False),
                # The bank's usual plan, without its standby in the other region.
                hidden_list("off", [{"copy": COPIES.index(Copy(STANDBY, REGION))}]),
            ],
            "presets": presets(questions()),
            "words": _words(),
        }

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        disaster = model.DISASTERS[params["disaster"]]
        turned_off = {item.get("copy") for item in params["off"]}
        copies = list(COPIES)
        if params["locked"]:
            copies = [copy if copy.kind == STANDBY else replace(copy, locked=True) for copy in copies]
        enabled = [copy for i, copy in enumerate(copies) if i not in turned_off]
        plan = plan_of(enabled, params["practised"], disaster)
        recovery = model.suffer(plan, TRANSACTIONS, disaster)
        cards = [
            card_of(i, copy, on=i not in turned_off, plan=plan, disaster=disaster, found=recovery)
            for i, copy in enumerate(copies)
        ]
        monthly_usd = sum(model.cost_usd_month(TRANSACTIONS, copy) for copy in enabled)

        summary = sentence(recovery)
        loss = _compare_with_objective(recovery.loss_h, RPO_H)
        if recovery.copy is None:
            loss["text"] = _("all data")
        elif disaster.since_h:
            # The RPO covers only what was written before the incident, but the restore discards everything since.
            since = duration(disaster.since_h)
            loss["text"] = _("{loss} + {since} rolled back", loss=loss["text"], since=since)
            summary += " " + _("Writes from the last {since} are also rolled back.", since=since)
        return {
            "guide": _steps(cards, recovery, disaster),
            "lost": list(disaster.lost),
            "places": [[card for card in cards if card["place"] == place] for place in model.PLACES],
            "loss": loss,
            "downtime": _compare_with_objective(recovery.downtime_h, RTO_H),
            "steps": _phases(recovery) if recovery.copy else [],
            "price": price(monthly_usd),
            "answers": {
                "which": outcome(used_kind(recovery), summary),
                "downtime": outcome(span(recovery.downtime_h, DOWNTIMES), summary),
                "loss": outcome(span(recovery.loss_h, LOSSES), summary),
            },
            "numbers": [
                number(_("Data loss"), duration(recovery.loss_h)),
                number(_("Downtime"), duration(recovery.downtime_h)),
                *(number(f"… {_(STEPS[name])}", duration(hours)) for name, hours in recovery.steps),
                number(_("Monthly backup cost"), price(monthly_usd)),
            ],
            "summary": summary,
            "log": [in_words(card) for card in cards],
        }


def _phases(recovery: Outcome) -> list[dict[str, Any]]:
    ends_h = accumulate(hours for _name, hours in recovery.steps)
    return [
        {"from": end_h - hours, "to": end_h, "text": f"{_(STEPS[name])}: {duration(hours)}", "total": duration(end_h)}
        for (name, hours), end_h in zip(recovery.steps, ends_h, strict=True)
    ]


def _steps(cards: Sequence[Mapping[str, Any]], recovery: Outcome, disaster: Disaster) -> list[Step]:
    """Return the guide: the disaster, each backup that the recovery uses, any verification, and the result.

    In each step, `waiting` lists the backups that aren't in use yet, and `phases` counts the finished phases."""
    caught_up = _("Catching up") if disaster.since_h else _("All but the last {loss}", loss=duration(recovery.loss_h))
    size, speed = i18n.number(TRANSACTIONS.size_gb), i18n.number(model.LOAD_GB_H / 60)
    loading = _("{gb} GB at {speed}\u00a0GB/min", gb=size, speed=speed)
    actions = {
        HOT: (_("The hot backup is already running, so it takes over."), _("Nothing to load")),
        WARM: (_("A warm backup is only a file, so it has to be loaded into a database."), loading),
        COLD: (_("The cold backup has to be retrieved from the archive, then loaded."), _("Waiting for the archive")),
        LOG: (_("Replaying the write-ahead log (WAL) adds the writes made since that backup."), caught_up),
    }
    used = [card for card in cards if card["fate"] == USED]
    waiting = [card["i"] for card in used]
    unusable = sum(card["fate"] == STRUCK for card in cards)
    text = _("The database needs recovery, and you can't use {n} of its backups.", n=unusable)
    phases = sum(name == "notice" for name, _hours in recovery.steps)  # only detection is over
    opening = step(text, key=not used, waiting=waiting, phases=phases, says=_(HAPPENS[disaster.name]), tone="failed")

    steps = []
    for n, card in enumerate(used, 1):
        text, callout = actions[card["kind"]]
        phases = len(recovery.steps) - 1 - len(waiting[n:])  # all but the last, less one for each backup still to come
        steps.append(step(text, key=n == 1, waiting=waiting[n:], phases=phases, says=callout, source=card["i"]))
    restored = used_kind(recovery) in (WARM, COLD)
    if restored:
        steps.append(step(_("The team verifies the restored data before letting clients back in."), waiting=[]))
    steps.append(step("", waiting=[], says=_("Back online") if restored else "", tone="ok"))
    remote = bool(used) and used[0]["place"] == REGION
    return [opening, *(later | {"remote": remote} for later in steps)]


def presets(asked: Mapping[str, Any]) -> list[dict[str, Any]]:
    takeaway = _("A warm backup survives, but loading it takes most of the downtime.")
    scenarios = [preset("region", _("Region outage"), takeaway)]

    takeaway = _("WAL replay recovers every write up to the corruption.")
    settings: dict[str, Any] = {"disaster": model.DAMAGE.name, "off": []}
    scenarios.append(preset("damage", _("Data corruption"), takeaway, asked["damage"], **settings))

    takeaway = _("You need a backup that's immutable (the padlock) and predates the break-in.")
    settings = {"disaster": model.RANSOM.name, "off": []}
    scenarios.append(preset("ransom", _("Ransomware attack"), takeaway, asked["ransom"], **settings))

    takeaway = _("The simulator assumes that an untested backup won't restore.")
    settings = {"disaster": model.MISTAKE.name, "practised": False, "off": []}
    scenarios.append(preset("unpractised", _("Untested backups"), takeaway, asked["unpractised"], **settings))
    return scenarios


def plan_of(on: Sequence[Copy], practised: bool, disaster: Disaster) -> Plan:
    """Return the usual plan with only the backups in `on`. If no standby survives, it restores without failing over."""
    first = dict(USUAL.first)
    standbys = [copy for copy in on if copy.kind == STANDBY and copy.place not in disaster.lost]
    if first[disaster.name] == model.SWITCH and not standbys:
        first[disaster.name] = model.RESTORE
    practice_d = {TRANSACTIONS.name: PRACTICE_D if practised else math.inf}
    return replace(USUAL, copies={TRANSACTIONS.name: tuple(on)}, first=first, practice_d=practice_d)


def card_of(i: int, copy: Copy, on: bool, plan: Plan, disaster: Disaster, found: Outcome) -> dict[str, Any]:
    fate, why = fate_of(copy, plan, disaster, found) if on else (OFF, "")
    return {
        "i": i,
        "kind": kind_of(copy),
        "place": copy.place,
        "how": _describe_schedule(copy),
        "locked": copy.locked,
        "price": price(model.cost_usd_month(TRANSACTIONS, copy)),
        "fate": fate,
        "why": why,
    }


def kind_of(copy: Copy) -> str:
    """Classify a backup as HOT, WARM, or COLD. A WAL archive can't be restored by itself, so it's just LOG."""
    if copy.kind == STANDBY:
        return HOT
    if copy.kind == LOG:
        return LOG
    return COLD if copy.store.wait_s else WARM


def used_kind(found: Outcome) -> str:
    return kind_of(found.copy) if found.copy else NOTHING


def fate_of(copy: Copy, plan: Plan, disaster: Disaster, found: Outcome) -> tuple[str, str]:
    """Return a backup's fate in the recovery `found`, and a key of `WHY` if it's unusable."""
    if copy is found.copy:
        return USED, ""
    if copy.place in disaster.lost:
        return STRUCK, "place"
    if copy.kind == STANDBY:
        return (STRUCK, "same") if disaster.since_h else (SPARE, "")
    if copy.kind == LOG:
        return _fate_of_log(copy, plan, disaster, found)
    reason = _recover_with((copy,), plan, disaster).reason
    return (STRUCK, reason) if reason else (SPARE, "")


def _fate_of_log(log: Copy, plan: Plan, disaster: Disaster, recovery: Outcome) -> tuple[str, str]:
    if disaster.intruder and not log.locked:
        return STRUCK, "not locked"
    if recovery.copy is None:
        return STRUCK, "alone"
    # The log was used if the recovery turns out differently without it.
    others = tuple(copy for copy in plan.copies[TRANSACTIONS.name] if copy is not log)
    if _recover_with(others, plan, disaster) != recovery:
        return USED, ""
    replayed = any(name == "replay the log" for name, _hours in recovery.steps)
    return (SPARE, "") if recovery.way == model.SWITCH or replayed else (STRUCK, "too short")


def _recover_with(copies: tuple[Copy, ...], plan: Plan, disaster: Disaster) -> Outcome:
    return model.suffer(replace(plan, copies={TRANSACTIONS.name: copies}), TRANSACTIONS, disaster)


def span(hours: float, spans: Sequence[tuple[str, float]]) -> str:
    return option_for(hours, dict(spans), otherwise="never")


def _compare_with_objective(hours: float, allowed_h: float) -> dict[str, Any]:
    """Compare a data loss or downtime with its objective. JSON has no infinity, so that becomes None."""
    return {
        "hours": hours if math.isfinite(hours) else None,
        "allowed": allowed_h,
        "good": hours <= allowed_h,
        "text": duration(hours),
        "most": duration(allowed_h),
    }


def duration(hours: float) -> str:
    """Format a duration in a single unit, from seconds up to the years of a retention period."""
    if math.isinf(hours):
        return _("permanent")
    if hours < 2 * DAY_H:
        return rough_minutes(60 * hours, hours_from=60)
    days = hours / DAY_H
    if days < 2 * model.YEAR_D:
        return ngettext("{n} day", "{n} days", round(days))
    return years(round(days / model.YEAR_D))


def _describe_schedule(copy: Copy) -> str:
    """Describe a backup's replication mode, or its schedule and retention."""
    if copy.kind == STANDBY:
        return _("Synchronous standby") if copy.synchronous else _("Asynchronous standby")
    kept = duration(copy.keep_d * DAY_H)
    if copy.kind == LOG:
        return _("Retention: {kept}", kept=kept)
    if copy.every_h == MONTH_D * DAY_H:
        return _("Monthly, kept {kept}", kept=kept)
    return _("Every {every}, kept {kept}", every=duration(copy.every_h), kept=kept)


def in_words(card: Mapping[str, Any]) -> str:
    fates = {USED: _("Used for recovery"), SPARE: _("Not needed"), OFF: _("Turned off")}
    status = _(WHY[card["why"]]) if card["why"] else fates[card["fate"]]
    title = _(TITLES[card["kind"]])
    place = _(PLACE_WORDS[card["place"]]).lower()
    return f"{title} ({place}): {status}"


def sentence(found: Outcome) -> str:
    if found.copy is None:
        return _("None of the backups can be restored, so all the data is lost.")
    messages = {
        HOT: N_("Failing over to a hot backup takes {downtime} and loses {loss} of data."),
        WARM: N_("Recovery from a warm backup takes {downtime} and loses {loss} of data."),
        COLD: N_("Recovery from the cold backup takes {downtime} and loses {loss} of data."),
    }
    return _(messages[kind_of(found.copy)], loss=duration(found.loss_h), downtime=duration(found.downtime_h))


def questions() -> dict[str, dict[str, Any]]:
    """Return each scenario's question, by scenario name."""
    speed = i18n.number(model.LOAD_GB_H / 60)
    copies = [*((kind, _(TITLES[kind])) for kind in (HOT, WARM, COLD)), (NOTHING, _("None of the backups"))]
    downtimes = [
        ("minutes", _("Under 15 min")),
        ("hour", _("15 min to 3 h")),
        ("longer", _("Over 3 h")),
        ("never", _("No recovery")),
    ]
    losses = [
        ("seconds", _("A few seconds at most")),
        ("hours", _("Several hours")),
        ("longer", _("Several days or more")),
        ("never", _("All of the data")),
    ]
    region = _("The primary region goes down, and backups load at {n} GB/min. How long is the downtime?", n=speed)
    ransom = _("Two weeks after a break-in, ransomware destroys all the data it can. Which backup saves you?")
    damage = _("The database was corrupted a week ago. How much of the data from before then do you lose?")
    untested = _("A table is dropped, and no one has ever tested a restore. Which backup can you recover from?")
    return {
        "region": question(region, downtimes, name="downtime"),
        "ransom": question(ransom, copies, name="which"),
        "damage": question(damage, losses, name="loss"),
        "unpractised": question(untested, copies, name="which"),
    }


def _words() -> dict[str, Any]:
    file = _("{gb} GB file", gb=i18n.number(TRANSACTIONS.size_gb))
    return {
        "titles": {kind: _(text) for kind, text in TITLES.items()},
        "places": {place: _(text) for place, text in PLACE_WORDS.items()},
        "region": _("Primary region"),
        "why": {why: _(text) for why, text in WHY.items()},
        "about": {HOT: _("Already running"), WARM: file, COLD: _("Takes hours"), LOG: _("Latest writes")},
        "databases": [_("Payments DB"), _("New database")],
        "promoted": _("Promoted to primary"),
        "off": _("Turned off"),
        "clock": _("Downtime"),
        "press": _("{copy}, {place}"),
        "loss": _("Data loss: {t} (RPO {most})"),
        "downtime": _("Downtime: {t} (RTO {most})"),
        "price": _("Total cost: {usd}/month"),
    }


def places_panel(**params: Any) -> PlacesPanel:
    """Show the panel. `params` set the controls, as in `disaster="ransom"`. An invalid one raises ValueError.

    The disasters are "zone", "region", "mistake", "damage", and "ransom"."""
    return PlacesPanel(**params)
