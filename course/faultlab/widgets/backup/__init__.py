"""A week of nightly full, incremental, and differential backups, and what each restores after a disk failure.

`models/backup.py` restores the latest state it can from the backups that are complete and intact, plus any WAL.
Backups start at midnight. Any backup or half day of WAL can be corrupted, which also breaks whatever builds on it.
Backups load as fast as they're written, and WAL replays at the rate in `models/objectives.py`.
The learner's `plan_restore` (exercise 3.3) can plan the restores, but the model still answers the questions.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from faultlab import i18n
from faultlab.i18n import N_, _, ngettext
from faultlab.models import backup as model
from faultlab.models.backup import CHANGED_GB, DAY_H, DIFFERENTIAL, FULL, INCREMENTAL, STRATEGIES, Backup, Recovery
from faultlab.models.objectives import Policy
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.learner import LearnerTimeout, explain
from faultlab.widgets.kit.panel import Panel
from faultlab.widgets.kit.parts import hidden_list, number, outcome, preset, question, slider, text_number, toggle

DAYS = (N_("Mon"), N_("Tue"), N_("Wed"), N_("Thu"), N_("Fri"), N_("Sat"), N_("Sun"))
WEEK_H = DAY_H * len(DAYS)
PIECE_H = 12.0  # The length of a WAL segment.
STEP_H = 2  # The resolution of the disk failure's time.
LOG = "log"  # Stands for the WAL archive in a `Damage` entry.
REPLAY_H = Policy().log_gb_h / Policy().replay_gb_h  # The time to replay one hour of WAL.
MON, TUE, WED, THU, FRI, SAT, SUN = (int(DAY_H * n) for n in range(len(DAYS)))
EVENING_H = 20
TITLES = {FULL: N_("Full backups"), INCREMENTAL: N_("Incremental backups"), DIFFERENTIAL: N_("Differential backups")}

Damage = list[dict[str, Any]]  # Each corrupt backup or WAL segment, as {"in": strategy or LOG, "at": start hour}.
Logs = list[tuple[float, float]]  # The (start, end) hours of each intact WAL segment.
PlanRestore = Callable[[list[dict[str, Any]], Logs, float], Any]
Weeks = Mapping[str, Sequence[Backup]]  # Each strategy's seven backups.
Ways = Mapping[str, Recovery | None]  # Each strategy's restore plan, or None if it has no usable backup.


def unreadable(at_h: float, *where: str) -> Damage:
    """Mark the backup or WAL segment that starts at `at_h` as corrupt, by default for every strategy."""
    return [{"in": location, "at": at_h} for location in where or STRATEGIES]


@dataclass(frozen=True)
class Case:
    """One scenario: the disk fails at `at_h`, and `log` says whether WAL archiving is on."""

    at_h: float
    full_gb: float
    changed_gb: float
    speed_gb_h: float
    log: bool
    damage: Damage

    def copies(self, strategy: str) -> list[Backup]:
        """Return the week's backups. The weekly changes are spread over the days in the model's proportions."""
        changed_gb = [day_gb * self.changed_gb / sum(CHANGED_GB) for day_gb in CHANGED_GB]
        week = model.week(strategy, self.full_gb, changed_gb, self.speed_gb_h)
        corrupt = {entry["at"] for entry in self.damage if entry["in"] == strategy}
        return model.damaged(week, [backup.name for backup in week if backup.state_h in corrupt])

    def logs(self) -> Logs:
        """Return the intact WAL segments. The last one is cut short by the disk failure."""
        starts_h = [segment["at"] for segment in pieces(self) if segment["state"] == "ok"]
        return [(start_h, min(start_h + PIECE_H, self.at_h)) for start_h in starts_h]

    def restored(self, copies: Sequence[Backup]) -> Recovery | None:
        """Return the best possible restore from these backups, if any is usable."""
        return model.recovery(copies, self.at_h, self.logs(), now_h=self.at_h)

    def takes_h(self, way: Recovery) -> float:
        """Return the time to load the backups and replay the WAL."""
        return way.size_gb / self.speed_gb_h + way.replayed_h * REPLAY_H

    def lost_h(self, way: Recovery | None) -> float:
        return self.at_h - (way.moment_h if way else 0.0)


def _parse_damage(damage: Sequence[Mapping[str, Any]]) -> Damage:
    """Validate and copy the damage list. Raises ValueError if an entry matches no backup or WAL segment."""
    for entry in damage:
        interval_h = PIECE_H if entry.get("in") == LOG else DAY_H
        starts_h = [n * interval_h for n in range(int(WEEK_H / interval_h))]
        if entry.get("in") not in (*STRATEGIES, LOG) or entry.get("at") not in starts_h:
            message = _("{given} doesn't match any backup or WAL segment. Use a damage entry like {example}.")
            raise ValueError(message.format(given=dict(entry), example=unreadable(WED, FULL)[0]))
    return [dict(entry) for entry in damage]


class NoPlanError(ValueError):
    """The learner's `plan_restore` returned a plan that's invalid or loses data needlessly."""


def _call_plan_restore(plan_restore: PlanRestore, copies: Sequence[Backup], case: Case) -> Recovery | None:
    """Call the learner's `plan_restore` on the finished backups. Raises NoPlanError if its plan is invalid."""
    finished = {backup.name: backup for backup in copies if backup.ready_h <= case.at_h}
    catalog = [{"name": b.name, "base": b.base, "state": b.state_h, "ok": b.ok} for b in finished.values()]
    answer = plan_restore(catalog, case.logs(), case.at_h)
    if answer is None:
        return None
    try:
        names, moment_h = answer
        chain = tuple(finished[name] for name in names)
        moment_h = float(moment_h)
        newest = chain[-1]
    except TypeError, ValueError, LookupError:
        message = _(
            "Your function returned {answer}. It must return (names, recovery_point), with names "
            "taken from the backups list."
        )
        raise NoPlanError(message.format(answer=repr(answer)[:80])) from None
    try:
        needed = model.chain(finished.values(), newest.name)
    except ValueError:
        message = _(
            "Your function returned {names}, but a backup in that chain is missing or corrupt. Choose an intact chain."
        )
        raise NoPlanError(message.format(names=list(names))) from None
    if list(chain) != needed:
        message = _("Your function returned {names}, but restoring backup {name} requires the chain {needed}.")
        raise NoPlanError(message.format(names=list(names), name=newest.name, needed=[link.name for link in needed]))
    reached_h = model.replay(newest.state_h, case.at_h, case.logs())
    if moment_h != reached_h:
        message = _(
            "Your function returned recovery point {moment}, but restoring {names} and replaying "
            "the WAL reaches {reached}."
        )
        raise NoPlanError(message.format(moment=f"{moment_h:g}", names=list(names), reached=f"{reached_h:g}"))
    return Recovery(chain, moment_h)


