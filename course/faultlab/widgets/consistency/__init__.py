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
from itertools import pairwise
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
from faultlab.widgets.kit.panel import Panel, hidden_list, number, outcome, part, preset, question

CLIENTS, KEYS = "ABCD", "xyz"
MOMENTS, VALUES, OPERATIONS_MAX = 14, 4, 16
WRITE, READ = "write", "read"
NOTHING = "∅"
EXAMPLE = '{"client": "A", "kind": "write", "key": "x", "value": 1, "from": 0, "to": 2}'
NAMES = {
    "linearizable": N_("linearizable"),
    "sequential": N_("sequential"),
    "causal memory": N_("causal memory"),
    "causal convergence": N_("causal convergence"),
    "causal": N_("causal"),
    "PRAM": N_("PRAM"),
    "writes follow reads": N_("writes follow reads"),
    "monotonic reads": N_("monotonic reads"),
    "monotonic writes": N_("monotonic writes"),
    "read your writes": N_("read your writes"),
}
# The same to somebody who writes and reads on a site.
PROMISES = {
    "read your writes": N_("I see what I wrote"),
    "monotonic reads": N_("What I have seen stays there"),
    "monotonic writes": N_("My changes arrive in my order"),
    "writes follow reads": N_("Who sees my answer also sees the question"),
}
PEOPLE = {"A": N_("Ann"), "B": N_("Bob"), "C": N_("Cleo"), "D": N_("Dan")}
STATUS_WORDS = {OK: N_("satisfied"), VIOLATED: N_("violated"), UNKNOWN: N_("cannot be told")}
# Why a model is violated, by the pattern that its checker found.
PATTERNS = {
    "ThinAirRead": N_("a read returns what nobody wrote: {operations}."),
    "CyclicCO": N_("the causes form a circle: {operations}."),
    "WriteCOInitRead": N_("{first} returns nothing, although {rest} lies in its causal past."),
    "WriteCORead": N_("{first} returns an old value, although its causal past has a newer one: {rest}."),
    "CyclicCF": N_(
        "one read needs the concurrent writes in one order, another read in the opposite order: {operations}."
    ),
    "WriteHBInitRead": N_("{first} returns nothing, although its client must have seen {rest}."),
    "CyclicHB": N_("no single order explains what this client saw: {operations}."),
    "MissedWrite": N_("{first} returns nothing, but must see {rest}."),
    "FutureRead": N_("{first} would have to see {rest}, which its client wrote later."),
    "CyclicVersions": N_("these writes would have to be older than one another: {operations}."),
    "OneOf": N_("one of the session guarantees is broken, but the history does not tell which: {operations}."),
    "RepeatedValue": N_("the same value is written twice, so nobody can tell which write was read: {operations}."),
}


class Editor:
    """The operations of the control as a history. ValueError in one line for what cannot be one. With `people`, clients
    have names, and only what they were promised is judged."""

    def __init__(self, listed: list[dict[str, Any]], people: bool = False) -> None:
        if not 1 <= len(listed) <= OPERATIONS_MAX:
            raise ValueError(_("A history here has 1 to {n} operations.", n=OPERATIONS_MAX))
        self.history = tuple(_operation(item) for item in listed)
        _require_apart(listed)
        self.people = people
        self.verdicts = (
            judged(self.history) if people else {name: check(self.history) for name, check in MODELS.items()}
        )

    def text(self, index: int) -> str:
        client = self.history[index].client
        return f"{_(PEOPLE[client]) if self.people else client} {label(self.history[index])}"

    def texts(self, indices: tuple[int, ...]) -> str:
        return "; ".join(self.text(index) for index in indices)


def _operation(item: Mapping[str, Any]) -> Operation:
    client, kind, key = item.get("client"), item.get("kind"), item.get("key")
    value, start, end = item.get("value"), item.get("from"), item.get("to")
    named = isinstance(client, str) and isinstance(key, str) and len(client) == len(key) == 1
    whole = all(type(n) is int for n in (value, start, end))
    known = named and client in CLIENTS and key in KEYS and kind in (WRITE, READ)
    if not (known and whole and 0 <= start < end <= MOMENTS and 0 <= value <= VALUES):
        raise ValueError(_("An operation looks like {example}, not like {item}.", example=EXAMPLE, item=item))
    if kind == WRITE and value == 0:
        raise ValueError(_("A write writes a number from 1 on: {item}.", item=item))
    if kind == WRITE:
        return Operation(client, (WRITE, key, value), None, start, end)
    return Operation(client, (READ, key), value or None, start, end)


