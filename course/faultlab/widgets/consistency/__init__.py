"""The panel of consistency models: a small history is edited by hand, and every model of the map says what it thinks.

1. A history is a list of operations of at most four clients on registers x, y and z: a write or a read of one register,
   from its call to its answer. Nothing has been written before, so a read may also return nothing.
2. The verdicts are those of the checkers in `sim.history`, under the names of Jepsen's map; the arrows between them are
   `IMPLIES`. A model that is implied and yet violated would be an error of the checkers, and a test looks for it.
3. The reason is told in the learner's language from what the checker found: the pattern, and the operations that show
   it. Where one order explains the history, its numbers stand at the operations.
4. Bars that only touch are concurrent: where one returns at the moment of another's call, either may come first.

Left out: operations that were never answered or were refused, and objects other than registers.

`history_panel(part="sessions")` asks about the four session guarantees alone, for those who begin: `complaints.py`.
"""

from __future__ import annotations

from collections.abc import Mapping
from itertools import permutations
from typing import Any

from faultlab.i18n import N_, _
from faultlab.sim.history import (
    GUARANTEES,
    IMPLIES,
    MODELS,
    OK,
    UNKNOWN,
    VIOLATED,
    History,
    Operation,
    Verdict,
    checked,
)
from faultlab.widgets.consistency.complaints import judged
from faultlab.widgets.kit import guide
from faultlab.widgets.kit.panel import Panel, hidden_list, number, outcome, part, preset, question

CLIENTS, KEYS = "ABCD", "xyz"
MOMENTS, VALUES, OPERATIONS_MAX = 14, 4, 16
WRITE, READ = "write", "read"
NOTHING = "∅"
EXAMPLE = '{"client": "A", "kind": "write", "key": "x", "value": 1, "from": 0, "to": 2}'
NAMES = {
    "linearizable": N_("linearizability"),
    "sequential": N_("sequential consistency"),
    "causal memory": N_("causal memory"),
    "causal convergence": N_("causal convergence"),
    "causal": N_("causal consistency"),
    "PRAM": N_("PRAM"),
    "writes follow reads": N_("writes follow reads"),
    "monotonic reads": N_("monotonic reads"),
    "monotonic writes": N_("monotonic writes"),
    "read your writes": N_("read-your-writes"),
}
# The same to somebody who writes and reads on a site.
PROMISES = {
    "read your writes": N_("You always see your own writes"),
    "monotonic reads": N_("Once you see a write, you keep seeing it"),
    "monotonic writes": N_("Your writes are applied in order"),
    "writes follow reads": N_("A write appears after what its author read"),
}
# The chapter doesn't define all of these models, so the picture does.
_DEFINITIONS = {
    "linearizable": N_("Once a write finishes, every later read must see it"),
    "sequential": N_("Writes may show up late, but all clients share one order of events"),
    "causal memory": N_("Each client sticks to its own order, with causes before effects"),
    "causal convergence": N_("Causes come first, and all clients resolve conflicts the same way"),
    "causal": N_("If you see a write, you also see the writes that led to it"),
    "PRAM": N_("Each client's writes are seen in order"),
}
PEOPLE = {"A": N_("Ann"), "B": N_("Bob"), "C": N_("Cleo"), "D": N_("Dan")}
STATUS_WORDS = {OK: N_("satisfied"), VIOLATED: N_("violated"), UNKNOWN: N_("inconclusive")}
# Why a model is violated, by the pattern that its checker found.
PATTERNS = {
    "ThinAirRead": N_("A read returned a value that was never written: {operations}."),
    "CyclicCO": N_("These operations form a causal cycle: {operations}."),
    "WriteCOInitRead": N_("The read {first} found no value, even though the write {rest} is in its causal past."),
    "WriteCORead": N_("The read {first} is stale, because its causal past has a newer write: {rest}."),
    "CyclicCF": N_("Two reads saw concurrent writes in opposite orders: {operations}."),
    "WriteHBInitRead": N_("The read {first} missed the write {rest}, which must precede it."),
    "CyclicHB": N_("No single order of writes explains this client's reads: {operations}."),
    "MissedWrite": N_("The read {first} missed the write {rest}."),
    "FutureRead": N_("The read {first} would have to see {rest}, which the same client wrote later."),
    "CyclicVersions": N_("These writes can't be ordered, because each would have to precede another: {operations}."),
    "OneOf": N_("These operations violate a session guarantee, but the history doesn't show which one: {operations}."),
    "RepeatedValue": N_(
        "The same value was written twice, so the checker can't tell which write was read: {operations}."
    ),
}


