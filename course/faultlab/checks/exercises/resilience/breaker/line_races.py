"""Runs the searches of `preemption.py` on a learner's breaker, and explains what they find."""

import inspect
from typing import NamedTuple

from faultlab.checks.exercises.resilience.breaker import preemption
from faultlab.checks.judging import Trial
from faultlab.i18n import N_, _
from faultlab.sim import lanes


class Race(NamedTuple):
    search: str  # a line that calls a function of `preemption.py`
    message: str


_STARTING = N_(
    "With probes_max=1, two calls became probes. One paused in {function}, before line {line}, and the other arrived "
    "just then. Are the check and the update under one lock?"
)
_FINISHING = N_(
    "Two probes finished together, and both changed the state. The failed one paused in {function}, before line "
    "{line}, while the successful one closed the breaker. Are the check and the update under one lock?"
)
_REOPENING = N_(
    "A failed probe paused in {function}, before line {line}, and a call that arrived just then was admitted. Do "
    "_let_through and _record use the same lock?"
)
_COUNTING = N_(
    "With failure_threshold=2, two failures didn't open the breaker. One paused in {function}, before line {line}, "
    "while the other was recorded. Are failures counted under the lock?"
)
_TICKET = N_(
    "A probe paused in {function}, before line {line}, while another probe reopened the breaker. Its late failure "
    "then postponed recovery. Is the ticket taken under the same lock that admits the call?"
)
_CLOSING = N_(
    "A successful probe paused in {function}, before line {line}, while a failed one reopened the breaker. The late "
    "success wasn't ignored. Are successes recorded under the lock?"
)
_OPENING = N_(
    "A failed call paused in {function}, before line {line}, while the breaker opened and closed again. Its late "
    "failure then reopened it. Is the lock held in the closed state too?"
)
RACES = {
    "start at any line": Race("race_to_start(CircuitBreaker)", _STARTING),
    "finish at any line": Race("race_to_finish(CircuitBreaker)", _FINISHING),
    "reopen at any line": Race("race_to_reopen(CircuitBreaker)", _REOPENING),
    # With this threshold, a late failure reopens the breaker even if it's counted as an ordinary one.
    "late at any line": Race("race_to_finish(CircuitBreaker, failure_threshold=1)", _FINISHING),
    "count at any line": Race("race_to_count(CircuitBreaker)", _COUNTING),
    "ticket at any line": Race("race_for_ticket(CircuitBreaker)", _TICKET),
    "close at any line": Race("race_to_close(CircuitBreaker)", _CLOSING),
    "open at any line": Race("race_to_open(CircuitBreaker)", _OPENING),
}


def check_race(t: Trial, name: str) -> None:
    if lanes.are_stacks():  # a browser has no threads to pause
        return
    race = RACES[name]
    limit_s = 0.6 * t.subject.answer_timeout_s  # the search must time out before the request for it does
    calls_max = 0  # the search uses no stubs
    options = (inspect.getsource(preemption), calls_max, limit_s, limit_s, limit_s)
    # An error or a hang isn't evidence of a race, and the other test cases explain those better.
    match t.subject.run_program([race.search], {"CircuitBreaker": t.objects[0]}, *options):
        case [[[str(function), int(line)], None, _calls]]:
            t.fail(_(race.message, function=function[:80], line=line))
