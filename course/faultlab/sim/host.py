"""Runs one handler of a node as a pure function of the node's state and an event.

    outcome = Host(Raft).step({"name": "A", "names": ["A", "B"], "fields": {...}, "disk": {...},
                               "event": ("message", "B", ("vote", 3))})

1. A step builds a new node from the fields, runs one handler, and returns the new fields, disk, and effects. No node
   outlives its step, so state hidden in a global variable shows up as a step that isn't repeatable.
2. `sim/codec.py` can serialize every step and outcome, so the host can run in another process. The grader runs it in
   the sandbox with the learner's class, and keeps the model checker and the simulator outside.
3. The node's attributes keep their types and their shared references (`sim/state.py`).
4. A handler can read the time only if the step has "now_s". If the step has "stream", a (run, seed text) pair,
   `ctx.random` draws from that stream. These streams are the only state that carries over between steps.

An event is ("start",), ("message", sender, message), ("timer", name), or ("request", request, call).
An outcome has "fields", "disk", and "effects". If the handler failed, it has a one-line "error" and a "traceback"
instead, plus "endless" if the handler timed out.
"""

import json
import os
import traceback
from collections.abc import Iterable, Mapping
from functools import cached_property
from random import Random

from faultlab.sim import limit
from faultlab.sim.classes import Classes
from faultlab.sim.error_text import error_text, in_english
from faultlab.sim.limit import HandlerTimeout
from faultlab.sim.messages import Message, english, msg, to_json
from faultlab.sim.node import Context, Factory, Node, demand_end, fired
from faultlab.sim.plain import Plain, copied
from faultlab.sim.state import fields_of, restore

Step = Mapping[str, Plain]
Outcome = dict[str, Plain]
HANDLERS = {"start": "on_start", "message": "on_message", "timer": "on_timer", "request": "on_request"}
NAME_CHARS_MAX = 100
LINE_CHARS_MAX = 300
TRACEBACK_CHARS_MAX = 4_000
_TEXT_CHARS_MAX = 1_000  # of an exception's message, or of one entry in its traceback
HERE = os.path.dirname(__file__)  # tracebacks omit the leading frames from this directory


class Abort(Exception):
    """Ends the whole run without blaming a node, because the process that runs the handlers is gone."""


class HandlerFailed(Exception):
    """A handler failed in another process. `outcome` is the failure that its host reported."""

    def __init__(self, outcome: Outcome) -> None:
        super().__init__(outcome["error"])
        self.outcome = outcome


# The exceptions that crash only the node, not the run. They include `exit()`, but not Ctrl-C.
FAILURES = (Exception, SystemExit, HandlerTimeout)


class Elsewhere(Node):
    """Base class for proxies of nodes that run in another process, which enforces its own time limit on handlers."""


class HostContext(Context):
    """The `ctx` for a single step. Its time and random stream, if any, come from the step."""

    __slots__ = ("_now_s", "_step_stream")

    def __init__(self, step: Step, stream: Random | None) -> None:
        super().__init__(step["name"], step["names"])
        self._disk = step["disk"]  # a handler only ever gets a copy
        self._now_s = step.get("now_s")
        self._step_stream = stream

    def _new_stream(self) -> Random:
        return self._step_stream or super()._new_stream()

    @property
    def now_s(self) -> float:
        return Context.now_s.fget(self) if self._now_s is None else self._now_s  # type: ignore[attr-defined]


class Host:
    """Runs steps for the nodes that `factory` creates.

    `running` is the serial number of the step in progress, or None, for a `Watchdog` to poll. `used_random` is whether
    the last step used `ctx.random`."""

    def __init__(self, factory: Factory) -> None:
        self._factory = factory
        self.kind: type | None = None
        self._streams: dict[tuple[Plain, ...], Random] = {}
        self._step_count = 0
        self.running: int | None = None
        self.used_random = False

    @cached_property
    def classes(self) -> Classes:
        """The classes that these nodes use, for `codec.unpack`."""
        return Classes(self._factory)

    def steps(self, steps: Iterable[Step]) -> list[Outcome]:
        return [self.step(step) for step in steps]

    def step(self, step: Step) -> Outcome:
        event_type, args = step["event"][0], step["event"][1:]
        ctx = HostContext(step, self.stream(step.get("stream")))
        handler = HANDLERS[event_type]
        self._step_count += 1
        try:
            self.running = self._step_count
            if event_type == "start" or self.kind is None:  # only calling the factory reveals the class
                handler = "__init__"  # takes the blame if the constructor raises
                node = made_by(self._factory)
                self.kind = type(node)
                handler = HANDLERS[event_type]
            if event_type != "start":
                node = object.__new__(self.kind)
                restore(node, ctx, step["fields"])
                if event_type == "timer":
                    args = (fired(ctx, args[0]),)
            demand_end(getattr(node, handler)(ctx, *copied(args, depth=-1)))  # the tuple isn't a nesting level
            self.running = None
            disk = ctx.commit() if ctx.draft is not None else ctx._disk
            return {"fields": fields_of(node, ctx), "disk": disk, "effects": ctx.effects}
        except Abort:
            raise
        except FAILURES as error:
            return failure(handler, error)
        finally:
            self.running = None
            self.used_random = ctx._stream is not None

    def stream(self, name: Iterable[Plain] | None) -> Random | None:
        """Return the generator for a step's "stream", a (run, seed text) pair, creating it on first use."""
        if name is None:
            return None
        key = tuple(name)
        if key not in self._streams:
            self._streams[key] = Random(key[1])
        return self._streams[key]


