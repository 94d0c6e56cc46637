"""The grading view's actions. Each one returns JSON data, and blocks, so the handler runs it in a thread."""

import json
import textwrap
from collections import defaultdict
from collections.abc import Container
from dataclasses import asdict
from typing import Any

from autograder.grades import enrollment, score_log, status
from autograder.grades.set_aside import SetAside
from autograder.manual_grading import questions, rendering, rubric, scores, shared
from autograder.manual_grading.questions import Answer, Question
from autograder.manual_grading.scores import Entry
from autograder.nbgrader_ext import markdown_html
from autograder.submissions import files, student_ids
from autograder.workflow import feedback, grading_state, sources
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _, language, number

Json = dict[str, Any]
COMMENT_CHARS_MAX = 20_000
_REASON_CHARS_MAX = 200  # how much of a comment goes into the score history


def overview(course: Course) -> Json:
    """List the assignments that have both submissions and manually graded questions."""
    dropped = enrollment.dropped(course.grading)
    folders = status.Folders(course.config)
    stale = [row for row in grading_state.rows(course) if row["status"] in (status.OUTDATED, status.NOT_GRADED)]
    assignments = []
    for name in course.assignments():
        graded = grading_state.graded_students(course, name)
        submitted = status.handed_in_by(folders, name)
        manual_questions = questions.questions_in(course, name) if graded or submitted else []
        if not manual_questions:
            continue
        waiting = submitted.difference(graded) | {row["student_id"] for row in stale if row["assignment"] == name}
        waiting_count = sum(student_ids.key(student) not in dropped for student in waiting)
        teams = _teams(course, name)
        progress = [_progress(course, question, teams) for question in manual_questions] if teams else []
        assignments.append({"name": name, "waiting": waiting_count, "questions": progress})
    return {"assignments": assignments}


def _progress(course: Course, question: Question, teams: dict[str, list[str]]) -> Json:
    states = [_state(team) for team in _team_entries(course, question, teams).values()]
    done = sum(state in ("graded", "blank") for state in states)
    return {**scores._names(question), "title": question.title, "done": done, "total": len(states)}


def describe(course: Course, question: Question) -> Json:
    if not grading_state.graded_students(course, question.assignment):
        raise CourseError(_("Submit and grade {name} first.", name=question.assignment))
    notebook = sources.instructor_notebook(course, question.assignment, language())
    return {
        "points": question.points,
        "prompt": rendering.cells(question.prompt()),
        "rubric": [{**asdict(item), "html": markdown_html.render(item.text)} for item in question.criteria()],
        "model": rendering.cells(questions.model_answer(question, notebook["cells"] if notebook else [])),
    }


def open_answer(course: Course, question: Question, view: str, grader: str, student: str, advance: bool) -> Json:
    """Return `student`'s answer, or with `advance`, the next ungraded one that no other view has open.

    Falls back to `student`, and then to the first answer."""
    teams = _teams(course, question.assignment)
    with shared.transaction(course, question) as state:
        entries = _team_entries(course, question, teams)
        if not entries:
            raise CourseError(_("Submit and grade {name} first.", name=question.assignment))
        open_elsewhere = state.other_graders(view)
        if advance:
            student = _next_ungraded(entries, student, open_elsewhere)
        elif student and student not in entries:
            raise _unavailable_error(student)
        if student not in entries:
            student = next(iter(entries))
        state.lease(view, student, grader)
        comments = state.comments()
    students = []
    for lead, team in entries.items():
        members = ", ".join(entry.student for entry in team)
        team_state = _state(_with_earlier_grades(course, question, team))
        students.append({"id": lead, "name": members, "state": team_state, "grader": open_elsewhere.get(lead)})
    has_new_marks = feedback.has_new_marks(course, question.assignment)
    result = {"student": student, "students": students, "comments": comments, "unreleased": has_new_marks}
    try:
        answer = _team_answer(course, question, entries[student])
    except CourseError as error:
        return {**result, "unavailable": str(error)}
    return {**result, **_answer_and_grade(course, question, answer, entries[student])}


