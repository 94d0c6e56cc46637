"""Every exercise is made of short steps, in the format that the JupyterLab extension reads."""

import io
import re
import tokenize

import nbformat
import pytest

from faultlab.authoring.build import ROOT
from faultlab.checks.designs import MODULES, design_of

RELEASED = sorted(ROOT.glob("exercises/*/*/*.ipynb"))
INNERMOST_DETAILS = re.compile(r"<details>(?:(?!<details>).)*?</details>", re.DOTALL)
STEP = re.compile(r"### (?:Step|Шаг) (\d+)\. ")
# The capstone's learners have finished the course, so a step there can cover a whole incident, with its written answer.
LONGER_STEPS_MIN = {"capstone-banking": 30}
every_exercise = pytest.mark.parametrize("path", RELEASED, ids=lambda path: f"{path.parts[-3]}-{path.stem}")


def cells_of(path):
    return nbformat.read(path, 4).cells


def parts_of(cells, heading):
    parts = [[]]
    for cell in cells:
        if cell.cell_type == "markdown" and cell.source.startswith(heading):
            parts.append([])
        parts[-1].append(cell)
    return parts


def visible_words(cells):
    text = "\n".join(cell.source for cell in cells if cell.cell_type == "markdown")
    while INNERMOST_DETAILS.search(text):
        text = INNERMOST_DETAILS.sub("", text)
    return len(re.findall(r"\S*\w\S*", re.sub(r"</?span[^>]*>", "", text)))


def pages_of(path):
    """Each step's heading and cells, with its task's introduction. A section without steps is one page."""
    for section in parts_of(cells_of(path), ("## ", "### Optional", "### Дополнительно")):
        introduction, *steps = parts_of(section, "### ")
        for step in steps or [[]]:
            yield (step or introduction)[0].source.splitlines()[0], introduction + step


@every_exercise
def test_a_step_has_at_most_500_visible_words(path):
    assert [(title, visible_words(cells)) for title, cells in pages_of(path) if visible_words(cells) > 500] == []


@every_exercise
def test_required_work_comes_in_steps_of_at_most_20_minutes(path):
    for title, cells in pages_of(path):
        is_graded = any("nbgrader" in cell.metadata for cell in cells)
        if STEP.match(title) or (is_graded and not re.search("Optional|Дополнительно", title)):
            minutes = re.search(r"(\d+)\s(?:min|мин)[^()]*\)$", title)
            assert minutes and int(minutes[1]) <= LONGER_STEPS_MIN.get(path.stem, 20), title


@every_exercise
def test_headings_start_their_cells_and_steps_count_from_one(path):
    for section in parts_of(cells_of(path), "## "):
        texts = [cell.source for cell in section if cell.cell_type == "markdown"]
        assert [text for text in texts if re.search(r"\n###? ", text)] == []
        numbers = [int(found[1]) for found in map(STEP.match, texts) if found]
        assert numbers == list(range(1, len(numbers) + 1))


@every_exercise
def test_a_step_opens_one_scenario(path):
    """The guided view has room for one workbench, and takes the step's goal from it."""
    for title, cells in pages_of(path):
        assert sum(cell.source.startswith("design_panel(") for cell in cells) <= 1, title


@every_exercise
def test_a_plans_scenarios_are_introduced_in_order(path):
    calls = re.findall(r'^design_panel\("(\w+)", "(.+)"\)', "\n".join(cell.source for cell in cells_of(path)), re.M)
    for variable in MODULES.keys() & dict(calls):
        opened = dict.fromkeys(scenario for name, scenario in calls if name == variable)
        assert list(opened) == [scenario for scenario in design_of(variable).scenarios if scenario in opened]


@pytest.mark.parametrize("path", [path for path in RELEASED if path.parts[-3] == "ru"], ids=lambda path: path.stem)
def test_russian_code_has_no_english_comments(path):
    for cell in cells_of(path)[:-1]:
        tokens = tokenize.generate_tokens(io.StringIO(cell.source).readline) if cell.cell_type == "code" else []
        for comment in (token.string for token in tokens if token.type == tokenize.COMMENT):
            assert re.search("[а-я]", comment) or not re.search(r"[a-z]+ [a-z]+ [a-z]+", comment), comment
