"""Skips every other waiting request, as a loop does that deletes from its list."""

CHECK = "quorum_log.catches_up"
REPLACE = [("sorted(self.waiting)", "sorted(self.waiting)[::2]")]
