"""The API reference builds, explains every parameter, and has examples that print what it says they print."""

import os
import re
import shutil
import subprocess
import sys
import textwrap

import pytest
from bs4 import BeautifulSoup

from autograder import cli
from tests import api_reference
from web import __main__ as site
from web import lite, reference
from web.tools import SiteError

RST_BLOCK = re.compile(r"^\.\. code-block:: (python|text)\n(?:   :class: output\n)?\n((?:(?:   .*)?\n)+)", re.MULTILINE)
MARKDOWN_BLOCK = re.compile(r"^```(python|text)\n(.*?)^```", re.DOTALL | re.MULTILINE)
# The guide has a test of its own, because its examples run under pytest.
PAGES = [
    *sorted(api_reference.SOURCES.glob("*.rst")),
    *(api_reference.SOURCES / name for name in ("index.md", "outbox.md")),
]
# These must give each parameter its own description, rather than mention it in passing.
ENTRY_POINTS = [
    "faultlab.sim.simulate",
    "faultlab.sim.explore",
    "faultlab.sim.Bounds",
    "faultlab.sim.Client",
    "faultlab.sim.Network",
    "faultlab.sim.random_faults",
    "faultlab.sim.history.Operation",
    "faultlab.sim.history.linearizable",
    "faultlab.live.NodeCluster",
    "faultlab.widgets.trace_panel",
    "faultlab.checks.judging.operation",
    "faultlab.checks.judging.register",
]
# The pages explain these once for all entries.
EVERYWHERE = {"ctx", "params"}


def blocks(page, language):
    pattern = MARKDOWN_BLOCK if page.suffix == ".md" else RST_BLOCK
    found = pattern.findall(page.read_text("utf-8"))
    return [textwrap.dedent(text).strip("\n") for kind, text in found if kind == language]


@pytest.fixture(scope="module")
def pages(tmp_path_factory):
    folder = api_reference.built(tmp_path_factory)
    return {page.stem: BeautifulSoup(page.read_text("utf-8"), "html.parser") for page in folder.glob("*.html")}


@pytest.fixture(scope="module")
def entries(pages):
    """Each entry's signature, by its full name."""
    return {signature["id"]: signature for page in pages.values() for signature in page.select("dt.sig.py[id]")}


def parameters(signature):
    names = (parameter.select_one(".n") for parameter in signature.select(".sig-param"))
    return {name.text for name in names if name}


def own(signature, selector):
    """The text of the matching elements in an entry's description, without its members' descriptions."""
    body = signature.find_next_sibling("dd")
    return {found.text for found in body.select(selector) if found.find_parent("dl", class_="py") is signature.parent}


def described(signature):
    return own(signature, ".field-list p > strong:first-child")


def borrowed(signature, entries):
    """The parameters of the entry that this one "takes the same arguments as". That entry has to explain them."""
    for link in signature.find_next_sibling("dd").select("a.reference"):
        is_own = link.find_parent("dl", class_="py") is signature.parent
        if is_own and re.search(r"[Tt]akes\s+the\s+same\s+arguments\s+as\s+$", str(link.previous_sibling)):
            return parameters(entries[link["href"].partition("#")[2]])
    return set()


@pytest.mark.slow
def test_the_built_pages_have_the_entries_that_the_sources_declare(entries):
    assert set(entries) == {str(name) for name in api_reference.documented() if name.path}


@pytest.mark.slow
def test_every_entry_has_a_description(entries):
    assert [name for name, signature in entries.items() if not signature.find_next_sibling("dd").text.strip()] == []


@pytest.mark.slow
def test_every_parameter_is_explained(entries):
    problems = []
    for name, signature in entries.items():
        explained = described(signature)
        if name not in ENTRY_POINTS:
            explained |= own(signature, "code") | borrowed(signature, entries) | EVERYWHERE
        problems += [f"{name}: explain `{one}`" for one in sorted(parameters(signature) - explained)]
        problems += [
            f"{name}: `{one}` isn't a parameter" for one in sorted(described(signature) - parameters(signature))
        ]
    assert not problems, "Update docs/reference:\n" + "\n".join(problems)
    assert all(parameters(entries[name]) for name in ENTRY_POINTS)


@pytest.mark.slow
def test_every_command_is_listed_with_its_options_and_examples(pages):
    for name, command in cli.main.commands.items():
        section = pages["commands"].find(id=f"faultlab-{name}").text
        flags = [flag for option in command.params if not getattr(option, "hidden", True) for flag in option.opts]
        assert [text for text in (*flags, "Examples") if text not in section] == [], name


