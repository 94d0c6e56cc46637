"""Exercise 3.4 as a learner meets it: each demo fails as described, and each step can be finished on its own."""

import copy
import json

import pytest

from autograder.manual_grading import rubric
from faultlab.authoring.build import ROOT
from faultlab.checks import judging
from faultlab.checks.exercises.disaster_recovery._delays import at_night
from faultlab.checks.exercises.disaster_recovery._design import DR_PLAN
from faultlab.checks.exercises.disaster_recovery._starter import STARTER
from faultlab.checks.exercises.disaster_recovery.plan_schema import plan_in
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models import dr_plan as model
from faultlab.models.fencing import FencingController

NAME = "3.4-disaster-recovery"
STUB = "raise NotImplementedError()"
POINTS = {"runbook": 8, "mistake": 5, "region": 12, "money": 7, "promises": 4}
CHECKS = {"drill": {"runbook"}, "outage": {"region", "money"}, "deletion": {"mistake"}, "review": {"promises", "money"}}
FIXES = {
    "drill": {
        ("runbook", 5, "after"): ["decide", "fence"],
        ("runbook", 4, "owner"): "Ana",
        ("runbook", 2, "owner"): "Chen",
        ("region", "ttl"): "1 min",
        ("testing", "drills"): "92 days",
    },
    "deletion": {
        ("testing", "restore_tests"): "30 days",
        **{("components", name, "backups"): "1 h" for name in list(model.PLATFORM)[1:]},
    },
    "outage": {
        ("region", "capacity"): "50%",
        **{("components", name, "strategy"): "warm_standby" for name in ("app", "payment", "files")},
        ("components", "analytics", "strategy"): "pilot_light",
    },
    "review": {("runbook", 3, "after"): ["detect"]},
}
OLD_PLAN = {
    "components": {"app": {}, "database": {"way": "warm", "copies": "1 h"}},
    "region": {"ready": "50%"},
    "runbook": [{"do": "notice"}, {"do": "start", "who": "Me", "after": ["notice"]}],
    "practice": {"failover": "1 week", "restore": "1 week"},
}


def cell(text, language="en"):
    notebook = json.loads((ROOT / "exercises" / language / NAME / f"{NAME}.ipynb").read_bytes())
    return next(source for one in notebook["cells"] if text in (source := "".join(one["source"])))


def run(*sources, **names):
    for source in sources:
        exec(source, names)
    return names


def verdict(check, answer, revision=2):
    subject = Subject(LocalChannel({"it": answer}))
    subject._revisions = {"dr_plan": revision}
    return judging.judge(judging.find(check), subject, [named("it")], shorten=False)


def drafts(*sources, **names):
    return run(
        cell("def rehearse"), cell("class Watchdog"), cell("class Scripted"), *sources, **{"demo": print, **names}
    )


def solved(start, language):
    """An ungraded cell, with the printed solution pasted in above the line that tries it."""
    solution = cell(f"```python\n{start}", language).split("```python")[1].partition("```")[0]
    return cell(start, language).replace("\ntry_", solution + "try_")


def passed(topic, answer):
    return {name.partition(".")[2] for name in judging.names(topic) if verdict(name, answer).status == "right"}


def edited(plan, path, value):
    plan = place = copy.deepcopy(plan)
    for key in path[:-1]:
        place = place[key] if isinstance(key, int) else place.setdefault(key, {})
    place[path[-1]] = value
    return plan


def edits(plan, scenario):
    """Every change that one click can make."""
    for group in DR_PLAN.view(plan, scenario).groups:
        yield from ((action.path, action.value) for action in group.actions)
        for choice in group.choices:
            for value in (option.value for option in choice.options):
                is_list = choice.kind == "many"
                yield choice.path, sorted({*plan["runbook"][choice.path[1]]["after"]} ^ {value}) if is_list else value


def fixed(*scenarios):
    plan = STARTER
    for scenario in scenarios:
        for edit in FIXES[scenario].items():
            assert edit in edits(plan, scenario) or edit in edits(edited(plan, edit[0], []), scenario)
            plan = edited(plan, *edit)
    return plan


def signed_off():
    plan = fixed(*FIXES)
    for index in (-2, -1):
        (action,) = DR_PLAN.view(plan, "review").groups[index].actions
        plan = edited(plan, action.path, action.value)
    return plan


def test_the_runbook_demos_print_what_the_text_says(capsys):
    run(cell("def by_stages"), cell("faster = "), cell("with_vault = "))
    assert capsys.readouterr().out == (
        "Postmortem: 19 min\nSimulation: 15 min\n"
        "scale_up saves 0 min\npromote saves 3 min\nfence saves 3 min\n"
        "With the vault: 11 min\n"
    )


