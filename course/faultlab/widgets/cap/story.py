"""Narrate a run of the CAP panel's register for the cluster view. See `kit/player/story.py`.

There are five replicas. Ann uses A, B, and C, and Bob uses D and E.
"""

from collections.abc import Iterator
from typing import Any

from faultlab.i18n import _
from faultlab.sim.trace import Event
from faultlab.widgets.cap.account import ANSWERED, NOTHING, WRITE, Account, Seen
from faultlab.widgets.kit.player.looks import in_words
from faultlab.widgets.kit.player.story import Moment, faults, guide, in_order

SIDE_PLACES = {"A": (0.3, 0.25), "B": (0.1, 0.5), "C": (0.3, 0.7), "D": (0.7, 0.25), "E": (0.9, 0.5)}
FAN_PLACES = {"A": (0.13, 0.5), "B": (0.6, 0.18), "C": (0.88, 0.32), "D": (0.88, 0.68), "E": (0.6, 0.82)}
# A preset's steps stop at the request that its question is about, so the final frame shows the answer.
LAST_REQUEST_S = {"majority": 3.0, "moved": 4.0, "begun": 2.4, "naive": 0.34, "crashes": 3.0, "reader": 36.0}
# The longest that a write's step keeps playing to show its messages, after its response or while it waits for a quorum.
REPLICATION_S, QUORUM_S = 0.1, 0.4

Json = dict[str, Any]


def cap_story(account: Account, preset: str, register: str) -> Json:
    """Return the view's captions and requests. A built-in `register` is "cp" or "ap". An edited run has no `preset`."""
    trace = account.trace
    events = list(trace)
    last_s = LAST_REQUEST_S.get(preset, trace.end_s)
    moments = list(faults(trace))
    starts = [fault.first for fault in moments] + [call.event for call in account.seen]
    requests = []
    saw_new_value = False
    # In a preset with faults, the first write only sets the initial value.
    calls = account.seen[1:] if preset and moments else account.seen
    for call in calls:
        if _is_write(call) or not preset or call.operation.called_s == last_s:
            request = _request(account, call)
            request["acks"] = _acks(events, call) if register == "cp" else None
            requests.append(request)
            moments += _moments(events, call, request, starts)
            saw_new_value = not _is_write(call) and request["good"] and call.operation.result == 2  # Ann wrote 2
    if lost_s := account.lost_at():
        moments.append(_overwrite(account, trace.index_at(lost_s)))
    moments = in_order(moment for moment in moments if trace[moment.first].at_s <= last_s)

    steps = guide(trace, moments)
    message_styles = {}  # [label, hue], by message number
    for send in trace.of("send"):
        is_ack = register == "cp" and send.detail[0] == "stored"
        message_styles[send.number] = ["OK", "ok"] if is_ack else ["", _side(send.node) + 1]
    for step, moment in zip(steps.copy(), moments, strict=True):
        if moment.kind == "blocked":
            step |= {"blocked": [moment.node, ""], "since": 0, "dropped": _("OKs lost") if preset == "begun" else ""}
            message_styles |= {number: ["", "ok"] for number in moment.messages}
        elif lost_s and moment.last == account.heal_event and register == "ap" and preset:
            healed_step = step | {"text": _("The link comes back, and the replicas must agree on one value.")}
            steps.insert(steps.index(step), healed_step | {"healed": _("Link restored")})
            step |= _conflict(account, moment.last)
            steps[-1]["rivals"] = step["rivals"]
    if preset and len(steps) > 1:
        steps[-2]["key"] = True  # the step that answers the question
        if preset == "begun" and "blocked" in steps[-2] and saw_new_value:
            _explain_unacknowledged_write(steps)
        steps[-1]["text"] = ""  # the result becomes the last caption
    labels = {str(number): message_styles[number] for moment in moments for number in moment.messages}
    return {"cluster": _cluster(account) | {"messages": labels}, "guide": steps, "requests": requests}


def _is_write(call: Seen) -> bool:
    return call.operation.call[0] == WRITE


def _side(node: str) -> int:
    """Return 0 for Ann's nodes, and 1 for Bob's."""
    return 1 if node > "C" else 0


def _explain_unacknowledged_write(steps: list[Json]) -> None:
    """Recaption the run where a write reaches a majority, but a partition drops the acknowledgments."""
    steps[0]["text"] = _("Ann writes 2 to A, which asks for the latest version and then sends out the write.")
    steps[1]["text"] = _("The other nodes store the write. A needs OKs from a majority, counting its own.")
    steps[1] |= {"messages": steps[0]["messages"], "since": steps[0]["at"], "at": steps[1]["at"] - 0.001}
    steps[-1]["text"] = _("Bob reads Ann's value from a majority, so reporting a failure would be wrong.")
    steps.append(steps[-1] | {"messages": [], "blocked": ["A", _("No response")]})


def _conflict(account: Account, event: int) -> Json:
    """Explain how the AP register picks a winner when the partition heals: by version, and then by node name."""
    tags = {name: tag.split() for index, name, (_value, tag) in account.held if index <= event}
    # A tag is "version writer". The first and last replicas by name are on opposite sides of the partition.
    versions = [(int(version), writer) for version, writer in (tags[min(tags)], tags[max(tags)])]
    (low, loser), (high, winner) = sorted(versions)
    if low == high:
        text = _("Both writes have the same version number, so the node later in the alphabet wins.")
        rule = _("Tiebreak: {b} beats {a}", a=loser, b=winner)
    else:
        text = _("Each write raised its side's version by one, and only the highest version stays.")
        rule = _("Version {high} beats {low}", high=high, low=low)
    writes = [_("version {n}, from {node}", n=version, node=writer) for version, writer in versions]
    return {"text": text, "rivals": {"writes": writes, "winner": versions.index((high, winner)), "rule": rule}}


