"""Show the released instructions and rubrics, and set apart whatever the learner wrote around them.

1. Released Markdown always comes from the release, so editing, moving, or deleting it doesn't change what graders see.
2. The learner's other text stays where it was, as a labeled quotation. For an edited cell, only new lines are quoted.
3. If a written answer is blank but the learner wrote something near it, the answer is graded manually. The same goes
   for a long text anywhere else.
4. If a written answer responds to a question from another release, that question is quoted too.
5. The text that the course site adds is dropped, unless the learner edited it.

Code is never added, removed, or moved here.
"""

import hashlib
import json
import re
from collections import Counter, deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

from autograder.submissions.cell_copies import defined_names
from autograder.submissions.formatting import WORD, words_of
from autograder.submissions.notebook_cells import Data, SubmittedCell, without_snippets
from faultlab.i18n import N_, _
from faultlab.workspace import untouched

# A released line this long identifies its cell. Shorter ones, like a table's "|---|---|", could be in any cell.
DISTINCTIVE_CHARS = 30
# Text far from every written answer is taken for a misplaced answer if it has this many words.
ESSAY_WORDS = 30
# Prose in a code cell: a triple-quoted string, a comment line, or a line with six words in a row.
PROSE = re.compile(
    r"(?s:\"\"\".*?\"\"\"|'''.*?''')|^ *#.*|^.*?(?<!\w)(?:[^\W\d_]{1,40}[,.:;]? ){5}[^\W\d_].*", re.MULTILINE
)
CODE_PROSE_WORDS = 6
_Notes = dict[SubmittedCell, SubmittedCell]  # the quotation that replaces each cell with the learner's text


@dataclass
class Restored:
    """The cells to show. `misplaced` lists blank written answers that rule 3 flags; for `nearby`, see `Examined`."""

    cells: list[SubmittedCell]
    findings: list[str] = field(default_factory=list)
    misplaced: list[str] = field(default_factory=list)
    nearby: dict[str, str] = field(default_factory=dict)


