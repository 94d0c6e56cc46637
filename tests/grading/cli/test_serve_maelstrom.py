"""`faultlab serve --maelstrom` as real processes, behind a mock of Maelstrom's network.

The mock follows Maelstrom's `doc/protocol.md` and the lin-kv section of `doc/workloads.md`.
"""

import contextlib
import itertools
import json
import queue
import subprocess
import sys
import threading
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest

from faultlab.sim.history import NOT_ALLOWED, Operation, Register, linearizable
from tests.sampling import examples
from tests.serving import PATIENCE_S, cell_with_id, eventually, save, solved_notebook

pytestmark = pytest.mark.slow

COMMAND = [sys.executable, "-m", "autograder.cli", "serve", "--maelstrom"]
NAMES = ["n0", "n1", "n2"]
RESPONSE_KEYS = {"read_ok": {"value"}, "error": {"code", "text"}}
CHATTER = """
import os
class Raft(Raft):
    print("printed while loading")
    def on_start(self, ctx):
        print("printed by a handler")
        os.write(1, b"written to stdout\\n")
        super().on_start(ctx)
"""


class Network:
    def __init__(self, arguments, logs):
        self.isolated, self.leader, self.bad_lines = None, None, []
        self.inboxes, self._ids = defaultdict(queue.Queue), itertools.count(1)
        self.nodes, self._threads = {}, []
        for name in NAMES:
            with (logs / name).open("wb") as log:
                self.nodes[name] = subprocess.Popen([*COMMAND, *arguments], stdin=-1, stdout=-1, stderr=log)
            for job in (self._route, self._deliver):
                self._threads.append(threading.Thread(target=job, args=[name, self.inboxes[name]], daemon=True))
        for thread in self._threads:
            thread.start()

    def _route(self, name, _inbox):
        for line in self.nodes[name].stdout:
            try:
                message = json.loads(line)
                assert message.keys() == {"src", "dest", "body"} and message["src"] == name
            except ValueError, AssertionError:
                self.bad_lines.append(line)
                continue
            if message["dest"] not in NAMES or self.isolated not in (name, message["dest"]):
                self.inboxes[message["dest"]].put(message)
            if b"append_entries" in line and name != self.isolated:
                self.leader = name

    def _deliver(self, name, inbox):
        with contextlib.suppress(BrokenPipeError), self.nodes[name].stdin as stdin:
            while message := inbox.get():
                stdin.write(json.dumps(message).encode() + b"\n")
                stdin.flush()

    def call(self, client, node, kind, **fields):
        inbox, request = self.inboxes[client], next(self._ids)
        self.inboxes[node].put(
            {"id": request, "src": client, "dest": node, "body": {"type": kind, "msg_id": request, **fields}}
        )
        message = inbox.get(timeout=PATIENCE_S)
        body = message["body"]
        assert (message["src"], body["in_reply_to"]) == (node, request) and body["type"] in (f"{kind}_ok", "error")
        assert body.keys() == {"type", "msg_id", "in_reply_to"} | RESPONSE_KEYS.get(body["type"], set())
        return body

    def close(self):
        for name in NAMES:
            self.inboxes[name].put(None)
        try:
            return [process.wait(PATIENCE_S) for process in self.nodes.values()]
        finally:
            for process in self.nodes.values():
                process.kill()


class LinKV(Register):
    """A register whose failed cas returns the error code, so that 20 and 22 are checked too."""

    def step(self, state, call, result):
        if call[0] == "cas" and result in (20, 22):
            return state if state != call[2] and (state is None) == (result == 20) else NOT_ALLOWED
        return super().step(state, call, result)


def test_a_learners_raft_is_linearizable_across_a_partition(tmp_path):
    notebook = solved_notebook()
    cell_with_id(notebook, "raft-3")["source"] += CHATTER
    network = Network([save(notebook, tmp_path / "mine.ipynb")], tmp_path)
    history, results, done = [], [], threading.Event()

    def work(seed):
        rng, node = Random(seed), NAMES[seed % 3]
        while not done.wait(0.005):
            kind, key = rng.choice(["read", "write", "cas"]), len(history) // 15
            values = [rng.randrange(3) for _ in range(["read", "write", "cas"].index(kind))]
            fields = dict(zip(["value"] if kind == "write" else ["from", "to"], values, strict=False))
            start_s, body = time.monotonic(), network.call(f"c{seed}", node, kind, key=key, **fields)
            code = body.get("code")
            assert code in (None, 0, 11, 20, 22)
            result = code or True if kind == "cas" else body.get("value")
            end_s = None if code == 0 else time.monotonic()
            history.append(Operation(f"c{seed}-{start_s}", (kind, key, *values), result, start_s, end_s, code == 11))
            results.append((node, kind, code))

    def wait_until_served(nodes):
        start = len(results)
        eventually(
            lambda: (
                any(worker.done() for worker in workers)
                or all(results[start:].count((node, "write", None)) >= examples(5) for node in nodes)
            )
        )

    try:
        for name in NAMES:
            assert network.call("c9", name, "init", node_id=name, node_ids=NAMES)["type"] == "init_ok"
        with ThreadPoolExecutor(6) as pool:
            try:
                workers = [pool.submit(work, seed) for seed in range(6)]
                wait_until_served(NAMES)
                network.isolated = old_leader = network.leader
                wait_until_served(set(NAMES) - {old_leader})
                eventually(lambda: network.call("c9", old_leader, "write", key="lost", value=1).get("code") in (0, 11))
                network.isolated = None
                wait_until_served(NAMES)
            finally:
                done.set()
        for worker in workers:
            worker.result()
    finally:
        statuses = network.close()
    assert statuses == [0, 0, 0] and not network.bad_lines
    assert linearizable(history, LinKV()).ok
    assert (tmp_path / "n0").read_text().splitlines() == [
        "printed while loading",
        "printed by a handler",
        "written to stdout",
    ]


