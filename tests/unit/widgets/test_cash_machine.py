"""The panel of cash machines: what it shows of the model, and of a machine of the learner's."""

from __future__ import annotations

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
    assert view["limits"][2] == ["2000", 0, 5_000]
    refused, overdrafts = zip(*(found for _limit, *found in view["limits"]), strict=True)
    assert list(refused) == sorted(refused, reverse=True)
    assert list(overdrafts) == sorted(overdrafts)


def test_a_machine_of_the_learners_runs_in_the_place_of_the_model():
    silent = cash_machine_panel(Forgetful).view
    assert silent["books"][-1][1] > silent["balance"][-1][1], "the bank never hears of it"
    generous = cash_machine_panel(Generous, limit=0).view
    assert {kind for *_when, kind in generous["customers"]} == {"alone"}
    model = cash_machine_panel(Generous, program="model").view
    assert model["limits"] == cash_machine_panel().view["limits"]


def test_the_key_caption_compares_the_two_balances():
    assert "shows 1,000, but the real balance is −5,000" in cash_machine_panel().view["guide"][1]["text"]
