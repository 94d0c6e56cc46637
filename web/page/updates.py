"""Runs the course's migration for `updates.js`, in the browser's Python."""

import json
import re
from typing import TypedDict

from faultlab.workspace import migration
from faultlab.workspace.migration import Notebook
from faultlab.workspace.untouched import site_cell_id

EXERCISE_LINKS = re.compile(r"(\[[^\n]+\]\(\.\./\.\./exercises/[\w./-]+\)\s*)+")


class Request(TypedDict):
    copy: object
    versions: list[Notebook]
    language: str
    name: str
    kept: str


def update(message: str) -> str:
    """Reply with the notebook to store, and whether the original must be kept. The reply is null if it's corrupt."""
    request: Request = json.loads(message)
    copy = migration.read(json.dumps(request["copy"]).encode())
    if copy is None:
        return "null"
    _identify_links(copy)
    versions, language = request["versions"], request["language"]
    result = migration.update(copy, versions, language)
    if result is None:
        # With the current edition in it, the copy opens without Python from now on.
        current = next(version for version in versions if migration.language_of(version) == language)
        copy["metadata"]["faultlab"] = current["metadata"]["faultlab"]
        return json.dumps({"content": copy, "keepsOriginal": False})
    if result.is_translation and _is_reversible(copy, result.notebook, versions):
        # Otherwise, a learner who reads in both languages would collect a copy for every switch.
        return json.dumps({"content": result.notebook, "keepsOriginal": False})
    return json.dumps({"content": json.loads(result.saved(request["name"], request["kept"])), "keepsOriginal": True})


def _identify_links(copy: Notebook) -> None:
    """In a chapter stored by 0.5.0 or earlier, the links to exercises have the ID of the text that they replaced."""
    for cell in copy["cells"]:
        source = "".join(cell["source"])
        if cell["metadata"].get("tags") == ["installed-only"] and EXERCISE_LINKS.fullmatch(source):
            cell["id"] = site_cell_id("links", source)


def _is_reversible(copy: Notebook, translation: Notebook, versions: list[Notebook]) -> bool:
    back = migration.update(translation, versions, migration.language_of(copy))
    return back is not None and _work(back.notebook) == _work(copy)


def _work(notebook: Notebook) -> list[tuple[object, ...]]:
    return [
        (cell["cell_type"], "".join(cell["source"]), cell["metadata"].get("faultlab_guess"))
        for cell in notebook["cells"]
    ]
