"""Moves a learner's work into the current version of a notebook, or into its translation.

1. The result is the course's notebook, in the course's order.
2. An answer goes into the cell with its grade ID, byte for byte. Untouched starter code is replaced.
3. The learner's own cells stay above the cell that they were above.
4. An edit to a provided cell stays in place. If the course changed that cell too, it becomes the learner's own cell.
5. A prediction stays if its choices are the same, and a provided cell's output stays if its section is the same.
6. If the learner's code relied on a definition that now comes later or is gone, a new cell above it has a copy.

Only data goes in and out, so JupyterLab, the command line, the grader, and the site's Python all share this.
"""

import hashlib
import itertools
import json
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import PurePosixPath
from typing import NotRequired, TypedDict

from faultlab.formatting import first_few
from faultlab.i18n import N_, _, speaking
from faultlab.workspace import definitions, untouched

NOTICE = "faultlab_update"  # the extension shows this, and then removes it
# The share of their words that two cells need in common for one to be a new version of the other.
SIMILARITY_MIN = 0.5
NAMES_SHOWN_MAX = 4
HEADING = re.compile(r"^## (.+)", re.MULTILINE)
POINTS = re.compile(r" \(\d[^()]*\)$")  # as in "Task 1. Retries (22 points)"


class Grading(TypedDict, total=False):
    grade_id: str
    solution: bool
    checksum: str


class Structure(TypedDict, total=False):
    key: str
    prediction: dict[str, object]


class CellMetadata(TypedDict, total=False):
    nbgrader: Grading
    faultlab: Structure
    faultlab_guess: float
    jupyter: dict[str, bool]
    id: str  # where Colab keeps a cell's ID


class Cell(TypedDict):
    cell_type: str
    source: str | list[str]
    metadata: CellMetadata
    id: NotRequired[str]
    attachments: NotRequired[dict[str, object]]
    outputs: NotRequired[list[object]]
    execution_count: NotRequired[int | None]


class About(TypedDict, total=False):
    language: str
    source: str
    edition: str


class Notice(TypedDict):
    text: str
    kept: str


class Metadata(TypedDict, total=False):
    faultlab: About
    faultlab_update: Notice


class Notebook(TypedDict):
    cells: list[Cell]
    metadata: Metadata
    nbformat: int
    nbformat_minor: int


@dataclass
class Migration:
    """The new notebook, and what the learner should know about it."""

    notebook: Notebook
    is_translation: bool = False
    sections: list[str] = field(default_factory=list)  # the headings of those that changed, with "" for the opening
    copied: list[str] = field(default_factory=list)  # the names from rule 6
    has_displaced_edits: bool = False  # by rule 4
    blanks: set[str] = field(default_factory=set)  # the grade IDs of the answer cells that the copy didn't have
    # By grade ID, the text that preceded a written answer, if the question has changed since.
    old_questions: dict[str, Cell] = field(default_factory=dict)

    def describe(self, name: str, kept: str) -> str:
        """Say what changed in the notebook called `name`, whose previous version is now at the path `kept`."""
        if self.is_translation:
            lines = [_("Switched {name} to the other language, with your work in it.", name=name)]
        else:
            lines = [_("Updated {name} to the current version, with your work in it.", name=name)]
        if self.sections:
            titles = [POINTS.sub("", title) for title in self.sections]
            names = [_("“{title}”", title=title) if title else _("the opening cells") for title in titles]
            lines.append(_("Changed: {names}.", names=first_few(names, NAMES_SHOWN_MAX)).replace("….", "…"))
        if self.has_displaced_edits:
            text = N_("Where you had edited a cell that changed, yours is below the new one, and may need its imports.")
            lines.append(_(text))
        if self.copied:
            text = N_("A new cell defines {names}, because your code needs that earlier in the notebook now.")
            lines.append(_(text, names=first_few(self.copied, NAMES_SHOWN_MAX)))
        return " ".join([*lines, _("The previous version is in {path}.", path=kept)])

    def saved(self, name: str, kept: str) -> bytes:
        """Return the file to write, with the notice that JupyterLab shows when it next opens the file."""
        with speaking(language_of(self.notebook)):
            notice = Notice(text=self.describe(name, kept), kept=kept)
        notebook = {**self.notebook, "metadata": {**self.notebook["metadata"], NOTICE: notice}}
        text = json.dumps(notebook, ensure_ascii=False, indent=1, sort_keys=True)
        return f"{text}\n".encode(errors="backslashreplace")


