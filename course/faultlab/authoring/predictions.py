"""Reads the comment that gives an exercise's prediction its choices. The build removes the comment from the text.

    <!-- predict
    Only A
    Only B => A: CLOSED\\nB: OPEN
    -->

1. Each line is a choice. The answer is followed by a regular expression, which the tests find in the demo's output.
2. A single line asks for a number. The expression's first group must capture that number.
3. A translation lists only its choices, in the same order. For a number, it needs no comment.
4. With `<!-- predict deferred`, the learner asks for the answer, because running the demo may not reveal it.
5. A bare `<!-- predict -->` gives a free-text box, for a question whose answer depends on the learner's own design.
"""

import re
from typing import NamedTuple, TypedDict

COMMENT = re.compile(r"\n*^<!-- predict( deferred)?\n(.*?)\n-->$|\n*^<!-- predict -->$", re.DOTALL | re.MULTILINE)
OPENING = re.compile(r"<!--\s*predict", re.IGNORECASE)
ARROW = " => "


class Comment(NamedTuple):
    choices: list[str]
    evidence: dict[int, str]  # the regular expression of each choice that has one, by index
    is_deferred: bool


class Prediction(TypedDict, total=False):
    choices: list[str]  # empty if the learner types a number
    answer: float  # the index of a choice, or the number
    deferred: bool


def split(text: str) -> tuple[str, Comment | None]:
    """Return a Markdown cell's text without its comment, and the comment. Raises ValueError if that's malformed."""
    match = COMMENT.search(text)
    rest = COMMENT.sub("", text, count=1)
    if OPENING.search(rest):
        raise ValueError("a cell can have one <!-- predict comment, with each choice and the --> on its own line")
    if not match:
        return text, None
    rows = [line.partition(ARROW) for line in (match[2] or "").splitlines()]
    evidence = {index: pattern for index, (_choice, _arrow, pattern) in enumerate(rows) if pattern}
    return rest, Comment([choice.strip() for choice, _arrow, _pattern in rows], evidence, bool(match[1]))


def describe(own: Comment | None, english: Comment | None) -> Prediction:
    """Return a cell's prediction, whose answer is in its English version. Raises ValueError if it's incomplete."""
    if english and not english.choices:
        return Prediction()
    if not english or len(english.evidence) != 1:
        raise ValueError(f"follow one choice with '{ARROW}' and a pattern from the demo's output, in the English cell")
    if len(english.choices) == 1:
        if not re.fullmatch(r"-?\d+(\.\d+)?", english.choices[0]):
            raise ValueError("a prediction needs either several choices or a number")
        return Prediction(choices=[], answer=float(english.choices[0]), deferred=english.is_deferred)
    if not own or len(own.choices) != len(english.choices):
        raise ValueError(f"translate the prediction's {len(english.choices)} choices")
    return Prediction(choices=own.choices, answer=min(english.evidence), deferred=english.is_deferred)