def _next_ungraded(entries: dict[str, list[Entry]], current: str, taken: Container[str]) -> str:
    """Return the next student who needs a grade and isn't `taken`, wrapping around. Defaults to `current`."""
    order = list(entries)
    start = order.index(current) + 1 if current in entries else 0
    for student in order[start:] + order[:start]:
        if student not in taken and _state(entries[student]) in ("ungraded", "changed"):
            return student
    return current


def save(course: Course, question: Question, student: str, version: str, grade: Json, grader: str = "") -> Json:
    """Compare-and-set the grade of a student and their teammates.

    If the answer or the grade has changed since `version`, write nothing and return the current ones. Without a
    `grader`, the history records a learner's self-assessment."""
    score, earned, comment = _validated(question, grade)
    members = _teams(course, question.assignment).get(student, [])
    with scores.transaction(course) as connection:
        if not (before := scores.read_locked(connection, question, members)):
            raise _unavailable_error(student)
        answer = _team_answer(course, question, before)
        text = rubric.join_comment(comment, earned, question.criteria(answer.language))
        after = [
            entry._replace(score=score, comment=text, needs_grade=score is None and entry.auto_score is None)
            for entry in before
        ]
        # A retry after a lost response finds its own write, which isn't a conflict.
        is_retry = after == before and version.startswith(answer.digest)
        if version != _version(answer, before) and not is_retry:
            return {"conflict": _answer_and_grade(course, question, answer, before)}
        for entry in after:
            scores.write(connection, entry)
        # Log before the commit, so that the history has the gradebook's order and no score is saved without a record.
        _log_changes(course, question, before, score, grader, comment)
    for entry in after:
        # Autograding replaces the notebook before it reads the grade. If it has started, it may have missed this one.
        current = questions.read_answer(course, question, entry.student)
        if current is None or current.digest != answer.digest:
            with scores.transaction(course) as connection:
                scores.flag_for_review(connection, entry)
    course.spare.save_marks([row_id for entry in after for row_id in (entry.grade_id, entry.comment_id)])
    return {"version": _version(answer, after), "state": _state(after)}


def _log_changes(
    course: Course, question: Question, before: list[Entry], score: float | None, grader: str, comment: str
) -> None:
    changes = [
        score_log.Change(
            assignment=question.assignment,
            student=entry.student,
            old=entry.score,
            new=score,
            points=question.points,
            by=grader or score_log.grader_name(),
            source="view" if grader else "self",
            reason=textwrap.shorten(comment, _REASON_CHARS_MAX, placeholder="…"),
            notebook=question.notebook,
            cell=question.name,
        )
        for entry in before
        if entry.score != score
    ]
    score_log.append(course.grading / score_log.CELLS, changes)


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
    """Map each team's first member to all of its members with autograded work. Anyone else is a team of one."""
    recorded = enrollment.teams(course.grading, assignment)
    team_of = {student_ids.key(member): team[0] for team in recorded for member in team}
    teams = defaultdict(list)
    for student in grading_state.graded_students(course, assignment):
        teams[team_of.get(student_ids.key(student), student)].append(student)
    return {members[0]: members for members in teams.values()}


def _team_entries(course: Course, question: Question, teams: dict[str, list[str]]) -> dict[str, list[Entry]]:
    if not teams:
        return {}
    with scores.transaction(course) as connection:
        entries = scores.read(connection, question)
    return {lead: [entries[id_] for id_ in team if id_ in entries] for lead, team in teams.items() if lead in entries}


def _team_answer(course: Course, question: Question, team: list[Entry]) -> Answer:
    answers = []
    for entry in team:
        if (answer := questions.read_answer(course, question, entry.student)) is None:
            raise _unavailable_error(entry.student)
        answers.append(answer)
    if len({answer.digest for answer in answers}) > 1:
        text = _("This team's members have different answers. Run `faultlab grade {name}`.", name=question.assignment)
        raise CourseError(text)
    return answers[0]


def _unavailable_error(student: str) -> CourseError:
    text = N_("{student}'s work is being autograded or is no longer in the course. Try again shortly.")
    return CourseError(_(text, student=student))


