"""The CRDT laboratory: three replicas, updates, states on their way, and the lattice that they climb.

1. The scenario is a list of steps: an update at a replica, the sending of its state, what becomes of a message
   (delivered, dropped, duplicated), or an exchange of everybody with everybody. A message that is not delivered waits;
   delay and another order are nothing but a later step.
2. The same steps can be played by every type of `models/crdt.py`: `add` is +1 to a counter, an item to a set, a write
   to a register. What a type cannot do is left out, and said.
3. The lattice shows the states that were reached, ordered by `<=` of the type. Only the covering pairs are drawn (Hasse
   diagram): what is higher knows all that is lower. A true merge is the join, the lowest state above both.
4. Each merge is put to the test that a join passes: it is above both, and the same state once more changes nothing. If
   it does, the panel shows where further copies of that one message would lead.
5. Step i happens at i seconds of true time. Only the last-writer-wins register asks a clock; that of C may be wrong.
6. Which step is looked at is the browser's business alone; an update made in the past replaces the future.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.models.crdt import TYPES
from faultlab.widgets.kit.panel import choice, number, outcome, preset, question, slider
from faultlab.widgets.kit.steps import Step, StepsPanel, _captions

NAMES = ("A", "B", "C")
STEPS_MAX, WAITING_MAX, BY_MAX, ITEM_MAX, SKEW_MAX_S, AGAIN = 30, 6, 100, 6, 10, 3
AXIS_MIN = 8  # steps: a short story is not drawn anew with each step
COUNTERS = ("GCounter", "PNCounter", "SummedCounter")
REGISTERS = ("LWWRegister", "MVRegister")
TITLES = {
    "GCounter": "G-Counter",
    "PNCounter": "PN-Counter",
    "SummedCounter": N_("Summing counter"),
    "GSet": "G-Set",
    "TwoPhaseSet": "2P-Set",
    "ORSetNaive": N_("OR-Set (original)"),
    "ORSet": N_("OR-Set (optimized)"),
    "LWWRegister": N_("LWW register"),
    "MVRegister": N_("Multi-value register"),
}
# How a type merges: what one has to know to foresee what becomes of the steps.
RULES = {
    "GCounter": N_("A G-Counter keeps one count per replica and merges by taking the maximum per replica."),
    "PNCounter": N_("A PN-Counter pairs two G-Counters, one for increments and one for decrements."),
    "SummedCounter": N_("This counter stores one number and merges by adding the number it receives."),
    "GSet": N_("A G-Set only supports additions and merges by taking the union."),
    "TwoPhaseSet": N_("A 2P-Set keeps a set of additions and a set of removals, and merges each by union."),
    "ORSetNaive": N_("This OR-Set gives each addition a unique dot and keeps a tombstone for each removed dot."),
    "ORSet": N_("This OR-Set gives each addition a unique dot and tracks seen dots in a version vector."),
    "LWWRegister": N_("An LWW register merges by keeping the value with the higher timestamp."),
    "MVRegister": N_("A multi-value register keeps concurrent values as siblings until a write replaces them."),
}
# What each kind of step needs beside its name.
ADD, REMOVE, SEND, DELIVER, DROP, DUPLICATE, SYNC = "add", "remove", "send", "deliver", "drop", "duplicate", "sync"
NEEDS = {
    ADD: ("at",), REMOVE: ("at",), SEND: ("from", "to"), DELIVER: ("message",), DROP: ("message",),
    DUPLICATE: ("message",), SYNC: (),
}  # fmt: skip
# The ids of what may be added or removed by a button of the picture: an amount and an item each.
BUTTONS = {"counter": [(ADD, 1), (ADD, 5), (REMOVE, 1)], "set": [(ADD, "x"), (ADD, "y"), (REMOVE, "x"), (REMOVE, "y")],
           "register": [(ADD, "x"), (ADD, "y"), (ADD, "z")]}  # fmt: skip
State = Any


def family(kind: str) -> str:
    return "counter" if kind in COUNTERS else "register" if kind in REGISTERS else "set"


# -------- steps, as a chapter writes them


def add(at: str, what: str = "x", by: int = 1) -> Step:
    """An update: `by` more on a counter, the item `what` into a set, `what` written to a register."""
    return {"do": ADD, "at": at, "what": what, "by": by}


def remove(at: str, what: str = "x", by: int = 1) -> Step:
    return {"do": REMOVE, "at": at, "what": what, "by": by}


def send(source: str, to: str) -> Step:
    """The sender's state as it is now. Messages are numbered from 1 on, copies too."""
    return {"do": SEND, "from": source, "to": to}


