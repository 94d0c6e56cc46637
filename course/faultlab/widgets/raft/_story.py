"""A Raft trace for the cluster view: how it looks, and which of its moments become steps."""

from __future__ import annotations

import re
from dataclasses import replace
from itertools import groupby
from typing import Any

from faultlab.i18n import _
from faultlab.models.raft import CANDIDATE, ELECTION, LEADER
from faultlab.models.raft_properties import LEADER_COMPLETENESS
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._story import Moment, faults, guide, violations
from faultlab.widgets.raft import in_contract_form, role_word
from faultlab.widgets.raft._moments import Run, client_name, elections, replication
from faultlab.wording import said

STEPS_MAX = 8
LABELED_ENTRIES_MAX = 4
# A log entry as a violation's message quotes it: (2, ('bob.1', ('write', 'x', 2))).
ENTRY = re.compile(r"\(\d+, \('(\w+)\.\d+', \([^()]*\)\)\)")


def raft_story(trace: Trace, logs: bool = True) -> dict[str, Any] | None:
    """None if the trace isn't Raft, or if a learner's class breaks the contract for its fields and messages."""
    if not {"role", "term", "voted_for"} <= {field for changed in trace.changes.values() for field in changed}:
        return None
    try:
        run = Run(in_contract_form(trace))
        writes = [one if logs else replace(one, spot="") for one in replication(run)]
        moments = [*faults(trace), *elections(run), *writes]
        cluster = _cluster(run, logs)
    except (KeyError, TypeError, AttributeError, IndexError, ValueError):
        return None
    moments.sort(key=lambda one: one.last)
    # The introductory panel gets one more step, to explain heartbeats.
    moments = _shortened(_combined(trace, _without_repeats(moments)), STEPS_MAX if logs else STEPS_MAX + 1)
    for violation in violations(trace):
        moments = [replace(one, key=one.key and one.kind != "deposed") for one in moments]
        moments.append(_in_plain_words(run, violation))
    reading = _("Each circle is a server. If its timer runs out, it starts an election for a new term.")
    return {
        "cluster": cluster,
        "guide": guide(trace, moments),
        "reading": reading,
        "conclusion": "",
        "takeaway": run.bug,
    }


def _in_plain_words(run: Run, violation: Moment) -> Moment:
    states = run.trace.state(violation.last)
    leaders = [name for name, state in states.items() if state.get("role") == LEADER]
    node, entry = run.trace.rows[violation.last][2], ENTRY.search(violation.text)
    if entry and said(LEADER_COMPLETENESS) in violation.text and node in leaders:
        text = _(
            "{node} now leads without {client}'s committed write, and is free to erase it. "
            "This violates Leader Completeness."
        )
        return replace(violation, text=text.format(node=node, client=client_name(entry[1])), spot=f"row-{node}")
    text = ENTRY.sub(lambda found: _("“{name}”", name=client_name(found[1])), violation.text)
    return replace(violation, text=text, spot=" ".join(f"node-{name}" for name in leaders))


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
    """Join moments that would show the same picture, and the two halves of a split vote."""
    result = moments[:1]
    for one in moments[1:]:
        previous = result[-1]
        if previous.kind == one.kind == "lost" or trace.rows[previous.last][0] == trace.rows[one.last][0]:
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


def _label(message: Any) -> str:
    kind = message[0]
    if kind == "append_entries":
        return _("log entries") if message[4] else _("heartbeat")
    if kind == "appended":
        return _("ack") if message[2] else _("rejected: term {term}", term=message[1])
    if kind in ("vote", "pre_vote"):
        return _("vote: yes") if message[2] else _("vote: no")
    return _("vote for me?") if kind == "request_vote" else _("would you vote for me?")


def _cluster(run: Run, logs: bool) -> dict[str, Any]:
    looks = []
    for event, node, role, term in run.roles:
        look = {"title": role_word(role), "note": _("term {n}", n=term), "hue": term, "lead": role == LEADER}
        looks.append([event, run.trace.nodes.index(node), look])
    messages = {str(one.number): [_label(one.body), one.body[1]] for one in run.messages}
    cluster: dict[str, Any] = {"looks": looks, "messages": messages, "logs": []}
    cluster |= {"timers": [ELECTION], "timer_label": _("election timer")}
    if logs and run.log_changes:
        cluster["table"] = {"title": _("Logs"), "legend": _("Solid: committed. Dashed: not committed.")}
        # Long logs fit only if each entry is just its index.
        compact = max(kept + len(added) for _event, _who, kept, added in run.log_changes) > LABELED_ENTRIES_MAX
        cluster["table"]["dropped"] = "" if compact else _("erased")
        for event, who, kept, added in run.log_changes:
            entries = [
                {
                    "text": str(index) if compact else client_name(client),
                    "note": "" if compact else _("term {n}", n=term),
                    "hue": term,
                    "committed": run.commits.get((index, term)),
                }
                for index, (term, client, _command) in enumerate(added, kept + 1)
            ]
            cluster["logs"].append([event, who, kept, entries])
    else:
        cluster["table"] = {"title": _("Latest elections"), "legend": _("Solid: won. Dashed: not won so far.")}
        campaigns: dict[str, list[dict[str, Any]]] = {node: [] for node in run.trace.nodes}
        for event, node, role, term in run.roles:
            if role == CANDIDATE:
                entry = {"text": _("term {n}", n=term), "hue": term, "committed": run.wins.get((node, term))}
                campaigns[node] = [*campaigns[node][-2:], entry]
                cluster["logs"].append([event, run.trace.nodes.index(node), 0, campaigns[node]])
    return cluster
