"""A Raft trace for the cluster view: how it looks, and which of its moments become steps."""

from __future__ import annotations

import re
from dataclasses import replace
from functools import cache
from itertools import groupby
from typing import Any

from faultlab.i18n import N_, _
from faultlab.models import raft_stages
from faultlab.models.raft import LEADER
from faultlab.models.raft_properties import LEADER_COMPLETENESS
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._story import Moment, faults, guide, violations
from faultlab.widgets.raft import in_contract_form
from faultlab.widgets.raft._cluster import cluster_of
from faultlab.widgets.raft._moments import Run, callout, client_name, elections, replication
from faultlab.wording import said

STEPS_MAX = 8
# A log entry as a violation's message quotes it: (2, ('bob.1', ('write', 'x', 2))).
ENTRY = re.compile(r"\(\d+, \('(\w+)\.\d+', \([^()]*\)\)\)")
# The steps of the unchanged Figure 8 scenario that match the paper's stages, by their position.
FIGURE_8 = {
    2: N_("A leads term 2, but a partition lets it copy Bob's write only to B."),
    4: N_("A crashes, and E wins term 3. E puts Cid's write in the same slot, but is cut off before it can copy it."),
    6: N_("E crashes, and A returns to lead term 4. It copies Bob's old entry to C, which makes a majority."),
    7: N_(
        "A crashes, and E returns. Voters compare last entries: E's is from term 3 and Bob's from term 2, so E wins."
    ),
    8: N_("Followers must match the leader's log, so Cid's entry replaces Bob's. A will do the same when it restarts."),
}
_figure_8_run = cache(raft_stages.FIGURE_8.run)


def _is_figure_8(trace: Trace) -> bool:
    return trace.end_s == raft_stages.FIGURE_8.scenario.until_s and trace.rows == _figure_8_run().rows


def raft_story(trace: Trace, logs: bool = True) -> dict[str, Any] | None:
    """None if the trace isn't Raft, or if a learner's class breaks the contract for its fields and messages."""
    if not {"role", "term", "voted_for"} <= {field for changed in trace.changes.values() for field in changed}:
        return None
    try:
        run = Run(in_contract_form(trace))
        writes = [one if logs else replace(one, spot="") for one in replication(run)]
        moments = [*faults(trace), *elections(run), *writes]
        cluster = cluster_of(run, logs)
    except (KeyError, TypeError, AttributeError, IndexError, ValueError):
        return None
    moments.sort(key=lambda one: one.last)
    # The introductory panel gets one more step, to explain heartbeats.
    moments = _shortened(_combined(trace, _without_repeats(moments)), STEPS_MAX if logs else STEPS_MAX + 1)
    for violation in violations(trace):
        moments = [replace(one, key=one.key and one.kind != "deposed") for one in moments]
        moments.append(_in_plain_words(run, violation))
    conclusion = ""
    if moments and moments[-1].kind != "violation":
        conclusion, ending = _ending(run, moments)
        moments.append(ending)
    reading = _("Each circle is a server. If its timer runs out, it starts an election for a new term.")
    if run.bug:
        reading = _("Raft promises one leader per term, who has every committed write. Watch a bug break that.")
    steps = guide(trace, moments)
    if _is_figure_8(trace) and len(steps) > max(FIGURE_8):
        steps[:-1] = [steps[place] | {"text": _(text), "skip_ms": 2500} for place, text in FIGURE_8.items()]
    return {"cluster": cluster, "guide": steps, "reading": reading, "conclusion": conclusion, "takeaway": run.bug}


