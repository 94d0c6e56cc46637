"""Fully isolates only the reports. The API and admin page share the rest of the CPU."""

BULKHEAD = {
    "routes": {"admin": "admin", "reports": "reports", "api": "api"},
    "pools": [
        {"name": "admin", "threads": 4, "queue": 6, "connections": 2, "memory_mb": 512},
        {"name": "api", "threads": 21, "queue": 18, "connections": 8, "memory_mb": 1024},
        {"name": "reports", "threads": 9, "queue": 40, "connections": 6, "cpu_share": 0.3, "memory_mb": 6144},
    ],
}
