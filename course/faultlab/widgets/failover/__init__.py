"""The failover panel: the steps of a runbook in time, and how often all of them are done within the RTO.

1. A step is a bar in the rows of its owner. It begins when what it comes after is done and its owner is free; an arrow
   shows what it waits for, a dashed one that it waits for a person. The critical path is drawn solid.
2. Under it the same runbook is run many times, with durations that vary. The RTO is a line that is dragged along both.
3. Clients follow when their cached address runs out: the curve begins where the addresses are changed.

The rules are those of `faultlab.models.failover`. A learner's runbook takes the place of the usual ones: a list of
`Step`, or `{"promote": {"minutes": 2, "after": ["fence"], "owner": "dba"}, ...}`. For a `DR_PLAN` or its runbook, the
panel measures what the checks measure: the time until `redirect` ends, plus penalties and the DNS TTL.
"""

from __future__ import annotations

import math
from bisect import bisect_right
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from typing import Any

from faultlab._compat import retired_names
from faultlab.i18n import _, plural_forms
from faultlab.i18n import number as written
from faultlab.models import dr_plan
from faultlab.models import failover as model
from faultlab.models.dr_plan import ACTIONS, OLD_STEP_KEYS, REDIRECT, STEP_NAMES
from faultlab.models.failover import Step, Timed
from faultlab.widgets.kit import _guide
from faultlab.widgets.kit.panel import (
    Panel,
    choice,
    hidden_list,
    number,
    outcome,
    preset,
    question,
    slider,
    toggle,
)

__getattr__ = retired_names(__name__)
RUNS = 200
STEPS_MAX = 12
FAIR = 0.5  # of an estimate: how far a step is off at most where it is met half of the time
IN_TURN, TOGETHER, MINE = "in_turn", "together", "mine"
FAIR_ESTIMATES, HOPEFUL, EXACT = "fair", "hopeful", "exact"
ASKED, NONE = ("start applications", "fence", "tell customers"), "none"  # which of them decides how long it takes
# Where the usual panel begins: whoever decides takes his time, and telling customers takes as long as the rest.
SLOW = [
    {"of": "together", "step": "decide", "minutes": 5},
    {"of": "together", "step": "tell customers", "minutes": 5},
    {"of": "together", "step": "fence", "minutes": 2},
]
REDIRECTS = ("change addresses", "redirect")  # from here on clients find the new place
AXIS_ENDS = (1, 1.5, 2, 2.5, 3, 4, 5, 6, 8, 10)


def usual_names() -> dict[str, str]:
    """The steps and the owners of the usual runbooks, in the learner's language."""
    return {
        "stop traffic": _("Stop traffic"),
        "promote": _("Promote standby"),
        "change addresses": _("Redirect traffic"),
        "restart applications": _("Restart services"),
        "check": _("Verify recovery"),
        "notice": _("Detect outage"),
        "decide": _("Decide to fail over"),
        "start applications": _("Scale up"),
        "fence": _("Fence primary"),
        "compare positions": _("Check lag"),
        "tell customers": _("Notify customers"),
        "start": _("Scale up"),
        "redirect": _("Redirect traffic"),
        "tell": _("Notify customers"),
        "operator": _("Operator"),
        "commander": _("Commander"),
        "database admin": _("DB admin"),
        "network admin": _("Network admin"),
        "spokesperson": _("Spokesperson"),
    }


def own_steps(steps: Iterable[Any] | Mapping[str, Any]) -> tuple[Step, ...]:
    """A learner's runbook; ValueError in one line if it cannot be one."""
    if isinstance(steps, Mapping):
        found = tuple(_read(name, said) for name, said in steps.items())
    else:
        listed: tuple[Any, ...] = tuple(steps)
        if _is_plan_runbook(listed):
            return own_steps(dict(map(_as_in_a_plan, listed)))
        found = listed
        for step in found:
            if not isinstance(step, Step):
                raise ValueError(
                    _(
                        "{given!r} isn't a runbook step. Pass a list of Step objects, or a dict that "
                        "maps step names to their settings.",
                        given=step,
                    )
                )
    if not 1 <= len(found) <= STEPS_MAX:
        raise ValueError(
            _("The panel can show 1 to {n} steps, but this runbook has {given}.", n=STEPS_MAX, given=len(found))
        )
    for step in found:
        _checked_minutes(step.name, step.minutes)
    model.schedule(found)
    return found


def _is_plan_runbook(steps: Any) -> bool:
    listed = steps if isinstance(steps, list | tuple) else ()
    return bool(listed) and all(isinstance(step, Mapping) and ("step" in step or "do" in step) for step in listed)


