"""The logical clocks panel. The learner draws events and messages, and sees each event's vector and Lamport clocks.

1. A diagram is a list of events. Each has a process (`p`), a position from left to right (`at`), and for a receive, the
   send event (`from`). Messages always point right, so every diagram is a possible execution. A position isn't a time:
   moving an event without passing another one changes no clock.
2. The clocks come from `models.clocks.stamps`. A message can have several receivers, but one event can't both receive
   and send.
3. The learner selects two events, X and Y, and their vectors decide whether one happens before the other. The
   explanation shows a causal path between them or, if they're concurrent, the entries where each is ahead.
4. An event can come with a vector (`row`), which may be wrong, for the learner to check.
5. The learner's class from exercise 3.6 can label the events instead. The panel marks where it's wrong or raises.

Not modeled: clocks that don't start at zero, events outside the diagram, and lost messages.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from faultlab.i18n import N_, _
from faultlab.models import clocks as model
from faultlab.models.clocks import AFTER, BEFORE, CONCURRENT, LOCAL, RECEIVE, SEND, Event, Stamp, VectorClock
from faultlab.widgets.kit import guide
from faultlab.widgets.kit.learner import LearnerTimeout, explain
from faultlab.widgets.kit.panel import Panel, choice, hidden_list, number, outcome, preset, question, slider

NAMES = "ABCDE"
PROCESSES_MIN = 2
PLACES = 9  # positions per process
EVENT_EXAMPLE = '{"p": "B", "at": 2, "from": {"p": "A", "at": 1}}'
VECTOR, LAMPORT, BOTH, NEITHER = "vector", "lamport", "both", "neither"
MODEL, MINE = "model", "mine"
SAYS = {BEFORE: N_("before"), AFTER: N_("after"), CONCURRENT: N_("concurrent"), model.EQUAL: N_("equal vectors")}
# A textbook figure as it was printed, including its incorrect vectors.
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
    """An event's process, and its position from left to right."""

    p: str
    at: int

    @classmethod
    def of(cls, item: Any) -> "Place | None":
        """Parse a JSON object, or return None if it's invalid."""
        if isinstance(item, Mapping) and item.get("p") in tuple(NAMES) and type(item.get("at")) is int:
            return cls(item["p"], item["at"]) if 0 <= item["at"] < PLACES else None
        return None

    def plain(self) -> dict[str, Any]:
        return {"p": self.p, "at": self.at}