class Editor:
    """The operations of the control as a history. ValueError in one line for what cannot be one. With `people`, clients
    have names, and only what they were promised is judged."""

    def __init__(self, listed: list[dict[str, Any]], people: bool = False) -> None:
        if not 1 <= len(listed) <= OPERATIONS_MAX:
            raise ValueError(_("The number of operations must be between 1 and {n}.", n=OPERATIONS_MAX))
        self.history = tuple(_operation(item) for item in listed)
        for one, other in permutations(listed, 2):
            if one["client"] == other["client"] and one["from"] <= other["from"] < one["to"]:
                text = N_("Client {client} has overlapping operations. Move them apart.")
                raise ValueError(_(text, client=one["client"]))
        self.people = people
        self.verdicts = (
            judged(self.history) if people else {name: check(self.history) for name, check in MODELS.items()}
        )

    def text(self, index: int) -> str:
        client = self.history[index].client
        return f"{_(PEOPLE[client]) if self.people else client} {label(self.history[index])}"

    def texts(self, indices: tuple[int, ...]) -> str:
        return ", ".join(self.text(index) for index in indices)


def _operation(item: Mapping[str, Any]) -> Operation:
    client, kind, key = item.get("client"), item.get("kind"), item.get("key")
    value, start, end = item.get("value"), item.get("from"), item.get("to")
    named = isinstance(client, str) and isinstance(key, str) and len(client) == len(key) == 1
    whole = all(type(n) is int for n in (value, start, end))
    known = named and client in CLIENTS and key in KEYS and kind in (WRITE, READ)
    if not (known and whole and 0 <= start < end <= MOMENTS and 0 <= value <= VALUES):
        raise ValueError(_("Invalid operation: {item}. Use this format: {example}.", example=EXAMPLE, item=item))
    if kind == WRITE and value == 0:
        raise ValueError(_("Invalid write: {item}. Use a value of 1 or more.", item=item))
    if kind == WRITE:
        return Operation(client, (WRITE, key, value), None, start, end)
    return Operation(client, (READ, key), value or None, start, end)


def label(operation: Operation) -> str:
    """An operation as a bar says it: x=1 wrote 1, x→1 read it, x→∅ found nothing."""
    if operation.call[0] == WRITE:
        return f"{operation.call[1]}={operation.call[2]}"
    return f"{operation.call[1]}→{NOTHING if operation.result is None else operation.result}"


def _title(model: str) -> str:
    """A model's name as a label. `str.capitalize` would lowercase the rest of PRAM."""
    name = _(NAMES[model])
    return name[0].upper() + name[1:]


def _check_text(editor: Editor, model: str) -> str:
    if model == "sequential" and editor.verdicts[model].ok and not editor.verdicts["linearizable"].ok:
        return _("A write may take effect late, and then one shared order explains every read.")
    for write, read in permutations(editor.history if model == "linearizable" else (), 2):
        missed = write.call[0] == WRITE and read.call == (READ, write.call[1]) and read.result is None
        if missed and (write.returned_s or 0) < read.called_s:
            text = N_("{client} starts reading after the write has finished, so {key} can't still be empty.")
            return _(text, client=read.client, key=read.call[1])
    return reason(editor, editor.verdicts[model])


