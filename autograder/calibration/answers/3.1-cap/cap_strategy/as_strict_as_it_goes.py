"""Chooses the strictest settings that the requirements allow."""

STRICT = {"partition_read": "refuse", "partition_write": "refuse"}
GAME = ["oce", "asia", "us", "eu"]
NORTH = ["north", "city", "second"]
CAP_STRATEGY = {
    "position": STRICT | {"copies": GAME},
    "score": STRICT | {"copies": GAME, "merge": "counter"},
    "trade": STRICT | {"copies": ["eu", "us", "asia"], "read": 2, "write": 2, "merge": "none", "cache_s": 0.0},
    "allergies": {
        "copies": [*NORTH, "west"],
        "read": 3,
        "write": 3,
        "partition_read": "mark",
        "partition_write": "accept",
        "merge": "set",
    },
    "results": STRICT | {"copies": [*NORTH, "west"], "write": 2, "partition_write": "accept", "merge": "set"},
    "dispensing": STRICT
    | {"copies": [*NORTH, "west"], "read": 3, "write": 3, "partition_read": "mark", "merge": "none"},
    "files": STRICT | {"copies": ["eu"], "read": 1, "write": 1, "cache_s": float("inf")},
    "pages": {"copies": ["eu"], "partition_read": "mark", "cache_s": 55},
    "takedowns": {
        "copies": GAME[:3],
        "read": 2,
        "write": 2,
        "partition_read": "mark",
        "merge": "none",
        "cache_s": 30,
        "stale_s": 55,
    },
}
