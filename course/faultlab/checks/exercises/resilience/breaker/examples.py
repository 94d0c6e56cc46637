"""The visible test cases for the circuit breaker, by rule. Each helper returns lines of Python, which `+` joins.

The defaults are 5 failures in 10 s, 30 s to recover, and one probe. The model in `checks.py` says what's expected."""

from faultlab.checks.judging.specs.spec import TICK_S


def new(settings: str = "") -> str:
    arguments = f"clock, {settings}" if settings else "clock"
    return f"breaker = CircuitBreaker({arguments})\n"


def call(outcome: str) -> str:
    return f"breaker.call(request({outcome}))\n"


def wait(seconds: float) -> str:
    return f"clock.advance({seconds})\n"


def begin(*keys: int) -> str:
    return "".join(f"begin({key}, breaker.call)\n" for key in keys)


def finish(key: int, outcome: str = "HTTPError(503)") -> str:
    return f"finish({key}, {outcome})\n"


NEW, OK, FAIL = new(), call("'ok'"), call("HTTPError(503)")
# One failure more than needed, so a breaker that opens one failure late still gets tested on the other rules.
TRIP = FAIL * 6
OPENED = NEW + wait(100) + TRIP  # opens at t = 100, because code may mistake 0 for "never opened"
RECOVERED = OPENED + wait(45)  # still open, but the next call is a probe
TWO_PROBES = new("probes_max=2") + wait(100) + TRIP + wait(45) + begin(1, 2)  # half-open, with both probes in flight
_LOW_THRESHOLD = new("failure_threshold=1, probes_max=2") + wait(100) + FAIL * 2 + wait(45)  # ready for a probe
_OPEN_ANOTHER = "CircuitBreaker(clock, 1, 2.0, 3.0, 4).call(request(HTTPError(503)))\n"
FAILURES = ["HTTPError(500)", "HTTPError(502)", "HTTPError(600)", "ConnectionResetError()", "TimeoutError()"]
OTHERS = ["HTTPError(404)", "HTTPError(499)", "ValueError()", "S3Error(503, 'SlowDown')", "CircuitOpenError()", "None"]
_EASILY_MISCOUNTED = ["HTTPError(304)", "HTTPError(408)", "HTTPError(429, 5)", "HTTPError(503, 5)"]  # only 503 counts

EXAMPLES = {
    "answers": [NEW + call("{'balance': 100}") + call("None") + call("HTTPError(404)") + FAIL, RECOVERED + OK],
    "threshold": [
        NEW + TRIP + OK,  # all at one instant
        NEW + (wait(0.25) + FAIL) * 13,  # spread over time
        *(new(f"failure_threshold={n}") + FAIL * n for n in (2, 12)),
        NEW + FAIL * 3 + NEW + FAIL * 2,  # a new breaker has no failures yet
    ],
    "window": [
        NEW + FAIL * 3 + wait(12) + TRIP,  # the first three expire
        NEW + (FAIL + OK) * 6,  # a success doesn't reset the count
        NEW + FAIL + wait(7) + FAIL * 2 + wait(4) + FAIL * 4,  # the window slides, so only the first expires
        new("window_s=2.0") + FAIL * 2 + wait(3) + FAIL * 3,
    ],
    "window_edge": [NEW + FAIL * 3 + wait(age_s) + FAIL * 3 for age_s in (10, 10 - TICK_S)],
    "ends": [
        NEW + call("HTTPError(503), lasts_s=9") + wait(8) + FAIL * 5,  # it began 17 s ago, but ended only 8 s ago
        NEW + FAIL * 4 + call("HTTPError(503), lasts_s=15"),  # the first four expire while the fifth runs
    ],
    "failures": [
        *(NEW + call(outcome) * 6 for outcome in FAILURES + OTHERS + _EASILY_MISCOUNTED),
        *(RECOVERED + call(outcome) + OK for outcome in ("HTTPError(404)", "None")),  # these probes close it
        NEW + call("PermissionError()") * 6,  # an OSError, like the two that count
    ],
    "open": [OPENED + OK + wait(10) + OK],  # rejected right away, and again 10 s later
    "retry_after": [OPENED + wait(10) + OK + wait(19.5) + OK, RECOVERED + FAIL + wait(10) + OK],
    "recovery": [
        NEW + wait(100) + FAIL + wait(5) + TRIP + wait(29) + OK + wait(2) + OK,  # timed from the opening
        new("recovery_time_s=5.0") + wait(100) + TRIP + wait(15) + OK,
    ],
    "recovery_edge": [OPENED + wait(30) + OK, NEW + TRIP + wait(1) + OK + wait(29) + OK],
    "state": [RECOVERED + "breaker.call(spy('request', lambda: breaker.state))"],
    "closes": [
        RECOVERED + OK + TRIP + wait(5) + OK,  # it can open a second time
        new("window_s=120.0") + wait(1) + TRIP + wait(45) + OK + TRIP,  # closing clears unexpired failures
    ],
    # The second probe takes 10 s to fail. The next 30 s count from its end, so a call 25 s later is rejected.
    "reopens": [RECOVERED + FAIL + OK + wait(45) + call("HTTPError(503), lasts_s=10") + wait(25) + OK + wait(10) + OK],
    "probes": [
        RECOVERED + begin(1) + OK + wait(45) + OK + finish(1, "'ok'") + OK,  # a hung probe keeps its slot
        TWO_PROBES + OK + finish(1, "'ok'") + OK,  # a third call is rejected, and one success closes it
        TWO_PROBES + finish(1) + finish(2) + wait(45) + begin(3, 4) + OK,  # both slots are free next time
        RECOVERED + begin(1) + OK,  # the rejection is a CircuitOpenError
        TWO_PROBES + finish(1) + finish(2, "'ok'"),  # the first to finish decides
        *(RECOVERED + after + wait(45) + OK for after in (FAIL, OK + TRIP)),  # a finished probe frees its slot
    ],
    "unlocked": [NEW + begin(1, 2) + OK + TRIP + finish(1, "'ok'")],  # calls run while two are in flight
    "late": [  # in the first two, calls from the closed state end while it's open, or while it's half-open
        NEW + wait(100) + begin(1, 2) + TRIP + wait(20) + finish(1) + finish(2, "'ok'") + wait(11) + OK,
        NEW + wait(100) + begin(1, 2) + TRIP + wait(45) + begin(3) + finish(1, "'ok'") + finish(2) + OK,
        TWO_PROBES + finish(1, "'ok'") + finish(2) + TRIP,  # a probe that fails after the breaker closes isn't counted
        TWO_PROBES + finish(1) + wait(45) + begin(3) + finish(2, "'ok'"),  # an earlier round's probe can't close it
        _LOW_THRESHOLD + begin(1, 2) + finish(1) + wait(45) + finish(2) + OK,  # a late failure can't delay recovery
        NEW + FAIL * 4 + begin(1) + _OPEN_ANOTHER + finish(1),  # another breaker's transition doesn't make a call late
    ],
    "settings": [  # the third case checks that breakers share no state
        new("failure_threshold=3, recovery_time_s=60.5") + wait(1) + TRIP + wait(60.25) + OK + wait(1) + OK,
        new("window_s=40.0, recovery_time_s=4.0") + FAIL * 3 + wait(30) + FAIL * 3,
        NEW + FAIL * 3 + NEW + _OPEN_ANOTHER + TRIP,
        new("failure_threshold=1") + FAIL * 3,
        new("failure_threshold=12") + FAIL * 14,
        new("recovery_time_s=0.0") + TRIP + OK,  # 0 must not fall back to the default
    ],
}
