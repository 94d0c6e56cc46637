"""A long note is cut off."""

CHECK = "audit.fields"
REPLACE = [('" ".join(event[key].splitlines())', '" ".join(event[key].splitlines())[:100]')]
