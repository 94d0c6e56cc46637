"""Each step of exercise 3.1 shows the failure that its text describes, and can be finished without the later ones."""

import ast
import re
import tomllib
from functools import cache

import nbformat
import pytest

from autograder.calibration.loading import ANSWERS, tasks_of
from faultlab.authoring import build
from faultlab.checks import judging
from faultlab.checks.exercises.cap.cap_strategy.starter import STARTER
from faultlab.checks.exercises.cap.cap_strategy.workbench import CAP_STRATEGY as DESIGN
from faultlab.checks.exercises.cap.plan_schema import strategy_in
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models.cap_strategy import KINDS
from faultlab.sim import Client, simulate
from faultlab.widgets import cap_panel
from faultlab.widgets.cap import STORIES
from tests.notebooks.predictions import prediction_for


@cache
def cell(text):
    cells = nbformat.read(build.ROOT / "exercises/en/3.1-cap/3.1-cap.ipynb", 4).cells
    return next(one.source for one in cells if one.cell_type == "code" and text in one.source)


def run(source):
    names = {"__name__": "__main__"}
    exec(source, names)
    return names


@cache
def reference():
    return run("\n".join(task.reference for task in tasks_of("3.1-cap")))


def verdict(check, answer):
    subject = Subject(LocalChannel({"answer": answer}), answer_timeout_s=30)
    return judging.judge(judging.find(check), subject, [named("answer")])


def passes(checks, answer):
    return all(verdict(f"cap_register.{check}", answer) for check in checks.split())


@pytest.mark.parametrize(
    ("demo", "failure"),
    [
        ("class WallClock", "B read: cave"),
        ("class Broadcaster", "B read: cave"),
        ("class Resender", "C read: cave"),
        ("class WriteAll", "C read: stolen"),
        ("class OneRound", "C read: stolen"),
        ("class Rollback", "B read: new"),
        ('(7, "B read")', "B read: stolen"),
        ("class ThreeOfFive", "D read: stolen"),
    ],
)
def test_a_demo_marks_its_failure(demo, failure, capsys):
    names = run(cell("def play") + "\n" + cell("class OneRound"))
    capsys.readouterr()
    exec(cell(demo), names)
    assert re.findall(r"(\w \w+: \w+).*\n +✗", capsys.readouterr().out) == [failure]


def ap_steps():
    """The checks of each step, and a learner's code after it."""
    stub = r"# YOUR CODE HERE\n +raise NotImplementedError\(\)"
    serve = """(number, _name), value = self.store.get(call[1], NOTHING)
        if call[0] == "read":
            return ctx.reply(request, value)
        self.store[call[1]] = (number + 1, ctx.name), call[2]
        ctx.reply(request)  # send"""
    merge = "self.store |= {key: max(new, self.store.get(key, NOTHING)) for key, new in message.items()}"
    source = cell("class APRegister")
    for checks, edits in {
        "ap_at_once": {stub: serve},
        "ap_spreads ap_orders": {stub: merge, "# send": "; ctx.broadcast(self.store)"},
        "ap_last_writer ap_heals ap_relay": {"# Step 3.*": "ctx.broadcast(self.store)"},
    }.items():
        for gap, code in edits.items():
            source = re.sub(gap, code, source, count=1)
        yield checks, source


def test_each_ap_step_fixes_what_the_previous_one_left():
    register = run(cell("class APRegister"))["APRegister"]
    for checks, source in ap_steps():
        assert not passes(checks, register)
        register = run(source)["APRegister"]
        assert passes(checks, register), checks


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("(number + 1, ctx.name), call[2]", "(0, 0), call[2]", "expected self.store to be {'x': ((1, 'B'), 'cave')}"),
        ("self.store[call[1]] =", "self.store.clear(); self.store[call[1]] =", "Expected 'kept', got None"),
        ("return ctx", "self.store[call[1]] = (number + 1, ctx.name), value; return ctx", "the stamp (2, 'B')"),
    ],
)
def test_the_first_ap_step_catches_its_own_mistakes(old, new, message):
    register = run(next(ap_steps())[1].replace(old, new))["APRegister"]
    assert message in verdict("cap_register.ap_at_once", register).message


ONE_ROUND = (
    'self.ask(ctx, request, call, ("put", call[1], ((self.store.get(call[1], NOTHING)[0][0] + 1, ctx.name), call[2])))',
    "self.store[message[1]] = max(message[2], self.store.get(message[1], NOTHING))",
    """if message[0] == "put":
            return ctx.reply(request, message[2][1] if call[0] == "read" else None)
        stamp, value = max(answers.values())
        ctx.reply(request, value)""",
)
BY_NUMBER = "self.store.get(message[1], NOTHING), message[2], key=lambda entry: entry[0][0]"


