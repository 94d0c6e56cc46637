"""The Raft panel: a cluster in the trace player, and beside it what Raft is about: logs, terms, votes and timers.

    raft_panel()                          the reference implementation, in a split vote
    raft_panel(preset="figure_8")         another situation to begin with
    raft_panel(part="elections")          who leads, without the logs: to begin with
    raft_panel(MyRaft)                    the same runs with a class of yours

1. The situations are those of `models/raft_stages.py`: their faults are shown as if added by hand, so every one of them
   can be taken away, and others added. A write can be asked of any node at the cursor.
2. The promises of Figure 3 (`models/raft_properties.py`) are judged on the whole run.
3. The cluster view and its captions come from the trace (`story.py`), so they also describe a class of yours.
4. One rule can be left out (`FLAWS`), so that one sees what it is for: the same schedule then breaks a promise.

A class of yours keeps the contract of `models/raft.py`: the fields, the messages, the timers. Its timeouts can be
staged if it takes `election_timeout_s` as an argument or has it as an attribute of the class; otherwise it runs with
its own.

Left out: snapshots and changes of membership, which the model has not either.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.models import raft_properties, raft_stages
from faultlab.models.raft import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, Raft
from faultlab.models.raft_properties import elections as _leaders
from faultlab.sim.latency import Uniform
from faultlab.sim.node import Context, Factory
from faultlab.sim.plain import Plain, is_builtin, literal
from faultlab.sim.properties import Property
from faultlab.sim.scenario import Client, Network, Scenario
from faultlab.sim.trace import GONE, Finding, Trace
from faultlab.widgets.kit import panel as shell
from faultlab.widgets.kit.panel import Json, choice, hidden_list, outcome, part, preset, question, text_number, toggle
from faultlab.widgets.kit.player import PlayerPanel, Setup, error_notice
from faultlab.widgets.kit.player.values import contents, word_among
from faultlab.wording import said

ASKS_MAX = 12
_RUN_MAX_S = 30.0
RANDOM_TIMEOUT_S = (0.15, 0.3)
OWN_TIMEOUT_S = 1.0
# Less than this and a client hardly notices that nobody leads.
MOMENT_S = 0.1


class CommitsOldTerms(Raft):
    """Without 5.4.2: whatever stands on a majority counts as committed."""

    def may_commit(self, index: int) -> bool:
        return True


class VotesForAnybody(Raft):
    """Without 5.4.1: a vote is given without a look at the candidate's log."""

    def is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        return True


class _MeetsRivals(Raft):
    """For a flaw that lets two leaders share a term. Figure 2 has no rule for that, so here a leader steps down."""

    def follow(self, ctx: Context, leader: str) -> None:
        super().follow(ctx, leader)
        self.role = FOLLOWER


class VotesAgain(_MeetsRivals):
    """Without the one vote a term of 5.2: whoever asks in the present term gets one."""

    def may_vote(self, candidate: str, term: int) -> bool:
        return term == self.term


class KeepsNoDisk(_MeetsRivals):
    """Without the persistent state of Figure 2: a restart begins from nothing."""

    def save(self, ctx: Context) -> None:
        return None


FLAWS: dict[str, type[Raft]] = {
    "none": Raft,
    "5.4.2": CommitsOldTerms,
    "5.4.1": VotesForAnybody,
    "5.2": VotesAgain,
    "disk": KeepsNoDisk,
}


@dataclass(frozen=True)
class Story:
    """A situation: the model's preset, how far it may be played before the prediction, what to look at, what to
    predict, and how a run answers that."""

    run: raft_stages.Preset
    hide_after_s: float
    answer: Callable[[Trace], dict[str, str]]
    label: str
    watch: str
    question: str
    options: Mapping[str, str]


FREE = raft_stages.Preset(
    "A run of one's own",
    dict(zip("ABCDE", (0.15, 0.2, 0.25, 0.3, 0.35), strict=True)),
    Scenario(
        4.0,
        network=Network(Uniform(0.005, 0.015)),
        clients=[Client("ann", [("write", "x", i) for i in range(9)], to="A B C D E", start_s=0.5, retry=True)],
    ),
)


def _at(trace: Trace, at_s: float) -> Mapping[str, Mapping[str, Plain]]:
    return trace.state(trace.index_at(at_s))


