"""What a scenario's faults do to the model's inputs at a given time."""

from faultlab.models.oncall.controls import Controls
from faultlab.models.oncall.scenario import Fault, Scenario
from faultlab.models.oncall.system import DATABASE_CORES, STEP_S


class Faults:
    def __init__(self, scenario: Scenario, controls: Controls) -> None:
        self.all = scenario.faults
        self._controls = controls

    def size(self, effect: str, target: str, now_s: int) -> float:
        """The current size of the faults that have this effect on this target."""
        total = 0.0
        for fault in self.all:
            if fault.effect == effect and fault.target == target:
                total += fault.size * self.severity(fault, now_s)
        return total

    def severity(self, fault: Fault, now_s: int) -> float:
        """How far a fault has ramped up, from 0 to 1. It's 0 again once the fault is over."""
        if now_s < fault.onset_s or self.is_over(fault, now_s):
            return 0.0
        return min(1.0, (now_s - fault.onset_s + STEP_S) / (fault.ramp_s + STEP_S))

    def is_over(self, fault: Fault, now_s: int) -> bool:
        """Whether a fault has ended by itself, been left behind by a failover, or been rolled back."""
        if now_s - fault.onset_s >= fault.lasts_s:
            return True
        culprit = self._controls.changes.get(fault.culprit_id)
        # Queries that a caller's change made expensive are just as expensive on the new primary.
        is_from_caller = fault.target == "primary" and culprit is not None and culprit.component != "primary"
        if fault.target in DATABASE_CORES and self._controls.has_failed_over and not is_from_caller:
            return True
        return culprit is not None and self._controls.rollout_fraction(culprit, now_s) == 0
