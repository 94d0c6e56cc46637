"""What the view can ask for. Each function blocks, so the handlers run it in a thread, and returns plain JSON data."""

from __future__ import annotations

import json
import textwrap
from collections import defaultdict
from dataclasses import asdict
from typing import Any

from autograder.grades import _score_log, enrollment, status
from autograder.manual_grading import questions, rendering, rubric, scores, shared
from autograder.manual_grading.questions import Answer, Question
from autograder.manual_grading.scores import Entry
from autograder.submissions import files as submission_files
from autograder.submissions import student_ids
from autograder.workflow import grading_state, sources
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import _, language, number

Json = dict[str, Any]
COMMENT_CHARS_MAX = 20_000


def overview(course: Course) -> Json:
    """List the assignments that have both submissions and manually graded questions."""
    dropped, folders = enrollment.dropped(course.grading), status.Folders(course.config)
    rows = grading_state.rows(course)
    assignments = []
    for name in course.assignments():
        graded, submitted = grading_state.graded_students(course, name), status.handed_in_by(folders, name)
        if not (graded or submitted) or not (found := questions.questions_in(course, name)):
            continue
        stale = (status.OUTDATED, status.NOT_GRADED)
        waiting = submitted.difference(graded)
        waiting |= {row["student_id"] for row in rows if row["assignment"] == name and row["status"] in stale}
        teams, listed = _teams(course, name), []
        for question in found if teams else ():
            states = [_state(team) for team in _entries(course, question, teams).values()]
            done = sum(state in ("graded", "blank") for state in states)
            names = {"assignment": name, "notebook": question.notebook, "name": question.name}
            listed.append({**names, "title": question.title, "done": done, "total": len(states)})
        count = sum(student_ids.key(student) not in dropped for student in waiting)
        assignments.append({"name": name, "waiting": count, "questions": listed})
    return {"assignments": assignments}


def describe(course: Course, question: Question) -> Json:
    """Return the question, its rubric, and its model answer."""
    if not grading_state.graded_students(course, question.assignment):
        raise CourseError(_("Submit and grade {name} first.", name=question.assignment))
    notebook = sources.instructor_notebook(course, question.assignment, language())
    return {
        "points": question.points,
        "prompt": rendering.cells(question.prompt()),
        "rubric": [{**asdict(c), "html": rendering.markdown(c.text)} for c in question.criteria()],
        "model": rendering.cells(questions.model_answer(question, notebook["cells"] if notebook else [])),
    }


def open_answer(course: Course, question: Question, view: str, grader: str, student: str, advance: bool) -> Json:
    """Return `student`'s answer, or with `advance`, the next ungraded one that no other view has open.

    Falls back to `student`, and then to the first answer."""
    teams = _teams(course, question.assignment)
    with shared.transaction(course, question) as state:
        entries = _entries(course, question, teams)
        if not entries:
            raise CourseError(_("Submit and grade {name} first.", name=question.assignment))
        others, order = state.other_graders(view), list(entries)
        if student and student not in entries and not advance:
            raise _regrading(student)
        start = order.index(student) + 1 if student in entries else 0
        candidates = order[start:] + order[:start] if advance else []
        free = (s for s in candidates if s not in others and _state(entries[s]) in ("ungraded", "changed"))
        student = next(free, student if student in entries else order[0])
        state.lease(view, student, grader)
        comments = state.comments()
    listed = [
        {"id": s, "name": ", ".join(e.student for e in team), "state": _state(team), "grader": others.get(s)}
        for s, team in entries.items()
    ]
    markers = (course.grading / "feedback").glob(f"*/.{question.assignment}.outdated")
    result = {"student": student, "students": listed, "comments": comments, "unreleased": any(markers)}
    try:
        answer = _team_answer(course, question, entries[student])
    except CourseError as error:
        return {**result, "unavailable": str(error)}
    return {**result, **_presented(question, answer, entries[student])}


def save(course: Course, question: Question, student: str, version: str, grade: Json, grader: str = "") -> Json:
    """Compare-and-set the grade of a student and their teammates.

    If the answer or the grade has changed since `version`, write nothing and return the current ones. Without a
    `grader`, the history records a learner's self-assessment."""
    score, earned, comment = _validated(question, grade)
    members = _teams(course, question.assignment).get(student, [])
    with scores.transaction(course) as connection:
        if not (before := scores.read_locked(connection, question, members)):
            raise _regrading(student)
        answer = _team_answer(course, question, before)
        text = rubric.join_comment(comment, earned, question.criteria(answer.language))
        after = [
            e._replace(score=score, comment=text, needs_grade=score is None and e.auto_score is None) for e in before
        ]
        # A retry after a lost response finds its own write, which isn't a conflict.
        if version != _version(answer, before) and not (after == before and version.startswith(answer.digest)):
            return {"conflict": _presented(question, answer, before)}
        for entry in after:
            scores.write(connection, entry)
            grading_state.outdate_feedback(course, question.assignment, entry.student)
        # Before the commit, so that the history has the gradebook's order and no score is saved without a record.
        _record(course, question, before, score, grader, comment)
    for entry in after:
        # Again, in case feedback was generated just before the commit.
        grading_state.outdate_feedback(course, question.assignment, entry.student)
        # Autograding replaces the notebook before it reads the grade. If it has started, it may have missed this one.
        current = questions.read_answer(course, question, entry.student)
        if current is None or current.digest != answer.digest:
            with scores.transaction(course) as connection:
                scores.flag_for_review(connection, entry)
    return {"version": _version(answer, after), "state": _state(after)}


