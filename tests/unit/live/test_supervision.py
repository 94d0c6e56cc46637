"""The watchdog and the child-process wrapper: nothing outlives its owner, however the owner exits."""

import os
import signal
import subprocess
import sys
import time

import pytest

from faultlab.live import watchdog as live_watchdog
from faultlab.live.child import PythonChild
from faultlab.live.watchdog import Watchdog, is_alive

SLEEP = ["sleep", "60"]
# Records which signal stopped it, and whether its folder still existed.
SERVER = """
import os, signal, sys, time
def stop(number, frame):
    time.sleep(0.1)
    print(signal.Signals(number).name, os.path.isdir(sys.argv[1]), flush=True)
    os._exit(0)
signal.signal(signal.SIGINT, stop)
signal.signal(signal.SIGQUIT, stop)
print("ready", flush=True)
time.sleep(60)
"""
EVALUATOR = """
import os
from faultlab.live.child import Parent
parent = Parent(on_disconnect=lambda: os._exit(7))
while True:
    parent.respond(eval(parent.receive()))
"""
OWNER = f"""
import os, signal, sys, time
from pathlib import Path
from faultlab.live.child import PythonChild
from faultlab.live.watchdog import Watchdog

folder, log = map(Path, sys.argv[1:])
watchdog = Watchdog(folder, server=[sys.executable, "-c", {SERVER!r}, folder], log=log, stop_signal="QUIT")
server = watchdog.start_server()
while not watchdog.read_log():
    time.sleep(0.01)
watched = PythonChild("-c", {EVALUATOR!r}, watchdog=watchdog)
grandchild = watched.call("os.spawnlp(os.P_NOWAIT, 'sleep', 'sleep', '60')")
os.kill(server, signal.SIGSTOP)
os.kill(watched.pid, signal.SIGSTOP)
fork = os.fork() or (time.sleep(60), os._exit(0))
unwatched = PythonChild("-c", {EVALUATOR!r})
print(fork, server, watched.pid, grandchild, unwatched.pid, flush=True)
unwatched.call("os.kill(os.getppid(), 9) or __import__('time').sleep(60)")
"""


def wait_until(condition):
    end_s = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < end_s
        time.sleep(0.01)


@pytest.fixture
def folder(tmp_path):
    path = tmp_path / "shared" / "a folder"
    path.mkdir(parents=True)
    return path


@pytest.mark.slow
def test_a_sigkill_leaves_nothing_behind_despite_paused_children_and_a_fork(folder, tmp_path):
    log = tmp_path / "log"
    with subprocess.Popen([sys.executable, "-c", OWNER, folder, log], stdout=subprocess.PIPE) as owner:
        fork, *pids = map(int, owner.stdout.readline().split())
        try:
            assert owner.wait(30) == -signal.SIGKILL
            wait_until(lambda: not folder.exists() and not any(map(is_alive, pids)))
        finally:
            os.kill(fork, signal.SIGKILL)
    assert log.read_text().splitlines() == ["ready", "SIGQUIT True"]
    assert folder.parent.exists()


@pytest.mark.slow
@pytest.mark.parametrize("shell", ["sh", "bash"])  # macOS's sh is bash in POSIX mode
def test_end_sends_the_given_signal_and_waits_for_the_server(folder, tmp_path, shell):
    server = [sys.executable, "-c", SERVER, folder]
    watchdog = Watchdog(folder, server=server, log=tmp_path / "log", stop_signal="QUIT", executable=shell)
    pid = watchdog.start_server()
    wait_until(watchdog.read_log)
    watchdog.end("INT")
    assert watchdog.read_log().splitlines() == ["ready", "SIGINT True"]
    assert not is_alive(pid) and not folder.exists()
    watchdog.end()


def test_a_restart_replaces_the_server_and_keeps_its_folder(folder):
    watchdog = Watchdog(folder, server=SLEEP)
    old, new = watchdog.start_server(), watchdog.start_server()
    assert not is_alive(old) and is_alive(new) and folder.exists()
    watchdog.end()


def test_a_shared_parent_folder_goes_with_the_last_watchdog(folder):
    sibling = folder.with_name("sibling")
    sibling.mkdir()
    Watchdog(folder, remove_parent=True).end()
    assert list(folder.parent.iterdir()) == [sibling]
    Watchdog(sibling, remove_parent=True).end()
    assert not folder.parent.exists()


@pytest.mark.filterwarnings("ignore::ResourceWarning")
def test_a_dropped_watchdog_cleans_up(folder):
    pid = Watchdog(folder, server=SLEEP).start_server()
    wait_until(lambda: not folder.exists())
    assert not is_alive(pid)


def test_the_shell_cleans_up_even_if_the_owner_is_gone_before_it_reports_the_pid(folder):
    command = ["sh", "-c", live_watchdog.SCRIPT, "sh", folder, "", os.devnull, "KILL", *SLEEP]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as shell:
        shell.stdout.close()
        shell.stdin.write(b"start\n")
    assert not folder.exists()


def test_a_forgotten_group_is_left_alone():
    watchdog = Watchdog()
    watched, forgotten = (subprocess.Popen(SLEEP, start_new_session=True) for _process in range(2))
    watchdog.watch(watched.pid)
    watchdog.watch(forgotten.pid)
    watchdog.forget(forgotten.pid)
    watchdog.end()
    forgotten.terminate()
    assert (watched.wait(30), forgotten.wait(30)) == (-signal.SIGKILL, -signal.SIGTERM)


@pytest.mark.slow
def test_a_child_can_print_between_responses_and_gets_time_to_exit(capfd):
    child = PythonChild("-c", EVALUATOR)
    assert child.call("os.write(1, b'noise')") == 5
    child.stop(grace_s=30)
    assert child.returncode == 7 and capfd.readouterr() == ("", "noise")
    with pytest.raises(ConnectionError):
        child.call("1")


@pytest.mark.slow
def test_a_crash_is_a_connection_error_and_stop_kills_what_a_watched_child_started():
    watchdog = Watchdog()
    child = PythonChild("-c", EVALUATOR, watchdog=watchdog)
    grandchild = child.call("os.spawnlp(os.P_NOWAIT, 'sleep', 'sleep', '60')")
    with pytest.raises(ConnectionError):
        child.call("os._exit(1)")
    child.stop()
    wait_until(lambda: not is_alive(grandchild))
    watchdog.end()
