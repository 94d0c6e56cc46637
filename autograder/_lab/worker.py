"""The process that submits and grades for the button. It stays alive between clicks, because its imports take seconds.

nbgrader's steps change the working directory and the logging, so they can't run in the server. The worker responds
with these events:

    {"phase": "waiting" | "checking" | "recording"}
    {"check": grade ID, "result": {...}}
    {"end": "done", "warnings": [...]} or {"end": "failed", "message": ...}
"""

import contextlib
import gc
from collections.abc import Iterator

from autograder import errors
from autograder._lab.channel import Channel
from autograder.grades import enrollment
from autograder.grades.syllabus import SyllabusError
from autograder.judge import _progress
from autograder.judge.job import fewer_collections
from autograder.submissions import instructions, preflight
from autograder.workflow import grading_state, instructor, learner, releasing, terms
from autograder.workflow.course import Course, CourseError
from faultlab.checks.judging import Verdict, _sidebar, _warm_up
from faultlab.i18n import _, use_language


def submit(course: Course, name: str, _channel: Channel) -> list[str]:
    return [*learner.submit(course, name, _just_saved=True), *learner._late_warnings(course, name, student=None)]


def prepare(course: Course, name: str, channel: Channel) -> list[str]:
    """Register and release the exercise, and import what grading needs, so that the first click is fast."""
    from autograder._lab.own_run import OwnRun

    with _grading_lock(course, channel):
        instructor.register(course, name)
        releasing.release(course, name)
    run = OwnRun(course, name, say=lambda _line: None)
    run.warm_up()
    _warm_up.run_setups(run._test_sources())
    gc.freeze()  # keeps the garbage collector from rescanning everything that was just loaded
    return []


def grade(course: Course, name: str, channel: Channel) -> list[str]:
    """Do what `faultlab submit` and `faultlab grade --again` do, and return the warnings."""
    from autograder._lab.own_run import OwnRun

    def report(grade_id: str, verdict: Verdict) -> None:
        channel.send(check=grade_id, result=_sidebar.describe(verdict))

    with _grading_lock(course, channel):
        instructor.register(course, name)
        student = grading_state.student_id(course, None)
        grading_state._require_enrolled(course, student)
        run = OwnRun(course, name, say=lambda _line: None)
        channel.send(phase="checking")
        with channel.interruptible(), _progress.reporting(report):
            run.judge_working_copy()
        channel.send(phase="recording")
        warnings = submit(course, name, channel)
        instructor.collect(course, name)
        run.grade([student], again=True, whole_class=False)
    # These two don't apply here: the sidebar shows the learner's own instructions, and says where to start.
    irrelevant = (_(instructions._OTHER_VERSION), _(preflight._NO_ANSWERS))
    return [warning for warning in warnings if warning not in irrelevant]


@contextlib.contextmanager
def _grading_lock(course: Course, channel: Channel) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        with channel.interruptible():  # covers only the wait, so the caller decides what else can be canceled
            stack.enter_context(instructor.lock(course, wait=lambda: channel.send(phase="waiting")))
        terms.require_finished(course)
        yield


def main() -> None:
    channel = Channel()
    actions = {"prepare": prepare, "grade": grade, "submit": submit}
    for request in channel.requests():
        use_language(request["language"])
        course = Course()  # rereads the configuration
        try:
            with fewer_collections():
                channel.send(end="done", warnings=actions[request["action"]](course, request["name"], channel))
        except (CourseError, enrollment.EnrollmentError, SyllabusError) as error:
            channel.send(end="failed", message=str(error))
        except Exception as error:
            errors.keep(error, course.log)
            channel.send(end="failed", message=errors.of(error, course.database))


if __name__ == "__main__":
    main()
