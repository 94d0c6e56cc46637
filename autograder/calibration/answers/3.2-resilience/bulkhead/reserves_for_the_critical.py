"""Reserves what the API and the admin page need, and leaves the other connections and CPU to the reports."""

BULKHEAD = {
    "pools": [
        {"name": "api", "threads": 14, "queue": 45, "connections": 8, "cpu_share": 0.7, "memory_mb": 512},
        {"name": "reports", "threads": 11, "queue": 12, "memory_mb": 8192},
        {"name": "admin", "threads": 2, "queue": 16, "connections": 2, "cpu_share": 0.04, "memory_mb": 160},
    ],
    "routes": {"api": "api", "reports": "reports", "admin": "admin"},
}
