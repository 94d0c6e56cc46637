"""`make panel`: the panel guide's example works, and its preview reloads when a source file changes."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from faultlab.authoring.build import ROOT

FILES = {"python": "__init__.py", "js": "picture.js", "css": "style.css"}


@pytest.fixture(scope="module")
def clone(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A copy of the package with the panel guide's example added."""
    root = tmp_path_factory.mktemp("clone")
    shutil.copytree(
        ROOT / "course" / "faultlab", root / "course" / "faultlab", ignore=shutil.ignore_patterns("__pycache__")
    )
    (root / "tests").mkdir()
    for name in ("workshop.py", "workshop.html", "panels.py", "panels.js", "chromium.py"):
        shutil.copy(ROOT / "tests" / name, root / "tests")
    guide = (ROOT / "docs" / "contributing" / "panels.md").read_text("utf-8")
    text = guide.partition("## Example panel")[2].partition("\n## ")[0]
    widgets = root / "course" / "faultlab" / "widgets"
    (widgets / "copies").mkdir()
    for language, code in re.findall(r"```(\w+)\n(.*?)```", text, re.DOTALL):
        (widgets / "copies" / FILES[language]).write_text(code, "utf-8")
    exports = re.search(r'Add `(".*",)` to `_TOPICS`', text)[1]
    listed = (widgets / "__init__.py").read_text("utf-8").replace("_TOPICS = {", f"_TOPICS = {{\n    {exports}", 1)
    (widgets / "__init__.py").write_text(listed, "utf-8")
    return root


def make_panel(clone: Path, *arguments: str) -> subprocess.Popen[str]:
    """Start the script that `make panel` runs."""
    command = [sys.executable, clone / "tests" / "workshop.py", *arguments]
    return subprocess.Popen(command, cwd=clone, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


@pytest.fixture
def page(clone: Path, browser) -> Iterator[object]:
    """The preview page for the example panel."""
    workshop = make_panel(clone, "copies")
    page = browser.new_page()
    try:
        page.goto(workshop.stdout.readline().split()[0])
        yield page
    finally:
        page.close()
        workshop.terminate()
        workshop.wait()


def test_a_panel_is_made_anew_when_a_source_changes_and_a_mistake_is_told_with_its_line(clone, page):
    picture = clone / "course" / "faultlab" / "widgets" / "copies" / "picture.js"
    written = picture.read_text("utf-8")
    page.locator('[data-option="99"]').click()
    page.locator(".fl-finding", has_text="Correct. The service is available 99.0% of the time.").wait_for()
    page.get_by_role("button", name="Explore").click()
    page.locator('[data-control="copies"] input').press("ArrowRight")
    page.locator(".fl-finding", has_text="99.9%").wait_for()

    trouble = page.locator("#trouble")
    line = next(i for i, text in enumerate(written.splitlines(), 1) if "const y = " in text)
    for wrong, told in (
        (written.replace("scale(0, 100", "scales(0, 100"), f"scales is not defined (picture.js, line {line})"),
        (written.replace("cover, mark", "covers, mark"), "picture.js imports covers, which drawing.js does not export"),
    ):
        picture.write_text(wrong, "utf-8")
        trouble.filter(has_text=told).wait_for()
    picture.write_text(written.replace("fl-copies-now", "fl-copies-new"), "utf-8")
    page.locator(".fl-copies-new").wait_for(state="attached")
    picture.write_text(written, "utf-8")


def test_the_new_panel_fits_in_both_languages_and_themes(clone, tmp_path):
    told, _ = make_panel(clone, "copies", "--pictures", str(tmp_path)).communicate()
    assert sorted(told.splitlines()) == sorted(map(str, tmp_path.glob("*.png")))
    assert {path.stem[len("copies_panel-") :][:6] for path in tmp_path.glob("*.png")} == {
        "en-848",
        "ru-848",
        "ru-640",
        "ru-360",
    }


@pytest.mark.thorough
def test_the_arguments_can_name_the_steps_that_the_panel_offers(clone, tmp_path):
    arguments = ("--with", "steps=[write('A')]", "--pictures", str(tmp_path), "--language", "en", "--scenario", "none")
    told, _ = make_panel(clone, "quorum", *arguments).communicate()
    assert told.startswith("There is no scenario “none”. Known: "), told


def test_an_unknown_panel_is_one_line(clone):
    workshop = make_panel(clone, "copys")
    told, _ = workshop.communicate()
    assert told.startswith("There is no panel “copys”. NAME is one of: copies, ") and told.count("\n") == 1
    assert workshop.returncode == 2
