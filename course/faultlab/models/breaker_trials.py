"""Two experiments that exercise a circuit breaker without a real service.

    print_states("..FFFFF.......", NaiveBreaker, CircuitBreaker)   compare breakers, at one call per second
    count_admitted(NaiveBreaker, 50)                               count how many of 50 concurrent calls get through

In the call string, `F` is an HTTP 503, `4` is a client error (404), and `.` is a success. Each breaker's state appears
below each call: `C` for closed, `O` for open, and `H` for half-open. The state is sampled half a second after the call,
so a shorter state, such as half-open during an instant probe, doesn't show up.
"""

from collections.abc import Callable
from contextlib import suppress

from faultlab.errors import CircuitOpenError, HTTPError
from faultlab.models.breaker import AnyBreaker, Call, drive
from faultlab.sim import VirtualClock
from faultlab.sim.error_text import error_text

FAILURES = 5  # Enough consecutive failures to open a breaker.
ANSWERS = {"F": HTTPError(503), "4": HTTPError(404), ".": None}

MakeBreaker = Callable[[VirtualClock], AnyBreaker]


def print_states(letters: str, *breakers: MakeBreaker) -> None:
    """Print the calls, with a row of states for each breaker. Raises ValueError for an unknown letter."""
    rows = [(getattr(breaker, "__name__", "?"), states(breaker, letters)) for breaker in breakers]
    heading = error_text("calls")  # the only way for a model to print in the learner's language
    for name, row in [(heading, letters), *rows]:
        print(f"{name:15}{row}")


def states(make_breaker: MakeBreaker, letters: str) -> str:
    """Return the first letter of the breaker's state in the middle of each second."""
    if unknown := sorted(set(letters) - set(ANSWERS)):
        message = error_text(
            "unknown call {call}; use 'F' for a failure, '4' for a 404, or '.' for a success", call=repr(unknown[0])
        )
        raise ValueError(message)
    calls = [Call(at_s, error=ANSWERS[letter]) for at_s, letter in enumerate(letters)]
    periods = drive(make_breaker, calls, until_s=len(letters)).ribbon
    midpoints_s = [call_s + 0.5 for call_s in range(len(letters))]
    sampled = [next(state for from_s, to_s, state in periods if from_s <= at_s < to_s) for at_s in midpoints_s]
    return "".join(state[0] for state in sampled)


def count_admitted(make_breaker: MakeBreaker, callers: int, after_s: float = 31.0) -> int:
    """Trip a breaker, wait `after_s`, and return how many of `callers` concurrent calls reach the failing service."""
    clock = VirtualClock()
    breaker = make_breaker(clock)
    waiting_callers = iter(range(callers))  # Shared by the nested calls, so each caller is sent only once.
    admitted = 0

    def fail() -> None:
        raise HTTPError(503)

    def service() -> None:
        nonlocal admitted
        admitted += 1
        # Nesting the remaining calls inside this one makes them overlap without threads.
        send_calls()
        fail()

    def send_calls() -> None:
        for _caller in waiting_callers:
            with suppress(HTTPError, CircuitOpenError):
                breaker.call(service)

    for _ in range(FAILURES):
        with suppress(HTTPError, CircuitOpenError):
            breaker.call(fail)
    clock.advance(after_s)
    send_calls()
    return admitted
