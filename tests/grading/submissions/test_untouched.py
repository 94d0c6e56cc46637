"""A cell that's still as the course wrote it is recognized without its release."""

import json

import pytest

from autograder.submissions import sanitize
from autograder.workflow.course import trusted_in
from faultlab.authoring.build import ROOT
from faultlab.workspace import untouched
from tests.grading.conftest import RIGHT, assignment

RELEASED = sorted([*ROOT.glob("exercises/*/*/*.ipynb"), *ROOT.glob("tests/compatibility/*/*/exercises/*/*/*.ipynb")])


def test_every_released_starter_is_recognized_until_it_is_edited():
    for path in RELEASED:
        for cell in json.loads(path.read_bytes())["cells"]:
            if cell["metadata"].get("nbgrader", {}).get("solution"):
                assert untouched.is_untouched(cell), (path, cell["id"])
                assert not untouched.is_untouched(cell | {"source": [*cell["source"], "x"]})


@pytest.mark.parametrize("points", [None, "many", [], pytest.param(10**400, id="huge")])
def test_corrupted_metadata_counts_as_an_edit(points):
    assert not untouched.is_starter("code", "", {"checksum": "", "grade": True, "grade_id": "a", "points": points})


def test_an_edited_copy_below_the_tests_beats_a_translated_starter():
    russian = assignment("ru")
    russian.cells[2].source += "  # перевод"
    submitted = russian | {"cells": [*russian.cells, russian.cells[2] | {"source": RIGHT}]}
    examined = sanitize.examine(json.dumps(submitted).encode(), trusted_in(assignment()), [russian])
    assert RIGHT in [c["source"] for c in examined.notebook["cells"] if "nbgrader" in c["metadata"]]
