"""A new name is private unless it's in `__all__` and in the reference. See "Public and private" in CONTRIBUTING.md."""

import importlib
import inspect
import re
import sys
from collections import defaultdict
from functools import cache
from pathlib import Path

import pytest

import faultlab.sim
from tests import api_reference
from tests.api_reference import Name
from tests.compatibility import api
from tests.compatibility.api import modules

ADVICE = (
    "These public names are new, and we'd have to support them forever. Start each name (or its module's name) with "
    "an underscore. If users need it, export it from __all__ and add an entry to docs/reference instead."
)


def names_in(entries):
    """The names in entries of `api.txt`, without their signatures."""
    found = set()
    for module, line in entries:
        if line == "import":
            found.add(Name(module))
        elif not line.startswith("__all__."):
            found.add(Name(module, re.match(r"[\w.]+", line)[0]))
    return found


@cache
def released():
    records = [api.loads(path.read_text("utf-8")) for path in Path(__file__).parent.glob("*/api.txt")]
    return names_in((entry.subject, entry.text) for record in records for entry in record if entry.kind == "module")


def value_of(name):
    """The export that a name is, or is a member of."""
    return getattr(importlib.import_module(name.module), name.path.partition(".")[0], None)


def is_private(cls):
    return modules.is_ours(cls) and "._" in f"{cls.__module__}.{cls.__name__}"


def offered(entries):
    """The public names, including the members of a class that's defined in a private module but exported."""
    names = names_in(entries)
    for name in list(names):
        value = value_of(name) if name.path and "." not in name.path else None
        if inspect.isclass(value) and is_private(value):
            for member in re.findall(r"^\w+\.(\w+)", "\n".join(modules.class_lines(value)), re.MULTILINE):
                names.add(Name(name.module, f"{name.path}.{member}"))
    return names


def is_inherited(cls, member):
    """Whether the member overrides one that a public or third-party base class already has."""
    return any(member in modules.own_members(base) for base in cls.__mro__[1:] if not is_private(base))


def is_same(name, other, documented):
    """Whether `name` is merely another way to reach `other`, which has the same last part."""
    value, other_value = value_of(name), value_of(other)
    if "." in name.path:
        if "." not in other.path:
            return False
        # A class can move, and a subclass's entry in the reference covers what it inherits.
        return value is other_value or (other in documented and issubclass(other_value, value))
    if value is not other_value:
        return False
    # Unrelated constants can be the same object, so a constant counts only if its module moved or forwards it.
    moved = importlib.import_module(other.module).__name__ == name.module
    return callable(value) or moved or "legacy" in name.module.split(".")


def undeclared(entries):
    """The public names among these entries that neither a release nor the reference accounts for."""
    documented = api_reference.documented()
    allowed = released() | documented
    by_last_part = defaultdict(list)
    for name in allowed:
        by_last_part[name.path.rpartition(".")[2]].append(name)

    def is_allowed(name):
        owner, _, last = name.path.rpartition(".")
        if last and any(is_same(name, other, documented) for other in by_last_part[last]):
            return True
        return bool(owner) and is_inherited(value_of(name), last)

    return sorted(str(name) for name in offered(entries) - allowed if not is_allowed(name))


@pytest.mark.slow
@pytest.mark.essential
def test_every_new_public_name_is_declared():
    found = undeclared(modules.entries())
    if found:
        pytest.fail("\n  ".join([ADVICE, *found]), pytrace=False)


@pytest.mark.parametrize("module", sorted({name.module for name in api_reference.documented()}))
def test_the_reference_and_all_list_the_same_names(module):
    exported = set(modules.exported_names(importlib.import_module(module)))
    listed = {name.path for name in api_reference.documented() if name.module == module}
    listed = {path for path in listed if path and "." not in path}
    assert exported, f"The reference covers {module}, so give it an __all__."
    assert not exported - listed, f"Add entries for these names in {module}.__all__ to docs/reference."
    assert not listed - exported, f"The reference lists these names, so add them to {module}.__all__."


def test_every_documented_member_exists():
    members = [name for name in api_reference.documented() if "." in name.path]
    assert [str(name) for name in members if modules.problem(*name)] == []


@pytest.fixture
def plant(tmp_path, monkeypatch):
    """Returns a function that adds modules to `faultlab.sim`, and reports the undeclared names in the public ones."""
    monkeypatch.setattr(faultlab.sim, "__path__", [*faultlab.sim.__path__, str(tmp_path)])

    def planted(**sources):
        for name, source in sources.items():
            (tmp_path / f"{name}.py").write_text(source)
        importlib.invalidate_caches()
        files = {f"faultlab.sim.{name}": tmp_path / f"{name}.py" for name in sources}
        monkeypatch.setattr(modules, "source_files", lambda: files)
        return [name.removeprefix("faultlab.sim.") for name in undeclared(modules.entries())]

    yield planted
    for path in tmp_path.glob("*.py"):
        sys.modules.pop(f"faultlab.sim.{path.stem}", None)
        vars(faultlab.sim).pop(path.stem, None)


GADGET = """
OK = "ok"
_HIDDEN = 4
def helper(): ...
class Gadget:
    def __init__(self):
        self.size = self._weight = 1
    def spin(self): ...
"""


def test_a_planted_module_is_reported_with_its_public_names(plant):
    assert plant(gadgets=GADGET) == [
        "gadgets",
        "gadgets.Gadget",
        "gadgets.Gadget.size",
        "gadgets.Gadget.spin",
        "gadgets.OK",
        "gadgets.helper",
    ]


def test_a_private_module_may_define_anything(plant):
    assert plant(_gadgets=GADGET) == []


def test_exporting_a_class_from_a_private_module_makes_its_members_public(plant):
    found = plant(_gadgets=GADGET, shop="from faultlab.sim._gadgets import Gadget\n__all__ = ['Gadget']")
    assert found == ["shop", "shop.Gadget", "shop.Gadget.size", "shop.Gadget.spin"]


def test_a_member_planted_in_a_released_class_is_reported_until_it_is_documented(monkeypatch):
    entries = [("faultlab.sim.trace", "Trace.rewind()"), ("faultlab.sim.trace", "Trace.at(at_s)")]
    assert undeclared(entries) == ["faultlab.sim.trace.Trace.rewind"]
    documented = api_reference.documented() | {Name("faultlab.sim", "Trace.rewind")}
    monkeypatch.setattr(api_reference, "documented", lambda: documented)
    assert undeclared(entries) == []


def test_a_name_planted_in_all_is_reported(monkeypatch):
    monkeypatch.setattr(faultlab.sim, "__all__", [*faultlab.sim.__all__, "rewind"])
    with pytest.raises(AssertionError, match=r"Add entries for these names in faultlab\.sim\.__all__"):
        test_the_reference_and_all_list_the_same_names("faultlab.sim")
