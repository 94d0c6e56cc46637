"""The page that a learner reads: what failed and a sum for each task, then the notebook with a card at each test."""

from __future__ import annotations

import copy
from functools import lru_cache
from pathlib import Path
from typing import Any, ClassVar

import jinja2
from nbconvert.exporters import HTMLExporter
from nbconvert.filters import Highlight2HTML
from nbgrader.api import Gradebook
from nbgrader.preprocessors import GetGrades

from autograder.grades import _entered, _submission_times, score_summary
from autograder.nbgrader_ext.markdown_html import markdown_to_html
from autograder.nbgrader_ext.recording import NO_RESPONSE, entries
from autograder.submissions.student_ids import key
from faultlab.checks.judging._money import HALVED
from faultlab.checks.judging.summary import is_summary_cell
from faultlab.checks.judging.tasks import tasks_in
from faultlab.i18n import LANGUAGES, _, language, ngettext, number, speaking

TEMPLATES = Path(__file__).parent / "templates"


class GetScores(GetGrades):
    """nbgrader's GetGrades, which also says where there is no score yet."""

    def preprocess(self, nb: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        with Gradebook(resources["nbgrader"]["db_url"]) as gradebook:
            notebook, grades, comments = entries(gradebook, resources["nbgrader"])
            points = {c.name: c.max_score for c in [*notebook.notebook.grade_cells, *notebook.notebook.task_cells]}
            for about in (cell.metadata.get("nbgrader", {}) for cell in nb.cells):
                name = about.get("grade_id")
                if comment := comments.get(name):
                    about["comment"] = comment.comment
                if grade := grades.get(name):
                    waits = bool(grade.needs_manual_grade and grade.manual_score is None)
                    about.update(score=grade.score, points=points[name], waits=waits)
            penalty = notebook.late_submission_penalty or 0
            # nbgrader's own sum reads every grade of the course.
            score = sum(grade.score for grade in grades.values())
            zone = _submission_times.calendar_zone(Path(self.config.CourseDirectory.get("root", ".")))
            resources["nbgrader"]["score_summary"] = score_summary.dumps(notebook.assignment, zone)
        resources["nbgrader"].update(score=score - penalty, max_score=sum(points.values()), late_penalty=penalty)
        about = resources["nbgrader"]
        grading = Path(self.config.CourseDirectory.get("root", "."), "grading")
        about["entered"] = _entered.read(grading).get((about["assignment"], key(about["student"])))
        return nb, resources


def summary(nb: Any) -> list[dict[str, Any]]:
    """For each task its sum, and the cells that lost points or wait for a person. What failed comes first."""
    tasks = []
    for title, cells in tasks_in(nb.cells).items():
        scores = [cell.metadata.nbgrader for cell in cells]
        task: dict[str, Any] = {"title": title, "first": scores[0].grade_id}
        task |= {name: sum(about[name] for about in scores) for name in ("score", "points")}
        task["failed"] = [cell for cell in cells if _has_failed(cell) and not _is_blank(cell)]
        checks = [cell for cell in task["failed"] if cell.cell_type == "code" and not cell.metadata.nbgrader.solution]
        checks.sort(key=lambda cell: cell.metadata.get("faultlab", {}).get("cause") == HALVED)
        task["fix_first"] = checks[0].metadata.nbgrader.grade_id if len(checks) > 1 else None
        task["blank"] = [cell for cell in cells if _has_failed(cell) and _is_blank(cell)]
        task["waiting"] = [cell for cell in cells if cell.metadata.nbgrader.get("waits")]
        tasks.append(task)
    return sorted(tasks, key=lambda task: not task["failed"])


def _has_failed(cell: Any) -> bool:
    about = cell.metadata.nbgrader
    return about.score < about.points and not about.get("waits")


def _is_blank(cell: Any) -> bool:
    title = cell.metadata.get("faultlab", {}).get("title", "")
    return title.startswith("○") or cell.metadata.nbgrader.get("comment") == NO_RESPONSE


class _Compiled(jinja2.BytecodeCache):
    """nbgrader makes an exporter for each page, and to compile the templates takes longer than all the rest."""

    kept: ClassVar[dict[tuple[str, str], Any]] = {}

    def load_bytecode(self, bucket: Any) -> None:
        bucket.code = self.kept.get((bucket.key, bucket.checksum))

    def dump_bytecode(self, bucket: Any) -> None:
        self.kept[bucket.key, bucket.checksum] = bucket.code


@lru_cache(maxsize=256)  # most cells are the same for the whole class
def _highlighted(source: str) -> str:
    return Highlight2HTML(pygments_lexer="python")(source)


class FeedbackExporter(HTMLExporter):
    """The feedback page: one file without a network, in the language of the notebook."""

    def __init__(self, **kwargs: Any) -> None:
        # Given here they stand above the configuration, where the formgrader puts its own template.
        own = {"template_name": "faultlab-feedback", "extra_template_basedirs": [str(TEMPLATES)]}
        super().__init__(**{**kwargs, **own, "optimistic_validation": True})

    def from_notebook_node(self, nb: Any, resources: Any = None, **kw: Any) -> tuple[str, dict[str, Any]]:
        spoken = nb.metadata.get("faultlab", {}).get("language")
        # The page starts with a summary of its own.
        nb = copy.copy(nb)
        nb.cells = [cell for cell in nb.cells if "nbgrader" in cell.metadata or not is_summary_cell(cell.source)]
        with speaking(spoken if spoken in LANGUAGES else None):
            resources = self._init_resources(resources or {})
            resources["faultlab"] = {
                "say": _,
                "ngettext": ngettext,
                "number": number,
                "language": language(),
                "summary": summary,
            }
            self.environment.bytecode_cache = _Compiled()
            self.register_filter("highlight_code", lambda source, metadata=None: _highlighted(source))
            self.register_filter("markdown2html", markdown_to_html)
            # HTMLExporter's own method parses the whole page once more, for attributes that this page does not need.
            return super(HTMLExporter, self).from_notebook_node(nb, resources, **kw)
