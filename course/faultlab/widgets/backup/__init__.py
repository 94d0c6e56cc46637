"""A week of nightly full, incremental, and differential backups, and what each restores after a disk failure.

`models/backup.py` restores the latest state it can from the backups that are complete and intact, plus any WAL.
Backups start at midnight. Any backup or half day of WAL can be corrupted, which also breaks whatever builds on it.
Backups load as fast as they're written, and WAL replays at the rate in `models/objectives.py`.
The learner's `plan_restore` (exercise 3.3) can plan the restores, but the model still answers the questions.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.i18n import number as written
from faultlab.models import backup as model
from faultlab.models.backup import CHANGED_GB, DAY_H, DIFFERENTIAL, FULL, INCREMENTAL, STRATEGIES, Backup, Recovery
from faultlab.models.objectives import Policy
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import (
    LearnerTimeout,
    Panel,
    explain,
    hidden_list,
    number,
    outcome,
    preset,
    question,
    slider,
    text_number,
    toggle,
)

DAYS = (N_("Mon"), N_("Tue"), N_("Wed"), N_("Thu"), N_("Fri"), N_("Sat"), N_("Sun"))
WEEK_H, PIECE_H, STEP_H = DAY_H * len(DAYS), 12.0, 2
LOG = "log"
REPLAY_H = Policy().log_gb_h / Policy().replay_gb_h  # how long one hour of log takes
MON, TUE, WED, THU, FRI, SAT, SUN = (int(DAY_H * n) for n in range(len(DAYS)))
EVENING_H = 20
TITLES = {FULL: N_("Full backups"), INCREMENTAL: N_("Incremental backups"), DIFFERENTIAL: N_("Differential backups")}

Damage = list[dict[str, Any]]
Logs = list[tuple[float, float]]
PlanRestore = Callable[[list[dict[str, Any]], Logs, float], Any]
Weeks = Mapping[str, Sequence[Backup]]
Ways = Mapping[str, Recovery | None]


def unreadable(at_h: float, *where: str) -> Damage:
    """Mark the backup or WAL segment that starts at `at_h` as corrupt in these rows."""
    return [{"in": one, "at": at_h} for one in where or STRATEGIES]


@dataclass(frozen=True)
class Case:
    """The values of the controls."""

    at_h: float
    full_gb: float
    changed_gb: float
    speed_gb_h: float
    log: bool
    damage: Damage

    def copies(self, strategy: str) -> list[Backup]:
        """The whole week, of which some cannot be read. The changes are spread over the days as in the model."""
        changed_gb = [share * self.changed_gb / sum(CHANGED_GB) for share in CHANGED_GB]
        week = model.week(strategy, self.full_gb, changed_gb, self.speed_gb_h)
        gone = {one["at"] for one in self.damage if one["in"] == strategy}
        return model.damaged(week, [copy.name for copy in week if copy.state_h in gone])

    def logs(self) -> Logs:
        """What is there of the log when the disk dies, in half days. The last piece goes up to that moment."""
        return [(one["at"], min(one["at"] + PIECE_H, self.at_h)) for one in pieces(self) if one["state"] == "ok"]

    def restored(self, copies: Sequence[Backup]) -> Recovery | None:
        return model.recovery(copies, self.at_h, self.logs(), now_h=self.at_h)

    def takes_h(self, way: Recovery) -> float:
        """How long it takes to load the copies and to replay the log."""
        return way.size_gb / self.speed_gb_h + way.replayed_h * REPLAY_H

    def lost_h(self, way: Recovery | None) -> float:
        return self.at_h - (way.moment_h if way else 0.0)


def checked(damage: Sequence[Mapping[str, Any]]) -> Damage:
    """ValueError in one line for what is neither a copy nor a piece of the log."""
    for one in damage:
        grid_h = PIECE_H if one.get("in") == LOG else DAY_H
        moments = [n * grid_h for n in range(int(WEEK_H / grid_h))]
        if one.get("in") not in (*STRATEGIES, LOG) or one.get("at") not in moments:
            raise ValueError(_("{given} doesn't match any backup or WAL segment. Use a damage entry like {example}.",
                               example=unreadable(WED, FULL)[0], given=dict(one)))  # fmt: skip
    return [dict(one) for one in damage]


# -------- the learner's plan


class NoPlanError(ValueError):
    """What the learner's function answered cannot be carried out."""


