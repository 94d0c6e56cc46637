"""Real servers that fail on command, and a fault proxy that can break the connection to any of them.

The rest of the package runs in virtual time. Here, a policy runs against real software and its usual clients: HTTP,
SMTP (aiosmtpd), S3 (moto), and Redis, each on a free loopback port. Only the backoff between attempts stays on the
virtual clock, so a policy that waits 30 s can be tested in milliseconds.

    with SMTPServer() as mail, FaultProxy(mail, plan=["lose_reply"]) as proxy:
        proxy.operation("<receipt-1@shop.example>")      # raises SMTPError(0, "after_data")
        mail.accepted("<receipt-1@shop.example>")        # 1: the email was accepted anyway

The servers and the proxy are context managers, which stop their threads and free their ports on exit.

The other labs have no fault plan, and kill real processes instead:

- `EtcdCluster` runs a three-node Raft cluster, and `etcd_lock()` shows why a lock on it needs a fencing token.
- `postgres_lab()` runs a database with backups and a standby.
- `sentinel_failover()` kills a Redis primary and measures the failover.
- `run_on_workers()` runs tasks on worker processes and can kill one of them.
- `NodeCluster` runs the simulator's `Node` classes, unchanged, as real processes.
- `review_client()` runs your own HTTP client against misbehaving servers, and judges what it does.

Modules load on first use, and heavy libraries load when a server starts. A browser has no processes or sockets, so
`browser.py` provides substitutes.
"""

from importlib import import_module
from typing import Any

from faultlab.sim.ticks import NEEDED as IN_BROWSER

if IN_BROWSER:
    from faultlab.live.turns import stand_for_dask

    stand_for_dask()

_EXPORTS = {
    "client_review.options": ["ClientReviewError"],
    "client_review.review": ["ClientReview", "review_client"],
    "etcd_cluster": ["EtcdCluster", "EtcdError"],
    "etcd_fencing": ["etcd_lock"],
    "etcd_run": ["Recording", "failover_recording", "failover_run"],
    "http_server": ["HTTPServer"],
    "local_dask": ["dask_client"],
    "nodes.cluster": ["NodeCluster"],
    "nodes.drill": ["kill_leaders"],
    "nodes.errors": ["ClusterError", "RejectedError"],
    "payments.drill": ["payment_drill"],
    "postgres.failover": ["Failover", "recorded_failovers"],
    "postgres.lab": ["PostgresLab"],
    "postgres.ledger": ["BankLedger"],
    "postgres.recorded": ["bank_ledger", "postgres_failover", "postgres_lab", "postgres_stale_reads"],
    "postgres.stale_reads": ["StaleReads"],
    "postgres.untrusted": ["scratch_database"],
    "proxy": ["FaultProxy"],
    "redis_sentinel": ["SentinelFailover", "sentinel_failover"],
    "redis_server": ["RedisServer"],
    "s3_server": ["S3Server"],
    "server": ["PATIENCE_S", "TIMEOUT_S", "Plan"],
    "smtp_server": ["SMTPServer"],
    "workers": ["WorkerRun", "run_on_workers"],
}
_MODULES = {name: module for module, names in _EXPORTS.items() for name in names}

__all__ = list(_MODULES)


def __getattr__(name: str) -> Any:
    if name not in _MODULES:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module(f"{__name__}.{_MODULES[name]}"), name)


def __dir__() -> list[str]:
    return sorted({*globals(), *_MODULES})
