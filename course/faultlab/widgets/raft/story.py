"""Narrate a Raft trace for the cluster view, condensing its moments into a few steps. See `kit/player/story.py`."""

import re
from dataclasses import replace
from functools import cache
from itertools import groupby
from typing import Any

from faultlab.i18n import N_, _
from faultlab.models import raft_stages
from faultlab.models.raft_properties import LEADER_COMPLETENESS
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.panel import text_number
from faultlab.widgets.kit.player.story import Moment, faults, guide, in_order, violations
from faultlab.widgets.raft import in_contract_form
from faultlab.widgets.raft.cluster import describe_cluster, leader_spans
from faultlab.widgets.raft.moments import Run, callout, client_name, elections, replication
from faultlab.wording import said

STEPS_MAX = 8
SLOTS_MAX = 5  # the log entries shown for each node
# A log entry as a violation's message quotes it: (2, ('bob.1', ('write', 'x', 2))).
QUOTED_ENTRY = re.compile(r"\(\d+, \('(\w+)\.\d+', \([^()]*\)\)\)")
# Captions for the unedited Figure 8 scenario from the Raft paper, by position in the run's list of moments.
FIGURE_8 = {
    9: N_("Each election starts a new term. In term 2, a partition lets A copy Bob's write only to B."),
    13: N_("A crashes. E wins term 3 with votes from C and D, which never saw Bob's write."),
    15: N_("E puts Cid's write in the same slot, but is cut off before it can copy it."),
    22: N_("E crashes too, and the partition shifts. A comes back and wins term 4 with B and C."),
    23: N_("A copies Bob's old entry to C, making a majority. Crashed E has a newer entry in that slot."),
    26: N_("A crashes, and E rejoins. With a term 4 entry, B and C would refuse to vote for E."),
    30: N_("But they have none. E's last entry has the higher term, so even B and C vote for E."),
    31: N_("Followers must match the leader's log, so Cid's entry replaces Bob's."),
    34: N_("A restarts, follows E, and loses the last copy of Bob's entry."),
}
BEFORE_CRASH_S = 2.09  # in Figure 8, between the question and A's last crash
_figure_8_run = cache(raft_stages.FIGURE_8.run)


def _figure_8(moments: list[Moment], before_crash: int) -> list[Moment]:
    """Follow the paper, and add a step for the rule that keeps A from committing Bob's write."""
    captioned = {i: replace(moments[i], text=_(text), key=False) for i, text in FIGURE_8.items()}
    captioned[30].key = True  # E wins
    captioned[26].says = callout("C", _("Its log ends in term {other}", other=2))
    text = _("A can't commit Bob's entry until a majority also has an entry from A's own term, 4.")
    says = callout("A", _("No term 4 entry yet"))
    rule = Moment("rule", text, before_crash, before_crash, spot=captioned[23].spot, says=says)
    return in_order([*captioned.values(), rule])


def raft_story(trace: Trace, logs: bool = True) -> dict[str, Any] | None:
    """Return the story, or None if the trace's fields and messages don't follow the Raft contract.

    Without `logs`, it's the introductory story, which is only about elections."""
    if not {"role", "term", "voted_for"} <= set().union(*trace.changes.values()):
        return None
    try:
        run = Run(in_contract_form(trace))
        moments = in_order([*faults(trace), *elections(run), *replication(run)])
        cluster = describe_cluster(run, SLOTS_MAX if logs else 1)
    except KeyError, TypeError, AttributeError, IndexError, ValueError:  # a learner's class can store anything
        return None
    is_figure_8 = trace.end_s == raft_stages.FIGURE_8.scenario.until_s and trace.rows == _figure_8_run().rows
    if is_figure_8 and len(moments) > max(FIGURE_8):
        moments = _figure_8(moments, trace.index_at(BEFORE_CRASH_S))
    else:
        # The introductory panel gets one more step, to explain heartbeats.
        moments = _shorten(_merge_related(run, _drop_repeats(moments)), STEPS_MAX if logs else STEPS_MAX + 1)
    conclusion = ""
    spans = [] if logs else list(leader_spans(run))
    if violated := violations(trace):
        moments = [replace(moment, key=moment.key and moment.kind != "deposed") for moment in moments]
        moments.append(_explain_violation(run, violated[0]))
    elif moments:
        conclusion, ending = _ending(run, moments, spans)
        moments.append(ending)
    rack = cluster["table"]["rack"] = {"verdict": run.verdict, "clients": any(moment.calls for moment in moments)}
    if spans:
        rack |= {"title": _("Leader over time"), "reigns": spans}
    steps = guide(trace, moments)
    if trace.untimed:  # show the messages that the model checker is holding back
        for step in steps[:-1]:
            delayed = run.requests_in_flight(step["events"][1])  # as of the step's last event
            step["pending"] = [message.number for message in delayed if message.number not in step["messages"]]
    reading = _introduction(moments, has_logs=logs and bool(run.log_changes), is_violated=bool(violated))
    return {"cluster": cluster, "guide": steps, "reading": reading, "conclusion": conclusion, "takeaway": run.takeaway}


