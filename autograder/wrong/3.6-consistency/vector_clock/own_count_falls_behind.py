"""The process counts its events apart, and a message does not raise that count."""

CHECK = "vector_clock.receive"
REPLACE = [
    ("self._entries = {}", "self._entries, self._events = {}, 0"),
    (
        "self._entries[self._process] = self._entries.get(self._process, 0) + 1",
        "self._events += 1\n        self._entries[self._process] = self._events",
    ),
    (
        "0))\n        return self.tick()",
        "0))\n        self._events += 1\n"
        "        self._entries[self._process] = self._entries.get(self._process, 0) + 1\n        return self.vector()",
    ),
]
