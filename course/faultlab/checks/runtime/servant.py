"""The servant: it runs a learner's code for a judge who sits elsewhere.

A check never touches the learner's object. It sends messages, and the servant, which lives where that object lives,
carries them out and answers. In a notebook the servant runs in the same process and the messages pass through queues;
when a submission is graded it runs alone in the sandbox and the messages pass through a pipe. The same rules hold in
both, so what a learner sees is what the grader sees:

1. Only plain data crosses (None, bool, int, float, str, list, tuple, set, dict). Any other object stays here, and a
   reference to it crosses. What extends one of these kinds crosses as that kind, as over any network. Only what a class
   makes when it is called stays here as a whole: its methods are what is asked for.
2. A callable that the judge passes becomes a proxy: calling it asks the judge and blocks until the judge answers with a
   value or an error. An object that the judge serves (`subject.Served`) becomes one whose methods are such proxies, and
   nothing else: there is no more to be learned of it than what it answers.
3. An exception crosses as its class names, message and plain attributes. One that the judge raises, or passes as an
   argument, is looked up by name among `faultlab.errors` and Python's own.
4. Every call runs in a thread of its own (a *lane*), so that the judge can hold one call inside a callback while
   another goes on. In a browser, where a lane is dear, a call that is alone runs in place, and the judge answers its
   callbacks from there.
5. Steps of a node (`faultlab.sim.host`) arrive in batches (`shapes._pack_step`). Each fails alone; what would be too
   large for one answer, or takes too long, is left to the next. Values are rebuilt with the learner's classes here,
   and as inert stand-ins in the judge. A world's nodes keep their state here, so only changes cross (`world_steps.py`).
6. A callback with a script (`scripts.py`) is answered here, and the next message reports the call.

Only the standard library and `faultlab.sim` are used: this file is copied into the sandbox. It believes nothing and
decides nothing; scores are made elsewhere.

Messages to the servant
    {"op": "call", "id", "target", "method", "args", "kwargs"}   method "" calls the target itself;
                                                                 with "makes", its result is an object, as of a class
    {"op": "get", "id", "target", "attribute"}                   reads an attribute
    {"op": "value", "id", "target"}                              the object itself as plain data
    {"op": "steps", "id", "target", "steps"}                     steps of the nodes that the target makes, each packed
    {"op": "program", "id", "lines", "objects", "options"}       runs a whole test case (`program.py`)
    {"op": "world", "id", "target", "steps"}                     steps of a world's nodes: see `world_steps.py`
    {"op": "reply", "ask", "value"} or {..., "error"}            answers a callback
    {"op": "probe", "lane"}                                      whether that call waits for a lock; done as id -lane
    {"op": "stop", "lane"}                                       interrupts that call; done as id -lane, with its "hang"
    {"op": "leftovers", "id"}                                    names the shared state that has changed, in "outcomes"
    {"op": "constants", "id", "target"}                          lists the numbers in its code, in "outcomes"
    {"op": "forget"}                                             drops the last trial's references and resets that state
Messages from the servant
    {"ev": "ask", "ask", "id", "handle", "args", "kwargs"}       lane `id` (None: a foreign thread) called a callback
    {"ev": "done", "id", "value"} or {..., "error"}              a call ended
    {"ev": "done", "id", "outcomes"} or {..., "error"}           outcomes, packed, of the first one or more of the steps
Any message to the servant may have "now", the trial's time. Any from it may have "scripted", the calls that scripts
have answered since the last one, each as [handle, args]. A call has "limit_s", how long the judge will wait. Its "done"
has "hang" (`sim/hangs.py`) if some code was stopped meanwhile, and "stopped" instead of a value if the call itself was.
"""

from __future__ import annotations

import itertools
import math
import queue
import sys
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any

from faultlab.checks.runtime.constants import constants_in
from faultlab.checks.runtime.lane_pool import start_lane
from faultlab.checks.runtime.leftovers import Leftovers
from faultlab.checks.runtime.scripts import Script, Scripts
from faultlab.checks.runtime.shapes import _unpack_step
from faultlab.checks.runtime.transfer import opaque
from faultlab.checks.runtime.wire import Message, decode, describe_exception, encode, exception_class
from faultlab.sim import lanes, limit, ticks, unwinding
from faultlab.sim.codec import (
    PACK_ROOM,
    Classes,
    pack,
)
from faultlab.sim.compact import Encoder
from faultlab.sim.limit import TimeLimit, Watchdog, _place_of

