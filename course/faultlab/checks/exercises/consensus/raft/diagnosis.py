"""Finds the first step in a failing Raft trace at which a node broke a rule.

`violations` runs only after a check has failed, so it changes the card but never the grade. It applies the rules of
`rules` and adds the ones below. Those marked "Raft protocol" cover the provided code, which a learner can
rewrite. No rule may flag a correct implementation.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import takewhile
from typing import Any

from faultlab.checks.exercises.consensus.paxos.rules import Handled
from faultlab.checks.exercises.consensus.raft import rules as decisions
from faultlab.checks.exercises.consensus.raft import view
from faultlab.checks.exercises.consensus.raft.rules import Breaches, Fields, Rule, expect, received, transitions
from faultlab.checks.runtime.shapes import bare
from faultlab.i18n import N_, _
from faultlab.models.raft import CANDIDATE, FOLLOWER, LEADER
from faultlab.models.raft_properties import agreed
from faultlab.sim.text import readable
from faultlab.sim.trace import Trace

# The exercise defines these fields, but no rule requires them, so they may be missing or hold anything.
OPTIONAL_FIELDS = ("votes", "registers")
TALLIES = (set, frozenset, list, tuple)  # the types of `votes` that the rules can read


def violations(trace: Trace, step: str, _skip: Sequence[Rule] = ()) -> list[tuple[int, str]]:
    """Return the rule violations as (event, message), earliest first, up to the first exception or malformed data.

    `step` is a step of the exercise, such as `view.ELECTION`. `_skip` lists the rules to leave out."""
    normalized, malformed = view.normalized(view.Reader(step), trace)
    unreadable_at = next((at for at, event in enumerate(normalized) if _is_unreadable(event.kind, event.detail)), None)
    if unreadable_at is not None:
        normalized = normalized.head(view.handler_of(normalized, unreadable_at))
    changes = {}
    for at, changed in trace.changes.items():  # normalizing dropped the optional fields, so put them back
        optional = {name: bare(changed[name]) for name in OPTIONAL_FIELDS if name in changed}
        changes[at] = {**optional, **normalized.changes.get(at, {})}
    normalized = replace(normalized, changes=changes, _checkpoints={}, _causes=[])  # clears the trace's caches
    # Within one step, the rules are in the order that the code runs, so the first is the cause of the others.
    rules: list[Rule] = [
        _check_restarts,
        decisions.stands,
        decisions.adopts,
        decisions.forgets_leader,
        _check_terms,
        partial(decisions.votes, compares_logs=step != view.ELECTION),
        _check_tallies,
        decisions.wins,
        _check_append_entries,
        decisions.merges,
        _check_log_changes,
        decisions.commits,
        _check_commit_source,
    ]
    if step == view.RAFT:
        rules += [_check_state_machine, _check_responses]
    rules += [_check_outgoing, _check_timers]
    rules = [rule for rule in rules if getattr(rule, "func", rule) not in _skip]  # `func` unwraps a partial
    breaches = [breach for rule in rules for breach in rule(normalized)]
    if malformed and unreadable_at is None:
        breaches.append(malformed)
    return sorted(breaches, key=lambda breach: breach[0])


def _is_unreadable(kind: str, detail: Any) -> bool:
    """Whether the rules have to stop at this event: a handler raised, or a message holds values of the wrong type."""
    if kind != "send":
        return kind == "error"
    match detail:
        case ("request_vote", _, int(), int()) | ("vote", _, _) | ("appended", _, _, int()):
            return False
        case ("append_entries", _, int(prev_index), int(), entries, int()):
            type_error, _log = view.FORMS["log"](entries)
            return prev_index < 0 or bool(type_error)
    return True


def _protocol(text: str, **values: object) -> str:
    """Translate a message about the provided code, and label it as such."""
    return _("Raft protocol: {what}", what=_(text, **values))


def _check_restarts(trace: Trace) -> Breaches:
    """Persistence. A node may lose changes that it hasn't told anyone about yet."""
    since_last_send: dict[str, list[tuple[Any, ...]]] = {}  # the (term, voted_for) pairs a node may restart with
    for step, before, after in transitions(trace):
        recoverable = since_last_send.setdefault(step.node, [(before["term"], before["voted_for"])])
        state = (after["term"], after["voted_for"])
        if step.kind == "start" and step.given == "again":  # a restart with its disk
            expected = {} if state in recoverable else {"term": before["term"], "voted_for": before["voted_for"]}
            yield from expect(step, after, decisions.restarted(step.node), role=FOLLOWER, **expected)
        since_last_send[step.node] = [state] if step.sends else [*recoverable, state]


