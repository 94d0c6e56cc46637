"""A cluster as the model checker sees it: nodes, their network and their clients, and what may happen to them next.

1. There is no time. Any message on its way may arrive next, any timer that is set may run out next, and within the
   budgets a message may be lost or arrive twice, and a node may crash and start again.
2. The network is "unordered" (any message may overtake any other), "fifo" (messages of one link keep their order) or
   "lasting" (a message once sent can be received again and again, as the growing set of messages in TLA+).
3. A handler is a function: equal fields, disk and input give an equal outcome. So each outcome is computed once and
   looked up ever after, and a state is a few small numbers: which state each node is in, which messages are on their
   way. It is the "collapse" compression of Spin (Holzmann 1997), and here it makes Python fast.
4. A handler that raises violates "no handler fails", and its node is down.
5. A crashed node keeps its disk. Messages to it wait; they are the slow ones, and a lost one is a budget's matter.
6. A client makes its calls one after the other, to any of its nodes that is up. Its timeouts and retries play no part.
7. Timers wait while `in_flight_max` or more messages are in flight, so that retries can't pile up forever. Nothing
   is dropped: every schedule within the bound is also a schedule without it.

A step of a schedule is a tuple: ("deliver", source, target, message), ("again", ...) for a duplicate, ("lose", ...)
(with a number at the end if it is not the oldest of equal messages on a "fifo" link), ("timer", node, name),
("crash", node), ("restart", node, with_disk), ("request", client, node). A schedule can be replayed, and can be the
prefix from which the search begins.

Source: stateright and DSLabs for handlers that are searched as they are run; TLC for the counts.
"""

from __future__ import annotations

import marshal
import sys
from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache, partial
from itertools import chain, permutations, takewhile
from typing import Any, Literal, Protocol, TypeVar

from faultlab.sim.arguments import check_counts
from faultlab.sim.error_text import error_text
from faultlab.sim.handler_typos import Typo, handler_typos
from faultlab.sim.host import HANDLERS, Host, Outcome, Step
from faultlab.sim.messages import joined, msg
from faultlab.sim.node import CANCEL, NOTE, REFUSE, REPLY, SEND, TIMER, Factory, is_called
from faultlab.sim.plain import ATOMS, Plain, for_reading, in_order, is_builtin, literal, plain, rebuilt, shown
from faultlab.sim.properties import NodeView, Responses, Snapshot
from faultlab.sim.property_errors import Vocabulary
from faultlab.sim.scenario import Client, Scenario, with_real_calls
from faultlab.sim.search import Action
from faultlab.sim.state import same, visible
from faultlab.sim.text import MARK, fingerprint, readable
from faultlab.sim.trace import GONE, Row, Trace, ignored_response

UNORDERED, FIFO, LASTING = "unordered", "fifo", "lasting"
NETWORKS = (UNORDERED, FIFO, LASTING)
DELIVER, AGAIN, LOSE, FIRE, CRASH, RESTART, REQUEST = "deliver", "again", "lose", "timer", "crash", "restart", "request"
MUST = frozenset((DELIVER, FIRE, REQUEST))
NO_FAILURE = "no handler fails"
_CACHED_BYTES_MAX = 2_000
_COPIES_IN_A_PILE = 3

Restarts = bool | Literal["eventually"]

_After = TypeVar("_After")


class Stepper(Protocol):
    """Whoever can run steps of a node: a `Host` here, or one in the process of a learner's code.

    One that has `each(steps)`, an iterator over the outcomes, is asked for many at once, and may be left half way. One
    that has `elsewhere(steps)` can have steps run by other processes, each with another hash seed: a list for each.
    """

    def steps(self, steps: Sequence[Step]) -> list[Outcome]: ...


@dataclass(frozen=True)
class Budget:
    """How much may go wrong in one run. `timers` is how many timers may run out in all; None: any number.

    `empty_disks`: how many restarts may find nothing on the disk. `restarts`: may crashed nodes start again at all?
    With "eventually", they must. `crashable`: the names of the nodes that may crash; None: any of them.
    `in_flight_max`: rule 7; None: no bound.
    """

    losses: int = 0
    duplicates: int = 0
    crashes: int = 0
    timers: int | None = None
    empty_disks: int = 0
    restarts: Restarts = True
    crashable: frozenset[str] | None = None
    in_flight_max: int | None = None

    def __post_init__(self) -> None:
        check_counts(losses=self.losses, duplicates=self.duplicates, crashes=self.crashes, empty_disks=self.empty_disks)
        if self.timers is not None:
            check_counts(timers=self.timers)
        if not isinstance(self.restarts, bool) and self.restarts != "eventually":
            value = repr(self.restarts)
            raise ValueError(error_text('restarts must be True, False, or "eventually"; got {value}', value=value))
        if self.in_flight_max is not None and (type(self.in_flight_max) is not int or self.in_flight_max < 1):
            value = repr(self.in_flight_max)
            raise ValueError(error_text("in_flight_max must be a positive integer or None; got {value}", value=value))


@dataclass(slots=True)
class _Local:
    """The state of one node: what it keeps, what is on its disk, which timers are set, is it up, why did it fail."""

    node: int
    up: bool
    fields: dict[str, Plain]
    disk: dict[str, Plain]
    timers: tuple[str, ...]
    failed: str = ""


@dataclass(slots=True)
class _Moved:
    """What a step came to: the next local state, the messages sent, the answers given as (kind, request, value), and
    the outcome as the host gave it."""

    local: int
    sends: tuple[int, ...]
    answers: tuple[tuple[str, str, Plain], ...]
    outcome: Outcome


