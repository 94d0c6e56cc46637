"""A review as the workbench draws it: one view for each dataset and disaster."""

from collections.abc import Iterator, Sequence

from faultlab.backups import text
from faultlab.backups.findings import Findings
from faultlab.backups.story import story
from faultlab.checks.exercises.backup import recovery_view
from faultlab.checks.exercises.backup.backup_plan.labels import LABELS
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.checks.exercises.backup.plan_report import frequency
from faultlab.formatting import duration
from faultlab.i18n import _
from faultlab.models import backup_plan as model
from faultlab.quantities import DAY_S
from faultlab.widgets.workbench.view import Box, View
from faultlab.widgets.workbench.viewer import Subject, Viewer


def viewer(findings: Sequence[Findings], advice: Sequence[str]) -> Viewer:
    subjects = []
    for found in findings:
        views = {text.title(case): _view(found, case) for case in found.cases}
        note = "" if found.cost is None else text.cost_sentence(found.cost)
        subjects.append(Subject(found.label, views, found.setup.problems, note))
    return Viewer(_("Backup review"), subjects, advice, text.report(findings, advice))


def _view(found: Findings, case: Case) -> View:
    title = _(text.TITLES[case.disaster.name])
    places_used = {copy.place for copy in found.setup.copies.values()}
    zones = [recovery_view.zone(place, [case], _boxes(found, case, place), places_used) for place in model.PLACES]
    lanes = [recovery_view.lane(title, case, shows_target=False)]
    return View(" ".join(story(found, case)), [], zones, list(recovery_view.objectives(title, case)), lanes)


def _boxes(found: Findings, case: Case, place: str) -> Iterator[Box]:
    for copy in found.setup.copies.values():
        if copy.place == place:
            changes = recovery_view.fate([copy], case)
            yield Box(_(LABELS[copy.kind]), _schedule(copy), state="standby", changes=changes)


def _schedule(copy: model.Copy) -> str:
    if copy.kind == model.STANDBY:
        return _("synchronous") if copy.synchronous else _("asynchronous")
    return _("{frequency}, kept {kept}", frequency=frequency(copy), kept=duration(copy.keep_d * DAY_S))
