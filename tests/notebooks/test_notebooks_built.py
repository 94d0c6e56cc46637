"""The committed notebooks are what the sources say, in both languages alike."""

from __future__ import annotations

import ast
import os
import re
import subprocess
import sys
from functools import cache
from itertools import pairwise
from pathlib import Path

import nbformat
import pytest

from faultlab.authoring import build, markdown, parity
from tests.sampling import sampled

SOURCES = [build.ROOT / folder for folder in (build.CHAPTERS, markdown.ASSIGNMENTS)]
PATHS = [path for folder in SOURCES for path in sorted(folder.glob("*.md"))]
ASSIGNMENTS = sorted((build.ROOT / markdown.ASSIGNMENTS).glob("*.md"))
read_source = cache(build.read_source)


@cache
def cells_of(path: Path, language: str) -> list[nbformat.NotebookNode]:
    return build.in_language(read_source(path), language).cells


def test_the_built_notebooks_are_fresh() -> None:
    report = build.build_all(check=True)
    assert report.fresh, f"run `make build`; out of date: {report.written}, without source: {report.stale}"


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_both_languages_say_the_same_in_the_same_order(path: Path) -> None:
    found = parity.differences(read_source(path))
    assert not found, "\n" + "\n".join(found)


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_no_cell_prints_english_words_of_its_own(path: Path) -> None:
    """Code is written once for both languages. What it says comes from the package, which knows the reader's."""
    source = read_source(path)
    printed = [
        part.value
        for cell in source.notebook.cells
        if cell.cell_type == "code" and "print(" in cell.source and "en" not in cell.metadata.get("tags", ())
        for call in ast.walk(ast.parse(cell.source))
        if isinstance(call, ast.Call) and getattr(call.func, "id", "") == "print"
        for part in ast.walk(call)
        if isinstance(part, ast.Constant) and isinstance(part.value, str)
    ]
    assert [text for text in printed if re.search("[A-Za-z]{2,} +[A-Za-z]{2,}", text)] == []


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_a_notebook_has_one_title_and_no_level_is_skipped(path: Path) -> None:
    for language in build.LANGUAGES:
        cells = cells_of(path, language)
        prose = (cell.source for cell in cells if cell.cell_type == "markdown")
        levels = [len(marks) for text in prose for marks in parity.headings(text, language)]
        assert levels[:1] == [1] and levels.count(1) == 1, f"{language}: one title, and it comes first: {levels}"
        assert all(after <= before + 1 for before, after in pairwise(levels)), levels


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_a_paragraph_has_one_price_at_most_as_jupyterlab_takes_two_for_a_formula(path: Path) -> None:
    cells = (cell for language in build.LANGUAGES for cell in cells_of(path, language))
    prose = (cell.source for cell in cells if cell.cell_type == "markdown")
    paragraphs = (part for text in prose for part in re.sub("`[^`]*`", "", text).split("\n\n"))
    assert [part for part in paragraphs if len(re.findall(r"(?<!\\)\$", part)) > 1] == []


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_every_relative_link_and_figure_leads_to_a_file(path: Path) -> None:
    source = read_source(path)
    folders = {language: f"course/{language}" for language in build.LANGUAGES}
    if path in ASSIGNMENTS:  # a learner reads the copy that nbgrader fetched
        folders = dict.fromkeys(build.LANGUAGES, f"work/{source.name}")
    for language, folder in folders.items():
        for cell in cells_of(path, language):
            if cell.cell_type != "markdown":
                continue
            for target in _targets(cell.source):
                if "://" in target or target.startswith(("#", "mailto:", "attachment:")):
                    continue
                lies = Path(os.path.normpath(build.ROOT / folder / target.partition("#")[0]))
                if lies.is_relative_to(build.ROOT / "work"):  # fetched by the learner, released from exercises/
                    lies = build.ROOT / "exercises" / language / lies.relative_to(build.ROOT / "work")
                assert lies.exists(), f"{language}: {target} leads nowhere"


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_a_learner_never_reads_about_nbgrader(path: Path) -> None:
    assert not [
        cell.source for cell in read_source(path).notebook.cells if re.search("(?i)(nb|form)grader", cell.source)
    ]


def _targets(text: str) -> list[str]:
    prose = parity.without_code(text)
    return ["".join(found) for pattern in (parity.LINK, parity.FIGURE) for found in pattern.findall(prose)]


@pytest.mark.slow
@pytest.mark.parametrize("path", sampled(zip(ASSIGNMENTS), ASSIGNMENTS[:1].__contains__, lambda path: path.stem))
def test_nbgraders_own_command_releases_the_committed_notebooks(path: Path, tmp_path: Path) -> None:
    """The build calls nbgrader's preprocessors itself, for speed; its command must come to the same bytes."""
    source, language = read_source(path), "ru"
    instructor = build.with_summary(source, language)
    lies = tmp_path / "source" / source.name / f"{source.name}.ipynb"
    lies.parent.mkdir(parents=True)
    lies.write_text(build.as_text(instructor), encoding="utf-8")
    folders = {"root": tmp_path, "source_directory": "source", "release_directory": "released"}
    command = [sys.executable, "-m", "nbgrader", "generate_assignment", source.name]
    command += [f"--CourseDirectory.{name}={folder}" for name, folder in folders.items()]
    command += [f"--CourseDirectory.db_url=sqlite:///{tmp_path}/gradebook.db"]
    path_of_programs = os.pathsep.join((str(Path(sys.executable).parent), os.environ["PATH"]))
    environment = {**os.environ, "FAULTLAB_LANGUAGE": language, "PATH": path_of_programs}
    # `no-stub` and the Russian placeholders apply only inside a course folder.
    environment["FAULTLAB_ROOT"] = str(tmp_path)
    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, done.stderr[-2000:]
    released = tmp_path / "released" / source.name / f"{source.name}.ipynb"
    committed = build.ROOT / "exercises" / language / source.name / released.name
    assert released.read_text(encoding="utf-8") == committed.read_text(encoding="utf-8")


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_a_built_notebook_is_valid_and_has_no_outputs(path: Path) -> None:
    folder = "exercises/{}/{}" if path in ASSIGNMENTS else "course/{}"
    for language in build.LANGUAGES:
        built = build.ROOT / folder.format(language, path.stem) / f"{path.stem}.ipynb"
        notebook = nbformat.read(built, as_version=4)
        nbformat.validate(notebook)
        code = [cell for cell in notebook.cells if cell.cell_type == "code"]
        assert all(cell.outputs == [] and cell.execution_count is None for cell in code)
