"""The checks, one folder per exercise.

A check is named "<topic>.<behavior>", and importing a topic's module registers all of its checks. The other modules
in an exercise's folder support those.
"""

# Each topic's module, relative to this package.
TOPICS = {
    "alert": "_operations._alert",
    "canary": "_operations._canary",
    "lag_guard": "_safeguards.lag_guard",
    "lease": "_safeguards.lease",
    "rescue": "_safeguards.rescue",
    "restart": "_safeguards.restart",
    "backup_plan": "backup.backup_plan",
    "objectives": "backup.objectives",
    "restore": "backup.restore",
    "audit": "bank.audit",
    "cap": "bank.cap",
    "consistency": "bank.consistency",
    "documents": "bank.documents",
    "recovery": "bank.recovery",
    "resilience": "bank.resilience",
    "cap_register": "cap.cap_register",
    "cap_strategy": "cap.cap_strategy",
    "paxos": "consensus.paxos",
    "raft": "consensus.raft",
    "raft_scenario": "consensus.raft_scenario",
    "cart": "consistency.cart",
    "or_set": "consistency.or_set",
    "pn_counter": "consistency.pn_counter",
    "resolution": "consistency.resolution",
    "vector_clock": "consistency.vector_clock",
    "critical": "disaster_recovery.critical_path",
    "dr_plan": "disaster_recovery.dr_plan",
    "failover": "disaster_recovery.failover",
    "ledger": "ledger.checks",
    "drill": "_operations._drills",
    "balancer": "replication.balancer",
    "hunt": "replication.hunt",
    "map_reduce": "replication.map_reduce",
    "quorum_log": "replication.quorum_log",
    "session": "replication.session",
    "takeover": "replication.takeover",
    "breaker": "resilience.breaker",
    "bulkhead": "resilience.bulkhead",
    "retry": "resilience.retry",
}
