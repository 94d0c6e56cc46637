"""Team submissions: every member gets a copy of the team's latest work, and so a grade and feedback of their own.

A copy keeps the submission's time but not its secret, which belongs to the member who submitted. Work that a copy
replaces moves to `grading/replaced/`, and comes back if the student leaves the team (`_regrouping.py`).
"""

from __future__ import annotations

import datetime
from collections import defaultdict
from pathlib import Path

from autograder.grades import enrollment
from autograder.grades._team_names import is_placeholder
from autograder.grades.enrollment import Enrollment, Team
from autograder.submissions import _provenance, swapping, timestamps, versions
from autograder.submissions import files as submission_files
from autograder.submissions._provenance import Origin
from autograder.submissions.student_ids import key
from autograder.workflow import _regrouping, _team_scores
from autograder.workflow._team_feedback import can_deliver as can_deliver
from autograder.workflow._team_feedback import deliver as deliver
from autograder.workflow._team_feedback import fetch_feedback as fetch_feedback
from autograder.workflow._unmarked_copies import Authors
from autograder.workflow.course import Course, run_step
from faultlab.i18n import N_, _


def share(course: Course, assignment: str) -> list[str]:
    """Copy each team's latest work and its extension to its members. Returns notes for the instructor."""
    from autograder.workflow import _team_extensions

    notes = _regrouping.settle(course, assignment)
    if notes and (course.exchange / "inbound").is_dir():
        # A former team's copy may have kept the student's own work from being collected.
        run_step(course, course.api.exchange.Collect, assignment, "*", update=True)
    return notes + _share_work(course, assignment) + _team_extensions.share(course, assignment)


def _share_work(course: Course, assignment: str) -> list[str]:
    known, submitted = Enrollment.read(course.grading), course.grading / "submitted"
    is_team_work = course.syllabus.has_teams(assignment)
    teams = known.teams_for(assignment, is_team_work)
    if not teams and not is_team_work:
        return []
    gone, notes = enrollment.dropped(course.grading), []
    in_teams = {key(member) for team in teams for member in team.members}
    alone = [s for s in submission_files.students(submitted, assignment) if key(s) not in in_teams | gone]
    if is_team_work and alone:
        # Recorded too, or joining a team for a later assignment would replace this work.
        teams += [Team("", [student]) for student in alone]
        text = N_(
            "These students aren't on a team, so they're graded individually: {names}. To change that, run "
            "`faultlab import --roster FILE --assignment {name}` with a roster that has a Team column."
        )
        notes.append(_(text, names=", ".join(alone), name=assignment))
    recorded = known.recorded.setdefault(assignment, [])
    sent = versions.received(course.config, assignment)
    senders = defaultdict(set)
    for version in sent:
        senders[f"{version.time} UTC"].add(key(version.student))
    last_sent = {key(version.student): version.time for version in sent}
    authors = Authors(course, assignment)
    sent_by = defaultdict(list)
    for version in sent:
        sent_by[key(version.student)].append(version)
    for team in teams:
        notes += _dropped_note(team, last_sent, gone)
        folders = {member: submitted / member / assignment for member in team.members}
        if not any(folder.is_dir() for folder in folders.values()):
            continue
        if len(folders) > 1 and is_placeholder(team.name):
            text = N_(
                '{names} share a grade as the team "{team}", which looks like a placeholder. To separate them, run '
                "`faultlab import --roster FILE --assignment {name}` with your team list, and grade again."
            )
            notes.append(_(text, names=", ".join(folders), team=team.name, name=assignment))
        if len(folders) > 1:
            if team.shared:
                authors.mark(team, former_teams=False)
            theirs = sorted(v for member in team.members if key(member) not in gone for v in sent_by[key(member)])
            passed_over = set() if team.shared else _passed_over(course, assignment, theirs)
            notes += _share_within(course, team, folders, gone, senders, passed_over)
        if team not in recorded:
            recorded.append(team)
    known.write(course.grading)
    return notes


