"""The data loss and downtime of one incident (`models/objectives.py`), compared with the RPO and the RTO.

The incident strikes just before the chosen time, so the learner can pick the worst case exactly. An objective is met
only if the worst case meets it. A backup holds the state at its start, and is usable only once it's complete. Downtime
covers detection, the decision, loading, WAL replay, and verification.

The learner's `worst_case` (exercise 3.3) can replace the model's estimate in the chart, and the panel points out any
incident that exceeds it. Predictions are always judged by the model.
"""

import math
from collections.abc import Callable, Mapping
from dataclasses import astuple, replace
from operator import itemgetter
from typing import Any

from faultlab import i18n
from faultlab.formatting import rough_minutes
from faultlab.i18n import N_, _
from faultlab.models import objectives as model
from faultlab.models.objectives import RENAMED_KEYS, Incident, Policy, happen, is_about_a_key, worst_case
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import LearnerTimeout, Panel, choice, explain, number, outcome, preset, question, slider

END_H = 72.0
FIRST_H, LAST_H, STEP_H = 12, 60, 0.5  # the range of the incident slider
JUST_BEFORE_H = 1 / 120  # 30 s, which is less than the shortest WAL archiving interval
LOGS_H = {"none": None, "hour": 1.0, "quarter": 0.25, "minute": 1 / 60}  # WAL archiving intervals
OFTEN_H = 4  # the backup interval that the "worse" question compares against
FASTER = 10  # the restore speedup in the "left" question
WorstCase = Callable[[dict[str, Any]], Any]
PHASES = {
    model.NOTICE: N_("Detection"),
    model.DECIDE: N_("Decision"),
    model.RESTORE: N_("Data load"),
    model.REPLAY: N_("WAL replay"),
    model.CHECK: N_("Verification"),
}


def policy(params: Mapping[str, Any]) -> Policy:
    """Build a policy from the controls. Deciding to restore takes twice as long as detecting the failure."""
    response_h = params["people"] / 60
    return Policy(
        every_h=params["every"],
        takes_h=params["takes"],
        log_every_h=LOGS_H[params["log"]],
        size_gb=params["size"],
        restore_gb_h=params["speed"],
        notice_h=response_h / 3,
        decide_h=response_h * 2 / 3,
    )


def incident(how: Policy, at_h: float) -> Incident:
    """Return an incident that can use the backups completed before `at_h`, and that loses writes up to `at_h`."""
    return replace(happen(how, at_h - JUST_BEFORE_H), at_h=at_h)


def _call_learner(worst: WorstCase, plan: Policy) -> Any:
    """Call the learner's function with the policy as a dict. If that fails, retry with the deprecated key names."""
    values = astuple(plan)  # in the same order as RENAMED_KEYS
    try:
        return worst(dict(zip(RENAMED_KEYS.values(), values, strict=True)))
    except (KeyError, AttributeError, TypeError) as error:
        try:
            return worst(dict(zip(RENAMED_KEYS, values, strict=True)))
        except Exception as retry_error:
            # If the retry only tripped over a key, then the first error is the real one.
            raise (error if is_about_a_key(str(retry_error)) else retry_error) from None


def two_lengths(answer: Any) -> tuple[float, float] | None:
    """Parse the learner's result as (data loss, downtime) in hours, or return None if it's invalid."""
    try:
        loss_h, downtime_h = (float(hours) for hours in answer)
    except TypeError, ValueError:
        return None
    return (loss_h, downtime_h) if 0 <= loss_h < math.inf and 0 <= downtime_h < math.inf else None


def span(hours: float) -> str:
    return rough_minutes(60 * hours, hours_from=60)


