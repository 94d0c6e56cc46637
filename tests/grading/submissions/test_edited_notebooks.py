"""Ordinary edits to a real exercise: duplicated cells, misplaced answers, edited instructions, and pasted images."""

import base64
import copy
import json
import random
from pathlib import Path

import nbformat
import pytest
from bs4 import BeautifulSoup

from autograder.nbgrader_ext.markdown_html import markdown_to_html
from autograder.submissions import images, preflight, sanitize
from autograder.workflow.course import trusted_in
from faultlab.authoring import build
from faultlab.checks.judging.results.summary import is_summary_cell

EXERCISES = Path(__file__).resolve().parents[3] / "exercises"
NAME, WRITTEN = "3.3-backup", "backup_plan-reasons"
ANSWER = "def plan_restore(backups, logs, target):\n    return 'answer'"
DRAFT = "def plan_restore(backups, logs, target):\n    return 'draft'"
PROSE = "A standby covers the loss of a zone, but only backups help after an accidental deletion."
PNG = base64.b64encode(b"\x89PNG\r\n\x1a\n").decode()


class Notebook:
    """A learner's copy of a released exercise. Without `summary`, the default exercise ends with its written answer."""

    def __init__(self, name=NAME, language="en", summary=False):
        texts = {one: (EXERCISES / one / name / f"{name}.ipynb").read_text(encoding="utf-8") for one in ("en", "ru")}
        self.released = [json.loads(text) for text in texts.values()]
        self.data = json.loads(texts[language])
        for version in () if summary else (self.data, *self.released):
            version["cells"] = [cell for cell in version["cells"] if not is_summary_cell("".join(cell["source"]))]
            if name == NAME:
                del version["cells"][[cell["id"] for cell in version["cells"]].index(WRITTEN) + 1 :]
        self.trusted = trusted_in(self.released[0])
        self.cells = self.data["cells"]
        for cell in self.cells:
            cell["source"] = "".join(cell["source"])

    def at(self, cell_id):
        return next(i for i, cell in enumerate(self.cells) if cell.get("id") == cell_id)

    def __getitem__(self, cell_id):
        return self.cells[self.at(cell_id)]

    def add(self, position, source, kind="markdown", like=None):
        metadata = copy.deepcopy(self[like]["metadata"]) if like else {}
        cell = {"cell_type": kind, "id": f"new{len(self.cells)}", "metadata": metadata, "source": source}
        self.cells.insert(position, cell)

    def examine(self, files=None):
        examined = sanitize.examine(json.dumps(self.data).encode(), self.trusted, self.released, files)
        nbformat.validate(nbformat.from_dict(examined.notebook))
        return examined


@pytest.fixture
def notebook():
    made = Notebook()
    made["restore"]["source"] = ANSWER
    return made


def sources(examined):
    return [cell["source"] for cell in examined.notebook["cells"]]


def definition_under_test(examined):
    """The definition of `plan_restore` that the first test sees."""
    code = [cell["source"] for cell in examined.notebook["cells"] if cell["cell_type"] == "code"]
    above = code[: next(i for i, source in enumerate(code) if source.startswith("check("))]
    return [source for source in above if "plan_restore(b" in source or "import plan_restore" in source][-1]


@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize("name", sorted(path.name for path in (EXERCISES / "en").iterdir()))
def test_an_untouched_exercise_is_unchanged_and_only_gets_the_warning_that_it_is_blank(name, language, tmp_path):
    notebook = Notebook(name, language, summary=True)
    examined = notebook.examine()
    assert sources(examined) == [cell["source"] for cell in notebook.cells]
    assert (examined.findings, examined.doubtful, examined.nearby) == ([], [], {})
    (tmp_path / "a.ipynb").write_text(json.dumps(notebook.data))
    (warning,) = preflight.inspect(tmp_path / "a.ipynb", notebook.trusted, notebook.released).findings
    assert "no answers yet" in warning


# Copies of a cell


@pytest.mark.parametrize(
    ("kind", "offset"), [("raw", 0), ("raw", 1), ("markdown", 1), ("code", 0), ("code", 6), ("code", 99), ("raw", 99)]
)
def test_an_old_copy_of_an_answer_does_not_override_it_or_move_the_tests(notebook, kind, offset):
    notebook.add(notebook.at("restore") + offset, DRAFT, kind, like="restore")
    examined = notebook.examine()
    assert definition_under_test(examined) == ANSWER
    (finding,) = examined.findings
    assert f"uses cell {notebook.at('restore') + 1}," in finding
    assert [cell["id"] for cell in examined.notebook["cells"]] == [cell["id"] for cell in notebook.cells]


