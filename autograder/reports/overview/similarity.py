"""Which submissions are alike. It tells whose work to read side by side, and proves nothing.

1. Code is read as tokens, without comments and layout, and all names count as one. Prose is read as words.
2. A text is the set of its runs of `RUN` tokens. Runs that the assignment itself has are nobody's work.
3. Two texts are as alike as the share of their runs that both have (the Jaccard index).
4. Only pairs that share rare runs are compared: a short task has few solutions, and what many have says nothing. That
   also keeps the cost in step with the size of the class.
"""

from __future__ import annotations

import itertools
import keyword
import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from typing import NamedTuple

RUN = {"code": 12, "markdown": 5}
RUNS_MIN = 20
# A run is rare if at most so many have it.
RARE = 12
ALIKE_MIN = 0.7
CHARS_MAX = 200_000
# Not `tokenize`, which gives up at a magic or a syntax error.
TOKEN = re.compile(r"""#.*|\"\"\"[\s\S]*?(?:\"\"\"|\Z)|'''[\s\S]*?(?:'''|\Z)|"[^"\n]*"?|'[^'\n]*'?|\w+|\S""")


class Pair(NamedTuple):
    share: float
    one: str
    other: str


def tokens_of(code: str) -> list[str]:
    found = (token for token in TOKEN.findall(code) if not token.startswith(("#", '"""', "'''")))
    return ["name" if t.isidentifier() and not keyword.iskeyword(t) else t.replace("'", '"') for t in found]


def runs_of(texts: Iterable[str], kind: str) -> set[int]:
    """The runs in cells of that kind, as numbers that hold within this process."""
    runs: set[int] = set()
    room = CHARS_MAX
    for whole in texts:
        text = whole[:room]
        room -= len(text)
        tokens = tokens_of(text) if kind == "code" else re.findall(r"\w+", text.casefold())
        runs.update(map(hash, zip(*(tokens[start:] for start in range(RUN[kind])), strict=False)))
    return runs


def share(one: set[int], other: set[int]) -> float:
    """Rule 3; 0 where there is too little to tell."""
    both = len(one & other)
    return both / (len(one) + len(other) - both) if both >= RUNS_MIN else 0.0


def overlap(answer: set[int], source: set[int]) -> float:
    """How much of the shorter text is in the other, so that neither padding nor copying only a part hides a copy."""
    both = len(answer & source)
    return both / min(len(answer), len(source)) if both >= RUNS_MIN else 0.0


def pairs(runs: Mapping[str, set[int]]) -> list[Pair]:
    """Those that are alike, the closest first. Of several with the very same runs each is paired with the first."""
    firsts: dict[frozenset[int], str] = {}
    owners: dict[int, list[str]] = defaultdict(list)
    suspects = []
    for name in sorted(runs):
        if (first := firsts.setdefault(frozenset(runs[name]), name)) != name:
            suspects.append((first, name))
            continue
        for run in runs[name]:
            owners[run].append(name)
    rare = Counter(pair for names in owners.values() if len(names) <= RARE for pair in itertools.combinations(names, 2))
    suspects += [pair for pair, count in rare.items() if count >= RUNS_MIN]
    found = [Pair(share(runs[one], runs[other]), one, other) for one, other in suspects]
    return sorted((pair for pair in found if pair.share >= ALIKE_MIN), key=lambda pair: (-pair.share, *pair[1:]))
