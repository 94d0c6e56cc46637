"""Makes the healthy call, and then runs the scenarios side by side.

Every call has its own process and server. So one scenario can't trip another's circuit breaker, and a stuck call can be
killed. The processes aren't forked, because that's unsafe on macOS, and copies would share their random state.
"""

import itertools
import os
import time
from collections import deque
from contextlib import ExitStack

from faultlab.formatting import seconds
from faultlab.i18n import _
from faultlab.live.client_review.clients import Client, Failure, Function
from faultlab.live.client_review.observations import Call, Observations
from faultlab.live.client_review.options import ClientReviewError, Options
from faultlab.live.client_review.processes import Processes, cpu_s
from faultlab.live.client_review.scenarios import HEALTHY, HERD, HERD_SIZE, REUSE, SCENARIOS, Answer
from faultlab.live.client_review.server import FAST_ATTEMPTS, Request, ScenarioServer, Target
from faultlab.live.progress import ProgressLine

TICK_S = 0.01
READS = ("GET", "HEAD", "OPTIONS")
# How long past the deadline we wait for a call to return, and for its first request. An idle machine must finish
# within 10 s of the deadline.
OVERTIME_S, STARTUP_S = 2.0, 7.0
BUSY_STARTUP_MAX_S = 120.0
# Starting all the processes together would blur the timing of those that are already retrying.
STAGGER_S = 0.5
HERD_WAITS_S = 3.25  # enough to see waits of 1 s and 2 s
START_FIRST = (Answer.HANG, Answer.DRIP, Answer.WAIT_LONG)  # the likeliest to use up the deadline


class _RunningCall:
    def __init__(self, scenario: str, runner: Runner, target: Target | None = None, calls: int = 1) -> None:
        self.scenario = scenario
        self._runner = runner
        self.server = ScenarioServer(SCENARIOS.get(scenario, HEALTHY), target, runner.options)
        # It keeps its port until the run ends, so that a stray retry can't reach another scenario's server.
        self.server.start()
        runner.servers.callback(self.server.stop)
        self._log = runner.processes.folder / f"{next(runner.numbers)}.log"
        command = runner.client.command_line(self.server.url, calls, self._log)
        try:
            self._process = runner.processes.start(command, self._log if target is None else None)
        except OSError as error:
            raise ClientReviewError(_("Couldn't run {name}: {why}", name=command[0], why=error.strerror)) from error
        self.started_at = self.seen_at = time.monotonic()
        self._startup_s = runner.options.deadline_s + STARTUP_S
        self._cpu_s = -1.0
        self._lag_s = 0.0
        self.has_returned = False
        self.failure = Failure()

    @property
    def first_request(self) -> Request | None:
        if self.scenario in SCENARIOS:
            return self.server.first_attempt
        return next(iter(self.server.requests), None)

    @property
    def is_starting(self) -> bool:
        return not self.server.requests and self.seen_at - self.started_at < STAGGER_S

    @property
    def duration_s(self) -> float:
        return max(0.0, self.seen_at - self.first_request.at) if self.first_request else 0.0

    @property
    def allowance_s(self) -> float:
        """How late a punctual call could look. The machine may stall, or several processes may exit together."""
        exit_s = self._runner.exit_s
        return 0.5 + exit_s + min(5 * exit_s, 1.0) + min(5 * self._lag_s, self._lag_s + 5)

    def poll(self) -> bool:
        """Return whether the call is over, because it has returned or because we've seen enough and stopped it."""
        self.has_returned = self._process.poll() is not None
        now = time.monotonic()
        self._lag_s = max(self._lag_s, now - self.seen_at - TICK_S)
        self.seen_at = now
        if not self.has_returned and self._is_worth_watching():
            return False
        self._runner.processes.stop(self._process)
        if self.has_returned:
            self.failure = self._runner.client.failure(self._process.returncode, self._log)
        return True

    def _is_worth_watching(self) -> bool:
        deadline_s = self._runner.options.deadline_s
        if self.first_request is None:
            return self._is_still_loading()
        if self.scenario == HERD:
            # The herd starts last, so it has less time, and only its first waits matter.
            attempts = self.server.attempts
            has_waited = len(attempts) >= FAST_ATTEMPTS or any(attempt.at_s > HERD_WAITS_S for attempt in attempts)
            return not has_waited and self.duration_s < max(deadline_s - 1, HERD_WAITS_S)
        return self.duration_s <= deadline_s + max(OVERTIME_S, self.allowance_s)

    def _is_still_loading(self) -> bool:
        """A process that hasn't sent anything gets more time for as long as it's computing, as on a busy machine."""
        waited_s = self.seen_at - self.started_at
        if waited_s < self._startup_s:
            return True
        previous_s, self._cpu_s = self._cpu_s, cpu_s(self._process)
        self._startup_s = waited_s + 1
        return self._cpu_s != previous_s and waited_s < self._runner.options.deadline_s + BUSY_STARTUP_MAX_S

    def observed(self) -> Call:
        return Call(
            self.scenario,
            tuple(self.server.attempts),
            self.duration_s,
            self.has_returned,
            self.failure.summary,
            self.allowance_s,
            self._lag_s,
            self.server.likely_key_header,
        )