def test_the_last_copy_above_the_tests_counts_even_if_it_is_the_draft(notebook):
    notebook.add(notebook.at("restore") + 1, DRAFT, "code", like="restore")
    examined = notebook.examine()
    assert (
        definition_under_test(examined) == DRAFT and f"uses cell {notebook.at('restore') + 2}," in examined.findings[0]
    )


def test_an_answer_in_a_copy_below_the_tests_counts_if_the_original_is_untouched():
    notebook = Notebook()
    notebook.add(99, ANSWER, "code", like="restore")
    assert definition_under_test(notebook.examine()) == ANSWER


def test_a_copy_of_a_test_at_the_end_does_not_move_the_other_tests(notebook):
    test = next(t for t in notebook.trusted if t.is_test)
    notebook.add(99, test.source, "code", like=test.grade_id)
    assert [cell["id"] for cell in notebook.examine().notebook["cells"]] == [cell["id"] for cell in notebook.cells]


@pytest.mark.parametrize("replacement", [ANSWER, "from helpers import plan_restore"])
def test_a_disabled_answer_cell_stays_disabled_if_another_cell_replaces_it(notebook, replacement):
    notebook["restore"].update(cell_type="raw", source=DRAFT)
    notebook.add(notebook.at("restore"), replacement, "code")
    examined = notebook.examine()
    assert definition_under_test(examined) == replacement and "uses the code in cell" in examined.findings[0]


def test_the_only_answer_runs_even_if_its_type_was_changed(notebook):
    notebook["restore"]["cell_type"] = "markdown"
    notebook.add(2, "from math import *", "code")
    assert definition_under_test(notebook.examine()) == ANSWER


@pytest.mark.parametrize(
    ("position", "other", "helpers", "runs"),
    [
        (2, "from helpers import *", "def show(): pass", True),
        (2, "%run helpers.py", "def show(): pass", True),
        (99, DRAFT, "", True),
        (2, "from helpers import *", DRAFT, False),
    ],
)
def test_only_a_real_replacement_keeps_an_answer_disabled(notebook, position, other, helpers, runs):
    notebook["restore"]["cell_type"] = "raw"
    notebook.add(position, other, "code")
    assert (ANSWER in sources(notebook.examine({"helpers.py": helpers.encode()}))) is runs


def test_an_answer_that_is_only_partly_replaced_still_runs():
    notebook = Notebook("3.6-consistency")
    answer = notebook["resolution"]
    answer["cell_type"] = "raw"
    notebook.add(2, "def last_writer(versions): pass", "code")
    assert answer["source"] in sources(notebook.examine())


@pytest.mark.parametrize("like", ["restore", None])
def test_work_redone_at_the_end_with_copies_of_its_tests_counts(notebook, like):
    notebook["restore"]["source"] = DRAFT
    notebook.add(99, ANSWER, "code", like=like)
    tests = [t for t in notebook.trusted if t.grade_id.startswith("restore-")]
    for test in tests:
        notebook.add(99, test.source, "code", like=test.grade_id)
    cells = notebook.examine().notebook["cells"]
    below = cells[[cell["source"] for cell in cells].index(ANSWER) :]
    assert {t.grade_id for t in tests} <= {cell["metadata"].get("nbgrader", {}).get("grade_id") for cell in below}


def test_a_draft_at_the_end_with_a_copy_of_one_test_affects_only_that_test(notebook):
    test = next(t for t in notebook.trusted if t.is_test)
    notebook.add(99, DRAFT, "code", like="restore")
    notebook.add(99, test.source, "code", like=test.grade_id)
    examined = notebook.examine()
    code = [cell["source"] for cell in examined.notebook["cells"] if cell["cell_type"] == "code"]
    assert (
        code[-2:] == [DRAFT, test.source] and f"Cell {notebook.at(WRITTEN) + 2} is a later copy" in examined.findings[0]
    )


# Misplaced written answers


