"""Values are written as Python writes them."""

CHECK = "audit.fields"
REPLACE = [('" ".join(event[key].splitlines())', 'repr(" ".join(event[key].splitlines()))')]
