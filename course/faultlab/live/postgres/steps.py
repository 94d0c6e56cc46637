"""What a call to the laboratory says: the commands as one would type them, what came of it, and how long it took."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from itertools import zip_longest
from typing import Any

from faultlab.i18n import N_, _, ngettext, number

ROWS_SHOWN = 12
WIDTH_MAX = 48
LINE_MAX = 65  # characters that a notebook shows in a line when its window is 640 px wide
BESIDE_MAX = 24  # a longer answer stands below its statement in any case
NUMBER = re.compile(r"[\d\u00a0]+([.,]\d+)?( / \d+)?")  # as text, in either language


class OneLine(Exception):
    """An exception of which a notebook shows one line."""

    def _render_traceback_(self) -> list[str]:
        return [str(self)]


class Refused(OneLine, ValueError):
    """A call that makes no sense as things stand."""


class ServerFailed(OneLine, OSError):
    """A server that does not do what it was started for."""


@dataclass(frozen=True, repr=False)
class Step:
    """A call's outcome. `commands` were run in the laboratory's folder; `told` is a sentence, in English and still
    with its {places}; `rows` with their `columns` are a table; `said` are PostgreSQL's own words, an error or a
    warning."""

    told: str = ""
    values: Mapping[str, Any] = field(default_factory=dict)
    commands: tuple[str, ...] = ()
    took_s: float | None = None
    columns: tuple[str, ...] = ()
    rows: tuple[tuple[Any, ...], ...] = ()
    said: tuple[str, ...] = ()

    @property
    def value(self) -> Any:
        """The first value of the table; None where there is none."""
        return self.rows[0][0] if self.rows else None

    def __repr__(self) -> str:
        lines = [f"$ {command}" for command in self.commands]
        if self.columns:
            lines += table(self.columns, self.rows)
        lines += self.said
        if self.told:
            shown = {name: number(v, 2) if isinstance(v, float) else v for name, v in self.values.items()}
            lines.append(_(self.told, **shown))
        if self.took_s is not None:
            lines.append(_("({s} s)", s=number(self.took_s, 2)))
        return "\n".join(lines)

    def to_data(self) -> dict[str, Any]:
        """Plain data, without what is empty; `from_data` reads it."""
        return {name: value for name, value in asdict(self).items() if value not in ("", None, (), {})}

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> Step:
        texts = {name: tuple(data.get(name, ())) for name in ("commands", "columns", "said")}
        return cls(**{**data, **texts, "rows": tuple(map(tuple, data.get("rows", ())))})


WAITS, GONE = N_("blocked by {who}"), N_("The client disconnected, so its transaction was rolled back.")


@dataclass(frozen=True, repr=False)
class Interleaving(Step):
    """What several sessions did, in the order in which it happened: a row is a session's name, its statement and the
    answer. An answer that had to be waited for has a row of its own, without a statement."""

    def __repr__(self) -> str:
        turns = [(str(name), str(statement), _told(str(answer))) for name, statement, answer in self.rows]
        least = len(_("result"))
        sizes = {least, *(len(answer) for *_rest, answer in turns if least < len(answer) <= BESIDE_MAX)}
        shortest = min((_side_by_side(turns, beside) for beside in sorted(sizes, reverse=True)), key=len)
        return "\n".join([*shortest, *self.said])


def _side_by_side(turns: Sequence[tuple[str, str, str]], beside: int) -> list[str]:
    """Lines with the statements, and to their right the answers that are not longer than `beside`. Others are below."""
    asked, reply = _("statement"), _("result")
    indent = " " * (max((len(name) for name, *_rest in turns), default=0) + 1)
    room = LINE_MAX - len(indent) - 2 - beside
    width = max(len(asked), min(room, max((len(statement) for _name, statement, _answer in turns), default=0)))
    lines = [f"{indent}{asked.ljust(width)}  {reply}", f"{indent}{'─' * width}  {'─' * beside}"]
    for name, statement, answer in turns:
        first, *more = textwrap.wrap(statement, width, subsequent_indent="  ") or ["…"]
        if len(answer) <= beside and "\n" not in answer:
            first, answer = f"{first.ljust(width)}  {answer}", ""
        elif not statement:
            first, answer = "", answer if answer == _(GONE) else f"… {answer}"
        below = [part for line in answer.splitlines() for part in textwrap.wrap(line, LINE_MAX - len(indent) - 2)]
        told = [line for line in (first, *more) if line] + ["  " * bool(first) + line for line in below]
        lines += [f"{name.ljust(len(indent))}{told[0]}", *(indent + line for line in told[1:])]
    return lines


def _told(answer: str) -> str:
    """An answer in the reader's language, where it is the laboratory's and not PostgreSQL's."""
    before = WAITS.partition("{")[0]
    if answer.startswith(before):
        return _(WAITS, who=answer.removeprefix(before))
    return _(GONE) if answer == GONE else answer