def steps(trace: Trace) -> Iterator[tuple[float, str, dict[str, Any]]]:
    """Every change of a node: the moment, the node, and all its fields after it."""
    states: dict[str, dict[str, Any]] = {name: {} for name in trace.nodes}
    for event, (at_s, _kind, name, *_rest) in enumerate(trace.rows):
        trace._advance(states, event)
        if trace.changes.get(event):
            yield at_s, name, dict(states[name])


def _s(seconds: float) -> str:
    return text_number(seconds, 2)


def _elected(at_s: float, term: int, name: str) -> str:
    return _("{name} became the leader for term {term} at {t} s.", name=name, term=term, t=_s(at_s))


def _who_wins_first(trace: Trace) -> dict[str, str]:
    """Who is elected in term 1, and who at last."""
    won = next((name for _at_s, term, name in _leaders(trace) if term == 1), None)
    told = [] if won else [_("In term 1, no candidate got a majority.")]
    told += [_elected(*election) for election in _leaders(trace)[:1]]
    return outcome(won if won in ("A", "B") else "nobody" if won is None else "other", " ".join(told))


def _bobs_entry(fields: Mapping[str, Any]) -> int:
    """The index of Bob's entry in a node's log, or 0."""
    log = fields.get("log", fields.get("disk.log", ()))
    return next((i for i, entry in enumerate(log, 1) if entry[1] is not None and entry[1][0] == "bob.1"), 0)


def _what_becomes_of_bob(trace: Trace) -> dict[str, str]:
    ends = trace.state(len(trace) - 1).values()
    if any(0 < _bobs_entry(fields) <= fields.get("commit_index", 0) for fields in ends):
        return outcome("committed", _("Bob's entry was committed."))
    if any(row[1] == "refuse" and row[5][0] == "bob.1" for row in trace.rows):
        return outcome("refused", _("Bob's write was rejected."))
    if any(map(_bobs_entry, ends)):
        return outcome("waiting", _("Bob's entry is stored, but isn't known to be committed."))
    return outcome("overwritten", _("Bob's entry is gone from every log."))


def _where_it_commits(trace: Trace) -> dict[str, str]:
    """On which side of the first partition entries were committed while it lasted."""
    cuts = [(row[0], row[5]) for row in trace.rows if row[1] == "cut"]
    if not cuts or not cuts[0][1]:
        return outcome("none", _("This run has no network partition."))
    from_s, pairs = cuts[0]
    until_s = cuts[1][0] if len(cuts) > 1 else trace.end_s
    cut_off = {b for a, b in pairs if a == "A"}
    before, after = _at(trace, from_s), trace.state(trace.index_at(until_s) - 1)
    committed = max(state.get("commit_index", 0) for state in before.values())
    more = {name: max(0, after[name].get("commit_index", 0) - committed) for name in trace.nodes}
    few = max((more[n] for n in trace.nodes if n not in cut_off), default=0)
    many = max((more[n] for n in cut_off), default=0)
    sides = (", ".join(n for n in trace.nodes if n not in cut_off), ", ".join(n for n in trace.nodes if n in cut_off))
    answer = {(True, True): "both", (True, False): "AB", (False, True): "CDE"}.get((few > 0, many > 0), "none")
    text = ngettext(
        "During the partition, the side with {other} committed {n} entry, and the side with {one} committed {few}.",
        "During the partition, the side with {other} committed {n} entries, and the side with {one} committed {few}.",
        many, few=few, one=sides[0], other=sides[1],
    )  # fmt: skip
    return outcome(answer, text)


def _what_does_the_old_leader(trace: Trace) -> dict[str, str]:
    """A was down: what is the first thing it is after its restart, other than a follower that has heard nobody?"""
    back_s = next((row[0] for row in trace.rows if row[1] == "start" and row[2] == "A" and row[0] > 0), None)
    if back_s is None:
        return outcome("down", _("A doesn't restart in this run."))
    for at_s, name, now in steps(trace):
        if name != "A" or at_s < back_s:
            continue
        if now["role"] != FOLLOWER:
            return outcome("elects", _("After restarting, A started an election at {t} s.", t=_s(at_s)))
        if now.get("leader"):
            text = _("A heard from {leader} and followed it in term {term}.", leader=now["leader"], term=now["term"])
            return outcome("follows", text)
    return outcome("down", _("After restarting, A never heard from a leader."))


