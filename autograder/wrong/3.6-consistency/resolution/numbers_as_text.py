"""Numbers are compared as texts, so 10 comes before 2."""

CHECK = "resolution.merges"
REPLACE = [("dot[1] > self._seen.get(dot[0], 0)", "str(dot[1]) > str(self._seen.get(dot[0], 0))")]
