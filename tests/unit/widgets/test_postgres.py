"""What the panel of a killed PostgreSQL primary says of its runs."""

from __future__ import annotations

import json
import subprocess
import sys
from dataclasses import replace

import pytest

from faultlab.live.postgres.failover import KEPT, LOST, recorded_failovers
from faultlab.widgets import postgres_panel

ALONE, WAITING = recorded_failovers()


def bets(panel):
    """What comes true in each scenario."""
    for preset in panel.spec["presets"]:
        panel.params = panel.params | preset["params"]
        yield preset["name"], panel.view["answers"][preset["question"]["name"]]["answer"]


def test_the_recorded_runs_lose_payments_only_where_nobody_waits_for_the_standby():
    panel = postgres_panel()
    assert dict(bets(panel)) == {
        "asynchronous": "many",
        "synchronous": "none",
        "phases": "detection",
        "compared": "same",
    }
    assert "Recorded run" in panel.view["source"]


def test_the_answers_follow_from_the_run_in_sight():
    few = [payment for payment in ALONE.payments if payment.outcome == LOST][3:]
    payments = tuple(replace(p, outcome=KEPT) if p in few else p for p in ALONE.payments)
    slow = replace(ALONE, payments=payments, promoted_s=2.3, first_write_s=2.31, recorded=False)
    panel = postgres_panel(slow)
    assert dict(bets(panel)) == {"asynchronous": "few", "phases": "promotion"}
    assert "Live run" in panel.view["source"]
    assert dict(bets(postgres_panel(WAITING))) == {"synchronous": "none", "phases": "detection"}


def test_runs_of_one_kind_are_told_apart_by_their_numbers():
    panel = postgres_panel([ALONE, WAITING, ALONE], run="3")
    assert panel.view["columns"] == ["1: Asynchronous", "Synchronous", "3: Asynchronous"]
    assert len(json.dumps(panel.view, allow_nan=False)) < 12_000


@pytest.mark.parametrize("wrong", [[], 3, "run", [ALONE, None]])
def test_what_is_no_run_is_refused_in_one_line(wrong):
    with pytest.raises(ValueError, match=r"^postgres_panel\(\) can't display .* postgres_failover\(\)[^\n]*$"):
        postgres_panel(wrong)


def test_the_panel_needs_no_client_of_postgresql():
    code = "import sys; sys.modules['psycopg'] = None; from faultlab.widgets import postgres_panel; postgres_panel()"
    subprocess.run([sys.executable, "-c", code], check=True, timeout=60)


def test_playback_pauses_just_before_the_primary_is_killed():
    view = postgres_panel().view
    (key,) = (one for one in view["guide"] if one["key"])
    assert key["says"] == "48 only on east" and 0 < view["zero_s"] - key["at"] < 0.001