def _what_does_the_high_term(trace: Trace) -> dict[str, str]:
    """E comes back with a high term: is the leader deposed, and who leads then?"""
    heal_s = next((row[0] for row in trace.rows if row[1] == "cut" and not row[5]), None)
    if heal_s is None:
        return outcome("stays", _("The partition never heals in this run."))
    after = _leaders(trace, heal_s)
    high = _at(trace, heal_s)["E"].get("term", 0)
    if not after:
        return outcome("stays", _("E rejoined with term {term}, and no new leader was elected.", term=high))
    deposed = _("E rejoined with term {term}, which forced a new election.", term=high)
    return outcome("E" if after[0][2] == "E" else "deposed", f"{deposed} {_elected(*after[0])}")


def _does_a_majority_last(trace: Trace) -> dict[str, str]:
    result = _what_becomes_of_bob(trace)
    fate, told = result["answer"], result["because"]
    ever = any(0 < _bobs_entry(now) <= now.get("commit_index", 0) for _at_s, _name, now in steps(trace))
    if fate == "overwritten":
        told += " " + (
            _("It had already been committed, so this is a safety violation.")
            if ever
            else _("It was never committed, so Raft was allowed to overwrite it.")
        )
    return outcome("lasts" if fate == "committed" else "goes", told)


def _who_leads_beside_the_cable(trace: Trace) -> dict[str, str]:
    """Who won the elections after the link failed."""
    cut_s = next((row[0] for row in trace.rows if row[1] == "cut" and row[5]), None)
    if cut_s is None:
        return outcome("stays", _("No link fails in this run."))
    after = _leaders(trace, cut_s)
    if not after:
        because = _("No new leader was elected after the link failed.")
        if any(row[1] == "send" and row[0] > cut_s and row[5][0] == "pre_vote" and not row[5][2] for row in trace.rows):
            because += " " + _("A node that loses its pre-vote doesn't raise the term, so it can't unseat a leader.")
        return outcome("stays", because)
    names = ", ".join(name for _at_s, _term, name in after)
    winners = {name for _at_s, _term, name in after}
    if winners == {"A"}:
        return outcome("reelected", _("A leads on and off, and no one can write in the gaps."))
    told = _("After the link failed, the elected leaders were: {names}.", names=names)
    return outcome({"C": "once", "AC": "turns"}.get("".join(sorted(winners)), "other"), told)


def _how_long_nobody_leads(trace: Trace) -> dict[str, str]:
    """From the crash of the leader to the next election."""
    crash_s = next((row[0] for row in trace.rows if row[1] == "crash" and row[2] == "A"), None)
    if crash_s is None:
        return outcome("moment", _("A doesn't crash in this run."))
    back_s = next((row[0] for row in trace.rows if row[1] == "start" and row[0] > crash_s), trace.end_s)
    next_s, _term, name = next(iter(_leaders(trace, crash_s)), (trace.end_s, 0, ""))
    if name:
        told = _("After {t} s, {name} timed out and won the election.", t=_s(next_s - crash_s), name=name)
    else:
        told = _("No new leader was elected after A crashed.")
    return outcome("back" if next_s > back_s else "second" if next_s - crash_s > MOMENT_S else "moment", told)


def _how_many_terms(trace: Trace) -> dict[str, str]:
    leaders = _leaders(trace)
    if not leaders:
        return outcome("never", _("No leader was elected in this run."))
    return outcome("first" if leaders[0][1] == 1 else "later", _elected(*leaders[0]))


