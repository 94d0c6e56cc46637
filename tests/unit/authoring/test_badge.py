"""The repository's address stands in one place, and the badges follow it."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

import pytest

from faultlab.authoring.badge import (
    BLOCK,
    INDEX,
    READMES,
    ROOT,
    launch_url,
    repository,
    set_repository,
    site_url,
    with_links,
)

FILES = ("pyproject.toml", *READMES, INDEX, "docs/installation.md", "docs/installation.ru.md")


@pytest.fixture
def copy(tmp_path: Path) -> Path:
    for name in FILES:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text((ROOT / name).read_text(encoding="utf-8"), encoding="utf-8")
    return tmp_path


@pytest.mark.parametrize(
    ("address", "place"),
    [
        ("https://github.com/a/b", "gh/a/b"),
        ("https://gitlab.com/a/b/c", "gl/a%2Fb%2Fc"),
        ("https://git.example.org/a/b", "git/https%3A%2F%2Fgit.example.org%2Fa%2Fb"),
    ],
)
def test_mybinder_spells_each_host_in_its_own_way(address: str, place: str) -> None:
    assert launch_url(address, "ru") == f"https://mybinder.org/v2/{place}/HEAD?urlpath=lab/tree/course/ru/index.ipynb"


@pytest.mark.parametrize(
    ("address", "site"),
    [
        ("https://github.com/a/b", "https://a.github.io/b/"),
        ("https://github.com/Ann/ann.github.io.git", "https://Ann.github.io/"),
        ("https://github.com/a/b.github.io", "https://a.github.io/b.github.io/"),
        ("https://gitlab.com/a/a.gitlab.io", "https://a.gitlab.io/"),
        ("https://gitlab.com/a/b/c", "https://a.gitlab.io/b/c/"),
        ("https://git.example.org/a/b", "https://git.example.org/a/b/"),
    ],
)
def test_the_site_is_where_the_host_publishes_it(address: str, site: str) -> None:
    assert site_url(address) == site


@pytest.mark.parametrize("name", FILES[1:])
def test_the_committed_links_match_the_configured_address(name):
    text = (ROOT / name).read_text(encoding="utf-8")
    assert BLOCK.search(text) and with_links(text, repository()) == text


@pytest.mark.parametrize("name", FILES[1:])
def test_an_unpublished_copy_links_to_no_site_or_repository(name):
    text = with_links((ROOT / name).read_text(encoding="utf-8"), "")
    assert not re.search(r"OWNER|github\.io|mybinder\.org/v2|git clone(?! <repository URL>)|git\+https", text)


@pytest.mark.parametrize("new", ["https://gitlab.com/some/where", "https://git.example.org:8443/some/where"])
def test_a_new_address_replaces_the_old_one_everywhere(copy, new):
    set_repository("https://github.com/first/place", copy)
    assert set_repository(f"{new}.git", copy) == list(FILES)
    texts = {name: (copy / name).read_text(encoding="utf-8") for name in FILES}
    assert repository(copy) == new
    assert tomllib.loads(texts["pyproject.toml"])["project"]["urls"] == {"Repository": new}
    assert all(new in text and "first/place" not in text for text in texts.values())
    for name, language in READMES.items():
        assert re.findall(r"https://mybinder\.org/v2/[^)]+", texts[name]) == [launch_url(new, language)]
        assert f"({site_url(new)})" in texts[name] and f"git clone {new}" in texts[name]
        assert launch_url(new, language) in texts[INDEX]
    assert "Открыть курс в браузере" in texts["README.ru.md"]
    assert set_repository(new, copy) == []


def test_the_clone_commands_get_the_address(copy):
    page = copy / "CONTRIBUTING.md"
    page.write_text("git clone <repository URL> faultlab\n", encoding="utf-8")
    set_repository("https://github.com/a/b", copy)
    assert page.read_text(encoding="utf-8") == "git clone https://github.com/a/b faultlab\n"


@pytest.mark.parametrize(
    "address", ["", "github.com/a/b", "git@github.com:a/b", "https://github.com/", 'https://a.org/b"c']
)
def test_what_is_no_address_is_refused_and_changes_nothing(copy: Path, address: str) -> None:
    with pytest.raises(ValueError, match="not the https address"):
        set_repository(address, copy)
    assert repository(copy) == repository()