# One answer to steps ends when it has used so much room, or taken so many seconds.
ANSWER_ROOM, ANSWER_SECONDS = 1_000_000, 0.5
IDLE_S = 1.0  # after which a lane without work ends
# After so many answers by scripts the judge is asked all the same: an endless loop must come to a halt without it.
SCRIPTED_MAX = 256
LIMIT_S = 10.0 / ticks.SLOWER


class TooManyLines(RuntimeError):
    """A call went through more lines of Python than it may."""


def bounded(function: Callable[[], Any], lines_max: int) -> Any:
    """The result of `function`; TooManyLines as soon as it has gone through more lines of Python than `lines_max`.

    That counts work without a clock, so it says the same on a busy machine. A loop that C runs (`x in list`,
    `dict(other)`) is one line. Code that means to can defeat it; all that it wins is to be slow.
    """
    left = lines_max

    def count(_frame: Any, event: str, _arg: Any) -> Any:
        nonlocal left
        left -= event == "line"
        if left < 0:
            raise TooManyLines(f"more than {lines_max} lines of Python")
        return count

    before = sys.gettrace()
    sys.settrace(count)
    try:
        return function()
    finally:
        sys.settrace(before)


def _waits_for_lock(thread: threading.Thread) -> bool:
    """Whether a thread is stopped on its way into `with lock:`. Any other wait goes unnoticed."""
    place = _place_of(thread)
    while place and place.tb_next:
        place = place.tb_next
    return place is not None and unwinding.is_entering_with(place.tb_frame.f_code, place.tb_lasti)


class _TooLate(BaseException):
    """A call does not return."""


class _Stopped(BaseException):
    """Unwinds a call that hangs."""


class UnknownName(LookupError):
    """The learner's code defines no object of that name."""