STORIES: dict[str, Story] = {
    "one_cable": Story(
        raft_stages.ONE_CABLE,
        2.0,
        _who_leads_beside_the_cable,
        N_("Single link failure"),
        N_("C can't hear A, so it keeps starting elections that force A to step down."),
        N_(
            "A is the leader. Its link to C fails, and then a client writes to it. B can still reach both, and has "
            "the slowest timer. Who is the leader afterward?"
        ),
        {
            "stays": N_("A, without interruption"),
            "reelected": N_("A, on and off"),
            "once": N_("C takes over"),
            "turns": N_("A and C alternate"),
        },
    ),
    "new_leader": Story(
        raft_stages.NEW_LEADER,
        2.0,
        _how_long_nobody_leads,
        N_("Leader crash"),
        N_("The other nodes notice the crash only when a timer expires."),
        N_("The leader, A, crashes and restarts 2.5 s later. How long does the cluster go without a leader?"),
        {"moment": N_("Less than 0.1 s"), "second": N_("About 1–2 s"), "back": N_("Until A restarts")},
    ),
    "split_vote": Story(
        raft_stages.SPLIT_VOTE,
        0.2105,
        _who_wins_first,
        N_("Two candidates"),
        N_("Two candidates split the votes, so neither wins. Whichever times out first wins in the next term."),
        N_(
            "One of five nodes is down. A and B start elections for term 1 at almost the same time. Who wins that term?"
        ),
        {"A": "A", "B": "B", "nobody": N_("No one wins")},
    ),
    "stale_leader": Story(
        raft_stages.STALE_LEADER,
        1.35,
        _what_becomes_of_bob,
        N_("Isolated leader"),
        N_("An isolated leader can append entries, but it can't commit them without a quorum."),
        N_(
            "A partition isolates the leader, A, and the rest elect B. Bob writes to A, Cid writes to B, and the "
            "network heals. What happens to Bob's write?"
        ),
        {
            "committed": N_("It's committed late"),
            "overwritten": N_("It's overwritten"),
            "refused": N_("A rejects it right away"),
        },
    ),
    "figure_8": Story(
        raft_stages.FIGURE_8,
        2.05,
        _does_a_majority_last,
        N_("Earlier-term entry (Figure 8)"),
        N_("A majority commits an entry only if it's from the leader's own term."),
        N_(
            "Bob's entry is on 3 of 5 nodes, but E has a newer one. A will crash, and E will rejoin. "
            "Is Bob's entry safe?"
        ),
        {"lasts": N_("Yes, a quorum has it"), "goes": N_("No, it can be erased")},
    ),
    "minority": Story(
        raft_stages.MINORITY_PARTITION,
        1.0,
        _where_it_commits,
        N_("Leader in the minority"),
        N_("Both sides append entries, but only the side with a quorum can commit them."),
        N_(
            "A partition separates A (the leader) and B from C, D, and E. Clients write to both sides. Which side "
            "commits entries?"
        ),
        {
            "AB": N_("A and B"),
            "CDE": N_("C, D, and E"),
            "both": N_("Both sides"),
            "none": N_("Neither side"),
        },
    ),
    "old_term": Story(
        raft_stages.OLD_TERM,
        1.95,
        _what_does_the_old_leader,
        N_("Former leader restarts"),
        N_("Every node restarts as a follower and adopts any higher term that it sees in a message."),
        N_(
            "A was the leader in term 1 when it crashed. By the time it restarts, B is the leader in term 2. What "
            "does A do first?"
        ),
        {
            "follows": N_("Follows B"),
            "elects": N_("Starts an election"),
            "leads": N_("Resumes as leader"),
        },
    ),
    "high_term": Story(
        raft_stages.HIGH_TERM,
        1.95,
        _what_does_the_high_term,
        N_("Isolated node rejoins"),
        N_("Even a node that can't win can depose a healthy leader if its term is higher."),
        N_(
            "While E is isolated, it keeps starting elections, so its term rises above that of the leader, A. What "
            "happens when E rejoins?"
        ),
        {
            "stays": N_("A never steps down"),
            "deposed": N_("A steps down, E loses"),
            "E": N_("E takes over from A"),
        },
    ),
    "free": Story(
        FREE,
        0.0,
        _how_many_terms,
        N_("Free experiment"),
        N_("Random timeouts usually elect a leader on the first try. Add faults and try to violate a safety property."),
        N_("Five nodes start as followers, with random election timeouts. When is the first leader elected?"),
        {"first": N_("In term 1"), "later": N_("In a later term"), "never": N_("Not in this run")},
    ),
}

