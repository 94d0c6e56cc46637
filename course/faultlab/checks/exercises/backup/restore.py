"""Checks for the restore planner (exercise 3.3, task 1)."""

import random
from collections.abc import Iterator
from typing import Any, ClassVar

from faultlab._compat import retired_names
from faultlab.checks.judging import Result, Spec, operation, register_spec
from faultlab.i18n import N_, _
from faultlab.models.backup import replay

__getattr__ = retired_names(__name__)


def backup(name: str, base: str | None, state: float, ok: bool = True) -> dict[str, Any]:
    return {"name": name, "base": base, "state": state, "ok": ok}


def call(target: float, *backups: dict[str, Any], wal: str = "") -> str:
    return f"plan_restore({list(backups)}, [{wal}], {target})\n"


MON, TUE, WED = backup("mon", None, 0), backup("tue", None, 24), backup("wed", None, 48)
THU, FRI, LATE = backup("thu", "wed", 72), backup("fri", "thu", 96), backup("late", None, 24.5)
ON_MON, CORRUPT = TUE | {"base": "mon"}, {"ok": False}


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
        "newest": [call(30, TUE, WED, MON), call(48, TUE, WED), call(30, TUE), call(30, TUE, LATE)],
        "chain": [call(30, MON, ON_MON), call(100, FRI, WED, THU) + call(100, WED, THU, FRI | {"base": "wed"})],
        "damaged": [call(80, THU | CORRUPT, WED), call(80, TUE, WED | CORRUPT, THU), call(100, FRI, WED)],
        "nothing": [call(10), call(10, TUE), call(10, MON), call(80, THU)],
        "log": [
            call(40, TUE, wal=wal)
            for wal in (
                "(20, 30)",
                "(30, 50), (24, 30)",
                "(20, 30), (31, 50)",
                "(20, 35), (20, 30)",
                "(20, 30), (20, 35)",
            )
        ],
        "together": [call(90, WED, THU, wal="(70, 80)"), call(90, THU | CORRUPT, WED, wal="(40, 80)")],
    }

    @operation("plan_restore({backups}, {logs}, {target})", shrink=["backups", "logs"])
    def plan(self, result: Result, backups: list[dict[str, Any]], logs: list[Any], target: float) -> None:
        states: dict[str, float] = {}  # oldest first
        chains: dict[str | None, list[str]] = {None: []}  # only of the backups that can be restored
        for one in sorted(backups, key=lambda one: one["state"]):
            states[one["name"]] = one["state"]
            if one["ok"] and one["base"] in chains:
                chains[one["name"]] = [*chains[one["base"]], one["name"]]
        eligible = [name for name in states if states[name] <= target]
        best = next((name for name in reversed(eligible) if name in chains), None)
        involved = ["damaged"] * any(name not in chains for name in eligible) + ["chain"] * (len(chains[best]) > 1)
        match result.value:
            case [[*names], point]:
                chosen = next((name for name in reversed(states) if name in names), None)
            case _:
                chosen = None
        why = _("The newest restorable backup at or before the target is {name}.", name=repr(best))
        if chosen is not None and chosen not in eligible:
            rules, why = ["newest"], _("Backup {name} is newer than the target.", name=repr(chosen))
        elif chosen not in chains:
            rules, why = ["damaged"], _("The chain of {name} has a corrupt or missing link.", name=repr(chosen))
        elif best is None:
            rules = ["nothing", *involved] if result.error else ["nothing"]
            why = _("No restorable backup is at or before the target.")
        elif chosen is None:
            rules = ["log"] * bool(logs and result.error) + involved + ["nothing"] * (not result.error) + ["newest"]
        elif chosen == best and names != chains[best]:
            rules, why = ["chain"], _("List the full backup first, then each link up to {name}.", name=repr(best))
        else:
            rules = [*involved, "newest"]
        if best is None:
            self.expect(rules, result, None, why)
            return
        reached = replay(states[best], target, logs)
        if chosen is None:
            self.expect(rules, result, (chains[best], reached), why)
        self.expect(rules, names, chains[best], why, what="names")
        is_combined = involved and (reached != states[best] or reached != point)
        why = _("Backup {name} restores the database to {state}.", name=repr(best), state=states[best])
        if isinstance(point, int | float) and point > reached:
            why += " " + (_("Replay must stop at the target.") if reached == target else _("Replay can't cross a gap."))
        elif isinstance(point, int | float) and (unused := [log for log in logs if log[0] <= point < log[1]]):
            why += " " + _("Segment {segment} continues from where you stopped.", segment=unused[0])
        self.expect(["together", "log"] if is_combined else "log", point, reached, why, what="recovery_point")

    def generate(self, rng: random.Random) -> Iterator[str]:
        incremental, damaged, archived = (rng.choice([0, share, share]) for share in (0.8, 0.3, 0.8))
        for size in (rng.randint(1, 4), rng.randint(4, 7), 14 if incremental and not damaged else 3):
            backups: list[dict[str, Any]] = []
            times = sorted(quarter / 4 for quarter in rng.sample(range(4 * size), size))
            for name, state in zip(rng.sample("abcdefghijklmn", size), times, strict=True):
                is_full = not backups or (size < 14 and rng.random() >= incremental)
                base = None if is_full else rng.choice(backups if rng.random() < 2 / size else backups[-1:])["name"]
                backups.append(backup(name, base, state, rng.random() >= damaged))
            target = max(0, rng.choice(times[size // 2 :]) + rng.choice([-0.25, 0, 0.25, 2.5, 30, 30]))
            begins = [max(0, rng.choice(times[size // 2 :]) + rng.choice([-1, 0, 0, 0.25, 1, 2])) for _i in range(8)]
            logs = [(begin, begin + rng.choice([0.25, 0.5, 1, 2, 4])) for begin in begins if rng.random() < archived]
            kept = [one for one in rng.sample(backups, size) if rng.random() >= damaged / 2]
            yield self.line("plan", rng, backups=kept, logs=logs, target=target)
