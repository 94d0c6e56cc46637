"""The version has one source, and each recorded release has a number."""

import importlib.metadata
import tomllib

import pytest
from packaging.version import Version

import faultlab
from tests.compatibility.releases import HERE, REPOSITORY, VERSIONS

VERSION = tomllib.loads((REPOSITORY / "pyproject.toml").read_text("utf-8"))["project"]["version"]


def test_the_package_and_its_metadata_have_the_version_in_pyproject():
    assert faultlab.__version__ == importlib.metadata.version("faultlab") == VERSION


def test_a_copy_that_is_not_installed_has_no_version(monkeypatch):
    def not_installed(name):
        raise importlib.metadata.PackageNotFoundError(name)

    monkeypatch.setattr(importlib.metadata, "version", not_installed)
    with pytest.raises(AttributeError, match="isn't installed"):
        faultlab.__version__  # noqa: B018


def test_the_docs_list_every_recorded_release():
    """The other tests find the records through that list."""
    assert set(VERSIONS) == {path.parent.name for path in HERE.glob("*/solved.json")}


def test_each_version_is_higher_than_the_one_before():
    versions = [*map(Version, VERSIONS.values()), Version(VERSION)]
    assert versions == sorted(set(versions))
