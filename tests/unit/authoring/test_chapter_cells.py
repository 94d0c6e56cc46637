"""What each of a chapter's cells needs, and which of them touch a real server."""

import json

import pytest

from faultlab.authoring.chapter_cells import code_cells, defined_and_used
from faultlab.workspace import material

SETUP = 'import faultlab\n\nfaultlab.use_language("en")'


def describe(*sources):
    """Each cell's ID is its position. A source that starts with "#" is text."""
    return code_cells(
        {"id": index, "cell_type": "markdown" if source.startswith("#") else "code", "source": source, "metadata": {}}
        for index, source in enumerate(sources)
    )


@pytest.mark.parametrize(
    ("source", "defined", "used"),
    [
        ("total = total + 1", {"total"}, {"total"}),
        ("total += step", {"total"}, {"total", "step"}),
        ("result = run()\nresult.trace", {"result"}, {"run"}),
        ("def double(x):\n    y = x * factor\n    return y", {"double"}, {"factor"}),
        ("squares = [n * n for n in numbers]", {"squares"}, {"numbers"}),
        ("with chart() as ax:\n    ax.plot(data)", {"ax"}, {"chart", "data"}),
        ("settings[key] = 1", set(), {"settings", "key"}),
        ("import os.path as paths, json.tool", {"paths", "json"}, set()),
    ],
)
def test_only_global_names_connect_cells(source, defined, used):
    assert defined_and_used(source) == (defined, used)


def test_a_cell_needs_the_setup_and_the_latest_definitions_that_lead_to_it():
    cells = describe(SETUP, "a = 1", "a = 2", "b = a", "c = 3", "b")
    assert [cell.needs for cell in cells] == [[], [0], [0], [0, 2], [0], [0, 2, 3]]


def test_a_lab_is_a_chain_of_steps_that_other_cells_do_not_wait_for():
    start = "from faultlab.live import postgres_lab\ndb = postgres_lab()"
    cells = describe(start, "db.pay(1)", "x = 1", "rows = db.sql(x)", "len(rows)", "db.stop()", "postgres_lab()")
    assert [cell.lab for cell in cells] == ["starts", "uses", None, "uses", "uses", "stops", "starts"]
    assert cells[3].needs == [0, 1, 2]


def test_a_question_covers_the_cells_up_to_the_next_text():
    cells = describe("# How many?", "1", "2", "# Two.", "3")
    assert [cell.follows_question for cell in cells] == [True, True, False]


@pytest.mark.parametrize("name", material.chapters())
def test_a_lab_can_start_after_the_rest_of_its_chapter_has_run(name):
    """A reader may scroll past a lab and come back, so it mustn't share a variable with the cells below it."""
    cells = code_cells(json.loads(material.chapters()[name].read_bytes())["cells"])
    names = [defined_and_used(cell.source) for cell in cells]
    imports = {
        word
        for cell in cells
        for line in cell.source.splitlines()
        if "import " in line
        for word in line.replace(",", " ").split()
    }
    for index, cell in enumerate(cells):
        if not cell.lab:
            continue
        defined, used = names[index]
        for later, (defined_later, used_later) in zip(cells[index + 1 :], names[index + 1 :], strict=True):
            if not later.lab:
                assert not (used & defined_later | defined & used_later) - imports, (cell.source, later.source)
