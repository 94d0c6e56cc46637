"""Each letter of the name is counted, as Counter.update does with a text."""

CHECK = "pn_counter.local"
REPLACE = [
    (
        "counts[self._replica] = counts.get(self._replica, 0) + by",
        "for letter in self._replica:\n            counts[letter] = counts.get(letter, 0) + by",
    )
]