def deliver(message: int) -> Step:
    return {"do": DELIVER, "message": message}


def drop(message: int) -> Step:
    return {"do": DROP, "message": message}


def duplicate(message: int) -> Step:
    return {"do": DUPLICATE, "message": message}


def sync() -> Step:
    """Everybody sends the state that he has now to everybody else, and all of it arrives."""
    return {"do": SYNC}


def checked(step: Mapping[str, Any]) -> Step:
    """The step with its defaults. ValueError in one line if it cannot be read."""
    do = step.get("do") if isinstance(step.get("do"), str) else ""
    names = [step.get(key) for key in ("at", "from", "to") if key in NEEDS.get(do, ())]
    message, by, what = step.get("message"), step.get("by", 1), step.get("what", "x")
    good = do in NEEDS and all(name in NAMES for name in names) and (do != SEND or step["from"] != step["to"])
    good = good and ("message" not in NEEDS[do] or (type(message) is int and message > 0))
    good = good and type(by) is int and 0 < by <= BY_MAX and isinstance(what, str) and 0 < len(what) <= ITEM_MAX
    if not good:
        raise ValueError(_("Invalid step: {step}. Use this format: {example}.", example=add("A"), step=dict(step)))
    return {**step, "by": by, "what": what}


# -------- what a type does with a step


CANNOT = object()


def updated(kind: str, state: State, step: Step, time_s: float) -> State:
    """The state after the update; CANNOT if this type has no such update."""
    at, by, what, more = step["at"], step["by"], step["what"], step["do"] == ADD
    if kind in COUNTERS:
        return CANNOT if kind == "GCounter" and not more else state.add(at, by if more else -by)
    if kind in REGISTERS and not more:
        return CANNOT
    if kind == "LWWRegister":
        return state.write(at, what, time_s)
    if kind == "MVRegister":
        return state.write(at, what)
    if not more:
        return CANNOT if kind == "GSet" else state.remove(what)
    return state.add(at, what) if kind in ("ORSet", "ORSetNaive") else state.add(what)


def below(one: State, other: State) -> bool:
    """`one <= other`, for a class without an order by what its merge says."""
    if type(one).__le__ is not object.__le__:
        return bool(one <= other)
    return one.merge(other) == other


def value_text(kind: str, state: State) -> str:
    value = state.value
    if kind in COUNTERS:
        return str(value)
    if kind == "LWWRegister":
        return "–" if value is None else str(value)
    if kind == "MVRegister":
        return " | ".join(str(one) for one in value) or "–"
    return "{" + ", ".join(sorted(str(item) for item in value)) + "}" if value else "∅"


def _vector(counts: Mapping[str, int]) -> str:
    return " ".join(f"{name}{count}" for name, count in counts.items()) or "0"


def _tags(pairs: Iterable[tuple[tuple[str, int], Any]]) -> str:
    return " ".join(f"{item}·{name}{count}" for (name, count), item in sorted(pairs, key=str)) or "–"


def _items(items: Iterable[Any]) -> str:
    return "{" + ", ".join(sorted(map(str, items))) + "}"


