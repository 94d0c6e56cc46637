"""`faultlab test-client` and `review_client`, from start to finish, on real libraries."""

import importlib.metadata
import json
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

import psutil
import pytest

from faultlab.live import conda, review_client
from faultlab.live.watchdog import is_alive
from tests.servers import require
from web.tools import NODE_SPEC

pytestmark = pytest.mark.slow

SAMPLES = Path(__file__).with_name("samples")
COMMAND = [str(Path(sys.executable).with_name("faultlab")), "--language", "en", "test-client"]
DUPLICATES = {("duplicate_write", scenario) for scenario in ("lost_reply", "reset_on_reuse", "hang")}
STUCK = {("missed_deadline", "hang"), ("missed_deadline", "drip")}


def run(*arguments, cwd=SAMPLES, **variables):
    environment = {**os.environ, "VIRTUAL_ENV": "", **variables}
    return subprocess.run([*COMMAND, *arguments], cwd=cwd, env=environment, capture_output=True, text=True)


def findings(*arguments, **options):
    done = run("--json", "--deadline", "3", *arguments, **options)
    assert done.returncode in (0, 1), done.stderr
    report = json.loads(done.stdout)
    assert done.returncode == bool(report["findings"]) and "10 of 10 scenarios done" in done.stderr
    assert all(call["attempts"] for call in report["calls"])
    found = {(finding["kind"], finding["scenario"]) for finding in report["findings"]}
    # A busy machine may hide lockstep, but it must not turn it into a clean result.
    is_herd_clean = ("lockstep", "herd") not in found and "herd" not in [one["scenario"] for one in report["cant_tell"]]
    return found - {("lockstep", "herd")}, is_herd_clean


def test_requests_with_retries_duplicates_posts_and_obeys_any_retry_after(tmp_path):
    found, is_herd_clean = findings("usual:with_requests", cwd=tmp_path, PYTHONPATH=str(SAMPLES))
    assert found >= DUPLICATES | {("missed_deadline", "drip"), ("missed_deadline", "retry_after_hour")}
    assert {kind for kind, _scenario in found} == {"duplicate_write", "missed_deadline"} and not is_herd_clean


def test_tenacity_around_httpx_retries_everything():
    found, is_herd_clean = findings("usual:with_tenacity")
    early = {("early_retry", "retry_after_seconds"), ("early_retry", "retry_after_date")}
    assert found == DUPLICATES | early | {("missed_deadline", "drip"), ("retried_permanent_error", "permanent_error")}
    assert not is_herd_clean


def test_aiohttp_waits_too_long_by_default():
    assert findings("usual.py:with_aiohttp") == (STUCK, True)


def test_curl_resends_a_post_on_a_reused_connection_and_bypasses_a_proxy():
    found, _is_herd_clean = findings("--", "curl", "-d", "amount=5", "{url}", "{url}", http_proxy="invalid://")
    assert found == STUCK | DUPLICATES - {("duplicate_write", "hang")}


def test_a_careful_async_client_has_no_findings():
    assert findings("careful:charge")[0] == set()


def test_a_careful_node_client_has_no_findings_unless_its_key_is_in_the_wrong_header():
    node = require(lambda: conda.install("Node.js", [NODE_SPEC])) / "node"
    command = [node, SAMPLES / "careful.mjs", "{url}"]
    assert review_client(command, deadline_s=3)
    [finding] = review_client(command, deadline_s=3, key_header="X-Key").findings
    assert finding.scenario == "lost_reply" and "deduplicates by idempotency-key" in finding.evidence


@pytest.mark.parametrize("mode", ["prepend", "importlib"])
def test_pytest_shows_the_report_for_a_function_that_the_test_defines(tmp_path, mode):
    (tmp_path / "test_shop.py").write_text(
        "import urllib.request\nfrom faultlab.live import review_client\n"
        "def charge(url): urllib.request.urlopen(url, b'').read()\n"
        "def test_charge(): assert review_client(lambda url: charge(url), deadline_s=1)\n"
    )
    command = [sys.executable, "-m", "pytest", f"--import-mode={mode}", "-p", "no:cacheprovider"]
    output = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True).stdout
    assert "1 failed" in output and output.count("POST takes effect, but the server never replies") == 1


def test_a_client_that_cannot_be_tested_exits_with_2():
    done = run("--deadline", "soon", "careful:charge")
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr == "Error: The deadline must be a number of seconds from 0.1 to 600, not 'soon'.\n"
    assert "Put -- before the command" in run("curl", "-m", "1", "{url}").stderr


def test_the_command_needs_only_the_libraries_that_the_guide_installs():
    guide = (Path(__file__).parents[4] / "docs" / "test-client.md").read_text("utf-8")
    listed = re.search(r"^pip install ([a-z].*)", guide, re.MULTILINE)[1].split()
    script = (
        "import atexit, sys; before = set(sys.modules); from faultlab_launcher import main\n"
        "atexit.register(lambda: print(*{name.partition('.')[0] for name in set(sys.modules) - before})); main()"
    )
    command = [sys.executable, "-c", script, "-l", "ru", "test-client", "--deadline", "1", "curl {url}"]
    imported = subprocess.run(command, capture_output=True, text=True).stdout.splitlines()[-1].split()
    installed = set(importlib.metadata.packages_distributions()) - {"faultlab", "faultlab_launcher", "autograder"}
    assert "h11" in imported and installed.intersection(imported) <= {*listed, "pytz"}  # Babel can do without pytz.


# It ignores the usual signals, and starts a daemon in another session.
STUBBORN = """
import os, pathlib, signal, sys, time, urllib.request
signal.signal(signal.SIGINT, signal.SIG_IGN)
signal.signal(signal.SIGTERM, signal.SIG_IGN)
is_daemon = os.fork() == 0
if is_daemon and sys.argv[2] == "True":
    os.setsid()
pathlib.Path(str(os.getpid())).touch()
time.sleep(300) if is_daemon else urllib.request.urlopen(sys.argv[1]).read()
"""


@pytest.mark.parametrize("signum", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGKILL])
def test_no_process_is_left_behind(tmp_path, signum):
    can_clean_up = signum != signal.SIGKILL
    client = [sys.executable, "-c", STUBBORN, "{url}", str(can_clean_up)]
    command = [*COMMAND, "--deadline", "100", "--", *client]
    with subprocess.Popen(command, cwd=tmp_path, stderr=subprocess.PIPE, text=True) as tool:
        assert any("8 of 10" in line for line in tool.stderr)  # all but the hang and the drip
        pids = [child.pid for child in psutil.Process(tool.pid).children()]
        tool.send_signal(signum)
        assert "Traceback" not in tool.stderr.read()
    assert tool.returncode == (130 if can_clean_up else -signum)
    pids += [int(path.name) for path in tmp_path.iterdir()]
    give_up_at = time.monotonic() + 30
    while any(map(is_alive, pids)) and time.monotonic() < give_up_at:
        time.sleep(0.05)
    assert len(pids) > 10 and not any(map(is_alive, pids))