class Release:
    """The released notebook in the submission's language, indexed for finding its cells in the submission."""

    def __init__(self, versions: Sequence[Data], submitted: list[SubmittedCell], language: str | None) -> None:
        submitted_texts = {_normalized(cell.source) for cell in submitted}

        def similarity(version: Data) -> tuple[int, bool]:
            matching_cells = sum(_normalized(_source(cell)) in submitted_texts for cell in version["cells"])
            return matching_cells, version["metadata"].get("faultlab", {}).get("language") == language

        notebook = max(versions, key=similarity)
        self.cells: list[Data] = notebook["cells"]
        self._assignment = PurePosixPath(notebook["metadata"].get("faultlab", {}).get("source", "")).stem
        self._all_lines = {line for version in versions for cell in version["cells"] for line in _lines(_source(cell))}
        self._positions: dict[tuple[str, str | None], int] = {}  # by ("grade_id", ID) or (kind, ID or text or line)
        for position, cell in enumerate(self.cells):
            if grade_id := cell["metadata"].get("nbgrader", {}).get("grade_id"):
                self._positions["grade_id", grade_id] = position
                continue
            source = _source(cell)
            kind = "code" if cell["cell_type"] == "code" else "text"
            keys = [cell.get("id"), _normalized(source)]
            # If the released cell is still there, any other cell with its lines is the learner quoting it.
            if kind == "text" and _normalized(source) not in submitted_texts:
                keys += [line for line in _lines(source) if len(line) >= DISTINCTIVE_CHARS]
            for key in filter(None, keys):
                self._positions.setdefault((kind, key), position)

    def position(self, cell: SubmittedCell) -> int | None:
        """Return the index of the released cell that this one came from, if any."""
        if cell.is_assignment:
            return self._positions.get(("grade_id", cell.is_assignment.grade_id))
        return next(iter(self._origins(cell)), None)

    def _origins(self, cell: SubmittedCell) -> list[int]:
        """Return the released cells that this came from, by index. There may be several, as cells can be merged."""
        kind = "code" if cell.type == "code" else "text"
        keys = (cell.id, _normalized(cell.source), *_lines(cell.source))
        return list(dict.fromkeys(self._positions[kind, key] for key in keys if (kind, key) in self._positions))

    def is_code(self, cell: SubmittedCell) -> bool:
        """Return whether this is a code cell, or a disabled copy of one of the assignment's."""
        position = self._positions.get(("grade_id", cell.claim))
        return cell.type == "code" or (position is not None and self.cells[position]["cell_type"] == "code")

    def is_text(self, position: int) -> bool:
        cell = self.cells[position]
        return cell["cell_type"] == "markdown" and not cell["metadata"].get("nbgrader", {}).get("grade_id")

    def text_cell(self, position: int) -> SubmittedCell:
        cell = self.cells[position]
        attachments = cell.get("attachments", {})
        return SubmittedCell("markdown", _source(cell), id=cell.get("id"), attachments=attachments, is_released=True)

    def new_lines(self, cell: SubmittedCell) -> str:
        """Return the lines that the learner added to the released text in this cell."""
        source = untouched.OLD_SITE_TEXT.sub("", cell.source)
        if untouched.is_from_site(cell.source, cell.id) or self._all_lines.issuperset(_lines(source)):
            return ""
        unmatched = Counter(line for origin in self._origins(cell) for line in _lines(_source(self.cells[origin])))
        added = []
        for line in source.splitlines():
            unmatched[_normalized(line)] -= 1
            if unmatched[_normalized(line)] < 0:
                added.append(line)
        return re.sub(r"\n{3,}", "\n\n", "\n".join(added)).strip()

    def new_prose(self, cell: SubmittedCell) -> str:
        """Return the prose that the learner added to a code cell. A line that a formatter rewrapped is new, but its
        words aren't."""
        released = "".join(words_of(_source(self.cells[origin])) for origin in self._origins(cell))
        prose = "\n".join(PROSE.findall(without_snippets(self.new_lines(cell))))
        return "\n".join(line for line in prose.split("\n") if not (WORD.search(line) and words_of(line) in released))

    def is_unedited(self, cell: SubmittedCell) -> bool:
        """Return whether the cell is unchanged from some release. The build derives a cell's ID from its text."""
        return untouched.is_provided(self._assignment, cell.type, cell.source, cell.id)


def restore(cells: list[SubmittedCell], versions: Sequence[Data], language: str | None) -> Restored:
    """Apply the rules above. `versions` has the released notebook in each language; without any, nothing changes."""
    if not versions:
        return Restored(cells)
    release = Release(versions, cells, language)
    findings = []
    notes: _Notes = {}
    edited_numbers = []
    for cell, following in zip(cells, [*cells[1:], None], strict=True):
        if cell.is_assignment or cell.type == "code" or not (text := release.new_lines(cell)):
            continue
        if release.is_unedited(cell):
            if following and following.is_assignment and following.is_assignment.is_written:
                notes[cell] = replace(cell, is_note=True)  # its ID tells a report that the course wrote it
                notes[cell]._is_old_question = True
        elif release.position(cell) is None:
            notes[cell] = replace(cell, is_note=True)
        else:
            notes[cell] = replace(cell, id=None, source=text, is_note=True)
            edited_numbers.append(cell.number)
    if edited_numbers:
        text = N_(
            "The instructions were edited (cells: {numbers}). The feedback shows the original text, with your "
            "edits quoted separately."
        )
        findings.append(_(text, numbers=", ".join(map(str, edited_numbers[:10]))))
    result = Restored(list(_merge(cells, notes, release)), findings)
    _flag_misplaced(cells, release, result)
    return result


