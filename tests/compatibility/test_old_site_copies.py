"""The site used to cut a section from an exercise's first cell. What it left isn't the learner's text."""

import json
from pathlib import Path

import nbformat
import pytest

from autograder.submissions import sanitize
from autograder.workflow.course import trusted_in
from tests.compatibility.releases import REPOSITORY, read_json


@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize("addition", ["", "\n\nMy answer."])
def test_an_old_opening_counts_as_edited_only_if_the_learner_edited_it(language, addition):
    released = nbformat.read(REPOSITORY / "exercises" / language / "3.2-resilience/3.2-resilience.ipynb", 4)
    opening = read_json(Path(__file__).with_name("old_site_openings.json"))[language]
    old = {**released, "cells": [opening | {"source": opening["source"] + addition}, *released.cells[1:]]}
    findings = " ".join(sanitize.examine(json.dumps(old).encode(), trusted_in(released), [released]).findings)
    assert ("were edited" in findings) == ("may contain your answer" in findings) == bool(addition)
