"""Returns None for no parts."""

CHECK = "map_reduce.result"
REPLACE = [("items()}", "items()} or None")]
