"""The leader-kill drill on real processes, its report, and its recording."""

from __future__ import annotations

import runpy
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from faultlab import i18n
from faultlab.authoring.build import ROOT
from faultlab.live import kill_leaders
from faultlab.live.nodes import drill, recording
from faultlab.live.nodes.report import BEFORE_S, DrillReport, Failover, LostWrite
from faultlab.models.raft import LEADER, Raft
from faultlab.sim import Client, Trace, crash, simulate
from faultlab.sim.handler_errors import HandlerError
from faultlab.sim.history import Operation
from faultlab.widgets import trace_panel

ANSWERS = ROOT / "autograder" / "calibration" / "answers" / "3.5-consensus" / "raft"
# Generous, because it only limits how long a test waits for a cluster on a busy machine.
TIMEOUT_S = 60


def answer(name):
    return runpy.run_path(str(ANSWERS / f"{name}.py"))["Raft"]


def assert_survived(report, kills):
    assert report, repr(report)
    assert report.verdict.status == "ok"
    assert report.lost == report.errors == []
    assert len(report.acknowledged) > kills
    assert len(report.failovers) == kills
    assert {write.client.split()[0] for write in report.acknowledged} == {"ann", "bob", "cat", "probe"}


@pytest.mark.slow
@pytest.mark.parametrize("kills", [5, pytest.param(20, marks=pytest.mark.thorough)])
def test_three_differently_shaped_rafts_survive_leader_kills(kills):
    classes = [Raft, answer("one_class_and_a_table"), answer("peers_in_dicts")]
    with ThreadPoolExecutor() as pool:  # a drill mostly waits
        reports = list(pool.map(lambda raft: kill_leaders(raft, kills, 3, timeout_s=TIMEOUT_S), classes))
    for report in reports:
        assert_survived(report, kills)
    trace = reports[0].trace
    assert len(trace.of("crash")) == kills + 3
    assert [event.node for event in trace.of("crash")[:kills]] == [failover.node for failover in reports[0].failovers]


@pytest.mark.thorough
def test_a_raft_that_always_sends_its_whole_log_survives_too():
    assert_survived(kill_leaders(answer("whole_log_each_time"), 5, timeout_s=TIMEOUT_S), 5)


@pytest.mark.slow
def test_a_raft_that_acknowledges_before_replicating_is_caught():
    class Hasty(Raft):
        def on_request(self, ctx, request, call):
            super().on_request(ctx, request, call)
            if self.role == LEADER and call[0] == "write":
                ctx.reply(request, None)

    report = kill_leaders(Hasty, timeout_s=TIMEOUT_S)
    assert not report
    assert report.lost
    assert report.verdict.status == "violated"
    assert f"{report.lost[0].key} = {report.lost[0].value} was acknowledged" in repr(report)


@pytest.mark.slow
def test_a_raft_that_never_uses_its_disk_is_caught():
    class Forgetful(Raft):
        def save(self, ctx):
            pass

    report = kill_leaders(Forgetful, 1, 1, timeout_s=TIMEOUT_S)
    assert not report
    assert "probe-1" in [write.key for write in report.lost]


@pytest.mark.slow
def test_an_unfinished_class_gets_one_line(capsys):
    class Blank(Raft):
        def begin_election(self, ctx):
            raise NotImplementedError

    report = kill_leaders(Blank, timeout_s=TIMEOUT_S)
    assert not report
    assert report.errors
    assert repr(report).startswith("✗ The class isn't finished yet. Node ")
    assert "NotImplementedError" in repr(report)
    assert "\n" not in repr(report)
    assert capsys.readouterr() == ("", "")


def test_a_class_that_cannot_be_sent_to_a_process_gets_one_line():
    class Locked(Raft):
        lock = threading.Lock()

    report = kill_leaders(Locked)
    assert not report
    assert "lock" in report.problem
    assert repr(report) == f"✗ {report.problem}"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("role", "line"),
    [("follower", "No leader after 1 s"), ("leader", "A leader was elected, but it didn't acknowledge a write")],
)
def test_a_cluster_that_makes_no_progress_gets_one_line(role, line):
    class Idle(Raft):
        def on_start(self, ctx):
            self.role = role

        def on_request(self, ctx, request, call):
            pass

    report = kill_leaders(Idle, timeout_s=1)
    assert not report
    assert repr(report).startswith(f"✗ {line}")
    assert "\n" not in repr(report)


@pytest.mark.parametrize(
    ("arguments", "line"),
    [
        ({"node_class": Raft()}, "needs a class"),
        ({"kills": 0}, "kills must be a whole number from 1 to 100, not 0"),
        ({"kills": 2.5}, "kills must be"),
        ({"clients": 99}, "clients must be"),
        ({"timeout_s": float("nan")}, "timeout_s must be"),
    ],
)
def test_bad_arguments_are_rejected(arguments, line):
    with pytest.raises((TypeError, ValueError), match=line):
        kill_leaders(**{"node_class": Raft, **arguments})


WRITE = Operation("ann", ("write", "k", 1), None, 0.0, 1.0)