def _require_apart(listed: list[dict[str, Any]]) -> None:
    for client in CLIENTS:
        own = sorted((item["from"], item["to"]) for item in listed if item["client"] == client)
        if any(later[0] < earlier[1] for earlier, later in pairwise(own)):
            raise ValueError(_("Operations of client {client} overlap: a client does one at a time.", client=client))


def label(operation: Operation) -> str:
    """An operation as a bar says it: x=1 wrote 1, x→1 read it, x→∅ found nothing."""
    if operation.call[0] == WRITE:
        return f"{operation.call[1]}={operation.call[2]}"
    return f"{operation.call[1]}→{NOTHING if operation.result is None else operation.result}"


def reason(editor: Editor, verdict: Verdict) -> str:
    """A sentence on a verdict, in the learner's language."""
    if verdict.order is not None:
        order = "; ".join(editor.text(index) for index in verdict.order)
        return _("one order explains every answer: {order}.", order=order)
    if verdict.status == OK:
        return _("nothing in the history contradicts it.")
    if editor.people and verdict.status == VIOLATED:
        return _("these do not fit together: {operations}.", operations=editor.texts(verdict.operations))
    if verdict.pattern in PATTERNS:
        first, rest = verdict.operations[:1], verdict.operations[1:]
        return _(
            PATTERNS[verdict.pattern],
            operations=editor.texts(verdict.operations),
            first=editor.texts(first),
            rest=editor.texts(rest),
        )
    if verdict.model == "linearizable" and verdict.status == VIOLATED:
        return _(
            "{operation} fits nowhere: one order explains all earlier answers, but none explains this one too.",
            operation=editor.texts(verdict.operations[:1]),
        )
    if verdict.status == VIOLATED:
        return _(
            "no order explains every answer and keeps the order of each client; the longest one stops"
            " before: {operations}.",
            operations=editor.texts(verdict.operations),
        )
    return _("the search was given up.")


class HistoryPanel(Panel):
    """A history, the map of models, verdicts; see the module's docstring."""

    topic = "consistency"

    def __init__(self, *, seed: int = 1, reveal: bool = False, **params: Any) -> None:
        self.sessions = params.get("part") == "sessions"
        super().__init__(seed=seed, reveal=reveal, **params)

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("Which consistency models does this history satisfy?"),
            "chance": False,
            "question": _which("linearizable", "sequential"),
            "controls": [hidden_list("operations", written("A x=1 0-3", "B x>1 5-7", "B x=2 8-10", "A x>2 11-13"))],
            "presets": complaints() if self.sessions else self._presets(),
            "parts": {"sessions": self._sessions()},
            "words": self._words(),
            "views": {"run": _("History")},
            "reading": _("Filled bars write, hollow ones read. Drag a bar, or the end of the chosen one."),
        }

    def _sessions(self) -> dict[str, Any]:
        return part(
            [one["name"] for one in complaints()],
            [],
            ["run", "words"],
            title=_("Four promises to somebody who writes and reads"),
            question=complaints()[0]["question"],
            reading=_("x=1 puts something on the page. x→1 finds it there, x→∅ does not. The same with y."),
            words=self._words() | {
                "names": {name: _(NAMES[name]) for name in PROMISES},
                "promises": {name: _(text) for name, text in PROMISES.items()},
                "people": {name: _(text) for name, text in PEOPLE.items()},
                "own": _("What {name} did"),
                "key": _("thing"),
                "kept": _("kept"),
                "signs": self._words()["signs"][3:],
            },
            plain=True,
        )  # fmt: skip

    @staticmethod
    def _presets() -> list[dict[str, Any]]:
        return [
            preset(
                "turns",
                _("One after the other"),
                _("no two operations overlap, and each read returns the latest write. Move them and see what breaks."),
                question=_which("linearizable", "sequential"),
            ),
            preset(
                "stale",
                _("A late reader"),
                _("B reads long after A has its answer. Which order counts: the clock’s, or that of each client?"),
                question=_which("linearizable", "sequential"),
                operations=written("A x=1 0-3", "B x>0 5-7", "B x>1 9-11"),
            ),
            preset(
                "dekker",
                _("Each misses the other"),
                _("each writes and then looks at the other. Whose write was first?"),
                question=_which("sequential", "causal memory"),
                operations=written("A x=1 0-3", "A y>0 5-8", "B y=2 0-3", "B x>0 5-8"),
            ),
            preset(
                "opposite",
                _("In opposite orders"),
                _("two concurrent writes, and each client sees its own one first."),
                question=_which("causal memory", "causal convergence"),
                operations=written("A x=1 0-2", "A x>1 4-6", "A x>2 8-10", "B x=2 0-2", "B x>2 4-6", "B x>1 8-10"),
            ),
            preset(
                "arbiter",
                _("The later write wins"),
                _("when B reads z, it has not yet heard from A. Later it has, but its own x still wins."),
                question=_which("causal memory", "causal convergence"),
                operations=written(
                    "A z=1 0-2", "A x=1 3-5", "A y=1 6-8", "B x=2 0-2", "B z>0 3-5", "B y>1 9-11", "B x>2 12-14"
                ),
            ),
            preset(
                "mind",
                _("Changed its mind"),
                _("B has written 2, sees 1, and then 2 again."),
                question=_which("causal memory", "causal"),
                operations=written("A x=1 0-2", "A x>2 4-6", "B x=2 0-2", "B x>1 4-6", "B x>2 8-10"),
            ),
            preset(
                "answer",
                _("An answer without its question"),
                _("C reads what B wrote after it had read A."),
                question=_which("causal", "PRAM"),
                operations=written("A x=1 0-2", "B x>1 3-5", "B y=2 6-8", "C y>2 9-11", "C x>0 12-14"),
            ),
            preset(
                "own",
                _("Where is what I wrote?"),
                _("a client does not find its own write."),
                question=_which("PRAM", "read your writes"),
                operations=written("A x=1 0-3", "A x>0 5-8"),
            ),
        ]

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "names": {name: _(text) for name, text in NAMES.items()},
            "status": {status: _(text) for status, text in STATUS_WORDS.items()},
            "own": _("Operation of {name}"),
            "write": _("Write"),
            "read": _("Read"),
            "key": _("register"),
            "value": _("value"),
            "remove": _("Remove"),
            "add": _("New operation"),
            "add_to": _("New operation of {name}"),
            "span": _("from {from} to {to}"),
            "end": _("End of the chosen operation"),
            "map": _("Which model implies which: an arrow leads from the stronger one"),
            "sessions": _("session guarantees"),
            "time": _("time →"),
            "signs": [
                _("x=1 writes 1 to the register x. x→1 reads 1 there, x→∅ finds nothing."),
                _("Choose a model: ⚠ marks what violates it, numbers are an order that explains every answer."),
                _("An arrow leads from a model to one that it implies."),
                _("Keys: the arrows move a bar or its end, Delete removes it."),
            ],
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        editor = Editor(params["operations"], self.sessions)
        return {
            "operations": [
                {**item, "text": label(operation)}
                for item, operation in zip(params["operations"], editor.history, strict=True)
            ],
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
                f"{_(NAMES[name])} – {_(STATUS_WORDS[verdict.status])}: {reason(editor, verdict)}"
                for name, verdict in editor.verdicts.items()
            ],
            "notice": None,
        }


