"""The plugin for `nbgrader export`. It renders the grade record (`grades/record.py`)."""

import csv
from pathlib import Path

from nbgrader.api import Gradebook
from nbgrader.plugins import CsvExportPlugin

from autograder.grades import compute, enrollment, syllabus, syllabus_dates
from autograder.grades.status import Folders, as_text
from autograder.grades.syllabus_file import SyllabusError
from autograder.grades.text import Row
from faultlab.atomic import output_path
from faultlab.i18n import _


class StatusExport(CsvExportPlugin):
    """nbgrader's CSV export, plus a `status` column. A missing grade is exported as an empty score rather than 0."""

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
        students = set(map(str, self.student))
        exported = self._rows(gradebook, assignments=set(map(str, self.assignment)))
        with output_path(path) as temporary, open(temporary, "w", encoding="utf-8", newline="") as file:
            writer = csv.DictWriter(file, self.KEYS)
            writer.writeheader()
            for row in exported:
                if not students or row["student_id"] in students:
                    writer.writerow({key: as_text(row[key]) for key in self.KEYS if row[key] is not None})

    def _rows(self, gradebook: Gradebook, assignments: set[str]) -> list[Row]:
        """Return the rows for `assignments` (all, if empty) with `course.toml` applied. Exits if any is outdated."""
        # Under nbgrader's command line, `coursedir.config` doesn't have our settings.
        folders = Folders(self.config)
        grading = Path(folders.root, "grading")
        try:
            course_syllabus = syllabus.load(Path(folders.root, syllabus.FILE))
            record = compute.class_grades(gradebook, folders, course_syllabus, sorted(assignments))
            dropped = enrollment.Enrollment.read(grading).dropped
        except (enrollment.EnrollmentError, SyllabusError) as error:
            raise SystemExit(str(error)) from error
        if record.outdated:
            raise SystemExit(syllabus_dates.outdated_note(record.outdated))
        for warning in record.warnings:
            self.log.warning("%s", warning)
        if dropped:
            self.log.warning("%s", _("Left out dropped students: {names}.", names=", ".join(dropped)))
        return record.rows
