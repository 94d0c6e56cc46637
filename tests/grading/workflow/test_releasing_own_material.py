"""Released files reach every submission, and a release checks the markers and the reference solution first."""

import json
import shutil

import nbformat
import pytest

from autograder import sandbox
from autograder.judge import confined
from autograder.judge.job import Job
from autograder.lab.own_run import OwnRun
from autograder.submissions import files, released_files
from autograder.workflow import releasing, sources, updating
from autograder.workflow.check import run_notebook
from autograder.workflow.course import Course
from faultlab.authoring import lint, origin, source_warnings
from faultlab.workspace import builds, layout, material
from tests.commands import faultlab

SOLUTION = "def total(path):\n    return helpers.add(open(path))"
SOURCE = """# Sums

```{code-cell} ipython3
:nbgrader: {"grade_id": "total", "solution": true}

import helpers
### BEGIN SOLUTION
def total(path):
    return helpers.add(open(path))
### END SOLUTION
```

```{code-cell} ipython3
:nbgrader: {"grade_id": "works", "grade": true, "points": 10}

import glob
assert sorted(glob.glob("**/*.*", recursive=True)) == ["extra/b.txt", "helpers.py"]
### BEGIN HIDDEN TESTS
assert total("extra/b.txt") == 9
### END HIDDEN TESTS
```
"""
HELPERS = "def add(lines): return sum(map(int, lines))\n"


def write(folder, contents):
    for name, text in contents.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


@pytest.fixture
def root(tmp_path, monkeypatch, empty_gradebook):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(material, "chapters", dict)
    layout.ready()
    (tmp_path / "grading").mkdir(exist_ok=True)
    shutil.copy(empty_gradebook, tmp_path / "grading" / "gradebook.db")
    data = {"build/source/en/sums/extra/b.txt": "4\n5\n", "build/source/ru/sums/helpers.py": HELPERS}
    write(tmp_path, {"solutions/sums.md": SOURCE, **data})
    return tmp_path


def solve(root, folder, language="en", contents=None):
    notebook = nbformat.read(root / "exercises" / language / "sums/sums.ipynb", 4)
    notebook.cells[1].source = f"import helpers\n{SOLUTION}"
    write(root / folder / "sums", {"sums.ipynb": nbformat.writes(notebook), **(contents or {})})


def record(root, student):
    return root / "grading/autograded" / student / "sums/verdicts.json"


def score(root, student):
    return json.loads(record(root, student).read_bytes())["verdicts"]["works"]["score"]


def test_every_submission_runs_with_exactly_the_released_files(root, monkeypatch):
    assert faultlab("release", "sums") == "Released sums.\nStudents also get: extra/b.txt, helpers.py\n"
    write(root, {"build/source/en/sums/answers.txt": "9"})
    solve(root, "grading/submitted/ann", "ru")
    solve(root, "grading/submitted/bob", contents={"helpers.py": "def add(lines): return 0"})
    jobs, run = [], Job.run
    monkeypatch.setattr(Job, "run", lambda job: jobs.append(job) or run(job))
    output = faultlab("grade", "sums")
    assert (score(root, "ann"), score(root, "bob"), len(jobs)) == (10, 10, 2)
    assert "unreleased files: answers.txt" in output and "helpers.py replaced a different copy from bob" in output
    assert "differs from the released one" in (root / "grading/feedback/bob/sums/sums.html").read_text("utf-8")
    assert "Skipped 2" in faultlab("grade", "sums")

    solve(root, "work")
    assert run_notebook(Course(root), root / "work/sums/sums.ipynb").judgement.verdicts["works"]
    OwnRun(Course(root), "sums", print).judge_working_copy({})
    assert jobs[-1].files == jobs[0].files


def test_work_that_was_graded_without_a_released_file_is_regraded_only_on_request(root, monkeypatch):
    faultlab("build")
    solve(root, "grading/submitted/ann")
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(released_files, "load", lambda *_arguments: released_files.ReleasedFiles())
        faultlab("grade", "sums")
    saved = json.loads(record(root, "ann").read_bytes())
    del saved["submission"]["sandbox_files"]
    record(root, "ann").write_text(json.dumps(saved))
    assert score(root, "ann") == 0
    assert "changed after grading: extra/b.txt, helpers.py. The grades of ann" in faultlab("grade", "sums")
    assert score(root, "ann") == 0
    faultlab("grade", "sums", "--again")
    assert score(root, "ann") == 10


@pytest.mark.parametrize(("is_upgraded", "expected"), [(False, 20), (True, 10)])
def test_new_points_regrade_by_themselves_only_under_the_same_rules(root, is_upgraded, expected):
    faultlab("build")
    solve(root, "grading/submitted/ann")
    faultlab("grade", "sums")
    if is_upgraded:
        saved = json.loads(record(root, "ann").read_bytes())
        record(root, "ann").write_text(json.dumps(saved | {"versions": {"checks": "an earlier release's"}}))
    write(root, {"solutions/sums.md": SOURCE.replace('"points": 10', '"points": 20')})
    assert ("an earlier version of Faultlab graded ann" in faultlab("grade", "sums")) is is_upgraded
    assert score(root, "ann") == expected
    faultlab("grade", "sums", "--again")
    assert score(root, "ann") == 20


