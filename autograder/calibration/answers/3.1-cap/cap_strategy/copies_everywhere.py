"""A replica in every region, wherever that's allowed."""

WORLD, CLINICS = ("eu", "us", "asia", "oce"), ("city", "second", "west", "north")
CAP_STRATEGY = {
    "position": {"copies": WORLD},
    "score": {"copies": WORLD, "merge": "set"},
    "trade": {"copies": WORLD, "read": 3, "write": 3, "merge": "none", "partition_read": "mark"},
    "allergies": {
        "copies": CLINICS,
        "read": 3,
        "write": 2,
        "partition_read": "mark",
        "partition_write": "accept",
        "merge": "set",
    },
    "results": {"copies": CLINICS, "write": 3, "partition_write": "accept", "merge": "set"},
    "dispensing": {"copies": CLINICS, "read": 3, "write": 2, "partition_read": "mark", "merge": "none"},
    "files": {"copies": ["asia"], "cache_s": 600},
    "pages": {"copies": ["eu"], "partition_read": "serve", "cache_s": 45},
    "takedowns": {"copies": WORLD, "merge": "set", "stale_s": 55},
}
