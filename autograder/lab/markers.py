"""What the home screen remembers: an empty file in `work/.home/` for each fact, dated when it last became true.

They affect only navigation and the tour's status, never a grade, so a failure to write one is ignored.
"""

import contextlib

from autograder.workflow.course import NAME, Course

FOLDER = ".home"
TOUR_PASSED = "tour-passed"
TOOLS_SHOWN, TOOLS_HIDDEN = "tools-shown", "tools-hidden"


def opened(kind: str, name: str) -> str:  # `kind` is "chapter" or "exercise"
    return f"{kind}-{name}"


def touch(course: Course, marker: str) -> None:
    if NAME.fullmatch(marker):
        with contextlib.suppress(OSError):
            (course.work / FOLDER).mkdir(parents=True, exist_ok=True)
            (course.work / FOLDER / marker).touch()


def remove(course: Course, marker: str) -> None:
    with contextlib.suppress(OSError):
        (course.work / FOLDER / marker).unlink()


def time_of(course: Course, marker: str) -> float:
    """Return when the marker was last touched, as a Unix time, or 0 if it never was."""
    try:
        return (course.work / FOLDER / marker).stat().st_mtime
    except OSError:
        return 0.0
