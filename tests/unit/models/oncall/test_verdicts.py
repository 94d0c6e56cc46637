"""The debrief says what each action really did, and never takes points for the runbook's own commands."""

import random

import pytest

from faultlab.models.oncall.actions import Action, parse_command
from faultlab.models.oncall.debrief import debrief_of
from faultlab.models.oncall.drill import Drill, budget_spent, replay
from faultlab.models.oncall.incidents import built_in
from faultlab.models.oncall.responder import good_response
from faultlab.models.oncall.scenario import choose
from faultlab.models.oncall.system import STEP_S
from faultlab.widgets.oncall import marks
from faultlab.widgets.oncall.effect_texts import describe_effects
from tests.oncall import DRASTIC_LEVERS, HARMLESS_LEVERS, debrief, played, scenario_at
from tests.sampling import examples

CLEAR_HARM = 0.002  # of the error budget
UNDOING_LEVERS = ["restore zone-a", "shed accounts 0", "retries 2", "reads replica", "scale accounts 4"]


def verdicts_and_marks(drill: Drill) -> tuple[list[str], marks.Mark, marks.Mark]:
    report = debrief_of(drill)
    texts = [effect.text for effect in describe_effects(drill, report)]
    return texts, marks.collateral_damage(drill, report, None), marks.cleanup(drill, report)


@pytest.mark.parametrize(("seed", "command"), [(4, "drain zone-a"), (7, "scale accounts 4"), (11, "drain zone-b")])
def test_a_runbook_command_at_the_wrong_time_is_free_but_called_harmful(seed: int, command: str) -> None:
    drill = played(choose("expert", seed), f"1:00 {command}")
    texts, collateral, cleanup = verdicts_and_marks(drill)
    assert (texts, collateral.is_good, debrief_of(drill).penalty) == (["it made things worse"], False, 0)
    assert "hand it over" not in cleanup.text


def test_undoing_the_cure_is_free_but_called_harmful() -> None:
    drill = played(scenario_at("gray-zone", "zone-a"), "0:00 drain zone-a", "5:00 restore zone-a")
    texts, collateral, _cleanup = verdicts_and_marks(drill)
    assert texts == ["it helped", "undoing the earlier action made things worse"]
    assert (collateral.is_good, debrief_of(drill).penalty) == (False, 0)


def test_shedding_that_saved_writes_is_called_harmful_if_it_never_stops() -> None:
    report = debrief(choose("primary-and-lag", 7), "6:10 shed payments 80", "9:10 failover")
    assert (report.effects, report.penalty) == (["backfired", "helped"], 0)


def test_an_action_that_starts_another_outage_is_not_said_to_have_helped() -> None:
    _texts, collateral, _cleanup = verdicts_and_marks(played(choose("expert", 32), "1:00 reads primary"))
    assert not collateral.is_good and "helped" not in collateral.text and "connections" in collateral.text


def test_a_command_is_free_as_often_as_the_runbook_uses_it() -> None:
    log = ["1:00 dead-letter p2", "1:10 rollback c1", "4:00 dead-letter p2", "5:20 dead-letter p2"]
    assert debrief(choose("expert", 1), *log).score == 100
    assert debrief(choose("expert", 1), *log, "9:00 dead-letter p2").score == 85


def sooner(actions: list[Action], rng: random.Random) -> list[Action]:
    times_s = sorted(rng.randrange(0, action.at_s, STEP_S) for action in actions)
    return [action._replace(at_s=at_s) for action, at_s in zip(actions, times_s, strict=True)]


@pytest.mark.slow
@pytest.mark.parametrize("name", built_in())
def test_in_random_runs_harm_is_reported_and_the_runbooks_commands_are_free(name: str) -> None:
    for seed in range(examples(1)):
        rng, scenario = random.Random(f"{name} {seed}"), choose(name, seed)
        runbook = good_response(scenario).actions
        assert debrief_of(replay(scenario, sooner(runbook, rng))).penalty == 0, seed

        own = [action.command for action in runbook]
        commands = [*own * 10, *DRASTIC_LEVERS, *HARMLESS_LEVERS, *UNDOING_LEVERS]
        extra = [parse_command(rng.choice(commands), rng.randrange(0, 600, STEP_S)) for _ in range(rng.randint(1, 3))]
        for start in ([], runbook):
            drill = replay(scenario, sorted([*start, *extra]))
            texts, collateral, _cleanup = verdicts_and_marks(drill)
            is_worse = budget_spent(drill) > budget_spent(replay(scenario, start)) + CLEAR_HARM
            assert not (is_worse and collateral.is_good), (seed, list(map(str, drill.actions)), texts)
            assert "it helped." not in collateral.text and "it helped;" not in collateral.text