ROLE_WORDS = {
    FOLLOWER: N_("follower"),
    CANDIDATE: N_("candidate"),
    LEADER: N_("leader"),
    PRE_CANDIDATE: N_("pre-candidate"),
}
# What is offered to those who have not heard of logs yet.
ELECTIONS = ("one_cable", "new_leader", "split_vote")
PROMISES = {
    raft_properties.ELECTION_SAFETY: (N_("Election Safety"), N_("each term has at most one leader")),
    raft_properties.LEADER_APPEND_ONLY: (N_("Leader Append-Only"), N_("a leader never removes entries from its log")),
    raft_properties.LOG_MATCHING: (N_("Log Matching"), N_("logs that share an entry are identical up to it")),
    raft_properties.LEADER_COMPLETENESS: (
        N_("Leader Completeness"),
        N_("every new leader has all committed entries"),
    ),
    raft_properties.STATE_MACHINE_SAFETY: (
        N_("State Machine Safety"),
        N_("all nodes apply the same entry at each index"),
    ),
    raft_properties.DURABILITY: (N_("Durability"), N_("committed entries are on disk on a quorum of nodes")),
    raft_properties.REFUSED_NOT_DONE: (
        N_("Rejected requests aren't applied"),
        N_("a rejected request is never applied"),
    ),
    raft_properties.ONE_VOTE: (N_("One vote per term"), N_("a node votes for at most one candidate per term")),
    raft_properties.TERMS_GROW: (N_("Terms never decrease"), N_("a node's term never decreases, even after a crash")),
    raft_properties.TERMS_EXCHANGED: (N_("Nodes exchange terms"), N_("a node adopts any higher term that it sees")),
}
# A class in the making may lack these fields: then the promises that need them are not asked for.
DEFAULTS: dict[str, Plain] = {"voted_for": None, "log": [], "commit_index": 0, "last_applied": 0}
NEEDS = {
    raft_properties.LEADER_APPEND_ONLY: "log",
    raft_properties.LOG_MATCHING: "log",
    raft_properties.LEADER_COMPLETENESS: "commit_index",
    raft_properties.DURABILITY: "commit_index",
    raft_properties.STATE_MACHINE_SAFETY: "last_applied",
    raft_properties.REFUSED_NOT_DONE: "last_applied",
    raft_properties.ONE_VOTE: "voted_for",
}


def role_word(role: Plain) -> str:
    return _(ROLE_WORDS[role]) if isinstance(role, str) and role in ROLE_WORDS else str(role)


def log_changes(trace: Trace) -> list[list[Json]]:
    """Every change of a log: [event, node's place, entries that stay, [[term, whose, command], ...] that follow them].

    Of a node that is down it is the log on its disk.
    """
    states: dict[str, dict[str, Any]] = {name: {} for name in trace.nodes}
    shown: dict[str, list[Json]] = {name: [] for name in trace.nodes}
    found: list[list[Json]] = []
    for event, (_at_s, kind, name, *_rest) in enumerate(trace.rows):
        trace._advance(states, event)
        if not (kind in ("crash", "start") or "log" in trace.changes.get(event, ())):
            continue
        now = _entries(states[name].get("disk.log" if kind == "crash" else "log"))
        if now != shown[name]:
            kept = raft_properties.agreed(shown[name], now)
            found.append([event, trace.nodes.index(name), kept, now[kept:]])
            shown[name] = now
    return found


def _entries(log: Any) -> list[Json]:
    return [_entry(entry) for entry in log] if isinstance(log, (list, tuple)) else []


def _entry(entry: Any) -> list[Json]:
    """[term, who asked for it, the command in words]; a class of a learner's may keep anything in its log."""
    if not (isinstance(entry, (list, tuple)) and len(entry) == 2 and type(entry[0]) is int):
        return ["?", "", literal(entry)[:80]]
    term, command = entry
    if isinstance(command, (tuple, list)) and command and isinstance(command[0], str):
        return [term, command[0].rpartition(".")[0] or command[0], literal(command)[:80]]
    return [term, "", "" if command is None else literal(command)[:80]]


def in_contract_form(trace: Trace) -> Trace:
    """The trace with built-in data in the fields that the panel reads, such as "leader" for `Role.LEADER`."""

    def read(field: str, value: Plain) -> Plain:
        if value is GONE or field.removeprefix("disk.") not in (*RaftPanel.first_fields, "match_index"):
            return value
        return word_among(value, tuple(ROLE_WORDS)) if field == "role" else contents(value)

    if is_builtin(dict(trace.changes)):
        return trace
    changes = {event: {f: read(f, value) for f, value in changed.items()} for event, changed in trace.changes.items()}
    return replace(trace, changes=changes)


def with_defaults(trace: Trace) -> tuple[Trace, set[str]]:
    """The trace with a value for every field of `DEFAULTS` that its nodes never have, and the names of these."""
    missing = DEFAULTS.keys() - {field for changed in trace.changes.values() for field in changed}
    if not missing:
        return trace, missing
    added = {name: DEFAULTS[name] for name in missing}
    starts = [event for event, row in enumerate(trace.rows) if row[1] == "start"]
    changes = {**trace.changes, **{event: {**added, **trace.changes.get(event, {})} for event in starts}}
    return replace(trace, changes=changes), missing


