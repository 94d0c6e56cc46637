"""The Paxos panel: who promised, who accepted, and why two quorums cannot overlook each other.

    paxos_panel()                              two impatient proposers
    paxos_panel(preset="adopted")              a value that must be adopted
    paxos_panel(MyProposer, MyAcceptor)        one's own classes in the place of the model's

1. Under the acceptors, each ballot has a row of slots that show which of them promised and which accepted. An acceptor
   that accepted in one row and promised in the next is in both quorums.
2. Another view shows the messages by name: prepare, promise, accept, and accepted.
3. The invariants are those of `models/paxos.py`, asked with all messages remembered (`judge_remembering`).
4. A rule can be left out (`LEFT_OUT`), and faults added by hand: break it.

Left out: Multi-Paxos, learners apart from the proposers, changing the set of acceptors.
"""

from __future__ import annotations

import inspect
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.models import paxos as model
from faultlab.models.paxos import LEFT_OUT, PHASES, Ballot, BallotView
from faultlab.sim.faults import Fault, Schedule, crash, drop, heal, partition, restart
from faultlab.sim.latency import Constant, Uniform
from faultlab.sim.node import Factory, Node, label
from faultlab.sim.plain import Plain
from faultlab.sim.properties import Property
from faultlab.sim.scenario import Network, Scenario
from faultlab.sim.text import readable
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.panel import (
    Json,
    choice,
    group,
    number,
    outcome,
    part,
    preset,
    question,
    slider,
    text_number,
    toggle,
)
from faultlab.widgets.kit.player import PlayerPanel, Setup, fault_list
from faultlab.widgets.kit.player.values import contents
from faultlab.wording import said

LATENCY_MS = 10
VALUES = "xyz"
ALL_NODES = {"p1", "p2", "p3", "a1", "a2", "a3", "a4", "a5"}
PATIENT_MS = 60  # three round trips
# What the duel needs: each gives up before its own phase 2 is answered, and is in time to stop the other's.
IMPATIENT_MS, DUEL_APART_MS = 3 * LATENCY_MS, 15
APART_MS = 100
UNTIL_MS, SHORT_MS = 160, 100  # as long as something happens
# How far each scenario may be played before its question is answered: what one needs to think has happened by then.
RULES = ("hasty", "forgetful", "adopted")  # the scenarios of the part about them
PLAYED_MS = {"adopted": APART_MS, "restarted": 28, "stubborn": 122, "hasty": 26, "forgetful": APART_MS}
PLAYED_MS_USUAL = 1.5 * LATENCY_MS


# ---------------------------------------------------------------- which classes run


def with_options(role: Callable[..., Node], **options: Any) -> Callable[..., Node]:
    """`role` with those of the options that its constructor takes: a learner's class need not know them all."""
    try:
        parameters = inspect.signature(role).parameters.values()
    except TypeError, ValueError:
        return role
    takes_any = any(p.kind is p.VAR_KEYWORD for p in parameters)
    known = {p.name for p in parameters if p.kind in (p.KEYWORD_ONLY, p.POSITIONAL_OR_KEYWORD)}
    taken = {name: value for name, value in options.items() if takes_any or name in known}
    return partial(role, **taken) if taken else role


