"""A step of no time is left out of the path."""

CHECK = "critical.path"
REPLACE = [("names.insert(0, last)", 'names[:0] = [last] if steps[last]["minutes"] else []')]