def read(result):
    return Operation("ann", ("read", "k"), result, 2.0, 3.0)


def report_of(*history, **fields):
    return DrillReport(history, [Failover("A", 1.0, 0.2, False)], lambda: Trace(("A",), [], {}), **fields)


@pytest.mark.parametrize(
    ("report", "headline"),
    [
        (report_of(WRITE, read(1)), "✓ The cluster survived 1 leader kill."),
        (report_of(), "✗ The cluster didn't acknowledge any writes."),
        (report_of(replace(WRITE, returned_s=None), read(None)), "✗ The cluster didn't acknowledge any writes."),
        (report_of(replace(WRITE, failed=True), read(None)), "✗ The cluster didn't acknowledge any writes."),
        (report_of(WRITE), "? The drill was inconclusive."),
        (report_of(WRITE, read(None)), "✗ The cluster lost 1 acknowledged write."),
        (report_of(WRITE, read(1), Operation("bob", ("read", "x"), 7, 0, 1)), "✗ No writes were lost, but"),
        (report_of(WRITE, read(1), problem="Stuck."), "✗ Stuck."),
        (report_of(WRITE, read(1), errors=[HandlerError(-1, "B", "KeyError", "")]), "✗ Node B crashed: KeyError"),
        (report_of(WRITE, read(1), recorded=True), "· This is a recording of the reference Raft."),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_only_a_complete_and_clean_run_reads_as_success(report, headline):
    assert repr(report).startswith(headline)
    assert bool(report) == headline.startswith("✓")


def test_a_lost_write_is_named_and_what_a_node_returned_stays_text():
    report = report_of(WRITE, read("<script>"), problem="\x1b[2J<b>")
    assert report.lost == [LostWrite("k", 1, "<script>", 1.0)]
    assert "<script>" not in report._repr_html_()
    assert "&lt;script&gt;" in report._repr_html_()
    assert "\x1b" not in repr(report)


@pytest.mark.parametrize(("kill", "line"), [(0, "no kill number 0"), (2, "no kill number 2"), (1, "size limit")])
def test_a_failover_that_is_not_in_the_trace_is_refused(kill, line):
    with pytest.raises(ValueError, match=line):
        report_of().failover_trace(kill)


def test_the_browser_gets_a_labeled_recording_in_its_language(monkeypatch, capsys):
    monkeypatch.setattr(drill, "IN_BROWSER", True)
    report = kill_leaders(lambda: pytest.fail("the class must not run"))
    assert "recorded run" in capsys.readouterr().out
    assert report.recorded
    assert "recording of the reference Raft. Your code" in report._repr_html_()
    assert (report.verdict.status, report.lost, len(report.failovers)) == ("ok", [], 3)
    assert "Recording of the reference Raft" in report.failover_trace().title
    with i18n.speaking("ru"):
        assert "Ваш код не запускался" in repr(report)
        assert "Kill" not in repr(report)


def test_a_recording_is_small_and_can_be_saved_again(tmp_path):
    recording.save(recording.load(), tmp_path / "copy")
    assert (tmp_path / "copy").read_text() == recording.PATH.read_text()
    assert recording.PATH.stat().st_size < 100_000


@pytest.fixture(scope="module")
def simulated():
    """A report on a simulated failover, which is the same in every run."""
    nodes = dict.fromkeys("ABC", Raft)
    clients = [Client("ann", [("write", f"k{n}", n) for n in range(30)], "A B C", retry=True)]
    before = simulate(nodes, 1, clients=clients, seed=1).at(1)
    leader = next(node for node in nodes if before[node]["role"] == LEADER)
    trace = simulate(nodes, 3, clients=clients, faults=[crash(leader, 1)], seed=1)
    return DrillReport(trace.history(), [Failover(leader, 1.0, 1.5, False)], lambda: trace)


def test_a_window_has_the_same_states_as_the_whole_trace_and_survives_recording(simulated, tmp_path):
    window = simulated.failover_trace()
    assert len(window) < len(simulated.trace)
    for at_s in (0.0, 0.05, 0.3, 1.0, window.end_s):
        assert window.at(at_s) == simulated.trace.at(1.0 - BEFORE_S + at_s)
    recording.save(simulated, tmp_path / "copy")
    assert replace(recording.load(tmp_path / "copy").failover_trace(), title=window.title) == window


@pytest.mark.parametrize("kill", [1, 2, 3])
def test_a_failover_window_is_a_short_and_complete_trace(kill):
    report = recording.load()
    failover, window = report.failovers[kill - 1], report.failover_trace(kill)
    assert len(window) < 250
    assert [event.node for event in window.of("crash")] == [failover.node]
    assert {event.number for event in window.of("deliver", "lose")} <= {event.number for event in window.of("send")}
    assert all(operation.call[0] in ("write", "read", "cas") for operation in window.history())
    before, after = window.at(0), window.at(window.end_s)
    assert before[failover.node]["role"] == LEADER
    assert LEADER in [after[node].get("role") for node in window.nodes if node != failover.node]
    assert Trace.from_json(window.to_json()) == window
    assert trace_panel(window).view["trace"]["nodes"] == ["A", "B", "C"]
