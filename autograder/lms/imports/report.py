"""What an import tells the instructor."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field

from autograder.lms.imports.layouts import Parcel
from autograder.lms.imports.outcomes import Outcome
from autograder.lms.imports.review import Review
from autograder.lms.teams.team_lists import listed
from faultlab.i18n import N_, _

NAMES_MAX = 30
OUTCOMES = {
    Outcome.REPLACED: N_("Replaced earlier submissions from {names}. The old versions are saved in grading/replaced/."),
    Outcome.SUPERSEDED: N_(
        "Kept the current submissions from {names} because these files are older versions. "
        "To use one anyway, import it with --student."
    ),
    Outcome.RESUBMITTED: N_(
        "Kept the original submission time for {names} because the work hasn't changed. To use "
        "the new time, import with --student."
    ),
}
NOT_LISTED = N_(
    "These students are in the course but not on this roster: {names}. If they've left, run `faultlab drop ID`. If "
    "this is a new class, run `faultlab new-term NAME` and import the roster again."
)
DROPPED = N_("Skipped dropped students: {names}. To bring one back, run `faultlab drop --undo ID` and import again.")


@dataclass
class Report:
    """An import's messages. `told` says what was done, and `left` says what couldn't be imported."""

    told: list[str] = field(default_factory=list)
    left: list[str] = field(default_factory=list)

    def leave(self, parcel: Parcel, why: object) -> None:
        self.left.append(_("Couldn't import {name}. {why}", name=parcel.where, why=why))

    def name(self, text: str, ids: Iterable[str], most: int | None = None) -> None:
        """Add the message `text`, listing at most `most` of the IDs. Does nothing if there are none."""
        if names := sorted(ids):
            self.told.append(_(text, names=listed(names, most or len(names))))


def report_outcomes(report: Report, review: Review, dry_run: bool) -> None:
    imported = []
    for student, arrival in sorted(review.arrivals.items()):
        if arrival.held:
            report.leave(arrival.parcel, arrival.held)
            continue
        imported.append(arrival)
        report.told += [f"{student}: {remark}" for remark in arrival.work.remarks]
    for student in review.chosen:
        if not review.team_of[student].from_lms or review.force:
            text = N_("{team}: the team's latest submission is now the one from {student}.")
            report.told.append(_(text, team=review.team_of[student].name, student=student))
    report.left[:] = dict.fromkeys(report.left)  # a group's submission arrives once for each member
    if not imported:
        return
    # A group's submission arrives once for each member. It's new or replaced if it is for any of them.
    changes_last = sorted(imported, key=lambda arrival: arrival.is_placed)
    counts = Counter({arrival.parcel.where: arrival.outcome for arrival in changes_last}.values())
    new, replaced = counts[Outcome.NEW], counts[Outcome.REPLACED]
    text = N_(
        "Imported submissions for {name}: {new} new, {replaced} replaced, {same} unchanged. Run `faultlab "
        "grade {name}` to grade them."
    )
    if dry_run:
        text = N_("Submissions for {name}: {new} new, {replaced} replaced, {same} unchanged.")
    same = counts.total() - new - replaced
    report.told.append(_(text, name=review.assignment, new=new, replaced=replaced, same=same))
    text = N_("Skipped the work of {names}, because you chose a teammate's.")
    report.name(text, (arrival.student for arrival in imported if arrival.is_passed_over))
    imported = [arrival for arrival in imported if not arrival.is_passed_over]
    for outcome, text in OUTCOMES.items():
        report.name(text, (arrival.student for arrival in imported if arrival.outcome is outcome))
