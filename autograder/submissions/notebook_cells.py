"""The two kinds of cell the sanitizer (`sanitize.py`) compares: the assignment's and the submission's."""

import re
from dataclasses import dataclass, field
from typing import Any

Data = dict[str, Any]
# The call that a failed check's card suggests for reproducing the failure.
SNIPPET = re.compile(r'''^check\("[\w.]+"(?:, \w+)*(?:, seed=-?\d+|, case=r?"""(?:(?!""").)*""")?\)''', re.M | re.S)


def without_snippets(source: str) -> str:
    """Return a cell's code without the snippets that the learner pasted into it, which aren't their own work."""
    return SNIPPET.sub("", source)


@dataclass(frozen=True)
class Trusted:
    """An assignment cell as recorded in the gradebook, where the learner can't change it."""

    grade_id: str
    cell_type: str
    source: str
    checksum: str | None = None
    locked: bool = False
    grade: bool = False
    solution: bool = False
    task: bool = False
    points: float | None = None

    @property
    def is_test(self) -> bool:
        return self.grade and not self.solution and self.cell_type == "code"

    @property
    def is_written(self) -> bool:
        return self.cell_type == "markdown" and (self.solution or self.task)

    def metadata(self) -> Data:
        metadata: Data = {
            "grade": self.grade,
            "grade_id": self.grade_id,
            "locked": self.locked,
            "schema_version": 3,
            "solution": self.solution,
            "task": self.task,
            "cell_type": self.cell_type,
        }
        if self.checksum:
            metadata["checksum"] = self.checksum
        if self.points is not None:
            metadata["points"] = self.points
        return metadata


@dataclass(eq=False)
class SubmittedCell:
    """A cell as it was submitted. `claim` is the grade_id in its metadata, and `number` counts all cells from 1."""

    type: str
    source: str
    claim: str | None = None
    id: str | None = None
    about: Data = field(default_factory=dict)  # its nbgrader metadata
    attachments: Data = field(default_factory=dict)
    is_assignment: Trusted | None = None  # the assignment cell that it counts as, if any
    number: int = 0  # 0 if the cell wasn't in the submission
    structure: Data = field(default_factory=dict)  # its `faultlab` metadata
    # Set by `instructions.py`: text from the released notebook, or the learner's text outside an answer cell.
    is_released: bool = False
    is_note: bool = False
    _is_old_question: bool = field(default=False, init=False)
    # An untouched answer. The gradebook's starter may be in the other language, or from another release.
    _is_starter: bool = field(default=False, init=False)

    def as_data(self) -> Data:
        metadata = {"nbgrader": {**self.about, "grade_id": self.claim}} if self.claim else {}
        if isinstance(self.structure.get("key"), str):
            metadata["faultlab"] = self.structure
        content = {"source": self.source, "attachments": self.attachments}
        return {"cell_type": self.type, "id": self.id or "", "metadata": metadata, **content}
