"""The API reference matches the code. See "Public and private" in CONTRIBUTING.md."""

import importlib

import pytest

import faultlab.sim
from tests import api_reference
from tests.compatibility.api import modules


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


def test_a_name_planted_in_all_is_reported(monkeypatch):
    monkeypatch.setattr(faultlab.sim, "__all__", [*faultlab.sim.__all__, "rewind"])
    with pytest.raises(AssertionError, match=r"Add entries for these names in faultlab\.sim\.__all__"):
        test_the_reference_and_all_list_the_same_names("faultlab.sim")