def _takes(kind: Callable[..., Any]) -> set[str]:
    """The names of the arguments with which a class can be made; "*" if any."""
    try:
        given = inspect.signature(kind).parameters.values()
    except TypeError, ValueError:
        return set()
    return {"*" if p.kind is p.VAR_KEYWORD else p.name for p in given}


class RaftPanel(PlayerPanel):
    """What `raft_panel` opens."""

    topic = "raft"
    first_fields = ("term", "role", "voted_for", "votes", "leader", "commit_index", "last_applied", "log")

    def __init__(self, node: Callable[..., Any] | None = None, *, preset: str = "", **params: Any) -> None:
        self.elections = params.get("part") == "elections"
        offered = ELECTIONS if self.elections else STORIES
        preset = preset or ("one_cable" if self.elections else "split_vote")
        if preset not in offered:
            known = ", ".join(offered)
            raise ValueError(_("Unknown scenario “{name}”. Choose one of: {known}.", name=preset, known=known))
        self.node, self.first = node, preset
        self._takes = _takes(node) if node else _takes(Raft)
        self._made: dict[tuple[Any, ...], dict[str, Factory]] = {}
        self._notice: str | None = None
        chosen = {"story": preset, "faults": list(STORIES[preset].run.scenario.faults)}
        if preset == "free" and self._can_stage():
            chosen["timeouts"] = "random"
        super().__init__(**{**chosen, **params})

    def _can(self, option: str) -> bool:
        return bool({option, "*"} & self._takes)

    def _can_stage(self) -> bool:
        return self._can("election_timeout_s") or hasattr(self.node, "election_timeout_s")

    def describe(self) -> dict[str, Json]:
        first = set(ELECTIONS) - {"split_vote", self.first}  # the whole panel need not repeat them
        shown = [self._preset(name, story) for name, story in STORIES.items() if self.elections or name not in first]
        return {
            "title": _("Raft: elections and replication"),
            "question": next(one["question"] for one in shown if one["name"] == self.first),
            "controls": self._controls(),
            "presets": shown,
            "views": {"findings": _("Safety")},
            "tabs": ["cluster", "run", "messages", "findings", "fields", "schedule", "words"],
            "words": _raft_words(),
            "parts": {"elections": self._elections()},
        }

    def _elections(self) -> dict[str, Json]:
        return part(
            ELECTIONS,
            ["pre_vote"],
            ["cluster", "run", "schedule", "words"],
            title=_("Raft: leader election"),
            words=_election_words(),
            chance=False,
            logs=False,
        )

    def _controls(self) -> list[dict[str, Json]]:
        names = [(name, name) for name in STORIES]
        controls = [choice("story", "story", "split_vote", names, drawn=True), hidden_list("asks", [])]
        if self._can_stage():
            low, high = (round(s * 1000) for s in RANDOM_TIMEOUT_S)
            kinds = [("staged", _("Fixed per node")), ("random", _("Randomized"))]
            said = _(
                "Fixed timeouts make the scenario repeatable. Randomized ones range from {low} to {high} ms and "
                "depend on the seed.",
                low=low,
                high=high,
            )
            controls.append(choice("timeouts", _("Election timeouts"), "staged", kinds, help=said))
        if self.node is None:
            said = _("Turn off one of Raft's rules to see which safety properties depend on it.")
            controls.append(choice("flaw", _("Disabled rule"), "none", list(flaw_words().items()), help=said))
        if self._can("pre_vote"):
            said = _("Before starting an election, a node asks the others whether they would vote for it.")
            label = _("Pre-vote (poll before an election)") if self.elections else _("Pre-vote")
            controls.append(toggle("pre_vote", label, False, help=said))
        if self._can("no_op"):
            said = _("A new leader appends an empty entry as soon as it's elected.")
            controls.append(toggle("no_op", _("No-op entry"), False, help=said, more=True))
        return controls

    def _preset(self, name: str, story: Story) -> dict[str, Json]:
        # A single letter is a node's name, the same in every language.
        options = [(value, _(text) if len(text) > 1 else text) for value, text in story.options.items()]
        asked = question(_(story.question), options, name=name)
        more = {"timeouts": "random"} if name == "free" and self._can_stage() else {}
        faults = list(story.run.scenario.faults)
        return preset(name, _(story.label), _(story.watch), question=asked, story=name, faults=faults, **more)

    def scenario(self, params: Mapping[str, Json]) -> Setup:
        staged = STORIES[params["story"]].run
        told = vars(staged.scenario)
        # Leave time for an election after a fault that the learner adds near the end.
        added = {fault["at_s"] for fault in params["faults"]} - {fault.at_s for fault in staged.scenario.faults}
        needed_s = max(added) + 2 * max(staged.timeouts_s.values()) if added else 0
        until_s = max(staged.scenario.until_s, min(needed_s, _RUN_MAX_S))
        clients = (*staged.scenario.clients, *_own_clients(params["asks"], until_s))
        run = Scenario(**{**told, "until_s": until_s, "faults": (), "clients": clients, "seed": params["seed"]})
        return Setup(self._nodes_of(staged, params), run)

    def _nodes_of(self, staged: raft_stages.Preset, params: Mapping[str, Json]) -> dict[str, Factory]:
        """The same factories for the same values: a run is then replayed only from where it changes."""
        flaw, at_random = params.get("flaw", "none"), params.get("timeouts", "random") == "random"
        options = {name: True for name in ("pre_vote", "no_op") if params.get(name)}
        key = (params["story"], flaw, at_random, *options)
        if key not in self._made:
            ranges = {n: RANDOM_TIMEOUT_S if at_random else (s, s) for n, s in staged.timeouts_s.items()}
            kind = self.node or FLAWS[flaw]
            self._made[key] = {name: self._factory(kind, range_s, options) for name, range_s in ranges.items()}
        return self._made[key]

    def _factory(self, kind: Callable[..., Any], range_s: tuple[float, float], options: Mapping[str, bool]) -> Factory:
        if self._can("election_timeout_s"):
            return partial(kind, election_timeout_s=range_s, **options)
        if self._can_stage() and isinstance(kind, type):
            return partial(type(kind.__name__, (kind,), {"election_timeout_s": range_s}), **options)
        return partial(kind, **options)

    def _judge(self, trace: Trace, kept: int, properties: Sequence[Property], last: Trace | None) -> Trace:
        """The promises of Figure 3; a class that does not keep the fields cannot be asked."""
        self._notice, trace = error_notice(trace).get("notice"), in_contract_form(trace)
        whole, missing = with_defaults(trace)
        try:
            found = {f.name: f for f in raft_properties.over_time(whole)}
        except (KeyError, TypeError, AttributeError, IndexError, ValueError) as error:
            what = shell.explain(error) if not isinstance(error, KeyError) else _("no field {name}", name=error)
            self._notice = self._notice or _("Couldn't check the safety properties: {what}.", what=what)
            return trace
        asked = [raft_properties.ELECTION_SAFETY] if self.elections else PROMISES
        shown = [found[name] for name in asked if NEEDS.get(name) not in missing]
        return trace.with_findings(*(Finding(f.name, f.kind, f.status, said(f.because), f.event) for f in shown))

    def _story(self, trace: Trace, view: Mapping[str, Json]) -> dict[str, Json]:
        from faultlab.widgets.raft.story import raft_story  # it imports this module

        return raft_story(trace, logs=not self.elections) or super()._story(trace, view)

    def answers(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Mapping[str, str]]:
        try:
            return {params["story"]: STORIES[params["story"]].answer(trace)}
        except KeyError, TypeError, AttributeError, IndexError, ValueError:
            return {}  # a class that does not keep the fields: the notice says so

    def extra(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Json]:
        staged = STORIES[params["story"]]
        told = {"logs": log_changes(trace)}
        view = {"raft": told, "hide_after_s": staged.hide_after_s, "notice": self._notice}
        view["featured"] = {"one_cable": "pre_vote", "high_term": "pre_vote", "figure_8": "flaw"}.get(params["story"])
        try:
            return view | in_words(trace, logs=not self.elections)
        except KeyError, TypeError, AttributeError, IndexError, ValueError:
            return view


