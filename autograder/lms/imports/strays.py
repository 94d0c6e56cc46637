"""Finds notebooks that a student uploaded to the wrong assignment in the LMS.

The download's times and late marks are for its own assignment, so such a notebook would pass for on-time work.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable

from autograder.lms.imports.layouts import Parcel
from autograder.lms.imports.notebooks import Work
from autograder.lms.imports.uploads import upload_of
from faultlab.i18n import N_

SKIPPED = N_(
    "Skipped a notebook for {other}, because this download is for {name}. To count it, import the download with "
    "--assignment {other} and without --roster. Add --times if it's late."
)


class Downloads:
    """Counts the senders for each assignment in each LMS download."""

    def __init__(self, submissions: Iterable[tuple[Parcel, list[Work]]]) -> None:
        self._counts: dict[str, Counter[str]] = defaultdict(Counter)
        for parcel, works in submissions:
            for work in works:
                if upload := upload_of(parcel._uploads, work.files):
                    self._counts[upload.download][work.assignment] += 1

    def assignment_of(self, parcel: Parcel, work: Work) -> str:
        """Return the assignment that the work was uploaded to, which is its own unless that's outnumbered."""
        upload = upload_of(parcel._uploads, work.files)
        if upload is None:
            return work.assignment
        counts = self._counts[upload.download]
        leader = max(sorted(counts), key=counts.__getitem__)
        return leader if is_outnumbered(work.assignment, counts) else work.assignment


def most_common(counts: Counter[str]) -> str:
    """Return "" on a tie. A few students may have uploaded another assignment's notebook by mistake."""
    leaders = [name for name, count in counts.items() if count == max(counts.values())]
    return leaders[0] if len(leaders) == 1 else ""


def is_outnumbered(assignment: str, counts: Counter[str]) -> bool:
    return max(counts.values()) >= 2 * counts[assignment]
