"""The grading view's API, on a real gradebook with three autograded submissions."""

import json
import logging
import shutil
import threading
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell

from autograder.grades import enrollment
from autograder.manual_grading import handlers, scores, shared
from autograder.workflow import feedback, instructor, sources
from autograder.workflow import scores as workflow_scores

pytestmark = [pytest.mark.sandbox, pytest.mark.essential]

QUESTION = {"assignment": "counter", "notebook": "counter", "name": "why"}
RUBRICS = {
    "en": "### Limits (5 points)\n\n| What | Points |\n|-|-|\n| Why | 3 |\n| The cost<!-- rubric: or size --> | 2 |",
    "ru": "### Пределы (5 баллов)\n\n| Что | Баллы |\n|-|-|\n| Причина | 3 |\n| Цена<!-- rubric: объём --> | 2 |",
}


def with_rubric(notebook):
    notebook.cells.insert(5, new_markdown_cell(RUBRICS[notebook.metadata.faultlab.language], id="rubric"))
    return notebook


def submit(tiny, student, notebook):
    tiny.write(tiny.root / "grading" / "submitted" / student / "counter" / "counter.ipynb", with_rubric(notebook))
    instructor.autograde(tiny.course(), "counter", student)


@pytest.fixture(scope="module")
def autograded(tiny):
    for language in RUBRICS:
        path = tiny.root / "exercises" / language / "counter" / "counter.ipynb"
        tiny.write(path, with_rubric(tiny.assignment(language)))
    sources.register(tiny.course(), "counter")
    for student, language in (("ann", "en"), ("bob", "ru"), ("cat", "en")):
        submit(tiny, student, tiny.filled(language=language))
    return shutil.copytree(tiny.root / "grading", tiny.root / "snapshot")


@pytest.fixture(autouse=True)
def fresh(tiny, autograded):
    shutil.rmtree(tiny.root / "grading")
    shutil.copytree(autograded, tiny.root / "grading")


@pytest.fixture
def ask(tiny):
    def request(action, expected=200, view="one", **body):
        code, result = handlers.respond(tiny.root, action, {**QUESTION, "view": view, **body}, f"grader {view}")
        assert expected in (code, None), result
        return json.loads(json.dumps(result))

    return request


@pytest.fixture
def save(ask):
    def request(opened, score, expected=200, earned=None, comment=""):
        grade = {"score": score, "earned": earned, "comment": comment}
        return ask("save", expected, student=opened["student"], version=opened["version"], grade=grade)

    return request


@pytest.fixture(params=["sqlite", pytest.param("postgresql", marks=[pytest.mark.slow, pytest.mark.server])])
def database(request, tiny):
    if request.param == "postgresql":
        instructor.move_gradebook(tiny.course(), request.getfixturevalue("postgres_url"))


def states(opened):
    return {student["name"]: student["state"] for student in opened["students"]}


def test_a_grade_reaches_the_gradebook_and_the_feedback_in_the_students_language(tiny, ask, save):
    course = tiny.course()
    feedback.deliver(course, "counter", "bob")
    opened = ask("open", student="bob")
    assert "Because memory ends." in opened["answer"]["cells"] and "Counter" in opened["answer"]["code"]
    save(opened, 4, earned=[3, 1], comment="Almost.")
    assert ask("open", student="bob")["grade"] == {"score": 4, "earned": [3, 1], "comment": "Almost."}
    assert (tiny.grades()["bob"]["score"], tiny.grades()["bob"]["status"]) == (9, "graded")
    assert ask("open", student="bob")["unreleased"]
    feedback.deliver(course, "counter", "bob")
    assert "Almost.\n\n✓ 3/3 Причина\n◐ 1/2 Цена" in tiny.page("bob")
    assert ask("overview")["assignments"][0]["questions"] == [{**QUESTION, "title": "Limits", "done": 1, "total": 3}]
    save(ask("open", student="bob"), None)
    assert tiny.grades()["bob"]["status"] == "manual grading pending"


def test_a_lost_gradebook_comes_back_with_the_last_score_and_comment(tiny, ask, save):
    for score in (5, 3):
        save(ask("open", student="ann"), score, comment=f"Worth {score}.")
    tiny.course().gradebook.unlink()
    grade = ask("open", student="ann")["grade"]
    assert (grade["score"], grade["comment"]) == (3, "Worth 3.")


