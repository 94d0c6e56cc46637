"""Which of a team's submissions counts: the latest if their times settle it, unless an import has chosen one."""

import json
from collections.abc import Iterable
from pathlib import Path

from autograder.submissions.files import SECRET, digest
from faultlab.atomic import atomic_write

# It's in the chosen submission's folder until that's shared, so newer work that replaces it isn't chosen too.
MARKER = ".chosen"


def has_clear_latest(submissions: Iterable[tuple[str, str]]) -> bool:
    """Each submission is a fingerprint and a time from `timestamps.written_in`, which sorts as text."""
    latest: dict[str, str] = {}
    for fingerprint, time in submissions:
        latest[fingerprint] = max(time, latest.get(fingerprint, ""))
    times = list(latest.values())
    return len(times) == 1 or (all(times) and times.count(max(times)) == 1)


def choose(folder: Path, members: list[str]) -> None:
    """The choice holds until the team changes or a member submits through the exchange."""
    atomic_write(folder / MARKER, _state(folder, members))


def is_chosen(folder: Path, members: list[str]) -> bool:
    if (folder / SECRET).exists():  # a student could have put a marker in work from the exchange
        return False
    try:
        return (folder / MARKER).read_bytes() == _state(folder, members).encode()
    except OSError:
        return False


def _state(folder: Path, members: list[str]) -> str:
    """Each submission to the exchange has a new random secret."""
    secrets = {member: folder.parents[1] / member / folder.name / SECRET for member in sorted(members)}
    return json.dumps({member: digest(path.read_bytes()) if path.is_file() else "" for member, path in secrets.items()})


def forget(folders: Iterable[Path]) -> None:
    for folder in folders:
        (folder / MARKER).unlink(missing_ok=True)