def _graded_plan(given: Any) -> dr_plan.Plan | None:
    """A `DR_PLAN` as the checks read it, or None if it's blank."""
    from faultlab.checks.exercises.disaster_recovery.plan_schema import plan_in

    read = plan_in(given)
    return read.plan if read and read.plan.runbook else None


def _action(given: Any) -> str:
    """The model's name for a step of a plan."""
    name = str(given).strip().lower()
    for action, plan_name in STEP_NAMES.items():
        if name in (action, plan_name):
            return action
    raise ValueError(
        _("Unknown step {name!r}. Use one of these: {names}.", name=name, names=", ".join(STEP_NAMES.values()))
    )


def _as_in_a_plan(entry: Mapping[str, Any]) -> tuple[str, dict[str, Any]]:
    """A step as the plan of exercise 3.4 has it, whose minutes are given."""
    step = {OLD_STEP_KEYS.get(key, key): value for key, value in entry.items()}
    action, after = _action(step["step"]), step.get("after") or ()
    if isinstance(after, list | tuple):  # `_read` rejects anything else
        after = [_action(before) for before in after]
    return action, {"minutes": ACTIONS[action], "after": after, "owner": step.get("owner")}


def _read(name: str, said: Any) -> Step:
    known = {"minutes", "after", "owner"}
    if not isinstance(said, Mapping) or "minutes" not in said or not set(said) <= known:
        raise ValueError(
            _("Step {name} is invalid: {given!r}. Use a dict with “minutes” and, optionally, “after” and “owner”.",
              name=name, given=said)
        )  # fmt: skip
    after, owner = said.get("after", ()), said.get("owner") or ""
    if isinstance(after, str) or not isinstance(after, Iterable):
        raise ValueError(
            _("In step {name}, “after” must be a list of step names, but it's {given!r}.", name=name, given=after)
        )
    return Step(str(name), said["minutes"], tuple(map(str, after)), str(owner))


def _checked_minutes(name: str, minutes: Any) -> float:
    good = isinstance(minutes, (int, float)) and not isinstance(minutes, bool) and 0 <= minutes <= 24 * 60
    if not good:
        raise ValueError(_("In step {name}, “minutes” must be a number from 0 to {most}, but it's {given!r}.",
                           name=name, most=24 * 60, given=minutes))  # fmt: skip
    return minutes


@lru_cache(maxsize=64)
def totals(steps: tuple[Step, ...], seed: int, until: str = "") -> tuple[float, ...]:
    """How long the runbook takes in many runs, up to the end of the step `until` if there is one."""
    return tuple(round(value, 2) for value in model.spread(steps, RUNS, seed, until))


def fair(step: Step) -> Step:
    """The step with an estimate that is met half of the time."""
    return replace(step, best=step.minutes * (1 - FAIR), worst=step.minutes * (1 + FAIR))


def saved_min(steps: Sequence[Step], name: str, until: str = "") -> float:
    """How much sooner all is done if this step takes a minute less."""
    minutes = {step.name: step.minutes for step in steps}
    shorter = minutes | {name: max(0.0, minutes[name] - 1)}
    return model.total(model.schedule(steps, minutes), until) - model.total(model.schedule(steps, shorter), until)


def axis_end_min(latest_min: float) -> float:
    """A round number not before the latest moment."""
    power = 10 ** math.floor(math.log10(max(latest_min, 1)))
    return next(end * power for end in AXIS_ENDS if end * power >= latest_min)