INSTANT = """
from faultlab.models import registers
from faultlab.sim import Node

class Instant(Node):
    def on_request(self, ctx, request, call):
        if call[1] == '"reject"':
            ctx.refuse(request)
        elif call[1] == '"crash"':
            1 / 0
        elif call[1] == '"loop"':
            while True:
                pass
        elif call[1] != '"ignore"':
            ctx.reply(request, registers.execute(ctx.disk, call))
"""
INIT = {"type": "init", "node_id": "n1", "node_ids": ["n1"]}


def run(tmp_path, bodies, *arguments):
    """Feed one node a file of requests, and return its process and its responses in the order of the requests."""
    (tmp_path / "instant.py").write_text(INSTANT)
    lines = [
        body
        if isinstance(body, bytes)
        else json.dumps({"src": "c1", "dest": "n1", "body": {"msg_id": n, **body}}).encode()
        for n, body in enumerate(bodies)
    ]
    (tmp_path / "input").write_bytes(b"\n".join(lines))
    with (tmp_path / "input").open("rb") as stdin:
        command = [*COMMAND, "instant.py", *arguments]
        done = subprocess.run(command, cwd=tmp_path, stdin=stdin, capture_output=True, text=True, timeout=PATIENCE_S)
    responses = [json.loads(line)["body"] for line in done.stdout.splitlines()]
    return done, sorted(responses, key=lambda body: body["in_reply_to"])


def test_each_request_gets_the_documented_response(tmp_path):
    garbage = [b"", b"\xff{", b"[]", b"[" * 100_000, b'{"src": "n1", "body": {"type": "faultlab", "frame": 1}}']
    value = [None, 1.5, {"я": "\n"}]
    exchanges = [
        ({"type": "read", "key": 1}, 11),
        ({**INIT, "node_ids": ["n2"]}, 12),
        (INIT, "init_ok"),
        ({"type": "read", "key": 1}, 20),
        ({"type": "cas", "key": 1, "from": None, "to": 2}, 20),
        ({"type": "write", "key": 1, "value": None}, "write_ok"),
        ({"type": "read", "key": 1}, {"value": None}),
        ({"type": "read", "key": True}, 20),
        ({"type": "read", "key": "1"}, 20),
        ({"type": "cas", "key": 1, "from": None, "to": 0}, "cas_ok"),
        ({"type": "cas", "key": 1, "from": False, "to": 2}, 22),
        ({"type": "write", "key": {"a": 1, "b": []}, "value": value}, "write_ok"),
        ({"type": "read", "key": {"b": [], "a": 1}}, {"value": value}),
        ({"type": "txn"}, 10),
        ({"type": "cas", "key": 2, "from": 1, "to": 1, "create_if_not_exists": True}, 10),
        ({"type": ["read"]}, 12),
        ({"type": "write", "key": 1}, 12),
        ({"type": "write", "key": 1, "value": float("nan")}, 12),
        ({"type": "write", "key": 1, "value": "x" * 70_000}, 12),
        ({"type": "write", "key": "reject", "value": 1}, 11),
        ({"type": "write", "key": "ignore", "value": 1}, 0),
        ({"type": "read", "key": "ignore"}, 11),
    ]
    bodies = [body for body, _expected in exchanges]
    done, responses = run(tmp_path, [*bodies[:3], *garbage, *bodies[3:]])
    found = [{"value": body["value"]} if "value" in body else body.get("code", body["type"]) for body in responses]
    assert found == [expected for _body, expected in exchanges]
    assert len({body["msg_id"] for body in responses}) == len(responses)
    assert done.returncode == 0 and done.stderr.count("Ignored the message") == len(done.stderr.splitlines()) == 4


@pytest.mark.thorough
def test_a_crash_ends_the_process_and_data_survives_it(tmp_path):
    bodies = [INIT, {"type": "write", "key": 1, "value": 2}, {"type": "write", "key": "crash", "value": 1}]
    done, responses = run(tmp_path, bodies, "--data", "data")
    assert done.returncode == 1 and responses[2]["code"] == 0
    assert done.stderr.splitlines()[-1].startswith("Error: n1 crashed: ZeroDivisionError in on_request")
    assert 'instant.py", line 10' in done.stderr
    assert run(tmp_path, [INIT, {"type": "read", "key": 1}], "--data", "data")[1][1]["value"] == 2


@pytest.mark.thorough
def test_an_infinite_loop_is_reported_as_a_crash(tmp_path):
    done, _responses = run(tmp_path, [INIT, {"type": "read", "key": "loop"}])
    assert done.returncode == 1 and "n1 crashed: on_request ran too long" in done.stderr


def test_a_lone_answer_serves_requests_with_another_election_timeout(tmp_path):
    notebook = save(solved_notebook(), tmp_path / "mine.ipynb")
    command = [*COMMAND, notebook, "--election-timeout", "0.02"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as node:

        def call(body):
            print(json.dumps({"src": "c1", "dest": "n1", "body": {"msg_id": 1, **body}}), file=node.stdin, flush=True)
            return json.loads(node.stdout.readline())["body"]

        assert call(INIT)["type"] == "init_ok"
        eventually(lambda: call({"type": "write", "key": 1, "value": 2})["type"] == "write_ok")
        assert eventually(lambda: call({"type": "read", "key": 1}).get("value")) == 2
