"""The subject: the judge's only view of a learner's code.

A `Subject` sends messages to a servant (see `runtime/servant.py`) and answers the callbacks that come back. It is
single-threaded: everything that the judge does happens in the thread that calls it, so a check reads from top to
bottom. Concurrency is made by hand: `start` begins a call in its own lane, a `Gate` holds it inside a callback, and the
check decides who goes on next. That is how races are forced instead of hoped for.

Waiting on the real clock happens in two places only: a call that does not come back within `answer_timeout_s` is given
up, and a lane from which nothing was heard for `settle_s` is called "blocked" (it waits for a lock that a held lane
has).
"""

from __future__ import annotations

import itertools
import queue
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Protocol

from faultlab.checks.judging.protocols import outcomes
from faultlab.checks.runtime.constants import LARGEST as _LARGEST
from faultlab.checks.runtime.servant import Servant
from faultlab.checks.runtime.shapes import _pack_step
from faultlab.checks.runtime.wire import TEXT_MAX, Message, decode, encode
from faultlab.errors import FaultlabError
from faultlab.i18n import _
from faultlab.sim import hangs, host, lanes
from faultlab.sim.codec import PACK_ROOM
from faultlab.sim.compact import Decoder

# What a callback of a check may raise in the learner's code; anything else is a mistake of the check.
ANSWERABLE = (FaultlabError, OSError, ValueError, LookupError, ArithmeticError, TypeError, AttributeError, RuntimeError)
# What comes of looking at an answer that has another form than ours.
NOT_AN_ANSWER = (LookupError, TypeError, ValueError, AttributeError, ArithmeticError, RecursionError)
# Steps in one message, and about how many characters of them.
STEPS_MAX, STEPS_ROOM = 256, 1_000_000
# A call may wait for a lock just briefly, so it has to be seen there several times.
_PROBES, _PROBE_S = 3, 0.001
_CONSTANTS_MAX = 100
_STOP_S = 0.5  # how long a call that's late gets to unwind
# For `LocalChannel`: a shorter timeout is only a poll, and between these shares of a CPU, code counts as starved.
_POLL_MAX_S, _WAITS_MAX = 0.5, 8
_BLOCKED_SHARE, _FULL_SHARE = 0.05, 0.9


class SubjectLost(host.Abort):
    """The learner's code gives no answer any more: it hangs (`timed_out`) or its process has ended."""

    def __init__(self, message: str, timed_out: bool = False) -> None:
        super().__init__(message)
        self.timed_out = timed_out


class CallStopped(SubjectLost):
    """A call hung and was stopped, so its process can still be used."""


@dataclass(frozen=True, repr=False)
class Ref:
    """An object that lives with the learner's code. It is equal to nothing but itself."""

    target: tuple[str, Any]
    type: str = ""

    def __repr__(self) -> str:
        # Learners read it, also within the lists and dicts of a message: it is their object, not our way to find it.
        return f"<{self.type} object>" if self.type else str(self.target[1])

    def wire(self) -> Message:
        return {self.target[0]: self.target[1]}


@dataclass(frozen=True)
class RemoteError:
    """An exception raised by the learner's code.

    `types` are the class names, most specific first; `attrs` its plain attributes; `raised_by` the number of the
    callback call that raised it, if it is one of the judge's own, passed through.
    """

    types: tuple[str, ...]
    message: str = ""
    attrs: dict[str, Any] = field(default_factory=dict)
    raised_by: int | None = None
    traceback: str = ""

    @property
    def type(self) -> str:
        return self.types[0] if self.types else "Exception"

    def is_a(self, name: str) -> bool:
        return name in self.types

    def __str__(self) -> str:
        return f"{self.type}: {self.message}" if self.message else self.type


class SubjectError(host.Abort):
    """The learner's code raised `error` where the check expected a value."""

    def __init__(self, error: RemoteError) -> None:
        super().__init__(str(error))
        self.error = error


@dataclass(frozen=True)
class Outcome:
    """How a call ended: with a `value`, or with an `error`."""

    value: Any = None
    error: RemoteError | None = None

    @property
    def ok(self) -> bool:
        return self.error is None

    def __bool__(self) -> bool:
        return self.ok

    def __str__(self) -> str:
        return repr(self.value) if self.error is None else str(self.error)


class Gate:
    """A callback that does not answer by itself: whoever calls it is held until the check resumes the lane."""

    def __init__(self, name: str) -> None:
        self.name = name


