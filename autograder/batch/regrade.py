"""Track the progress of an assignment's latest regrade on disk, so that an interrupted one can resume.

Otherwise, an interruption would silently leave part of the class with grades from the old checks.
"""

import json
from pathlib import Path

from autograder.judge.job import Settings, versions
from autograder.submissions import files as submission_files
from faultlab.atomic import atomic_write


class Regrade:
    def __init__(self, grading: Path, assignment: str, settings: Settings) -> None:
        self._path = grading / f".regrade-{assignment}.json"
        private = {}
        if settings.private_dir:
            private = submission_files.beside(Path(settings.private_dir), links=True).digests()
        self._key = submission_files.digest(repr((settings, private, versions())).encode())
        try:
            saved = json.loads(self._path.read_text(encoding="utf-8"))
            self.left = set(saved["left"])  # the students that it hasn't regraded
            self.is_same = saved["key"] == self._key  # whether it used the current settings and checks
            self.has_ended = bool(saved["ended"])  # if so, those students failed to grade; if not, it was interrupted
        except OSError, ValueError, KeyError, TypeError:
            self.left = set()
            self.is_same = False
            self.has_ended = True

    def begin(self, students: list[str]) -> None:
        self.left = set(students)
        self.is_same = True
        self.has_ended = False
        self._save()

    def reached(self, student: str) -> None:
        """Record that a student has been regraded."""
        if self.is_same and student in self.left:
            self.left.remove(student)
            self._save()

    def end(self) -> None:
        if self.is_same:
            self.has_ended = True
            self._save()

    def _save(self) -> None:
        if self.left:
            atomic_write(self._path, json.dumps({"key": self._key, "left": sorted(self.left), "ended": self.has_ended}))
        else:
            self._path.unlink(missing_ok=True)
