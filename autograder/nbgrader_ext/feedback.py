"""The learner's feedback page: each task's score and failures, then the notebook with a result card at each test."""

import contextlib
import copy
from dataclasses import replace
from functools import lru_cache
from pathlib import Path
from typing import Any, ClassVar

import jinja2
from nbconvert.exporters import HTMLExporter
from nbconvert.filters import Highlight2HTML
from nbgrader.preprocessors import GetGrades

from autograder.grades import (
    counting,
    page_summary,
    released,
    rubric_lines,
    score_summary,
    status,
    submission_times,
    syllabus,
)
from autograder.grades.record import Grade
from autograder.grades.syllabus_file import SyllabusError
from autograder.nbgrader_ext import explanation, unreleased
from autograder.nbgrader_ext import grades as nbgrader_ext_grades
from autograder.nbgrader_ext.markdown_html import markdown_to_html
from autograder.nbgrader_ext.recording import NO_RESPONSE, entries
from autograder.submissions.question_title import question_title
from autograder.submissions.sanitize import language_of
from faultlab.checks.judging.caps import CAPPED
from faultlab.checks.judging.results.summary import is_summary_cell
from faultlab.checks.judging.results.tasks import tasks_in
from faultlab.i18n import _, language, ngettext, number, speaking

TEMPLATES = Path(__file__).parent / "templates"