@dataclass(frozen=True, repr=False)
class Served:
    """An object of the judge's that the learner's code gets as an argument or as the result of a callback: it has these
    methods there, and each call of one is a callback. So a learner's tests can run against an implementation that they
    cannot look into.

    If the methods only store values and return them, `stores_for` is the learner's class that calls them. It can then
    pass anything that a node can keep, and the methods get an opaque string."""

    name: str
    methods: Mapping[str, Callable[..., Any]]
    stores_for: Ref | None = None

    def __repr__(self) -> str:
        return f"<{self.name} object>"


class Channel(Protocol):
    """Where the servant is: messages go out by `send` and come in by `receive`, which raises `SubjectLost` when there
    will be no more."""

    def send(self, message: Message) -> None: ...

    def receive(self, timeout_s: float) -> Message | None: ...


class LocalChannel:
    """A servant in this process, for a notebook and for tests: the learner's objects are given by name."""

    def __init__(self, objects: dict[str, Any]) -> None:
        self._inbox = lanes.Queue()
        self._servant = Servant(self._deliver, objects.__getitem__)
        self.take: Callable[[Message], None] = self._inbox.put

    def _deliver(self, message: Message) -> None:
        """Whoever asks in place cannot wait for the judge, who is further down on the same stack."""
        (self.take if message["ev"] == "ask" and lanes.in_place() else self._inbox.put)(message)

    def send(self, message: Message) -> None:
        self._servant.handle(message)

    def receive(self, timeout_s: float) -> Message | None:
        """Wait longer for code that's computing on a busy machine, until it has had `timeout_s` of CPU time."""
        started_cpu_s = time.process_time()
        for waits in range(1, _WAITS_MAX + 1):
            with suppress(queue.Empty):
                return self._inbox.get(timeout=timeout_s)
            used = (time.process_time() - started_cpu_s) / max(timeout_s, _PROBE_S)
            if timeout_s < _POLL_MAX_S or lanes.are_stacks() or not waits * _BLOCKED_SHARE < used < _FULL_SHARE:
                break
        return None


class Pending:
    """A call that was started in a lane of its own and may not have ended."""

    def __init__(self, subject: Subject, number: int, label: str, *, of_steps: bool = False) -> None:
        self._subject = subject
        self.number = number
        self.label = label
        self.of_steps = of_steps
        self.outcome: Outcome | None = None
        self.held: str | None = None
        self.arguments: list[Any] = []  # what it passed to the gate that holds it
        self._ask: int | None = None

    def settle(self) -> str:
        """Let it run until it is "done", "held" in a gate, or "blocked" by another lane."""
        return self._subject._settle(self)

    def wait(self) -> None:
        """Let it run until it's done or held. Unlike `settle`, this doesn't take silence to mean that it's blocked."""
        self._subject._wait_for(self, lambda: self.outcome is not None or self.held is not None)

    def reply(self, value: Any = None, error: Exception | None = None) -> None:
        """Let the gate in which it is held return `value` or raise `error`, without waiting."""
        self._subject._release(self, value, error)

    def resume(self, value: Any = None) -> str:
        """Let the gate in which it is held return `value`, and settle."""
        self._subject._release(self, value=value)
        return self.settle()

    def fail(self, error: Exception) -> str:
        """Let the gate in which it is held raise `error`, and settle."""
        self._subject._release(self, error=error)
        return self.settle()