def complaints() -> list[dict[str, Any]]:
    """What users tell, each time with what they did and saw."""

    def asked(text: str) -> dict[str, Any]:
        options = [*((name, _(NAMES[name])) for name in PROMISES), ("none", _("not one of them"))]
        return question(text, options, name="promise")

    return [
        preset(
            "comment",
            _("A comment that is not there"),
            _("Ann’s second bar. Drag it to the right: does waiting mend it, or only another answer?"),
            asked(_("Ann posts a comment and reloads the page. The comment is not there. Which promise was broken?")),
            operations=written("A x=1 0-3", "A x>0 5-8", "B x>1 6-9"),
        ),
        preset(
            "phone",
            _("A call to Bob"),
            _("who wrote, and who looked? Then let Ann herself look, and find nothing."),
            asked(
                _("Ann posts a comment and calls Bob. He opens the page, and it is not there. Which "
                  "promise was broken?")
            ),
            operations=written("A x=1 0-3", "B x>0 5-7", "B x>1 10-12"),
        ),
        preset(
            "answer",
            _("“At six!”"),
            _("x is Ann’s line, y is Bob’s. What did Bob know when he wrote?"),
            asked(
                _("Ann asks when they will meet. Bob reads it and writes “At six!” Cleo finds only Bob’s line. Which "
                  "promise was broken?")
            ),
            operations=written("A x=1 0-2", "B x>1 3-5", "B y=1 6-8", "C y>1 9-11", "C x>0 12-14"),
        ),
        preset(
            "gone",
            _("Gone again"),
            _("Bob’s two bars. Which copy of the data may have answered him the second time?"),
            asked(_("Bob reads Ann’s new comment. He reloads the page, and it is gone. Which promise was broken?")),
            operations=written("A x=1 0-2", "B x>1 4-6", "B x>0 9-11"),
        ),
        preset(
            "album",
            _("A private album"),
            _("x closes the album, y is the photo. What if Ann had done it the other way round?"),
            asked(
                _("Ann closes her album to strangers, then puts a photo into it. Bob, a stranger, sees the photo. "
                  "Which promise was broken?")
            ),
            operations=written("A x=1 0-2", "A y=1 4-6", "B y>1 8-10", "B x>0 11-13"),
        ),
    ]  # fmt: skip