class _Numbers:
    """Gives equal data one number, and different data different ones."""

    def __init__(self, dict_order: bool) -> None:
        self.items: list[Any] = []
        self._dict_order = dict_order
        self._known: dict[str, int] = {}
        self._by_bytes: dict[bytes, int] = {}

    def of(self, item: Any, key: Plain) -> int:
        # Equal bytes mean equal data, and marshal is many times faster than `fingerprint`.
        try:
            data = marshal.dumps(key, 2)
        except ValueError:
            data = b""
        number = self._by_bytes.get(data)
        if number is None:
            text = _fingerprint_of(data, self._dict_order) if 0 < len(data) <= _CACHED_BYTES_MAX else None
            text = text or fingerprint(key, self._dict_order)
            number = self._known.setdefault(text, len(self.items))
            if number == len(self.items):
                self.items.append(item)
            if data and MARK not in text:  # marshal writes bytes and bytearray alike
                self._by_bytes[data] = number
        return number


@lru_cache(maxsize=4_096)
def _fingerprint_of(data: bytes, dict_order: bool) -> str | None:
    """The fingerprint of a marshaled value, unless it may have lost a type. Searches keep meeting the same values."""
    text = fingerprint(marshal.loads(data), dict_order)
    return None if MARK in text else text


# A state of the whole, in numbers: the local states, the messages on their way, the budgets that are left, how far each
# client has come (twice the calls made, less one while it waits), and the answers so far.
State = tuple[tuple[int, ...], tuple[int, ...], tuple[int, ...], tuple[int, ...], int]


