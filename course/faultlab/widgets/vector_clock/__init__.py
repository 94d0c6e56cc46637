"""The panel of logical clocks: processes and messages are drawn by hand, and both clocks stand at each event.

1. A picture is a list of events: a process, a place from left to right, and for an arrival the event that sent it. A
   message goes to the right, so every picture that can be drawn can have happened. A place is not a time: to move an
   event without passing another one changes no clock.
2. The clocks are those of `models.clocks.stamps`. An event that sends may be received more than once (one message to
   several), and an arrival sends nothing: the next step of its process does.
3. Two events are chosen, X and Y. Whether X happened before Y the vectors decide; the chain of steps and messages that
   joins the two is looked for in the picture, and for concurrent events the entries are named that are greater on
   either side.
4. Labels may be given with the events, and may be wrong: the picture of a textbook, to be corrected.
5. The learner's class, of the contract of exercise 3.6, labels the same events. Where it differs from the model, or
   stops, the picture says so.

Left out: clocks that start at other values, events that nobody has seen, and lost messages, which are no arrivals.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from faultlab.i18n import N_, _
from faultlab.models import clocks as model
from faultlab.models.clocks import AFTER, BEFORE, CONCURRENT, LOCAL, RECEIVE, SEND, Event, Stamp, VectorClock
from faultlab.widgets.kit import _guide
from faultlab.widgets.kit.panel import (
    LearnerTimeout,
    Panel,
    choice,
    explain,
    hidden_list,
    number,
    outcome,
    preset,
    question,
    slider,
)

NAMES = "ABCDE"
PROCESSES_MIN, PLACES = 2, 9
EVENT_EXAMPLE = '{"p": "B", "at": 2, "from": {"p": "A", "at": 1}}'
VECTOR, LAMPORT, BOTH, NEITHER = "vector", "lamport", "both", "neither"
MODEL, MINE = "model", "mine"
SAYS = {BEFORE: N_("before"), AFTER: N_("after"), CONCURRENT: N_("concurrent"), model.EQUAL: N_("equal vectors")}
# The figure of a textbook, as it stands there: its events, its messages, and its labels, of which some are wrong.
FIGURE_EVENTS: list[dict[str, Any]] = [
    {"p": "A", "at": 0, "row": [1, 0, 0]},
    {"p": "B", "at": 0, "row": [0, 1, 0]},
    {"p": "C", "at": 0, "row": [0, 0, 1]},
    {"p": "A", "at": 2, "row": [2, 0, 0]},
    {"p": "C", "at": 2, "row": [0, 0, 2]},
    {"p": "B", "at": 3, "row": [1, 2, 0], "from": {"p": "A", "at": 2}},
    {"p": "B", "at": 5, "row": [1, 3, 0]},
    {"p": "A", "at": 6, "row": [3, 1, 0], "from": {"p": "B", "at": 5}},
    {"p": "C", "at": 6, "row": [1, 3, 3], "from": {"p": "B", "at": 5}},
    {"p": "C", "at": 7, "row": [1, 4, 4]},
    {"p": "A", "at": 8, "row": [4, 1, 0]},
    {"p": "B", "at": 8, "row": [1, 4, 2], "from": {"p": "C", "at": 7}},
]


class Place(NamedTuple):
    """Where an event stands: its process, and its place from left to right."""

    p: str
    at: int

    @classmethod
    def of(cls, item: Any) -> Place | None:
        """The place that a JSON object names, None if it names none."""
        readable = isinstance(item, Mapping) and isinstance(item.get("p"), str) and type(item.get("at")) is int
        good = readable and item["p"] in NAMES and len(item["p"]) == 1 and 0 <= item["at"] < PLACES
        return cls(item["p"], item["at"]) if good else None

    def plain(self) -> dict[str, Any]:
        return {"p": self.p, "at": self.at}


# ---------------------------------------------------------------- the picture


class Picture:
    """The events that are drawn, with the clocks of the model. ValueError in one line for a picture that cannot be.

    `places` in an order in which the events may have happened; `source` says for an arrival which event sent it.
    """

    def __init__(self, listed: Sequence[Mapping[str, Any]], count: int) -> None:
        self.names = NAMES[:count]
        self.given: dict[Place, tuple[int, ...]] = {}
        self.source: dict[Place, Place] = {}
        kept = [item for item in listed if self._read(item).p in self.names]
        self.places = sorted((self._read(item) for item in kept), key=lambda place: (place.at, place.p))
        if len(set(self.places)) != len(self.places):
            raise ValueError(_("Two events have the same position. Move or remove one of them."))
        if len(self.places) < 2:
            raise ValueError(
                _("The diagram needs at least two events. Add an event or increase the number of processes.")
            )
        for item in kept:
            self._take(item)
        if both := sorted(set(self.source) & set(self.source.values())):
            text = N_("The event at position {n} on {process} both receives and sends a message. Split it in two.")
            raise ValueError(_(text, process=both[0].p, n=both[0].at + 1))
        self.events = [self._event(place) for place in self.places]
        self.stamps = dict(zip(self.places, model.stamps(self.events), strict=True))
        self.columns = {name: [place for place in self.places if place.p == name] for name in self.names}

    def _read(self, item: Mapping[str, Any]) -> Place:
        place = Place.of(item)
        if place is None:
            raise ValueError(_("Invalid event: {item}. Use this format: {example}.", example=EVENT_EXAMPLE, item=item))
        return place

    def _take(self, item: Mapping[str, Any]) -> None:
        """The message that arrives at an event, and the label that is given with it."""
        place, row = self._read(item), item.get("row")
        if row is not None:
            if not isinstance(row, list) or not all(type(n) is int and 0 <= n < 100 for n in row):
                raise ValueError(_("Invalid vector: {row}. Use a list of integers from 0 to 99.", row=row))
            self.given[place] = tuple([*row, *[0] * len(self.names)][: len(self.names)])
        if "from" not in item or item["from"] is None:
            return
        sender = Place.of(item["from"])
        if sender is None or sender.at >= place.at or sender.p == place.p:
            raise ValueError(
                _(
                    "Invalid message: {item}. The sender must be an event on another process, further to the left.",
                    item=item,
                )
            )
        # The sender may belong to a process that is not shown any more.
        if sender in self.places:
            self.source[place] = sender

    def _event(self, place: Place) -> Event:
        sender = self.source.get(place, place)
        if sender not in self.source.values():
            return Event(place.p, LOCAL)
        return Event(place.p, SEND if sender == place else RECEIVE, f"{sender.p}{sender.at}")

    def name(self, place: Place) -> str:
        """An event as sentences name it: B3 is the third one of B."""
        return f"{place.p}{self.columns[place.p].index(place) + 1}"

    def row(self, place: Place) -> tuple[int, ...]:
        return self.stamps[place].vector.row(self.names)

    def wrong(self) -> list[Place]:
        """The events whose given label is not the vector of the model."""
        return [place for place in self.places if place in self.given and self.given[place] != self.row(place)]

    # -------- what happened before what

    def relation(self, one: Place, other: Place) -> str:
        return self.stamps[one].vector.compare(self.stamps[other].vector)

    def chain(self, first: Place, last: Place) -> list[Place]:
        """The events of a shortest chain of steps and messages from `first` to `last`; [] if there is none."""
        paths = {first: [first]}
        for here in self.places:
            earlier = [place for place in self.columns[here.p] if place.at < here.at]
            if known := [paths[place] for place in (*earlier[-1:], self.source.get(here, here)) if place in paths]:
                paths.setdefault(here, [*min(known, key=len), here])
        return paths.get(last, [])

    def greater(self, one: Place, other: Place) -> list[str]:
        """The processes of whose events `one` knows more than `other` does."""
        a, b = self.stamps[one].vector, self.stamps[other].vector
        return [name for name in self.names if a[name] > b[name]]


def chosen(picture: Picture, pair: Iterable[Mapping[str, Any]]) -> tuple[Place, Place]:
    """The two events that are compared; for one that is not there any more, the first that is."""
    wanted = [place for item in pair if (place := Place.of(item)) in picture.stamps and place is not None]
    both = list(dict.fromkeys([*wanted[:2], *picture.places]))
    return both[0], both[1]


# ---------------------------------------------------------------- the learner's clock


class Labels(NamedTuple):
    """What the learner's class says of the events: a vector for each, up to the one where it `stopped`, and why."""

    vectors: dict[Place, dict[str, int]]
    stopped: str | None