def broken_promise(editor: Editor) -> dict[str, Any]:
    """The promise that was broken. Where there are several, no option is the right one."""
    broken = [name for name, verdict in editor.verdicts.items() if verdict.status == VIOLATED]
    if not broken:
        return outcome("none", _("All four are kept. What others write may take its time."))
    told = " ".join(
        _("“{name}”: {why}", name=_(PROMISES[name]), why=reason(editor, editor.verdicts[name])) for name in broken
    )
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
        ("first", _("Only “{name}”", name=_(NAMES[first]))),
        ("second", _("Only “{name}”", name=_(NAMES[second]))),
        ("neither", _("Neither model")),
    ]
    text = _(
        "Which of these does the history satisfy: “{first}”, “{second}”?",
        first=_(NAMES[first]),
        second=_(NAMES[second]),
    )
    return question(text, options, name=f"{first}/{second}")


# The pairs that are asked about.
PAIRS = (
    ("linearizable", "sequential"),
    ("sequential", "causal memory"),
    ("causal memory", "causal convergence"),
    ("causal memory", "causal"),
    ("causal", "PRAM"),
    ("PRAM", "read your writes"),
)


def answers(editor: Editor) -> dict[str, Any]:
    found = {}
    for pair in PAIRS:
        one, two = (editor.verdicts[name] for name in pair)
        # A model that holds needs no reason beside one that does not.
        told_of = [name for name in pair if not editor.verdicts[name].ok] or pair[:1]
        sentences = [
            _("“{name}”: {why}", name=_(NAMES[name]), why=reason(editor, editor.verdicts[name])) for name in told_of
        ]
        # Where a checker cannot tell, no option is the right one.
        told = UNKNOWN not in (one.status, two.status)
        answer = {(True, True): "both", (True, False): "first", (False, True): "second", (False, False): "neither"}
        found["/".join(pair)] = outcome(answer[one.ok, two.ok] if told else "", " ".join(sentences))
    return found


def numbers(editor: Editor) -> list[dict[str, Any]]:
    statuses = [verdict.status for verdict in editor.verdicts.values()]
    rows = [(_("operations"), len(editor.history)), (_("models satisfied"), statuses.count(OK))]
    rows.append((_("models violated"), statuses.count(VIOLATED)))
    if UNKNOWN in statuses:
        rows.append((_("cannot be told"), statuses.count(UNKNOWN)))
    return [number(text, count) for text, count in rows]


def summary(editor: Editor) -> str:
    """The strongest models that hold: those that no other one that holds implies."""
    good = [name for name, verdict in editor.verdicts.items() if verdict.ok]
    strongest = [name for name in good if not any(name in _weaker(other) for other in good)]
    bad = [name for name, verdict in editor.verdicts.items() if verdict.status == VIOLATED]
    return _(
        "Strongest models satisfied: {good}. Violated: {bad}.",
        good=", ".join(_(NAMES[name]) for name in strongest) or "–",
        bad=", ".join(_(NAMES[name]) for name in bad) or "–",
    )


def _weaker(name: str) -> set[str]:
    """Everything that a model implies, directly or not."""
    found: set[str] = set()
    for weaker in IMPLIES.get(name, ()):
        found |= {weaker} | _weaker(weaker)
    return found


def from_history(history: History) -> list[dict[str, Any]]:
    """A history as the panel keeps it: clients become A, B, ..., moments become whole numbers in the same order.

    ValueError for what the panel does not draw: see the module's docstring, and `MOMENTS` distinct moments.
    """
    operations = checked(history)
    if any(operation.pending or operation.failed for operation in operations):
        raise ValueError(_("This panel draws only operations that were answered."))
    moments = sorted({at for o in operations for at in (o.called_s, o.returned_s) if at is not None})
    clients = sorted({operation.client for operation in operations})
    if len(moments) > MOMENTS + 1 or len(clients) > len(CLIENTS):
        raise ValueError(_("This panel draws at most {n} clients and {m} moments.", n=len(CLIENTS), m=MOMENTS + 1))
    return [_item(operation, CLIENTS[clients.index(operation.client)], moments) for operation in operations]


def _item(operation: Operation, client: str, moments: list[float]) -> dict[str, Any]:
    name, key, *arguments = operation.call
    value = arguments[0] if name == WRITE else operation.result or 0
    start, end = moments.index(operation.called_s), moments.index(operation.returned_s or 0.0)
    return {"client": client, "kind": name, "key": key, "value": value, "from": start, "to": end}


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
