"""A drill in progress. It starts when an alert pages the learner, and its times count from that moment."""

from collections.abc import Iterable

from faultlab.models.oncall.actions import Action
from faultlab.models.oncall.engine import Bank
from faultlab.models.oncall.frames import Frame
from faultlab.models.oncall.scenario import Scenario
from faultlab.models.oncall.system import DRILL_S, HEALTHY, SLO, SLO_PERIOD_S, STEP_S
from faultlab.models.oncall.telemetry import Telemetry
from faultlab.sim.error_text import error_text

# Either alert fires once its signal has stayed above the threshold for the whole window.
PAGING_BURN_RATE = 14.4  # At this rate, an hour spends 2% of a 30-day error budget.
BURN_WINDOW_S = 120
PAGING_PROBES = 0.2  # The fraction of synthetic probes that fail.
PROBES_WINDOW_S = 60
RESOLVED_AFTER_S = 30
PAGE_WAIT_S_MAX = 20 * 60
HISTORY_S = 4 * 3600  # As far back as the change log goes.
HISTORY_STEP_S = 120


class Drill:
    def __init__(self, scenario: Scenario) -> None:
        """Run the bank until an alert fires. Raises ValueError if the incident is too small to trigger one."""
        self.scenario = scenario
        self.bank = Bank(scenario)
        self.frames: list[Frame] = []
        self.telemetry = Telemetry(scenario.seed, self.frames)
        self.actions: list[Action] = []
        self.found: dict[str, str] = {}  # For each switch that an action has touched, its position before the first.
        self.alert = ""
        while not self.alert:
            if self.bank.now_s > scenario.onset_s + PAGE_WAIT_S_MAX:
                message = error_text(
                    "With seed {seed}, the incident {name} is too small to page anyone. Raise its size.",
                    seed=scenario.seed,
                    name=scenario.incident.name,
                )
                raise ValueError(message)
            self.frames.append(self.bank.step())
            self.alert = self._firing_alert()
        self.paged_s = self.bank.now_s

    @property
    def elapsed_s(self) -> int:
        return self.bank.now_s - self.paged_s

    @property
    def is_resolved(self) -> bool:
        """Whether both alerts' signals have been healthy for a while."""
        recent = self.frames[-RESOLVED_AFTER_S // STEP_S :]
        return all(frame.error_rate < HEALTHY and frame.failed_probes < PAGING_PROBES for frame in recent)

    def advance_to(self, elapsed_s: int) -> None:
        while self.elapsed_s < min(elapsed_s, DRILL_S):
            self.frames.append(self.bank.step())

    def act(self, action: Action) -> None:
        self.advance_to(action.at_s)
        if action.switch:
            self.found.setdefault(action.switch, self.bank.controls.positions()[action.switch])
        self.bank.start(action)
        self.actions.append(action)

    def _firing_alert(self) -> str:
        """Return "probes", "burn", or "" if neither alert is firing."""
        if self.bank.now_s < self.scenario.onset_s:
            return ""
        if all(frame.failed_probes >= PAGING_PROBES for frame in self.frames[-PROBES_WINDOW_S // STEP_S :]):
            return "probes"
        if all(frame.error_rate >= PAGING_BURN_RATE * (1 - SLO) for frame in self.frames[-BURN_WINDOW_S // STEP_S :]):
            return "burn"
        return ""


def budget_spent(drill: Drill) -> float:
    """The fraction of the month's error budget that the drill has spent so far."""
    bad_requests = sum(frame.error_rate * frame.covered_per_s * STEP_S for frame in drill.frames)
    error_budget = (1 - SLO) * drill.frames[0].covered_per_s * SLO_PERIOD_S
    return bad_requests / error_budget


def history(scenario: Scenario) -> Telemetry:
    """The graphs before the simulation starts, with a point every HISTORY_STEP_S, the last of them at time 0."""
    times_s = range(HISTORY_STEP_S - HISTORY_S, 1, HISTORY_STEP_S)
    return Telemetry(scenario.seed, [Bank(scenario, time_s - STEP_S).step() for time_s in times_s])


def replay(scenario: Scenario, actions: Iterable[Action]) -> Drill:
    drill = Drill(scenario)
    for action in actions:
        drill.act(action)
    drill.advance_to(DRILL_S)
    return drill
