"""An instructor's own material in a laid-out course folder: docs/example, an added task, and Formgrader edits."""

import csv
import functools
import json
import os
import re
import shutil
from pathlib import Path

import nbformat
import pytest
from click.testing import CliRunner

from autograder.cli import main
from autograder.judge.runner import Limits
from autograder.lab import home, results
from autograder.manual_grading import actions, questions
from autograder.nbgrader_ext.recording import answers_in
from autograder.reports import portfolio
from autograder.workflow import learner, sources
from autograder.workflow.check import run_notebook
from autograder.workflow.course import Course, CourseError
from faultlab.authoring import build
from faultlab.checks import judging
from faultlab.checks.judging import custom
from faultlab.checks.judging.results import summary
from faultlab.i18n import speaking
from faultlab.workspace import builds, layout, material

EXAMPLE = build.ROOT / "docs" / "example"
NAME, BUILT_IN = "rate-limiter", "3.3-backup"
HIDDEN = "917"
TASK = """
+++

## Task 4. Double it (5 points)

```{code-cell} ipython3
:nbgrader: {"grade_id": "double", "solution": true}

def double(n):
    ### BEGIN SOLUTION
    return 2 * n
    ### END SOLUTION
```

```{code-cell} ipython3
:nbgrader: {"grade_id": "double-works", "grade": true, "points": 5}

check("double.works", double)
```
"""
TASK_CHECKS = """
from faultlab.checks.judging import register

@register("double.works", title="Doubles a number", examples=[[2]])
def works(t, case):
    t.equal(t.call(t.objects[0], "", case[0]), 2 * case[0], "The result")
"""


@pytest.fixture
def root(tmp_path, monkeypatch, empty_gradebook):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(material, "chapters", dict)  # copying them is slow, and no test needs them
    layout.ready()
    (tmp_path / "grading").mkdir(exist_ok=True)
    shutil.copy(empty_gradebook, tmp_path / "grading" / "gradebook.db")
    yield tmp_path
    custom.load({})


@pytest.fixture
def example(root):
    shutil.copytree(EXAMPLE, root, dirs_exist_ok=True)
    return root


def faultlab(*arguments, status=0):
    result = CliRunner().invoke(main, arguments)
    assert result.exit_code == status, result.output
    return result.output


def notebook_in(root, folder, name=NAME):
    return root / folder / name / f"{name}.ipynb"


def replace(path, old, new):
    text = path.read_text(encoding="utf-8")
    assert old in text
    path.write_text(text.replace(old, new), encoding="utf-8")


def answer(root, name=NAME, mistakes=()):
    """Fill in the fetched notebook with the instructor's answers, after making each (old, new) mistake."""
    path = notebook_in(root, "work", name)
    solved = {cell.id: cell.source for cell in sources.instructor_notebook(Course(root), name, "en").cells}
    notebook = nbformat.read(path, 4)
    for cell in notebook.cells:
        if cell.metadata.get("nbgrader", {}).get("solution"):
            cell.source = solved[cell.id]
            for old, new in mistakes:
                cell.source = cell.source.replace(old, new)
    nbformat.write(notebook, path)


def scores(root, student, name=NAME):
    record = json.loads((root / "grading/autograded" / student / name / "verdicts.json").read_bytes())
    return {cell: verdict["score"] for cell, verdict in record["verdicts"].items()}


def points(root, name):
    with Course(root).api.gradebook as gradebook:
        return gradebook.find_assignment(name).max_score


