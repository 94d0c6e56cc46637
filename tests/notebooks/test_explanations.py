"""The text under a panel doesn't give away its prediction."""

import re
from itertools import pairwise

import pytest

from faultlab.authoring import build
from faultlab.authoring.explanations import FOLDED, START, fold, unfold
from tests.notebooks.cells import _cells

CHAPTERS = sorted(path.stem for path in (build.ROOT / build.CHAPTERS).glob("*.md"))
PANEL = re.compile(r"^\w+_panel\(.*", re.MULTILINE)
# Running the chapters would take a minute, so any other panel is assumed to ask for a prediction.
UNMASKED = re.compile(r"^trace_panel(?!.*start=0)|^world_panel(?!.*predict)|reveal=True")


@pytest.mark.parametrize("chapter", CHAPTERS)
@pytest.mark.parametrize("language", build.LANGUAGES)
def test_every_masked_panel_is_followed_by_a_folded_explanation(chapter, language):
    unexplained = []
    for cell, below in pairwise(_cells(chapter, language)):
        call = cell.cell_type == "code" and PANEL.search(cell.source)
        if call and not UNMASKED.search(call[0]) and not below.source.startswith(START):
            unexplained.append(call[0].partition("(")[0])
    assert unexplained == []


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_markers_are_paired_in_both_languages_and_hide_no_heading(chapter):
    for english, russian in zip(_cells(chapter, "en"), _cells(chapter, "ru"), strict=True):
        assert english.source.count(START) == russian.source.count(START)
        both = english.source + russian.source
        assert not re.search(r"<!--\W*explanation", both)
        assert not re.search(r"^#+ ", "\n".join(FOLDED.findall(both)), re.MULTILINE)


def test_only_marked_passages_are_folded():
    marked = "<!-- explanation -->\n{}\n<!-- /explanation -->"
    folded = fold("\n\n".join([marked.format("One."), "Two.", marked.format("Three.")]), "ru")
    assert FOLDED.findall(folded) == ["One.", "Three."]
    assert "<summary>Объяснение</summary>" in folded
    assert unfold(folded) == "One.\n\nTwo.\n\nThree."
