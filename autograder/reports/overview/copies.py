"""Finds similar work task by task, among the students and between a student and the published solutions.

Comparing whole notebooks would miss one copied task among several original ones.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from autograder.reports.overview import similarity
from autograder.submissions.notebook_cells import without_snippets
from faultlab.checks.judging.results.tasks import HEADING, POINTS
from faultlab.i18n import _

Cell = Mapping[str, Any]
_Texts = Mapping[str, Iterable[str]]
# The key for code outside the answer cells. It can't clash with a grade_id, which is never empty.
ELSEWHERE = ""


class Match(NamedTuple):
    """A student's answer overlaps with the published solution `source` by `share`."""

    share: float
    student: str
    source: str


@dataclass(frozen=True)
class Findings:
    """The suspiciously similar work in one answer cell, or in what `title` names if `cell` is empty."""

    title: str
    cell: str
    pairs: list[similarity.Pair]
    matches: list[Match]


def answers_in(cells: Iterable[Cell], kind: str) -> dict[str, list[str]]:
    """Return the text of the answer cells of one type, by grade_id. Any other code goes under ELSEWHERE."""
    answers = defaultdict(list)
    for cell in cells:
        metadata = cell["metadata"].get("nbgrader", {})
        if cell["cell_type"] == kind and (metadata.get("solution") or kind == "code"):
            key = metadata["grade_id"] if metadata.get("solution") else ELSEWHERE
            answers[key].append(without_snippets("".join(cell["source"])))
    return answers


def find(
    released: Sequence[Sequence[Cell]], published: _Texts, work: Iterable[tuple[str, _Texts]], kind: str
) -> list[Findings]:
    """Compare each student's `answers_in` with the other students' and with each published solution's texts.

    `released` has the assignment's cells in each language, starting with the one to use for titles."""
    starter = (text for cells in released for texts in answers_in(cells, kind).values() for text in texts)
    starter_runs = similarity.runs_of(starter, kind)
    solutions = ((name, text) for name, texts in published.items() for text in texts)
    sources = [(name, similarity.runs_of([text], kind) - starter_runs) for name, text in solutions]
    titles = dict(_titles(released[0], kind))
    runs_by_cell: dict[str, dict[str, set[int]]] = {cell_id: {} for cell_id in titles}
    runs_by_student: dict[str, set[int]] = defaultdict(set)
    for student, answers in work:
        for cell_id in answers.keys() & titles.keys():
            runs_by_cell[cell_id][student] = similarity.runs_of(answers[cell_id], kind) - starter_runs
            runs_by_student[student] |= runs_by_cell[cell_id][student]
    findings = [_compare(title, cell_id, runs_by_cell[cell_id], sources) for cell_id, title in titles.items()]
    # Compare whole submissions too, in case a copied answer was moved to another cell. Skip pairs already reported.
    paired = {(pair.one, pair.other) for finding in findings for pair in finding.pairs}
    matched = {match.student for finding in findings for match in finding.matches}
    moved = [pair for pair in similarity.pairs(runs_by_student) if (pair.one, pair.other) not in paired]
    moved = [pair for pair in moved if pair.one not in matched or pair.other not in matched]
    findings.append(Findings(_("Whole submission"), cell="", pairs=moved, matches=[]))
    return [finding for finding in findings if finding.pairs or finding.matches]


def _titles(cells: Iterable[Cell], kind: str) -> Iterator[tuple[str, str]]:
    """Yield (grade_id, the heading above it) for each answer cell of this type."""
    section = ""
    for cell in cells:
        metadata = cell["metadata"].get("nbgrader", {})
        if metadata.get("solution"):
            if cell["cell_type"] == kind:
                yield metadata["grade_id"], section
        elif cell["cell_type"] == "markdown":
            for heading in HEADING.findall("".join(cell["source"])):
                section = POINTS.sub("", heading).strip()
    yield ELSEWHERE, _("Other cells and modules")


def _compare(title: str, cell: str, runs: Mapping[str, set[int]], sources: list[tuple[str, set[int]]]) -> Findings:
    best: dict[str, Match] = {}
    for student, answer in runs.items():
        matches = (Match(similarity.overlap(answer, source), student, name) for name, source in sources)
        closest = max(matches, key=lambda match: match.share, default=None)
        if closest and closest.share >= similarity.ALIKE_MIN:
            best[student] = closest

    def share_a_source(pair: similarity.Pair) -> bool:
        return pair.one in best and pair.other in best and best[pair.one].source == best[pair.other].source

    pairs = [pair for pair in similarity.pairs(runs) if not share_a_source(pair)]
    return Findings(title, cell, pairs, sorted(best.values(), key=lambda match: (-match.share, match.student)))
