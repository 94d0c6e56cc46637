"""If neither entry wins, neither stays."""

CHECK = "consistency.devices"
REPLACE = [
    (
        "merged[field] = entry",
        "merged[field] = entry\n        elif weight(entry) == weight(merged[field]):\n            del merged[field]",
    )
]