class ObjectivesPanel(Panel):
    topic = "objectives"

    def __init__(self, worst: WorstCase | None = None, **params: Any) -> None:
        self.worst = worst
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        logs = [
            ("none", _("No archiving")),
            ("hour", _("Every hour")),
            ("quarter", _("Every 15 min")),
            ("minute", _("Every minute")),
        ]
        text = _(
            "A backup takes a snapshot every 24 hours and needs 2 hours to save it. What's the worst-case data loss?"
        )
        options = [(hours, _("{n} h", n=hours)) for hours in ("22", "24", "26")]
        return {
            "title": _("Data loss and downtime"),
            "chance": False,
            "question": question(text, options, name="most"),
            "controls": [
                slider("at", _("Incident"), 50, FIRST_H, LAST_H, STEP_H, drawn=True),
                slider("every", _("Backup interval"), 24, 4, 48, 4, _("h")),
                slider("takes", _("Backup duration"), 2, 0.5, 8, 0.5, _("h")),
                choice("log", _("WAL archiving"), "none", logs, menu=True),
                slider("size", _("Database size"), 500, 100, 2000, 100, _("GB")),
                slider("speed", _("Restore speed"), 500, 100, 5000, 100, _("GB/h"), logarithmic=True),
                slider("rpo", _("RPO"), 24, 0.25, 48, 0.25, _("h"), logarithmic=True),
                slider("rto", _("RTO"), 2, 0.25, 48, 0.25, _("h"), logarithmic=True),
                slider("people", _("Time to detect and decide"), 18, 0, 240, 6, _("min"), more=True),
            ],
            "presets": self._presets(),
            "reading": _("The database can fail at any moment."),
            "featured": "every",
            "words": self._words(),
        }

    @staticmethod
    def _presets() -> list[dict[str, Any]]:
        scenarios = [preset("daily", _("Nightly backups"), _("Daily backups can lose more than a day of data."))]

        text = _(
            "WAL is archived hourly, and a 1,000 GB backup loads at 200 GB/h. The RPO is 1 hour and the RTO is 5 "
            "hours. Which objective could you miss?"
        )
        options = [
            ("rpo", _("Only the RPO")),
            ("rto", _("Only the RTO")),
            ("both", _("Both objectives")),
            ("none", _("Neither objective")),
        ]
        prediction = question(text, options, name="broken")
        takeaway = _("Loading the backup alone uses up the entire RTO.")
        settings: dict[str, Any] = {"log": "hour", "size": 1000, "speed": 200, "rpo": 1, "rto": 5}
        scenarios.append(preset("promise", _("Large database"), takeaway, prediction, **settings))

        text = _(
            "WAL is archived every minute. You change the backup interval from 4 hours to 48. What increases in the "
            "worst case?"
        )
        options = [
            ("loss", _("Only data loss")),
            ("downtime", _("Only downtime")),
            ("both", _("Both metrics")),
            ("none", _("Neither metric")),
        ]
        prediction = question(text, options, name="worse")
        takeaway = _("WAL archiving limits data loss, but an older backup means more WAL to replay.")
        settings = {"every": 48, "log": "minute", "size": 200, "rpo": 0.25}
        scenarios.append(preset("seldom", _("Infrequent backups"), takeaway, prediction, **settings))

        text = _(
            "Detecting a failure and deciding to restore take an hour. Loading the backup takes another. With 10× "
            "faster loading, how much downtime remains?"
        )
        options = [("tenth", _("Under 15%")), ("less", _("15–50%")), ("more", _("Over 50%"))]
        prediction = question(text, options, name="left")
        takeaway = _("Faster hardware doesn't speed up detection or decisions. Alerts and drills do.")
        scenarios.append(preset("faster", _("Faster restore"), takeaway, prediction, people=60, speed=5000))
        return scenarios

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "incident": _("Incident"),
            "hour": _("just before hour {n}"),
            "hours": _("{n} h"),
            "writes": _("1 block = 1 h of writes"),
            "backup": _("Snapshot"),
            "complete": _("Fully saved"),
            "unfinished": _("Incomplete"),
            "replay": _("WAL replay"),
            "between": _("{n} h between backups"),
            "takes": _("{n} h to save"),
            "lost": _("{span} lost"),
            "loss": _("Data loss: {span}"),
            "downtime": _("Downtime: {span}"),
            "phases": {name: _(text) for name, text in PHASES.items()},
        }

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        plan = policy(params)
        event = incident(plan, params["at"])
        (worst_loss_h, worst_downtime_h), notice = self._estimate_worst_case(plan, event)
        rpo = promised("RPO", params["rpo"], event.loss_h, worst_loss_h)
        rto = promised("RTO", params["rto"], event.downtime_h, worst_downtime_h)
        loss, downtime = span(event.loss_h), span(event.downtime_h)
        starts_h = [n * plan.every_h for n in range(math.ceil(END_H / plan.every_h))]
        summary = _("This incident causes {loss} of data loss and {downtime} of downtime.")
        outcomes = answers(plan, params["rpo"], params["rto"])
        if event.loss_h < worst_case(plan)[0] - 1e-6:  # less than the model's worst-case data loss
            outcomes["most"]["because"] += " " + _("This failure comes at a luckier moment.")
        return {
            "steps": _steps(plan, event),
            "at_h": event.at_h,
            "end_h": END_H,
            "copies": [[start_h, start_h + plan.takes_h] for start_h in starts_h],
            "copy_h": event.copy_h,
            "state_h": event.state_h,
            "loss": {"h": event.loss_h, "text": loss, **rpo},
            "downtime": {"h": event.downtime_h, "text": downtime, **rto},
            "phases": [[name, hours, span(hours)] for name, hours in event.phases],
            "answers": outcomes,
            "columns": [_("This incident"), _("Worst case"), _("Objective")],
            "numbers": [
                number(_("Data loss"), loss, span(worst_loss_h), span(params["rpo"])),
                number(_("Downtime"), downtime, span(worst_downtime_h), span(params["rto"])),
            ],
            "summary": summary.format(loss=loss, downtime=downtime),
            "log": [*restored(plan, event), *(f"{_(PHASES[name])}: {span(hours)}" for name, hours in event.phases)],
            "notice": notice,
        }

    def _estimate_worst_case(self, plan: Policy, event: Incident) -> tuple[tuple[float, float], str | None]:
        """Return the worst-case (data loss, downtime), and a notice if the learner's function is wrong.

        The estimate is the learner's, unless there's no function or it doesn't return a usable result."""
        if self.worst is None:
            return worst_case(plan), None
        try:
            answer = _call_learner(self.worst, plan)
        except (Exception, LearnerTimeout) as error:
            return worst_case(plan), explain(error)
        estimate = two_lengths(answer)
        if estimate is None:
            notice = _("Your function returned {answer}. It must return (loss, downtime), both in hours.")
            return worst_case(plan), notice.format(answer=repr(answer)[:80])
        messages = (
            N_("Your function estimates worst-case data loss at {most}, but this incident loses {actual} of data."),
            N_("Your function estimates worst-case downtime at {most}, but this incident lasts {actual}."),
        )
        for estimate_h, actual_h, message in zip(estimate, (event.loss_h, event.downtime_h), messages, strict=True):
            if actual_h > estimate_h + 1e-6:
                return estimate, _(message, most=span(estimate_h), actual=span(actual_h))
        return estimate, None


