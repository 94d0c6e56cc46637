"""Uses no more workers than there are parts."""

CHECK = "map_reduce.death"
REPLACE = [("range(workers)", "range(min(workers, len(parts)))")]