def labels_by(clock: Any, picture: Picture) -> Labels:
    """Drive the class of exercise 3.6 through the picture: one clock for each process, `tick`, `send`, `receive`."""
    vectors: dict[Place, dict[str, int]] = {}
    try:
        made = {name: clock(name) for name in picture.names}
        for place, event in zip(picture.places, picture.events, strict=True):
            if event.kind == RECEIVE:
                got = made[place.p].receive(dict(vectors[picture.source[place]]))
            else:
                got = made[place.p].send() if event.kind == SEND else made[place.p].tick()
            vectors[place] = _vector(got)
    except (Exception, LearnerTimeout) as error:
        return Labels(vectors, explain(error))
    return Labels(vectors, None)


def _vector(got: Any) -> dict[str, int]:
    if not isinstance(got, Mapping) or not all(isinstance(n, str) and type(c) is int for n, c in got.items()):
        raise TypeError(
            _("Your method returned {got!r}. It must return a dict that maps process names to integers.", got=got)
        )
    return {name: count for name, count in got.items() if count}


def compared_by(clock: Any, labels: Labels, pair: tuple[Place, Place]) -> tuple[str | None, str | None]:
    """What the class's `compare` says of the two events, and what it raised."""
    if any(place not in labels.vectors for place in pair):
        return None, None
    try:
        return str(clock.compare(*(dict(labels.vectors[place]) for place in pair)))[:40], None
    except (Exception, LearnerTimeout) as error:
        return None, explain(error)


