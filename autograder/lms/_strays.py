"""Finds notebooks that a student uploaded to the wrong assignment in the LMS.

The download's times and late marks are for its own assignment, so such a notebook would pass for on-time work.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable

from autograder.lms.layouts import Parcel
from faultlab.i18n import N_

SKIPPED = N_(
    "Skipped a notebook for {other}, because this download is for {name}. To count it, import it with --assignment "
    "{other}, and add --times if it's late."
)


class Downloads:
    """Counts the senders for each assignment in each LMS download."""

    def __init__(self, assignments_by_parcel: Iterable[tuple[Parcel, Collection[str]]]) -> None:
        self._counts: dict[str | None, Counter[str]] = defaultdict(Counter)
        for parcel, assignments in assignments_by_parcel:
            if parcel._download is not None:
                self._counts[parcel._download].update(list(assignments))

    def intended(self, parcel: Parcel, assignment: str) -> str:
        """Return the assignment that at least twice as many senders in this download submitted, if any."""
        counts = self._counts[parcel._download]
        leader = max(sorted(counts), key=counts.__getitem__, default="")
        return leader if counts[leader] >= 2 * counts[assignment] else ""
