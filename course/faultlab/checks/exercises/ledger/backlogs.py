"""Decides how often `many` repeats its step.

A backlog must be larger than any batch that the service might stop after. A thousand payments take as long as all the
other checks together, so a backlog grows to that size only if the service's code has such a constant.
"""

from collections.abc import Iterator, Sequence

from faultlab.checks.exercises.ledger.cases import _REPEATS_MAX, Step
from faultlab.checks.exercises.ledger.scheduler import Run
from faultlab.checks.judging import Trial

# The methods that have to get through a whole backlog in one call, or to remember its oldest key.
_DRAINING_METHODS = ("statement", "balance", "relay", "reconcile", "transfer")
_SAMPLE_SIZE = 10  # how many keys to check at each end of a backlog


def size(at_least: int, steps: Sequence[Step], trial: Trial, run: Run) -> int:
    """Return a backlog size that exceeds every plausible batch size in the methods that these steps call."""
    key, memo = _memo_key(steps, trial), trial.subject.memo
    if key not in memo:
        constants = run._int_constants([name for name in _DRAINING_METHODS if any(step.name == name for step in steps)])
        memo[key] = max((constant + 1 for constant in constants if constant < _REPEATS_MAX), default=0)
    return max(at_least, int(memo[key]))


def stop_enlarging(steps: Sequence[Step], trial: Trial) -> bool:
    """Use the case's own counts from now on, and return whether that changes anything.

    The contract doesn't ask for speed, so an enlarged backlog must not fail a service by exceeding a resource limit."""
    key, memo = _memo_key(steps, trial), trial.subject.memo
    if not any(step.name == "many" and step.args[0] < memo.get(key, 0) for step in steps):
        return False
    memo[key] = 0
    return True


def _memo_key(steps: Sequence[Step], trial: Trial) -> tuple[object, ...]:
    return ("ledger backlog", repr(steps), *trial.objects)


def numbered_copies(step: Step, count: int) -> Iterator[Step]:
    for number in range(1, count + 1):
        yield Step(step.name, (f"{step.args[0]}-{number}", *step.args[1:])) if step.args else step


def oldest_and_newest(keys: list[str]) -> list[str]:
    return keys if len(keys) <= 2 * _SAMPLE_SIZE else keys[:_SAMPLE_SIZE] + keys[-_SAMPLE_SIZE:]
