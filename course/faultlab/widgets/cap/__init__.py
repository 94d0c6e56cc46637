"""The CAP panel: one register on several nodes, a cut that can be moved, and what every client got.

    cap_panel()                           a majority goes on, the rest refuses
    cap_panel(preset="ap_heal")           another situation to begin with
    cap_panel(part="coasts")              two coasts without a link, for those who begin
    cap_panel(MyRegister)                 the same runs with a class of yours

The nodes run `models/cap_register.py`. A scenario is a list of faults and requests, whose clients never time out.
`account.py` checks the history for linearizability, stale reads, and lost writes. Availability follows Gilbert and
Lynch (2002): every request to a running node must succeed, so serving only the majority side doesn't count.
Rejections and missing responses both count as failures. You can move a partition, and add crashes and pauses.

A class of yours keeps the contract of exercise 3.1, task 1: `("write", key, value)` and `("read", key)` are replied to
or refused. What a node holds is looked up in its fields, in the first mapping that has the key: value, or value with
tag. Where there is none, the panel says so, and judges the answers alone.

Left out: several keys. Counters and account balances, too: whoever adds to what he has read needs more than a register.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.models.cap_register import APRegister, CPRegister, NaiveRegister
from faultlab.sim.faults import HEAL, PARTITION, Fault, Schedule, crash, partition
from faultlab.sim.history import UNKNOWN, VIOLATED
from faultlab.sim.latency import Uniform
from faultlab.sim.node import Factory
from faultlab.sim.properties import Property
from faultlab.sim.scenario import Network, Scenario
from faultlab.sim.trace import Trace
from faultlab.widgets.cap.account import (
    ANSWERED,
    DOWN,
    NAMES,
    NOTHING,
    OPEN,
    OPS_MAX,
    READ,
    REFUSED,
    UNTIL_MAX_S,
    WHOLE,
    WITH,
    WITHOUT,
    WRITE,
    Account,
    Op,
    Seen,
    checked,
    clients_of,
    read,
    sides,
    write,
)
from faultlab.widgets.cap.story import cap_story
from faultlab.widgets.kit.panel import (
    Json,
    choice,
    grouped,
    hidden_list,
    number,
    outcome,
    part,
    preset,
    question,
    slider,
    text_number,
)
from faultlab.widgets.kit.player import PlayerPanel, Setup, fault_list

EVENTS_MAX = 8_000
UNTIL_S, LATENCY_MS = 8.0, 30
SLIDER_MAX_S = 20.0
REGISTERS: dict[str, type] = {"cp": CPRegister, "ap": APRegister, "naive": NaiveRegister}


# ---------------------------------------------------------------- situations


@dataclass(frozen=True)
class Story:
    """A situation: the register, what is asked and cut, how far it may be played before the prediction, what to watch,
    what to predict, and how a run answers that."""

    register: str
    ops: tuple[Op, ...]
    faults: Schedule
    hide_after_s: float
    answer: Callable[[Account], dict[str, str]]
    label: str
    watch: str
    question: str
    options: Mapping[str, str]
    more: Mapping[str, Json] = field(default_factory=dict)


def _s(seconds: float | None) -> str:
    return "–" if seconds is None else text_number(seconds, 2)


def told(account: Account, index: int) -> str:
    """What became of an operation, in one sentence."""
    one = account.seen[index]
    operation = one.operation
    took_s = 0.0 if operation.returned_s is None else operation.returned_s - operation.called_s
    values = {"node": one.node, "t": _s(operation.called_s), "ms": grouped(1000 * took_s)}
    value = operation.call[2] if operation.call[0] == WRITE else operation.result
    values["value"] = NOTHING if value is None else value
    if one.status == ANSWERED and operation.call[0] == WRITE:
        return _("At {t} s, node {node} received a write of x = {value} and acknowledged it after {ms} ms.", **values)
    if one.status == ANSWERED:
        return _("At {t} s, node {node} received a read and returned {value} after {ms} ms.", **values)
    if one.status == REFUSED:
        return _("At {t} s, node {node} received a request and rejected it after {ms} ms.", **values)
    if one.status == DOWN:
        return _("The request sent to node {node} at {t} s got no response because the node crashed.", **values)
    return _("At {t} s, node {node} received a request but never responded to it.", **values)


def _what_comes(account: Account, node: str, do: str, at_s: float, values: Mapping[Any, str]) -> dict[str, str]:
    """What the operation brought: an option for its result, or "refused" or "open"."""
    index = account.find(node, do, at_s)
    if index is None:
        because = _("This question no longer applies: node {node} gets no such request at {t} s.")
        return outcome("", because.format(node=node, t=_s(at_s)))
    one = account.seen[index]
    answer = values.get(one.operation.result, "") if one.status == ANSWERED else one.status
    return outcome(answer, told(account, index))


def _what_remains(account: Account) -> dict[str, str]:
    if account.final is None:
        return outcome("apart", _("At the end of the run, the replicas hold different values."))
    return outcome({"2": "first", "3": "second"}.get(account.final, ""), told_lost(account))


def _before_the_heal(account: Account) -> dict[str, str]:
    index = account.find("A", WRITE, 1.0)
    if index is not None and account.heal_event is not None and account.seen[index].end > account.heal_event:
        return outcome(
            OPEN, _("A has too few OKs to report success, and can't report failure: others may have the write.")
        )
    if index is None:
        return _what_comes(account, "A", WRITE, 1.0, {})
    return outcome(account.seen[index].status if account.seen[index].end >= 0 else OPEN, told(account, index))


def _whose_remains(account: Account) -> dict[str, str]:
    values = [str(one.operation.call[2]) for one in account.seen if one.operation.call[0] == WRITE]
    answer = "apart" if account.final is None else "last" if account.final in values[-1:] else "earlier"
    return outcome(answer, told_plainly(account))


def _what_the_other_coast_sees(account: Account) -> dict[str, str]:
    index = account.find("E", READ, 36.0)
    result = None if index is None else account.seen[index].operation.result
    told = _("Node E returned {value}, while the latest value on the West Coast was {newest}.", value=result, newest=2)
    return outcome("new" if result == 2 else "old", told)


def told_plainly(account: Account) -> str:
    """How a run ends, for those who have not heard of nodes and registers."""
    overwrites = _("Every replica applies the same rule, so {value} silently overwrites the other value.")
    return overwrites.format(value=account.final) if account.lost else _what_remains(account)["because"]


def told_lost(account: Account) -> str:
    """What remains, and which acknowledged writes do not."""
    remains = _("At the end of the run, every replica holds x = {value}.", value=account.final)
    lost = account.lost or ()
    discarded = ngettext(
        "The replicas discarded {n} acknowledged write ({operations}).",
        "The replicas discarded {n} acknowledged writes ({operations}).",
        len(lost),
        operations=account.texts(lost),
    )
    return f"{remains} {discarded}" if lost else remains


def _availability(account: Account) -> str:
    if not account.silent:
        return _("Every request to a running node succeeded, so the register is available by the CAP definition.")
    return ngettext(
        "Running nodes failed to serve {n} request ({operations}), so the register is unavailable by the CAP "
        "definition.",
        "Running nodes failed to serve {n} requests ({operations}), so the register is unavailable by the CAP "
        "definition.",
        len(account.silent),
        operations=account.texts(account.silent),
    )


CUT_S, HEAL_S = 1.5, 5.0
SPLIT = tuple(partition("A B C | D E", CUT_S, HEAL_S))
SLOW_MS = 150
OPTIONS = {
    "new": N_("It returns 2"),
    "old": N_("It returns 1"),
    REFUSED: N_("It returns an error"),
    OPEN: N_("It doesn't respond"),
}

STORIES: dict[str, Story] = {
    "majority": Story(
        "cp",
        (write("A", 1, 0.5), write("B", 2, 2.0), read("E", 3.0), read("C", 3.4), read("E", 6.0)),
        SPLIT,
        2.9,
        partial(_what_comes, node="E", do=READ, at_s=3.0, values={2: "new", 1: "old"}),
        N_("CP: partition"),
        N_("E can't reach a majority, so it rejects the read rather than risk a stale value."),
        N_("A CP register needs a majority. Ann writes 2 while D and E are cut off. How does E handle a read?"),
        OPTIONS,
    ),
    "ap_cut": Story(
        "ap",
        (write("A", 1, 0.5), write("B", 2, 2.0), read("E", 3.0), read("C", 3.4), read("E", 6.0)),
        SPLIT,
        2.9,
        partial(_what_comes, node="E", do=READ, at_s=3.0, values={2: "new", 1: "old"}),
        N_("AP: partition"),
        N_("E stays available, but Bob gets a stale value and has no way to tell."),
        N_("An AP register needs no majority. Ann writes 2 while D and E are cut off. How does E handle a read?"),
        OPTIONS,
    ),
    "ap_heal": Story(
        "ap",
        (write("A", 1, 0.5), write("E", 2, 2.0), write("B", 3, 2.8), read("B", 3.6), read("E", 3.8), read("B", 6.5)),
        SPLIT,
        4.9,
        _what_remains,
        N_("AP: conflicting writes"),
        N_("Both writes got version 2, and the tie went to E by name, so the later write was lost."),
        N_("During a partition, Bob writes 2, and then Ann writes 3. Which value survives once it heals?"),
        {"first": N_("The earlier value, 2"), "second": N_("The later value, 3"),
         "apart": N_("Each side keeps its own")},
    ),
    "moved": Story(
        "cp",
        (write("A", 1, 0.4), write("B", 2, 1.4), read("A", 2.9), write("B", 3, 4.0), read("A", 5.0), read("E", 6.4)),
        (partition("A B | C D E", 1.0), partition("A | B C D E", 3.6, 6.0)),
        3.9,
        partial(_what_comes, node="B", do=WRITE, at_s=4.0, values={None: ANSWERED}),
        N_("CP: moving partition"),
        N_("B is now on the majority side, so it reaches a quorum and accepts the write."),
        N_("B rejected a write while A and B were cut off. Now only A is. How does B handle a new write?"),
        {ANSWERED: N_("It reports success"), REFUSED: N_("It returns an error"), OPEN: N_("It doesn't respond")},
    ),
    "begun": Story(
        "cp",
        (write("C", 1, 0.2), write("A", 2, 1.0), read("A", 2.0), read("D", 2.4), read("A", 6.5)),
        tuple(partition("A | B C D E", 1.55, HEAL_S)),
        1.72,
        _before_the_heal,
        N_("CP: interrupted write"),
        N_("That's CP: in a partition, A stays consistent and gives up availability."),
        N_("Node A sends out Ann's write and is cut off before any OK returns. What does A tell Ann meanwhile?"),
        {ANSWERED: N_("It reports success"), REFUSED: N_("It says the write failed"), OPEN: N_("It doesn't respond")},
        {"latency_ms": SLOW_MS},
    ),
    "naive": Story(
        "naive",
        (write("A", 1, 0.3), read("E", 0.34), read("E", 1.0), write("A", 2, 1.5), write("E", 3, 1.52), read("A", 2.4),
         read("E", 2.5)),
        (),
        0.33,
        partial(_what_comes, node="E", do=READ, at_s=0.34, values={1: "new", None: "old"}),
        N_("Naive: healthy network"),
        N_("Network delay alone can cause a stale read."),
        N_("Messages take about 150 ms, and A acknowledges a write instantly. How does E handle a read 40 ms later?"),
        {"new": N_("It returns 1"), "old": N_("It returns ∅ (empty)"), REFUSED: N_("It returns an error")},
        {"latency_ms": SLOW_MS, "until_s": 3.0},
    ),
    "crashes": Story(
        "cp",
        (write("A", 1, 0.5), write("C", 2, 2.0), read("A", 3.0), read("B", 5.0)),
        (crash("D", 1.0), crash("E", 1.3)),
        1.9,
        lambda account: outcome("no" if account.silent else "yes", _availability(account)),
        N_("CP: node crashes"),
        N_("CAP requires responses only from running nodes, and A, B, and C still form a quorum."),
        N_("Two of a CP register's five nodes have crashed. Is it still available by the CAP definition?"),
        {"yes": N_("Yes"), "no": N_("No")},
    ),
    "yours": Story(
        "cp",
        (write("A", 1, 0.5),),
        (),
        SLIDER_MAX_S,
        lambda account: outcome("yes" if account.verdict.status == VIOLATED else "no", account.reason()),
        N_("Free play"),
        N_("CP stays linearizable because any two quorums overlap."),
        N_("Under Explore, you choose the partitions and requests. Can a CP register violate linearizability?"),
        {"yes": N_("Yes"), "no": N_("No")},
    ),
}  # fmt: skip

# The link between two coasts is gone for 43 seconds, as it was on 21 October 2018 between GitHub's data centres: the
# first situations, for those who have not heard of registers, majorities or tags.
GONE_S, BACK_S, COASTS_UNTIL_S = 10.0, 53.0, 70.0
COASTS_GOSSIP_S = 2.0
NO_LINK = tuple(partition("A B C | D E", GONE_S, BACK_S))
COASTS: dict[str, Story] = {
    "both": Story(
        "ap",
        (write("A", 1, 3.0), write("B", 2, 20.0), write("E", 3, 32.0), read("A", 44.0), read("D", 46.0),
         read("B", 62.0)),
        NO_LINK,
        BACK_S - 0.1,
        lambda run: outcome("apart" if run.final is None else "one" if run.lost else "both", told_plainly(run)),
        N_("Writes on both coasts"),
        N_("Accepting writes on both sides cost an acknowledged write."),
        N_("Five replicas store one number, and each coast changes it. What happens when the link comes back?"),
        {"both": N_("Both writes are kept"), "one": N_("One write is lost"), "apart": N_("Each coast keeps its own")},
        {"until_s": COASTS_UNTIL_S},
    ),
    "reader": Story(
        "ap",
        (write("A", 1, 3.0), write("B", 2, 20.0), read("E", 36.0), read("C", 40.0), read("E", 62.0)),
        NO_LINK,
        35.9,
        _what_the_other_coast_sees,
        N_("Read on the other coast"),
        N_("No messages cross the partition, so E can't know that its value is out of date."),
        N_("Both coasts keep serving during a partition, and Ann changes 1 to 2. How does E handle Bob's read?"),
        {"new": N_("It returns 2"), "old": N_("It returns 1"), REFUSED: N_("It returns an error")},
        {"until_s": COASTS_UNTIL_S},
    ),
    "busy": Story(
        "ap",
        (write("A", 1, 3.0), write("E", 2, 15.0), write("D", 3, 22.0), write("E", 4, 29.0), write("B", 5, 45.0),
         read("B", 49.0), read("B", 62.0)),
        NO_LINK,
        BACK_S - 0.1,
        _whose_remains,
        N_("Uneven write traffic"),
        N_("The highest version wins, and Bob wrote more often, so the most recent write was lost."),
        N_("Bob writes 2, 3, and 4, and then Ann writes 5. Which value remains when the link comes back?"),
        {"last": N_("5 on both coasts"), "earlier": N_("4 on both coasts"),
         "apart": N_("5 in the west, 4 in the east")},
        {"until_s": COASTS_UNTIL_S},
    ),
}  # fmt: skip


# ---------------------------------------------------------------- the panel


class CapPanel(PlayerPanel):
    """What `cap_panel` opens."""

    topic = "cap"
    first_fields = ("store",)

    def __init__(self, node: Callable[..., Any] | None = None, *, preset: str = "", **params: Any) -> None:
        self.coasts = params.get("part") == "coasts"
        self.stories = COASTS if self.coasts else STORIES
        first = preset or next(iter(self.stories))
        if first not in self.stories:
            known = ", ".join(self.stories)
            raise ValueError(_("Unknown scenario “{name}”. Choose one of: {known}.", name=preset, known=known))
        self.node, self.first = node, first
        self._made: dict[tuple[str, int], dict[str, Factory]] = {}
        self.account: Account | None = None
        super().__init__(**{**self._params_of(self.stories[first]), **params})

    def _params_of(self, story: Story) -> dict[str, Json]:
        # A class of the learner's stays in its place in every scenario; the models are there to compare.
        register = {} if self.node else {"register": story.register}
        return {"ops": [dict(op) for op in story.ops], "faults": fault_list(story.faults), **story.more, **register}

    # -------- what it consists of

    def describe(self) -> dict[str, Json]:
        presets = [self._preset(name, story) for name, story in self.stories.items()]
        coasts: dict[str, Json] = {"title": _("A network partition between two coasts"), "words": _coast_words()}
        return {
            "title": _("CAP: a replicated register in a network partition"),
            "question": next(one["question"] for one in presets if one["name"] == self.first),
            "controls": self._controls(),
            "presets": presets,
            "reading": _("Each database holds a replica of the value x."),
            "words": _words(),
            "parts": {"coasts": part(COASTS, [], ["cluster", "run", "words"], chance=False, plain=True, **coasts)},
        }

    def _controls(self) -> list[dict[str, Json]]:
        kinds = [("cp", "CP"), ("ap", "AP"), ("naive", _("Naive"))]
        own = [("mine", getattr(self.node, "__name__", str(self.node))[:24])] if self.node else []
        said = _(
            "CP waits for a quorum. AP and Naive respond from the local replica. Naive has no versions and keeps "
            "the last value it receives."
        )
        return [
            choice("register", _("Register"), "mine" if own else "cp", own + kinds, help=said, menu=False),
            choice("nodes", _("Nodes"), "5", [("3", "3"), ("5", "5")]),
            slider("latency_ms", _("Network latency"), LATENCY_MS, 5, 200, 5, _("ms")),
            slider(
                "until_s",
                _("Duration"),
                UNTIL_S,
                1,
                UNTIL_MAX_S if self.coasts else SLIDER_MAX_S,
                0.5,
                _("s"),
                more=True,
            ),
            hidden_list("ops", []),
        ]

    def _preset(self, name: str, story: Story) -> dict[str, Json]:
        options = [(value, _(text)) for value, text in story.options.items()]
        asked = question(_(story.question), options, name=name)
        return preset(name, _(story.label), _(story.watch), question=asked, **self._params_of(story))

    # -------- what happens

    def scenario(self, params: Mapping[str, Json]) -> Setup:
        names = NAMES[: int(params["nodes"])]
        key = (params["register"], len(names))
        if key not in self._made:
            kind = self.node if params["register"] == "mine" else REGISTERS[params["register"]]
            if self.coasts and kind is APRegister:
                kind = partial(APRegister, COASTS_GOSSIP_S)
            self._made[key] = dict.fromkeys(names, kind)
        latency_s = params["latency_ms"] / 1000
        self._ops, self._register = checked(params["ops"]), params["register"]
        run = Scenario(
            params["until_s"],
            seed=params["seed"],
            network=Network(Uniform(latency_s / 2, latency_s * 1.5)),
            clients=clients_of(self._ops, names, params["until_s"]),
            events_max=EVENTS_MAX,
        )
        return Setup(self._made[key], run)

    def _run(self, setup: Setup, scenario: Scenario) -> tuple[Trace, int]:
        # Of five nodes D and E may be gone: what speaks of them alone is left out, and so is what is too late.
        faults = tuple(_among(scenario.faults, set(setup.nodes)))
        return super()._run(setup, Scenario(**vars(scenario) | {"faults": faults}))

    def _judge(self, trace: Trace, kept: int, properties: Sequence[Property], last: Trace | None) -> Trace:
        """All clients beside a node become one column: an operation of its own is a matter of the schedule."""
        self.account = Account(trace, self._ops)
        lanes = sorted({name[0] for name in trace.clients})
        rows = [(*row[:3], row[3][0] if row[3] in set(trace.clients) else row[3], *row[4:]) for row in trace.rows]
        return replace(trace, rows=rows, clients=tuple(lanes), _checkpoints={}, _causes=[])

    def answers(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Mapping[str, str]]:
        return {name: story.answer(self.account) for name, story in self.stories.items()}

    def extra(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Json]:
        account = self.account
        view = {
            "cap": picture(account, params),
            "notice": notice(account),
            "columns": [_("Total"), _("No partition"), _("Majority side"), _("Minority side")],
            "numbers": numbers(account),
            "summary": summary(account),
            "log": [told(account, i) for i in range(len(account.seen))],
        }
        if self.coasts:
            for one in view["cap"]["ops"]:
                one["blamed"] = False  # nothing has been said yet of what may contradict what
            view["summary"] = told_plainly(account)
        return view

    def _story(self, trace: Trace, view: Mapping[str, Json]) -> dict[str, Json]:
        run = (self._ops, list((trace.scenario or {}).get("faults", ())))
        presets = (name for name, one in self.stories.items() if (list(one.ops), fault_list(one.faults)) == run)
        return cap_story(self.account, next(presets, ""), self._register)


def _among(faults: Sequence[Fault], names: set[str]) -> Iterator[Fault]:
    """The faults of these nodes alone. A partition that leaves them together is none."""
    for fault in faults:
        if fault.kind == PARTITION:
            groups = tuple(g for g in (tuple(n for n in group if n in names) for group in fault.groups) if g)
            yield replace(fault, groups=groups) if len(groups) > 1 else replace(fault, kind=HEAL, groups=())
        elif fault.names() <= names:
            yield fault


def picture(account: Account, params: Mapping[str, Json]) -> dict[str, Json]:
    """What the panel's own parts draw."""
    places = {name: i for i, name in enumerate(account.trace.nodes)}
    return {
        "until_s": account.trace.end_s,
        "ops": [bar(account, i) for i in range(len(account.seen))],
        "held": [[event, places[name], *held] for event, name, held in account.held],
        "sides": [[at, sides([*places], row[5])] for at, row in enumerate(account.trace.rows) if row[1] == "cut"],
        "shows_values": account.shows_values,
        "verdict": {
            "status": account.verdict.status,
            "at_s": account.history[account.verdict.operations[0]].returned_s if account.blamed else None,
            "reason": account.reason(),
        },
        "lost": {"texts": account.texts(account.lost or ()), "at_s": account.lost_at()},
        "cuts": cuts(params, account.trace.nodes, account.trace.end_s),
    }


