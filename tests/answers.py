"""Known answers, loaded once for all the tests that need them."""

from functools import cache

from autograder.calibration import loading
from faultlab.checks.exercises import TOPICS
from tests.touched import touches

# A wrong answer for each kind of picture that a failure can be played in.
REPLAYED_BUGS = {
    "breaker": "late_failure_prolongs_open",
    "cap_register": "a_message_raises_the_number",
    "cart": "adds_at_merge",
    "failover": "does_not_wait_for_the_fence",
    "or_set": "last_operation_wins",
    "paxos": "compares_ballots_as_texts",
    "quorum_log": "appends_after_a_gap",
    "raft": "accepts_an_old_leader",
    "retry": "adds_up_its_waits_only",
    "takeover": "one_seal_is_enough",
}


@cache
def tasks() -> dict[str, loading.Task]:
    """Every task, by its name."""
    return {task.name: task for task in loading.tasks()}


@cache
def answers(task: str) -> list[loading.Candidate]:
    """A task's mutants and correct solutions. Loading fails unless every mutant applies and compiles."""
    return loading.candidates(tasks()[task])


def code_of(title: str, name: str) -> str:
    """The code of a mutant or a correct solution. `title` is "<assignment>/<task>"."""
    (code,) = (answer.code for answer in answers(title.partition("/")[2]) if answer.name == name)
    return code


@cache
def has_task_changed(name: str) -> bool:
    """Whether the change under test includes a task's checks, their helpers, or its exercise."""
    folder = f"course/faultlab/checks/exercises/{TOPICS[name].rpartition('.')[0].replace('.', '/')}/"
    return touches(folder, f"{loading.ASSIGNMENTS}/{tasks()[name].assignment}.md")
