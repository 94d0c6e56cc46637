"""Which folders and libraries each part of the project may import."""

from __future__ import annotations

import ast
import re
import sys
import tomllib
from collections.abc import Iterator
from functools import cache
from importlib.metadata import packages_distributions, requires
from pathlib import Path

import networkx
import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from faultlab.authoring.build import ROOT
from faultlab.checks import judging
from faultlab.checks.exercises import TOPICS

PACKAGE = ROOT / "course" / "faultlab"
STANDARD = set(sys.stdlib_module_names)
IN_SANDBOX = {"faultlab.errors", "faultlab.sim", "faultlab.checks.runtime"}
RUNTIME = sorted(PACKAGE.glob("checks/runtime/*.py"))
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]


@cache
def tree(path: Path) -> ast.AST:
    return ast.parse(path.read_text(encoding="utf-8"))


def imports(path: Path, lazy: bool = True, types: bool = False) -> Iterator[str]:
    """The modules that a file imports, dotted; without `lazy`, only those it imports when it is imported itself; with
    `types`, those too that it needs for annotations only."""
    nodes: list[ast.AST] = [tree(path)]
    while nodes:
        node = nodes.pop()
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef) and not lazy:
            continue
        if isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING" and not types:
            continue
        if isinstance(node, ast.Import):
            yield from (name.name for name in node.names)
        elif isinstance(node, ast.ImportFrom):
            assert not node.level, f"{path}: imports are written in full"
            # `from faultlab import sim` imports a module, `from faultlab.sim import Loop` a name in one.
            yield from (f"{node.module}.{name.name}" for name in node.names)
        # Most nodes are inside expressions, which can't contain an import.
        nodes.extend(child for child in ast.iter_child_nodes(node) if not isinstance(child, ast.expr))


def modules() -> dict[str, Path]:
    """The package's and the grader's own modules, without the implementations that the checks are held to."""
    return {
        ".".join((place.name, *path.relative_to(place).with_suffix("").parts)): path
        for place in (PACKAGE, ROOT / "autograder")
        for path in sorted(place.rglob("*.py"))
        if not path.is_relative_to(ROOT / "autograder" / "calibration" / "answers")
    }


def breaches(files: Iterator[Path] | list[Path], allowed: set[str], lazy: bool = True) -> list[str]:
    """Imports outside the standard library and `allowed` (module prefixes)."""
    return [
        f"{path.relative_to(ROOT)} imports {module}"
        for path in files
        for module in imports(path, lazy)
        if module.partition(".")[0] not in STANDARD
        and not any(module == prefix or module.startswith(f"{prefix}.") for prefix in allowed)
    ]


@pytest.mark.parametrize(
    ("folder", "allowed"),
    [
        ("errors.py", set()),
        ("widgets/workbench/view.py", set()),
        ("sim", {"networkx", "faultlab.sim"}),
        ("models", {"networkx", "faultlab.sim", "faultlab.errors", "faultlab.models"}),
        *((f"checks/runtime/{path.name}", IN_SANDBOX) for path in RUNTIME if path.stem != "sql_client"),
        ("checks/runtime/sql_client.py", {"psycopg"}),
    ],
)
def test_the_core_runs_wherever_python_runs(folder: str, allowed: set[str]) -> None:
    where = PACKAGE / folder
    assert not breaches(sorted(where.rglob("*.py")) if where.is_dir() else [where], allowed)