def bar(account: Account, index: int) -> dict[str, Json]:
    one = account.seen[index]
    status = {
        ANSWERED: _("request succeeded"),
        REFUSED: _("request rejected"),
        OPEN: _("no response"),
        DOWN: _("no response (node crashed)"),
    }[one.status]
    return {
        "place": one.place,
        "node": one.node,
        "do": one.operation.call[0],
        "text": one.text,
        "asked": one.asked,
        "from_s": one.operation.called_s,
        "to_s": one.operation.returned_s,
        "status": one.status,
        "word": status,
        "blamed": index in account.blamed,
        "stale": index in account.stale,
        "lost": index in (account.lost or ()),
        "event": one.event,
    }


def cuts(params: Mapping[str, Json], nodes: Sequence[str], end_s: float) -> list[dict[str, Json]]:
    """The partitions in their order: from when to when, the groups, after how many nodes of the line (None if it is no
    cut through the line), and which of the faults begin and end it."""
    faults = sorted(
        ((f["at_s"], i, f) for i, f in enumerate(params["faults"]) if f.get("kind") in (PARTITION, HEAL)),
        key=lambda item: item[:2],
    )
    found = []
    for n, (at_s, index, fault) in enumerate(faults):
        if fault["kind"] != PARTITION or at_s >= end_s:
            continue
        groups = [[name for name in nodes if name in group] for group in fault.get("groups", ())]
        groups = sorted(group for group in groups if group)
        if len(groups) < 2:
            continue
        ends = faults[n + 1] if n + 1 < len(faults) else None
        in_line = len(groups) == 2 and [*groups[0], *groups[1]] == list(nodes)
        found.append({
            "from_s": at_s,
            "to_s": min(ends[0], end_s) if ends else end_s,
            "text": " | ".join(" ".join(group) for group in groups),
            "after": len(groups[0]) if in_line else None,
            "begins": index,
            "ends": ends[1] if ends and ends[0] < end_s else None,
        })  # fmt: skip
    return found


