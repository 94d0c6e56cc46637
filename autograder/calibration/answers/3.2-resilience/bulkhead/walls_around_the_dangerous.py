"""Caps the CPU of the two heavy workloads, and leaves the rest to the admin page."""

BULKHEAD = {
    "routes": {"admin": "admin", "reports": "reports", "api": "api"},
    "pools": [
        {"name": "admin", "threads": 4, "queue": 6, "connections": 2, "memory_mb": 512},
        {"name": "api", "threads": 21, "queue": 18, "connections": 8, "cpu_share": 0.68, "memory_mb": 1024},
        {"name": "reports", "threads": 9, "queue": 40, "connections": 6, "cpu_share": 0.26, "memory_mb": 6400},
    ],
}