@pytest.mark.slow
def test_the_worked_example_from_build_to_final_grade(example, monkeypatch):
    faultlab("build")
    faultlab("release", NAME)
    faultlab("fetch", NAME)
    faultlab("submit", NAME, "--student", "blank")

    answer(example, mistakes=[("min(self.capacity, ", "min(1e9, "), ("max(0, ", "max(-1e9, ")])
    with monkeypatch.context() as in_notebook:
        in_notebook.chdir(example / "work" / NAME)
        custom.load({})
        scope = {}
        exec(nbformat.read(f"{NAME}.ipynb", 4).cells[3].source, scope)
        judging.check("bucket.burst", scope["TokenBucket"])
        with pytest.raises(judging.CheckFailed):
            judging.check("bucket.cap", scope["TokenBucket"])
    marker = example / "ran"
    (example / "work" / NAME / "course_checks" / f"{NAME}.py").write_text(f"open({str(marker)!r}, 'w')")
    assert "3 of 4 checks passed" in faultlab("check", status=1)
    faultlab("submit", NAME, "--student", "wrong")

    answer(example)
    assert "Warning" not in faultlab("submit", NAME, "--student", "right")
    faultlab("grade", NAME, "--jobs", "1")
    assert list(scores(example, "right").values()) == [4, 4, 4, 4]
    assert list(scores(example, "blank").values()) == [0, 0, 0, 0]
    assert scores(example, "wrong") == {"bucket-burst": 4, "bucket-refill": 4, "bucket-cap": 0, "wait-seconds": 0}
    assert not marker.exists()

    page = (example / "grading/feedback/wrong" / NAME / f"{NAME}.html").read_text(encoding="utf-8")
    assert "A hidden test failed with AssertionError" in page and "was edited" not in page
    for folder in ("exercises", "work", "grading/exchange", "grading/feedback"):
        shared = [path for path in (example / folder).rglob(f"{NAME}.*") if path.suffix != ".pyc"]
        assert shared and not [p for p in shared if b"HIDDEN TESTS" in p.read_bytes() or b">917<" in p.read_bytes()]

    with Course(example).api.gradebook as gradebook:
        grade = gradebook.find_grade("limits-reasons", NAME, NAME, "right")
        grade.manual_score, grade.needs_manual_grade = 3, False
        gradebook.db.commit()
    faultlab("export", "--total", "final.csv")
    with (example / "final.csv").open(encoding="utf-8-sig") as file:
        totals = {row["student_id"]: row["total"] for row in csv.DictReader(file)}
    assert totals == {"right": "38.0", "wrong": "", "blank": "0.0"}, "one written answer has no score yet"

    # A task that's added after grading began.
    with (example / "solutions" / f"{NAME}.md").open("a") as file:
        file.write(TASK)
    (example / "checks" / "double.py").write_text(TASK_CHECKS)
    assert "Added double, double-works" in faultlab("grade", NAME, "--student", "right")
    assert scores(example, "right")["double-works"] == 0
    with Course(example).api.gradebook as gradebook:
        submission = gradebook.find_submission(NAME, "right")
        assert (submission.score, submission.max_score) == (19, 25)
    replace(example / "solutions" / f"{NAME}.md", TASK, "")
    assert "after grading began: double, double-works" in faultlab("grade", NAME, status=1)


@pytest.mark.slow
def test_changing_points_after_grading_changes_the_scores(example):
    def ann():
        faultlab("export")
        return (example / "grades.csv").read_text().splitlines()[1].split(",")[-3:]

    def set_points(cell, points):
        source = example / "solutions" / f"{NAME}.md"
        source.write_text(re.sub(rf'("{cell}".*"points": )\d+', rf"\g<1>{points}", source.read_text()))

    faultlab("release", NAME)
    faultlab("fetch", NAME)
    answer(example, mistakes=[("self.clock, self.rate", "1 / 0; self.clock, self.rate")])
    faultlab("submit", NAME, "--student", "ann")
    faultlab("grade", NAME)
    with Course(example).api.gradebook as gradebook:
        grade = gradebook.find_grade("limits-reasons", NAME, NAME, "ann")
        grade.manual_score, grade.needs_manual_grade = 3, False
        gradebook.db.commit()
    set_points("wait-seconds", 2)
    set_points("limits-reasons", 8)
    assert "This rubric adds up to 4" in faultlab("release", NAME, status=1)
    replace(example / "solutions" / f"{NAME}.md", "| 2 |", "| 4 |")
    assert "changed after grading began" in faultlab("release", NAME)
    assert ann()[-1] != "graded"
    faultlab("grade", NAME)
    assert ann() == ["8.0", "22.0", "graded"]
    set_points("limits-reasons", 0)
    faultlab("grade", NAME)
    assert ann() == ["2.0", "14.0", "graded"]
    assert "limits-reasons,ann,3.0,4.0" in (example / "grading/rescaled-scores.csv").read_text()


def test_a_task_added_to_a_built_in_assignment(example):
    (example / "course.toml").unlink()
    own = Path(faultlab("edit", BUILT_IN).splitlines()[0])
    with own.open("a", encoding="utf-8") as file:
        file.write(TASK)
    (example / "checks" / "double.py").write_text(TASK_CHECKS)
    faultlab("release", BUILT_IN)
    assert "edited" not in faultlab("fetch", BUILT_IN, "--language", "ru")
    assert [path.name for path in (example / "work" / BUILT_IN / "course_checks").iterdir()] == ["double.py"]
    notebook = nbformat.read(notebook_in(example, "work", BUILT_IN), 4)
    next(cell for cell in notebook.cells if cell.id == "double").source = "def double(n): return n + n"
    nbformat.write(notebook, notebook_in(example, "work", BUILT_IN))
    faultlab("submit", BUILT_IN, "--student", "ann")
    faultlab("grade", BUILT_IN)
    assert scores(example, "ann", BUILT_IN)["double-works"] == 5 and points(example, BUILT_IN) == 105
    assert not (example / "build").exists()