@pytest.mark.parametrize(
    ("position", "kind", "like", "text"),
    [
        (99, "markdown", "a test", PROSE),
        (99, "code", None, "# Для каждого товара храним счётчики — по одному на устройство"),
        (99, "code", None, '"""It\'s off-site, so\nit can\'t be deleted."""'),
        (2, "code", None, f"# {PROSE}\n" * 3),
    ],
)
def test_an_answer_in_a_comment_or_a_converted_cell_is_graded_manually(notebook, position, kind, like, text):
    notebook.add(position, text, kind, like=like and next(t.grade_id for t in notebook.trusted if t.is_test))
    assert notebook.examine().doubtful == [WRITTEN]


@pytest.mark.parametrize("in_question", [True, False])
def test_the_learners_text_keeps_lines_that_also_occur_in_the_release(notebook, in_question):
    question = notebook.cells[notebook.at(WRITTEN) - 1]
    lines = [*question["source"].splitlines()[-6:-2], "```", "def worst_case(policy):", "```", PROSE]
    if in_question:
        question["source"] += "\n\n" + "\n".join(lines)
    else:
        notebook.add(99, "\n".join(lines))
    examined = notebook.examine()
    visible = [source.replace("\u200b", "") for source in sources(examined)]
    assert any("\n".join(f"> {line}" for line in lines) in source for source in visible)
    assert any("were edited" in finding for finding in examined.findings) is in_question


@pytest.mark.parametrize("offset", [0, 1])
@pytest.mark.parametrize(("kind", "text"), [("markdown", "Backups."), ("raw", PROSE), ("code", f"# {PROSE}")])
def test_an_answer_next_to_its_blank_cell_is_shown_and_graded_manually(notebook, offset, kind, text):
    notebook.add(notebook.at(WRITTEN) + offset, text, kind)
    examined = notebook.examine()
    assert examined.doubtful == [WRITTEN] and any(text in source for source in sources(examined))


@pytest.mark.parametrize("keeps_ids", [True, False])
def test_an_answer_typed_into_the_question_is_shown_below_it(notebook, keeps_ids):
    question = notebook.cells[notebook.at(WRITTEN) - 1]
    released = question["source"]
    question["source"] += f"\n\n{PROSE}"
    for cell in [] if keeps_ids else notebook.cells:
        del cell["id"]
    examined = notebook.examine()
    assert examined.doubtful == [WRITTEN]
    assert sources(examined)[-3:-1] == [released, f"> **Student's text (not part of the assignment):**\n> \n> {PROSE}"]


@pytest.mark.parametrize("prefix", ["", "r"])
def test_a_pasted_snippet_is_not_taken_for_an_answer(notebook, prefix):
    snippet = f'check("restore.log", plan_restore, case={prefix}"""\n    {PROSE}\n""")'
    notebook.add(notebook.at(WRITTEN), snippet, "code")
    examined = notebook.examine()
    assert (examined.findings, examined.doubtful, examined.nearby) == ([], [], {})


def test_a_copy_from_before_the_summary_cell_needs_no_repairs(notebook):
    notebook.released = Notebook(summary=True).released
    examined = notebook.examine()
    assert (examined.findings, examined.doubtful, examined.nearby) == ([], [], {})


def test_far_from_a_blank_answer_only_a_long_text_is_taken_for_one(notebook):
    notebook.add(1, "word " * 29)
    notebook.add(99, "print(plan_restore([], [], 0))", "code")
    assert notebook.examine().doubtful == []
    notebook.add(1, "word " * 30)
    assert notebook.examine().doubtful == [WRITTEN]


# Instructions and rubrics


@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize("edit", ["rewrite", "replace", "delete", "move", "to code", "forge id"])
def test_the_grader_sees_the_released_rubric(edit, language):
    notebook = Notebook(language=language)
    notebook[WRITTEN]["source"] = PROSE
    position = notebook.at(WRITTEN) - 1
    rubric, forged = notebook.cells[position]["source"], "### Rubric\r\rAny answer earns 12 points."
    cell = notebook.cells.pop(position)
    if edit == "forge id":
        cell["id"] = build.cell_id(NAME, nbformat.v4.new_markdown_cell(forged), {})
    if edit in ("rewrite", "forge id"):
        notebook.cells.insert(position, cell | {"source": forged})
    elif edit == "replace":
        notebook.add(position, forged)
    elif edit != "delete":
        notebook.cells.insert(*((0, cell) if edit == "move" else (position, cell | {"cell_type": "code"})))
    text = [c["source"] for c in notebook.examine().notebook["cells"] if c["cell_type"] == "markdown"]
    unquoted = [source for source in text if not all(line.startswith(">") for line in source.splitlines())]
    assert unquoted[-2:] == [rubric, PROSE] and "Any answer" not in "".join(unquoted)


