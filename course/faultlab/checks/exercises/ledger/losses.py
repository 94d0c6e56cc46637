"""Decides whether a violation loses, creates, or duplicates money.

The symptom doesn't tell us: an unsent payment may be late or lost permanently, and a wrong response may be cosmetic or
acknowledge a transfer that never happened. So we bring the processor back, let the service catch up, and then check
whether the money is where the service's own responses say it should be.
"""

import itertools
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple

from faultlab.checks.exercises.ledger.audit import MONEY_LOSSES, LedgerState, audit, expected_balances
from faultlab.checks.exercises.ledger.cases import Step
from faultlab.checks.exercises.ledger.checkpoints import State
from faultlab.checks.exercises.ledger.model import POSTED, Model, _posting
from faultlab.checks.exercises.ledger.scheduler import Call, Outcome, Run

LOSSES = (*MONEY_LOSSES, "payment", "unsent", "balance")  # what counts as a loss once the service has caught up


class Attempt(NamedTuple):
    before: Sequence[Model]  # the valid states before the calls
    calls: Sequence[Step]  # two for a race
    outcomes: Sequence[Outcome]


def loses_money(attempt: Attempt, state: State, run: Run, read_ledger: Callable[[], LedgerState]) -> bool:
    """Return whether the attempt leaves money in the wrong place. This continues the run, so call it last."""
    models = [model for before in attempt.before for model in _possible_states(before, attempt)]
    if not models:
        return True  # The service acknowledged a request that should have been rejected.
    ledger = read_ledger()
    if all(_has_finding(MONEY_LOSSES, model, ledger, state) for model in models):
        return True
    processor = state.processor
    processor.is_down = False
    processor.timeouts.clear()
    processor.drops_next.clear()
    processor.begin_step()
    run.restart()  # Work that only a running instance knows about is one crash away from being lost.
    if any(call.name == "reconcile" for call in attempt.calls):
        run.call(Call("reconcile"))
        for model in models:
            model.apply(Step("reconcile"))
    if any(model.bills for model in models):
        _relay_until_stable(run, state, read_ledger)
        for model in models:
            model.apply(Step("relay"))
    ledger = read_ledger()
    balanced = [model for model in models if expected_balances(model, ledger) == ledger.balances]
    return all(_has_finding(LOSSES, model, ledger, state) for model in balanced)  # also true if no model balances


def _possible_states(before: Model, attempt: Attempt) -> Iterator[Model]:
    """Yield the states in which every acknowledged request has taken effect. The other calls may have, too."""
    calls, outcomes = attempt.calls, attempt.outcomes
    requests = [index for index, call in enumerate(calls) if call.name in ("transfer", "pay_bill")]
    posted = {index for index in requests if outcomes[index].value == POSTED}
    # An invalid request, such as one for zero cents, does harm only if it changes a balance.
    required = {index for index in posted if before._is_valid(_posting(_as_accepted(before, calls[index])))}
    for count in range(len(calls) + 1):
        for order in itertools.permutations(range(len(calls)), count):
            model = before.copy()
            responses = {}
            for index in order:
                # In a race, the other call may have just used this key.
                call = _as_accepted(model, calls[index]) if index in posted else calls[index]
                responses[index] = model.apply(call, settles=False)
            if all(responses.get(index) == POSTED for index in required):
                yield model


def _as_accepted(model: Model, request: Step) -> Step:
    """Return a valid request with the same effect. Accepting a bad request is no loss if the money really moves."""
    key, source, recipient, amount = request.args
    with suppress(TypeError, ValueError, OverflowError):
        amount = amount if type(amount) is int else round(float(amount))
    if model.requests.get(model._id(key, source), (request, POSTED)) != (request, POSTED):
        key += ":new"  # The key was used for a different or rejected request, so this one counts as a new one.
    return Step(request.name, (key, source, recipient, amount))


def _relay_until_stable(run: Run, state: State, read_ledger: Callable[[], LedgerState]) -> None:
    progress = None
    for _round in range(len(state.client_keys) + 1):
        run.call(Call("relay"))
        previous = progress
        progress = (len(state.processor.decided), len(read_ledger().entries))
        if progress == previous:
            return


def _has_finding(causes: Sequence[str], model: Model, ledger: LedgerState, state: State) -> bool:
    return any(finding.cause in causes for finding in audit(model, ledger, state.client_keys))
