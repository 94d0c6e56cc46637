"""Scores a run against doing nothing and against a good response.

1. The score is the fraction of the good response's savings, in error budget, that the run achieved.
2. Every action in production is a risk, so one that didn't help costs 15 points (`effects`).
3. In a false alarm there's nothing to save, so the run starts with 100 points, and such an action costs 50.
4. Losing an acknowledged write scores 0, unless the good response fails over too and the loss is within the RPO.
5. Leaving an outage unfinished, or about to return, costs 30 points.

Model 1 has neither the exception in rule 4 nor rule 5.
"""

from dataclasses import dataclass

from faultlab.models.oncall.actions import Action
from faultlab.models.oncall.cleanup import errors_afterward
from faultlab.models.oncall.drill import Drill, budget_spent, replay
from faultlab.models.oncall.effects import HURT, NEGLIGIBLE, judge_actions
from faultlab.models.oncall.frames import Frame
from faultlab.models.oncall.incidents import clue_for
from faultlab.models.oncall.responder import good_response
from faultlab.models.oncall.system import HEALTHY, RPO_S, STEP_S

NEEDLESS_ACTION_POINTS = 15
FALSE_ALARM_ACTION_POINTS = 50
UNFINISHED_POINTS = 30
# An incident counts as mitigated only if the service stays healthy until the end, and for at least this long.
STABLE_S = 60


@dataclass(frozen=True)
class Outcome:
    actions: list[Action]
    error_rates: list[float]  # one per step
    budget_spent: float  # as a fraction of the monthly error budget
    mitigated_s: int | None  # seconds since the page, or None if the incident was never mitigated
    lost_writes: int
    lost_s: float  # the replication lag at the failover
    unchecked_transfers: int  # those that went ahead after the fraud check timed out

    @property
    def has_failover(self) -> bool:
        return any(action.verb == "failover" for action in self.actions)


@dataclass(frozen=True)
class Clue:
    """The graph that gave the incident away, and when it first did."""

    component: str
    signal: str
    split: str
    time_s: int


@dataclass(frozen=True)
class Debrief:
    yours: Outcome
    nothing: Outcome  # the same scenario with no actions
    good: Outcome  # the same scenario handled by `responder.good_response`
    clue: Clue
    effects: list[str]  # the verdict on each of the learner's actions, such as `effects.HELPED`
    needless_actions: int  # how many of them cost points
    is_unfinished: bool

    @property
    def is_false_alarm(self) -> bool:
        return not self.good.actions and self.nothing.mitigated_s == 0

    @property
    def has_no_benchmark(self) -> bool:
        """Whether the runbook is no use against a lasting outage, which can happen with an instructor's incident."""
        is_useless = self.nothing.budget_spent - self.good.budget_spent < NEGLIGIBLE
        return is_useless and self.nothing.mitigated_s is None

    @property
    def saved(self) -> float:
        """What the run saved, as a fraction of what the good response saved, from 0 to 1."""
        saved = self.nothing.budget_spent - self.yours.budget_spent
        saved_by_good = self.nothing.budget_spent - self.good.budget_spent
        if self.has_no_benchmark:
            saved_by_good = self.nothing.budget_spent
        if saved_by_good < NEGLIGIBLE:
            return 1.0 if saved > -NEGLIGIBLE else 0.0
        return min(1.0, max(0.0, saved / saved_by_good))

    @property
    def penalty(self) -> int:
        points = FALSE_ALARM_ACTION_POINTS if self.is_false_alarm else NEEDLESS_ACTION_POINTS
        return self.needless_actions * points

    @property
    def is_loss_avoidable(self) -> bool:
        return _is_loss_avoidable(self.yours, self.good)

    @property
    def score(self) -> int:
        if self.is_loss_avoidable:
            return 0
        unfinished_points = UNFINISHED_POINTS if self.is_unfinished else 0
        return max(0, round(100 * self.saved) - self.penalty - unfinished_points)


def _is_loss_avoidable(yours: Outcome, good: Outcome) -> bool:
    is_acceptable = good.has_failover and yours.lost_s <= RPO_S
    return yours.lost_writes > 0 and not is_acceptable


def debrief_of(drill: Drill) -> Debrief:
    no_response = replay(drill.scenario, []) if drill.actions else drill
    good_drill = good_response(drill.scenario)
    yours, good = outcome(drill), outcome(good_drill)
    verdicts = judge_actions(drill, good.actions, is_mitigated=yours.mitigated_s is not None)
    effects = [verdict.effect for verdict in verdicts]
    needless_actions = sum(verdict.is_penalized for verdict in verdicts)
    if _is_loss_avoidable(yours, good):
        effects = [
            HURT if action.verb == "failover" else effect for action, effect in zip(yours.actions, effects, strict=True)
        ]
    is_unfinished = not _stays_fixed(drill, yours) and _stays_fixed(good_drill, good)
    nothing, clue = outcome(no_response), _find_clue(no_response)
    return Debrief(yours, nothing, good, clue, effects, needless_actions, is_unfinished)


def _stays_fixed(drill: Drill, result: Outcome) -> bool:
    """Restarting a leaking service every few minutes keeps errors down, but only until the responder stops."""
    return result.mitigated_s is not None and max(errors_afterward(drill)) < HEALTHY


def outcome(drill: Drill) -> Outcome:
    unhealthy_until_s = [frame.time_s + STEP_S for frame in drill.frames if frame.error_rate >= HEALTHY]
    healthy_from_s = max([drill.paged_s, *unhealthy_until_s])
    is_mitigated = healthy_from_s + STABLE_S <= drill.frames[-1].time_s
    return Outcome(
        actions=drill.actions,
        error_rates=[frame.error_rate for frame in drill.frames],
        budget_spent=budget_spent(drill),
        mitigated_s=healthy_from_s - drill.paged_s if is_mitigated else None,
        lost_writes=drill.bank.lost_writes,
        lost_s=drill.bank.lost_s,
        unchecked_transfers=round(sum(_unchecked_per_s(frame) * STEP_S for frame in drill.frames)),
    )


def _unchecked_per_s(frame: Frame) -> float:
    payments = frame.services["payments"]
    return payments.distinct_served_per_s * payments.correct * payments.dependency.timed_out


def _find_clue(drill: Drill) -> Clue:
    scenario = drill.scenario
    graph = clue_for(scenario.incident.clue, scenario.target)
    # In a false alarm, the clue is a graph that never rises, so it dates from the onset.
    risen_s = drill.telemetry.first_rise(*graph, until_s=drill.paged_s) or scenario.onset_s
    # A leak shows on its graph between the change that caused it and the onset.
    culprit = drill.bank.controls.changes.get(scenario.culprit_id)
    earliest_s = culprit.at_s + STEP_S if culprit else scenario.onset_s
    return Clue(*graph, max(risen_s, earliest_s, STEP_S))
