"""A follower that holds more does not count for an entry."""

CHECK = "raft.replicated"
REPLACE = [("match >= index", "match == index")]
