"""People's names, compared as one person's name is written in different places.

Moodle has "Иван Сидоров", a roster "Сидоров, Иван", Canvas "сидоровиван" and a mail "Sidorov_Ivan".
"""

from __future__ import annotations

import hashlib
import re
import unicodedata
from collections.abc import Sequence

ID_CHARS_MAX = 60
WORDS_MAX = 8
LETTERS = "абвгдеёжзийклмнопрстуфхцчшщъыьэюяіїєґўøłđæı'’"
SOUNDS = "a,b,v,g,d,e,e,zh,z,i,y,k,l,m,n,o,p,r,s,t,u,f,kh,ts,ch,sh,shch,,y,,e,yu,ya,i,yi,ye,g,u,o,l,d,ae,i,,"
LATIN = dict(zip(map(ord, LETTERS), SOUNDS.split(","), strict=True))


def words(name: str) -> list[str]:
    """The words of a name, in small Latin letters where there are any for them."""
    latin = unicodedata.normalize("NFC", name).casefold().translate(LATIN)
    bare = re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFKD", latin))
    return "".join(c if unicodedata.category(c)[0] in "LMN" else " " for c in bare).split()


def forms(parts: Sequence[str]) -> set[str]:
    """Two names are the same if they share one of these: the words run together, whichever comes first."""
    if any(part.isdigit() for part in parts):  # 1-12 is not 11-2
        return {" ".join(parts)}
    turned = ("".join([*parts[i:], *parts[:i]]) for i in range(len(parts)))
    return {"".join(sorted(parts)), *turned} - {""}


def agree(one: str, other: str) -> bool:
    """Whether both may name one person: they are the same, or one says less."""
    a, b = words(one), words(other)
    return set(a) <= set(b) or set(b) <= set(a) or bool(forms(a) & forms(b))


def as_id(name: str) -> str:
    """An id that every shell, file system and nbgrader take."""
    joined = "-".join(words(name))
    if joined and joined.isascii():
        return joined[:ID_CHARS_MAX]
    return "learner-" + hashlib.sha256((joined or name).encode()).hexdigest()[:8]
