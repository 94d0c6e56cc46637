"""Checks for the restore planner (exercise 3.3, task 1).

A backup's `state` is the time that it restores to, and its `base` is the backup that it builds on, or None for a full
backup. A wrong result is judged against a list of rules, most likely first, so that one mistake costs one check.
"""

import random
from collections.abc import Iterator
from string import ascii_lowercase
from typing import Any, ClassVar

from faultlab.checks.exercises.backup.restore import long_runs
from faultlab.checks.judging import Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import HardCases, Isolation
from faultlab.i18n import N_, _
from faultlab.models.backup import replay

_LONG_CHAIN = 14  # the size of a generated catalog that has only one full backup
_ROUNDING_H = 1e-9  # adding up durations is a fine way to reach the recovery point


def backup(name: str, base: str | None, state: float, ok: bool = True) -> dict[str, Any]:
    return {"name": name, "base": base, "state": state, "ok": ok}


def call(target: float, *backups: dict[str, Any], wal: str = "") -> str:
    return f"plan_restore({list(backups)}, [{wal}], {target})\n"


MON = backup("mon", base=None, state=0)
TUE = backup("tue", base=None, state=24)
WED = backup("wed", base=None, state=48)
THU = backup("thu", base="wed", state=72)
FRI = backup("fri", base="thu", state=96)
LATE = backup("late", base=None, state=24.5)
ON_MON = TUE | {"base": "mon"}
CORRUPT = {"ok": False}
_FALLBACKS = [THU, MON, WED | CORRUPT, ON_MON, FRI]  # at hour 80, the third candidate is the first that's restorable
# Until step 2 is written, the planner settles for its first candidate, so only `candidates` itself reveals the others.
_PRELUDE = """
def names_of_candidates(backups, target):
    if "candidates" not in plan_restore.__code__.co_names:
        return None
    return [backup["name"] for backup in plan_restore.__globals__["candidates"](backups, target)]
"""


