"""In a merge, a number that is not known yet counts as 1."""

CHECK = "pn_counter.merge"
REPLACE = [("counts.get(replica, 0)", "counts.get(replica, 1)")]
