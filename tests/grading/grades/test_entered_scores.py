"""`faultlab score` in a class of four: ann and bob submitted the notebook, and cat and dan didn't."""

import csv
import re
import shutil
from types import SimpleNamespace

import pytest
from tornado.web import HTTPError

from autograder.grades import final_grade, score_log, syllabus
from autograder.grades.enrollment import Enrollment
from autograder.grades.syllabus_file import SyllabusError
from autograder.manual_grading import handlers
from autograder.nbgrader_ext import registration, score_audit
from autograder.workflow import instructor
from tests.commands import faultlab

pytestmark = [pytest.mark.sandbox, pytest.mark.essential]

SYLLABUS = """\
use = ["counter"]
timezone = "Asia/Tokyo"
[late]
percent_per_day = 50
[assignments.counter]
weight = 60
due = "2026-01-03 12:00"
[assignments.oral]
points = 20
weight = 40
"""
ROSTER = """\
Student,ID,SIS User ID,SIS Login ID,Section
"Alpha, Ann",5001,9001,ann,A
"Beta, Bob",5002,9002,bob,A
"Gamma, Cat",5003,9003,cat,A
"Delta, Dan",5004,9004,dan,A
"""
QUESTION = {"assignment": "counter", "notebook": "counter", "name": "why", "view": "one"}


@pytest.fixture(scope="module")
def graded(tiny):
    """Both earn 5 of 10, but bob is a day late, which leaves 2.5."""
    (tiny.root / "course.toml").write_text(SYLLABUS)
    (tiny.root / "roster.csv").write_text(ROSTER)
    faultlab("import", "--roster", str(tiny.root / "roster.csv"))
    tiny.hand_in("ann", tiny.filled(why=tiny.WRITTEN))
    tiny.hand_in("bob", tiny.filled(why=tiny.WRITTEN), when="2026-01-03 10:00:00")
    faultlab("grade", "counter")
    return shutil.copytree(tiny.root / "grading", tiny.root / "snapshot")


@pytest.fixture(autouse=True)
def fresh(tiny, graded, monkeypatch):
    shutil.rmtree(tiny.root / "grading")
    shutil.copytree(graded, tiny.root / "grading")
    (tiny.root / "course.toml").write_text(SYLLABUS)
    monkeypatch.chdir(tiny.root)


def exported(*options):
    output = faultlab("export", "out.csv", *options)
    with open("out.csv", encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file)), output


def column(title, *options):
    rows, _output = exported(*options)
    ids = ("student_id", "SIS Login ID", "Username")
    return {student: row[title] for row in rows if (student := next(row[key] for key in ids if key in row))}


def history(*arguments):
    return [" ".join(line.split()) for line in faultlab("score", *arguments).splitlines()[1:]]


def test_an_entered_score_replaces_the_notebook_and_its_penalty_until_it_is_cleared(tiny):
    output = faultlab("score", "counter", "--student", "BOB", "90%")
    assert "bob: 9 of 10. This overrides the notebook: 2.5 of 10" in output
    assert "score of 9 of 10 was entered manually" in tiny.page("bob")
    assert "these students' notebooks: bob (9 of 10)" in faultlab("grade", "counter", "--student", "bob", "--again")
    assert column("score", "--assignment", "counter") == {"ann": "5.0", "bob": "9.0", "cat": "", "dan": ""}
    assert column("late_submission_penalty", "--assignment", "counter")["bob"] == "0.0"
    assert "counts again: 2.5 of 10" in faultlab("score", "counter", "--student", "bob", "--clear")
    assert column("counter", "--total")["bob"] == "2.5"


def test_scores_and_excusals_reach_every_export(tiny):
    faultlab("score", "oral", "--student", "ann", "--student", "Cat Gamma", "15")
    faultlab("score", "counter", "--student", "cat", "--student", "dan", "--excuse")
    faultlab("score", "oral", "--student", "dan", "EX")
    faultlab("score", "oral", "--student", "bob", "0")
    assert column("total", "--total") == {"ann": "60.0", "bob": "15.0", "cat": "75.0", "dan": ""}
    totals = {"ann": "60", "bob": "15", "cat": "75"}
    assert column("total", "--total", "--for", "csv") == totals | {"dan": ""}
    assert column("Course total", "--total", "--for", "canvas") == {
        "ann": "60%",
        "bob": "15%",
        "cat": "75%",
        "dan": "EX",
    }
    assert column("Course total", "--total", "--for", "moodle") == totals
    # Neither LMS converts points to its own maximum, so both get percentages.
    counter = {"ann": "50%", "bob": "25%", "cat": "EX", "dan": "EX"}
    assert column("counter", "--for", "canvas", "--assignment", "counter") == counter
    assert column("oral", "--for", "moodle", "--assignment", "oral") == {"ann": "75", "bob": "0", "cat": "75"}
    assert '"Excluded": cat (counter), dan (counter).' in faultlab("export", "--for", "moodle")
    assert column("counter status", "--for", "csv")["cat"] == "excused"
    instructor.export(tiny.course(), tiny.root / "plugin.csv")
    exported()
    assert (tiny.root / "plugin.csv").read_text() == (tiny.root / "out.csv").read_text()
    assert "75 course points so far" in faultlab("progress", "--student", "cat")
    assert "no course total" in faultlab("progress", "--student", "dan")


