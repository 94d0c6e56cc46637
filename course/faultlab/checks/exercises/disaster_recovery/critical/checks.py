"""Checks for the critical path of a runbook (exercise 3.4, task 1)."""

import random
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Any, ClassVar

from faultlab.checks.exercises.disaster_recovery.critical import long_runs
from faultlab.checks.judging import Raises, Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import HardCases, Isolation
from faultlab.checks.judging.specs.spec import equal, show
from faultlab.i18n import N_, _

STEP_NAMES = ("detect", "decide", "fence", "promote", "start", "redirect", "verify", "notify", "restore")
TOLERANCE = 1e-6
CORNER_CREDIT = 5 / 6  # what a failure still earns if a step takes no time, or a time that isn't a multiple of 0.5


def call(**steps: tuple[Any, ...]) -> str:
    """Return a call in which each step is given as (minutes, *prerequisites)."""
    runbook = {name: {"minutes": minutes, "after": after} for name, (minutes, *after) in steps.items()}
    return f"critical_path({runbook})\n"


def duration(steps: dict[str, Any]) -> float | None:
    """Return when the last step finishes, or None if some step can never start."""
    ends: dict[str, float] = {}
    while ready := [name for name, step in steps.items() if name not in ends and ends.keys() >= set(step["after"])]:
        for name in ready:
            ends[name] = steps[name]["minutes"] + max((ends[before] for before in steps[name]["after"]), default=0)
    return round(max(ends.values(), default=0), 9) if len(ends) == len(steps) else None


def random_steps(rng: random.Random, minutes: Sequence[float]) -> dict[str, tuple[Any, ...]]:
    """Return an acyclic runbook in the format of `call`, with its steps shuffled."""
    names = rng.sample(STEP_NAMES, rng.randint(1, 9))
    steps = []
    for index, name in enumerate(names):
        step_minutes = rng.choice(minutes)
        prerequisites = rng.sample(names[:index], min(index, rng.choice([0, 1, 1, 2, 3])))
        steps.append((name, (step_minutes, *prerequisites)))
    return dict(rng.sample(steps, len(steps)))


SEQUENCE = call(detect=(1,), fence=(0.5, "detect"), promote=(2, "fence"))
_BRANCHES = call(
    detect=(2,),
    start=(10, "detect"),
    decide=(4, "detect"),
    restore=(9, "decide"),
    verify=(3, "start", "restore", "decide"),
)


@register_spec
class CriticalPath(Spec):
    topic = "critical"
    objects = ("critical_path",)
    rules: ClassVar = {
        "length": N_("Rules 1 and 2: minutes is the time at which the last step finishes"),
        "path": N_("Rule 3: names lists the steps of a critical path in order"),
    }
    examples: ClassVar = {
        "length": [call(fence=(2, "decide"), notify=(30,), decide=(5,)), call(detect=(0,))],
        "path": [SEQUENCE, _BRANCHES, call(detect=(0,), fence=(0.1, "detect"), promote=(0.2, "fence"))],
    }
    _hard_cases = (HardCases(long_runs.awkward, 16), HardCases(long_runs.large, 1))
    cases_per_seed = 3
    prelude = long_runs.PRELUDE

    @operation("critical_path({steps})", shrink=["steps"])
    def find(self, result: Result, steps: dict[str, Any]) -> None:
        expected = duration(steps)
        self.assume(bool(steps) and expected is not None)
        is_corner_case = any(step["minutes"] == 0 or step["minutes"] % 0.5 for step in steps.values())
        self.credit = CORNER_CREDIT if is_corner_case else 0
        match result.value:
            case [minutes, [*names]]:
                self.expect("length", minutes, expected, what="minutes", tolerance=TOLERANCE, keep_going=True)
            case _:
                message = _("Expected (minutes, names), but your code {did}.", did=result)
                self.require(["length", "path"], False, message)
        if not names or not all(isinstance(name, str) for name in names):
            self.require("path", False, _("names: expected a list of step names, got {got}.", got=show(names)))
        if unknown := [name for name in names if name not in steps]:
            text = N_("Your path has steps that aren't in this runbook: {names}. Are they left from an earlier call?")
            self.require("path", False, _(text, names=show(unknown)))
        for a, b in pairwise(names):
            if a not in steps[b]["after"]:
                self.require("path", False, _("{b} follows {a} in your path, but doesn't depend on it.", a=a, b=b))
        if steps[names[0]]["after"]:
            self.require("path", False, _("Your path starts with {name}, which has prerequisites.", name=names[0]))
        path_minutes = round(sum(steps[name]["minutes"] for name in names), 9)
        # If the path adds up to the reported minutes, one mistake explains both, so it can be charged to either rule.
        rules = ["path", "length"] if equal(minutes, path_minutes, TOLERANCE) else ["path"]
        self.expect(rules, path_minutes, expected, what=_("Total minutes along your path"), tolerance=TOLERANCE)

    @operation("critical_path(load_into(runbook, {steps}))", shrink=["steps"])
    def _find_in_loaded(self, result: Result, steps: dict[str, Any]) -> None:
        self.find(result, steps)

    def generate(self, rng: random.Random) -> Iterator[str]:
        for minutes in ([1, 2, 3], [0.5, 1, 2, 5, 8, 90], [0, 0, 0.1, 0.2, 0.7, 3]):
            yield call(**random_steps(rng, minutes)).strip()


@register_spec
class InvalidSteps(Spec):
    """A separate specification, so code that loops forever on a cycle is still fully tested on valid input."""

    topic = "critical"
    objects = ("critical_path",)
    rules: ClassVar = {"circle": N_("Rule 4: Invalid input raises ValueError, and no input is modified")}
    examples: ClassVar = {
        "circle": [
            call(detect=(1,), fence=(1, "start"), promote=(2, "fence"), start=(6, "promote")) + SEQUENCE,
            call(verify=(3, "redirect")) + call(fence=(1, "fence")),
        ]
    }
    _hard_cases = (
        HardCases(long_runs.awkward_invalid, 16),
        HardCases(long_runs.large_invalid, 1),
    )
    _isolation = Isolation("circle", per_batch=1)
    prelude = long_runs.PRELUDE
    cases_per_seed = 2

    @operation("critical_path({steps})", shrink=["steps"], can_raise=True)
    def reject(self, result: Result, steps: dict[str, Any]) -> None:
        self.assume(bool(steps))
        if duration(steps) is None:
            self.expect("circle", result, Raises("ValueError"), _("At least one of these steps can never start."))
        elif result.error and result.error.is_a("ValueError"):
            self.require("circle", False, _("These steps are valid, but your code {did}.", did=result))

    @operation("critical_path(load_into(runbook, {steps}))", shrink=["steps"], can_raise=True)
    def _reject_loaded(self, result: Result, steps: dict[str, Any]) -> None:
        self.reject(result, steps)

    def generate(self, rng: random.Random) -> Iterator[str]:
        steps = random_steps(rng, [0.5, 1, 2])
        cycle = rng.sample(list(steps), rng.randint(1, min(4, len(steps))))
        # Usually close a cycle. Otherwise, add a prerequisite that isn't in the runbook.
        edges = pairwise([*cycle, cycle[0]]) if rng.random() < 0.7 else [("approve", cycle[0])]
        for before, name in edges:
            if before not in steps[name]:
                steps[name] += (before,)
        yield from (call(**steps) + SEQUENCE).splitlines()