def notice(account: Account) -> str | None:
    """The first error that a node raised; a run that did not end; values that cannot be seen. In one line."""
    if row := next((row for row in account.trace.rows if row[1] in ("error", "end")), None):
        t = text_number(row[0], 3)
        if row[1] == "error":
            return _("Node {node} raised an exception at {t} s: {what}", t=t, node=row[2], what=str(row[5])[:300])
        return _(
            "The simulation hit its event limit ({n}) at {t} s. Check whether your nodes reply to each other in "
            "an endless loop.",
            t=t,
            n=EVENTS_MAX,
        )
    if not account.shows_values:
        return _("The panel can't show the nodes' values. Store them in a dict attribute that maps keys to values.")
    return None


def numbers(account: Account) -> list[dict[str, Json]]:
    """Calls by the side on which they were asked; below, what is one number for the whole run."""
    rows: list[tuple[str, Callable[[int, Seen], bool], str]] = [
        (_("Requests"), lambda i, one: True, ""),
        (_("Successful requests"), lambda i, one: one.status == ANSWERED, ""),
        (_("Rejected requests"), lambda i, one: one.status == REFUSED, _("CAP counts a rejection as unavailability")),
        (_("Requests with no response"), lambda i, one: one.status in (OPEN, DOWN), ""),
        (
            _("Stale reads"),
            lambda i, one: i in account.stale,
            _("The value was overwritten before the read began"),
        ),
    ]
    found = []
    for label, hit, note in rows:
        hits = [one.side for i, one in enumerate(account.seen) if hit(i, one)]
        found.append(number(label, len(hits), *map(hits.count, (WHOLE, WITH, WITHOUT)), note=note))
    lost = account.lost
    found.append(number(_("Acknowledged writes lost"), "–" if lost is None else len(lost)))
    healed = "–" if account.healing_s is None else round(account.healing_s * 1000)
    found.append(number(_("Convergence time after the partition (ms)"), healed))
    found.append(number(_("Messages sent"), sum(row[1] in ("send", "duplicate") for row in account.trace.rows)))
    return found


