"""Figure cells follow the rules that let the site show them without matplotlib."""

import ast
import builtins
import re
from itertools import pairwise

import pytest

from faultlab.authoring import build
from faultlab.authoring.markdown import language_of
from web.chapters import defined_and_used, is_figure, read

SOURCES = sorted((build.ROOT / build.CHAPTERS).glob("*.md"))
CHAPTERS = [path.stem for path in SOURCES if path.stem.startswith(("3.", "capstone"))]


def without_strings(source):
    tree = ast.parse(source)
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            node.value = ""
        elif isinstance(node, ast.JoinedStr):
            node.values = [part for part in node.values if isinstance(part, ast.FormattedValue)]
    return ast.dump(tree)


@pytest.mark.parametrize("name", CHAPTERS)
def test_every_chapter_has_a_figure_with_code_the_learner_can_see(name):
    assert any(cell.figure and not cell.hidden for cell in read(name, "en").cells)


@pytest.mark.parametrize("path", SOURCES, ids=lambda path: path.stem)
def test_the_two_languages_run_the_same_code_apart_from_strings(path):
    for cell, twin in pairwise(build.read_source(path).notebook.cells):
        if cell.cell_type == "code" and language_of(cell) == "en":
            assert without_strings(cell.source) == without_strings(twin.source), cell.source


@pytest.mark.parametrize("name", [path.stem for path in SOURCES])
def test_a_chapter_runs_with_its_figure_cells_skipped(name):
    only_in_figures, defined = set(), set(vars(builtins))
    for cell in read(name, "en").cells:
        if cell.kind != "code":
            continue
        made, used = defined_and_used(cell.source)
        if "nx." in cell.source:
            assert "import networkx as nx" in cell.source, "a browser downloads networkx when a cell imports it"
        if is_figure(cell.source):
            only_in_figures |= made - defined
            continue
        parameters = {node.arg for node in ast.walk(ast.parse(cell.source)) if isinstance(node, ast.arg)}
        assert not (used - made - parameters) & only_in_figures, cell.source
        assert not re.search(r"matplotlib|numpy|faultlab\.plots", cell.source), cell.source
        defined |= made
        only_in_figures -= made