def test_fetching_again_leaves_a_corrupted_copy_alone_and_says_so(root):
    faultlab("build")
    faultlab("fetch", "sums")
    path = root / "work/sums/sums.ipynb"
    path.write_bytes(truncated := path.read_bytes()[:200])
    assert "sums.ipynb is corrupted" in faultlab("fetch", "sums", "--again", ok=False)
    assert path.read_bytes() == truncated


def test_fetching_again_carries_the_work_into_the_new_version(root):
    write(root, {"build/source/en/sums/starter.py": "# YOUR CODE HERE"})
    faultlab("build")
    faultlab("fetch", "sums")
    solve(root, "work", contents={"starter.py": "mine = 1", "notes.txt": "my own"})
    folder = root / "work/sums"
    before = (folder / "sums.ipynb").read_bytes()
    assert "is up to date" in faultlab("fetch", "sums", "--again") and not (root / "work/kept").exists()
    changes = {"build/source/en/sums/extra/b.txt": "3\n6\n", "build/source/en/sums/new.txt": "1"}
    write(root, {"solutions/sums.md": SOURCE.replace("# Sums", "# Sums\n\nA hint."), **changes})
    faultlab("build")

    output = faultlab("fetch", "sums", "--again")
    assert all(part in output for part in ("Updated sums.ipynb", "Replaced extra/b.txt", "Added new.txt"))
    hint, answer, *_rest = nbformat.read(folder / "sums.ipynb", 4).cells
    assert "A hint." in hint.source and answer.source.endswith(SOLUTION)
    texts = [(folder / name).read_text() for name in ("starter.py", "notes.txt", "extra/b.txt")]
    assert texts == ["mine = 1", "my own", "3\n6\n"]
    [kept] = root.glob("work/kept/sums-*")
    assert ((kept / "sums.ipynb").read_bytes(), (kept / "extra/b.txt").read_text()) == (before, "4\n5\n")
    assert "is up to date" in faultlab("fetch", "sums", "--again")


def test_opening_an_exercise_never_replaces_a_file_that_may_be_the_learners(root):
    faultlab("build")
    faultlab("fetch", "sums")
    solve(root, "work", contents={"helpers.py": "mine = 1"})
    write(root, {"solutions/sums.md": SOURCE.replace("# Sums", "# Totals")})
    faultlab("build")
    [note] = updating.update(Course(root), "sums")
    assert note.startswith("Updated sums.ipynb") and (root / "work/sums/helpers.py").read_text() == "mine = 1"


def test_a_starter_keeps_the_students_edits_and_released_files_dont_use_up_the_limits(root, monkeypatch):
    released = {"starter.py": "# YOUR CODE HERE", "plan.txt": "?", "a.txt": "1\n", "b.txt": "2\n"}
    write(root / "exercises/en/sums", released)
    write(root / "work/sums", {"starter.py": "mine", "plan.txt": "mine", "a.txt": "1\r\n", "own.txt": "my own"})
    write(root, {"nbgrader_config.py": 'c.Autograde.exclude_overwriting = {"sums": ["plan.txt"]}'})
    monkeypatch.setattr(files, "FILES_MAX", 3)
    merged = released_files.load(Course(root).config, "sums").merge(root / "work/sums", [], "ru")
    expected = {"starter.py": b"mine", "plan.txt": b"mine", "a.txt": b"1\n", "b.txt": b"2\n", "own.txt": b"my own"}
    assert merged.files == expected and merged.findings() == []


def test_a_released_file_can_exceed_the_sandboxs_limits():
    limits = sandbox.Limits(file_bytes=1 << 20, disk_bytes=1 << 20)
    worker = confined.starter(limits, files={"big.bin": bytes(3 << 20)})()
    try:
        result = worker.run_cell("assert len(open('big.bin', 'rb').read()) == 3 << 20", 30)
    finally:
        worker.close()
    assert (result.error, result.lost) == ("", "")


def test_a_students_file_gives_way_to_a_released_folder_of_the_same_name(tmp_path):
    write(tmp_path, {"extra": "a file", "a.txt/inner": "in a folder"})
    released = {"extra/b.txt": b"1", "a.txt": b"2"}
    merged = released_files.ReleasedFiles({"en": released}).merge(tmp_path, [], "en")
    assert merged.files == released and merged.replaced == ["a.txt/inner", "extra"]


