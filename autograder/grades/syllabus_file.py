"""Typed access to the values in `course.toml`, with errors that name the line and the key."""

import bisect
import contextlib
import datetime
import difflib
import re
import tomllib
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from autograder.decoding import encoding_of
from autograder.grades import calendar, timezones
from faultlab.console import escape_controls
from faultlab.i18n import N_, _

_BYTES_MAX = 64_000
# Locating an error takes time that's quadratic in the length of a multiline value.
_LINES_MAX = 1000
_TIME = re.compile(r"\d{4}-\d\d-\d\d([ T]\d\d:\d\d(:\d\d)? ?(Z|[+-]\d\d(:?\d\d)?)?)?")
_YEARS = range(1971, 9000)  # clear of the Unix epoch and of `datetime`'s last year, 9999
# Advice for common syntax errors, by what the line looks like.
_SYNTAX_HINTS = (
    ("[“”„‘’«»]", N_('Replace the curly quotes with straight ones (").')),
    ("[\u00a0\u202f\u200b\ufeff]", N_("Retype this line, which has an invisible character or a nonbreaking space.")),
    ("\0", N_("Save the file as UTF-8.")),
    (r"^\s*(due|release)\s*=\s*\d", N_('Write the date in quotes, as in "2027-02-14 23:59".')),
    (r"=\s*\d+(,\d|\s*%)", N_("Write a plain number, such as 10 or 2.5.")),
    (r"(?i)=\s*(true|false|yes|no|on|off)\s*$", N_("Write true or false, in lowercase.")),
    (r"(?i)^(?!\s*policy).*=\s*(none|null|nil)?\s*$", N_("Give this setting a value, or remove the line.")),
    (r"^\s*[\w-]+\s*(:|==)", N_("Write a setting as name = value.")),
    (r"^\s*(//|;)", N_("Start a comment with #.")),
    (r";\s*$|^[^\[]*=[^\[]*,\s*$", N_("Remove the punctuation at the end of the line.")),
    (r"^\s*use\s*=\s*(?!\s*\[\s*[\"'])", N_('Write a list of names, as in ["3.2-resilience", "3.5-consensus"].')),
    (r"=\s*(\.\d|0\d|\d+\s*[^\W\d])", N_("Write a plain number, such as 10 or 2.5.")),
    (r"=\s*(?!true|false)[^\W\d]", N_("Put the text in quotes.")),
)


class SyllabusError(Exception):
    """A mistake in `course.toml`. The message is one line. For a bad setting, it has the line number and key."""


def _error(path: Path, line: int, key: str, problem: str) -> SyllabusError:
    return SyllabusError(escape_controls(f"{path}:{line}: {key[:100]}: {problem[:500]}".replace("\n", " ")))