def test_a_comment_in_the_rubric_is_hidden(ask):
    assert "or size" not in json.dumps(ask("question"))


def test_a_grade_that_was_recorded_with_other_wording_opens_unchanged(tiny, ask):
    with tiny.course().api.gradebook as gradebook:
        gradebook.find_grade("why", "counter", "counter", "ann").manual_score = 4
        comment = gradebook.find_comment("why", "counter", "counter", "ann")
        comment.manual_comment = "Almost.\n\n✓ 3/3 Why\n◐ 1/2 The cost (or size)"
        gradebook.db.commit()
    assert ask("open", student="ann")["grade"] == {"score": 4, "earned": [3, 1], "comment": "Almost."}


def test_exactly_one_of_several_simultaneous_saves_wins(tiny, database, ask, save):
    opened, barrier = ask("open", student="ann"), threading.Barrier(4)

    def attempt(score):
        barrier.wait()
        return save(opened, score, expected=None, comment=str(score))

    with ThreadPoolExecutor(4) as pool:
        results = list(pool.map(attempt, range(4)))
    (winner,) = (score for score, result in enumerate(results) if "version" in result)
    assert [r["conflict"]["grade"]["score"] for r in results if "version" not in r] == [winner] * 3
    # Repeating a save whose response was lost isn't a conflict.
    assert save(opened, winner, comment=str(winner)) == results[winner]
    with tiny.course().api.gradebook as gradebook:
        grade = gradebook.find_grade("why", "counter", "counter", "ann")
        assert grade.manual_score == winner
        grade.manual_score = 4.5  # as Formgrader does
        gradebook.db.commit()
    assert save(opened | results[winner], 5, expected=409)["conflict"]["grade"]["score"] == 4.5


def test_next_ungraded_gives_each_grader_a_different_answer(ask, save, monkeypatch):
    with ThreadPoolExecutor(3) as pool:
        opened = list(pool.map(lambda view: ask("open", view=view, advance=True), "abc"))
    assert sorted(one["student"] for one in opened) == ["ann", "bob", "cat"]
    save(opened[0], 5)
    again = {"view": "a", "student": opened[0]["student"], "advance": True}
    assert ask("open", **again)["student"] == opened[0]["student"]
    ask("leave", view="b")
    assert ask("open", **again)["student"] == opened[1]["student"]
    monkeypatch.setattr(shared, "LEASE_S", -1)
    ask("open", view="c", student=opened[2]["student"])
    assert ask("open", view="d", advance=True)["student"] == opened[2]["student"]


def test_regrading_keeps_a_score_and_flags_it_only_if_the_answer_changed(tiny, ask, save):
    save(ask("open", student="ann"), 3, earned=[3, 0])
    before = ask("open", student="ann")
    submit(tiny, "ann", tiny.filled(tiny.WRONG))
    assert ask("open", student="ann")["version"] == before["version"]
    submit(tiny, "ann", tiny.filled(why="A new answer."))
    assert "A new answer." in save(before, 5, expected=409)["conflict"]["answer"]["cells"]
    after = ask("open", student="ann")
    assert (states(after)["ann"], after["grade"]) == ("changed", before["grade"])
    assert before["isConfirmed"] and not after["isConfirmed"]
    assert save(after, 3, earned=[3, 0])["state"] == "graded"


def test_a_score_and_comment_count_only_for_the_answer_that_earned_them(tiny, ask, save):
    submit(tiny, "ann", tiny.filled(why="The first answer."))
    save(ask("open", student="ann"), 3, earned=[3, 0], comment="Well argued.")
    submit(tiny, "ann", tiny.filled(why="I don't know."))
    feedback.deliver(tiny.course(), "counter", "ann")
    assert tiny.grades()["ann"]["score"] == 5
    assert "Well argued." not in tiny.page("ann") and "this score isn't final" in tiny.page("ann")
    assert "answers by ann changed" in workflow_scores.changed_answer_notes(tiny.course(), "counter", ["ann", "bob"])[0]
    submit(tiny, "ann", tiny.filled(why="The first answer."))
    assert not workflow_scores.changed_answer_notes(tiny.course(), "counter", ["ann", "bob"])
    restored = ask("open", student="ann")
    assert (tiny.grades()["ann"]["score"], states(restored)["ann"]) == (8, "graded")
    assert restored["grade"] == {"score": 3, "earned": [3, 0], "comment": "Well argued."}


