"""What the latest release's user docs show still works, and today's API reference matches the code."""

import importlib
import importlib.util
import inspect
import json
import pkgutil
import re
from functools import cache
from typing import Any
from unittest import mock

import click
import pytest

import faultlab.sim
from autograder import cli
from autograder.nbgrader_ext import pipeline
from faultlab import widgets
from faultlab.checks import judging
from faultlab.live import Recording
from faultlab.widgets.kit.panel import Panel, clean
from tests import api_reference
from tests.compatibility.releases import HERE, REPOSITORY

SNAPSHOT = (HERE / "documented.txt").read_text("utf-8")
SECTIONS = {name: lines.splitlines() for name, lines in re.findall(r"^\[(.+)\]\n((?:.+\n)+)", SNAPSHOT, re.MULTILINE)}


def verify_name(module: str, line: str) -> None:
    path, parameters, bases = re.fullmatch(r"([\w.]+)(?:\((.*)\))?(?: < (.+))?", line).groups()
    owner_path, _, name = path.rpartition(".")
    owner = pkgutil.resolve_name(f"{module}:{owner_path}")
    if inspect.isclass(owner) and not hasattr(owner, name):
        assert parameters is None and is_set_on_instances(owner, name), "missing"
        return
    value = getattr(owner, name) if hasattr(owner, name) else importlib.import_module(f"{module}.{path}")
    if bases:
        assert set(bases.split(", ")) <= {base.__name__ for base in value.__mro__}, "lost a base class"
    if parameters is not None:
        is_method = inspect.isclass(owner) and inspect.isfunction(inspect.getattr_static(owner, name))
        verify_parameters(value, ["_"] * is_method + re.findall(r"[^, ]+", parameters))


def is_set_on_instances(cls: type, name: str) -> bool:
    ours = [base for base in cls.__mro__ if base.__module__.startswith("faultlab.")]
    functions = [value for base in ours for value in vars(base).values() if inspect.isfunction(value)]
    return any(name in inspect.get_annotations(base) for base in ours) or any(
        name in inspect.unwrap(function).__code__.co_names for function in functions
    )


def verify_parameters(function: Any, parameters: list[str]) -> None:
    """Bind the shortest and the longest call that these parameters allow."""
    signature = inspect.signature(function)
    star = next((index for index, parameter in enumerate(parameters) if parameter[0] == "*"), len(parameters))
    positional = [parameter for parameter in parameters[:star] if parameter != "/"]
    keywords = [parameter for parameter in parameters[star:] if parameter[0] != "*"]
    signature.bind(*(p for p in positional if p[-1] != "="), **{p: p for p in keywords if p[-1] != "="})
    bound = signature.bind(*positional, **{p.removesuffix("="): p for p in keywords}).arguments
    for parameter in parameters[parameters.index("/") + 1 if "/" in parameters else 0 : star]:
        assert parameter == "_" or bound.get(parameter.removesuffix("=")) == parameter, f"{parameter} has moved"
    variadic = {p.kind for p in signature.parameters.values()}
    for pattern, kind in ((r"\*\w+", inspect.Parameter.VAR_POSITIONAL), (r"\*\*\w+", inspect.Parameter.VAR_KEYWORD)):
        assert kind in variadic or not any(re.fullmatch(pattern, p) for p in parameters), f"lost its {kind.description}"


@cache
def spec_of(panel: str) -> dict[str, Any]:
    arguments = [Recording.load()] if panel == "etcd_panel" else []
    with mock.patch.object(Panel, "_view_of", return_value={}):  # The first view would run the simulation.
        return getattr(widgets, panel)(*arguments).spec


def verify_keyword(panel: str, line: str) -> None:
    key, _, values = line.partition(": ")
    spec = spec_of(panel)
    for value in json.loads(values):
        if key == "part" and spec["parts"]:
            assert value in spec["parts"], f"no part {value}"
        elif key == "preset":
            assert value in [preset["name"] for preset in spec["presets"]], f"no preset {value}"
        else:
            clean(spec, {key: value})


