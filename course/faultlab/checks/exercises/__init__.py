"""The checks, with a folder for each exercise, and inside it a folder for each task.

A check is named "<topic>.<behavior>", and a task's folder is named for its topic. These file names mean the same in
every task that has them:

    checks      registers the task's checks when it's imported
    rules       what a correct answer must satisfy
    long_runs   the generated hidden cases
    diagnosis   explains a failure
    workbench   the design workbench for a plan

An exercise's `plan_schema` parses its plan, and `plan_report` shows the plan's results in a notebook.
"""

# Each topic's module, relative to this package.
TOPICS = {
    "backup_plan": "backup.backup_plan.checks",
    "objectives": "backup.objectives.checks",
    "restore": "backup.restore.checks",
    "audit": "bank.audit.checks",
    "cap": "bank.cap.checks",
    "consistency": "bank.consistency.checks",
    "documents": "bank.documents.checks",
    "recovery": "bank.recovery.checks",
    "resilience": "bank.resilience.checks",
    "cap_register": "cap.cap_register.checks",
    "cap_strategy": "cap.cap_strategy.checks",
    "paxos": "consensus.paxos.checks",
    "raft": "consensus.raft.checks",
    "raft_scenario": "consensus.raft_scenario.checks",
    "cart": "consistency.cart.checks",
    "or_set": "consistency.or_set.checks",
    "pn_counter": "consistency.pn_counter.checks",
    "resolution": "consistency.resolution.checks",
    "vector_clock": "consistency.vector_clock.checks",
    "critical": "disaster_recovery.critical.checks",
    "dr_plan": "disaster_recovery.dr_plan.checks",
    "failover": "disaster_recovery.failover.checks",
    "lag_guard": "disaster_recovery.safeguards.lag_guard",
    "lease": "disaster_recovery.safeguards.lease",
    "rescue": "disaster_recovery.safeguards.rescue",
    "restart": "disaster_recovery.safeguards.restart",
    "ledger": "ledger.checks",
    "alert": "operations.alert.checks",
    "canary": "operations.canary.checks",
    "drill": "operations.drill.checks",
    "balancer": "replication.balancer.checks",
    "hunt": "replication.hunt.checks",
    "map_reduce": "replication.map_reduce.checks",
    "quorum_log": "replication.quorum_log.checks",
    "session": "replication.session.checks",
    "takeover": "replication.takeover.checks",
    "breaker": "resilience.breaker.checks",
    "bulkhead": "resilience.bulkhead.checks",
    "retry": "resilience.retry.checks",
}