class PaxosPanel(PlayerPanel):
    """What `paxos_panel` opens. `proposer` and `acceptor` run as long as the control "rule left out" says "none"; with
    another choice a class of `LEFT_OUT` stands in for the one that it is about."""

    topic = "paxos"
    role_fields = ("phase",)
    first_fields = ("phase", "round", "ballot", "value", "chosen", "promised", "accepted_ballot", "accepted_value")

    def __init__(
        self,
        proposer: Callable[..., Node] | None = None,
        acceptor: Callable[..., Node] | None = None,
        *,
        preset: str | None = None,
        **params: Json,
    ) -> None:
        preset = preset or (RULES[0] if params.get("part") else "duel")
        self._roles = {"proposer": proposer or model.Proposer, "acceptor": acceptor or model.Acceptor}
        self._made: dict[tuple[Json, ...], dict[str, Factory]] = {}
        self._opened: tuple[Trace | None, list[BallotView]] = (None, [])
        chosen = {one["name"]: one for one in presets()}
        usual = {control["name"]: control["value"] for control in controls()}
        self._scenarios = {name: usual | one["params"] for name, one in chosen.items()}
        if preset not in chosen:
            raise ValueError(
                _("Unknown scenario “{name}”. Choose one of: {known}.", name=preset, known=", ".join(chosen))
            )
        self._preset = chosen[preset]
        super().__init__(**{**self._preset["params"], **params})

    def describe(self) -> dict[str, Json]:
        return {
            "title": _("Paxos ballots"),
            "question": self._preset["question"] or main_question(),
            "controls": controls(),
            "presets": presets(),
            # For readers who know the two rules, and nothing of waiting and losing yet.
            "parts": {"rules": part(RULES, ["rule"], ["cluster", "messages", "words"])},
            "views": {"cluster": _("Nodes"), "findings": _("Invariants")},
            "reading": _("A value is chosen once a majority of the acceptors accept it."),
            "words": _words(),
        }

    def prepared(self, params: Mapping[str, Json]) -> Mapping[str, Json]:
        """Leave out of the faults any node that the controls have removed."""
        removed = ALL_NODES - self.nodes(params).keys()
        faults = [_without(Fault.from_json(fault), removed) for fault in params["faults"]]
        return {**params, "faults": fault_list([fault for fault in faults if fault])}

    def scenario(self, params: Mapping[str, Json]) -> Setup:
        spread_s, latency_s = params["spread_ms"] / 1000, LATENCY_MS / 1000
        latency = Uniform(latency_s - spread_s, latency_s + spread_s) if spread_s else Constant(latency_s)
        asking = model.clients(*VALUES[: int(params["proposers"])], apart_s=params["apart_ms"] / 1000)
        scenario = Scenario(params["until_ms"] / 1000, seed=params["seed"], network=Network(latency), clients=asking)
        return Setup(self.nodes(params), scenario)

    def nodes(self, params: Mapping[str, Json]) -> dict[str, Factory]:
        """The factories for these values, the very same ones for the same values: then a run is replayed only from
        where it changes."""
        asked = ("proposers", "acceptors", "retry_ms", "backoff_ms", "nacks", "rule")
        key = tuple(params[name] for name in asked)
        if key not in self._made:
            roles = dict(self._roles)
            if params["rule"] in LEFT_OUT:
                role, broken = LEFT_OUT[params["rule"]]
                roles[role] = broken
            waits = {"retry_s": params["retry_ms"] / 1000, "backoff_s": params["backoff_ms"] / 1000}
            self._made[key] = model.paxos(
                int(params["proposers"]),
                int(params["acceptors"]),
                proposer=with_options(roles["proposer"], **waits),
                acceptor=with_options(roles["acceptor"], nacks=params["nacks"]),
            )
        return self._made[key]

    def first_faults(self) -> Schedule:
        return self._preset["params"]["faults"]

    def _judge(self, trace: Trace, kept: int, properties: Sequence[Property], last: Trace | None) -> Trace:
        proposers = sum(name.startswith("p") for name in trace.nodes)
        return model.judge_remembering(trace, acceptors_of(trace), VALUES[:proposers])

    def _ballots(self, trace: Trace) -> list[BallotView]:
        """The ballots of the trace; both `answers` and `extra` ask for them."""
        if self._opened[0] is not trace:
            self._opened = trace, model.ballots(trace, len(acceptors_of(trace)))
        return self._opened[1]

    def answers(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Mapping[str, str]]:
        opened = self._ballots(trace)
        return {
            "main": main_answer(trace, opened),
            "messages": messages_answer(trace),
            "lost": lost_answer(trace, opened),
            "told": told_answer(trace),
            "restarted": restarted_answer(opened),
            "count": count_answer(trace, opened),
        }

    def extra(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Json]:
        members, opened = acceptors_of(trace), self._ballots(trace)
        # Values of one's own are no scenario: then it may be played as far as usual.
        scenario = next((name for name, values in self._scenarios.items() if values.items() <= params.items()), "")
        return {
            "hide_after_s": PLAYED_MS.get(scenario, PLAYED_MS_USUAL) / 1000,
            "featured": "backoff_ms" if params["retry_ms"] == IMPATIENT_MS else None,
            "flow": flow(trace, opened, members),
            "numbers": numbers(trace, opened, len(members)),
            "summary": summary(trace, opened, members),
        }

    def _story(self, trace: Trace, view: Mapping[str, Json]) -> dict[str, Json]:
        from faultlab.widgets.paxos.story import paxos_story  # it imports this module

        return paxos_story(trace, self._ballots(trace))