class BackupPanel(Panel):
    topic = "backup"

    def __init__(self, plan_restore: PlanRestore | None = None, **params: Any) -> None:
        self.plan_restore = plan_restore
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        text = _(
            "Backups start at midnight and copy 10 GB an hour. The disk fails at 4 a.m. on Friday. Which "
            "strategy loses the most data?"
        )
        return {
            "title": _("Full, incremental, and differential backups"),
            "chance": False,
            "question": self._which_strategy(text),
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
        }

    @staticmethod
    def _which_strategy(text: str, name: str = "loses") -> dict[str, Any]:
        options = [(strategy, _(title)) for strategy, title in TITLES.items()]
        return question(text, [*options, ("same", _("No difference"))], name=name)

    def _presets(self) -> list[dict[str, Any]]:
        corrupt_wednesday = {"at": FRI + EVENING_H, "speed": 50, "damage": unreadable(WED)}
        with_wal = corrupt_wednesday | {"log": True}
        with_wal_gap = with_wal | {"damage": unreadable(WED) + unreadable(THU, LOG)}
        scenarios = [preset("slow", _("Low bandwidth"), _("You can't restore a backup until it's complete."))]

        text = _("Wednesday's backup is corrupt. The disk fails on Friday evening. Which strategy loses the most data?")
        prediction = self._which_strategy(text)
        takeaway = _("An incremental needs its whole chain. A differential needs only the full backup.")
        scenarios.append(preset("wednesday", _("Corrupt backup"), takeaway, prediction, **corrupt_wednesday))

        text = _("The disk fails on Sunday evening. Which strategy restores the fastest?")
        prediction = self._which_strategy(text, name="fastest")
        takeaway = _("The other two load a full backup first, and then the changes.")
        scenarios.append(preset("sunday", _("Restore speed"), takeaway, prediction, at=SUN + EVENING_H, speed=50))

        text = _(
            "WAL archiving is on, and the disk fails on Friday evening. How does a corrupt incremental backup from "
            "Wednesday affect the restore?"
        )
        options = [
            ("work", _("More data is lost")),
            ("time", _("The restore takes longer")),
            ("nothing", _("The restore isn't affected")),
        ]
        prediction = question(text, options, name="costs")
        takeaway = _("WAL makes up for a corrupt backup, but replaying it takes time.")
        scenarios.append(preset("log", _("Corrupt backup with WAL"), takeaway, prediction, **with_wal))

        text = _(
            "Wednesday's incremental backup and Thursday morning's WAL are corrupt. The disk fails on Friday. What's "
            "the latest point you can recover to?"
        )
        options = [
            ("copy", _("Tuesday's backup")),
            ("gap", _("The start of Thursday")),
            ("all", _("The moment of failure")),
        ]
        prediction = question(text, options, name="reaches")
        takeaway = _("Replay stops at the first gap in the WAL.")
        scenarios.append(preset("gap", _("Corrupt WAL"), takeaway, prediction, **with_wal_gap))
        return scenarios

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

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        case = Case(
            at_h=params["at"],
            full_gb=params["full"],
            changed_gb=params["changed"],
            speed_gb_h=params["speed"],
            log=params["log"],
            damage=_parse_damage(params["damage"]),
        )
        weeks = {strategy: case.copies(strategy) for strategy in STRATEGIES}
        best = {strategy: case.restored(backups) for strategy, backups in weeks.items()}
        shown, notice = self._plans_to_show(case, weeks, best)
        return {
            "guide": _steps(case, shown),
            "at_h": case.at_h,
            "rows": [row(case, strategy, weeks[strategy], shown) for strategy in STRATEGIES],
            "pieces": pieces(case),
            "answers": answers(case, weeks, best),
            "columns": [_(TITLES[strategy]) for strategy in STRATEGIES],
            "numbers": numbers(case, weeks, shown),
            "summary": " ".join(in_words(case, strategy, plan) for strategy, plan in shown.items()),
            "notice": notice,
        }

    def _plans_to_show(self, case: Case, weeks: Weeks, best: Ways) -> tuple[Ways, str | None]:
        """Return the learner's plans and their first problem, or the `best` plans if there's no `plan_restore`."""
        if self.plan_restore is None:
            return best, None
        plans: dict[str, Recovery | None] = {}
        problems: list[str] = []
        for strategy, backups in weeks.items():
            try:
                plans[strategy] = _call_plan_restore(self.plan_restore, backups, case)
                if case.lost_h(plans[strategy]) > case.lost_h(best[strategy]):
                    message = _(
                        "Your function recovers less data than it could. Start from the newest "
                        "backup whose chain is intact."
                    )
                    raise NoPlanError(message)
            except NoPlanError as error:
                problems.append(f"{_(TITLES[strategy])}: {error}")
            except (Exception, LearnerTimeout) as error:
                problems.append(explain(error))
                break  # It would most likely hang or raise for the other strategies too.
        return plans, problems[0] if problems else None