def _check_terms(trace: Trace) -> Breaches:
    """Step-down, for the steps that `decisions.adopts` doesn't cover."""
    for step, before, after in transitions(trace):
        if step.kind != "deliver":
            continue
        kind, term = step.given[:2]
        if term <= before["term"] and after["term"] != before["term"]:
            text = N_("{node} received a message from term {term}, which isn't higher than its own.")
            yield from expect(step, after, _protocol(text, node=step.node, term=term), term=before["term"])
        if term > before["term"] and (kind != "request_vote" or after["voted_for"] != step.other):
            yield from expect(step, after, decisions.saw_higher_term(step, before), voted_for=None)


def _check_tallies(trace: Trace) -> Breaches:
    """Counting: a candidate's `votes` holds only nodes that voted for it in this term."""
    voters_by_election: dict[tuple[str, int], set[str]] = {}  # by (candidate, term)
    for step, before, after in transitions(trace):
        voters = voters_by_election.setdefault((step.node, after["term"]), {step.node})
        is_vote = step.kind == "deliver" and step.given[0] == "vote"
        if is_vote and step.given[1] == after["term"] and step.given[2]:
            voters.add(step.other)
        tally = after.get("votes")
        if after["role"] != CANDIDATE or not isinstance(tally, TALLIES) or not all(isinstance(v, str) for v in tally):
            continue
        if set(tally) <= voters:
            continue
        details = {"node": step.node, "term": after["term"], "expected": readable(voters), "actual": readable(tally)}
        if before["term"] != after["term"]:
            text = N_(
                "Candidacy: {node} started term {term}, in which only its own vote counts so far. Expected "
                "`votes` to be {expected}, but it's {actual}."
            )
            yield step.at, _(text, **details)
        elif is_vote:
            text = N_(
                "Counting: {node} counted {sent} from {voter}, which isn't a vote granted in its current "
                "term, {term}. Expected `votes` to be {expected}, but it's {actual}."
            )
            yield step.at, _(text, sent=repr(step.given), voter=step.other, **details)


def _check_outgoing(trace: Trace) -> Breaches:
    """Messages carry their sender's term, and a new candidate or leader contacts every other node."""
    for step, before, after in transitions(trace):
        details = {"node": step.node, "term": after["term"]}
        for _at, to, message in step.sends:
            if message[1] != after["term"]:
                text = N_(
                    "{node} is in term {term}, but it sent {sent} to {other}. Every message must carry its sender's "
                    "current term."
                )
                yield step.at, _protocol(text, sent=repr(message), other=to, **details)
        if (before["role"], before["term"]) == (after["role"], after["term"]) or after["role"] == FOLLOWER:
            continue
        if after["role"] == CANDIDATE:
            request = ("request_vote", after["term"], len(after["log"]), decisions._last_term(after["log"]))
            required = repr(request)
            reached = {to for _at, to, message in step.sends if view.frozen(message) == request}
        else:
            required = "`append_entries`"
            reached = {to for _at, to, _message in step.named("append_entries")}
        if missed := sorted(set(trace.nodes) - reached - {step.node}):
            text = N_(
                "{node} changed its role to {role} in term {term}, so it must send {sent} to every other node. It "
                "didn't send that to {others}."
            )
            yield step.at, _protocol(text, role=repr(after["role"]), sent=required, others=", ".join(missed), **details)


def _check_timers(trace: Trace) -> Breaches:
    """A leader has a timer running. Every other node has an election timer, which the current leader's calls reset."""
    running: dict[str, set[str]] = {}  # each node's timers, by name
    for at, event in enumerate(trace):
        if event.kind == "start" and event.node not in running:  # `transitions` skips each node's first start
            running[event.node] = {name for name, due_s in trace.timers.get(at, {}).items() if due_s is not None}
    for step, _before, after in transitions(trace):
        timers = set() if step.kind == "start" else running[step.node] - set(trace.timers.get(step.at, {}))
        if step.kind == "timer":
            timers.discard(step.given)
        timers.update(step.waits_s)  # the timers that this handler set
        running[step.node] = timers
        from_leader = step.kind == "deliver" and tuple(step.given[:2]) == ("append_entries", after["term"])
        if after["role"] == LEADER and not timers:
            text = N_("{node} is the leader, but it has no timer set to send its next heartbeat.")
        elif after["role"] != LEADER and "election" not in timers:
            text = N_("{node} isn't the leader, so it needs an election timer, but none is set.")
        elif after["role"] == FOLLOWER and from_leader and "election" not in step.waits_s:
            text = N_("{node} heard from the current leader but didn't reset its election timer.")
        else:
            continue
        yield step.at, _protocol(text, node=step.node)


