"""The plugin for `nbgrader export`. It renders the grade record (`grades/record.py`)."""

import csv
from collections.abc import Sequence
from pathlib import Path

from nbgrader.api import Gradebook
from nbgrader.plugins import CsvExportPlugin

from autograder.grades import compute, enrollment, syllabus, syllabus_dates
from autograder.grades.record import EXPORTED, Grade
from autograder.grades.status import Folders
from autograder.grades.syllabus_file import SyllabusError
from faultlab.atomic import output_path
from faultlab.i18n import _


class StatusExport(CsvExportPlugin):
    """nbgrader's CSV export, plus a `status` column. A grade that's missing or waiting has an empty score."""

    def export(self, gradebook: Gradebook) -> None:
        path = self.to or "grades.csv"
        self.log.info("Exporting grades to %s", path)
        students = set(map(str, self.student))
        grades = self._grades(gradebook, assignments=set(map(str, self.assignment)))
        with output_path(path) as temporary, open(temporary, "w", encoding="utf-8", newline="") as file:
            writer = csv.writer(file)
            writer.writerow(EXPORTED)
            writer.writerows(grade.exported() for grade in grades if not students or grade.student in students)

    def _grades(self, gradebook: Gradebook, assignments: set[str]) -> Sequence[Grade]:
        """Return the grades for `assignments` (all, if empty) with `course.toml` applied. Exits if any is outdated."""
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
        return record.grades
