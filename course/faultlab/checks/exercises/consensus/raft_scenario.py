"""Checks predictions about a failing Raft cluster (exercise 3.5, task 2).

The scenario (`faultlab.models.raft_story`) fixes every time, so each check has one short answer: a number or a set of
nodes. A wrong answer gets a hint and the trace up to the moment before the outcome is decided.

Copies of the exercise from earlier releases ask about another scenario, with a dict for each answer. Those go to
`faultlab.legacy.raft_scenario`.
"""

from __future__ import annotations

from collections.abc import Callable

from faultlab._compat import retired_names
from faultlab.checks.exercises.consensus.prediction import answer_at, attempted, brief, is_number, set_at, written
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.checks.judging.runs import wrong
from faultlab.i18n import N_, _
from faultlab.models import raft_story

__getattr__ = retired_names(__name__)

# For each question: the second at which the trace for a wrong answer ends, before it reveals the answer, and a hint.
QUESTIONS = {
    "first_leader": (
        6,
        N_(
            "At the end of this trace, neither candidate can reach three votes. Whose election timer fires next, "
            "and when does that node receive its votes?"
        ),
    ),
    "entry": (
        12,
        N_("At the end of this trace, the new leader has just sent its no-op entry. Which nodes will receive it?"),
    ),
    "terms": (18, N_("A candidate starts a new term even if it doesn't win. Whose election timer fires next?")),
    "electable": (
        22,
        N_(
            "Compare the last entry in each log at the end of this trace, and note which nodes can reach each "
            "other. Who would vote for each candidate?"
        ),
    ),
    "split_brain": (
        24,
        N_("A leader steps down only when it sees a higher term. Which nodes have seen one by second 27?"),
    ),
    "outage": (
        26,
        N_(
            "At the end of this trace, the followers reject the leader's first AppendEntries because they don't "
            "have the entry before the no-op. What does the leader send next, and when does it learn that a "
            "quorum has it?"
        ),
    ),
    "returner": (26, N_("A leader makes its followers' logs match its own. Which nodes can the newest leader reach?")),
    "next_leader": (
        30,
        N_(
            "The partition heals right after this trace ends. Which message first tells a leader about a higher "
            "term, and when does it arrive?"
        ),
    ),
}


def expect_short(t: Trial, name: str) -> None:
    """The short answer should be what the run came to."""
    path, right = (name,), raft_story.answers()[name]
    got = set_at(t, path, raft_story.NAMES) if isinstance(right, set) else answer_at(t, path)
    if not isinstance(right, set) and not is_number(got):
        t.fail(_("Expected {where} to be a number, but got {value}.", where=written(path), value=brief(got)))
    if got != right:
        until_s, hint = QUESTIONS[name]
        trace = raft_story.story(until_s)
        message = _("{where} is {value}, which is incorrect.", where=written(path), value=brief(got))
        wrong(t, trace, f"{message} {_(hint)}", len(trace) - 1)


def _judge(name: str) -> Callable[[Trial, Schedule], None]:
    """Return the check of one question. Its schedule matters only for an answer from an earlier copy."""

    def run(t: Trial, schedule: Schedule) -> None:
        prediction = t.value(t.objects[0])
        answer = prediction.get(name) if isinstance(prediction, dict) else None
        if isinstance(answer, dict) and attempted(answer):
            from faultlab.legacy.raft_scenario import checks

            getattr(checks, name)(t, schedule)
        else:
            expect_short(t, name)

    return run


first_leader = register(
    "raft_scenario.first_leader",
    title=N_("When the first new leader is elected"),
    examples=[["at_14", "elected_s"]],
)(_judge("first_leader"))
terms = register(
    "raft_scenario.terms",
    title=N_("The highest term"),
    examples=[[9, 14, 24]],
)(_judge("terms"))
split_brain = register(
    "raft_scenario.split_brain",
    title=N_("Which nodes believe they're the leader"),
    examples=[["at_20", "commits", "steps_down_s"]],
)(_judge("split_brain"))
entry = register(
    "raft_scenario.entry",
    title=N_("Which logs contain the new leader's no-op entry"),
    examples=[["holders_at_20", "committed_s"]],
)(_judge("entry"))
electable = register(
    "raft_scenario.electable",
    title=N_("Which nodes could win an uncontested election"),
    examples=[[1, 2, 3, 5]],
)(_judge("electable"))
next_leader = register(
    "raft_scenario.next_leader",
    title=N_("When the cluster has a single leader again"),
    examples=[["at_34", "terms_at_34"]],
)(_judge("next_leader"))
returner = register(
    "raft_scenario.returner",
    title=N_("Which logs contain Ann's write"),
    examples=[["starts_in_term", "roles", "terms_at_34", "anns_entry"]],
)(_judge("returner"))
outage = register(
    "raft_scenario.outage",
    title=N_("When a leader first commits an entry after the crash"),
    examples=[["total_s", "longest_s"]],
)(_judge("outage"))
