"""A bar in a value is replaced."""

CHECK = "audit.fields"
REPLACE = [('" ".join(event[key].splitlines())', '" ".join(event[key].splitlines()).replace("|", "/")')]