DETAILS: Mapping[str, Callable[[Any], str]] = {
    "GCounter": lambda s: _vector(s.counts),
    "PNCounter": lambda s: f"+ ({_vector(s.added.counts)}), − ({_vector(s.taken.counts)})",
    "SummedCounter": lambda s: str(s.count),
    "GSet": lambda s: _items(s.items),
    "TwoPhaseSet": lambda s: f"+ {_items(s.added.items)}, − {_items(s.removed.items)}",
    "LWWRegister": lambda s: f"{s.stamp[1]}, {s.stamp[0]:g} s" if s.stamp[1] else "–",
    "MVRegister": lambda s: f"{_tags(s.siblings)}; {_vector(s.seen)}",
    "ORSetNaive": lambda s: f"+ {_tags(s.added)}, † {_tags(s.removed)}",
    "ORSet": lambda s: f"{_tags(s.dots)}; {_vector(s.seen)}",
}
# What the parts of a detail hold.
_PARTS = {
    **dict.fromkeys(["TwoPhaseSet", "ORSetNaive"], (N_("Additions"), N_("Tombstones"))),
    **dict.fromkeys(["MVRegister", "ORSet"], (N_("Values"), N_("Updates seen"))),
    "LWWRegister": (N_("Timestamp"),),
}


def detail_text(kind: str, state: State) -> str:
    """What the state carries; of a learner's class what it says of itself."""
    return DETAILS[kind](state) if type(state) is TYPES[kind] else " ".join(repr(state).split())[:80]


# -------- one run


@dataclass
class Message:
    number: int
    source: str
    to: str
    state: int
    sent: int
    copy_of: int | None
    end: int | None = None
    fate: str | None = None


@dataclass
class Run:
    """The steps played by one type: every distinct state once, in the order in which they were reached."""

    kind: str
    cls: type
    skew_s: float
    states: list[State] = field(default_factory=list)
    origin: list[dict[str, Any]] = field(default_factory=list)
    at: dict[str, int] = field(default_factory=dict)
    messages: list[Message] = field(default_factory=list)
    frames: list[dict[str, Any]] = field(default_factory=list)
    done: list[dict[str, Any]] = field(default_factory=list)
    total: int = 0

    def play(self, steps: Sequence[Step]) -> Run:
        self.at = dict.fromkeys(NAMES, self.known(self.cls(), "start"))
        self._frame()
        for step in steps:
            merges: list[dict[str, Any]] = []
            note = self._do(step, merges)
            self.done.append({**step, "note": note, "merges": merges, "idle": False})
            self._frame()
            if step["do"] in (ADD, REMOVE):
                self.done[-1]["idle"] = self.frames[-1]["at"] == self.frames[-2]["at"]
        return self

    def known(self, state: State, how: str) -> int:
        """The number of this state. Compared one by one: a learner's class need not be hashable."""
        if state in self.states:
            return self.states.index(state)
        self.states.append(state)
        self.origin.append({"how": how, "step": len(self.done) + (how != "start")})
        return len(self.states) - 1

    def _frame(self) -> None:
        where = [self.at[name] for name in NAMES]
        values = [value_text(self.kind, self.states[i]) for i in where]
        sizes = [getattr(self.states[i], "size", 0) for i in where]
        waiting = [m.number for m in self.messages if m.fate is None]
        found = {"at": where, "states": len(set(where)), "values": len(set(values)), "size": sum(sizes)}
        self.frames.append({**found, "waiting": waiting})

    def _do(self, step: Step, merges: list[dict[str, Any]]) -> str | None:
        """Play a step; None, or why it was left out."""
        do = step["do"]
        if do in (ADD, REMOVE):
            return self._update(step)
        if do == SYNC:
            before = [self.at[name] for name in NAMES]
            for to in NAMES:
                merges += [self._merge(before[i], to) for i, name in enumerate(NAMES) if name != to]
            return None
        if do == SEND:
            return self._post(step["from"], step["to"], self.at[step["from"]], None)
        message = next((m for m in self.messages if m.number == step["message"] and m.fate is None), None)
        if message is None:
            return _("Message {n} isn't in flight.", n=step["message"])
        if do == DUPLICATE:
            return self._post(message.source, message.to, message.state, message.number)
        message.end, message.fate = len(self.done) + 1, do
        if do == DELIVER:
            merges.append(self._merge(message.state, message.to))
        return None

    def _update(self, step: Step) -> str | None:
        at = step["at"]
        old = self.states[self.at[at]]
        time_s = len(self.done) + 1 + (self.skew_s if at == NAMES[-1] else 0)
        new = updated(self.kind, old, step, time_s)
        if new is CANNOT:
            return _("This data type doesn't support that operation.")
        if new is None:
            raise ValueError(_("The update method returned None. Return a new state and leave the old one unchanged."))
        self.total += step["by"] if step["do"] == ADD else -step["by"]
        self.at[at] = self.known(new, "update")
        return None

    def _post(self, source: str, to: str, state: int, copy_of: int | None) -> str | None:
        if sum(m.fate is None for m in self.messages) >= WAITING_MAX:
            return ngettext(
                "Only {n} message can be in flight. Deliver or drop it first.",
                "Only {n} messages can be in flight. Deliver or drop one first.",
                WAITING_MAX,
            )
        self.messages.append(Message(len(self.messages) + 1, source, to, state, len(self.done) + 1, copy_of))
        return None

    def _merge(self, sent: int, to: str) -> dict[str, Any]:
        """Merge a state into a replica, and see whether the same state once more would change anything (rule 4)."""
        before = self.at[to]
        now = self.states[before].merge(self.states[sent])
        after = self.at[to] = self.known(now, "merge")
        again = []
        for _copy in range(AGAIN):
            more = now.merge(self.states[sent])
            if more == now:
                break
            now = more
            again.append(value_text(self.kind, now))
        above = all(below(self.states[i], self.states[after]) for i in (before, sent))
        return {"to": to, "before": before, "sent": sent, "after": after, "again": again, "above": above}

    @property
    def values(self) -> list[str]:
        return [value_text(self.kind, self.states[self.at[name]]) for name in NAMES]

    @property
    def merges(self) -> list[dict[str, Any]]:
        return [merge for step in self.done for merge in step["merges"]]