def _without(fault: Fault, nodes: set[str]) -> Fault | None:
    """Return what's left of a fault without these nodes."""
    if fault.node in nodes or fault.other in nodes:
        return None
    if not fault.groups:
        return fault
    sides = [tuple(name for name in side if name not in nodes) for side in fault.groups]
    groups = tuple(side for side in sides if side)
    # A partition replaces the earlier cuts, even if it has nothing left to separate.
    return replace(fault, groups=groups) if len(groups) > 1 else heal(fault.at_s)


def acceptors_of(trace: Trace) -> list[str]:
    return [name for name in trace.nodes if name.startswith("a")]


# ---------------------------------------------------------------- questions, controls, presets


def main_question(text: str = "", *more: tuple[str, str]) -> Json:
    options = [("first", _("Only x")), ("other", _("Only y")), *more, ("none", _("No value at all"))]
    return question(text or _("The first client wants x. Which value is chosen?"), [*options, ("two", _("Two values"))])


def controls() -> list[dict[str, Json]]:
    rules = [
        ("none", _("All rules on")),
        ("majority", _("Majority quorum")),
        ("adoption", _("Value adoption")),
        ("comparison", _("Keeping promises")),
        ("disk", _("Persistent state")),
    ]
    return [
        *group(
            _("Nodes"),
            choice("proposers", _("Proposers"), "2", [("1", "1"), ("2", "2"), ("3", "3")]),
            choice("acceptors", _("Acceptors"), "3", [("3", "3"), ("5", "5")]),
            choice("rule", _("Disabled rule"), "none", rules, menu=True),
        ),
        *group(
            _("Ballot retries"),
            slider("retry_ms", _("Ballot timeout"), PATIENT_MS, 15, 200, 5, _("ms")),
            slider(
                "backoff_ms",
                _("Random backoff"),
                10,
                0,
                50,
                5,
                _("ms"),
                help=_("The maximum random delay added before a retry. It doubles with every ballot."),
            ),
        ),
        slider("apart_ms", _("Delay between clients"), APART_MS, 0, 200, 5, _("ms"), more=True),
        toggle(
            "nacks",
            _("Explicit rejections (nacks)"),
            True,
            more=True,
            help=_("When this is off, acceptors silently ignore the requests they reject."),
        ),
        slider("spread_ms", _("Latency jitter (±)"), 0, 0, 9, 1, _("ms"), more=True),
        slider("until_ms", _("Run duration"), UNTIL_MS, 50, 2000, 10, _("ms"), more=True),
    ]


def presets() -> list[dict[str, Json]]:
    """The scenarios, in the order in which they are best looked at."""
    made = [*_working(), *_duels(), *_broken()]
    for one in made:
        one["params"]["faults"] = fault_list(one["params"].get("faults", ()))
    return made


