"""The notebook's starter `BULKHEAD`, which earns nothing until the learner changes it."""

STARTER = {
    "pools": [{"name": "main", "threads": 8, "queue": 1000, "memory_mb": 2048}],
    "routes": {"api": "main", "reports": "main", "admin": "main"},
}
