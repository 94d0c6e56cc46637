"""Carrying a learner's work into a new version of a notebook, or into its translation."""

import copy
import json
import random
from pathlib import Path

import nbformat
import pytest

from faultlab.authoring.notebooks import cell_id
from faultlab.workspace import migration, untouched

ROOT = Path(__file__).parents[3]


def text(source):
    return {"cell_type": "markdown", "metadata": {}, "source": source}


def code(source, **metadata):
    return {"cell_type": "code", "metadata": metadata, "source": source, "outputs": [], "execution_count": None}


def answer(name, source="...", kind=code):
    cell = kind(source)
    grading = {"grade_id": name, "solution": True, "grade": False}
    cell["metadata"]["nbgrader"] = grading | {"checksum": untouched.checksum(cell["cell_type"], source, grading)}
    return cell


def tested(source):
    return code(source, nbgrader={"grade_id": f"test-{len(source)}", "grade": True, "checksum": source})


tested.__test__ = False


def own(source, name="mine"):
    return code(source) | {"id": name}


def published(*cells, language="en"):
    seen = {}
    cells = [cell | {"id": cell_id("topic", nbformat.from_dict(cell), seen)} for cell in cells]
    about = {"language": language, "source": "solutions/topic.md", "edition": migration.edition(cells)}
    return {"cells": cells, "metadata": {"faultlab": about}, "nbformat": 4, "nbformat_minor": 5}


def edited(notebook, **sources):
    """A copy with new text in the cells that start with these words, or have these IDs."""
    result = copy.deepcopy(notebook)
    for key, source in sources.items():
        [cell] = [cell for cell in result["cells"] if cell["id"] == key or cell["source"].startswith(key)]
        cell["source"] = source
    return result


def sources(notebook):
    return ["".join(cell["source"]) for cell in notebook["cells"]]


def run(notebook):
    namespace = {}
    for cell in notebook["cells"]:
        if cell["cell_type"] == "code":
            exec(cell["source"], namespace)
    return namespace


OLD = published(text("## Counting\n\nCount the calls."), code("import old_name"), answer("a"), answer("b", "b = 0"))
NEW = published(text("## Counting\n\nCount all the calls."), code("import math"), answer("a"), answer("b", "b = 1"))


def test_answers_stay_and_everything_untouched_is_replaced():
    result = migration.update(edited(OLD, a="a = 1 \r\n\t"), [NEW])
    assert sources(result.notebook) == sources(edited(NEW, a="a = 1 \r\n\t"))
    assert result.describe("topic.ipynb", "work/kept/x") == (
        "Updated topic.ipynb to the current version, with your work in it. Changed: “Counting”. "
        "The previous version is in work/kept/x."
    )


def test_no_edit_makes_a_current_copy_look_outdated():
    learners = edited(NEW, a="a = 1", **{"import": "import os"})
    learners["cells"] = [own("x = 1"), *reversed(learners["cells"][1:])]
    assert migration.update(learners, [NEW]) is None


@pytest.mark.parametrize("metadata", [{}, {"faultlab": {"edition": NEW["metadata"]["faultlab"]["edition"]}}])
def test_an_old_copy_is_outdated_whatever_its_metadata_says(metadata):
    assert sources(migration.update(OLD | {"metadata": metadata}, [NEW]).notebook) == sources(NEW)


def test_a_version_that_only_adds_a_cell_is_an_update_too():
    longer = published(*NEW["cells"], text("A hint."))
    assert sources(migration.update(NEW, [longer]).notebook) == sources(longer)


def test_own_cells_stay_above_the_same_cell_with_their_outputs():
    learners = edited(OLD, a="a = 1")
    experiment = own("print(1)") | {"outputs": [{"output_type": "stream", "name": "stdout", "text": "1"}]}
    learners["cells"].insert(3, experiment)
    learners["cells"].append(text("My notes.") | {"id": "notes", "attachments": {"a.png": {"image/png": "aGk="}}})
    cells = migration.update(learners, [NEW]).notebook["cells"]
    assert (cells[3], cells[4]["id"], cells[5]) == (experiment, "b", learners["cells"][-1])


