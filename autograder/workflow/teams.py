"""Team submissions: every member gets a copy of the team's latest work, and so a grade and feedback of their own.

A copy keeps the submission's time but not its secret, which belongs to the member who submitted. Work that a copy
replaces moves to `grading/replaced/`, and comes back if the student leaves the team (`regrouping.py`).
"""

import datetime
from pathlib import Path
from typing import NamedTuple

from autograder.grades import enrollment
from autograder.grades.enrollment import Enrollment, Team
from autograder.grades.team_names import is_placeholder
from autograder.submissions import files, provenance, swapping, timestamps, versions
from autograder.submissions.provenance import Origin
from autograder.submissions.student_ids import key
from autograder.workflow import earlier_work, grading_state, notices, regrouping, team_choice, team_scores
from autograder.workflow.course import Course, run_step
from autograder.workflow.unmarked_copies import Authors
from faultlab.i18n import N_, _


class _Work(NamedTuple):
    """What one member has in `grading/submitted/`."""

    member: str
    folder: Path
    origin: Origin
    state: str  # "<fingerprint> <timestamp>", or "" if they have nothing
    fingerprint: str
    timestamp: str


class _Undecided(Exception):
    """Only the instructor can say which of a team's submissions counts."""


def share(course: Course, assignment: str, blocked: dict[str, str] | None = None) -> list[str]:
    """Copy each team's latest work and its extension to its members, and put the work that counts in place.

    Returns notes for the instructor. If it's unclear which work is the latest, each member is added to `blocked` with
    the reason."""
    from autograder.workflow import team_extensions

    earlier_work.restore_latest(course, assignment)
    notes = regrouping.settle(course, assignment)
    if notes and (course.exchange / "inbound").is_dir():
        # A former team's copy may have kept the student's own work from being collected.
        run_step(course, course.api.exchange.Collect, assignment, "*", update=True)
        earlier_work.restore_latest(course, assignment)
    work_notes = _share_work(course, assignment, {} if blocked is None else blocked)
    extension_notes = team_extensions.share(course, assignment)
    passed_over = earlier_work.choose(course, assignment)
    members = sorted(passed_over.keys() & set().union(*enrollment.teams(course.grading, assignment)))
    for member in grading_state.ungraded(course, assignment, members):  # a teammate may have manual scores for it
        team_scores.save(course, assignment, member, restore_later=True)
    notices.publish(course)
    # Where earlier work counts, saying that the latest was shared would only mislead.
    notes += [note for members, note in work_notes if passed_over.keys().isdisjoint(members)]
    notes += extension_notes
    for reason in dict.fromkeys(passed_over.values()):
        notes.append(", ".join(student for student in passed_over if passed_over[student] == reason) + f": {reason}")
    return notes


def _share_work(course: Course, assignment: str, blocked: dict[str, str]) -> list[tuple[list[str], str]]:
    """Share the work within each team, and record the teams that have any, so later rosters don't change them.

    Returns notes, each with the members whose latest work it's about, if any."""
    roster = Enrollment.read(course.grading)
    is_team_work = course.syllabus.has_teams(assignment)
    teams = roster.teams_for(assignment, is_team_work)
    if not teams and not is_team_work:
        return []
    submitted = course.grading / "submitted"
    dropped = set(map(key, roster.dropped))
    accounted_for = dropped | {key(member) for team in teams for member in team.members}
    unassigned = [name for name in files.students(submitted, assignment) if key(name) not in accounted_for]
    notes: list[tuple[list[str], str]] = []
    if is_team_work and unassigned:
        # Record each as a team of one. Otherwise, joining a team for a later assignment would replace this work.
        teams += [Team("", [student]) for student in unassigned]
        text = N_(
            "These students aren't on a team, so they're graded individually: {names}. To change that, run "
            "`faultlab import --roster FILE --assignment {name}` with a roster that has a Team column."
        )
        notes.append(([], _(text, names=", ".join(unassigned), name=assignment)))

    recorded = roster.recorded.setdefault(assignment, [])
    sent = [one for one in versions.received(course.config, assignment) if roster.was_enrolled(one.student, one.time)]
    authors = Authors(course, assignment)
    for team in teams:
        if not any((submitted / member / assignment).is_dir() for member in team.members):
            continue
        if len(team.members) > 1:
            if is_placeholder(team.name):
                text = N_(
                    '{names} share a grade as the team "{team}", which looks like a placeholder. To separate them, run '
                    "`faultlab import --roster FILE --assignment {name}` with your team list, and grade again."
                )
                notes.append(([], _(text, names=", ".join(team.members), team=team.name, name=assignment)))
            try:
                shared = _share_within(course, assignment, team, roster.contributors(team), authors, sent)
            except _Undecided as reason:
                blocked |= {member: str(reason) for member in team.members if key(member) not in dropped}
                continue
            notes += [(team.members, note) for note in shared]
        if team not in recorded:
            recorded.append(team)
    roster.write(course.grading)
    return notes