def _steps(plan: Policy, event: Incident) -> list[Step]:
    saved = _("A backup holds only what was written before it started.")
    next_h = min(event.at_h, event.copy_h + plan.every_h)
    written = _("New writes pile up until the next snapshot.")
    exposed = _("Not in any snapshot")
    failed = _("The next backup isn't complete yet, so it can't be restored.")
    if plan.log_every_h is not None:
        failed = _("Replaying the archived WAL recovers all but the last {span} of writes.", span=span(event.loss_h))
    phase, phase_h = max(event.phases, key=itemgetter(1))
    slowest = _("The longest part of the downtime is “{phase}”: {span}.", phase=_(PHASES[phase]), span=span(phase_h))
    return [
        step(saved, now_h=event.copy_h + plan.takes_h, hour=event.copy_h - 2, says=_("Backed up"), tone="ok"),
        step(written, now_h=max(next_h, event.copy_h + plan.takes_h), hour=(event.copy_h + next_h) / 2, says=exposed),
        step(failed, key=True, hour=event.at_h, says=_("The database fails"), tone="failed"),
        step(slowest, spot=phase),
        step(""),
    ]


def promised(name: str, promise_h: float, here_h: float, worst_h: float) -> dict[str, Any]:
    """Report whether this incident (`here_h`) and the worst case meet an objective (`promise_h`)."""
    text = _("{name}: {promise} (worst case: {worst})", name=name, promise=span(promise_h), worst=span(worst_h))
    return {
        "promise_h": promise_h,
        "worst_h": round(worst_h, 4),
        "promise": text,
        "kept": here_h <= promise_h + 1e-9,
        "always": worst_h <= promise_h + 1e-9,
    }


