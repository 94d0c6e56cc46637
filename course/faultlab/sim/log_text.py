"""A saved trace repeats a log in full after every append. These convert only the new entries to text and back."""

from collections.abc import Callable, Hashable
from operator import is_

from faultlab.sim.plain import Plain, literal


class FieldWriter:
    """Returns the `literal` of each value that a field takes, in order. The values must not change afterward."""

    def __init__(self) -> None:
        self._last: dict[Hashable, tuple[list[Plain], str]] = {}

    def write(self, field: Hashable, value: Plain) -> str:
        if type(value) is not list:
            return literal(value)
        old, old_text = self._last.get(field, ([], ""))
        if 0 < len(old) < len(value) and all(map(is_, old, value)):
            text = f"{old_text[:-1]}, {literal(value[len(old) :])[1:]}"
        else:
            text = literal(value)
        self._last[field] = value, text
        return text


class FieldReader:
    """The inverse of `FieldWriter`. `parse` reads one literal."""

    def __init__(self, parse: Callable[[str], Plain]) -> None:
        self._parse = parse
        self._last: dict[Hashable, tuple[list[Plain], str]] = {}

    def read(self, field: Hashable, text: str) -> Plain:
        old, old_text = self._last.get(field, ([], ""))
        start = f"{old_text[:-1]}, "
        value = old + self._parse(f"[{text[len(start) :]}") if old and text.startswith(start) else self._parse(text)
        if type(value) is list:
            self._last[field] = value, text
        return value
