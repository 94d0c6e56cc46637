"""Self-assessment of written answers. A solo learner's score goes in the gradebook, like an instructor's would."""

from __future__ import annotations

from typing import Any

from autograder._lab import results
from autograder.manual_grading import actions, questions, rendering
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import _, language

Json = dict[str, Any]
VIEW = "results-sidebar"


def criteria(question: questions.Question) -> list[Json]:
    """The rubric that the notebook prints. A question without one is scored as a whole."""
    found = [
        {"topic": one.topic, "html": rendering.markdown(one.text), "points": one.points}
        for one in question.criteria(language())
    ]
    return found or [{"topic": "", "html": _("Points"), "points": question.points}]


def assess(course: Course, name: str, body: Json) -> Json:
    """Return a question's rubric and current score, after saving the points `earned` if the request has them."""
    notebook = results.released_name(course, name, str(body.get("notebook", name))) or name
    question = questions.find_question(course, name, notebook, str(body.get("question")))
    if course.role != "solo":
        return {"criteria": criteria(question)}
    student = results.own_id(course)
    if "earned" in body:
        return _save(course, question, student, body["earned"], str(body.get("version")))
    current = _open(course, question, student)
    grade = current["grade"]
    whole = None if grade["score"] is None else [grade["score"]]
    return {
        "criteria": criteria(question),
        "model": actions.describe(course, question)["model"],
        "earned": grade["earned"] if question.criteria() else whole,
        "version": current["version"],
    }


def _open(course: Course, question: questions.Question, student: str) -> Json:
    current = actions.open_answer(course, question, VIEW, student, student, advance=False)
    actions.leave(course, question, VIEW)
    if "unavailable" in current:
        raise CourseError(current["unavailable"])
    return current


def _save(course: Course, question: questions.Question, student: str, earned: object, version: str) -> Json:
    if not (isinstance(earned, list) and all(isinstance(points, int | float) for points in earned)):
        raise CourseError(_("The request has no grade to save."))
    grade = _open(course, question, student)["grade"]
    grade |= {"score": round(sum(earned), 2), "earned": earned if question.criteria() else None}
    saved = actions.save(course, question, student, version, grade)
    if "conflict" in saved:
        raise CourseError(_("This answer or its score changed in another tab, so nothing was saved. Try again."))
    return {"version": saved["version"]}