def reason(editor: Editor, verdict: Verdict) -> str:
    """A sentence on a verdict, in the learner's language."""
    if verdict.order is not None:
        return _("This order of operations explains every read: {order}.", order=editor.texts(verdict.order))
    if verdict.status == OK:
        return _("The checker found no violation in this history.")
    if editor.people and verdict.status == VIOLATED:
        return _("Conflicting operations: {operations}.", operations=editor.texts(verdict.operations))
    if verdict.pattern in PATTERNS:
        first, rest = verdict.operations[:1], verdict.operations[1:]
        return _(
            PATTERNS[verdict.pattern],
            operations=editor.texts(verdict.operations),
            first=editor.texts(first),
            rest=editor.texts(rest),
        )
    if verdict.model == "linearizable" and verdict.status == VIOLATED:
        client = editor.history[verdict.operations[0]].client
        return _("No order that respects real time explains what {client} reads.", client=client)
    if verdict.status == VIOLATED:
        return _("No order that keeps each client's sequence explains {read}.", read=editor.texts(verdict.operations))
    return _("The checker reached its search limit without a result.")


class HistoryPanel(Panel):
    """A history, the map of models, verdicts; see the module's docstring."""

    topic = "consistency"

    def __init__(self, *, seed: int = 1, reveal: bool = False, **params: Any) -> None:
        self.sessions = params.get("part") == "sessions"
        super().__init__(seed=seed, reveal=reveal, **params)

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("Checking a history against consistency models"),
            "chance": False,
            "question": _which("linearizable", "sequential"),
            "controls": [hidden_list("operations", written("A x=1 0-3", "B x>1 5-7", "B x=2 8-10", "A x>2 11-13"))],
            "presets": complaints() if self.sessions else self._presets(),
            "parts": {"sessions": self._sessions()},
            "words": self._words(),
            "views": {"run": _("History")},
            "reading": _("A consistency model is a rule about what a read may return."),
        }

    def _sessions(self) -> dict[str, Any]:
        # The chapter explains the other four complaints above the panel.
        stories = sorted(complaints(), key=lambda one: one["name"] != "phone")
        return part(
            [one["name"] for one in stories],
            [],
            ["run", "words"],
            title=_("The four session guarantees"),
            question=stories[0]["question"],
            words=self._words() | {
                "people": {name: _(text) for name, text in PEOPLE.items()},
                "own": _("{name}'s operation"),
                "key": _("Data item"),
                "replica": _("Replica {name}"),
                "call": _("Phone call"),
                "fresh": _("Nothing seen or written yet"),
                "all_hold": _("All four guarantees hold"),
                "broken": _("{name} is violated"),
                "signs": self._words()["signs"][3:],
            },
            reading=_("Each lane is one user's session."),
            plain=True,
        )  # fmt: skip

    @staticmethod
    def _presets() -> list[dict[str, Any]]:
        return [
            preset("turns", _("No overlap"), _("Every read returns the latest write, so all the models hold.")),
            preset(
                "stale",
                _("One write, two reads"),
                _("Sequential consistency ignores real time, so it allows stale reads."),
                operations=written("A x=1 0-3", "B x>0 5-7", "B x>1 9-11"),
            ),
            preset(
                "dekker",
                _("Two missed writes"),
                _("In any single order, one write comes first, so the other client would see it."),
                question=_which("sequential", "causal memory"),
                operations=written("A x=1 0-3", "A y>0 5-8", "B y=2 0-3", "B x>0 5-8"),
            ),
            preset(
                "opposite",
                _("Opposite orders"),
                _("Each client sees its own write first, so A and B end up with different values of x."),
                question=_which("causal memory", "causal convergence"),
                operations=written("A x=1 0-2", "A x>1 4-6", "A x>2 8-10", "B x=2 0-2", "B x>2 4-6", "B x>1 8-10"),
            ),
            preset(
                "arbiter",
                _("Late conflict resolution"),
                _("B's write to x is ordered after A's, so B should have seen A's earlier write to z when it read z."),
                question=_which("causal memory", "causal convergence"),
                operations=written(
                    "A z=1 0-2", "A x=1 3-5", "A y=1 6-8", "B x=2 0-2", "B z>0 3-5", "B y>1 9-11", "B x>2 12-14"
                ),
            ),
            preset(
                "mind",
                _("Flip-flopping reads"),
                _("Each of B's reads is valid by itself, but no single order explains both."),
                question=_which("causal memory", "causal"),
                operations=written("A x=1 0-2", "A x>2 4-6", "B x=2 0-2", "B x>1 4-6", "B x>2 8-10"),
            ),
            preset(
                "answer",
                _("Reply without the question"),
                _("PRAM lets C see y without x, because different clients wrote them."),
                question=_which("causal", "PRAM"),
                operations=written("A x=1 0-2", "B x>1 3-5", "B y=2 6-8", "C y>2 9-11", "C x>0 12-14"),
            ),
            preset(
                "own",
                _("Missing own write"),
                _("PRAM implies read-your-writes, so a client that misses its own write violates both."),
                question=_which("PRAM", "read your writes"),
                operations=written("A x=1 0-3", "A x>0 5-8"),
            ),
        ]

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "names": {name: _title(name) for name in NAMES},
            "status": {status: _(text) for status, text in STATUS_WORDS.items()},
            "own": _("Client {name}'s operation"),
            "write": _("Write"),
            "read": _("Read"),
            "promises": {name: _(text) for name, text in (PROMISES | _DEFINITIONS).items()},
            "time": _("Real time"),
            "allows": {OK: _("Allows it"), VIOLATED: _("Forbids it")},
            "effects": [_("in effect by now"), _("takes effect late")],
            "missed": _("empty"),
            "key": _("Register"),
            "value": _("Value"),
            "remove": _("Remove"),
            "add": _("New operation"),
            "add_to": _("Add an operation for {name}"),
            "span": _("from {from} to {to}"),
            "end": _("End of the selected operation"),
            "map": _("Consistency models, with arrows from stronger to weaker"),
            "sessions": _("Session guarantees"),
            "signs": [
                _("x=1 writes 1 to register x, x→1 is a read that returns 1, and x→∅ is a read that finds no value."),
                _("Select a model: ⚠ marks the operations that violate it, and numbers show a valid order."),
                _("Each arrow points from a stronger model to a weaker one that it implies."),
                _("Use the arrow keys to move or resize the selected bar, and Delete to remove it."),
            ],
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        editor = Editor(params["operations"], self.sessions)
        operations = params["operations"]
        story = _story(operations) if self.sessions else []
        return {
            "story": story,
            "guide": [_step(event, i) for i, event in enumerate(story)],
            "checks": {name: _check_text(editor, name) for name in editor.verdicts},
            "operations": [{**item, "text": label(one)} for item, one in zip(operations, editor.history, strict=True)],
            "clients": list(CLIENTS),
            "moments": MOMENTS,
            "values": VALUES,
            "keys": list(KEYS),
            "most": OPERATIONS_MAX,
            "implies": {name: list(weaker) for name, weaker in IMPLIES.items()},
            "guarantees": list(GUARANTEES),
            "models": {
                name: {
                    "status": verdict.status,
                    "reason": reason(editor, verdict),
                    "operations": list(verdict.operations) if verdict.status != OK else [],
                    "order": list(verdict.order or ()),
                }
                for name, verdict in editor.verdicts.items()
            },
            "answers": {"promise": broken_promise(editor)} if self.sessions else answers(editor),
            "numbers": numbers(editor),
            "summary": broken_promise(editor)["because"] if self.sessions else summary(editor),
            "log": [
                f"{_title(k)}: {_(STATUS_WORDS[v.status])}. {reason(editor, v)}" for k, v in editor.verdicts.items()
            ],
        }