# From the top down. A folder may import only from the layers below it, never from a neighbor in its own layer.
LAYERS = [
    ["autograder.nbgrader_config", "faultlab.settings"],
    ["autograder.cli", "autograder.lab"],
    ["autograder.hub", "autograder.manual_grading", "autograder.oral", "autograder.stress"],
    ["autograder.batch", "autograder.lms"],
    ["autograder.reports"],
    ["autograder.workflow"],
    ["autograder.nbgrader_ext", "autograder.calibration"],
    ["autograder.grades", "autograder.judge"],
    ["autograder.submissions", "autograder.sandbox"],
    ["autograder.context", "autograder.decoding", "autograder.errors", "autograder.logs"],
    ["faultlab.live.client_review"],
    ["faultlab.authoring", "faultlab.backups"],
    [f"faultlab.checks.{path.stem}" for path in PACKAGE.glob("checks/[a-z]*.py") if path.stem != "designs"],
    ["faultlab.checks.designs", "faultlab.checks.replay"],
    [f"faultlab.checks.exercises.{path.parent.name}" for path in PACKAGE.glob("checks/exercises/*/__init__.py")],
    ["faultlab.checks.judging", "faultlab.plots", "faultlab.workspace"],
    ["faultlab.widgets"],
    ["faultlab.live", "faultlab.quantities", "faultlab.advice"],
    ["faultlab.models", "faultlab.checks.runtime", "faultlab.wording", "faultlab.formatting", "faultlab.locks"],
    ["faultlab.sim", "faultlab.errors", "faultlab.i18n", "faultlab.atomic", "faultlab.console", "faultlab.markup"],
    ["faultlab.html_tags"],
]
DEPTH = {folder: depth for depth, layer in enumerate(LAYERS) for folder in layer}


def folder_of(module):
    return max((folder for folder in DEPTH if f"{module}.".startswith(f"{folder}.")), key=len, default=None)


def test_imports_between_folders_point_down() -> None:
    unlisted = [name for name in modules() if not folder_of(name) and not name.endswith(".__init__")]
    assert not unlisted, "add these to LAYERS"
    upward = {
        (source, target): f"{name} imports {module}"
        for name, path in modules().items()
        for module in imports(path, types=True)
        if (source := folder_of(name)) and (target := folder_of(module))
        if source != target and DEPTH[target] <= DEPTH[source]
    }
    assert not list(upward.values())


@pytest.mark.slow
def test_checks_need_no_pictures_until_one_is_shown() -> None:
    found = [
        f"{path.relative_to(ROOT)} imports {module}"
        for path in sorted((PACKAGE / "checks").rglob("*.py"))
        for module in imports(path, lazy=False)
        if module.startswith(("faultlab.widgets", "matplotlib", "ipywidgets", "anywidget"))
        if not module.startswith("faultlab.widgets.workbench.view")
    ]
    assert not found


def test_every_task_is_listed_as_a_topic_and_has_checks() -> None:
    prefix = "faultlab.checks.exercises."
    tasks = {name.removeprefix(prefix) for name in modules() if name.startswith(prefix) and name.endswith(".checks")}
    assert tasks and tasks <= set(TOPICS.values())
    assert not [topic for topic in TOPICS if not judging.names(topic)]


def test_no_modules_import_each_other_not_even_for_their_types() -> None:
    files = {name: path for name, path in modules().items() if path.name != "__init__.py"}
    graph = networkx.DiGraph()
    for name, path in files.items():
        for module in imports(path, types=True):
            graph.add_edges_from((name, used) for used in (module, module.rpartition(".")[0]) if used in files)
    assert ("faultlab.sim.explore", "faultlab.sim.audit") in graph.edges
    assert not list(networkx.simple_cycles(graph))


def test_every_import_is_declared_or_comes_with_what_is_declared() -> None:
    """A package that a dependency happens to pull in further down may be gone with its next version."""
    declared = {canonicalize_name(Requirement(line).name) for line in PROJECT["dependencies"]}
    lab = {canonicalize_name(Requirement(line).name) for line in PROJECT["optional-dependencies"]["lab"]}
    theirs = {
        canonicalize_name(Requirement(line).name)
        for name in declared | lab
        for line in requires(name) or ()
        if "extra ==" not in line
    }
    modules = {
        module
        for module, names in packages_distributions().items()
        if {canonicalize_name(name) for name in names} & (declared | lab | theirs)
    }
    files = [path for folder in (PACKAGE, ROOT / "autograder") for path in sorted(folder.rglob("*.py"))]
    allowed = modules | {"faultlab", "faultlab_launcher", "autograder"}
    hub = [path for path in files if path.is_relative_to(ROOT / "autograder" / "hub")]
    assert not breaches([path for path in files if path not in hub], allowed)
    # JupyterHub is declared in the `hub` extra, which only a class server installs.
    assert not breaches(hub, allowed | {"jupyterhub", "systemdspawner"})


def test_no_module_has_a_leading_underscore() -> None:
    # The manual tells instructors to run this one by name.
    named = [name for name in modules() if re.search(r"\._[a-z]", name)]
    assert named == ["autograder.calibration._soak"]
