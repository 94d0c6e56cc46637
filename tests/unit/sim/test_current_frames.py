"""Reading other threads' stacks doesn't deadlock with the garbage collector."""

import subprocess
import sys

import pytest

MANY_THREADS = """
import gc, threading, time
from autograder.calibration.harness import stop_threads
from faultlab.checks.runtime.program import Program

gc.callbacks.append(lambda *_details: time.sleep(0.001))  # lets another thread run in the middle of a collection
never = threading.Event()
for _thread in range(1000):
    threading.Thread(target=never.wait, daemon=True).start()

def churn():
    while True:
        threading.Thread(target=len, args=("",), daemon=True).start()

def block():
    lock = threading.Lock()
    with lock, lock:
        pass

threading.Thread(target=churn, daemon=True).start()
for _attempt in range(3):
    exec(CALL)
print(gc.isenabled())
"""
CALLS = {
    "calibration": "stop_threads({})",
    "stuck_case": "Program({'block': block}, '', 10, 0.05, 0.05, 30).run(['block()'])",
}


@pytest.mark.parametrize("caller", CALLS)
def test_reading_stacks_does_not_deadlock_while_threads_start_and_exit(caller):
    script = f"CALL = {CALLS[caller]!r}\n{MANY_THREADS}"
    process = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, timeout=60)
    assert process.stdout.split() == ["True"], process.stderr[-500:]