def _steps(case: Case, plans: Ways) -> list[Step]:
    """Return the captions for guided playback: a restore per strategy, ending with the one that loses the most."""

    def severity(strategy: str) -> tuple[float, float]:
        plan = plans[strategy]
        return case.lost_h(plan), plan.replayed_h if plan else 0

    by_severity = sorted(plans, key=severity)
    text = _("All three start a backup at midnight, and the disk fails {n} h later.", n=i18n.number(case.at_h % DAY_H))
    steps = [step(text, waiting=by_severity)]
    for n, strategy in enumerate(by_severity, 1):
        _label, caption = _cause(case, strategy, plans[strategy])
        steps.append(step(caption, key=n == len(by_severity), kind=strategy, waiting=by_severity[n:]))
    return [*steps, step("")]


def _cause(case: Case, strategy: str, plan: Recovery | None) -> tuple[str, str]:
    """Explain why a restore ends where it does, as (label, caption)."""
    if plan is None:
        return "", _("Without a usable backup, nothing can be restored.")
    restored_h = plan.links[-1].state_h
    newer = next((backup for backup in case.copies(strategy) if restored_h < backup.state_h <= case.at_h), None)
    if newer and not newer.ok:
        text = _("A newer backup is corrupt, so the restore falls back to the one from {at}.", at=moment(restored_h))
        return _("Corrupt backup"), text
    if newer and newer.ready_h > case.at_h:
        text = _("The {new} backup isn't finished, so the restore falls back to {at}.")
        label = _("Needs {n} h to copy", n=i18n.number(newer.ready_h - newer.state_h, 1))
        return label, text.format(new=moment(newer.state_h), at=moment(restored_h))
    captions = {
        FULL: _("A full backup holds everything, so the restore loads just one."),
        INCREMENTAL: _("A restore from incrementals loads Monday's backup, then each day's changes."),
        DIFFERENTIAL: _("A restore from differentials loads Monday's backup and the latest changes."),
    }
    return _("Finished in time"), captions[strategy if len(plan.links) > 1 else FULL]  # A lone backup is a full one.


