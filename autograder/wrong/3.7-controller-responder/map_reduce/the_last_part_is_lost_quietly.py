"""Does not notice when all workers die on the last part."""

CHECK = "map_reduce.nobody_left"
REPLACE = [
    ("while pairs is None:", "for _try in range(workers):"),
    ("alive.append(alive.pop(0))", "break"),
    ("pairs = None", "pairs = []"),
]
