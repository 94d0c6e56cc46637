"""A chapter as a page of the site: panels play at once, and then Python answers, in the reader's own browser."""

from __future__ import annotations

import re

import pytest

from tests.journeys import ChapterPage, expect
from tests.site import read_to_the_end
from tests.waiting import until

CHAPTER = "3.2-resilience"
IDLE = "(cell) => document.querySelector(`[data-cell=\"${cell}\"]`).getAttribute('aria-busy') === 'false'"
PATIENCE_MS = 60_000
# Ends the chapter after the cells that these tests use. Otherwise, Python would run all the others in the background
# after each of its starts. `test_journeys.py` has the whole chapter.
SHORTEN = """document.addEventListener("readystatechange", () => {
  for (const cell of document.querySelectorAll("[data-cell]")) if (cell.dataset.cell > 9) cell.remove();
}, { once: true })"""


@pytest.fixture
def reader(browser, site):
    """Open a page of the site in a browser of its own; no script may have failed when it is closed."""
    contexts, complaints = [], []

    def open_(address: str, **options):
        context = browser.new_context(**{"viewport": {"width": 1100, "height": 900}} | options)
        context.set_default_timeout(PATIENCE_MS)
        contexts.append(context)
        page = context.new_page()
        page.add_init_script(SHORTEN)
        page.on("pageerror", lambda error: complaints.append(str(error)))
        page.goto(f"{site}/{address}")
        return page

    yield open_
    for context in contexts:
        context.close()
    assert complaints == []


def code(page, cell: int):
    return page.locator(f'[data-cell="{cell}"]')


def run(page, cell: int, source: str) -> str:
    """What a cell shows once it has run with this source."""
    code(page, cell).locator(".source pre").fill(source)
    code(page, cell).locator(".source pre").press("Shift+Enter")
    until(page, IDLE, arg=cell)
    return code(page, cell).locator(".shown").inner_text()


def test_python_answers_what_was_not_recorded_and_what_was_done_to_the_panel_stays(reader):
    page = reader(f"en/{CHAPTER}.html")
    panel = page.locator(".fl-panel").first
    # Long before Python is there: a scenario is played, and a bet is made.
    panel.locator("button.fl-option").first.click()
    assert "fl-hidden-answer" not in panel.get_attribute("class")
    panel.get_by_role("button", name="Explore").click()
    told = panel.locator(".fl-finding").inner_text()
    panel.locator('.fl-slider input[type="range"] >> visible=true').first.press("ArrowLeft")
    until(page, "() => Number(document.querySelector('.fl-panel').dataset.seq) > 0")
    numbers = panel.locator(".fl-finding").inner_text()
    assert numbers != told and re.search(r"\d", numbers)
    assert "fl-hidden-answer" not in panel.get_attribute("class") and not panel.locator(".fl-status").inner_text()

    assert run(page, 5, "for i in range(2):\n    print(calls := 10 * i)") == "0\n10"
    # Names of the cells above are there, and a panel can be made.
    run(page, 7, "stack_panel(part='retries')")
    code(page, 7).locator("button.fl-option").first.click()
    code(page, 7).get_by_role("button", name="Result").click()
    assert re.search(r"\d", code(page, 7).locator(".fl-caption").inner_text())
    failed = run(page, 7, "half = 1\nhalf / 0")
    assert failed == "ZeroDivisionError: division by zero (line 2: half / 0)"

    page.reload()
    assert code(page, 5).locator(".source pre").inner_text().startswith("for i in range(2)")
    until(page, "() => document.querySelector('[data-cell=\"5\"] .shown').innerText.trim() === '0\\n10'")
    assert "before your edit" not in code(page, 5).inner_text()
    # This one failed, so it isn't run again, and the page still has the original code's output.
    assert "before your edit" in code(page, 7).inner_text()
    code(page, 5).locator(".back").click()
    assert "calls_per_s" in code(page, 5).inner_text() and "2000" in code(page, 5).locator(".shown").text_content()


def test_outputs_that_depend_on_an_edit_are_marked_until_they_are_updated(reader):
    page = reader(f"en/{CHAPTER}.html")
    first, middle, last = (code(page, cell) for cell in (5, 7, 9))
    run(page, 5, "base = 1\nbase")
    run(page, 7, "double = 2 * base\ndouble")
    assert run(page, 9, "double + 1") == "3"
    expect(page.locator(".stale")).to_have_count(0)

    assert run(page, 5, "base = 10\nbase") == "10"
    for cell in (middle, last):
        expect(cell.locator(".stale")).to_contain_text("out of date")
    last.get_by_role("button", name="Update the output").click()
    expect(last.locator(".shown")).to_have_text("21")
    expect(last.locator(".stale")).to_have_count(0)

    # An edit that hasn't run yet runs first.
    first.get_by_role("textbox").fill("base = 100\nbase")
    last.get_by_role("button", name="Update the output").click()
    expect(last.locator(".shown")).to_have_text("201")
    first.get_by_role("button", name="Revert changes").click()
    expect(last.locator(".stale")).to_be_visible()


def test_a_reader_fixes_the_tours_bug_and_continues_with_the_recommended_chapter(reader, site):
    page = reader("en/start-here.html", viewport={"width": 360, "height": 740})
    card, source = page.locator(".fl-tour"), page.locator(".source pre[contenteditable] >> visible=true")
    assert "$20 charged again" in card.inner_text()
    page.get_by_text("Solution", exact=True).click()
    solution = page.locator(".text details pre").inner_text()
    source.fill(source.inner_text().replace("check_payments(pay", f"{solution}\ncheck_payments(pay"))
    source.press("Shift+Enter")
    card.get_by_text("You fixed it!").wait_for()
    assert "charged again" not in card.inner_text() and not page.locator(".shown .error").count()

    for read, following in (("start-here", CHAPTER), (CHAPTER, "3.1-cap")):
        read_to_the_end(page, read)
        page.goto(f"{site}/en/index.html")
        page.get_by_role("link", name="Continue").click()
        page.wait_for_url(f"**/{following}.html")


