"""Turns a generated test case into one that's easy to work through on paper: few lines, few items, and round numbers.

This module only proposes changes. The caller runs each one, and says whether the case still makes the same point.
"""

import math
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from random import Random

Program = list[str]
Variants = Callable[[Program], Iterable[Program]]
# Strings match too, with an empty group, so that the digits in them are skipped.
NUMBER = re.compile(r"""'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|(?<![\w.])(\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?![\w.])""")
WAIT = re.compile(r"clock\.advance\(([\d.]+)\)")
ROUND_NUMBERS = (1, 2, 3, 4, 5, 6, 8, 10, 12, 15, 20, 30, 40, 50, 60, 100, 200)
RUNS_MAX, RENUMBERINGS = 150, 30  # Limits on runs, unlike time limits, give the same result on a busy machine.


def is_round(text: str) -> bool:
    """Whether no number in the text has more than two decimals."""
    return not re.search(r"\d\.\d{3}|\de-\d", text)


def reduce(
    lines: Program,
    variants: Variants,
    is_equivalent: Callable[[Program], bool],
    is_done: Callable[[Program], bool] = lambda _lines: False,
) -> Program:
    """Keep replacing the program with an equivalent variant, until it's done or none is left."""
    options, position, rejected = list(variants(lines)), 0, 0
    for _run in range(RUNS_MAX):
        if rejected == len(options) or is_done(lines):
            break
        # Continue from the last success, because the variants before it would mostly be rejected again.
        position %= len(options)
        if is_equivalent(options[position]):
            lines = options[position]
            options, rejected = list(variants(lines)), 0
        else:
            position += 1
            rejected += 1
    return lines


def with_fewer_lines(lines: Program) -> Iterator[Program]:
    """Drop some lines other than the last, or join two waits."""
    for size in (4, 1):
        for end in range(len(lines) - 1, size - 1, -size):
            yield lines[: end - size] + lines[end:]
    for index in range(len(lines) - 1):
        first, second = WAIT.fullmatch(lines[index]), WAIT.fullmatch(lines[index + 1])
        if first and second:
            yield [*lines[:index], f"clock.advance({float(first[1]) + float(second[1])})", *lines[index + 2 :]]


def with_rounder_numbers(lines: Program) -> Iterator[Program]:
    """Round floats. None passes another number or becomes zero, so times stay in order and rates stay positive."""
    values = _numbers(lines)
    floats = [value for value in values if isinstance(value, float)]
    if whole := {value: int(value) for value in floats if value.is_integer()}:
        yield _replaced(lines, whole)
    fractions = [value for value in floats if not value.is_integer()]
    # A function's contract may rule out ties in its input, but an object's events can happen at the same time.
    allows_ties = len(lines) > 1
    if allows_ties and len(fractions) > 1:
        yield _replaced(lines, {value: math.ceil(value) for value in fractions})
    for value in fractions:
        below, above = math.floor(value), math.ceil(value)
        tenths = (math.floor(value * 10) / 10, math.ceil(value * 10) / 10)
        for rounder in dict.fromkeys((below, above, below + 0.5, *tenths)):
            low, high = sorted((value, rounder))
            keeps_order = not any(low < other < high for other in values) and (allows_ties or rounder not in values)
            if rounder and keeps_order and len(str(rounder)) < len(str(value)):
                yield _replaced(lines, {value: rounder})


def renumbered(lines: Program, rng: Random) -> Iterator[Program]:
    """Replace the numbers with small integers in the same order. Without floats, they may be codes, so they stay."""
    values = _numbers(lines)
    positive = sorted(set(values) - {0})
    if not any(isinstance(value, float) for value in values) or len(positive) > len(ROUND_NUMBERS):
        return
    for attempt in range(RENUMBERINGS):
        choices = ROUND_NUMBERS[: len(positive) + 3 + attempt]
        integers = sorted(rng.sample(choices, len(positive)))
        yield _replaced(lines, {0: 0, **dict(zip(positive, integers, strict=True))})


def _numbers(lines: Program) -> list[float]:
    literals = dict.fromkeys(literal for line in lines for literal in NUMBER.findall(line) if literal)
    return [_value(literal) for literal in literals]


def _value(literal: str) -> float:
    return int(literal) if literal.isdigit() else float(literal)


def _replaced(lines: Program, replacements: Mapping[float, float]) -> Program:
    def replacement(match: re.Match[str]) -> str:
        return str(replacements.get(_value(match[1]), match[0])) if match[1] else match[0]

    return [NUMBER.sub(replacement, line) for line in lines]
