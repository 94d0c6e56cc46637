"""What the learner sees while a notebook is being saved. test_typing.py has the same events in random orders."""

import json
import re

import pytest

from faultlab.atomic import atomic_write
from tests.browser.typist import IS_OPEN, NAME, NOTEBOOK, PLACE_CURSOR, SOURCES, Server, sources, wait_for, with_word
from tests.journeys import LAPTOP, PATIENCE_MS, ExercisePage, expect
from tests.waiting import calmed, until

pytestmark = pytest.mark.sandbox
EXERCISE = f"work/{NAME}/{NAME}.ipynb"
DOCUMENT = "**/faultlab/documents/**"
MINE, OTHER = "breaker", "retry"
IS_SAVED = f"!{NOTEBOOK}.model.dirty"
PROMPT_S = 20  # a few seconds, on a machine that's busy with other tests


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with Server(tmp_path_factory.mktemp("saving"), EXERCISE) as started:
        yield started


@pytest.fixture(scope="module")
def lab_page(server, browser):
    with calmed(browser.new_context(viewport=LAPTOP)) as context:
        context.set_default_timeout(PATIENCE_MS)
        page = context.new_page()
        page.on("dialog", lambda prompt: prompt.accept())
        page.goto(server.address)
        until(page, IS_OPEN, arg=EXERCISE)
        yield page


@pytest.fixture
def page(lab_page):
    until(lab_page, PLACE_CURSOR, arg=MINE)
    yield lab_page
    lab_page.unroute_all()
    assert not lab_page.locator(".jp-Dialog").count()
    until(lab_page, IS_SAVED)
    for button in reversed(notices(lab_page).get_by_role("button", name="Close").all()):
        button.click()


def notices(page):
    return page.locator("#fl-notices > div")


def type_and_wait(page, server, text):
    page.keyboard.type(text)
    assert wait_for(page, lambda: text in sources(server.read())[MINE], PROMPT_S)
    until(page, IS_SAVED)


def hold_writes(page):
    """Returns a function that lets the held write through."""
    held = []
    page.route(DOCUMENT, lambda route: held.append(route) if route.request.method == "PUT" else route.continue_())

    def release(meanwhile):
        assert wait_for(page, lambda: held)
        meanwhile()
        held[0].continue_()
        page.unroute(DOCUMENT)

    return release


def test_steady_typing_is_saved_without_a_pause(page, server):
    page.keyboard.type(" # steady")
    for _keystroke in range(PROMPT_S * 10):
        page.keyboard.type(".", delay=100)
        if "steady" in sources(server.read())[MINE]:
            return
    pytest.fail("Nothing was saved.")


def test_an_unedited_tab_picks_up_edits_and_new_cells_without_moving_the_cursor(page, server):
    notebook = with_word(server.read(), OTHER, " # 😀")
    notebook["cells"].insert(1, {"id": "note", "cell_type": "markdown", "metadata": {}, "source": "My note"})
    for version in (notebook, json.loads(json.dumps(notebook).replace("\\ude00", "\\ude01"))):
        page.wait_for_timeout(1500)  # or a save that's already due would notice the change
        server.write(version)
        assert wait_for(page, lambda version=version: page.evaluate(SOURCES) == sources(version), PROMPT_S)
    type_and_wait(page, server, " # still here")
    assert server.copies() == []


def test_an_edit_to_another_cell_and_a_keystroke_during_a_save_both_survive(page, server):
    release = hold_writes(page)
    page.keyboard.type(" # first")
    release(lambda: [server.write(with_word(server.read(), OTHER, " # theirs")), page.keyboard.type(" and last")])
    until(page, IS_SAVED)
    saved = sources(server.read())
    assert saved[MINE].endswith(" # first and last") and saved[OTHER].endswith(" # theirs")
    assert server.copies() == []


def test_an_editor_that_saves_an_outdated_copy_twice_overwrites_nothing(page, server):
    in_editor = server.read()
    for number in range(2):
        type_and_wait(page, server, f" # mine {number}")
        in_editor = with_word(in_editor, OTHER, f" # stale {number}")
        server.write(in_editor)
        assert wait_for(page, lambda number=number: f"mine {number}" in sources(server.read())[MINE], PROMPT_S)
    assert sources(server.read())[OTHER].endswith(" # stale 0 # stale 1")
    assert server.copies() == []


def test_two_edits_to_one_cell_leave_a_copy_and_a_notice(page, server, photograph):
    other_tab = page.context.new_page()
    other_tab.goto(server.address)
    until(other_tab, IS_OPEN, arg=EXERCISE)
    page.bring_to_front()
    release = hold_writes(page)
    page.keyboard.insert_text(" # ours")
    release(lambda: server.write(with_word(server.read(), MINE, " # from elsewhere")))
    for tab in (page, other_tab):
        expect(notices(tab)).to_contain_text(f"The other version is in work/kept/{NAME}-")
    other_tab.close()
    type_and_wait(page, server, " and more")
    photograph(page, "saving-conflict")
    assert sources(server.read())[MINE].endswith(" # ours and more")
    assert [sources(copy)[MINE][-16:] for copy in server.copies()] == ["# from elsewhere"]

    notices(page).get_by_role("button", name="Open the copy").click()
    expect(page.locator(".cm-line", has_text="# from elsewhere")).to_be_attached()
    until(page, f"{NOTEBOOK}.content.activeCell.model.id === '{MINE}' && {NOTEBOOK}.context.path.includes('kept')")
    photograph(page, "saving-copy")
    page.evaluate(f"{NOTEBOOK}.close()")
    until(page, IS_OPEN, arg=EXERCISE)


