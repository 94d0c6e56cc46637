"""Finds the way back by subtraction, which floats do not keep exactly."""

CHECK = "critical.path"
REPLACE = [
    (
        "last = before[last]",
        'last = next((s for s in steps[last]["after"] if ends[s] == ends[last] - steps[last]["minutes"]), None)',
    )
]
