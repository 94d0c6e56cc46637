"""A replica in every region, wherever that's allowed."""

WORLD, CLINICS = ("eu", "us", "asia", "oce"), ("city", "second", "west", "north")
CAP_STRATEGY = {
    "position": {"copies": WORLD},
    "score": {"copies": WORLD, "partition_read": "mark", "merge": "counter"},
    "trade": {"copies": WORLD, "read": 3, "write": 2, "merge": "none", "partition_read": "mark"},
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
    "files": {"copies": ["us"], "partition_read": "mark", "cache_s": 3_600},
    "pages": {"copies": ["eu"], "partition_read": "serve", "cache_s": 45},
    "takedowns": {
        "copies": WORLD,
        "read": 2,
        "write": 3,
        "partition_read": "serve",
        "merge": "set",
        "cache_s": 30,
        "stale_s": 55,
    },
}
