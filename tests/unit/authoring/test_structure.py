"""The build writes an exercise's structure into its cells, and refuses a source whose text contradicts it."""

import pytest
from nbformat.v4 import new_markdown_cell

from faultlab.authoring import build, notebooks
from faultlab.checks.judging.results.tasks import tasks_in

SOURCE = """\
```{code-cell} ipython3
from faultlab.checks import check
```

+++ {"tags": ["en"], "faultlab": {"starts": "section", "optional": true, "chapter_section": 4}}

## Any title

+++ {"tags": ["ru"]}

## Любой заголовок

+++ {"tags": ["en"], "faultlab": {"starts": "step"}}

### First things first

What does it print? This step has `answer.right`.

<!-- predict
One
Two => ^2
-->

+++ {"tags": ["ru"]}

### Для начала

Что напечатает код? В этом шаге есть `answer.right`.

<!-- predict
Один
Два
-->

```{code-cell} ipython3
print(1 + 1)
```

```{code-cell} ipython3
:nbgrader: {"grade_id": "answer", "solution": true}
:faultlab: {"steps": [1]}

def answer():
    # Step 1: Return it.
    # ru: Шаг 1: Верните ответ.
    ### BEGIN SOLUTION
    return 42
    ### END SOLUTION
```

```{code-cell} ipython3
:nbgrader: {"grade_id": "answer-right", "grade": true, "points": 2}

check("answer.right", answer)
```
"""
STEP_HEADER = ', "faultlab": {"starts": "step"}'
CHOICES = "One\nTwo => ^2"


def read(root, text, name="3.9-toy"):
    (root / "course/src").mkdir(parents=True, exist_ok=True)
    (root / "solutions").mkdir(exist_ok=True)
    (root / f"solutions/{name}.md").write_text(text, encoding="utf-8")
    return build.read_source(root / f"solutions/{name}.md", root)


def structures(notebook):
    return [cell.metadata.get("faultlab") for cell in notebook.cells]


@pytest.mark.parametrize(("language", "choices"), [("en", ["One", "Two"]), ("ru", ["Один", "Два"])])
def test_the_release_has_the_structure_whatever_the_wording(tmp_path, language, choices):
    _instructor, learner = notebooks.assignment(read(tmp_path, SOURCE), notebooks.generate_config())[language]
    assert [structure.pop("key") for structure in structures(learner)] == [cell.id for cell in learner.cells]
    assert structures(learner) == [
        {"role": "setup"},
        {"starts": "section", "optional": True, "chapter_section": 4},
        {"starts": "step", "step": 1},
        {"prediction": {"choices": choices, "answer": 1, "deferred": False}},
        {"steps": [1]},
        {"of_step": 1},
        {"starts": "section", "role": "summary"},
        {"role": "summary"},
    ]
    assert "predict" not in learner.cells[2].source


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        (STEP_HEADER, "", "a heading needs its own cell"),
        ("What does it", "### More\n\nWhat does it", "a heading needs its own cell"),
        ("### Для начала", "**Для начала**", "a step with a ### heading"),
        ('"starts": "step"', '"start": "step"', "takes these keys"),
        ('["ru"]}', '["ru"], "faultlab": {"starts": "step"}}', "header of the English cell"),
        ("# Step 1:", "# Part 1:", "mark the steps \\[\\]"),
        ("Шаг 1:", "Шаг 2:", "mark the steps \\[2\\]"),
        (CHOICES, "One\nTwo", "follow one choice with"),
        (CHOICES, "Two => ^2", "several choices or a number"),
        ("Один\n", "", "translate the prediction's 2 choices"),
        ("<!-- predict\nOne", "<!-- predict One", "on its own line"),
        ("```{code-cell} ipython3\nprint(1 + 1)\n```", "", "right before an ungraded code cell"),
    ],
)
def test_a_contradiction_fails_the_build_with_its_line(tmp_path, old, new, message):
    assert old in SOURCE
    with pytest.raises(build.BuildError, match=rf"3\.9-toy\.md:\d+: .*{message}"):
        source = read(tmp_path, SOURCE.replace(old, new))
        for language in build.LANGUAGES:
            notebooks.with_summary(source, language)


def test_an_instructors_assignment_with_an_undeclared_heading_is_left_to_the_fallback(tmp_path):
    assert all(structures(notebooks.with_summary(read(tmp_path, SOURCE, "mine"), "ru")))
    notebook = notebooks.with_summary(read(tmp_path, SOURCE.replace(STEP_HEADER, ""), "mine"), "ru")
    assert not any(structures(notebook))


def test_a_notebook_edited_by_hand_keeps_its_structure_until_it_gets_new_cells(tmp_path):
    notebook = notebooks.with_summary(read(tmp_path, SOURCE), "en")
    notebook.cells[1].source = "## Another title"
    assert structures(notebooks.with_current_summary(notebook, "3.9-toy"))[:-1] == structures(notebook)[:-1]
    notebook.cells.insert(3, new_markdown_cell("### Step 2. More (5 min)"))
    assert not any(structures(notebooks.with_current_summary(notebook, "3.9-toy")))


def test_a_section_is_its_own_task_whatever_its_heading_says(tmp_path):
    another_section = """
+++ {"faultlab": {"starts": "section"}}

## Once more

```{code-cell} ipython3
:nbgrader: {"grade_id": "answer-again", "grade": true, "points": 1}

check("answer.again", answer)
```
"""
    source = read(tmp_path, SOURCE + another_section)
    _instructor, learner = notebooks.assignment(source, notebooks.generate_config())["en"]
    assert list(tasks_in(learner.cells)) == ["Any title", "Once more"]
