"""Places imported work in `grading/submitted/<student>/<assignment>/`.

1. The folder is built elsewhere and then renamed, so a grader never sees a partial submission.
2. Importing the same work keeps the current submission and its time, even if it was rerun or has a later time.
3. The previous submission moves to `grading/replaced/` (see `submissions.swapping`).
4. A version that was imported before never overwrites its replacement. The next class download still has the old
   version of work that a student has since corrected by email. Nor does work overwrite work with a later time.
"""

from pathlib import Path

from autograder.lms.imports.notebooks import Work
from autograder.lms.imports.outcomes import CHANGES_WORK, Outcome, build_folder, outcome_of, version_of
from autograder.submissions import provenance
from autograder.submissions.provenance import Origin
from autograder.submissions.swapping import _free_place, swap


def place(work: Work, target: Path, scratch: Path, before: list[str], force: bool, group: str = "") -> Outcome:
    """Place `work` at `target`, and append its version to `before`, the list of those imported there.

    `force` overrides rules 2 and 4: any difference in bytes or time replaces what's there. `group` is the LMS group
    that submitted the work, if it isn't the student's own."""
    version = version_of(work)
    outcome = outcome_of(work, target, scratch, before, force)
    if outcome in CHANGES_WORK and group:
        provenance.swap_in(build_folder(work, scratch), target, Origin(group=group))
    elif outcome in CHANGES_WORK:
        swap(build_folder(work, scratch), target)
    elif outcome is not Outcome.SUPERSEDED:
        _record_origin(work, target, scratch, group, is_new=force or version not in before)
    if version not in before:
        before.append(version)
    return outcome


def _record_origin(work: Work, target: Path, scratch: Path, group: str, is_new: bool) -> None:
    """Record who submitted work that was already in `target`, so that it stays with them if the teams change."""
    origin = provenance.read(target)
    if group and (origin is None or origin.group):
        provenance.write(target, Origin(group=group, previous=origin.previous if origin else ""))
    elif origin and is_new and not group:
        own_copy = build_folder(work, scratch).rename(_free_place(target))
        provenance.write(target, origin._replace(previous=own_copy.name))