def _ending(run: Run, moments: list[Moment]) -> tuple[str, Moment]:
    """The last picture, without messages, and its caption for a panel that has no question."""
    last = max(moments, key=lambda one: one.last)
    ending = Moment("result", "", last.last, last.last, linger_s=last.linger_s)
    states = run.trace.state(last.last)
    leaders = [(state["term"], name) for name, state in states.items() if state.get("role") == LEADER]
    if not leaders:
        return _("The cluster has no leader."), ending
    term, leader = max(leaders)
    text = _("{node} is the leader in term {term}.", node=leader, term=term)
    ending.says = callout(leader, _("Leads term {term}", term=term))
    kept = {*enumerate(run.terms_in_log(leader, last.last), 1), *run.commits}
    for node in run.trace.nodes:
        stranded = [entry[0] for entry in enumerate(run.terms_in_log(node, last.last), 1) if entry not in kept]
        if stranded and not ending.spot:
            text += " " + _("The last entries on {node} were never committed, so it's safe to discard them.", node=node)
            ending.spot = " ".join(f"entry-{node}-{index}" for index in stranded)
            ending.says = callout(node, _("Never confirmed to clients"))
    erased = {one.node for one in moments if one.kind == "overwrite"}
    unanswered = erased - {row[3] for row in run.trace.rows if row[1] == "reply"}
    for _at_s, kind, node, client, _number, _detail in run.trace.rows:
        if kind == "request" and client in unanswered:
            call = {"event": last.last, "client": client_name(client), "node": node, "hue": "failed", "silent": True}
            ending.calls = [call]
            ending.says = callout(client_name(client), _("Never got an OK"), "failed")
            break
    return text, ending


def _in_plain_words(run: Run, violation: Moment) -> Moment:
    states = run.trace.state(violation.last)
    leaders = [name for name, state in states.items() if state.get("role") == LEADER]
    node, entry = run.trace.rows[violation.last][2], ENTRY.search(violation.text)
    if entry and said(LEADER_COMPLETENESS) in violation.text and node in leaders:
        text = _(
            "{node} now leads without {client}'s committed write, and is free to erase it. "
            "This violates Leader Completeness."
        )
        client = client_name(entry[1])
        says = callout(node, _("{client}'s write is missing", client=client), "failed")
        return replace(violation, text=text.format(node=node, client=client), spot=f"row-{node}", says=says)
    text = ENTRY.sub(lambda found: _("“{name}”", name=client_name(found[1])), violation.text)
    rivals = [name for name in leaders if states[name]["term"] == states.get(node, {}).get("term")]
    says = callout(node, _("A second leader in one term") if len(rivals) > 1 else "", "failed")
    return replace(violation, text=text, spot="", says=says)


def _without_repeats(moments: list[Moment]) -> list[Moment]:
    """Between two faults, tell each thing once, and let the last of several elections stand for the rest."""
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
        repeats = [one for one in stretch if one.kind in ("won", "lost") and firsts[one.kind, one.node] is not one]
        wins = [one for one in repeats if one.kind == "won"]
        if len(repeats) > 1:
            last = (wins or repeats)[-1]
            kept.append(replace(last, kind="repeat", text=_("The elections keep coming.") + " " + last.text))
        else:
            kept += wins
    return sorted(kept, key=lambda one: (one.last, one.kind != "deposed", one.kind == "lost"))


def _combined(trace: Trace, moments: list[Moment]) -> list[Moment]:
    """Join moments with the same picture, a series of uncommitted writes, and the two halves of a split vote."""
    result = moments[:1]
    for one in moments[1:]:
        previous = result[-1]
        if previous.kind == one.kind == "stuck write" and previous.calls[0]["node"] == one.calls[0]["node"]:
            text = _("{node} takes more writes, but they don't reach a majority, so it can't commit them.")
            result[-1] = replace(one, text=text.format(node=one.calls[0]["node"]), spot=f"{previous.spot} {one.spot}")
        elif previous.kind == one.kind == "lost" or trace.rows[previous.last][0] == trace.rows[one.last][0]:
            result[-1] = replace(
                one, text=f"{previous.text} {one.text}", first=min(previous.first, one.first), key=True
            )
            result[-1].messages = sorted(previous.messages + one.messages)
            result[-1].spot = f"{previous.spot} {one.spot}"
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