def _working() -> Iterator[dict[str, Json]]:
    latency_s = LATENCY_MS / 1000
    asked_x = {"proposers": "1", "until_ms": SHORT_MS}
    yield preset(
        "alone",
        _("Single proposer"),
        _("A ballot takes two round trips. The value is chosen before the proposer finds out."),
        question(
            _("One proposer runs a ballot with three acceptors. How many messages do they exchange?"),
            [("6", "6"), ("12", "12"), ("18", "18")],
            "messages",
        ),
        **asked_x,
    )
    yield preset(
        "lost",
        _("Lost promise"),
        _("The promises from a2 and a3 form a quorum, so the ballot can proceed without the one from a1."),
        question(
            _("p1 sends prepare to three acceptors, but the promise from a1 is lost. What does p1 do?"),
            [
                ("goes on", _("Moves on to phase 2")),
                ("again", _("Starts another ballot")),
                ("stuck", _("Waits indefinitely")),
            ],
            "lost",
        ),
        faults=[drop("a1", "p1", 1)],
        **asked_x,
    )
    yield preset(
        "adopted",
        _("Proposer crash"),
        _("Quorums overlap, so the promises tell p2 about x, and p2 must propose x instead of y."),
        question(
            _("A majority accepts x, and p1 crashes. A client asks p2 for y. Which value does it get back?"),
            [("x", "x"), ("y", "y"), ("nothing", _("No response"))],
            "told",
        ),
        faults=[drop("p1", "a3", 2), crash("p1", 3.5 * latency_s)],
    )
    yield preset(
        "restarted",
        _("Acceptor restart"),
        _("After the restart, a1 reads its promise from disk and continues as if it had never crashed."),
        question(
            _("a1 sends a promise, then restarts before the accept message arrives. Does it accept the value?"),
            [("yes", _("Yes")), ("no", _("No"))],
            "restarted",
        ),
        faults=[drop("p1", "a3", 1), crash("a1", 1.5 * latency_s), restart("a1", 2.5 * latency_s)],
        **asked_x,
    )


def _duels() -> Iterator[dict[str, Json]]:
    duel = {"retry_ms": IMPATIENT_MS, "apart_ms": DUEL_APART_MS}
    yield preset(
        "duel",
        _("Competing proposers"),
        _("Each ballot is outbid before its value arrives, over and over. This is a livelock."),
        main_question(_("A ballot collects promises for {need} ms, then sends its value. A rival ballot starts "
                        "every {ms} ms. Which value wins?", need=2 * LATENCY_MS, ms=DUEL_APART_MS)),
        backoff_ms=0,
        **duel,
    )  # fmt: skip
    yield preset(
        "mended",
        _("Randomized retries"),
        _("With random backoff, one proposer soon gets enough time to finish both phases uninterrupted."),
        question(
            _("Two proposers retry after random delays. How many ballots start before a value is chosen?"),
            [("few", _("5 or fewer")), ("some", _("From 6 to 20")), ("more", _("Over 20, or never"))],
            "count",
        ),
        backoff_ms=LATENCY_MS,
        **duel,
    )


def _broken() -> Iterator[dict[str, Json]]:
    ms = 1 / 1000
    yield preset(
        "yours",
        _("Try to break it"),
        _("Crashes and lost messages can't break agreement. Add some, then disable a rule under Explore."),
        main_question(_("Proposers start 25 ms apart with x, y, and z. Which is chosen?"), ("third", _("Only z"))),
        proposers="3",
        apart_ms=25,
    )
    lost_x = [drop("p1", "a3", 2), crash("p1", 3.5 * LATENCY_MS * ms)]
    yield preset(
        "stubborn",
        _("Bug: reported value ignored"),
        _("Acceptors can't reject a higher ballot, so it's up to the proposer to adopt the value they report."),
        main_question(_("p2 learns that a majority accepted x, but proposes y anyway. Which value is chosen?")),
        faults=lost_x,
        rule="adoption",
    )
    yield preset(
        "hasty",
        _("Bug: broken promise"),
        _("If acceptors break their promises, two ballots can choose different values."),
        main_question(
            _(
                "Ballot #1 proposes x, and #2 proposes y. These acceptors break their promise to reject #1. "
                "What is chosen?"
            )
        ),
        apart_ms=DUEL_APART_MS,
        until_ms=SHORT_MS,
        rule="comparison",
    )
    yield preset(
        "forgetful",
        _("Bug: no persistence"),
        _("Only a2 is in both quorums, and it forgot x when it restarted, so p2 never learns about x."),
        main_question(_("a1 and a2 accept x, but a2 forgets it. Then p2 offers y to a2 and a3. What is chosen?")),
        faults=[*lost_x, crash("a2", 60 * ms), restart("a2", 70 * ms), drop("p2", "a1", 1)],
        rule="disk",
    )
    yield preset(
        "minority",
        _("Bug: quorum too small"),
        _("Quorums smaller than a majority don't have to overlap, so each proposer concludes that its value won."),
        main_question(_("One acceptor counts as a quorum, and a partition separates p1 from p2. What is chosen?")),
        faults=partition("p1 a1 | p2 a2 a3", 0.0),
        apart_ms=0,
        until_ms=SHORT_MS,
        rule="majority",
    )