def cp_steps():
    """The checks of each step, and a learner's code after it."""
    source, reply = cell("class Protocol"), "ctx.reply(request, value)"
    put = 'if {}:\n            return self.ask(ctx, request, call, ("put", call[1], ({})))\n        ' + reply
    for code in ONE_ROUND:
        source = re.sub(r"# YOUR CODE HERE\n +raise NotImplementedError\(\)", code, source, count=1)
    yield "cp_calls cp_retry", source
    source = source.replace(ONE_ROUND[0], 'self.ask(ctx, request, call, ("query", call[1]))')
    source = source.replace(reply, put.format('call[0] == "write"', "(stamp[0] + 1, ctx.name), call[2]"))
    source = source.replace("all(peer in names for peer in ctx.peers)", "2 * len(names) > len(ctx.peers) + 1")
    yield "cp_majority cp_refusal", source
    source = source.replace("return True", 'return message[0] == "query"')
    yield "cp_begun", source
    source = source.replace(reply, put.format("min(answers.values())[0] < stamp", "stamp, value"))
    yield "cp_reads cp_orders cp_cost", source


def test_each_cp_step_fixes_what_the_previous_one_left():
    register, so_far = run(cell("class Protocol"))["CPRegister"], ""
    for checks, source in cp_steps():
        assert not passes(checks, register)
        register, so_far = run(source)["CPRegister"], f"{so_far} {checks}"
        assert passes(so_far, register), checks


@pytest.mark.parametrize(
    "mistake",
    [
        (ONE_ROUND[0], ONE_ROUND[0] + "; ctx.reply(request)"),
        (ONE_ROUND[1], "self.store[message[1]] = message[2]"),
        ("max(answers.values())", "answers[ctx.name]"),
    ],
)
def test_the_first_cp_step_catches_its_own_mistakes(mistake):
    register = run(next(cp_steps())[1].replace(*mistake))["CPRegister"]
    assert not verdict("cap_register.cp_retry", register)


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("max(answers.values())", "min(answers.values())", "highest stamp, 'old', but got None"),
        ("values())", "values(), key=lambda entry: entry[0][0])", "highest stamp, 'of B', but got 'of A'"),
        ("values())", "values(), key=list(answers.values()).count)", "highest stamp, 'old', but got None"),
        ("message[2], self.store.get(message[1], NOTHING)", BY_NUMBER, "had reached only 1 of 3 nodes"),
        ("[0][0] + 1", "[0][0] + 2", "Expected the stamp (1, 'B')"),
    ],
)
def test_the_first_cp_step_requires_choosing_by_the_whole_stamp(old, new, message):
    checks, source = next(cp_steps())
    register = run(source.replace(old, new))["CPRegister"]
    assert any(message in verdict(f"cap_register.{check}", register).message for check in checks.split())


def test_a_write_that_was_never_stored_is_named():
    source = next(cp_steps())[1].replace(ONE_ROUND[1], "pass")
    assert "no replica had stored it" in verdict("cap_register.cp_calls", run(source)["CPRegister"]).message


@pytest.mark.parametrize(
    ("change", "cause"),
    [
        ({"merge": "last_write_wins"}, "overwrite each other"),
        ({"partition_read": "mark_stale"}, "skips the quorum"),
        ({"partition_write": "reject", "read_quorum": 2, "write_quorum": 2}, "R + W"),
    ],
)
def test_a_safety_violation_names_its_cause(change, cause):
    assert cause in verdict("cap_strategy.dispensing", {"dispensing": STARTER["dispensing"] | change}).message


@pytest.mark.parametrize(("register", "rejected", "final"), [("APRegister", [], 2), ("CPRegister", ["E"], 3)])
def test_the_closing_comparison(register, rejected, final):
    writes = [("A", 1, 0.5), ("E", 2, 2.0), ("B", 3, 2.8)]
    clients = [Client(f"at{node}", [("write", "x", value)], node, at_s, timeout_s=5) for node, value, at_s in writes]
    clients.append(Client("reader", [("read", "x")], "B", 6.5))
    nodes = dict.fromkeys("ABCDE", reference()[register])
    history = simulate(nodes, clients=clients, faults=STORIES["ap_heal"].faults).history()
    assert [op.client[-1] for op in history if op.failed] == rejected
    assert history[-1].result == final


def test_the_closing_panels_answer_the_prediction():
    views = [cap_panel(reference()[name], preset="ap_heal", reveal=True).view for name in ("APRegister", "CPRegister")]
    findings = views[0]["answers"]["ap_heal"], views[1]["answers"]["crashes"]
    prediction_for("3.1-cap", "cap_panel(APRegister").check(" ".join(finding["because"] for finding in findings))


def test_the_checks_know_the_starter():
    assert ast.literal_eval(cell("CAP_STRATEGY = ").partition("= ")[2]) == STARTER


