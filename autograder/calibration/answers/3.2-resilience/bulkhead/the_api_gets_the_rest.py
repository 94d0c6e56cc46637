"""Caps the reports and the admin page, and leaves the other connections and CPU to the API."""

BULKHEAD = {
    "pools": [
        {"name": "api", "threads": 18, "queue": 30, "memory_mb": 2048},
        {"name": "reports", "threads": 7, "queue": 25, "connections": 6, "cpu_share": 0.26, "memory_mb": 5120},
        {"name": "admin", "threads": 3, "queue": 8, "connections": 2, "cpu_share": 0.04, "memory_mb": 256},
    ],
    "routes": {"api": "api", "reports": "reports", "admin": "admin"},
}
