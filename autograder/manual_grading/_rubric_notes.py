"""Shows a criterion's note about earlier copies (see `rubric`) only for a student whose copy lacks that criterion."""

from collections.abc import Collection
from dataclasses import replace

from autograder.manual_grading.questions import Question
from autograder.submissions import files, sanitize
from autograder.workflow.course import Course
from faultlab.authoring._rubric import Criterion, without_notes


def hidden(question: Question) -> Question:
    """Return the question without any notes."""
    versions = {}
    for language, cells in question.versions.items():
        versions[language] = [{**cell, "source": without_notes("".join(cell["source"]))} for cell in cells]
    return replace(question, versions=versions)


def criteria(question: Question, language: str | None = None, noted: Collection[int] = ()) -> list[Criterion]:
    """Return the rubric, in which only the criteria at the `noted` positions keep their notes."""
    with_notes, plain = question.criteria(language), hidden(question).criteria(language)
    if len(plain) != len(with_notes):  # a semicolon in a note changes how its row splits
        return with_notes
    return [with_notes[position] if position in noted else criterion for position, criterion in enumerate(plain)]


def needed(course: Course, question: Question, student: str) -> set[int]:
    """Return the positions of the criteria that have a note, and that this student's copy words differently."""
    pairs = zip(question.criteria(), criteria(question), strict=True)
    positions = {position for position, (noted, plain) in enumerate(pairs) if noted != plain}
    if not positions:
        return positions
    text = _submitted_text(course, question, student)
    for language in question.versions:
        current = criteria(question, language)
        positions = {position for position in positions if " ".join(current[position].text.split()) not in text}
    return positions


def _submitted_text(course: Course, question: Question, student: str) -> str:
    """The autograded notebook won't do, because it has the current instructions. Unreadable work keeps every note."""
    try:
        path = files.notebook_named(course.grading / "submitted" / student / question.assignment, question.notebook)
        cells = list(sanitize.cells_in(sanitize.read(path.read_bytes()))) if path else []
    except (OSError, RecursionError, sanitize.Ungradable):
        return ""
    return " ".join(word for cell in cells if cell.type == "markdown" for word in cell.source.split())
