"""The drill on real processes: correct services audit clean, broken ones get one line, and nothing stays behind."""

import os
import re
import sys
import tempfile
import threading
import time
from pathlib import Path

import psutil
import pytest
from jupyter_client.manager import start_new_kernel

from autograder.calibration.loading import ANSWERS, SOLUTION_BLOCK
from faultlab.authoring.build import ROOT, read_source
from faultlab.live import payment_drill
from faultlab.live.payments import drill, runs, watchdog
from faultlab.live.payments.results import MIME_TYPE, DrillReport, fingerprint
from faultlab.live.postgres.binaries import programs
from tests.servers import require

pytestmark = pytest.mark.slow
thorough = pytest.mark.thorough
LONG_S = 600.0
CLASS_CELLS = [
    re.sub(r"^demo\(.*", "", cell.source, flags=re.MULTILINE)
    for cell in read_source(ROOT / "solutions" / "capstone-ledger.md").notebook.cells
    if cell.cell_type == "code" and re.search("^class ", cell.source, re.MULTILINE)
]
REFERENCE = "\n".join(CLASS_CELLS)
SETUP = "from faultlab.live import payment_drill"


@pytest.fixture
def temporary(monkeypatch):
    """The folder for temporary files, which must end up empty. PostgreSQL's user can't enter pytest's own."""
    require(programs)
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:
        os.chmod(folder, 0o755)
        monkeypatch.setattr(tempfile, "tempdir", folder)
        yield Path(folder)
        assert not os.listdir(folder)


def run(code):
    names = {"__name__": "notebook"}
    exec(f"{SETUP}\n{code}", names)
    me = psutil.Process()
    before = set(me.children(recursive=True)), set(threading.enumerate())
    report = eval("payment_drill(PaymentService, seconds=1)", names)
    assert set(me.children(recursive=True)) <= before[0] and set(threading.enumerate()) <= before[1]
    return report


def with_method(method):
    return f"{REFERENCE}\nimport os, time\nclass PaymentService(PaymentService):\n    {method}"


def wait_until_gone(processes):
    def alive(process):
        try:
            return process.is_running() and process.status() != psutil.STATUS_ZOMBIE
        except psutil.NoSuchProcess:
            return False

    end_s = time.monotonic() + LONG_S
    while any(map(alive, processes)):
        assert time.monotonic() < end_s
        time.sleep(0.02)


@pytest.fixture
def kernel(temporary):
    """A kernel that has run the notebook's classes, and a function that runs a cell in it."""
    environment = {**os.environ, "TMPDIR": str(temporary), "FAULTLAB_DRILL_SECONDS": "1"}
    manager, client = start_new_kernel(startup_timeout=LONG_S, env=environment)

    def execute(code, on_print=lambda text: None):
        results = []

        def hook(message):
            if message["msg_type"] == "stream":
                on_print(message["content"]["text"])
            elif message["msg_type"] == "execute_result":
                results.append(message["content"]["data"])

        reply = client.execute_interactive(code, timeout=LONG_S, output_hook=hook, stop_on_error=False)
        return reply["content"].get("ename") or results

    try:
        for cell in (*CLASS_CELLS, SETUP):
            assert execute(cell) == []
        yield manager, execute
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)


def test_the_notebooks_cell(kernel):
    _manager, execute = kernel
    execute(CLASS_CELLS[1] + "\n# Edited, but its subclasses still use the old version.")
    (bundle,) = execute("payment_drill(PaymentService, naive=NaiveService)")
    report = DrillReport.from_json(bundle[MIME_TYPE])
    assert report and not report.problem, report
    naive, synchronous, asynchronous = report.runs
    assert naive.bugs and not naive.replication_losses
    assert not synchronous.replication_losses and synchronous.restored.cases == 0
    assert runs.MISSING in asynchronous.replication_losses
    for each in report.runs:
        assert each.retried and each.kills[0].downtime_s > 0 and 0 < sum(each.timeline) <= each.completed
    assert set(report.sources) == {fingerprint(cell) for cell in CLASS_CELLS if "class Naive" not in cell}


