"""Only the first letter of a name is kept."""

CHECK = "vector_clock.tick"
REPLACE = [("self._process = process", "self._process = process[0]")]