def test_every_export_names_the_students_it_leaves_out():
    faultlab("drop", "dan")
    faultlab("score", "oral", "0", *(f"--student={student}" for student in ("ann", "bob", "cat")))
    assert column("Course total", "--total", "--for", "moodle") == {"ann": "30", "bob": "15", "cat": "0"}
    for options in ([], ["--total"], ["--for", "csv"], ["--for", "canvas", "--total"]):
        assert "Left out dropped students: dan." in exported(*options)[1]
    assert "no submission or score: cat." in exported("--for", "canvas", "--assignment", "counter")[1]
    assert "has been dropped" in faultlab("score", "oral", "--student", "dan", "5", ok=False)


@pytest.mark.parametrize("entry", [["3"], ["--adjust", "-2"]])
def test_an_entry_waits_after_a_later_submission_until_it_is_confirmed(tiny, entry):
    faultlab("score", "counter", "--student", "ann", *entry)
    tiny.hand_in("ann", tiny.filled(f"{tiny.RIGHT}\n# again", why=tiny.WRITTEN), when="2026-01-02 10:00:00")
    faultlab("grade", "counter")
    assert column("score", "--assignment", "counter")["ann"] == ""
    assert "faultlab score counter --student ann --clear" in faultlab("progress")
    assert "--clear" not in faultlab("progress", "--student", "bob")
    faultlab("score", "counter", "--student", "ann", *entry)
    assert column("score", "--assignment", "counter")["ann"] == "3.0"


def test_a_total_waits_for_a_missing_exam_score():
    faultlab("score", "oral", "--student", "ann", "15")
    assert column("Course total", "--total", "--for", "moodle") == {"ann": "60"}
    assert column("total", "--total") == {"ann": "60.0", "bob": "", "cat": "", "dan": ""}
    assert column("score", "--assignment", "oral", "--zeros")["bob"] == ""
    assert "oral (no score yet): bob, cat, dan\n    Run `faultlab score oral --from FILE`" in faultlab("progress")
    assert "`faultlab score oral 0 --student bob`" in faultlab("progress", "--student", "bob")


def test_an_adjustment_keeps_the_late_penalty():
    assert "bob: 4 of 10 (adjusted by +3; " in faultlab("score", "counter", "--student", "bob", "--adjust", "+3")
    assert "bob ... 4 of 10 (adjusted by +3; " in faultlab("grade", "counter", "--again", "--student", "bob")
    assert column("score", "--assignment", "counter")["bob"] == "4.0"
    assert "bob: 5 of 10 (adjusted by +5; " in faultlab("score", "counter", "--student", "bob", "--adjust", "50")
    assert "bob: 2.5 of 10" in faultlab("score", "counter", "--student", "bob", "--clear")
    assert [
        re.search(r"adjusted by .*\d", line.partition(score_log.grader_name())[0])[0] for line in history("counter")
    ] == ["adjusted by +3", "adjusted by +3 → +50", "adjusted by +50 → 0"]
    for arguments in (
        ["oral", "--adjust", "1"],
        ["counter", "--adjust", "nan"],
        ["counter", "--adjust", "1", "--student", "cat"],
    ):
        assert faultlab("score", "--student", "bob", *arguments, ok=False).count("\n") == 1
    assert column("score", "--assignment", "counter")["bob"] == "2.5"


def test_a_pages_rounded_penalty_and_score_add_up(tiny):
    faultlab("score", "counter", "--student", "bob", "--adjust", "0.25")
    faultlab("feedback", "counter")
    penalty, total = re.search(r"&minus;([\d.]+).*?([\d.]+) of 10", tiny.page("bob"), re.DOTALL).groups()
    assert float(penalty) + float(total) == pytest.approx(5.25)


