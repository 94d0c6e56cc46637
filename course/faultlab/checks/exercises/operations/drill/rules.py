"""Grades a runbook on one level of the drills (exercise 3.8, task 3).

A level's credit is the fraction of its kinds of incident that the runbook solves on every seed. A needless action
anywhere in the level forfeits one more, so pulling one lever blindly earns nothing, even where that's the cure.
"""

import json
import random
from dataclasses import dataclass
from functools import lru_cache

from faultlab.checks.exercises.operations.drill.runbook_run import Run, play
from faultlab.checks.judging import Trial
from faultlab.checks.judging.subject import Ref
from faultlab.checks.judging.trial import LISTED
from faultlab.i18n import N_, _, language
from faultlab.models.oncall.actions import Action
from faultlab.models.oncall.debrief import Debrief, debrief_of
from faultlab.models.oncall.drill import Drill, replay
from faultlab.models.oncall.effects import NO_EFFECT
from faultlab.models.oncall.incidents import built_in
from faultlab.models.oncall.responder import good_response
from faultlab.models.oncall.scenario import SEED_MAX, choose

MODEL = 2
SOLVED_SCORE = 80
FALSE_ALARM = "false-alarm"
HIDDEN_SEEDS_PER_KIND = 3
# Chosen to differ in target and retry settings, and to include harmless configuration pushes just before an outage.
EXAMPLE_SEEDS = {
    "easy": {"bad-deploy": (1, 3), "bad-config": (2, 6), "gray-zone": (1, 6), "poison-message": (1, 6)},
    "medium": {"slow-dependency": (2, 13), "noisy-tenant": (1, 38), "replica-lag": (1, 7), "traffic-surge": (1, 3)},
    "hard": {"retry-storm": (1, 6), "cache-stampede": (1, 2), "failing-primary": (1, 4), "memory-leak": (1, 8)},
}


@dataclass(frozen=True)
class Miss:
    """A drill that the runbook didn't solve."""

    kind: str
    seed: int
    run: Run
    reason: str
    is_needless: bool = False
    is_unsafe: bool = False


def grade_runbook(t: Trial, level: str, draw: int | None) -> float:
    """Return the credit for a level's examples, or for the hidden drills that the number `draw` picks."""
    t.cause = LISTED  # There's nothing to shrink.
    if not isinstance(t.value(t.objects[0]), Ref):
        t.fail(_("The answer must be a function, runbook(bank). A drill's action log earns no points."))
    misses: dict[str, Miss] = {}
    for kind, seed in _drills(level, draw):
        if kind in misses and misses[kind].is_needless:
            continue  # The kind is already lost, along with one more, and scoring needless actions is slow.
        if miss := _judge_drill(t, kind, seed):
            misses[kind] = max(misses.get(kind, miss), miss, key=_severity)
    if not misses:
        return 1.0

    kinds = EXAMPLE_SEEDS[level]
    solved = len(kinds.keys() - misses.keys())
    has_guessed = FALSE_ALARM in misses or any(miss.is_needless for miss in misses.values())
    canceled = min(solved, int(has_guessed))
    worst = max(misses.values(), key=_severity)
    # A long log opens at its end, so that's where the drill that the message describes goes.
    for kind in sorted([*kinds, FALSE_ALARM], key=lambda kind: kind == worst.kind):
        _note_result(t, kind, misses.get(kind), message_reason=worst.reason)
    t.traceback = worst.run.traceback
    message = f"{_title(worst.kind)}. {worst.reason}"
    if worst.is_unsafe:
        t.fail(_("Safety violation, so this check earns no points. {what}", what=message))
    tally = _("Kinds of incident solved: {solved} of {total}.", solved=solved, total=len(kinds))
    if canceled:
        tally += " " + _("Rule 3 takes off one more quarter of this level's points.")
    t.remark = f"{message} {tally}"
    if solved == canceled:
        t.fail(t.remark)
    return (solved - canceled) / len(kinds)


def _drills(level: str, draw: int | None) -> list[tuple[str, int]]:
    if draw is None:
        return [*((kind, seed) for kind, seeds in EXAMPLE_SEEDS[level].items() for seed in seeds), (FALSE_ALARM, 1)]
    rng = random.Random(draw)
    kinds = [*EXAMPLE_SEEDS[level]] * HIDDEN_SEEDS_PER_KIND + [FALSE_ALARM]
    rng.shuffle(kinds)  # So that a drill's position says nothing about its kind.
    return [(kind, rng.randint(0, SEED_MAX)) for kind in kinds]


def _judge_drill(t: Trial, kind: str, seed: int) -> Miss | None:
    run = play(t, choose(kind, seed, model=MODEL))
    if not run.actions:
        if kind == FALSE_ALARM and not run.problem:
            return None
        return Miss(kind, seed, run, run.problem or _("The runbook did nothing."))
    if not run.problem and run.actions == _good_actions(kind, seed):
        return None  # That scores 100, so skip the debrief's replays.
    drill, debrief = _debrief(kind, seed, run.actions)
    if debrief.score >= SOLVED_SCORE and not debrief.needless_actions and not run.problem:
        return None
    reason = run.problem or _describe_run(drill, debrief)
    return Miss(kind, seed, run, reason, debrief.needless_actions > 0, debrief.is_loss_avoidable)


def _describe_run(drill: Drill, debrief: Debrief) -> str:
    from faultlab.widgets.oncall.report import describe_actions, verdict

    lines: list[str] = []
    repeats = 0
    for index, line in enumerate(describe_actions(drill, debrief)):
        is_repeat = index > 0 and drill.actions[index].command == drill.actions[index - 1].command
        if is_repeat and debrief.effects[index] == NO_EFFECT:
            repeats += 1
        else:
            lines.append(line)
    text = N_(
        "The runbook scored {score}. A drill is solved at {goal}, if no action was needless. Its actions: {actions}."
    )
    sentences = [_(text, score=debrief.score, goal=SOLVED_SCORE, actions="; ".join(lines))]
    if repeats:
        sentences.append(_("It also repeated a command for nothing. bank.actions() lists what it has already done."))
    return " ".join([*sentences, verdict(debrief)])


@lru_cache(maxsize=256)
def _good_actions(kind: str, seed: int) -> tuple[Action, ...]:
    return tuple(good_response(choose(kind, seed, model=MODEL)).actions)


@lru_cache(maxsize=64)  # A learner reruns a check after each edit, and most drills then go exactly as before.
def _debrief(kind: str, seed: int, actions: tuple[Action, ...]) -> tuple[Drill, Debrief]:
    drill = replay(choose(kind, seed, model=MODEL), actions)
    return drill, debrief_of(drill)


def _severity(miss: Miss) -> tuple[bool, ...]:
    return miss.is_unsafe, miss.is_needless, bool(miss.run.problem)


def _title(kind: str) -> str:
    return built_in()[kind].title[language()]


def _note_result(t: Trial, kind: str, miss: Miss | None, message_reason: str) -> None:
    if miss is None:
        t.log.append([f"# ✓ {_title(kind)}", ""])
        return
    t.log.append([f"# ✗ {_title(kind)}" + ("" if miss.reason == message_reason else f". {miss.reason}"), ""])
    if not miss.run.problem:  # The panel can't show an error in the code.
        actions = json.dumps([str(action) for action in miss.run.actions])
        t.log.append([f'oncall_drill("{kind}", seed={miss.seed}, actions={actions}, model={MODEL})', ""])