def no_join(merge: Mapping[str, Any]) -> bool:
    return bool(merge["again"]) or not merge["above"]


# -------- the lattice


def lattice(states: Sequence[State]) -> tuple[list[int], list[tuple[int, int]]]:
    """Hasse diagram: the level of each state (the longest chain below it), and the pairs (lower, upper) that cover."""
    n = len(states)
    under = [[i for i in range(n) if i != j and below(states[i], states[j])] for j in range(n)]
    # Antisymmetric, unless the learner's merge is wrong: then two states are above each other, and neither is.
    strictly = [{i for i in under[j] if j not in under[i]} for j in range(n)]
    levels = [0] * n
    for j in sorted(range(n), key=lambda j: len(strictly[j])):
        levels[j] = 1 + max((levels[i] for i in strictly[j]), default=-1)
    covers = [(i, j) for j in range(n) for i in sorted(strictly[j]) if not any(i in strictly[k] for k in strictly[j])]
    return levels, covers


def places(levels: Sequence[int], covers: Iterable[tuple[int, int]]) -> list[float]:
    """Where each state stands on its level, 0 to 1: below what it covers, so that few lines cross."""
    pairs = list(covers)
    lower = [[i for i, upper in pairs if upper == j] for j in range(len(levels))]
    x = [0.5] * len(levels)
    for level in range(max(levels) + 1):
        row = [j for j in range(len(levels)) if levels[j] == level]
        row.sort(key=lambda j: sum(x[i] for i in lower[j]) / max(1, len(lower[j])))
        for place, j in enumerate(row):
            x[j] = (place + 0.5) / len(row)
    return x


def lattice_of(run: Run) -> dict[str, Any]:
    levels, covers = lattice(run.states)
    x = places(levels, covers)
    nodes = [
        {
            "value": value_text(run.kind, state),
            "detail": detail_text(run.kind, state),
            "level": levels[i],
            "x": round(x[i], 4),
            **run.origin[i],
        }
        for i, state in enumerate(run.states)
    ]
    return {"nodes": nodes, "covers": covers, "levels": max(levels) + 1}


# -------- scenarios


def repeated() -> list[Step]:
    return [add("A", by=3), add("B", by=5), send("A", "B"), duplicate(1), deliver(1), deliver(2)]


