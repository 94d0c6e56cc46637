"""Adapt an exercise's instructions to the site, which has no terminal and no assignment list.

The site's text goes into cells of its own, which the grader drops. Anywhere else, it would count as the learner's.
"""

from __future__ import annotations

import re
from typing import Any

from autograder.submissions.instructions import site_cell_id
from faultlab.authoring.badge import site_repository
from faultlab.i18n import _, speaking
from web.outline import NEEDS_POSTGRES

SUBMIT = re.compile(r"(\*\*(?:How to submit|Как сдать)\*\*)\n\n.+?(?:\n\n|\Z)", re.DOTALL)
COMMAND = re.compile(r"(?:`|^)faultlab \w", re.MULTILINE)


def exercise(notebook: dict[str, Any], name: str, language: str) -> dict[str, Any]:
    """The exercise as the site shows it. Code and graded cells are unchanged."""
    with speaking(language):
        if name == NEEDS_POSTGRES:
            return notebook | {"cells": [_site_cell("local", _local_only(name)), *notebook["cells"]]}
        cells = []
        for number, cell in enumerate(notebook["cells"]):
            source = "".join(cell["source"])
            if cell["cell_type"] != "markdown" or "nbgrader" in cell["metadata"]:
                cells.append(cell)
            elif found := SUBMIT.search(source):
                cells.append(cell | {"source": source.replace(found[0], "")})
                cells.append(_site_cell("submit", f"{found[1]}\n\n{_how_to_submit(name, language)}"))
            elif COMMAND.search(source):
                cells += [_site_cell(f"terminal-{number}", _no_terminal(name)), cell]
            else:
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
    steps = _(
        "To submit, choose *File → Download* and send `{name}.ipynb` to your instructor. If you're studying on your "
        "own, clone {repository}, move the file into the clone, and run these commands there. You need Linux, macOS, "
        "or WSL, with `make` and Python 3.11 or newer.",
        name=name,
        repository=_repository(),
    )
    commands = f"make setup-lab\n.venv/bin/faultlab submit {name}.ipynb\n.venv/bin/faultlab grade {name}"
    return f"{storage}\n\n{steps}\n\n```text\n{commands}\n```"


def _no_terminal(name: str) -> str:
    return "> " + _(
        "This site has no terminal. To use the `faultlab` commands below, first run the commands at the top of this "
        "notebook. Then run `make lab` in the same folder, and continue in `work/{name}/{name}.ipynb` in JupyterLab, "
        "which has a terminal (*File → New → Terminal*).",
        name=name,
    )


def _local_only(name: str) -> str:
    return "> " + _(
        "**You can read this exercise here, but you can't run it**, because it needs PostgreSQL. To work on it, clone "
        "{repository} and run `make lab` in the clone. Then open *Nbgrader → Assignment List* and click *Fetch* next "
        "to `{name}`.",
        name=name,
        repository=_repository(),
    )
