"""Recordings stay small, stay within their limits, and give a consistent trace however a node dies."""

import asyncio

import pytest

from faultlab.live.nodes import recorder, tracing
from faultlab.live.nodes.disk import Disk
from faultlab.live.nodes.runner import Runner
from faultlab.sim import Node
from faultlab.sim.codec import Classes


class Resender(Node):
    """Like a leader whose follower is down: it stores and sends its whole log on every write."""

    def on_start(self, ctx):
        self.log = ctx.disk.get("log", [])

    def on_request(self, ctx, request, call):
        self.log.append((1, request))
        ctx.disk["log"] = self.log
        ctx.send("B", ("append", len(self.log), tuple(self.log)))
        ctx.reply(request)


@pytest.fixture
def record(tmp_path):
    """Run one life of the node for a number of writes. Returns its recording, which is in `record.path`."""
    disk = Disk(None)

    async def live(writes):
        observer = recorder.Recorder(str(run.path), disk)
        runner = Runner(Resender, "A", "AB", disk=disk, send=lambda *_frame: None, observer=observer)
        runner.start(0.0)
        for _ in range(writes):
            await runner.submit(f"ann.{len(runner.node.log) + 1}", ("write",), 30)

    def run(writes):
        asyncio.run(live(writes))
        return run.path.read_bytes()

    run.path = tmp_path / "trace"
    run.path.touch()
    return run


def build(data, faults=()):
    return tracing.build({"A": data, "B": b""}, faults, [], 1e12, Classes(Resender), "")


def last_log(trace):
    return trace.state(len(trace) - 1)["A"]["log"]


def test_a_record_does_not_grow_with_the_log(record):
    data = record(400)
    lines = data.splitlines()
    assert len(lines[-1]) < 1.2 * len(lines[100])
    trace = build(data)
    log = [(1, f"ann.{number}") for number in range(1, 401)]
    assert last_log(trace) == log
    assert trace.of("send")[-1].detail == ("append", 400, tuple(log))


def test_a_torn_record_is_dropped_and_the_next_start_shows_the_disk(record):
    data = record(3)
    last = data.rindex(b"\n", 0, -1) + 1
    for end in range(last, len(data) - 1):
        assert len(last_log(build(data[:end]))) == 2
    record.path.write_bytes(data[:-20])
    crash = (build(data).rows[-1][0], "crash", "A", "", -1, None)
    trace = build(record(1), [crash])
    assert [len(changes["disk.log"]) for changes in trace.changes.values() if "disk.log" in changes] == [1, 2, 3, 4]
    assert [event.kind for event in trace.of("start", "crash")] == ["start", "crash", "start"]


def test_recording_stops_at_its_limit_and_the_trace_says_so(record, monkeypatch):
    monkeypatch.setattr(recorder, "FILE_BYTES_MAX", 5000)
    data = record(50)
    assert len(data) < 5100
    assert record(5) == data
    trace = build(data)
    assert trace[-1].kind == "end"
    assert trace[-1].detail.startswith("recording stopped at its limit")
    assert 0 < len(last_log(trace)) == len(trace.of("reply")) < 50


def test_a_trace_stops_before_it_fills_memory(record, monkeypatch):
    monkeypatch.setattr(tracing, "STATE_BYTES_MAX", 50_000)
    trace = build(record(200))
    assert "memory limit" in trace[-1].detail
    assert 100 < len(last_log(trace)) < 200
