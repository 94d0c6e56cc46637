"""How long `faultlab test-client` takes, and whether it accuses a careful client on a loaded machine.

make bench BENCH=client           the times, on an idle machine
make bench BENCH="client load"    50 runs of each careful client, beside busy processes
"""

import os
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import goals

SAMPLES = Path(__file__).parents[1] / "unit" / "live" / "client_review" / "samples"
CAREFUL = {"httpx": ["careful:charge"], "Node.js": ["--", "node", "careful.mjs", "{url}"]}
USUAL = {
    "requests": ["usual:with_requests"],
    "tenacity": ["usual:with_tenacity"],
    "aiohttp": ["usual:with_aiohttp"],
    "curl": ["--", "curl", "--retry", "3", "-d", "amount=5", "{url}"],
}
RUNS, RUNS_AT_ONCE = 50, 4


def status_of(client, deadline_s=3):
    command = ["faultlab", "test-client", "--deadline", str(deadline_s), *client]
    done = subprocess.run(command, cwd=SAMPLES, capture_output=True, text=True)
    if done.returncode and client in CAREFUL.values():
        print(done.stdout or done.stderr)
    return done.returncode


def measure_times():
    for deadline_s in (3, 30):
        for name, client in (USUAL | CAREFUL).items():
            started_at = time.monotonic()
            assert status_of(client, deadline_s) in (0, 1)
            over_s = time.monotonic() - started_at - deadline_s
            goals.at_most(f"{name}, seconds past a deadline of {deadline_s} s", over_s, 10)


def count_accusations():
    busy = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(2 * os.process_cpu_count())]
    try:
        for name, client in CAREFUL.items():
            with ThreadPoolExecutor(RUNS_AT_ONCE) as pool:
                failed = sum(map(bool, pool.map(status_of, [client] * RUNS)))
            goals.at_most(f"{name}, failed runs out of {RUNS} at a load of {os.getloadavg()[0]:.0f}", failed, 0)
    finally:
        for process in busy:
            process.kill()


if __name__ == "__main__":
    count_accusations() if sys.argv[1:] == ["load"] else measure_times()
    sys.exit(goals.exit_status())
