"""A cluster works in a real kernel, survives an interrupt, and never outlives its owner."""

import gc
import json
import os
import signal
import subprocess
import sys
import tempfile
import threading
import time

import psutil
import pytest
from jupyter_client.manager import start_new_kernel

from faultlab.live import NodeCluster
from faultlab.sim import Node

pytestmark = pytest.mark.slow
LONG_S = 60.0

DEFINITIONS = """
import enum, functools, itertools, json, os, time
from dataclasses import dataclass
from faultlab.live import NodeCluster
from faultlab.sim import Node

@dataclass
class Greeting:
    text: str
    mood: object

class Greeter(Node):
    class Mood(enum.Enum):
        GOOD = 1

    def __init__(self, text):
        self.text = text

    def on_request(self, ctx, request, call):
        if call == ("spin",):
            sum(itertools.count())  # in C, where the watchdog can't stop it
        ctx.reply(request, Greeting(self.text * (1 // len(call[1])), self.Mood.GOOD))
"""
START = """
cluster = NodeCluster(dict.fromkeys("ABC", functools.partial(Greeter, "hi"))).start()
greet = lambda node, name: cluster.client("ann", node, timeout_s=60, deadline_s=60).call(("greet", name))
assert greet("A", "x") == Greeting("hi", Greeter.Mood.GOOD)
"""


def wait_for(condition):
    end_s = time.monotonic() + LONG_S
    while not condition():
        assert time.monotonic() < end_s
        time.sleep(0.02)


def is_gone(process):
    try:
        return not process.is_running() or process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def test_a_cluster_from_notebook_cells_survives_an_interrupt_but_not_the_kernel(tmp_path):
    manager, kernel = start_new_kernel(startup_timeout=LONG_S, env={**os.environ, "TMPDIR": str(tmp_path)})

    def run(code, on_output=lambda: None):
        output = []

        def hook(message):
            if message["msg_type"] == "stream":
                output.append(message["content"]["text"])
                on_output()

        reply = kernel.execute_interactive(code, timeout=LONG_S, output_hook=hook, stop_on_error=False)["content"]
        return reply.get("ename", ""), reply.get("evalue", ""), "".join(output)

    fork = None
    try:
        assert run(DEFINITIONS) == run(START) == ("", "", "")
        name, line, _output = run('greet("C", "")')
        assert name == "ClusterError"
        assert "ZeroDivisionError in on_request" in line and "ctx.reply(request, Greeting(" in line

        spin = 'print(flush=True); cluster.client("bob", "B", timeout_s=60, deadline_s=60).call(("spin",))'
        interrupt = threading.Timer(0.3, manager.interrupt_kernel)
        assert run(spin, lambda: interrupt.ident or interrupt.start())[0] == "KeyboardInterrupt"
        assert run('greet("A", "x"); cluster.pause("A")')[0] == ""
        status = json.loads(run("print(json.dumps(cluster.status()))")[2])
        assert status == {"A": "paused", "B": "up", "C": "crashed"}

        owner = psutil.Process(manager.provisioner.pid)
        processes = owner.children(recursive=True)
        assert len(processes) == 4 and list(tmp_path.glob("faultlab-*"))
        # A forked worker, as multiprocessing makes them, inherits the kernel's pipes.
        run("import warnings; warnings.simplefilter('ignore')")
        fork = psutil.Process(int(run("print(os.fork() or (time.sleep(90), os._exit(0)))")[2]))
        owner.kill()
        wait_for(lambda: all(map(is_gone, processes)))
        assert not list(tmp_path.glob("faultlab-*"))
    finally:
        if fork is not None:
            fork.send_signal(signal.SIGKILL)
        kernel.stop_channels()
        manager.shutdown_kernel(now=True)


class Stuck(Node):
    def on_request(self, ctx, request, call):
        subprocess.Popen(["sleep", "90"])
        sum(range(10**15))


def test_stop_ends_a_stuck_node_its_children_and_a_waiting_call(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    me, errors = psutil.Process(), []
    before = set(me.children(recursive=True)), set(threading.enumerate())

    def call():
        with pytest.raises(Exception, match=r"cluster stopped during request ann\.1") as raised:
            cluster.client("ann", timeout_s=LONG_S).call(("go",))
        errors.append(raised.value)

    with NodeCluster({"A": Stuck}) as cluster:
        caller = threading.Thread(target=call)
        caller.start()
        wait_for(psutil.Process(cluster.pid("A")).children)
        processes = set(me.children(recursive=True)) - before[0]
    caller.join()
    wait_for(lambda: all(map(is_gone, processes)))
    assert errors and cluster.history()[0].pending
    assert not list(tmp_path.iterdir())
    assert set(threading.enumerate()) <= before[1]


def test_a_dropped_cluster_stops():
    cluster = NodeCluster({"A": Node}).start()
    process = psutil.Process(cluster.pid("A"))
    del cluster
    gc.collect()
    wait_for(lambda: is_gone(process))


def test_the_class_can_be_imported_without_posix_modules_or_cloudpickle():
    code = "import asyncio, sys; sys.modules.update(cloudpickle=None, fcntl=None, resource=None)\n"
    subprocess.run([sys.executable, "-c", f"{code}from faultlab.live import NodeCluster"], check=True)