class Cluster:
    """Nodes, a network and clients as a `Model` to be searched.

    `nodes` maps names to classes. `steppers` maps names to whoever runs their steps, for code that lives elsewhere.
    `prefix` is a schedule that leads to where the search begins; its steps may be shortened: ("deliver", "A", "B")
    takes the first message of that link, ("deliver", "A", "B", "vote") the first with that label or class, and
    ("deliver", "A", "B", "Vote(term=2)") the one that prints that way.
    ValueError if a step is not possible.
    `symmetry` lists groups of names that may change places: their classes must be the same, a name must occur in fields
    and messages only as itself, and no property may tell them apart.
    With `history` the calls and answers are kept in their order, for properties of histories; without it only the
    answers are, and fewer states differ.
    With `dict_order`, dicts keep their insertion order, as they do in the simulator. Without it, states that differ
    only in that order count as one, and handlers get their dicts sorted.
    """

    def __init__(
        self,
        nodes: Mapping[str, Factory],
        *,
        budget: Budget | None = None,
        network: str = UNORDERED,
        clients: Iterable[Client] = (),
        prefix: Sequence[Action] = (),
        symmetry: Iterable[Sequence[str]] = (),
        history: bool = False,
        steppers: Mapping[str, Stepper] | None = None,
        dict_order: bool = False,
    ) -> None:
        if network not in NETWORKS:
            raise ValueError(
                error_text(
                    "unknown network {network}; choose from {known}", network=repr(network), known=", ".join(NETWORKS)
                )
            )
        self.names = tuple(nodes)
        self.network, self.history, self.dict_order = network, history, dict_order
        self.budget = budget or Budget()
        if network == LASTING and self.budget.in_flight_max:
            raise ValueError(
                error_text('in_flight_max needs another network, because "lasting" keeps every message in flight')
            )
        self._in_flight_max = self.budget.in_flight_max or sys.maxsize
        self._must = MUST | {RESTART} if self.budget.restarts == "eventually" else MUST
        self.clients = tuple(with_real_calls(client, nodes.values()) for client in clients)
        hosts: dict[Any, Stepper] = {}
        self.steppers = [
            (steppers or {}).get(name) or hosts.setdefault(factory, Host(factory)) for name, factory in nodes.items()
        ]
        self._ask_ahead = any(hasattr(stepper, "each") for stepper in self.steppers)
        self._on_demand = all(getattr(stepper, "_on_demand", False) for stepper in self.steppers)
        self._fetched: dict[tuple[int, int], Outcome] = {}
        self._prepared: frozenset[State] = frozenset()
        self._starts_and_timers: dict[tuple[int, tuple[Plain, ...]], int] = {}
        # Numbering by literal is slow, and every state asks for the same few requests and histories.
        self._request_inputs: dict[tuple[int, str], int] = {}
        self._told: dict[tuple[int, str, str, str], int] = {}
        self._fingerprints: dict[int, str] = {}
        self._crashed: dict[int, int] = {}
        self._next_calls: dict[tuple[int, ...], list[tuple[Client, str, Plain, tuple[int, ...]]]] = {}
        self._has_failures = False
        self.factories = dict(nodes)
        self.handled = 0
        self.moves: dict[tuple[int, int], _Moved] = {}
        self._position = {name: i for i, name in enumerate(self.names)}
        self._locals, self._inputs, self._answers = (_Numbers(dict_order) for _table in range(3))
        # What properties see of each local state, message, and list of answers.
        self._views: list[NodeView] = []
        self._sorted: dict[int, tuple[Plain, Plain]] = {}
        self._flights: dict[int, tuple[str, str, Plain]] = {}
        self._tellings: dict[int, tuple[tuple[Plain, ...], ...]] = {}
        _check_names(nodes, self.clients, groups := [tuple(group) for group in symmetry])
        self._renamings = _renamings(groups)
        self._renamed: dict[tuple[str, int, int], int] = {}
        self._answers.of((), ())
        self.begun = self._first_state()
        self.prefix: list[Action] = []
        self._on_the_way: list[State] = []
        for wanted in prefix:
            self._stage(wanted)

    # What happens in one node

    def local(self, number: int) -> _Local:
        """The local state of that number."""
        return self._locals.items[number]

    def _local_number(self, local: _Local) -> int:
        key = (local.node, local.up, local.fields, local.disk, local.timers, local.failed)
        number = self._locals.of(local, key)
        if number == len(self._views):
            fields, disk = for_reading((visible(local.fields), local.disk))
            self._has_failures |= bool(local.failed)
            self._views.append(NodeView(self.names[local.node], fields, disk, local.up))
        return number

    def _input(self, node: int, *event: Plain) -> int:
        """The number of something that can happen at a node; `event` is that of `Host.step`."""
        what = (node, event)
        if event[0] in ("message", "request"):
            return self._inputs.of(what, what)
        # Two texts, which are asked for in every state: no need to write them as a literal each time.
        number = self._starts_and_timers.get(what)
        if number is None:
            number = self._starts_and_timers[what] = self._inputs.of(what, what)
        return number

    def _request_input(self, node: int, request: str, call: Plain) -> int:
        number = self._request_inputs.get((node, request))
        if number is None:
            number = self._request_inputs[node, request] = self._input(node, "request", request, call)
        return number

    def stepper_of(self, what: int) -> Stepper:
        """Whoever runs the steps of the node at which this input happens."""
        return self.steppers[self._inputs.items[what][0]]

    def step_of(self, local: int, what: int) -> Step:
        """The step that a host has to make for this local state and input."""
        node, event = self._inputs.items[what]
        state = self.local(local)
        fields, disk = state.fields, state.disk
        if not self.dict_order:
            # States that differ only in how a dict was filled are one state, so a handler is not to see how it was.
            if local not in self._sorted:
                self._sorted[local] = in_order(fields), in_order(disk)
            (fields, disk), event = self._sorted[local], in_order(event)
        if event[0] == "start":
            fields, disk, event = {}, {} if event[1] == "empty" else disk, event[:1]
        return {"name": self.names[node], "names": list(self.names), "fields": fields, "disk": disk, "event": event}

    def move(self, local: int, what: int) -> _Moved:
        """What comes of an input at a node in this state; it is worked out once."""
        moved = self.moves.get((local, what))
        if moved is None:
            outcome = self._fetched.pop((local, what), None)
            if outcome is None:
                node = self._inputs.items[what][0]
                outcome = self.steppers[node].steps([self.step_of(local, what)])[0]
            moved = self._take(local, what, outcome)
        return moved

    def _take(self, local: int, what: int, outcome: Outcome) -> _Moved:
        self.handled += 1
        before = self.local(local)
        node, event = self._inputs.items[what]
        if "error" in outcome:
            disk = {} if event == ("start", "empty") else before.disk
            moved = _Moved(self._local_number(_Local(node, False, {}, disk, (), outcome["error"])), (), (), outcome)
        else:
            timers = set(before.timers) - ({event[1]} if event[0] == "timer" else set())
            sends, answers = [], []
            for kind, *rest in outcome["effects"]:
                if kind == SEND:
                    sends.append(self._input(self._position[rest[0]], "message", self.names[node], rest[1]))
                elif kind == TIMER:
                    timers.add(rest[0])
                elif kind == CANCEL:
                    timers.discard(rest[0])
                elif kind in (REPLY, REFUSE):
                    answers.append((kind, rest[0], rest[1]))
            after = _Local(node, True, outcome["fields"], outcome["disk"], tuple(sorted(timers)))
            moved = _Moved(self._local_number(after), tuple(sends), tuple(answers), outcome)
        self.moves[local, what] = moved
        return moved

    def prepare(self, states: Sequence[State]) -> None:
        """Have the steps that these states need made in one go, where the code lives elsewhere.

        The outcomes are laid by, and numbered when the search gets to them: so it goes the same way, and finds the same
        counterexample, as with nodes that live here.
        """
        if not self._ask_ahead:
            return
        self._prepared = frozenset(states)
        wanted: dict[int, dict[tuple[int, int], Any]] = {}
        for state in states:
            for pair in self._inputs_of(state):
                if pair in self.moves or pair in self._fetched:
                    continue
                stepper = self.stepper_of(pair[1])
                if hasattr(stepper, "each"):
                    wanted.setdefault(id(stepper), {})[pair] = stepper
        for pairs in wanted.values():
            stepper = next(iter(pairs.values()))
            for pair, outcome in zip(pairs, stepper.each([self.step_of(*pair) for pair in pairs]), strict=True):
                self._fetched[pair] = outcome
                if "error" in outcome:
                    # It may have taken a second to notice, and may be all that the search has to find.
                    return

    def _inputs_of(self, state: State) -> Iterable[tuple[int, int]]:
        """What may happen next in single nodes, by local state and input."""
        locals_, flying, left, desks, _answers = state
        table, inputs = self._locals.items, self._inputs.items
        for what in flying:
            local = locals_[inputs[what][0]]
            if table[local].up:
                yield local, what
        for node, local in enumerate(locals_):
            for timer in table[local].timers if left[3] and len(flying) < self._in_flight_max else ():
                yield local, self._input(node, "timer", timer)
            if not table[local].up and self._may_restart(local):
                yield local, self._input(node, "start", "disk")
        for client, request, call, _waiting in self._calls(desks):
            for name in client.to:
                node = self._position[name]
                if table[locals_[node]].up:
                    yield locals_[node], self._request_input(node, request, call)

    def _calls(self, desks: tuple[int, ...]) -> list[tuple[Client, str, Plain, tuple[int, ...]]]:
        """Each client that can make a call now, with its request, its call, and the desks after it has asked."""
        if desks not in self._next_calls:
            self._next_calls[desks] = [
                (client, *_call(client, done), (*desks[:i], done + 1, *desks[i + 1 :]))
                for i, (client, done) in enumerate(zip(self.clients, desks, strict=True))
                if _may_call(client, done)
            ]
        return self._next_calls[desks]

    def _may_restart(self, local: int) -> bool:
        now = self.local(local)
        return bool(self.budget.restarts) and self.budget.crashes > 0 and not now.up and not now.failed

    # The model

    def _first_state(self) -> State:
        budget = self.budget
        left = (
            budget.losses,
            budget.duplicates,
            budget.crashes,
            -1 if budget.timers is None else budget.timers,
            budget.empty_disks,
        )
        down = tuple(self._local_number(_Local(i, False, {}, {}, ())) for i in range(len(self.names)))
        state = (down, (), left, (0,) * len(self.clients), 0)
        for node in range(len(self.names)):
            state = self._moved(state, self._input(node, "start", "disk"))
        return state

    def _stage(self, wanted: Action) -> None:
        possible = self._choices_like(self.begun, wanted)
        chosen = _chosen(wanted, [action for action, _after in possible])
        for action, after in possible:
            if action is chosen:
                self.prefix.append(action)
                self._on_the_way.append(self.begun)
                self.begun = _reached(after)
                return
        others = [shown(action) for action, _after in self._choices(self.begun)]
        first = ", ".join(others[:4]) + ", ..." * (len(others) > 4) if others else "none"
        problem = f"prefix, step {len(self.prefix) + 1}: {wanted!r} isn't possible in this state"
        budget = {CRASH: "crashes", LOSE: "losses", AGAIN: "duplicates"}.get(wanted[0]) if wanted else None
        if budget and sum(step[0] == wanted[0] for step in self.prefix) == getattr(self.budget, budget):
            raise ValueError(f"{problem}; it needs a larger budget than {budget}={getattr(self.budget, budget)}")
        if wanted and wanted[0] == FIRE and (bound := self._timer_bound(self.begun)):
            raise ValueError(f"{problem}; it needs a larger budget than {bound}={getattr(self.budget, bound)}")
        raise ValueError(f"{problem}; possible steps: {first}")

    def passed(self) -> list[State]:
        return self._on_the_way

    def initial(self) -> list[State]:
        return [self.begun]

    def must(self, action: Action) -> bool:
        return action[0] in self._must

    def successors(self, state: State) -> list[tuple[Action, State]]:
        if self._ask_ahead and state not in self._prepared:
            self.prepare((state,))
        found = self._steps(state, self._moved)
        if any(state[2][:3]) or self.budget.crashes:
            found += self._misfortunes(state, self._moved)
        return found

    def _choices(self, state: State) -> Iterable[tuple[Action, State | Callable[[], State]]]:
        """`successors` for a caller that follows only one of them, and gets its state from `_reached`.

        If the steppers set `_on_demand`, only that step's handler runs. It's optional because messages are ordered by
        when a handler first produced them, so it would change where a random or bounded search goes afterward.
        """
        if self._on_demand:
            later = partial(partial, self._moved)
            return chain(self._steps(state, later), self._misfortunes(state, later))
        return self.successors(state)

    def _choices_like(self, state: State, wanted: Action) -> list[tuple[Action, State | Callable[[], State]]]:
        """The `_choices` that may match a step. Most are faults, which come last and are generated lazily."""
        choices = self._choices(state)
        if wanted and wanted[0] in (DELIVER, FIRE, REQUEST):
            return list(takewhile(lambda choice: choice[0][0] in MUST, choices))
        return list(choices)

    def _steps(self, state: State, moved: Callable[..., _After]) -> list[tuple[Action, State | _After]]:
        """The possible steps other than faults. For each, `moved` is called with the arguments of `_moved`."""
        found: list[tuple[Action, State | _After]] = []
        locals_, flying, left, _desks, _answers = state
        table, inputs = self._locals.items, self._inputs.items
        lasting, fifo = self.network == LASTING, self.network == FIFO
        links: set[tuple[int, str]] = set()
        for what in dict.fromkeys(flying):
            node, (_kind, source, message) = inputs[what]
            if fifo:
                if (node, source) in links:
                    continue
                links.add((node, source))
            if table[locals_[node]].up:
                after = moved(state, what, not lasting)
                found.append(((DELIVER, source, self.names[node], message), after))
        if left[3] and len(flying) < self._in_flight_max:
            spent = _spend(state, 3)
            for node, local in enumerate(locals_):
                for timer in table[local].timers:
                    after = moved(spent, self._input(node, "timer", timer))
                    found.append(((FIRE, self.names[node], timer), after))
        if self.clients:
            found += self._requests(state, moved)
        return found

    def _misfortunes(self, state: State, moved: Callable[..., _After]) -> Iterable[tuple[Action, State | _After]]:
        locals_, flying, left, desks, answers = state
        links: set[tuple[int, str]] = set()
        for what in dict.fromkeys(flying) if left[0] or left[1] else ():
            node, (_kind, source, message) = self._inputs.items[what]
            held_back = self.network == FIFO and (node, source) in links
            links.add((node, source))
            if left[1] and self.local(locals_[node]).up and not held_back:
                yield (AGAIN, source, self.names[node], message), moved(_spend(state, 1), what)
            for nth, rest in self._losses(flying, what) if left[0] else ():
                action = (LOSE, source, self.names[node], message, *([nth] if nth > 1 else []))
                yield action, (locals_, rest, _spend(state, 0)[2], desks, answers)
        for node, local in enumerate(locals_):
            now = self.local(local)
            if now.up and left[2] and (self.budget.crashable is None or self.names[node] in self.budget.crashable):
                if local not in self._crashed:
                    self._crashed[local] = self._local_number(_Local(node, False, {}, now.disk, ()))
                after = (*locals_[:node], self._crashed[local], *locals_[node + 1 :])
                yield (CRASH, self.names[node]), (after, flying, _spend(state, 2)[2], desks, answers)
            elif not now.up and not now.failed and self.budget.restarts:
                yield (RESTART, self.names[node], True), moved(state, self._input(node, "start", "disk"))
                if left[4]:
                    lost = moved(_spend(state, 4), self._input(node, "start", "empty"))
                    yield (RESTART, self.names[node], False), lost

    def _losses(self, flying: tuple[int, ...], what: int) -> Iterable[tuple[int, tuple[int, ...]]]:
        """What can be left on the way when a message is lost, and which of several equal ones it was."""
        seen = set()
        for nth, place in enumerate((i for i, other in enumerate(flying) if other == what), 1):
            rest = (*flying[:place], *flying[place + 1 :])
            if rest not in seen:  # the order of a "fifo" link tells equal messages apart
                seen.add(rest)
                yield nth, rest

    def _requests(self, state: State, moved: Callable[..., _After]) -> Iterable[tuple[Action, State | _After]]:
        locals_, flying, left, desks, answers = state
        for client, request, call, waiting in self._calls(desks):
            told = self._tell(answers, ("call", request, call)) if self.history else answers
            for name in client.to:
                node = self._position[name]
                if self.local(locals_[node]).up:
                    asked = (locals_, flying, left, waiting, told)
                    yield (REQUEST, client.name, name), moved(asked, self._request_input(node, request, call))

    def _tell(self, answers: int, entry: tuple[Plain, ...]) -> int:
        kind, request, value = entry
        # Every value belongs to a client or to a recorded move, so its ID is never reused.
        text = self._fingerprints.get(id(value))
        if text is None:
            text = self._fingerprints[id(value)] = fingerprint(value, self.dict_order)
        key = (answers, kind, request, text)
        if key not in self._told:
            told = (*self._answers.items[answers], entry)
            if not self.history:
                told = tuple(sorted(told, key=literal))
            if self.history and not self._renamings:
                # There's only one way to reach a history, so this one is new.
                self._told[key] = len(self._answers.items)
                self._answers.items.append(told)
            else:
                self._told[key] = self._answers.of(told, told)
        return self._told[key]

    def _moved(self, state: State, what: int, consumed: bool = False) -> State:
        """The state after an input. If it's `consumed`, it's a message that is no longer on its way."""
        locals_, flying, left, desks, answers = state
        node = self._inputs.items[what][0]
        local = locals_[node]
        moved = self.moves.get((local, what)) or self.move(local, what)
        if moved.local != local:
            changed = list(locals_)
            changed[node] = moved.local
            locals_ = tuple(changed)
        if consumed:
            place = flying.index(what)
            flying = flying[:place] + flying[place + 1 :]
        if moved.sends:
            flying = self._with(flying, moved.sends)
        for kind, request, value in moved.answers:
            desks, answers = self._answered(desks, answers, kind, request, value)
        return locals_, flying, left, desks, answers

    def _with(self, flying: tuple[int, ...], sends: tuple[int, ...]) -> tuple[int, ...]:
        if self.network == LASTING:
            return tuple(sorted({*flying, *sends}))
        if self.network == FIFO:
            # In the order of sending; the order between different links means nothing, so it is made always the same.
            return tuple(sorted((*flying, *sends), key=self._link))
        return tuple(sorted(flying + sends))

    def _link(self, what: int) -> tuple[int, str]:
        node, event = self._inputs.items[what]
        return node, event[1]

    def _answered(
        self, desks: tuple[int, ...], answers: int, kind: str, request: str, value: Plain
    ) -> tuple[tuple[int, ...], int]:
        for i, client in enumerate(self.clients):
            if desks[i] % 2 and request == f"{client.name}.{desks[i] // 2 + 1}":
                done = (*desks[:i], desks[i] + 1, *desks[i + 1 :])
                return done, self._tell(answers, (kind, request, value))
        return desks, answers

    def snapshot(self, state: State) -> Snapshot:
        locals_, flying, _left, _desks, answers = state
        views = self._views
        told = self._tellings.get(answers)
        if told is None:
            told = for_reading(self._answers.items[answers])
            told = self._tellings[answers] = Responses(told) if self.clients and not self.history else told
        flights = self._flights
        failed = next((self.local(n) for n in locals_ if self.local(n).failed), None) if self._has_failures else None
        return Snapshot(
            {views[n].name: views[n] for n in locals_},
            [entry[1:] for entry in told if entry[0] == REPLY] if told else [],
            [flights.get(what) or self._flight(what) for what in flying],
            told,
            joined([self.names[failed.node], failed.failed], ": ") if failed else "",
        )

    def _without_messages(self, state: State) -> Hashable:
        """What determines a state's snapshot, apart from `flying`."""
        return state[0], state[4]

    def _flight(self, what: int) -> tuple[str, str, Plain]:
        node, (_kind, source, message) = self._inputs.items[what]
        return self._flights.setdefault(what, (source, self.names[node], for_reading(message)))

    # Typos

    def _classes(self) -> dict[str, type]:
        """The classes of the nodes that run in this process."""
        steppers = zip(self.names, self.steppers, strict=True)
        return {name: host.kind for name, host in steppers if isinstance(host, Host) and host.kind}

    def _vocabulary(self) -> Vocabulary:
        fields = {name for local in self._locals.items for name in visible(local.fields)}
        disk_keys = {key for local in self._locals.items for key in local.disk}
        return Vocabulary(self.names, [client.name for client in self.clients], fields, disk_keys, self._classes())

    def _handler_typos(self) -> list[Typo]:
        inputs = (self._inputs.items[what] for _local, what in self.moves)
        return handler_typos(self._classes(), ((self.names[node], HANDLERS[event[0]]) for node, event in inputs))

    # Fairness (`sim/livelock.py`)

    def _obligation(self, action: Action) -> Hashable:
        # A message may be unhashable, but equal messages on a link are one object in `_inputs`.
        return (*action[:3], id(action[3])) if action[0] in (DELIVER, AGAIN, LOSE) else action

    def _timers_set(self, state: State) -> set[Hashable]:
        """The timers that are waiting, whether or not the budget lets them fire."""
        locals_ = zip(self.names, state[0], strict=True)
        return {(FIRE, name, timer) for name, local in locals_ for timer in self.local(local).timers}

    def _timers_restarted(self, state: State, action: Action) -> set[Hashable]:
        if action[0] in (DELIVER, AGAIN):
            name, event = action[2], ("message", action[1], action[3])
        elif action[0] == FIRE:
            name, event = action[1], ("timer", action[2])
        else:
            return set()
        node = self._position[name]
        if not self.local(state[0][node]).timers:
            return set()
        effects = self.move(state[0][node], self._input(node, *event)).outcome.get("effects", ())
        return {(FIRE, name, effect[1]) for effect in effects if effect[0] == TIMER}

    def _is_busy(self, action: Action) -> bool:
        """Whether a step that changes nothing counts as a loop. A lasting network always redelivers old messages."""
        return action[0] == FIRE or (action[0] == DELIVER and self.network != LASTING)

    # Bounds

    def _timer_bound(self, state: State) -> str:
        """The name of the option that keeps this state's timers from firing, or "" if no timer is held back."""
        locals_, flying, left, _desks, _answers = state
        if left[3] and len(flying) < self._in_flight_max:
            return ""
        if not any(self.local(local).timers for local in locals_):
            return ""
        return "in_flight_max" if left[3] else "timers"

    def _left_down(self, state: State) -> list[str]:
        """The crashed nodes that could restart, but don't have to."""
        if self.budget.restarts is not True:
            return []
        return [name for name, local in zip(self.names, state[0], strict=True) if self._may_restart(local)]

    def _piles_up(self, state: State) -> bool:
        """Whether copies of a message are piling up in a way that `in_flight_max` could stop."""
        if self.budget.in_flight_max or not self._timers_set(state):
            return False
        return max(Counter(state[1]).values(), default=0) >= _COPIES_IN_A_PILE

    def _stated_budget(self) -> str:
        """A sentence with the budget at the start of the search, in the form of `explore`'s arguments, or ""."""
        losses, duplicates, crashes, timers, empty_disks = self.begun[2]
        faults = {"losses": losses, "duplicates": duplicates, "crashes": crashes, "empty_disks": empty_disks}
        options = [f"{name}={count}" for name, count in faults.items() if count]
        if crashes and self.budget.crashable is not None:
            options.append(f"crashable={[name for name in self.names if name in self.budget.crashable]}")
        if self.budget.crashes and self.budget.restarts is not True:
            options.append('restarts="eventually"' if self.budget.restarts else "restarts=False")
        if self.budget.timers is not None:
            options.append(f"timers={timers}")
        if self.budget.in_flight_max:
            options.append(f"in_flight_max={self.budget.in_flight_max}")
        if not options:
            return ""
        if self.prefix:
            return msg("Remaining budget: {options}.", options=", ".join(options))
        return msg("Budget: {options}.", options=", ".join(options))

    # Symmetry

    def canonical(self, state: State) -> State:
        """The smallest of the states that the renamings make of this one."""
        if not self._renamings:
            return state
        return min([state, *(self._rename(state, i) for i in range(len(self._renamings)))])

    def _rename(self, state: State, which: int) -> State:
        locals_, flying, left, desks, answers = state
        moved = [self._renamed_number("local", which, n) for n in locals_]
        moved.sort(key=lambda n: self.local(n).node)
        messages = [self._renamed_number("input", which, n) for n in flying]
        messages.sort(key=self._link if self.network == FIFO else None)
        return tuple(moved), tuple(messages), left, desks, self._renamed_number("answers", which, answers)

    def _renamed_number(self, what: str, which: int, number: int) -> int:
        key = (what, which, number)
        if key not in self._renamed:
            self._renamed[key] = self._renamed_now(what, self._renamings[which], number)
        return self._renamed[key]

    def _renamed_now(self, what: str, names: Mapping[str, str], number: int) -> int:
        def place(node: int) -> int:
            return self._position[names.get(self.names[node], self.names[node])]

        if what == "local":
            old = self.local(number)
            fields, disk = rename(old.fields, names), rename(old.disk, names)
            timers = tuple(sorted(rename(old.timers, names)))
            return self._local_number(_Local(place(old.node), old.up, fields, disk, timers, old.failed))
        if what == "input":
            node, event = self._inputs.items[number]
            return self._input(place(node), *rename(event, names))
        told = rename(self._answers.items[number], names)
        told = told if self.history else tuple(sorted(told, key=literal))
        return self._answers.of(told, told)

    # Traces

    def find(self, state: State, action: Action) -> tuple[Action, State] | None:
        """The successor for a step that isn't shortened, or None if the step isn't possible."""
        possible = self._choices_like(state, action)
        # Messages of different classes may be equal, like any two named tuples, and some classes have no `__eq__`.
        exact = (pair for pair in possible if same(action, pair[0]))
        found = next(exact, None) or next((pair for pair in possible if pair[0] == action), None)
        return None if found is None else (found[0], _reached(found[1]))

    def replays_in_order(self, actions: Iterable[Action]) -> bool:
        """Whether each handler on a schedule does the same when its dicts have their real insertion order."""
        recorder = _Recorder(self)
        recorder.record([*self.prefix, *actions], "")
        real: dict[str, Outcome] = {}
        sent: dict[str, Plain] = {}
        for local, what in recorder.moves:
            step, expected = dict(self.step_of(local, what)), self.moves[local, what].outcome
            name, event = step["name"], self._inputs.items[what][1]
            as_searched = fingerprint(step, dict_order=True)
            if name in real and event != ("start", "empty"):
                step["disk"] = real[name]["disk"]
                step["fields"] = {} if event[0] == "start" else real[name]["fields"]
            if event[0] == "message":
                step["event"] = (*event[:2], sent.get(fingerprint(event[1:]), event[2]))
            elif event[0] == "request":
                step["event"] = event
            outcome = expected
            if fingerprint(step, dict_order=True) != as_searched:
                outcome = self.stepper_of(what).steps([step])[0]
                if _summary(outcome) != _summary(expected):
                    return False
            if "error" not in outcome:
                real[name] = outcome
                sent |= {fingerprint((name, e[2])): e[2] for e in outcome["effects"] if e[0] == SEND}
        return True

    def trace(self, actions: Iterable[Action], title: str = "") -> Trace:
        """The prefix and a schedule as an untimed trace; ValueError if a step is not possible."""
        return _Recorder(self).record([*self.prefix, *actions], title)

    def _loop_trace(self, actions: Iterable[Action], loop: Sequence[Action], title: str) -> tuple[Trace, int]:
        """A trace that ends with one round of a loop between two notes, and the index of the loop's first event."""
        recorder = _Recorder(self)
        return recorder.record([*self.prefix, *actions], title, loop), recorder.loop_start


