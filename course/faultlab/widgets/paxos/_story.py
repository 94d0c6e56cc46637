"""A Paxos trace for the cluster view, with a step for each batch of messages. See `kit/player/_story.py`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from faultlab.i18n import _
from faultlab.models.paxos import NO_BALLOT, BallotView, ballot_spoken_of
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._story import Moment, faults, guide, listed
from faultlab.widgets.paxos import VALUES, acceptors_of, name_of, shown

# A value has the hue of the proposer that wants it.
HUES = {name: hue for hue, value in enumerate(VALUES, 1) for name in (value, f"p{hue}")}


def paxos_story(trace: Trace, ballots: Sequence[BallotView]) -> dict[str, Any]:
    sent = {row[4]: event for event, row in enumerate(trace.rows) if row[1] == "send" and ballot_spoken_of(row[5])}
    # By ballot and message type, the events at which those messages arrived or were lost.
    batches: dict[Any, dict[str, list[int]]] = defaultdict(lambda: defaultdict(list))
    for event, (_at_s, kind, _node, _other, number, _detail) in enumerate(trace.rows):
        if kind in ("deliver", "lose") and number in sent:
            body = trace.rows[sent[number]][5]
            batches[ballot_spoken_of(body)][body[0]].append(event)
    # A duel repeats itself, so only its first ballots and those that choose a new value get steps.
    winners = list({shown(one.value): one for one in reversed(ballots) if one.is_chosen}.values())
    first = ballots[: 2 if winners else 3]
    moments = list(faults(trace))
    for fault in moments:
        voted = any(one.at.get("accepted", {}).get(fault.node, fault.last) < fault.last for one in ballots)
        if voted and trace.changes.get(fault.last, {}).get("accepted_ballot") == NO_BALLOT:
            fault.text += " " + _("It has forgotten what it accepted.")
            fault.spot, fault.key = f"row-{fault.node}", True
    for ballot in [one for one in ballots if one in first or one in winners]:
        for kind, ends in batches[ballot.ballot].items():
            if kind in ("prepare", "promise", "accept") or (kind == "accepted" and _senders(trace, ends)):
                text, spot, key = _caption(trace, ballot, kind, ends)
                numbers = [trace.rows[event][4] for event in ends]
                moments.append(Moment(kind, text, sent[min(numbers)], ends[-1], spot=spot, key=key, messages=numbers))
    labels = {str(number): _label(trace.rows[event][5]) for number, event in sent.items()}
    return {"cluster": _cluster(trace, ballots) | {"messages": labels}, "guide": guide(trace, moments)}


def _senders(trace: Trace, ends: list[int]) -> set[str]:
    return {trace.rows[event][3] for event in ends if trace.rows[event][1] == "deliver"}


def _caption(trace: Trace, ballot: BallotView, kind: str, ends: list[int]) -> tuple[str, str, bool]:
    """What a batch of messages led to, where to look, and whether to pause there."""
    node, value, total = ballot.proposer, shown(ballot.value), len(acceptors_of(trace))
    senders = _senders(trace, ends)
    facts = {"node": node, "ballot": name_of(ballot.ballot), "value": value, "count": len(senders), "total": total}
    before = trace.state(ends[0] - 1)
    promised = max(_promise(before[name]) for name in acceptors_of(trace))
    if kind == "prepare":
        text = _("{node} starts ballot {ballot} and asks for promises to reject lower ballots.", **facts)
        if NO_BALLOT < promised < ballot.ballot:
            text += " " + _("It outranks ballot {ballot}.", ballot=name_of(promised))
        return text, "", False
    if kind == "accepted":
        return _("{node} hears from {count} of {total} acceptors that they accepted {value}.", **facts), "", False
    if kind == "promise":
        text = _("{node} gets promises from {count} of {total} acceptors.", **facts)
        return f"{text} {_proposal(ballot)}".strip(), f"node-{node}", ballot.taken_from != NO_BALLOT
    facts["count"] = len(ballot.accepted_by)
    text = _("{count} of {total} acceptors accept {value}.", **facts)
    if refused := ballot.at.get("refused in 2"):
        text += " " + _("It's rejected by {names}, which promised a higher ballot.", names=listed(sorted(refused)))
    elif any(_promise(before[name]) > ballot.ballot for name in ballot.accepted_by):
        text = _("{count} of {total} acceptors accept {value}, despite a promise to a higher ballot.", **facts)
    if ballot.is_chosen:
        text += " " + _("That's a majority, so {value} is chosen.", value=value)
    return text, " ".join(f"node-{name}" for name in ballot.accepted_by or refused or ()), True


def _proposal(ballot: BallotView) -> str:
    value = shown(ballot.value)
    facts = {"node": ballot.proposer, "value": value}
    if "accept" not in ballot.at:
        return ""
    if ballot.taken_from == NO_BALLOT:
        return _("Its quorum knew of no value when it promised, so {node} proposes {value}.", **facts)
    reported = shown(dict(ballot.reports.values())[ballot.taken_from])
    if reported == value:
        return _("It learns that {value} was already accepted, so it must propose {value}.", value=value)
    return _("It learns that {other} was already accepted, but proposes {value} anyway.", other=reported, value=value)


def _promise(state: Any) -> tuple[int, str]:
    return ballot_spoken_of(("prepare", state.get("promised"))) or NO_BALLOT


def _label(body: Any) -> tuple[str, int | str]:
    kind, ballot, value = body[0], body[1], shown(body[-1])
    if kind in ("accept", "accepted"):
        return f"{kind} {value}", HUES.get(value, 0)
    if kind == "promise" and body[-1] is not None:
        return _("promise: I accepted {value}", value=value), HUES.get(value, 0)
    return f"{kind} {name_of(ballot)}", "failed" if kind == "nack" else HUES.get(ballot[1], 0)


def _looks(trace: Trace, ballots: Sequence[BallotView], name: str) -> Iterator[tuple[int, dict[str, Any]]]:
    refusals = {one.at.get("refused in 2", {}).get(name): shown(one.value) for one in ballots}
    look: dict[str, Any] = {}
    for event in (event for event, row in enumerate(trace.rows) if row[2] == name):
        changed = trace.changes.get(event, {})
        if "promised" in changed:
            ballot = _promise(changed)
            look = {"note": _("promised {ballot}", ballot=name_of(ballot)), "hue": HUES.get(ballot[1])}
            yield event, look if ballot != NO_BALLOT else {}
        elif event in refusals:
            yield event, look | {"title": _("✗ rejects {value}", value=refusals[event])}
        elif "chosen" in changed:
            learned = {"title": _("learned: {value} won", value=shown(changed["chosen"])), "note": _("proposer")}
            yield event, learned if changed["chosen"] is not None else {}


def _log(trace: Trace, ballots: Sequence[BallotView], name: str) -> Iterator[tuple[int, int, list[Any]]]:
    votes = {one.at.get("accepted", {}).get(name): one for one in ballots}
    for event, row in enumerate(trace.rows):
        if one := votes.get(event):
            entry = {"text": shown(one.value), "note": name_of(one.ballot), "hue": HUES.get(shown(one.value))}
            yield event, len(ballots), [entry | {"committed": one.chosen_at if one.is_chosen else None}]
        elif row[2] == name and trace.changes.get(event, {}).get("accepted_ballot") == NO_BALLOT:
            yield event, 0, []


def _cluster(trace: Trace, ballots: Sequence[BallotView]) -> dict[str, Any]:
    acceptors = acceptors_of(trace)
    proposers = [name for name in trace.nodes if name not in acceptors]
    nodes: dict[str, Any] = {}
    for i, name in enumerate(proposers):
        look = {"title": _("proposer"), "note": _("wants {value}", value=VALUES[i]), "hue": i + 1, "lead": True}
        nodes[name] = look | {"place": [(i + 0.5) / len(proposers), 0.27]}
    for i, name in enumerate(acceptors):
        # Five labels don't fit side by side on a phone.
        level = 0.66 if len(acceptors) > 3 and i % 2 == 0 else 0.78
        nodes[name] = {"title": _("acceptor"), "place": [(i + 0.5) / len(acceptors), level]}
    indexed = list(enumerate(trace.nodes))
    return {
        "nodes": nodes,
        "links": [[one, other] for one in proposers for other in acceptors],
        "looks": [[event, who, look] for who, name in indexed for event, look in _looks(trace, ballots, name)],
        "logs": [[event, who, *change] for who, name in indexed for event, *change in _log(trace, ballots, name)],
        "table": {"title": _("Accepted values"), "legend": _("Solid: chosen by a majority."), "names": acceptors},
    }