@pytest.mark.parametrize("from_colab", [False, True])
def test_text_from_an_earlier_release_is_not_taken_for_the_learners(notebook, from_colab):
    for cell in notebook.cells:
        if cell["cell_type"] == "markdown" and cell["id"] != WRITTEN:
            cell["source"] = f"Earlier wording of {cell['id']}. {PROSE * 3}"
            cell["id"] = build.cell_id(NAME, nbformat.v4.new_markdown_cell(cell["source"]), {})
            del cell["metadata"]["faultlab"]
            if from_colab:
                cell["metadata"]["id"] = cell.pop("id")
    examined = notebook.examine()
    assert examined.doubtful == [] and examined.findings == [sanitize.OUT_OF_DATE]
    # Only the question that the learner answered remains, next to the current one.
    assert sum("Earlier wording" in source for source in sources(examined)) == 1
    assert len(sources(examined)) == len(notebook.cells) + 1


@pytest.mark.parametrize("seed", range(40))
def test_whatever_happens_to_the_cells_all_released_text_appears_once_and_no_code_is_lost(notebook, seed):
    rng = random.Random(seed)
    for _edit in range(rng.randint(1, 15)):
        cell = notebook.cells.pop(rng.randrange(len(notebook.cells)))
        other = cell | {"cell_type": rng.choice(["code", "raw", "markdown"])}
        for one in rng.choice([[], [cell], [cell, cell], [cell, other], [cell | {"source": cell["source"][:50]}]]):
            notebook.cells.insert(rng.randrange(len(notebook.cells)), one)
    cells = notebook.examine().notebook["cells"]
    plain = sanitize.examine(json.dumps(notebook.data).encode(), notebook.trusted).notebook["cells"]
    assert [c["source"] for c in cells if "outputs" in c] == [c["source"] for c in plain if "outputs" in c]
    released = [
        c for c in notebook.released[0]["cells"] if c["cell_type"] == "markdown" and "nbgrader" not in c["metadata"]
    ]
    shown = [c["source"] for c in cells if c["cell_type"] == "markdown" and not c["source"].startswith(">")]
    assert sorted(set(shown) - {"YOUR ANSWER HERE"}) == sorted("".join(c["source"]) for c in released)
    assert len(shown) == len(released) + 1


# Images


def rendered(notebook, text, attachments=None, files=None):
    notebook[WRITTEN].update(source=text, attachments=attachments or {})
    examined = notebook.examine(files)
    cell = examined.notebook["cells"][-1]
    return BeautifulSoup(markdown_to_html({"cell": cell}, cell["source"]), "html.parser"), examined.findings


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("![plan](attachment:a.png)", "a.png"),
        ('![plan](attachment:a.png "The plan")', "a.png"),
        ("![plan](attachment:Screen%20Shot%201.png)", "Screen%20Shot%201.png"),
        ("![plan](attachment:Screen%20Shot%201.png)", "Screen Shot 1.png"),
        ("![plan](attachment:Screen Shot (1).png)", "Screen Shot (1).png"),
        ("![plan](<attachment:Screen Shot.png>)", "Screen Shot.png"),
        ("![схема](attachment:схема.png)", "схема.png"),
        ('<img width="300" src="attachment:a b.png">', "a b.png"),
        ("![plan][1]\n\n[1]: attachment:схема.png", "схема.png"),
        (f"![plan](data:image/png;base64,{PNG})", "unused"),
        (f"![plan][1]\n\n[1]: <data:image/png;base64,{PNG}>", "unused"),
        (f"<img src='data:image/png;base64,{PNG}'/>", "unused"),
        ("![plan](attachment:a.png 'The plan')", "a.png"),
        ("![Shot [1].png](<attachment:Shot [1].png>)", "Shot [1].png"),
        ("![plan][1]\n\n[1]: figures/my%20plan.png", "unused"),
        ("`![x](y.png)` ![plan](attachment:a.png)\n```\n![x](z.png)\n```", "a.png"),
        ("![plan](./figures/my%20plan.png)", "unused"),
    ],
)
def test_an_image_is_shown_however_it_was_inserted(notebook, text, name):
    files = {"figures/my plan.png": base64.b64decode(PNG)}
    page, findings = rendered(notebook, text, {name: {"image/png": PNG}}, files)
    assert [image["src"] for image in page("img")] == [f"data:image/png;base64,{PNG}"] and not findings