def summary(account: Account) -> str:
    """The run in words, measured by the theorem's own terms."""
    if not account.seen:
        return _("There are no successful requests to check yet.")
    raised = any(row[1] == "error" for row in account.trace.rows)
    if raised and not any(one.status in (ANSWERED, REFUSED) for one in account.seen):
        return _("A node raised an exception, and no request got a response. Fix the exception and rerun the cell.")
    violated = account.verdict.status == VIOLATED
    verdict = _("The register violated linearizability.") if violated else _("The register stayed linearizable.")
    lines = [] if account.verdict.status == UNKNOWN else [verdict]
    lines += [account.reason(), _availability(account)]
    silent = account.silent
    went_on = any(one.side == WITH and one.status == ANSWERED for one in account.seen)
    if silent and went_on and not violated:
        lines.append(
            _("The majority side kept serving requests, but CAP availability requires every running node to do so.")
        )
    if not silent and not violated and any(one.side != WHOLE for one in account.seen):
        lines.append(
            _(
                "To force a choice between consistency and availability, write on one side of the partition and then "
                "read on the other."
            )
        )
    if account.final is not None or account.held:
        lines.append(_what_remains(account)["because"])
    if account.healing_s:
        lines.append(_("The replicas converged {t} s after the partition healed.", t=_s(account.healing_s)))
    return " ".join(lines)


