"""Adapt an exercise's instructions to the site, which has no terminal and no gradebook.

The site's text goes into separate cells, which the grader drops. Anywhere else, it would count as the learner's.
Released cells stay as they are, so that the grader still recognizes them after a later release rewords them.
"""

import re
from typing import Any

from faultlab.authoring.badge import site_repository
from faultlab.i18n import N_, _, speaking
from faultlab.workspace.untouched import site_cell_id
from web.outline import NEEDS_POSTGRES

COMMAND = re.compile(r"(?:`|^)faultlab \w", re.MULTILINE)
NO_TERMINAL = N_(
    "This site has no terminal. To use the `faultlab` commands below, follow the steps for a full grade at the top "
    "of this notebook. Then open a terminal in JupyterLab (*File → New → Terminal*)."
)
LOCAL_ONLY = N_(
    "**You can read this exercise here, but you can't run it**, because it needs PostgreSQL. To work on it, clone "
    "{repository} and run `make lab` in the clone. Then open `{name}` from the home screen."
)


def adapt_exercise(notebook: dict[str, Any], name: str, language: str) -> dict[str, Any]:
    with speaking(language):
        if name == NEEDS_POSTGRES:
            warning = _(LOCAL_ONLY, name=name, repository=_repository())
            return notebook | {"cells": [_site_cell("local", f"> {warning}"), *notebook["cells"]]}
        title_cell, *body = notebook["cells"]
        cells = [title_cell, _site_cell("submit", _how_to_submit(name, language))]
        for number, cell in enumerate(body, start=1):
            is_instruction = cell["cell_type"] == "markdown" and "nbgrader" not in cell["metadata"]
            if is_instruction and COMMAND.search("".join(cell["source"])):
                cells.append(_site_cell(f"terminal-{number}", f"> {_(NO_TERMINAL)}"))
            cells.append(cell)
    return notebook | {"cells": cells}


def _site_cell(name: str, source: str) -> dict[str, Any]:
    # It's read-only, because after an edit the grader would show all of it as the learner's text.
    metadata = {"editable": False}
    return {"cell_type": "markdown", "id": site_cell_id(name, source), "metadata": metadata, "source": source}


def _repository() -> str:
    text = _("the course repository")
    return f"[{text}]({address})" if (address := site_repository()) else text


def _how_to_submit(name: str, language: str) -> str:
    storage = _(
        "Your edits are saved automatically, but only in this browser. Browsers can delete a site's data (Safari can "
        "after a week without a visit), so download a backup from [Your work]({page}).",
        page=f"../{language}/work.html",
    )
    limits = _("**On this site,** the button skips any checks that a browser can't run.")
    title = _("Keep your work and get a full grade")
    steps = _(
        "To run every check, click *Download*. In a class, send `{name}.ipynb` to your instructor. On your own, "
        "clone {repository} and run `make lab` in the clone. Drag the file into JupyterLab's file browser, open it, "
        "and click *Check and grade*. You need Linux, macOS, or WSL, with `make` and Python 3.14 or newer.",
        name=name,
        repository=_repository(),
    )
    return f"<details><summary>{title}</summary>\n\n{storage}\n\n{limits} {steps}\n\n</details>"
