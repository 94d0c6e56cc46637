"""Decide which copy of an assignment cell counts. Duplicating or splitting a cell in JupyterLab copies its grade_id.

1. Code runs top to bottom, so the answer is the last code copy above its tests. Later copies don't move the tests.
2. A raw or Markdown copy of a code cell never runs.
3. If the only copy is raw or Markdown, it was probably changed by accident, so it runs, unless code cells above its
   tests define everything that the tests need from it.
4. If the copies above the tests are untouched and an edited one sits below them, the edited one is the answer.
5. A copy of a test further down counts if the learner redefined what it tests in between.
"""

from __future__ import annotations

import math
import re
import sys
from collections import defaultdict
from collections.abc import Mapping

from autograder.submissions.notebook_cells import SubmittedCell, Trusted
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
    # Going bottom to top tells us where an answer's tests are, and where the next test is.
    tests: list[float] = [math.inf]
    next_test, is_new_group = math.inf, True
    for original in reversed(trusted):
        if copies := claimed[original.grade_id]:
            if original.locked:
                chosen = _choose_test(_runnable(copies, original), original, next_test, cells)
                next_test = chosen.number
                tests = [next_test] if is_new_group else [*tests, next_test]
            else:
                chosen = _choose_answer(_runnable(copies, original), original, min(tests))
            chosen.is_assignment = original
            if len(copies) > 1:
                findings.append(_describe(copies, chosen, original, max(tests)))
        is_new_group = original.solution or (is_new_group and not copies)
    return findings[::-1]


def _runnable(copies: list[SubmittedCell], original: Trusted) -> list[SubmittedCell]:
    return [cell for cell in copies if cell.type == "code" == original.cell_type] or copies


def _choose_test(
    copies: list[SubmittedCell], original: Trusted, next_test: float, cells: list[SubmittedCell]
) -> SubmittedCell:
    copies = [cell for cell in copies if cell.source.strip() == original.source.strip()] or copies
    chosen = next((cell for cell in reversed(copies) if cell.number < next_test), copies[0])
    between = (cell for cell in cells if cell.type == "code" and chosen.number < cell.number < copies[-1].number)
    tested = _names_in(original)
    return copies[-1] if any(defined_names(cell.source) & tested for cell in between) else chosen


def _choose_answer(copies: list[SubmittedCell], original: Trusted, first_test: float) -> SubmittedCell:
    edited = [c for c in copies if not c._is_starter and c.source.strip() not in ("", original.source.strip())]
    if original.is_written or (edited and edited[0].number > first_test):
        return (edited or copies)[-1]
    return ([cell for cell in copies if cell.number < first_test] or copies)[-1]


def _describe(copies: list[SubmittedCell], chosen: SubmittedCell, original: Trusted, last_test: float) -> str:
    numbers = ", ".join(str(cell.number) for cell in copies[:NUMBERS_SHOWN_MAX])
    if len(copies) > NUMBERS_SHOWN_MAX:
        numbers += ", ..."
    finding = _("Cell `{id}` is duplicated (cells {numbers}).", id=original.grade_id, numbers=numbers)
    if not (original.solution and original.cell_type == "code"):
        return finding + " " + _("The grader uses cell {n}.", n=chosen.number)
    finding += " " + _("The grader uses cell {n}, the last copy that runs before the checks.", n=chosen.number)
    if later := [cell for cell in copies if cell.type == "code" and chosen.number < cell.number < last_test]:
        finding += " " + _("Cell {n} is a later copy, so the checks below it use its code instead.", n=later[-1].number)
    return finding


def keep_disabled(cells: list[SubmittedCell], trusted: list[Trusted], files: Mapping[str, bytes]) -> list[str]:
    """Apply rule 3. `files` are the submission's supporting files, which `import *` and `%run` may load."""
    disabled = [
        (cell, original)
        for cell in cells
        if (original := cell.is_assignment) and original.solution and original.cell_type == "code" != cell.type
    ]
    if not disabled:
        return []
    tests = [(c.number, _names_in(c.is_assignment)) for c in cells if c.is_assignment and c.is_assignment.is_test]
    tested = {name for test in trusted if test.is_test for name in _names_in(test)}
    modules = (data.decode(errors="replace") for name, data in files.items() if name.endswith(".py"))
    loadable = {name for module in modules for name in defined_names(module)}
    live = [(cell.number, defined_names(cell.source)) for cell in cells if cell.type == "code"]
    live = [(number, names | loadable if "*" in names else names) for number, names in live]
    findings = []
    for cell, original in disabled:
        needed = defined_names(cell.source) & tested or defined_names(original.source) & tested
        replacements = []
        for name in needed:
            first_test = min((number for number, names in tests if name in names), default=math.inf)
            replacements.append(max((n for n, names in live if name in names and n < first_test), default=0))
        if replacements and all(replacements):
            cell.is_assignment = None
            text = N_(
                "Answer cell `{id}` isn't a code cell, so it doesn't run. The grader uses the code in cell {n} instead."
            )
            findings.append(_(text, id=original.grade_id, n=max(replacements)))
    return findings


def _names_in(test: Trusted) -> set[str]:
    """The names a test uses. The quoted name of its check isn't one of them."""
    return set(re.findall(r"\w+", re.sub(r'"[^"]*"', "", test.source)))


def defined_names(source: str) -> set[str]:
    """The top-level names a cell defines. "*" means it loads names from a file of the learner's."""
    found = [part for groups in DEFINITION.findall(source) for part in groups]
    found += [match[1] for match in IMPORT.finditer(source) if not _is_library_import(match[0])]
    names = {name for part in found for name in re.findall(r"\w+|\*", part)}
    return names | {"*"} if RUN_MAGIC.search(source) else names


def _is_library_import(line: str) -> bool:
    package = line.split()[1].partition(".")[0]
    return package == "faultlab" or package in sys.stdlib_module_names
