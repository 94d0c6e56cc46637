"""`pytest --skip-unchanged`: test an area in depth only if the change under test touches it.

The whole suite doesn't fit in CI's time limit. The tests of the sandbox, the hub, stored data, and grading each
exercise run on every push, so they don't belong here.
"""

from __future__ import annotations

from dataclasses import dataclass

import pytest

from tests.runner.tiers import FAST, tier_of_item
from tests.touched import touches

CHECKS = "course/faultlab/checks/exercises"
LAB = "course/faultlab/lab/faultlab"
LIVE = "course/faultlab/live"
MODELS = "course/faultlab/models"
FIRST_GRADE = "tests/browser/test_first_grade.py"
# That file is one story, and its opening, up to the first grade, always runs.
ALWAYS = (f"{FIRST_GRADE}::test_start_shows_the_bug", f"{FIRST_GRADE}::test_two_clicks_lead")


@dataclass(frozen=True)
class Area:
    """The slow tests whose IDs start with one of `tests` run after a change to `sources` or to their own file."""

    sources: tuple[str, ...]
    tests: tuple[str, ...]


def exercise_steps(name: str, topic: str) -> Area:
    return Area((f"solutions/{name}.md", f"{CHECKS}/{topic}"), (f"tests/notebooks/test_{topic}_steps.py",))


AREAS = (
    exercise_steps("3.1-cap", "cap"),
    exercise_steps("3.2-resilience", "resilience"),
    exercise_steps("3.3-backup", "backup"),
    exercise_steps("3.4-disaster-recovery", "disaster_recovery"),
    exercise_steps("capstone-banking", "bank"),
    Area(
        sources=(CHECKS, "course/faultlab/checks/judging", "autograder/calibration", "solutions"),
        tests=("tests/grading/calibration/test_mutants.py", "tests/grading/calibration/test_snippets.py"),
    ),
    Area(
        sources=(
            f"{CHECKS}/ledger",
            f"{LIVE}/postgres",
            "autograder/calibration/answers/capstone-ledger",
            "solutions/capstone-ledger.md",
        ),
        tests=("tests/grading/calibration/test_ledger_answers.py", "tests/unit/checks/exercises/ledger/"),
    ),
    Area(
        sources=(f"{MODELS}/raft.py", f"{MODELS}/paxos.py", "course/faultlab/sim"),
        tests=("tests/unit/models/test_raft.py", "tests/unit/models/test_paxos.py"),
    ),
    Area(sources=(f"{MODELS}/oncall",), tests=("tests/unit/models/oncall/",)),
    Area(
        sources=(LIVE, "autograder/cli/serve.py", "course/src/3.3-backup.md"),
        tests=(
            "tests/grading/cli/test_serve.py",
            "tests/notebooks/test_recovery_numbers.py",
            "tests/unit/live/nodes/test_cluster.py",
            "tests/unit/live/nodes/test_drill.py",
            "tests/unit/live/payments/test_drill.py",
            "tests/unit/live/test_macos_sockets.py",
            "tests/unit/live/test_postgres.py",
        ),
    ),
    Area(
        sources=(f"{LIVE}/client_review", "autograder/cli/client.py", "course/src/3.2-resilience.md"),
        tests=("tests/unit/live/client_review/test_real_clients.py", "tests/notebooks/test_client_lab.py"),
    ),
    Area(sources=("autograder/batch",), tests=("tests/grading/batch/test_class.py",)),
    Area(sources=("autograder/oral", "autograder/cli/oral.py"), tests=("tests/grading/oral/",)),
    Area(
        sources=("binder", "install.py", "Makefile", "pyproject.toml", "requirements.txt"),
        tests=("tests/binder/", "tests/unit/project/test_install.py"),
    ),
    Area(
        sources=("tests/runner", "tests/durations.json", "tests/touched.py"),
        tests=("tests/unit/project/test_tiers.py", "tests/unit/project/test_touched.py"),
    ),
    Area(
        sources=("course/faultlab/widgets", "tests/workshop.py"),
        tests=(
            "tests/browser/test_every_panel.py",
            "tests/browser/test_workshop.py",
            "tests/unit/widgets/test_every_panel.py",
        ),
    ),
    Area(sources=(LAB,), tests=("tests/browser/test_chapter_view.py", "tests/browser/test_exercise_view.py")),
    Area(sources=(LAB, "autograder/lab"), tests=(FIRST_GRADE,)),
    Area(
        sources=("autograder/lab", "autograder/judge", "autograder/sandbox", "course/faultlab/checks/judging"),
        tests=("tests/grading/lab/test_pool.py::test_after_any_edit",),
    ),
    Area(
        sources=(f"{LAB}/saving", "autograder/lab/saving.py", "autograder/lab/save_history.py", "web/notebooks"),
        tests=("tests/browser/test_typing.py",),
    ),
    Area(
        sources=("web",),
        tests=(
            "tests/browser/test_accessibility.py::test_every_page_passes_before_and_after_a_prediction[en-",
            "tests/browser/test_journeys.py",
            "tests/browser/test_site_engines.py",
            "tests/browser/test_site_notebooks.py::test_an_exercise_is_solved_downloaded",
        ),
    ),
    Area(
        sources=("web", "course/src"),
        tests=(
            # These two share the fixture that runs every chapter.
            "tests/browser_python/test_browser_python.py::test_every_chapter_runs_through",
            "tests/browser_python/test_browser_python.py::test_nodes_can_use_the_same_values",
        ),
    ),
)


def is_skipped(test_id: str, tier: str) -> bool:
    area = next((area for area in AREAS if test_id.startswith(area.tests)), None)
    if area is None or tier == FAST or test_id.startswith(ALWAYS):
        return False
    return not touches(test_id.partition("::")[0], *area.sources)


class AreaFilter:
    # Last, because a folder's conftest.py may add markers.
    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        skipped = {item for item in items if is_skipped(item.nodeid, tier_of_item(item))}
        config.hook.pytest_deselected(items=list(skipped))
        items[:] = [item for item in items if item not in skipped]
