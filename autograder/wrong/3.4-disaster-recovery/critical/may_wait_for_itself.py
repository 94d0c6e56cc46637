"""A step that waits for itself is no circle."""

CHECK = "critical.circle"
REPLACE = [
    ("all(step in ends for", "all(step in ends or step == name for"),
    ("key=ends.get, default", "key=lambda step: ends.get(step, -1), default"),
]
