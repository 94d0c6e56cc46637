"""The state grows with each merge."""

CHECK = "pn_counter.size"
REPLACE = [
    ("self._taken = {}", "self._taken = {}\n        self._log = []"),
    ('"taken": self._taken', '"taken": self._taken, "log": self._log'),
    ("for counts, theirs in", "self._log.append(1)\n        for counts, theirs in"),
]
