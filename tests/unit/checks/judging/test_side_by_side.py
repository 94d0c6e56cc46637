"""The side-by-side view on a card."""

from __future__ import annotations

import json

from faultlab.checks.judging import WRONG, Verdict
from faultlab.checks.judging.results.side_by_side import (
    ROWS_MAX,
    TEXT_WIDTH,
    Row,
    SideBySide,
    bounded,
    side_by_side_text,
)


def view(*rows: tuple[int | None, str, str, str], text: str = "alice") -> SideBySide:
    cells = [Row(column=column, kind=kind, text=line, outcome=outcome) for column, kind, line, outcome in rows]
    table = [["Account", "Actual"], [text, "$1.00"]]
    return bounded(SideBySide(setup=text, columns=["A", "B"], rows=cells, table=table, wrong=[1]))


def test_each_request_has_its_own_column() -> None:
    text = side_by_side_text(
        view((0, "step", "SELECT 1", "1"), (1, "fault", "COMMIT", ""), (None, "note", "Done.", ""))
    )
    assert [[" ".join(cell.split()) for cell in line.split("|")] for line in text.splitlines()[4:]] == [
        ["SELECT 1 → 1", ""],
        ["", "!! COMMIT"],
        ["Done."],
        [""],
        ["Account Actual"],
        ["alice $1.00 ✗"],
    ]


def test_a_learners_text_stays_text() -> None:
    markup = "<img src=x>\x1b[2J"
    verdict = Verdict("c", WRONG, side_by_side=view((0, "call", markup, markup), text=markup))
    assert "<img" not in verdict.to_html() and verdict.to_html().count("&lt;img") == 4
    assert "\x1b" not in verdict.to_text()


def test_a_long_run_keeps_its_start_and_its_end() -> None:
    long = view(*((index % 2, "step", f"{index} " + "x" * 5000, "") for index in range(1000)))
    assert [row["text"][:4] for row in long["rows"][:: ROWS_MAX // 2]] == ["0 xx", "920 ", "999 "]
    assert len(json.dumps(long)) < 50_000
    assert max(map(len, side_by_side_text(long).splitlines())) <= TEXT_WIDTH
