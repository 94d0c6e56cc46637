"""Works out what a chapter's code cells need and show, so that the site and JupyterLab can run them for the reader."""

import ast
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Literal

# Text that ends with a question, or whose last paragraph asks for a prediction.
QUESTION = re.compile(r"\?[*_)]*:?$|\b(?:[Pp]redict|[Пп]редскажите|[Сс]делайте прогноз)\b(?:(?!\n\n).)*$", re.DOTALL)
PANEL_CALL = re.compile(r"_(panel|drill)\(")
LABS_PACKAGE = "faultlab.live"
STOP_METHODS = ("stop", "shutdown")
DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)
INNER_SCOPES = (*DEFINITIONS, ast.Lambda, ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)

Shows = Literal["nothing", "panel", "figure", "listing", "result"]
# What a cell does with a real server, if anything.
LabRole = Literal["starts", "uses", "stops", None]


@dataclass(frozen=True)
class CodeCell:
    id: str
    source: str
    needs: list[str]  # the IDs of all the cells that have to run first, from the top down
    defines: list[str]
    uses: list[str]
    shows: Shows
    lab: LabRole
    is_folded: bool
    follows_question: bool


def asks_for_prediction(markdown: str) -> bool:
    return bool(QUESTION.search(markdown.rstrip()))


def is_setup(source: str) -> bool:
    """Whether a cell does nothing but import modules and set the language."""
    statements = [node for node in ast.parse(source).body if not isinstance(node, ast.Import | ast.ImportFrom)]
    return all("use_language(" in ast.unparse(node) for node in statements)


def is_figure(source: str) -> bool:
    return "from faultlab.plots import" in source


def code_cells(notebook_cells: Iterable[Mapping[str, Any]]) -> list[CodeCell]:
    """Describe the code cells of a chapter's file. Raises SyntaxError if one isn't plain Python."""
    cells: list[CodeCell] = []
    providers: dict[str, CodeCell] = {}  # the cell that last defined each name, or last used its server
    lab_functions: set[str] = set()
    follows_question = False
    for notebook_cell in notebook_cells:
        source = "".join(notebook_cell["source"])
        if notebook_cell["cell_type"] != "code":
            follows_question = asks_for_prediction(source)
            continue
        tree = ast.parse(source)
        defined, used = defined_and_used(source)
        lab_functions.update(imported_labs(tree))
        direct_needs = [providers[name] for name in used if name in providers]
        needed_ids = {cell_id for need in direct_needs for cell_id in (need.id, *need.needs)}
        cell = CodeCell(
            id=notebook_cell["id"],
            source=source,
            # A setup cell chooses the language of everything below it.
            needs=[above.id for above in cells if above.id in needed_ids or above.shows == "nothing"],
            defines=sorted(defined),
            uses=sorted(used),
            shows=shown_by(source),
            lab=lab_role(tree, lab_functions, direct_needs),
            is_folded=bool(notebook_cell["metadata"].get("jupyter", {}).get("source_hidden")),
            follows_question=follows_question,
        )
        cells.append(cell)
        # Each step of a lab changes its server, so the next step needs this one.
        servers = {name for name in used if name in providers and providers[name].lab}
        providers.update(dict.fromkeys(defined | servers, cell))
    return cells


def shown_by(source: str) -> Shows:
    if is_setup(source):
        return "nothing"
    if PANEL_CALL.search(source):
        return "panel"
    if is_figure(source):
        return "figure"
    return "listing" if "inspect.getsource(" in source else "result"


def lab_role(tree: ast.Module, lab_functions: set[str], direct_needs: list[CodeCell]) -> LabRole:
    if not lab_functions.isdisjoint(names_read(tree)):
        return "starts"
    if not any(need.lab for need in direct_needs):
        return None
    methods = [node.attr for node in ast.walk(tree) if isinstance(node, ast.Attribute)]
    return "stops" if any(method in STOP_METHODS for method in methods) else "uses"


def imported_labs(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.ImportFrom) and (node.module or "").startswith(LABS_PACKAGE):
            # A recording is only a file.
            yield from (alias.asname or alias.name for alias in node.names if alias.name != "Recording")


def defined_and_used(source: str) -> tuple[set[str], set[str]]:
    """Return the global names that a cell defines, and those that it expects to find."""
    defined: set[str] = set()
    used: set[str] = set()
    for statement in ast.parse(source).body:
        # An assignment such as `total = total + 1` reads a name before it binds it.
        bound_first = names_bound(ast.walk(statement.value if isinstance(statement, ast.Assign) else statement))
        used |= names_read(statement) - bound_first - defined
        if isinstance(statement, ast.AugAssign) and isinstance(statement.target, ast.Name):
            used |= {statement.target.id} - defined
        defined |= names_bound(global_nodes(statement))
    return defined, used


def names_read(tree: ast.AST) -> set[str]:
    return {node.id for node in ast.walk(tree) if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)}


def names_bound(nodes: Iterable[ast.AST]) -> set[str]:
    names = set()
    for node in nodes:
        if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
            names.add(node.id)
        elif isinstance(node, ast.alias):
            names.add((node.asname or node.name).partition(".")[0])
        elif isinstance(node, ast.arg):
            names.add(node.arg)
        elif isinstance(node, DEFINITIONS):
            names.add(node.name)
    return names


def global_nodes(node: ast.AST) -> Iterator[ast.AST]:
    """Walk a statement without entering functions, classes, or comprehensions."""
    yield node
    if not isinstance(node, INNER_SCOPES):
        for child in ast.iter_child_nodes(node):
            yield from global_nodes(child)
