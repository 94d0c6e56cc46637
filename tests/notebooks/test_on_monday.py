"""Each chapter's closing advice links to a tool that readers can use on their own system."""

import re

import pytest

from faultlab.authoring import build
from tests.notebooks.cells import required
from tests.notebooks.test_hours import CHAPTERS

HEADINGS = {"en": "On Monday", "ru": "Что сделать в понедельник"}
TOOL_LINK = re.compile(r"\]\((\.\./\.\./docs/|on-call\.ipynb)")


@pytest.mark.parametrize("chapter", CHAPTERS)
@pytest.mark.parametrize("language", build.LANGUAGES)
def test_on_monday_links_to_one_of_the_courses_tools(chapter, language):
    text = "\n".join(cell.source for cell in required(chapter, language) if cell.cell_type == "markdown")
    (section,) = [part for part in re.split(r"^## ", text, flags=re.MULTILINE) if part.startswith(HEADINGS[language])]
    assert TOOL_LINK.search(section)
