"""What notebooks, exercises, README and CONTRIBUTING of an earlier release import, call and type still works."""

import importlib
import inspect
import re
import shlex
import subprocess
from itertools import chain

import click
import pytest
from nbclient import NotebookClient
from nbformat.v4 import new_code_cell, new_notebook

from autograder.cli import main
from faultlab import lab
from tests.compatibility.releases import RELEASES, REPOSITORY, read_json, saved
from tests.sampling import sampled

USE = re.compile(r"(?P<module>[\w.]+):(?P<name>[\w.]+?)(?:\((?P<arguments>.*)\))?")


def wrong_with(use: str) -> str | None:
    """Why a line of used.txt does not hold any more, None if it does."""
    module, name, arguments = USE.fullmatch(use).groups()
    try:
        owner, thing = None, importlib.import_module(module)
        for part in name.split("."):
            owner, thing = thing, member(thing, part)
        if arguments is not None:
            given = [a for a in arguments.split(", ") if a]
            by_position = int(given.pop(0)) if given and given[0].isdigit() else 0
            # A method is found in its class: its object is one more argument.
            by_position += inspect.isclass(owner) and inspect.isfunction(inspect.getattr_static(owner, part))
            inspect.signature(thing).bind(*[None] * by_position, **dict.fromkeys(given))
    except (ImportError, AttributeError, TypeError) as error:
        return f"{use}: {error}"
    return None


def member(thing: object, name: str) -> object:
    """An attribute; of a class also one that only its objects have, which is then None."""
    if inspect.isclass(thing) and not hasattr(thing, name):
        functions = [f for c in thing.__mro__ for f in vars(c).values() if inspect.isfunction(f)]
        declared = chain.from_iterable(getattr(c, "__annotations__", ()) for c in thing.__mro__)
        if name in declared or any(name in f.__code__.co_names for f in functions):
            return None
    elif inspect.ismodule(thing) and not hasattr(thing, name):
        return importlib.import_module(f"{thing.__name__}.{name}")
    return getattr(thing, name)


def test_every_import_and_every_call_still_fits():
    uses = sorted({line for path in saved("used.txt") for line in path.read_text("utf-8").splitlines()})
    assert len(uses) > 100
    assert [problem for use in uses if (problem := wrong_with(use))] == []


@pytest.mark.parametrize(
    ("use", "says"),
    [
        ("faultlab.simulator:simulate", "No module named"),
        ("faultlab.sim:simulated", "has no attribute 'simulated'|No module named"),
        ("faultlab.sim:simulate(1, until)", "unexpected keyword argument 'until'"),
        ("faultlab.sim.trace:Trace.at(3)", "too many positional arguments"),
        ("faultlab.sim.trace:Trace.ends_s", "has no attribute 'ends_s'"),
    ],
)
def test_a_name_that_is_gone_or_an_argument_that_was_renamed_is_noticed(use, says):
    assert re.search(says, wrong_with(use))


def typed(program: str) -> list[list[str]]:
    lines = {line for path in saved("commands.txt") for line in path.read_text("utf-8").splitlines()}
    return [shlex.split(line)[1:] for line in sorted(lines) if line.startswith(f"{program} ")]


def test_every_target_of_make_and_its_variables_are_there():
    rules = (REPOSITORY / "Makefile").read_text("utf-8")
    for arguments in typed("make"):
        # -n prints what would be done.
        done = subprocess.run(["make", "-n", *arguments], cwd=REPOSITORY, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
        for variable in (a.partition("=")[0] for a in arguments if "=" in a):
            assert re.search(rf"\$\({variable}\)|,{variable}\)", rules), f"make {variable}= means nothing"


def test_every_command_of_faultlab_takes_what_it_took():
    for arguments in typed("faultlab"):
        try:
            with main.make_context("faultlab", arguments[:]) as group:
                name, command, rest = main.resolve_command(group, [*group._protected_args, *group.args])
                command.make_context(name, rest, parent=group).close()
        except (click.exceptions.Exit, click.MissingParameter):  # --help, and `faultlab grade --seeds 100-119`
            continue


def test_lab_opens_without_the_command_too(capsys):
    for _m, module, *arguments in typed("python"):
        assert module == "faultlab.lab"
        with pytest.raises(SystemExit, match="0"):
            lab.main([*arguments, "--help"])
        assert arguments[0] in capsys.readouterr().out


# The first release's chapters differ the most from today's, and they're the ones that use retired code.
CHAPTERS = sampled(
    [(path, name) for path in saved("chapters.json") for name in read_json(path)],
    keep=lambda path, _name: path.parent == RELEASES[0],
    ids=lambda path, name: f"{path.parent.name}-{name}",
)


@pytest.mark.slow
@pytest.mark.parametrize(("path", "name"), CHAPTERS)
def test_a_chapter_of_that_time_runs(path, name, tmp_path):
    cells = [new_code_cell(cell) for cell in read_json(path)[name]]
    NotebookClient(new_notebook(cells=cells), timeout=120, resources={"metadata": {"path": tmp_path}}).execute()