def test_a_changed_hidden_test_reaches_the_gradebook(example):
    sources.register(Course(example), NAME)
    replace(example / "solutions" / f"{NAME}.md", HIDDEN, "918")
    faultlab("build")
    sources.register(Course(example), NAME)
    shutil.rmtree(example / "solutions")
    sources.register(Course(example), NAME)
    with Course(example).api.gradebook as gradebook:
        assert "tokens=918" in gradebook.find_source_cell("wait-seconds", NAME, NAME).source


def test_a_registration_that_fails_partway_leaves_the_gradebook_as_it_was(example, monkeypatch):
    def disk_full(*_arguments, **_options):
        raise OSError("the disk is full")

    sources.register(Course(example), NAME)
    replace(example / "solutions" / f"{NAME}.md", HIDDEN, "918")
    monkeypatch.setattr("nbgrader.api.Gradebook.update_or_create_source_cell", disk_full)
    with pytest.raises(OSError, match="the disk is full"):
        sources.register(Course(example), NAME)
    with Course(example).api.gradebook as gradebook:
        assert f"tokens={HIDDEN}" in gradebook.find_source_cell("wait-seconds", NAME, NAME).source


def test_russian_alone_is_enough(example):
    (example / "solutions" / f"{NAME}.md").write_text(
        "# Удвоение\n\nНапишите функцию, которая удваивает число.\n" + TASK
    )
    assert "double.works, which isn't defined" in faultlab("build")
    english, russian = (notebook_in(example, f"exercises/{language}").read_text() for language in ("en", "ru"))
    assert english == russian and "## Итоги" in english


@pytest.mark.parametrize(
    ("file", "old", "new", "message"),
    [
        ("checks/rate-limiter.py", "waits = [", "waits = oops + [", "checks/rate-limiter.py:23: NameError"),
        ("solutions/rate-limiter.md", "same moment.", "same moment.\n\n## Task 4", "start a new cell above it"),
        ("checks/rate-limiter.py", '"burst"', '"burst.secret"', "has the private check bucket.burst.secret"),
        ("solutions/rate-limiter.md", 'cap", TokenBucket)', 'cap", TokenBucket)\nassert 1', "it must be one call"),
    ],
)
def test_a_mistake_gets_one_line_and_nothing_is_written(example, file, old, new, message):
    replace(example / file, old, new)
    output = faultlab("build", status=1)
    assert message in output and output.count("\n") == 1
    assert not (example / "exercises" / "en" / NAME).exists()


def test_code_below_the_last_written_answer_is_part_of_it(tiny_class):
    def digest(*below):
        notebook = tiny_class.filled()
        notebook.cells += map(nbformat.v4.new_code_cell, below)
        return answers_in(notebook, {})["why"]

    assert digest() == digest("", summary.cell_source([])) != digest("x = 1") != digest("x = 2")


def test_a_check_cant_take_the_name_of_a_built_in_one():
    with pytest.raises(ValueError, match=r"built-in check|registered twice"):
        custom.load({"mine.py": TASK_CHECKS.replace("double.works", "breaker.window").encode()})
    assert "exercises" in judging.find("breaker.window").run.__module__


# Edits in Formgrader, to a small assignment that stands in for an installed one.


@pytest.fixture
def installed(root, tmp_path_factory, monkeypatch):
    markdown = tmp_path_factory.mktemp("package") / "solutions" / "toy.md"
    markdown.parent.mkdir()
    prose = '+++ {"tags": ["en"]}\n\nFirst version.\n\n+++ {"tags": ["ru"]}\n\nПервая версия.\n'
    markdown.write_text(prose + TASK.replace('check("double.works", double)', "assert double(1) == 2"), "utf-8")
    build.build_all(markdown.parents[1])
    monkeypatch.setattr(material, "ROOT", markdown.parents[1])
    monkeypatch.setattr(material, "exercises", functools.partial(material.exercises, material.ROOT))
    layout.ready()
    sources.prepare(Course(root), "toy")
    return markdown


def update(markdown):
    """Install a version of the package in which the assignment has changed."""
    replace(markdown, "First version", "Second version")
    build.build_all(markdown.parents[1])
    return layout.ready()[1]


def released(root, language="en"):
    return notebook_in(root, f"exercises/{language}", "toy").read_text(encoding="utf-8")


