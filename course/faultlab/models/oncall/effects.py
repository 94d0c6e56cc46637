"""What each of a run's actions did, judged by replaying the drill without it."""

from collections import Counter
from typing import NamedTuple

from faultlab.models.oncall.actions import Action
from faultlab.models.oncall.cleanup import is_undo
from faultlab.models.oncall.drill import Drill, budget_spent, replay
from faultlab.models.oncall.system import HEALTHY, STEP_S

HELPED, NO_EFFECT, HURT = "helped", "no effect", "hurt"
# Reasonable attempts that didn't help. They cost no points, only whatever error budget they spent.
NOT_ENOUGH, REDUNDANT = "not enough", "redundant"
HELPED_AT_FIRST, TOO_EARLY, UNDONE = "helped at first", "too early", "undone"
BACKFIRED, UNDONE_TOO_SOON = "backfired", "undone too soon"  # HELPED_AT_FIRST and UNDONE, if the run is worse for them.
HARMFUL = (HURT, TOO_EARLY, BACKFIRED, UNDONE_TOO_SOON)

NEGLIGIBLE = 0.0002  # A difference smaller than this fraction of the error budget is noise.
_CLEAR_HARM = 0.001  # An action that's free isn't blamed for spending less than this.
_AT_FIRST_S = 60
_AFTER_FAILOVER_S = 180  # Time enough to see that it worked, and to stop shedding.
_OVERLOAD_STEPS = 3  # A database's load follows its callers' with a delay.


class Verdict(NamedTuple):
    effect: str  # What the action did, whether or not that costs points.
    is_penalized: bool


def judge_actions(drill: Drill, good_actions: list[Action], is_mitigated: bool) -> list[Verdict]:
    good_settings = {action.setting for action in good_actions}
    effects, costs = _replay_without_each(drill, good_settings)
    # The good response's commands are free, as often as it uses them, and so is rolling back the culprit.
    free_uses = Counter(action.command for action in good_actions)
    free_uses |= Counter([f"rollback {drill.scenario.culprit_id}"])
    # If the outage never ended, so is a first try at the right setting with the wrong value.
    untried_settings = set() if is_mitigated else set(good_settings)

    verdicts = []
    premature_switches = set()
    for index, (action, effect) in enumerate(zip(drill.actions, effects, strict=True)):
        later = zip(drill.actions[index + 1 :], effects[index + 1 :], strict=True)
        helpful_later = [later_action for later_action, later_effect in later if later_effect == HELPED]
        is_repeated = any(other.command == action.command for other in helpful_later)
        is_tuned_later = any(other.setting == action.setting for other in helpful_later)
        is_free = free_uses[action.command] > 0
        is_clear_harm = costs[index] > _CLEAR_HARM
        if effect == UNDONE and overloaded_database(drill, action):
            effect = HURT
        elif effect == UNDONE and is_clear_harm and action.switch not in premature_switches:
            effect = UNDONE_TOO_SOON
        elif effect == HELPED_AT_FIRST and is_clear_harm:
            effect = BACKFIRED
        elif effect == HURT and is_repeated:
            effect = TOO_EARLY
            premature_switches.add(action.switch)
        elif effect in (NO_EFFECT, HURT) and is_free and not is_clear_harm:
            effect = REDUNDANT if is_mitigated and not is_repeated else NOT_ENOUGH
        elif effect == NO_EFFECT and (is_tuned_later or action.setting in untried_settings):
            effect = NOT_ENOUGH
        untried_settings.discard(action.setting)
        free_uses[action.command] -= 1
        verdicts.append(Verdict(effect, is_penalized=effect in (NO_EFFECT, HURT) and not is_free))
    return verdicts


def _replay_without_each(drill: Drill, good_settings: set[str]) -> tuple[list[str], list[float]]:
    """Return each action's effect, and how much error budget it cost.

    Test the actions from last to first, and those on the good response's settings last, so they get the credit.

    An action that didn't help stays out of later replays, so only one of two redundant actions counts. An undo stays
    in, because the action that it undid is judged by the time that it was in place."""
    actions = drill.actions
    effects, costs = [HELPED] * len(actions), [0.0] * len(actions)
    test_order = sorted(range(len(actions)), key=lambda index: (actions[index].setting in good_settings, -index))
    kept, best = list(range(len(actions))), drill
    for tested in test_order:
        without = replay(drill.scenario, [actions[index] for index in kept if index != tested])
        saved = budget_spent(without) - budget_spent(best)
        costs[tested] = -saved
        if is_undo(drill, tested):
            effects[tested] = UNDONE
            continue
        if saved > NEGLIGIBLE:
            continue
        if _saved_writes(actions[tested], best, without):
            effects[tested] = BACKFIRED if _hurt_after_failover(best, without) else HELPED
            continue
        if _helped_at_first(actions[tested], best, without):
            effects[tested] = HELPED_AT_FIRST
        else:
            effects[tested] = HURT if saved < -NEGLIGIBLE else NO_EFFECT
        kept.remove(tested)
        best = without
    return effects, costs


def _saved_writes(action: Action, drill: Drill, without: Drill) -> bool:
    """Shedding payments before a failover spends budget to save data. Breaking them some other way doesn't count."""
    return action.setting == "shed payments" and without.bank.lost_writes > 1.2 * drill.bank.lost_writes


def _hurt_after_failover(drill: Drill, without: Drill) -> bool:
    """Whether the errors stayed higher long after there were no more writes to save."""
    failover = next(action for action in without.actions if action.verb == "failover")
    first = _step_of(drill, failover) + _AFTER_FAILOVER_S // STEP_S
    errors, errors_without = (sum(frame.error_rate for frame in run.frames[first:]) for run in (drill, without))
    return errors > errors_without + HEALTHY * _AT_FIRST_S / STEP_S


def _helped_at_first(action: Action, drill: Drill, without: Drill) -> bool:
    """Whether it clearly lowered the errors once it took effect, before something else changed."""
    first = _step_of(drill, action) + 1
    steps = slice(first, first + _AT_FIRST_S // STEP_S)
    errors, errors_without = (sum(frame.error_rate for frame in run.frames[steps]) for run in (drill, without))
    return errors < 0.8 * errors_without - HEALTHY * _AT_FIRST_S / STEP_S


def _step_of(drill: Drill, action: Action) -> int:
    """The index of the first frame with the action in effect. It may be past the end of the drill."""
    return (drill.paged_s + action.at_s + drill.bank.controls.delay_s(action)) // STEP_S - 1


def exhausts_connections(drill: Drill, action: Action) -> bool:
    step = _step_of(drill, action)
    before_and_after = drill.frames[step - 1 : step + 1]
    exhausted = [any(database.connections > 1 for database in frame.databases.values()) for frame in before_and_after]
    return action.verb in ("scale", "reads", "failover") and exhausted == [False, True]


def overloaded_database(drill: Drill, action: Action) -> str:
    """The database that was coping until this action sent it more queries, or "" if there's none."""
    step = _step_of(drill, action)
    frames = drill.frames[step - 1 : step + 1 + _OVERLOAD_STEPS]
    if action.verb in ("shed", "reads") and frames:
        for name, database in frames[-1].databases.items():
            if frames[0].databases[name].pool.utilization < 0.99 <= database.pool.utilization:
                return name
    return ""