def _own_clients(asks: Sequence[Mapping[str, Json]], until_s: float) -> Iterator[Client]:
    """A client for each write that was asked for by hand. ValueError in one line for what is not such a list."""
    if len(asks) > ASKS_MAX:
        raise ValueError(
            ngettext(
                "You can add at most {n} write. Remove one and try again.",
                "You can add at most {n} writes. Remove one and try again.",
                ASKS_MAX,
            )
        )
    for number_, ask in enumerate(asks, 1):
        at_s, node = ask.get("at_s"), ask.get("node")
        good = isinstance(at_s, (int, float)) and not isinstance(at_s, bool) and 0 <= at_s <= until_s
        if not good or not isinstance(node, str) or not node:
            raise ValueError(
                _("Invalid write: {ask}. Set at_s to a time within the run and node to a node name.", ask=ask)
            )
        yield Client(f"you{number_}", [("write", "x", 100 + number_)], to=[node], start_s=at_s, timeout_s=OWN_TIMEOUT_S)


def in_words(trace: Trace, logs: bool = True) -> dict[str, Json]:
    """The leaders, the commits, and the violations: a summary, and a table of numbers."""
    leaders, seen = _leaders(trace), [now for _at_s, _name, now in steps(trace)]
    committed = max((now.get("commit_index", 0) for now in seen), default=0)
    told = [_elected(*election) for election in leaders] or [_("No leader was elected in this run.")]
    if logs:
        told.append(ngettext("The cluster committed {n} entry.", "The cluster committed {n} entries.", committed))
    broken = [f for f in trace.findings if f.status == "violated"]
    for f in broken:
        at_s = text_number(trace.rows[f.event][0], 3)
        told.append(_("{promise} was violated at {t} s: {why}.", t=at_s, promise=_(PROMISES[f.name][0]), why=f.because))
    if trace.findings and not broken and logs:
        told.append(_("All safety properties hold."))
    rows = [
        shell.number(_("Highest term"), max((now.get("term", 0) for now in seen), default=0)),
        shell.number(_("Leaders elected"), len(leaders)),
        shell.number(_("Entries committed"), committed),
        shell.number(_("Messages sent"), sum(row[1] == "send" for row in trace.rows)),
    ]
    return {"summary": " ".join(told), "numbers": rows}


