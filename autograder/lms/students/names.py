"""Compares people's names regardless of word order, spacing, case, and alphabet.

One student can be "Иван Сидоров" in Moodle, "Сидоров, Иван" on a roster, "сидоровиван" in Canvas, and "Sidorov_Ivan" in
an email attachment.
"""

import hashlib
import re
import unicodedata
from collections.abc import Sequence

ID_CHARS_MAX = 60
WORDS_MAX = 8
# A transliteration table for Cyrillic, and for Latin letters that Unicode doesn't decompose.
LETTERS = "абвгдеёжзийклмнопрстуфхцчшщъыьэюяіїєґўøłđæı'’"
SOUNDS = "a,b,v,g,d,e,e,zh,z,i,y,k,l,m,n,o,p,r,s,t,u,f,kh,ts,ch,sh,shch,,y,,e,yu,ya,i,yi,ye,g,u,o,l,d,ae,i,,"
LATIN = dict(zip(map(ord, LETTERS), SOUNDS.split(","), strict=True))


def words(name: str) -> list[str]:
    """Split a name into lowercase words of letters and digits, unaccented and in Latin script where possible."""
    latin = unicodedata.normalize("NFC", name).casefold().translate(LATIN)
    unaccented = re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFKD", latin))
    return "".join(c if unicodedata.category(c)[0] in "LMN" else " " for c in unaccented).split()


def forms(parts: Sequence[str]) -> set[str]:
    """Return the words concatenated in sorted order and in each rotation. Two names match if they share a form."""
    # An all-digit word disables both sorting and rotation, and the spaces stay: 1-12 is neither 12-1 nor 11-2.
    if any(part.isdigit() for part in parts):
        return {" ".join(parts)}
    rotations = ("".join([*parts[i:], *parts[:i]]) for i in range(len(parts)))
    return {"".join(sorted(parts)), *rotations} - {""}


def agree(one: str, other: str) -> bool:
    """Whether two names could be the same person's: they match, or one has a subset of the other's words."""
    first, second = words(one), words(other)
    return set(first) <= set(second) or set(second) <= set(first) or bool(forms(first) & forms(second))


def differ_in_accents(one: str, other: str) -> bool:
    """Whether two Latin names could be one name in two encodings, as Søren and Sřren are."""
    first, second = (re.sub(r"[^\0-\x7f]", "?", name) for name in (one, other))
    return first == second and any(map(str.isalpha, first))


def as_id(name: str) -> str:
    """Turn a name into an ID that's safe for shells, file systems, and nbgrader."""
    joined = "-".join(words(name))
    if joined and joined.isascii():
        return joined[:ID_CHARS_MAX]
    return "learner-" + hashlib.sha256((joined or name).encode()).hexdigest()[:8]