def test_each_draft_fails_for_the_reason_given(capsys):
    shown = []
    names = drafts(cell("class Shop"), cell("def rescue"), demo=lambda *given: shown.append(verdict(*given).message))
    assert "count was 2" in shown[0]
    partitioned, frozen, _, orders = capsys.readouterr().out.split("\n\n")
    assert "✗ split-brain" in partitioned and "✗ no primary" in frozen
    assert "lost: 120 ✗" in orders and "missing 50, duplicated 10" in orders
    assert "didn't send ('promote',)" in verdict("failover.slow", names["Scripted"]).message


@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize(
    ("start", "starter", "mistakes"),
    [
        (
            "class Leased",
            "✓✗✗✗✗✗✗",
            [
                ('"lease", 5.5', '"lease", 1.5', "✗✓✓✓✓✓✓"),
                ('"expired", 8', '"expired", 3', "✓✓✓✗✗✓✓"),
                ('"expired", 8', '"expired", 6', "✓✓✓✓✗✓✓"),
                ('ctx):\n        self.role = "off"', 'ctx): self.role = "primary"', "✓✓✗✓✓✗✓"),
                ("if not self.waiting", "if True", "✓✗✗✗✗✗✓"),
                ('"lease", 5.5', "typo", "✗✗✓✗✗✗✗"),
            ],
        ),
        (
            "class Guarded",
            "✓✗✗✗✓",
            [
                ("self.resend(ctx)", "pass", "✓✓✗✗✗"),
                ("self.resend(ctx)\n        super", "super", "✓✓✗✗✗"),
                ("self.resend(ctx)\n\n", "pass\n\n", "✓✓✗✗✓"),
                ("< 60", "<= 60", "✓✗✓✓✓"),
            ],
        ),
        (
            "def rescue",
            "✗✓✓✗",
            [
                ("known.add(payment)", "pass", "✓✓✓✗"),
                ("max([*east, *merged])", "max(merged)", "✓✗✓✓"),
                ("max([*east, *merged])", "len(merged)", "✓✓✗✓"),
            ],
        ),
    ],
    ids=["lease", "lag", "rescue"],
)
def test_only_the_printed_solution_passes_every_ungraded_case(capsys, language, start, starter, mistakes):
    names = drafts(cell("def rehearse", language), cell("class Shop", language), FailoverController=FencingController)

    def marks(code):
        capsys.readouterr()
        run(code, **names)
        return "".join(line[0] for line in capsys.readouterr().out.splitlines() if line.startswith(("✓", "✗")))

    solution = solved(start, language)
    assert marks(cell(start, language)) == starter
    assert marks(solution) == "✓" * len(starter)
    for old, new, expected in mistakes:
        assert marks(solution.replace(old, new)) == expected, new


def test_a_dead_power_switch_leaves_no_primary(capsys):
    run(cell("def rehearse"), cell("Rack fire"), FailoverController=FencingController)
    assert "✗ no primary" in capsys.readouterr().out


@pytest.mark.parametrize("revision", [1, 2])
def test_the_starter_plan_is_unattempted_only_under_revision_2(revision):
    for name in POINTS:
        assert (verdict(f"dr_plan.{name}", STARTER, revision).status == "not attempted") == (revision == 2)


@pytest.mark.parametrize(
    ("check", "path", "value"),
    [
        ("dr_plan.promises", ("runbook", 3, "after"), ["decide"]),
        ("dr_plan.region", ("components", "app"), {"strategy": "active_active", "rto": "2 min"}),
    ],
)
def test_a_slow_decision_and_waiting_for_the_database_count_only_under_revision_2(check, path, value):
    plan = edited(signed_off(), path, value)
    assert verdict(check, plan, 2).fraction < verdict(check, plan, 1).fraction == 1


@pytest.mark.parametrize(("revision", "fraction"), [(1, 1), (2, 0)])
def test_fencing_first_by_luck_costs_points_only_in_copies_that_forbid_it(revision, fraction):
    plan = edited(fixed("drill"), ("runbook", 5), {"step": "promote", "owner": "Chen", "after": ["decide"]})
    assert verdict("dr_plan.runbook", plan, revision).fraction == fraction


def test_each_critical_path_step_passes_only_its_own_check():
    walk = "names, at = [], ends\n    while at: names.insert(0, max(at, key=ends.get)); at = steps[names[0]]['after']"
    code, expected = cell("def critical_path"), set()
    for check, old, new in (
        ("length", STUB, "ends[name] = step['minutes'] + max(map(ends.get, step['after']), default=0)"),
        ("path", "names = []", walk),
        ("circle", "# Step 3", "if len(ends) < len(steps): raise ValueError  #"),
    ):
        code, expected = code.replace(old, new), expected | {check}
        assert passed("critical", run(code)["critical_path"]) == expected