def read(data: bytes) -> Notebook | None:
    """Return the notebook in a file, or None if it's too damaged to tell which cell is which."""
    try:
        notebook: Notebook = json.loads(data)
    except ValueError, RecursionError:
        return None
    match notebook:
        case {"cells": list(cells), "metadata": dict(metadata)} if isinstance(metadata.get("faultlab", {}), dict):
            notebook["cells"] = cells = [{"metadata": {}, **cell} if isinstance(cell, dict) else cell for cell in cells]
            return notebook if all(map(_is_cell, cells)) else None
    return None


def _is_cell(cell: object) -> bool:
    match cell:
        case {"cell_type": str(), "source": str() | list() as source, "metadata": dict(metadata), **rest}:
            grading, structure = metadata.get("nbgrader", {}), metadata.get("faultlab", {})
            if isinstance(grading, dict) and isinstance(structure, dict):
                names = rest.get("id"), metadata.get("id"), grading.get("grade_id"), structure.get("key")
                lines = [source] if isinstance(source, str) else source
                return all(isinstance(text, str) for text in [*lines, *(name for name in names if name is not None)])
    return False


def edition(cells: Sequence[Cell]) -> str:
    """Return the digest that the build stamps a notebook with. It tells a new cell from one that a learner deleted."""
    texts = [(_id(cell), _text(cell)) for cell in cells]
    contracts = [text for cell in cells if (text := cell["metadata"].get("faultlab", {}).get("contract"))]
    return hashlib.sha256(json.dumps([*texts, *contracts]).encode()).hexdigest()[:12]


def language_of(notebook: Notebook) -> str | None:
    language = notebook["metadata"].get("faultlab", {}).get("language")
    return language if language in ("en", "ru") else None


def has_answers(copy: Notebook) -> bool:
    return any(_grading(cell).get("solution") and not _has_own_checksum(cell) for cell in copy["cells"])


def update(copy: Notebook, versions: Sequence[Notebook], language: str | None = None) -> Migration | None:
    """Migrate a copy into `language`, or else within its own. Returns None if it's up to date.

    `versions` has the current notebook in each language."""
    own = _closest(copy, versions)
    target = next((version for version in versions if language and language_of(version) == language), own)
    published = _Published(versions, target)
    if target is own and not published.supersedes(copy):
        return None
    migration = _migrate(copy, published, is_translation=target is not own)
    is_same = [*map(_content, migration.notebook["cells"])] == [*map(_content, copy["cells"])]
    return None if is_same else migration


def _closest(copy: Notebook, versions: Sequence[Notebook]) -> Notebook:
    """Return the version in the copy's language. An editor may have dropped the metadata that names it."""
    texts = set(map(_text, copy["cells"]))

    def likeness(version: Notebook) -> tuple[bool, int]:
        return language_of(version) == language_of(copy), len(texts.intersection(map(_text, version["cells"])))

    return max(versions, key=likeness)


