"""Combines the requirements of the capstone's plans."""

from collections.abc import Iterable

from faultlab.checks.judging.scoring import Requirement, all_of


def weakest(requirements: Iterable[Requirement], weight: float = 1.0, summary: str = "") -> Requirement:
    """Combine several targets into one that earns the lowest of their credits.

    Its text describes the misses. If there are none, it's `summary`, or else the text of every target. An average would
    reward doing nothing: rejecting every withdrawal, for example, meets the overdraft budget."""
    targets = sorted(requirements, key=lambda target: target.credit)
    missed = " ".join(target.text for target in targets if not target.met)
    return all_of(targets, missed or summary or " ".join(target.text for target in targets), weight)
