"""The example of the assignment stands among the answers, copies are tuples, and files are kept for ever."""

from math import inf

GAME, CLINICS = ("eu", "us", "asia", "oce"), ("city", "second", "west", "north")
AGREED = {"read": 2, "write": 3, "merge": "none"}

CAP_STRATEGY = {
    "profile": {"copies": GAME, "write": 2},
    "position": {"copies": GAME},
    "score": {"copies": GAME, "merge": "counter", "stale_s": inf},
    "trade": {"copies": GAME, **AGREED},
    "allergies": {"copies": CLINICS, **AGREED, "merge": "set", "partition_read": "mark", "partition_write": "accept"},
    "results": {"copies": CLINICS, "write": 2, "merge": "set", "partition_write": "accept"},
    "dispensing": {"copies": CLINICS, **AGREED, "partition_read": "mark"},
    "files": {"copies": ("us",), "partition_read": "serve", "cache_s": inf},
    "pages": {"copies": ("eu",), "partition_read": "serve", "cache_s": 30},
    "takedowns": {"copies": GAME, **AGREED, "partition_read": "serve", "merge": "set", "cache_s": 20, "stale_s": 52},
}