# ---------------------------------------------------------------- what came true


def main_answer(trace: Trace, opened: Sequence[BallotView]) -> dict[str, str]:
    replies = [event.detail[1] for event in trace.of("reply")]
    winners = {shown(b.value): _numbered(opened)[b.ballot] for b in reversed(opened) if b.is_chosen}
    values = set(winners) | set(map(shown, replies))
    if len(values) > 1:
        because = _(
            "Different values are chosen ({values}), which violates agreement.", values=" ≠ ".join(sorted(values))
        )
        return outcome("two", because)
    if not winners:
        return outcome("none", _("No ballot gets a majority to accept its value."))
    ((value, ballot),) = winners.items()
    because = _("Only {value} is chosen, in ballot {ballot}.", value=value, ballot=ballot)
    return outcome({"x": "first", "y": "other"}.get(value, "third"), because)


def _numbered(opened: Sequence[BallotView]) -> dict[Ballot, str]:
    """Names ballots by rank, which is easier to compare than a (round, proposer) pair."""
    ranked = enumerate(sorted({one.ballot for one in opened}), 1)
    return defaultdict(lambda: "?", {ballot: _("#{rank}", rank=rank) for rank, ballot in ranked})


def messages_answer(trace: Trace) -> dict[str, str]:
    until = next((i for i, row in enumerate(trace.rows) if row[1] == "reply"), None)
    if until is None:
        return outcome("", _("The client never got a response."))
    sent = Counter(label(row[5]) for row in trace.rows[:until] if row[1] == "send")
    parts = ", ".join(f"{count} {word}" for word, count in sent.items())
    because = ngettext(
        "The nodes sent {n} message before the client got a response: {parts}.",
        "The nodes sent {n} messages before the client got a response: {parts}.",
        sent.total(),
        parts=parts,
    )
    return outcome(str(sent.total()), because)


def lost_answer(trace: Trace, opened: Sequence[BallotView]) -> dict[str, str]:
    replies = trace.of("reply")
    if not replies:
        return outcome("stuck", _("No client got a response."))
    because = ngettext(
        "The client got a response in {ms} ms, after {n} ballot.",
        "The client got a response in {ms} ms, after {n} ballots.",
        len(opened),
        ms=text_number(replies[0].at_s * 1000),
    )
    return outcome("goes on" if len(opened) == 1 else "again", because)


def told_answer(trace: Trace) -> dict[str, str]:
    told_ = [shown(event.detail[1]) for event in trace.of("reply") if event.other == "c2"]
    if not told_:
        return outcome("nothing", _("The second client never got a response."))
    return outcome(told_[0], _("The second client was told that the chosen value is {value}.", value=told_[0]))


def restarted_answer(opened: Sequence[BallotView]) -> dict[str, str]:
    found = [_numbered(opened)[b.ballot] for b in opened if "a1" in b.accepted_by]
    if found:
        return outcome("yes", _("Acceptor a1 accepted the value in ballot {ballots}.", ballots=", ".join(found)))
    return outcome("no", _("Acceptor a1 didn't accept a value in any ballot."))