def row(case: Case, strategy: str, copies: Sequence[Backup], ways: Ways) -> dict[str, Any]:
    """Return a strategy's row of the picture: its backups, the chain that's restored, and the result."""
    plan = ways.get(strategy)
    label, _caption = _cause(case, strategy, plan)
    return {
        "kind": strategy,
        "copies": [_cylinder(case, backup, copies) for backup in copies],
        "room_gb": sum(backup.size_gb for backup in copies),
        "planned": strategy in ways,
        "chain": [link.state_h for link in plan.links] if plan else [],
        "reached_h": plan.moment_h if plan else 0.0,
        "found": found(case, plan) if strategy in ways else [_("No valid restore plan")],
        "lost_h": case.lost_h(plan),
        "takes_h": case.takes_h(plan) if plan else None,
        "cause": label,
    }


def _cylinder(case: Case, backup: Backup, week: Sequence[Backup]) -> dict[str, Any]:
    """Describe one backup for the picture. `done` is the fraction that's written when the disk fails."""
    done = min(1.0, max(0.0, case.at_h - backup.state_h) * case.speed_gb_h / backup.size_gb)
    base_h = None if backup.base is None else week[int(backup.base)].state_h
    return {"at": backup.state_h, "gb": backup.size_gb, "state": state(case, backup), "done": done, "base": base_h}


def pieces(case: Case) -> list[dict[str, Any]]:
    """Return each WAL segment's start time, and its state when the disk fails."""
    if not case.log:
        return []
    starts_h = [n * PIECE_H for n in range(int(WEEK_H / PIECE_H))]
    corrupt = {entry["at"] for entry in case.damage if entry["in"] == LOG}
    states = {at_h: "ok" if at_h < case.at_h else "later" for at_h in starts_h} | dict.fromkeys(corrupt, "damaged")
    return [{"at": at_h, "state": states[at_h]} for at_h in starts_h]


def state(case: Case, copy: Backup) -> str:
    if not copy.ok:
        return "damaged"
    if copy.state_h > case.at_h:
        return "later"
    return "unfinished" if copy.ready_h > case.at_h else "ok"


def found(case: Case, way: Recovery | None) -> list[str]:
    """Describe a restore's size and duration, one line each."""
    if way is None:
        return [_("No usable backup")]
    return [
        ngettext("{n} backup, {gb} GB", "{n} backups, {gb} GB", len(way.links), gb=text_number(way.size_gb)),
        _("Restore time: {h} h", h=text_number(case.takes_h(way), 1)),
    ]