class Picture:
    """A diagram of the first `count` processes, with the reference clocks. Raises ValueError if it's invalid.

    `places` lists the events in causal order. `source` maps each receive to its send, and `given` holds the vectors
    that came with the events."""

    def __init__(self, listed: Sequence[Mapping[str, Any]], count: int) -> None:
        self.names = NAMES[:count]
        self.given: dict[Place, tuple[int, ...]] = {}
        self.source: dict[Place, Place] = {}
        visible = [item for item in listed if self._parse_place(item).p in self.names]
        self.places = sorted(map(self._parse_place, visible), key=lambda place: (place.at, place.p))
        if len(set(self.places)) != len(self.places):
            raise ValueError(_("Two events have the same position. Move or remove one of them."))
        if len(self.places) < 2:
            message = _("The diagram needs at least two events. Add an event or increase the number of processes.")
            raise ValueError(message)
        for item in visible:
            self._add_details(item)
        if relays := sorted(set(self.source) & set(self.source.values())):
            text = N_("The event at position {n} on {process} both receives and sends a message. Split it in two.")
            raise ValueError(_(text, process=relays[0].p, n=relays[0].at + 1))
        self.events = [self._event(place) for place in self.places]
        self.stamps = dict(zip(self.places, model.stamps(self.events), strict=True))
        self.columns = {name: [place for place in self.places if place.p == name] for name in self.names}

    def _parse_place(self, item: Mapping[str, Any]) -> Place:
        if place := Place.of(item):
            return place
        raise ValueError(_("Invalid event: {item}. Use this format: {example}.", example=EVENT_EXAMPLE, item=item))

    def _add_details(self, item: Mapping[str, Any]) -> None:
        """Record an event's given vector and its sender, if it has them."""
        place, row = self._parse_place(item), item.get("row")
        if row is not None:
            if not isinstance(row, list) or not all(type(n) is int and 0 <= n < 100 for n in row):
                raise ValueError(_("Invalid vector: {row}. Use a list of integers from 0 to 99.", row=row))
            padded = row + [0] * len(self.names)
            self.given[place] = tuple(padded[: len(self.names)])
        if item.get("from") is None:
            return
        sender = Place.of(item["from"])
        if sender is None or sender.at >= place.at or sender.p == place.p:
            message = _("Invalid message: {item}. The sender must be an event on another process, further to the left.")
            raise ValueError(message.format(item=item))
        # The learner may have removed the sender's process.
        if sender in self.places:
            self.source[place] = sender

    def _event(self, place: Place) -> Event:
        """Return the model's event. A message is named after the place where it's sent."""
        if sender := self.source.get(place):
            return Event(place.p, RECEIVE, f"{sender.p}{sender.at}")
        if place in self.source.values():
            return Event(place.p, SEND, f"{place.p}{place.at}")
        return Event(place.p, LOCAL)

    def name(self, place: Place) -> str:
        """Return an event's display name. B3 is the third event on B."""
        return f"{place.p}{self.columns[place.p].index(place) + 1}"

    def row(self, place: Place) -> tuple[int, ...]:
        return self.stamps[place].vector.row(self.names)

    def wrong(self) -> list[Place]:
        """Return the events whose given vector is incorrect."""
        return [place for place in self.places if place in self.given and self.given[place] != self.row(place)]

    def relation(self, one: Place, other: Place) -> str:
        return self.stamps[one].vector.compare(self.stamps[other].vector)

    def chain(self, first: Place, last: Place) -> list[Place]:
        """Return a shortest causal path from `first` to `last`, or an empty list if there isn't one."""
        paths = {first: [first]}
        for current in self.places:
            earlier = [place for place in self.columns[current.p] if place.at < current.at]
            predecessors = [max(earlier, default=None), self.source.get(current)]
            if candidates := [paths[place] for place in predecessors if place in paths]:
                paths.setdefault(current, [*min(candidates, key=len), current])
        return paths.get(last, [])

    def greater(self, one: Place, other: Place) -> list[str]:
        """Return the processes whose entry is higher in the vector of `one` than in that of `other`."""
        return [name for name in self.names if self.stamps[one].vector[name] > self.stamps[other].vector[name]]


def _selected_pair(picture: Picture, pair: Iterable[Mapping[str, Any]]) -> tuple[Place, Place]:
    """Return the events X and Y. If a selected event no longer exists, fall back to the earliest ones."""
    selected = [place for place in map(Place.of, pair) if place and place in picture.stamps]
    x, y, *_rest = dict.fromkeys([*selected[:2], *picture.places])
    return x, y


class Labels(NamedTuple):
    """The vectors that the learner's class returned. If it failed partway, `stopped` describes the error."""

    vectors: dict[Place, dict[str, int]]
    stopped: str | None


def labels_by(clock: Any, picture: Picture) -> Labels:
    """Replay the diagram on the learner's class, with one instance for each process."""
    vectors: dict[Place, dict[str, int]] = {}
    try:
        clocks = {name: clock(name) for name in picture.names}
        for place, event in zip(picture.places, picture.events, strict=True):
            if event.kind == RECEIVE:
                result = clocks[place.p].receive(dict(vectors[picture.source[place]]))
            else:
                result = clocks[place.p].send() if event.kind == SEND else clocks[place.p].tick()
            vectors[place] = _parse_vector(result)
    except (Exception, LearnerTimeout) as error:
        return Labels(vectors, explain(error))
    return Labels(vectors, None)


