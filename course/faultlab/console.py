"""Results on a console that cannot show every character.

A terminal in an old code page has no ✓, and a program whose output goes into a file may be told to write ASCII. Python
then stops with an error in the middle of a result. Here such a character is replaced by one that says the same.
"""

from __future__ import annotations

import codecs
import re
import sys

INSTEAD = {
    "✓": "+",
    "✗": "x",
    "◐": "~",
    "○": "o",
    "…": "...",
    "—": "-",
    "–": "-",
    "→": "->",
    "←": "<-",
    "«": '"',
    "»": '"',
    "·": "-",
    "\u00a0": " ",
    "\u202f": " ",
    "\u2009": " ",
}


# Control characters other than tab and newline, and the Unicode overrides that reverse the direction of text.
CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]")


def escape_controls(text: str) -> str:
    """Spell out control characters, so that a learner's text or file name can't send commands to a terminal."""
    return CONTROL.sub(lambda match: ascii(match[0])[1:-1], text.replace("\r\n", "\n"))


def _replace(error: UnicodeError) -> tuple[str, int]:
    if not isinstance(error, UnicodeEncodeError):
        raise error
    return "".join(INSTEAD.get(c, "?") for c in error.object[error.start : error.end]), error.end


def show_everything() -> None:
    """Let this program's output replace what the console cannot show."""
    codecs.register_error("faultlab", _replace)
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(errors="faultlab")