class FailoverPanel(Panel):
    """A runbook in time; see the module's docstring."""

    topic = "failover"

    def __init__(self, steps: Iterable[Any] | Mapping[str, Any] | None = None, **params: Any) -> None:
        self.books = {IN_TURN: model.IN_TURN, TOGETHER: model.TOGETHER}
        self.plan: dr_plan.Plan | None = None
        if isinstance(steps, Mapping) and ("components" in steps or isinstance(steps.get("runbook"), list | tuple)):
            self.plan = _graded_plan(steps)
            timed = dr_plan.run_book(self.plan).timed if self.plan else {}
            runbook = self.plan.runbook if self.plan else ()
            steps = [replace(step, minutes=timed[step.name].end - timed[step.name].begin) for step in runbook] or None
        elif steps is not None and _is_plan_runbook(steps):
            self.plan = dr_plan.Plan({}, own_steps(steps), ttl_min=0)
        if steps is not None:
            given = own_steps(steps)
            usual = next((name for name, book in self.books.items() if book == given), None)
            if usual is None:
                self.books = {MINE: given, **self.books}
            else:
                params.setdefault("book", usual)
        super().__init__(**params)

    # -------- what it consists of

    def describe(self) -> dict[str, Any]:
        self.names = usual_names()
        labels = {MINE: _("Your runbook"), IN_TURN: _("Sequential"), TOGETHER: _("Parallel")}
        first = MINE if MINE in self.books else TOGETHER
        # A learner's runbook is held to its own plan at first.
        rto_min = 15 if first != MINE else max(1, math.ceil(model.total(model.schedule(self.books[MINE]))))
        estimates = [(HOPEFUL, _("Optimistic")), (FAIR_ESTIMATES, _("Unbiased"))]
        ttl_min: float = 5
        ttl_step: float = 5
        if self.plan:
            estimates.insert(0, (EXACT, _("Exact, as graded")))
            rto_min, ttl_min, ttl_step = int(dr_plan.FAILOVER_MIN_MAX), self.plan.ttl_min, 0.5
        longest_min = max(model.total(model.schedule(book)) for book in self.books.values())
        return {
            "title": _("Failover runbook timeline"),
            "question": _kept_question(is_plan=self.plan is not None),
            "controls": [
                choice("book", _("Step order"), first, [(name, labels[name]) for name in self.books],
                       menu=len(self.books) > 2),
                toggle("alone", _("One person does it all"), False),
                choice("estimates", _("Time estimates"), estimates[0][0], estimates, menu=len(estimates) > 2),
                slider("ttl_min", _("DNS TTL"), ttl_min, 0, max(60, math.ceil(ttl_min)), ttl_step, _("min")),
                slider("rto_min", _("RTO"), rto_min, 1, max(60, 2 * math.ceil(longest_min)), 1, _("min"), local=True,
                       drawn=True),
                hidden_list("changed", [] if first == MINE else SLOW),
            ],
            "presets": _own_presets() if first == MINE else self._usual_presets(),
            "words": _words(),
            "reading": _("Each bar is a step, and arrows show its prerequisites."),
        }  # fmt: skip

    def _usual_presets(self) -> list[dict[str, Any]]:
        options = [*((name, self.names[name]) for name in ASKED), (NONE, _("None of these steps"))]
        return [
            preset(
                "path",
                _("One minute less"),
                _("Only steps on the critical path affect the total time."),
                question(_("You can cut a minute from one step of this runbook. Which one makes the "
                           "failover finish sooner?"), options, name="shorter"),
            ),
            preset(
                "sum",
                _("Sequential steps"),
                _("When steps run in sequence, time saved on one step makes up for an overrun on another."),
                _sum_question(),
                book=IN_TURN,
                estimates=FAIR_ESTIMATES,
            ),
            preset(
                "meeting",
                _("Parallel steps"),
                _("The next step always waits for the slowest parallel branch."),
                _sum_question(),
                estimates=FAIR_ESTIMATES,
                changed=[{"of": TOGETHER, "step": "start applications", "minutes": 5}],
            ),
            preset(
                "rto",
                _("RTO margin"),
                _("The decision alone can take up to 15 minutes."),
                changed=[],
            ),
            preset(
                "clients",
                _("Long DNS TTL"),
                _("Clients cache the DNS record until it expires, so lower the TTL before an outage."),
                question(
                    _("The DNS record (TTL: 60 minutes) changes 8 minutes into an outage. How many clients are on "
                      "the new address by the 20-minute RTO?"),
                    [("few", _("Under 35%")), ("half", _("35–65%")), ("most", _("Over 65%"))],
                    name="clients",
                ),
                ttl_min=60,
                rto_min=20,
                changed=[],
            ),
        ]  # fmt: skip

    # -------- what it computes

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        steps = self._steps(params)
        timed = model.schedule(steps)
        ttl, rto = params["ttl_min"], params["rto_min"]
        until = REDIRECT if self.plan and params["book"] == MINE and REDIRECT in timed else ""
        # The steps' minutes already include the slowdown from missed drills.
        penalties = dr_plan.run_book(dr_plan.Plan({}, steps, drill_d=0)).switched_min - timed[until].end if until else 0
        added = penalties + ttl if until else 0
        path, whole_min = model.critical_path(timed, until), model.total(timed, until) + added
        if params["estimates"] == EXACT:
            runs = (whole_min,) * RUNS
        else:
            drawn = tuple(map(fair, steps)) if params["estimates"] == FAIR_ESTIMATES else steps
            runs = tuple(run + added for run in totals(drawn, params["seed"], until))
        redirect = next((timed[name].end + penalties for name in REDIRECTS if name in timed), whole_min)
        curve = [[after, model.moved_share(after, ttl)] for after in (0.0, ttl, ttl * model.STRETCH)]
        values = {"whole": written(whole_min, 1), "path": " → ".join(map(self._named, path))}
        told = _("The runbook takes {whole} min. Its critical path is {path}.", **values)
        if until:
            told = _("The failover takes {whole} min, including penalties and the DNS TTL. Its critical path is "
                     "{path}.", **values)  # fmt: skip
        chain = _guide.step(_("The blue steps form the longest chain, with no time to spare."))
        low, high = written(runs[0], 1), written(runs[-1], 1)
        spread = _("Step durations vary, so a run takes {low} to {high} min.", low=low, high=high)
        moving = _("Clients start moving at {n} min, as their DNS caches expire.", n=written(redirect, 1))
        if low == high:
            spread = _("Every run takes {n} min.", n=low)
        details = {"sum": spread, "kept": spread, "clients": moving}
        guides = {name: [chain, _guide.step(text, spot=name, key=True)] for name, text in details.items()}
        return {
            "guides": guides | {"shorter": [chain, *self._cuts(steps)]},
            "rows": self._rows(steps, timed, path),
            "whole_min": whole_min,
            "runs": runs,
            "clients": [[redirect + after, share] for after, share in curve],
            "end_min": axis_end_min(max(1.15 * whole_min, model.total(timed), runs[int(0.98 * len(runs))], 1.1 * rto)),
            "answers": self._answers(steps, whole_min, runs, params, model.moved_share(rto - redirect, ttl)),
            "columns": [_("Duration (min)"), _("Total if the step is 1 min shorter (min)")],
            "numbers": [
                number(self._named(step.name), written(step.minutes, 1),
                       written(whole_min - saved_min(steps, step.name, until), 1))
                for step in steps
            ],
            "summary": f"{told} {_told_kept(bisect_right(runs, rto) / len(runs), rto)}",
            "log": [
                _("{begin}–{end} min: {step} ({owner})", begin=written(one.begin, 1), end=written(one.end, 1),
                  step=self._named(one.step.name), owner=self._owner(one.step))
                for one in timed.values()
            ],
        }  # fmt: skip

    def _steps(self, params: Mapping[str, Any]) -> tuple[Step, ...]:
        """The runbook with what was dragged; one person takes over what people do, not what machines do."""
        changed = {}
        for entry in params["changed"]:
            if entry.get("of") == params["book"]:
                changed[entry.get("step")] = _checked_minutes(str(entry.get("step")), entry.get("minutes"))
        steps = [replace(step, minutes=changed.get(step.name, step.minutes)) for step in self.books[params["book"]]]
        return tuple(replace(step, owner=_("One person")) if params["alone"] and step.owner else step for step in steps)

    def _cuts(self, steps: Sequence[Step]) -> list[_guide.Step]:
        """Shorten each step that the question offers, ending with the one that saves the most."""
        minutes = {step.name: step.minutes for step in steps}
        cuts = []
        for saved, name in sorted((saved_min(steps, name), name) for name in ASKED if name in minutes):
            timed = model.schedule(steps, minutes | {name: max(0.0, minutes[name] - 1)})
            times = {key: {"begin": one.begin, "end": one.end} for key, one in timed.items()}
            text = _("Cutting a minute from “{step}” only adds to its spare time.", step=self._named(name))
            if saved:
                text = _("Cutting a minute from “{step}” moves up the rest of the chain.", step=self._named(name))
            cuts.append(_guide.step(text, key=saved > 0, cut=name, times=times, saved_min=saved))
        return [*cuts, *(last | {"text": "", "key": False} for last in cuts[-1:])]

    def _named(self, name: str) -> str:
        return self.names.get(name, name)

    def _owner(self, step: Step) -> str:
        return self._named(step.owner) if step.owner else _("Automation")

    def _rows(self, steps: Sequence[Step], timed: Mapping[str, Timed], path: Sequence[str]) -> list[dict[str, Any]]:
        """The steps, those of an owner together, as the picture draws them."""
        owners = list(dict.fromkeys(step.owner for step in steps))
        ordered = sorted(timed.values(), key=lambda one: owners.index(one.step.owner))
        place = {one.step.name: n for n, one in enumerate(ordered)}
        rows = []
        for n, one in enumerate(ordered):
            waits = [[place[name], "after"] for name in one.step.after]
            if one.waited_for and one.waited_for not in one.step.after:
                waits.append([place[one.waited_for], "person"])
            rows.append({
                "step": one.step.name,
                "name": self._named(one.step.name),
                "owner": "" if n and ordered[n - 1].step.owner == one.step.owner else self._owner(one.step),
                "begin": one.begin,
                "end": one.end,
                "waits": waits,
                "critical": one.step.name in path,
                "before": place[one.waited_for] if one.waited_for else None,
            })  # fmt: skip
        return rows

    def _answers(
        self, steps: Sequence[Step], whole_min: float, runs: Sequence[float], params: Mapping[str, Any], moved: float
    ) -> dict[str, dict[str, str]]:
        saved = {step.name: saved_min(steps, step.name) for step in steps if step.name in ASKED}
        shorter = [name for name, less in saved.items() if less > 0]
        whole = written(whole_min, 1)
        if len(shorter) == 1:
            because = _("“{step}” is on the longest chain, the critical path.", step=self._named(shorter[0]))
        elif saved and not shorter:
            because = _("The runbook still takes {whole} min, whichever of these steps you shorten.", whole=whole)
        else:
            because = _("The runbook takes {whole} min. With these settings, the question has no single correct "
                        "answer.", whole=whole)  # fmt: skip
        share, kept = (bisect_right(runs, limit_min) / len(runs) for limit_min in (whole_min, params["rto_min"]))
        rather = "less" if share < 0.44 else "same" if share <= 0.56 else "more"
        return {
            "shorter": outcome(
                # Where several do, or the runbook has none of these steps, no answer is the right one.
                NONE if saved and not shorter else shorter[0] if len(shorter) == 1 else "",
                because,
            ),
            "sum": outcome(
                rather,
                _("The runbook finished within its {whole} min estimate in {share}% of runs.",
                  whole=whole, share=round(100 * share)),
            ),
            "kept": outcome("seldom" if kept < 0.35 else "half" if kept <= 0.65 else "mostly",
                            _told_kept(kept, params["rto_min"])),
            "clients": outcome(
                "few" if moved < 0.35 else "half" if moved <= 0.65 else "most",
                _("At {rto} min, {share}% of clients are using the new address.",
                  rto=params["rto_min"], share=round(100 * moved)),
            ),
        }  # fmt: skip


