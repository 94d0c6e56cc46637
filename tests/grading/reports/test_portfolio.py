"""`faultlab report`: a page of a learner's work, whatever state that is in."""

from __future__ import annotations

import html
import re

import pytest
from click.testing import CliRunner

from autograder.cli import main
from autograder.judge.runner import Limits, Private
from autograder.reports import cell_html, portfolio, portfolio_page
from autograder.submissions.sanitize import harmless
from faultlab.i18n import speaking
from faultlab.widgets import regions_panel
from tests.recordings import recordings_in

pytestmark = [pytest.mark.sandbox, pytest.mark.slow]

# The panel is made of the learner's object: how long addresses are kept is what their counter counts to.
EXHIBIT = portfolio.Exhibit(
    "regions",
    "[record(widgets.regions_panel(ttl_min=own('Counter')(7).limit), sheds=False)]",
    title="A counter",
    about="It counts.",
)
HOSTILE = "<script>document.title = 'taken'</script>"


@pytest.fixture
def tiny(learners_course):
    return learners_course


@pytest.fixture
def work(tiny, monkeypatch):
    """Write a notebook into the learner's folder; its path."""
    monkeypatch.setitem(portfolio.EXHIBITS, "counter", EXHIBIT)
    monkeypatch.setenv("FAULTLAB_CHROMIUM", "/nowhere")
    monkeypatch.chdir(tiny.root)
    Private.load(tiny.root / "private")
    path = tiny.root / "work" / "counter" / "counter.ipynb"

    def write(notebook) -> str:
        tiny.write(path, notebook)
        return str(path)

    return write


def made(tiny, path: str, **options) -> str:
    """The page; the last line says that no browser could print it."""
    *_kept, written, no_pdf = portfolio.write_report(tiny.course(), path, **options)
    assert written == "work/reports/counter.html" and no_pdf.startswith("Couldn't create the PDF")
    return (tiny.root / written).read_text(encoding="utf-8")


def test_the_page_has_their_code_their_words_their_panel_and_the_checks(tiny, work):
    path = work(tiny.filled(why=f"**Memory** ends. {HOSTILE} ![far](https://example.org/x.png)", more=["mine = 1"]))
    text = made(tiny, path, name=f"Ada {HOSTILE}")
    (told,) = recordings_in(text)
    assert told["runs"][0]["view"] == regions_panel(ttl_min=7, sheds=False).view | {"answers": {}, "rest_s": None}
    assert all(run["params"]["sheds"] is False for run in told["runs"])
    assert "<strong>Memory</strong> ends." in text and "A counter with a limit." not in text
    assert re.search(r'class="n">mine<', text) and "Passed 2 of 2 automated checks." in text
    assert HOSTILE not in text and "<img" not in text


def test_what_fails_is_told_on_the_page_and_stops_nothing(tiny, work):
    path = work(tiny.filled(code="class Counter:\n    limit = 1 / 0", more=["while True: pass", "mine = 1"]))
    text = made(tiny, path, limits=Limits(cell_s=1))
    assert "This code didn&#39;t finish: ZeroDivisionError: division by zero" in text
    assert "This code didn&#39;t finish: it timed out" in text
    assert "Couldn&#39;t run the simulation: TypeError" in text and "Passed 0 of 2 automated checks." in text


def test_only_a_page_that_somebody_has_changed_is_kept(tiny):
    course, path = tiny.course(), tiny.root / "work" / "reports" / "page.html"
    for data in (b"one", b"two"):
        assert len(list(portfolio.put(course, path, data))) == 1
    path.write_text("mine")
    assert len(list(portfolio.put(course, path, b"three"))) == 2 and path.read_text() == "three"
    assert [kept.read_text() for kept in (tiny.root / "work" / "kept").glob("page-*.html")] == ["mine"]


@pytest.mark.parametrize(
    ("content", "arguments", "says"),
    [
        (b"{", ["work/counter"], "work/counter/counter.ipynb: The notebook is corrupted"),
        (b"{}", ["work/nothing"], "No notebook found at work/nothing."),
        (
            b"{}",
            [],
            "work/capstone-banking/capstone-banking.ipynb doesn't exist. Run `faultlab fetch capstone-banking`",
        ),
    ],
)
def test_without_a_notebook_there_is_one_line(work, content, arguments, says):
    work(content)
    result = CliRunner().invoke(main, ["--language", "en", "report", *arguments])
    assert result.exit_code == 1 and says in result.output and len(result.output.splitlines()) == 1


def test_a_listing_keeps_the_code_and_marks_the_learners_lines():
    code = 'class A:\n    text = """<b>\n\n  x"""\n    def given(self):\n        return 1 < 2'
    block = cell_html.listing(code, {"class A:", "def given(self):"})
    assert html.unescape(re.sub("<[^>]*>", "", block)) == code + "\n"
    lines = re.findall(r'class="line( own)?" style="--indent:(\d+)"', block)
    assert lines == [("", "0"), (" own", "4"), (" own", "0"), (" own", "2"), ("", "4"), (" own", "8")]


@pytest.mark.parametrize(
    ("title", "shown"),
    [
        ("Rules 1 and 3: Every field is kept", "Every field is kept"),
        ("Правила 1–3: каждое поле сохранено", "Каждое поле сохранено"),
        ("Rule 2: `call` raises", "`call` raises"),
        ("All rules: WAL replay works", "WAL replay works"),
        ("Task 4. Reconciliation", "Reconciliation"),
        ("Exercise 3.2: Resilience patterns", "Resilience patterns"),
        ("Task queues: 3 kinds", "Task queues: 3 kinds"),
    ],
)
def test_titles_lose_the_assignments_numbering(title, shown):
    assert portfolio_page.unnumbered(title) == shown


def test_a_written_answer_shows_neither_the_placeholder_nor_hidden_comments():
    with speaking("en"):
        text = cell_html.render_markdown({"source": harmless("<!-- ask Bob -->\n\nYOUR ANSWER HERE\n\n<b>bold</b>")})
    assert "Bob" not in text and "YOUR" not in text and "Not written yet." in text and "&lt;b&gt;bold" in text
