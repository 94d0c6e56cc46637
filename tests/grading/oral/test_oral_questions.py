"""The questions that each kind of task gets."""

import ast
import re
from copy import deepcopy
from random import Random

import pytest

from autograder.calibration import loading
from autograder.judge.job import Job, Settings
from autograder.judge.runner import Cell, Limits
from autograder.oral import assumptions, choices, mutants, preparation
from autograder.oral.job import OralJob
from autograder.workflow.course import Course
from faultlab.checks.judging import RIGHT, WRONG, Trial
from faultlab.checks.judging.specs import replicas
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import speaking
from tests.sampling import sampled

TASKS = {task.name: task for task in loading.tasks()}
CODE = ["breaker", "retry", "cap_register", "critical", "failover", "raft", "paxos", "vector_clock", "resolution"]
CODE += ["pn_counter", "or_set", "cart", "quorum_log", "takeover", "session", "hunt", "resilience", "ledger"]
# One for each way of making a case: a program, a node's handler, a check's own calls, a call log, and SQL.
KINDS = ("breaker", "failover", "hunt", "resilience", "ledger")
PLANS = {
    "CAP_STRATEGY": "cap_strategy",
    "BULKHEAD": "bulkhead",
    "BACKUP_PLAN": "backup_plan",
    "DR_PLAN": "dr_plan",
    "STORES": "recovery",
    "RECOVERY": "recovery",
}


def sheet_for(code, objects, language="en", failed=()):
    tests = [Cell(f'check("{name}", {", ".join(names)})', name) for name, names in objects.items()]
    cells = [*map(Cell, code), *tests]
    job = Job(cells, {}, language, "", Settings(Limits(), 512, "", False, "", {}))
    statuses = dict.fromkeys(objects, RIGHT) | dict.fromkeys(failed, WRONG)
    return OralJob(job, dict.fromkeys(objects, "Task"), statuses, frozenset(), "1", language).run()


@pytest.mark.sandbox
@pytest.mark.slow
@pytest.mark.parametrize("name", sampled([[name] for name in CODE], keep=KINDS.__contains__))
def test_every_kind_of_code_gets_three_questions(name):
    task = TASKS[name]
    sheet = sheet_for([task.reference], task.objects)
    assert [question.heading for question in sheet.questions] == ["Explain your choice", "Find the bug", "Predict"]
    assert sheet.notes == []
    for question in sheet.questions:
        (key,) = (exhibit for exhibit in question.answer if exhibit.is_key)
        assert key not in question.shown


@pytest.mark.sandbox
@pytest.mark.slow
@pytest.mark.essential
def test_code_that_stops_working_after_grading_is_skipped_with_a_note_in_the_examiners_language():
    sheet = sheet_for(["import os\ndef critical_path(steps):\n    os._exit(1)"], TASKS["critical"].objects, "ru")
    assert sheet.questions == []
    assert "вопрос пропущен" in " ".join(sheet.notes)


@pytest.mark.sandbox
@pytest.mark.slow
@pytest.mark.essential
def test_an_objects_case_is_never_one_that_a_fresh_object_would_answer_the_same_way():
    task, names = TASKS["or_set"], {"spy": lambda _name, function: function}
    exec(replicas.PRELUDE, names)
    names["copy"] = deepcopy
    exec(task.reference, names)

    def ending(lines):
        for line in lines[:-1]:
            exec(line, names)
        return eval(lines[-1], names), names[lines[-1].partition(".")[0]].items()

    question = sheet_for([task.reference], task.objects).questions[-1]
    lines = question.shown[0].text.splitlines()
    fresh = [line for line in lines if "ORSet(" in line or " = copy(" in line]
    assert ending([*fresh, lines[-1]]) != ending(lines)
    field, _equals, value = question.answer[1].text.partition(" = ")
    assert field in question.shown[0].caption and eval(field, names) == eval(value)


@pytest.mark.sandbox
@pytest.mark.slow
@pytest.mark.parametrize(("name", "mistake"), [("objectives", "no_replay"), ("restore", "whole_hours")])
def test_a_student_predicts_a_round_case_on_which_every_correct_solution_disagrees_with_them(name, mistake):
    task = TASKS[name]
    (wrong,) = (mutant for mutant in loading.mutants(task) if mutant.name == mistake)
    sheet = sheet_for([wrong.code], task.objects, failed=[wrong.meant])
    question = sheet.questions[sheet.closed_book]

    def result(code):
        names = {}
        exec(code, names)
        return eval(question.shown[0].text, names)

    assert question.answer[1].caption == f"Answer: returned {result(wrong.code)!r}"
    assert all(result(correct.code) != result(wrong.code) for correct in loading.alternatives(task))
    assert not re.search(r"\.\d{3}", question.answer[0].text)


@pytest.mark.sandbox
@pytest.mark.slow
def test_a_protocols_prediction_is_the_step_that_it_gets_wrong():
    task = TASKS["paxos"]
    (wrong,) = (mutant for mutant in loading.mutants(task) if mutant.name == "accepts_only_what_it_promised")
    objects = {check: names for check, names in task.objects.items() if names == ["Acceptor"]}
    sheet = sheet_for([wrong.code], objects, failed=[wrong.meant])
    _state, event, key, note = sheet.questions[sheet.closed_book].answer
    assert "('accept'," in event.text and key.text == "no change" and "Expected an `accepted`" in note.caption


