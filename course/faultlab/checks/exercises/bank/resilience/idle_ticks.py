"""Delivers a run of ticks to a `PaymentBreaker` in one message. Most ticks do nothing, so this saves most messages."""

from typing import Any

from faultlab.checks.judging.subject import NOT_AN_ANSWER, Ref, RemoteError, SubjectLost
from faultlab.checks.judging.trial import Trial
from faultlab.i18n import _

PRELUDE = """
def ticks(first_s, last_s):
    global now_s
    for now_s in range(first_s, last_s + 1):
        requests = breaker.tick(float(now_s))
        if requests is not None and (type(requests) not in (list, tuple) or requests):
            return requests
"""


def tick_until_request(t: Trial, breaker: Ref, first_s: int, last_s: int) -> tuple[float, Any, RemoteError | None]:
    """Tick every second until a tick makes a request or raises. Return the last tick's time, value, and error."""
    limit_s = 0.6 * t.subject.answer_timeout_s  # a stuck tick must be interrupted before the judge gives up waiting
    cpu_s = limit_s / t.subject.patience
    lines = [f"ticks({first_s}, {last_s})", "now_s"]  # the second line reads back where the loop stopped
    records = t.subject.run_program(lines, {"breaker": breaker}, PRELUDE, 0, limit_s, limit_s, cpu_s)
    try:
        value, error, _calls = records[0]
        if error is not None:
            types, message, _attributes, _source, traceback = error
            error = RemoteError(tuple(map(str, types)), str(message), traceback=str(traceback))
            if error.type == "Stuck":
                raise SubjectLost(_("tick didn't return"), timed_out=True)
        # This time comes from the learner's process, so looking it up in the range also validates it.
        stopped_s = records[1][0]
        return float(range(first_s, last_s + 1)[stopped_s - first_s]), value, error
    except NOT_AN_ANSWER as invalid:
        raise SubjectLost(_("its process sent an invalid response")) from invalid
