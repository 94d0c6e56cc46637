"""Building: text notebooks in, the same bytes out every time; one clear line for a source that breaks a rule."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from faultlab.authoring import build

CHAPTER = """---
kernelspec:
  name: python3
---

+++ {"tags": ["en"]}

# Breaker

Five failures within 10 s.

+++ {"tags": ["ru"]}

# Предохранитель

Пять отказов за 10 с.

```{code-cell} ipython3
:tags: [hide-input]

x = 1
```

```{code-cell} ipython3
x = 1
```

+++

$$p = 1$$
"""

ASSIGNMENT = """
+++ {"tags": ["en"]}

Write `answer`.

+++ {"tags": ["ru"]}

Напишите `answer`.

```{code-cell} ipython3
---
nbgrader: {grade_id: answer, solution: true}
---
def answer():
    ### BEGIN SOLUTION
    return 42
    ### END SOLUTION
```

```{code-cell} ipython3
---
nbgrader: {grade_id: answer-right, grade: true, points: 2}
---
check("answer.right", answer)
```

+++ {"tags": ["en"], "nbgrader": {"grade_id": "why", "grade": true, "solution": true, "points": 3}}

Because of the question.

+++ {"tags": ["ru"], "nbgrader": {"grade_id": "why", "grade": true, "solution": true, "points": 3}}

Из-за вопроса.
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    for folder, name, text in (("course/src", "3.9-toy", CHAPTER), ("solutions", "3.9-toy", ASSIGNMENT)):
        (tmp_path / folder).mkdir(parents=True)
        (tmp_path / folder / f"{name}.md").write_text(text, encoding="utf-8")
    return tmp_path


def notebook(project: Path, name: str) -> dict:
    return json.loads((project / name).read_text(encoding="utf-8"))


def sources(cells: list[dict]) -> list[str]:
    return ["".join(cell["source"]) for cell in cells]


def refusal(project: Path, text: str, folder: str = "course/src") -> str:
    (project / folder / "3.9-toy.md").write_text(text, encoding="utf-8")
    with pytest.raises(build.BuildError) as refused:
        build.build_all(project)
    assert "\n" not in str(refused.value)
    return str(refused.value)


def test_each_language_gets_its_own_prose_and_the_shared_code(project: Path) -> None:
    build.build_all(project)
    english, russian = (notebook(project, f"course/{language}/3.9-toy.ipynb") for language in ("en", "ru"))
    assert sources(english["cells"])[0].startswith("# Breaker")
    assert sources(russian["cells"])[0].startswith("# Предохранитель")
    assert english["cells"][1:] == russian["cells"][1:]
    assert len(english["cells"]) == 4
    assert russian["metadata"]["faultlab"].items() > {"language": "ru", "source": "course/src/3.9-toy.md"}.items()
    assert russian["metadata"]["kernelspec"]["name"] == "python3"


@pytest.mark.parametrize(("language", "heading"), [("en", "## Summary"), ("ru", "## Итоги")])
def test_an_exercise_ends_with_a_summary_that_nbgrader_ignores(project: Path, language: str, heading: str) -> None:
    build.build_all(project)
    *before, introduction, code = notebook(project, f"exercises/{language}/3.9-toy/3.9-toy.ipynb")["cells"]
    written = build.in_language(build.read_source(project / "solutions/3.9-toy.md", project), language).cells
    assert [cell["id"] for cell in before] == [cell.id for cell in written]
    assert sources([introduction])[0].startswith(heading) and "nbgrader" not in code["metadata"]
    assert '"checks": {"answer.right": 2}, "manual": 0' in sources([code])[0]


def test_hide_input_folds_the_code_in_jupyterlab(project: Path) -> None:
    build.build_all(project)
    folded = notebook(project, "course/en/3.9-toy.ipynb")["cells"][1]
    assert folded["metadata"] == {"jupyter": {"source_hidden": True}}


def test_editing_a_parsed_source_does_not_affect_the_next_read(tmp_path: Path) -> None:
    path = tmp_path / "chapter.md"
    path.write_text(CHAPTER, encoding="utf-8")
    build.read_source(path, tmp_path).notebook.cells[0].source = "edited"
    assert build.read_source(path, tmp_path).notebook.cells[0].source.startswith("# Breaker")
    path.write_text(CHAPTER.replace("# Breaker", "# Bulkhead"), encoding="utf-8")
    assert build.read_source(path, tmp_path).notebook.cells[0].source.startswith("# Bulkhead")


def test_a_second_build_changes_nothing(project: Path) -> None:
    first = build.everything(project)
    assert build.everything(project) == first
    assert sorted(build.build_all(project).written) == sorted(first)
    again = build.build_all(project)
    assert again.fresh and again.unchanged == 6