# ---------------------------------------------------------------- the panel


class VectorClockPanel(Panel):
    """Processes, messages, clocks; see the module's docstring."""

    topic = "vector_clock"

    def __init__(self, clock: Any = None, **params: Any) -> None:
        self.clock = clock
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("Ordering events with logical clocks"),
            "chance": False,
            "featured": "clocks",
            "question": self._which(),
            "controls": self._controls(),
            "presets": self._presets(),
            "words": self._words(),
            "views": {"run": _("Events")},
            "reading": _("Rows are processes, dots are events, and arrows are messages. Time runs to the right."),
        }

    def _controls(self) -> list[dict[str, Any]]:
        shown = [
            (VECTOR, _("Vector clocks")),
            (LAMPORT, _("Lamport clocks")),
            (BOTH, _("Both kinds")),
            (NEITHER, _("No clocks")),
        ]
        controls = [
            slider("n", _("Processes"), 3, PROCESSES_MIN, len(NAMES), 1),
            choice("clocks", _("Clock type"), VECTOR, shown, menu=True, local=True),
            hidden_list("events", drawn(FIGURE_EVENTS)),
            hidden_list("pair", _pair("A8", "C6")),
        ]
        if self.clock is not None:
            name = getattr(self.clock, "__name__", "?")
            whose = [(MODEL, _("Reference")), (MINE, _("Your {name}", name=name))]
            controls.insert(2, choice("whose", _("Implementation"), MINE, whose))
        return controls

    def _presets(self) -> list[dict[str, Any]]:
        options = [(str(n), str(n)) for n in (0, 3, 5, 7, 9)]
        wrong = question(_("Each event is labeled with a vector clock. How many are wrong?"), options, name="labels")
        return [
            preset(
                "figure",
                _("Three processes"),
                _("With no path between them, two events are concurrent, even if one happens earlier."),
            ),
            preset(
                "wrong",
                _("Incorrect vectors"),
                _("Four vectors were computed incorrectly, and three more inherited an error from an earlier event."),
                question=wrong,
                events=FIGURE_EVENTS,
            ),
            preset(
                "silence",
                _("No messages"),
                _("Without messages, any two events on different processes are concurrent."),
                events=columns_of({"A": "0 1 2", "B": "0 4", "C": "0 3 6 8"}),
                pair=_pair("A0", "C8"),
                clocks=BOTH,
            ),
            preset(
                "chain",
                _("Message chain"),
                _("Happens-before is transitive. A never sends a message to C, but C learns of A's events through B."),
                events=columns_of({"A": "0 1 6", "B": "0 2<A1 4", "C": "1 5<B4 7"}),
                pair=_pair("A1", "C7"),
            ),
            preset(
                "lamport",
                _("Lamport clocks"),
                _("A lower Lamport timestamp doesn't imply happens-before."),
                events=columns_of({"A": "0 1 6", "B": "2<A1 3 5", "C": "4<B3 7", "D": "0 5"}),
                pair=_pair("D5", "C7"),
                n=4,
                clocks=LAMPORT,
            ),
            preset(
                "hours",
                _("Far apart in time"),
                _("Events with no path between them are concurrent, however much time separates them."),
                events=columns_of({"A": "0 1 8", "B": "2<A1 3", "C": "0 4<B3 5"}),
                pair=_pair("C0", "A8"),
                clocks=NEITHER,
            ),
        ]

    @staticmethod
    def _which() -> dict[str, Any]:
        text = _("Processes learn about each other only through messages. Does event X know about Y, or Y about X?")
        options = [(BEFORE, _("Y knows about X")), (AFTER, _("X knows about Y")), (CONCURRENT, _("Neither knows"))]
        return question(text, options, name="relation")

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "tools": _("Tool"),
            "look": _("Select an event"),
            "send": _("Draw a message"),
            "remove": _("Remove"),
            "mark": _("Flag wrong vectors"),
            "erase": _("Show correct vectors"),
            "how_look": _("Click a spot to add an event, or an event to compare it. Drag to send a message."),
            "how_send": _("Click where the message is sent, then click a later spot on another process to receive it."),
            "how_to": _("Sending from {name}. Click where the message arrives, or click the same spot to cancel."),
            "how_remove": _("Click an event to remove it along with its message."),
            "how_mark": _("Click each event whose vector looks wrong. Flagged: {n} of {all}."),
            "how_marked": _("Errors found: {found} of {wrong}. Flagged by mistake: {false}."),
            "not_left": _("A message can't arrive before it's sent. Choose a spot further to the right."),
            "not_same": _("A process can't send a message to itself. Choose another process."),
            "not_twice": _("This event already sends or receives a message. Choose an empty spot."),
            "not_from": _("A receive event can't also send. Start from an empty spot to its right."),
            "not_last": _("You can't remove this event, because the diagram needs at least two."),
            "kind_local": _("local event"),
            "kind_send": _("send event"),
            "kind_receive": _("receive event"),
            "marked": _("flagged as wrong"),
            "is_one": _("event X"),
            "is_two": _("event Y"),
            "free": _("{process}, empty position {n}"),
            "places": _("Events on processes {names}. Use the arrow keys to move between positions."),
            "before": _("Before event Y (causal past)"),
            "after": _("After event Y"),
            "concurrent": _("Concurrent with event Y"),
            "process": _("Process {name}"),
            "past": _("What {name} knows"),
            "only": _("Only {name} knows"),
            "stopped": _("no result"),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        picture = Picture(params["events"], params["n"])
        pair = chosen(picture, params["pair"])
        mine = params.get("whose") == MINE
        labels = labels_by(self.clock, picture) if mine else None
        says, broke = compared_by(self.clock, labels, pair) if labels else (None, None)
        found = answers(picture, pair)
        if params["clocks"] == LAMPORT and picture.relation(*pair) == CONCURRENT:
            found["relation"]["because"] += " " + lamport_says(picture, pair)
        return {
            "names": list(picture.names),
            "places": PLACES,
            "events": [event_view(picture, place, pair[1], labels) for place in picture.places],
            "pair": [place.plain() for place in pair],
            "labelled": bool(picture.given),
            "mine": mine_line(says, broke, labels, picture, pair),
            "guide": _steps(picture, pair, params["clocks"]),
            "answers": found,
            "numbers": numbers(picture),
            "summary": summary(picture, pair),
            "log": [log_line(picture, place) for place in picture.places],
            "notice": notice(labels, broke, picture),
        }