def read(path: Path) -> "Table | None":
    """Parse the file and return its top-level table, or None if the file doesn't exist."""
    try:
        with path.open("rb") as file:
            data = file.read(_BYTES_MAX + 1)
    except OSError as error:
        if isinstance(error, FileNotFoundError | NotADirectoryError) and not path.is_symlink():
            return None
        raise SyllabusError(f"{path}: {error.strerror}") from None
    lines = re.split(r"\r\n?|\n", data.decode(encoding_of(data), "replace"))
    if len(data) > _BYTES_MAX or len(lines) > _LINES_MAX:
        text = N_("{path} is larger than the limit of {size} KB or {lines} lines.")
        raise SyllabusError(_(text, path=path, size=_BYTES_MAX // 1000, lines=_LINES_MAX))
    try:
        return Table(path, lines, (), tomllib.loads("\n".join(lines)))
    except (ValueError, RecursionError) as error:
        raise _syntax_error(path, lines, str(error)) from None


def _syntax_error(path: Path, lines: list[str], message: str) -> SyllabusError:
    reason, _at, position = message.partition(" (at ")
    match = re.match(r"line (\d+)", position)
    reported_line = int(match[1]) if match else len(lines)
    # An unclosed bracket or quote is reported late. The faulty statement follows the longest prefix that parses.
    statement_index = next(n for n in range(reported_line - 1, -1, -1) if _try_parse(lines[:n]) is not None)
    line = reported_line if match else statement_index + 1
    code = lines[line - 1].partition("#")[0]
    hint = next((_(hint) for pattern, hint in _SYNTAX_HINTS if re.search(pattern, code)), "")
    key = lines[statement_index].partition("=")[0].strip()
    return _error(path, line, key, _("Invalid TOML ({reason}). {hint}", reason=reason, hint=hint).strip())


def _try_parse(lines: list[str]) -> dict[str, Any] | None:
    try:
        return tomllib.loads("\n".join(lines))
    except ValueError, RecursionError:
        return None


def line_of(lines: list[str], keys: tuple[str, ...]) -> int | None:
    """Return the number of the line where the statement that defines `keys` starts, or None if there is none.

    tomllib keeps no positions, so this searches for the shortest prefix of the document that has the key."""

    def is_defined_by(number: int) -> bool:
        # A prefix that ends inside a multiline value doesn't parse, so extend it to the end of that value.
        prefixes = (_try_parse(lines[:end]) for end in range(number, len(lines) + 1))
        value: Any = next(document for document in prefixes if document is not None)
        for key in keys:
            if not isinstance(value, dict) or key not in value:
                return False
            value = value[key]
        return True

    number = bisect.bisect_left(range(1, len(lines) + 1), True, key=is_defined_by) + 1
    return number if number <= len(lines) else None


def suggestion(word: str, known: Collection[str]) -> str:
    """Return a sentence with the closest match for `word`, or else with all the choices."""
    containing = [name for name in sorted(known) if len(word) > 2 and word.lower() in name.lower()]
    if matches := containing or difflib.get_close_matches(word, known, n=1):
        return _("Did you mean {name}?", name=matches[0])
    return _("Choose from: {names}.", names=", ".join(sorted(known)))


@dataclass(frozen=True)
class Table:
    """The TOML table at `keys`. Each getter validates its value and raises SyllabusError."""

    path: Path
    lines: list[str]
    keys: tuple[str, ...]
    values: dict[str, Any]

    def error(self, key: str, problem: str, item: str | None = None) -> SyllabusError:
        """Return an error at `key`, or at an `item` in its list. A missing key is reported at the table's header."""
        keys = (*self.keys, key)
        line = line_of(self.lines, keys) or line_of(self.lines, self.keys) or 1
        if item is not None:
            quoted = re.compile(rf"[^#]*[\"']{re.escape(item)}[\"']")
            line = next((n for n, text in enumerate(self.lines, 1) if n >= line and quoted.match(text)), line)
        name = ".".join(part if re.fullmatch(r"[\w-]+", part) else f'"{part}"' for part in keys)
        return _error(self.path, line, name, problem)

    def allow(self, *known: str) -> None:
        for key in self.values:
            if key in known:
                continue
            if self.keys and key in ("use", "timezone", "pass_mark", "max_bonus", "drop_lowest"):
                raise self.error(key, _("Move this setting to the top of the file, above the first [table]."))
            raise self.error(key, _("Unknown key.") + " " + suggestion(key, known))

    def table(self, key: str) -> "Table":
        value = self.values.get(key, {})
        keys = (*self.keys, key)
        if not isinstance(value, dict):
            example = key if self.keys else "3.2-resilience"
            header = "[late]" if key == "late" else f'[assignments."{example}"]'
            text = _("Expected a table, which starts with a line such as {header}.", header=header)
            if keys == ("assignments",):
                text += " " + _("To choose assignments, list them in `use`.")
            raise self.error(key, text)
        return Table(self.path, self.lines, keys, value)

    def number(self, key: str, default: float, least: int = 0, most: int = 100_000) -> float:
        value = self.values.get(key, default)
        if isinstance(value, bool) or not isinstance(value, int | float) or not least <= value <= most:
            text = N_("Expected a number from {least} to {most}, without quotes.")
            raise self.error(key, _(text, least=least, most=most))
        return value

    def _count(self, key: str, default: int) -> int:
        value = self.values.get(key, default)
        if isinstance(value, bool) or not isinstance(value, int) or value < 0:
            raise self.error(key, _("Expected a whole number, 0 or more, without quotes."))
        return value

    def flag(self, key: str, default: bool) -> bool:
        if not isinstance(value := self.values.get(key, default), bool):
            raise self.error(key, _("Expected true or false, without quotes."))
        return value

    def choice(self, key: str, *choices: str) -> str:
        """Return one of `choices`. The first is the default."""
        if (value := self.values.get(key, choices[0])) not in choices:
            raise self.error(key, _("Invalid value.") + " " + suggestion(str(value), choices))
        return str(value)

    def names(self, key: str) -> list[str] | None:
        if (value := self.values.get(key)) is None:
            return None
        if not (isinstance(value, list) and value and all(isinstance(name, str) for name in value)):
            raise self.error(key, _('Expected a list of names, such as ["3.2-resilience", "3.5-consensus"].'))
        return value

    def timezone(self, key: str) -> datetime.tzinfo | None:
        if (value := self.values.get(key)) is None:
            return None
        if isinstance(value, str) and (zone := timezones.find(value)):
            return zone
        name = timezones.suggestion(str(value))
        raise self.error(key, _('Unknown time zone. Use a name such as "{name}".', name=name))

    def time(self, key: str, zone: datetime.tzinfo | None, default: datetime.time) -> datetime.datetime | None:
        """Return a time as naive UTC. A date alone gets the time of day `default`."""
        if (value := self.values.get(key)) is None:
            return None
        if isinstance(value, str) and (match := _TIME.fullmatch(value.strip())):
            parse = datetime.datetime.fromisoformat if match[1] else datetime.date.fromisoformat
            with contextlib.suppress(ValueError):
                value = parse(match[0])
        if not isinstance(value, datetime.date) or value.year not in _YEARS:
            raise self.error(key, _('Expected a date and time, such as "2027-02-14 23:59".'))
        time = value if isinstance(value, datetime.datetime) else datetime.datetime.combine(value, default)
        if time.tzinfo is not None:
            return calendar.as_utc(time).replace(microsecond=0)
        if zone is None:
            raise self.error(key, _('Set the time zone at the top of the file, as in timezone = "Europe/Berlin".'))
        instants = calendar.instants(time, zone)
        if len(instants) > 1 and isinstance(value, datetime.datetime):
            text = N_('A clock change skips or repeats this time. Add the UTC offset, as in "{time}".')
            raise self.error(key, _(text, time=f"{time.replace(tzinfo=zone, fold=1):%Y-%m-%d %H:%M %z}"))
        return instants[-1].replace(microsecond=0)
