"""Unicode's line separator stays."""

CHECK = "audit.lines"
REPLACE = [('" ".join(event[key].splitlines())', 're.sub(r"[\\r\\n]+", " ", event[key])')]