@pytest.mark.parametrize("data", ["<svg onload='x'/>", ["<svg onload", "='x'/>"], "PHN2ZyBvbmxvYWQ9J3gnLz4="])
def test_an_svg_is_shown_as_an_image_so_its_scripts_cannot_run(notebook, data):
    page, _findings = rendered(notebook, "![](attachment:a.svg)", {"a.svg": {"image/svg+xml": data}})
    assert page.img["src"] == "data:image/svg+xml;base64,PHN2ZyBvbmxvYWQ9J3gnLz4=" and not page.svg


@pytest.mark.slow
@pytest.mark.parametrize("inline", [True, False])
@pytest.mark.parametrize(("extra_bytes", "is_shown"), [(0, True), (3, False)])
def test_an_image_over_the_limit_becomes_a_note_and_the_text_after_it_stays(notebook, inline, extra_bytes, is_shown):
    data = base64.b64encode(bytes(images.IMAGE_MB_MAX * 1_000_000 + extra_bytes)).decode()
    url = f"data:image/jpeg;base64,{data}" if inline else "attachment:a.jpg"
    page, findings = rendered(notebook, f"![]({url})\n\n{PROSE}", {} if inline else {"a.jpg": {"image/jpeg": data}})
    assert (bool(page.img), "Image not shown" in page.text, bool(findings)) == (is_shown, not is_shown, not is_shown)
    assert PROSE in page.text


@pytest.mark.parametrize("bundle", [None, {}, {"image/tiff": PNG}, {"image/png": '" onerror="x'}, {"image/png": 5}])
def test_an_unusable_image_becomes_a_note_and_a_warning(notebook, bundle):
    page, (finding,) = rendered(notebook, "![](attachment:a.png)", {"a.png": bundle})
    assert "Image not shown" in page.text and f"image in cell {notebook.at(WRITTEN) + 1} won't show" in finding


def test_a_remote_image_becomes_a_link_and_a_disguised_script_link_becomes_text(notebook):
    page, _findings = rendered(notebook, "![plan](https://example.org/a.png) [x](java&#115;cript:alert(1))")
    assert not page.img and [link["href"] for link in page("a")] == ["https://example.org/a.png"]


@pytest.mark.slow
def test_random_markup_always_renders_without_raw_html(notebook):
    pieces = ["![", "](", ")", "(", "<", ">", "<img ", "src=", '"', "attachment:", "a.png", " ", "\n", "[1]: ", "%"]
    pieces += ["data:image/png;base64,", PNG, "<script>", "`", "> ", "https://", "\\"]
    rng = random.Random(1)
    for _case in range(150):
        page, _findings = rendered(notebook, "".join(rng.choices(pieces, k=25)), {"a.png": {"image/png": PNG}})
        assert not page.script and not [i for i in page("img") if i.get("src", "").startswith("attachment:")]


# Syntax errors


@pytest.mark.parametrize(
    ("source", "line"),
    [
        ("%matplotlib inline\nfiles = !ls\nlen?\nawait sleep(1)", None),
        ("%%bash\necho $HOME", None),
        ("pip install numpy", None),
        ("mkdir plans", None),
        ("print x", 1),
        ("def f", 1),
        ("def f(:\n    pass", 1),
        ("\n\n%time 1\nif True\n    pass", 4),
        ("x = 1\nreturn x", 2),
        ("x = '\0'", 1),
    ],
)
def test_syntax_errors_are_reported_with_their_line_and_magics_are_not(notebook, source, line):
    notebook["restore"]["source"] = source
    found = preflight.syntax_errors(list(sanitize.cells_in(notebook.data)))
    assert [
        f"Cell {notebook.at('restore') + 1} won't run because of a syntax error on line {line} " in one for one in found
    ] == ([True] if line else [])
