"""Mistakes that once earned a step of exercise 3.5 or 3.6 its check mark, tried while later steps are unwritten."""

import tomllib

import pytest

from autograder.calibration import harness, loading
from autograder.calibration.steps import Outline
from faultlab.checks import judging
from tests.answers import tasks

MUTANTS = {
    "raft": """adds_itself_to_the_old_votes steps_down_with_the_old_leader steps_down_with_the_old_votes
        steps_down_and_sets_the_timer votes_without_asking_about_the_log saves_the_leader_too
        never_breaks_a_tie_by_length sets_the_commit_index_itself commits_backward""",
    "paxos": """promises_without_storing promises_before_storing accepts_before_storing promises_an_empty_report
        proposes_on_late_promises proposes_on_duplicate_promises proposes_with_half counts_all_ballots_together""",
    "vector_clock": "receive_returns_its_own_dict",
    "resolution": "reads_only_its_own_entry reads_the_highest_entry",
    "or_set": "stays_small_by_skipping",
    "cart": """takes_their_removed_count skips_an_unchanged_quantity set_replaces_only_its_own_units
        assignment_hides_additions largest_typed_quantity_stays cancellations_stay_local""",
}
CASES = [(task, name) for task, names in MUTANTS.items() for name in names.split()]


def status(task_name, mutant):
    """The status of the mutant's check on the examples."""
    task = tasks()[task_name]
    entries = tomllib.loads((loading.ANSWERS / task.title / "mutants.toml").read_text("utf-8"))["mutant"]
    (entry,) = (entry for entry in entries if entry["name"] == mutant)
    outline = Outline(task)
    (step,) = (step for step in outline.steps if entry["check"] in step.checks)
    code = loading.substitute(outline.code(step), [(pair["old"], pair["new"]) for pair in entry["replace"]], mutant)
    bench = harness.Bench(task, loading.Candidate(mutant, code))
    return bench.judge(judging.find(entry["check"]), []).status


@pytest.mark.slow
@pytest.mark.parametrize(("task", "mutant"), CASES)
def test_a_step_catches_its_own_mistake(task, mutant):
    assert status(task, mutant) == judging.WRONG


# Their hidden cases once needed the next step: the retry timer, and the saved term.
@pytest.mark.parametrize("check", ["paxos.answer", "raft.terms"])
def test_a_check_passes_hidden_cases_before_the_next_step_is_written(check):
    outline = Outline(tasks()[check.partition(".")[0]])
    (step,) = (step for step in outline.steps if check in step.checks)
    bench = harness.Bench(outline.task, loading.Candidate(step.title, outline.code(step)))
    assert bench.judge(judging.find(check), range(6)).status == judging.RIGHT
