"""Runs a test case at each of its crash points, or in up to `RUNS_MAX` interleavings of its race."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial

from faultlab.checks.exercises.ledger import backlogs
from faultlab.checks.exercises.ledger.cases import BANK_ACCOUNTS, Step, _is_explored
from faultlab.checks.exercises.ledger.checkpoints import Checkpoint
from faultlab.checks.exercises.ledger.interleavings import explore
from faultlab.checks.exercises.ledger.replay import Replay, Violation
from faultlab.checks.judging import Trial
from faultlab.checks.judging.trial import TOO_SLOW
from faultlab.i18n import _
from faultlab.live.postgres.untrusted import LimitExceeded

# The most runs of a race, by its number of preemptions. A service with more schedules than that gets a sample of them.
RUNS_MAX = {1: 120, 2: 20}
TURNS_MAX = 20  # how far into a race `ever_waits` looks
_LONG_CASE_STEPS = 12  # a case this long is tried with few audits first


def first_violation(trial: Trial, steps: Sequence[Step], waived: frozenset[str] = frozenset()) -> Violation | None:
    """Run a case, ignoring wrong return values whose cause is in `waived`. A case that has passed isn't rerun."""
    key = ("ledger case", repr(steps), waived, *trial.objects)
    if key in trial.subject.memo:
        return None
    fault = next((step for step in steps if _is_explored(step)), None)
    replay = partial(Replay, trial, steps, waived)
    try:
        if fault is not None:
            _play_all(replay, fault)
        elif len(steps) < _LONG_CASE_STEPS or not _passes_with_few_audits(replay):
            replay().play()
    except LimitExceeded as error:  # while saving or restoring a checkpoint, which `Run` doesn't supervise
        return Violation(TOO_SLOW, _("Your SQL was stopped: {reason}.", reason=error))
    except Violation as violation:
        if violation.cause == TOO_SLOW and backlogs.stop_enlarging(steps, trial):
            return first_violation(trial, steps, waived)
        if fault is None or violation.cause == TOO_SLOW:
            return violation
        # If the calls also fail without the fault, that's the simpler failure to show.
        violation.needs_fault = True
        simpler = first_violation(trial, [call for step in steps for call in step.calls], waived)
        if not simpler or (violation._loses_money and not simpler._loses_money):
            return violation
        return simpler
    trial.subject.memo[key] = True
    return None


def _play_all(replay: Callable[..., Replay], fault: Step) -> None:
    """Try each crash point or schedule. A violation that loses money or is too slow is raised ahead of any other."""
    replay = partial(replay, checkpoint=Checkpoint())
    harmless: list[Violation] = []

    def play(**options: object) -> Replay:
        run = replay(**options)
        try:
            run.play()
        except Violation as violation:
            reached_fault = run.crashed or hasattr(run, "race")  # `race` is set only once a race has run
            if violation._loses_money or violation.cause == TOO_SLOW:
                raise
            harmless.append(violation)
            if not reached_fault or violation.cause == "refused":
                raise harmless[0] from None
        return run

    if fault.name == "race":
        explore(
            lambda schedule: play(schedule=schedule).race,
            fault.preemptions,
            symmetric=are_mirror_images(*fault.args),
            runs_max=RUNS_MAX[fault.preemptions],
        )
    else:
        crash_point = 1
        while play(crash_after=crash_point).crashed:
            crash_point += 1
    if harmless:
        raise harmless[0]


def _passes_with_few_audits(replay: Callable[..., Replay]) -> bool:
    """Audits take about half of a long case's time, and most of them only serve to find the first wrong step."""
    try:
        replay(_audits_sparsely=True).play()
    except Violation as violation:
        if violation.cause == TOO_SLOW:
            raise
        return False
    return True


def are_mirror_images(first: Step, second: Step) -> bool:
    """Return whether swapping two calls changes only keys, amounts, and customers' names, so either can go first."""

    def pattern(args: Sequence[object]) -> list[object]:
        names = [arg for arg in args if isinstance(arg, str)]
        return [name if name in BANK_ACCOUNTS else names.index(name) for name in names]  # (a, cash, a) -> (0, cash, 0)

    return first.name == second.name and pattern([*first.args, *second.args]) == pattern([*second.args, *first.args])


def ever_waits(trial: Trial, steps: Sequence[Step]) -> bool:
    """Return whether a racing call waits for the other's lock when the first is preempted once, at an early turn."""
    for turn in range(1, TURNS_MAX):
        replay = Replay(trial, steps, schedule=[0, turn])
        with suppress(Violation):
            replay.play()
        if replay.waited:
            return True
    return False