def count_answer(trace: Trace, opened: Sequence[BallotView]) -> dict[str, str]:
    ends = [b.chosen_at for b in opened if b.is_chosen]
    if not ends:
        return outcome("more", _("No ballot gets a majority to accept its value."))
    count = sum(b.at["prepare"][b.proposer] < min(ends) for b in opened)
    size = "few" if count <= 5 else "some" if count <= 20 else "more"
    ms = text_number(trace.rows[min(ends)][0] * 1000)
    return outcome(
        size,
        ngettext(
            "The proposers started {n} ballot before a value was chosen at {ms} ms.",
            "The proposers started {n} ballots before a value was chosen at {ms} ms.",
            count,
            ms=ms,
        ),
    )


# ---------------------------------------------------------------- what the picture is made of


def shown(value: Plain) -> str:
    """A value as it stands in the picture."""
    text = value if isinstance(value, str) else readable(value)
    return text if len(text) <= 12 else f"{text[:11]}…"


def name_of(ballot: Ballot) -> str:
    """The ballot (2, "p1") is called 2.p1."""
    return "{}.{}".format(*contents(ballot))


def flow(trace: Trace, opened: Sequence[BallotView], members: Sequence[str]) -> dict[str, Json]:
    """The ballots with their events, for the browser: it shows what had happened up to the cursor.

    `messages` maps the number of a message to its phase and its ballot's place in `ballots`.
    """
    places = {view.ballot: i for i, view in enumerate(opened)}
    phases: dict[int, list[Json]] = {}
    for row in trace.rows:
        if row[1] == "send" and (ballot := model.ballot_spoken_of(row[5])) in places:
            phases[row[4]] = [PHASES[row[5][0]], places[ballot]]
        elif row[1] == "duplicate" and row[5] in phases:
            phases[row[4]] = phases[row[5]]
    sent = {row[4]: row[5] for row in trace.rows if row[1] == "send"}
    return {
        "acceptors": list(members),
        "majority": model.quorum(len(members)),
        "ballots": [ballot_json(view) | {"ended": ended_at(trace, view, sent)} for view in opened],
        "messages": phases,
    }


def ballot_json(view: BallotView) -> dict[str, Json]:
    reports = {
        who: ["" if ballot == model.NO_BALLOT else name_of(ballot), shown(value)]
        for who, (ballot, value) in view.reports.items()
    }
    return {
        "name": name_of(view.ballot),
        "order": list(view.ballot),
        "proposer": view.proposer,
        "at": view.at,
        "reports": reports,
        "value": shown(view.value),
        "from": "" if view.taken_from == model.NO_BALLOT else name_of(view.taken_from),
        "chosen": view.chosen_at,
    }


def ended_at(trace: Trace, view: BallotView, sent: Mapping[int, Plain]) -> int:
    """The event with which the proposer was done with a ballot: it learned a value, opened another one, heard a nack or
    crashed; -1 if nothing of the kind happened. `sent` are the messages by their numbers."""
    for i in range(view.at["prepare"][view.proposer] + 1, len(trace)):
        _at_s, kind, node, _other, number_, detail = trace.rows[i]
        if node != view.proposer:
            continue
        message = sent.get(number_) if kind == "deliver" else detail if kind == "send" else None
        ballot = model.ballot_spoken_of(message)
        refused = ballot == view.ballot and kind == "deliver" and message[0] == "nack"
        another = ballot not in (None, view.ballot) and kind == "send" and message[0] == "prepare"
        if refused or another or kind == "crash" or trace.changes.get(i, {}).get("chosen") is not None:
            return i
    return -1


