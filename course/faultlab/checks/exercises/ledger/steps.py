"""The scheduler's inputs and outputs: calls, their SQL statements, and their outcomes."""

import re
from dataclasses import dataclass
from typing import Any, NamedTuple

from faultlab import formatting
from faultlab.checks.judging.subject import RemoteError
from faultlab.live.postgres.untrusted import Result

TEXT_MAX, ROWS_SHOWN = 1_000, 4
COMMENT = r"--[^\n]*|/\*.*?(?:\*/|\Z)"
# Strings and comments match too, so that a $1 inside one stays as it is.
PLACEHOLDER = re.compile(rf"'[^']*'|{COMMENT}|\$(\d{{1,5}})", re.DOTALL)
# The first word, after any comments and parentheses: `SELECT` in `/* sum */ (SELECT 1)`.
KEYWORD = re.compile(rf"(?:[\s(;]|{COMMENT})*+(\w*)", re.DOTALL)
TIMEOUT = re.compile(r"\b(?:lock|statement|transaction|idle_session|idle_in_transaction_session)_timeout\b")
BOOLEAN, NUMBERS = 16, frozenset({20, 21, 23, 700, 701, 1700})  # type OIDs


class Call(NamedTuple):
    method: str
    args: tuple[Any, ...] = ()

    def __str__(self) -> str:
        return f"{self.method}({', '.join(map(repr, self.args))})"


@dataclass(frozen=True)
class Outcome:
    """How a call ended. `left_open` means that it ended inside a transaction, which was then rolled back."""

    value: Any = None
    error: RemoteError | None = None
    crashed: bool = False
    steps: int = 0
    left_open: bool = False

    @property
    def ok(self) -> bool:
        return self.error is None and not self.crashed


class Event(NamedTuple):
    """`kind` is call, sql, processor, blocked, commit, crash, or return.

    A statement that waits for a lock appears as "blocked", and again as "sql" when it ends. The implicit commit of an
    autocommit statement appears only if it fails or the other lane runs before it."""

    lane: int
    kind: str
    text: str = ""
    outcome: str = ""
    failed: bool = False


class Statement(NamedTuple):
    sql: str
    params: tuple[str | None, ...] = ()
    types: tuple[int, ...] = ()

    @property
    def keyword(self) -> str:
        return match[1].upper() if (match := KEYWORD.match(self.sql)) else ""

    @property
    def timeouts(self) -> set[str]:
        """The timeout settings that this statement may change."""
        text = " ".join([self.sql, *filter(None, self.params)]).lower()
        return set(TIMEOUT.findall(text)) if "_timeout" in text else set()

    def __str__(self) -> str:
        """The statement on one line, with its parameters filled in."""

        def fill(match: re.Match[str]) -> str:
            if match[1] and 0 <= (index := int(match[1]) - 1) < len(self.params):
                return literal(self.params[index], self.types[index])
            return " " if match[0].startswith(("--", "/*")) else match[0]

        return shorten(" ".join(PLACEHOLDER.sub(fill, self.sql[: 10 * TEXT_MAX]).split()))


def literal(text: str | None, oid: int) -> str:
    if text is None:
        return "NULL"
    if oid == BOOLEAN:
        return "true" if text == "t" else "false"
    return shorten(text) if oid in NUMBERS else "'" + shorten(text).replace("'", "''") + "'"


def summary(result: Result) -> str:
    """Format a successful statement's first rows, or its command tag if it has none."""
    columns = result.columns or []
    rows = [
        ", ".join(literal(text, oid) for text, (_name, oid) in zip(row, columns, strict=True))
        for row in result.rows[:ROWS_SHOWN]
    ]
    if len(columns) > 1:
        rows = [f"({row})" for row in rows]
    if len(result.rows) > ROWS_SHOWN:
        rows.append("…")
    return shorten(", ".join(rows)) or result.tag


def shorten(text: str) -> str:
    return formatting.shorten(text, TEXT_MAX)
