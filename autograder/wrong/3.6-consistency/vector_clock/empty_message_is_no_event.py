"""The arrival of an empty vector is not counted."""

CHECK = "vector_clock.unknown"
REPLACE = [
    (
        "for process, count in vector.items():",
        "if not vector:\n            return self.vector()\n        for process, count in vector.items():",
    )
]
