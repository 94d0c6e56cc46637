"""Gives up at the deadline, though a wait of 0 would end in time."""

CHECK = "retry.deadline_edge"
REPLACE = [("self._clock() + wait_s > ends_s", "self._clock() + wait_s > ends_s or self._clock() >= ends_s")]