def verify_command(name: str, line: str) -> None:
    command = cli.main
    for word in name.split()[1:]:
        command = command.commands[word]
    if counts := re.fullmatch(r"arguments: (\d+) to (\d+)", line):
        arguments = [p for p in command.params if isinstance(p, click.Argument)]
        assert sum(p.required for p in arguments) <= int(counts[1]) and len(arguments) >= int(counts[2]), "changed"
        return
    flag, _, value = line.partition(" ")
    option = {flag: p for p in command.params for flag in p.opts + p.secondary_opts}[flag]
    assert option.is_flag == (not value) and value in ("", "VALUE", *getattr(option.type, "choices", [value])), (
        "changed"
    )


def verify(section: str, line: str) -> None:
    match section.split(" ", 1):
        case ["panel", panel]:
            verify_keyword(panel, line)
        case ["command", name]:
            verify_command(name, line)
        case ["checks"]:
            judging.find(line)
        case ["make"]:
            assert f"\n{line}:" in (REPOSITORY / "Makefile").read_text("utf-8"), "missing"
        case ["python", "-m"]:
            spec = importlib.util.find_spec(line)
            if spec.submodule_search_locations:
                assert importlib.util.find_spec(f"{line}.__main__"), "can't be run"
            else:
                assert '__name__ == "__main__"' in spec.loader.get_source(line), "can't be run"
        case ["settings"]:
            name, _, setting = line.partition(".")
            assert setting in getattr(pipeline, name).class_traits(config=True), "missing"
        case _:
            verify_name(section, line)


def problem(section: str, line: str) -> str | None:
    try:
        verify(section, line)
    except (AssertionError, AttributeError, ImportError, LookupError, TypeError, ValueError) as error:
        return f"[{section}] {line}: {error!r}"
    return None


def test_everything_that_the_release_documented_still_works():
    assert sum(map(len, SECTIONS.values())) == len(re.findall(r"^[^#[\n]", SNAPSHOT, re.MULTILINE)) > 1000
    problems = [found for section, lines in SECTIONS.items() for line in lines if (found := problem(section, line))]
    assert not problems, "\n".join(problems)


@pytest.mark.parametrize(
    ("section", "line"),
    [
        ("faultlab.simulator", "simulate"),
        ("faultlab.sim", "rewind"),
        ("faultlab.sim", "Trace.ends_s"),
        ("faultlab.sim", "Trace.at(_, _)"),
        ("faultlab.sim", "always(predicate, name)"),
        ("faultlab.sim", "always(name, predicate=)"),
        ("faultlab.sim", "always(name, predicate, *, strict=)"),
        ("faultlab.sim", "always(name, predicate, **options)"),
        ("faultlab.errors", "HTTPError < KeyError"),
        ("panel breaker_panel", 'pattern: ["even", "odd"]'),
        ("panel raft_panel", 'preset: ["figure_9"]'),
        ("command faultlab grade", "--twice"),
        ("command faultlab grade", "--again VALUE"),
        ("checks", "breaker.fuse"),
        ("python -m", "faultlab.errors"),
        ("python -m", "faultlab.sim"),
    ],
)
def test_a_line_that_the_code_does_not_satisfy_is_reported(section, line):
    assert problem(section, line)


@pytest.mark.parametrize("module", sorted({name.module for name in api_reference.documented()}))
def test_the_reference_and_all_list_the_same_names(module):
    exported = set(getattr(importlib.import_module(module), "__all__", ()))
    listed = {name.path for name in api_reference.documented() if name.module == module}
    listed = {path for path in listed if path and "." not in path}
    assert exported, f"The reference covers {module}, so give it an __all__."
    assert not exported - listed, f"Add entries for these names in {module}.__all__ to docs/reference."
    assert not listed - exported, f"The reference lists these names, so add them to {module}.__all__."


def test_every_documented_member_exists():
    members = [name for name in api_reference.documented() if "." in name.path]
    assert [str(name) for name in members if problem(*name)] == []


def test_a_name_planted_in_all_is_reported(monkeypatch):
    monkeypatch.setattr(faultlab.sim, "__all__", [*faultlab.sim.__all__, "rewind"])
    with pytest.raises(AssertionError, match=r"Add entries for these names in faultlab\.sim\.__all__"):
        test_the_reference_and_all_list_the_same_names("faultlab.sim")
