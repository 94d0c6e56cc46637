"""Checks predictions about a failing Raft cluster (exercise 3.5, task 2).

The scenario (`faultlab.models.raft_story`) fixes every time, so each check has one short answer: a number or a set of
nodes. A wrong answer gets a hint and the trace up to the moment before the outcome is decided.

Copies of the exercise from earlier releases ask about another scenario, with a dict for each answer. Those go to
`faultlab.legacy.raft_scenario`.
"""

from collections.abc import Callable

from faultlab.checks.exercises.consensus.prediction import answer_at, attempted, brief, is_number, set_at, written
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
QUESTIONS = {name: (_TRACE_ENDS_S[name], hint) for name, hint in _HINTS.items()}


def expect_short(t: Trial, name: str) -> None:
    """Fail unless the learner's answer to question `name` matches the simulation."""
    path = (name,)
    expected = raft_story.answers()[name]
    if isinstance(expected, set):
        answer = set_at(t, path, raft_story.NAMES)
    else:
        answer = answer_at(t, path)
        if not is_number(answer):
            t.fail(_("Expected {where} to be a number, but got {value}.", where=written(path), value=brief(answer)))
    if answer != expected:
        until_s, hint = QUESTIONS[name]
        trace = raft_story.story(until_s)
        message = _("{where} is {value}, which is incorrect.", where=written(path), value=brief(answer))
        wrong(t, trace, f"{message} {_(hint)}", len(trace) - 1)


def _register(name: str, title: str, legacy_parts: Schedule) -> Callable[[Trial, Schedule], float | None]:
    """Register the check for one question. `legacy_parts` matters only for an answer from an earlier copy."""

    def run(t: Trial, schedule: Schedule) -> None:
        prediction = t.value(t.objects[0])
        answer = prediction.get(name) if isinstance(prediction, dict) else None
        if isinstance(answer, dict) and attempted(answer):
            from faultlab.legacy.raft_scenario import checks  # retired code loads only when it's needed

            getattr(checks, name)(t, schedule)
        else:
            expect_short(t, name)

    return register(f"raft_scenario.{name}", title=title, examples=[legacy_parts])(run)


first_leader = _register("first_leader", N_("When the first new leader is elected"), ["at_14", "elected_s"])
terms = _register("terms", N_("The highest term"), [9, 14, 24])
split_brain = _register(
    "split_brain", N_("Which nodes believe they're the leader"), ["at_20", "commits", "steps_down_s"]
)
entry = _register("entry", N_("Which logs contain the new leader's no-op entry"), ["holders_at_20", "committed_s"])
electable = _register("electable", N_("Which nodes could win an uncontested election"), [1, 2, 3, 5])
next_leader = _register("next_leader", N_("When the cluster has a single leader again"), ["at_34", "terms_at_34"])
returner = _register(
    "returner", N_("Which logs contain Ann's write"), ["starts_in_term", "roles", "terms_at_34", "anns_entry"]
)
outage = _register("outage", N_("When a leader first commits an entry after the crash"), ["total_s", "longest_s"])
