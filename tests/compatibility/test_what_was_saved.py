"""Gradebook, submissions, verdicts, traces and scenarios of an earlier release open as they are."""

import json
import os
import re
import shutil

import pytest

from autograder.lms.records import Records
from autograder.workflow import grading_state
from autograder.workflow.course import Course
from faultlab import widgets
from faultlab.sim.history import linearizable
from faultlab.sim.scenario import Scenario
from faultlab.sim.trace import Trace
from faultlab.sim.world import World
from faultlab.workspace.copies import Copies
from tests.compatibility.courses import faultlab, restore_databases, rows_of
from tests.compatibility.record import EDITED, UNTOUCHED, Keeper, numbers_shown
from tests.compatibility.releases import each_saved, read_json

# Traces and scenarios


@each_saved("traces.json")
def test_a_trace_is_read_whole_and_plays(saved):
    for name, data in read_json(saved).items():
        trace = Trace.from_json(data)
        again = trace.to_json()
        assert {key: again[key] for key in data} == data, name
        assert trace.state(len(trace) - 1)["A"]["kept"] == int(data["changes"][max(data["changes"], key=int)]["kept"])
        assert "error" not in widgets.trace_panel(trace).view


@each_saved("traces.json")
def test_a_trace_tells_what_was_found_in_it(saved):
    found = Trace.from_json(read_json(saved)["counterexample"])
    assert found.violated == ["one copy"]
    assert linearizable(found.history()).status == "violated"


@each_saved("traces.json")
def test_a_scenario_and_its_seed_give_the_run_that_they_gave(saved):
    trace = Trace.from_json(read_json(saved)["run"])
    scenario = Scenario.from_json(trace.scenario)
    assert {"crash", "cut", "lose"} <= {event.kind for event in trace}
    assert World(dict.fromkeys("ABC", Keeper), scenario).run().trace() == trace


# Wording isn't part of the guarantee, so these cells of the recorded tables are compared in their current wording.
REWORDED = {
    " %": "%",
    "for good": "permanent",
    "of 263/year": "≤ 263 min/yr",
    "RTO < ": "< ",
    "RPO < ": "< ",
    "all is right": "No errors",
    "no cent made, lost": "No discrepancies",
    **{f"{item}\u00a0": f"{item}\u00a0×" for item in ("bread", "milk", "tea")},
}


def as_shown_today(row):
    """The rows that a recorded row has become. A pair of counts, such as "9, 7", is now two rows."""
    if pair := re.fullmatch(r"\['(\d+), (\d+)'\]", repr(row)):
        return [[int(count)] for count in pair.groups()]
    text = json.dumps(row, ensure_ascii=False)
    for old, new in REWORDED.items():
        text = text.replace(old, new)
    return [json.loads(text)]


@pytest.mark.slow
@each_saved("scenarios.json")
def test_a_scenario_that_a_panel_shared_shows_the_same_numbers(saved):
    for scenario in read_json(saved):
        panel = getattr(widgets, scenario["open"])()
        assert panel.topic == scenario["shared"]["panel"]
        rows = json.loads(json.dumps(numbers_shown(panel, scenario["shared"]["params"])))
        missing = [row for row in scenario["numbers"] if row not in rows]
        expected = [row for recorded in missing for row in as_shown_today(recorded)]
        assert [row for row in expected if row not in rows] == [], panel.topic


# Grades


@pytest.fixture(scope="module")
def old_course(saved, tmp_path_factory):
    """The course of that time, its gradebook made from the text that is kept."""
    root = tmp_path_factory.mktemp("old") / "course"
    shutil.copytree(saved, root)
    restore_databases(root)
    before = os.environ.get("FAULTLAB_ROOT")
    os.environ["FAULTLAB_ROOT"] = str(root)
    yield root
    os.environ.pop("FAULTLAB_ROOT") if before is None else os.environ.update(FAULTLAB_ROOT=before)


def unpadded(table: str) -> list[str]:
    return [" ".join(line.split()) for line in table.splitlines()]


@pytest.mark.slow
@each_saved("course")
def test_progress_and_export_show_the_grades_that_were_given(old_course):
    assert unpadded(faultlab("progress")) == unpadded((old_course / "progress.txt").read_text("utf-8"))
    faultlab("export", str(old_course / "now.csv"))
    then, now = rows_of(old_course / "grades.csv"), rows_of(old_course / "now.csv")
    assert then and [{key: row[key] for key in then[0]} for row in now] == then


@pytest.mark.slow
@each_saved("course")
def test_what_was_graded_is_not_graded_again(old_course):
    assert [student for student in ("ada", "bob") if grading_state.needs_grading(Course(), "likes", student)] == []


@pytest.mark.slow
@pytest.mark.sandbox
@each_saved("course")
def test_old_grades_change_only_on_request_and_then_by_the_current_rules(saved, old_course):
    """Ada's answer was correct, but before 0.5.0 it broke a rule that's been added since. Bob's has one mistake."""
    adas = 12.0 if saved.parent.name in ("e7b4640", "12aa5a4", "9a5f952", "61bdc56") else 15.0
    scores = unpadded((old_course / "progress.txt").read_text("utf-8"))
    faultlab("grade", "likes")
    shown = unpadded(faultlab("progress"))
    assert all(now.startswith(then) for now, then in zip(shown, scores, strict=True))
    points = {}
    for student in ("ada", "bob"):
        record = old_course / "grading" / "autograded" / student / "likes" / "verdicts.json"
        then = read_json(record)["verdicts"]
        assert "[1/1]" in faultlab("grade", "likes", "--again", "--student", student)
        now = read_json(record)["verdicts"]
        assert now.keys() == then.keys()
        points[student] = sum(v["score"] for v in now.values())
    assert points == {"ada": adas, "bob": 12.0} and now["pn_counter-repeated"]["status"] == "wrong"
    ada, bob, *_waiting = unpadded(faultlab("progress"))
    assert ada.startswith(f"ada likes {adas + 1.5} of 17") and bob.startswith("bob likes 13.5 of 17"), (
        "manual points stay"
    )


# Records of imports and of the reader's copies, which the first release didn't have


@pytest.mark.slow
@each_saved("imported")
def test_an_import_is_remembered(saved, tmp_path, monkeypatch):
    root = shutil.copytree(saved, tmp_path / "course")
    shutil.copytree(saved.parent / "course" / "exercises", root / "exercises")
    restore_databases(root)
    monkeypatch.setenv("FAULTLAB_ROOT", str(root))
    records = Records.read(Course())
    assert (list(records.people.known), list(records.imported)) == (["ada"], ["ada/likes"])
    # The instructor has since corrected the submission. Only the record keeps the old download from overwriting it.
    work = root / "grading" / "submitted" / "ada" / "likes" / "likes.ipynb"
    work.write_text(work.read_text("utf-8").replace("ada: because", "corrected: because"), "utf-8")
    faultlab("import", str(root / "download"))
    assert "corrected: because" in work.read_text("utf-8")


@each_saved("copies")
def test_an_update_replaces_only_the_copy_that_the_reader_did_not_edit(saved, tmp_path):
    root = shutil.copytree(saved, tmp_path / "copies")
    original = tmp_path / "original.ipynb"
    original.write_text((root / UNTOUCHED).read_text("utf-8").replace("first", "second"), "utf-8")
    Copies(root, root / ".faultlab.json", dict.fromkeys((UNTOUCHED, EDITED), original)).update()
    assert (root / UNTOUCHED).read_bytes() == original.read_bytes()
    assert (root / EDITED).read_bytes() == (saved / EDITED).read_bytes()
