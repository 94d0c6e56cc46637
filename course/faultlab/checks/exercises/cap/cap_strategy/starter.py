"""The strategies that the learner inherits. Each would earn nothing even if it were graded."""

from typing import Any

from faultlab.models.cap_strategy import CLINIC, GAME

_REGIONS, _CLINICS = list(GAME.regions), list(CLINIC.regions)
STARTER: dict[str, dict[str, Any]] = {
    "position": {"replicas": ["eu", "us", "asia"], "read_quorum": 2, "write_quorum": 2},
    "score": {"replicas": _REGIONS, "read_quorum": 3, "write_quorum": 3},
    "trade": {"replicas": ["eu", "us"], "read_quorum": 2, "write_quorum": 2},
    "results": {"replicas": ["city", "second"], "partition_write": "accept"},
    "allergies": {"replicas": _CLINICS, "merge": "set", "partition_read": "mark_stale"},
    "dispensing": {"replicas": _CLINICS, "read_quorum": 3, "write_quorum": 3, "merge": "consensus",
                   "partition_write": "accept"},
    "files": {"replicas": ["eu"], "cache_ttl_s": 120},
    "pages": {"replicas": ["eu"], "cache_ttl_s": 120},
    "takedowns": {"replicas": _REGIONS, "max_staleness_s": 10},
}  # fmt: skip