def _with_earlier_grades(course: Course, question: Question, team: list[Entry]) -> list[Entry]:
    """Offer the grade that was set aside when the answer changed. It counts again only if the grader saves it."""
    offered = []
    for entry in team:
        earlier = None
        if entry.needs_grade and entry.score is None and not entry.comment:
            set_aside = SetAside(course.grading, entry.student, question.assignment, question.notebook)
            earlier = set_aside.latest(question.name)
        if earlier:
            score = earlier.score_out_of(question.points)
            extra_credit = entry.extra_credit or earlier.extra_credit
            offered.append(entry._replace(score=score, comment=earlier.comment, extra_credit=extra_credit))
        else:
            offered.append(entry)
    return offered


def _state(team: list[Entry]) -> str:
    if any(entry.needs_grade and entry.score is not None for entry in team):
        return "changed"  # scored, but flagged for review, as when the answer has changed since
    if any(entry.needs_grade for entry in team):
        return "ungraded"
    return "blank" if all(entry.score is None for entry in team) else "graded"


def _version(answer: Answer, team: list[Entry]) -> str:
    """Return a token for compare-and-set: the answer's digest, followed by a digest of the team's grades."""
    stored = json.dumps([(entry.student, entry.score, entry.comment) for entry in team])
    return answer.digest + files.digest(stored.encode())


def _answer_and_grade(course: Course, question: Question, answer: Answer, team: list[Entry]) -> Json:
    offered = _with_earlier_grades(course, question, team)
    shown = next((entry for entry in [*team, *offered] if entry.score is not None), offered[0])
    criteria = question.criteria(answer.language)

    def grade_of(entry: Entry) -> Json:
        comment, earned = rubric.split_comment(entry.comment, criteria)
        return {"score": entry.score, "earned": earned, "comment": comment}

    do_members_differ = len({(entry.score, entry.comment) for entry in team}) > 1
    notes = list(answer.notes)
    if shown.extra_credit and not any(entry.extra_credit for entry in team):
        text = N_("Extra credit for the earlier answer: {points}. To keep it, enter it again in Formgrader.")
        notes.append(_(text, points=number(shown.extra_credit, 2)))
    elif shown.extra_credit:
        notes.append(_("Extra credit from Formgrader: {points}.", points=number(shown.extra_credit, 2)))
    return {
        "answer": {
            "digest": answer.digest,
            "notes": notes,
            "submission": shown.notebook_id,
            **{part: rendering.cells(getattr(answer, part)) for part in ("cells", "nearby", "code")},
        },
        "grade": grade_of(shown),
        # It isn't if it was given for an earlier answer, or if a member is still waiting for a score.
        "isConfirmed": shown in team and (shown.score is None or not any(entry.needs_grade for entry in team)),
        "members": [{"student": entry.student, **grade_of(entry)} for entry in team] if do_members_differ else [],
        "version": _version(answer, team),
    }


def _validated(question: Question, grade: Json) -> tuple[float | None, list[float] | None, str]:
    """Return a request's score, points by criterion, and comment. Raises CourseError if any is invalid."""
    score, earned = grade.get("score"), grade.get("earned")
    if score is not None:
        if not _is_score(score, question.points):
            raise CourseError(_("The score must be between 0 and {points}.", points=number(question.points, 2)))
        score = round(float(abs(score)), 2)  # abs() turns -0.0 into 0.0
    if earned is not None:
        maximums = [criterion.points for criterion in question.criteria()]
        if not (isinstance(earned, list) and len(earned) == len(maximums) and all(map(_is_score, earned, maximums))):
            raise CourseError(_("These points don't fit the rubric. If the rubric has changed, reopen this tab."))
        earned = [round(abs(points), 2) for points in earned]
    return score, earned, _validated_comment(grade.get("comment", ""))


def _is_score(value: object, maximum: float) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value <= maximum


def _validated_comment(text: object) -> str:
    if not isinstance(text, str) or len(text) > COMMENT_CHARS_MAX:
        raise CourseError(_("A comment can have at most {limit} characters.", limit=number(COMMENT_CHARS_MAX)))
    # Databases reject NUL characters and unpaired surrogates.
    return text.replace("\0", "").encode(errors="replace").decode()
