"""Style sheets share one palette, and no rule makes a small change to a page restyle all of it."""

import re
from pathlib import Path

import pytest

from faultlab.widgets.kit import theme
from faultlab.widgets.kit.styles import DESIGN

ROOT = Path(__file__).resolve().parents[3]
COLOR = re.compile(r"#[0-9a-f]{6}\b")


def matches_any_element_after_has(selector):
    """With one such rule, Chromium restyles everything inside the element of *any* `:has()` rule after each change."""
    while re.search(r"\([^()]*\)", selector):
        selector = re.sub(r"\([^()]*\)", "", selector)
    for alternative in selector.split(","):
        *ancestors, subject = re.split(r"[\s>+~]+", alternative.strip())
        is_named = re.search(r"^\w|[.#\[]|:is|:where", subject)
        if not is_named and any(":has" in ancestor for ancestor in ancestors):
            return True
    return False


@pytest.mark.parametrize(
    ("selector", "is_slow"),
    [
        ("table:has(thead) tr > *", True),
        ("p, table:has(th:nth-child(6)) :not(.first)", True),
        ("table:has(thead) :where(th, td):first-child", False),
        ("table:has(> *), tr > *", False),
    ],
)
def test_a_slow_selector_is_recognized(selector, is_slow):
    assert matches_any_element_after_has(selector) == is_slow


def test_a_selector_that_continues_after_has_ends_in_a_tag_class_or_attribute():
    selectors = []
    for folder in ("autograder", "course/faultlab", "web/page"):
        for path in (ROOT / folder).rglob("*.css"):
            text = re.sub(r"/\*.*?\*/", "", path.read_text("utf-8"), flags=re.DOTALL)
            selectors += re.findall(r"([^{};]+)\{", text)
    assert selectors
    assert [selector for selector in selectors if matches_any_element_after_has(selector)] == []


def test_no_style_sheet_copies_a_color_of_the_palette():
    palette = set(COLOR.findall(f"{DESIGN.read_text('utf-8')} {theme.OKABE_ITO}".lower()))
    sheets = [path for folder in ("course/faultlab", "web") for path in (ROOT / folder).rglob("*.css")]
    sheets = [path for path in sheets if path.name != DESIGN.name and "node_modules" not in path.parts]
    assert palette and sheets
    copies = {path: palette.intersection(COLOR.findall(path.read_text("utf-8").lower())) for path in sheets}
    assert {path: colors for path, colors in copies.items() if colors} == {}


@pytest.mark.parametrize(
    ("name", "role"), [("success", "ok"), ("failure", "failed"), ("waiting", "orange"), ("accent", "accent")]
)
def test_the_panels_compute_the_same_text_colors_in_both_themes(name, role):
    designed = re.findall(rf"--faultlab-{name}: (#\w+)", DESIGN.read_text("utf-8"))
    assert len(designed) == 2
    assert re.findall(rf"--fl-{role}-text: (#\w+)", theme.css_variables().lower()) == designed
