"""Values as a spreadsheet should get them."""

import re

from autograder.grades import status

Table = list[list[str]]

# Text that a spreadsheet would convert to a number or a date: 007, 1e5, 3-2.
_NUMERIC = re.compile(r"\d[\d .,:/-]*([eE][+-]?\d+)?")


def text_cell(text: str) -> str:
    return f"'{text}" if _NUMERIC.fullmatch(text) else str(status.as_text(text))


def number_cell(value: float | None, digits: int = 2) -> str:
    return "" if value is None else f"{value:.{digits}f}".rstrip("0").rstrip(".")