@pytest.fixture
def source(root, installed):
    return notebook_in(root, "build/source/en", "toy")


def test_an_edit_survives_an_update_and_the_loss_of_the_build_folder(root, installed, source, capsys):
    replace(source, '"points": 5', '"points": 7')
    edited = source.read_bytes()
    sources.register(Course(root), "toy")
    assert points(root, "toy") == 7 and '\\"double-works\\": 7' in released(root)
    assert released(root, "ru") == released(root)
    assert "may lack" not in capsys.readouterr().err

    assert update(installed) == [] and "First version" in released(root)
    shutil.rmtree(root / "build")
    assert "may lack the latest changes" in faultlab("build")
    assert source.read_bytes() == edited and '"points": 7' in released(root)

    source.unlink()
    sources.register(Course(root), "toy")
    assert points(root, "toy") == 5 and "Second version" in released(root) and "Первая" in released(root, "ru")
    assert [path.read_bytes() for path in root.glob("work/kept/**/*.ipynb")] == [edited]


def test_an_edit_that_leaves_grading_alone_keeps_the_other_language(root, source):
    replace(source, "First version", "My version")
    replace(source, "2 * n", "n + n")
    sources.prepare(Course(root), "toy")
    assert "My version" in released(root) and "Первая версия" in released(root, "ru")
    assert "n + n" in json.dumps(sources.instructor_notebook(Course(root), "toy", "en"))


def test_running_and_saving_is_not_an_edit(root, installed, source):
    notebook = nbformat.read(source, 4)
    notebook.metadata.language_info.version = "3.11.2"
    notebook.cells[2].execution_count = 1
    notebook.cells[3].metadata.nbgrader.points = 5.0
    notebook.cells.append(nbformat.v4.new_code_cell(""))
    nbformat.write(notebook, source)
    update(installed)
    sources.register(Course(root), "toy")
    assert "Second version" in source.read_text() and not (root / "work" / "kept").exists()


@pytest.mark.parametrize("edit", [None, ("First version", "Mine"), ("2 * n", "n + n"), ('"points": 5', '"points": 7')])
def test_a_folder_from_an_earlier_release_has_no_record(root, installed, source, edit):
    (root / builds.RECORD).unlink()
    os.utime(notebook_in(root, "build/source/ru", "toy"), (0, source.stat().st_mtime - 1))
    if edit:
        replace(source, *edit)
    before = source.read_bytes()
    update(installed)
    sources.prepare(Course(root), "toy")
    assert (source.read_bytes() == before) is bool(edit)
    assert ("Second version" in released(root)) is not bool(edit)
    assert not (root / "work" / "kept").exists()


def test_conflicting_or_corrupted_edits_are_refused_and_kept(root, source):
    russian = notebook_in(root, "build/source/ru", "toy")
    replace(source, '"points": 5', '"points": 7')
    replace(russian, '"points": 5', '"points": 8')
    with pytest.raises(CourseError, match="were both edited"):
        sources.register(Course(root), "toy")
    russian.write_text("{")
    with pytest.raises(CourseError, match=r"ru/toy/toy\.ipynb isn't a valid notebook"):
        sources.register(Course(root), "toy")
    assert russian.read_text() == "{" and points(root, "toy") == 5


def test_a_release_changed_by_hand_stays_until_its_source_changes_and_is_then_kept(root, installed):
    own = sources.editable_copy(Course(root), "toy")
    replace(notebook_in(root, "exercises/en", "toy"), "First version", "By hand")
    sources.register(Course(root), "toy")
    assert "By hand" in released(root)
    replace(own, "First version", "Second version")
    sources.register(Course(root), "toy")
    assert "Second version" in released(root) and "By hand" in next(root.glob("work/kept/**/*.ipynb")).read_text()


def test_an_update_to_a_copied_source_is_announced_once(root, installed):
    faultlab("edit", "toy")
    update(installed)
    assert "An update changed the built-in toy" in faultlab("build")
    assert "An update" not in faultlab("build") and "First version" in released(root)


def test_a_notebook_made_in_formgrader_is_released_with_its_data(root, source):
    folder = root / "build/source/en/mine"
    folder.mkdir()
    notebook = nbformat.read(source, 4)
    del notebook.metadata["faultlab"], notebook.cells[-2:]
    nbformat.write(notebook, folder / "problem1.ipynb")
    (folder / "data.csv").write_text("1")
    sources.register(Course(root), "mine")
    assert sorted(path.name for path in (root / "exercises/ru/mine").iterdir()) == ["data.csv", "problem1.ipynb"]
    assert points(root, "mine") == 5