def test_a_scheduled_release_warns_once_about_a_failing_solution_even_without_a_sandbox(root, no_sandbox):
    syllabus = '[assignments.sums]\nweight = 1\nrelease = "2020-01-01 09:00 +0000"\n'
    write(root, {"solutions/sums.md": SOURCE.replace("== 9", "== 8"), "course.toml": syllabus})
    assert "The reference solution of sums fails these tests: works." in faultlab("release")
    assert "reference" not in faultlab("release")


def test_built_in_assignments_and_automatic_releases_skip_the_reference_solution(root, monkeypatch):
    monkeypatch.setattr(Job, "run", lambda job: pytest.fail("ran the solution"))
    sources.register(Course(root), "sums")
    releasing.release(Course(root), "sums")
    own = sources.editable_copy(Course(root), "3.3-backup")
    assert releasing.release_now(Course(root), "3.3-backup") == []
    own.write_text(own.read_text("utf-8") + "\n", "utf-8")
    assert not origin.is_unmodified(root, "3.3-backup") and source_warnings.in_source(root, "3.3-backup") == []


def test_a_leak_that_an_earlier_release_built_can_be_graded_but_not_released(root, monkeypatch):
    write(root, {"solutions/sums.md": SOURCE.replace("HIDDEN TESTS", "HIDDEN TEST")})
    assert "solutions/sums.md:18: " in faultlab("release", "sums", ok=False)
    assert not (root / "exercises/en/sums").exists()
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(lint, "check_source", lambda *_arguments: None)
        faultlab("build")
    write(root, {"nbgrader_config.py": "# An archived term has its own settings, so it's rebuilt."})
    solve(root, "grading/submitted/ann")
    faultlab("grade", "sums")
    assert score(root, "ann") == 10
    course = Course(root)
    for result in (course.api.generate_assignment("sums"), course.api.release_assignment("sums")):
        assert not result["success"] and "solutions/sums.md:18: " in result["error"]
    (root / "solutions/sums.md").unlink()
    for path in root.glob("build/source/*/sums/sums.ipynb"):
        path.unlink()
    assert "exercises/en/sums/sums.ipynb: cell 3, line 3: " in faultlab("release", "sums", ok=False)
    assert not (course.exchange / "outbound/sums").exists()


def copies(root, name):
    return [path for place in (root / "exercises", Course(root).exchange) for path in place.rglob(name)]


def test_a_deleted_or_renamed_file_is_withdrawn_but_the_instructors_own_files_stay(root):
    source = root / "build/source/en/sums"
    write(source, {"solution.py": "x = 9", "old/a.txt": "1", "edited.txt": "2", "same.txt": "3"})
    write(root / "exercises/en/sums", {"mine.txt": "4"})
    assert "may contain answers: solution.py." in faultlab("release", "sums")
    write(root / "exercises/en/sums", {"edited.txt": "by hand", "same.txt": "by hand too"})
    for name in ("solution.py", "edited.txt"):
        (source / name).unlink()
    (source / "old/a.txt").rename(source / "a")
    (source / "old").rmdir()
    (source / "a").rename(source / "old")
    output = faultlab("release", "sums")
    assert "also get: edited.txt, extra/b.txt, helpers.py, mine.txt, old, same.txt\n" in output
    assert copies(root, "solution.py") == copies(root, "a.txt") == [] and "may contain" not in output
    kept = sorted(path.read_text() for path in root.glob("work/kept/*/exercises/*/sums/*"))
    assert kept == ["2", "by hand too", "x = 9"]


def test_data_survives_deleting_the_build_folder_and_an_earlier_releases_copies_are_tracked(root):
    faultlab("build")
    saved = json.loads((root / builds.RECORD).read_bytes())
    del saved["assignments"]["sums"]["_copied"]
    (root / builds.RECORD).write_text(json.dumps(saved))
    sources.register(Course(root), "sums")
    shutil.rmtree(root / "build")
    sources.register(Course(root), "sums")
    assert len(copies(root, "b.txt")) == 2
    shutil.rmtree(root / "build/source/en/sums/extra")
    sources.register(Course(root), "sums")
    assert copies(root, "extra") == [] and len(copies(root, "helpers.py")) == 2


@pytest.mark.slow
def test_grades_that_used_old_data_and_a_copy_that_is_ignored_are_reported(root):
    faultlab("build")
    solve(root, "grading/submitted/ann", contents={"notes.txt": "my own"})
    faultlab("grade", "sums")
    assert "changed after" not in faultlab("grade", "sums")
    write(root, {"build/source/en/sums/extra/b.txt": "3\n6\n", "build/source/ru/sums/extra/b.txt": "4\n5\n"})
    assert "build/source/ru/sums/extra/b.txt isn't used" in faultlab("release", "sums")
    assert "changed after grading: extra/b.txt. The grades of ann" in faultlab("grade", "sums")
    faultlab("grade", "sums", "--again")
    assert "changed after" not in faultlab("grade", "sums")