def _superseded_times(sent: list[versions.Version], members: set[str]) -> set[str]:
    """Return the timestamps that wouldn't have been collected if `members` had always been one team."""
    sent = sorted(version for version in sent if key(version.student) in members)
    if not sent:
        return set()
    chosen = versions.same_work(sent[-1].path, sent)[0]
    return {f"{version.time} UTC" for version in sent if version.time != chosen.time}


def _share_within(
    course: Course, assignment: str, team: Team, contributors: list[str], authors: Authors, sent: list[versions.Version]
) -> list[str]:
    """Choose the submission that counts for a team, and copy it to the other members. Returns notes."""
    is_new_team = not team.shared  # its work has never been shared
    if not is_new_team:
        authors.mark(team, former_teams=False)
    all_work = [_work_of(member, course.grading / "submitted" / member / assignment) for member in team.members]
    enrolled_work = [work for work in all_work if work.member in contributors]
    eligible = [work for work in enrolled_work if work.state and not authors.is_outside(team, work.timestamp)]
    if not eligible:
        return []
    if is_new_team:
        superseded = _superseded_times(sent, {key(work.member) for work in enrolled_work})
        eligible = _starting_work(eligible, superseded)
    # A correction, or a return to earlier work, counts even though its timestamp isn't the latest.
    changed = [work for work in eligible if work.state != team.shared.get(work.member)]
    chosen = [work for work in eligible if team_choice.is_chosen(work.folder, team.members)]
    candidates = chosen or changed or eligible
    if not team_choice.has_clear_latest((work.fingerprint, work.timestamp) for work in candidates):
        text = N_(
            "{team}: {names} submitted different work, and its times don't show which is the latest. Import the times "
            "with --times, or choose whose counts by importing it with --student."
        )
        raise _Undecided(_(text, team=team.name, names=", ".join(work.member for work in candidates)))
    source = _latest_work(candidates)
    receivers = {work.member: work for work in enrolled_work if work.state != source.state}

    notes = []
    author = source.origin.author
    dropped = enrollment.dropped(course.grading)
    if named := [member for member in receivers if key(member) not in dropped]:
        text = N_("{team}: the submission from {student} also counts for {names}.")
        sender = author if author and author not in receivers else source.member
        notes.append(_(text, team=team.name, student=sender, names=", ".join(named)))
    if changed and author != source.member:
        provenance.write(source.folder, source.origin)  # the next correction is compared with this one
    for member, work in receivers.items():
        is_same_work = work.fingerprint == source.fingerprint
        if is_new_team and not is_same_work:
            team_scores.withdraw(course, assignment, member)
        else:
            team_scores.save(course, assignment, member, restore_later=is_new_team)
        kept = regrouping.copy(course, source.folder, work.folder, source.origin)
        if kept and not (is_same_work and work in eligible):
            notes.append(_("{student}: the earlier work was moved to {path}.", student=member, path=course.shown(kept)))
    team.shared = {work.member: work.state for work in all_work} | dict.fromkeys(receivers, source.state)
    team_choice.forget(work.folder for work in chosen)
    return notes


def _work_of(member: str, folder: Path) -> _Work:
    state = swapping.state_of(folder)
    fingerprint, _space, timestamp = state.partition(" ")
    return _Work(member, folder, provenance.read(folder) or Origin(author=member), state, fingerprint, timestamp)


def _starting_work(eligible: list[_Work], superseded: set[str]) -> list[_Work]:
    """Return what a new team starts from: its members' own submissions rather than copies, if those are still here."""
    members = {key(work.member) for work in eligible}
    own = [work for work in eligible if work.origin.author == work.member or key(work.origin.author) not in members]
    return [work for work in own if work.timestamp not in superseded] or own or eligible


def _latest_work(candidates: list[_Work]) -> _Work:
    """Return the earliest copy of the latest work. Unchanged work keeps its timestamp, whoever submits it again."""

    def submitted_at(work: _Work) -> tuple[datetime.datetime, float]:
        # Undated work competes only with the same work, whose time it mustn't erase.
        time = timestamps.time_in(work.timestamp) if work.timestamp else datetime.datetime.max
        return time, timestamps.handed_in_s(work.folder)

    latest = max(candidates, key=lambda work: work.timestamp)
    return min((work for work in candidates if work.fingerprint == latest.fingerprint), key=submitted_at)