def _check_append_entries(trace: Trace) -> Breaches:
    """A node accepts AppendEntries exactly when its term is current and the consistency check passes."""
    for step, before, after in received(trace, "append_entries"):
        _name, term, prev_index, prev_term, entries, leader_commit = step.given
        log = before["log"]
        is_current = term >= before["term"]
        has_prev_entry = prev_index <= len(log) and decisions._last_term(log[:prev_index]) == prev_term
        text = N_(
            "{node} was in term {current} when it received AppendEntries from {leader} with term={term}, "
            "prev_log_index={index}, and prev_log_term={previous_term}."
        )
        request = {"leader": step.other, "term": term, "index": prev_index, "previous_term": prev_term}
        context = _protocol(text, node=step.node, current=before["term"], **request)
        if is_current:
            yield from expect(step, after, context, role=FOLLOWER, leader=step.other)
        responses = [message for _at, _to, message in step.named("appended")]
        success = is_current and has_prev_entry
        if not responses:
            yield step.at, f"{context} " + _("It must respond with `appended`, but it didn't.")
            continue
        _name, _term, accepted, match_index = responses[0]
        response = {"success": bool(accepted), "match_index": match_index}
        rule = _(
            "Its log's terms were {terms}. It must accept exactly when the sender's term is current and its log has "
            "the preceding entry.",
            terms=decisions.terms_of(log),
        )
        yield from expect(step, response, f"{context} {rule}", success=success)
        if success and (entries or match_index > prev_index):  # the response to a heartbeat may report less
            yield from expect(step, response, context, match_index=prev_index + len(entries))
        if success:
            commit_limit = max(before["commit_index"], min(leader_commit, prev_index + len(entries)))
            # Only going too far is a violation here: the node can also catch up on a later message.
            if after["commit_index"] > commit_limit:
                yield from expect(step, after, context, commit_index=commit_limit)


def _check_log_changes(trace: Trace) -> Breaches:
    """Persistence for the log, and the steps in which a log may change at all."""
    for step, before, after in transitions(trace):
        yield from _log_change(step, before, after)


def _log_change(step: Handled, before: Fields, after: Fields) -> Breaches:
    if step.kind == "start" or before["log"] == after["log"]:
        return
    new_log = _format_log(after["log"])
    saved = after.get("disk.log", ())
    leader_appends = step.kind == "request" and after["role"] == LEADER and after["log"][:-1] == before["log"]
    is_replication = step.kind == "deliver" and step.given[0] == "append_entries"
    if not leader_appends and not is_replication:
        text = N_(
            "{node} changed its log from {before} to {after}. A log changes only when a leader appends a client's "
            "request or a follower accepts AppendEntries."
        )
        yield step.at, _protocol(text, node=step.node, before=_format_log(before["log"]), after=new_log)
    elif step.sends and saved != after["log"]:
        text = N_(
            "Persistence: {node} told another node about its log without persisting entry {index}. Expected "
            '`ctx.disk["log"]` to hold {after}, but it holds {saved}.'
        )
        first_unsaved = agreed(saved, after["log"]) + 1
        yield step.at, _(text, node=step.node, index=first_unsaved, after=new_log, saved=_format_log(saved))


def _format_log(log: Any) -> str:
    """Format a log, with each command shortened to its request ID."""
    return repr([(term, command[0] if command else None) for term, command in log])


def _check_commit_source(trace: Trace) -> Breaches:
    for step, before, after in transitions(trace):
        can_learn_commit = step.kind == "deliver" and step.given[0] in ("append_entries", "appended")
        # A restart needs no exemption: `before` has the commit index from before the crash.
        if not can_learn_commit and after["commit_index"] > before["commit_index"]:
            text = N_("{node} raised its `commit_index` to {index} without learning that a quorum has that entry.")
            yield step.at, _protocol(text, node=step.node, index=after["commit_index"])