def test_cells_with_the_same_text_have_different_ids(project: Path) -> None:
    build.build_all(project)
    ids = [cell["id"] for cell in notebook(project, "course/ru/3.9-toy.ipynb")["cells"]]
    assert len(set(ids)) == len(ids)


def test_an_edit_changes_the_id_of_no_other_cell(project: Path) -> None:
    build.build_all(project)
    before = [cell["id"] for cell in notebook(project, "course/en/3.9-toy.ipynb")["cells"]]
    path = project / "course/src/3.9-toy.md"
    path.write_text(path.read_text().replace("Five failures", "Six failures"), encoding="utf-8")
    build.build_all(project)
    after = [cell["id"] for cell in notebook(project, "course/en/3.9-toy.ipynb")["cells"]]
    assert before[0] != after[0] and before[1:] == after[1:]


def test_the_learners_version_has_no_answer_and_the_instructors_has(project: Path) -> None:
    build.build_all(project)
    learner = json.dumps(notebook(project, "exercises/en/3.9-toy/3.9-toy.ipynb"))
    instructor = json.dumps(notebook(project, "build/source/en/3.9-toy/3.9-toy.ipynb"))
    for secret in ("return 42", "Because of the question"):
        assert secret in instructor and secret not in learner
    assert "YOUR CODE HERE" in learner


def test_released_graded_cells_match_in_both_languages_apart_from_placeholders(project: Path) -> None:
    build.build_all(project)
    english, russian = (
        [
            cell
            for cell in notebook(project, f"exercises/{language}/3.9-toy/3.9-toy.ipynb")["cells"]
            if "nbgrader" in cell["metadata"]
        ]
        for language in ("en", "ru")
    )
    assert [cell["id"] for cell in english] == ["answer", "answer-right", "why"] == [cell["id"] for cell in russian]
    assert english[1] == russian[1]
    assert (english[2]["source"], russian[2]["source"]) == (["YOUR ANSWER HERE"], ["ВАШ ОТВЕТ"])


def test_a_test_cell_cannot_be_edited_and_an_answer_can(project: Path) -> None:
    build.build_all(project)
    cells = {cell["id"]: cell for cell in notebook(project, "exercises/en/3.9-toy/3.9-toy.ipynb")["cells"]}
    assert cells["answer-right"]["metadata"]["editable"] is False
    assert cells["answer"]["metadata"].get("editable", True) is True
    assert cells["answer"]["metadata"]["deletable"] is False


def test_graded_prose_left_in_one_language_is_refused_by_name(project: Path) -> None:
    text = ASSIGNMENT.replace('"grade": true, "solution": true, "points": 3', '"locked": true')
    assert refusal(project, text, "solutions") == (
        "solutions/3.9-toy.md: cell why differs between the released languages"
    )


def test_a_check_reports_what_differs_and_writes_nothing(project: Path) -> None:
    build.build_all(project)
    path = project / "course/ru/3.9-toy.ipynb"
    edited = path.read_text(encoding="utf-8").replace("отказов", "сбоев")
    path.write_text(edited, encoding="utf-8")
    report = build.build_all(project, check=True)
    assert report.written == ["course/ru/3.9-toy.ipynb"] and not report.fresh
    assert path.read_text(encoding="utf-8") == edited


def test_a_check_of_a_fresh_clone_does_not_ask_for_the_build_folder(project: Path) -> None:
    files = build.everything(project)
    for name, text in files.items():
        if not name.startswith("build/"):
            (project / name).parent.mkdir(parents=True, exist_ok=True)
            (project / name).write_text(text, encoding="utf-8")
    assert build.build_all(project, check=True).fresh


def test_a_built_notebook_without_source_goes_and_a_persons_own_stays(project: Path) -> None:
    build.build_all(project)
    own = project / "course/en/my notes.ipynb"
    own.write_text('{"cells": [], "metadata": {}, "nbformat": 4, "nbformat_minor": 5}')
    (project / "course/src/3.9-toy.md").unlink()
    assert build.build_all(project).stale == ["course/en/3.9-toy.ipynb", "course/ru/3.9-toy.ipynb"]
    assert own.exists() and not (project / "course/en/3.9-toy.ipynb").exists()