class Servant:
    """Carries out the judge's messages. `send` gives a message to the judge; `lookup` finds a learner's object by its
    name."""

    def __init__(self, send: Callable[[Message], None], lookup: Callable[[str], Any]) -> None:
        self._deliver = send
        self._scripts = Scripts()
        self._scripted: list[list[Any]] = []
        self._unasked = 0
        self._sending = threading.RLock()
        self._lookup = lookup
        self._objects: dict[int, Any] = {}
        self._hosts: dict[str, Any] = {}
        # Finding a node's classes costs more than a short run, so they're kept from one test case to the next.
        self._classes: dict[str, Classes] = {}
        self._leftovers = Leftovers()
        self._encoder = Encoder()
        self._numbers = itertools.count(1)
        self._asks = itertools.count(1)
        self._waiting: dict[int, Any] = {}
        self._lane = lanes.Local()
        self._threads: dict[int, threading.Thread] = {}  # by the call that each is running
        self._watchdogs: dict[int, Watchdog] = {}  # likewise
        self._idle: list[Any] = []
        self._lock = threading.Lock()

    def handle(self, message: Message) -> None:
        """Take one message; returns at once, whatever the learner's code does."""
        if "now" in message:
            self._scripts.now_s = message["now"]
        match message["op"]:
            case "reply":
                with self._lock:
                    box = self._waiting.pop(message["ask"], None)
                if box is not None:
                    box.put(message)
            case "forget":
                self._objects = {}
                self._hosts = {}
                self._leftovers.reset()
                self._scripts = Scripts()
            case "probe":
                thread = self._threads.get(message["lane"])
                self._send({"ev": "done", "id": -message["lane"], "value": bool(thread and _waits_for_lock(thread))})
            case "stop":
                with self._sending:  # the judge stops listening once the call has answered
                    if watchdog := self._watchdogs.get(message["lane"]):
                        watchdog.time_out()
                    self._send({"ev": "done", "id": -message["lane"], "hang": list((watchdog and watchdog.hang) or ())})
            case _ if message.get("alone"):
                self._send_if_any(self._answer(message))
            case _:
                self._work_queue().put(message)

    def _send(self, message: Message) -> None:
        # Under a lock, or the end of a call could overtake another lane's message that reports its callbacks.
        with self._sending:
            self._unasked = 0
            if self._scripted:
                message["scripted"], self._scripted = self._scripted, []
            self._deliver(message)

    def _work_queue(self) -> Any:
        with self._lock:
            if self._idle:
                return self._idle.pop()
        jobs = lanes.Queue()
        start_lane(lambda: self._serve(jobs), name="servant lane")
        return jobs

    def _serve(self, jobs: Any) -> None:
        while True:
            try:
                message = jobs.get(timeout=IDLE_S)
            except queue.Empty:
                # A notebook makes a servant for each check, and must not collect threads that nobody needs any more.
                with self._lock:
                    if jobs in self._idle:
                        self._idle.remove(jobs)
                        return
                continue
            self._threads[message["id"]] = threading.current_thread()
            answer = self._answer(message)
            self._threads.pop(message["id"], None)
            # Free the lane before answering: the judge's next call may come at once.
            with self._lock:
                self._idle.append(jobs)
            self._send_if_any(answer)

    def _send_if_any(self, answer: Message | None) -> None:
        if answer is not None:
            self._send(answer)

    def _answer(self, message: Message) -> Message | None:
        """What comes of a call or of steps. None if it takes as long as the judge waits, where nobody else can run
        while it does."""
        if not lanes.are_stacks():
            return self._carried_out(message)
        with suppress(_TooLate):
            return TimeLimit(LIMIT_S, LIMIT_S, _TooLate).run(lambda: self._carried_out(message))
        return None

    def _carried_out(self, message: Message) -> Message:
        self._lane.id = message["id"]
        answer = {"ev": "done", "id": message["id"]}
        earlier_hang = limit.latest_hang
        try:
            if message["op"] == "steps":
                answer["outcomes"] = self._steps(message["target"], message["steps"])
            elif message["op"] == "world":
                answer["outcomes"] = self._world_steps(message["target"], message["steps"])
            elif message["op"] == "leftovers":
                answer["outcomes"] = self._leftovers.changed()
            elif message["op"] == "constants":
                answer["outcomes"] = constants_in(self._reference(message["target"]))
            elif message["op"] == "program":
                answer["value"] = self._carry_out(message)
            else:
                answer |= self._watched(message)
        except _TooLate:
            raise
        except BaseException as error:
            answer["error"] = describe_exception(error, self._keep)
        if limit.latest_hang is not earlier_hang:
            answer.setdefault("hang", list(limit.latest_hang or ()))
        return answer

    def _watched(self, message: Message) -> Message:
        """Execute a call. One that was stopped has no result, even if it caught the exception and returned."""
        # The judge keeps the time, since a call may wait for it in a callback.
        watchdog = self._watchdogs[message["id"]] = Watchdog(lambda: 1, math.inf, math.inf, _Stopped)
        watchdog.limit_s = message.get("limit_s", math.inf)
        try:
            with watchdog:
                result = {"value": self._carry_out(message)}
        except BaseException:
            if watchdog.hang is None:
                raise
        finally:
            self._watchdogs.pop(message["id"], None)
        return {"stopped": True, "hang": list(watchdog.hang)} if watchdog.hang else result

    def _carry_out(self, message: Message) -> Any:
        """What comes of a call, of reading an attribute or the object itself, encoded."""
        if message["op"] == "program":
            from faultlab.checks.runtime.program import Program

            objects = {name: self._reference(ref) for name, ref in message["objects"].items()}
            return Program(objects, *message["options"]).run(message["lines"])
        target = self._reference(message["target"])
        if message["op"] == "get":
            return encode(getattr(target, message["attribute"]), self._keep)
        if message["op"] == "value":
            return encode(target, self._keep)
        function = getattr(target, message["method"]) if message["method"] else target
        args = [decode(a, self._reference) for a in message["args"]]
        kwargs = {k: decode(v, self._reference) for k, v in message["kwargs"].items()}
        result = function(*args, **kwargs)
        return encode(result, self._keep, made="makes" in message or isinstance(function, type))

    def _steps(self, target: Message, steps: Sequence[Any]) -> list[Any]:
        """The outcomes of the first steps, packed: as many as one answer holds, and at least one."""
        # Imported here, because most learners' code has no nodes.
        from faultlab.sim import host as hosts

        key = str(target)
        if key not in self._hosts:
            self._hosts[key] = self._new_host(target)
        host = self._hosts[key]
        packed: list[Any] = []
        left, until_s = ANSWER_ROOM, time.monotonic() + ANSWER_SECONDS
        with Watchdog(lambda: host.running):
            for data in steps:
                room = [PACK_ROOM]
                outcome = hosts.guarded_step(host, _unpack_step(data, host.classes))
                try:
                    packed.append(self._compact(outcome, room) or pack(hosts.portable(outcome), room))
                except Exception as error:
                    failed = hosts.failure("the outcome of a handler", error)
                    packed.append(pack(hosts.portable(failed), [PACK_ROOM]))
                left -= PACK_ROOM - room[0]
                # Who hears of an endless loop may not want to know the rest.
                if left < 0 or time.monotonic() > until_s or (type(outcome) is dict and "endless" in outcome):
                    break
        return packed

    def _compact(self, outcome: Any, room: list[int]) -> Message | None:
        try:
            fields, disk, effects = self._encoder.outcome(outcome)
        except ValueError:
            return None
        room[0] -= fields.size + disk.size + effects.size
        return {"fields": fields.data, "disk": disk.data, "effects": effects.data}

    def _world_steps(self, target: Message, steps: Sequence[Any]) -> list[Any]:
        key = f"world {target}"
        if key not in self._hosts:
            from faultlab.checks.runtime.world_steps import WorldHost

            self._hosts[key] = WorldHost(self._new_host(target), _encoder=self._encoder)
        return self._hosts[key].run(steps)

    def _new_host(self, target: Message) -> Any:
        from faultlab.sim.host import Host

        host = Host(self._reference(target))
        if name := target.get("$name"):
            host.classes = self._classes[name] = self._classes.get(name) or host.classes
        return host

    def forget_classes(self) -> None:
        """Call this when the learner's code may have changed."""
        self._classes = {}
        self._leftovers.reset()
        self._leftovers = Leftovers()

    def _keep(self, item: Any) -> int:
        number = next(self._numbers)
        self._objects[number] = item
        return number

    def _reference(self, data: Message) -> Any:
        if "$name" in data:
            try:
                target = self._lookup(data["$name"])
            except KeyError:
                raise UnknownName(data["$name"]) from None
            self._leftovers.watch(target)
            return target
        if "$cb" in data:
            return self._proxy(data["$cb"], data.get("name", "callback"), data.get("script", ()))
        if "$served" in data:
            scripts = data.get("scripts", {})
            proxies = {
                name: self._proxy(handle, name, scripts.get(name, ())) for name, handle in data["$served"].items()
            }
            if "stores_for" in data:
                classes = Classes(self._reference(data["stores_for"]))
                proxies = {name: opaque(proxy, name, classes) for name, proxy in proxies.items()}
            return type(data["name"], (), {name: staticmethod(proxy) for name, proxy in proxies.items()})()
        if "$service" in data:
            from faultlab.checks.runtime.sql_service import Instance

            return Instance
        if "$error" in data:
            return self._build(data["$error"])
        return self._objects[data["$ref"]]

    def _proxy(self, handle: int, name: str, spec: Sequence[Any] = ()) -> Callable[..., Any]:
        scripts = self._scripts
        script: Script | None = getattr(scripts, spec[0])(*spec[1:]) if spec else None

        def proxy(*args: Any, **kwargs: Any) -> Any:
            ask, lane = next(self._asks), getattr(self._lane, "id", None)
            given = [encode(a, self._keep) for a in args]
            reply = script(args) if script and not kwargs and scripts is self._scripts else None
            is_event = script is not None and spec[0] != "clock"
            self._unasked += 1
            if reply is None or self._unasked > SCRIPTED_MAX:
                named = {k: encode(v, self._keep) for k, v in kwargs.items()}
                reply = self._ask({"ask": ask, "id": lane, "handle": handle, "args": given, "kwargs": named})
            elif is_event:
                with self._sending:
                    self._scripted.append([handle, given])
            if "error" in reply:
                raise self._build(reply["error"], ask)
            return decode(reply["value"], self._reference)

        proxy.__name__ = proxy.__qualname__ = name
        return proxy

    def _ask(self, question: Message) -> Message:
        box = lanes.Queue()
        with self._lock:
            self._waiting[question["ask"]] = box
        self._send({"ev": "ask", **question})
        return box.get()

    def _build(self, spec: Message, ask: int | None = None) -> Exception:
        arguments = [decode(a, self._reference) for a in spec.get("args", [])]
        keywords = {k: decode(v, self._reference) for k, v in spec.get("kwargs", {}).items()}
        error = exception_class(spec["type"])(*arguments, **keywords)
        error._faultlab_ask = ask
        return error
