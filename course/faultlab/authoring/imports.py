"""Finds a source's imports of Faultlab that no longer work. Nothing else would, because a build runs no cell."""

import difflib
import re
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from pathlib import Path

from faultlab.i18n import _
from faultlab.workspace.material import HERE

IMPORT = re.compile(r"^ *(?:from (faultlab[\w.]*) import (\([^)]*\)|.*)|import (faultlab[\w.]*))", re.MULTILINE)
# Each name in an import's list, without its alias.
NAME = re.compile(r"(?:^|[(,])\s*(\w+)")


@cache
def modules() -> dict[str, Path]:
    names = {path: ".".join(path.relative_to(HERE.parent).with_suffix("").parts) for path in HERE.rglob("*.py")}
    return {name.removesuffix(".__init__"): path for path, name in names.items()}


def problems(code: str) -> Iterator[tuple[int, str]]:
    """Yield the index of each such line, and a message."""
    for match in IMPORT.finditer(code):
        module = match[1] or match[3]
        names = NAME.findall(re.sub(r"#.*", "", match[2] or ""))
        missing = [f"{module}.{name}" for name in names if not _has(module, name)] if module in modules() else [module]
        for name in missing:
            yield code.count("\n", 0, match.start()), _message(name)


def _has(module: str, name: str) -> bool:
    # Importing every module would take seconds, so a name that appears in the file is trusted.
    is_mentioned = re.search(rf"\b{name}\b", modules()[module].read_text("utf-8"))
    return bool(is_mentioned) or f"{module}.{name}" in modules() or hasattr(import_module(module), name)


def _message(name: str) -> str:
    text = _("This version of Faultlab has no {name}.", name=name)
    last_part = name.rpartition(".")[2].lstrip("_")
    namesakes = [module for module in modules() if module.endswith(f".{last_part}")]
    if closest := difflib.get_close_matches(name, namesakes, n=1):
        return text + " " + _("Import {name} instead.", name=closest[0])
    return text + " " + _("Use a name from the API reference instead.")
