"""Converts between an operation's arguments and a line of a test case.

    template = Template("bucket.take({n})")
    template.render({"n": 2}) == "bucket.take(2)"
    template.match("bucket.take(2)") == {"n": 2}

`{name}` stands for a literal, an exception such as `HTTPError(503)`, or a variable. As the last argument of a call,
`*{name}` stands for a list of positional arguments and `**{name}` for a dict of keyword arguments. Parsing never runs
the line.
"""

import ast
import builtins
import math
import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from faultlab import errors
from faultlab.checks.runtime.program import _subclass

PLACEHOLDER = re.compile(r"(, )?(\*{0,2})\{(\w+)\}")  # ", **{settings}"; an empty value drops the comma too
PREFIX = "_placeholder_"
CONSTANTS = {"inf": math.inf, "nan": math.nan}


class Code(str):
    """Source code as an argument: `Code("a")` is the variable `a`, and `Code("TimeoutError()")` is an exception."""

    def __repr__(self) -> str:
        return str(self)


class Template:
    def __init__(self, text: str) -> None:
        self.text = text
        self._tree = ast.parse(PLACEHOLDER.sub(rf"\1\2{PREFIX}\3", text))

    def render(self, values: Mapping[str, Any]) -> str:
        def fill(placeholder: re.Match[str]) -> str:
            comma, stars, name = placeholder.groups(default="")
            if stars == "**":
                text = ", ".join(f"{key}={value!r}" for key, value in values[name].items())
            elif stars == "*":
                text = ", ".join(map(repr, values[name]))
            else:
                text = repr(values[name])
            return comma + text if text else ""

        return PLACEHOLDER.sub(fill, self.text)

    def match(self, line: str | ast.AST, *, as_code: bool = False) -> dict[str, Any] | None:
        """Return the arguments in `line`, or None if it has another form. `as_code` leaves exceptions as `Code`."""
        nodes: dict[str, Any] = {}
        with suppress(SyntaxError, ValueError, TypeError, RecursionError):
            tree = ast.parse(line) if isinstance(line, str) else line
            if _unify(self._tree, tree, nodes):
                return {name: _value(node, as_code) for name, node in nodes.items()}
        return None


def _placeholder_name(node: Any) -> str:
    return node.id.removeprefix(PREFIX) if isinstance(node, ast.Name) and node.id.startswith(PREFIX) else ""


def _unify(pattern: Any, node: Any, bound: dict[str, Any]) -> bool:
    """Return whether `node` matches `pattern`, and record each placeholder's subtree in `bound`."""
    if name := _placeholder_name(pattern):  # a repeated placeholder must match the same code each time
        return bound.setdefault(name, node) is node or ast.unparse(bound[name]) == ast.unparse(node)
    if isinstance(pattern, list):
        last = pattern[-1] if pattern else None
        if isinstance(last, ast.Starred) or (isinstance(last, ast.keyword) and last.arg is None):
            pattern = pattern[:-1]
            node, variadic = node[: len(pattern)], node[len(pattern) :]
            bound[_placeholder_name(last.value)] = variadic if isinstance(last, ast.Starred) else _dict_node(variadic)
        return len(pattern) == len(node) and all(_unify(a, b, bound) for a, b in zip(pattern, node, strict=True))
    if not isinstance(pattern, ast.AST):
        return bool(pattern == node)
    fields = pattern._fields
    return type(pattern) is type(node) and all(_unify(getattr(pattern, f), getattr(node, f), bound) for f in fields)


def _dict_node(keywords: list[ast.keyword]) -> ast.Dict:
    return ast.Dict([ast.Constant(keyword.arg) for keyword in keywords], [keyword.value for keyword in keywords])


def _value(node: Any, as_code: bool) -> Any:
    match node:
        case ast.Constant(value):
            return value
        case list(items) | ast.List(items):
            return [_value(item, as_code) for item in items]
        case ast.Tuple(items):
            return tuple(_value(item, as_code) for item in items)
        case ast.Dict(keys, values):
            return {_value(key, as_code): _value(value, as_code) for key, value in zip(keys, values, strict=True)}
        case ast.Name(name):
            return CONSTANTS.get(name, Code(name))
        case ast.UnaryOp(ast.USub(), operand):
            return -_value(operand, as_code)
        case ast.Call(ast.Name(name), args, keywords):
            build = _subclass if name == "subclass" else getattr(errors, name, None) or getattr(builtins, name, None)
            if build is _subclass or (isinstance(build, type) and issubclass(build, BaseException)):
                error = build(*_value(args, as_code=False), **_value(_dict_node(keywords), as_code=False))
                return Code(ast.unparse(node)) if as_code else error
    return ast.literal_eval(node)