def add_wins() -> list[Step]:
    heard = [add("A"), send("A", "B"), deliver(1)]
    both = [remove("A"), add("B"), send("A", "B"), send("B", "A"), deliver(2), deliver(3)]
    return [*heard, *both, send("B", "C"), deliver(4)]


def never_again() -> list[Step]:
    return [add("A"), remove("A"), send("A", "B"), deliver(1), add("B"), sync()]


def skewed() -> list[Step]:
    return [add("C", "x"), send("C", "A"), deliver(1), add("A", "y"), sync()]


def tombstones() -> list[Step]:
    return [step for _round in range(4) for step in (add("A"), remove("A"), send("A", "B"))] + [
        deliver(4), drop(1), deliver(3), deliver(2), sync(),
    ]  # fmt: skip


def siblings() -> list[Step]:
    both = [add("A", "x"), add("B", "y"), send("A", "B"), send("B", "A"), deliver(1), deliver(2)]
    return [*both, add("A", "z"), send("A", "B"), send("A", "C"), deliver(3), deliver(4)]


# -------- the panel


class CrdtPanel(StepsPanel):
    """Three replicas of one CRDT; see the module's docstring."""

    topic = "crdt"
    steps_max = STEPS_MAX

    def __init__(self, state: type | None = None, kind: str = "PNCounter", **params: Any) -> None:
        self.learner, self.learner_kind = state, kind
        super().__init__(kind=kind, **params)

    def first_steps(self) -> list[Step]:
        return repeated()

    def step(self, given: Mapping[str, Any]) -> Step:
        return checked(given)

    def describe(self) -> dict[str, Any]:
        kinds = [(kind, _(title)) for kind, title in TITLES.items()]
        return {
            "title": _("Merging state across replicas"),
            "chance": False,
            "question": self._do_they_agree(_("What do the three replicas show after these steps?")),
            "controls": [
                choice("kind", _("Data type"), "PNCounter", kinds),
                slider("skew", _("C's clock skew (LWW)"), 0, -SKEW_MAX_S, SKEW_MAX_S, 1, _("s")),
            ],
            "reading": _("Each replica merges the messages that reach it into its own state."),
            "views": {"lattice": _("Lattice"), "cost": _("Metadata size")},
            "presets": self._presets(),
            "words": self._words(),
        }

    @staticmethod
    def _do_they_agree(text: str) -> dict[str, Any]:
        options = [("same", _("The same value")), ("differ", _("Different values"))]
        return question(text, options, name="agree")

    def _presets(self) -> list[dict[str, Any]]:
        total = [("8", "8"), ("11", "11"), ("other", _("Another number"))]
        twice = _("A sends its 3 likes to B, which has 5, and the message arrives twice. What does B show?")
        what_b = question(twice, total, name="b")
        inside = [("yes", _("Yes")), ("no", _("No")), ("differ", _("Only on some replicas"))]
        readded = _("A removes x from an OR-Set while B concurrently adds it again. Is x in the set after they sync?")
        is_in = question(readded, inside, name="x")
        fast = _("C's clock is 8 s fast. C writes x, and A receives it and then writes y. Which value wins?")
        which = question(fast, [("x", "x"), ("y", "y"), ("other", _("Something else"))], name="a")
        added_back = _("A adds and removes x. B learns of both and adds x again. Is x in the set after they sync?")
        overwritten = _("A and B concurrently write x and y. A sees both and sends out z. What do the replicas show?")
        sizes = [
            ("naive", _("With tombstones")),
            ("lean", _("With a version vector")),
            ("equal", _("Both store the same amount")),
        ]
        larger = _("A adds and removes x four times, then everyone syncs. Which kind of OR-Set stores more metadata?")
        return [
            preset("repeated", _("Duplicate delivery"),
                   _("A PN-Counter takes the maximum for each replica, so A's likes count only once."),
                   what_b),
            preset("summed", _("Merging by addition"),
                   _("A safe merge takes the maximum per replica, so a duplicate changes nothing."),
                   what_b, kind="SummedCounter"),
            preset("add_wins", _("Concurrent add and remove"),
                   _("A removes only the addition it has seen, so B's new one survives."),
                   is_in, kind="ORSetNaive", steps=add_wins()),
            preset("never_again", _("Item added back"),
                   _("Removal from a 2P-Set is permanent, so B's addition has no effect."),
                   question(added_back, inside, name="x"), kind="TwoPhaseSet", steps=never_again()),
            preset("skew", _("Fast clock"),
                   _("A wrote y later, but C's fast clock gave x the higher timestamp."),
                   which, kind="LWWRegister", skew=8, steps=skewed()),
            preset("siblings", _("Concurrent writes"),
                   _("The register keeps x and y as siblings until A, having seen both, replaces them with z."),
                   self._do_they_agree(overwritten), kind="MVRegister", steps=siblings()),
            preset("tombstones", _("Repeated removals"),
                   _("Tombstones grow with every removal, and a version vector doesn't."),
                   question(larger, sizes, name="size"), kind="ORSetNaive", steps=tombstones()),
        ]  # fmt: skip

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "step": _("Step {n} of {all}"),
            "next": _("Next step"),
            "at": _("Replica {name}"),
            "send_to": _("Send to {to}"),
            "send": _("Send {from}'s state to {to}"),
            "waiting": _("Messages in flight"),
            "none": _("No messages"),
            "deliver": _("Deliver message"),
            "drop": _("Drop message"),
            "duplicate": _("Duplicate message"),
            "deliver_message": _("Deliver message {n}"),
            "drop_message": _("Drop message {n}"),
            "duplicate_message": _("Duplicate message {n}"),
            "sync": _("Sync all"),
            "copy": _("Second copy"),
            "origin": _("From {name}"),
            "local": _("Its own"),
            "again": _("Counted again"),
            "safe": _("Safe merge"),
            "different": _("Divergence"),
            "states": _("States"),
            "values": _("Values"),
            "size": _("Metadata size"),
            "own": _("All replicas"),
            "naive": _("Original"),
            "lean": _("Optimized"),
            "lattice": _("Each state includes those linked below it. The ⊔ sign marks the result of a merge."),
            "node": _("State {n}. Value: {value}. Stored data: {detail}"),
            "no_join": _("✗ This merge isn't idempotent: a duplicate message changes the state again."),
            "not_above": _("✗ This merge loses updates: the result doesn't include both states."),
            "is_join": _("✓ Repeating the last merge wouldn't change the state."),
            "no_merge": _("No merges yet."),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        kind, steps = params["kind"], params["steps"]
        own = self.learner is not None and kind == self.learner_kind
        run = Run(kind, self.learner if own else TYPES[kind], params["skew"]).play(steps)
        sizes = sizes_of(run, steps, params["skew"])
        after = Run(kind, run.cls, params["skew"]).play([*steps, sync()])
        # The story of the duplicate opens with both messages in flight.
        opening = len(steps) - 2 if kind in COUNTERS and not own and steps == list(map(checked, repeated())) else 0
        return {
            "names": list(NAMES),
            "rule": run.cls.__name__ if own else _(RULES[kind]),
            "buttons": buttons(kind),
            "time_end_s": max(AXIS_MIN, len(steps) + 1),
            "steps": [{**step, "label": label_of(kind, step)} for step in run.done],
            "frames": run.frames,
            "messages": [vars(message) for message in run.messages],
            "likes": _likes(run) if kind in COUNTERS and not own else None,
            "parts": [_(name) for name in _PARTS.get("" if own else kind, [N_("Stored data")])],
            "lattice": lattice_of(run),
            "sizes": sizes,
            "opening": opening,
            "reading": _(RULES[kind]) if opening else None,
            "guide": [one | {"since": opening, "skip_ms": 0} for one in _steps(run) if one["at"] > opening],
            "answers": answers(run, sizes),
            "numbers": numbers(run, after, sizes),
            "summary": summary(run),
            "log": [in_words(kind, step) for step in run.done],
            "notice": notice(run),
        }