def _introduction(moments: list[Moment], has_logs: bool, is_violated: bool) -> str:
    if any(moment.kind == "won" and moment.says and moment.says["tone"] == "failed" for moment in moments):
        return _("A server must never vote for a log that ends in an earlier term than its own. What if it does?")
    if has_logs:
        return _("Each log entry is named after its client. Which writes will survive a change of leader?")
    if is_violated:
        return _("Each server gets one vote per term. Can one term have two leaders?")
    return _("Each circle is a server. To lead a term, it needs votes from a majority.")


def _ending(run: Run, moments: list[Moment], spans: list[dict[str, Any]]) -> tuple[str, Moment]:
    """Return the conclusion for a panel that has no question, and the final moment. Also set `run.verdict`."""
    trace = run.trace
    last = len(trace) - 1 if spans else max(moment.last for moment in moments)
    ending = Moment("result", "", last, last, linger_s=moments[-1].linger_s)
    text = _("The cluster has no leader.")
    if leaders := run.leaders(last):
        leader = max(leaders, key=leaders.__getitem__)
        text = _("{node} is the leader in term {term}.", node=leader, term=leaders[leader])
    if leaderless_s := sum(span["to"] - span["from"] for span in spans if span["hue"] == "failed"):
        run.verdict = _("{t} s without a leader", t=text_number(leaderless_s, 1)), "failed"
        return text, replace(ending, linger_s=trace.end_s - trace[last].at_s)
    run.verdict = text.rstrip("."), ("plain" if leaders else "failed")
    if not leaders:
        return text, ending

    # Point out the first node with entries that are neither committed nor in the leader's log.
    surviving = _entries(run, leader, last) | run.commits.keys()
    for node in trace.nodes:
        if stranded := sorted(_entries(run, node, last) - surviving):
            text = _("Only {node}'s dashed entries are left behind, and they were never committed.", node=node)
            ending.spot = " ".join(f"entry-{node}-{index}" for index, _term in stranded)
            stored = {entry for name in trace.nodes for entry in _entries(run, name, len(trace) - 1)}
            run.verdict = _("Committed writes lost: {n}", n=len(run.commits.keys() - stored)), "plain"
            run.takeaway = run.takeaway or _("An uncommitted write may be lost, so a client with no reply must retry.")
            break
    # Point out a client whose write the current leader overwrote before it was acknowledged.
    elected_at = run.wins[leader, leaders[leader]]
    overwritten = {moment.node for moment in moments if moment.kind == "overwrite" and moment.last >= elected_at}
    unanswered = overwritten - {reply.other for reply in trace.of("reply")}
    if request := next((request for request in trace.of("request") if request.other in unanswered), None):
        client = client_name(request.other)
        ending.calls = [{"event": last, "client": client, "node": request.node, "silent": True}]
        ending.says = callout(client, _("Never got an OK"), erased=True)
        run.verdict = _("{client}'s entry is erased", client=client), "failed"
    return text, ending


def _entries(run: Run, node: str, event: int) -> set[tuple[int, int]]:
    """Return the (index, term) of each entry in a node's log."""
    return set(enumerate(run.terms_in_log(node, event), 1))


def _explain_violation(run: Run, violation: Moment) -> Moment:
    """Reword a violation in terms of clients' writes instead of raw log entries, and set `run.verdict`."""
    leaders = run.leaders(violation.last)
    node = run.events[violation.last].node
    entry = QUOTED_ENTRY.search(violation.text)
    if entry and said(LEADER_COMPLETENESS) in violation.text and node in leaders:
        client = client_name(entry[1])
        text = _("{node} leads without {client}'s committed write. This violates Leader Completeness.")
        run.verdict = _("The leader lacks {client}'s write", client=client), "failed"
        missing = sorted(run.commits.keys() - _entries(run, node, violation.last))
        spot = " ".join(copy for index, term in missing for copy in run.entry_ids(index, term, violation.last))
        return replace(violation, text=text.format(node=node, client=client), spot=spot)
    if node in leaders and list(leaders.values()).count(leaders[node]) > 1:
        run.verdict = _("Two leaders in term {term}", term=leaders[node]), "failed"
        violation.messages = [vote.number for vote in run.by_term["vote", leaders[node]] if vote.granted]
    text = QUOTED_ENTRY.sub(lambda match: _("“{name}”", name=client_name(match[1])), violation.text)
    return replace(violation, text=text, spot="")