def test_a_refused_source_leaves_every_file_as_it_was(project: Path) -> None:
    build.build_all(project)
    before = {path: path.read_bytes() for path in project.rglob("*.ipynb")}
    refusal(project, CHAPTER.replace('["ru"]', '["rus"]'))
    assert {path: path.read_bytes() for path in project.rglob("*.ipynb")} == before


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        (
            '["ru"]',
            '["rus"]',
            "course/src/3.9-toy.md:12: cell 2 ('# Предохранитель'): "
            "unknown tag 'rus'; use one of: "
            "en, helper, hide-input, installed-only, no-stub, practice, raises-exception, ru",
        ),
        ('["ru"]', '"ru"', "course/src/3.9-toy.md:12: 'ru' is not of type 'array'"),
        ('["ru"]', '["ru", "en"]', "cell has both language tags"),
        ('+++ {"tags": ["ru"]}', "+++", "cell 2 ('# Предохранитель'): Russian text in a cell without a language tag"),
        ("# Предохранитель\n\nПять отказов за 10 с.", "# Breaker", "tagged ru but has no Russian text"),
        ("[hide-input]", "[en]", "cell 3 ('x = 1'): cell is tagged en; add its ru translation right after it"),
        (
            '+++ {"tags": ["en"]}',
            "+++",
            "('# Предохранитель'): cell is tagged ru; add its en translation right after it",
        ),
        ('{"tags": ["en"]}', '{"tags": ["en"}', "course/src/3.9-toy.md:6: Markdown cell 0 at line 6 could not be read"),
    ],
)
def test_a_chapter_that_breaks_a_rule_is_refused(project: Path, old: str, new: str, message: str) -> None:
    assert old in CHAPTER
    assert message in refusal(project, CHAPTER.replace(old, new))


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("grade_id: answer-right", "grade_id: answer", "grade_id 'answer' is already used on line 10"),
        ("grade_id: answer-right", "grade_id: answer right", "invalid grade_id; use only letters, digits, - and _"),
        (", points: 2", "", "answer-right is graded, so it needs points"),
        ('check("answer.right", answer)', "assert answer() == 42", "answer-right is a test: it must be one call"),
        ('"answer.right", answer', '"answer.right", answer()', "by their names alone, not as answer()"),
        ('"answer.right", answer', '"answer.right", code=answer', "by their names alone, not as code=answer"),
        ('"answer.right", answer', '"answer.right", book.answer', "by their names alone, not as book.answer"),
        ('"answer.right", answer', "answer", "answer-right is a test: its first argument must be the check's name"),
        ("### END SOLUTION", "# end", "3.9-toy.md:15: BEGIN SOLUTION has no matching END SOLUTION"),
        (
            "nbgrader: {grade_id: answer, solution: true}",
            "nbgrader: {grade_id: answer, solution: true}\ntags: [en]",
            "answer is an nbgrader code cell, which both languages share; remove its language tag",
        ),
    ],
)
def test_an_assignment_that_breaks_a_rule_is_refused(project: Path, old: str, new: str, message: str) -> None:
    assert old in ASSIGNMENT
    assert message in refusal(project, ASSIGNMENT.replace(old, new), "solutions")


def with_points(project: Path, points: float, more: str = "") -> None:
    """Give the toy's check this many points. Its written answer has 3 more."""
    text = ASSIGNMENT.replace("points: 2", f"points: {points}") + more
    (project / "solutions/3.9-toy.md").write_text(text, encoding="utf-8")


@pytest.mark.parametrize("flags", [[], ["--check"]])
@pytest.mark.parametrize(("points", "total"), [(99, "102"), (96.5, "99.5")])
def test_the_command_rejects_an_exercise_that_isnt_worth_100(project, capsys, flags, points, total):
    with_points(project, points)
    assert build.main(["--root", str(project), *flags]) == 1
    [line] = capsys.readouterr().err.splitlines()
    assert line.startswith("solutions/3.9-toy.md: ") and total in line
    assert not (project / "exercises").exists()


def test_extra_credit_and_an_instructors_assignments_dont_count_toward_the_100(project):
    bonus = "\n```{code-cell} ipython3\n:nbgrader: {grade_id: bonus-more, grade: true, points: 10}\n\n"
    with_points(project, 97, bonus + 'check("answer.more", answer)\n```\n')
    (project / "solutions/mine.md").write_text(ASSIGNMENT, encoding="utf-8")
    assert build.main(["--root", str(project)]) == 0


def test_an_instructor_may_reweight_a_built_in_exercise(project):
    with_points(project, 99)
    assert "exercises/en/3.9-toy/3.9-toy.ipynb" in build.build_all(project).written


def test_the_command_ends_with_1_for_a_difference_and_for_a_refusal(project: Path, capsys) -> None:
    with_points(project, 97)
    assert build.main(["--root", str(project), "--check"]) == 1
    assert "out of date: course/en/3.9-toy.ipynb" in capsys.readouterr().out
    assert build.main(["--root", str(project)]) == 0
    assert build.main(["--root", str(project), "--check"]) == 0
    (project / "course/src/3.9-toy.md").write_text(CHAPTER.replace('["ru"]', '["rus"]'), encoding="utf-8")
    capsys.readouterr()
    assert build.main(["--root", str(project)]) == 1
    assert capsys.readouterr().err.count("\n") == 1