def test_missing_work_gets_a_zero_on_request_once_its_deadline_has_passed():
    options = ("--for", "canvas", "--assignment", "counter")
    faultlab("deadline", "counter", "--extend", "9000d", "--student", "dan")
    assert column("counter", *options) == {"ann": "50%", "bob": "25%"}
    assert column("counter", *options, "--zeros") == {"ann": "50%", "bob": "25%", "cat": "0%"}


def test_canvas_doesnt_get_a_title_that_it_would_skip(tiny):
    (tiny.root / "course.toml").write_text(SYLLABUS.replace("oral", '"Final Grade"'))
    faultlab("score", "Final Grade", "--student", "ann", "15")
    assert column("Final grade", "--for", "canvas", "--assignment", "Final Grade") == {"ann": "75%"}


def test_an_import_is_all_or_nothing_and_can_be_repeated(tiny):
    sheet, log = tiny.root / "oral.csv", tiny.root / "grading" / score_log.ENTERED
    sheet.write_text("student_id,score\nann,15\nbbo,12\n")
    assert "Line 3: Unknown student 'bbo'" in faultlab("score", "oral", "--from", "oral.csv", ok=False)
    sheet.write_text("student_id,Counter (417)\nann,5\n")
    assert "named after another assignment" in faultlab(
        "score", "oral", "--from", "oral.csv", "--out-of", "10", ok=False
    )
    assert not log.exists()
    sheet.write_text("student_id;name;score;reason\nann;Ann Alpha;15,5;Clear\nbob;Bob Beta;;\n", "utf-8-sig")
    assert "Saved: 1. Unchanged: 0. Blank, so skipped: 1." in faultlab("score", "oral", "--from", "oral.csv")
    assert "Saved: 0. Unchanged: 1." in faultlab("score", "oral", "--from", "oral.csv")
    sheet.write_text("student_id,score\nann,16\n")
    assert "Previous entry: 15.5 of 20." in faultlab("score", "oral", "--from", "oral.csv", "--by", "Prof")
    first, second = history("oral", "--student", "ann")
    assert first.endswith("(oral.csv) Clear")
    assert second.endswith("JST ann oral 15.5 → 16 of 20 Prof (oral.csv)")


def test_a_moodle_export_needs_its_scale_and_a_dry_run_saves_nothing(tiny):
    (tiny.root / "oral.csv").write_text("Username,Quiz: Oral (Real)\nann,8.50\n")
    command = ("score", "oral", "--from", "oral.csv")
    assert "Add --out-of" in faultlab(*command, ok=False)
    for maximum in ("0", "nan", "9" * 400, ""):
        assert "needs a number above 0" in faultlab(*command, "--out-of", maximum, ok=False)
    assert "only with --from" in faultlab("score", "oral", "5", "--student", "ann", "--dry-run", ok=False)
    preview = faultlab(*command, "--out-of", "10", "--dry-run")
    assert "ann: 17 of 20." in preview and "nothing was saved" in preview
    assert history() == []
    assert "out of 20.\nSaved: 1." in faultlab(*command, "--out-of", "20")
    corrected = faultlab(*command, "--out-of", "10")
    assert "ann: 17 of 20. Previous entry: 8.5 of 20." in corrected and "out of 10, and converted" in corrected


def test_importing_a_sheet_again_keeps_a_later_retake_until_its_row_changes(tiny):
    sheet = tiny.root / "oral.csv"
    sheet.write_text("student_id,score\nann,5\n")
    faultlab("score", "oral", "--from", "oral.csv")
    faultlab("score", "oral", "--student", "ann", "18", "--reason", "Retake")
    sheet.write_text("student_id,score\nann,5\nbob,12\n")
    output = faultlab("score", "oral", "--from", "oral.csv")
    assert "last imported: ann." in output and "Saved: 1." in output
    sheet.write_text("student_id,score\nann,19\nbob,12\n")
    assert "Previous entry: 18 of 20." in faultlab("score", "oral", "--from", "oral.csv")


