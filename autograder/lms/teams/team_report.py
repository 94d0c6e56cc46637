"""Lists the teams after a roster import, so that the instructor can check who will share a grade."""

from collections import defaultdict

from autograder.grades.enrollment import Enrollment, is_team_work
from autograder.grades.team_names import is_placeholder, natural_order, words
from autograder.lms.students.anonymous import is_stand_in
from autograder.lms.students.people import People
from autograder.lms.teams.team_lists import listed
from autograder.submissions import student_ids
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _, ngettext

GENERIC_WORDS = {"team", "group", "the", "no", "команда", "группа", "бригада"}


def describe(people: People, enrollment: Enrollment, earlier: dict[str, str]) -> list[str]:
    """Return the report's lines. `enrollment` has the teams after this import, and `earlier` has those before it.

    Raises CourseError if the roster gives a new team the name of an earlier one."""
    dropped = set(map(student_ids.key, enrollment.dropped))
    active = {student for student in people.known if student_ids.key(student) not in dropped}
    active -= {person.id for person in people.known.values() if is_stand_in(person)}
    teams = {team.name: [member for member in team.members if member in active] for team in enrollment.roster()}
    in_this_roster = {student for student, row in people.rows.items() if row.team is not None}
    team_names = sorted((name for name in teams if teams[name]), key=natural_order)
    lines = [ngettext("Found {n} team:", "Found {n} teams:", len(team_names))] if team_names else []
    carried_over = []
    for name in team_names:
        unlisted_members = [member for member in teams[name] if member not in in_this_roster]
        listed_members = [member for member in teams[name] if member in in_this_roster]
        is_new_team = len(listed_members) > 1 and all(earlier.get(member) != name for member in listed_members)
        if is_new_team and unlisted_members:
            text = N_(
                "The team {team} already has {names} from an earlier roster. If this is another team, rename it. "
                "Otherwise, list those students too, each with their current team or an empty cell."
            )
            raise CourseError(_(text, team=name, names=listed(unlisted_members)))
        carried_over += unlisted_members
        lines.append(f"  {name}: {', '.join(people.known[member]._id_and_name for member in teams[name])}")
    if teamless := sorted(active - enrollment.roster_teams.keys()):
        lines.append(_("No team: {names}.", names=listed(teamless)))
    if carried_over:
        lines.append(_("Kept in their teams from an earlier roster: {names}.", names=listed(carried_over)))
    return lines + _doubtful_names(teams)


def changes(course: Course, before: Enrollment, after: Enrollment) -> list[str]:
    """List the students whose team changes, on the roster or in an assignment that already has work."""
    lines = []
    if before.roster_teams and (moves := _moves(before.roster_teams, after.roster_teams)):
        lines.append(_("Team changes: {changes}.", changes=moves))
    for name, recorded in sorted(before.recorded.items()):
        if recorded and recorded != after.recorded.get(name):
            old, new = (_names_by_student(course, teams, name) for teams in (before, after))
            # A group's first submission doesn't change anyone's team.
            new = {student: team for student, team in new.items() if student in old or team in old.values()}
            if moves := _moves(old, new):
                lines.append(_("Team changes in {name}: {changes}.", name=name, changes=moves))
    return lines


def _names_by_student(course: Course, enrollment: Enrollment, assignment: str) -> dict[str, str]:
    teams = enrollment.teams_for(assignment, is_team_work(course.grading, assignment))
    return {member: team.name for team in teams for member in team.members}


def _moves(old: dict[str, str], new: dict[str, str]) -> str:
    moves = []
    for student in sorted({*old, *new}):
        old_team, new_team = (teams.get(student) or _("no team") for teams in (old, new))
        if old_team != new_team:
            moves.append(f"{student} ({old_team} → {new_team})")
    return ", ".join(moves)


def scope(course: Course, enrollment: Enrollment, assignment: str | None) -> str:
    """Say which assignments will use the roster's teams. That can be more than the one in --assignment."""
    names = [name for name in course.assignments() if is_team_work(course.grading, name)]
    names = [name for name in names if name == assignment or not enrollment.recorded.get(name)]
    if names and (assignment is None or assignment in names):
        return _("These teams apply to {names}.", names=", ".join(names))
    return _("Teams apply only to group downloads and to assignments with `teams = true` in course.toml.")


def _doubtful_names(teams: dict[str, list[str]]) -> list[str]:
    notes = []
    similar = defaultdict(list)
    for name in sorted(teams, key=natural_order):
        distinctive_words = tuple(word for word in words(name) if word not in GENERIC_WORDS)
        similar[distinctive_words or (name,)].append(name)
        # Only an earlier release can have stored such a team.
        if is_placeholder(name) and len(teams[name]) > 1:
            text = N_('{names} are still in a team named "{team}". To separate them, import them with no team.')
            notes.append(_(text, names=listed(teams[name]), team=name))
    if lookalikes := [" / ".join(names) for names in similar.values() if len(names) > 1]:
        notes.append(_("These are separate teams with similar names: {names}.", names=listed(lookalikes)))
    return notes
