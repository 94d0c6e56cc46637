"""A line break of two characters becomes two spaces."""

CHECK = "audit.cards"
REPLACE = [('" ".join(event[key].splitlines())', 're.sub(r"\\s", " ", event[key])')]
