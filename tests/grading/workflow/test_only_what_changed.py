"""`grade` and `deadline` read the class in bulk. They must notice every change, and do no work for anyone else."""

import os
import shutil
from pathlib import Path
from unittest.mock import Mock

import pytest
from sqlalchemy import Engine, event

from autograder.grades import gradebook, score_summary
from autograder.submissions import files
from autograder.workflow import grading_state
from tests.commands import faultlab

pytestmark = pytest.mark.sandbox

SYLLABUS = """
timezone = "UTC"
late = { percent_per_day = 20, free_days = 1 }
assignments.counter = { due = "2026-01-01 12:00", weight = 100 }
"""
TIMES = {"ann": "2026-01-01 09:00:00", "bob": "2026-01-03 09:00:00", "cat": "2026-01-04 09:00:00"}
NOTEBOOK = Path("grading/submitted/bob/counter/counter.ipynb")
PAGE = Path("grading/feedback/bob/counter/counter.html")
NOTHING_TO_DO = "Skipped 3 submissions that are already graded. Use --again to regrade.\n"


@pytest.fixture(scope="module")
def graded(tiny, tmp_path_factory):
    (tiny.root / "course.toml").write_text(SYLLABUS)
    for student, time in TIMES.items():
        folder = tiny.root / "grading/submitted" / student / "counter"
        tiny.write(folder / "counter.ipynb", tiny.filled())
        (folder / "timestamp.txt").write_text(f"{time} UTC")
    assert tiny.faultlab("grade", "counter").returncode == 0
    return shutil.copytree(tiny.root, tmp_path_factory.mktemp("snapshot"), dirs_exist_ok=True)


@pytest.fixture(autouse=True)
def restored(tiny, graded, monkeypatch):
    shutil.rmtree(tiny.root / "grading")
    shutil.copytree(graded, tiny.root, dirs_exist_ok=True)
    monkeypatch.chdir(tiny.root)


def edit(path, old, new):
    """Leave the file's time as it was, as a restore from an archive can."""
    before = path.stat()
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def ungraded(tiny):
    return grading_state.ungraded(tiny.course(), "counter", list(TIMES))


def stored_penalties(tiny):
    return [row["late_submission_penalty"] for row in grading_state.rows(tiny.course())]


@pytest.mark.parametrize(
    "change",
    [
        lambda: edit(NOTEBOOK, "self.n + 1", "self.n + 2"),
        lambda: NOTEBOOK.with_name("helper.py").write_text("LIMIT = 3"),
        lambda: Path("grading/autograded/bob/counter/counter.ipynb").unlink(),
        lambda: Path("grading/autograded/bob/counter/verdicts.json").unlink(),
    ],
    ids=["same size and time", "added file", "interrupted", "no record"],
)
def test_changed_files_need_grading(tiny, change):
    assert ungraded(tiny) == []
    change()
    assert ungraded(tiny) == ["bob"]


def test_a_changed_gradebook_needs_grading(tiny):
    with tiny.course().api.gradebook as models:
        models.find_grade("limit", "counter", "counter", "bob").auto_score = 0
        models.db.commit()
        assert ungraded(tiny) == ["bob"]
        models.update_or_create_grade_cell("start", "counter", "counter", max_score=2)
    assert ungraded(tiny) == list(TIMES)


@pytest.mark.parametrize("has_record", [True, False])
def test_a_changed_deadline_or_time_reaches_the_gradebook_and_the_page(tiny, has_record):
    if not has_record:
        Path("grading/history/bob/counter/.released").unlink()
    assert faultlab("grade", "counter") == NOTHING_TO_DO and stored_penalties(tiny) == [0, 1, 2]
    edit(Path("course.toml"), "2026-01-01 12:00", "2025-12-31 12:00")
    faultlab("grade", "counter")
    assert stored_penalties(tiny) == [0, 2, 3] and score_summary.read(PAGE)["late_submission_penalty"] == 2
    edit(NOTEBOOK.with_name("timestamp.txt"), "01-03", "01-02")
    assert "[1/1] bob" in faultlab("grade", "counter")
    assert stored_penalties(tiny) == [0, 1, 3] and score_summary.read(PAGE)["late_submission_penalty"] == 1


def test_a_page_without_a_record_is_replaced_if_it_lacks_a_comment_or_can_be_delivered(tiny):
    for student in TIMES:
        Path("grading/history", student, "counter/.released").unlink()
    with tiny.course().api.gradebook as models:
        models.find_comment("why", "counter", "counter", "bob").manual_comment = "Well put."
        models.db.commit()
    Path("grading/submitted/cat/counter", files.SECRET).write_text("secret")
    said = faultlab("grade", "counter")
    assert "[1/2] bob" in said and "[2/2] cat" in said and "Well put." in PAGE.read_text()


def test_an_extension_lists_and_updates_only_that_student(tiny):
    said = faultlab("deadline", "counter", "--extend", "1d", "--student", "bob")
    assert str(PAGE) in said and "cat" not in said and stored_penalties(tiny) == [0, 0, 2]
    assert "\nann " in faultlab("deadline", "counter", "--extend", "0", "--student", "ann")
    assert "\ncat " in faultlab("deadline", "counter")


def test_queries_dont_grow_with_the_class(monkeypatch):
    def count_queries():
        queries, statements = Mock(wraps=gradebook.read_gradebook), []
        with monkeypatch.context() as patch:
            patch.setattr(gradebook, "read_gradebook", queries)
            patch.setattr(files, "fingerprint", None)  # no student has two versions to compare
            event.listen(Engine, "before_execute", listener := lambda *_arguments: statements.append(1))
            try:
                faultlab("grade", "counter")
            finally:
                event.remove(Engine, "before_execute", listener)
        return queries.call_count, len(statements)

    whole_class = count_queries()
    faultlab("drop", "cat")
    assert count_queries() == whole_class
