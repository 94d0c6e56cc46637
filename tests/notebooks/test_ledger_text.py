"""The text of capstone-ledger agrees with its test cells, and its naive versions fail in the ways that it describes."""

import re

import pytest

from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks import demo
from faultlab.checks.judging.results.summary import outline
from tests.services import postgres  # noqa: F401

SOURCE = build.read_source(build.ROOT / ASSIGNMENTS / "capstone-ledger.md")
CELLS = build.in_language(SOURCE, "en").cells
TEXT = "\n".join(cell.source for cell in CELLS if cell.cell_type == "markdown")


def test_the_tables_list_the_points_of_the_test_cells():
    tasks = outline(CELLS)
    listed = re.findall(r"^\| `(ledger\.\w+)` \|.*\| (\d+) \|$", TEXT, re.MULTILINE)
    assert listed == [(name, str(points)) for task in tasks for name, points in task["checks"].items()]
    totals = [str(sum(task["checks"].values())) for task in tasks]
    assert re.findall(r"^## Task .*\((\d+) points\)$", TEXT, re.MULTILINE) == totals


def test_each_tasks_rules_are_numbered_in_reading_order():
    for task in TEXT.split("## Task ")[1:]:
        numbers = [int(number) for number in re.findall(r"\*\*Rule (\d+)\.", task)]
        assert numbers == list(range(1, len(numbers) + 1))


@pytest.mark.slow
@pytest.mark.usefixtures("postgres")
def test_each_naive_version_fails_as_the_text_says(monkeypatch, capsys):
    cards = []
    monkeypatch.setattr("IPython.display.display", cards.append)
    names = {"__name__": "__main__", "demo": demo}
    for cell in CELLS:
        if cell.cell_type == "code" and re.search(r"(demo|scratch_database)\(", cell.source):
            exec(cell.source, names)
    assert [(card.check, card.cause) for card in cards] == [
        ("ledger.atomic", "conservation"),
        ("ledger.limits", "decision"),
        ("ledger.retry", "decision"),
        ("ledger.key_reuse", "error"),
        ("ledger.retry_race", "duplicate"),
        ("ledger.overdraft", "overdraft"),
        ("ledger.lost_update", "conservation"),
        ("ledger.deadlock", "error"),
        ("ledger.outbox_crash", "unbilled"),
        ("ledger.timeouts", "unbilled"),
        ("ledger.outbox_crash", "refund"),
        ("ledger.relay_race", "duplicate"),
        ("ledger.reconcile", "unbilled"),
        ("ledger.reconcile_overdraft", "unbilled"),
        ("ledger.reconcile_race", "duplicate"),
    ]
    assert re.search(r"alice 20000\nSELECT sum.*\n +0\n", capsys.readouterr().out)
    views = {card.check: card.side_by_side for card in cards}
    assert views["ledger.atomic"]["table"][0][1:4] == ["If rolled back", "If completed", "Actual"]
    assert views["ledger.reconcile_overdraft"]["table"][1] == ["alice", "$10", "−$20", "$10"]
    assert "TimeoutError (×3)" in [row["outcome"] for row in views["ledger.timeouts"]["rows"]]
    messages = {card.check: card.message for card in cards}
    assert "-3000" in messages["ledger.limits"]
    assert 'instead of "insufficient_funds"' in messages["ledger.retry"]
    assert messages["ledger.key_reuse"].startswith('transfer("rent-may", "alice", "landlord", 8000) raised ValueError')
    assert messages["ledger.key_reuse"].endswith(
        '"bob" has used the key "rent-may" too, but each caller has its own keys.'
    )
    assert "DeadlockDetected" in messages["ledger.deadlock"]
