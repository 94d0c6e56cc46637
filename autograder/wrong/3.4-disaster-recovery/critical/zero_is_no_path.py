"""A runbook of no time has no path."""

CHECK = "critical.path"
REPLACE = [("while last is not None", "while minutes and last is not None")]
