"""Adding an editor to a notebook doesn't make the browser restyle the whole page."""

from tests.waiting import until

STYLE = """[...document.querySelectorAll("style")].find((style) => style.textContent.includes(".\\u037c"))"""


def test_the_editors_style_sheet_is_replaced_only_when_its_rules_change(lab, open_notebook):
    page = open_notebook(lab.write("editors.ipynb", ["pass"])).page
    editors = "jupyterapp.shell.currentWidget.node.querySelectorAll('.cm-editor')"
    until(page, f"{editors}.length === 1")
    sheet = page.evaluate_handle(f"{STYLE}.sheet")

    page.evaluate("jupyterapp.commands.execute('notebook:insert-cell-below')")
    until(page, f"{editors}.length === 2")
    assert sheet.evaluate(f"(sheet) => sheet === {STYLE}.sheet")

    assert "cm-ruler" not in page.evaluate(f"{STYLE}.textContent")
    page.evaluate("jupyterapp.shell.currentWidget.content.activeCell.editor.setOption('rulers', [80])")
    until(page, f"{STYLE}.textContent.includes('cm-ruler')")
