"""A step earns its check mark only when it's done. `autograder/calibration/step_audit.py` explains what a gap is."""

import re
import subprocess
import sys

import pytest

from autograder.calibration import harness, loading, step_audit
from autograder.calibration.omissions import omissions
from autograder.calibration.steps import Outline
from faultlab.checks import judging
from tests.answers import tasks
from tests.sampling import sampled

# The gaps that aren't faults, by task. Each has the start of what the audit prints for it, and the reason.
REVIEWED: dict[str, dict[str, str]] = {
    "cart": {
        "add without `raise ValueError(": "Step 3 adds validation to step 1's method.",
        "remove without `entry['sets_gone']": "Step 4 adds assignments to step 2's method.",
    },
    "paxos": {
        "promised without `self.chosen is not None`": "Step 2 forbids messages once the value is known.",
        "accepted without `ctx.cancel_timer(": "Step 2 adds the timer.",
    },
    "takeover": {
        "begin_epoch without `ctx.disk.update(": "Step 5 adds the disk.",
        "begin_epoch without `epoch=self.epoch`": "Step 5 adds the disk.",
        "begin_epoch without `primary=None`": "Step 5 adds the disk.",
        "on_timer without `self.primary is not None`": "There's always a primary until step 3 adds the failover.",
    },
}
# In these references, the first step's code relies on a later step's, so the audit can't run it alone. The first three
# are solved one step at a time in `test_resilience_steps.py` and `test_cap_steps.py` instead.
INTERWOVEN = ("breaker", "retry", "cap_register", "quorum_log", "ledger")
QUICK_TASKS = ("objectives", "resolution", "vector_clock")
OUTLINES = {name: Outline(task) for name, task in tasks().items()}
# The steps that have checks, and a gap in the starter code that no earlier step shares.
STEPS = [
    (name, step)
    for name, outline in OUTLINES.items()
    for step in outline.steps
    if step.checks and any(block.steps[:1] == (step,) for block in outline.blocks)
]
SEPARABLE_STEPS = [(name, step) for name, step in STEPS if name not in INTERWOVEN]
SEPARABLE_TASKS = [[name] for name in OUTLINES if name not in INTERWOVEN]


def step_id(task, step):
    return f"{task}-{step.section}-{step.number}"


def passes(task, step, code, seeds=()):
    bench = harness.Bench(tasks()[task], loading.Candidate(step.title, code))
    return all(bench.judge(judging.find(name), seeds) for name in step.checks)


@pytest.mark.parametrize(("task", "step"), sampled(STEPS, lambda task, _: task != "ledger", step_id))
def test_an_unwritten_step_fails_its_checks(task, step):
    outline = OUTLINES[task]
    stubs = {block: block.stub for block in outline.blocks if block.steps[:1] == (step,)}
    assert not passes(task, step, outline.code(step, stubs))


@pytest.mark.parametrize(("task", "step"), sampled(SEPARABLE_STEPS, lambda task, _: task in QUICK_TASKS, step_id))
def test_a_written_step_passes_hidden_cases_while_later_steps_are_unwritten(task, step):
    assert passes(task, step, OUTLINES[task].code(step), range(3))


@pytest.mark.parametrize("task", sampled(SEPARABLE_TASKS, lambda task: task == "resolution"))
def test_every_gap_has_been_reviewed(task):
    # The audit forks, which is only safe in a process of its own.
    command = [sys.executable, "-m", step_audit.__name__, "--gaps-only", "--only", tasks()[task].title]
    audit = subprocess.run(command, capture_output=True, text=True)
    assert audit.returncode == 0, audit.stderr
    gaps = re.findall(r"^  gap +[^:]+: (.+)$", audit.stdout, re.MULTILINE)
    reviewed = tuple(REVIEWED.get(task, ()))
    assert [gap for gap in gaps if not gap.startswith(reviewed)] == []
    assert [entry for entry in reviewed if not any(gap.startswith(entry) for gap in gaps)] == []


# Step 1 keeps only its check of `tick`, so `receive` is first tested in step 2.
MISPLACED_CHECKS = """
from autograder.calibration import step_audit, steps, loading

(task,) = (task for task in loading.tasks_of("3.6-consistency") if task.name == "vector_clock")
steps.Section.owner = lambda section, check, position: 1 if check == "vector_clock.tick" else 2
print(*step_audit.Audit(task).findings(), sep="\\n")
"""


def test_a_mistake_that_only_a_later_step_catches_is_a_gap():
    output = subprocess.run([sys.executable, "-c", MISPLACED_CHECKS], capture_output=True, text=True, check=True).stdout
    assert "gap       Task 1, step 1: receive without `return self.tick()`  (fails Task 1, step 2)" in output
    assert "caught    Task 1, step 1: tick without `return self.vector()`" in output


def test_each_part_of_a_statement_is_left_out_in_turn():
    block = "    ### BEGIN SOLUTION\n    a, b = 'é', g(c=1)\n    return a and b\n    ### END SOLUTION\n"
    found = {mutation.diff: mutation.code for mutation in omissions(f"def f():\n    provided()\n{block}")}
    parts = ["a = 'é'", "b = g(c=1)", "c=1", "return a and b", "a", "b"]
    assert list(found) == [f"f without `{part}`" for part in parts]
    assert "    a, b = 'é', g()\n" in found["f without `c=1`"]


def test_later_steps_are_left_as_the_starter_code_has_them():
    outline = OUTLINES["raft"]
    (step,) = (step for step in outline.steps if step.checks == ("raft.candidate",))
    code = outline.code(step)
    assert "self.term + 1, ctx.name" in code and "granted = False\n        if granted:" in code
    assert "make a quorum.\n        raise NotImplementedError()\n" in code


def test_an_unknown_task_is_reported_in_one_line(capsys):
    assert step_audit.main(["--only", "nothing"]) == 2
    assert capsys.readouterr().err == "No task matches 'nothing'. Check the --only pattern.\n"
