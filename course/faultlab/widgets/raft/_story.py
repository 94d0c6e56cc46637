"""A Raft trace for the cluster view: how it looks, and which of its moments become steps."""

from __future__ import annotations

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
from faultlab.widgets.kit.player._story import Moment, faults, guide, violations
from faultlab.widgets.raft import in_contract_form
from faultlab.widgets.raft._cluster import cluster_of, reigns
from faultlab.widgets.raft._moments import Run, callout, client_name, elections, replication
from faultlab.wording import said

STEPS_MAX = 8
SLOTS_MAX = 5
# A log entry as a violation's message quotes it: (2, ('bob.1', ('write', 'x', 2))).
ENTRY = re.compile(r"\(\d+, \('(\w+)\.\d+', \([^()]*\)\)\)")
# The moments of the unchanged Figure 8 scenario that tell the paper's story, by their position.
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


def _is_figure_8(trace: Trace) -> bool:
    return trace.end_s == raft_stages.FIGURE_8.scenario.until_s and trace.rows == _figure_8_run().rows


def _figure_8(moments: list[Moment], before_crash: int) -> list[Moment]:
    """The paper's story, and the rule that keeps A from acknowledging Bob's write."""
    told = {place: replace(moments[place], text=_(text), key=place == 30) for place, text in FIGURE_8.items()}
    told[26].says = callout("C", _("Its log ends in term {other}", other=2))
    text = _("A can't commit Bob's entry until a majority also has an entry from A's own term, 4.")
    says = callout("A", _("No term 4 entry yet"))
    rule = Moment("rule", text, before_crash, before_crash, spot=told[23].spot, says=says)
    return sorted([*told.values(), rule], key=lambda one: one.last)


def raft_story(trace: Trace, logs: bool = True) -> dict[str, Any] | None:
    """None if the trace isn't Raft, or if a learner's class breaks the contract for its fields and messages."""
    if not {"role", "term", "voted_for"} <= {field for changed in trace.changes.values() for field in changed}:
        return None
    try:
        run = Run(in_contract_form(trace))
        moments = sorted([*faults(trace), *elections(run), *replication(run)], key=lambda one: one.last)
        cluster = cluster_of(run, SLOTS_MAX if logs else 1)
    except (KeyError, TypeError, AttributeError, IndexError, ValueError):
        return None
    if _is_figure_8(trace) and len(moments) > max(FIGURE_8):
        moments = _figure_8(moments, trace.index_at(BEFORE_CRASH_S))
    else:
        # The introductory panel gets one more step, to explain heartbeats.
        moments = _shortened(_combined(run, _without_repeats(moments)), STEPS_MAX if logs else STEPS_MAX + 1)
    conclusion, spans = "", [] if logs else list(reigns(run))
    if broken := violations(trace):
        moments = [replace(one, key=one.key and one.kind != "deposed") for one in moments]
        moments.append(_in_plain_words(run, broken[0]))
    elif moments:
        conclusion, ending = _ending(run, moments, spans)
        moments.append(ending)
    rack = cluster["table"]["rack"] = {"verdict": run.verdict, "clients": any(one.calls for one in moments)}
    if spans:
        rack |= {"title": _("Leader over time"), "reigns": spans}
    reading = _("Each circle is a server. To lead a term, it needs votes from a majority.")
    if any(one.kind == "won" and one.says and one.says["tone"] == "failed" for one in moments):
        reading = _("A server must never vote for a log that ends in an earlier term than its own. What if it does?")
    elif logs and run.log_changes:
        reading = _("Each log entry is named after its client. Which writes will survive a change of leader?")
    elif broken:
        reading = _("Each server gets one vote per term. Can one term have two leaders?")
    steps = guide(trace, moments)
    for step in steps[:-1] if trace.untimed else ():
        step["pending"] = [one.number for one in run.delayed(step["events"][1]) if one.number not in step["messages"]]
    return {"cluster": cluster, "guide": steps, "reading": reading, "conclusion": conclusion, "takeaway": run.takeaway}


def _ending(run: Run, moments: list[Moment], spans: list[dict[str, Any]]) -> tuple[str, Moment]:
    """The last picture, without messages, and its caption for a panel that has no question."""
    last = len(run.trace) - 1 if spans else max(one.last for one in moments)
    ending = Moment("result", "", last, last, linger_s=moments[-1].linger_s)
    text = _("The cluster has no leader.")
    if leaders := run.leaders(last):
        leader = max(leaders, key=leaders.__getitem__)
        text = _("{node} is the leader in term {term}.", node=leader, term=leaders[leader])
    if gap_s := sum(one["to"] - one["from"] for one in spans if one["hue"] == "failed"):
        run.verdict = _("{t} s without a leader", t=text_number(gap_s, 1)), "failed"
        return text, replace(ending, linger_s=run.trace.end_s - run.trace.rows[last][0])
    run.verdict = text.rstrip("."), "plain" if leaders else "failed"
    if not leaders:
        return text, ending
    kept = {*enumerate(run.terms_in_log(leader, last), 1), *run.commits}
    stored = {entry for node in run.trace.nodes for entry in enumerate(run.terms_in_log(node, len(run.trace) - 1), 1)}
    for node in run.trace.nodes:
        stranded = [entry[0] for entry in enumerate(run.terms_in_log(node, last), 1) if entry not in kept]
        if stranded and not ending.spot:
            text = _("Only {node}'s dashed entries are left behind, and they were never committed.", node=node)
            ending.spot = " ".join(f"entry-{node}-{index}" for index in stranded)
            run.verdict = _("Committed writes lost: {n}", n=len(run.commits.keys() - stored)), "plain"
            run.takeaway = run.takeaway or _("An uncommitted write may be lost, so a client with no reply must retry.")
    # After another election, an overwritten entry is no longer the news.
    latest = [one for one in moments if one.last >= run.wins[leader, leaders[leader]]]
    unanswered = {one.node for one in latest if one.kind == "overwrite"} - {one.other for one in run.trace.of("reply")}
    if request := next((one for one in run.trace.of("request") if one.other in unanswered), None):
        client = client_name(request.other)
        ending.calls = [{"event": last, "client": client, "node": request.node, "silent": True}]
        ending.says = callout(client, _("Never got an OK"), erased=True)
        run.verdict = _("{client}'s entry is erased", client=client), "failed"
    return text, ending


