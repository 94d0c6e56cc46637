"""Turns observations into findings. Where an innocent explanation fits the evidence, the verdict is "can't tell"."""

from collections.abc import Iterator
from enum import StrEnum, auto
from itertools import pairwise
from statistics import median
from typing import NamedTuple

from faultlab.formatting import seconds
from faultlab.i18n import _, ngettext
from faultlab.live.client_review.observations import Call, Key, Observations
from faultlab.live.client_review.scenarios import HERD, HERD_SIZE, OUTAGE, TAKES_EFFECT, Answer
from faultlab.live.client_review.timelines import moment

# RFC 9110, 9.2.2, and QUERY.
IDEMPOTENT_METHODS = ("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE", "QUERY")
# A timer that's set for the deadline itself fires a little after it.
ON_TIME_S = 0.25
# A client may round a wait down to whole seconds, which costs it up to a second of a date.
ROUNDING_S = {Answer.WAIT_SECONDS: 0.1, Answer.WAIT_DATE: 1.1, Answer.WAIT_LONG: 0.1}


class Kind(StrEnum):
    DUPLICATE_WRITE = auto()
    MISSED_DEADLINE = auto()
    EARLY_RETRY = auto()
    RETRIED_PERMANENT_ERROR = auto()
    LOCKSTEP = auto()


class Verdict(NamedTuple):
    """A finding if `kind` is set, and otherwise something that we can't tell."""

    scenario: str
    kind: Kind | None
    evidence: str


type Judgments = Iterator[tuple[Kind | None, str]]


def judge(seen: Observations) -> list[Verdict]:
    verdicts = []
    for call in seen.calls:
        if call.scenario != HERD:
            verdicts += [Verdict(call.scenario, *judgment) for judgment in _judge_call(call, seen)]
    if not any(verdict.kind is Kind.DUPLICATE_WRITE for verdict in verdicts):
        verdicts += [Verdict(OUTAGE, None, doubt) for doubt in _resent_after_error(seen)]
    return verdicts + [Verdict(HERD, *judgment) for judgment in _lockstep(seen.of(HERD))]


def _judge_call(call: Call, seen: Observations) -> Judgments:
    if not call.attempts:
        yield None, _("The request never arrived, although it did in the healthy call.")
        return
    yield from _deadline(call, seen.deadline_s)
    if len(call.attempts) == 1:
        return
    first = call.attempts[0].answer
    if first in TAKES_EFFECT and seen.method not in IDEMPOTENT_METHODS:
        yield from _duplicates(call, seen)
    elif first in ROUNDING_S or first is Answer.BAD_REQUEST:
        for kind, evidence in _early_retry(call) if first in ROUNDING_S else _permanent_error(call):
            if kind and _may_have_missed_response(call, seen):
                yield None, _("It retried, but this machine stalled, so the response may have reached it too late.")
            else:
                yield kind, evidence


def _may_have_missed_response(call: Call, seen: Observations) -> bool:
    """The hang shows how soon the client resends a request that has no response, after a timeout or as a hedge."""
    return any(retry.at_s < 3 * call.stall_s for hang in seen.of("hang") for retry in hang.attempts[1:2])


def _deadline(call: Call, deadline_s: float) -> Judgments:
    late_s = call.duration_s - deadline_s
    times = {"time": seconds(call.duration_s, 1), "deadline": seconds(deadline_s)}
    if not call.has_returned:
        yield Kind.MISSED_DEADLINE, _("It was still running after {time}, with a deadline of {deadline}.", **times)
    elif late_s > call.allowance_s:
        yield Kind.MISSED_DEADLINE, _("It returned after {time}, with a deadline of {deadline}.", **times)
    elif late_s > ON_TIME_S:
        yield None, _("It returned after {time}, but this machine may account for the delay past {deadline}.", **times)


