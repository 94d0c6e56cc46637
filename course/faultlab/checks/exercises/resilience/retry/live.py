"""Runs the learner's `Retry`, classifier, and policy together against real servers (exercise 3.2, task 2)."""

import itertools
import math
from functools import cache, partial
from typing import Any, NamedTuple

from faultlab.checks.exercises.resilience.retry.policies import policy
from faultlab.checks.judging import Failed, Trial, register, warm_up
from faultlab.checks.judging.trial import NotHere
from faultlab.formatting import seconds
from faultlab.i18n import N_, _
from faultlab.sim import lanes

SENT_MAX = 30  # the most requests that one call may send, whatever its policy allows
_keys = itertools.count(1)  # the servers outlive a check, so no key is used twice


class Scenario(NamedTuple):
    server: Any = "ok"  # the server's fault
    proxy: Any = "pass"  # the proxy's fault
    down_s: float = 0  # how long the faults last, in virtual time; they always hit the first attempt
    # The expected result:
    succeeds: bool = True
    writes: int = 1  # how many the server applies
    attempts: int = 2  # 0 if it depends on the policy


def permanent(server: Any = "ok", proxy: Any = "pass") -> Scenario:
    return Scenario(server, proxy, math.inf, succeeds=False, writes=0, attempts=1)


SCENARIOS = {
    "smtp": {
        N_("451 for 5 minutes"): Scenario(("rcpt", 451), down_s=300, attempts=0),
        N_("connection refused, then the message is accepted"): Scenario(proxy="refuse"),
        N_("421 at the greeting, then the message is accepted"): Scenario(("connect", 421)),
        N_("the server answers the message with 451, then accepts it"): Scenario(("data", 451)),
        N_("connection lost in the middle of the message"): Scenario(proxy=("cut_request", 60)),
        N_("the message is accepted, but the reply is lost"): permanent(proxy="lose_reply")._replace(writes=1),
        N_("connection lost after the message, nothing accepted"): permanent(proxy="lose_request"),
        N_("550 no such mailbox"): permanent(("rcpt", 550)),
    },
    "s3": {
        N_("503 SlowDown with Retry-After: 15, then stored"): Scenario((503, "SlowDown", 15)),
        N_("connections refused for 20 s"): Scenario(proxy="refuse", down_s=20, attempts=0),
        N_("the object is stored, but the reply is lost"): Scenario(proxy="lose_reply"),
        N_("400 RequestTimeout, then stored"): Scenario((400, "RequestTimeout")),
        "403 AccessDenied": permanent((403, "AccessDenied")),
        "404 NoSuchBucket": permanent((404, "NoSuchBucket")),
    },
    "redis": {
        N_("LOADING for 50 ms"): Scenario(proxy=("answer", "-LOADING error\r\n"), down_s=0.05, attempts=0),
        N_("connection refused, then set"): Scenario(proxy="refuse"),
        N_("the value is set, but the reply is lost"): Scenario(proxy="lose_reply", writes=2),
        N_("all connections are refused"): permanent(proxy="refuse")._replace(attempts=0),
        **{prefix: permanent(proxy=("answer", f"-{prefix} error\r\n")) for prefix in ("WRONGTYPE", "OOM", "READONLY")},
    },
}
TITLES = {
    "smtp": N_("Against a real SMTP server, receipts are delivered when possible, and never twice"),
    "s3": N_("Against an S3 emulator (moto), transient errors are retried and permanent ones aren't"),
    "redis": N_("Against a Redis server, transient errors are retried and permanent ones aren't"),
}


@cache
def start(service: str) -> tuple[Any, Any]:
    """Start a server and its fault proxy. That's slow, so they run until this process exits."""
    if lanes.are_stacks():
        raise NotHere(N_("This check needs a real server, which can't run in a browser. It runs during grading."))
    from faultlab import live

    class_name = {"smtp": "SMTPServer", "s3": "S3Server", "redis": "RedisServer"}[service]
    server = getattr(live, class_name)()
    server.start()
    proxy = live.FaultProxy(server)
    proxy.start()
    return server, proxy


