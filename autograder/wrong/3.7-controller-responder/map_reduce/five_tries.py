"""Gives a part up after five tries."""

CHECK = "map_reduce.death"
REPLACE = [
    ("while pairs is None:", "for _try in range(5):"),
    ("alive.append(alive.pop(0))", "break"),
    ("pairs = None", "pairs = []"),
]