def table(columns: Sequence[str], rows: Sequence[Sequence[Any]]) -> list[str]:
    """Lines of a plain table, numbers to the right; of many rows only the first. In one that is too wide for a narrow
    window, titles and texts take more than one line."""
    texts = [[_shown(value) for value in row] for row in rows[:ROWS_SHOWN]]
    right = [bool(rows) and (isinstance(rows[0][i], int | float) or NUMBER.fullmatch(str(rows[0][i])) is not None)
             for i in range(len(columns))]  # fmt: skip
    widths = [_Width(title, [row[i] for row in texts], right[i]) for i, title in enumerate(columns)]
    while sum(width.now for width in widths) + 2 * (len(widths) - 1) > LINE_MAX:
        widest = max(widths, key=lambda width: width.to_spare)
        if widest.now == widest.least:
            break
        widest.now -= 1

    def lines(values: Sequence[str]) -> list[str]:
        cells = [_folded(value, width.now) for value, width in zip(values, widths, strict=True)]
        return [
            "  ".join(
                part.rjust(width.now) if r else part.ljust(width.now)
                for part, width, r in zip(parts, widths, right, strict=True)
            ).rstrip()
            for parts in zip_longest(*cells, fillvalue="")
        ]

    hidden = len(rows) - ROWS_SHOWN
    more = [ngettext("… and {n} more row", "… and {n} more rows", hidden)] if hidden > 0 else []
    ruler = "  ".join("─" * width.now for width in widths)
    return [*lines(columns), ruler, *(line for row in texts for line in lines(row)), *more]


class _Width:
    """How wide a column is `now`, and at `least`: as its longest word, or its longest number."""

    def __init__(self, title: str, texts: Sequence[str], numbers: bool) -> None:
        self._texts = max(map(len, texts), default=0)
        self.now = max(len(title), self._texts)
        words = [word for text in ([title] if numbers else [title, *texts]) for word in _words(text)]
        self.least = max([*map(len, words), self._texts if numbers else 0])

    @property
    def to_spare(self) -> tuple[bool, bool, int]:
        """What is greatest where a column should give way first: a title is broken rather than a text."""
        return self.now > self.least, self.now > self._texts, self.now


def _words(text: str) -> list[str]:
    """What may stand in a line of its own; a unit stays with what is before it."""
    return re.sub(r" (\S{1,2})$", "\u00a0\\1", text).split(" ")


def _folded(text: str, width: int) -> list[str]:
    """A text in lines of that width; one that fits is left as it is."""
    if len(text) <= width:
        return [text]
    lines = textwrap.wrap(" ".join(_words(text)), width, break_long_words=False, break_on_hyphens=False)
    return [line.replace("\u00a0", " ") for line in lines]


def _shown(value: Any) -> str:
    text = "" if value is None else str(value)
    return text if len(text) <= WIDTH_MAX else f"{text[: WIDTH_MAX - 1]}…"
