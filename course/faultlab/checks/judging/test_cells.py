"""Parses a test cell, which is a single call: `check("<name>", <the learner's objects>)`.

The grader never executes the cell. It runs the named check outside the sandbox, and looks up the objects in the
learner's process. The arguments must be plain names, because that process can't be trusted to evaluate an expression.
"""

import ast
import textwrap

SHOWN_CHARS_MAX = 60


class NotATest(ValueError):
    """A cell isn't a valid test cell. The message completes the sentence "<the cell> is a test: ..."."""


def parse_test(source: str) -> tuple[str, list[str]]:
    """Return a test cell's check name and the names of its arguments. Raises NotATest for any other cell."""
    try:
        statements = ast.parse(source).body
    except (SyntaxError, ValueError) as error:
        raise NotATest(f"it must be Python: {error}") from error
    match statements:
        case [ast.Expr(ast.Call(ast.Name("check"), [ast.Constant(str(name)), *objects], keywords))]:
            return name, [_variable_name(argument) for argument in (*objects, *keywords)]
        case [ast.Expr(ast.Call(ast.Name("check")))]:
            raise NotATest("its first argument must be the check's name, as a string")
    raise NotATest('it must be one call, check("<name>", <the learner\'s objects>)')


def _variable_name(argument: ast.AST) -> str:
    if isinstance(argument, ast.Name):
        return argument.id
    shown = textwrap.shorten(ast.unparse(argument), SHOWN_CHARS_MAX, placeholder=" ...")
    raise NotATest(f"it must hand over the learner's objects by their names alone, not as {shown}")
