"""The text of capstone-ledger agrees with its test cells, and its naive versions fail in the ways that it describes."""

import re

import pytest

from faultlab.authoring import build
from faultlab.checks import demo
from faultlab.checks.judging.summary import outline
from tests.services import postgres  # noqa: F401

SOURCE = build.read_source(build.ROOT / build.ASSIGNMENTS / "capstone-ledger.md")
CELLS = build.in_language(SOURCE, "en").cells
TEXT = "\n".join(cell.source for cell in CELLS if cell.cell_type == "markdown")


def test_the_tables_list_the_points_of_the_test_cells():
    tasks = outline(CELLS)
    listed = re.findall(r"^\| `(ledger\.\w+)` \|.*\| (\d+) \|$", TEXT, re.MULTILINE)
    assert listed == [(name, str(points)) for task in tasks for name, points in task["checks"].items()]
    totals = [str(sum(task["checks"].values())) for task in tasks]
    assert re.findall(r"^## Task .*\((\d+) points\)$", TEXT, re.MULTILINE) == totals


@pytest.mark.slow
@pytest.mark.usefixtures("postgres")
def test_each_naive_version_fails_as_the_text_says(monkeypatch):
    cards = []
    monkeypatch.setattr("IPython.display.display", cards.append)
    names = {"__name__": "__main__", "demo": demo}
    for cell in CELLS:
        if cell.cell_type == "code" and "demo(" in cell.source:
            exec(cell.source, names)
    assert [(card.check, card.cause) for card in cards] == [
        ("ledger.atomic", "conservation"),
        ("ledger.limits", "decision"),
        ("ledger.append_only", "tampered"),
        ("ledger.retry", "decision"),
        ("ledger.retry_race", "duplicate"),
        ("ledger.overdraft", "overdraft"),
        ("ledger.deadlock", "error"),
        ("ledger.timeouts", "unbilled"),
        ("ledger.timeouts", "unbilled"),
        ("ledger.reconcile", "unbilled"),
    ]
    messages = {card.check: card.message for card in cards}
    assert "-3000" in messages["ledger.limits"]
    assert 'instead of "insufficient_funds"' in messages["ledger.retry"]
    assert "DeadlockDetected" in messages["ledger.deadlock"]