def _reached(after: State | Callable[[], State]) -> State:
    """The state after one of `Cluster._choices`."""
    return after() if callable(after) else after


def _summary(outcome: Outcome) -> Plain:
    """An outcome without the order of its dicts and effects."""
    if "error" in outcome:
        return outcome["error"]
    return literal((outcome["fields"], outcome["disk"])), sorted(map(literal, outcome["effects"]))


def _may_call(client: Client, done: int) -> bool:
    """Is a client that has come so far at rest, with a call left to make?"""
    return not done % 2 and done // 2 < len(client.calls)


def _call(client: Client, done: int) -> tuple[str, Plain]:
    """The name of a client's next request, and what it asks for."""
    return f"{client.name}.{done // 2 + 1}", client.calls[done // 2]


def _spend(state: State, which: int) -> State:
    """The state with one less of a budget (a negative one is without end)."""
    locals_, flying, left, desks, answers = state
    if left[which] < 0:
        return state
    return locals_, flying, _less(left, which), desks, answers


@lru_cache(maxsize=1_024)
def _less(left: tuple[int, ...], which: int) -> tuple[int, ...]:
    return (*left[:which], left[which] - 1, *left[which + 1 :])


def _chosen(wanted: Action, possible: Sequence[Action]) -> Action | None:
    """The step that a step of a prefix stands for. An exact match comes before one that's merely equal."""
    exact = (action for action in possible if wanted and same(tuple(wanted), action[: len(wanted)]))
    first = next((action for action in possible if _means(wanted, action)), None)
    if first is None:
        exact = chain(exact, (action for action in possible if _spells_out(wanted, action)))
    return first if first is not None and is_builtin((tuple(wanted), first)) else next(exact, first)


def _spells_out(wanted: Action, action: Action) -> bool:
    """Whether a step of a prefix gives this step's message as text, such as "Vote(term=2)"."""
    if len(action) < 4 or tuple(wanted[:3]) != action[:3]:
        return False
    return tuple(wanted[3:]) == (readable(action[3]), *action[4:])


def _means(wanted: Action, action: Action) -> bool:
    """Does a step of a prefix, which may be shortened, stand for this one?"""
    if not wanted:
        return False
    if len(wanted) == 4 and wanted[:3] == action[:3] and is_called(action[3], wanted[3]):
        return True
    return tuple(wanted) == action[: len(wanted)]


def _check_names(nodes: Mapping[str, Factory], clients: Iterable[Client], groups: Iterable[Sequence[str]]) -> None:
    """ValueError in one line for clients of nodes that are not there, and for a symmetry that is none."""
    Scenario(clients=clients).check(nodes)
    for group in groups:
        if strange := set(group) - set(nodes):
            raise ValueError(
                error_text(
                    "symmetry {group}: unknown node {node}; choose from {known}",
                    group=group,
                    node=repr(min(strange)),
                    known=", ".join(nodes),
                )
            )
        if len({nodes[name] for name in group}) > 1:
            raise ValueError(
                error_text("symmetry {group}: interchangeable nodes must have the same class", group=group)
            )
        if some := next((c for c in clients if 0 < len(set(group) & set(c.to)) < len(set(group))), None):
            raise ValueError(
                error_text(
                    "symmetry {group}: client {client} must send to all of these nodes or to none",
                    group=group,
                    client=repr(some.name),
                )
            )


def _renamings(groups: Iterable[Sequence[str]]) -> list[dict[str, str]]:
    """Every way to let the names of each group change places, except the one that changes nothing."""
    found: list[dict[str, str]] = [{}]
    for group in groups:
        found = [{**one, **dict(zip(group, order, strict=True))} for one in found for order in permutations(group)]
    return [names for names in found if any(a != b for a, b in names.items())]


def rename(value: Plain, names: Mapping[str, str]) -> Plain:
    """A value with every text that is one of `names` replaced, keys of dicts and elements of sets too."""
    kind = type(value)
    if kind is str:
        return names.get(value, value)
    if kind in (tuple, list, set):
        return kind(rename(item, names) for item in value)
    if kind is dict:
        return {rename(k, names): rename(v, names) for k, v in value.items()}
    return value if kind in ATOMS else rebuilt(value, lambda item: rename(item, names))


class _Recorder:
    """Plays a schedule and writes down what a trace says of it."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.rows: list[Row] = []
        self.changes: dict[int, dict[str, Plain]] = {}
        self.timers: dict[int, dict[str, float | None]] = {}
        self.tracebacks: dict[int, str] = {}
        self.moves: list[tuple[int, int]] = []
        self.numbers = 0
        self.under_way: list[tuple[int, tuple[str, str, str]]] = []
        self.arrived: list[tuple[int, tuple[str, str, str]]] = []
        self.shown: dict[str, dict[str, Plain]] = {name: {} for name in cluster.names}
        self.waiting: set[str] = set()
        self.at = 0.0
        self.loop_start = -1

    def record(self, actions: Sequence[Action], title: str, loop: Sequence[Action] = ()) -> Trace:
        cluster = self.cluster
        state = cluster._first_state()
        down = {name: cluster._local_number(_Local(i, False, {}, {}, ())) for i, name in enumerate(cluster.names)}
        for node, name in enumerate(cluster.names):
            self._handler(down[name], cluster._input(node, "start", "disk"), ("start", name, "", -1, "first"))
        state = self._play(actions, state)
        if loop:
            first = loop[0]
            name = first[2] if first[0] in (DELIVER, AGAIN, LOSE) else first[1]
            self.rows.append((self.at, "note", name, "", -1, msg("loop starts")))
            self.loop_start = len(self.rows)
            self._play(loop, state)
            self.rows.append((self.at, "note", name, "", -1, msg("loop repeats")))
        return Trace(
            nodes=cluster.names,
            rows=tuple(self.rows),
            changes=self.changes,
            timers=self.timers,
            tracebacks=self.tracebacks,
            end_s=self.at,
            untimed=True,
            lasting=cluster.network == LASTING,
            title=title,
            clients=tuple(c.name for c in cluster.clients),
            _classes=cluster._classes(),
        )

    def _play(self, actions: Sequence[Action], state: State) -> State:
        for action in actions:
            self.at += 1
            found = self.cluster.find(state, action)
            if found is None:
                raise ValueError(f"step {self.at:.0f}: {action!r} isn't possible in this state")
            self._act(found[0], state)
            state = found[1]
        return state

    def _act(self, action: Action, state: State) -> None:
        cluster, kind, first = self.cluster, action[0], action[1]
        if kind in (DELIVER, AGAIN, LOSE):
            self._message(kind, action[1:], state)
        elif kind == FIRE:
            self._at_node(first, state, ("timer", action[2]), ("timer", first, "", -1, action[2]))
        elif kind == CRASH:
            self._crash(first, "fault")
        elif kind == RESTART:
            how = "again" if action[2] else "without its disk"
            event = ("start", "disk" if action[2] else "empty")
            self._at_node(first, state, event, ("start", first, "", -1, how))
        else:
            i = next(i for i, c in enumerate(cluster.clients) if c.name == first)
            request, call = _call(cluster.clients[i], state[3][i])
            row = ("request", action[2], first, -1, (request, call))
            self.waiting.add(request)
            self._at_node(action[2], state, ("request", request, call), row)

    def _message(self, kind: str, action: Action, state: State) -> None:
        source, target, content, *nth = action
        message = (source, target, fingerprint(content, self.cluster.dict_order))
        places = [i for i, (_n, m) in enumerate(self.under_way) if m == message]
        place = places[nth[0] - 1 if nth else 0] if places else None
        if kind != AGAIN and place is not None:
            number = self.under_way.pop(place)[0]
            if kind == DELIVER:
                self.arrived.append((number, message))
        else:
            original = next(n for n, m in (*self.under_way, *self.arrived) if m == message)
            number = self._number()
            self._row("duplicate", source, target, number, original)
        if kind == LOSE:
            # With a "lasting" network it may have arrived before, and now it will not do so again.
            self.arrived = [(n, m) for n, m in self.arrived if m != message]
            self._row("lose", target, source, number, "lost by chance")
            return
        self._at_node(target, state, ("message", source, content), ("deliver", target, source, number, None))

    def _at_node(self, name: str, state: State, event: tuple[Plain, ...], row: tuple[Any, ...]) -> None:
        node = self.cluster._position[name]
        self._handler(state[0][node], self.cluster._input(node, *event), row)

    def _handler(self, local: int, what: int, row: tuple[Any, ...]) -> None:
        outcome = self.cluster.move(local, what).outcome
        self.moves.append((local, what))
        self._row(*row)
        index, name = len(self.rows) - 1, row[1]
        if "error" in outcome:
            if row[-1] == "without its disk":
                self._show(index, name, {})
            self._row("error", name, detail=outcome["error"])
            self.tracebacks[len(self.rows) - 1] = outcome["traceback"]
            self._crash(name, "error")
            return
        fields = visible(outcome["fields"])
        self._show(index, name, {**fields, **{f"disk.{k}": v for k, v in outcome["disk"].items()}})
        for kind, *rest in outcome["effects"]:
            self._effect(index, name, kind, *rest)

    def _show(self, index: int, name: str, now: dict[str, Plain]) -> None:
        before, self.shown[name] = self.shown[name], now
        changed = {k: v for k, v in now.items() if k not in before or fingerprint(before[k]) != fingerprint(v)}
        changed |= {k: GONE for k in before if k not in now}
        if changed:
            self.changes[index] = changed

    def _effect(self, index: int, name: str, kind: str, first: Any, second: Any = None) -> None:
        if kind == SEND:
            number = self._number()
            self._row("send", name, first, number, second)
            message = (name, first, fingerprint(second, self.cluster.dict_order))
            if self.cluster.network != LASTING or all(m != message for _n, m in (*self.under_way, *self.arrived)):
                self.under_way.append((number, message))
        elif kind in (TIMER, CANCEL):
            self.timers.setdefault(index, {})[first] = self.at if kind == TIMER else None
        elif kind == NOTE:
            self._row("note", name, detail=first)
        elif first in self.waiting:
            self.waiting.discard(first)
            self._row(kind, name, first.rpartition(".")[0], detail=(first, second))
        else:
            self._row("note", name, detail=ignored_response(first))

    def _crash(self, name: str, why: str) -> None:
        self._row("crash", name, detail=why)
        self.shown[name] = {k: v for k, v in self.shown[name].items() if k.startswith("disk.")}

    def _row(self, kind: str, node: str, other: str = "", number: int = -1, detail: Plain = None) -> None:
        self.rows.append((self.at, kind, node, other, number, plain(detail)))

    def _number(self) -> int:
        self.numbers += 1
        return self.numbers - 1
