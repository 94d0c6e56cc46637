"""A release warns about a model answer that continues in the next cell, wrong points, and files with answers."""

import gzip
import io
import random
import tarfile
import zipfile

import nbformat
import pytest

from faultlab.authoring import answer_files, build, source_warnings
from faultlab.authoring.markdown import language_of

ANSWER = '+++ {"nbgrader": {"grade_id": "%s", "grade": true, "solution": true, "points": %s}}\n\nBecause.\n\n'
SOURCE = "# Quiz\n\n## Task 1 (4 points)\n\nWhy?\n\n" + ANSWER % ("why", 4)
NEXT = ANSWER % ("how", 0)
SOLVED = b"x = 1\n" * 50 + b"### BEGIN SOLUTION\n"


def warnings(root, text):
    (root / "solutions").mkdir(exist_ok=True)
    (root / "solutions/quiz.md").write_text(text, encoding="utf-8")
    return source_warnings.in_source(root, "quiz")


@pytest.mark.parametrize(
    ("rest", "line"),
    [
        ("+++\n\nAlso this.\n", 13),
        ("```{code-cell} ipython3\n# Like so\nprint(1)\n```\n", 12),
        ("+++\n\nAlso this.\n\n## Task 2\n\nHow?\n\n" + NEXT, 13),
        ("+++\n\nAlso this.\n\n+++\n\nHow?\n\n" + NEXT, 13),
        ("+++\n\n## Summary\n", None),
        ("+++\n\nHow?\n\n" + NEXT, None),
        ("+++\n\nHow?\n\n```{code-cell} ipython3\nshow()\n```\n\n" + NEXT, None),
        ("```python\n# Like so (3 points)\n```\n", None),
    ],
)
def test_a_cell_that_may_continue_a_model_answer_is_reported_at_its_line(tmp_path, rest, line):
    found = [warning.partition(" Students will see")[0] for warning in warnings(tmp_path, SOURCE + rest)]
    assert found == ([f"solutions/quiz.md:{line}:"] if line else [])


def test_an_edited_notebook_is_checked_too(tmp_path):
    warnings(tmp_path, SOURCE)
    build.build_all(tmp_path)
    path = tmp_path / "build/source/en/quiz/quiz.ipynb"
    notebook = nbformat.read(path, 4)
    notebook.cells.append(nbformat.v4.new_markdown_cell("Also this."))
    nbformat.write(notebook, path)
    (found,) = source_warnings.in_source(tmp_path, "quiz")
    assert found.startswith("build/source/en/quiz/quiz.ipynb: cell 3, line 1: Students will see")


def test_a_heading_is_reported_exactly_when_its_points_are_wrong(tmp_path):
    rng = random.Random(52)
    forms = ["({} points)", "[{} pts]", "— {} балла", "(10 min, {} marks)", "({} Points, 5 min)"]
    for _case in range(40):
        stated, first, second = rng.choice([2, 2.5, 12]), rng.choice([1, 1.5, 11]), 1
        heading = rng.choice(forms).format(str(stated).replace(".", rng.choice(".,")))
        text = f"# Quiz\n\n## Task 1 {heading}\n\n{ANSWER % ('a', first)}+++\n\n### Fit 3 points\n\n"
        found = warnings(tmp_path, text + ANSWER % ("b", second))
        expected = f"solutions/quiz.md:3: This heading's points ({stated}) don't match the cells below it"
        assert found == ([] if stated == first + second else [f"{expected} ({first + second})."])


def test_the_example_and_the_built_in_headings_have_no_warnings():
    assert source_warnings.in_source(build.ROOT / "docs/example", "rate-limiter") == []
    for source in build.sources(build.ROOT, "solutions"):
        for language in build.LANGUAGES:
            cells = [cell for cell in source.notebook.cells if language_of(cell) in (None, language)]
            assert list(source_warnings._wrong_points(dict(enumerate(cells)))) == [], source.name


def zipped(name, data):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr(name, data)
    return buffer.getvalue()


def tarred(name, data):
    with tarfile.open(fileobj=(buffer := io.BytesIO()), mode="w:gz") as archive:
        member = tarfile.TarInfo(name)
        member.size = len(data)
        archive.addfile(member, io.BytesIO(data))
    return buffer.getvalue()


def test_files_that_look_like_answers_are_recognized_by_name():
    suspects = ["solution.py", "hw1_answers.csv", "QuizSolved.pdf", "Ответы.txt", "quiz.md~", "a.bak", "sol/a.py"]
    ordinary = ["resolution.csv", "unsolved.txt", "backup.sql", "solar.csv", "соответствие.csv", "keys.json"]
    assert [name for name in suspects + ordinary if answer_files.is_suspect(name, io.BytesIO(b"1"))] == suspects


def test_archives_are_searched_and_a_damaged_one_is_ignored():
    notebook = b'{"nbgrader": {"solution": true}}'
    suspects = [zipped("q.ipynb", notebook), zipped("answers.csv", b""), tarred("q.md", SOLVED), gzip.compress(SOLVED)]
    suspects.append(zipped("inner.tgz", tarred("q.md", SOLVED)))
    ordinary = [zipped("a.csv", b"1"), tarred("a.csv", b"1"), zipped("q.md", SOLVED)[:-30], b""]
    assert [data for data in suspects + ordinary if answer_files.is_suspect("data", io.BytesIO(data))] == suspects
