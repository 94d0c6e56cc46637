"""What's known about when a submission without a time was made.

The receipt is a file in the submission's folder, so it moves with the work, and a resubmission doesn't inherit it.
"""

import datetime
import json
from pathlib import Path
from typing import NamedTuple

from faultlab.atomic import atomic_write

FILE = ".receipt.json"


class Receipt(NamedTuple):
    imported: datetime.datetime  # in naive UTC; the work can't have been submitted any later
    is_on_time: bool = False  # according to Canvas or the instructor
    is_marked_late: bool = False  # by Canvas

    def meets(self, deadline: datetime.datetime | None) -> bool:
        return self.is_on_time or deadline is None or self.imported <= deadline


def read(folder: Path) -> Receipt | None:
    """A corrupted receipt proves nothing, so it counts as missing."""
    try:
        saved = json.loads((folder / FILE).read_bytes())
        imported = datetime.datetime.strptime(saved["imported"], "%Y-%m-%d %H:%M:%S UTC")
        return Receipt(imported, saved["on_time"] is True, saved["marked_late"] is True)
    except OSError, ValueError, KeyError, TypeError:
        return None


def write(folder: Path, receipt: Receipt) -> None:
    imported = f"{receipt.imported:%Y-%m-%d %H:%M:%S} UTC"
    saved = {"imported": imported, "on_time": receipt.is_on_time, "marked_late": receipt.is_marked_late}
    atomic_write(folder / FILE, json.dumps(saved))


def is_on_time(folder: Path, deadline: datetime.datetime | None) -> bool:
    """Whether the undated submission in `folder` is known to have met the student's own deadline."""
    receipt = read(folder)
    return receipt is not None and receipt.meets(deadline)
