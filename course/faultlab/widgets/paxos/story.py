"""Narrate a Paxos trace for the cluster view, with a step for each batch of messages. See `kit/player/story.py`."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from faultlab.i18n import _
from faultlab.models.paxos import NO_BALLOT, Ballot, BallotView, ballot_spoken_of
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player.story import Moment, faults, guide
from faultlab.widgets.paxos import VALUES, _numbered, acceptors_of, shown

Names = dict[Ballot, str]  # each ballot's display name
# A value has the hue of the proposer that wants it.
HUES = {name: hue for hue, value in enumerate(VALUES, 1) for name in (value, f"p{hue}")}


def paxos_story(trace: Trace, ballots: Sequence[BallotView]) -> dict[str, Any]:
    names = _numbered(ballots)
    # By message number, the index of the event that sent it.
    sent = {e.number: i for i, e in enumerate(trace) if e.kind == "send" and ballot_spoken_of(e.detail)}
    # The first ballot to choose each value. There's more than one only if the run violates safety.
    winners = list({shown(ballot.value): ballot for ballot in reversed(ballots) if ballot.is_chosen}.values())
    steps = guide(trace, _moments(trace, ballots, winners, sent, names))
    cluster = _cluster(trace, ballots)
    cluster["messages"] = {str(number): _label(trace[index].detail, names) for number, index in sent.items()}
    cluster["ballots"] = [_card(trace, ballot, names) for ballot in ballots]
    if cluster["duel"] or len(winners) > 1:
        steps[-1]["text"] = ""  # the result becomes the last caption
    return {"cluster": cluster, "guide": steps}


def _faults(trace: Trace, ballots: Sequence[BallotView]) -> Iterator[Moment]:
    """Yield the faults, and highlight any that erases an acceptor's vote."""
    for fault in faults(trace):
        votes = (ballot.at.get("accepted", {}).get(fault.node, fault.last) for ballot in ballots)
        has_voted = any(vote < fault.last for vote in votes)
        if has_voted and trace.changes.get(fault.last, {}).get("accepted_ballot") == NO_BALLOT:
            fault.text += " " + _("It has forgotten what it accepted.")
            fault.spot = f"node-{fault.node}"
            fault.key = True
        yield fault


def _moments(
    trace: Trace, ballots: Sequence[BallotView], winners: list[BallotView], sent: dict[int, int], names: Names
) -> list[Moment]:
    # By ballot and message type, the events at which those messages arrived or were lost.
    batches: dict[Ballot | None, dict[str, list[int]]] = defaultdict(lambda: defaultdict(list))
    for index, event in enumerate(trace):
        if event.kind in ("deliver", "lose") and event.number in sent:
            body = trace[sent[event.number]].detail
            batches[ballot_spoken_of(body)][body[0]].append(index)
    votes = [index for ballot in ballots for index in ballot.at.get("accepted", {}).values()]
    # A duel repeats itself, so only its first ballots and the winners get steps.
    opening = ballots[:2] if winners else ballots[:3]
    featured = [ballot for ballot in ballots if ballot in opening or ballot in winners]
    moments = list(_faults(trace, ballots))
    for ballot in featured:
        # The diagram already shows the responses, so promises get a step only at first, or if they may carry a value.
        kinds = {"prepare", "accept"}
        if ballot is ballots[0] or any(earlier.accepted_by for earlier in ballots if earlier.ballot < ballot.ballot):
            kinds.add("promise")
        for kind, arrivals in batches[ballot.ballot].items():
            senders = {trace[index].other for index in arrivals if trace[index].kind == "deliver"}
            reports_choice = kind == "accepted" and len(winners) == 1 and senders
            if kind not in kinds and not reports_choice:
                continue
            text, went_wrong = _caption(trace, ballot, kind, start=arrivals[0], count=len(senders), names=names)
            numbers = [trace[index].number for index in arrivals]
            moment = Moment(kind, text, sent[min(numbers)], arrivals[-1], messages=numbers)
            moment.key = went_wrong and not any(earlier.key for earlier in moments)
            if kind == "promise":
                moment.key = len(ballots) == 1 or ballot.taken_from != NO_BALLOT
                # If a vote makes the promises stale before they arrive, stop while they're still in flight.
                last_sent = sent[max(numbers)]
                if overtaking := [vote for vote in votes if last_sent < vote < arrivals[0]]:
                    moment.last = last_sent
                    moment.linger_s = 0.7 * (trace[min(overtaking)].at_s - trace[last_sent].at_s)
            moments.append(moment)
    return moments


