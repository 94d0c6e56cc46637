"""`north` has no replica of `dispensing`, and falls back on its expired cache with the default TTL of 0."""

GAME, CLINICS = ["eu", "us", "asia", "oce"], ["city", "second", "west", "north"]
MAJORITY = {"read_quorum": 2, "write_quorum": 2}
CAP_STRATEGY = {
    "position": {"replicas": GAME},
    "score": {"replicas": GAME, "merge": "counter"},
    "trade": {"replicas": GAME[:3], **MAJORITY, "merge": "consensus"},
    "results": {"replicas": CLINICS, "write_quorum": 2, "merge": "set", "partition_write": "accept"},
    "allergies": {
        "replicas": CLINICS,
        "read_quorum": 2,
        "write_quorum": 3,
        "merge": "set",
        "partition_read": "mark_stale",
        "partition_write": "accept",
    },
    "dispensing": {"replicas": CLINICS[:3], **MAJORITY, "merge": "consensus", "partition_read": "mark_stale"},
    "files": {"replicas": ["eu"], "cache_ttl_s": 86_400, "partition_read": "serve_stale"},
    "pages": {"replicas": ["eu"], "cache_ttl_s": 50, "partition_read": "serve_stale"},
    "takedowns": {
        "replicas": GAME[:3],
        **MAJORITY,
        "merge": "set",
        "partition_read": "serve_stale",
        "cache_ttl_s": 30,
        "max_staleness_s": 55,
    },
}
