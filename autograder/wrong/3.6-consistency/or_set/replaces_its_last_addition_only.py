"""An addition replaces an older one only if nothing was added in between."""

CHECK = "or_set.size"
REPLACE = [
    (
        "self.remove(item)  #",
        "if self._dots.get((self._replica, self._seen.get(self._replica))) == item:\n            self.remove(item)  #",
    )
]
