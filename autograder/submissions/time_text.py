"""Parses a timestamp into its parts, without deciding what a missing or abbreviated time zone means."""

import datetime
import json
import re
from pathlib import Path
from typing import NamedTuple

DAY_FIRST = re.compile(r"\d\d?\.\d\d?\.\d{4}")  # 05.12.2030 is December 5
# dateutil reads UTC+3 the POSIX way, as three hours behind UTC.
_BEFORE_OFFSET = re.compile(r"(?:UTC|GMT) ?(?=[+-]\d)")


class Parts(NamedTuple):
    wall: datetime.datetime  # naive, as written
    abbreviation: str | None  # such as "MSK"
    offset_s: int | None  # ahead of UTC


def parse(text: str) -> Parts:
    """Split `text` into its wall-clock time and zone. Raises ValueError or OverflowError if it isn't a time."""
    from dateutil import parser

    zones: list[tuple[str | None, int | None]] = []

    def record_zone(name: str | None, offset_s: int | None) -> None:
        if offset_s is not None and abs(offset_s) >= 24 * 60 * 60:
            raise ValueError(f"invalid UTC offset in {text}")
        zones.append((name, offset_s))

    # dateutil recognizes an abbreviation only in capitals, and reveals it only to the `tzinfos` callback.
    text_to_parse = _BEFORE_OFFSET.sub("", text.upper())
    wall = parser.parse(text_to_parse, dayfirst=bool(DAY_FIRST.match(text)), tzinfos=record_zone)
    return Parts(wall, *zones[0])


def read_file(path: Path) -> str:
    """Return the text of a timestamp file in UTF-8 or UTF-16, or "" if it can't be read."""
    try:
        data = path.read_bytes()
        return data.decode(json.detect_encoding(data)).strip()
    except OSError, ValueError:
        return ""
