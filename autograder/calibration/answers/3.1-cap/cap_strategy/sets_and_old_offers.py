"""Copies are sets, and a player may see an offer that is gone: nothing is sold twice all the same."""

GAME, CLINICS = {"eu", "us", "asia", "oce"}, {"city", "second", "west", "north"}
AGREED = {"read": 2, "write": 3, "merge": "none"}

CAP_STRATEGY = {
    "position": {"copies": GAME},
    "score": {"copies": GAME, "merge": "counter"},
    "trade": {"copies": GAME, **AGREED, "partition_read": "serve", "stale_s": 5},
    "allergies": {"copies": CLINICS, **AGREED, "merge": "set", "partition_read": "mark", "partition_write": "accept"},
    "results": {"copies": CLINICS, "write": 2, "merge": "set", "partition_write": "accept"},
    "dispensing": {"copies": CLINICS, **AGREED, "partition_read": "mark"},
    "files": {"copies": ["eu"], "partition_read": "serve", "cache_s": 7 * 86_400},
    "pages": {"copies": ["eu"], "partition_read": "serve", "cache_s": 45},
    "takedowns": {
        "copies": GAME,
        "read": 3,
        "write": 2,
        "partition_read": "serve",
        "merge": "set",
        "cache_s": 25,
        "stale_s": 50,
    },
}
