"""Tracks which statements gave each global name its value, so that code keeps its meaning when its cell moves."""

import ast
import re
import symtable
import warnings
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

# A submission is parsed outside the sandbox.
SOURCE_CHARS_MAX = 200_000
MAGIC = re.compile(r"^(?:%|!).*", re.MULTILINE)
STARTS_WITH_NAME = re.compile(r"(?:del )?(\w+)[.\[]")
UPDATES_ITSELF = re.compile(r"\w+ *[-+*/%@&|^<>]+=")
STAR = "*"  # stands for whatever `from module import *` defines


@dataclass(frozen=True)
class Statement:
    """A top-level statement. `changes` is the name that it modifies in place, as `PLAN["rto"] = 1` does."""

    text: str
    binds: frozenset[str] = field(compare=False)
    uses: frozenset[str] = field(compare=False)
    changes: str = field(compare=False)
    is_learners: bool = field(compare=False)
    position: tuple[int, int] = field(compare=False)


# For each name, the statement that bound it and those that have changed it since.
Scope = dict[str, tuple[Statement, ...]]


def statements(source: str, cell_index: int, is_learners: bool) -> list[Statement]:
    """Return a cell's statements. One with a syntax error never ran, so it has none."""
    if len(source) > SOURCE_CHARS_MAX:
        return []
    try:
        with warnings.catch_warnings(action="ignore"):
            texts = _split(MAGIC.sub("", source))
            return [_analyze(text, is_learners, (cell_index, number)) for number, text in enumerate(texts)]
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return []


def _split(source: str) -> list[str]:
    lines = source.encode().splitlines(keepends=True)  # the parser's columns count bytes
    texts = []
    for node in ast.parse(source).body:
        if isinstance(node, ast.Import):
            texts += [ast.unparse(ast.Import([alias])) for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            texts += [ast.unparse(ast.ImportFrom(node.module, [alias], node.level)) for alias in node.names]
        else:
            first = min(part.lineno for part in [node, *getattr(node, "decorator_list", [])])
            span = lines[first - 1 : node.end_lineno]
            span[-1] = span[-1][: node.end_col_offset]
            texts.append(b"".join(span)[node.col_offset :].decode())
    return texts


def _analyze(text: str, is_learners: bool, position: tuple[int, int]) -> Statement:
    module = symtable.symtable(text, "<cell>", "exec")
    binds = {symbol.get_name() for symbol in module.get_symbols() if symbol.is_assigned() or symbol.is_imported()}
    if text.endswith(" import *"):
        binds.add(STAR)
    uses, tables = {STAR}, [module]
    for table in tables:
        tables += table.get_children()
        uses |= {symbol.get_name() for symbol in table.get_symbols() if symbol.is_referenced() and symbol.is_global()}
    if UPDATES_ITSELF.match(text):
        uses |= binds
    changed = STARTS_WITH_NAME.match(text)
    return Statement(text, frozenset(binds), frozenset(uses), changed[1] if changed else "", is_learners, position)


def run(cell: Iterable[Statement], scope: Scope) -> None:
    for statement in cell:
        history = scope.get(statement.changes)
        # Calling a module's function doesn't change the module.
        if history and not history[0].text.startswith(("import ", "from ")):
            scope[statement.changes] = (*history, statement)
        for name in statement.binds:
            is_update = name in statement.uses and name in scope
            scope[name] = (*scope[name], statement) if is_update else (statement,)


def inputs(cell: Sequence[Statement], scope: Scope) -> Scope:
    """Return the part of `scope` that a cell uses, directly or through other code."""
    defined = {name for statement in cell for name in statement.binds}
    pending = {name for statement in cell for name in statement.uses} - defined
    found: Scope = {}
    while pending:
        name = pending.pop()
        if name in scope and name not in found and name not in defined:
            found[name] = scope[name]
            pending.update(*(statement.uses for statement in scope[name]))
    return found


def missing(cell: Sequence[Statement], expected: Scope, scope: Scope) -> list[Statement]:
    """Return the statements to run first, so that a cell finds in `scope` the `inputs` that it `expected`."""
    pending = {name for statement in cell for name in statement.uses}
    visited = set()
    lacking: set[Statement] = set()
    while pending:
        name = pending.pop()
        if name in visited or name not in expected:
            continue
        visited.add(name)
        history = expected[name]
        if name in scope and not any(statement.is_learners for statement in history):
            continue  # the course's new definition replaces its old one
        if scope.get(name) != history:
            lacking.update(history)
        pending.update(*(statement.uses for statement in history))
    return sorted(lacking, key=lambda statement: statement.position)