@pytest.mark.slow
def test_a_panel_lists_its_controls(entries):
    assert "rate=1.0: Call rate (0.5 to 4 /s)" in entries["faultlab.widgets.breaker_panel"].parent.text


@pytest.mark.slow
@pytest.mark.parametrize("page", [page for page in PAGES if blocks(page, "python")], ids=lambda page: page.name)
def test_the_examples_on_a_page_print_what_it_shows(page, tmp_path):
    script = tmp_path / "example.py"
    script.write_text("\n\n".join(blocks(page, "python")), encoding="utf-8")
    environment = os.environ | {"FAULTLAB_LANGUAGE": "en", "PYTHONIOENCODING": "utf-8"}
    done = subprocess.run(
        [sys.executable, script], cwd=tmp_path, env=environment, capture_output=True, encoding="utf-8"
    )
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.split() == "\n".join(blocks(page, "text")).split()


@pytest.mark.slow
def test_a_broken_cross_reference_fails_the_build(tmp_path, monkeypatch):
    sources = tmp_path / "sources"
    sources.mkdir()
    for name in ("conf.py", "extension.py"):
        (sources / name).write_bytes((api_reference.SOURCES / name).read_bytes())
    (sources / "index.rst").write_text("Title\n=====\n\nSee :func:`faultlab.sim.explode`.\n")
    # JupyterLab saves a copy of each page that it opens.
    shutil.copytree(sources, sources / ".ipynb_checkpoints")
    monkeypatch.setattr(reference, "SOURCES", sources)
    monkeypatch.setattr(reference, "GUIDES", ())
    with pytest.raises(SiteError, match=r"docs/reference/index.rst:4: .* not found: faultlab.sim.explode") as error:
        reference.build(tmp_path / "html")
    assert ".ipynb_checkpoints" not in str(error.value)
    assert not (tmp_path / "html").exists()


@pytest.mark.parametrize(
    ("options", "is_built"), [([], True), (["--only", "index"], False), (["--only", "index", "--reference"], True)]
)
def test_a_partial_site_has_the_reference_only_on_request(options, is_built, tmp_path, monkeypatch):
    targets = []
    monkeypatch.setattr(site.pages, "write", lambda wanted, target: None)
    monkeypatch.setattr(site.search, "build", lambda target: None)
    monkeypatch.setattr(reference, "build", targets.append)
    assert site.main(["--pages", "--into", str(tmp_path), *options]) == 0
    assert targets == ([tmp_path / "reference"] if is_built else [])


def test_links_lead_to_the_reference_or_else_to_the_repository():
    page = api_reference.SOURCES.parent / "real-cluster.md"
    assert (
        "[options of `serve`](https://example.org/me/lab/blob/HEAD/docs/commands.md#serve-file)"
        in reference.with_site_links(page, "https://example.org/me/lab")
    )
    assert "options of `serve` (`docs/commands.md` in the repository)" in reference.with_site_links(page, "")
    assert "[Nodes](nodes.rst)" in reference.with_site_links(api_reference.SOURCES / "index.md", "")


@pytest.mark.parametrize(
    ("path", "address"),
    [
        ("reference/guide.md", "guide.html"),
        ("reference/panels.rst#faultlab.widgets.failover_panel", "panels.html#faultlab.widgets.failover_panel"),
        ("real-cluster.ru.md", "real-cluster.html"),
    ],
)
def test_on_the_site_a_chapter_links_to_the_reference_instead_of_the_docs(path, address):
    link = f"[Tool](../../docs/{path})"
    assert f'href="../reference/{address}"' in site.pages.render_markdown(link)
    notebook = {"cells": [{"cell_type": "markdown", "id": "a", "metadata": {}, "source": link}]}
    assert lite.adapt_chapter(notebook, "index", "en")["cells"][0]["source"] == f"[Tool](../reference/{address})"


def test_a_chapter_cannot_link_to_a_page_that_the_site_lacks():
    with pytest.raises(SiteError, match=r"docs/grading\.md"):
        reference.with_reference_links("[Grading](../../docs/grading.md)")


def test_the_install_instructions_link_to_the_repository_once_it_is_published():
    page, address = api_reference.SOURCES / "guide.md", "https://example.org/me/lab"
    assert f"a clone of [its repository]({address})." in reference.with_site_links(page, address)
    assert "a clone of its repository." in reference.with_site_links(page, "")


def test_a_link_to_a_missing_file_is_an_error_unless_it_is_code(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("`handlers[0](ctx)`\n\n```python\nhandlers[1](ctx)\n```\n")
    assert reference.with_site_links(page, "") == page.read_text()
    page.write_text("[Gone](gone.md)")
    with pytest.raises(SiteError, match=r"page\.md links to gone\.md"):
        reference.with_site_links(page, "")