def _merge(cells: list[SubmittedCell], notes: _Notes, release: Release) -> Iterator[SubmittedCell]:
    """Interleave the released text with the submission.

    Each text cell precedes the same code or answer cell (its *anchor*) as in the release, wherever the learner moved
    that cell, so a rubric can't be separated from its answer."""
    positions = {cell: release.position(cell) for cell in cells}
    anchors = {positions[cell]: cell for cell in reversed(cells) if cell.is_assignment or cell.type == "code"}
    # The positions of the text that precedes each anchor. The text after the last anchor is under None.
    text_before: dict[SubmittedCell | None, deque[int]] = {None: deque()}
    for position in range(len(release.cells)):
        if position in anchors:
            text_before[anchors[position]] = text_before[None]
            text_before[None] = deque()
        elif release.is_text(position):
            text_before[None].append(position)
    upcoming_anchors = (cell for cell in cells if cell in text_before)
    pending = text_before[next(upcoming_anchors, None)]
    for cell in cells:
        while pending and (cell in text_before or positions[cell] in pending):
            yield release.text_cell(pending.popleft())
        if cell in text_before:
            pending = text_before[next(upcoming_anchors, None)]
        if cell.is_assignment or cell.type == "code":
            yield cell
        elif cell in notes:
            yield notes[cell]
    yield from map(release.text_cell, pending)


def _flag_misplaced(cells: list[SubmittedCell], release: Release, result: Restored) -> None:
    """Apply rule 3 to `result`. A cell is near a written answer if no other assignment cell is between them."""
    gaps: list[dict[int, str]] = [{}]  # the learner's prose before each assignment cell and after the last, by number
    program_numbers = set()
    for cell in cells:
        if cell.is_assignment:
            gaps.append({})
        elif not release.is_unedited(cell):
            text = release.new_lines(cell)
            words_min = 1
            is_program = release.is_code(cell) and defined_names(cell.source)
            if is_program:
                program_numbers.add(cell.number)
            if is_program or cell.type == "code":
                text = release.new_prose(cell)
                words_min = CODE_PROSE_WORDS
            if len(WORD.findall(text)) >= words_min:
                gaps[-1][cell.number] = text
    assigned = [(cell, cell.is_assignment) for cell in cells if cell.is_assignment]
    nearby = {cell: gaps[i] | gaps[i + 1] for i, (cell, original) in enumerate(assigned) if original.is_written}
    # Far from an answer, the comments in a working program are just comments.
    excluded = program_numbers | {number for texts in nearby.values() for number in texts}
    distant = {number: text for gap in gaps for number, text in gap.items() if number not in excluded}
    essays = {number: text for number, text in distant.items() if len(WORD.findall(text)) >= ESSAY_WORDS}
    for cell, original in assigned:
        if not (original.is_written and original.solution):
            continue
        is_blank = cell._is_starter or _normalized(cell.source) in ("", _normalized(original.source))
        texts = nearby[cell] or (essays if is_blank else {})
        if not texts:
            continue
        result.nearby[original.grade_id] = hashlib.sha256(json.dumps([*texts.values()]).encode()).hexdigest()[:16]
        # A cell without a number was missing, which has a finding of its own.
        if is_blank and cell.number:
            result.misplaced.append(original.grade_id)
            text = N_(
                "Written answer `{id}` (cell {cell}) is blank, but cell {other} may contain your answer. If it does, "
                "move it into the answer cell. Until then, it's left for manual grading."
            )
            longest = max(texts, key=lambda number: len(texts[number]))
            result.findings.append(_(text, id=original.grade_id, cell=cell.number, other=longest))


def quoted(markdown: str) -> str:
    """Return the learner's text as a labeled block quote. Every line is prefixed, so nothing can end the quote."""
    return _block_quote(_("Student's text (not part of the assignment):"), markdown)


def _quoted_question(markdown: str) -> str:
    return _block_quote(_("The submitted notebook words this question differently:"), markdown)


def _block_quote(label: str, markdown: str) -> str:
    lines = [f"**{label}**", "", *markdown.splitlines()]
    return "\n".join(f"> {line}" for line in lines)


def _source(cell: Data) -> str:
    return "".join(cell["source"])


def _normalized(text: str) -> str:
    return " ".join(text.split())


def _lines(text: str) -> list[str]:
    return [_normalized(line) for line in text.splitlines() if line.strip()]