def guarded_step(host: Host, step: Step) -> Outcome:
    """Like `host.step`, but turn any exception into a failed outcome, even KeyboardInterrupt."""
    handler = HANDLERS[step["event"][0]]
    try:
        try:
            return host.step(step)
        except BaseException as error:
            return failure(handler, error)
    except BaseException as late_error:
        # The watchdog may fire just after the handler has returned.
        return failure(handler, late_error)


def made_by(factory: Factory) -> Node:
    """Call a node class or factory function. Raises TypeError if the result isn't a Node."""
    node = factory()
    if isinstance(node, Node):
        return node
    problem = error_text(
        "expected a Node from {name}(), got {kind}; make your class inherit from Node",
        name=getattr(factory, "__name__", "the factory"),
        kind=type(node).__name__,
    )
    raise TypeError(problem)


def failure(handler: str, error: BaseException) -> Outcome:
    if isinstance(error, HandlerFailed):
        return error.outcome
    if isinstance(error, HandlerTimeout) or isinstance(error.__context__, HandlerTimeout):
        return {"error": error_line(handler, hang=json.dumps(limit.latest_hang)), "traceback": "", "endless": True}
    try:
        text = in_english(str(error))
    except Exception:
        text = "<exception str() failed>"
    line = error_line(handler, type(error).__name__, text)
    return {"error": line, "traceback": _traceback(error)[-TRACEBACK_CHARS_MAX:]}


def error_line(handler: str, exception: str = "", text: str = "", hang: str = "null") -> Message:
    """Describe a handler's failure in one line. An empty `exception` means that it timed out, at `hang` (in JSON).

    The result's `values` hold these arguments, so another process can rebuild it, and code can tell the cases apart."""
    handler = _one_line(handler, NAME_CHARS_MAX)
    exception = _one_line(exception, NAME_CHARS_MAX)
    if not exception:
        line = msg("{handler} ran too long and was stopped; check it for an infinite loop", handler=handler)
        line.values = {**line.values, "hang": hang[:1000]}  # for a verdict, which names the place in its own words
        return line
    line = msg("{exception} in {handler}", exception=exception, handler=handler)
    shortened = _one_line(text, LINE_CHARS_MAX - len(line) - len(": "))
    if not shortened:
        return line
    if type(text) is not Message or text != shortened:  # a Message that's unchanged stays translatable
        text = shortened
    return msg("{exception} in {handler}: {text}", exception=exception, handler=handler, text=text)


def portable(outcome: Outcome) -> Outcome:
    """Prepare an outcome for the grader's pipe, which can't carry a `Message`.

    A failure gains "cause", the arguments of `error_line`, and "message" if the exception's text is translatable."""
    error = outcome.get("error") if type(outcome) is dict else None  # the learner's code may have replaced `Host.step`
    if type(error) is not Message:
        return outcome
    cause = {name: english(str(value)) for name, value in error.values.items()}
    prepared = {**outcome, "error": english(error), "cause": cause}
    if type(text := error.values.get("text")) is Message:
        prepared["message"] = json.dumps(to_json(text))
    return prepared


def _one_line(text: str, chars_max: int) -> str:
    return " ".join(text[:_TEXT_CHARS_MAX].split())[:chars_max].rstrip()


def _traceback(error: BaseException) -> str:
    """Format the traceback without the simulator's outer frames, so that it's the same wherever the handler ran."""
    entry = error.__traceback__
    while entry is not None and entry.tb_frame.f_code.co_filename.startswith(HERE + os.sep):
        entry = entry.tb_next
    try:
        # The caller keeps only the end, so don't let a long message push the frames out.
        parts = traceback.format_exception(type(error), error, entry)
        return "".join(part if len(part) <= _TEXT_CHARS_MAX else f"{part[:_TEXT_CHARS_MAX]}...\n" for part in parts)
    except Exception:
        return ""
