"""An answer is shown inside JupyterLab's own page, so it must not run or load anything."""

import pytest
from bs4 import BeautifulSoup
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from autograder.nbgrader_ext import markdown_html
from autograder.submissions.sanitize import harmless

PIECES = [
    *("<script>x</script>", "<img src=x onerror=x>", "<style>", "<div>", "&lt;b&gt;", "&#60;", "<", ">", '"', "'"),
    *("![", "[", "](", ")", "javascript:x", "https://example.invalid/a", "//example.invalid", "/api/x", "attachment:a"),
    *("```", "mermaid", "python", "`", "$", "$$", "\\begin{a}", "\\end{a}", "\n", "\n\n", " ", "# ", "|", "-"),
]
ALLOWED = {"href", "target", "rel", "src", "alt", "title", "class", "style", "type", "disabled", "checked", "start"}
ALLOWED |= {"id", "tabindex", "role", "aria-label"}


def page(source):
    return BeautifulSoup(markdown_html.render(source, {"a": {"image/png": "AAAA"}}), "html.parser")


@settings(deadline=None, suppress_health_check=[HealthCheck.too_slow])
@given(st.lists(st.sampled_from(PIECES), max_size=14).map("".join))
def test_no_markdown_runs_or_loads_anything(source):
    for tag in page(source).find_all():
        assert tag.name not in ("script", "style") and set(tag.attrs) <= ALLOWED
        assert tag.get("src", "data:image/png").startswith("data:image/png")
        assert tag.get("href", "https://").startswith("https://")


def test_tables_images_and_formulas_are_shown():
    shown = page(harmless("| a & b |\n|-|\n| 1 |\n\n![x](attachment:a) $a<b$ and `List<int>`"))
    assert (shown.th.text, shown.img["src"]) == ("a & b", "data:image/png;base64,AAAA")
    assert (shown.select_one(".fg-math").text, shown.code.text) == ("$a<b$", "List<int>")


@pytest.mark.parametrize("text", ["It costs $5 a month, or $9 with WAL.", "$5-$9"])
def test_prices_are_not_formulas(text):
    assert str(page(text)).strip() == f"<p>{text}</p>"


@pytest.mark.parametrize("tex", [r"\href{x}{y}", r"\style{cursor:url(x)}{y}", r"\require{html}", r"\def\sum{0}"])
def test_tex_with_side_effects_is_shown_as_code(tex):
    shown = page(f"${tex}$")
    assert not shown.select(".fg-math") and shown.code.text == f"${tex}$"


def test_a_quoted_rubric_is_still_a_table():
    quoted = page("> Explain.\n> \n> | What | Points |\n> |---|---|\n> | Why | 3 |")
    assert [cell.text for cell in quoted.select("blockquote td")] == ["Why", "3"]


def test_a_grader_sees_a_learners_comment_but_not_the_instructors():
    source = "Why <!-- because -->"
    assert "because" in page(harmless(source)).text and "because" not in page(source).text


def test_a_query_string_is_not_read_as_entities():
    url = "https://example.invalid/d?org=1&region=eu&timestamp=5"
    shown = page(f"[{url}]({url}) &copy;")
    assert (shown.a["href"], shown.text.strip()) == (url, f"{url} ©")