def _told_kept(kept: float, rto_min: float) -> str:
    return _("The runbook met the {rto} min RTO in {share}% of runs.", rto=written(rto_min, 1), share=round(100 * kept))


def _kept_question(is_plan: bool = False) -> dict[str, Any]:
    options = [("seldom", _("Under 35%")), ("half", _("35–65%")), ("mostly", _("Over 65%"))]
    text = _("Step durations vary at random. What percentage of runs finish within the RTO?")
    if is_plan:
        text = _("In what percentage of runs does your failover finish within the RTO?")
    return question(text, options, name="kept")


def _sum_question() -> dict[str, Any]:
    options = [("less", _("Well under 50%")), ("same", _("About 50%")), ("more", _("Well over 50%"))]
    return question(
        _("Each step meets its time estimate 50% of the time. How often does the whole runbook meet its estimate?"),
        options,
        name="sum",
    )


def _own_presets() -> list[dict[str, Any]]:
    return [
        preset("mine", _("Your runbook"), _("To finish sooner, shorten a step on the critical path.")),
        preset("fair", _("Unbiased estimates"), _("The next step always waits for the slowest parallel branch."),
               _sum_question(), estimates=FAIR_ESTIMATES),
        preset("alone", _("Single responder"), _("A dashed arrow marks a step waiting for its owner."), alone=True),
    ]  # fmt: skip


def _words() -> dict[str, Any]:
    return {
        "minutes": _("{n} min"),
        "drag": _("Step duration: {step}"),
        "rto": _("RTO {n} min"),
        "rto_label": _("RTO"),
        "done": _("Completion time"),
        "runs": plural_forms("{n} run", "{n} runs"),
        "kept": _("{share}% within RTO"),
        "on_time": _("{share}% on time"),
        "plan": _("Estimate: {n} min"),
        "clients": _("Client migration"),
        "finish": _("Done in {n} min"),
        "still": _("Still {n} min"),
        "critical": _("Critical path"),
        "spare": _("{n} min spare"),
    }


def failover_panel(steps: Iterable[Any] | Mapping[str, Any] | None = None, **params: Any) -> FailoverPanel:
    """The failover panel; `steps` is your runbook: a list of `Step`, a dict of steps by name, each with its `minutes`,
    what it comes `after`, and its `owner`, or a `DR_PLAN` or its runbook.

    `params` set the controls at the start, for example `failover_panel(rto_min=30)`. ValueError in one line for a
    runbook that cannot be followed.
    """
    return FailoverPanel(steps, **params)
