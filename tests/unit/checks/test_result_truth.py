"""The results of checks and models are true only on success."""

from dataclasses import replace

from faultlab.checks.cap_strategy import strategy_report
from faultlab.checks.exercises.bank.diagram.architecture import draw_architecture
from faultlab.checks.judging.plans.sheet import Report, Row, Sheet, report_of
from faultlab.checks.judging.results import card
from faultlab.checks.judging.subject import Outcome, RemoteError
from faultlab.models.balancing import Served
from faultlab.models.bank.demand import DATABASE, Fault
from faultlab.models.bank.failback import Failback
from faultlab.models.bank.play import NAIVE, SOUND, play
from faultlab.models.cap_strategy import Finding
from faultlab.models.sessions import Read


def test_only_a_check_that_passed_in_full_is_true():
    assert [status for status in card.STATUS_NAMES if card.Verdict("check", status)] == [card.RIGHT]


def test_a_record_with_a_success_flag_follows_it():
    for ok in (True, False):
        records = [
            Outcome(None, None if ok else RemoteError(("ValueError",), "no")),
            Served("worker", 0.0, 1.0, ok),
            Finding("need", ok, 1, 1),
            Read(0.0, "A", 1, "" if ok else "monotonic reads"),
            Failback(0, False, False, not ok, False),
        ]
        assert [bool(record) for record in records] == [ok] * len(records)


def test_a_report_is_false_if_anything_is_missed_unreadable_or_not_written():
    assert Report([Sheet("plan", ("",), [Row(("met",), True), Row(("cost",))])])
    assert not Report([Sheet("plan", ("",), [Row(("met",), True), Row(("missed",), False)])])
    assert not report_of(None, lambda data: None, lambda found: [])
    assert not draw_architecture(7)
    assert not strategy_report({})


def test_a_sheet_stores_its_status():
    assert not Sheet._problem("invalid") and not Sheet._blank("no plan")
    assert not replace(Sheet._problem("invalid"), title="reworded")
    assert Sheet("✓ valid", ())


def test_a_run_of_the_bank_is_true_if_it_meets_every_requirement():
    sound, naive = (play(design, [Fault(DATABASE, 120)]) for design in (SOUND, NAIVE))
    assert sound and sound.money
    assert not naive and not naive.money
