"""Workers that take turns, for a browser: Python has one process there, and no other can be started or killed.

`take_turns` hands out parts as `run_on_workers` does, and tells the same of each attempt. What is computed is real, and
so are the seconds. The death of a worker is played: it gets its part, never answers, and the part goes to the next one.

`Client` has the calls of Dask's that the course makes. It stands there under Dask's name.
"""

from __future__ import annotations

import sys
import time
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from types import ModuleType
from typing import Any

from faultlab.i18n import _


def take_turns(
    function: Callable[[Any], Any], parts: Sequence[Any], workers: int, kill_after: int | None
) -> tuple[dict[int, Any], list[tuple[int, int, float, float, bool]]]:
    """The results by part, and each attempt: part, worker, when it began, how long it took, and whether it was done.

    Parts are missing if no worker is left. What `function` raises is raised."""
    print(
        _(
            "A browser can't start processes, so the workers run one at a time. To run them in parallel, install "
            "the course or open it on Binder."
        )
    )
    waiting, alive = deque(range(len(parts))), deque(range(workers))
    results: dict[int, Any] = {}
    attempts: list[tuple[int, int, float, float, bool]] = []
    began_s = time.perf_counter()
    while waiting and alive:
        part, worker = waiting.popleft(), alive.popleft()
        at_s = time.perf_counter() - began_s
        is_done = len(attempts) + 1 != kill_after
        if is_done:
            results[part] = function(parts[part])
            alive.append(worker)
        else:
            waiting.appendleft(part)
        attempts.append((part, worker, at_s, time.perf_counter() - began_s - at_s, is_done))
    return results, attempts


class Client:
    """`dask.distributed.Client`, as far as `map`, `submit`, `gather` and `shutdown` go: a future is its value."""

    def __init__(self, *_address: Any, **_how: Any) -> None:
        self.dashboard_link = _(
            "Dask can't run in a browser, so the tasks run in this page and there's no dashboard. To use Dask "
            "itself, install the course or open it on Binder."
        )

    def map(self, function: Callable[..., Any], *parts: Iterable[Any]) -> list[Any]:
        return [function(*given) for given in zip(*parts, strict=False)]

    def submit(self, function: Callable[..., Any], *given: Any, **named: Any) -> Any:
        return function(*given, **named)

    def gather(self, futures: Any) -> Any:
        return futures

    def shutdown(self) -> None:
        """Nothing runs."""

    close = shutdown

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *exc: object) -> None:
        """Nothing runs."""


def stand_for_dask() -> None:
    """Let `from dask.distributed import Client` find the one above."""
    package, module = ModuleType("dask"), ModuleType("dask.distributed")
    package.__path__ = []
    package.distributed, module.Client = module, Client  # type: ignore[attr-defined]
    sys.modules.setdefault("dask", package)
    sys.modules.setdefault("dask.distributed", module)