def flaw_words() -> dict[str, str]:
    return {
        "none": _("All rules on"),
        "5.4.2": _("Own-term commits"),
        "5.4.1": _("Election restriction"),
        "5.2": _("One vote per term"),
        "disk": _("Persistent state"),
    }


def _raft_words() -> dict[str, Json]:
    """The words of the panel's own parts."""
    return {
        "roles": {role: _(word) for role, word in ROLE_WORDS.items()},
        "promises": {name: [_(title), _(means)] for name, (title, means) in PROMISES.items()},
        "messages": {
            "request_vote": _("RequestVote {term}"),
            "request_pre_vote": _("PreVote {term}"),
            "yes": _("granted {term}"),
            "no": _("denied {term}"),
            "entries": _("entries {term}"),
            "heartbeat": _("heartbeat {term}"),
            "has": _("ack {index}"),
            "refuses": _("rejected {term}"),
        },
        "term": _("term {n}"),
        "voted": _("voted for {name}"),
        "crashed": _("crashed"),
        "paused": _("paused"),
        "ask": _("Write x = {value}"),
        "asks_max": ASKS_MAX,
        "asked": _("{t} s: write x = {value} to {node}"),
        "row": _("{node}: {role}, term {term}; log: {log}; commit index: {n}"),
        "empty": _("(empty)"),
    }


def _election_words() -> dict[str, Json]:
    """The same for those who have not heard of logs yet."""
    words = _raft_words()
    return words | {
        "row": _("{node}: {role}, term {term}"),
        "roles": words["roles"] | {PRE_CANDIDATE: _("polling")},
    }


def raft_panel(node: Callable[..., Any] | None = None, *, preset: str = "", **params: Any) -> RaftPanel:
    """Open the Raft panel.

    `node`: a class of yours, in the place of the model (see the module); `preset`: one of split_vote, stale_leader,
    figure_8, minority, old_term, high_term, free, one_cable, new_leader. `part="elections"` shows who leads, and no
    logs: for those who have not heard of them. `params` set the controls, for example `pre_vote=True`,
    `flaw="5.4.2"`, `seed=7`; ValueError for one that the panel does not have. `reveal=True` asks for no prediction.
    """
    return RaftPanel(node, preset=preset, **params)


__all__ = ["FLAWS", "STORIES", "RaftPanel", "raft_panel"]
