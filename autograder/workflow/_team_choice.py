"""Which of a team's submissions counts: the latest if their times settle it, or else the instructor's choice."""

from collections.abc import Iterable
from pathlib import Path

from autograder.submissions.files import SECRET

# It's in the chosen submission's folder until that's shared, so newer work that replaces it isn't chosen too.
MARKER = ".chosen"


def has_clear_latest(submissions: Iterable[tuple[str, str]]) -> bool:
    """Each submission is a fingerprint and a time from `timestamps.written_in`, which sorts as text."""
    latest: dict[str, str] = {}
    for fingerprint, time in submissions:
        latest[fingerprint] = max(time, latest.get(fingerprint, ""))
    times = list(latest.values())
    return len(times) == 1 or (all(times) and times.count(max(times)) == 1)


def choose(folder: Path) -> None:
    (folder / MARKER).touch()


def is_chosen(folder: Path) -> bool:
    # Work from the exchange has a time, and a student could have put a marker in it.
    return (folder / MARKER).is_file() and not (folder / SECRET).exists()


def forget(folders: Iterable[Path]) -> None:
    for folder in folders:
        (folder / MARKER).unlink(missing_ok=True)
