"""Throws away a result that comes after the deadline."""

CHECK = "retry.answers"
REPLACE = [
    (
        "return operation()",
        "result = operation()\n"
        "                if self._clock() > ends_s: raise TimeoutError\n"
        "                return result",
    )
]