def _caption(trace: Trace, ballot: BallotView, kind: str, start: int, count: int, names: Names) -> tuple[str, bool]:
    """Caption a batch that first arrives at event `start`, from `count` senders, and say whether it went wrong."""
    facts: dict[str, Any] = {"node": ballot.proposer, "ballot": names[ballot.ballot], "value": shown(ballot.value)}
    facts |= {"count": count, "total": len(acceptors_of(trace))}
    if kind == "prepare" and ballot.ballot[0] > 1:
        return _("{node} retries with a higher ballot, {ballot}.", **facts), False
    if kind == "prepare":
        return _("{node} opens ballot {ballot} and asks the acceptors to promise to reject lower ones.", **facts), False
    if kind == "accepted":
        return _("{node} hears from {count} of {total} acceptors that they accepted {value}.", **facts), False
    if kind == "promise":
        return _promise_caption(ballot, facts), False
    refused = len(ballot.at.get("refused in 2", ()))
    facts |= {"count": len(ballot.accepted_by), "refused": refused}
    if refused and not ballot.is_chosen:
        return _("Ballot {ballot} has been outbid, so {refused} of {total} acceptors reject {value}.", **facts), True
    before = trace.state(start - 1)
    if any(_promised_ballot(before[name]) > ballot.ballot for name in ballot.accepted_by):
        return _("The acceptors promised to reject ballot {ballot}, but accept its {value} anyway.", **facts), True
    return _("{count} of {total} acceptors accept {value}.", **facts), False


def _promise_caption(ballot: BallotView, facts: dict[str, Any]) -> str:
    if "accept" not in ballot.at or ballot.ballot == (1, "p1"):  # the lowest ballot has nothing to adopt
        return _("{node} gets promises from {count} of {total} acceptors.", **facts)
    if ballot.taken_from == NO_BALLOT:
        return _("The acceptors report no earlier value, so {node} may propose its own {value}.", **facts)
    reported = shown(dict(ballot.reports.values())[ballot.taken_from])
    if reported == facts["value"]:
        return _("{node} learns that {value} was already accepted, so it must propose {value}.", **facts)
    return _("{node} learns that {other} was already accepted, but proposes {value} anyway.", other=reported, **facts)


def _promised_ballot(state: Any) -> tuple[int, str]:
    """A learner's `promised` field can hold anything, so validate it with the parser for messages."""
    return ballot_spoken_of(("prepare", state.get("promised"))) or NO_BALLOT


def _label(body: Any, names: Names) -> tuple[str, int | str]:
    """Return a message's label and hue."""
    kind, value = body[0], shown(body[-1])
    ballot = ballot_spoken_of(body) or NO_BALLOT
    if kind in ("accept", "accepted"):
        return f"{kind} {names[ballot]}: {value}", HUES.get(value, 0)
    if kind == "promise" and body[-1] is not None:
        return _("promise: I accepted {value}", value=value), HUES.get(value, 0)
    return f"{kind} {names[ballot]}", "failed" if kind == "nack" else HUES.get(ballot[1], 0)


def _card(trace: Trace, ballot: BallotView, names: Names) -> dict[str, Any]:
    """Describe a ballot and its fate. `ended` is the event that settled it, and `by` is the ballot that outbid it."""
    rank = list(names).index(ballot.ballot)
    card = {"name": names[ballot.ballot], "rank": rank, "hue": HUES.get(ballot.proposer), "ended": None}
    if ballot.is_chosen:
        return card | {"ended": ballot.chosen_at, "fate": _("{value} is chosen", value=shown(ballot.value))}
    if rejections := ballot.at.get("refused in 1", {}) | ballot.at.get("refused in 2", {}):
        name, event = rejections.popitem()
        winner = names[_promised_ballot(trace.state(event)[name])]
        card |= {"ended": event, "by": winner, "fate": _("Outbid by {ballot}", ballot=winner)}
    return card


def _cluster(trace: Trace, ballots: Sequence[BallotView]) -> dict[str, Any]:
    acceptors = acceptors_of(trace)
    proposers = [name for name in trace.nodes if name not in acceptors]
    nodes: dict[str, Any] = {name: {"above": False, "shape": "database"} for name in acceptors}
    for i, name in enumerate(proposers):
        nodes[name] = {"title": _("wants {value}", value=VALUES[i]), "hue": i + 1}
    # A duel is drawn with one lane for all the acceptors, so they must act alike.
    refusals = [len(ballot.at.get("refused in 2", ())) for ballot in ballots[:3]]
    always_outbid = refusals == [len(acceptors)] * 3 and not any(ballot.accepted_by for ballot in ballots)
    duel = len(proposers) == 2 and always_outbid
    looks = []  # [event, node index, changes to how the node is drawn]
    for event, changed in trace.changes.items():
        if "chosen" in changed:
            learned = {"title": _("learned {value}", value=shown(changed["chosen"]))}
            looks.append([event, trace.nodes.index(trace[event].node), {} if changed["chosen"] is None else learned])
    return {"nodes": nodes, "links": [[p, a] for p in proposers for a in acceptors], "looks": looks, "duel": duel}