def test_a_changed_answer_shows_its_earlier_comment_and_extra_credit(tiny, ask, save):
    save(ask("open", student="ann"), None, comment="Ask about the cost.")
    with tiny.course().api.gradebook as gradebook:
        gradebook.find_grade("why", "counter", "counter", "ann").extra_credit = 2
        gradebook.db.commit()
    submit(tiny, "ann", tiny.filled(why="Another answer."))
    opened = ask("open", student="ann")
    assert (opened["grade"]["comment"], opened["answer"]["notes"]) == (
        "Ask about the cost.",
        ["Extra credit for the earlier answer: 2. To keep it, enter it again in Formgrader."],
    )


def test_credit_for_an_answer_that_stays_blank_is_flagged_instead_of_zeroed(tiny, ask, save):
    submit(tiny, "ann", tiny.filled(why=tiny.WRITTEN))
    save(ask("open", student="ann"), 4, comment="Answered in a code comment.")
    notebook = tiny.filled(why=tiny.WRITTEN)
    notebook.cells.append(new_code_cell("print(1)", id="scratch"))
    submit(tiny, "ann", notebook)
    assert (tiny.grades()["ann"]["score"], states(ask("open", student="ann"))["ann"]) == (9, "changed")


def test_a_save_that_races_with_autograding_is_refused_or_flagged(tiny, ask, save, monkeypatch):
    opened, write = ask("open", student="ann"), scores.write

    def write_as_autograding_starts(connection, entry):
        write(connection, entry)
        (tiny.root / "grading/autograded/ann/counter/counter.ipynb").unlink()

    monkeypatch.setattr(scores, "write", write_as_autograding_starts)
    saved = save(opened, 5)
    assert states(ask("open", student="bob"))["ann"] == "changed"
    assert "being autograded" in save(opened | saved, 1, expected=400)["message"]
    assert "being autograded" in ask("open", student="ann")["unavailable"]


def test_misplaced_answers_and_added_code_are_shown(tiny, ask):
    notebook = tiny.filled(why=tiny.WRITTEN)
    notebook.cells += [new_markdown_cell("My answer is down here."), new_code_cell("print('bonus', 6 * 7)")]
    submit(tiny, "ann", notebook)
    submit(tiny, "bob", tiny.filled(why=tiny.WRITTEN))
    opened = ask("open", student="ann")
    assert states(opened) == {"ann": "ungraded", "bob": "blank", "cat": "ungraded"}
    assert "My answer is down here." in opened["answer"]["nearby"] and "bonus 42" in opened["answer"]["nearby"]
    assert "may contain your answer" in opened["answer"]["notes"][0]


def test_task_cells_and_code_answers_work_without_a_rubric(tiny_class, tmp_path, empty_gradebook, monkeypatch):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    own = tiny_class(tmp_path, empty_gradebook)
    notebook = own.assignment()
    about = notebook.cells[5].metadata.nbgrader
    task = {**about, "grade_id": "plot", "grade": False, "solution": False, "task": True, "locked": True}
    notebook.cells += [
        new_code_cell("# Your code", id="style", metadata={"nbgrader": {**about, "grade_id": "style"}}),
        new_markdown_cell("Plot the count.", id="plot", metadata={"nbgrader": task}),
    ]
    for language in RUBRICS:
        own.write(tmp_path / "exercises" / language / "counter" / "counter.ipynb", notebook)
    notebook.cells[6].source = "print('tidy', 1 + 1)"
    notebook.cells.append(new_code_cell("print('plotted', 2 + 2)"))
    own.write(tmp_path / "grading/submitted/ann/counter/counter.ipynb", notebook)
    sources.register(own.course(), "counter")
    instructor.autograde(own.course(), "counter", "ann")
    for name, part, shown in (("style", "cells", "tidy 2"), ("plot", "nearby", "plotted 4")):
        body = {**QUESTION, "name": name, "student": "ann"}
        assert handlers.respond(tmp_path, "question", body, "")[1]["rubric"] == []
        opened = handlers.respond(tmp_path, "open", body, "")[1]
        assert shown in opened["answer"][part]
        handlers.respond(tmp_path, "save", {**body, "version": opened["version"], "grade": {"score": 1.5}}, "")
    assert own.grades()["ann"]["score"] == 3


