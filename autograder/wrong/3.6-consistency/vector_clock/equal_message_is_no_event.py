"""The arrival of the clock's own vector is not counted."""

CHECK = "vector_clock.receive"
REPLACE = [
    (
        "for process, count in vector.items():",
        "if vector == self._entries:\n            return self.vector()\n        for process, count in vector.items():",
    )
]
