"""Deletes lines from a failing test case. The budget counts runs, so every machine gets the same result."""

from collections.abc import Callable


def minimize(lines: list[str], still_fails: Callable[[list[str]], bool], runs_max: int) -> list[str]:
    """Try ever smaller chunks, starting from the end, because later lines depend on earlier ones."""
    size = max(1, len(lines) // 2)
    while runs_max > 0:
        length_before = end = len(lines)
        while end > 0 and runs_max > 0:
            shorter = lines[: max(0, end - size)] + lines[end:]
            runs_max -= 1
            if shorter and still_fails(shorter):
                lines = shorter
            end -= size
        if size == 1 and len(lines) == length_before:
            break
        size = max(1, min(size, len(lines)) // 2)
    return lines