def test_the_history_names_whoever_changed_a_cell(tiny):
    def put(handler, grade_id):
        grade = handler.gradebook.find_grade_by_id(grade_id)
        grade.manual_score, grade.extra_credit = "4", "1"
        handler.gradebook.db.commit()

    with tiny.course().api.gradebook as gradebook:
        gradebook.find_grade("why", "counter", "counter", "ann").manual_score = 2
        gradebook.db.commit()
    assert history() == ["no record ann counter/why 2 of 5 –"]
    opened = handlers.respond(tiny.root, "open", QUESTION | {"student": "ann"}, "ta1")[1]
    body = {"student": "ann", "version": opened["version"], "grade": {"score": 3, "comment": "Vague"}}
    assert handlers.respond(tiny.root, "save", QUESTION | body, "ta1")[0] == 200
    with tiny.course().api.gradebook as gradebook:
        user = SimpleNamespace(username="ta2", name="Tom")
        handler = SimpleNamespace(gradebook=gradebook, coursedir=tiny, current_user=user, get_json_body=dict)
        score_audit.recording(put)(handler, gradebook.find_grade("why", "counter", "counter", "ann").id)
        doubled = tiny.assignment()
        doubled.cells[5].metadata.nbgrader.points = 10
        registration.apply_points(gradebook, "counter", "counter", doubled, tiny.root / "grading" / "rescaled.csv")
    assert [line.partition(" JST ann counter/why ")[2] for line in history("--student", "ann")] == [
        "2 → 3 of 5 ta1 (grading view) Vague",
        "3 → 4 of 5 ta2 (Formgrader)",
        "(extra credit) 1 ta2 (Formgrader)",
        f"4 → 8 of 10 {score_log.grader_name()} (points changed) 5 → 10",
    ]


def test_the_history_merges_one_graders_clicks_on_an_answer(tiny):
    clicks = [(0, "ta1"), (1, "ta1"), (10, "ta1"), (11, "ta1"), (12, "ta2"), (13, "ta1")]
    for score, (minute, grader) in enumerate(clicks):
        details = {"cell": "why", "time": f"2026-01-05T10:{minute:02}:00+00:00"}
        for student in ("ann", "bob"):
            old = score - 1 if score else None
            change = score_log.Change("counter", student, old, score, 5, grader, "view", **details)
            score_log.append(tiny.root / "grading" / score_log.CELLS, [change])
    shown = [line.partition("/why ")[2].removesuffix(" (grading view)") for line in history("--student", "bob")]
    assert shown == ["2 of 5 ta1", "2 → 3 of 5 ta1", "3 → 4 of 5 ta2", "4 → 5 of 5 ta1"]


def test_formgrader_rejects_a_score_that_is_not_a_finite_number(tiny):
    put = score_audit.recording(lambda *_arguments: pytest.fail("The score was saved."))
    with tiny.course().api.gradebook as gradebook:
        for body in ({"manual_score": "1e999"}, {"extra_credit": "nan"}, {"manual_score": [1]}):
            handler = SimpleNamespace(gradebook=gradebook, coursedir=tiny, get_json_body=body.copy)
            with pytest.raises(HTTPError, match="400"):
                put(handler, gradebook.find_grade("why", "counter", "counter", "ann").id)


def test_a_shared_staff_account_needs_a_name(monkeypatch):
    monkeypatch.setenv("JUPYTERHUB_SERVICE_NAME", "grading")
    monkeypatch.setenv("JUPYTERHUB_USER", "grader")
    assert "add --by" in faultlab("score", "oral", "--student", "ann", "5", ok=False)
    assert "ann: 5 of 20." in faultlab("score", "oral", "--student", "ann", "5", "--by", "ta1")


def test_a_student_on_a_hub_gets_their_own_scores_without_the_reason(tiny, monkeypatch):
    faultlab("score", "oral", "--student", "ann", "15", "--reason", "Seemed coached")
    faultlab("score", "oral", "--student", "cat", "5")
    course = tiny.course()
    monkeypatch.setattr(type(course), "role", "staff")
    assert "you grade it: cat." in faultlab("feedback", "oral")
    [mailbox] = (course.exchange / "feedback").glob("*.json")
    assert "coached" not in mailbox.read_text()
    [sent] = (course.exchange / "inbound").glob("ann+*")
    shutil.copytree(sent, course.cache / sent.name.rpartition("+")[0])
    monkeypatch.setattr(type(course), "role", "student")
    monkeypatch.setattr(type(course), "user", "ann")
    assert faultlab("feedback", "oral") == "oral: 15 of 20\n"
    assert "60 course points so far" in faultlab("progress")


def test_the_overview_counts_entered_scores(tiny):
    faultlab("score", "counter", "--student", "cat", "10")
    faultlab("score", "counter", "--student", "bob", "--excuse")
    faultlab("score", "oral", "--student", "dan", "12")
    page = (tiny.root / faultlab("overview", "counter").strip()).read_text()
    assert "Median score: 7.5 of 10" in page
    assert "bob: excused" in page
    assert "Median score: 12 of 20" in (tiny.root / faultlab("overview", "oral").strip()).read_text()


