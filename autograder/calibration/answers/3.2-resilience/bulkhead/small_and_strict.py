"""Uses few threads, short queues, and a quota for every pool."""

BULKHEAD = {
    "pools": [
        {"name": "users", "threads": 14, "queue": 26, "connections": 8, "cpu_share": 0.7, "memory_mb": 600},
        {"name": "heavy", "threads": 8, "queue": 14, "connections": 6, "cpu_share": 0.25, "memory_mb": 5600},
        {"name": "quiet", "threads": 2, "queue": 8, "connections": 2, "cpu_share": 0.05, "memory_mb": 140},
    ],
    "routes": {"api": "users", "reports": "heavy", "admin": "quiet"},
}
