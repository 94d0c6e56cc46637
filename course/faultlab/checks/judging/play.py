"""From a check and a learner's code to a verdict: play its schedules, stop at the first failure, make it shorter."""

from __future__ import annotations

import itertools
import json
import re
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from faultlab.checks.judging.batches import Batch
from faultlab.checks.judging.registry import CHECKS, Check
from faultlab.checks.judging.results.card import (
    GRADER_ERROR,
    NOT_ATTEMPTED,
    NOT_HERE,
    PARTLY,
    RIGHT,
    WRONG,
    Schedule,
    Verdict,
)
from faultlab.checks.judging.results.hangs import with_place
from faultlab.checks.judging.results.side_by_side import bounded
from faultlab.checks.judging.shrinker import OutOfBudget, Shrinker
from faultlab.checks.judging.subject import Ref, Subject, SubjectError, SubjectLost
from faultlab.checks.judging.trial import _MINIMIZED, LISTED, TOO_SLOW, Failed, NotHere, Trial
from faultlab.i18n import N_, _
from faultlab.sim.lanes import NoLanes
from faultlab.sim.property_errors import checking
from faultlab.sim.trace import Trace

SHRINK_RUNS_MAX = 120
SHRINK_SECONDS_MAX = 5.0
SNIPPET_LINES_MAX, SNIPPET_CHARS_MAX = 25, 2_000
# Of a trace: what is kept after the event that matters, and how much at most.
EVENTS_AFTER = 40
TRACE_EVENTS_MAX = 6_000
TRACE_CHARS_MAX = 2_000_000

_Play = tuple[Schedule, int, bool, Batch | None]  # a test case, its seed, whether it's hidden, and its batch


def judge(
    check: Check,
    subject: Subject,
    objects: Sequence[Ref],
    *,
    hidden: bool = False,
    seeds: Iterable[int] | None = None,
    shorten: bool = True,
) -> Verdict:
    """Run a check: its examples, and with `hidden` its hidden schedules for `seeds` (default: 0 to check.hidden - 1).

    The verdict is the worst that was found; it stops at the first failure, and with `shorten` looks for a shorter
    schedule of it. A verdict that is `lost` (the code hangs or its process has ended) means that the subject cannot be
    used any more.
    """
    hidden_seeds = list(range(check.hidden) if seeds is None else seeds) if hidden else []
    verdict = _judge_plays(check, subject, objects, _plays(check, subject, hidden_seeds), shorten)
    if not verdict.lost:
        # This resets any state that the last case left in the learner's classes and globals.
        with suppress(SubjectLost):
            subject.forget()
    return verdict


def all_pass(
    t: Trial, names: Iterable[str], *, hidden: bool = False, objects: Mapping[str, Sequence[Ref]] | None = None
) -> bool:
    """Whether these checks pass their examples and, with `hidden`, their hidden cases.

    Until they do, a batch's failure most likely comes from a mistake that they already charge for, or from a step that
    isn't written yet. Each check gets its entry in `objects`, or else the trial's objects."""
    for name in names:
        arguments = t.objects if objects is None else objects[name]
        verdict = judge(CHECKS[name], t.subject, arguments, hidden=hidden, shorten=False)
        if verdict.lost:
            raise SubjectLost(verdict.message)
        if verdict.status not in (RIGHT, NOT_HERE):
            return False
    return True


def _plays(check: Check, subject: Subject, seeds: Sequence[int]) -> Iterator[_Play]:
    for index, example in enumerate(check.examples):
        yield example, index, False, None
    for seed in seeds:
        for case in check.hidden_cases(seed):
            if not check.pool:  # a pool's cases are counted where they run, which is only once
                subject._tally["cases"] += 1
            yield case, seed, True, None
    for batch in check.batches if seeds else ():
        for case in batch.cases(check.name, seeds[0]):
            yield case, seeds[0], True, batch


def _judge_plays(
    check: Check, subject: Subject, objects: Sequence[Ref], plays: Iterable[_Play], shorten: bool
) -> Verdict:
    fraction = 1.0
    worst: Verdict | None = None
    advice: list[str] = []
    verdicts = (play_once(check, subject, objects, *play) for play in plays)
    for verdict in verdicts:
        if verdict.status in (NOT_ATTEMPTED, GRADER_ERROR, NOT_HERE):
            return verdict
        if verdict.status == WRONG:
            if check._seeks_harm:
                verdict = _costliest(verdict, verdicts)
            can_shrink = shorten and not verdict.lost and verdict.cause not in (TOO_SLOW, LISTED, _MINIMIZED)
            return _shrink(check, subject, objects, verdict) if can_shrink else verdict
        if verdict.fraction < fraction:
            fraction, worst = verdict.fraction, verdict
        advice = advice or verdict.advice
    if worst is not None:
        return worst
    return Verdict(check.name, RIGHT, 1.0, title=check.title, advice=advice)


def _costliest(first: Verdict, later: Iterable[Verdict]) -> Verdict:
    """A harmful failure if there's one, so that a harmless failure in an earlier case can't hide it."""
    for verdict in itertools.chain([first], later):
        if verdict.harm or verdict.lost:
            return verdict
        # Without a call to show, the schema or the class is unusable, so the other cases would fail the same way.
        if verdict.cause == TOO_SLOW or (verdict.status == WRONG and not verdict.side_by_side):
            break
    return first


