"""What an LMS download says about each file. One sender's files can come from several downloads."""

from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple


class Upload(NamedTuple):
    download: str  # its folder in the import
    id: int = 0  # Canvas's file ID, which grows with each upload
    is_late: bool = False


def upload_of(uploads: Mapping[Path, Upload], files: Mapping[str, Path]) -> Upload | None:
    """Return the upload of a submission's notebook, which is the first of its `files`."""
    return uploads.get(next(iter(files.values())))