class GetScores(GetGrades):
    """nbgrader's GetGrades, extended with the grade that counts and the page's explanation of it."""

    def preprocess(self, nb: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        target = resources["nbgrader"]
        root = Path(self.config.CourseDirectory.get("root", "."))
        record = self._record(target)
        with unreleased.open_gradebook(target["db_url"]) as gradebook:
            submitted, grades, comments = entries(gradebook, target)
            graded_cells = [*submitted.notebook.grade_cells, *submitted.notebook.task_cells]
            points = {cell.name: cell.max_score for cell in graded_cells}
            for cell in nb.cells:
                metadata = cell.metadata.get("nbgrader", {})
                name = metadata.get("grade_id")
                if comment := comments.get(name):
                    metadata["comment"] = comment.comment
                if grade := grades.get(name):
                    metadata.update(score=grade.score, points=points[name], waits=bool(grade.needs_manual_grade))
                    metadata["changes"] = explanation.staff_changes(grade, metadata.get("comment") or "", points[name])
            notebooks = submitted.assignment.notebooks
            marks = frozenset(released.comment_mark(name, each.manual_comment) for name, each in comments.items())
            passed_over = counting.passed_over(root / "grading", target["assignment"], target["student"])
            target["stamp"] = released.stamp(record, passed_over, marks - {""})
            penalty = submitted.late_submission_penalty or 0
            stored_penalty = sum(each.late_submission_penalty or 0 for each in notebooks)
            # Add these up here, because nbgrader's own total scans every grade in the course.
            score = sum(grade.score for grade in grades.values())
            target["not_final"] = explanation.why_not_final(record, any(g.needs_manual_grade for g in grades.values()))
            if record:
                rules = syllabus.load(root / syllabus.FILE)
                target["whose_work"] = explanation.whose_work(gradebook, record.notebook, root / "grading", rules)
                target["lateness"] = explanation.lateness(record, rules)
                # An adjustment is for the whole assignment, so only one of its pages has it.
                if submitted.name == min(each.name for each in notebooks):
                    target["adjustment"] = record.notebook.adjustment
                    score += record.notebook.adjustment
                graded_status = status.status_of(submitted.assignment, complete=True)
                target["score_summary"] = page_summary.dumps(record.notebook.row, graded_status)
            else:
                target["whose_work"] = [explanation.name_of(gradebook, target["student"])]
                zone = submission_times.calendar_zone(root)
                target["score_summary"] = score_summary.dumps(submitted.assignment, zone)
        if record:
            # An nbgrader plugin may charge each notebook differently, so a stored penalty stands while it's current.
            if abs(record.notebook.penalty - stored_penalty) > 1e-5:
                penalty = record.notebook.penalty_on(score)
            target["late_percent"] = record.notebook.late.percent
            target["entered"] = record.entry
            if record.entry and record.score is not None:  # it's rescaled if the notebook's points have changed
                target["entered"] = replace(record.entry, new=record.score, points=record.max_score)
        target.update(score=max(0.0, score - penalty), max_score=sum(points.values()))
        # The page rounds to hundredths, and its subtraction still has to work out.
        target.update(before_penalty=score, late_penalty=round(score, 2) - round(target["score"], 2))
        return nb, resources

    def _record(self, target: dict[str, str]) -> Grade | None:
        """Return None if the work has no score in the course, as for a dropped student, to show what's stored."""
        with contextlib.suppress(SyllabusError):  # the commands that apply course.toml report it
            grade = nbgrader_ext_grades.of_student(
                self.config, target["db_url"], target["assignment"], target["student"]
            )
            if grade and (grade.notebook.score is not None or grade.notebook.status == status.UNGRADABLE):
                return grade
        return None


def summary(nb: Any) -> list[dict[str, Any]]:
    """Return each task's totals and the cells that need a word of explanation. Tasks with failures come first."""
    tasks = []
    for title, cells in tasks_in(nb.cells).items():
        grades = [cell.metadata.nbgrader for cell in cells]
        failed = [cell for cell in cells if _lost_points(cell) and not _is_blank(cell)]
        failed_checks = [cell for cell in failed if _is_untouched_check(cell)]
        # Sort last any check that lost points only because another check failed.
        failed_checks.sort(key=lambda cell: cell.metadata.get("faultlab", {}).get("cause") == CAPPED)
        task = {
            "title": title,
            "first": grades[0].grade_id,  # the task's link points to this cell
            "score": sum(metadata["score"] for metadata in grades),
            "points": sum(metadata["points"] for metadata in grades),
            "failed": failed,
            "fix_first": failed_checks[0].metadata.nbgrader.grade_id if len(failed_checks) > 1 else None,
            "blank": [cell for cell in cells if _lost_points(cell) and _is_blank(cell)],
            "noted": [cell for cell in cells if not _lost_points(cell) and _has_note(cell)],
        }
        tasks.append(task)
    return sorted(tasks, key=lambda task: not task["failed"])


def _question_titles(nb: Any) -> dict[str, str]:
    """Return the titles of the manually graded cells, by ID."""
    titles = {}
    for position, cell in enumerate(nb.cells):
        metadata = cell.metadata.get("nbgrader", {})
        if metadata.get("task") or (metadata.get("grade") and metadata.get("solution")):
            titles[metadata["grade_id"]] = question_title(nb.cells, position)
    return titles


def _lost_points(cell: Any) -> bool:
    metadata = cell.metadata.nbgrader
    return metadata.score < metadata.points and not metadata.get("waits")


def _is_untouched_check(cell: Any) -> bool:
    metadata = cell.metadata.nbgrader
    return cell.cell_type == "code" and not metadata.solution and not metadata.get("changes")


def _has_note(cell: Any) -> bool:
    metadata = cell.metadata.nbgrader
    words = rubric_lines.own_words(metadata.get("comment") or "")
    return bool(metadata.get("waits") or metadata.get("changes") or words not in ("", NO_RESPONSE))


def _is_blank(cell: Any) -> bool:
    """Whether it wasn't attempted, and staff have left it at that."""
    # A graded notebook's metadata records the status only as the title's first character: "○" is "not attempted".
    title = cell.metadata.get("faultlab", {}).get("title", "")
    return (title.startswith("○") or cell.metadata.nbgrader.get("comment") == NO_RESPONSE) and not _has_note(cell)


class _TemplateCache(jinja2.BytecodeCache):
    """Shares compiled templates between exporters. nbgrader creates one per page, and compiling dominates its time."""

    _code: ClassVar[dict[tuple[str, str], Any]] = {}

    def load_bytecode(self, bucket: Any) -> None:
        bucket.code = self._code.get((bucket.key, bucket.checksum))

    def dump_bytecode(self, bucket: Any) -> None:
        self._code[bucket.key, bucket.checksum] = bucket.code


@lru_cache(maxsize=256)  # most cells are the same for the whole class
def _highlight(source: str) -> str:
    return Highlight2HTML(pygments_lexer="python")(source)


class FeedbackExporter(HTMLExporter):
    """Renders the feedback page as one self-contained file, in the notebook's language."""

    def __init__(self, **kwargs: Any) -> None:
        # Arguments override the configuration, where Formgrader sets its own template.
        template = {"template_name": "faultlab-feedback", "extra_template_basedirs": [str(TEMPLATES)]}
        super().__init__(**{**kwargs, **template, "optimistic_validation": True})

    def from_notebook_node(self, nb: Any, resources: Any = None, **kw: Any) -> tuple[str, dict[str, Any]]:
        # The page starts with a summary of its own.
        nb = copy.copy(nb)
        nb.cells = [cell for cell in nb.cells if "nbgrader" in cell.metadata or not is_summary_cell(cell.source)]
        with speaking(language_of(nb)):
            resources = self._init_resources(resources or {})
            resources["faultlab"] = {
                "say": _,
                "ngettext": ngettext,
                "number": number,
                "language": language(),
                "summary": summary,
                "own_words": rubric_lines.own_words,
                "questions": _question_titles(nb),
            }
            self.environment.bytecode_cache = _TemplateCache()
            self.register_filter("highlight_code", lambda source, metadata=None: _highlight(source))
            self.register_filter("markdown2html", markdown_to_html)
            # Skip HTMLExporter's method, which reparses the whole page to add attributes that we don't need.
            return super(HTMLExporter, self).from_notebook_node(nb, resources, **kw)
