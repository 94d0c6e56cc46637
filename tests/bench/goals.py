"""How a benchmark reports its goals: one line each, which `run.py` collects for its summary."""

from __future__ import annotations

MET, MISSED, SKIPPED = "met", "MISSED", "skipped"
# Not 1, which Python uses for an exception, so that a missed goal can't hide a crash.
MISSED_STATUS = 3

_missed: list[str] = []


def require(what: str, holds: bool) -> None:
    print(f"{MET if holds else MISSED}: {what}", flush=True)
    if not holds:
        _missed.append(what)


def at_most(what: str, ratio: float, limit: float) -> None:
    require(f"{what}: {ratio:,.2f} (goal: at most {limit:,g})", ratio <= limit)


def at_least(what: str, ratio: float, limit: float) -> None:
    require(f"{what}: {ratio:,.2f} (goal: at least {limit:,g})", ratio >= limit)


def skip(why: str) -> None:
    print(f"{SKIPPED}: {why}", flush=True)


def exit_status() -> int:
    return MISSED_STATUS if _missed else 0