def test_a_team_is_graded_once_and_dropped_students_are_skipped(tiny, ask, save):
    team = enrollment.Team("pair", ["ann", "bob"], from_lms=True)
    enrollment.Enrollment(dropped=["CAT"], recorded={"counter": [team]}).write(tiny.root / "grading")
    opened = ask("open", advance=True)
    assert states(opened) == {"ann, bob": "ungraded"}
    save(opened, 4)
    enrollment.Enrollment().write(tiny.root / "grading")
    assert [ask("open", student=s)["grade"]["score"] for s in ("ann", "bob", "cat")] == [4, 4, None]


def test_a_teams_conflict_shows_every_members_grade(tiny, ask, save):
    team = enrollment.Team("pair", ["ann", "bob"], from_lms=True)
    enrollment.Enrollment(recorded={"counter": [team]}).write(tiny.root / "grading")
    save(ask("open", student="ann"), 4)
    opened = ask("open", student="ann")
    assert opened["isConfirmed"] and opened["members"] == []
    with tiny.course().api.gradebook as gradebook:
        gradebook.find_grade("why", "counter", "counter", "bob").manual_score = 2
        gradebook.find_comment("why", "counter", "counter", "bob").manual_comment = "Absent."
        gradebook.db.commit()
    conflict = save(opened, 5, expected=409)["conflict"]
    shown = [(member["student"], member["score"], member["comment"]) for member in conflict["members"]]
    assert shown == [("ann", 4, ""), ("bob", 2, "Absent.")]


def test_reusable_comments_are_shared(ask):
    for text in ("Show the math.", "Name the cost.", "Show the math.", " "):
        ask("comments", add=text)
    assert ask("open", view="two")["comments"] == ["Show the math.", "Name the cost."]
    assert ask("comments", view="two", remove="Show the math.") == {"comments": ["Name the cost."]}


@pytest.mark.parametrize(
    "bad",
    [
        *({"score": score} for score in (-1, 5.5, "3", True, float("nan"))),
        *({"earned": earned} for earned in ([3], [4, 0], "32", [None, 1])),
        *({"comment": comment} for comment in (7, "x" * 20_001)),
    ],
)
def test_an_invalid_grade_is_refused(ask, save, bad):
    opened = ask("open", student="ann")
    assert "\n" not in save(opened, **{"score": 1, **bad}, expected=400)["message"]
    assert ask("open", student="ann")["version"] == opened["version"]


def test_unknown_names_are_refused(ask):
    for names in ({"assignment": "../counter"}, {"name": "limit"}, {"student": "../ann"}):
        assert ask("open", 400, **names)["message"]
    assert "Unknown assignment" in ask("feedback", 400, assignment="--help")["message"]


def test_nothing_is_revealed_before_the_work_is_submitted_and_autograded(tiny, ask):
    shutil.rmtree(tiny.root / "grading")
    assert ask("overview") == {"assignments": []}
    tiny.hand_in("ann", tiny.filled())
    assert ask("overview") == {"assignments": [{"name": "counter", "waiting": 1, "questions": []}]}
    assert ask("question", 400) == {"message": "Submit and grade counter first."}


def test_the_extension_is_inert_for_students_and_outside_a_course(tiny_class, tmp_path, monkeypatch):
    def routes(folder):
        added = []
        web_app = SimpleNamespace(settings={}, add_handlers=lambda _host, rules: added.extend(rules))
        handlers.install(SimpleNamespace(root_dir=folder, base_url="/x/", web_app=web_app, log=logging.getLogger()))
        assert bool(web_app.settings) == bool(added)
        return added

    monkeypatch.delenv("FAULTLAB_ROOT")
    root = tiny_class(tmp_path / "student").root
    (root / "nbgrader_config.py").unlink()
    assert routes(root) and not routes(tmp_path)
    settings = f"c.Exchange.root = {str(tmp_path / 'exchange')!r}\nc.Faultlab.role = 'student'"
    (root / "nbgrader_config.py").write_text(settings)
    assert not routes(root)
    assert handlers.respond(root, "overview", {}, "ann")[0] == 400