def test_a_teammate_is_not_changed_silently(tiny):
    (tiny.root / "course.toml").write_text(SYLLABUS.replace("weight = 60", "weight = 60\nteams = true"))
    Enrollment(roster_teams={"cat": "Red", "dan": "Red"}).write(tiny.root / "grading")
    assert "teammates: dan." in faultlab("score", "counter", "--student", "cat", "--excuse")


def test_an_archived_term_keeps_its_scores_and_the_new_one_starts_empty():
    faultlab("score", "oral", "--student", "cat", "20")
    faultlab("new-term", "fall")
    assert faultlab("score") == "No manual scores found.\n"
    assert "20 of 20" in faultlab("archive", "fall", "score", "oral")
    assert "40 course points" in faultlab("archive", "fall", "progress", "--student", "cat")


def test_an_archived_total_is_stored_only_if_it_is_final(monkeypatch):
    faultlab("score", "oral", "--student", "bob", "20")
    faultlab("new-term", "fall")
    assert "`faultlab archive fall score oral 0 --student ID`" in faultlab("archive", "fall", "progress")
    monkeypatch.setattr(final_grade, "round_half_up", lambda _points: 0.0)  # stands in for a new formula
    faultlab("archive", "fall", "export", "--total", "out.csv")
    with open("out.csv", encoding="utf-8") as file:
        assert [row["total"] for row in csv.DictReader(file)] == ["", "55.0", "", ""]


@pytest.mark.parametrize("command", ["fetch", "release", "grade", "deadline"])
def test_notebook_commands_explain_that_an_exam_has_none(command):
    assert "oral has no notebook" in faultlab(command, "oral", ok=False)


def test_an_unknown_exam_shows_the_lines_to_add(tiny):
    output = faultlab("score", "midterm", "--student", "ann", "5", ok=False)
    (tiny.root / "course.toml").write_text(SYLLABUS + output.partition("\n\n")[2])
    assert "ann: 5 of 10." in faultlab("score", "midterm", "--student", "ann", "5")


def test_changing_or_removing_an_exam_is_reported(tiny):
    faultlab("score", "oral", "--student", "ann", "15")
    (tiny.root / "course.toml").write_text(SYLLABUS.replace("points = 20", "points = 30"))
    assert "oral (the exam's maximum changed after the score was entered): ann" in faultlab("progress")
    assert column("score", "--assignment", "oral")["ann"] == ""
    faultlab("score", "oral", "--student", "ann", "15")
    assert column("score", "--assignment", "oral")["ann"] == "15.0"
    (tiny.root / "course.toml").write_text(SYLLABUS.replace("oral", "viva"))
    assert "The scores for oral don't count" in faultlab("progress")


@pytest.mark.parametrize(
    ("table", "problem"),
    [
        ('"3.2-resilence"]\nweight = 5', "Did you mean 3.2-resilience?"),
        ('"3.2-resilence"]\nweight = 5\npoints = 100', "Did you mean 3.2-resilience?"),
        ("counter]\nweight = 5\npoints = 100", "come from its notebook"),
        ("oral]\nweight = 5", "as in points = 10"),
        ("oral]\npoints = 10", "Add a weight"),
        ("oral]\npoints = 0\nweight = 5", "Expected a number from 1"),
        ("oral]\npoints = 10\nweight = 5\nteams = true", "needs a notebook"),
        ('"../x"]\npoints = 10\nweight = 5', "letters, digits"),
    ],
)
def test_a_mistake_in_an_exams_table_is_rejected(tiny, table, problem):
    (tiny.root / "course.toml").write_text(f"[assignments.{table}\n")
    with pytest.raises(SyllabusError) as error:
        syllabus.load(tiny.root / "course.toml")
    assert problem in str(error.value)


def test_an_oral_check_can_be_named_after_any_exercise(tiny):
    names = [f"oral-{name}" for name in final_grade.EXERCISES]
    (tiny.root / "course.toml").write_text("".join(f'[assignments."{n}"]\npoints = 5\nweight = 1\n' for n in names))
    assert syllabus.load(tiny.root / "course.toml")._exams == dict.fromkeys(names, 5)


def test_progress_doesnt_assign_reading_to_an_instructor(tiny):
    shutil.rmtree(tiny.root / "grading")
    assert faultlab("progress").endswith("Nothing has been graded yet.\n")