def test_pasted_code_gets_its_own_colors_and_revert_is_clear_of_the_cell(reader):
    page = reader(f"en/{CHAPTER}.html", viewport={"width": 360, "height": 740})
    cell = page.locator(".code:has(> .source pre > .kn:nth-child(2)):visible").first
    cell = code(page, int(cell.get_attribute("data-cell")))
    source = cell.locator(".source pre")
    source.click()
    page.keyboard.press("ControlOrMeta+a")
    page.keyboard.insert_text('x = "if" if y else 2  # or 3')
    colors = source.evaluate("(pre) => [pre, ...pre.querySelectorAll('*')].map((one) => getComputedStyle(one).color)")
    assert len(set(colors)) == 1
    highlighted = "Object.fromEntries([...CSS.highlights].map(([name, ranges]) => [name, [...ranges].join(' ')]))"
    assert page.evaluate(highlighted) == {"string": '"if"', "keyword": "if else", "number": "2", "comment": "# or 3"}

    box, revert = cell.locator(".source").bounding_box(), cell.get_by_role("button", name="Revert changes")
    assert revert.bounding_box()["y"] >= box["y"] + box["height"]
    revert.click()
    assert source.locator(".kn").first.evaluate("(keyword) => getComputedStyle(keyword).color") != colors[0]


def test_the_tab_key_walks_past_code_in_which_nobody_writes(reader):
    page = reader("en/start-here.html", viewport={"width": 360, "height": 740})
    source = page.locator(".source pre[contenteditable] >> visible=true").first
    before = source.inner_text()
    source.focus()
    source.press("Tab")
    assert page.evaluate("document.activeElement.className") == "run" and source.inner_text() == before
    source.click()
    source.press("Tab")
    assert source.inner_text() != before


def test_run_and_stop_answer_in_russian_whatever_python_is_doing(window, site, request):
    # Not `reader`, because a crash of Python is also an uncaught error in the page.
    page = window.new_page()
    request.addfinalizer(page.close)
    errors = []
    page.on("pageerror", lambda error: errors.append(str(error)))
    page.set_default_timeout(PATIENCE_MS)
    page.add_init_script(SHORTEN)
    page.goto(f"{site}/ru/{CHAPTER}.html")
    chapter = ChapterPage(page)
    chapter.read_until_idle()
    first, second = chapter.cell("calls_per_s"), chapter.cell("Latency(median_s")

    chapter.start(first, "while True: pass")
    page.locator('.python[data-state="working"]').wait_for()
    first.get_by_role("button", name="Остановить").click()
    assert chapter.result(first) == "Остановлено."
    assert chapter.run(second, "1 / 0").endswith("(строка 1: 1 / 0)")
    assert chapter.run(second, "6 * 7") == "42"

    # After a restart, the cell runs in the background, and the reader runs a new version of it meanwhile.
    chapter.run(second, "import time; time.sleep(3)")
    chapter.start(first, "while True: pass")
    first.get_by_role("button", name="Остановить").click()
    assert chapter.run(first, "'again'") == "'again'"
    assert chapter.run(second, "'new'") == "'new'"

    assert "Замените input() значением" in chapter.run(first, "name = input('Name: ')")
    assert errors == []
    assert chapter.run(first, "import os; os.abort()") == "На этом коде Python упал и был перезапущен."
    assert chapter.run(second, "faultlab.language()") == "'ru'"


def test_a_site_without_python_says_so_and_offers_no_run_buttons(reader):
    page = reader("en/start-here.html", viewport={"width": 360, "height": 740})
    page.context.route("**/python-*/**", lambda route: route.fulfill(status=404))
    page.set_viewport_size({"width": 1100, "height": 900})
    page.reload()
    page.get_by_text("This site was built without Python").wait_for()
    assert page.locator(".run").count() and not page.locator(".run >> visible=true").count()


def test_a_page_whose_deployment_is_gone_does_not_say_that_the_site_lacks_python(reader):
    page = reader("en/start-here.html", viewport={"width": 360, "height": 740})
    page.context.route("**/python-*/**", lambda route: route.fulfill(status=404))
    page.context.route(
        "**/worker.js", lambda route: route.fulfill(status=404) if route.request.method == "HEAD" else route.continue_()
    )
    page.locator(".start").first.click()
    page.locator('.python[data-state="failed"]').wait_for()


def test_a_telephone_loads_python_only_when_asked(reader):
    page = reader(f"en/{CHAPTER}.html", viewport={"width": 360, "height": 740})
    panel = page.locator(".fl-panel").first
    panel.locator("button.fl-option").first.click()
    page.locator(".start", has_text="MB").first.wait_for()
    assert page.locator(".python").get_attribute("data-state") == "off" and not panel.locator("aside input").count()


def test_where_python_cannot_start_the_page_says_what_works(reader, browser, site):
    page = reader("en/start-here.html", viewport={"width": 360, "height": 740})
    page.route("**/pyodide.asm.wasm", lambda route: route.abort())
    page.locator(".start").first.click()
    page.locator('.python[data-state="failed"]', has_text="You can still read the chapter").wait_for()
    page.locator("button.fl-option").first.click()
    assert page.locator(".fl-finding").first.inner_text()