def _words() -> dict[str, Json]:
    """What the panel's own parts say."""
    return {
        "hide_after_s": {name: story.hide_after_s for name, story in (STORIES | COASTS).items()},
        "clients": [_("Ann"), _("Bob")],
        "card": {"waiting": _("waiting"), "lost": _("Write lost")},
        "acks": _("{node} needs {n} of {all} OKs"),
        "ops_max": OPS_MAX,
        "with": _("has quorum"),
        "without": _("no quorum"),
        "whole": _("no partition"),
        "write": _("Write {value}"),
        "read": _("Read x"),
        "write_at": _("Write x = {value} on node {node} at {t} s"),
        "read_at": _("Read x from node {node} at {t} s"),
        "holds": _("x = {value}"),
        "tag": _("version {tag}"),
        "no_tag": _("no version"),
        "unknown": _("value unknown"),
        "op": _("Request to node {node}: {text}, {word}, {a}–{b} s"),
        "move_line": _("Position of partition {text}"),
        "move_from": _("Start of partition {text}"),
        "move_to": _("End of partition {text}"),
        "line_value": _("after node {node}"),
        "stale": _("stale"),
        "lost_mark": _("later lost"),
        "sign_answered": _("successful request: x=2 is a write, and x→2 is a read that returned 2"),
        "sign_refused": _("request rejected"),
        "sign_open": _("no response"),
        "sign_blamed": _("linearizability violation"),
        "asked_write": _("{t} s: write {value} on node {node}"),
        "asked_read": _("{t} s: read from node {node}"),
        "state": _("{node}: {held}, {side}"),
    }


