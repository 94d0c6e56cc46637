"""Interactive panels. Each has a folder with its Python, its drawing code (`picture.js`), and its `style.css`.

A notebook opens a panel in one line: `breaker_panel()`, or `breaker_panel(MyBreaker)` to run the learner's class
instead of the reference model. `kit` has the shared code. Panels are imported lazily, so a notebook loads only what it
uses.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    # Type checkers can't follow lazy exports. These are the panels that take the simulator's results.
    from faultlab.widgets.consistency import history_panel as history_panel
    from faultlab.widgets.kit.player import trace_panel as trace_panel
    from faultlab.widgets.kit.player import world_panel as world_panel

_TOPICS = {
    "breaker_panel": "breaker",
    "backoff_panel": "backoff",
    "bulkhead_panel": "bulkhead",
    "timeouts_panel": "timeouts",
    "stack_panel": "stack",
    "raft_panel": "raft",
    "elections_panel": "elections",
    "raft_scenario_panel": "raft_scenario",
    "etcd_panel": "etcd",
    "postgres_panel": "postgres",
    "places_panel": "places",
    "paxos_panel": "paxos",
    "trace_panel": "kit.player",
    "world_panel": "kit.player",
    "generals_panel": "generals",
    "two_generals_panel": "two_generals",
    "vector_clock_panel": "vector_clock",
    "history_panel": "consistency",
    "crdt_panel": "crdt",
    "resolution_panel": "resolution",
    "cap_panel": "cap",
    "cash_machine_panel": "cash_machine",
    "pacelc_panel": "pacelc",
    "convergence_panel": "convergence",
    "cart_merge_panel": "cart_merge",
    "cart_panel": "cart",
    "quorum_panel": "quorum",
    "backup_panel": "backup",
    "strategies_panel": "strategies",
    "failover_panel": "failover",
    "objectives_panel": "objectives",
    "regions_panel": "regions",
    "task_queue_panel": "task_queue",
    "replication_panel": "replication",
    "balancing_panel": "balancing",
    "map_reduce_panel": "map_reduce",
    "takeover_panel": "takeover",
    "bank_panel": "bank",
    "oncall_drill": "oncall",
    "approaches_table": "comparisons",
    "backoff_table": "comparisons",
    "overload_table": "comparisons",
    "orders_table": "comparisons",
    "backups_table": "comparisons",
    "failovers_table": "comparisons",
    "result_card": "results",
}

__all__ = list(_TOPICS)


def __getattr__(name: str) -> Any:
    if name not in _TOPICS:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module(f".{_TOPICS[name]}", __name__), name)


def __dir__() -> list[str]:
    return sorted([*globals(), *_TOPICS])
