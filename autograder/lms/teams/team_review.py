"""Decides which member's work counts for a team after an import.

It compares the members' own submissions, not the copies, so it doesn't matter whether the team has been graded yet.
"""

import contextlib
from dataclasses import replace
from itertools import product
from typing import NamedTuple

from autograder.grades.enrollment import Team
from autograder.lms.imports.outcomes import CHANGES_WORK, Outcome, fingerprint_of
from autograder.lms.imports.review import Arrival, Review
from autograder.submissions import files
from autograder.workflow import team_choice
from faultlab.i18n import N_, _

RIVALS = N_(
    "Members of the team {team} submitted different work, and the files don't show which is the latest. Add their "
    "times with --times FILE, or choose whose counts by importing it with --student."
)


class Rival(NamedTuple):
    member: str
    fingerprint: str
    time: str


def settle(review: Review, team: Team, is_regrouped: bool) -> None:
    """Hold the team's new work, or add its members to `review.counted`."""
    arrivals = [review.arrivals[member] for member in team.members if member in review.arrivals]
    _align_newcomers(review, arrivals)
    placed = [arrival for arrival in arrivals if arrival.is_placed]
    if reason := next((arrival.held for arrival in arrivals if arrival.held), ""):
        _hold(placed, reason)  # or else a teammate's draft would count in place of the work that's held
        return
    if any(arrival.group for arrival in placed):  # every member gets the same work
        return
    _accept_returns(review, team, arrivals)
    is_forced = review.force and bool(arrivals)
    is_changed = is_forced or bool(placed) or not review.new_times.keys().isdisjoint(team.members)
    rivals = _rivals(review, team) if is_changed or is_regrouped else []
    if not rivals:
        return
    winner = _latest(rivals)
    if is_forced:
        # Separately imported files that have times of their own still compete by time.
        if not winner or team.shared or not arrivals[0].has_own_time or arrivals[0].parcel.from_lms:
            winner = arrivals[0].student
        for member in team.members:
            contested = review.contested(member)
            contested.update(dict.fromkeys(contested, True))
    if not winner:
        _hold(placed, _(RIVALS, team=team.name))
        for arrival in placed:
            review.contested(arrival.student)[review.contest_key(arrival)] = False
        return
    review.counted |= dict.fromkeys(team.members, winner)
    if is_changed:
        review.chosen.append(winner)


def _align_newcomers(review: Review, arrivals: list[Arrival]) -> None:
    """A group's work is new to someone who joined later, but the other members know its age and its time."""
    newcomers = [arrival for arrival in arrivals if arrival.group and arrival.outcome in CHANGES_WORK]
    others = [arrival for arrival in arrivals if arrival.group and arrival.outcome not in CHANGES_WORK]
    for newcomer, member in product(newcomers, others):
        if member.held or not review.has_seen(member):
            continue
        if member.outcome is Outcome.SUPERSEDED:
            newcomer.outcome, newcomer.held = Outcome.SUPERSEDED, ""
        elif not newcomer.work.time:
            newcomer.work = replace(newcomer.work, time=member.current.time)


def _hold(arrivals: list[Arrival], reason: str) -> None:
    for arrival in arrivals:
        arrival.held = reason


def _accept_returns(review: Review, team: Team, arrivals: list[Arrival]) -> None:
    """Unchanged work normally keeps its time, but not if it was sent again to replace a teammate's."""
    for arrival in arrivals:
        time = review.ignored_times.get(arrival.student)
        if not time or review.is_stale(arrival.student, time, arrival.digest):
            continue
        if f"{arrival.digest} {time}" in review.versions(arrival.student):  # the instructor has corrected this time
            continue
        own = fingerprint_of(arrival.work, review.scratch)
        others = [rival for rival in _rivals(review, team) if rival.fingerprint != own]
        if arrival.current.time and any(arrival.current.time < rival.time < time for rival in others):
            review.new_times[arrival.student] = arrival.work.time = review.ignored_times.pop(arrival.student)


def _rivals(review: Review, team: Team) -> list[Rival]:
    arrivals = [review.arrivals[member] for member in team.members if member in review.arrivals]
    has_late_mark = any(arrival.parcel.late for arrival in arrivals)
    rivals = []
    for member in team.members:
        arrival, current, time = review.arrivals.get(member), review.current(member), review.own_time(member)
        if arrival and has_late_mark and arrival.parcel.from_canvas and not (arrival.parcel.late or time):
            continue  # Canvas's marks show that it came earlier
        has_lost = current.is_displaced and not time and not (arrival and review.force)
        with contextlib.suppress(OSError):
            if arrival and arrival.is_placed:
                rivals.append(Rival(member, fingerprint_of(arrival.work, review.scratch), time))
            elif current.folder.is_dir() and not has_lost and member not in review.dropped:
                rivals.append(Rival(member, files.fingerprint(current.folder), time))
    return rivals


def _latest(rivals: list[Rival]) -> str:
    """Return the member who first submitted the latest work, or "" if the times don't show which work that is."""
    if not team_choice.has_clear_latest((rival.fingerprint, rival.time) for rival in rivals):
        return ""
    latest = max(rivals, key=lambda rival: rival.time)
    copies = [rival for rival in rivals if rival.fingerprint == latest.fingerprint]
    return min(copies, key=lambda rival: (not rival.time, rival.time)).member
