"""A second line break stays."""

CHECK = "audit.lines"
REPLACE = [('" ".join(event[key].splitlines())', 're.sub(r"[\\r\\n\\u2028]+", " ", event[key], count=1)')]
