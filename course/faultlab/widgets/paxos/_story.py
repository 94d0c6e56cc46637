"""A Paxos trace for the cluster view, with a step for each batch of messages. See `kit/player/_story.py`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Any

from faultlab.i18n import _
from faultlab.models.paxos import NO_BALLOT, Ballot, BallotView, ballot_spoken_of
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._story import Moment, faults, guide
from faultlab.widgets.paxos import VALUES, _numbered, acceptors_of, shown

Names = dict[Ballot, str]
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
    moments, names = list(faults(trace)), _numbered(ballots)
    for fault in moments:
        voted = any(one.at.get("accepted", {}).get(fault.node, fault.last) < fault.last for one in ballots)
        if voted and trace.changes.get(fault.last, {}).get("accepted_ballot") == NO_BALLOT:
            fault.text += " " + _("It has forgotten what it accepted.")
            fault.spot, fault.key = f"node-{fault.node}", True
    for ballot in [one for one in ballots if one in first or one in winners]:
        # The slots show the replies, so they only get steps where they matter.
        kinds = {"prepare", "accept"}
        if ballot is ballots[0] or any(one.accepted_by for one in ballots if one.ballot < ballot.ballot):
            kinds.add("promise")
        for kind, ends in batches[ballot.ballot].items():
            heard = len({trace.rows[event][3] for event in ends if trace.rows[event][1] == "deliver"})
            if kind in kinds or (kind == "accepted" and len(winners) == 1 and heard):
                text, failed = _caption(trace, ballot, kind, ends[0], heard, names)
                numbers = [trace.rows[event][4] for event in ends]
                key = failed and not any(one.key for one in moments)
                key |= kind == "promise" and (len(ballots) == 1 or ballot.taken_from != NO_BALLOT)
                moments.append(Moment(kind, text, sent[min(numbers)], ends[-1], key=key, messages=numbers))
                # Promises that a value overtakes are shown in flight, while what they report is still true.
                left = sent[max(numbers)]
                votes = [at for one in ballots for at in one.at.get("accepted", {}).values() if left < at < ends[0]]
                if kind == "promise" and votes:
                    moments[-1].last, moments[-1].linger_s = left, 0.7 * (trace[min(votes)].at_s - trace[left].at_s)
    labels = {str(number): _label(trace.rows[event][5], names) for number, event in sent.items()}
    cards = [_card(trace, one, names) | {"rank": list(names).index(one.ballot)} for one in ballots]
    steps, cluster = guide(trace, moments), _cluster(trace, ballots)
    if cluster["duel"] or len(winners) > 1:
        steps[-1]["text"] = ""  # The result describes this picture.
    return {"cluster": cluster | {"messages": labels, "ballots": cards}, "guide": steps}


def _caption(trace: Trace, ballot: BallotView, kind: str, first: int, count: int, names: Names) -> tuple[str, bool]:
    """A caption for a batch of messages, and whether something went wrong."""
    node, value, total = ballot.proposer, shown(ballot.value), len(acceptors_of(trace))
    facts = {"node": node, "ballot": names[ballot.ballot], "value": value, "count": count, "total": total}
    before = trace.state(first - 1)
    if kind == "prepare" and ballot.ballot[0] > 1:
        return _("{node} retries with a higher ballot, {ballot}.", **facts), False
    if kind == "prepare":
        return _("{node} opens ballot {ballot} and asks the acceptors to promise to reject lower ones.", **facts), False
    if kind == "accepted":
        return _("{node} hears from {count} of {total} acceptors that they accepted {value}.", **facts), False
    if kind == "promise":
        return _proposal(ballot, facts), False
    refused = len(ballot.at.get("refused in 2", ()))
    facts |= {"count": len(ballot.accepted_by), "refused": refused}
    if refused and not ballot.is_chosen:
        return _("Ballot {ballot} has been outbid, so {refused} of {total} acceptors reject {value}.", **facts), True
    if any(_promise(before[name]) > ballot.ballot for name in ballot.accepted_by):
        return _("The acceptors promised to reject ballot {ballot}, but accept its {value} anyway.", **facts), True
    return _("{count} of {total} acceptors accept {value}.", **facts), False


def _proposal(ballot: BallotView, facts: dict[str, Any]) -> str:
    if "accept" not in ballot.at or ballot.ballot == (1, "p1"):  # the lowest ballot has nothing to adopt
        return _("{node} gets promises from {count} of {total} acceptors.", **facts)
    if ballot.taken_from == NO_BALLOT:
        return _("The acceptors report no earlier value, so {node} may propose its own {value}.", **facts)
    other = shown(dict(ballot.reports.values())[ballot.taken_from])
    if other == facts["value"]:
        return _("{node} learns that {value} was already accepted, so it must propose {value}.", **facts)
    return _("{node} learns that {other} was already accepted, but proposes {value} anyway.", other=other, **facts)


def _promise(state: Any) -> tuple[int, str]:
    return ballot_spoken_of(("prepare", state.get("promised"))) or NO_BALLOT


def _label(body: Any, names: Names) -> tuple[str, int | str]:
    kind, ballot, value = body[0], ballot_spoken_of(body) or NO_BALLOT, shown(body[-1])
    if kind in ("accept", "accepted"):
        return f"{kind} {names[ballot]}: {value}", HUES.get(value, 0)
    if kind == "promise" and body[-1] is not None:
        return _("promise: I accepted {value}", value=value), HUES.get(value, 0)
    return f"{kind} {names[ballot]}", "failed" if kind == "nack" else HUES.get(ballot[1], 0)


def _card(trace: Trace, ballot: BallotView, names: Names) -> dict[str, Any]:
    """A ballot's name and hue, its fate, and the event that settled it."""
    card = {"name": names[ballot.ballot], "hue": HUES.get(ballot.proposer), "ended": None}
    if ballot.is_chosen:
        return card | {"ended": ballot.chosen_at, "fate": _("{value} is chosen", value=shown(ballot.value))}
    for name, event in (ballot.at.get("refused in 1", {}) | ballot.at.get("refused in 2", {})).items():
        by = names[_promise(trace.state(event)[name])]
        card |= {"ended": event, "by": by, "fate": _("Outbid by {ballot}", ballot=by)}
    return card


def _cluster(trace: Trace, ballots: Sequence[BallotView]) -> dict[str, Any]:
    acceptors = acceptors_of(trace)
    proposers = [name for name in trace.nodes if name not in acceptors]
    nodes: dict[str, Any] = {name: {"above": False, "shape": "database"} for name in acceptors}
    for i, name in enumerate(proposers):
        nodes[name] = {"title": _("wants {value}", value=VALUES[i]), "hue": i + 1}
    # A duel is drawn with one lane for all the acceptors, so they must act alike.
    refusals = [len(one.at.get("refused in 2", ())) for one in ballots[:3]]
    duel = len(proposers) == 2 and refusals == [len(acceptors)] * 3 and not any(one.accepted_by for one in ballots)
    looks = []
    for event, changed in trace.changes.items():
        if "chosen" in changed:
            learned = {"title": _("learned {value}", value=shown(changed["chosen"]))}
            looks.append([event, trace.nodes.index(trace[event].node), {} if changed["chosen"] is None else learned])
    return {"nodes": nodes, "links": [[p, a] for p in proposers for a in acceptors], "looks": looks, "duel": duel}
