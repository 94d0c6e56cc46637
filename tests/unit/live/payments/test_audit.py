"""The audit names each discrepancy to the cent, and blames replication only for what it can explain."""

from itertools import islice

import pytest

from faultlab.live.payments import callers, metrics, runs, workload
from faultlab.live.payments.audit import Evidence, audit
from faultlab.live.payments.processor import JOURNAL, Processor, Record, read_journal
from faultlab.live.payments.runs import Kill
from faultlab.live.payments.workload import POSTED, REJECTED, Request


def posting(key, source, target, amount):
    return [(key, source, -amount), (key, target, amount)]


def transfer(response=POSTED):
    return Request("k", "dave", "bob", 700, response=response)


def bill(response=POSTED):
    return Request("k", "dave", "processor", 700, "water", response=response)


MOVE, DEBIT = posting("k", "dave", "bob", 700), posting("k", "dave", "processor", 700)
REFUND = posting("k:refund", "processor", "dave", 700)
PAID, DECLINED = (Record("k", "dave", "water", 700, status) for status in ("paid", "declined"))
OTHER_MOVE, DAVES_DECLINED = posting("k", "carol", "dave", 5), DECLINED._replace(key="dave:k")
RELABELED = posting("carol:k", "carol", "dave", 5)


@pytest.mark.parametrize(
    ("sent", "records", "entries", "expected", "replication_explains"),
    [
        (transfer(), [], MOVE, {}, False),
        (transfer(REJECTED), [], [], {}, False),
        (bill(), [PAID], DEBIT, {}, False),
        (bill(), [DECLINED], DEBIT + REFUND, {}, False),
        (bill(), [DECLINED], [], {}, False),
        (transfer(), [], [], {runs.MISSING: 700}, True),
        (bill(), [], [], {runs.MISSING: 700}, True),
        (bill(REJECTED), [PAID], DEBIT, {runs.UNEXPECTED: 700}, True),
        (transfer(), [], MOVE * 3, {runs.DUPLICATED: 1400}, False),
        (transfer(), [], MOVE[:1], {runs.UNBALANCED: 700, runs.UNEXPECTED: 700}, False),
        (transfer(), [], posting("k", "dave", "bob", 701), {runs.UNEXPECTED: 701}, False),
        (transfer(), [], MOVE + posting("fee", "dave", "cash", 1), {runs.UNEXPECTED: 1}, False),
        (bill(), [DECLINED], DEBIT + REFUND * 2, {runs.DUPLICATED: 700}, False),
        (bill(), [PAID], [], {runs.NOT_DEBITED: 700}, False),
        (bill(), [PAID], DEBIT + REFUND, {runs.NOT_DEBITED: 700}, False),
        (bill(), [PAID, PAID._replace(key="another")], DEBIT, {runs.NOT_DEBITED: 700}, False),
        (bill(), [PAID._replace(amount=7)], DEBIT, {runs.NOT_DEBITED: 7, runs.NOT_PAID: 700}, False),
        (bill(), [], DEBIT, {runs.NOT_PAID: 700}, False),
        (bill(), [DECLINED], DEBIT, {runs.NOT_PAID: 700}, False),
    ],
)
def test_one_request(sent, records, entries, expected, replication_explains):
    found = {kind: (1, cents) for kind, cents in expected.items()}
    assert audit(Evidence([sent], records, entries, {})) == (found, {})
    lost_in_failover = audit(Evidence([sent], records, entries, {}, at_risk={"k"}))
    assert lost_in_failover == (({}, found) if replication_explains else (found, {}))


@pytest.mark.parametrize(
    ("entries", "record", "expected"),
    [
        (DEBIT + REFUND + OTHER_MOVE, DAVES_DECLINED, {}),
        (DEBIT + REFUND, DAVES_DECLINED, {runs.MISSING: 5}),
        (DEBIT + REFUND + OTHER_MOVE * 2, DAVES_DECLINED, {runs.DUPLICATED: 5}),
        (DEBIT + OTHER_MOVE, PAID, {runs.NOT_PAID: 700, runs.NOT_DEBITED: 700}),
        (DEBIT + REFUND + RELABELED, DAVES_DECLINED, {runs.MISSING: 5, runs.UNEXPECTED: 5}),
    ],
)
def test_two_callers_with_one_key(entries, record, expected):
    sent = [bill(), Request("k", "carol", "dave", 5, response=POSTED)]
    evidence = Evidence(callers.with_unique_keys(sent), [record], callers.attribute(entries, sent), {})
    assert audit(evidence) == ({kind: (1, cents) for kind, cents in expected.items()}, {})


def test_accounts_share_keys_but_a_key_identifies_a_request_together_with_its_source_or_its_amount():
    sent = list(islice(callers.with_shared_keys(workload.requests(seed=0, client=0), client=0), 10_000))
    assert len({request.key for request in sent}) < len(sent) / 3
    assert len({(r.key, r.source) for r in sent}) == len({(r.key, r.amount) for r in sent}) == len(sent)


def test_a_lost_update_creates_money_although_the_entries_add_up():
    bugs, _losses = audit(Evidence([transfer()], [], MOVE, {"dave": 0, "bob": 700}))
    assert bugs == {runs.WRONG_BALANCE: (1, 700), runs.UNBALANCED: (1, 700)}


def test_only_restored_bills_explain_an_overdraft():
    def found(before, after, at_risk=("k",)):
        return audit(Evidence([bill()], [PAID], DEBIT, {}, [{"dave": before}], [{"dave": after}], at_risk))

    assert found(-10_000, -10_000) == ({}, {})
    assert found(0, -10_700) == ({}, {runs.OVERDRAFT: (1, 700)})
    assert found(0, -10_701) == ({runs.OVERDRAFT: (1, 701)}, {})
    assert found(-10_001, 0) == found(0, -10_001, at_risk=()) == ({runs.OVERDRAFT: (1, 1)}, {})


def test_latency_downtime_and_the_timeline():
    assert metrics.percentile(range(200, 0, -1), 0.99) == 198
    assert metrics.percentile([5], 0.5) == 5
    kills = metrics.kills({"service": 1.0, "processor": 2.0, "standby": 2.1}, [0.2, 1.01, 1.9, 2.05], 3.0)
    assert kills == (Kill("service", 1.0, 0.89), Kill("processor", 2.0, 0.0), Kill("standby", 2.1, 0.9))
    assert metrics.timeline([0.01, 0.05, 0.25, 0.31], 0.35) == (2, 0, 1)


def test_the_processor_fails_in_every_way_and_its_records_survive_a_crash(tmp_path):
    processor, keys = Processor(tmp_path, seed=0), [f"k{index}" for index in range(100)]
    first = {key: processor.pay(key, "ann", "water", 5) for key in keys}
    assert {(status, key in processor.records) for key, status in first.items()} == {
        ("paid", True),
        ("declined", True),
        (None, True),
        (None, False),
    }
    with (tmp_path / JOURNAL).open("ab") as journal:
        journal.write(b'["torn", "an')
    restarted = Processor(tmp_path, seed=0)
    assert restarted.records == processor.records
    for key in keys:
        status = restarted.pay(key, "ann", "water", 5) or restarted.pay(key, "ann", "water", 5)
        assert status and first[key] in (status, None)
    assert sorted(record.key for record in read_journal(tmp_path)) == sorted(keys)