def _record(
    course: Course, question: Question, before: list[Entry], score: float | None, grader: str, comment: str
) -> None:
    changes = [
        _score_log.Change(
            assignment=question.assignment,
            student=entry.student,
            old=entry.score,
            new=score,
            points=question.points,
            by=grader or _score_log.grader_name(),
            source="view" if grader else "self",
            reason=textwrap.shorten(comment, 200, placeholder="…"),
            notebook=question.notebook,
            cell=question.name,
        )
        for entry in before
        if entry.score != score
    ]
    _score_log.append(course.grading / _score_log.CELLS, changes)


def edit_comments(course: Course, question: Question, add: str, remove: str) -> Json:
    with shared.transaction(course, question) as state:
        state.remove_comment(remove)
        if text := _validated_comment(add).strip():
            state.add_comment(text)
        return {"comments": state.comments()}


def leave(course: Course, question: Question, view: str) -> Json:
    with shared.transaction(course, question) as state:
        state.release(view)
    return {}


def _teams(course: Course, assignment: str) -> dict[str, list[str]]:
    """Group the enrolled students who have autograded work by their team's first member. Most teams have one."""
    graded = grading_state.graded_students(course, assignment)
    team_of = {student_ids.key(s): team[0] for team in enrollment.teams(course.grading, assignment) for s in team}
    teams = defaultdict(list)
    for student in graded:
        teams[team_of.get(student_ids.key(student), student)].append(student)
    return {members[0]: members for members in teams.values()}


def _entries(course: Course, question: Question, teams: dict[str, list[str]]) -> dict[str, list[Entry]]:
    if not teams:
        return {}
    with scores.transaction(course) as connection:
        found = scores.read(connection, question)
    return {first: [found[s] for s in team if s in found] for first, team in teams.items() if first in found}


def _team_answer(course: Course, question: Question, team: list[Entry]) -> Answer:
    answers = []
    for entry in team:
        if (answer := questions.read_answer(course, question, entry.student)) is None:
            raise _regrading(entry.student)
        answers.append(answer)
    if len({answer.digest for answer in answers}) > 1:
        text = _("This team's members have different answers. Run `faultlab grade {name}`.", name=question.assignment)
        raise CourseError(text)
    return answers[0]


def _regrading(student: str) -> CourseError:
    return CourseError(
        _("{student}'s work is being autograded or is no longer in the course. Try again shortly.", student=student)
    )


def _state(team: list[Entry]) -> str:
    if any(entry.needs_grade and entry.score is not None for entry in team):
        return "changed"
    if any(entry.needs_grade for entry in team):
        return "ungraded"
    return "blank" if all(entry.score is None for entry in team) else "graded"


def _version(answer: Answer, team: list[Entry]) -> str:
    stored = json.dumps([(entry.student, entry.score, entry.comment) for entry in team])
    return answer.digest + submission_files.digest(stored.encode())


def _presented(question: Question, answer: Answer, team: list[Entry]) -> Json:
    shown = next((entry for entry in team if entry.score is not None), team[0])
    comment, earned = rubric.split_comment(shown.comment, question.criteria(answer.language))
    notes = list(answer.notes)
    if len({(entry.score, entry.comment) for entry in team}) > 1:
        each = ", ".join(f"{e.student}: {'–' if e.score is None else number(e.score, 2)}" for e in team)
        notes.append(_("The members' grades differ ({each}). Saving gives them all the same grade.", each=each))
    if shown.extra_credit:
        notes.append(_("Extra credit from Formgrader: {points}.", points=number(shown.extra_credit, 2)))
    return {
        "answer": {
            "digest": answer.digest,
            "notes": notes,
            "submission": shown.notebook_id,
            **{part: rendering.cells(getattr(answer, part)) for part in ("cells", "nearby", "code")},
        },
        "grade": {"score": shown.score, "earned": earned, "comment": comment},
        "version": _version(answer, team),
    }


def _validated(question: Question, grade: Json) -> tuple[float | None, list[float] | None, str]:
    score, earned, criteria = grade.get("score"), grade.get("earned"), question.criteria()
    if score is not None and not _is_between(score, question.points):
        raise CourseError(_("The score must be between 0 and {points}.", points=number(question.points, 2)))
    if earned is not None and not (
        isinstance(earned, list)
        and len(earned) == len(criteria)
        and all(_is_between(value, criterion.points) for value, criterion in zip(earned, criteria, strict=True))
    ):
        raise CourseError(_("These points don't fit the rubric. If the rubric has changed, reopen this tab."))
    earned = earned and [round(abs(value), 2) for value in earned]
    return None if score is None else round(float(abs(score)), 2), earned, _validated_comment(grade.get("comment", ""))


def _is_between(value: object, maximum: float) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value <= maximum


def _validated_comment(text: object) -> str:
    if not isinstance(text, str) or len(text) > COMMENT_CHARS_MAX:
        raise CourseError(_("A comment can have at most {limit} characters.", limit=number(COMMENT_CHARS_MAX)))
    # Databases reject NUL characters and unpaired surrogates.
    return text.replace("\0", "").encode(errors="replace").decode()
