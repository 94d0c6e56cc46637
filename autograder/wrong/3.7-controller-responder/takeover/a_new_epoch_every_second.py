"""Begins another epoch instead of sealing again."""

CHECK = "takeover.late"
REPLACE = [("self.primary is not None and ", "")]
