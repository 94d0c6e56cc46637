"""A node: one participant of a protocol, as handlers and nothing else.

    class Echo(Node):
        def on_start(self, ctx):
            self.heard = 0

        def on_message(self, ctx, sender, message):
            self.heard += 1
            ctx.send(sender, ("echo", message))

1. A node does nothing by itself. It is told that something happened: it was started, a message came, a timer ran out,
   a client asks for something. It answers through `ctx` and returns. It owns no clock, no socket, no thread.
2. A handler is atomic. What it sent, replied and put on its disk happens when it returns. If it raises, none of it
   happens, and the node has crashed.
3. State is what the node keeps in `self`, and it's lost in a crash. What's in `ctx.disk` when a handler returns
   survives, and the new object that starts after the crash finds it there. State, messages, and the disk can hold
   everyday Python values, such as dataclasses, enums, deques, and helper objects (`sim/plain.py` has the list).
   Messages and the disk are copied by value and keep their types.
4. Two runs of a handler on equal state and equal input do the same. So chance comes from `ctx.random`, time from
   `ctx.now_s`, and nothing from global variables, from attributes of the class, or from the order of a set.

The same class runs in a `World`, which has times, and under `explore`, which has none, and behind the grader's pipe.

Left out: handlers that wait (a state with a timer says the same, and can be looked at), and messages between nodes that
are not sent (a shared object would be one).
"""

from __future__ import annotations

import random
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator, Iterable
from typing import Any

from faultlab.sim.error_text import error_text
from faultlab.sim.messages import english, msg
from faultlab.sim.parts import ENUM, NAME, OBJECT, TUPLE, Own, Unsupported, short_name, take_apart
from faultlab.sim.plain import ATOMS, SCALARS, Plain, checked, copied, is_builtin, rejection
from faultlab.sim.text import readable

# Kinds of effects: what a handler wants to happen once it has returned.
SEND, TIMER, CANCEL, REPLY, REFUSE, NOTE = "send", "timer", "cancel", "reply", "refuse", "note"

Effect = tuple[Any, ...]
_NODE_NAME, _TIMER_NAME = msg("a node name"), msg("a timer name")
_REQUEST_ID, _DISK_KEY = msg("a request ID"), msg("a key of ctx.disk")


class Context(Own):
    """What a handler may do. It belongs to one node, and it is good only until the handler returns."""

    __slots__ = ("_disk", "_known", "_stream", "_typed_timers", "draft", "effects", "name", "peers")
    _own_name = "ctx"

    def __init__(self, name: str, names: Iterable[str]) -> None:
        self.name = name
        self.peers = peers = tuple([n for n in names if n != name])
        self.effects: list[Effect] = []
        self._known = {name, *peers}
        self._disk: dict[str, Plain] = {}
        self.draft: dict[str, Plain] | None = None
        self._stream: random.Random | None = None
        # Effects and traces name a timer by a plain string. These were set as something else, such as an enum member.
        self._typed_timers: dict[str, str] = {}

    def send(self, to: str, message: Plain) -> None:
        """Send a copy of `message` to the node `to`. It may arrive late, twice, or never.

        A message is usually a dataclass, a named tuple, or a tuple that starts with its name, such as ("vote", 3).
        TypeError if it can't be copied, and ValueError if there's no node `to`.
        """
        if to not in self._known:
            known = ", ".join(sorted(self._known))
            raise ValueError(
                error_text(
                    "{node} can't send to {to}: no such node (choose from {known})",
                    node=self.name,
                    to=repr(to),
                    known=known,
                )
            )
        if type(to) is not str:
            to = _text(to, _NODE_NAME)
        try:
            self.effects.append((SEND, to, message if type(message) in ATOMS else copied(message)))
        except Unsupported as error:
            raise rejection(error, self.name, "send", "message") from None

    def broadcast(self, message: Plain) -> None:
        """Send `message` to every other node, one message each."""
        for peer in self.peers:
            self.send(peer, message)

    def set_timer(self, timer: str, delay_s: float) -> None:
        """Have `on_timer(ctx, timer)` called in `delay_s` seconds of this node's clock; a timer of that name that is
        already set is replaced. ValueError if the delay is negative or not finite."""
        if not 0.0 <= delay_s < float("inf"):
            raise ValueError(
                error_text(
                    "timer {timer}: delay_s must be a finite number of seconds, 0 or more; got {value}",
                    timer=repr(timer),
                    value=repr(delay_s),
                )
            )
        if type(timer) is not str:
            name = _text(timer, _TIMER_NAME)
            self._typed_timers[name], timer = checked(timer, self.name, "store", "timer"), name
        elif self._typed_timers:
            self._typed_timers.pop(timer, None)
        self.effects.append((TIMER, timer, float(delay_s)))

    def cancel_timer(self, timer: str) -> None:
        """Forget the timer of that name; no harm if there is none."""
        name = _text(timer, _TIMER_NAME)
        self._typed_timers.pop(name, None)
        self.effects.append((CANCEL, name))

    def reply(self, request: str, result: Plain = None) -> None:
        """Answer the client's `request`, now or in any later handler of any node; a second answer is ignored."""
        self.effects.append((REPLY, _text(request, _REQUEST_ID), checked(result, self.name, "send", "result")))

    def refuse(self, request: str, because: Plain = None) -> None:
        """Tell the client that `request` was not and will not be carried out."""
        self.effects.append((REFUSE, _text(request, _REQUEST_ID), checked(because, self.name, "send", "because")))

    def note(self, text: str) -> None:
        """Write a remark into the trace, for whoever reads it; it changes nothing."""
        self.effects.append((NOTE, str(text)[:200]))

    @property
    def disk(self) -> dict[str, Plain]:
        """What survives a crash: a dict. It is written when the handler returns, as a whole, or not at all."""
        if self.draft is None:
            self.draft = copied(self._disk)
        return self.draft

    @property
    def now_s(self) -> float:
        """This node's clock in seconds. It may be wrong; `explore` has no time and raises RuntimeError."""
        raise RuntimeError(
            error_text("ctx.now_s isn't available in the model checker, which has no clock; use a timer instead")
        )

    @property
    def random(self) -> random.Random:
        """This node's own random numbers, derived from the seed of the run."""
        if self._stream is None:
            self._stream = self._new_stream()
        return self._stream

    def _new_stream(self) -> random.Random:
        # Without a run there is no seed. Every handler call begins with the same numbers, so that it stays a function
        # of state and input; timeouts, for which protocols use chance, have no length here anyway.
        return random.Random(0)

    def commit(self) -> dict[str, Plain]:
        """Make the disk what the handler left in `draft`, and return it; TypeError if a key is not a str."""
        for key in self.draft or ():
            if type(key) is not str:
                self.draft = with_text_keys(self.draft or {})
                break
        # Copied: `ctx.disk["log"] = self.log` must not leave the disk and the memory with one list.
        self._disk, self.draft = checked(self.draft, self.name, "store", "ctx.disk"), None
        return self._disk

    def abandon(self) -> None:
        """Drop what the handler wanted: it raised."""
        self.effects.clear()
        self.draft = None


