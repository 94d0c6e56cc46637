"""Each step of exercise 3.3 shows the failure that its text describes, and can be finished without the later ones."""

import random
import re
from pathlib import Path

import nbformat
import pytest

from autograder.calibration import mutation
from faultlab.authoring import build
from faultlab.checks import judging
from faultlab.checks.exercises.backup._design import SCENARIOS, view
from faultlab.checks.exercises.backup._starter import STARTER
from faultlab.checks.exercises.backup.plan_schema import plan_in
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models import backup_plan as model
from faultlab.widgets._workbench import source
from tests.answers import answers, tasks
from tests.compatibility.api.plans import reference_plans

OLD_PLAN = reference_plans(Path(__file__).parents[1] / "compatibility" / "12aa5a4")["BACKUP_PLAN"]
# Each move is "group/button" or "group/control/option".
MOVES = {
    "deletion": ["Runbook/Deletion/Restore a backup", "Add protection/+ Log archive", "Log archive/Interval/5 min"],
    "outage": ["Standby/Location/Second region", "Standby/Synchronous/No", "Backup/Location/Second region",
                "Log archive/Location/Second region"],
    "corruption": ["Backup/Retention/9 d", "Log archive/Retention/9 d", "Runbook/Corruption/Restore a backup"],
    "documents": ["Backup/Storage class/instant", "Backup/Kind/Incremental", "Backup/Interval/3 h"],
    "drill": [
        "Restore tests/Profiles/30 d", "Restore tests/Audit log/30 d",
        "Profiles: backup/Location/Second region", "Profiles: backup/Interval/3 h",
        "Profiles: backup/Retention/35 d",
        "Audit log: backup/Location/Second region", "Audit log: backup/Interval/12 h",
    ],
    "retention": [
        "Transactions: backup/Kind/Incremental", "Profiles: backup/Kind/Incremental",
        *(f"{name}: backup/{move}" for name in ("Transactions", "Profiles", "Documents", "Audit log")
          for move in ("Retention/7 years", "Storage class/instant")),
        "Audit log: backup/Storage class/deep", "Documents: backup/Retention/35 d", "Add protection/+ Documents",
        "Documents: backup 2/Retention/7 years", "Documents: backup 2/Storage class/deep",
        *(f"Add protection/+ {name}" for name in ("Transactions", "Profiles", "Documents", "Audit log")),
        *(f"{entry}/{move}" for move in ("Retention/7 years", "Storage class/deep")
          for entry in ("Transactions: backup 2", "Profiles: backup 2", "Documents: backup 3", "Audit log: backup 2")),
    ],
    "ransomware": [f"{n}: backup/Immutable/Yes" for n in ("Transactions", "Profiles", "Documents", "Audit log")],
    "unreadable": ["Add protection/+ Documents", "Documents: backup 4/Storage class/instant",
                   "Transactions: backup/Retention/35 d", "Transactions: backup 2/Interval/30 d",
                   "Transactions: backup 2/Kind/Full backup", "Add protection/+ Transactions"],
    "stalled": [f"Alert thresholds/{name}/1 d" for name in ("Transactions", "Profiles", "Documents", "Audit log")],
}  # fmt: skip


def code_cells(language="en"):
    notebook = nbformat.read(build.ROOT / f"exercises/{language}/3.3-backup/3.3-backup.ipynb", 4)
    return [cell.source for cell in notebook.cells if cell.cell_type == "code"]


def scores(topic, code):
    bench = mutation.Bench(tasks()[topic], mutation.Candidate("answer", code))
    return {name.partition(".")[2]: bench.judge(judging.find(name), []).fraction for name in tasks()[topic].objects}


def plan_scores(plan):
    return scores("backup_plan", f"BACKUP_PLAN = {plan!r}")


def offered(plan, scenario):
    edits = {}
    for group in view(plan, scenario).groups:
        edits |= {f"{group.label}/{action.label}": (action.path, action.value) for action in group.actions}
        edits |= {f"{group.label}/{c.label}/{o.label}": (c.path, o.value) for c in group.choices for o in c.options}
    return edits


def play(plan, scenario, moves):
    for move in moves:
        plan = source.changed(plan, *offered(plan, scenario)[move])
    return plan


def before(scenario):
    plan = STARTER
    for name in list(MOVES)[: list(MOVES).index(scenario)]:
        plan = play(plan, name, MOVES[name])
    return plan


def met(plan, *scenarios):
    return [row.is_met for scenario in scenarios for row in view(plan, scenario).requirements]