def _likes(run: Run) -> list[list[dict[str, int]]]:
    """After each step, how many likes from each origin have reached each replica, counting every like once."""
    exact = Run("PNCounter", TYPES["PNCounter"], 0).play(run.done)
    subtracts = run.kind != "GCounter"
    likes = [{name: s.added.counts[name] - subtracts * s.taken.counts[name] for name in NAMES} for s in exact.states]
    return [[likes[i] for i in frame["at"]] for frame in exact.frames]


def _steps(run: Run) -> list[Step]:
    """Playback pauses when a message is sent or merged."""
    texts = [in_words(run.kind, step) for step in run.done]
    pauses = [message.sent for message in run.messages]
    for i, step in enumerate(run.done):
        if step["do"] == DELIVER and step["merges"]:
            merge = step["merges"][0]
            values = {name: value_text(run.kind, run.states[merge[name]]) for name in ("before", "sent", "after")}
            texts[i] = _("{to} has {before}, merges in {sent}, and gets {after}.", to=merge["to"], **values)
            if run.messages[step["message"] - 1].copy_of:
                texts[i] = _("The duplicate arrives.") + " " + texts[i]
            pauses.append(i + 1)
    return _captions(texts, pauses)


def sizes_of(run: Run, steps: Sequence[Step], skew_s: float) -> dict[str, list[int]]:
    """The metadata after each step: of both OR-Sets if it is one of them, else of the type alone."""
    runs = {"own": run}
    both = {"naive": "ORSetNaive", "lean": "ORSet"}
    if run.kind in both.values():
        runs = {name: run if k == run.kind else Run(k, TYPES[k], skew_s).play(steps) for name, k in both.items()}
    return {name: [frame["size"] for frame in one.frames] for name, one in runs.items()}