def test_a_result_stays_unless_its_section_changed():
    sections = [text("## One"), code("check(1)"), text("## Two"), code("check(2)")]
    learners = published(*sections)
    for cell in learners["cells"][1::2]:
        cell["outputs"] = ["passed"]
    cells = migration.update(learners, [published(*sections, text("A new rule."))]).notebook["cells"]
    assert (cells[1]["outputs"], cells[3]["outputs"]) == (["passed"], [])


def test_an_edit_stays_in_place_unless_the_course_changed_that_cell_too():
    old = published(code("rate = 1  # requests per second"), code("limit = 5  # calls at once"))
    new = published(code("rate = 1  # requests per second"), code("limit = 6  # calls at once"))
    learners = edited(old, rate="rate = 2", limit="limit = 9  # calls at once")
    result = migration.update(learners, [new]).notebook
    assert sources(result) == ["rate = 2", "limit = 6  # calls at once", "limit = 9  # calls at once"]
    assert result["cells"][0]["id"] == new["cells"][0]["id"], "so Revert changes still finds the course's text"


def test_an_answer_to_a_task_that_was_removed_becomes_an_ordinary_cell():
    result = migration.update(edited(OLD, b="b = 7"), [published(*NEW["cells"][:3])]).notebook
    assert (result["cells"][-1]["source"], result["cells"][-1]["metadata"]) == ("b = 7", {})


@pytest.mark.parametrize(("choices", "guess"), [(["up", "down"], 1), (["down", "up"], None)])
def test_a_prediction_stays_only_if_it_still_means_the_same(choices, guess):
    old = published(code("show(the, load, at, 1)", faultlab={"prediction": {"choices": ["up", "down"]}}))
    old["cells"][0]["metadata"]["faultlab_guess"] = 1
    new = published(code("show(the, load, at, 2)", faultlab={"prediction": {"choices": choices}}))
    assert migration.update(old, [new]).notebook["cells"][0]["metadata"].get("faultlab_guess") == guess


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("LIMIT = 3", "result = LIMIT"),
        ("BASE = 1\n@staticmethod\ndef limit(): return BASE + 2", "result = limit()"),
        ("from math import floor, pi", "result = floor(pi)"),
        ("from math import *", "result = floor(pi)"),
        ("PLAN = {}\nPLAN['é'] = 1; PLAN.update(b=2)", "result = sum(PLAN.values())"),
        ("n = 1\nn = n + 1\nn += 1", "result = n"),
    ],
)
def test_an_answer_that_now_comes_first_keeps_what_it_used(first, second):
    old, new = published(answer("a"), answer("b")), published(answer("b"), answer("a"))
    result = migration.update(edited(old, a=first, b=second), [new]).notebook
    assert run(result)["result"] == 3
    assert sources(result)[1:] == [second, first]


def test_a_test_sees_the_same_helper_although_another_answer_redefines_it():
    cells = answer("a"), tested("seen = f()"), answer("b")
    learners = edited(
        published(*cells), a="def helper(): return 1\ndef f(): return helper()", b="def helper(): return 2"
    )
    assert run(migration.update(learners, [published(cells[0], cells[2], cells[1])]).notebook)["seen"] == 1


def test_a_provided_helper_that_is_gone_is_copied_for_the_answer_that_uses_it():
    old = published(code("def double(x): return 2 * x\nimport no_such_module"), answer("a"))
    result = migration.update(edited(old, a="result = double(2)"), [published(answer("a"))])
    assert (run(result.notebook)["result"], result.copied) == (4, ["double"])


def test_a_restored_starter_does_not_override_an_answer_that_was_written_elsewhere():
    cells = text("Define f."), answer("a", "def f(): return 0"), tested("seen = f()")
    learners = published(*cells)
    learners["cells"][:2] = [own("def f(): return 1"), learners["cells"][0]]
    assert run(migration.update(learners, [published(*cells, text("New."))]).notebook)["seen"] == 1


