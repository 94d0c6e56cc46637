"""A state with the same additions is skipped, with the removals that it knows."""

CHECK = "or_set.old"
REPLACE = [("kept = {dot: item", "if theirs and theirs == self._dots:\n            return\n        kept = {dot: item")]
