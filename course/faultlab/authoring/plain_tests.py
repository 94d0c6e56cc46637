"""Plain nbgrader test cells: Python code with assertions, rather than a call to `check`."""

import ast
import re
from typing import NamedTuple

BEGIN_HIDDEN, END_HIDDEN = "BEGIN HIDDEN TESTS", "END HIDDEN TESTS"
ASSERTING_FUNCTION = re.compile(r"assert|^(raises|ok_|eq_)$")


class Statement(NamedTuple):
    """A top-level statement. It's hidden if any of its lines is."""

    code: str
    is_hidden: bool


def is_plain(source: str, needs_assertion: bool = True) -> bool:
    """Return whether a test cell is a plain test, or False if it's a `check` call. Raises NotATest if it's neither.

    `check` does nothing in the sandbox, so a malformed call that ran there as a plain test would always pass."""
    from faultlab.checks.judging.test_cells import NotATest, parse_test

    try:
        parse_test(source)
    except NotATest as error:
        if isinstance(error.__cause__, SyntaxError | ValueError) or _uses_check(ast.parse(source)):
            raise
    else:
        if visible(source) != source:
            raise NotATest("a check has its own hidden cases, so remove the HIDDEN TESTS lines")
        return False
    if needs_assertion and not any(map(_is_assertion, ast.walk(ast.parse(source)))):
        raise NotATest('it must be one call, check("<name>", <the learner\'s objects>), or contain an assert statement')
    return True


def visible(source: str) -> str:
    """Return a test cell as the learner gets it. Matches nbgrader's ClearHiddenTests."""
    hidden = _hidden_lines(source)
    return "\n".join(line for number, line in enumerate(source.split("\n"), start=1) if number not in hidden)


def statements(source: str) -> list[Statement]:
    hidden = _hidden_lines(source)
    result = []
    for node in ast.parse(source).body:
        first_line = min(part.lineno for part in (node, *getattr(node, "decorator_list", ())))
        lines = range(first_line, (node.end_lineno or first_line) + 1)
        result.append(Statement(ast.unparse(node), is_hidden=not hidden.isdisjoint(lines)))
    return result


def _hidden_lines(source: str) -> set[int]:
    hidden = set()
    is_inside = False
    for number, line in enumerate(source.split("\n"), start=1):
        if is_inside or BEGIN_HIDDEN in line or END_HIDDEN in line:
            hidden.add(number)
            is_inside = END_HIDDEN not in line
    return hidden


def _uses_check(tree: ast.Module) -> bool:
    """Whether the code refers to our `check`. A learner's method or a helper defined in the cell may share its name."""
    nodes = list(ast.walk(tree))
    defined = {node.name for node in nodes if isinstance(node, ast.FunctionDef)}
    names = {ast.unparse(node) for node in nodes if isinstance(node, ast.Name | ast.Attribute)}
    is_imported = any(isinstance(node, ast.ImportFrom) and node.module == "faultlab.checks" for node in nodes)
    return is_imported or bool((names - defined) & {"check", "checks.check", "faultlab.checks", "faultlab.check"})


def _is_assertion(node: ast.AST) -> bool:
    if isinstance(node, ast.Call):
        return bool(ASSERTING_FUNCTION.search(getattr(node.func, "attr", None) or getattr(node.func, "id", "")))
    return isinstance(node, ast.Assert | ast.Raise)