def restored(how: Policy, here: Incident) -> list[str]:
    """Return log lines that say which backup was restored and how much WAL was replayed."""
    lines = [_("Restored from the backup at hour {n}", n=i18n.number(here.copy_h, 1))]
    if how.log_every_h is not None:
        lines.append(_("WAL replayed: {span}", span=span(here.state_h - here.copy_h)))
    return lines


def answers(how: Policy, rpo_h: float, rto_h: float) -> dict[str, Any]:
    loss_h, downtime_h = worst_case(how)
    missed = which("rpo", loss_h > rpo_h, "rto", downtime_h > rto_h)
    because = _("In the worst case, data loss is {loss} and downtime is {downtime}.")
    return {
        "most": outcome(f"{loss_h:g}", _explain_worst_loss(how)),
        "broken": outcome(missed, because.format(loss=span(loss_h), downtime=span(downtime_h))),
        "worse": _interval_outcome(how),
        "left": _speedup_outcome(how),
    }


def _explain_worst_loss(plan: Policy) -> str:
    if plan.log_every_h is not None:
        return _("WAL is archived every {span}, so you can lose at most that much data.", span=span(plan.log_every_h))
    text = _("Just before a backup finishes, the last usable one is {every} + {takes} h old.")
    return text.format(every=i18n.number(plan.every_h, 1), takes=i18n.number(plan.takes_h, 1))


def _interval_outcome(plan: Policy) -> dict[str, str]:
    base_loss_h, base_downtime_h = worst_case(replace(plan, every_h=OFTEN_H))
    loss_h, downtime_h = worst_case(plan)
    because = _(
        "Downtime: {downtime} → {downtime_now}. Data loss: {loss} → {loss_now}.",
        downtime=span(base_downtime_h),
        downtime_now=span(downtime_h),
        loss=span(base_loss_h),
        loss_now=span(loss_h),
    )
    return outcome(which("loss", loss_h > base_loss_h, "downtime", downtime_h > base_downtime_h), because)


def _speedup_outcome(plan: Policy) -> dict[str, str]:
    _loss_h, slow_h = worst_case(replace(plan, restore_gb_h=plan.restore_gb_h / FASTER))
    _loss_h, fast_h = worst_case(plan)
    because = _("Loading 10 times faster cuts downtime from {before} to {now}.", before=span(slow_h), now=span(fast_h))
    remaining = fast_h / slow_h
    if remaining < 0.15:
        return outcome("tenth", because)
    return outcome("less" if remaining < 0.5 else "more", because)


def which(one: str, is_one: bool, other: str, is_other: bool) -> str:
    """Return the name of the one condition that holds, or else "both" or "none"."""
    return {(True, True): "both", (True, False): one, (False, True): other, (False, False): "none"}[is_one, is_other]


def objectives_panel(worst: WorstCase | None = None, **params: Any) -> ObjectivesPanel:
    """Show the panel. To chart your own estimate, pass your `worst_case` from exercise 3.3 as `worst`.

    `params` set the controls, as in `every=12, log="hour"`. An invalid one raises ValueError."""
    return ObjectivesPanel(worst, **params)
