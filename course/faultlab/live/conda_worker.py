"""Download and unpack one conda environment with py-rattler. `conda.py` runs this file as a child process.

It's a separate process because rattler's threads can't be interrupted from Python and can crash the interpreter on
exit, and because a notebook kernel already has an event loop. The request is one line of JSON on stdin. Each line on
stdout is a JSON report: progress as {"bytes", "total"}, and finally either {"installed"} or {"error", "detail"}.
"""

import asyncio
import contextlib
import itertools
import json
import os
import sys
import threading
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any


class MissingPin(Exception):
    """The channel lacks a pinned build, or lists it with a different digest."""


def report(**fields: Any) -> None:
    os.write(1, f"{json.dumps(fields)}\n".encode())  # one write, because rattler reports from several threads


class Reporter:
    """Forwards rattler's download progress to the parent. rattler ignores the callbacks that aren't defined here."""

    def __init__(self, records: Sequence[Any]) -> None:
        self.total = sum(record.size or 0 for record in records)
        self.received: dict[int, int] = {}  # bytes so far, by download

    def on_populate_cache_start(self, operation: int, package_name: str) -> int:
        return operation

    def on_download_start(self, cache_entry: int) -> int:
        return cache_entry

    def on_download_progress(self, download_idx: int, progress: int, total: int | None) -> None:
        self.received[download_idx] = progress
        report(bytes=sum(self.received.copy().values()), total=self.total)  # Other threads may be adding to it.


async def solve(channel: Any, gateway: Any, specs: Sequence[str], pins: Mapping[str, str]) -> list[Any]:
    import rattler

    if not pins:
        virtual_packages = rattler.VirtualPackage.detect()
        return await rattler.solve([channel], specs, gateway, virtual_packages=virtual_packages)
    # The pins include every dependency, so there's nothing to solve.
    platforms = [rattler.Subdir.current(), "noarch"]
    names = sorted({file_name.rsplit("-", 2)[0] for file_name in pins})  # a file is name-version-build.conda
    available = itertools.chain.from_iterable(await gateway.query([channel], platforms, names, recursive=False))
    pinned = {r.file_name: r for r in available if r.sha256 and pins.get(r.file_name) == r.sha256.hex()}
    if missing := pins.keys() - pinned.keys():
        raise MissingPin(min(missing))
    return list(pinned.values())


async def install(request: dict[str, Any]) -> None:
    import rattler
    from rattler.package_streaming import download_bytes

    staging = Path(request["staging"])
    channel = rattler.Channel(request["channel"])
    client = rattler.Client()  # no retries: when we're offline, the lab should fall back right away

    # Some firewalls drop packets instead of rejecting them. Request a tiny file; any response will do, even a 404.
    with contextlib.suppress(RuntimeError):
        await asyncio.wait_for(download_bytes(client, f"{channel.base_url}notices.json"), request["connect_timeout_s"])

    gateway = rattler.Gateway(cache_dir=staging / "repodata", client=client)
    solving = solve(channel, gateway, request["specs"], request["pins"])
    records = await asyncio.wait_for(solving, request["stall_timeout_s"])
    reporter = Reporter(records)
    installing = asyncio.ensure_future(
        rattler.install(
            records,
            target_prefix=staging / "env",
            alternative_target_prefix=request["prefix"],
            cache_dir=staging / "packages",
            execute_link_scripts=False,
            client=client,
            reporter=reporter,
        )
    )
    while not installing.done():  # Time out only if the download stops making progress.
        received_before = reporter.received.copy()
        await asyncio.wait([installing], timeout=request["stall_timeout_s"])
        if not installing.done() and reporter.received == received_before:
            raise TimeoutError
    installing.result()


def classify(error: Exception) -> str:
    """Return the key in `conda.ERRORS` for `error`. Only the text of rattler's errors shows that we're offline."""
    if isinstance(error, MissingPin):
        return "pin"
    if type(error).__name__ == "SolverError":
        return "no_build"
    offline = "error sending request" in str(error) and "certificate" not in str(error)
    return "unreachable" if offline or isinstance(error, TimeoutError) else "failed"


def exit_with_parent() -> None:
    sys.stdin.read()
    os._exit(1)


async def main() -> None:
    request = json.loads(sys.stdin.readline())
    threading.Thread(target=exit_with_parent, daemon=True).start()
    try:
        await install(request)
        report(installed=True)
    except Exception as error:
        root_cause = (str(error).strip() or repr(error)).splitlines()[-1].removeprefix("Caused by: ")
        report(error=classify(error), detail=root_cause)
    os._exit(0)


if __name__ == "__main__":
    asyncio.run(main())
