"""After a check or a panel times out in a notebook, none of the learner's code is still running."""

import ast
import hashlib
import itertools
import signal
import sys
import textwrap
import threading
import traceback
from contextlib import suppress

import pytest

from autograder.calibration import loading
from faultlab import widgets
from faultlab.checks import judging
from faultlab.checks.judging import cell
from faultlab.checks.judging.registry import CHECKS, Check
from faultlab.checks.judging.subject import Subject
from faultlab.checks.resilience import my_bank
from faultlab.sim.limit import HandlerTimeout, TimeLimit, Watchdog
from faultlab.widgets.kit import learner
from tests.sampling import sampled

pytestmark = pytest.mark.slow

SPIN = "while True:\n    pass"


def catching(what, body=SPIN):
    return f"while True:\n    try:\n{textwrap.indent(body, ' ' * 8)}\n    except {what}:\n        pass"


LOOPS = {
    "plain": SPIN,
    "Exception": catching("Exception"),
    "BaseException": catching("BaseException", catching("BaseException")),
}
# The ledger runs its calls differently, and has its own tests. Plans have no code to loop in.
TASKS = {task.name: task for task in loading.tasks() if task.name != "ledger" and "def " in task.reference}
PANELS = {
    "cap_register": "cap_panel(CPRegister)",
    "breaker": "breaker_panel(CircuitBreaker)",
    "retry": "backoff_panel(Retry)",
    "restore": "backup_panel(plan_restore)",
    "objectives": "objectives_panel(worst_case)",
    "raft": "raft_panel(Raft)",
    "paxos": "paxos_panel(Proposer, Acceptor)",
    "vector_clock": "vector_clock_panel(VectorClock)",
    "cart": "cart_panel(Cart)",
}


@pytest.fixture(autouse=True)
def short_limits(monkeypatch):
    monkeypatch.setitem(Subject.__init__.__kwdefaults__, "answer_timeout_s", 0.3)
    monkeypatch.setattr(Watchdog.__init__, "__defaults__", (0.05, 8.0, HandlerTimeout))
    monkeypatch.setattr(learner.time_limit, "__defaults__", (0.2, 10.0))
    monkeypatch.setattr(cell, "LATEST", {})


def notebook(code):
    names = {"__name__": "__main__", "check": judging.check, "entered": bytearray()}  # a check would reset a list
    exec(compile(code, "<cell>", "exec"), names)
    return names


def looping(task, loop):
    """The reference solution, with the loop at the top of every function except constructors."""
    tree = ast.parse(task.reference)
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef) and not node.name.startswith("__"):
            node.body[:0] = ast.parse(f"if is_loaded:\n    entered.append(1)\n{textwrap.indent(loop, '    ')}").body
    return notebook(f"is_loaded = False\n{ast.unparse(tree)}\nis_loaded = True")


def running(names):
    stacks = [traceback.walk_stack(frame) for frame in sys._current_frames().values()]
    return [frame.f_code.co_name for stack in stacks for frame, _line in stack if frame.f_globals is names]


def failure(names, name, *objects):
    with pytest.raises(judging.CheckFailed) as failed:
        exec(f"check({name!r}, {', '.join(objects)})", names)
    return str(failed.value)


QUICK = {("breaker.http", "plain"), ("breaker.threshold", "BaseException"), ("raft.candidate", "BaseException")}


def cases_for(task):
    """Every loop for the first check, and one for each other check. The checks of one specification count as one."""
    distinct = {}
    for name in task.objects:
        distinct.setdefault(judging.find(name).pool or name, name)
    first, *others = distinct.values()
    return [(first, loop) for loop in LOOPS] + list(zip(others, itertools.cycle(LOOPS)))


CASES = sorted(QUICK.union(*map(cases_for, TASKS.values())))


@pytest.mark.parametrize(("name", "loop"), sampled(CASES, lambda *case: case in QUICK, lambda *case: "-".join(case)))
def test_a_loop_ends_with_its_check(name, loop):
    task = TASKS[name.partition(".")[0]]
    names = looping(task, LOOPS[loop])
    with suppress(judging.CheckFailed):
        exec(f"check({name!r}, {', '.join(task.objects[name])})", names)
    verdict = cell.LATEST[name]
    assert verdict.status == (judging.WRONG if names["entered"] else judging.RIGHT), verdict.message
    assert running(names) == [] and "Restart the kernel" not in verdict.message