def planned(plan_restore: PlanRestore, copies: Sequence[Backup], case: Case) -> Recovery | None:
    """The way that the learner's function finds. NoPlanError says in words why an answer is none."""
    there = {copy.name: copy for copy in copies if copy.ready_h <= case.at_h}
    told = [{"name": c.name, "base": c.base, "state": c.state_h, "ok": c.ok} for c in there.values()]
    answer = plan_restore(told, case.logs(), case.at_h)
    if answer is None:
        return None
    try:
        names, moment_h = answer
        links, moment_h = tuple(there[name] for name in names), float(moment_h)
        last = links[-1]
    except (TypeError, ValueError, LookupError):
        shown = repr(answer)[:80]
        raise NoPlanError(
            _(
                "Your function returned {answer}. It must return (names, recovery_point), with names "
                "taken from the backups list.",
                answer=shown,
            )
        ) from None
    try:
        needed = model.chain(there.values(), last.name)
    except ValueError:
        raise NoPlanError(
            _(
                "Your function returned {names}, but a backup in that chain is missing or corrupt. "
                "Choose an intact chain.",
                names=list(names),
            )
        ) from None
    if list(links) != needed:
        raise NoPlanError(_("Your function returned {names}, but restoring backup {name} requires the chain {needed}.",
                            name=last.name, needed=[link.name for link in needed], names=list(names)))  # fmt: skip
    reached_h = model.replay(last.state_h, case.at_h, case.logs())
    if moment_h != reached_h:
        raise NoPlanError(_("Your function returned recovery point {moment}, but restoring {names} and replaying "
                            "the WAL reaches {reached}.", names=list(names),
                            reached=f"{reached_h:g}", moment=f"{moment_h:g}"))  # fmt: skip
    return Recovery(links, moment_h)


# -------- the panel