@pytest.mark.parametrize("damage", [b"", b"[]", b"\xff", b'{"cells": [1], "metadata": {}}', b"[" * 100_000])
def test_a_damaged_file_is_not_a_notebook(damage):
    assert migration.read(damage) is None


def released(name):
    return [
        json.loads((ROOT / "exercises" / language / name / f"{name}.ipynb").read_bytes()) for language in ("en", "ru")
    ]


@pytest.mark.parametrize("name", sorted(path.name for path in ROOT.glob("exercises/en/*/")))
def test_switching_languages_carries_the_work_there_and_back(name):
    english, russian = versions = released(name)
    learners, expected = copy.deepcopy(versions)
    for notebook in (learners, expected):
        for cell in [cell for cell in notebook["cells"] if cell["metadata"].get("nbgrader", {}).get("solution")][::2]:
            cell["source"] = f"# {cell['id']}"
        for cell in notebook["cells"]:
            if "prediction" in cell["metadata"]["faultlab"]:
                cell["metadata"]["faultlab_guess"] = 1
        notebook["cells"].insert(5, own("x = 1"))
    there = migration.update(learners, versions, "ru").notebook
    assert there == expected
    assert migration.update(there, [russian, english], "en").notebook == learners
    assert migration.update(there, versions, "ru") is None


@pytest.mark.parametrize("seed", range(30))
def test_whatever_a_learner_does_their_text_survives_and_a_second_migration_changes_nothing(seed):
    rng = random.Random(seed)
    versions = released(rng.choice(["3.1-cap", "3.3-backup", "3.8-operations"]))
    learners = copy.deepcopy(rng.choice(versions))
    learners["metadata"]["faultlab"]["edition"] = "another"
    cells = learners["cells"]
    for step in range(12):
        index, action = rng.randrange(len(cells)), rng.choice(["edit", "add", "duplicate", "delete", "move", "strip"])
        if action == "edit" and not cells[index]["metadata"].get("nbgrader", {}).get("locked"):
            cells[index]["source"] = f"mine_{step} = mine_{rng.randrange(12)}"
        elif action == "add":
            cells.insert(index, own(f"mine_{step} = {step}", rng.choice(["same", f"new-{step}"])))
        elif action == "duplicate":
            cells.insert(index, copy.deepcopy(cells[index]) | {"id": f"copy-{step}"})
        elif action == "delete":
            del cells[index]
        elif action == "move":
            cells.insert(rng.randrange(len(cells)), cells.pop(index))
        elif action == "strip":
            cells[index].pop("id", None)
    before = copy.deepcopy(learners)
    result = migration.update(learners, versions, rng.choice(["en", "ru"]))
    saved = migration.read(result.saved("topic.ipynb", "work/kept/x"))
    assert learners == before
    assert {source for source in sources(learners) if source.startswith("mine_")} <= set(sources(saved))
    nbformat.validate(nbformat.from_dict(copy.deepcopy(saved)))
    assert len({cell["id"] for cell in saved["cells"]}) == len(saved["cells"])
    saved["metadata"]["faultlab"]["edition"] = "another"
    assert migration.update(saved, versions) is None


@pytest.mark.parametrize("save", [lambda text: text.replace("\n", "\r\n"), lambda text: text + "\n"])
def test_an_editors_line_breaks_are_not_edits(save):
    copy = edited(OLD, a="a = 1\na += 1")
    copy["cells"] = [cell | {"source": save(cell["source"])} for cell in copy["cells"]]
    assert sources(migration.update(copy, [NEW]).notebook) == sources(edited(NEW, a=save("a = 1\na += 1")))


def test_a_cell_needs_no_metadata():
    copy = edited(OLD, a="a = 1")
    del copy["cells"][0]["metadata"]
    result = migration.update(migration.read(json.dumps(copy).encode()), [NEW])
    assert sources(result.notebook) == sources(edited(NEW, a="a = 1"))


def test_the_notice_says_when_an_edit_was_displaced():
    for mine, is_displaced in [(OLD, False), (edited(OLD, **{"import": "import old_name, os"}), True)]:
        assert ("may need its imports" in migration.update(mine, [NEW]).describe("name", "kept")) == is_displaced
