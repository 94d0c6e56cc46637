"""The notebook doctor: from the bytes that were handed in to a notebook that can be graded.

What a submission says about itself (ids, points, locks, outputs, types) is a claim. What the assignment is stands in
the gradebook. The doctor keeps the learner's words and code, finds out which of the assignment's cells they are, and
gives each its true metadata:

1. A file that is no notebook (empty, no JSON, too large, none of the assignment's cells) is *ungradable*: it gets no
   score, a person looks at it, and the reason is shown. It is never a zero.
2. An assignment's cell is recognised by its grade_id, else by its cell id, else (test cells) by its text, else by its
   place among cells whose id was changed.
3. If several cells share a grade_id, `cell_copies.py` picks the one that counts. The others become ordinary cells.
4. A test cell that is missing, edited, of another type or above the answer it tests is restored. A written answer that
   cannot be found is left to a person. Instructions and rubrics come from the release (`instructions.py`).
5. Text that a browser would take for HTML is shown as text: these pages are opened by the person who grades.
   Images are embedded where possible (`images.py`).
6. A copy from another version is migrated first (`faultlab.workspace.migration`), so everyone gets the same rules.
7. Everything repaired is said, in the learner's language.

Only data goes in and out: no file, no gradebook, no execution.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import cast

from autograder.submissions import cell_copies, formatting, images, instructions
from autograder.submissions.notebook_cells import Data, SubmittedCell, Trusted
from faultlab.authoring.plain_tests import visible
from faultlab.i18n import LANGUAGES, N_, _, number
from faultlab.workspace import migration, untouched

BYTES_MAX = 32_000_000
TOO_DEEP = N_(
    "The file's JSON is nested too deeply to be a notebook. Submit the .ipynb file that contains your answers."
)
CELLS_MAX = 2_000
SOURCE_CHARS_MAX = 1_000_000
# The key of the file that stands for a notebook which is not in the submission (`files.settle_names`).
MISSING = "faultlab_missing"
OUT_OF_DATE = N_(
    "This copy of the exercise is out of date, so its answers are graded in the current version, by the current rules. "
    "To update your copy, open it in JupyterLab again, or run `faultlab fetch` with `--again`."
)

CELL_ID = re.compile(r"[A-Za-z0-9_-]{1,64}")
PYTHON_VERSION = re.compile(r"3\.\d{1,3}(\.\w{1,20})?")
TAG_LIKE = re.compile(r"<(?=[A-Za-z/!?])")
SCRIPT_LINK = re.compile(r"(?i)(javascript|vbscript|data)(\s*(?::|&colon;?|&#0*58;?|&#x0*3a;?))")


class Ungradable(ValueError):
    """What was handed in cannot be graded; the message says why, and what to do."""


@dataclass
class Examined:
    """The result: a notebook as plain data, what was repaired, which written answers are left to a person, and the
    version of Python that it was written with."""

    notebook: Data
    findings: list[str] = field(default_factory=list)
    doubtful: list[str] = field(default_factory=list)
    ungradable: str | None = None
    python: str = ""
    # For each written answer with learner text around it, a digest of that text.
    nearby: dict[str, str] = field(default_factory=dict)


def examine(
    data: bytes, trusted: list[Trusted], released: Sequence[Data] = (), files: Mapping[str, bytes] | None = None
) -> Examined:
    """Sanitize the submission `data` for the assignment `trusted`. Never raises because of what the bytes hold.

    `released` has the released notebook in each language, and `files` the submission's supporting files."""
    try:
        raw = read(data)
        cells = list(cells_in(raw))
        if not cells:
            raise Ungradable(_("The notebook has no cells. Submit the notebook that contains your answers."))
        findings: list[str] = []
        formatting.undo(cells, released)
        cells = _bring_up_to_date(cells, raw, trusted, released, findings)
        _mark_starters(cells, released)
        _recognise(cells, trusted, findings)
        if trusted and not any(c.is_assignment for c in cells):
            raise Ungradable(
                _("The notebook has none of this assignment's cells. Check that you're submitting the right file.")
            )
        findings += cell_copies.keep_disabled(cells, trusted, files or {})
        doubtful = _restore(cells, trusted, findings)
        restored = instructions.restore(cells, released, language_of(raw))
        cells = restored.cells
        findings += [*restored.findings, *images.embed(cells, files or {})]
    except Ungradable as error:
        return Examined(_notebook([_blank(t) for t in trusted], None), ungradable=str(error))
    except RecursionError:
        return Examined(_notebook([_blank(t) for t in trusted], None), ungradable=_(TOO_DEEP))
    return Examined(
        _notebook(cells, language_of(raw)),
        findings,
        [*doubtful, *restored.misplaced],
        None,
        python_of(raw),
        restored.nearby,
    )


