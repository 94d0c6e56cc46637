"""Nothing is thought to wait for a step that ends at zero."""

CHECK = "critical.path"
REPLACE = [('max(steps[name]["after"],', 'max(filter(ends.get, steps[name]["after"]),')]