class _Published:
    """The course's notebook. Each of its cells is a *slot*, which has that cell in every language."""

    def __init__(self, versions: Sequence[Notebook], target: Notebook) -> None:
        self.target, self.cells = target, target["cells"]
        self.name = PurePosixPath(target["metadata"].get("faultlab", {}).get("source", "")).stem
        self.editions = {version["metadata"].get("faultlab", {}).get("edition") for version in versions}
        self.texts = {_text(cell) for version in versions for cell in version["cells"]}
        twins = [version["cells"] for version in versions if _outline(version) == _outline(target)]
        self.slots: list[tuple[Cell, ...]] = list(zip(*twins, strict=True))
        self.titles: list[str] = []  # the heading of each slot's section, or "" before the first
        title = ""
        for cell in self.cells:
            if cell["cell_type"] == "markdown" and (heading := HEADING.search(_text(cell))):
                title = heading[1]
            self.titles.append(title)
        self._by_key = {_key(cell): index for index, slot in enumerate(self.slots) for cell in slot}
        self._by_text = {_text(cell): index for index, slot in enumerate(self.slots) for cell in slot}

    def is_unedited(self, cell: Cell) -> bool:
        """Whether a cell is as the course published it, in this version or an earlier one."""
        # An editor may end every cell with a line break.
        return self._is_as_published(cell) or self._is_as_published({**cell, "source": _text(cell).removesuffix("\n")})

    def _is_as_published(self, cell: Cell) -> bool:
        if _grading(cell):
            slot = self._by_key.get(_key(cell))
            starters = [] if slot is None else map(_text, self.slots[slot])
            return _text(cell) in starters or _has_own_checksum(cell)
        if cell.get("attachments"):
            return any(_content(cell) == _content(other) for slot in self.slots for other in slot)
        return _text(cell) in self.texts or untouched.is_provided(self.name, cell["cell_type"], _text(cell), _key(cell))

    def supersedes(self, copy: Notebook) -> bool:
        """Whether the copy came from another version. A learner's edits never make it look that way."""
        about = copy["metadata"].get("faultlab", {})
        if about.get("source") and None not in self.editions and str(about.get("edition")) not in self.editions:
            return True
        for slot, index in self.originals(copy["cells"]).items():
            checksum = _grading(copy["cells"][index]).get("checksum")
            checksums = [_grading(cell).get("checksum") for cell in self.slots[slot]]
            if checksum and all(checksums) and checksum not in checksums:
                return True
        plain = (cell for cell in copy["cells"] if not _grading(cell) and _text(cell) not in self.texts)
        return any(untouched.has_built_id(self.name, cell["cell_type"], _text(cell), _key(cell)) for cell in plain)

    def originals(self, cells: Sequence[Cell]) -> dict[int, int]:
        """Return the index of the cell that fills each slot. Any duplicates of that cell are the learner's own."""
        by_text = {self._by_text.get(_text(cell)): index for index, cell in enumerate(cells) if not _grading(cell)}
        by_key = {self._by_key.get(_key(cell)): index for index, cell in enumerate(cells)}
        by_id = {self._by_key.get(_id(cell)): index for index, cell in enumerate(cells)}
        found = {slot: index for slot, index in (by_text | by_key | by_id).items() if slot is not None}
        return {slot: index for index, slot in {index: slot for slot, index in found.items()}.items()}

    def successors(self, cells: Sequence[Cell], originals: dict[int, int]) -> dict[int, int]:
        """Return, for each slot that `originals` lacks, the index of the provided cell that it has replaced."""
        placed = set(originals.values())
        old = {index: _words(cell) for index, cell in enumerate(cells) if index not in placed and _is_built(cell)}
        scores = []
        for slot in (slot for slot in range(len(self.slots)) if slot not in originals):
            for cell in filter(lambda cell: not _grading(cell), self.slots[slot]):
                words = _words(cell)
                for index in (index for index in old if cells[index]["cell_type"] == cell["cell_type"]):
                    shared = len(words & old[index])
                    scores.append((shared / max(1, len(words), len(old[index])), slot, index))
        found: dict[int, int] = {}
        for score, slot, index in sorted(scores, key=lambda entry: -entry[0]):
            if score >= SIMILARITY_MIN and slot not in found and index not in placed:
                found[slot] = index
                placed.add(index)
        return found