@register_spec
class Restore(Spec):
    topic = "restore"
    objects = ("plan_restore",)
    rules: ClassVar = {
        "newest": N_("The plan uses the newest backup at or before the target"),
        "chain": N_("The plan lists the whole restore chain in order"),
        "damaged": N_("A backup with a corrupt or missing link is skipped"),
        "nothing": N_("The result is None exactly when no backup qualifies"),
        "log": N_("WAL replay stops at the target or at the first gap"),
        "together": N_("All rules: WAL replay also works with incremental backups and broken chains"),
    }
    examples: ClassVar = {
        "newest": [
            call(30, TUE, WED, MON),
            call(48, TUE, WED),
            call(30, TUE),
            call(30, TUE, LATE),
            f"names_of_candidates({_FALLBACKS}, 80)",
        ],
        "chain": [call(30, MON, ON_MON), call(100, FRI, WED, THU) + call(100, WED, THU, FRI | {"base": "wed"})],
        "damaged": [
            call(80, THU | CORRUPT, WED),
            call(80, TUE, WED | CORRUPT, THU),
            call(100, FRI, WED),
            call(100, WED, THU | CORRUPT, FRI),
        ],
        "nothing": [call(10), call(10, TUE), call(10, MON), call(80, THU)],
        "log": [
            call(40, TUE, wal="(20, 30)"),
            call(40, TUE, wal="(30, 50), (24, 30)"),
            call(40, TUE, wal="(20, 30), (31, 50)"),
            call(40, TUE, wal="(20, 35), (20, 30)"),
            call(40, TUE, wal="(20, 30), (20, 35)"),
            call(40, TUE, wal="(10, 15), (20, 35), (25, 30), (35.25, 50)"),
        ],
        "together": [call(90, WED, THU, wal="(70, 80)"), call(90, THU | CORRUPT, WED, wal="(40, 80)")],
    }
    _hard_cases = (
        HardCases("_near_misses", 1),
        HardCases("_awkward", 20),
        HardCases("_large", 1),
        HardCases("_huge", 1),
    )
    _isolation = Isolation("together", per_batch=4)
    prelude = _PRELUDE
    cases_per_seed = 2

    @operation("plan_restore({backups}, {logs}, {target})", shrink=["backups", "logs"])
    def plan(self, result: Result, backups: list[dict[str, Any]], logs: list[Any], target: float) -> None:
        oldest_first = sorted(backups, key=lambda entry: entry["state"])
        states = {entry["name"]: entry["state"] for entry in oldest_first}
        chains = _restore_chains(oldest_first)
        eligible = [name for name in states if states[name] <= target]
        best = next((name for name in reversed(eligible) if name in chains), None)
        features = []  # the rules that this input tests beyond picking the newest full backup
        if any(name not in chains for name in eligible):
            features.append("damaged")
        if len(chains[best]) > 1:
            features.append("chain")
        match result.value:
            case [[*names], point]:
                chosen = next((name for name in reversed(states) if name in names), None)  # the learner's newest link
            case _:
                chosen = None

        why = _("The newest restorable backup at or before the target is {name}.", name=repr(best))
        if chosen is not None and chosen not in eligible:
            suspects = ["newest"]
            why = _("Backup {name} is newer than the target.", name=repr(chosen))
        elif chosen not in chains:
            suspects = ["damaged"]
            why = _("The chain of {name} has a corrupt or missing link.", name=repr(chosen))
        elif best is None:
            suspects = ["nothing", *features] if result.error else ["nothing"]
            why = _("No restorable backup is at or before the target.")
        elif chosen is None and not result.error:
            suspects = [*features, "nothing", "newest"]
        elif chosen is None and logs:
            suspects = ["log", *features, "newest"]
        elif chosen == best and names != chains[best]:
            suspects = ["chain"]
            why = _("List the full backup first, then each link up to {name}.", name=repr(best))
        else:
            suspects = [*features, "newest"]
        if best is None:
            self.expect(suspects, result, None, why)
            return
        reached = replay(states[best], target, logs)
        if chosen is None:  # this fails and ends the case, so `names` and `point` are bound below
            self.expect(suspects, result, (chains[best], reached), why)
        self.expect(suspects, names, chains[best], why, what="names")

        if isinstance(point, float) and abs(point - reached) < _ROUNDING_H:
            point = reached
        is_combined = features and (reached != states[best] or reached != point)
        suspects = ["together", "log"] if is_combined else ["log"]
        why = _("Backup {name} restores the database to {state}.", name=repr(best), state=states[best])
        if isinstance(point, int | float):
            why += " " + _replay_hint(point, logs, reached=reached, target=target)
        self.expect(suspects, point, reached, why, what="recovery_point")

    @operation("names_of_candidates({backups}, {target})", then="plan_restore({backups}, [], {target})", can_raise=True)
    def _candidates(self, result: Result, backups: list[dict[str, Any]], target: float) -> None:
        """The starter's structure is optional, so a planner that finds the right backup passes however it does that."""
        oldest_first = sorted(backups, key=lambda entry: entry["state"])
        chains = _restore_chains(oldest_first)
        expected = [entry["name"] for entry in reversed(oldest_first) if entry["state"] <= target]
        best = next((name for name in expected if name in chains), None)
        self.assume(isinstance(result.value, list) and result.then.error is None)
        match result.then.value:
            case [[*names], _point] if best in names:
                return
        first_restorable = next((name for name in result.value if isinstance(name, str) and name in chains), None)
        if first_restorable != best:
            why = _("The planner tries them in order until one is restorable, so it needs them all, newest first.")
            self.expect("newest", result.value, expected, why, what="candidates")

    @operation(f"plan_restore({long_runs.HOURLY_BACKUPS}, {long_runs.HOURLY_SEGMENTS}, {{target}})")
    def _plan_hourly(self, result: Result, target: float, **shape: int) -> None:
        corrupt = range(shape["bad_from"], shape["bad_to"])
        backups = [
            backup(str(hour), str(hour - 1) if hour % shape["links"] else None, hour, ok=hour not in corrupt)
            for hour in range(shape["count"])
        ]
        self.plan(result, backups, [(hour, hour + 1) for hour in range(shape["hours"]) if hour != shape["gap"]], target)

    def _near_misses(self, rng: random.Random) -> Iterator[str]:
        return (self.line("plan", rng, **values) for values in long_runs.near_misses(rng))

    def _awkward(self, rng: random.Random) -> Iterator[str]:
        return (self.line("plan", rng, **values) for values in long_runs.awkward(rng))

    def _large(self, rng: random.Random) -> Iterator[str]:
        for size in (35, 140):
            yield from (self.line("_plan_hourly", rng, **values) for values in long_runs.large(rng, size, links=size))

    def _huge(self, rng: random.Random) -> Iterator[str]:
        for size, links in ((300, 300), (1_100, 2)):
            yield from (self.line("_plan_hourly", rng, **values) for values in long_runs.large(rng, size, links))

    def generate(self, rng: random.Random) -> Iterator[str]:
        # Each feature is off in a third of the cases. Otherwise, this is its probability per backup or WAL segment.
        incremental, damaged, archived = (rng.choice([0, chance, chance]) for chance in (0.8, 0.3, 0.8))
        last_size = _LONG_CHAIN if incremental and not damaged else 3
        for size in (rng.randint(1, 4), rng.randint(4, 7), last_size):
            backups: list[dict[str, Any]] = []
            times = sorted(quarter / 4 for quarter in rng.sample(range(4 * size), size))
            for name, state in zip(rng.sample(ascii_lowercase[:_LONG_CHAIN], size), times, strict=True):
                base = None
                if backups and (size == _LONG_CHAIN or rng.random() < incremental):
                    # Most incremental backups build on the latest backup, but a few branch off an older one.
                    bases = backups if rng.random() < 2 / size else backups[-1:]
                    base = rng.choice(bases)["name"]
                backups.append(backup(name, base, state, ok=rng.random() >= damaged))
            recent = times[size // 2 :]
            target = max(0, rng.choice(recent) + rng.choice([-0.25, 0, 0.25, 2.5, 30, 30]))
            starts = [max(0, rng.choice(recent) + rng.choice([-1, 0, 0, 0.25, 1, 2])) for _segment in range(8)]
            logs = [(start, start + rng.choice([0.25, 0.5, 1, 2, 4])) for start in starts if rng.random() < archived]
            kept = [entry for entry in rng.sample(backups, size) if rng.random() >= damaged / 2]
            yield self.line("plan", rng, backups=kept, logs=logs, target=target)


def _restore_chains(oldest_first: list[dict[str, Any]]) -> dict[str | None, list[str]]:
    """Map each restorable backup to its chain, full backup first. None, a full backup's base, has an empty chain."""
    chains: dict[str | None, list[str]] = {None: []}
    for entry in oldest_first:
        if entry["ok"] and entry["base"] in chains:
            chains[entry["name"]] = [*chains[entry["base"]], entry["name"]]
    return chains


def _replay_hint(point: float, logs: list[Any], *, reached: float, target: float) -> str:
    if point > reached:
        return _("Replay must stop at the target.") if reached == target else _("Replay can't cross a gap.")
    for segment in logs:
        if segment[0] <= point < segment[1]:
            return _("Segment {segment} continues from where you stopped.", segment=segment)
    return ""