def buttons(kind: str) -> list[dict[str, Any]]:
    """The updates that a replica offers; what the type cannot do is not offered."""
    found = []
    for do, what in BUTTONS[family(kind)]:
        if do == REMOVE and kind in ("GCounter", "GSet"):
            continue
        step = {"do": do, "by": what, "what": "x"} if isinstance(what, int) else {"do": do, "what": what, "by": 1}
        found.append({**step, "label": label_of(kind, step)})
    return found


def label_of(kind: str, step: Mapping[str, Any]) -> str:
    """An update as the lane writes it: +3, + x, := x."""
    if step["do"] not in (ADD, REMOVE):
        return ""
    sign = "+" if step["do"] == ADD else "−"
    if kind in COUNTERS:
        return f"{sign}{step['by']}"
    return f":= {step['what']}" if kind in REGISTERS and step["do"] == ADD else f"{sign} {step['what']}"


def _values_text(run: Run) -> str:
    return ", ".join(f"{name}\u00a0=\u00a0{value}" for name, value in zip(NAMES, run.values, strict=True))


def answers(run: Run, sizes: Mapping[str, Sequence[int]]) -> dict[str, Any]:
    values = run.values
    shown = _("The final values are {values}.", values=_values_text(run))
    if any(merge["again"] for merge in run.merges):
        duplicates = _("This merge can't recognize a message it has already seen, so it applies it again.")
    else:
        duplicates = _("The merge is idempotent, so a duplicate message has no effect.")
    held = [run.states[i].value for i in run.at.values()]
    inside = {"x" in value if isinstance(value, (frozenset, set, tuple)) else value == "x" for value in held}
    found = {
        "agree": outcome("same" if len(set(values)) == 1 else "differ", shown),
        "b": outcome(values[1] if values[1] in ("8", "11") else "other", duplicates if run.merges else shown),
        "a": outcome(values[0] if set(values) == {values[0]} and values[0] in ("x", "y") else "other", shown),
        "x": outcome("differ" if len(inside) > 1 else "yes" if inside == {True} else "no", shown),
    }
    if len(sizes) > 1:
        naive, lean = sizes["naive"][-1], sizes["lean"][-1]
        larger = "equal" if naive == lean else "naive" if naive > lean else "lean"
        because = _("Entries stored: {naive} with tombstones, {lean} with a version vector.", naive=naive, lean=lean)
        return {**found, "size": outcome(larger, because)}
    return {**found, "size": outcome("equal", _("This comparison only applies to OR-Sets."))}