def _overwrite(account: Account, last: int) -> Moment:
    """Return the moment when the winning value reaches the replicas that still hold a losing one."""
    trace, heal_event = account.trace, account.heal_event or 0
    updates = [trace[i] for i, _node, (value, _tag) in account.held if value == account.final and i > heal_event]
    messages = [event.number for event in updates if event.kind == "deliver"]
    sends = [i for i, event in enumerate(trace) if event.kind == "send" and event.number in messages]
    text = _("The replicas sync up, and x = {value} overwrites every other value.", value=account.final)
    return Moment("lost", text, min(sends, default=last), last, messages=messages)


def _acks(trace: list[Event], call: Seen) -> list[tuple[int, str]]:
    """Return (event, node) for each node's first ack of a request to the CP register, starting with the coordinator."""
    events = trace[call.event :]
    # The coordinator's first message has the serial number that its peers' responses repeat.
    serial = next((e.detail[1] for e in events[1:2] if e.kind == "send" and e.node == call.node), None)
    ack = ("tag" if call.operation.failed else "stored", serial)  # a rejected request ends in its first phase
    ack_numbers = {e.number for e in events if e.kind == "send" and e.other == call.node and e.detail[:2] == ack}
    first_acks = {call.node: call.event} if serial else {}
    for index, event in enumerate(events, call.event):
        if event.kind == "deliver" and event.number in ack_numbers:
            first_acks.setdefault(event.other, index)
    return [(index, node) for node, index in first_acks.items()]


def _request(account: Account, call: Seen) -> Json:
    """Describe a request as its client sees it. `event`, `end`, and `lost` are indexes into the trace."""
    position = account.seen.index(call)
    if _is_write(call):
        _kind, _key, value = call.operation.call
        texts = {"asked": _("writes {value} to {node}"), "result": _("✓ acknowledged")}
        texts["response"] = _("{node} acknowledges the write.")
    else:
        value = call.operation.result
        texts = {"asked": _("reads from {node}"), "result": _("sees {value}"), "response": _("{node} returns {value}.")}
    if position in account.stale:
        texts["result"] = _("stale: {value}")
    if call.status != ANSWERED:
        texts |= {"result": _("rejected"), "response": _("{node} rejects the request.")}
    value_text = NOTHING if value is None else in_words(value)
    texts = {key: text.format(node=call.node, value=value_text) for key, text in texts.items()}
    good = call.status == ANSWERED and position not in account.stale
    lost = account.trace.index_at(account.lost_at() or 0) if position in (account.lost or ()) else None
    side = _side(call.node)
    return {"side": side, "node": call.node, "event": call.event, "end": call.end, "good": good, "lost": lost, **texts}


def _moments(trace: list[Event], call: Seen, request: Json, starts: list[int]) -> Iterator[Moment]:
    """Yield one moment for a request and its response, split up if a fault intervenes or there's no response.

    `starts` has the events at which the run's faults and requests begin."""
    next_start = min((start for start in starts if start > call.event), default=len(trace) - 1)
    is_interrupted = any(call.event < start < call.end and trace[start].kind != "request" for start in starts)
    is_split = is_interrupted or call.end < 0  # `end` is negative if there was no response
    sentences = [f"{_('Bob') if request['side'] else _('Ann')} {request['asked']}."]
    last = call.event if is_split else call.end
    linger_s = 0.0
    if _is_write(call):
        gap_s = max(0, trace[next_start].at_s - trace[last].at_s)
        linger_s = min(QUORUM_S if is_split else REPLICATION_S, 0.7 * gap_s)  # stop well before the next step
    sends = [(i, event) for i, event in enumerate(trace) if i >= call.event and event.kind == "send"]
    messages = [send.number for _i, send in sends if send.node == call.node and send.at_s < trace[last].at_s + linger_s]
    if request["acks"] and request["good"] and not _is_write(call):
        messages = [trace[index].number for index, _node in request["acks"][1:] if index <= call.end]
        sentences.append(_("Reads also need a majority."))
    if not is_split:
        sentences.append(request["response"])
    yield Moment("call", " ".join(sentences), call.event, last, messages=messages, linger_s=linger_s)
    if not is_split:
        return
    replies = {send.number for i, send in sends if i < next_start and send.other == call.node}
    dropped = {i: event.number for i, event in enumerate(trace) if event.kind == "lose" and event.number in replies}
    if dropped:
        text = _("The network splits before the OKs get back, so {node} can't tell who heard it.", node=call.node)
        yield Moment("blocked", text, min(dropped), max(dropped), call.node, messages=list(dropped.values()))
    if call.end >= 0:
        yield Moment("call", request["response"], call.end, call.end)


def _cluster(account: Account) -> Json:
    names = account.trace.nodes
    # If a partition cuts only A's links, to three or more peers, draw A apart. Each direction counts as a link.
    cuts = [event.detail for event in account.trace.of("cut") if len(event.detail) > 4]
    places = FAN_PLACES if any(all("A" in link for link in cut) for cut in cuts) else SIDE_PLACES
    empty = NOTHING if account.shows_values else "?"
    nodes = {name: {"shape": "database", "title": name, "text": empty, "place": places[name]} for name in names}
    writes = [call for call in account.seen[1:] if _is_write(call)]
    hues = {str(write.operation.call[2]): {"hue": _side(write.node) + 1, "lead": len(writes) > 1} for write in writes}
    changes = []  # [event, node index, new appearance]
    for event, name, (value, _tag) in account.held:
        text = f"x={value}" if len(value) <= 2 else value[:6]
        changes.append([event, names.index(name), {"text": text, **hues.get(value, {})}])
    return {"nodes": nodes, "looks": changes}