def test_a_choice_is_a_name_that_the_student_added_and_only_the_examiner_sees_its_code():
    source = """class Box:
    def __init__(self, size):
        self.size, self.given = size, 0
        self.mine = []
    def put(self, item: int):
        total = self.given + self.size
        self.mine.append(self.wrap(item))
        return total
    def wrap(self, item):
        return [item]"""
    starter = {"def put(self, item):", "self.size = size", "self.given = ...", "return total"}
    found = choices.names_in({0: source}, mutants.definitions({0: source}, ["Box"], []), starter)
    asked = []
    while question := choices.explained_choice(dict.fromkeys(found, "Task"), asked, Random(0)):
        asked.append(question)
        assert question.shown[0].text == "" and "self.mine.append(self.wrap(item))" in question.answer[1].text
    assert sorted(question.shown[0].caption.split()[4] for question in asked) == ["mine", "wrap."]


def changes(variable, seeds, edit=lambda plan: None):
    names = {}
    exec(TASKS[PLANS[variable]].reference, names)
    edit(names[variable])
    trial = Trial(Subject(LocalChannel(names)), [named(variable)], 0, False)
    return [assumptions.SIMULATIONS[variable](trial, Random(seed)) for seed in range(seeds)]


@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize("variable", PLANS)
def test_every_design_has_several_assumptions_and_some_change_its_results(variable, language):
    with speaking(language):
        found = changes(variable, 4)
    assert len({change.assumption for change in found}) > 1
    assert any(change.before != change.after for change in found)
    assert all(change.before.keys() == change.after.keys() for change in found)


def test_the_printed_steps_of_a_recovery_add_up_to_its_printed_downtime():
    def minutes(text):
        return sum(int(n) * {"d": 1440, "h": 60, "min": 1}[unit] for n, unit in re.findall(r"(\d+) (d|h|min)\b", text))

    sums = {change.background.partition(" = ")[2]: change.after["Downtime"] for change in changes("BACKUP_PLAN", 100)}
    assert "1 d 9 h 30 min" in sums.values()
    assert all(minutes(steps) == minutes(total) for steps, total in sums.items())


def test_a_slow_step_delays_the_failover_only_if_it_is_on_the_critical_path():
    effects = {change.assumption: change.after["Failover time"] for change in changes("DR_PLAN", 200)}
    assert effects["The runbook step scale_up takes 11 min instead of 6 min."] == "15 min"  # from 10 min
    assert {time for assumption, time in effects.items() if "verify" in assumption} == {"10 min"}


def test_the_effect_depends_on_the_students_own_plan():
    def long_stalls(threshold):
        def edit(plan):
            plan["server"].update(check_interval="30 s", failure_threshold=threshold, trigger="automatic")

        return {change.after["Failover"] for change in changes("RECOVERY", 10, edit)}

    assert long_stalls(1) == {"Yes"}
    assert long_stalls(5) == {"No"}


def test_only_the_students_lines_in_the_code_that_is_tested_are_changed():
    cells = {
        0: "def limit(n):\n    return n + 100",
        1: '%time 1\ndef limit(n):\n    given = n * 2  # переведено\n    return given if "ё" < "я" else n',
        2: "def unused(n):\n    return n - 1\nclass Base:\n    def f(self):\n        return 1",
        3: "class Counter(Base):\n    def up(self):\n        return limit(self.n)",
    }
    code = mutants.definitions(cells, ["Counter"], excluded=["Base"])
    for seed in range(10):
        (mutant,) = mutants.mutants(cells, code, {"given = n * 2"}, Random(seed))
        assert (mutant.position, mutant.index) == (1, 3)
        assert "'" not in mutant.source and "(" not in mutant.lines[3], "the formatting would give the line away"


@pytest.mark.parametrize("name", ["breaker", "raft", "cart", "ledger"])
def test_a_mutant_is_valid_python_that_differs_in_exactly_one_line(name):
    source = TASKS[name].reference
    code = mutants.definitions({0: source}, {one for names in TASKS[name].objects.values() for one in names}, [])
    found = zip(range(6), mutants.mutants({0: source}, code, [], Random(name)), strict=False)
    for _count, mutant in found:
        assert ast.dump(ast.parse(mutant.source)) != ast.dump(ast.parse(source))
        assert [i for i, line in enumerate(source.split("\n")) if line != mutant.lines[i]] == [mutant.index]
    assert _count == 5


def test_a_planted_line_is_never_one_that_does_nothing():
    cells = {0: "def f(n, m):\n    n += 1\n    m = max(m, n)\n    return 2 * m"}
    code = mutants.definitions(cells, ["f"], [])
    found = [mutant for seed in range(60) for mutant in mutants.mutants(cells, code, [], Random(seed))]
    lines = {mutant.lines[mutant.index].strip() for mutant in found}
    assert {"n += 2", "m = n", "return 3 * m"} <= lines and not {"n += 0", "m = m", "return 1 * m"} & lines


def test_each_course_has_its_own_seed_and_keeps_it(tmp_path):
    first, second = Course(tmp_path / "first"), Course(tmp_path / "second")
    assert preparation.saved_seed(first, "a") == preparation.saved_seed(first, "a")
    assert preparation.saved_seed(first, "a") != preparation.saved_seed(second, "a")