def _in_plain_words(run: Run, violation: Moment) -> Moment:
    leaders = run.leaders(violation.last)
    node, entry = run.trace.rows[violation.last][2], ENTRY.search(violation.text)
    if entry and said(LEADER_COMPLETENESS) in violation.text and node in leaders:
        client = client_name(entry[1])
        text = _("{node} leads without {client}'s committed write. This violates Leader Completeness.")
        run.verdict = _("The leader lacks {client}'s write", client=client), "failed"
        missing = sorted(run.commits.keys() - {*enumerate(run.terms_in_log(node, violation.last), 1)})
        spot = " ".join(copy for lacked in missing for copy in run.copies(*lacked, violation.last))
        return replace(violation, text=text.format(node=node, client=client), spot=spot)
    if list(leaders.values()).count(leaders.get(node, -1)) > 1:
        run.verdict = _("Two leaders in term {term}", term=leaders[node]), "failed"
        violation.messages = [one.number for one in run.by_term["vote", leaders[node]] if one.body[2]]
    text = ENTRY.sub(lambda found: _("“{name}”", name=client_name(found[1])), violation.text)
    return replace(violation, text=text, spot="")


def _without_repeats(moments: list[Moment]) -> list[Moment]:
    """Between two faults, tell each thing once, and let one repetition stand for the rest."""
    kept = []
    for is_fault, group in groupby(moments, lambda one: one.kind == "fault"):
        stretch = list(group)
        if is_fault:
            outdated_partitions = [one for one in stretch if not one.node][:-1]
            text = " ".join(one.text for one in stretch if one not in outdated_partitions)
            kept.append(replace(stretch[-1], text=text))
            continue
        firsts = {(one.kind, one.node): one for one in reversed(stretch)}
        kept += firsts.values()
        repeats = [one for one in stretch if firsts[one.kind, one.node] is not one]
        wins = [one for one in repeats if one.kind == "won"]
        if again := next((one for one in repeats if one.kind == "deposed"), None):
            text = _("The cycle repeats: another election raises the term, and {node} has to step down again.")
            kept.append(replace(again, kind="repeat", text=text.format(node=again.node), key=False))
        else:
            kept += wins[-1:]
    return sorted(kept, key=lambda one: (one.last, one.kind != "deposed", one.kind == "lost"))


def _combined(run: Run, moments: list[Moment]) -> list[Moment]:
    """Join moments with the same picture, a series of writes, and the two halves of a split vote."""
    rows, result = run.trace.rows, moments[:1]
    for one in moments[1:]:
        previous = result[-1]
        servers = [moment.calls[0]["node"] for moment in (previous, one) if moment.calls]
        is_series = len(servers) == 2 and servers[0] == servers[1]
        are_retries = is_series and all(run.is_retry(moment.calls[0]["event"]) for moment in (previous, one))
        spot = f"{previous.spot} {one.spot}"
        if is_series and previous.kind == one.kind == "stuck write":
            text = _("{node} logs more requests, but can't commit them until a majority has them.")
            result[-1] = replace(one, text=text.format(node=servers[0]), spot=spot, messages=[])
        elif are_retries or [moment.kind for moment in (*result[-2:], one)] == ["write"] * 3:
            text = _("More requests arrive, and {node} commits each once a majority has it.")
            if are_retries:
                text = _("The clients retry on {node}, which commits each request once a majority has it.")
            result[-1] = replace(one, kind="write", text=text.format(node=servers[1]), spot=spot)
        elif previous.kind == one.kind == "lost" or rows[previous.last][0] == rows[one.last][0]:
            text = previous.text if one.text in previous.text else f"{previous.text} {one.text}"
            result[-1] = replace(one, text=text, first=min(previous.first, one.first), spot=spot, key=True)
            result[-1].messages = sorted(previous.messages + one.messages)
        else:
            result.append(one)
    return result


def _shortened(moments: list[Moment], limit: int) -> list[Moment]:
    """Fit a long run into a few steps: drop the routine, then tell each fault together with what follows it."""
    routine = ["timeout", "heartbeat", "futile timeout", "caught up", "lost"]
    if any(one.kind == "old entry" for one in moments):
        routine.append("deposed")
    for kind in routine:
        if len(moments) > limit:
            moments = [one for one in moments if one.kind != kind]
    if len(moments) <= limit:
        return moments
    merged: list[Moment] = []
    for one in moments:
        is_setup = len(merged) == 1 and merged[0].kind == "won" and one.kind == "write"
        if is_setup or (merged and merged[-1].kind == "fault"):
            merged[-1] = replace(one, text=f"{merged[-1].text} {one.text}")
        else:
            merged.append(one)
    return merged