def _dropped_note(team: Team, last_sent: dict[str, datetime.datetime], gone: set[str]) -> list[str]:
    """Warn if dropping a member kept the team's latest work from being collected."""
    times = {member: last_sent[key(member)] for member in team.members if key(member) in last_sent}
    last = max(times, key=times.__getitem__, default="")
    if key(last) not in gone or gone.issuperset(map(key, team.members)):
        return []
    if any(state.endswith(f" {times[last]} UTC") for state in team.shared.values()):
        return []
    text = N_(
        "{team}: the latest submission is from {student}, who was dropped, so it wasn't collected. To count it, run "
        "`faultlab drop --undo {student}`, grade, and drop them again."
    )
    return [_(text, team=team.name, student=last)]


def _passed_over(course: Course, assignment: str, sent: list[versions.Version]) -> set[str]:
    """The timestamps that wouldn't have been collected if these submissions had always been one team's."""
    if not sent:
        return set()
    candidates = sent
    if course.config.ExchangeCollect.get("before_duedate"):
        with course.api.gradebook as gradebook:
            due = gradebook.find_assignment(assignment).duedate
        candidates = [version for version in sent if due and version.time <= due] or sent
    chosen = versions.same_work(candidates[-1].path, sent)[0]
    return {f"{version.time} UTC" for version in sent if version.time != chosen.time}


def _share_within(
    course: Course,
    team: Team,
    folders: dict[str, Path],
    gone: set[str],
    senders: dict[str, set[str]],
    passed_over: set[str],
) -> list[str]:
    """`senders` has the IDs that submitted through the exchange at each timestamp."""

    def is_from_another_team(member: str) -> bool:
        found = senders.get(timestamps.written_in(folders[member] / submission_files.TIMESTAMP))
        return found is not None and found.isdisjoint(map(key, team.members))

    states = {member: swapping.state_of(folder) for member, folder in folders.items()}
    members = [member for member in folders if key(member) not in gone]
    with_work = [member for member in members if states[member] and not is_from_another_team(member)]
    if not with_work:
        return []
    origins = {member: _provenance.read(folders[member]) or Origin(author=member) for member in members}
    if not team.shared:
        # A new team starts from what its members submitted themselves, if that's still here.
        present = set(map(key, with_work))
        own = [m for m in with_work if origins[m].author == m or key(origins[m].author) not in present]
        with_work = [m for m in own if states[m].partition(" ")[2] not in passed_over] or own or with_work
    # A correction, or a return to earlier work, counts even though its timestamp isn't the latest.
    changed = [member for member in with_work if states[member] != team.shared.get(member)]
    latest = max(changed or with_work, key=lambda member: _submitted_at(folders[member]))
    # Unchanged work keeps its first timestamp, whoever submits it again.
    same = [member for member in with_work if states[member].split()[0] == states[latest].split()[0]]
    source = min((member for member in same if member in (changed or same)), key=lambda m: _submitted_at(folders[m]))
    receivers = [member for member in members if states[member] != states[source]]
    origin, notes = origins[source], []
    if receivers:
        text = N_("{team}: the submission from {student} also counts for {names}.")
        author = origin.author if origin.author and origin.author not in receivers else source
        notes.append(_(text, team=team.name, student=author, names=", ".join(receivers)))
    if origin.author != source and source in changed:
        # The next correction is compared with this one.
        _provenance.write(folders[source], origin)
    for member in receivers:
        assignment = folders[member].name
        if team.shared or states[member].partition(" ")[0] == states[source].partition(" ")[0]:
            _team_scores.save(course, assignment, member, restore_later=not team.shared)
        else:
            _team_scores.withdraw(course, assignment, member)
        kept = _regrouping.copy(course, folders[source], folders[member], origin)
        if kept and member not in same:
            text = N_("{student}: the earlier work was moved to {path}.")
            notes.append(_(text, student=member, path=course.shown(kept)))
    team.shared = states | dict.fromkeys(receivers, states[source])
    return notes


def _submitted_at(folder: Path) -> tuple[float, float]:
    """For sorting: the timestamp if there is one, and then the time of the newest file."""
    modified_s = timestamps.handed_in_s(folder)
    text = timestamps.written_in(folder / submission_files.TIMESTAMP)
    return timestamps.time_in(text).replace(tzinfo=datetime.UTC).timestamp() if text else modified_s, modified_s
