"""Record `documented.txt`, the names that a release's user docs show. Run it under that release's code.

    python record_names.py FILE

The user docs are the README, the manual, the API reference, and the code in the course's notebooks.
"""

import ast
import inspect
import json
import pkgutil
import re
import sys
from collections.abc import Iterator
from itertools import groupby
from pathlib import Path
from typing import Any

import click

import faultlab
from autograder import cli
from autograder.nbgrader_ext.pipeline import JudgeExecute
from faultlab import errors, widgets
from faultlab.checks import exercises, judging
from faultlab.live import Recording
from tests import api_reference

ROOT = Path(faultlab.__file__).resolve().parents[2]
HEADER = """\
# What the user docs of the latest release show. record_names.py writes it, and test_documented_names.py reads it.
# In a signature, `=` marks an optional parameter, and `_` is an argument that the docs only pass by position.
"""
FENCED = re.compile(r"^ *```(?:python|\{code-cell\}).*\n(?::.*\n)*((?s:.*?))^ *```", re.MULTILINE)
CODE_BLOCK = re.compile(r"^( *)\.\. code-block:: python\n((?:\1 .*\n|\n)+)", re.MULTILINE)

Entry = tuple[str, str]  # a section, and a line in it


def pages() -> list[Path]:
    manual = [path for path in ROOT.glob("docs/*.md") if path.name != "architecture.md"]
    patterns = ("README*.md", "docs/reference/*.rst", "docs/reference/*.md", "docs/example/*/*")
    notebooks = [*ROOT.glob("course/src/*.md"), *ROOT.glob("solutions/*.md"), *ROOT.glob("*/en/**/*.ipynb")]
    return [*manual, *(path for pattern in patterns for path in ROOT.glob(pattern) if path.is_file()), *notebooks]


def code_in(page: Path) -> list[ast.AST]:
    text = page.read_text("utf-8")
    if page.suffix == ".ipynb":
        blocks = ["".join(cell["source"]) for cell in json.loads(text)["cells"] if cell["cell_type"] == "code"]
    elif page.suffix == ".py":
        blocks = [text]
    else:
        blocks = [*FENCED.findall(text), *(block for _indent, block in CODE_BLOCK.findall(text))]
    blocks = [re.sub(r"(?m)^[%!].*", "", inspect.cleandoc(f"\n{block}")) for block in blocks]
    return [node for block in blocks if block for node in ast.walk(ast.parse(block))]


def parameters(value: Any, is_method: bool = False) -> str:
    found = list(inspect.signature(value).parameters.values())[is_method:]
    bare = [p.replace(annotation=p.empty, default=p.empty if p.default is p.empty else ...) for p in found]
    return str(inspect.Signature(bare)).replace("=Ellipsis", "=")


def described(module: str, path: str, constructible: bool = True) -> Entry:
    """A name with its parameters, or an exception with its base classes."""
    owner, _, member = path.rpartition(".")
    holder = pkgutil.resolve_name(f"{module}:{owner}")
    value = getattr(holder, member, None)
    if inspect.isclass(value) and issubclass(value, BaseException):
        return module, f"{path} < {', '.join(base.__name__ for base in value.__mro__[1:-2])}".removesuffix(" < ")
    if (inspect.isroutine(value) and callable(value)) or (
        inspect.isclass(value) and constructible and value is not Any
    ):
        is_method = inspect.isclass(holder) and inspect.isfunction(inspect.getattr_static(holder, member))
        return module, path + parameters(value, is_method)
    return module, path


def reference() -> Iterator[Entry]:
    text = "".join(page.read_text("utf-8") for page in api_reference.SOURCES.glob("*.rst"))
    without_constructor = re.findall(r"autoclass:: (\w+)\(\)", text)
    for module, path in api_reference.documented():
        if path:
            yield described(module, path, constructible=path not in without_constructor)
    # The reference covers these exceptions as a group.
    yield from (described(errors.__name__, name) for name in vars(errors) if name.endswith("Error"))
    for name in re.findall(r"panel-controls:: (\w+)", text):
        yield from ((f"panel {name}", line) for line in keywords(name))


def keywords(name: str) -> Iterator[str]:
    """Each choice, each end of a slider, each part, and each preset that can be opened by name."""
    open_panel = getattr(widgets, name)
    spec = (open_panel(Recording.load()) if name == "etcd_panel" else open_panel()).spec
    values = {"part": spec["parts"]}
    if "preset" in inspect.signature(open_panel).parameters:
        values["preset"] = [preset["name"] for preset in spec["presets"]]
    for control in spec["controls"]:
        if control["kind"] == "slider":
            values[control["name"]] = [control["min"], control["max"]]
        elif "options" in control:
            values[control["name"]] = [option["value"] for option in control["options"]]
        else:
            values[control["name"]] = [True if control["kind"] == "toggle" else []]
    return (f"{key}: {json.dumps(list(listed))}" for key, listed in values.items() if listed)