class Runner:
    def __init__(self, client: Client, options: Options, processes: Processes, progress: ProgressLine) -> None:
        self.client = client
        self.options = options
        self.processes = processes
        self.servers = ExitStack()
        self.numbers = itertools.count()
        self.exit_s = 0.0  # how long the healthy call took to exit after its last request
        self._progress = progress

    def run(self) -> Observations:
        with self.servers:
            healthy = self._call_healthy_server()
            requests = healthy.server.requests
            # Whatever comes before the last write only prepares for it.
            chosen = next((one for one in reversed(requests) if one.method not in READS), requests[-1])
            repeats = sum(one.route == chosen.route for one in requests)
            if healthy.failure.summary and repeats > 1:
                raise ClientReviewError(
                    _(
                        "The client kept retrying a healthy server, and then failed ({error}). If it expects a "
                        "particular body, set it with --body.",
                        error=healthy.failure.detail,
                    )
                )
            self.exit_s = healthy.seen_at - requests[-1].at
            calls = self._run_scenarios(chosen.route, repeats, is_single_request=len(requests) == 1)
        return Observations(
            client=self.client.name,
            method=chosen.method,
            path=chosen.path,
            deadline_s=self.options.deadline_s,
            key_header=self.options.key_header,
            healthy_error=healthy.failure.summary,
            calls=calls,
            other_requests=len(requests) - 1,
        )

    def _call_healthy_server(self) -> _RunningCall:
        call = _RunningCall("healthy", self)
        while not call.poll():
            time.sleep(TICK_S)
        if call.server.requests and call.has_returned:
            return call
        if call.server.requests:
            message = _(
                "The client didn't return within {time}, even though the server was healthy. If it's waiting for a "
                "particular body, set it with --body.",
                time=seconds(self.options.deadline_s),
            )
        elif call.server.protocol_error:
            message = _("The client connected, but didn't send a valid request. It must use HTTP/1.1 without TLS.")
        elif call.failure.summary:
            message = _("No request reached the test server. The client failed: {error}", error=call.failure.detail)
        else:
            message = _("No request reached the test server. Make sure that the client calls the URL that it's given.")
        raise ClientReviewError(message)

    def _run_scenarios(self, route: str, repeats: int, is_single_request: bool) -> tuple[Call, ...]:
        order = sorted(SCENARIOS, key=lambda name: SCENARIOS[name].first not in START_FIRST)
        waiting = deque([*order, *[HERD] * (HERD_SIZE - 1)])
        is_function = isinstance(self.client, Function)
        if is_single_request and not is_function:
            waiting.remove(REUSE)  # A new process has no connection to reuse.
        running: list[_RunningCall] = []
        finished: list[Call] = []
        started_at, cores = time.monotonic(), os.process_cpu_count() or 1
        while waiting or running:
            if waiting and sum(call.is_starting for call in running) < cores:
                scenario = waiting.popleft()
                calls = 2 if scenario == REUSE and is_function else 1
                running.append(_RunningCall(scenario, self, Target(route, repeats * calls - 1), calls))
            time.sleep(TICK_S)
            for call in [call for call in running if call.poll()]:
                running.remove(call)
                finished.append(call.observed())
            left = {*waiting, *(call.scenario for call in running)}
            step = _("{done} of {total} scenarios done", done=len(SCENARIOS) - len(left), total=len(SCENARIOS))
            self._progress.log(step)
            self._progress.show(f"{step} ({seconds(int(time.monotonic() - started_at))})")
        return tuple(sorted(finished, key=lambda call: list(SCENARIOS).index(call.scenario)))
