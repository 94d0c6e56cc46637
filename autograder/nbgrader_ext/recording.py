"""Saves the judge's verdicts to the gradebook and to `verdicts.json`.

1. A cell that we failed to judge gets no score, and is flagged for manual grading.
2. When a written answer changes, its manual score and comment are set aside (`changed_answers.py`). The answer is
   its text, its images, and any text that the learner added around it. If it's the last graded cell, the code below
   it counts too. Where an answer only may have changed, the score stays and is flagged for review. That covers a test,
   whose answer is all the code above it and the supporting files, and a task cell, whose answer could be anywhere.
3. A notebook's scores are saved in one transaction.
"""

import hashlib
import json
from pathlib import Path
from typing import Any

from nbgrader.api import BaseCell, Comment, Grade, Gradebook
from nbgrader.preprocessors import SaveAutoGrades
from nbgrader.utils import compute_checksum, determine_grade, is_grade, is_solution, is_task

from autograder.grades.gradebook import Gradebook as Tables
from autograder.grades.status import RECORD, Record
from autograder.judge.job import versions
from autograder.nbgrader_ext.changed_answers import ChangedAnswers
from autograder.submissions.files import digest
from faultlab.atomic import atomic_write
from faultlab.checks.judging.results.summary import is_summary_cell

NO_RESPONSE = "No response."  # as nbgrader writes it


def entries(gradebook: Gradebook, about: dict[str, str]) -> tuple[Any, dict[str, Any], dict[str, Any]]:
    """Return the notebook that `about` (`resources["nbgrader"]`) names, and its grades and comments by cell name."""
    notebook = gradebook.find_submission_notebook(about["notebook"], about["assignment"], about["student"])

    def by_cell(model: Any) -> dict[str, Any]:  # one query, instead of nbgrader's query per cell
        query = gradebook.db.query(BaseCell.name, model).join(model, model.cell_id == BaseCell.id)
        return dict(query.filter(model.notebook_id == notebook.id).all())

    return notebook, by_cell(Grade), by_cell(Comment)


def answers_in(nb: Any, files: dict[str, str], nearby: dict[str, str] | None = None) -> dict[str, str]:
    """Return a digest of each graded cell's answer (rule 2).

    `files` has the digests of the supporting files, and `nearby` has those of the text around each written answer."""
    nearby = nearby or {}
    code_above = hashlib.sha256(json.dumps(files, sort_keys=True).encode())
    last_graded = max((index for index, cell in enumerate(nb.cells) if is_grade(cell)), default=0)
    code_below = [cell.source for cell in nb.cells[last_graded + 1 :] if cell.cell_type == "code"]
    code_below = [source for source in code_below if source.strip() and not is_summary_cell(source)]
    digests = {}
    for index, cell in enumerate(nb.cells):
        if cell.cell_type == "code" and cell.source.strip():
            code_above.update(json.dumps(cell.source).encode())
        if not is_grade(cell):
            continue
        name = cell.metadata.nbgrader.grade_id
        if is_solution(cell):
            answer = json.dumps([cell.source, cell.get("attachments", {})], sort_keys=True) + nearby.get(name, "")
            if index == last_graded:
                answer += "".join(map(json.dumps, code_below))
            digests[name] = digest(answer.encode())[:16]
        else:
            digests[name] = code_above.hexdigest()[:16]
    return digests


def unchanged(record: dict[str, Any], before: dict[str, Any]) -> set[str]:
    """Return the cells whose answers are the same in both records. An old record may lack the per-cell digests."""
    # Digests also change when the instructor edits a test, so compare the submissions first.
    if _is_same_submission(record, before):
        return set(record["answers"])
    return {name for name, answer in record["answers"].items() if before.get("answers", {}).get(name) == answer}


def _is_same_submission(record: dict[str, Any], before: dict[str, Any]) -> bool:
    old, new = before.get("submission", {}), record["submission"]
    return bool(old.get("sha256", "") == new.get("sha256") and old.get("files", new["files"]) == new["files"])


