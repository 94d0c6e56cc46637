"""Functions that we keep only for release e7b4640 don't just exist: they return what they returned then."""

import contextlib
import json
import sqlite3
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from nbgrader.api import Gradebook

from autograder import judge, pipeline, sandbox
from autograder.sandbox.view import View
from faultlab import moved
from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, SubjectLost, named
from faultlab.i18n import speaking
from faultlab.live.etcd_cluster import EtcdCluster
from faultlab.models.raft_properties import one_leader_a_term
from faultlab.models.raft_scenario import outage_of
from faultlab.sim import Node, simulate
from faultlab.sim.properties import NodeView, Snapshot
from faultlab.widgets import paxos, raft, results
from faultlab.widgets.breaker import BreakerPanel
from faultlab.widgets.kit import panel, player
from tests.compatibility import old_calls

RELEASE = Path(__file__).parent / "e7b4640"
RECORDED = json.loads((RELEASE / "old_calls.json").read_text("utf-8"))


@pytest.mark.slow
@pytest.mark.essential
@pytest.mark.parametrize("name", sorted({*old_calls.CALLS, *RECORDED}))
def test_a_call_returns_what_the_release_returned(name):
    with speaking("en"):
        assert old_calls.result_of(name) == RECORDED[name]


def test_outage_of_rejects_a_short_trace():
    with pytest.raises(ValueError, match="ends at 1 s"):
        outage_of(simulate({"A": Node}, until_s=1))


def test_a_call_that_fits_no_signature_gets_the_error_of_the_current_one():
    @moved.old_signature(lambda n, step: "old")
    def describe(step):
        return "new"

    assert [describe("s"), describe(step="s"), describe(1, "s"), describe(n=1, step="s")] == [
        *["new"] * 2,
        *["old"] * 2,
    ]
    with pytest.raises(TypeError, match="describe"):
        describe()


def test_a_panel_can_choose_its_picture_by_parts():
    class Own(panel.Panel):
        topic = "own"
        parts = ("breaker",)

    assert Own._esm == panel.front_end(parts=["breaker"]) == BreakerPanel._esm
    assert panel.style(["breaker"]) == panel.style(BreakerPanel.picture)
    assert panel.front_end(player.PARTS) == player.TracePanel._esm
    assert panel.front_end((*player.PARTS, "raft")) == panel.front_end(raft.RaftPanel.parts) == raft.RaftPanel._esm
    assert set(panel.script(["breaker"]).splitlines()) <= set(BreakerPanel._esm.splitlines())


def test_a_subclass_with_its_own_script_keeps_the_style_of_its_picture():
    class Own(BreakerPanel):
        _esm = (
            panel.script(["breaker"]) + "export default { render: ({ model, el }) => mountPanel(model, el, picture) };"
        )

    assert Own()._css == panel.style(["breaker"])
    assert ".fl-panel {" in Own._css
    assert ".fl-breaker-wire" in Own._css


def test_messages_of_properties_are_still_translated():
    leaders = {name: NodeView(name, {"role": "leader", "term": 2}, {}, True) for name in "AB"}
    message = one_leader_a_term(Snapshot(leaders))
    with speaking("en"):
        assert raft.reason(message) == message
        assert results.named(SimpleNamespace(name="my rule")) == "my rule"
    with speaking("ru"):
        assert "lead" not in raft.reason(message)
        assert "handler" not in results.named(SimpleNamespace(name="no handler fails"))
        assert "lead" not in paxos.reason(message)


def test_etcd_endpoints_lists_every_member():
    cluster = EtcdCluster()
    cluster._members = {"a": SimpleNamespace(client_port=1), "b": SimpleNamespace(client_port=2)}
    assert cluster.endpoints == "127.0.0.1:1,127.0.0.1:2"


def test_replay_repeats_a_saved_verdict():
    class Counter:
        def __init__(self, name): ...

    subject = Subject(LocalChannel({"Counter": Counter}))
    saved = judging.judge(judging.find("pn_counter.local"), subject, [named("Counter")])
    again = judge.replay(saved, subject, ["Counter"])
    assert (again.status, again.message, again.schedule) == (judging.WRONG, saved.message, saved.schedule)


@pytest.mark.slow
@pytest.mark.essential
def test_trusted_cells_needs_no_course(tmp_path):
    with contextlib.closing(sqlite3.connect(tmp_path / "gradebook.db")) as database:
        database.executescript((RELEASE / "course" / "grading" / "gradebook.sql").read_text("utf-8"))
    with Gradebook(f"sqlite:///{tmp_path}/gradebook.db") as gradebook:
        points = {cell.grade_id: cell.points for cell in pipeline.trusted_cells(gradebook, "likes", "likes")}
    assert (points["why"], sum(filter(None, points.values()))) == (2, 17)


@pytest.mark.slow
@pytest.mark.essential
@pytest.mark.sandbox
def test_the_grading_step_still_offers_its_seeds_and_workers():
    step = pipeline.JudgeExecute(seeds="3-4")
    assert step.private().seeds == {"*": [3, 4]}
    assert step.starter().box_name == sandbox.choose().name


@pytest.mark.slow
@pytest.mark.essential
@pytest.mark.sandbox
def test_run_notebook_cells_continues_after_a_cell_kills_the_worker():
    view = View()
    box = sandbox.Sandbox(sandbox.choose().name, view)
    assert box.view is view
    cells = [("a", "import os\ndef f(): return 7"), ("b", "os._exit(3)"), ("c", "print(f())"), ("d", "1 / 0")]
    run = sandbox.run_notebook_cells(box.start_worker, cells, cell_wall_s=60, skip={"d": "slow"})
    with run.process as worker:
        assert {key: result.ended for key, result in run.results.items()} == {
            "a": None,
            "b": "exit",
            "c": None,
            "d": "slow",
        }
        assert (run.results["c"].stdout, run.restarts) == ("7\n", 1)
        assert Subject(worker.channel()).call(named("f")) == 7
        assert isinstance(worker.usage(), sandbox.watch.Usage)
    with pytest.raises(SubjectLost):
        worker.channel().send({})


@pytest.mark.slow
@pytest.mark.essential
def test_the_helpers_inside_the_sandbox_take_their_old_arguments():
    """These take over their process, so run them in a subprocess."""
    program = """
from autograder.sandbox_launch import read_config
from autograder.worker import Bounded, Cells

results = [read_config()]
out, err = Bounded(100, 1), Bounded(100, 2)
for cells in (Cells(out, err), Cells(out, err=err), Cells(out=out, err=err)):
    out.write(b"o"), err.write(b"e")
    result = cells.run("a", "x = 1" if len(results) < 3 else "%who")
    results.append([result["ok"], result["stdout"], result["stderr"]])
print(results)
"""
    done = subprocess.run([sys.executable, "-c", program], input="00000002{}", capture_output=True, text=True)
    assert done.stdout.endswith(f"{[{}, *[[True, 'o', 'e']] * 3]}\n"), done.stderr
