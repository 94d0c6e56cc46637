"""Applies a planned import.

The students and the plan are saved before any work is placed. So after a crash, the next import assigns the same IDs
and can tell which submissions have been corrected since.
"""

from collections import defaultdict

from autograder.lms import records
from autograder.lms.imports import holds
from autograder.lms.imports.placing import Outcome, place, version_of
from autograder.lms.imports.planning import Planner
from autograder.lms.imports.review import Arrival, Review, file_problem
from autograder.submissions import provenance, receipts
from autograder.submissions.files import fingerprint
from autograder.submissions.provenance import Origin
from autograder.submissions.swapping import state_of
from autograder.workflow import deadlines, reassigning, regrouping, team_choice, team_extensions
from autograder.workflow.course import Course


def apply(plan: Planner) -> None:
    course, saved = plan.course, plan.saved
    plan.written_times.save()
    for review in plan.reviews:
        _record_pending(review)
    _add_holds(plan)
    saved.write(course)  # just once, because saving after each student would take quadratic time
    records.enter(course, plan.people, plan.in_gradebook)
    if plan.timing.worksheet:
        plan.timing.worksheet.save(course, plan.timing.assignment)
    try:
        _save_people(plan)
        for review, changes in zip(plan.reviews, plan.time_changes, strict=True):
            review.former_ids.clear()  # their work has moved
            changes.save_times()
            for arrival in _accepted(review):
                _place(review, arrival)
            _save_receipts(review)
            for student in review.chosen:
                _choose(course, review, student)
            _end_holds(review)  # only now, so that a crash can't leave the old work looking final
    finally:
        _add_holds(plan)
        saved.write(course)
    for changes in plan.time_changes:
        plan.report.told += changes.update_gradebook()


def _accepted(review: Review) -> list[Arrival]:
    return [arrival for arrival in review.arrivals.values() if not (arrival.held or arrival.is_passed_over)]


def _add_holds(plan: Planner) -> None:
    for review in plan.reviews:
        for arrival in review.arrivals.values():
            if arrival.held:
                holds.add(plan.saved, arrival.key, holds.digest_of_work(arrival.work))
        for student, time in review.missing_work().items():
            if (key := f"{student}/{review.assignment}") not in plan.saved._held:
                holds.add(plan.saved, key, holds.digest_of_time(time))
    for key, digest in plan.rejected.items():
        holds.add(plan.saved, key, digest)


def _end_holds(review: Review) -> None:
    held = review.saved._held
    for arrival in review.arrivals.values():
        if arrival.held:
            continue
        if review.force:
            holds.dismiss(review.saved, review.members(arrival.student), review.assignment)
        elif arrival.is_placed or held.get(arrival.key) == arrival.digest:
            held.pop(arrival.key, None)
    for student, dates in review.timing.dates.items():
        key = f"{student}/{review.assignment}"
        # If the worksheet still shows that work is missing, `_add_holds` holds it again.
        is_checked = review.timing.is_complete or student in review.new_times
        if is_checked and held.get(key) == holds.digest_of_time(f"{dates.submitted} UTC"):
            del held[key]


def _save_receipts(review: Review) -> None:
    for student, receipt in review.receipts.items():
        arrival, own = review.arrivals.get(student), review.current(student).folder
        if (arrival and arrival.held) or not own.is_dir():
            continue
        receipts.write(own, receipt)
        for folder in map(review.folder, review.members(student)):
            origin = provenance.read(folder)
            if origin and origin.author == student and fingerprint(folder) == fingerprint(own):
                receipts.write(folder, receipt)


def _record_pending(review: Review) -> None:
    for arrival in _accepted(review):
        if review.force:
            # The instructor's choice overrides whatever an interrupted import was about to place.
            review.saved.resolve_pending(arrival.key, None)
        try:
            version = version_of(arrival.work)
        except OSError as error:
            arrival.held = file_problem(error)
            continue
        state = state_of(review.folder(arrival.student))
        review.saved.pending.setdefault(arrival.key, {})[version] = state


def _save_people(plan: Planner) -> None:
    """Save the teams, and replace the revealed stand-ins. They go last, so that an interrupted move is resumed."""
    new_ids: dict[str, dict[str, str]] = defaultdict(dict)  # by assignment, then by stand-in
    for reveal in plan.revealed:
        for assignment in reveal.assignments:
            new_ids[assignment][reveal.stand_in] = reveal.student
    for assignment, students in new_ids.items():
        reassigning.reassign(plan.course, assignment, students)
    plan.membership.save()
    for assignment, students in new_ids.items():
        team_extensions.share(plan.course, assignment)
        deadlines.bring_up_to_date(plan.course, assignment, students.values())
    reassigning.remove_students(plan.course, [reveal.stand_in for reveal in plan.revealed])
    for reveal in plan.revealed:
        del plan.people.known[reveal.stand_in]


def _place(review: Review, arrival: Arrival) -> None:
    saved, key = review.saved, arrival.key
    target = review.submitted / key
    before = saved.imported.setdefault(key, [])  # `place` appends this version
    try:
        # The review compared the work with the student's own, so a teammate's copy has no say.
        if arrival.is_placed or not (arrival.current.is_displaced or arrival.outcome is Outcome.SUPERSEDED):
            place(arrival.work, target, review.scratch, before, review.force or arrival.is_placed, arrival.group)
        elif (version := version_of(arrival.work)) not in before:
            before.append(version)
    except OSError as error:
        arrival.held = file_problem(error)
        del saved.pending[key]
        return
    if arrival.upload_id > saved._upload_ids.get(key, 0):
        saved._upload_ids[key] = arrival.upload_id
    saved.pending[key] = {version: state for version, state in saved.pending[key].items() if version not in before}


def _choose(course: Course, review: Review, student: str) -> None:
    """Make the student's own work the one that their team shares next."""
    own, members = review.current(student), review.members(student)
    if not own.folder.is_dir():  # placing it failed
        return
    if own.is_displaced:
        regrouping.copy(course, own.folder, review.folder(student), Origin(author=student))
    team_choice.forget(map(review.folder, members))
    team_choice.choose(review.folder(student), members)
