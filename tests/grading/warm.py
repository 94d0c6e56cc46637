"""Run `python -m MODULE` in a fork of a process that has already imported nbgrader, which saves two seconds each time.

The hub, wheel, and ordinary-user tests start these commands the usual way, so a missing import still fails a test.
"""

import atexit
import gc
import multiprocessing
import os
import runpy
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

PRELOADED = ["nbgrader.apps", "autograder.cli", "autograder.nbgrader_ext.pipeline", "autograder.nbgrader_ext.feedback"]


def start(command, cwd, env, stdout=os.devnull, stderr=os.devnull):
    """Start a module with its arguments, in a new session. Its output goes to the two files."""
    context = multiprocessing.get_context("forkserver")
    context.set_forkserver_preload(PRELOADED)
    process = context.Process(target=_main, args=(list(command), cwd, env, stdout, stderr))
    process.start()
    return process


def run(command, cwd, env, timeout):
    """Like `subprocess.run` with captured text."""
    with tempfile.TemporaryDirectory() as folder:
        stdout, stderr = Path(folder, "stdout"), Path(folder, "stderr")
        process = start(command, cwd, env, stdout, stderr)
        process.join(timeout)
        if process.exitcode is None:
            process.kill()
            raise subprocess.TimeoutExpired(command, timeout)
        output = [path.read_text(encoding="utf-8") for path in (stdout, stderr)]
    return subprocess.CompletedProcess(command, process.exitcode, *output)


def _main(command, cwd, env, stdout, stderr):
    gc.freeze()  # scanning the inherited objects would copy every page that they're on
    os.setsid()
    os.chdir(cwd)
    os.environ.clear()
    os.environ.update(env)
    for descriptor, path in ((1, stdout), (2, stderr)):
        with open(path, "ab") as file:
            os.dup2(file.fileno(), descriptor)
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a test run in the background ignores it
    sys.argv = command
    try:
        runpy.run_module(command[0], run_name="__main__", alter_sys=True)
    finally:
        atexit._run_exitfuncs()  # multiprocessing skips them, and they remove the sandbox's folders