def _story(operations: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return a scenario's events in the words of its question. An edited history has no story."""
    name = next((one["name"] for one in complaints() if one["params"]["operations"] == operations), None)
    if name is None:
        return []
    stories = {"answer": {"x": _("question"), "y": _("reply")}, "album": {"x": _("restriction"), "y": _("photo")}}
    nouns = stories.get(name, {"x": _("comment")})
    verbs = {(WRITE, 1): _("adds"), (READ, 1): _("sees"), (READ, 0): _("can't see")}
    events = []
    for index, one in enumerate(operations):
        # Replica 1 takes the writes, and the write to x is slow to reach replica 2.
        replica = 2 if one["kind"] == READ and (one["key"], one["value"]) != ("x", 1) else 1
        words = {"verb": verbs[one["kind"], one["value"]], "noun": nouns[one["key"]]}
        events.append(one | words | {"index": index, "replica": replica})
    if name == "phone":
        events.insert(1, {"client": "A", "callee": "B"})
    return events


def _step(event: dict[str, Any], position: int) -> guide.Step:
    """Return the step for an event of a story. For any other history, the picture makes a step for each model."""
    if "callee" in event:
        text = _("Ann calls Bob. The call doesn't go through the site, so it's part of neither session.")
        return guide.step(text, position)
    text = N_("{who} {verb} the {noun} on replica {n}.")
    if not event["value"]:
        text = N_("{who}'s read goes to replica 2, which doesn't have the {noun} yet.")
    caption = _(text, who=_(PEOPLE[event["client"]]), n=event["replica"], **event)
    return guide.step(caption, position, key=not event["value"])


def complaints() -> list[dict[str, Any]]:
    """What users tell, each time with what they did and saw."""

    def asked(text: str) -> dict[str, Any]:
        options = [*((name, _title(name)) for name in PROMISES), ("none", _("None of these"))]
        return question(text + " " + _("Which guarantee was violated, if any?"), options, name="promise")

    return [
        preset(
            "comment",
            _("Missing comment"),
            _("Sending Ann's reads to the replica that took her write would prevent this."),
            asked(_("Ann posts a comment and reloads the page, but her comment isn't there.")),
            operations=written("A x=1 0-3", "A x>0 5-8", "B x>1 6-9"),
        ),
        preset(
            "phone",
            _("Phone call"),
            _("The site doesn't know about the call, so nothing requires it to show Bob the comment right away."),
            asked(_("Ann posts a comment and calls Bob. He opens the page, but the comment isn't there.")),
            operations=written("A x=1 0-3", "B x>0 5-7", "B x>1 10-12"),
        ),
        preset(
            "answer",
            _("Reply without the question"),
            _("Bob read the question before replying, so every replica should apply the question first."),
            asked(_("Bob replies to Ann's question. Cleo sees the reply but not the question.")),
            operations=written("A x=1 0-2", "B x>1 3-5", "B y=1 6-8", "C y>1 9-11", "C x>0 12-14"),
        ),
        preset(
            "gone",
            _("Vanishing comment"),
            _("Bob's second read went to a replica that was further behind than the first."),
            asked(_("Bob sees Ann's new comment. He reloads the page, and the comment is gone.")),
            operations=written("A x=1 0-2", "B x>1 4-6", "B x>0 9-11"),
        ),
        preset(
            "album",
            _("Private album"),
            _("Bob's replica applied Ann's writes out of order."),
            asked(_("Ann makes her album private, then adds a photo. Bob, a stranger, can see the photo.")),
            operations=written("A x=1 0-2", "A y=1 4-6", "B y>1 8-10", "B x>0 11-13"),
        ),
    ]


def broken_promise(editor: Editor) -> dict[str, Any]:
    """The promise that was broken. Where there are several, no option is the right one."""
    broken = [name for name, verdict in editor.verdicts.items() if verdict.status == VIOLATED]
    if not broken:
        return outcome("none", _("All four guarantees hold. None says how soon others must see a write."))
    told = " ".join(_('The site should guarantee: "{promise}."', promise=_(PROMISES[name])) for name in broken)
    return outcome(broken[0] if len(broken) == 1 else "", told)


def written(*texts: str) -> list[dict[str, Any]]:
    """Operations as the presets write them: "A x=1 0-3" writes, "B x>1 5-7" reads 1, "B x>0 5-7" finds nothing."""
    listed = []
    for text in texts:
        client, what, moments = text.split()
        start, end = moments.split("-")
        kind = WRITE if what[1] == "=" else READ
        operation = {"client": client, "kind": kind, "key": what[0], "value": int(what[2:])}
        listed.append(operation | {"from": int(start), "to": int(end)})
    return listed


def _which(first: str, second: str) -> dict[str, Any]:
    options = [
        ("both", _("Both models")),
        ("first", _("Only {name}", name=_(NAMES[first]))),
        ("second", _("Only {name}", name=_(NAMES[second]))),
        ("neither", _("Neither model")),
    ]
    text = _("Clients got these results from a store that started empty. Which models allow that?")
    return question(text, options, name=f"{first}/{second}")


# The pairs that are asked about.
PAIRS = (
    ("linearizable", "sequential"), ("sequential", "causal memory"), ("causal memory", "causal convergence"),
    ("causal memory", "causal"), ("causal", "PRAM"), ("PRAM", "read your writes"),
)  # fmt: skip


def answers(editor: Editor) -> dict[str, Any]:
    found = {}
    for pair in PAIRS:
        one, two = (editor.verdicts[name] for name in pair)
        # A model that holds needs no reason beside one that does not.
        told_of = [name for name in pair if not editor.verdicts[name].ok] or pair[:1]
        sentences = dict.fromkeys(reason(editor, editor.verdicts[name]) for name in told_of)
        # Where a checker cannot tell, no option is the right one.
        answer = {(OK, OK): "both", (OK, VIOLATED): "first", (VIOLATED, OK): "second", (VIOLATED, VIOLATED): "neither"}
        found["/".join(pair)] = outcome(answer.get((one.status, two.status), ""), " ".join(sentences))
    return found


def numbers(editor: Editor) -> list[dict[str, Any]]:
    statuses = [verdict.status for verdict in editor.verdicts.values()]
    rows = [(_("Operations"), len(editor.history)), (_("Models satisfied"), statuses.count(OK))]
    rows.append((_("Models violated"), statuses.count(VIOLATED)))
    if UNKNOWN in statuses:
        rows.append((_("Inconclusive checks"), statuses.count(UNKNOWN)))
    return [number(text, count) for text, count in rows]


def summary(editor: Editor) -> str:
    """The strongest models that hold: those that no other one that holds implies."""
    good = [name for name, verdict in editor.verdicts.items() if verdict.ok]
    strongest = [name for name in good if not any(name in _weaker(other) for other in good)]
    bad = [name for name, verdict in editor.verdicts.items() if verdict.status == VIOLATED]
    return _(
        "Strongest models satisfied: {good}. Models violated: {bad}.",
        good=", ".join(_(NAMES[name]) for name in strongest) or "–",
        bad=", ".join(_(NAMES[name]) for name in bad) or "–",
    )


def _weaker(name: str) -> set[str]:
    """Everything that a model implies, directly or not."""
    direct = IMPLIES.get(name, ())
    return set(direct).union(*map(_weaker, direct))


def from_history(history: History) -> list[dict[str, Any]]:
    """A history as the panel keeps it: clients become A, B, ..., moments become whole numbers in the same order.

    ValueError for what the panel does not draw: see the module's docstring, and `MOMENTS` distinct moments.
    """
    operations = checked(history)
    if any(operation.pending or operation.failed for operation in operations):
        raise ValueError(_("This panel can't show pending or failed operations. Remove them from the history."))
    moments = sorted({at for o in operations for at in (o.called_s, o.returned_s) if at is not None})
    clients = sorted({operation.client for operation in operations})
    if len(moments) > MOMENTS + 1 or len(clients) > len(CLIENTS):
        raise ValueError(
            _(
                "The history is too large for this panel. Reduce the number of clients to {n} and the "
                "number of distinct timestamps to {m}.",
                n=len(CLIENTS),
                m=MOMENTS + 1,
            )
        )
    listed = []
    for one in operations:
        name, key, *arguments = one.call
        client, value = CLIENTS[clients.index(one.client)], arguments[0] if name == WRITE else one.result or 0
        start, end = moments.index(one.called_s), moments.index(one.returned_s or 0.0)
        listed.append({"client": client, "kind": name, "key": key, "value": value, "from": start, "to": end})
    return listed


def history_panel(history: History | None = None, **params: Any) -> HistoryPanel:
    """The panel of consistency models. `history`: operations of registers x, y, z with the values 1 to 4, at most four
    clients and sixteen operations; by default a small one to begin with. `reveal=True` shows the verdicts without
    asking for a prediction; `part="sessions"` asks which promise to a user was broken, for those who begin. ValueError
    for a history that the panel cannot draw.
    """
    if history is not None:
        listed = from_history(history)
        Editor(listed)
        params = {"operations": listed} | params
    return HistoryPanel(**params)