class BackupPanel(Panel):
    """Three weeks of backups under each other; see the module's docstring."""

    topic = "backup"

    def __init__(self, plan_restore: PlanRestore | None = None, **params: Any) -> None:
        self.plan_restore = plan_restore
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("Full, incremental, and differential backups"),
            "chance": False,
            "question": self._which(
                _("Backups start at midnight and copy 10 GB an hour. The disk fails at 4 a.m. on Friday. Which "
                  "strategy loses the most data?")
            ),
            "controls": [
                slider("at", _("Disk failure"), FRI + 4, STEP_H, int(WEEK_H) - STEP_H, STEP_H, drawn=True),
                slider("full", _("Database size"), 100, 20, 500, 10, _("GB")),
                slider("changed", _("Changes per week"), 28, 7, 280, 7, _("GB")),
                slider("speed", _("Backup bandwidth"), 10, 5, 200, 5, _("GB/h")),
                toggle("log", _("WAL archiving"), False),
                hidden_list("damage", []),
            ],
            "presets": self._presets(),
            "reading": _("Each cylinder is one night's backup, labeled with its size in GB."),
            "featured": "speed",
            "words": self._words(),
        }  # fmt: skip

    @staticmethod
    def _which(text: str, name: str = "loses") -> dict[str, Any]:
        kinds = [(kind, _(title)) for kind, title in TITLES.items()]
        return question(text, [*kinds, ("same", _("No difference"))], name=name)

    def _presets(self) -> list[dict[str, Any]]:
        fastest = self._which(_("The disk fails on Sunday evening. Which strategy restores the fastest?"), "fastest")
        wednesday = self._which(
            _("Wednesday's backup is corrupt. The disk fails on Friday evening. Which strategy loses the most data?")
        )
        costs = [
            ("work", _("More data is lost")),
            ("time", _("The restore takes longer")),
            ("nothing", _("The restore isn't affected")),
        ]
        logged = question(_("WAL archiving is on, and the disk fails on Friday evening. How does a corrupt "
                            "incremental backup from Wednesday affect the restore?"),
                          costs, name="costs")  # fmt: skip
        ends = [
            ("copy", _("Tuesday's backup")),
            ("gap", _("The start of Thursday")),
            ("all", _("The moment of failure")),
        ]
        broken = _(
            "Wednesday's incremental backup and Thursday morning's WAL are corrupt. The disk fails on "
            "Friday. What's the latest point you can recover to?"
        )
        evening = {"at": FRI + EVENING_H, "speed": 50}
        return [
            preset("slow", _("Low bandwidth"),
                   _("You can't restore a backup until it's complete.")),
            preset("wednesday", _("Corrupt backup"),
                   _("An incremental needs its whole chain. A differential needs only the full backup."),
                   wednesday, **evening, damage=unreadable(WED)),
            preset("sunday", _("Restore speed"),
                   _("The other two load a full backup first, and then the changes."),
                   fastest, at=SUN + EVENING_H, speed=50),
            preset("log", _("Corrupt backup with WAL"),
                   _("WAL makes up for a corrupt backup, but replaying it takes time."),
                   logged, **evening, log=True, damage=unreadable(WED)),
            preset("gap", _("Corrupt WAL"),
                   _("Replay stops at the first gap in the WAL."),
                   question(broken, ends, name="reaches"), **evening, log=True,
                   damage=[*unreadable(WED), *unreadable(THU, LOG)]),
        ]  # fmt: skip

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "days": [_(day) for day in DAYS],
            "titles": {strategy: _(title) for strategy, title in TITLES.items()},
            "dies": _("Disk failure"),
            "moment": _("{day} {hour}:00"),
            "log": _("WAL archive"),
            "copy": _("{title}, {day}, {gb} GB"),
            "piece": _("WAL segment, {day} {hour}:00"),
            "room": _("{gb} GB total"),
            "ok": _("intact"),
            "damaged": _("corrupt"),
            "unfinished": _("still being written"),
            "later": _("not written yet"),
            "lost": _("{n} h lost"),
            "hours": _("{n} h"),
            "restore": _("to restore"),
            "spans": {"restored": _("Restored"), "replayed": "WAL"},
            "gb": _("{n} GB"),
            "about": {FULL: _("Everything"), INCREMENTAL: _("One day's changes"), DIFFERENTIAL: _("Changes since Mon")},
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        case = Case(params["at"], params["full"], params["changed"], params["speed"], params["log"],
                    checked(params["damage"]))  # fmt: skip
        weeks = {strategy: case.copies(strategy) for strategy in STRATEGIES}
        ways = {strategy: case.restored(copies) for strategy, copies in weeks.items()}
        shown, notice = self._shown(case, weeks, ways)
        return {
            "guide": _steps(case, shown),
            "at_h": case.at_h,
            "rows": [row(case, strategy, weeks[strategy], shown) for strategy in STRATEGIES],
            "pieces": pieces(case),
            "answers": answers(case, weeks, ways),
            "columns": [_(TITLES[strategy]) for strategy in STRATEGIES],
            "numbers": numbers(case, weeks, shown),
            "summary": " ".join(in_words(case, strategy, way) for strategy, way in shown.items()),
            "notice": notice,
        }  # fmt: skip

    def _shown(self, case: Case, weeks: Weeks, ways: Ways) -> tuple[Ways, str | None]:
        """The model's ways; or those of the learner's function, and the first thing that is wrong with them."""
        if self.plan_restore is None:
            return ways, None
        found: dict[str, Recovery | None] = {}
        wrong: list[str] = []
        for strategy, copies in weeks.items():
            try:
                found[strategy] = planned(self.plan_restore, copies, case)
                if case.lost_h(found[strategy]) > case.lost_h(ways[strategy]):
                    raise NoPlanError(
                        _(
                            "Your function recovers less data than it could. Start from the newest "
                            "backup whose chain is intact."
                        )
                    )
            except NoPlanError as error:
                wrong.append(f"{_(TITLES[strategy])}: {error}")
            except (Exception, LearnerTimeout) as error:
                wrong.append(explain(error))
                break  # it would hang, or fail, in the next row too
        return found, wrong[0] if wrong else None


