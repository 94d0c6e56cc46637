"""The contents of an oral exam: a sheet of questions, each made of exhibits. All text is plain and translated."""

import re
from dataclasses import dataclass, field

Log = list[list[str]]  # a test case as [line of code, outcome] pairs, where the outcome may be ""


@dataclass(frozen=True)
class Exhibit:
    """A sentence, followed by code or output if there is any. `is_key` marks the expected answer."""

    caption: str
    text: str = ""
    is_key: bool = False


@dataclass(frozen=True)
class Question:
    """`shown` goes on the student's page, and `answer` on the examiner's."""

    heading: str
    task: str
    shown: list[Exhibit]
    answer: list[Exhibit]


@dataclass
class Sheet:
    """One student's questions, with notes for the examiner on what was skipped."""

    questions: list[Question] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    closed_book: int = 0  # how many of the first questions are asked with the notebook closed


def rounded(text: str) -> str:
    """Truncate each number with six or more decimals, such as a simulated time, to three."""
    return re.sub(r"(\d\.\d{3})\d{3,}", r"\1", text)
