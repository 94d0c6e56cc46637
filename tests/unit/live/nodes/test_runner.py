"""A runner gives a node the simulator's semantics on a real event loop."""

import asyncio
import json
import threading

import pytest

from faultlab.live.nodes import runner as runner_module
from faultlab.live.nodes.calls import OK, REJECTED, UNKNOWN
from faultlab.live.nodes.disk import Disk
from faultlab.live.nodes.recorder import Recorder
from faultlab.live.nodes.runner import Runner
from faultlab.sim import Node, simulate

LONG_S = 30.0


class Network:
    """Runners that exchange JSON in memory. Frames for a node in `down` are dropped."""

    def __init__(self, **factories):
        self.frames, self.down = [], set()
        self.runners = {
            name: Runner(factory, name, factories, disk=Disk(None), send=lambda *args, me=name: self.send(me, *args))
            for name, factory in factories.items()
        }
        for runner in self.runners.values():
            runner.start()

    def send(self, sender, peer, frame):
        self.frames.append((sender, peer, frame[0], dict(self.runners[sender].disk.contents)))
        if peer not in self.down:
            asyncio.get_running_loop().call_soon(self.runners[peer].receive, sender, json.loads(json.dumps(frame)))


def handling(on_request):
    return type("Handler", (Node,), {"on_request": on_request})


def submit(forward=False, timeout_s=LONG_S, down=(), **factories):
    async def main():
        network = Network(**factories)
        network.down.update(down)
        return await network.runners["A"].submit("ann.1", ("go",), timeout_s, forward), network

    return asyncio.run(main())


def test_the_disk_is_saved_before_a_message_leaves():
    def on_request(self, ctx, request, call):
        ctx.send("B", "hello")
        ctx.disk["vote"] = "B"
        ctx.reply(request, {1: {2}})

    response, network = submit(A=handling(on_request), B=Node)
    assert response == (OK, {1: {2}})
    assert network.frames == [("A", "B", "message", {"vote": "B"})]


@pytest.mark.parametrize("error", [KeyError("k"), SystemExit(2), asyncio.CancelledError()])
def test_a_handler_that_raises_has_no_effects(error):
    def on_request(self, ctx, request, call):
        ctx.disk["x"] = 1
        ctx.send("B", "hello")
        ctx.reply(request)
        raise error

    response, network = submit(A=handling(on_request), B=Node)
    runner = network.runners["A"]
    assert (response.status, network.frames, runner.disk.contents) == (UNKNOWN, [], {})
    assert runner.error["error"].startswith(f"{type(error).__name__} in on_request")
    assert "raise error" in runner.error["traceback"]
    assert "nodes/runner.py" not in runner.error["traceback"]


def test_timers_are_replaced_and_canceled_and_a_node_can_send_to_itself():
    class Timers(Node):
        def on_request(self, ctx, request, call):
            self.request, self.fired = request, []
            ctx.set_timer("replaced", 0)
            ctx.set_timer("canceled", 0)
            ctx.set_timer("first", 0)
            ctx.cancel_timer("canceled")
            ctx.cancel_timer("never set")
            ctx.set_timer("replaced", 0.02)

        def on_timer(self, ctx, timer):
            self.fired.append(timer)
            if timer == "replaced":
                ctx.send(ctx.name, "done")

        def on_message(self, ctx, sender, message):
            ctx.reply(self.request, (sender, self.fired))

    assert submit(A=Timers)[0] == (OK, ("A", ["first", "replaced"]))


def test_any_node_can_reply():
    class Relay(Node):
        def on_request(self, ctx, request, call):
            ctx.send("B", request)

        def on_message(self, ctx, sender, message):
            ctx.reply(message, ctx.name)

    assert submit(A=Relay, B=Relay)[0] == (OK, "B")


def rejecting(reason):
    return handling(lambda self, ctx, request, call: ctx.refuse(request, reason))


Answering = handling(lambda self, ctx, request, call: ctx.reply(request, (ctx.name, request)))


@pytest.mark.parametrize(("reason", "answerer"), [("C", "C"), (("try", "C"), "C"), (None, "B"), ("nowhere", "B")])
def test_a_rejected_request_is_forwarded_under_its_id(reason, answerer):
    assert submit(True, A=rejecting(reason), B=Answering, C=Answering)[0] == (OK, (answerer, "ann.1"))


def test_a_request_is_rejected_only_if_every_attempt_was():
    assert submit(A=rejecting("B"), B=Answering)[0] == (REJECTED, "B")
    assert submit(True, 0.1, A=rejecting("busy"))[0] == (REJECTED, "busy")
    assert submit(True, 0.6, down="B", A=rejecting("B"), B=Answering)[0].status == UNKNOWN


def test_a_message_over_the_limit_fails_its_handler(monkeypatch):
    def on_request(self, ctx, request, call):
        ctx.disk["sent"] = True
        ctx.send("B", "x" * 2**21)

    monkeypatch.setattr(runner_module, "VALUE_BYTES_MAX", 2**20)
    runner = submit(A=handling(on_request), B=Node)[1].runners["A"]
    assert "can't send 2 MiB in one message, because the limit is 1 MiB" in runner.error["error"]
    assert "runner.py" not in runner.error["traceback"]
    assert runner.disk.contents == {}


@pytest.mark.parametrize(
    "frame", [None, [], ["message", 1], ["message", 1, "{"], ["message", 1, '["?"]'], ["message", 1, "[" * 10**5], {}]
)
def test_a_malformed_frame_never_reaches_the_node(frame):
    async def main():
        runner = Network(A=Node, B=Node).runners["A"]
        with pytest.raises(ValueError):
            runner.receive("B", frame)
        assert runner.error is None

    asyncio.run(main())


@pytest.mark.parametrize(
    "mistake",
    [
        lambda self, ctx: setattr(self, "locks", {"a": [threading.Lock()]}),
        lambda self, ctx: setattr(self, "mean", float("nan")),
        lambda self, ctx: ctx.disk.update(locks=[threading.Lock()]),
        lambda self, ctx: ctx.disk.update({1: 2}),
        lambda self, ctx: ctx.send("A", ("hello", threading.Lock())),
        lambda self, ctx: ctx.reply("ann.1", threading.Lock()),
        lambda self, ctx: ctx.send("Z", "hello"),
        lambda self, ctx: (yield),
    ],
)
def test_mistakes_get_the_same_line_as_in_the_simulator(mistake, tmp_path):
    factory = type("Mistaken", (Node,), {"on_start": mistake})

    async def main():
        disk, path = Disk(None), tmp_path / "trace"
        path.touch()
        runner = Runner(factory, "A", "A", disk=disk, send=print, observer=Recorder(str(path), disk))
        runner.start()
        assert "recorder.py" not in runner.error["traceback"]  # the learner's line is shown, not the recorder's
        return runner.error["error"]

    assert asyncio.run(main()) == simulate({"A": factory}).errors[0].error.replace("<lambda>", "on_start")