def _migrate(copy: Notebook, published: _Published, is_translation: bool) -> Migration:
    cells = copy["cells"]
    originals = published.originals(cells)
    about = published.target["metadata"].get("faultlab", {})
    metadata: Metadata = {**published.target["metadata"], **copy["metadata"], "faultlab": about}
    migration = Migration({"cells": [], "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}, is_translation)
    if published.supersedes(copy):
        migration.sections = _changed_sections(cells, published, originals)
        migration.old_questions = _old_questions(cells, published, originals)
    stale = {slot for slot, title in enumerate(published.titles) if is_translation or title in migration.sections}
    placed = list(_arrange(cells, published, published.successors(cells, originals) | originals, stale))
    migration.has_displaced_edits = any(
        index is not None and _id(cell) == f"edited-{_id(cells[index])}" for cell, index in placed
    )
    absent = (cell for slot, cell in enumerate(published.cells) if slot not in originals)
    migration.blanks = {_key(cell) for cell in absent if _grading(cell).get("solution")}
    migration.notebook["cells"] = _with_unique_ids(_with_definitions(placed, cells, published, migration))
    return migration


# A cell of the result, and the index of the copy's cell whose code it has to keep working, if any.
_Placed = tuple[Cell, int | None]


def _arrange(
    cells: Sequence[Cell], published: _Published, index_of: dict[int, int], stale: set[int]
) -> Iterator[_Placed]:
    """Apply rules 1 to 5. `index_of` has the copy's cell for each slot. The `stale` slots lose their outputs."""
    slot_of = {index: slot for slot, index in index_of.items()}
    own_above: dict[int | None, list[_Placed]] = defaultdict(list)
    pending: list[_Placed] = []
    for index, cell in enumerate(cells):
        if index in slot_of:
            own_above[slot_of[index]], pending = pending, []
        elif not (_is_built(cell) and published.is_unedited(cell)):
            pending.append((_as_own(cell, published), index))
    for slot, new in enumerate(published.cells):
        yield from own_above[slot]
        if slot not in index_of:
            yield new, None
            continue
        old = cells[index_of[slot]]
        if slot not in stale and "outputs" in new and _text(old) == _text(new):
            new = {**new, "outputs": old.get("outputs", []), "execution_count": old.get("execution_count")}
        yield from _fill(new, published, slot, old, index_of[slot])
    yield from pending


def _fill(new: Cell, published: _Published, slot: int, old: Cell, index: int) -> Iterator[_Placed]:
    metadata = new["metadata"].copy()
    if "faultlab_guess" in old["metadata"] and _choices(old) in map(_choices, published.slots[slot]):
        metadata["faultlab_guess"] = old["metadata"]["faultlab_guess"]
    new = {**new, "metadata": metadata}
    is_answer = _grading(new).get("solution")
    if _grading(new) and not is_answer:
        yield new, index  # a test, which only the course may change
    elif published.is_unedited(old):
        yield new, None
    elif is_answer or (_key(old) == _key(new) and untouched.has_built_id(published.name, *_identity(new))):
        yield {**old, "id": _id(new), "metadata": metadata}, index
    else:
        yield new, None
        yield _as_own(old, published), index


def _as_own(cell: Cell, published: _Published) -> Cell:
    """Strip a cell of whatever says that it's the course's. A duplicate answer keeps its claim, for the grader."""
    metadata = cell["metadata"].copy()
    metadata.pop("faultlab", None)
    if _grading(cell) and _key(cell) not in map(_key, published.cells):
        del metadata["nbgrader"]
    if untouched.BUILT_ID.fullmatch(_id(cell)):
        metadata.pop("jupyter", None)  # it may be hidden
        return {**cell, "id": f"edited-{_id(cell)}", "metadata": metadata}
    is_taken = _id(cell) in map(_id, published.cells)
    return {**cell, "id": "" if is_taken else _id(cell), "metadata": metadata}


def _with_definitions(
    placed: Sequence[_Placed], cells: Sequence[Cell], published: _Published, migration: Migration
) -> Iterator[Cell]:
    """Apply rule 6."""
    expected: list[definitions.Scope] = []
    scope: definitions.Scope = {}
    for index, cell in enumerate(cells):
        code = _statements(cell, index, is_learners=not published.is_unedited(cell))
        expected.append(definitions.inputs(code, scope))
        definitions.run(code, scope)
    scope = {}
    for cell, origin in placed:
        code = _statements(cell, 0, is_learners=origin is not None)
        if origin is not None and (missing := definitions.missing(code, expected[origin], scope)):
            definitions.run(missing, scope)
            names = [name for statement in missing for name in sorted(statement.binds)]
            migration.copied = list(dict.fromkeys([*migration.copied, *names]))
            with speaking(language_of(published.target)):
                comment = _("# Your code below needs these. They're copied from your previous version.")
            source = "\n".join([comment, *(statement.text for statement in missing)])
            yield Cell(cell_type="code", source=source, metadata={}, outputs=[], execution_count=None)
        definitions.run(code, scope)
        yield cell


def _with_unique_ids(cells: Iterator[Cell]) -> list[Cell]:
    result = list(cells)
    taken = set(map(_id, result))
    unused = (name for number in itertools.count(1) if (name := f"own-{number}") not in taken)
    seen = {""}
    for position, cell in enumerate(result):
        if _id(cell) in seen or "id" not in cell:
            result[position] = {**cell, "id": next(unused)}
        seen.add(_id(cell))
    return result


def _changed_sections(cells: Sequence[Cell], published: _Published, originals: dict[int, int]) -> list[str]:
    changed = []
    for slot, title in enumerate(published.titles):
        checksums = [_grading(twin).get("checksum") for twin in published.slots[slot]]
        if slot not in originals or _grading(cells[originals[slot]]).get("checksum") not in [None, *checksums]:
            changed.append(title)
    return list(dict.fromkeys(changed))


def _old_questions(cells: Sequence[Cell], published: _Published, originals: dict[int, int]) -> dict[str, Cell]:
    questions = {}
    for question, answer in ((cells[index - 1], cells[index]) for index in originals.values() if index):
        is_written = answer["cell_type"] == question["cell_type"] == "markdown" and _grading(answer).get("solution")
        is_reworded = _text(question) not in published.texts and not _grading(question)
        if is_written and is_reworded and published.is_unedited(question):
            questions[_key(answer)] = question
    return questions


def _statements(cell: Cell, index: int, is_learners: bool) -> list[definitions.Statement]:
    return definitions.statements(_text(cell), index, is_learners) if cell["cell_type"] == "code" else []


def _text(cell: Cell) -> str:
    return "".join(cell["source"]).replace("\r\n", "\n")


def _words(cell: Cell) -> set[str]:
    return set(re.findall(r"\w+", _text(cell)))


def _grading(cell: Cell) -> Grading:
    grading = cell["metadata"].get("nbgrader", {})
    return grading if grading.get("grade_id") else {}


def _id(cell: Cell) -> str:
    return cell.get("id") or cell["metadata"].get("id") or ""


def _key(cell: Cell) -> str:
    """Return the ID that a cell was published with. Its metadata keeps that if an editor assigns new IDs."""
    return _grading(cell).get("grade_id") or cell["metadata"].get("faultlab", {}).get("key") or _id(cell)


def _is_built(cell: Cell) -> bool:
    """Whether the course provided this cell, judging by the form of its ID."""
    is_from_site = _key(cell).startswith(untouched.SITE_CELL_PREFIX)
    return not _grading(cell) and (is_from_site or bool(untouched.BUILT_ID.fullmatch(_key(cell))))


def _has_own_checksum(cell: Cell) -> bool:
    return untouched.is_starter(cell["cell_type"], _text(cell), _grading(cell))


def _identity(cell: Cell) -> tuple[str, str, str]:
    return cell["cell_type"], _text(cell), _key(cell)


def _content(cell: Cell) -> tuple[object, ...]:
    return cell["cell_type"], _text(cell), cell.get("attachments") or None, cell["metadata"].get("faultlab")


def _outline(notebook: Notebook) -> list[tuple[str, str | None]]:
    return [(cell["cell_type"], _grading(cell).get("grade_id")) for cell in notebook["cells"]]


def _choices(cell: Cell) -> object:
    prediction = cell["metadata"].get("faultlab", {}).get("prediction")
    return prediction.get("choices") if isinstance(prediction, dict) else None
