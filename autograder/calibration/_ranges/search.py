"""Measures the ranges that earn full marks, and verifies that the recorded ones haven't widened."""

from collections.abc import Iterable, Iterator, Sequence

from autograder.calibration._ranges.settings import Setting, settings_of
from autograder.calibration._ranges.table import Row
from autograder.calibration.harness import Bench, submission
from autograder.calibration.loading import Candidate, GateError, Task
from faultlab.checks import judging
from faultlab.checks._designs import MODULES
from faultlab.widgets._workbench.source import changed

TO = " to "


def plans_of(task: Task) -> list[str]:
    return [variable for variable in MODULES if any(variable in objects for objects in task.objects.values())]


class Search:
    """Grades variations of the reference solution's plans."""

    def __init__(self, task: Task) -> None:
        self.task = task
        reference = submission(Candidate("reference", task.reference))
        self.plans = {variable: reference[variable] for variable in plans_of(task)}
        self.settings = {s.name: s for variable, plan in self.plans.items() for s in settings_of(variable, plan)}
        self.checks = list(task.objects)

    def setting(self, name: str) -> Setting:
        if name not in self.settings:
            raise GateError(f"{self.task.title}/ranges.md: the reference solution has no setting {name}")
        return self.settings[name]

    def passes(self, setting: Setting, label: str, partner: Setting | None = None) -> bool:
        """Return whether this value earns full marks, together with some value of the partner, if there is one."""
        variable = setting.name.partition(".")[0]
        plans = [self.plans[variable]]
        if partner:
            others = [value for other, value in partner.values.items() if other != partner.current]
            plans += [changed(plans[0], partner.path, value) for value in others]
        edited = (changed(plan, setting.path, setting.values[label]) for plan in plans)
        return any(self.earns_full_marks(variable, plan) for plan in edited)

    def earns_full_marks(self, variable: str, plan: object) -> bool:
        bench = Bench(self.task, Candidate("variation", f"{self.task.reference}\n{variable} = {plan!r}\n"))
        for name in [name for name in self.checks if variable in self.task.objects[name]]:
            check = judging.find(name)
            verdict = bench.judge(check, range(check.hidden))
            if verdict.status == judging.GRADER_ERROR:
                raise GateError(f"{name} crashed on {variable} = {plan!r}: {verdict.message}")
            if verdict.status != judging.RIGHT:
                # Similar plans fail the same check, so trying it first saves running the others.
                self.checks.remove(name)
                self.checks.insert(0, name)
                return False
        return True

    def measure(self, setting: Setting, partner: Setting | None = None) -> str:
        """Return the values that earn full marks, such as "2 s to 30 s, omitted"."""
        scale = list(setting.scale)
        parts = [label for label in setting.others if label == setting.current or self.passes(setting, label, partner)]
        # A numeric partner multiplies the cost, so it only extends the range until a value can't be rescued.
        cheap_partner = None if partner and partner.scale else partner
        lowest = next((label for label in scale if self.passes(setting, label, cheap_partner)), None)
        if lowest is not None:
            highest = next(label for label in reversed(scale) if self.passes(setting, label, cheap_partner))
            if partner and partner.scale:
                lowest = self.extend(setting, partner, scale[scale.index(lowest) :: -1])
                highest = self.extend(setting, partner, scale[scale.index(highest) :])
            parts.insert(0, lowest if lowest == highest else f"{lowest}{TO}{highest}")
        return ", ".join(parts)

    def extend(self, setting: Setting, partner: Setting, outward: Sequence[str]) -> str:
        farthest = outward[0]
        for label in outward[1:]:
            if not self.passes(setting, label, partner):
                break
            farthest = label
        return farthest

    def measure_all(self, recorded: Iterable[Row]) -> Iterator[Row]:
        """Yield the table's rows. `recorded` supplies the pairs and the reviews."""
        recorded = list(recorded)
        reviews = {row.setting: row.review for row in recorded if not row.partner}
        pairs = [(row, self.setting(row.setting), self.setting(row.partner)) for row in recorded if row.partner]
        for name, setting in self.settings.items():
            full_marks = self.measure(setting)
            if full_marks != setting.current:
                yield Row(name, "", full_marks, reviews.get(name, ""))
        for row, setting, partner in pairs:
            yield row._replace(full_marks=self.measure(setting, partner))

    def widenings(self, recorded: Iterable[Row]) -> Iterator[str]:
        """Describe each value just outside the recorded ranges that earns full marks."""
        rows = {(name, ""): Row(name, "", setting.current) for name, setting in self.settings.items()}
        rows |= {(row.setting, row.partner): row for row in recorded}
        for row in rows.values():
            setting = self.setting(row.setting)
            partner = self.setting(row.partner) if row.partner else None
            for label in outside(setting, row):
                if self.passes(setting, label, partner):
                    together = f" for some value of {row.partner}" if partner else ""
                    yield f"{row.setting}: {label} earns full marks{together} (recorded: {row.full_marks})"


def outside(setting: Setting, row: Row) -> list[str]:
    """Return the options that the row doesn't list, and the numbers next to its range and at the ends of the scale."""
    listed = [label for part in row.full_marks.split(", ") for label in part.split(TO)]
    if unknown := [label for label in listed if label not in setting.values]:
        raise GateError(f"{row.setting}: ranges.md lists {unknown[0]!r}, which the search doesn't try")
    options = [label for label in setting.others if label not in listed]
    scale = list(setting.scale)
    inside = [index for index, label in enumerate(scale) if label in listed]
    if not inside:
        return options if row.partner else options + scale
    below, above = scale[: inside[0]], scale[inside[-1] + 1 :]
    neighbors = below[-1:] + above[:1]
    ends = [] if row.partner else below[:1] + above[-1:]
    return list(dict.fromkeys(options + neighbors + ends))
