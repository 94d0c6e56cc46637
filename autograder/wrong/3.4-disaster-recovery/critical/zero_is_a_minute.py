"""Zero minutes are taken for a missing value."""

CHECK = "critical.length"
REPLACE = [('steps[name]["minutes"]', '(steps[name]["minutes"] or 1)')]
