"""The panel of cash machines: what it shows of the model, and of a machine of the learner's."""

from __future__ import annotations

import pytest

from faultlab.models.cash_machine import CashMachine
from faultlab.sim import Node
from faultlab.widgets import cash_machine_panel


class Forgetful(CashMachine):
    """It pays, and never tells the bank."""

    def on_timer(self, ctx, timer):
        super().on_timer(ctx, timer)
        self.reports.clear()


class Generous(Node):
    """It pays everybody at once."""

    def __init__(self, limit):
        pass

    def on_request(self, ctx, request, call):
        ctx.reply(request, call)


def test_the_same_customers_meet_every_limit():
    view = cash_machine_panel(limit=2_000).view
    refused, overdrafts = ([int(n.replace(",", "")) for n in row["values"]] for row in view["numbers"][1:3])
    assert (refused[2], overdrafts[2]) == (0, 5_000)
    assert list(refused) == sorted(refused, reverse=True)
    assert list(overdrafts) == sorted(overdrafts)


def test_a_machine_of_the_learners_runs_in_the_place_of_the_model():
    silent = cash_machine_panel(Forgetful).view
    assert silent["books"][-1][1] > silent["balance"][-1][1], "the bank never hears of it"
    generous = cash_machine_panel(Generous, limit=0).view
    assert {kind for *_when, kind in generous["customers"]} == {"alone"}
    model = cash_machine_panel(Generous, program="model").view
    assert model["numbers"] == cash_machine_panel().view["numbers"]


def test_the_key_caption_compares_the_two_balances():
    view = cash_machine_panel().view
    assert [step["at"] for step in view["guide"][:2]] == pytest.approx([12.7, 16.5]), "one withdrawal per step"
    assert "6,000 − 5,000 approved − 6,000 paid offline = −5,000" in view["answers"]["deep"]["because"]
    assert "10,000 − 9,000 approved − 6,000 paid offline = −5,000" in view["summary"]


def test_playback_stops_at_the_first_approval_without_funds():
    view = cash_machine_panel().view
    (at_s,) = (step["at"] for step in view["guide"] if step["key"])
    assert [[n for since, n in view[name] if since <= at_s][-1] for name in ("books", "balance")] == [3_000, -3_000]


def test_the_steps_account_for_every_change_in_the_recorded_balance():
    view = cash_machine_panel().view
    key, approved, reported = view["guide"][-4:-1]
    books = [[n for since, n in view["books"] if since <= step["at"]][-1] for step in (key, approved, reported)]
    assert books == [3_000, 1_000, -5_000] and "another 2,000" in approved["text"]


def test_the_key_caption_explains_a_lost_approval():
    lost = cash_machine_panel(limit=0, opening=14_000, dead_from_s=13.2, dead_s=30).view["guide"][0]
    assert "never reached the ATM" in lost["text"]
    assert "never reached" not in cash_machine_panel(limit=0).view["guide"][0]["text"]


def test_the_steps_pause_at_an_empty_account_before_the_overdraft():
    view = cash_machine_panel().view
    (empty,) = (step for step in view["guide"] if "account is empty" in step["text"])
    assert [n for since, n in view["balance"] if since <= empty["at"]][-1] == 0