def _pair(*written: str) -> list[dict[str, Any]]:
    """The two chosen events of a preset, each as its process and its place: "A1"."""
    return [Place(one[0], int(one[1:])).plain() for one in written]


def drawn(listed: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """The events without the labels that are given with them."""
    return [{key: value for key, value in item.items() if key != "row"} for item in listed]


def columns_of(written: Mapping[str, str]) -> list[dict[str, Any]]:
    """Events as the presets write them: for each process its places, "5<B4" for an arrival of what B sent at 4."""
    listed: list[dict[str, Any]] = []
    for name, places in written.items():
        for one in places.split():
            at, _sign, sender = one.partition("<")
            source = {"from": {"p": sender[0], "at": int(sender[1:])}} if sender else {}
            listed.append({"p": name, "at": int(at), **source})
    return sorted(listed, key=lambda item: (item["at"], item["p"]))


def placed(columns: Mapping[str, Sequence[Event]]) -> list[dict[str, Any]]:
    """Events as `models.clocks` has them, at the leftmost places they can stand.

    ValueError for events that cannot have happened, for more of them in a row than there are places, and for what this
    picture does not draw: another number of processes, and messages to oneself.
    """
    if not PROCESSES_MIN <= len(columns) <= len(NAMES):
        raise ValueError(_("The number of processes must be between 2 and 5, but you passed {n}.", n=len(columns)))
    letters = dict(zip(columns, NAMES, strict=False))
    next_at = dict.fromkeys(columns, 0)
    sent: dict[str, Place] = {}
    listed: list[dict[str, Any]] = []
    for event in model.possible_order(columns):
        sender = sent[event.message] if event.kind == RECEIVE else None
        at = max(next_at[event.process], sender.at + 1 if sender else 0)
        if at >= PLACES:
            raise ValueError(
                _("The events don't fit in the diagram. Shorten the longest chain of events to {n} or fewer.", n=PLACES)
            )
        place = Place(letters[event.process], at)
        next_at[event.process] = at + 1
        if event.kind == SEND:
            sent[event.message] = place
        listed.append(place.plain() | ({"from": sender.plain()} if sender else {}))
    return listed


# ---------------------------------------------------------------- what is shown


def event_view(picture: Picture, place: Place, focus: Place, labels: Labels | None) -> dict[str, Any]:
    """One event: its kind, its right vector, the label that is drawn, and how it stands to event Y."""
    true = picture.row(place)
    label: tuple[int, ...] | None = picture.given.get(place, true)
    if labels is not None and place not in picture.given:
        vector = labels.vectors.get(place)
        label = None if vector is None else tuple(vector.get(name, 0) for name in picture.names)
        wrong = vector != dict(picture.stamps[place].vector.items())
    else:
        wrong = label != true
    return {
        **place.plain(),
        "name": picture.name(place),
        "kind": picture.events[picture.places.index(place)].kind,
        "from": picture.source[place].plain() if place in picture.source else None,
        "row": list(true),
        "label": None if label is None else list(label),
        "given": place in picture.given,
        "wrong": wrong,
        "lamport": picture.stamps[place].lamport,
        "to_focus": picture.relation(place, focus),
    }


def _steps(picture: Picture, pair: tuple[Place, Place], clocks: str) -> list[_guide.Step]:
    """How the clocks advance, and then what each marked event knows. `event` is the one whose clock is drawn."""
    if wrong := picture.wrong():
        return [_clock_step(picture, place, VECTOR) | {"key": place == wrong[0]} for place in wrong[:3]]
    arrival = next(iter(picture.source), None)
    examples = [picture.source[arrival], arrival] if arrival else picture.places[:1]
    steps = [_clock_step(picture, place, clocks) for place in examples if clocks != NEITHER]
    for i, (place, other, names) in enumerate(((*pair, "XY"), (*pair[::-1], "YX")), 1):
        knows = picture.relation(other, place) == BEFORE
        counts = ", ".join(_("{n} on {p}", n=n, p=p) for p, n in zip(picture.names, picture.row(place), strict=True))
        text = _("{name} knows the events that lead to it: {counts}.", name=names[0], counts=counts)
        text += " " + _(N_("That includes {name}.") if knows else N_("{name} isn't one of them."), name=names[1])
        steps.append(_guide.step(text, key=i == 1, event=place.plain(), known=True))
    return [*steps, _guide.step("")]


def _clock_step(picture: Picture, place: Place, clocks: str) -> _guide.Step:
    text = N_("Each process has a counter. {p} adds 1 to its own at every event, so its clock reads {stamp}.")
    sender = picture.source.get(place)
    if sender:
        text = N_("The message carries {sent}, so {p} catches up to it and adds 1 for this event: {stamp}.")
    sent, stamp = (
        picture.stamps[one].lamport if clocks == LAMPORT else written(picture.row(one))
        for one in (sender or place, place)
    )
    caption = _(text, p=place.p, sent=sent, stamp=stamp)
    return _guide.step(caption, spot=picture.name(place), event=place.plain())


def mine_line(
    says: str | None, broke: str | None, labels: Labels | None, picture: Picture, pair: tuple[Place, Place]
) -> dict[str, Any] | None:
    """What the learner's `compare` says of the two events, and whether that is so."""
    if labels is None:
        return None
    good = says == picture.relation(*pair)
    word = _(SAYS[says]) if says in SAYS else says or "–"
    return {"good": good, "text": _("Result of your compare(): {word}.", word=word), "raised": broke}


def answers(picture: Picture, pair: tuple[Place, Place]) -> dict[str, Any]:
    wrong = picture.wrong()
    count = _("Incorrect vectors: {n} of {all}.", n=len(wrong), all=len(picture.given))
    return {
        "relation": outcome(picture.relation(*pair), reason(picture, pair)),
        "labels": outcome(str(len(wrong)), count),
    }


def written(row: Sequence[int]) -> str:
    return "[" + ",".join(map(str, row)) + "]"


def reason(picture: Picture, pair: tuple[Place, Place]) -> str:
    """Why: the chain that joins the two, or what each knows that the other does not."""
    one, two = pair
    relation = picture.relation(one, two)
    if relation == CONCURRENT:
        return _(
            "Neither knows about the other: X has heard more from {mine}, and Y from {theirs}.",
            mine=", ".join(picture.greater(one, two)),
            theirs=", ".join(picture.greater(two, one)),
        )
    first, last = (one, two) if relation == BEFORE else (two, one)
    chain = " → ".join(picture.name(place) for place in picture.chain(first, last))
    start, end = ("X", "Y") if relation == BEFORE else ("Y", "X")
    text = N_("A path leads from {one} to {two} ({chain}), so {two} isn't behind on any counter.")
    return _(text, one=start, two=end, chain=chain)


def lamport_says(picture: Picture, pair: tuple[Place, Place]) -> str:
    """What Lamport's numbers tell of two concurrent events."""
    a, b = (picture.stamps[place].lamport for place in pair)
    if a == b:
        return _("Both have Lamport timestamp {a}.", a=a)
    return _("Lamport timestamps ({a} and {b}) don't show concurrency.", a=a, b=b)


def numbers(picture: Picture) -> list[dict[str, Any]]:
    stamps: list[Stamp] = list(picture.stamps.values())
    pairs = model.concurrent_pairs(stamps)
    apart = sum(stamps[i].lamport != stamps[j].lamport for i, j in pairs)
    rows = [
        number(_("Events"), len(stamps)),
        number(_("Messages received"), len(picture.source)),
        number(_("Event pairs"), len(stamps) * (len(stamps) - 1) // 2),
        number(_("Concurrent pairs"), len(pairs)),
        number(_("Concurrent pairs with different Lamport timestamps"), apart),
    ]
    if picture.given:
        rows.append(number(_("Wrong vectors"), len(picture.wrong())))
    return rows


def summary(picture: Picture, pair: tuple[Place, Place]) -> str:
    past = [picture.name(place) for place in picture.places if picture.relation(place, pair[1]) == BEFORE]
    known = _(
        "Event X is {one}, and event Y is {two}. Causal past of {two}: {past}.",
        one=picture.name(pair[0]),
        two=picture.name(pair[1]),
        past=", ".join(past) or "–",
    )
    return f"{known} {reason(picture, pair)}"


def log_line(picture: Picture, place: Place) -> str:
    name = picture.name(place)
    what = _("{name} is a local event.", name=name)
    if place in picture.source:
        what = _("{name} receives the message from {sender}.", name=name, sender=picture.name(picture.source[place]))
    elif place in picture.source.values():
        what = _("{name} sends a message.", name=name)
    row, lamport = written(picture.row(place)), picture.stamps[place].lamport
    return f"{what} " + _("Its vector is {row}, and its Lamport timestamp is {lamport}.", row=row, lamport=lamport)


def notice(labels: Labels | None, broke: str | None, picture: Picture) -> str | None:
    """What the learner's class got wrong, in one line; None if nothing."""
    if labels is None:
        return None
    if labels.stopped is not None:
        place = next((p for p in picture.places if p not in labels.vectors), picture.places[-1])
        return _("Your class failed at event {name}: {what}", name=picture.name(place), what=labels.stopped)
    if broke is not None:
        return _("Your compare() failed: {what}", what=broke)
    for place in picture.places:
        expected = picture.stamps[place].vector
        if VectorClock({n: c for n, c in labels.vectors[place].items() if c > 0}) != expected:
            return _(
                "Your class returned {got} for event {name}, but the correct vector is {expected}.",
                got=labels.vectors[place],
                name=picture.name(place),
                expected=dict(expected.items()),
            )
    return None


def vector_clock_panel(
    clock: Any = None, columns: Mapping[str, Sequence[Event]] | None = None, **params: Any
) -> VectorClockPanel:
    """The panel of logical clocks.

    `clock`: the class of exercise 3.6 (`VectorClock(process)` with `tick`, `send`, `receive` and `compare`); its
    vectors stand in the place of the model's. `columns`: the events of two to five processes, each in its own order,
    as `models.clocks.possible_order` takes them; the processes are called A, B, ... in the picture. `reveal=True` shows
    the verdict without asking for a prediction. ValueError for events that cannot have happened or do not fit.
    """
    if columns is not None:
        listed = placed(columns)
        params = {"events": listed, "n": len(columns), "pair": listed[-2:]} | params
    return VectorClockPanel(clock, **params)
