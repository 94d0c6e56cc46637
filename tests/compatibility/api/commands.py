"""Command lines, in sections such as `[command faultlab grade]` and `[command python -m faultlab.build]`.

requires 1 --into       the number of required arguments, and any required options
argument 1              a positional argument; `...` after it means that it takes many values
--again                 a flag
--student VALUE         an option; `...` after it means that it takes many values
--for=moodle            one choice of an option or argument
"""

from __future__ import annotations

import argparse
import importlib
import importlib.util
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple
from unittest import mock

import click

from autograder import cli

from .make import MAKEFILE
from .modules import is_public_module, source_files

ROOT = MAKEFILE.parent
PYTHON = "python -m "


class Parameter(NamedTuple):
    """A click or argparse parameter. A positional argument has no flags."""

    flags: Sequence[str]
    takes_value: bool
    many: bool
    required: bool
    choices: Sequence[Any]


class ParserBuilt(Exception):
    """Stops a `main` function when it starts to parse, before it does any work."""


def entries() -> Iterator[tuple[str, str]]:
    names = [name for script, command in scripts().items() for name in command_names(script, command)]
    files = source_files()
    if (ROOT / "web").is_dir():
        files["web"] = ROOT / "web" / "__main__.py"
    for name, path in files.items():
        module = name.removesuffix(".__main__")
        if is_public_module(module) and '\nif __name__ == "__main__":' in path.read_text("utf-8"):
            names.append(PYTHON + module)
    for name in names:
        yield from ((name, line) for line in lines(parameters(name)))


def problem(command: str, line: str) -> str | None:
    try:
        requires, *offers = lines(parameters(command))
    except (ImportError, LookupError):
        return "the command is missing"
    if not line.startswith("requires "):
        return None if line in offers or f"{line}..." in offers else "missing"
    (_, old_count, *old_flags), (_, count, *flags) = line.split(), requires.split()
    return None if int(count) <= int(old_count) and set(flags) <= set(old_flags) else f"now {requires}"


def scripts() -> dict[str, click.Command]:
    return {"faultlab": cli.main}


def command_names(name: str, command: click.Command) -> Iterator[str]:
    yield name
    for word, subcommand in sorted(getattr(command, "commands", {}).items()):
        yield from command_names(f"{name} {word}", subcommand)


def parameters(name: str) -> list[Parameter]:
    if name.startswith(PYTHON):
        return module_parameters(name.removeprefix(PYTHON))
    script, *words = name.split()
    command = scripts()[script]
    for word in words:
        command = command.commands[word]
    return click_parameters(command)


def click_parameters(command: click.Command) -> list[Parameter]:
    return [
        Parameter(
            flags=[*p.opts, *p.secondary_opts] if isinstance(p, click.Option) else [],
            takes_value=not getattr(p, "is_flag", False),
            many=p.multiple or p.nargs != 1,
            required=p.required,
            choices=getattr(p.type, "choices", ()),
        )
        for p in command.params
    ]


def module_parameters(name: str) -> list[Parameter]:
    """What `python -m name` takes. Empty for a module that has no argument parser."""
    spec = importlib.util.find_spec(name)
    if spec and spec.submodule_search_locations is not None:
        spec = importlib.util.find_spec(f"{name}.__main__")
    if spec is None or "__main__" not in spec.loader.get_code(spec.name).co_consts:
        raise LookupError(name)
    module = importlib.import_module(spec.name)
    if isinstance(getattr(module, "main", None), click.Command):
        return click_parameters(module.main)
    if not hasattr(module, "argparse"):
        return []

    def stop(parser: argparse.ArgumentParser, *_args: Any) -> None:
        raise ParserBuilt(parser)

    try:
        with mock.patch.object(argparse.ArgumentParser, "parse_known_args", stop):
            module.main([])
    except ParserBuilt as built:
        return [
            Parameter(a.option_strings, a.nargs != 0, a.nargs in ("*", "+"), a.required, a.choices or ())
            for a in built.args[0]._actions
            if a.dest != "help"
        ]
    raise LookupError(name)


def lines(found: Sequence[Parameter]) -> Iterator[str]:
    arguments = [p for p in found if not p.flags]
    required = [p.flags[0] for p in found if p.flags and p.required]
    yield " ".join(["requires", str(sum(p.required for p in arguments)), *required])
    named = [(f"argument {position}", p) for position, p in enumerate(arguments, 1)]
    named += [(flag, p) for p in found for flag in p.flags]
    for name, p in named:
        yield name + (" VALUE" if p.flags and p.takes_value else "") + ("..." if p.many else "")
        yield from (f"{name}={choice}" for choice in p.choices)
