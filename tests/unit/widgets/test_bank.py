"""The bank's control room: answers follow from the model, and a learner's part that fails does not stop the bank."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest

from faultlab.models.bank.demand import DATABASE, SILENCE, SLOW_FRAUD, SURGE, Fault
from faultlab.models.bank.desk import NaiveDesk
from faultlab.models.bank.flow import Bulkheads
from faultlab.models.bank.play import SOUND, Design
from faultlab.widgets import bank_panel
from faultlab.widgets.bank import parts

NEW = dict.fromkeys(parts.PARTS, True)


def shown(*args, **params):
    view = bank_panel(*args, **params).view
    assert "error" not in view
    return view


def test_what_comes_true():
    panel = bank_panel()
    found = {}
    for preset in panel.spec["presets"]:
        asked = (preset["question"] or panel.spec["question"])["name"]
        found[asked] = shown(**preset["params"])["answers"][asked]["answer"]
    assert found == {
        "primary": "long",
        "channels": "0",
        "processor": "twice",
        "cut": "some",
        "surge": "never",
        "both": "right",
    }


@pytest.mark.parametrize("kind", [DATABASE, SLOW_FRAUD, SILENCE])
def test_the_first_bank_breaks_a_requirement_and_the_replaced_parts_keep_all(kind):
    for replaced, kept in (({}, False), (NEW, True)):
        view = shown(faults=[Fault(kind, 120, 200)], **replaced)
        assert all(one["kept"] for one in view["requirements"]) is kept
        assert len(json.dumps(view)) < 12_000


def test_who_leads_and_what_the_old_primary_does_when_it_is_back():
    servers = shown()["servers"]
    assert servers["here"] == [0, "leads", 120, "dead", 360, "back", 480, "second"]
    assert servers["zone"] == [0, "follows", 480, "leads"]
    assert "second" not in shown(**NEW)["servers"]["here"]


class Silent(NaiveDesk):
    def answer(self, now_s, payment, answer):
        raise RuntimeError("not written yet")


class Nonsense(NaiveDesk):
    def pay(self, now_s, payment):
        return ["send"]


class Hangs(NaiveDesk):
    def tick(self, now_s):
        while True:
            pass


def never(write, error, attempt, chance):
    return "later"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("own", "part", "told"),
    [(Design(desk=Silent), "desk", "RuntimeError: not written yet"),
     (Design(desk=Nonsense), "desk", "pay() returned ['send']"),
     (Design(desk=Hangs), "desk", "endless loop"),
     (Design(retry=never), "retry", "'later'. Return a delay in seconds"),
     (Design(bulkheads=Bulkheads({"one": 9}, {})), "bulkheads", "“web” workload has no connection pool")],
)  # fmt: skip
def test_a_part_that_fails_is_told_in_one_line_and_the_bank_runs_with_the_one_before(monkeypatch, own, part, told):
    monkeypatch.setattr(parts, "OWN_WORK_S", 0.7)
    view = shown(own, **{part: True})
    assert told in view["notice"] and "\n" not in view["notice"]
    assert view["requirements"] == shown()["requirements"]


def test_only_the_part_that_fails_is_left_out():
    mixed = shown(replace(SOUND, desk=Silent), **NEW)
    assert mixed["notice"].startswith("Payment service: your code failed")
    assert mixed["requirements"] == shown(**NEW | {"desk": False})["requirements"]


@pytest.mark.parametrize(
    ("faults", "told"),
    [([{"kind": "fire"}], "Unknown fault “fire”"),
     ([{"kind": "cut", "at_s": -1}], "Invalid timing for the “cut” fault"),
     ([{"kind": "cut"}] * 4, "the limit is 3")],
)  # fmt: skip
def test_a_failure_that_cannot_be_is_refused_in_one_line(faults, told):
    assert told in bank_panel(faults=faults).view["error"]


def test_a_fault_that_starts_as_the_run_ends_fails_no_requests():
    view = shown(faults=[{"kind": "cut", "at_s": 900}])
    assert view["answers"]["cut"]["answer"] == "none"


@pytest.mark.parametrize("faults", [[], [{"kind": "surge", "at_s": 900}]])
def test_an_app_that_never_fails_is_not_reported_as_down(faults):
    assert "keeps working" in shown(faults=faults)["answers"]["surge"]["because"]


def test_what_the_tiles_and_the_sentence_say_of_one_run_agrees():
    surge = shown(faults=[Fault(SURGE, 120, 180)], bulkheads=True, retry=True)
    values = {one["name"]: one["value"] for one in surge["requirements"]}
    # Eight times as many requests without an answer make no minute longer.
    assert (values["availability"], values["rto"]) == ("2.6 min", "3:05 min")
    lost = shown(faults=[Fault(SILENCE, 60, 240), Fault(DATABASE, 120)], **NEW | {"recovery": False})
    money = lost["requirements"][-1]
    assert money["limit"] == "Paid, not debited"
    assert lost["answers"]["both"]["answer"] == "lost"
    assert f"{money['value']} in payments was paid but never debited" in lost["answers"]["both"]["because"]


def test_the_captions_follow_the_run():
    view = bank_panel().view
    assert [step["at"] for step in view["failover_steps"]] == [3, 5, 7, 8]
    assert bank_panel(recovery=True).view["answers"]["primary"]["because"].endswith("down for 155 s.")
    assert bank_panel(reads=True).view["failover_steps"] == [], "standbys keep serving reads"
    captions = {step["at"]: step["text"] for step in view["steps"]}
    assert captions[2] == "2:00 — Primary crash." and "serves 0%" in captions[4] and "Split-brain" in captions[8]
