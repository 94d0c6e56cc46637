"""Recognizes a line that was meant as one of nbgrader's region markers, but isn't spelled like one.

`### Begin Solution` can only be a marker. `# solution starts here` could also be an ordinary comment, so it's reported
as uncertain, and the caller looks for the line that closes it. A line that addresses the student ("your") never counts.
"""

import re
import unicodedata
from collections.abc import Iterator
from functools import lru_cache
from typing import NamedTuple, TypeVar

SOLUTION, HIDDEN_TESTS, MARK_SCHEME = "SOLUTION", "HIDDEN TESTS", "MARK SCHEME"
Key = TypeVar("Key")
LINE_CHARS_MAX = 200
# Cyrillic and Greek capitals that look like Latin ones.
LOOK_ALIKES = str.maketrans("АВСЕНІКМОРЅТХУΑΒΕΗΙΚΜΝΟΡΤΧ", "ABCEHIKMOPSTXYABEHIKMNOPTX")
INVISIBLE = re.compile(r"[\u00ad\u200b-\u200f\u2060\ufeff]")
COMMENT_START = re.compile(r"#|<!--|^\s*(?://|%|--)")
# A line that has lost its "#" has none of the punctuation of a statement or a sentence.
BARE_LINE = re.compile(r"[^().,=\"'`|?]+")


class NearMiss(NamedTuple):
    region: str
    is_begin: bool
    is_certain: bool


def words_in(text: str) -> list[str]:
    """Return the words in capitals, without look-alike letters, invisible characters, or numbers."""
    visible = INVISIBLE.sub("", unicodedata.normalize("NFKC", text))
    words = re.findall(r"[^\W_]+", visible.upper().translate(LOOK_ALIKES))
    return [word for word in words if not word.isdigit()]


def _spellings(text: str) -> list[str]:
    return ["".join(words_in(phrase)) for phrase in text.split(",")]


# Each value is a pair: the standard spellings, and those that are also common in prose. True means BEGIN.
VERBS = {
    True: (_spellings("begin, being, start"), _spellings("begins, starts, beginning, beg, open, начало")),
    False: (_spellings("end, stop"), _spellings("ends, stops, ending, finish, close, конец")),
}
NOUNS = {
    SOLUTION: (_spellings("solution, solutions"), _spellings("answer, model answer, sol, soln, решения, ответа")),
    HIDDEN_TESTS: (
        _spellings("hidden tests, hidden test, tests hidden, test hidden"),
        _spellings("hidden, hide, hide tests, hidden test cases, secret tests, private tests, скрытых тестов"),
    ),
    MARK_SCHEME: (_spellings("mark scheme, mark schemes, marking scheme"), _spellings("scheme, grading scheme")),
}
FILLERS = frozenset(_spellings("of, the, here"))
STUDENT_WORDS = frozenset(_spellings("your, you, student, вашего, своего"))
# Real words that are a typo away from a marker's.
ORDINARY_WORDS = frozenset(_spellings("and, send, 2nd, top, step, smart, resolution, evolution, isolation, dilution"))


def find(line: str) -> NearMiss | None:
    """Return the marker that a line resembles, if any. It tries the first four words, then three, and so on."""
    comment = COMMENT_START.search(line)
    if len(line.strip()) > LINE_CHARS_MAX or not (comment or BARE_LINE.fullmatch(line.strip("= \t"))):
        return None
    text = line[comment.end() :] if comment else line
    words = words_in(text)
    if not STUDENT_WORDS.isdisjoint(words):
        return None
    essential = [word for word in words if word not in FILLERS]
    # A trailing comment or a lone identifier is usually ordinary code, not a marker.
    is_standalone = not line[: comment.start()].strip() if comment else not line.strip().isidentifier()
    for count in range(min(len(essential), 4), 0, -1):
        match = _closest_marker(tuple(essential[:count]))
        is_whole_line = count == len(words)
        if match and (comment or count == len(essential)):
            typos, is_unusual, region, is_begin = match
            # Many ordinary words are one letter away from "end" or "stop".
            is_close = typos <= (1 if is_begin else 0)
            is_certain = is_whole_line and not is_unusual and (text.isupper() or (is_standalone and is_close))
            return NearMiss(region, is_begin, is_certain)
    return None


@lru_cache(maxsize=4096)
def _closest_marker(words: tuple[str, ...]) -> tuple[int, bool, str, bool] | None:
    """Return the closest marker as (typos, whether its words are unusual, region, whether it begins the region)."""
    if not ORDINARY_WORDS.isdisjoint(words):
        return None
    candidates = []
    for verb, noun in _splits(words):
        for is_begin, verb_is_standard, verb_typos in _lookup(verb, VERBS):
            for region, noun_is_standard, noun_typos in _lookup(noun, NOUNS):
                is_unusual = not (verb_is_standard and noun_is_standard)
                candidates.append((verb_typos + noun_typos, is_unusual, region, is_begin))
    return min(candidates, default=None)


def _splits(words: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    """Yield the ways to read the words as a verb and a noun, in either order."""
    for split in range(1, len(words)):
        left, right = "".join(words[:split]), "".join(words[split:])
        yield left, right
        yield right, left
    # A space may be missing or misplaced.
    joined = "".join(words)
    for standard, _unusual in VERBS.values():
        for verb in standard:
            if joined.startswith(verb):
                yield verb, joined.removeprefix(verb)
            if joined.endswith(verb):
                yield verb, joined.removesuffix(verb)


def _lookup(word: str, table: dict[Key, tuple[list[str], list[str]]]) -> Iterator[tuple[Key, bool, int]]:
    """Yield each key that the word may stand for, whether that's a standard spelling, and the number of typos."""
    for key, (standard, unusual) in table.items():
        if word in unusual:
            yield key, False, 0
        for spelling in standard:
            allowed = range(3 if len(spelling) > 5 else 2)  # up to two typos in a long word, and one in a short one
            fewest = next((typos for typos in allowed if is_within(word, spelling, typos)), None)
            if fewest is not None:
                yield key, True, fewest


def is_within(word: str, other: str, typos: int) -> bool:
    """Whether the words differ by at most this many added, missing, wrong, or swapped letters."""
    if word == other:
        return True
    if typos == 0 or abs(len(word) - len(other)) > typos:
        return False
    while word[:1] == other[:1]:
        word, other = word[1:], other[1:]
    remainders = [(word[1:], other), (word, other[1:]), (word[1:], other[1:])]
    if word[:2] == other[1::-1]:  # two letters are swapped
        remainders.append((word[2:], other[2:]))
    return any(is_within(first, second, typos - 1) for first, second in remainders)
