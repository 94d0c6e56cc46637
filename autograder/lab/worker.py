"""The process that submits and grades for the button. It stays alive between clicks, because its imports take seconds.

nbgrader's steps change the working directory and the logging, so they can't run in the server. The worker responds
with these events:

    {"phase": "waiting" | "checking" | "recording"}
    {"check": grade ID, "result": {...}, "examplesOnly": bool}, in any order, and again if a check is judged again
    {"stress": a `StressReport`}
    {"end": "done", "warnings": [...]} or {"end": "failed", "message": ...}
"""

import contextlib
import gc
from collections.abc import Callable, Collection, Iterator, Mapping

from autograder import errors
from autograder.grades import enrollment
from autograder.grades.syllabus_file import SyllabusError
from autograder.judge import progress
from autograder.judge.job import fewer_collections
from autograder.lab.channel import Channel
from autograder.lab.pool import POOL
from autograder.lab.stress import stress
from autograder.submissions import preflight, sanitize
from autograder.workflow import grading_state, instructor, learner, locking, releasing, sources, terms
from autograder.workflow.course import Course, CourseError
from faultlab.checks.judging import Verdict
from faultlab.checks.judging.results import sidebar
from faultlab.i18n import _, use_language


def submit(course: Course, name: str, _channel: Channel, as_clicked: Mapping[str, str]) -> list[str]:
    return [*learner.submit(course, name, as_clicked=as_clicked), *learner._late_warnings(course, name, student=None)]


def prepare(course: Course, name: str, channel: Channel) -> list[str]:
    """Register and release the exercise, and import what grading needs, so that the first click is fast."""
    from autograder.lab.own_run import OwnRun

    with _grading_lock(course, channel):
        sources.register(course, name)
        releasing.release(course, name)
    OwnRun(course, name, say=lambda _line: None).warm_up()
    gc.freeze()  # keeps the garbage collector from rescanning everything that was just loaded
    return []


def grade(
    course: Course, name: str, channel: Channel, as_clicked: Mapping[str, str], first: Collection[str] = ()
) -> list[str]:
    """Do what `faultlab submit` and `faultlab grade --again` do, checking the grade IDs in `first` first."""
    from autograder.lab.own_run import OwnRun

    reported: dict[str, Verdict] = {}

    def report(grade_id: str, verdict: Verdict, examples_only: bool) -> None:
        if reported.get(grade_id) is not verdict:  # the in-order pass repeats the verdicts that it reuses
            if not examples_only:
                reported[grade_id] = verdict
            channel.send(check=grade_id, result=sidebar.describe(verdict), examplesOnly=examples_only)

    with _grading_lock(course, channel):
        sources.register(course, name)
        student = grading_state.student_id(course, None)
        grading_state._require_enrolled(course, student)
        run = OwnRun(course, name, say=lambda _line: None)
        channel.send(phase="checking")
        with channel.interruptible(), progress.reporting(report):
            run.judge_working_copy(as_clicked, first)
        channel.send(phase="recording")
        warnings = submit(course, name, channel, as_clicked)
        instructor.collect(course, name)
        run.grade([student], again=True, whole_class=False)
    warnings += run.unfinished_cells()
    # These don't apply here: the sidebar shows the learner's own instructions, and says where to start.
    irrelevant = (_(sanitize.OUT_OF_DATE), _(preflight._NO_ANSWERS))
    return [warning for warning in warnings if warning not in irrelevant]


@contextlib.contextmanager
def _grading_lock(course: Course, channel: Channel) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        with channel.interruptible():  # covers only the wait, so the caller decides what else can be canceled
            stack.enter_context(locking.lock(course, wait=lambda: channel.send(phase="waiting")))
        terms.require_finished(course)
        yield


def main() -> None:
    channel = Channel()
    actions: dict[str, Callable[..., list[str]]] = {
        "prepare": prepare,
        "grade": grade,
        "submit": submit,
        "stress": stress,
    }
    for request in channel.requests():
        use_language(request["language"])
        course = Course()  # rereads the configuration
        try:
            with fewer_collections():
                warnings = actions[request["action"]](course, request["name"], channel, **request.get("options", {}))
                channel.send(end="done", warnings=warnings)
        except (CourseError, enrollment.EnrollmentError, SyllabusError) as error:
            channel.send(end="failed", message=str(error))
        except Exception as error:
            errors.keep(error, course.log)
            channel.send(end="failed", message=errors.of(error, course.database))
        if channel.is_idle:
            with channel.interruptible():
                POOL.start_spares()


if __name__ == "__main__":
    with contextlib.closing(POOL):
        main()
