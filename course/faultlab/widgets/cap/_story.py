"""A run of a register for the cluster view: databases, their clients, and what became of each write."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from faultlab.i18n import _
from faultlab.widgets.cap.account import ANSWERED, NOTHING, WRITE, Account
from faultlab.widgets.kit.player._looks import in_words
from faultlab.widgets.kit.player._story import Moment, faults, guide

COAST_PLACES = {"A": (0.38, 0.34), "B": (0.2, 0.55), "C": (0.38, 0.76), "D": (0.71, 0.34), "E": (0.71, 0.76)}
# A preset's steps stop at the request that its question is about, so the final frame shows the answer.
LAST_REQUEST_S = {"majority": 3.0, "moved": 4.0, "begun": 2.4, "naive": 0.34, "crashes": 3.0, "reader": 36.0}
REPLICATION_S = 0.4


def cap_story(account: Account, preset: str, coasts: list[str]) -> dict[str, Any]:
    """`preset` is empty once the learner has changed its requests or faults."""
    trace = account.trace
    last_s = LAST_REQUEST_S.get(preset, trace.end_s)
    moments = list(faults(trace))
    starts = [one.first for one in moments] + [one.event for one in account.seen]
    for index, one in enumerate(account.seen):
        if one.operation.call[0] == WRITE or not preset or one.operation.called_s == last_s:
            moments += _request(account, index, starts)
    if lost_s := account.lost_at():
        moments.append(_overwrite(account, trace.index_at(lost_s)))
    moments = [one for one in moments if trace.rows[one.first][0] <= last_s]
    last = max((moment.last for moment in moments), default=-1)
    for one in account.seen:
        if one.operation.call[0] == WRITE and one.event < last < one.end:
            call = {"event": one.event, "client": _("Client"), "node": one.node, "text": _("pending")}
            text = _("{node} still hasn't responded to the write.", node=one.node)
            for moment in moments:
                if moment.first > one.event and not moment.calls:
                    moment.calls = [call]
            lost = {row[4] for row in trace.rows[one.event : last] if row[1] == "lose"}
            replies = [sent.number for sent in trace.of("send") if sent.other == one.node and sent.number in lost]
            moments.append(Moment("blocked", text, last, last, messages=replies, calls=[call]))
    if moments:
        max(reversed(moments), key=lambda one: one.last).key = True
    texts = {"lost": f"x = {account.final}", "blocked": "OK"}
    labels = {str(n): [texts.get(one.kind) or one.calls[0]["text"], 0] for one in moments for n in one.messages}
    cluster = _cluster(account, coasts) | {"messages": labels}
    return {"cluster": cluster, "guide": guide(trace, moments), "callout": _callout(account, moments)}


def _overwrite(account: Account, event: int) -> Moment:
    """The winning value reaches the replicas that still hold a lost one."""
    arrivals = [at for at, _name, (x, _tag) in account.held if x == account.final and at > (account.heal_event or 0)]
    messages = [row[4] for at in arrivals if (row := account.trace.rows[at])[1] == "deliver"]
    text = _("The replicas sync up, and x = {value} overwrites every other value.", value=account.final)
    spot = " ".join(f"node-{account.seen[index].node}" for index in account.lost or ())
    return Moment("lost", text, event, event, spot=spot, messages=messages)


def _lost_values(account: Account) -> list[str]:
    return [str(account.history[index].call[2]) for index in account.lost or ()]


def _callout(account: Account, moments: list[Moment]) -> str:
    if any(one.kind == "lost" for one in moments):
        return _("Acknowledged, then lost: x = {values}", values=", ".join(_lost_values(account)))
    total = len(account.trace.nodes)
    blocked = {number for one in moments if one.kind == "blocked" for number in one.messages}
    heard = total - len({sent.node for sent in account.trace.of("send") if sent.number in blocked})
    needed = total // 2 + 1
    return _("Needs {needed} confirmations, has {n}", n=heard, needed=needed) if heard < needed else ""


def _request(account: Account, index: int, starts: list[int]) -> Iterator[Moment]:
    """One step for a request and its response, or two if something else happens in between."""
    one, trace = account.seen[index], account.trace
    if one.operation.call[0] == WRITE:
        value = one.operation.call[2]
        asked, result = _("write {value}", value=value), f"✓ x = {value}"
        request = _("A client asks {node} to write x = {value}.", node=one.node, value=value)
        response = _("{node} acknowledges the write.", node=one.node)
    else:
        value = NOTHING if one.operation.result is None else in_words(one.operation.result)
        asked, result = _("read x"), _("got {value}", value=value)
        request = _("A client reads x from {node}.", node=one.node)
        response = _("{node} returns {value}.", node=one.node, value=value)
    if index in account.stale:
        result = _("stale: {value}", value=value)
    if one.status != ANSWERED:
        result, response = _("rejected"), _("{node} rejects the request.", node=one.node)
    call = {"event": one.event, "client": _("Client"), "node": one.node, "text": asked}
    hue = "ok" if one.status == ANSWERED and index not in account.stale else "failed"
    reply = call | {"event": one.end, "text": result, "reply": True, "hue": hue}
    following = min((start for start in starts if start > one.event), default=len(trace) - 1)
    interrupted = any(one.event < start < one.end and trace.rows[start][1] != "request" for start in starts)
    moment = Moment("call", f"{request} {response}", one.event, one.end, spot=f"node-{one.node}", calls=[call, reply])
    if interrupted or one.end < 0:
        moment.text, moment.last, moment.calls = request, one.event, [call]
    if one.operation.call[0] == WRITE:
        moment.linger_s = min(REPLICATION_S, 0.7 * max(0, trace.rows[following][0] - trace.rows[moment.last][0]))
    rows = trace.rows[one.event : trace.index_at(trace.rows[moment.last][0] + moment.linger_s) + 1]
    moment.messages = [row[4] for row in rows if row[1:3] == ("send", one.node)]
    yield moment
    if interrupted:
        yield Moment("call", response, one.end, one.end, spot=moment.spot, calls=[reply])


def _cluster(account: Account, coasts: list[str]) -> dict[str, Any]:
    names = account.trace.nodes
    empty = f"x = {NOTHING if account.shows_values else '?'}"
    nodes: dict[str, Any] = {name: {"shape": "database", "title": empty} for name in names}
    for name, _coast in zip(names, coasts, strict=False):
        nodes[name]["place"] = COAST_PLACES[name]
    writes = [one.operation for one in account.seen if one.operation.call[0] == WRITE]
    hues = {str(write.call[2]): hue for hue, write in enumerate(writes)}
    previous: dict[str, str] = {}
    looks = []
    for at, name, (x, _tag) in account.held:
        replaced = x == account.final and previous.get(name) in _lost_values(account)
        note = _("was x = {value}", value=previous[name]) if replaced else ""
        looks.append([at, names.index(name), {"title": f"x = {x}", "note": note, "hue": hues.get(x)}])
        previous[name] = x
    return {"nodes": nodes, "looks": looks}
