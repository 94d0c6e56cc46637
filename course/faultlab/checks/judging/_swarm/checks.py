"""Adds a `Simulation` to a task's checks, which share one batch of schedules.

- A batch finds at most one failure, so one mistake costs only the checks that `Simulation.blame` names.
- The failure counts only if the examples of all those checks pass. Until then, it most likely comes from a mistake that
  they already charge for, or from a step that isn't written yet. `Simulation.safety_check` makes an exception.
"""

import random
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import TypeVar

from faultlab.checks.judging._swarm import limits, lines
from faultlab.checks.judging._swarm.captions import caption
from faultlab.checks.judging._swarm.shrinking import Failure, shrink
from faultlab.checks.judging._swarm.simulation import SHARED_STATE, Simulation
from faultlab.checks.judging.card import NOT_HERE, RIGHT, Schedule
from faultlab.checks.judging.evidence import shared
from faultlab.checks.judging.play import judge
from faultlab.checks.judging.registry import CHECKS, Check
from faultlab.checks.judging.runs import wrong
from faultlab.checks.judging.subject import SubjectLost
from faultlab.checks.judging.trial import _MINIMIZED, Trial

SimulationType = TypeVar("SimulationType", bound=type[Simulation])
FAILURES_MAX = 4  # how long to keep looking for a safety violation, after one of another kind
# For the schedules that aim at the numbers in the learner's code. They must end well within a check's time limit.
LIMITS_HANDLERS = 25_000


class Batch(list[str]):
    """The test case that stands for all the schedules of one batch."""

    def __init__(self, number: int) -> None:
        super().__init__()
        self.number = number


@dataclass
class Finding:
    is_started: bool = False
    failure: Failure | None = None
    blamed: Sequence[str] = ()


def register_simulation(simulation: SimulationType) -> SimulationType:
    """Extend the checks that the class names, which must be registered already. Each can then also run a schedule."""
    for name in simulation.checks:
        check = CHECKS[name]
        run = partial(_run, simulation, check)
        run.__module__ = check.run.__module__
        CHECKS[name] = replace(
            check,
            run=run,
            hidden=max(1, check.hidden),
            parse=partial(_parse, simulation),
            _batch_cases=lambda number: [Batch(number)],
        )
    return simulation


def generate(simulation: type[Simulation], batch: int, number: int) -> lines.Lines:
    rng = random.Random(f"{simulation.__name__}/{batch}/{number}")
    return simulation.workload(rng, number).schedule()


def _parse(simulation: type[Simulation], text: str) -> Schedule:
    schedule = lines.split(text)
    owner: type = simulation
    for line in schedule:
        lines.parse(owner, line)
    if not _is_schedule(schedule):
        raise simulation.no_cluster()
    return schedule


def _is_schedule(case: Schedule) -> bool:
    return bool(case) and isinstance(case[0], str) and case[0].startswith("cluster(")


def _run(simulation: type[Simulation], check: Check, t: Trial, case: Schedule) -> float | None:
    if isinstance(case, Batch):
        finding = _finding(simulation, t, case.number)
        if finding.failure is not None and check.name in finding.blamed:
            return _report(simulation, t, finding.failure)
        return None
    if not _is_schedule(case):
        return check.run(t, case)
    try:
        violation = simulation(t).run(case)
    except lines.InvalidStep as error:
        t.fail(str(error))
    if violation is not None:
        return _report(simulation, t, Failure(case, violation))
    return None


def _finding(simulation: type[Simulation], t: Trial, batch: int) -> Finding:
    finding = shared(t, (simulation.__name__, batch), Finding)
    # If the batch lost the learner's process, only the check that ran it pays.
    if not finding.is_started:
        finding.is_started = True
        _investigate(simulation, t, batch, finding)
    return finding


def _failures(simulation: type[Simulation], t: Trial, batch: int) -> Iterator[tuple[Simulation, Failure]]:
    """Run the usual schedules, the sweeps, and those aimed at the solution's limits, until a stage fails."""
    usual = (generate(simulation, batch, number) for number in range(simulation.batch_runs))
    workload = simulation.workload(random.Random(f"{simulation.__name__}/{batch}/limits"), 0)
    stages = [
        (usual, simulation.batch_handlers),
        (workload.sweeps(), simulation.batch_handlers),
        (workload.beyond(limits.candidates(t)), LIMITS_HANDLERS),
    ]
    has_failed = False
    for schedules, handlers_left in stages:
        for schedule in schedules:
            run = simulation(t)
            violation = run.run(schedule)
            t.subject._tally.update(run.tally())
            handlers_left -= run.handlers if schedules is usual else run.handlers * run.slowdown
            if violation is not None and not _needs_skipped_work(run, Failure(schedule, violation)):
                has_failed = True
                yield run, Failure(schedule, violation)
            if handlers_left <= 0:
                break
        if has_failed:
            return


def _investigate(simulation: type[Simulation], t: Trial, batch: int, finding: Finding) -> None:
    failures: list[Failure] = []
    required = [
        name for name in (*simulation.prerequisites, *simulation.checks) if name not in simulation.optional_checks
    ]
    only_check = ""  # set if the examples fail, but a safety violation would still cost this check
    for run, failure in _failures(simulation, t, batch):
        if simulation.builds_on and _finding(simulation.builds_on, t, batch).failure:
            return
        if not failures and (simulation.is_charged_elsewhere(t) or not _examples_pass(required, t)):
            only_check = run.safety_check()
            if not only_check:
                return
        failures.append(failure)
        if failure.violation.is_safety or failure.violation.is_hang or len(failures) == FAILURES_MAX:
            break
    if failures:
        worst = max(failures, key=lambda failure: (failure.violation.is_safety, -failure.violation.credit))
        if only_check and not worst.violation.is_safety:
            return
        finding.failure = shrink(simulation, t, worst)
        if only_check:
            finding.blamed = [only_check]
            return
        schedule, violation = finding.failure
        monitor = simulation(t)
        is_shared_state = violation.rule == SHARED_STATE
        finding.blamed = [monitor.shared_state_check()] if is_shared_state else monitor.blame(violation, schedule)


def _needs_skipped_work(run: Simulation, failure: Failure) -> bool:
    if not run.optional_checks or failure.violation.is_hang:
        return False
    blamed = run.blame(failure.violation, failure.schedule[: failure.violation.line + 1])
    optional = (name for name in blamed if name in run.optional_checks)
    return not all(shared(run.t, ("examples", name), partial(_examples_pass, [name], run.t)) for name in optional)


def _examples_pass(names: Sequence[str], t: Trial) -> bool:
    # The later checks go first, because they're the ones that an unfinished solution fails.
    for name in reversed(names):
        verdict = judge(CHECKS[name], t.subject, t.objects, shorten=False)
        if verdict.lost:
            raise SubjectLost(verdict.message)
        if verdict.status not in (RIGHT, NOT_HERE):
            return False
    return True


def _report(simulation: type[Simulation], t: Trial, failure: Failure) -> float:
    schedule, violation = failure
    t.minimal_case, t.cause = schedule, _MINIMIZED
    steps_run = [*schedule, "recover()"][: violation.line + 1]
    t.log = [[line, caption(simulation, line)] for line in steps_run]
    if violation.is_hang:
        t.fail(violation.message)
    # Only now are the nodes' states worth recording.
    run = simulation(t, keeps_states=True)
    if run.run(schedule) is None:
        t.fail(violation.message)
    if violation.credit:
        t.remark = violation.message
        t.keep(run.world.trace(), max(0, violation.event))
        return violation.credit
    wrong(t, run.world.trace(), violation.message, max(0, violation.event), violation.traceback)