class Subject:
    """Calls into a learner's code over a `Channel`. `watch(kind, **what)` is told of everything that happens, for the
    story. `elsewhere(target, steps)` has steps run by other processes with the same code, each with another hash seed,
    if there are such. `clock` is the trial's.
    """

    def __init__(
        self, channel: Channel, *, answer_timeout_s: float = 10.0, settle_s: float = 0.25, patience: float = 1.0
    ) -> None:
        """`patience` is the factor by which the timeouts were extended for a busy machine. Messages leave it out."""
        self._channel = channel
        self.patience = patience
        self.answer_timeout_s = answer_timeout_s
        self.settle_s = settle_s
        self._countdown: Callable[[float], Callable[[], float]] = _countdown  # the grader's follows the load
        self.watch: Callable[..., None] = lambda kind, **what: None
        self.elsewhere: Callable[[Ref, Sequence[host.Step]], list[list[host.Outcome]]] = lambda target, steps: []
        self._ids = itertools.count(1)
        self._handle_numbers = itertools.count(1)  # never used again: a thread that outlived its trial may still call
        self._handles: dict[int, Any] = {}
        self._pending: dict[int, Pending] = {}
        self.clock: Callable[[], float] | None = None
        # Whether a world may run handlers ahead of time. In a notebook, their output would be confusing.
        self.runs_ahead = not isinstance(channel, LocalChannel)
        # Results that later checks of the same code can reuse. Whoever changes the code must clear this.
        self.memo: dict[Any, Any] = {}
        self._tally: Counter[str] = Counter()  # what the hidden cases have put the code through (`stress.py`)
        self.hang: hangs.Hang | None = None  # where the learner's code was last stopped, for the verdict to name
        self.has_hung = False
        self.has_stopped_call = False
        self._used = True
        if isinstance(channel, LocalChannel):
            channel.take = self._take

    def forget(self) -> None:
        """Forget the objects of the trial before. Lanes that still hang are abandoned."""
        self._handles.clear()
        self._pending.clear()
        if self._used:
            self._used = False
            self._channel.send({"op": "forget"})

    @property
    def is_busy(self) -> bool:
        """Whether a call of this trial hasn't ended."""
        return bool(self._pending)

    def _changed_shared_state(self) -> list[str]:
        """Name the globals, class attributes, and default arguments that the code has changed since `forget`."""
        names = self._value(self._wait(self._begin({"op": "leftovers"}, named(""), _("a test case"), of_steps=True)))
        if type(names) is not list:
            raise _no_answer()
        return [str(name)[: host.NAME_CHARS_MAX] for name in names]

    def _constants(self, target: Ref) -> list[int]:
        """Return the numbers in a class's code. See `runtime/constants.py`."""
        self.forget()  # a global that an earlier case changed isn't a constant
        numbers = self._value(self._wait(self._begin({"op": "constants"}, target, _("a test case"), of_steps=True)))
        if type(numbers) is not list or not all(type(number) is int and 0 < number <= _LARGEST for number in numbers):
            raise _no_answer()
        return numbers[-_CONSTANTS_MAX:]

    # Calls

    def attempt(self, target: Ref, method: str = "", *args: Any, **kwargs: Any) -> Outcome:
        """Call and wait; an exception of the learner's code is part of the outcome."""
        label = _call_shown(target, method, args, kwargs)
        return self._wait(self._begin(self._call(method, args, kwargs), target, label))

    def new(self, target: Ref, *args: Any, **kwargs: Any) -> Any:
        """Call a class, or a function that makes objects, for an object: it is a Ref also if it extends dict."""
        message = {**self._call("", args, kwargs), "makes": True}
        return self._value(self._wait(self._begin(message, target, _call_shown(target, "", args, kwargs))))

    def call(self, target: Ref, method: str = "", *args: Any, **kwargs: Any) -> Any:
        """Call and wait for the value; SubjectError if the learner's code raises."""
        return self._value(self.attempt(target, method, *args, **kwargs))

    def get(self, target: Ref, attribute: str) -> Any:
        """Read an attribute; SubjectError if that raises."""
        return self._value(self._wait(self._begin({"op": "get", "attribute": attribute}, target, f".{attribute}")))

    def value(self, target: Ref) -> Any:
        """The object itself, if it is plain data (else a Ref)."""
        return self._value(self._wait(self._begin({"op": "value"}, target, "value")))

    def start(self, target: Ref, method: str = "", *args: Any, **kwargs: Any) -> Pending:
        """Begin a call in its own lane and return without waiting."""
        return self._begin(
            self._call(method, args, kwargs), target, _call_shown(target, method, args, kwargs), waits=False
        )

    def run_program(self, lines: Sequence[str], objects: Mapping[str, Ref], *options: Any) -> Any:
        """Run a whole test case in one message. `options` and the result are those of `program.Program`."""
        wired = {name: ref.wire() for name, ref in objects.items()}
        message = {"op": "program", "lines": lines, "objects": wired, "options": options}
        return self._value(self._wait(self._begin(message, named(""), _("a test case"))))

    def _call(self, method: str, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Message:
        given = {k: self._encode(v) for k, v in kwargs.items()}
        return {"op": "call", "method": method, "args": [self._encode(a) for a in args], "kwargs": given}

    # Steps of nodes

    def steps(self, target: Ref, steps: Sequence[host.Step]) -> list[host.Outcome]:
        """The outcomes of these steps of the nodes that `target`, a class, makes; see `faultlab.sim.host`."""
        return list(self.each_step(target, steps))

    def each_step(self, target: Ref, steps: Sequence[host.Step]) -> Iterator[host.Outcome]:
        """The outcomes one by one. Steps are sent in batches: when the caller stops, those of a batch have been run.

        A handler that fails is an outcome with "error". SubjectError if there is no such class, SubjectLost if the
        process is gone or answers with something else than outcomes. The story is not told of steps.
        """
        position, most = 0, STEPS_MAX
        while position < len(steps):
            batch = _batch(steps, position, most)
            answer = self._outcomes(target, steps[position], batch)
            if answer.error is None:
                yield from self._checked(answer.value, steps[position : position + len(batch)])
                position += len(answer.value)
            elif answer.error.type == "UnknownName":
                raise SubjectError(answer.error)
            elif len(batch) > 1:
                most = len(batch) // 2
            else:
                yield {"error": str(answer.error)[: host.LINE_CHARS_MAX], "traceback": answer.error.traceback}
                position, most = position + 1, STEPS_MAX

    def world_steps(self, target: Ref, steps: list[Any], label: str) -> Outcome:
        """Send a request of `runtime/world_steps.py`. The value is the response, which the caller must validate."""
        return self._wait(self._begin({"op": "world", "steps": steps}, target, label, of_steps=True))

    def _outcomes(self, target: Ref, first: host.Step, batch: list[Any]) -> Outcome:
        label = f"{first['name']}.{host.HANDLERS[first['event'][0]]}"
        return self._wait(self._begin({"op": "steps", "steps": batch}, target, label, of_steps=True))

    @cached_property
    def _decoder(self) -> Decoder:
        """A submission's checks share one, because they see many of the same values."""
        decoder: Decoder = self.memo.setdefault(Decoder, Decoder())
        return decoder

    def _checked(self, answers: Any, steps: Sequence[host.Step]) -> list[host.Outcome]:
        try:
            if type(answers) is not list or not 0 < len(answers) <= len(steps):
                raise ValueError("not as many outcomes as steps")
            return [
                outcomes._compact_outcome(one, step, self._decoder)
                if type(one) is dict
                else outcomes.outcome_of(one, step)
                for one, step in zip(answers, steps, strict=False)
            ]
        except NOT_AN_ANSWER as error:
            raise _no_answer() from error

    def _begin(
        self, message: Message, target: Ref, label: str, *, of_steps: bool = False, waits: bool = True
    ) -> Pending:
        if waits and lanes.are_stacks() and not self._pending:
            message = {**message, "alone": True}
        number = next(self._ids)
        pending = self._pending[number] = Pending(self, number, label, of_steps=of_steps)
        if not of_steps:
            self.watch("call", lane=number, label=label)
            message = {**message, "limit_s": self.answer_timeout_s / self.patience}
        self._send({**message, "id": number, "target": target.wire()})
        return pending

    def _send(self, message: Message) -> None:
        self._used = True
        if self.clock is not None:
            message["now"] = self.clock()
        self._channel.send(message)

    def _wait(self, pending: Pending) -> Outcome:
        self._wait_for(pending, lambda: pending.outcome is not None)
        assert pending.outcome is not None
        return pending.outcome

    def _wait_for(self, pending: Pending, condition: Callable[[], bool]) -> None:
        left_s = self._countdown(self.answer_timeout_s)
        while not condition():
            left = left_s()
            message = self._channel.receive(left) if left > 0 else None
            if message is None:
                raise self._late(pending)
            self._take(message)

    def _late(self, pending: Pending) -> SubjectLost:
        """Try to stop a call that has run out of time, and to learn where it was."""
        seconds = f"{self.answer_timeout_s / self.patience:g}"
        text = _("{call} did not return within {seconds} s", call=pending.label, seconds=seconds)
        self.has_hung = True
        left_s = self._countdown(min(_STOP_S * self.patience, self.answer_timeout_s))
        try:
            if not pending.of_steps and pending.number > 0 and not lanes.are_stacks():
                self._send({"op": "stop", "lane": pending.number})
                while (left := left_s()) > 0 and (message := self._channel.receive(left)):
                    self._take(message)
        except CallStopped:
            return CallStopped(text, timed_out=True)
        except SubjectLost:
            pass
        return SubjectLost(text, timed_out=True)

    @staticmethod
    def _value(outcome: Outcome) -> Any:
        if outcome.error is not None:
            raise SubjectError(outcome.error)
        return outcome.value

    # Lanes

    def _settle(self, pending: Pending) -> str:
        left_s = self._countdown(self.answer_timeout_s)
        while pending.outcome is None and pending.held is None:
            message = self._channel.receive(self.settle_s)
            if message is None:
                return "blocked"
            if left_s() < 0:
                raise self._late(pending)
            self._take(message)
        return "done" if pending.outcome is not None else "held"

    def _is_locked_out(self, pending: Pending) -> bool:
        """Whether the servant sees this call waiting for a lock. That's much faster than waiting for silence, and
        lying gains nothing that staying silent wouldn't. False if it can't tell."""
        if lanes.are_stacks() or not any(other.held for other in self._pending.values()):
            return False
        seen = 0
        for _try in range(2 * _PROBES):
            if pending.outcome is not None or pending.held is not None:
                return False
            if seen == _PROBES:
                return True
            if (message := self._channel.receive(_PROBE_S)) is not None:
                self._take(message)
                continue
            probe = self._pending[-pending.number] = Pending(self, -pending.number, pending.label)
            self._send({"op": "probe", "lane": pending.number})
            seen = seen + 1 if self._wait(probe).value is True else 0
        return False

    def _release(self, pending: Pending, value: Any = None, error: Exception | None = None) -> None:
        if pending._ask is None:
            raise RuntimeError(f"{pending.label} is not held")
        ask, name = pending._ask, pending.held
        pending._ask = pending.held = None
        self._reply(ask, pending.number, name or "", value, error)

    # What comes back

    def _take(self, message: Message) -> None:
        """Handle one message. What comes from a learner's process may be anything: nonsense ends the trial, not the
        judge."""
        try:
            kind, lane = message["ev"], message["id"]
            if lane is not None and type(lane) is not int:
                raise TypeError("a lane is a number")
            waits = self._pending.get(lane)
            of_steps = waits is not None and waits.of_steps
            outcome = self._outcome(message, of_steps) if kind == "done" else None
            asked = self._asked(message) if kind == "ask" else None
            scripted = [self._reported(*call) for call in message["scripted"]] if "scripted" in message else []
        except NOT_AN_ANSWER as error:
            raise _no_answer() from error
        for call in scripted:
            self._replay(*call)
        if "hang" in message and (waits or (lane and -lane in self._pending)):
            self.hang, self.has_hung = hangs.parse(message["hang"]), True
        if outcome is not None:
            pending = self._pending.pop(lane, None)
            if pending is None:
                return
            if "stopped" in message:
                self.has_stopped_call = True
                raise CallStopped(_("{call} did not return", call=pending.label), timed_out=True)
            pending.outcome = outcome
            if not of_steps and pending.number > 0:
                self.watch("done", lane=lane, label=pending.label, outcome=outcome)
        elif asked is not None:
            self._answer(lane, *asked)

    def _asked(self, message: Message) -> tuple[int, int, list[Any], dict[str, Any]]:
        args = [self._decode(a) for a in message["args"]]
        kwargs = {k: self._decode(v) for k, v in message["kwargs"].items()}
        return int(message["ask"]), int(message["handle"]), args, kwargs

    def _reported(self, handle: Any, args: Any) -> tuple[int, list[Any]]:
        return int(handle), [self._decode(a) for a in args]

    def _replay(self, handle: int, args: list[Any]) -> None:
        """Run a callback that its script has answered already, so that the check sees the call."""
        _name, function = self._handles.get(handle, ("", None))
        if function is None:
            return
        if getattr(function, "script", None) is None:
            raise _no_answer()
        with suppress(*ANSWERABLE):
            function(*args)

    def _answer(self, lane: int | None, ask: int, handle: int, args: list[Any], kwargs: dict[str, Any]) -> None:
        name, function = self._handles.get(handle, ("", None))
        if function is None:
            # A callback of an earlier trial, called by a thread that outlived it.
            self._channel.send(
                {"op": "reply", "ask": ask, "error": {"type": "RuntimeError", "args": ["this trial is over"]}}
            )
            return
        quiet = getattr(function, "quiet", False)
        if not quiet:
            self.watch("ask", lane=lane, name=name, args=args)
        if isinstance(function, Gate):
            pending = self._pending.get(lane)
            if pending is not None:
                pending.held, pending._ask, pending.arguments = function.name, ask, args
                return
            function = _refuse
        try:
            self._reply(ask, lane, name, function(*args, **kwargs), None, quiet)
        except ANSWERABLE as error:
            self._reply(ask, lane, name, None, error, quiet)

    def _reply(self, ask: int, lane: int, name: str, value: Any, error: Exception | None, quiet: bool = False) -> None:
        body = {"value": self._encode(value)} if error is None else {"error": _raise_by_name(error, self._encode)}
        if not quiet:
            self.watch("reply", lane=lane, name=name, value=value, error=error)
        self._send({"op": "reply", "ask": ask, **body})

    def _outcome(self, message: Message, of_steps: bool) -> Outcome:
        if "error" not in message and of_steps:
            return Outcome(value=message["outcomes"])
        if "error" not in message:
            return Outcome(value=self._decode(message.get("value")))
        error = message["error"]
        attrs = {k: self._decode(v) for k, v in error.get("attributes", {}).items()}
        return Outcome(
            error=RemoteError(
                tuple(error["types"]), error["message"], attrs, error.get("raised_by"), error.get("traceback", "")
            )
        )

    # Data

    def _encode(self, value: Any) -> Any:
        if type(value) in (int, bool, type(None)) or (type(value) is str and len(value) <= TEXT_MAX):
            return value
        if isinstance(value, Ref):
            return value.wire()
        if isinstance(value, Exception):
            return {"$error": _raise_by_name(value, self._encode)}
        if isinstance(value, Served):
            handles = {name: self._handle(name, method) for name, method in value.methods.items()}
            scripts = {name: self._script(method).get("script", ()) for name, method in value.methods.items()}
            owner = {"stores_for": value.stores_for.wire()} if value.stores_for else {}
            return {"$served": handles, "name": value.name, "scripts": scripts, **owner}
        if isinstance(value, Gate) or callable(value):
            name = (
                value.name
                if isinstance(value, Gate)
                else getattr(value, "name", getattr(value, "__name__", "callback"))
            )
            return {"$cb": self._handle(name, value), "name": name, **self._script(value)}
        if isinstance(value, list):
            return [self._encode(v) for v in value]
        if isinstance(value, tuple):
            return {"$t": [self._encode(v) for v in value]}
        if isinstance(value, dict):
            return {"$d": [[self._encode(k), self._encode(v)] for k, v in value.items()]}
        return encode(value, _no_reference)

    def _script(self, callback: Any) -> Message:
        script = getattr(callback, "script", None)
        if script is None or self.clock is None:
            return {}
        if script[0] == "clock" and callback is not self.clock:
            return {}
        return {"script": script}

    def _handle(self, name: str, function: Any) -> int:
        number = next(self._handle_numbers)
        self._handles[number] = (name, function)
        return number

    def _decode(self, data: Any) -> Any:
        return decode(data, _ref)


def _countdown(seconds: float) -> Callable[[], float]:
    """Start a timer, and return a function that gives the time that's left."""
    end_s = time.monotonic() + seconds
    return lambda: end_s - time.monotonic()


def _ref(data: Message) -> Ref:
    return Ref(("$ref", data["$ref"]), data.get("type", ""))


def _batch(steps: Sequence[host.Step], position: int, most: int) -> list[Any]:
    """Steps from `position` on, packed: as many as one message should hold, and at least one."""
    batch: list[Any] = []
    room = STEPS_ROOM
    for step in steps[position : position + most]:
        # What these steps are made of came out of a handler, or from the check: it may need the room of both.
        given = [3 * PACK_ROOM]
        batch.append(_pack_step(step, given))
        room -= 3 * PACK_ROOM - given[0]
        if room < 0:
            break
    return batch


def _no_answer() -> SubjectLost:
    return SubjectLost(_("its process sent an invalid response"))


def named(name: str) -> Ref:
    """The learner's object of that name."""
    return Ref(("$name", name))


def _call_shown(target: Ref, method: str, args: Sequence[Any], kwargs: Mapping[str, Any]) -> str:
    shown = ", ".join([*map(_show, args), *(f"{k}={_show(v)}" for k, v in kwargs.items())])
    return f"{method or target.type or target.target[1]}({shown})"


def _show(value: Any) -> str:
    if isinstance(value, Gate | Served):
        return value.name
    if callable(value):
        return getattr(value, "name", getattr(value, "__name__", "callback"))
    return repr(value)


def _refuse() -> None:
    raise RuntimeError("called from a thread that the check does not know")


def _no_reference(value: Any) -> int:
    raise TypeError(f"a check passed {type(value).__name__}, which is not plain data")


def _raise_by_name(error: Exception, encode_value: Callable[[Any], Any]) -> Message:
    if isinstance(error, FaultlabError):
        public = {k: v for k, v in vars(error).items() if not k.startswith("_")}
        return {"type": type(error).__name__, "kwargs": {k: encode_value(v) for k, v in public.items()}}
    return {"type": type(error).__name__, "args": [encode_value(str(a)) for a in error.args]}
