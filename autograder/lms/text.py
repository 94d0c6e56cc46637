"""Text whose encoding nobody wrote down: a table from Excel, the names in a zip from Windows.

Unicode tells itself. Of the older code pages the one wins in which the bytes make words: all Cyrillic, or Latin with
some accents, and with capitals where people put them. General detectors need more text than a few names give.
"""

from __future__ import annotations

import json
import re
import unicodedata
from collections.abc import Sequence

# Excel's "CSV", "CSV (MS-DOS)" and "CSV (Macintosh)", Russian and Western. Of equals the first wins.
OF_TABLES = ("cp1251", "cp1252", "cp866", "cp850", "mac-cyrillic", "mac-roman")
OF_FILE_NAMES = ("cp866", "cp850", "cp1251", "cp1252")
WORD = re.compile(rb"[A-Za-z\x80-\xff]+")
CYRILLIC = re.compile("(?![ъыь])[а-яёіїєў]+")
LATIN = re.compile("(?=.*[a-z])[a-zß-ïñ-öø-ýšž]+")
WORDS_MAX = 2_000


def encoding_of(data: bytes, pages: Sequence[str] = OF_TABLES) -> str:
    """The encoding in which `data` reads best."""
    marked = json.detect_encoding(data)
    if marked != "utf-8":
        return marked
    # Every second byte of UTF-16 is 0 for Latin letters, and 4 for Cyrillic ones.
    if data.count(0) + data.count(4) > len(data) / 3:
        return "utf-16-le" if data[1::2].count(0) > data[::2].count(0) else "utf-16-be"
    # A few bad bytes among good letters are damage, which another encoding would only hide.
    text = data.decode("utf-8", "replace")
    if 2 * text.count("\ufffd") <= len(re.findall("[À-žЀ-џ]", text)):
        return "utf-8"
    words = [word[:50] for word in WORD.findall(data) if not word.isascii()][:WORDS_MAX]
    return max(pages, key=lambda page: sum(_sense(word.decode(page, "replace")) for word in words))


def _sense(text: str) -> int:
    words = [w for w in text.replace("’", " ").split() if w.islower() or w.istitle() or w.isupper()]
    words = [w for w in words if CYRILLIC.fullmatch(w.lower()) or LATIN.fullmatch(w.lower())]
    return sum(2 * len(word) + word.istitle() for word in words)


def tidy(text: str) -> str:
    """One line with single spaces, whole letters (macOS takes й for two), and nothing invisible."""
    seen = "".join(c for c in text if c.isprintable() or c.isspace())
    return unicodedata.normalize("NFC", " ".join(seen.split()))