def _parse_vector(result: Any) -> dict[str, int]:
    if isinstance(result, Mapping) and all(isinstance(name, str) and type(n) is int for name, n in result.items()):
        return {name: count for name, count in result.items() if count}
    message = _("Your method returned {got!r}. It must return a dict that maps process names to integers.", got=result)
    raise TypeError(message)


def compared_by(clock: Any, labels: Labels, pair: tuple[Place, Place]) -> tuple[str | None, str | None]:
    """Call the learner's `compare` on two events, and return (result, error). Both are None if a vector is missing."""
    if any(place not in labels.vectors for place in pair):
        return None, None
    try:
        return str(clock.compare(*(dict(labels.vectors[place]) for place in pair)))[:40], None
    except (Exception, LearnerTimeout) as error:
        return None, explain(error)


class VectorClockPanel(Panel):
    topic = "vector_clock"

    def __init__(self, clock: Any = None, **params: Any) -> None:
        self.clock = clock
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        text = _("Processes learn about each other only through messages. Does event X know about Y, or Y about X?")
        options = [(BEFORE, _("Y knows about X")), (AFTER, _("X knows about Y")), (CONCURRENT, _("Neither knows"))]
        return {
            "title": _("Ordering events with logical clocks"),
            "chance": False,
            "featured": "clocks",
            "question": question(text, options, name="relation"),
            "controls": self._controls(),
            "presets": self._presets(),
            "words": self._words(),
            "views": {"run": _("Events")},
            "reading": _("Rows are processes, dots are events, and arrows are messages. Time runs to the right."),
        }

    def _controls(self) -> list[dict[str, Any]]:
        clock_types = [
            (VECTOR, _("Vector clocks")),
            (LAMPORT, _("Lamport clocks")),
            (BOTH, _("Both kinds")),
            (NEITHER, _("No clocks")),
        ]
        controls = [
            slider("n", _("Processes"), 3, minimum=PROCESSES_MIN, maximum=len(NAMES), step=1),
            choice("clocks", _("Clock type"), VECTOR, clock_types, menu=True, local=True),
            hidden_list("events", _without_vectors(FIGURE_EVENTS)),
            hidden_list("pair", _pair("A8", "C6")),
        ]
        if self.clock is not None:
            name = getattr(self.clock, "__name__", "?")
            implementations = [(MODEL, _("Reference")), (MINE, _("Your {name}", name=name))]
            controls.insert(2, choice("whose", _("Implementation"), MINE, implementations))
        return controls

    def _presets(self) -> list[dict[str, Any]]:
        takeaway = _("With no path between them, two events are concurrent, even if one happens earlier.")
        scenarios = [preset("figure", _("Three processes"), takeaway)]

        text = _("Each event is labeled with a vector clock. How many are wrong?")
        prediction = question(text, [(str(n), str(n)) for n in (0, 3, 5, 7, 9)], name="labels")
        takeaway = _("Four vectors were computed incorrectly, and three more inherited an error from an earlier event.")
        scenarios.append(preset("wrong", _("Incorrect vectors"), takeaway, prediction, events=FIGURE_EVENTS))

        takeaway = _("Without messages, any two events on different processes are concurrent.")
        events = columns_of({"A": "0 1 2", "B": "0 4", "C": "0 3 6 8"})
        settings: dict[str, Any] = {"events": events, "pair": _pair("A0", "C8"), "clocks": BOTH}
        scenarios.append(preset("silence", _("No messages"), takeaway, **settings))

        takeaway = _(
            "Happens-before is transitive. A never sends a message to C, but C learns of A's events through B."
        )
        events = columns_of({"A": "0 1 6", "B": "0 2<A1 4", "C": "1 5<B4 7"})
        scenarios.append(preset("chain", _("Message chain"), takeaway, events=events, pair=_pair("A1", "C7")))

        takeaway = _("A lower Lamport timestamp doesn't imply happens-before.")
        events = columns_of({"A": "0 1 6", "B": "2<A1 3 5", "C": "4<B3 7", "D": "0 5"})
        settings = {"events": events, "pair": _pair("D5", "C7"), "n": 4, "clocks": LAMPORT}
        scenarios.append(preset("lamport", _("Lamport clocks"), takeaway, **settings))

        takeaway = _("Events with no path between them are concurrent, however much time separates them.")
        events = columns_of({"A": "0 1 8", "B": "2<A1 3", "C": "0 4<B3 5"})
        settings = {"events": events, "pair": _pair("C0", "A8"), "clocks": NEITHER}
        scenarios.append(preset("hours", _("Far apart in time"), takeaway, **settings))
        return scenarios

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

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        picture = Picture(params["events"], params["n"])
        pair = _selected_pair(picture, params["pair"])
        labels = labels_by(self.clock, picture) if params.get("whose") == MINE else None
        comparison, error = compared_by(self.clock, labels, pair) if labels else (None, None)
        outcomes = answers(picture, pair)
        if params["clocks"] == LAMPORT and picture.relation(*pair) == CONCURRENT:
            outcomes["relation"]["because"] += " " + lamport_says(picture, pair)
        return {
            "names": list(picture.names),
            "places": PLACES,
            "events": [event_view(picture, place, pair[1], labels) for place in picture.places],
            "pair": [place.plain() for place in pair],
            "labelled": bool(picture.given),
            "mine": mine_line(comparison, error, labels, picture, pair),
            "guide": _steps(picture, pair, params["clocks"]),
            "answers": outcomes,
            "numbers": numbers(picture),
            "summary": summary(picture, pair),
            "log": [log_line(picture, place) for place in picture.places],
            "notice": notice(labels, error, picture),
        }


