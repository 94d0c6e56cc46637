"""Every word that a learner types ends up in the notebook, whatever happens meanwhile.

A seed picks the events, the cells, and the pauses. FAULTLAB_TYPING_SEEDS=50 runs that many.
"""

import contextlib
import os
import signal

import pytest

from tests import cdn
from tests.browser.typist import NAME, NOTEBOOK, Server, Site, Typist, sources, with_word
from tests.journeys import LAPTOP, PATIENCE_MS
from tests.waiting import calmed

pytestmark = pytest.mark.sandbox
SEEDS = range(int(os.environ.get("FAULTLAB_TYPING_SEEDS", 4)))
EVENTS_PER_SEED = 5  # as many as usually fit in a minute
EXERCISE, CHAPTER = f"work/{NAME}/{NAME}.ipynb", f"course/en/{NAME}.ipynb"


def grade(typist):
    if typist.place.path != CHAPTER:
        typist.page.keyboard.press("ControlOrMeta+Shift+Enter")


def reload(typist):
    typist.load()
    typist.pick_cell()


def switch_tabs(typist):
    typist.go_to("second tab" if typist.tab == "first tab" else "first tab")


def stop_the_server(typist):
    typist.place.close()
    typist.type()
    if len(typist.tabs) > 1:
        switch_tabs(typist)
        typist.type()
    leaves = typist.random.random() < 0.5
    if leaves:
        typist.page.goto("about:blank")
    typist.place.start()
    if leaves:
        reload(typist)


def restart_the_kernel(typist):
    typist.page.evaluate(f"() => {{ {NOTEBOOK}.sessionContext.restartKernel().catch(() => {{}}) }}")


def crash_the_kernel(typist):
    code = f"import os; os.kill(os.getpid(), {signal.SIGKILL})"
    typist.page.evaluate(f"(code) => {{ {NOTEBOOK}.sessionContext.session?.kernel?.requestExecute({{ code }}) }}", code)


def edit_outside(typist):
    """The other editor opens the file, and saves it after the learner has typed more."""
    server = typist.place
    typist.wait_until_saved()
    opened = server.read()
    typist.type()
    cell = typist.cell_for("editor")
    server.write(with_word(opened, cell, typist.next_word("editor", cell)))
    typist.type()
    # What the editor has overwritten is only in the server's memory.
    typist.wait_until_saved()


def throttle_the_cpu(typist):
    session = typist.context.new_cdp_session(typist.page)
    session.send("Emulation.setCPUThrottlingRate", {"rate": 6})
    typist.type()
    session.send("Emulation.setCPUThrottlingRate", {"rate": 1})


ON_THE_SITE = [grade, reload, switch_tabs, switch_tabs, restart_the_kernel, throttle_the_cpu]
ON_A_SERVER = [*ON_THE_SITE, stop_the_server, crash_the_kernel, edit_outside]


def editable_cells(notebook):
    """An exercise's answers, or the code that a chapter shows."""
    code = [cell for cell in notebook["cells"] if cell["cell_type"] == "code"]
    answers = [cell for cell in code if cell["metadata"].get("nbgrader", {}).get("solution")]
    printing = [cell for cell in code if "print(" in sources(notebook)[cell["id"]]]
    return [cell["id"] for cell in answers or printing][:4]


@pytest.fixture
def context(browser):
    with calmed(browser.new_context(viewport=LAPTOP)) as context:
        context.set_default_timeout(PATIENCE_MS)
        yield context


def play(typist, events):
    typist.type()
    for event in typist.random.sample(events, EVENTS_PER_SEED):
        print(event.__name__)
        event(typist)
        typist.type()
    typist.check()


@pytest.mark.parametrize("seed", SEEDS)
def test_no_word_is_lost_in_jupyterlab(context, tmp_path, seed):
    with Server(tmp_path, CHAPTER if seed % 3 == 2 else EXERCISE) as server, contextlib.closing(context):
        play(Typist(context, server, editable_cells(server.read()), seed), ON_A_SERVER)


@pytest.mark.parametrize("seed", SEEDS[: max(1, len(SEEDS) // 10)])
def test_no_word_is_lost_on_the_site(context, site, seed):
    cdn.serve(context, site)
    play(Typist(context, Site(site), editable_cells(Site.original()), seed), ON_THE_SITE)