def numbers(trace: Trace, opened: Sequence[BallotView], acceptors: int) -> list[Json]:
    chosen_s = [trace.rows[b.chosen_at][0] for b in opened if b.is_chosen]
    answered_s = [event.at_s for event in trace.of("reply")]
    sent = sum(row[1] == "send" for row in trace.rows)
    return [
        number(_("Ballots started"), len(opened)),
        number(_("Messages sent"), sent, note=_("{n} for a single ballot with no faults", n=model.messages(acceptors))),
        number(_("Time to choose a value (ms)"), round(min(chosen_s) * 1000, 2) if chosen_s else "–"),
        number(_("Time to first response (ms)"), round(min(answered_s) * 1000, 2) if answered_s else "–"),
        number(_("Messages lost in transit"), sum(row[1] == "lose" for row in trace.rows)),
    ]


def summary(trace: Trace, opened: Sequence[BallotView], members: Sequence[str]) -> str:
    """The run in words: what was chosen, what was taken over and because of whom, which invariants fell."""
    majority = model.quorum(len(members))
    lines = [
        _("A quorum is {q} of the {total} acceptors.", q=majority, total=len(members)),
        ngettext("This run has {n} ballot.", "This run has {n} ballots.", len(opened)),
    ]
    won = [b for b in opened if b.is_chosen]
    for b in won[:3]:
        values = {"value": shown(b.value), "ballot": name_of(b.ballot), "names": ", ".join(b.accepted_by)}
        lines.append(_("The value {value} was chosen in ballot {ballot}, accepted by {names}.", **values))
    if not won:
        lines.append(_("No value was chosen."))
    for b in [b for b in opened if b.taken_from != model.NO_BALLOT][:3]:
        who = [name for name, report in b.reports.items() if report[0] == b.taken_from]
        reported = b.reports[who[0]][1]
        values = {"ballot": name_of(b.ballot), "who": ", ".join(who), "value": shown(reported)}
        values |= {"lower": name_of(b.taken_from), "own": shown(b.value)}
        text = N_("Ballot {ballot} adopted the value {value} from ballot {lower} (reported by {who}).")
        if b.value != reported:
            text = N_("Ballot {ballot} proposed {own} instead of the accepted value {value} (reported by {who}).")
        lines.append(_(text, **values))
    fallen = [(said(one.name), said(one.because)) for one in trace.findings if one.status == "violated"]
    lines += [_("The invariant “{name}” was violated: {because}.", name=name, because=why) for name, why in fallen]
    return " ".join(lines)


def _words() -> dict[str, Json]:
    """What the picture says."""
    return {
        "ballot": _("Ballot {name}"),
        "proposers": _("proposers").capitalize(),
        "legs": [_("promise?"), _("promised"), _("accept {value}")],
        "accepts": _("accepts {value}"),
        "locked": _("must reject"),
        "acceptors": _("acceptors").capitalize(),
        "goal": _("Goal: one value, accepted by {q} of {total}"),
        "floor": _("Reject below {name}"),
        "both": _("{first} and {second} both chosen"),
        "rejected": _("{value} rejected: {name} < {by}"),
        "ms": _("{ms} ms"),
        "chosen": _("{value} is chosen"),
    }


def paxos_panel(
    proposer: Callable[..., Node] | None = None,
    acceptor: Callable[..., Node] | None = None,
    *,
    preset: str | None = None,
    **params: Json,
) -> PaxosPanel:
    """Play Paxos: duelling proposers, a lost promise, a value that must be adopted, and rules left out.

    `proposer` and `acceptor` are the learner's classes, or None for those of `models/paxos.py`, whose contract they
    keep: a proposer is made with the list of the acceptors' names (and `retry_s`, `backoff_s` if it takes them), an
    acceptor with nothing (and `nacks`). `preset` names the scenario to open with: alone, lost, adopted, restarted,
    duel (if none is named), mended, stubborn, hasty, forgetful, minority. `part="rules"` shows what the two rules of
    Paxos are for, and no more. The other arguments are the controls, `seed`, `faults` and
    `reveal`. ValueError in one line for what does not exist.
    """
    return PaxosPanel(proposer, acceptor, preset=preset, **params)


__all__ = ["PaxosPanel", "paxos_panel"]