def against_server(service: str, t: Trial, case: list[str]) -> None:
    settings = policy(t, service)
    for name in case:
        try:
            # On a busy machine, a server may time out on its own. Retry, so that this doesn't cost points.
            if not any(run_scenario(t, service, name, settings) for _try in range(3)):
                raise RuntimeError(f"the {service} server didn't follow the scenario {name!r}")
        except Failed as failure:
            raise Failed(_("Scenario: {name}. {problem}", name=_(name), problem=failure)) from None


def run_scenario(t: Trial, service: str, name: str, own: dict[str, Any]) -> bool:
    """Judge one call under the policy `own`. Return False, without judging, if the fault didn't happen as planned."""
    server, proxy = start(service)
    scenario = SCENARIOS[service][name]
    key = f"<{next(_keys)}@shop.example>"
    writes = {"smtp": lambda: server.accepted(key), "s3": lambda: key in server.objects(), "redis": lambda: server.sets}
    began_s = t.clock()
    writes_before = writes[service]()
    limit = min(own["attempts_max"], SENT_MAX)
    as_planned: list[bool] = []  # for each attempt, whether it succeeded or failed as the scenario intends

    def operation() -> Any:
        is_faulty = not as_planned or t.clock() - began_s < scenario.down_s
        as_planned.append(True)
        if len(as_planned) > limit:
            return None  # a success stops a runaway retry loop, which is reported below
        server_fault = scenario.server if is_faulty else "ok"
        proxy_fault = scenario.proxy if is_faulty else "pass"
        connections_before = proxy.connections
        if service != "redis":  # its faults all come from the proxy
            server.plan.set([server_fault], then="ok")
        proxy.plan.set([proxy_fault], then="pass")
        try:
            result = proxy.operation(key)
        except Exception as error:
            if server_fault == "ok":  # the proxy's faults never cause a timeout
                is_injected = not isinstance(error, TimeoutError)
            else:  # the error quotes the fault's code, such as 451 or "SlowDown"
                is_injected = str(server_fault[1]) in str(error)
            as_planned[-1] = is_faulty and is_injected and proxy.connections == connections_before + 1
            raise
        as_planned[-1] = not is_faulty
        return result

    def uniform(a: float, b: float) -> float:
        return (a + b) / 2

    retry = t.new(**own, is_retryable=t.objects[1], clock=t.clock, sleep=t.sleep, uniform=uniform)
    outcome = t.attempt(retry, "call", operation)
    if not all(as_planned):
        return False
    attempts = len(as_planned)
    took_s = t.clock() - began_s
    if outcome.error and outcome.error.raised_by is None:
        t.traceback = outcome.error.traceback
    t.expect(attempts <= limit, _("Number of attempts: expected at most {limit}, got more.", limit=limit))
    t.expect(outcome.ok or not scenario.succeeds, _("Expected a result, but the call raised {error}.", error=outcome))
    t.equal(int(writes[service]() - writes_before), scenario.writes, _("Writes that the server applied"))
    if scenario.attempts:
        t.equal(attempts, scenario.attempts, _("Number of attempts"))
    t.expect(scenario.succeeds or not outcome.ok, _("Expected an error, but the call returned {value}.", value=outcome))
    too_slow = _("The call took {time}; deadline_s is {limit}.", time=seconds(took_s), limit=own["deadline_s"])
    t.expect(took_s <= own["deadline_s"] + 1e-9, too_slow)
    return True


for _service, _title in TITLES.items():
    _cases = [[name] for name in SCENARIOS[_service]]
    register(f"retry.{_service}_server", title=_title, examples=_cases)(partial(against_server, _service))
    warm_up.SETUPS[f"retry.{_service}_server"] = partial(start, _service)