def split(dotted: str) -> Entry:
    """The innermost module on a dotted path, and the rest of the path."""
    module, *rest = dotted.split(".")
    while len(rest) > 1 and inspect.ismodule(pkgutil.resolve_name(f"{module}.{rest[0]}")):
        module += f".{rest.pop(0)}"
    return module, ".".join(rest)


def is_unpacking(call: ast.Call) -> bool:
    return any(isinstance(argument, ast.Starred) for argument in call.args) or not all(k.arg for k in call.keywords)


def used_in(page: Path) -> Iterator[Entry]:
    """What a page's code imports, the attributes that it reads from those imports, and how it calls them."""
    nodes, imported = code_in(page), {}
    for node in nodes:
        if isinstance(node, ast.ImportFrom):
            imported |= {alias.asname or alias.name: f"{node.module}.{alias.name}" for alias in node.names}
        elif isinstance(node, ast.Import):
            imported |= {alias.asname or alias.name: alias.name for alias in node.names}
    ours = {name: path for name, path in imported.items() if re.match(r"(faultlab|autograder)\b", path)}
    yield from (split(path) for path in ours.values() if "." in path and "._" not in path)
    for node in nodes:
        target = node.func if isinstance(node, ast.Call) else node
        name, dot, attribute = ast.unparse(target).partition(".") if isinstance(target, ast.expr) else ("", "", "")
        if name not in ours or "._" in (dotted := ours[name] + dot + attribute):
            continue
        try:
            if inspect.isbuiltin(pkgutil.resolve_name(dotted)):
                continue
        except AttributeError, ValueError:  # not a plain path, or a variable that shadows the import
            continue
        module, path = split(dotted)
        if isinstance(node, ast.Call) and not is_unpacking(node):
            named = sorted(keyword.arg for keyword in node.keywords)
            path += f"({', '.join(['_'] * len(node.args) + (['*', *named] if named else []))})"
        yield module, path


def commands(name: str, command: click.Command) -> Iterator[Entry]:
    section = f"command {name}"
    arguments = [p for p in command.params if isinstance(p, click.Argument)]
    yield section, f"arguments: {sum(p.required for p in arguments)} to {len(arguments)}"
    for option in command.params:
        if isinstance(option, click.Option) and not option.hidden:
            values = [""] if option.is_flag else getattr(option.type, "choices", ["VALUE"])
            yield from (
                (section, f"{flag} {v}".strip()) for flag in option.opts + option.secondary_opts for v in values
            )
    for word, subcommand in getattr(command, "commands", {}).items():
        if not subcommand.hidden:
            yield from commands(f"{name} {word}", subcommand)


def in_sentences(text: str) -> Iterator[Entry]:
    """The names that a paragraph gives beside their module, as in "`write` from `faultlab.widgets.quorum`"."""
    for paragraph in text.split("\n\n"):
        for name in re.findall(r"`(faultlab(?:\.[a-z]\w*)+)`", paragraph):
            if inspect.ismodule(module := pkgutil.resolve_name(name)):
                yield split(name)
                words = re.findall(r"`([A-Za-z]\w*)[`(]", paragraph)
                yield from (described(name, word) for word in words if word in vars(module))


def mentioned(text: str) -> Iterator[Entry]:
    yield from (("checks", name) for topic in exercises.TOPICS for name in judging.names(topic) if name in text)
    modules = re.findall(r"""-m[ ",]+((?:faultlab|autograder)\.[\w.]*\w)""", text)
    yield from (("python -m", module) for module in modules)
    targets = re.findall(r"^([\w-]+):", (ROOT / "Makefile").read_text("utf-8"), re.MULTILINE)
    yield from (("make", target) for target in targets if re.search(rf"(?m)(^|`)make {target}\b", text))
    settings = JudgeExecute.class_own_traits(config=True)
    yield from (("settings", f"JudgeExecute.{name}") for name in settings if re.search(rf"[.`]{name}[ `]", text))


def main(target: Path) -> None:
    text = "\n\n".join(page.read_text("utf-8") for page in pages() if page.suffix != ".ipynb")
    entries = set(reference())
    covered = {module for module, _line in entries}
    entries |= {entry for entry in in_sentences(text) if entry[0] not in covered}
    listed = {(section, re.match(r"[\w.]*", line)[0]) for section, line in entries if "(" in line or "<" in line}
    used = {entry for page in pages() for entry in used_in(page) if entry[1]}
    entries |= {(module, line) for module, line in used if (module, line.partition("(")[0]) not in listed}
    entries -= {(module, line.partition("(")[0]) for module, line in entries if "(" in line}
    entries |= {*commands("faultlab", cli.main), *mentioned(text)}
    sections = groupby(sorted(entries), key=lambda entry: entry[0])
    blocks = [f"\n[{section}]\n" + "".join(f"{line}\n" for _section, line in lines) for section, lines in sections]
    target.write_text(HEADER + "".join(blocks), "utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