def test_an_install_without_solutions_registers_the_release(root, monkeypatch):
    monkeypatch.setattr(material, "ROOT", root / "nowhere")
    sources.prepare(Course(root), BUILT_IN)
    assert points(root, BUILT_IN) == 100 and sources.instructor_notebook(Course(root), BUILT_IN, "en") is None
    assert "isn't installed" in faultlab("edit", BUILT_IN, status=1)


BILINGUAL = """+++ {"tags": ["en"]}

## Optional: Plan

+++ {"tags": ["ru"]}

## Дополнительно: план

```{code-cell} ipython3
NAIVE = "first"
import faultlab.models
print(PLAN)
```

```{code-cell} ipython3
:nbgrader: {"grade_id": "plan", "solution": true}
:tags: [no-stub]

PLAN = "first"  # inherited  # ru: по наследству
### BEGIN SOLUTION
PLAN = "safe"
### END SOLUTION
```

```{code-cell} ipython3
:nbgrader: {"grade_id": "plan-safe", "grade": true, "points": 1}

assert PLAN == "safe"
```

+++

### Step 2. Defend it (15 min)

#### Rubric

The first wording.

+++ {"nbgrader": {"grade_id": "plan-why", "grade": true, "solution": true, "points": 2}}

#### The first reason
<!-- BEGIN SOLUTION -->
It's safe.
<!-- END SOLUTION -->
<!-- ru -->
#### Причина first
<!-- BEGIN SOLUTION -->
Так надёжнее.
<!-- END SOLUTION -->
"""


@pytest.fixture
def bilingual(root):
    (root / "solutions").mkdir()
    (root / "solutions/plan.md").write_text(BILINGUAL, encoding="utf-8")
    faultlab("release", "plan")
    return Course(root)


@pytest.mark.slow
@pytest.mark.sandbox
def test_a_russian_copy_stays_blank_in_an_english_gradebook_and_after_an_update(root, bilingual):
    learner.fetch(bilingual, "plan", "ru")
    for student in ("before", "after"):
        assert "no answers yet" in learner.submit(bilingual, "plan", student)[0]
        faultlab("grade", "plan")
        with bilingual.api.gradebook as gradebook:
            graded = gradebook.find_submission_notebook("plan", "plan", student)
            assert (graded.score, graded.needs_manual_grade) == (0, False)
            assert [one.comment for one in graded.comments] == ["No response."] * 2
        (root / "solutions/plan.md").write_text(BILINGUAL.replace("first", "second"), encoding="utf-8")
        faultlab("release", "plan")
    assert "ImportError" not in notebook_in(root, "grading/autograded/after", "plan").read_text("utf-8")
    reset, _english = results.describe(bilingual, "plan", "plan")["starters"]["plan"]
    assert reset == 'PLAN = "second"  # по наследству'
    (question,) = questions.questions_in(bilingual, "plan")
    (old_question,) = questions.read_answer(bilingual, question, "after").nearby
    assert "сформулирован иначе" in old_question["source"][0]
    with speaking("ru"):
        assert "Так надёжнее" in actions.describe(bilingual, question)["model"]
    checked = run_notebook(bilingual, notebook_in(root, "work", "plan"))
    assert not portfolio._work(bilingual, "plan", checked, Limits()).started


@pytest.mark.slow
def test_a_broken_answer_is_blamed_rather_than_the_demo_above_it(root, bilingual):
    learner.fetch(bilingual, "plan", "en")
    replace(path := notebook_in(root, "work", "plan"), "# inherited", "+")
    assert "SyntaxError" in run_notebook(bilingual, path).judgement.verdicts["plan-safe"].message


def test_a_step_gives_its_question_a_title_and_stays_optional(bilingual):
    assert [one.title for one in questions.questions_in(bilingual, "plan")] == ["Defend it"]
    assert "plan-why" not in [cell["id"] for cell in home._required_cells(bilingual.released_notebook("plan"))]


@pytest.mark.slow
def test_an_edited_notebook_keeps_its_translation_after_starters_change(root, bilingual):
    sources.prepare(bilingual, "plan")
    replace(notebook_in(root, "build/source/en", "plan"), "wording", "edit")
    replace(root / "solutions/plan.md", "first", "second")
    assert bilingual.api.generate_assignment("plan")["success"]
    english, russian = (notebook_in(root, f"exercises/{one}", "plan").read_text("utf-8") for one in ("en", "ru"))
    assert "The first edit" in english and "по наследству" in russian
    assert "NotImplementedError" not in english + russian and "надёжнее" not in russian
