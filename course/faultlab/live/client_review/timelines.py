"""Describes a call's attempts in words."""

from faultlab.formatting import duration, seconds
from faultlab.i18n import N_, _, ngettext
from faultlab.live.client_review.observations import Attempt, Call, Key
from faultlab.live.client_review.scenarios import TAKES_EFFECT, Answer

ANSWERS = {
    Answer.OK: N_("takes effect, and gets a 200"),
    Answer.LOSE_REPLY: N_("takes effect, but the connection closes with no reply"),
    Answer.RESET: N_("takes effect, but the reused connection is reset"),
    Answer.HANG: N_("takes effect, but the server never replies"),
    Answer.DRIP: N_("takes effect, but the body arrives a byte at a time"),
    Answer.WAIT_SECONDS: N_("gets a 429 with a Retry-After of {wait}"),
    Answer.WAIT_DATE: N_("gets a 503 with a Retry-After date {wait} ahead"),
    Answer.WAIT_LONG: N_("gets a 503 with a Retry-After of an hour"),
    Answer.BAD_REQUEST: N_("gets a 400"),
    Answer.UNAVAILABLE: N_("gets a 503"),
}
ATTEMPTS_SHOWN = 5

type Line = tuple[str, str]  # when, and what happened


def timeline(call: Call, method: str) -> list[Line]:
    lines = [(moment(attempt.at_s), describe(attempt, method)) for attempt in call.attempts[:ATTEMPTS_SHOWN]]
    if (more := len(call.attempts) - ATTEMPTS_SHOWN) > 0:
        lines.append(("…", ngettext("{n} more attempt", "{n} more attempts", more)))
    return [*lines, (moment(call.duration_s), ending(call))]


def herd_timeline(herd: list[Call], method: str) -> list[Line]:
    """One line for each round of attempts, from its earliest caller to its latest."""
    lines = []
    for attempts in list(zip(*(call.attempts for call in herd), strict=False))[:ATTEMPTS_SHOWN]:
        times_s = [attempt.at_s for attempt in attempts]
        event = _("each caller's {event}", event=describe(attempts[0], method))
        if apart_s := max(times_s) - min(times_s):
            event = _("{event}, within {time} of the others", event=event, time=seconds(max(apart_s, 0.01), 2))
        lines.append((moment(min(times_s)), event))
    return lines


def describe(attempt: Attempt, method: str) -> str:
    if attempt.key is Key.REPEATED and attempt.at_s:
        method = _("{method} with the same key", method=method)
    elif attempt.key is Key.NEW and attempt.at_s:
        method = _("{method} with a new key", method=method)
    return f"{method} {_(ANSWERS[attempt.answer], wait=moment(attempt.asked_wait_s))}"


def ending(call: Call) -> str:
    if not call.has_returned:
        return _("the call is still running, so Faultlab stops it")
    return _("the call fails: {error}", error=call.error) if call.error else _("the call returns")


def summary(calls: list[Call]) -> str:
    """Describe a scenario's calls in one line."""
    if not calls:
        return _("doesn't apply, because the command sends one request")
    call = calls[0]
    attempts = ngettext("{n} attempt", "{n} attempts", sum(len(one.attempts) for one in calls))
    if len(calls) > 1:
        return ngettext("{attempts} from {n} caller", "{attempts} from {n} callers", len(calls), attempts=attempts)
    if not call.attempts:
        return attempts
    if call.attempts[0].answer is Answer.OK:
        return _("doesn't apply, because the client opened a new connection")
    values = {"attempts": attempts, "time": moment(call.duration_s), "error": call.error}
    if not call.has_returned:
        return _("{attempts}, still running after {time}", **values)
    if call.error:
        return _("{attempts}, failed after {time} ({error})", **values)
    if call.attempts[-1].answer not in TAKES_EFFECT:
        return _("{attempts}, gave up after {time}", **values)
    return _("{attempts}, returned after {time}", **values)


def moment(time_s: float) -> str:
    return duration(time_s) if 0.001 <= time_s < 0.1 else seconds(time_s, 1)