def numbers(run: Run, after: Run, sizes: Mapping[str, Sequence[int]]) -> list[dict[str, Any]]:
    last, moved = run.frames[-1], [m for m in run.merges if m["after"] != m["before"]]
    rows = [
        number(_("Distinct states"), last["states"]),
        number(_("Distinct values"), last["values"]),
        number(_("Total merges"), len(run.merges)),
        number(_("Merges with no effect"), len(run.merges) - len(moved)),
        number(_("Merges that break the CRDT rules"), sum(no_join(m) for m in run.merges)),
        number(_("Values after a full sync (A / B / C)"), " / ".join(after.values)),
    ]
    if run.kind in COUNTERS:
        rows.append(number(_("Sum of all updates"), run.total))
    labels = {
        "own": _("Metadata entries"),
        "naive": _("Metadata entries with tombstones"),
        "lean": _("Metadata entries with a version vector"),
    }
    return rows + [number(labels[name], listed[-1]) for name, listed in sizes.items()]


def summary(run: Run) -> str:
    last = run.frames[-1]
    shown = ngettext(
        "After {n} step, the replicas show {values}.",
        "After {n} steps, the replicas show {values}.",
        len(run.done),
        values=_values_text(run),
    )
    counts = {"states": last["states"], "waiting": len(last["waiting"])}
    return f"{shown} " + _("Distinct states: {states}. Messages in flight: {waiting}.", **counts)


SENTENCES = {
    ADD: N_("{at} applies the update {what}."),
    REMOVE: N_("{at} applies the update {what}."),
    SEND: N_("{source} sends its state to {to}."),
    DELIVER: N_("Message {which} is delivered and merged."),
    DROP: N_("Message {which} is dropped."),
    DUPLICATE: N_("The network duplicates message {which}."),
    SYNC: N_("All the replicas exchange their states."),
}


def in_words(kind: str, step: Mapping[str, Any]) -> str:
    values = {"at": step.get("at"), "what": label_of(kind, step), "source": step.get("from")}
    sentence = SENTENCES[step["do"]]
    text = _(sentence, **values, to=step.get("to"), which=step.get("message"))
    if step["note"]:
        return " ".join([text, _("This step was skipped."), step["note"]])
    if any(no_join(merge) for merge in step["merges"]):
        return f"{text} " + _("This merge breaks the CRDT rules.")
    still = step["merges"] and all(merge["before"] == merge["after"] for merge in step["merges"])
    return f"{text} " + _("This step has no effect.") if step["idle"] or still else text


def notice(run: Run, given: Sequence[Any] = ()) -> str | None:
    if len(given) > STEPS_MAX:
        return ngettext(
            "The limit is {n} step, so the rest were skipped.",
            "The limit is {n} steps, so the rest were skipped.",
            STEPS_MAX,
        )
    skipped: dict[str, list[str]] = {}
    for i, step in enumerate(run.done, 1):
        if step["note"]:
            skipped.setdefault(step["note"], []).append(str(i))
    lines = [_("Skipped steps: {listed}.", listed=", ".join(steps)) + f" {why}" for why, steps in skipped.items()]
    return " ".join(lines) or None


def crdt_panel(
    kind: str = "PNCounter", state: type | None = None, *, steps: Iterable[Step] | None = None, **params: Any
) -> CrdtPanel:
    """The CRDT laboratory with a type of `models.crdt.TYPES`.

    `state` is a class to be seen in the place of the model's `kind`: made without arguments, with the same updates, a
    `merge`, a `value`, and equality; an order and a `size` are used if it has them. `steps` is a list of `add("A")`,
    `send("A", "B")`, `deliver(1)`, ... of this module. `skew` is the seconds that C's clock is ahead. `reveal=True`
    shows the outcome without asking for a prediction. ValueError for a value that the panel does not offer.
    """
    if steps is not None:
        params["steps"] = [checked(step) for step in steps]
    return CrdtPanel(state, kind, **params)
