"""Checks predictions about a failing Raft cluster (exercise 3.5, task 2).

The scenario (`faultlab.models.raft_story`) fixes every time, so each check has one short answer: a number or a set of
nodes. A wrong answer gets a hint and the trace up to the moment before the outcome is decided.
"""

from functools import partial

from faultlab.checks.exercises.consensus.raft_scenario.prediction import answer_at, brief, is_number, nodes_at, written
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging.runs import wrong
from faultlab.i18n import N_, _
from faultlab.models import raft_story

_HINTS = {
    "first_leader": N_(
        "At the end of this trace, neither candidate can reach three votes. Whose election timer fires next, and when "
        "does that node receive its votes?"
    ),
    "entry": N_("At the end of this trace, the new leader has just sent its no-op entry. Which nodes will receive it?"),
    "terms": N_("A candidate starts a new term even if it doesn't win. Whose election timer fires next?"),
    "electable": N_(
        "Compare the last entry in each log at the end of this trace, and note which nodes can reach each other. Who "
        "would vote for each candidate?"
    ),
    "split_brain": N_("A leader steps down only when it sees a higher term. Which nodes have seen one by second 27?"),
    "outage": N_(
        "At the end of this trace, the followers reject the leader's first AppendEntries because they don't have the "
        "entry before the no-op. What does the leader send next, and when does it learn that a quorum has it?"
    ),
    "returner": N_("A leader makes its followers' logs match its own. Which nodes can the newest leader reach?"),
    "next_leader": N_(
        "The partition heals right after this trace ends. Which message first tells a leader about a higher term, and "
        "when does it arrive?"
    ),
}
# The second at which the trace for a wrong answer ends, before it reveals the right one.
_TRACE_ENDS_S = {"first_leader": 6, "entry": 12, "terms": 18, "electable": 22, "split_brain": 24}
_TRACE_ENDS_S |= {"outage": 26, "returner": 26, "next_leader": 30}


def _check_answer(name: str, t: Trial, _case: Schedule) -> None:
    """Fail unless the learner's answer to question `name` matches the simulation."""
    expected = raft_story.answers()[name]
    if isinstance(expected, set):
        answer = nodes_at(t, name)
    else:
        answer = answer_at(t, name)
        if not is_number(answer):
            t.fail(_("Expected {where} to be a number, but got {value}.", where=written(name), value=brief(answer)))
    if answer != expected:
        trace = raft_story.story(_TRACE_ENDS_S[name])
        message = _("{where} is {value}, which is incorrect.", where=written(name), value=brief(answer))
        wrong(t, trace, f"{message} {_(_HINTS[name])}", len(trace) - 1)


_TITLES = {
    "first_leader": N_("When the first new leader is elected"),
    "terms": N_("The highest term"),
    "split_brain": N_("Which nodes believe they're the leader"),
    "entry": N_("Which logs contain the new leader's no-op entry"),
    "electable": N_("Which nodes could win an uncontested election"),
    "next_leader": N_("When the cluster has a single leader again"),
    "returner": N_("Which logs contain Ann's write"),
    "outage": N_("When a leader first commits an entry after the crash"),
}
for _name, _title in _TITLES.items():
    register(f"raft_scenario.{_name}", title=_title, examples=[[]])(partial(_check_answer, _name))
