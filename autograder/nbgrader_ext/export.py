"""The plugin for `nbgrader export`. The rows come from `grades/status.py`."""

from __future__ import annotations

import csv
from pathlib import Path
from typing import Any

from nbgrader.api import Gradebook
from nbgrader.plugins import CsvExportPlugin

from autograder.grades import _entered, enrollment, syllabus, syllabus_dates
from autograder.grades.enrollment import EnrollmentError
from autograder.grades.status import Folders, as_text, rows
from faultlab.atomic import output_path
from faultlab.i18n import _


class StatusExport(CsvExportPlugin):
    """nbgrader's CSV with one more column, `status`; where there is no grade the score is empty, not 0."""

    KEYS = (
        "assignment",
        "duedate",
        "timestamp",
        "student_id",
        "last_name",
        "first_name",
        "email",
        "raw_score",
        "late_submission_penalty",
        "score",
        "max_score",
        "status",
    )

    def export(self, gradebook: Gradebook) -> None:
        path = self.to or "grades.csv"
        self.log.info("Exporting grades to %s", path)
        students, assignments = ({str(x) for x in chosen} for chosen in (self.student, self.assignment))
        found = self._rows(gradebook, assignments)
        with output_path(path) as temporary, open(temporary, "w", encoding="utf-8", newline="") as file:
            writer = csv.DictWriter(file, self.KEYS)
            writer.writeheader()
            for row in found:
                if students and row["student_id"] not in students:
                    continue
                writer.writerow({k: "" if row[k] is None else as_text(row[k]) for k in self.KEYS})

    def _rows(self, gradebook: Gradebook, assignments: set[str]) -> list[dict[str, Any]]:
        """The rows as `course.toml` has them. Exits with one line rather than export an outdated penalty."""
        # Under nbgrader's command line, `coursedir.config` doesn't have our settings.
        course = Folders(self.config)
        root, grading = Path(course.root), Path(course.root, "grading")
        try:
            plan, everything = syllabus.load(root / syllabus.FILE), list(rows(gradebook, course))
            chosen = (row for row in everything if not assignments or row["assignment"] in assignments)
            found, outdated = syllabus_dates.current_rows(chosen, plan, grading)
            entries, dropped = _entered.read(grading), enrollment.Enrollment.read(grading).dropped
            people = _entered.class_list(everything, () if everything else gradebook.students, grading)
        except (EnrollmentError, syllabus.SyllabusError) as error:
            raise SystemExit(str(error)) from error
        if outdated:
            raise SystemExit(syllabus_dates.outdated_note(outdated))
        found = _entered.apply(found, people, entries, plan)
        found = [row for row in found if not assignments or row["assignment"] in assignments]
        for warning in _entered.warnings(found, entries, plan):
            self.log.warning("%s", warning)
        if dropped:
            self.log.warning("%s", _("Left out dropped students: {names}.", names=", ".join(dropped)))
        return found