def passes(plan, scenarios):
    views = (view(plan, scenario) for scenario in scenarios)
    return all(all(row.is_met for row in v.requirements) and (v.defers_budget or v.budget.is_met) for v in views)


@pytest.mark.parametrize("language", build.LANGUAGES)
def test_every_scenario_has_its_workbench_in_the_step_that_sets_its_goal(language):
    cells = nbformat.read(build.ROOT / f"exercises/{language}/3.3-backup/3.3-backup.ipynb", 4).cells
    after_goals = [cells[i + 1].source for i, cell in enumerate(cells) if re.search(r"\*(Goal|Цель):", cell.source)]
    assert after_goals == [
        f'design_panel("BACKUP_PLAN", "{scenario}")' for scenario in [*list(SCENARIOS)[:6], "stalled"]
    ]


@pytest.mark.parametrize(("last", "exempt"), [("retention", {"ransom", "unreadable", "stopped"}), ("stalled", set())])
def test_a_plan_passes_every_tab_exactly_when_it_passes_every_check(last, exempt):
    tabs = list(SCENARIOS)[: list(SCENARIOS).index(last) + 1]
    plan, rng, verdicts = play(before(last), last, MOVES[last]), random.Random(0), set()
    for _ in range(20):
        edited = source.changed(plan, *rng.choice(list(offered(plan, rng.choice(tabs)).values())))
        verdicts.add(is_green := passes(edited, tabs))
        assert is_green == all(score == 1 for name, score in plan_scores(edited).items() if name not in exempt)
        plan = edited if is_green else plan
    assert verdicts == {True, False}


@pytest.mark.parametrize(
    ("marker", "output"),
    [
        ("snapshots", "hour 48\n✗ Deleted payments recovered: 0"),
        ("balances", "total 360 ✗"),
        ("segments", "(?s)promises hour 46.*48: ✗ rejected, database at hour 30\n"),
        ("uploading", "backup-2: 6.9 h lost"),
        ("weekly", r"(?s)0.2 h  1.7 h.*0.2 h  8.4 h"),
    ],
)
def test_a_demo_shows_its_failure(marker, output, capsys):
    exec(next(cell for cell in code_cells() if marker in cell), {})
    assert re.search(output, capsys.readouterr().out)


@pytest.mark.parametrize(
    ("topic", "steps", "passing"),
    [
        ("restore", 1, {"newest", "nothing"}),
        ("restore", 2, {"newest", "chain", "damaged", "nothing"}),
        ("objectives", 1, {"loss", "log"}),
    ],
)
def test_a_code_step_passes_its_own_checks_and_no_later_ones(topic, steps, passing):
    code = tasks()[topic].reference
    for region in re.findall(r"(?s)### BEGIN SOLUTION.*?### END SOLUTION", code)[steps:]:
        code = code.replace(region, "")
    assert {name for name, score in scores(topic, code).items() if score == 1} == passing


@pytest.mark.parametrize("language", build.LANGUAGES)
def test_the_notebook_starts_with_the_inherited_plan(language):
    assert source.read(next(c for c in code_cells(language) if c.startswith("BACKUP_PLAN")), "BACKUP_PLAN") == STARTER


def test_the_inherited_plan_earns_nothing_even_after_a_trivial_edit():
    assert not any(plan_scores(STARTER).values())
    assert not any(all(met(STARTER, scenario)) for scenario in SCENARIOS)
    edited = plan_scores(play(STARTER, "deletion", ["Backup/Interval/12 h"]))
    assert not any(edited.values())


def test_each_step_fails_until_it_is_tuned_and_the_controls_reach_full_marks():
    plan, names = STARTER, list(SCENARIOS)
    for count, scenario in enumerate(names, start=1):
        assert not all(met(plan, scenario))
        plan = play(plan, scenario, MOVES[scenario])
        assert passes(plan, names[:count])
    assert set(plan_scores(plan).values()) == {1}


@pytest.mark.parametrize(
    "plan",
    [STARTER, OLD_PLAN, {}, {"backups": None}],
    ids=["starter", "old keys", "empty", "blank part"],
)
def test_no_control_makes_the_plan_invalid(plan):
    for edit in {repr(edit): edit for name in SCENARIOS for edit in offered(plan, name).values()}.values():
        plan_in(source.changed(plan, *edit))