def _drop_repeats(moments: list[Moment]) -> list[Moment]:
    """Merge consecutive faults. Between them, keep each node's first moment of each kind, and at most one repeat."""
    kept = []
    for is_fault, group in groupby(moments, lambda moment: moment.kind == "fault"):
        stretch = list(group)
        if is_fault:
            outdated_partitions = [fault for fault in stretch if not fault.node][:-1]
            text = " ".join(fault.text for fault in stretch if fault not in outdated_partitions)
            kept.append(replace(stretch[-1], text=text))
            continue
        earliest = {(moment.kind, moment.node): moment for moment in reversed(stretch)}
        kept += earliest.values()
        repeats = [moment for moment in stretch if earliest[moment.kind, moment.node] is not moment]
        if deposed := next((moment for moment in repeats if moment.kind == "deposed"), None):
            text = _("The cycle repeats: another election raises the term, and {node} has to step down again.")
            kept.append(replace(deposed, kind="repeat", text=text.format(node=deposed.node), key=False))
        else:
            kept += [moment for moment in repeats if moment.kind == "won"][-1:]
    # Of the moments that end at the same event, a step-down comes first, and a lost election last.
    return sorted(kept, key=lambda moment: (moment.last, moment.kind != "deposed", moment.kind == "lost"))


def _merge_related(run: Run, moments: list[Moment]) -> list[Moment]:
    """Merge simultaneous moments, a series of writes, and the two halves of a split vote."""
    merged = moments[:1]
    for moment in moments[1:]:
        previous = merged[-1]
        requests = [calls[0] for calls in (previous.calls, moment.calls) if calls]
        is_series = len(requests) == 2 and requests[0]["node"] == requests[1]["node"]
        are_retries = is_series and all(run.is_retry(request["event"]) for request in requests)
        is_third_write = [recent.kind for recent in (*merged[-2:], moment)] == ["write"] * 3
        is_simultaneous = run.events[previous.last].at_s == run.events[moment.last].at_s
        spot = f"{previous.spot} {moment.spot}"
        if is_series and previous.kind == moment.kind == "stuck write":
            text = _("{node} logs more requests, but can't commit them until a majority has them.")
            merged[-1] = replace(moment, text=text.format(node=requests[0]["node"]), spot=spot, messages=[])
        elif are_retries or is_third_write:
            text = _("More requests arrive, and {node} commits each once a majority has it.")
            if are_retries:
                text = _("The clients retry on {node}, which commits each request once a majority has it.")
            merged[-1] = replace(moment, kind="write", text=text.format(node=requests[1]["node"]), spot=spot)
        elif previous.kind == moment.kind == "lost" or is_simultaneous:
            text = previous.text if moment.text in previous.text else f"{previous.text} {moment.text}"
            merged[-1] = replace(moment, text=text, first=min(previous.first, moment.first), spot=spot, key=True)
            merged[-1].messages = sorted(previous.messages + moment.messages)
        else:
            merged.append(moment)
    return merged


def _shorten(moments: list[Moment], limit: int) -> list[Moment]:
    """Aim for `limit` steps by dropping routine moments, and then by merging each fault with what follows it."""
    routine = ["timeout", "heartbeat", "futile timeout", "caught up", "lost"]
    if any(moment.kind == "old entry" for moment in moments):
        routine.append("deposed")
    for kind in routine:
        if len(moments) > limit:
            moments = [moment for moment in moments if moment.kind != kind]
    if len(moments) <= limit:
        return moments
    merged: list[Moment] = []
    for moment in moments:
        is_setup = len(merged) == 1 and merged[0].kind == "won" and moment.kind == "write"
        if is_setup or (merged and merged[-1].kind == "fault"):
            merged[-1] = replace(moment, text=f"{merged[-1].text} {moment.text}", preface=merged[-1])
        else:
            merged.append(moment)
    return merged
