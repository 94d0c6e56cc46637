"""Mechanical mutations of the reference solutions."""

import subprocess
import sys

import pytest

from autograder.calibration import mechanical
from autograder.calibration.operators import mutations
from tests.answers import tasks

# It forks, which is only safe in a process of its own.
TOY = """
from autograder.calibration import loading, mechanical
from faultlab.checks import judging

@judging.register("toy.steps", title="Counts steps", examples=[[3]])
def steps(t, case):
    t.equal(t.call(t.objects[0], "", *case), 3, "steps")

code = '''def steps(n):
    ### BEGIN SOLUTION
    count = 0
    while count < n:
        count += 1
    return abs(count)
    ### END SOLUTION
'''
mechanical.EXTRA_CPU_S = 0.1
print(*mechanical.report(loading.Task("a", "toy", code, {"toy.steps": ["steps"]})), sep="\\n")
"""


def diffs(line):
    code = f"def f(a, b, wait_s):\n    a += 7\n    ### BEGIN SOLUTION\n    {line}\n    ### END SOLUTION\n"
    return [mutation.diff.removeprefix("line 4: ") for mutation in mutations(code)]


@pytest.mark.parametrize(
    ("line", "diff"),
    [
        ("return a < b", "return [-a < b-]{+a <= b+}"),
        ("return 'é', 5", "return 'é', [-5-]{+6+}"),
        ("return a and b", "return [-a and b-]{+a or b+}"),
        ("return a and b", "return [-a and b-]{+b+}"),
        ("return min(a, b)", "return [-min(a, b)-]{+max(a, b)+}"),
        ("return wait_s", "return [-wait_s-]{+int(wait_s)+}"),
        ("b -= a", "[-b -= a-]{+b = a+}"),
        ("a.pop()", "[-a.pop()-]{+pass+}"),
    ],
)
def test_each_kind_of_mutation_is_applied(line, diff):
    assert diff in diffs(line)


def test_provided_code_and_duplicates_are_skipped():
    assert diffs("pass") == []
    assert len(diffs("return max(a, a)")) == 3  # pass, min(a, a), and a


def test_survivors_are_listed_and_hangs_are_stopped():
    output = subprocess.run([sys.executable, "-c", TOY], capture_output=True, text=True, check=True).stdout
    assert "survived  line 6: return [-abs(count)-]{+count+}" in output
    assert "count <= n" not in output and "hung" in output.splitlines()[-1]


def test_every_default_topic_is_a_task():
    assert set(mechanical.TOPICS) <= set(tasks())


def test_an_unknown_task_is_reported_in_one_line(capsys):
    assert mechanical.main(["--only", "nothing"]) == 2
    assert capsys.readouterr().err == "No task matches 'nothing'. Check the --only pattern.\n"
