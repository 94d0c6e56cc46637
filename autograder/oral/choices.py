"""Finds the fields, helpers, and variables that the student added to the starter code, and asks why.

The student's page has only the name. Its author knows what it's for, but anyone could explain a listing.
"""

import ast
import re
from collections.abc import Collection, Iterator, Mapping
from random import Random
from typing import NamedTuple

from autograder.oral.listings import code_lines
from autograder.oral.mutants import LINE_CHARS_MAX, Definition
from autograder.oral.sheet import Exhibit, Question
from faultlab.formatting import shorten
from faultlab.i18n import N_, _

FIELD, HELPER, VARIABLE = "field", "helper", "variable"
WEIGHTS = {FIELD: 30, HELPER: 15, VARIABLE: 1}  # What to store is usually the biggest decision.
PROMPTS = {
    FIELD: N_("You added the field {name} to {scope}. What does it hold, and where does your code use it?"),
    HELPER: N_("You added the function {name}. How does it work, and where does your code call it?"),
    VARIABLE: N_("You added the variable {name} to {scope}(). What does it hold, and how does your code use it?"),
}
USES_SHOWN_MAX = 12


class Choice(NamedTuple):
    """A name, the class or function that has it, and the lines that explain it."""

    kind: str
    name: str
    scope: str
    uses: tuple[str, ...]
    is_added: bool  # False if the starter code already has the name


def names_in(cells: Mapping[int, str], code: list[Definition], provided: Collection[str]) -> list[Choice]:
    """Return the names that `code` introduces and then uses. `provided` has the starter's lines."""
    lines = {position: code_lines(cells[position]) for position in {definition.position for definition in code}}
    uses: dict[tuple[str, str], list[str]] = {}  # by (function, name), where "" stands for every function
    introduced: dict[tuple[str, str, str], list[str]] = {}  # (kind, name, scope), with the lines of a function
    for definition in code:
        source = lines[definition.position]
        for function in _functions(definition.node):
            introduced.setdefault((HELPER, function.name, ""), source[function.lineno - 1 : function.end_lineno])
            for kind, name in _assignments(function):
                scope = function.name if kind == VARIABLE else getattr(definition.node, "name", "")
                introduced.setdefault((kind, name, scope), [])
            for number, name in _mentions(function):
                line = source[number - 1].strip()
                uses.setdefault((function.name, name), []).append(line)
                uses.setdefault(("", name), []).append(f"{line}  # {function.name}()")
    starter = "\n".join(provided)
    choices = []
    for (kind, name, scope), defining in introduced.items():
        fields = uses.get(("", f"self.{name}"), [])
        if kind == HELPER:
            calls = dict.fromkeys([*uses.get(("", name), []), *fields])
            shown = [*calls, *_unindented(defining)] if calls else []
            is_provided = f"def {name}(" in starter
        elif kind == FIELD:
            shown = list(dict.fromkeys(fields))
            is_provided = _has_name(starter, f"self.{name}")
        else:
            shown = list(dict.fromkeys(uses[scope, name]))
            is_provided = any(line in provided for line in shown)
        if len(shown) > 1:
            choices.append(Choice(kind, name, scope, tuple(shown), is_added=not is_provided))
    return choices


def _has_name(code: str, name: str) -> bool:
    return bool(re.search(rf"\b{re.escape(name)}\b", code))


def _unindented(lines: list[str]) -> list[str]:
    indent = lines[0].removesuffix(lines[0].lstrip())
    return [line.removeprefix(indent) for line in lines if line]


def _functions(node: ast.AST) -> list[ast.FunctionDef]:
    members = node.body if isinstance(node, ast.ClassDef) else [node]
    return [member for member in members if isinstance(member, ast.FunctionDef)]


def _assignments(function: ast.FunctionDef) -> Iterator[tuple[str, str]]:
    """Yield the kind and name of what a function assigns. Saving an argument isn't a choice."""
    parameters = {node.arg for node in ast.walk(function.args) if isinstance(node, ast.arg)}
    statements = [node for node in ast.walk(function) if isinstance(node, ast.Assign | ast.AnnAssign)]
    for statement in statements:
        values = statement.value.elts if isinstance(statement.value, ast.Tuple) else [statement.value]
        if all(isinstance(value, ast.Name) and value.id in parameters for value in values):
            continue
        target = statement.targets[0] if isinstance(statement, ast.Assign) else statement.target
        for node in target.elts if isinstance(target, ast.Tuple) else [target]:
            match node:
                case ast.Attribute(value=ast.Name(id="self"), attr=name):
                    yield FIELD, name
                case ast.Name(id=name) if name not in parameters and name != "_":
                    yield VARIABLE, name


def _mentions(function: ast.FunctionDef) -> list[tuple[int, str]]:
    mentions = []
    for node in ast.walk(function):
        match node:
            case ast.Attribute(value=ast.Name(id="self"), attr=name):
                mentions.append((node.lineno, f"self.{name}"))
            case ast.Name(id=name):
                mentions.append((node.lineno, name))
    return sorted(mentions)


def explained_choice(tasks: Mapping[Choice, str], others: list[Question], rng: Random) -> Question | None:
    """Ask about one of the choices in `tasks` that the sheet's `others` don't. None if there's none."""
    choices = [choice for choice in tasks if choice.is_added and _question(choice, tasks[choice]) not in others]
    # A name in the planted bug's listing could be explained by reading the page.
    printed = "\n".join(exhibit.text for question in others for exhibit in question.shown)
    choices = [choice for choice in choices if not _has_name(printed, choice.name)] or choices
    if not choices:
        return None
    # A name that's used all over is easier to remember, and there's more to say about it.
    weights = [WEIGHTS[choice.kind] * min(len(choice.uses), 5) ** 2 for choice in choices]
    (choice,) = rng.choices(choices, weights)
    return _question(choice, tasks[choice])


def _question(choice: Choice, task: str) -> Question:
    prompt = _(PROMPTS[choice.kind], name=choice.name, scope=choice.scope)
    prompt += " " + _("Why did you do it this way, and what else could have worked?")
    uses = [shorten(line, LINE_CHARS_MAX) for line in choice.uses]
    if len(uses) > USES_SHOWN_MAX:
        uses[USES_SHOWN_MAX:] = ["..."]
    key = Exhibit(_("Their explanation should match these lines:"), "\n".join(uses), is_key=True)
    return Question(_("Explain your choice"), task, [Exhibit(prompt)], [Exhibit(prompt), key])
