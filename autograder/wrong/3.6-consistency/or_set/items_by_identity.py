"""Items are compared with `is`."""

CHECK = "or_set.local"
REPLACE = [("kept != item", "kept is not item")]