def test_the_panel_agrees_with_the_checks():
    for answer in (answer for answer in answers("backup_plan") if answer.name != "misspelled_key"):
        exec(answer.code, names := {})
        plan, score = names["BACKUP_PLAN"], scores("backup_plan", answer.code)
        shown = {
            "transactions": met(plan, "deletion", "outage", "corruption"), "documents": met(plan, "documents"),
            "profiles": met(plan, "drill")[:4], "journal": met(plan, "drill")[4:],
            "years": met(plan, "retention")[:4] + met(plan, "retention")[5:],
            "ransom": met(plan, "ransomware"), "unreadable": met(plan, "unreadable"), "stopped": met(plan, "stalled"),
        }  # fmt: skip
        if answer.name == "expires_between_tests":
            shown["profiles"].append(shown["journal"].pop())
            shown["years"].pop()
        assert {name: all(rows) for name, rows in shown.items()} == {name: score[name] == 1 for name in shown}
        assert met(plan, "retention")[4] or not all(score[name] == 1 for name in model.BANK)
        if all(met(plan, "retention")):
            assert view(plan, "retention").budget.is_met == (score["budget"] == 1)


def test_the_predictions_come_out_as_the_text_says():
    assert "loses an hour" in view(STARTER, "deletion").story
    moves = ["Backup/Location/Second region", "Log archive/Location/Second region", "Log archive/Interval/10 s"]
    assert met(play(before("outage"), "outage", moves), "outage")[:2] == [False, True]
    for entry in ("Backup", "Log archive"):
        assert not all(met(play(before("documents"), "corruption", [f"{entry}/Retention/8 d"]), "corruption"))
    assert view(STARTER, "documents").requirements[0].actual == "2 d 20 h"
    assert met(before("unreadable"), "unreadable")[4:6] == [False, True]
    assert met(play(STARTER, "drill", MOVES["drill"][:2]), "drill") == [False] * 8


def test_the_prices_are_as_the_text_says():
    def documents_usd(plan):
        return model.cost_usd_month(model.DOCUMENTS, plan_in(plan).copies["documents"][0])

    assert documents_usd(play(STARTER, "documents", ["Backup/Location/Second zone"])) < documents_usd(STARTER) / 4
    assert documents_usd(before("drill")) < 400
    all_instant = play(before("retention"), "retention", MOVES["retention"][:10])
    assert met(all_instant, "retention") == [True] * 5 + [False] and not view(all_instant, "retention").budget.is_met
    assert round(model.total_usd_month(plan_in(STARTER)), -2) == 6200
    full = model.cost_usd_month(model.TRANSACTIONS, model.Copy(model.FULL, model.ZONE, 24, 2555))
    assert round(full / model.cost_usd_month(model.DOCUMENTS, model.Copy(model.CHANGES, model.REGION, 3, 2555))) == 4


SOLVED = """
def repair(live, restore, hour):
    lost = rows(restore(hour - 0.5)).items() - rows(restore(hour)).items()
    live.executemany("INSERT OR IGNORE INTO payments VALUES (?, ?)", lost)
    return live

def restore_test(dump, count, total):
    db = sqlite3.connect(":memory:")
    try:
        db.executescript(dump)
        return db.execute("SELECT count(*), total(amount) FROM payments").fetchone() == (count, total)
    except sqlite3.Error:
        return False

def recover(night):
    for backup in reversed(night.backups):
        backup["ok"] = restore_test(*night.dump(backup))
        if backup["ok"]:
            break
    live = night.restore(night.now)
    good, bad = night.now - 168, night.now
    while bad - good > 1:
        middle = (good + bad) // 2
        good, bad = (middle, bad) if 12 in rows(night.restore(middle)) else (good, middle)
    return repair(live, night.restore, bad)
"""


@pytest.fixture(params=build.LANGUAGES)
def run(request, capsys):
    """Runs code after the graded solutions and the ungraded starters, and returns what it prints."""
    names = {}
    cells = [cell for cell in code_cells(request.param) if re.search(r"try_\w+\(|drill\(", cell)]
    for code in [tasks()[topic].reference for topic in ("restore", "objectives", "backup_plan")] + cells:
        exec(code, names)

    def printed(code):
        capsys.readouterr()
        exec(code, names)
        return capsys.readouterr().out

    return printed


def test_only_a_repair_that_isolates_the_damage_matches_the_statement(run):
    output = run("try_repair(switch_over); try_repair(copy_missing)")
    assert re.findall("✗.*id (.*)", output) == ["[47, 48, 49, 50]", "[43]", "[7]", "[43]"]
    assert "live`" in run("try_repair(lambda *args: None)")
    for hour in range(11, 54):
        assert "✗" in run(f"try_repair(lambda live, restore, hour: copy_missing(live, restore, {hour}))")