@pytest.mark.parametrize(
    ("task", "loop"),
    sampled(
        [(task, loop) for task in PANELS for loop in LOOPS],
        lambda task, loop: task in ("breaker", "raft") and loop == "BaseException",
        lambda *case: "-".join(case),
    ),
)
def test_a_loop_ends_when_its_panel_times_out(task, loop):
    names = looping(TASKS[task], LOOPS[loop])
    names["widgets"] = widgets
    eval(f"widgets.{PANELS[task]}", names)
    assert names["entered"] and running(names) == []


@pytest.mark.thorough
@pytest.mark.parametrize("loop", LOOPS)
def test_a_loop_ends_when_the_bank_panel_times_out(loop):
    names = notebook(f"""{TASKS["resilience"].reference}
class Looping(PaymentBreaker):
    def pay(self, *args):
        entered.append(1)
{textwrap.indent(LOOPS[loop], " " * 8)}
""")
    panel = widgets.bank_panel(my_bank(names["Looping"], names["database_retry"], names["BULKHEADS"]))
    assert "Your code timed out" in str(panel.view) and running(names) == []


@pytest.mark.parametrize("name", sampled([["races"], ["probe_race"], ["unlocked"]], lambda name: name == "races"))
def test_a_call_that_spins_while_another_is_held_ends_with_its_check(name):
    names = notebook(f"""{TASKS["breaker"].reference}
class Spinning(CircuitBreaker):
    is_busy = False

    def call(self, request):
        while self.is_busy:
            entered[:] = [1]
        self.is_busy = True
        try:
            return super().call(request)
        finally:
            self.is_busy = False
""")
    failure(names, f"breaker.{name}", "Spinning")
    innermost = [frame for frame in sys._current_frames().values() if frame.f_globals is names]
    assert names["entered"] and innermost == []


@pytest.mark.parametrize("in_main_thread", [True, False])
def test_a_time_limit_ends_a_loop_that_catches_everything_and_restores_tracing(in_main_thread):
    names = notebook(f"def stubborn():\n{textwrap.indent(LOOPS['BaseException'], '    ')}")
    traces = []

    def run():
        before = sys.gettrace()
        with pytest.raises(HandlerTimeout):
            TimeLimit(0.05, 30.0).run(names["stubborn"])
        traces.append(sys.gettrace() is before)

    thread = threading.Thread(target=run)
    thread.run() if in_main_thread else (thread.start(), thread.join())
    assert traces == [True] and running(names) == []


@pytest.fixture
def one_call(monkeypatch):
    """A check that calls the learner's function once."""
    monkeypatch.setitem(CHECKS, "runaway.call", Check("runaway.call", "", lambda t, _case: t.call(t.objects[0]), [[]]))
    return "runaway.call"


@pytest.mark.filterwarnings("ignore::pytest.PytestUnhandledThreadExceptionWarning")  # Python itself ignores SystemExit
def test_threads_that_the_learner_started_end_too_and_release_their_locks(one_call):
    names = notebook("""
import threading
lock = threading.Lock()
def spin():
    with lock:
        while True:
            pass
def answer():
    thread = threading.Thread(target=spin, daemon=True)
    thread.start()
    while True:
        thread.join(0.01)
""")
    assert "did not return" in failure(names, one_call, "answer")
    assert running(names) == [] and not names["lock"].locked()


def test_interrupting_the_kernel_ends_the_loop(one_call, interruptible):
    names = notebook(f"def answer():\n    interrupt()\n{textwrap.indent(SPIN, '    ')}")
    names["interrupt"] = lambda: signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
    with pytest.raises(KeyboardInterrupt):
        exec(f"check({one_call!r}, answer)", names)
    assert running(names) == []


def test_a_deadlock_needs_no_restart(one_call):
    names = notebook("import threading\nlock = threading.Lock()\nlock.acquire()\ndef answer():\n    lock.acquire()")
    assert "Restart" not in failure(names, one_call, "answer")
    names["lock"].release()


@pytest.mark.thorough
def test_the_card_asks_for_a_restart_if_c_code_keeps_running(one_call):
    names = notebook("def answer():\n    hash_for_seconds('sha256', b'', b'', 20_000_000)")
    names["hash_for_seconds"] = hashlib.pbkdf2_hmac
    assert "Restart the kernel" in failure(names, one_call, "answer")