def test_each_controller_step_passes_only_its_own_checks_and_the_replay_succeeds(capsys):
    template = cell("class FailoverController").replace(STUB, "{}")
    tick = "self.fail_over(ctx) if self.missed == 3 else ctx.send('east', ('ping',)); self.missed += 1"
    chain = (
        "if sender == 'power': ctx.send('west', ('promote',))\n"
        "            if sender == 'west': ctx.send('router', ('use', 'west'))"
    )
    watch = "self.missed = 0; self.on_timer(ctx, 'tick')", f"ctx.set_timer('tick', 1); {tick}"
    first = template.format(*watch, STUB, "self.missed = 0", STUB)
    fence = "ctx.cancel_timer('tick'); ctx.send('power', ('cut', 'east'))"
    second = template.format(*watch, fence, "self.missed = 0", chain)
    expected = set()
    for code, checks in ((first, {"watches"}), (second, {"takes_over", "fences", "order", "slow"})):
        expected |= checks
        assert passed("failover", run(code)["FailoverController"]) - {"again"} == expected
    simulated = run(cell("def by_stages"))["simulated"]
    drafts(second, cell("def time_plan"), DR_PLAN=signed_off(), critical_path=lambda steps: (simulated(steps), []))
    assert "Your plan: 10 min, TTL\nWith your controller: 8 min" in capsys.readouterr().out


def test_the_inherited_plan_is_unattempted_and_one_click_earns_little():
    assert run(cell("DR_PLAN = "))["DR_PLAN"] == STARTER
    assert {verdict(f"dr_plan.{name}", STARTER).status for name in POINTS} == {"not attempted"}
    plans = [edited(STARTER, *edit) for scenario in FIXES for edit in edits(STARTER, scenario)]
    assert max(sum(verdict(f"dr_plan.{n}", plan).fraction * p for n, p in POINTS.items()) for plan in plans) == 2


def test_the_controls_solve_one_plan_step_at_a_time():
    for count in range(1, len(FIXES) + 1):
        cheap = {"money"} if count >= 2 else set()
        assert passed("dr_plan", fixed(*list(FIXES)[:count])) == set(list(POINTS)[:count]) | cheap
    assert passed("dr_plan", signed_off()) == set(POINTS)


@pytest.mark.parametrize("scenario", DR_PLAN.scenarios)
def test_every_control_keeps_the_plan_valid_and_the_panel_agrees_with_the_checks(scenario):
    for start in ({}, OLD_PLAN, signed_off()):
        for plan in (edited(start, *edit) for edit in edits(start, scenario)):
            view = DR_PLAN.view(plan, scenario)
            is_green = all(one.is_met for one in view.requirements) and (view.defers_budget or view.budget.is_met)
            assert is_green == all(verdict(f"dr_plan.{name}", plan).status == "right" for name in CHECKS[scenario])


def test_an_invalid_value_is_reported_before_its_symptom():
    assert verdict("dr_plan.runbook", edited(fixed("drill"), ("region", "ttl"), 60)).message.startswith("DR_PLAN")


def test_the_answers_to_the_plan_predictions():
    timed = model.run_book(plan_in(STARTER).plan).timed
    assert timed["fence"].end - timed["promote"].end == 27
    outage = model.lose_region(plan_in(fixed("drill")).plan)
    assert outage["app"].down_min == outage["database"].down_min
    assert model.mistake(plan_in(fixed("drill", "outage")).plan)["database"] == model.NOTHING
    plan = plan_in(fixed("drill", "outage", "deletion")).plan
    assert model.mistake(plan)["database"].down_min == 43
    assert [model.lose_region(one)["app"].down_min for one in (plan, at_night(plan))] == [13, 16]


@pytest.mark.parametrize(
    ("language", "earlier"),
    [
        (
            "en",
            "to fence;fails;promote;verify;escalate;measure;too high;skipped;Which;writes;rejoins;can't;should;next",
        ),
        ("ru", "оградить;вышло;повысить;проверить;кому;измерить;велико;нельзя;Какой;записями;строй;Чего;им;ждать"),
    ],
    ids=["en", "ru"],
)
def test_every_criterion_of_the_earlier_rubric_keeps_its_checkbox_and_its_saved_score(language, earlier):
    criteria, words = rubric.parse(cell("<!-- rubric:", language), 14), earlier.split(";")
    assert all(word in one.text and "<!--" not in one.text for word, one in zip(words, criteria, strict=True))
    earned = [1, 0] * 7
    saved = rubric.join_comment("Good.", earned, [rubric.Criterion(word, 1, "", 0) for word in words])
    assert rubric.split_comment(saved, criteria) == ("Good.", earned)
