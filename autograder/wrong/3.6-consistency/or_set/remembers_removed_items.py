"""The state names each item that was ever removed."""

CHECK = "or_set.size"
REPLACE = [
    ("self._replica = replica", "self._replica = replica\n        self._gone = set()"),
    ("def remove(self, item):", "def remove(self, item):\n        self._gone.add(item)"),
    ('"seen": self._seen', '"seen": self._seen, "gone": self._gone'),
]
