"""Removing what was never there leaves a line in the state."""

CHECK = "cart.size"
REPLACE = [("self._lines.get(item, {})", "self._lines.setdefault(item, {})")]
