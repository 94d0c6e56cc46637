"""Has no CPU quotas. With so few threads, the reports can't take the API's cores."""

BULKHEAD = {
    "pools": [
        {"name": "api", "threads": 18, "queue": 30, "connections": 7},
        {"name": "reports", "threads": 7, "queue": 25, "connections": 7, "memory_mb": 4096},
        {"name": "admin", "threads": 3, "queue": 8, "connections": 2},
    ],
    "routes": {"api": "api", "reports": "reports", "admin": "admin"},
}