def _pair(*events: str) -> list[dict[str, Any]]:
    """Parse a preset's selected events. "A1" is position 1 on process A."""
    return [Place(event[0], int(event[1:])).plain() for event in events]


def _without_vectors(listed: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    return [{key: value for key, value in item.items() if key != "row"} for item in listed]


def columns_of(written: Mapping[str, str]) -> list[dict[str, Any]]:
    """Parse a preset's positions for each process. "5<B4" is a receive at position 5 of what B sent at position 4."""
    events = []
    for process, positions in written.items():
        for position in positions.split():
            at, _arrow, sender = position.partition("<")
            event = Place(process, int(at)).plain()
            if sender:
                event["from"] = Place(sender[0], int(sender[1:])).plain()
            events.append(event)
    return sorted(events, key=lambda event: (event["at"], event["p"]))


def _lay_out(columns: Mapping[str, Sequence[Event]]) -> list[dict[str, Any]]:
    """Lay out `models.clocks` events, each as far left as causality allows.

    Raises ValueError if the execution is impossible or doesn't fit in the diagram."""
    if not PROCESSES_MIN <= len(columns) <= len(NAMES):
        raise ValueError(_("The number of processes must be between 2 and 5, but you passed {n}.", n=len(columns)))
    letters = dict(zip(columns, NAMES, strict=False))
    next_at = dict.fromkeys(columns, 0)
    sent: dict[str, Place] = {}
    events: list[dict[str, Any]] = []
    for event in model.possible_order(columns):
        sender = sent[event.message] if event.kind == RECEIVE else None
        at = max(next_at[event.process], sender.at + 1 if sender else 0)
        if at >= PLACES:
            message = _("The events don't fit in the diagram. Shorten the longest chain of events to {n} or fewer.")
            raise ValueError(message.format(n=PLACES))
        place = Place(letters[event.process], at)
        next_at[event.process] = at + 1
        if event.kind == SEND:
            sent[event.message] = place
        events.append({**place.plain(), "from": sender.plain()} if sender else place.plain())
    return events


def event_view(picture: Picture, place: Place, focus: Place, labels: Labels | None) -> dict[str, Any]:
    """Describe an event for the browser. `row` is its correct vector, `label` is the one to draw, and `focus` is Y."""
    correct = picture.row(place)
    label: tuple[int, ...] | None = picture.given.get(place, correct)
    if labels is not None and place not in picture.given:
        vector = labels.vectors.get(place)
        label = None if vector is None else tuple(vector.get(name, 0) for name in picture.names)
        wrong = vector != dict(picture.stamps[place].vector.items())
    else:
        wrong = label != correct
    return {
        **place.plain(),
        "name": picture.name(place),
        "kind": picture.events[picture.places.index(place)].kind,
        "from": picture.source[place].plain() if place in picture.source else None,
        "row": list(correct),
        "label": None if label is None else list(label),
        "given": place in picture.given,
        "wrong": wrong,
        "lamport": picture.stamps[place].lamport,
        "to_focus": picture.relation(place, focus),
    }


def _steps(picture: Picture, pair: tuple[Place, Place], clocks: str) -> list[guide.Step]:
    """Explain the first few wrong vectors, if any. Otherwise, show how clocks advance and what X and Y know."""
    if wrong := picture.wrong():
        return [_clock_step(picture, place, VECTOR) | {"key": place == wrong[0]} for place in wrong[:3]]
    receive = next(iter(picture.source), None)
    examples = [picture.source[receive], receive] if receive else picture.places[:1]
    steps = [_clock_step(picture, place, clocks) for place in examples if clocks != NEITHER]
    x, y = pair
    for name, place, other, other_place in [("X", x, "Y", y), ("Y", y, "X", x)]:
        counts = ", ".join(_("{n} on {p}", n=n, p=p) for p, n in zip(picture.names, picture.row(place), strict=True))
        text = _("{name} knows the events that lead to it: {counts}.", name=name, counts=counts)
        knows_other = picture.relation(other_place, place) == BEFORE
        verdict = _("That includes {name}.", name=other) if knows_other else _("{name} isn't one of them.", name=other)
        steps.append(guide.step(f"{text} {verdict}", key=name == "X", event=place.plain(), known=True))
    return [*steps, guide.step("")]


def _clock_step(picture: Picture, place: Place, clocks: str) -> guide.Step:
    def stamp(event: Place) -> int | str:
        return picture.stamps[event].lamport if clocks == LAMPORT else _format_vector(picture.row(event))

    if sender := picture.source.get(place):
        text = _("The message carries {sent}, so {p} catches up to it and adds 1 for this event: {stamp}.")
    else:
        text = _("Each process has a counter. {p} adds 1 to its own at every event, so its clock reads {stamp}.")
    caption = text.format(p=place.p, sent=stamp(sender or place), stamp=stamp(place))
    return guide.step(caption, spot=picture.name(place), event=place.plain())


def mine_line(
    says: str | None, broke: str | None, labels: Labels | None, picture: Picture, pair: tuple[Place, Place]
) -> dict[str, Any] | None:
    """Report the result (`says`) or error (`broke`) of the learner's `compare`, and whether it's correct."""
    if labels is None:
        return None
    is_correct = says == picture.relation(*pair)
    word = _(SAYS[says]) if says in SAYS else says or "–"
    return {"good": is_correct, "text": _("Result of your compare(): {word}.", word=word), "raised": broke}


def answers(picture: Picture, pair: tuple[Place, Place]) -> dict[str, Any]:
    wrong = picture.wrong()
    count = _("Incorrect vectors: {n} of {all}.", n=len(wrong), all=len(picture.given))
    return {
        "relation": outcome(picture.relation(*pair), reason(picture, pair)),
        "labels": outcome(str(len(wrong)), count),
    }


def _format_vector(row: Sequence[int]) -> str:
    return "[" + ",".join(map(str, row)) + "]"


def reason(picture: Picture, pair: tuple[Place, Place]) -> str:
    """Explain how X and Y are related, with a causal path or the entries where each is ahead."""
    x, y = pair
    relation = picture.relation(x, y)
    if relation == CONCURRENT:
        text = _("Neither knows about the other: X has heard more from {mine}, and Y from {theirs}.")
        return text.format(mine=", ".join(picture.greater(x, y)), theirs=", ".join(picture.greater(y, x)))
    cause, effect = (x, y) if relation == BEFORE else (y, x)
    chain = " → ".join(picture.name(place) for place in picture.chain(cause, effect))
    start, end = ("X", "Y") if relation == BEFORE else ("Y", "X")
    text = N_("A path leads from {one} to {two} ({chain}), so {two} isn't behind on any counter.")
    return _(text, one=start, two=end, chain=chain)


def lamport_says(picture: Picture, pair: tuple[Place, Place]) -> str:
    """Explain that Lamport timestamps can't show that two events are concurrent."""
    x_stamp, y_stamp = (picture.stamps[place].lamport for place in pair)
    if x_stamp == y_stamp:
        return _("Both have Lamport timestamp {a}.", a=x_stamp)
    return _("Lamport timestamps ({a} and {b}) don't show concurrency.", a=x_stamp, b=y_stamp)


def numbers(picture: Picture) -> list[dict[str, Any]]:
    stamps: list[Stamp] = list(picture.stamps.values())
    pairs = model.concurrent_pairs(stamps)
    unequal = sum(stamps[i].lamport != stamps[j].lamport for i, j in pairs)
    rows = [
        number(_("Events"), len(stamps)),
        number(_("Messages received"), len(picture.source)),
        number(_("Event pairs"), len(stamps) * (len(stamps) - 1) // 2),
        number(_("Concurrent pairs"), len(pairs)),
        number(_("Concurrent pairs with different Lamport timestamps"), unequal),
    ]
    if picture.given:
        rows.append(number(_("Wrong vectors"), len(picture.wrong())))
    return rows


def summary(picture: Picture, pair: tuple[Place, Place]) -> str:
    x, y = pair
    past = [picture.name(place) for place in picture.places if picture.relation(place, y) == BEFORE]
    text = _("Event X is {one}, and event Y is {two}. Causal past of {two}: {past}.")
    selection = text.format(one=picture.name(x), two=picture.name(y), past=", ".join(past) or "–")
    return f"{selection} {reason(picture, pair)}"


def log_line(picture: Picture, place: Place) -> str:
    name = picture.name(place)
    action = _("{name} is a local event.", name=name)
    if sender := picture.source.get(place):
        action = _("{name} receives the message from {sender}.", name=name, sender=picture.name(sender))
    elif place in picture.source.values():
        action = _("{name} sends a message.", name=name)
    row, lamport = _format_vector(picture.row(place)), picture.stamps[place].lamport
    return f"{action} " + _("Its vector is {row}, and its Lamport timestamp is {lamport}.", row=row, lamport=lamport)


def notice(labels: Labels | None, broke: str | None, picture: Picture) -> str | None:
    """Describe the first failure of the learner's class, or return None. `broke` is the error from its `compare`."""
    if labels is None:
        return None
    if labels.stopped is not None:
        place = next((p for p in picture.places if p not in labels.vectors), picture.places[-1])
        return _("Your class failed at event {name}: {what}", name=picture.name(place), what=labels.stopped)
    if broke is not None:
        return _("Your compare() failed: {what}", what=broke)
    for place in picture.places:
        actual = labels.vectors[place]
        expected = picture.stamps[place].vector
        if VectorClock({name: count for name, count in actual.items() if count > 0}) != expected:
            text = _("Your class returned {got} for event {name}, but the correct vector is {expected}.")
            return text.format(got=actual, name=picture.name(place), expected=dict(expected.items()))
    return None


def vector_clock_panel(
    clock: Any = None, columns: Mapping[str, Sequence[Event]] | None = None, **params: Any
) -> VectorClockPanel:
    """Open the logical clocks panel.

    `clock` is a class to run instead of the reference: exercise 3.6's `VectorClock(process)`, with `tick`, `send`,
    `receive`, and `compare`. `columns` has the events of two to five processes, as for `models.clocks.possible_order`,
    and the diagram renames them A, B, and so on. `reveal=True` skips the prediction. Raises ValueError if the execution
    is impossible or doesn't fit."""
    if columns is not None:
        events = _lay_out(columns)
        params = {"events": events, "n": len(columns), "pair": events[-2:]} | params
    return VectorClockPanel(clock, **params)