def test_ungraded_starters_fail_and_their_solutions_pass(run):
    calls = {"try_repair(repair)": 3, "try_dumps(restore_test)": 7, "drill(recover)": 5}
    assert all("✗" in run(call) for call in calls)
    assert {call: run(SOLVED + call).count("✓") for call in calls} == calls
    assert re.search(r" 108\.\d .* 60\.2,", run("drill(recover)"))


def test_the_longest_intervals_are_the_ones_that_the_panel_allows(run):
    assert [run(f"try_intervals({n}, {n})").count("✓") for n in (4, 5, 6)] == [0, 2, 0]
    for n in (5, 6):
        plan = source.changed(before("outage"), ("backups", "transactions"), [
            {"kind": kind, "location": "other_zone", "interval": f"{n} {unit}", "retention": "35 d"}
            for kind, unit in (("full", "d"), ("log", "min"))])  # fmt: skip
        assert met(plan, "deletion") == [n == 5] * 2


def test_the_drill_needs_every_piece_of_the_learners_work(run):
    for old, new in [
        ("restore_test(*night.dump(backup))", "True"),
        ("(good + bad) // 2", "good + 1"),
        ("return repair(", "return copy_missing("),
        ("return repair(live", "return repair(night.restore(night.now - 160) and night.restore(night.now)"),
    ]:
        assert "✗" in run(SOLVED.replace(old, new) + "drill(recover)"), new
    run(SOLVED)
    for plan in (STARTER, before("corruption"), play(before("documents"), "deletion", ["Log archive/Interval/15 min"])):
        assert "✗" in run(f"BACKUP_PLAN = {plan!r}; drill(recover)")
    for kind in ("Full backup", "Incremental"):
        for interval in ("1 h", "12 h", "1 d"):
            moves = [f"Transactions: backup/Kind/{kind}", f"Transactions: backup/Interval/{interval}"]
            plan = play(before("documents"), "retention", moves)
            assert run(f"BACKUP_PLAN = {plan!r}; drill(recover)").count("✓") == 5
    assert "✗" in run("worst_case = lambda policy: (0, 0); drill(recover)")


def test_a_missing_unit_fails_only_the_budget_check_in_copies_that_say_so():
    plan = source.changed(before("stalled"), ("backups", "transactions", 2, "retention"), 9)
    assert {name for name, score in plan_scores(plan).items() if score < 1} == {"budget", "stopped"}
    assert score_in_revision(1, "transactions", plan) == 0


def score_in_revision(revision, check, plan):
    subject = Subject(LocalChannel({"it": plan}))
    subject._revisions = {"backup_plan": revision}
    return judging.judge(judging.find(f"backup_plan.{check}"), subject, [named("it")]).fraction


def test_an_old_copy_keeps_its_points_for_a_plan_that_equals_the_starter():
    assert [score_in_revision(revision, "budget", STARTER) for revision in (1, 2)] == [0.5, 0]


@pytest.mark.parametrize(
    ("check", "scenario", "move"),
    [
        ("transactions", "outage", "Standby/Synchronous/Yes"),
        ("transactions", "outage", "Backup/Location/Primary zone"),
        ("transactions", "corruption", "Runbook/Corruption/Fail over"),
        ("transactions", "deletion", "Log archive/Interval/15 min"),
        ("documents", "documents", "Backup/Retention/9 d"),
        ("years", "retention", "Profiles: backup 2/Retention/3 d"),
        ("budget", "retention", "Documents: backup 2/Storage class/infrequent"),
    ],
)
def test_the_added_rules_cost_points_only_in_copies_that_state_them(check, scenario, move):
    plan = play(before("documents" if check == "transactions" else "ransomware"), scenario, [move])
    if check == "documents":
        plan = source.changed(plan, ("restore_tests", check), "30 days")
        assert "expire" in view(plan, scenario).story
        assert passes(play(plan, scenario, ["Restore tests/Documents/7 d"]), [scenario])
    assert score_in_revision(2, check, plan) < score_in_revision(1, check, plan) == 1


def test_a_near_miss_earns_half_credit_only_in_copies_that_say_so():
    plan = play(before("ransomware"), "drill", ["Profiles: backup/Interval/4 h"])
    assert score_in_revision(1, "profiles", plan) > 0.98
    assert score_in_revision(2, "profiles", plan) == (3 * 0.5 + 1) / 4


def test_group_labels_are_unique_and_survive_a_change_of_kind():
    def labels(*moves):
        return [group.label for group in view(play(STARTER, "documents", moves), "documents").groups]

    added = labels("Add protection/+ Backup")
    assert [label for label in added if label not in labels()] == ["Backup 2"]
    assert labels("Add protection/+ Backup", "Backup/Kind/Incremental") == added