def _duplicates(call: Call, seen: Observations) -> Judgments:
    resent = [attempt for attempt in call.attempts[1:] if attempt.key is not Key.REPEATED]
    if not resent:
        return
    names = {"method": seen.method, "header": seen.key_header}
    if all(attempt.follows_read for attempt in resent):
        yield None, _("It resent the {method} after a GET, which may have checked for the first write.", **names)
        return
    count = len(resent) + 1
    if any(attempt.key is Key.NEW for attempt in resent):
        evidence = ngettext(
            "The {method} took effect {n} time, because its {header} changed between attempts.",
            "The {method} took effect {n} times, because its {header} changed between attempts.",
            count,
            **names,
        )
    else:
        evidence = ngettext(
            "The {method} took effect {n} time, because it was resent with no {header} header.",
            "The {method} took effect {n} times, because it was resent with no {header} header.",
            count,
            **names,
        )
    if call.likely_key_header:
        hint = _("If your server deduplicates by {header}, pass that to --key-header.", header=call.likely_key_header)
        evidence += f" {hint}"
    yield Kind.DUPLICATE_WRITE, evidence


def _resent_after_error(seen: Observations) -> Iterator[str]:
    """Our 503 means that nothing happened, but a real gateway's error may come after the write took effect."""
    retries = [retry for call in seen.of(OUTAGE) for retry in call.attempts[1:]]
    if seen.method not in IDEMPOTENT_METHODS and any(retry.key is not Key.REPEATED for retry in retries):
        yield _(
            "It resent the {method} after a 503 without repeating a key. Make sure that it doesn't after a 500, 502, "
            "or 504, because the write may have taken effect.",
            method=seen.method,
        )


def _early_retry(call: Call) -> Judgments:
    first, retry = call.attempts[:2]
    if retry.at_s >= first.asked_wait_s - ROUNDING_S[first.answer]:
        return
    waited = moment(retry.at_s)
    if first.answer is Answer.WAIT_LONG:
        yield None, _("It retried after {time} instead of an hour, but it may cap its waits on purpose.", time=waited)
    else:
        asked = seconds(first.asked_wait_s, 1)
        yield (
            Kind.EARLY_RETRY,
            _("It retried after {time}, but the server asked for {asked}.", time=waited, asked=asked),
        )


def _permanent_error(call: Call) -> Judgments:
    unchanged = sum(not attempt.is_changed for attempt in call.attempts[1:])
    # One different request could be a fallback, but a timestamp in the body shouldn't excuse a retry loop.
    if not unchanged and len(call.attempts) == 2:
        yield None, _("It sent a second request after the 400, but with a different body, which may be a fallback.")
        return
    evidence = ngettext(
        "It retried {n} time after a 400 response.",
        "It retried {n} times after a 400 response.",
        len(call.attempts) - 1,
    )
    yield Kind.RETRIED_PERMANENT_ERROR, evidence


def _lockstep(herd: list[Call]) -> Judgments:
    """Compare the callers' waits, one retry at a time. Jitter in any of them spreads out all the later retries."""
    waits = [[later.at_s - earlier.at_s for earlier, later in pairwise(call.attempts)] for call in herd]
    if not any(waits):
        return
    if sum(map(bool, waits)) < HERD_SIZE:
        yield None, _("Too few of the callers retried to compare their waits.")
        return
    rounds = [sorted(round_s) for round_s in zip(*waits, strict=False)]
    total_s = sum(map(median, rounds))
    # A busy machine only lengthens a wait, so leave out the two longest of each round.
    spread_s = sum(round_s[-3] - round_s[0] for round_s in rounds)
    totals_s = [sum(caller_s[: len(rounds)]) for caller_s in waits]
    apart_s = max(totals_s) - min(totals_s)
    times = {"total": moment(total_s), "apart": seconds(max(apart_s, 0.01), 2)}
    if len(rounds) >= 10 and total_s < 0.025 * len(rounds):
        yield Kind.LOCKSTEP, _("Each caller retried at least 10 times in a row, with almost no wait.")
    elif total_s < 1:
        yield None, _("The callers waited only {total} in total, which is too short to measure jitter.", **times)
    # Even 0.1 s of jitter comes this close by chance in fewer than one run in 1,000.
    elif spread_s <= min(0.01 * total_s, 0.02 * len(rounds) - 0.01) and apart_s <= 0.25:
        yield Kind.LOCKSTEP, _("After {total} of backoff, the callers were within {apart} of each other.", **times)
    elif apart_s < 0.15 * total_s:
        yield (
            None,
            _(
                "After {total} of backoff, the callers were {apart} apart, which could be slight jitter or a busy "
                "machine.",
                **times,
            ),
        )