def _coast_words() -> dict[str, Json]:
    """The same for those who have not heard of majorities and tags."""
    coasts = [_("West Coast")] * 3 + [_("East Coast")] * 2
    return _words() | {"sides": coasts, "no_link": _("link down"), "ask": _("Target node")}


def cap_panel(
    node: Callable[..., Any] | None = None,
    *,
    preset: str = "",
    faults: Schedule | None = None,
    **params: Json,
) -> CapPanel:
    """Open the CAP panel.

    `node`: a class of yours (see the module) in the place of the models; `preset`: one of majority, ap_cut, ap_heal,
    moved, begun, naive, crashes, yours; `part="coasts"`: two coasts without a link, for those who begin; `faults`: a
    schedule instead of the preset's, such as `partition("A | B C D E", 1, 4)`.
    `params` set the controls: `register="cp"`, `"ap"` or `"naive"`, `nodes="3"`, `latency_ms=100`, `until_s=5`,
    `ops=[write("B", 2, at_s=2.0), read("E", at_s=3.0)]`, `seed`, `reveal=True` (no prediction). ValueError in one line
    for what the panel does not have.
    """
    if faults is not None:
        params = {**params, "faults": faults}
    return CapPanel(node, preset=preset, **params)


__all__ = ["STORIES", "CapPanel", "cap_panel", "read", "write"]