class Node(Own):
    """Base class of every participant; each handler may be left out. See the rules of this module."""

    _own_name = "self"

    def on_start(self, ctx: Context) -> None:
        """The node begins, for the first time or after a crash (then `ctx.disk` holds what it had stored)."""

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        """`message` from the node `sender` is here."""

    def on_timer(self, ctx: Context, timer: str) -> None:
        """The timer of that name ran out."""

    def on_request(self, ctx: Context, request: str, call: Plain) -> None:
        """A client asks for `call`, by custom ("read", "x") or ("write", "x", 3); `ctx.reply(request, ...)` answers."""


Factory = Callable[[], Node]


def demand_end(returned: Any) -> None:
    """TypeError if what a handler returned shows that it has not run: it waits (`async`), or it yields."""
    if returned is not None and isinstance(returned, Coroutine | Generator | AsyncGenerator):
        if not isinstance(returned, AsyncGenerator):
            returned.close()
        raise TypeError(error_text("a handler can't use `async def` or `yield`; to wait, set a timer and return"))


def label(message: Plain) -> str:
    """The short name of a message for a diagram: its class, the first word of a tuple or list, or a dict's "type"."""
    named = None
    if type(message) not in (tuple, list, dict) and (name := _class_name(message)):
        return name
    if isinstance(message, (tuple, list)) and message:
        named = message[0]
    elif isinstance(message, dict):
        named = message.get("type", message.get("kind"))
    if isinstance(named, str):
        return english(named)
    if name := _class_name(named):
        return name
    return (str(message) if isinstance(message, str) or is_builtin(message) else readable(message))[:24]


def is_called(message: Plain, name: Plain) -> bool:
    """Whether a schedule can refer to a message by `name`: its label, its class, or a named tuple's first word."""
    first = message[0] if isinstance(message, tuple | list) and message else None
    return name in (label(message), type(message)) or (isinstance(first, str) and first == name)


def _class_name(value: Plain) -> str:
    if type(value) in SCALARS or type(value) in (tuple, list, dict, set):
        return ""
    form, kind, _args, attributes = take_apart(value)
    if form == ENUM and not isinstance(value, str):
        return attributes["name"] or short_name(kind)
    return short_name(kind) if form in (OBJECT, TUPLE, NAME) else ""


def fired(ctx: Context, timer: str) -> str:
    """The argument for `on_timer` when this timer fires: its name as the node gave it to `set_timer`."""
    return ctx._typed_timers.pop(timer, timer)


def with_text_keys(disk: dict[str, Plain]) -> dict[str, Plain]:
    """The same entries with plain strings as keys. TypeError if a key isn't a string."""
    return {_text(key, _DISK_KEY): value for key, value in dict.items(disk)}


def _text(value: Any, what: str) -> str:
    if type(value) is str:
        return value
    if not isinstance(value, str):
        raise TypeError(error_text("{what} must be a str, not {kind}", what=what, kind=type(value).__name__))
    return str.__str__(value)  # `str()` gives "Timer.RESEND" for a member of `class Timer(str, Enum)`