class SaveVerdicts(SaveAutoGrades):
    """nbgrader's SaveAutoGrades, except that scores come from the judge's verdicts instead of the cells' outputs."""

    def preprocess(self, nb: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        if "faultlab" not in resources:
            return super().preprocess(nb, resources)
        target = resources["nbgrader"]
        record = resources["faultlab"]["record"]
        folder = Path(resources["metadata"]["path"])
        history = folder.parents[2] / "history" / target["student"] / target["assignment"]  # in grading/
        changed = ChangedAnswers(folder.parents[2], target["student"], target["assignment"], target["notebook"])
        with Gradebook(target["db_url"]) as gradebook:
            _notebook, grades, comments = entries(gradebook, target)
            last_record = _last_record(history, target["notebook"])
            # A gradebook restored from a backup may predate the last record, so treat all its answers as changed.
            matches_gradebook = all(
                grades[name].auto_score == verdict["score"]
                for name, verdict in last_record.get("verdicts", {}).items()
                if name in grades
            )
            same_answers = unchanged(record, last_record) if matches_gradebook else set()
            old_answers = last_record.get("answers", {}) if matches_gradebook else {}
            submission = record["submission"]
            for cell in nb.cells:
                name = cell.metadata.get("nbgrader", {}).get("grade_id")
                # The sanitizer couldn't read the notebook or locate this written answer, so don't score it as blank.
                is_doubtful = submission.get("ungradable") or name in submission.get("doubtful", ())
                if is_grade(cell):
                    score = self._auto_score(cell, record["verdicts"].get(name))
                    # Credit for a blank cell is for something else in the notebook, which may still be there.
                    is_still_blank = grades[name].auto_score == score == 0 and bool(grades[name].manual_score)
                    grades[name].auto_score = None if is_doubtful else score
                    if is_solution(cell) and name in old_answers and name not in same_answers and not is_still_blank:
                        changed.swap(grades[name], comments[name], old_answers[name], record["answers"][name])
                    else:
                        _flag_for_review(grades[name], has_changed=name not in same_answers)
                elif is_task(cell) and last_record and not _is_same_submission(record, last_record):
                    _flag_for_review(grades[name], has_changed=True)
                if is_solution(cell) or is_task(cell):
                    is_blank = is_solution(cell) and cell.metadata.nbgrader.get("checksum") == compute_checksum(cell)
                    comments[name].auto_comment = NO_RESPONSE if is_blank and not is_doubtful else None
            gradebook.db.commit()
        text = json.dumps(record, ensure_ascii=False, indent=1, sort_keys=True) + "\n"
        timestamp = record["judged_at"].replace(":", "").replace("+0000", "Z")  # sorts by time, for `_last_record`
        history.mkdir(parents=True, exist_ok=True)
        atomic_write(folder / RECORD, text)
        atomic_write(history / f"{timestamp}-{target['notebook']}.json", text)  # this copy survives a regrade
        changed.forget_restored()
        return nb, resources

    def _auto_score(self, cell: Any, verdict: dict[str, Any] | None) -> float | None:
        score = verdict["score"] if verdict else determine_grade(cell, self.log)[0]
        if score is None and not cell.metadata.nbgrader.points:
            return 0.0  # a dropped question has nothing to grade
        return score


def _flag_for_review(grade: Grade, has_changed: bool) -> None:
    if grade.manual_score is None:
        grade.needs_manual_grade = grade.auto_score is None  # rule 1
    elif has_changed:
        grade.needs_manual_grade = True  # rule 2


def is_recorded(tables: Tables | Gradebook, record: Record) -> bool:
    """Return whether the gradebook's scores match a record, and so do its cells and points.

    Regrading for new cells or points would also apply any new rules, so those count only if the rules are the same."""
    if not (submitted := _entry_for(tables, record)):
        return False
    if record.get("versions", {}).get("checks") == versions()["checks"] and has_other_tasks(tables, record):
        return False
    scores = {grade.name: grade.auto_score for grade in submitted.grades}
    return all(scores.get(name) == verdict["score"] for name, verdict in record["verdicts"].items())


def has_other_tasks(tables: Tables | Gradebook, record: Record) -> bool:
    """Return whether a task was added, or a cell's points changed, since a record was made."""
    if not (submitted := _entry_for(tables, record)):
        return False
    cells = submitted.notebook.grade_cells
    if "answers" in record and any(cell.name not in record["answers"] for cell in cells):
        return True
    points = record.get("points") or {name: verdict.get("points") for name, verdict in record["verdicts"].items()}
    return any(points.get(cell.name) not in (None, cell.max_score) for cell in cells)


def _entry_for(tables: Tables | Gradebook, record: Record) -> Any:
    """Return the gradebook's submitted notebook that a record is about, or None."""
    try:
        notebooks = tables.find_submission(record["assignment"], record["student"]).notebooks
        return {each.notebook.name: each for each in notebooks}[record["notebook"]]
    except ValueError, KeyError:  # nbgrader's MissingEntry is a ValueError
        return None


def _last_record(history: Path, notebook: str) -> dict[str, Any]:
    try:
        return json.loads(max(history.glob(f"*Z-{notebook}.json")).read_text(encoding="utf-8"))
    except OSError, ValueError:  # `max` raises ValueError if there's no record yet
        return {}
