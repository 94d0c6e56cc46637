"""A mistake that loses money halves the other checks of its task, and every report says why."""

from faultlab.checks import judging
from faultlab.checks.judging import RIGHT, WRONG, Verdict, money
from faultlab.checks.judging.results import summary
from faultlab.i18n import speaking

POINTS = {"ledger.declined": 4, "ledger.outbox_crash": 7, "ledger.relay_race": 4}


def verdicts(loses_money):
    passed = {name: Verdict(judging.find(name).name, RIGHT, 1.0) for name in [*POINTS, "ledger.reconcile"]}
    return passed | {"ledger.relay_race": Verdict("ledger.relay_race", WRONG, title="Races", loses_money=loses_money)}


def test_only_a_loss_of_money_halves_other_checks_and_only_in_its_task():
    assert money.with_penalties(verdicts(False)) == verdicts(False)
    with speaking("en"):
        charged = money.with_penalties(verdicts(True))
        assert "costs at least half" in charged["ledger.relay_race"].to_text()
        assert "costs at least half" in charged["ledger.relay_race"].to_html()
    assert [verdict.fraction for verdict in charged.values()] == [0.5, 0.5, 0, 1]
    assert "because `ledger.relay_race` found" in charged["ledger.declined"].message


def test_the_summary_shows_the_halved_points_and_points_to_the_cause(monkeypatch):
    shown = []
    monkeypatch.setattr("IPython.display.display", shown.append)
    monkeypatch.setattr(summary, "LATEST", verdicts(True))
    with speaking("en"):
        summary.show_summary([{"title": "Outbox", "checks": POINTS, "manual": 0}])
        text = shown[0].to_text()
    assert "2 of 3" in text and "5.5 of 15" in text
    assert "ledger.relay_race  This mistake loses" in text and "ledger.declined" not in text
