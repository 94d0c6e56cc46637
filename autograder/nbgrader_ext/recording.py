"""From verdicts to the gradebook and to `verdicts.json`.

1. A cell that we failed to judge has no score, and waits for a person.
2. A person's score is never replaced. They are asked to look again only if the answer has changed. The answer of a
   written cell is its text, its images, and any text the learner added around it. If it's the last graded cell,
   the code below it counts too. The answer of a test is all code above it, and the files beside the notebook.
3. The scores of a notebook are saved together or not at all.
"""

from __future__ import annotations

import hashlib
import json
from pathlib import Path
from typing import Any

from nbgrader.api import BaseCell, Comment, Grade, Gradebook, MissingEntry
from nbgrader.preprocessors import SaveAutoGrades
from nbgrader.utils import compute_checksum, determine_grade, is_grade, is_solution, is_task

from autograder.grades.status import RECORD
from autograder.submissions.files import digest
from faultlab._compat import retired_names
from faultlab.atomic import atomic_write
from faultlab.checks.judging.summary import is_summary_cell

__getattr__ = retired_names(__name__)

NO_RESPONSE = "No response."  # as nbgrader writes it


def entries(gradebook: Gradebook, about: dict[str, str]) -> tuple[Any, dict[str, Any], dict[str, Any]]:
    """A submitted notebook, with its grades and its comments by cell. nbgrader's steps make a query for each cell."""
    notebook = gradebook.find_submission_notebook(about["notebook"], about["assignment"], about["student"])

    def by_cell(kind: Any) -> dict[str, Any]:
        found = gradebook.db.query(BaseCell.name, kind).join(kind, kind.cell_id == BaseCell.id)
        return dict(found.filter(kind.notebook_id == notebook.id).all())

    return notebook, by_cell(Grade), by_cell(Comment)


def answers_in(nb: Any, files: dict[str, str], nearby: dict[str, str] | None = None) -> dict[str, str]:
    """For each graded cell a digest of the answer (rule 2)."""
    code = hashlib.sha256(json.dumps(files, sort_keys=True).encode())
    found = {}
    last = max((index for index, cell in enumerate(nb.cells) if is_grade(cell)), default=0)
    below = [c.source for c in nb.cells[last + 1 :] if c.cell_type == "code" and not is_summary_cell(c.source)]
    for index, cell in enumerate(nb.cells):
        if cell.cell_type == "code" and cell.source.strip():
            code.update(json.dumps(cell.source).encode())
        if is_grade(cell):
            name = cell.metadata.nbgrader.grade_id
            own = json.dumps([cell.source, cell.get("attachments", {})], sort_keys=True).encode()
            own += (nearby or {}).get(name, "").encode()
            if index == last:
                own += "".join(json.dumps(source) for source in below if source.strip()).encode()
            found[name] = (digest(own) if is_solution(cell) else code.hexdigest())[:16]
    return found


def unchanged(record: dict[str, Any], before: dict[str, Any]) -> set[str]:
    """The cells whose answers are the same in two records. Of an older record only the whole submission is known."""
    then, now = before.get("submission", {}), record["submission"]
    # Digests also change when the instructor edits a test, so compare the submissions first.
    if then.get("sha256", "") == now.get("sha256") and then.get("files", now["files"]) == now["files"]:
        return set(record["answers"])
    return {name for name, answer in record["answers"].items() if before.get("answers", {}).get(name) == answer}


class SaveVerdicts(SaveAutoGrades):
    """nbgrader's SaveAutoGrades, with the judge's verdicts in place of what stands in the outputs."""

    def preprocess(self, nb: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        if "faultlab" not in resources:
            return super().preprocess(nb, resources)
        about, record = resources["nbgrader"], resources["faultlab"]["record"]
        folder = Path(resources["metadata"]["path"])
        history = folder.parents[2] / "history" / about["student"] / about["assignment"]
        with Gradebook(about["db_url"]) as gradebook:
            _notebook, grades, comments = entries(gradebook, about)
            before = _last_record(history, about["notebook"])
            # A gradebook from a backup may have a person's grades for still older work.
            is_current = all(
                grades[name].auto_score == v["score"]
                for name, v in before.get("verdicts", {}).items()
                if name in grades
            )
            self._save(nb, record, grades, comments, unchanged(record, before) if is_current else set())
            gradebook.db.commit()
        text = json.dumps(record, ensure_ascii=False, indent=1, sort_keys=True) + "\n"
        stamp = record["judged_at"].replace(":", "").replace("+0000", "Z")
        history.mkdir(parents=True, exist_ok=True)
        # No regrade removes the second one.
        for path in (folder / RECORD, history / f"{stamp}-{about['notebook']}.json"):
            atomic_write(path, text)
        return nb, resources

    def _save(
        self, nb: Any, record: dict[str, Any], grades: dict[str, Any], comments: dict[str, Any], same: set[str]
    ) -> None:
        state = record["submission"]
        for cell in nb.cells:
            name = cell.metadata.get("nbgrader", {}).get("grade_id")
            unknown = state.get("ungradable") or name in state.get("doubtful", ())
            if is_grade(cell):
                verdict, grade = record["verdicts"].get(name), grades[name]
                score = verdict["score"] if verdict else determine_grade(cell, self.log)[0]
                if score is None and not cell.metadata.nbgrader.points:
                    score = 0.0  # a dropped question has nothing to grade
                grade.auto_score = None if unknown else score
                if grade.manual_score is None:
                    grade.needs_manual_grade = grade.auto_score is None
                elif name not in same:
                    grade.needs_manual_grade = True
            if is_solution(cell) or is_task(cell):
                is_blank = is_solution(cell) and cell.metadata.nbgrader.get("checksum") == compute_checksum(cell)
                comments[name].auto_comment = NO_RESPONSE if is_blank and not unknown else None


def is_recorded(gradebook: Gradebook, graded: Path) -> bool:
    """Whether the gradebook has the scores that the record in the folder `graded` tells of."""
    try:
        record = json.loads((graded / RECORD).read_text(encoding="utf-8"))
        found = gradebook.find_submission_notebook(record["notebook"], record["assignment"], record["student"])
    except (OSError, ValueError, KeyError, MissingEntry):
        return False
    if "answers" in record and any(cell.name not in record["answers"] for cell in found.notebook.grade_cells):
        return False  # a task was added since
    points = record.get("points") or {name: verdict.get("points") for name, verdict in record["verdicts"].items()}
    if any(points.get(cell.name) not in (None, cell.max_score) for cell in found.notebook.grade_cells):
        return False
    cells = gradebook.db.query(BaseCell.name, Grade.auto_score).join(Grade, Grade.cell_id == BaseCell.id)
    scores = dict(cells.filter(Grade.notebook_id == found.id).all())
    return all(scores.get(name) == verdict["score"] for name, verdict in record["verdicts"].items())


def _last_record(history: Path, notebook: str) -> dict[str, Any]:
    try:
        return json.loads(max(history.glob(f"*Z-{notebook}.json")).read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return {}
