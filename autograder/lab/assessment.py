"""Self-assessment of written answers. A solo learner's score goes in the gradebook, like an instructor's would."""

from autograder.lab import Json, results
from autograder.manual_grading import actions, questions
from autograder.nbgrader_ext import markdown_html
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import _, language

VIEW = "results-sidebar"  # identifies the sidebar as the holder of a lease on an answer


def criteria(question: questions.Question) -> list[Json]:
    if not (rubric := question.criteria(language())):
        return [{"topic": "", "html": _("Points"), "points": question.points}]
    return [{"topic": item.topic, "html": markdown_html.render(item.text), "points": item.points} for item in rubric]


def assess(course: Course, name: str, body: Json) -> Json:
    """Return a question's rubric and current score, after saving the points `earned` if the request has them."""
    notebook = results.released_name(course, name, str(body.get("notebook", name))) or name
    question = questions.find_question(course, name, notebook, str(body.get("question")))
    if course.role != "solo":
        return {"criteria": criteria(question)}
    student = results.own_id(course)
    if "earned" in body:
        return _save(course, question, student, body["earned"], str(body.get("version")))
    answer = _read_answer(course, question, student)
    grade = answer["grade"]
    single_score = None if grade["score"] is None else [grade["score"]]
    return {
        "criteria": criteria(question),
        "model": actions.describe(course, question)["model"],
        "earned": grade["earned"] if question.criteria() else single_score,
        "version": answer["version"],
    }


def _read_answer(course: Course, question: questions.Question, student: str) -> Json:
    """Return the student's answer and grade, without keeping the grading view's lease on them."""
    answer = actions.open_answer(course, question, VIEW, student, student, advance=False)
    actions.leave(course, question, VIEW)
    if "unavailable" in answer:
        raise CourseError(answer["unavailable"])
    return answer


def _save(course: Course, question: questions.Question, student: str, earned: object, version: str) -> Json:
    if not (isinstance(earned, list) and all(isinstance(points, int | float) for points in earned)):
        raise CourseError(_("The request has no grade to save."))
    grade = _read_answer(course, question, student)["grade"]
    grade |= {"score": round(sum(earned), 2), "earned": earned if question.criteria() else None}
    saved = actions.save(course, question, student, version, grade)
    if "conflict" in saved:
        raise CourseError(_("This answer or its score changed in another tab, so nothing was saved. Try again."))
    return {"version": saved["version"]}
