"""Rubrics: recording the points earned for each criterion.

The earned points are stored as the last lines of nbgrader's comment, such as "✓ 3/3 How you sized the pools". That way
they're saved in the same transaction as the score, move with the gradebook, and appear in the student's feedback.

Every copy is scored against the installed table. Saved points are matched by their labels, or else by position, so a
criterion that replaces another keeps its place and points.
"""

from collections.abc import Sequence

from autograder.grades.rubric_lines import EARNED
from faultlab.authoring.rubric import Criterion


def join_comment(comment: str, earned: Sequence[float] | None, criteria: Sequence[Criterion]) -> str | None:
    """Return the gradebook's comment: the grader's own words, then one line per criterion."""
    lines = []
    if earned:
        for score, criterion in zip(earned, criteria, strict=True):
            partial_mark = "◐" if score else "✗"
            mark = "✓" if score == criterion.points else partial_mark
            lines.append(f"{mark} {score:g}/{criterion.points:g} {criterion.label}")
    return "\n\n".join(filter(None, [comment.strip(), "\n".join(lines)])) or None


def split_comment(stored: str | None, criteria: Sequence[Criterion]) -> tuple[str, list[float] | None]:
    """The inverse of `join_comment`. Lines that no longer fit the rubric stay in the comment, so nothing is lost."""
    lines = (stored or "").split("\n")
    matches = [match for line in lines if (match := EARNED.fullmatch(line))][-len(criteria) :]
    labels = [criterion.label for criterion in criteria]
    # The rubric may have been reordered or reworded since.
    if sorted(match["label"] for match in matches) == sorted(set(labels)):
        matches.sort(key=lambda match: labels.index(match["label"]))
    if not criteria or [float(match["possible"]) for match in matches] != [criterion.points for criterion in criteria]:
        return stored or "", None
    rubric_lines = {match[0] for match in matches}
    comment = "\n".join(line for line in lines if line not in rubric_lines).strip()
    return comment, [min(float(match["earned"]), float(match["possible"])) for match in matches]
