"""Reads a function's loops from its source: how each one can end, and which names that depends on."""

import ast
import linecache
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from types import CodeType
from typing import Literal

# Builtins whose result depends only on their arguments.
PURE = frozenset({"abs", "all", "any", "divmod", "isinstance", "len", "max", "min", "repr", "round", "sorted", "sum"})
_OUTPUTS = frozenset({"add", "append", "appendleft", "extend", "print"})
_HARMLESS = PURE | _OUTPUTS | {"bytearray", "bytes", "dict", "float", "int", "list", "object", "range", "set", "str"}
_SCOPES = (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda, ast.ClassDef)

type Kind = Literal[
    "no exit",  # only an unhandled exception can end it
    "retry",  # `while True` around a `try` that swallows exceptions
    "conditional",  # any other `while`, or a `for` over `itertools.count`
    "driven",  # an iterator or a consumer decides when it ends, and we can't see their state
]


@dataclass(frozen=True)
class Loop:
    kind: Kind
    lines: range
    names: frozenset[str]  # the variables, and the attributes (as ".name"), that can affect whether it ends


def around(code: CodeType, line: int) -> list[Loop]:
    """Return the loops of `code` that contain the line, outermost first. Code without source has none."""
    return [loop for loop in _loops_in(_definition(code)) if line in loop.lines]


def entered(code: CodeType, line: int) -> list[str]:
    """Return the expressions of the `with` statements whose bodies contain the line."""
    blocks = [node for node in ast.walk(_definition(code)) if isinstance(node, ast.With)]
    around_line = [block for block in blocks if block.body[0].lineno <= line <= (block.end_lineno or 0)]
    return [ast.unparse(item.context_expr) for block in around_line if block.lineno < line for item in block.items]


def _definition(code: CodeType) -> ast.AST:
    return _parse("".join(linecache.getlines(code.co_filename)), code.co_name, code.co_firstlineno)


@lru_cache(maxsize=256)
def _parse(source: str, name: str, first_line: int) -> ast.AST:
    with suppress(SyntaxError, ValueError, RecursionError):
        tree = ast.parse(source)
        if name == "<module>":
            return tree
        for node in ast.walk(tree):
            if not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef) or node.name != name:
                continue
            if first_line == min(part.lineno for part in (node, *node.decorator_list)):
                return node
    return ast.Pass()


@lru_cache(maxsize=256)
def _loops_in(definition: ast.AST) -> list[Loop]:
    return list(_find(definition))


def _find(parent: ast.AST, is_nested: bool = False, is_in_try: bool = False) -> Iterator[Loop]:
    for node in ast.iter_child_nodes(parent):
        if isinstance(node, ast.While | ast.For):
            lines = range(node.lineno, (node.body[-1].end_lineno or 0) + 1)
            yield Loop(_kind(node, is_nested, is_in_try), lines, _inputs(node, is_in_try))
            yield from _find(node, True, is_in_try)
        elif isinstance(node, ast.stmt | ast.ExceptHandler | ast.match_case) and not isinstance(node, _SCOPES):
            yield from _find(node, is_nested, is_in_try or (isinstance(node, ast.Try) and _can_leave(node)))


def _can_leave(block: ast.Try) -> bool:
    """Whether the code seems to catch an expected exception, such as StopIteration."""
    caught = _identifiers(*(handler.type for handler in block.handlers if handler.type))
    return bool(caught - {"BaseException", "Exception"})


def _kind(loop: ast.While | ast.For, is_nested: bool, is_in_try: bool) -> Kind:
    match loop:
        case ast.While(test=test):
            is_unconditional = isinstance(test, ast.Constant)
        case ast.For(iter=ast.Call(func=ast.Name("count") | ast.Attribute(ast.Name("itertools"), "count"))):
            is_unconditional = True
        case _:
            return "driven"
    nodes = list(ast.walk(loop))
    if any(isinstance(node, ast.Yield | ast.YieldFrom | ast.Await) for node in nodes):
        return "driven"
    exits = (ast.Break, ast.Return, ast.Raise, ast.Assert)
    if is_unconditional and not is_in_try and not any(isinstance(node, exits) for node in nodes):
        return "no exit"
    swallows = any(isinstance(node, ast.ExceptHandler) and not isinstance(node.body[-1], exits) for node in nodes)
    # From samples of the stack, many short runs of an inner loop look like one long run.
    return "retry" if is_unconditional and swallows and not is_nested else "conditional"


def _inputs(loop: ast.While | ast.For, is_in_try: bool) -> frozenset[str]:
    """Return the loop's identifiers, except for those that it only writes, such as a counter or a growing list."""
    names = _identifiers(loop.test) if isinstance(loop, ast.While) else set()
    writes: list[tuple[set[str], ast.AST]] = []  # what a statement writes, and the statement
    pending: list[ast.AST] = list(loop.body)
    while pending:
        node = pending.pop()
        if isinstance(node, ast.If):
            names |= _identifiers(node.test)
            pending += [*node.body, *node.orelse]
        elif not is_in_try and (written := _only_writes(node)):
            writes.append((written, node))
        else:
            names |= _identifiers(node)
    for _pass in writes:
        names |= _identifiers(*(node for written, node in writes if written & names))
    return frozenset(names)


def _only_writes(statement: ast.AST) -> set[str]:
    """Return the names that a statement writes, or nothing if it may have some other effect."""
    match statement:
        case ast.Assign(targets=[target]) | ast.AugAssign(target=target):
            pass
        case ast.Expr(ast.Call(func=ast.Attribute(value=target) | (ast.Name() as target))):
            pass
        case _:
            return set()
    calls = [node.func for node in ast.walk(statement) if isinstance(node, ast.Call)]
    if not all(getattr(call, "id", getattr(call, "attr", "")) in _HARMLESS for call in calls):
        return set()
    return {f".{target.attr}"} if isinstance(target, ast.Attribute) else _identifiers(target)


def _identifiers(*trees: ast.AST) -> set[str]:
    nodes = [node for tree in trees for node in ast.walk(tree)]
    names = {node.id for node in nodes if isinstance(node, ast.Name)}
    if any(isinstance(node, ast.Import | ast.ImportFrom) for node in nodes):
        names.add("__import__")
    return names | {f".{node.attr}" for node in nodes if isinstance(node, ast.Attribute)}