@pytest.mark.parametrize("name", KINDS)
def test_the_starter_is_unattempted(name):
    assert verdict(f"cap_strategy.{name}", STARTER).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize(
    ("name", "answer"),
    [
        ("pages_replicated_everywhere", "CAP_STRATEGY"),
        ("constant_stamp", "APRegister"),
        ("ties_are_ignored", "APRegister"),
        ("always_writes_back", "CPRegister"),
    ],
)
def test_the_examples_catch_a_subtle_mistake(name, answer):
    task = next(task for task in tasks_of("3.1-cap") if answer in task.reference)
    mutants = tomllib.loads((ANSWERS / "3.1-cap" / task.name / "mutants.toml").read_text())["mutant"]
    mutant = next(one for one in mutants if one["name"] == name)
    wrong = run(task.reference.replace(*mutant["replace"][0].values()))[answer]
    assert not verdict(mutant["check"], wrong)


def down(name, at_s):
    """The lanes whose clients can tell that something is wrong."""
    noticed = ("Request failed", "Served without a quorum")
    spans = [(lane.label, span) for lane in DESIGN.view(STARTER, name).lanes for span in lane.spans]
    return {label for label, s in spans if s.label in noticed and s.start_s <= at_s < s.end_s}


def test_the_panels_answer_the_predictions():
    assert all(float(zone.boxes[2].note.split()[0]) > 30 for zone in DESIGN.view(STARTER, "position").zones)
    assert float(DESIGN.view(STARTER, "score").story.split("–")[0]) < KINDS["score"].system.cuts[0].from_s
    assert len(down("trade", 55)) == 8
    assert "north reads the list from north, with no warning" in DESIGN.view(STARTER, "allergies").story
    assert not any(down("allergies", at_s) for at_s in (25, 40, 59))
    assert re.search("north reads.*city reads.*same item", DESIGN.view(STARTER, "dispensing").story)
    assert (down("pages", 118), down("pages", 125)) == (set(), {"asia: reads"})
    assert len(down("takedowns", 150)) == 4


def edits(name, entry):
    """What each button and option would make of this entry."""
    (group,) = DESIGN.view({name: entry}, name).groups
    found = {action.label.removesuffix(" replica"): action.value for action in group.actions}
    for choice in group.choices:
        for option in choice.options:
            changed = {**entry, choice.path[1]: option.value}
            found[f"{choice.path[1]}={option.value}"] = {key: v for key, v in changed.items() if v is not None}
    return found


CLICKS = {
    "position": "+ oce, read_quorum=1, write_quorum=1",
    "score": "read_quorum=1, write_quorum=1, merge=counter",
    "trade": "merge=consensus, + asia",
    "results": "+ west, + north, merge=set, write_quorum=2",
    "allergies": "read_quorum=2, write_quorum=3, partition_write=accept",
    "dispensing": "partition_write=reject, partition_read=mark_stale",
    "files": "cache_ttl_s=600, cache_ttl_s=3600, partition_read=serve_stale",
    "pages": "partition_read=serve_stale, cache_ttl_s=30",
    "takedowns": "− asia, read_quorum=2, write_quorum=2, merge=set, partition_read=serve_stale, cache_ttl_s=20, "
    "max_staleness_s=55",
}


@pytest.mark.parametrize("name", KINDS)
def test_the_controls_reach_full_marks_and_agree_with_the_check(name):
    entry = STARTER[name]
    for click in CLICKS[name].split(", "):
        offered = edits(name, entry)
        assert all(strategy_in({name: other}, KINDS[name]) for other in offered.values())
        entry = offered[click]
        rows = DESIGN.view({name: entry}, name).requirements
        assert len(rows) <= 10
        assert all(row.is_met for row in rows) == bool(verdict(f"cap_strategy.{name}", {name: entry}))
    assert all(row.is_met for row in rows)


@pytest.mark.parametrize("entry", [{}, {"copies": ["eu", "us"], "read": 2, "merge": "none", "stale_s": None}])
def test_blank_entries_and_old_keys_can_be_edited(entry):
    for changed in edits("trade", entry).values():
        assert DESIGN.view({"trade": changed}, "trade").requirements


def test_the_model_answer_quotes_the_panels():
    def measured(name, label):
        rows = DESIGN.view(reference()["CAP_STRATEGY"], name).requirements
        return next(row.actual for row in rows if row.label.startswith(label))

    text = (build.ROOT / "solutions/3.1-cap.md").read_text("utf-8")
    assert f"responds in {measured('position', 'Write latency')}" in text
    assert f"about {measured('trade', 'Write latency')} at p95" in text
    assert f"about {float(measured('pages', 'Remote calls')):.0f} remote calls" in text
    assert f"about {float(measured('pages', 'Staleness').split()[0]):.0f} s stale" in text