def _steps(case: Case, ways: Ways) -> list[Step]:
    """The last night's backups, then a restore per strategy, ending with the one that loses the most."""
    order = sorted(ways, key=lambda kind: (case.lost_h(way := ways[kind]), way.replayed_h if way else 0))
    race = _("All three start a backup at midnight, and the disk fails {n} h later.", n=written(case.at_h % DAY_H))
    steps = [step(race, waiting=order)]
    for n, kind in enumerate(order, 1):
        steps.append(step(_cause(case, kind, ways[kind])[1], key=n == len(order), kind=kind, waiting=order[n:]))
    return [*steps, step("")]


def _cause(case: Case, kind: str, way: Recovery | None) -> tuple[str, str]:
    """Why a restore ends where it does, as a label and as a caption."""
    if way is None:
        return "", _("Without a usable backup, nothing can be restored.")
    last_h = way.links[-1].state_h
    skipped = next((copy for copy in case.copies(kind) if last_h < copy.state_h <= case.at_h), None)
    if skipped and not skipped.ok:
        text = _("A newer backup is corrupt, so the restore falls back to the one from {at}.", at=moment(last_h))
        return _("Corrupt backup"), text
    if skipped and skipped.ready_h > case.at_h:
        text = _("The {new} backup isn't finished, so the restore falls back to {at}.")
        label = _("Needs {n} h to copy", n=written(skipped.ready_h - skipped.state_h, 1))
        return label, text.format(new=moment(skipped.state_h), at=moment(last_h))
    rules = {
        FULL: _("A full backup holds everything, so the restore loads just one."),
        INCREMENTAL: _("A restore from incrementals loads Monday's backup, then each day's changes."),
        DIFFERENTIAL: _("A restore from differentials loads Monday's backup and the latest changes."),
    }
    return _("Finished in time"), rules[kind if len(way.links) > 1 else FULL]


def row(case: Case, strategy: str, copies: Sequence[Backup], ways: Ways) -> dict[str, Any]:
    """What a row shows: its copies, which of them are restored, and what that leads to."""
    way = ways.get(strategy)
    return {
        "kind": strategy,
        "copies": [
            {"at": copy.state_h, "gb": copy.size_gb, "state": state(case, copy),
             "done": min(1.0, max(0.0, case.at_h - copy.state_h) * case.speed_gb_h / copy.size_gb),
             "base": None if copy.base is None else copies[int(copy.base)].state_h}
            for copy in copies
        ],
        "room_gb": sum(copy.size_gb for copy in copies),
        "planned": strategy in ways,
        "chain": [link.state_h for link in way.links] if way else [],
        "reached_h": way.moment_h if way else 0.0,
        "found": found(case, way) if strategy in ways else [_("No valid restore plan")],
        "lost_h": case.lost_h(way),
        "takes_h": case.takes_h(way) if way else None,
        "cause": _cause(case, strategy, way)[0],
    }  # fmt: skip


def pieces(case: Case) -> list[dict[str, Any]]:
    """The half days of the log, and which of them are there when the disk dies."""
    gone = {one["at"] for one in case.damage if one["in"] == LOG}
    begins = [n * PIECE_H for n in range(int(WEEK_H / PIECE_H))] if case.log else []
    return [{"at": at, "state": "damaged" if at in gone else "ok" if at < case.at_h else "later"} for at in begins]


def state(case: Case, copy: Backup) -> str:
    if not copy.ok:
        return "damaged"
    return "later" if copy.state_h > case.at_h else "unfinished" if copy.ready_h > case.at_h else "ok"


def found(case: Case, way: Recovery | None) -> list[str]:
    """What is restored, and how long that takes."""
    if way is None:
        return [_("No usable backup")]
    return [
        ngettext("{n} backup, {gb} GB", "{n} backups, {gb} GB", len(way.links), gb=text_number(way.size_gb)),
        _("Restore time: {h} h", h=text_number(case.takes_h(way), 1)),
    ]


