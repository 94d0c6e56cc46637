"""Finds the code behind a part of a task, and makes one-line changes to the lines that the student wrote.

This module only parses the student's code. `bugs.py` runs the mutants in the sandbox.
"""

import ast
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from random import Random

from autograder.calibration import operators

CELL_CHARS_MAX = 100_000
LINE_CHARS_MAX = 160
STATEMENTS_MIN = 6
MAGIC = re.compile(r"^[%!].*", re.MULTILINE)  # IPython's magics and shell commands
# No one writes x += 0, 1 * x, or x = x, so such a line gives itself away.
POINTLESS = re.compile(r"[-+]=? 0(?![\w.])|[*/]=? 1(?![\w.])|(?<![\w.])(0 \+|1 \*)|^(.+) = \2$")
UNPARSABLE = (SyntaxError, ValueError, RecursionError, MemoryError)


@dataclass(frozen=True)
class Definition:
    """A top-level statement that defines a name, in the cell at `position`."""

    position: int
    node: ast.stmt


@dataclass(frozen=True)
class Mutant:
    """The cell at `position`, with the line at `index` changed. `function` spans the enclosing function's lines."""

    position: int
    lines: list[str]
    index: int
    original: str
    function: range

    @property
    def source(self) -> str:
        return "\n".join(self.lines)


def without_comment(line: str) -> str:
    """Strip a line's indentation and its comment, which differs between the languages."""
    return line.partition("  #")[0].strip()


def definitions(cells: Mapping[int, str], names: Collection[str], excluded: Collection[str]) -> list[Definition]:
    """Return the final definition of each name and of whatever it uses, except for the names in `excluded`."""
    latest: dict[str, Definition] = {}
    for position, source in cells.items():
        for statement in _statements(source):
            for name in _names_defined_by(statement):
                latest[name] = Definition(position, statement)
    needed: dict[str, Definition] = {}
    pending = list(names)
    while pending:
        name = pending.pop()
        if name in latest and name not in needed and name not in excluded:
            needed[name] = latest[name]
            pending += [node.id for node in ast.walk(needed[name].node) if isinstance(node, ast.Name)]
    return list(dict.fromkeys(needed.values()))


def _statements(source: str) -> list[ast.stmt]:
    try:
        return ast.parse(MAGIC.sub("", source)).body if len(source) <= CELL_CHARS_MAX else []
    except UNPARSABLE:
        return []


def _names_defined_by(statement: ast.stmt) -> list[str]:
    match statement:
        case ast.FunctionDef(name=name) | ast.ClassDef(name=name):
            return [name]
        case ast.Assign(targets=targets):
            return [target.id for target in targets if isinstance(target, ast.Name)]
    return []


def mutants(
    cells: Mapping[int, str], code: list[Definition], provided: Collection[str], rng: Random
) -> Iterator[Mutant]:
    """Yield mutants in random order, at most one for each line. The lines in `provided` are left alone."""
    sites = []
    tiny = set()
    for definition in code:
        lines = re.split(r"\r\n|\r|\n", cells[definition.position])
        for function in (node for node in ast.walk(definition.node) if isinstance(node, ast.FunctionDef)):
            if sum(isinstance(node, ast.stmt) for node in ast.walk(function)) < STATEMENTS_MIN:
                tiny.add(function)
            # Changing a loop's condition tends to make it endless, and a hang is slow to find and dull to explain.
            loop_lines = {node.lineno for node in ast.walk(function) if isinstance(node, ast.While)}
            for node, role in operators._nodes(function, in_function=True):
                line = lines[node.lineno - 1]
                fits_on_line = node.lineno == node.end_lineno and len(line) <= LINE_CHARS_MAX
                is_exempt = role == "decorator_list" or node.lineno in loop_lines or without_comment(line) in provided
                if fits_on_line and not is_exempt:
                    sites.append((definition.position, lines, function, node))
    # In a tiny function, anyone can guess the line, so those tend to come later.
    sites.sort(key=lambda site: rng.expovariate(0.2 if site[2] in tiny else 1))
    changed_lines = set()
    for position, lines, function, node in sites:
        index = node.lineno - 1
        replacements = [*operators._swapped(node), *operators._simplified(node)]
        if not replacements or (position, index) in changed_lines:
            continue
        mutated = _with_replacement(lines, node, rng.choice(replacements))
        if mutated and not POINTLESS.search(without_comment(mutated[index])):
            changed_lines.add((position, index))
            yield Mutant(position, mutated, index, lines[index], range(function.lineno - 1, function.end_lineno or 0))


def _with_replacement(lines: list[str], node: ast.expr | ast.stmt, replacement: ast.AST) -> list[str] | None:
    """Splice in the replacement in the student's style, so that it doesn't stand out. None if it doesn't parse."""
    index = node.lineno - 1
    line = lines[index].encode()  # AST columns count bytes
    before, after = line[: node.col_offset].decode(), line[node.end_col_offset :].decode()
    text = ast.unparse(replacement)
    parenthesized = f"({text})" if isinstance(node, ast.expr) else text
    styled = text.replace("'", '"') if "'" not in lines[index] else text
    styled = re.sub(r"\(\((.* for .*)\)\)", r"(\1)", styled)  # sum((x for x in y)) becomes sum(x for x in y)

    def spliced(code: str) -> list[str]:
        return [*lines[:index], before + code + after, *lines[index + 1 :]]

    def parsed(code: str) -> list[str]:
        return [ast.dump(statement) for statement in _statements("\n".join(spliced(code)))]

    if not (intended := parsed(parenthesized)):
        return None
    # Use the most natural spelling that parses to the same tree.
    return next(spliced(code) for code in (styled, text, f"({styled})", parenthesized) if parsed(code) == intended)
