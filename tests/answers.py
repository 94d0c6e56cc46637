"""Known answers, loaded once for all the tests that need them."""

from functools import cache

from autograder.calibration import loading
from faultlab.checks.exercises import TOPICS
from tests.touched import ROOT, touches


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
    module = f"course/faultlab/checks/exercises/{TOPICS[name].replace('.', '/')}"
    helpers = [path.relative_to(ROOT).as_posix() for path in ROOT.glob(f"{module}?*.py")]
    return touches(f"{module}.py", *helpers, f"{loading.ASSIGNMENTS}/{tasks()[name].assignment}.md")