def moment(at_h: float) -> str:
    """Hours since Monday, 0:00, as a day and a time."""
    return _("{day} {hour}:00", day=_(DAYS[int(at_h // DAY_H) % len(DAYS)]), hour=f"{at_h % DAY_H:g}")


def answers(case: Case, weeks: Weeks, ways: Ways) -> dict[str, Any]:
    lost_h = {kind: case.lost_h(way) for kind, way in ways.items()}
    takes_h = {kind: case.takes_h(way) for kind, way in ways.items() if way}
    values = {kind: text_number(hours) for kind, hours in lost_h.items()}
    loses = _("Full backups lose {full} h, incrementals {incremental} h, differentials {differential} h.", **values)
    shown = {kind: text_number(takes_h[kind], 1) if kind in takes_h else "–" for kind in STRATEGIES}
    restored = _("Full: {full} h to restore. Incremental: {incremental} h. Differential: {differential} h.", **shown)
    small = ways[INCREMENTAL]
    intact = replace(case, damage=[one for one in case.damage if one["in"] != INCREMENTAL])
    best = intact.restored(intact.copies(INCREMENTAL))
    more_h = (case.takes_h(small) if small else 0.0) - (intact.takes_h(best) if best else 0.0)
    more_lost_h = case.lost_h(small) - intact.lost_h(best)
    costs = _("The corrupt backup adds {more} h to the restore and {lost} h to the data loss.",
              lost=text_number(more_lost_h), more=text_number(max(0.0, more_h), 1))  # fmt: skip
    reaches = "copy" if small is None or not small.replayed_h else "all" if small.moment_h == case.at_h else "gap"
    reached = _("Recovery stops at {moment}, so you lose the last {later} h of data.",
                moment=moment(small.moment_h if small else 0.0), later=values[INCREMENTAL])  # fmt: skip
    return {
        "loses": outcome(only(lost_h, max), loses),
        "fastest": outcome(only(takes_h, min), restored),
        "costs": outcome("work" if more_lost_h > 0 else "time" if more_h > 0 else "nothing", costs),
        "reaches": outcome(reaches, reached),
    }


def only(values: Mapping[str, float], best: Callable[..., float]) -> str:
    """The kind that alone has the largest (or the least) value; "same" if there is none."""
    wanted = [kind for kind, value in values.items() if abs(value - best(values.values())) < 0.01]
    return wanted[0] if len(wanted) == 1 else "same"


def numbers(case: Case, weeks: Weeks, ways: Ways) -> list[dict[str, Any]]:
    ready = [ways.get(kind) for kind in STRATEGIES]
    return [
        number(_("Storage for the week (GB)"), *(round(sum(c.size_gb for c in week), 1) for week in weeks.values())),
        number(_("Backups to restore"), *(len(way.links) if way else 0 for way in ready)),
        number(_("Data to load (GB)"), *(round(way.size_gb, 1) if way else 0 for way in ready)),
        number(_("WAL to replay (h)"), *(way.replayed_h if way else 0 for way in ready)),
        number(_("Restore time (h)"), *(round(case.takes_h(way), 1) if way else None for way in ready)),
        number(_("Data loss (h)"), *(case.lost_h(way) for way in ready)),
    ]


def in_words(case: Case, strategy: str, way: Recovery | None) -> str:
    """One week in a sentence."""
    title, lost = _(TITLES[strategy]), text_number(case.lost_h(way))
    if way is None:
        return _("{title}: no backup is usable, so all {lost} h of data is lost.", title=title, lost=lost)
    days = ", ".join(_(DAYS[int(link.state_h // DAY_H)]) for link in way.links)
    return _("{title}: the restore ({days}) takes {h} h and loses {lost} h of data.", title=title, days=days,
             h=text_number(case.takes_h(way), 1), lost=lost)  # fmt: skip


def backup_panel(plan_restore: PlanRestore | None = None, **params: Any) -> BackupPanel:
    """The panel of backups; `plan_restore` is your function of exercise 3.3, whose chains are shown then.

    `params` set the controls at the start, for example `backup_panel(log=True, damage=unreadable(WED))`; `unreadable`
    names the copies of a moment.
    """
    return BackupPanel(plan_restore, **params)
