"""Drive a chapter page or a notebook as a learner does: by clicking, typing, and reading the screen.

Nothing here calls JupyterLab's commands or the page's scripts, and each step waits until the previous one has finished.
"""

from playwright.sync_api import expect

PATIENCE_MS = 120_000
CELLS_MAX = 200


def words(text):
    return " ".join(text.split())


def replace_text(editor, text):
    editor.click()
    editor.press("ControlOrMeta+a")
    editor.page.keyboard.insert_text(text)


class ChapterPage:
    """A chapter's page on the site."""

    def __init__(self, page):
        self.page = page
        page.locator('.python[data-state="ready"]').wait_for(state="attached")
        self.cells = page.locator("section.code").all()

    def read_until_idle(self):
        """Python runs the chapter in the background, and nothing shows when it's done. Its worker just goes quiet."""
        (worker,) = self.page.workers
        worker.evaluate("""() => new Promise((resolve) => {
          let timer = setTimeout(resolve, 1500);
          addEventListener("message", () => { clearTimeout(timer); timer = setTimeout(resolve, 1500); });
        })""")

    def cell(self, text):
        return self.page.locator(f'[data-cell="{self._number(text)}"]')

    def _number(self, text):
        source = self.page.locator(".source", has_text=text)
        return self.page.locator("section.code", has=source).first.get_attribute("data-cell")

    def unfold(self, cell):
        folded = cell.locator("xpath=ancestor::details[not(@open)]/summary | .//details[not(@open)]/summary")
        while folded.locator("visible=true").count():
            folded.locator("visible=true").first.click()

    def start(self, cell, source=None):
        self.unfold(cell)
        if source is not None:
            replace_text(cell.locator(".source pre"), source)
        cell.locator(".run").click()

    def result(self, cell):
        expect(cell).to_have_attribute("aria-busy", "false", timeout=PATIENCE_MS)
        return words(cell.locator(".shown").inner_text())

    def run(self, cell, source=None):
        self.start(cell, source)
        return self.result(cell)


class NotebookPage:
    """The notebook in front, in JupyterLab or on the site. The interface has to be in English."""

    def __init__(self, page):
        self.page = page
        self.panel = page.locator(".jp-NotebookPanel:not(.lm-mod-hidden)")
        self.code = self.panel.locator(".jp-CodeCell")
        self.errors = self.panel.locator('[data-mime-type="application/vnd.jupyter.stderr"]')
        self.code.first.wait_for(state="attached")
        self.wait_until_idle()

    def wait_until_idle(self):
        expect(self.panel.locator(".jp-InputPrompt", has_text="*")).to_have_count(0, timeout=PATIENCE_MS)
        self.panel.locator(
            '.jp-Notebook-ExecutionIndicator[data-status="idle"], .jp-KernelStatus-success'
        ).first.wait_for(state="attached")

    def cell(self, text):
        """The first code cell with this text. The result still finds the cell after an edit."""
        editor = self.page.locator(".cm-content", has_text=text)
        index = self.code.filter(has=editor).first.get_attribute("data-windowed-list-index")
        return self.panel.locator(f'.jp-CodeCell[data-windowed-list-index="{index}"]')

    def write(self, cell, source):
        replace_text(cell.locator(".cm-content"), source)

    def click_run(self):
        self.panel.locator('[data-command="notebook:run-cell-and-select-next"]').click()
        self.wait_until_idle()

    def run_each_cell(self):
        self.panel.locator(".jp-Cell h1").first.click()
        current = self.panel.locator(".jp-CodeCell.jp-mod-active .cm-content")
        # Running the last cell appends an empty one.
        for _ in range(CELLS_MAX):
            self.click_run()
            if current.all_text_contents() == [""]:
                return
        raise AssertionError("Clicking Run never reached the end of the notebook.")

    def run_all(self):
        self.page.get_by_role("menuitem", name="Run", exact=True).click()
        self.page.get_by_text("Run All Cells", exact=True).click()
        self.panel.locator(".jp-InputPrompt", has_text="*").first.wait_for(state="attached")
        self.wait_until_idle()

    def output(self, cell):
        return words(cell.locator(".jp-OutputArea").text_content())

    def summary(self):
        """The last row of the exercise's summary."""
        total = self.panel.locator(".fl-summary tr").last
        total.scroll_into_view_if_needed()
        return words(total.inner_text())
