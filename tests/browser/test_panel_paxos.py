"""The Paxos panel: ballots and quorums in the run, phases of messages, rules left out."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, evaluate, opened, shared_scenario, show_view

RAISING = """
from faultlab.models.paxos import Acceptor
class Mine(Acceptor):
    def phase_2b(self, ctx, proposer, ballot, value):
        raise KeyError("accepted")
"""


@pytest.fixture
def paxos(stage):
    """Show a Paxos panel in the page that all these tests share; afterwards the browser has nothing to complain of."""

    yield lambda arguments, before="": opened(stage, "paxos_panel", arguments, before=before)
    assert not stage.complaints


def seek(panel, moment: float) -> None:
    evaluate(panel, "(p, t) => p.faultlab.ctx.player.seekPos(t)", moment)


def texts(panel) -> str:
    """What is drawn in the view that is open."""
    return evaluate(
        panel, "(p) => [...p.querySelectorAll('.fl-view:not([hidden]) svg text')].map((t) => t.textContent).join('\\n')"
    )


def filled_slots(panel) -> list[str]:
    return panel.locator("[data-shown=cluster] .fl-entry").all_text_contents()


def test_the_messages_carry_their_phases_and_the_ballots_their_names(paxos):
    panel = paxos('preset="alone", reveal=True')
    show_view(panel, "messages")
    seek(panel, 0.04)
    words = texts(panel).split("\n")
    for text in ("prepare", "promise", "accept", "accepted", "1.p1", "1.p1: x", "x is chosen"):
        assert text in words, (text, words)


def test_the_cursor_tells_of_promises_acceptances_and_quorums_without_python(paxos):
    panel = paxos('preset="adopted", reveal=True')
    seq = panel.get_attribute("data-seq")
    seek(panel, 0.015)
    assert panel.locator(".fl-px-pending.fl-hue-1").count() == 3 and not filled_slots(panel)
    seek(panel, 0.035)
    assert filled_slots(panel) == ["accepts x"] * 2, "the accept message to a3 is lost"
    assert panel.get_attribute("data-seq") == seq


def test_a_promise_locks_the_lower_ballot_until_it_is_broken(paxos):
    panel = paxos('preset="hasty", reveal=True')
    seek(panel, 0.027)
    assert panel.locator(".fl-px-promise").count() == 3 and panel.locator("[data-broken]").count() == 0
    seek(panel, 0.032)
    assert panel.locator("[data-broken]").count() == 3 and filled_slots(panel) == ["accepts x"] * 3


def test_an_overtaken_value_waits_on_its_wires(paxos):
    panel = paxos('preset="hasty"')
    assert "accept #1: x" in texts(panel)
    assert panel.locator(".fl-px-ballots .fl-hue-1 > [data-flying]").count() == 3


def test_in_a_duel_the_acceptors_reject_what_the_arrow_proposes(stage):
    panel = stage.show("from faultlab.widgets import paxos_panel\npaxos_panel()", "panel")
    panel.locator('[data-option="none"]').click()
    evaluate(panel, "(p) => p.faultlab.guide.show(3)")
    assert panel.locator(".fl-entry", has_text="accept x").count() == 1
    assert panel.locator(".fl-px-promise", has_text="Reject below #2").get_by_text("x rejected: #1 < #2").count() == 1


def test_the_cluster_shows_the_result_only_after_the_prediction(stage):
    panel = opened(stage, "paxos_panel", 'preset="adopted"')
    assert "x is chosen" in texts(panel) and "learned" not in texts(panel)
    panel.locator('[data-option="x"]').click()
    seek(panel, 0.15)
    assert texts(panel).count("x is chosen") == 2 and "learned x" in texts(panel)


def test_a_violation_shows_at_its_event_and_not_before(paxos):
    panel = paxos('preset="forgetful", reveal=True')
    show_view(panel, "findings")
    panel.locator('[data-finding="agreement"]').click()
    show_view(panel, "cluster")
    assert "x and y both chosen" in texts(panel)
    panel.locator('[data-action="back"]').click()
    assert "both chosen" not in texts(panel)


def test_a_fault_by_hand_and_a_rule_left_out_break_agreement_together(paxos):
    panel = paxos('preset="adopted", reveal=True, rule="disk"')
    assert "y is chosen" not in texts(panel)
    for moment, fault in ((0.05, "crash"), (0.06, "restart")):
        for node in ("a1", "a2"):
            seek(panel, moment)
            panel.locator('[data-action="target"]').select_option(label=f"node {node}")
            act_and_wait(panel, lambda fault=fault: panel.locator(f'[data-do="{fault}"]').click())
    seek(panel, 0.16)
    assert "x is chosen" in texts(panel) and "y is chosen" in texts(panel)
    act_and_wait(panel, lambda: panel.locator('[data-control="rule"] select').select_option("none"))
    assert "y is chosen" not in texts(panel)
    shared = shared_scenario(panel)
    assert shared["panel"] == "paxos" and len(shared["params"]["faults"]) == 6


def test_the_learners_class_runs_in_the_picture_even_if_it_raises(paxos):
    panel = paxos('acceptor=Mine, preset="alone", reveal=True', RAISING)
    seek(panel, 0.04)
    assert "x is chosen" not in texts(panel) and "crashed" in texts(panel)
    act_and_wait(panel, lambda: panel.locator('[data-control="rule"] select').select_option("disk"))
    seek(panel, 0.04)
    assert "x is chosen" in texts(panel), "a class of the model stands in for the broken one"
