"""A process that was not known gets at least 1."""

CHECK = "vector_clock.unknown"
REPLACE = [("self._entries.get(process, 0)", "self._entries.get(process, 1)")]