def test_an_interrupt_or_a_killed_kernel_leaves_nothing_behind(kernel, temporary):
    manager, execute = kernel
    owner, processes = psutil.Process(manager.provisioner.pid), []

    class Killed(Exception):
        pass

    def under_load(action):
        def on_print(text):
            if "sending requests" in text:
                processes[:] = owner.children(recursive=True)
                action()

        return execute("payment_drill(PaymentService, seconds=100)", on_print)

    def kill():
        owner.kill()
        raise Killed

    assert under_load(manager.interrupt_kernel) == "KeyboardInterrupt"
    assert processes and not owner.children() and not list(temporary.glob("faultlab-*"))
    wait_until_gone(processes)
    with pytest.raises(Killed):
        under_load(kill)
    wait_until_gone(processes)


def test_a_blank_notebook_gets_one_line(temporary):
    blank = SOLUTION_BLOCK.sub(lambda block: block[0].partition("#")[0] + "raise NotImplementedError()\n", REFERENCE)
    report = run(blank)
    assert not report
    assert repr(report).startswith("✗ The drill stopped. The service isn't finished yet: `open_account` raised NotImp")


LATER = "def transfer(self, key, *rest): return super().transfer(key, *rest) if 'opening' in key else "


@pytest.mark.parametrize(
    ("method", "line"),
    [
        (LATER + "time.sleep(1000)", "Clients got no response for"),
        (LATER + "os._exit(3)", "One of the service's processes exited unexpectedly."),
        pytest.param(LATER + "1 / 0", "`transfer` raised ZeroDivisionError: division by zero", marks=thorough),
        pytest.param(LATER + "True", "returned `True` instead of `posted`", marks=thorough),
        pytest.param("def transfer(self, *args): return 'insufficient_funds'", "instead of `posted`.", marks=thorough),
        pytest.param("def relay(self): sum(range(10**15))", "`relay` didn't finish within", marks=thorough),
        pytest.param(
            "def balance(self, name): return (5,) if name == 'cash' else 0",
            "returned `(5,)` instead of a number",
            marks=thorough,
        ),
        pytest.param("schema = 'CREATE TABEL x'", "The schema failed: SyntaxError: syntax error at", marks=thorough),
        ("lock = __import__('threading').Lock()", "Can't send PaymentService"),
    ],
)
def test_a_broken_service_gets_one_line(temporary, monkeypatch, method, line):
    monkeypatch.setattr(watchdog, "PATIENCE_S", 3.0)
    report = run(with_method(method))
    assert not report and line in repr(report) and "\n" not in repr(report)


@thorough
@pytest.mark.parametrize(
    ("method", "finding"),
    [
        ("def relay(self): pass", runs.NOT_PAID),
        ("def transfer(self, *args): return Ledger.transfer(self, *args)", runs.DUPLICATED),
        (
            "def transfer(self, key, *rest): return 'posted' if self.db.execute("
            "'SELECT 1 FROM entries WHERE key = %s', [key]).rowcount else super().transfer(key, *rest)",
            runs.MISSING,
        ),
        ("def balance(self, account): return super().balance(account) + 1", runs.WRONG_BALANCE),
    ],
)
def test_a_wrong_service_fails_the_audit(temporary, method, finding):
    report = run(with_method(method))
    assert not report and finding in report.runs[0].bugs, report


@thorough
@pytest.mark.parametrize("path", sorted(ANSWERS.glob("capstone-ledger/*/*.py")), ids=lambda path: path.stem)
def test_every_correct_solution_audits_clean(temporary, path):
    report = run(path.read_text(encoding="utf-8"))
    assert report, report


def test_a_browser_gets_one_line(monkeypatch):
    monkeypatch.setattr(drill, "IN_BROWSER", True)
    monkeypatch.setitem(sys.modules, "psycopg", None)
    assert repr(payment_drill(object)) == "✗ This drill runs real servers, so it needs Binder or a local install."


@pytest.mark.parametrize("bad", [{"service": 5}, {"naive": "x"}, {"seconds": 0}, {"seconds": "8"}, {"seed": -1}])
def test_a_bad_argument_is_named(bad):
    with pytest.raises(ValueError, match=f"`{next(iter(bad))}` must be"):
        payment_drill(**{"service": object, **bad})
