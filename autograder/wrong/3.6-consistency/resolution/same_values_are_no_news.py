"""A state that shows the same values is skipped."""

CHECK = "resolution.merges"
REPLACE = [
    (
        "        kept = {",
        "        if list(theirs.values()) == list(self._values.values()):\n            return\n        kept = {",
    )
]