def test_a_file_that_is_replaced_leaves_a_copy(page, server):
    type_and_wait(page, server, " # precious")
    original = (server.root / f"exercises/en/{NAME}/{NAME}.ipynb").read_bytes()
    atomic_write(server.file, original)
    expect(notices(page)).to_contain_text("Another program replaced")
    assert wait_for(page, lambda: page.evaluate(SOURCES) == sources(json.loads(original)))
    assert any("precious" in sources(copy)[MINE] for copy in server.copies())


def test_starting_over_brings_nothing_back_whatever_the_copy_began_as(page, server):
    # As after an update or a language switch, the released file isn't the one that this copy started from.
    released = (server.root / f"exercises/en/{NAME}/{NAME}.ipynb").read_bytes() + b"\n"
    (server.root / f"exercises/en/{NAME}/{NAME}.ipynb").write_bytes(released)
    type_and_wait(page, server, " # abandoned")
    atomic_write(server.file, released)
    assert wait_for(page, lambda: page.evaluate(SOURCES) == sources(json.loads(released)), PROMPT_S)
    expect(notices(page)).to_contain_text("Another program replaced")


def test_a_file_that_cannot_be_read_is_left_alone(page, server):
    notebook = server.read()
    server.file.write_text("<<<<<<< HEAD")
    page.keyboard.type(" # patient")
    expect(notices(page)).to_contain_text("this browser is keeping your edits")
    assert server.file.read_text() == "<<<<<<< HEAD"

    page.wait_for_timeout(600)  # as long as it takes to confirm Close and Shut Down Notebook
    page.evaluate(f"{NOTEBOOK}.dispose()")
    server.write(notebook)
    page.evaluate("(path) => { jupyterapp.commands.execute('docmanager:open', { path }) }", EXERCISE)
    assert wait_for(page, lambda: sources(server.read())[MINE].endswith(" # patient"), PROMPT_S)
    until(page, IS_OPEN, arg=EXERCISE)
    expect(notices(page)).to_have_count(0)


def test_the_status_bar_recovers_from_a_failed_save(page, server):
    status_bar = page.locator("#jp-main-statusbar")
    page.route(DOCUMENT, lambda route: route.fulfill(status=500, json={"message": "No space left on device"}))
    page.keyboard.type(" # full")
    page.keyboard.press("ControlOrMeta+s")
    expect(notices(page)).to_contain_text("No space left on device")
    expect(status_bar).to_contain_text("Saving failed")
    page.unroute(DOCUMENT)
    expect(status_bar).not_to_contain_text("Saving failed")
    assert sources(server.read())[MINE].endswith(" # full")


def test_closing_right_after_typing_saves_without_asking(page, server):
    page.evaluate(f"""() => {{
      {NOTEBOOK}.content.activeCell.editor.replaceSelection(" # goodbye");
      {NOTEBOOK}.close();
    }}""")
    until(page, f"{NOTEBOOK}?.context?.path !== '{EXERCISE}' || document.querySelector('.jp-Dialog')")
    assert not page.locator(".jp-Dialog").count() and sources(server.read())[MINE].endswith(" # goodbye")
    page.evaluate("(path) => { jupyterapp.commands.execute('docmanager:open', { path }) }", EXERCISE)
    until(page, IS_OPEN, arg=EXERCISE)


def test_a_dead_kernel_is_reported_without_taking_the_focus(page, server):
    ExercisePage(page).wait_until_idle()
    page.keyboard.type(" # before")
    page.evaluate(f"{NOTEBOOK}.sessionContext.session.kernel.requestExecute({{code: 'import os; os._exit(1)'}}); 0")
    expect(notices(page)).to_contain_text("Kernel Restarting")
    type_and_wait(page, server, " and after")
    notices(page).get_by_role("button", name="Details").click()
    page.locator(".jp-Dialog", has_text="appears to have died").get_by_role("button").last.click()
    expect(page.locator(".jp-Dialog")).to_have_count(0)


def test_results_stop_blaming_the_server_once_it_is_back(page):
    results = ExercisePage(page).results
    page.route(re.compile("/faultlab/(documents|learner)/|/api/status"), lambda route: route.abort())
    page.evaluate("dispatchEvent(new Event('focus'))")
    expect(results).to_contain_text("Can't reach the Jupyter server")
    expect(notices(page)).to_have_count(1)
    page.unroute_all()
    expect(results).not_to_contain_text("Can't reach the Jupyter server")


def test_typing_with_the_server_stopped_shows_one_notice_and_outlives_the_tab(page, server, photograph):
    server.close()
    for number in range(3):
        page.keyboard.type(f" # offline {number}")
        page.wait_for_timeout(1500)
    expect(notices(page)).to_have_text([re.compile("^Can't reach the Jupyter server")])
    photograph(page, "saving-offline")
    page.goto("about:blank")
    server.start()
    page.goto(server.address)
    assert wait_for(page, lambda: sources(server.read())[MINE].endswith(" # offline 0 # offline 1 # offline 2"))
    until(page, IS_OPEN, arg=EXERCISE)
    assert not page.evaluate("Object.keys(localStorage).some((key) => key.startsWith('faultlab-draft'))")


def test_typing_during_a_long_grade_is_saved_and_a_reload_returns_to_it(page, server):
    (server.root / "nbgrader_config.py").write_text("c.JudgeExecute.cell_s = 300.0\n")
    exercise = ExercisePage(page)
    page.keyboard.insert_text("\nimport time; time.sleep(300)")
    exercise.button.click()
    expect(exercise.results.locator(".fx-progress")).to_contain_text("Running the checks")
    type_and_wait(page, server, " # during the grade")
    page.reload()
    expect(exercise.panel.locator(".fx-editor")).to_contain_text("# during the grade")
    exercise.results.get_by_role("button", name="Cancel").click()
    expect(exercise.results).to_contain_text("Canceled.")