def play_once(
    check: Check,
    subject: Subject,
    objects: Sequence[Ref],
    schedule: Schedule,
    seed: int,
    hidden: bool,
    batch: Batch | None = None,
) -> Verdict:
    """The verdict on one schedule, which may be one of the cases of `batch`."""
    verdict = Verdict(check.name, WRONG, schedule=schedule, seed=seed, hidden=hidden, title=check.title)
    trial = subject.hang = None
    try:
        subject.forget()
        trial = Trial(subject, objects, seed, hidden)
        verdict.story = trial.story
        with checking():
            result = check.run(trial, schedule) if batch is None else batch.run(trial, check.name, schedule)
    except Failed as failure:
        verdict.message = str(failure)
    except NotHere as reason:
        return Verdict(check.name, NOT_HERE, title=check.title, message=_(str(reason)))
    except NoLanes:
        without = N_("This check runs overlapping calls, which this browser doesn't support. Try Chrome or Edge.")
        return Verdict(check.name, NOT_HERE, title=check.title, message=_(without))
    except SubjectError as failure:
        if failure.error.is_a("NotImplementedError"):
            message = _not_written(failure.error.traceback)
            log = [] if hidden else trial.log  # this verdict isn't marked as hidden, so it can't show a hidden case
            return Verdict(check.name, NOT_ATTEMPTED, title=check.title, message=message, log=log)
        if failure.error.type == "UnknownName":
            missing = _("`{name}` is not defined.", name=failure.error.message)
            return Verdict(check.name, NOT_ATTEMPTED, title=check.title, message=missing)
        verdict.message = _("Your code raised {error}.", error=failure.error)
        verdict.traceback = failure.error.traceback
        trial.story.add(trial.clock(), 0, "wrong", verdict.message)
    except SubjectLost as failure:
        verdict.lost = True
        verdict.message = _("Your code didn't finish: {what}.", what=failure)
    except Exception as failure:
        verdict.status = GRADER_ERROR
        verdict.message = _(
            "The check itself crashed ({error}). You won't lose points for this.",
            error=f"{type(failure).__name__}: {failure}",
        )
    else:
        verdict.fraction = 1.0 if result is None else max(0.0, min(1.0, float(result)))
        verdict.status = RIGHT if verdict.fraction == 1.0 else PARTLY if verdict.fraction > 0 else WRONG
        verdict.message = trial.remark if verdict.status != RIGHT else ""
    if trial is not None:
        verdict.advice = trial.advice
    if verdict.status != RIGHT and trial is not None and trial.trace is not None:
        verdict.trace, verdict.at = _kept(trial.trace, trial.at)
    if verdict.status in (WRONG, PARTLY) and trial is not None:
        verdict.message = with_place(verdict.message, subject.hang)
        verdict.traceback = verdict.traceback or trial.traceback
        verdict.log, verdict.cause = trial.log, trial.cause
        if trial.cause == _MINIMIZED:
            verdict.schedule = list(trial.minimal_case)
        verdict.harm = trial.harm
        verdict.side_by_side = trial.side_by_side and bounded(trial.side_by_side)
        verdict.snippet = _snippet(verdict, objects, trial.minimal_case)
    return verdict


def _snippet(verdict: Verdict, objects: Sequence[Ref], case: Sequence[str]) -> str:
    """A call to `check` that fails the same way. Without a short case to spell out, the seed regenerates it."""
    arguments = [json.dumps(verdict.check), *(str(ref.target[1]) for ref in objects)]
    text = "".join(f"    {line}\n" for line in case)
    if 0 < len(case) <= SNIPPET_LINES_MAX and len(text) <= SNIPPET_CHARS_MAX and '"""' not in text:
        arguments.append(f'case={"r" if chr(92) in text else ""}"""\n{text}"""')
    elif verdict.hidden:
        arguments.append(f"seed={verdict.seed}")
    return f"check({', '.join(arguments)})"


def _not_written(traceback: str) -> str:
    """What to say of a NotImplementedError: which function raised it, as others may be written already."""
    names = re.findall(r", in (\w+)$", traceback, re.MULTILINE)
    if not names:
        return _("You haven't answered this yet.")
    return _("{name} still raises NotImplementedError.", name=names[-1])


def _kept(trace: Trace, at: int | None) -> tuple[dict[str, Any] | None, int | None]:
    """The part of a trace to save with a grade: through the last violation if that fits, or else through event `at`."""
    violations = [finding.event for finding in trace.findings if finding.status == "violated"]
    for last in [None] if at is None else dict.fromkeys([max([at, *violations]), at]):
        head = trace if last is None else trace.head(last + 1 + EVENTS_AFTER)
        if len(head) <= TRACE_EVENTS_MAX and len(json.dumps(data := head.to_json())) <= TRACE_CHARS_MAX:
            return data, at
    return None, None


def _shrink(check: Check, subject: Subject, objects: Sequence[Ref], verdict: Verdict) -> Verdict:
    """Make the test case shorter and simpler, as long as the same check still fails with the same cause."""
    end = time.monotonic() + SHRINK_SECONDS_MAX
    # A case that can be simplified is a program, which runs in one message, so many more runs are affordable.
    runs_max = SHRINK_RUNS_MAX * (5 if check.simplify else 1)

    def attempt(case: Schedule) -> Schedule | None:
        nonlocal verdict
        if time.monotonic() > end:
            raise OutOfBudget
        if check.simplify and not case:
            return None
        again = play_once(check, subject, objects, case, verdict.seed or 0, verdict.hidden)
        if again.lost:
            raise OutOfBudget
        if again.status != WRONG or (again.cause, again.harm) != (verdict.cause, verdict.harm):
            return None
        verdict = again
        return case

    shrinker = Shrinker(verdict.schedule or [], attempt, runs_max=runs_max)
    shrinker.shrink(sizes=_few_sizes, simpler_cases=check.simplify or (lambda case: ()), repeat=bool(check.simplify))
    return verdict


def _few_sizes(length: int) -> list[int]:
    """A learner waits for these runs, and most cases are short."""
    return [size for size in (1024, 256, 64, 16, 4) if length >= 4 * size] + [1]