def is_blank(examined: Examined, trusted: list[Trusted]) -> bool:
    """Whether every answer is still as the assignment came."""
    given = {t.grade_id: t.source for t in trusted if t.solution}
    answers = [c for c in examined.notebook["cells"] if c["metadata"].get("nbgrader", {}).get("grade_id") in given]
    return all(
        c["source"] == given[c["metadata"]["nbgrader"]["grade_id"]] or untouched.is_untouched(c) for c in answers
    )


# Reading


def too_large(size_bytes: int) -> str:
    """Why a notebook of this size is rejected."""
    text = N_(
        "The file is {mb} MB, which exceeds the {limit} MB limit. Clear the outputs (Edit > Clear Outputs of All "
        "Cells), remove large images, save, and submit again."
    )
    return _(text, mb=megabytes(size_bytes, BYTES_MAX), limit=BYTES_MAX // 1_000_000)


def megabytes(size_bytes: int, limit_bytes: int) -> str:
    """Format a size that exceeds a limit, so that rounding never makes the two look equal."""
    return number(max(size_bytes, limit_bytes + 100_000) / 1_000_000, 1 if size_bytes < limit_bytes + 1_000_000 else 0)


def read(data: bytes) -> Data:
    """The file as plain data; Ungradable says what is wrong with it."""
    if len(data) > BYTES_MAX:
        raise Ungradable(too_large(len(data)))
    if not data.strip():
        raise Ungradable(_("The file is empty. Save the notebook in JupyterLab and submit again."))
    try:
        # Windows writes UTF-16 where a program's output goes into a file.
        raw = json.loads(data.decode(json.detect_encoding(data)))
    except RecursionError as error:
        raise Ungradable(_(TOO_DEEP)) from error
    except UnicodeDecodeError as error:
        raise Ungradable(_("This is a binary file, not a notebook. Submit the original .ipynb file.")) from error
    except ValueError as error:
        where = f"{error.lineno}:{error.colno}" if isinstance(error, json.JSONDecodeError) else "?"
        raise Ungradable(
            _(
                "The notebook is corrupted (invalid JSON at {where}). Save it again from JupyterLab or restore an "
                "earlier copy, then resubmit.",
                where=where,
            )
        ) from error
    if isinstance(raw, dict) and MISSING in raw:
        others = ", ".join(str(n)[:100] for n in raw[MISSING][:5]) if isinstance(raw[MISSING], list) else ""
        found = " " + _("Files found: {names}.", names=others) if others else ""
        raise Ungradable(
            _("The notebook is missing from the submission or was renamed. Submit it under its original name.") + found
        )
    if not isinstance(raw, dict) or not isinstance(raw.get("cells", raw.get("worksheets")), list):
        raise Ungradable(
            _("The file is valid JSON but isn't a notebook. Submit the .ipynb file that contains your answers.")
        )
    return raw


def language_of(raw: Data) -> str | None:
    """The language of the notebook that was handed in, if it says so."""
    metadata = raw.get("metadata")
    about = metadata.get("faultlab") if isinstance(metadata, dict) else None
    name = about.get("language") if isinstance(about, dict) else None
    return name if name in LANGUAGES else None


def python_of(raw: Data) -> str:
    """The version of Python that the notebook was last saved with, "" if it does not say."""
    metadata = raw.get("metadata")
    about = metadata.get("language_info") if isinstance(metadata, dict) else None
    version = str(about.get("version", "")) if isinstance(about, dict) else ""
    return version if PYTHON_VERSION.fullmatch(version) else ""


def claims(raw: Data) -> set[str]:
    """The grade_ids that the cells of a notebook say they have."""
    return {cell.claim for cell in cells_in(raw) if cell.claim}


def marks(raw: Data) -> set[str]:
    """All that the cells of a notebook may be recognised by: grade_ids, cell ids and texts."""
    return {mark for cell in cells_in(raw) for mark in (cell.claim, cell.id, cell.source.strip()) if mark}


def shared_cells(found: set[str], trusted: list[Trusted]) -> int:
    """How many of an assignment's cells a notebook with these `marks` has."""
    return sum(t.grade_id in found or (t.is_test and t.source.strip() in found) for t in trusted)


def inputs(data: bytes) -> bytes:
    """What the learner wrote in a notebook, without outputs or empty cells. Any other file is returned as is."""
    try:
        cells = [(c.type, c.claim, c.source.rstrip(), c.attachments) for c in cells_in(read(data)) if c.source.strip()]
    except Ungradable, RecursionError:
        return data
    return json.dumps(cells, sort_keys=True).encode()


def cells_in(raw: Data, limit: int | None = CELLS_MAX) -> Iterable[SubmittedCell]:
    """Cells of any notebook format. Before format 4 they stood in worksheets, with the code as `input`."""
    found = raw.get("cells")
    if found is None:
        sheets = [s for s in raw["worksheets"] if isinstance(s, dict)]
        found = [c for s in sheets if isinstance(s.get("cells"), list) for c in s["cells"]]
    for position, cell in enumerate(found[:limit], start=1):
        if not isinstance(cell, dict):
            continue
        kind = {"code": "code", "raw": "raw"}.get(str(cell.get("cell_type")), "markdown")
        source = cell.get("source", cell.get("input", ""))
        if isinstance(source, list):
            source = "".join(str(line) for line in source)
        metadata = cell.get("metadata") if isinstance(cell.get("metadata"), dict) else {}
        about = metadata.get("nbgrader") if isinstance(metadata.get("nbgrader"), dict) else {}
        # Colab keeps a cell's id in its metadata.
        claim, own = about.get("grade_id"), cell.get("id") or metadata.get("id")
        attachments = cell.get("attachments")
        yield SubmittedCell(
            kind,
            # Markdown may hold inline images, so it's truncated after they've been extracted.
            str(source)[: None if kind == "markdown" else SOURCE_CHARS_MAX].replace("\r\n", "\n"),
            claim if isinstance(claim, str) else None,
            own if isinstance(own, str) and CELL_ID.fullmatch(own) else None,
            about,
            attachments if isinstance(attachments, dict) else {},
            number=position,
            structure=metadata["faultlab"] if isinstance(metadata.get("faultlab"), dict) else {},
        )


def _bring_up_to_date(
    cells: list[SubmittedCell], raw: Data, trusted: list[Trusted], released: Sequence[Data], findings: list[str]
) -> list[SubmittedCell]:
    """Apply rule 6, unless the notebook has none of the assignment's cells, which a migration would add."""
    marks = {mark for cell in cells for mark in (cell.claim, cell.id) if mark}
    if not released or not shared_cells(marks, trusted):
        return cells
    metadata = raw["metadata"] if isinstance(raw.get("metadata"), dict) else {}
    copy = migration.read(json.dumps({"cells": [cell.as_data() for cell in cells], "metadata": metadata}).encode())
    versions = cast(Sequence[migration.Notebook], released)
    if not copy or not (update := migration.update(copy, versions)):
        return cells
    findings.append(_(OUT_OF_DATE))
    migrated = []
    for cell in cells_in(dict(update.notebook), limit=None):
        if cell.claim in update.blanks:
            continue  # The answer may be in another cell, so it must count as missing rather than as blank.
        # `instructions.py` quotes the question that a written answer responds to.
        if question := update.old_questions.get(cell.id or ""):
            migrated += [replace(old, number=cell.number) for old in cells_in({"cells": [question]})]
        migrated.append(cell)
    return migrated


# Which cell is which


def _mark_starters(cells: list[SubmittedCell], released: Sequence[Data]) -> None:
    # The checksum isn't enough: an editor may drop it, and Reset puts the current starter in an older copy.
    given = {(c.claim, c.source) for version in released for c in cells_in(version) if c.about.get("solution")}
    for cell in cells:
        is_given = (cell.claim or cell.id, cell.source) in given
        cell._is_starter = is_given or untouched.is_starter(cell.type, cell.source, cell.about)


def _recognise(cells: list[SubmittedCell], trusted: list[Trusted], findings: list[str]) -> None:
    known = {t.grade_id: t for t in trusted}
    findings += cell_copies.choose(cells, trusted)
    for grade_id, cell in known.items():
        if any(c.is_assignment is cell for c in cells):
            continue
        free = [c for c in cells if c.is_assignment is None and c.claim not in known]
        found = next((c for c in free if c.id == grade_id), None) or next(
            (c for c in free if cell.locked and c.type == cell.cell_type and c.source.strip() == cell.source.strip()),
            None,
        )
        if found is not None:
            found.is_assignment = cell
            findings.append(_("Cell {id} lost its metadata, so the grader restored it.", id=grade_id))
    _recognise_renamed(cells, trusted, findings)


def _recognise_renamed(cells: list[SubmittedCell], trusted: list[Trusted], findings: list[str]) -> None:
    """Cells with an unknown grade_id are those that are missing, if kind and number agree."""
    present = {c.is_assignment.grade_id for c in cells if c.is_assignment}
    for written in (True, False):
        lost = [
            t for t in trusted if t.grade_id not in present and t.solution and (t.cell_type == "markdown") is written
        ]
        renamed = [
            c
            for c in cells
            if c.is_assignment is None
            and c.claim
            and c.about.get("solution")
            and (c.type == "markdown") is written
            and c.claim not in {t.grade_id for t in trusted}
        ]
        if lost and len(lost) == len(renamed):
            for cell, one in zip(lost, renamed, strict=True):
                one.is_assignment = cell
                findings.append(
                    _("The ID of cell {id} was changed, so the grader restored the original.", id=cell.grade_id)
                )


# Restoring


def _restore(cells: list[SubmittedCell], trusted: list[Trusted], findings: list[str]) -> list[str]:
    """Give the assignment's cells their true text, type and place; return the written answers that are missing."""
    doubtful, has_moved = [], False
    for cell in (c for c in cells if c.is_assignment):
        _restore_one(cell, cell.is_assignment, findings)
    for index, one in enumerate(trusted):
        before = [t.grade_id for t in trusted[:index]]
        place = max(
            (i for i, c in enumerate(cells) if c.is_assignment and c.is_assignment.grade_id in before), default=-1
        )
        at = next((i for i, c in enumerate(cells) if c.is_assignment is one), None)
        if at is None and (one.locked or one.is_written):
            cells.insert(place + 1, _blank(one))
            if one.is_written:
                doubtful.append(one.grade_id)
                findings.append(
                    _(
                        "The cell for written answer {id} is missing, so it's left for manual grading. To get the cell "
                        "back, undo its deletion or copy your answers into a fresh copy of the exercise.",
                        id=one.grade_id,
                    )
                )
            else:
                findings.append(_("Cell {id} was missing, so the grader restored it.", id=one.grade_id))
        elif at is not None and one.is_test and _needs_any(one, cells[at : place + 1], trusted[:index], has_moved):
            has_moved = True
            cells.insert(place, cells.pop(at))
            findings.append(_("Check {id} was above the code it tests, so the grader moved it back.", id=one.grade_id))
    return doubtful


def _needs_any(test: Trusted, cells: list[SubmittedCell], earlier: list[Trusted], has_moved: bool) -> bool:
    """Whether `cells` include an answer that `test` may depend on. `earlier` precedes the test in the release.

    Releases order their tasks differently, so a `check` may be above another task's answer. But once a test
    `has_moved`, the learner has rearranged the cells, and any later answer might use the misplaced one."""
    if not cells:
        return False
    answers = [one for one in earlier if one.cell_type == "code" and not one.is_test]
    if test.source.startswith("check(") and not has_moved:
        names = set(re.findall(r", *(\w+)", test.source))
        answers = [one for one in answers if names & cell_copies.defined_names(one.source)] or answers
    return any(cell.is_assignment in answers for cell in cells)


def _restore_one(cell: SubmittedCell, true: Trusted, findings: list[str]) -> None:
    if cell.type != true.cell_type:
        findings.append(_("The type of cell {id} was changed, so the grader restored the original.", id=true.grade_id))
        cell.type = true.cell_type
    if true.locked and cell.source != true.source:
        if cell.source.strip() not in (true.source.strip(), visible(true.source).strip()):
            findings.append(_("Read-only cell {id} was edited, so the grader restored the original.", id=true.grade_id))
        cell.source = true.source
    claimed = cell.about.get("points")
    if true.points is not None and claimed is not None and claimed != true.points:
        findings.append(
            _("The point value of cell {id} was changed, so the grader restored the original.", id=true.grade_id)
        )


def _blank(cell: Trusted) -> SubmittedCell:
    return SubmittedCell(cell.cell_type, cell.source, cell.grade_id, cell.grade_id, {}, {}, cell)


# Writing


def harmless(text: str) -> str:
    """Markdown in which no browser finds a tag or a script link; a reader sees the same."""
    return SCRIPT_LINK.sub("\\1\u200b\\2", TAG_LIKE.sub("<\u200b", text))


def _notebook(cells: list[SubmittedCell], language: str | None) -> Data:
    seen: set[str] = set()
    metadata: Data = {"language_info": {"name": "python"}}
    if language:
        metadata["faultlab"] = {"language": language}
    return {
        "cells": [_written(cell, index, seen) for index, cell in enumerate(cells)],
        "metadata": metadata,
        "nbformat": 4,
        "nbformat_minor": 5,
    }


def _written(cell: SubmittedCell, index: int, seen: set[str]) -> Data:
    own = cell.is_assignment.grade_id if cell.is_assignment else cell.id
    if own is None or own in seen or not CELL_ID.fullmatch(own):
        own = f"cell-{index}"
        while own in seen:
            own += "x"
    seen.add(own)
    source = cell.source[:SOURCE_CHARS_MAX]
    metadata = {"nbgrader": cell.is_assignment.metadata()} if cell.is_assignment else {}
    if cell._is_starter and cell.is_assignment and cell.is_assignment.solution:
        # This is how nbgrader recognizes a blank answer.
        metadata["nbgrader"]["checksum"] = untouched.checksum(cell.type, source, metadata["nbgrader"])
    if cell.type == "code":
        return {
            "cell_type": "code",
            "execution_count": None,
            "id": own,
            "metadata": metadata,
            "outputs": [],
            "source": source,
        }
    if not cell.is_released and not (cell.is_assignment and source == cell.is_assignment.source):
        source = harmless(source)
    if cell.type == "raw":
        # A page shows a raw cell as it is, so it becomes text.
        source = "\n".join("    " + line for line in re.split("[\r\n]", source))
    if cell.is_note:
        source = (instructions._quoted_question if cell._is_old_question else instructions.quoted)(source)
    written: Data = {"cell_type": "markdown", "id": own, "metadata": metadata, "source": source}
    if cell.attachments:
        written["attachments"] = cell.attachments
    return written