class _StateMachine:
    """The state machine that the contract describes, after applying a log's first entries."""

    def __init__(self, log: Any) -> None:
        self.registers: dict[str, Any] = {}
        self.results: dict[str, Any] = {}
        self.highest_number: dict[str, int] = {}  # of the requests applied, by client
        self.duplicates: list[str] = []
        for _term, command in log:
            # A command is (request, call), where a request such as "ann.2" has a client and a number. None is a no-op.
            if command is not None and (parts := re.fullmatch(r"(.*)\.([0-9]{1,9})", command[0])):
                self._apply(command[0], parts[1], int(parts[2]), command[1])

    def _apply(self, request: str, client: str, number: int, call: Any) -> None:
        if number <= self.highest_number.get(client, 0):
            self.duplicates.append(request)
            return
        self.highest_number[client] = number
        self.results[request] = None
        match call:
            case ("read", str(key)):
                self.results[request] = self.registers.get(key)
            case ("write", str(key), value):
                self.registers[key] = value
            case ("cas", str(key), expected, value):
                self.results[request] = self.registers.get(key) == expected
                if self.results[request]:
                    self.registers[key] = value


def _registers(fields: Fields) -> dict[Any, Any] | None:
    registers = fields.get("registers")
    if not isinstance(registers, dict):
        return None
    return {key: value for key, value in registers.items() if value is not None}


def _check_state_machine(trace: Trace) -> Breaches:
    """Retries: a node applies every committed request exactly once, as far as `registers` shows."""
    for step, before, after in transitions(trace):
        first, last = before["last_applied"], after["last_applied"]
        if last < after["commit_index"] <= len(after["log"]):
            text = _protocol(N_("{node} committed entries but didn't apply them."), node=step.node)
            yield from expect(step, after, text, last_applied=after["commit_index"])
        if last <= first or step.kind == "start" or not (_registers(before) or _registers(after)):
            continue
        old_model, new_model = _StateMachine(after["log"][:first]), _StateMachine(after["log"][:last])
        if _registers(before) != old_model.registers or _registers(after) in (None, new_model.registers):
            continue  # the registers were already wrong before this step, or they're unreadable or correct after it
        text = _(
            "Retries: {node} applied {requests}. It must execute each new request once and skip any request whose "
            "number isn't higher than the client's last one.",
            node=step.node,
            requests=", ".join(f"{command[0]} {command[1]}" for _term, command in after["log"][first:last] if command),
        )
        yield from expect(step, after, text, registers=new_model.registers)


def _check_responses(trace: Trace) -> Breaches:
    """A response reports the result of the request's first execution, and a rejection means that it won't execute."""
    for step, _before, after in transitions(trace):
        if step.kind != "request":
            logged = {command[0] for _term, command in after["log"] if command}
            for request in _rejected_requests(trace, step.at):
                if request in logged:
                    text = N_(
                        "{node} rejected request {request}, but that request is in its log and may still be committed."
                    )
                    yield step.at, _protocol(text, node=step.node, request=request)
        if not step.answers:
            continue
        machine = _StateMachine(after["log"][: after["commit_index"]])
        # A client waits only for its latest request, so an older one can get any response.
        awaited = {f"{client}.{number}" for client, number in machine.highest_number.items()}
        for _at, request, result in step.answers:
            if request not in machine.results and request not in machine.duplicates:
                text = N_("{node} responded to request {request} before committing it.")
                yield step.at, _protocol(text, node=step.node, request=request)
            elif request in machine.results and request in awaited:
                expected = machine.results[request]
                if type(result) is not type(expected) or result != expected:
                    text = N_(
                        "Retries: {node} responded to request {request} with {actual}. Expected {expected}, "
                        "the result of executing that request the first time it appears in the log."
                    )
                    message = _(text, node=step.node, request=request, actual=repr(result), expected=repr(expected))
                    yield step.at, message


def _rejected_requests(trace: Trace, handler_at: int) -> Iterator[str]:
    later = (trace[at] for at in range(handler_at + 1, len(trace)))
    effects = takewhile(lambda event: event.kind not in view.HANDLED, later)
    return (event.detail[0] for event in effects if event.kind == "refuse")