def moment(at_h: float) -> str:
    """Format hours since the start of Monday as a day and a time."""
    return _("{day} {hour}:00", day=_(DAYS[int(at_h // DAY_H) % len(DAYS)]), hour=f"{at_h % DAY_H:g}")


def answers(case: Case, weeks: Weeks, ways: Ways) -> dict[str, Any]:
    lost_h = {strategy: case.lost_h(plan) for strategy, plan in ways.items()}
    losses = {strategy: text_number(hours) for strategy, hours in lost_h.items()}
    loses = _("Full backups lose {full} h, incrementals {incremental} h, differentials {differential} h.", **losses)
    restore_h = {strategy: case.takes_h(plan) for strategy, plan in ways.items() if plan}
    times = dict.fromkeys(STRATEGIES, "–") | {strategy: text_number(hours, 1) for strategy, hours in restore_h.items()}
    takes = _("Full: {full} h to restore. Incremental: {incremental} h. Differential: {differential} h.", **times)
    return {
        "loses": outcome(_sole_winner(lost_h, max), loses),
        "fastest": outcome(_sole_winner(restore_h, min), takes),
        "costs": _cost_of_corruption(case, ways[INCREMENTAL]),
        "reaches": _recovery_point(case, ways[INCREMENTAL]),
    }


def _cost_of_corruption(case: Case, plan: Recovery | None) -> dict[str, str]:
    """Compare a restore from incrementals with the same restore when none of them is corrupt."""
    intact = replace(case, damage=[entry for entry in case.damage if entry["in"] != INCREMENTAL])
    intact_plan = intact.restored(intact.copies(INCREMENTAL))
    actual_h = case.takes_h(plan) if plan else 0.0
    intact_h = intact.takes_h(intact_plan) if intact_plan else 0.0
    extra_loss_h = case.lost_h(plan) - intact.lost_h(intact_plan)
    text = _("The corrupt backup adds {more} h to the restore and {lost} h to the data loss.")
    text = text.format(more=text_number(max(0.0, actual_h - intact_h), 1), lost=text_number(extra_loss_h))
    if extra_loss_h > 0:
        return outcome("work", text)
    return outcome("time" if actual_h > intact_h else "nothing", text)


def _recovery_point(case: Case, plan: Recovery | None) -> dict[str, str]:
    reached_h = plan.moment_h if plan else 0.0
    text = _("Recovery stops at {moment}, so you lose the last {later} h of data.")
    text = text.format(moment=moment(reached_h), later=text_number(case.lost_h(plan)))
    if plan is None or not plan.replayed_h:
        return outcome("copy", text)
    return outcome("all" if reached_h == case.at_h else "gap", text)


def _sole_winner(values: Mapping[str, float], best: Callable[..., float]) -> str:
    """Return the strategy that `best` (`min` or `max`) picks, or "same" unless it wins by at least 0.01 h."""
    winners = [strategy for strategy, hours in values.items() if abs(hours - best(values.values())) < 0.01]
    return winners[0] if len(winners) == 1 else "same"


def numbers(case: Case, weeks: Weeks, ways: Ways) -> list[dict[str, Any]]:
    plans = [ways.get(strategy) for strategy in STRATEGIES]
    return [
        number(_("Storage for the week (GB)"), *(round(sum(b.size_gb for b in week), 1) for week in weeks.values())),
        number(_("Backups to restore"), *(len(plan.links) if plan else 0 for plan in plans)),
        number(_("Data to load (GB)"), *(round(plan.size_gb, 1) if plan else 0 for plan in plans)),
        number(_("WAL to replay (h)"), *(plan.replayed_h if plan else 0 for plan in plans)),
        number(_("Restore time (h)"), *(round(case.takes_h(plan), 1) if plan else None for plan in plans)),
        number(_("Data loss (h)"), *(case.lost_h(plan) for plan in plans)),
    ]


def in_words(case: Case, strategy: str, way: Recovery | None) -> str:
    title = _(TITLES[strategy])
    lost = text_number(case.lost_h(way))
    if way is None:
        return _("{title}: no backup is usable, so all {lost} h of data is lost.", title=title, lost=lost)
    days = ", ".join(_(DAYS[int(link.state_h // DAY_H)]) for link in way.links)
    text = _("{title}: the restore ({days}) takes {h} h and loses {lost} h of data.")
    return text.format(title=title, days=days, h=text_number(case.takes_h(way), 1), lost=lost)


def backup_panel(plan_restore: PlanRestore | None = None, **params: Any) -> BackupPanel:
    """Open the panel. Pass your `plan_restore` from exercise 3.3 to see which chains it restores.

    `params` sets the controls, as in `backup_panel(log=True, damage=unreadable(WED))`."""
    return BackupPanel(plan_restore, **params)
