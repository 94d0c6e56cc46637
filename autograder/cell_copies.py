"""Decide which copy of an assignment cell counts. Duplicating or splitting a cell in JupyterLab copies its grade_id.

1. Code runs top to bottom, so the answer is the last code copy above its tests. Later copies don't move the tests.
2. A raw or Markdown copy of a code cell never runs.
3. If the only copy is raw or Markdown, it was probably changed by accident, so it runs, unless a code cell replaces it.
4. If the copies above the tests are untouched and an edited one sits below them, the edited one is the answer.
"""

from __future__ import annotations

import re
import sys
from collections import defaultdict

from autograder.notebook_cells import SubmittedCell, Trusted
from faultlab.i18n import N_, _

NUMBERS_SHOWN_MAX = 10
# These match text rather than a syntax tree, because a cell may contain magics or a syntax error.
DEFINITION = re.compile(r"^(?:(?:async )?def|class) +(\w+)|^(\w+(?:, *\w+)*) *(?::[^=\n]{1,200})?=(?!=)", re.MULTILINE)
IMPORT = re.compile(r"^from +\S+ +import +(\([^()]*\)|.*)", re.MULTILINE)
RUN_MAGIC = re.compile(r"^%run ", re.MULTILINE)


def choose(cells: list[SubmittedCell], trusted: list[Trusted]) -> list[str]:
    """Mark the copy of each assignment cell that counts. Returns a finding for each cell with several copies."""
    claimed = defaultdict(list)
    for cell in cells:
        claimed[cell.claim].append(cell)
    findings = []
    # Going bottom to top tells us where the next test is.
    next_test = cells[-1].number + 1
    for original in reversed(trusted):
        if not (copies := claimed[original.grade_id]):
            continue
        chosen = _choose_one(copies, original, next_test)
        chosen.is_assignment = original
        if original.is_test:
            next_test = chosen.number
        if len(copies) > 1:
            findings.append(_describe(copies, chosen, original))
    return findings[::-1]


def _choose_one(copies: list[SubmittedCell], original: Trusted, next_test: int) -> SubmittedCell:
    if original.cell_type == "code":
        copies = [cell for cell in copies if cell.type == "code"] or copies
    # We expect a learner to edit an answer and to leave a test alone.
    expected = [
        c for c in copies if c.source.strip() and (c.source.strip() == original.source.strip()) is original.locked
    ]
    if original.is_written:
        return (expected or copies)[-1]
    if original.locked:
        copies = expected or copies
        return next((cell for cell in reversed(copies) if cell.number < next_test), copies[0])
    above = [cell for cell in copies if cell.number < next_test]
    if expected and expected[0].number > next_test:
        return expected[-1]
    return (above or copies)[-1]


def _describe(copies: list[SubmittedCell], chosen: SubmittedCell, original: Trusted) -> str:
    numbers = ", ".join(str(cell.number) for cell in copies[:NUMBERS_SHOWN_MAX])
    if len(copies) > NUMBERS_SHOWN_MAX:
        numbers += ", ..."
    text = N_("Cells {numbers} are all copies of `{id}`. Cell {n} counts.")
    finding = _(text, numbers=numbers, id=original.grade_id, n=chosen.number)
    if original.solution and original.cell_type == "code":
        finding += " " + _("Code cells run from top to bottom; raw and Markdown copies don't run.")
    return finding


def keep_disabled(cells: list[SubmittedCell], trusted: list[Trusted]) -> list[str]:
    """Apply rule 3: leave a disabled answer cell disabled if a code cell defines what the tests need from it."""
    disabled = [
        (cell, original)
        for cell in cells
        if (original := cell.is_assignment) and original.solution and original.cell_type == "code" != cell.type
    ]
    if not disabled:
        return []
    tested = {name for test in trusted if test.is_test for name in re.findall(r"\w+", test.source)}
    live = [(cell.number, defined_names(cell.source)) for cell in cells if cell.type == "code"]
    findings = []
    for cell, original in disabled:
        needed = (defined_names(cell.source) | defined_names(original.source)) & tested
        replacements = [number for number, names in live if names & needed]
        replacements = replacements or [number for number, names in live if "*" in names]
        if replacements:
            cell.is_assignment = None
            text = N_("Answer cell `{id}` isn't a code cell, so it doesn't run. The code in cell {n} counts instead.")
            findings.append(_(text, id=original.grade_id, n=replacements[-1]))
    return findings


def defined_names(source: str) -> set[str]:
    """The top-level names a cell defines. "*" means it loads names from a file of the learner's."""
    found = [part for groups in DEFINITION.findall(source) for part in groups]
    found += [match[1] for match in IMPORT.finditer(source) if not _is_library_import(match[0])]
    names = {name for part in found for name in re.findall(r"\w+|\*", part)}
    return names | {"*"} if RUN_MAGIC.search(source) else names


def _is_library_import(line: str) -> bool:
    package = line.split()[1].partition(".")[0]
    return package == "faultlab" or package in sys.stdlib_module_names
