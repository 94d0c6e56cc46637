"""Which submission counts: the latest, unless it can only score zero and an earlier one can score."""

import contextlib
import json
import shutil
from pathlib import Path

import pytest

from autograder.workflow import grades, grading_state, instructor, sources

CLASS = "id,name,Team\nann,Ann Lee,Red\nbob,Bob Ray,Red\ncy,Cy Oh,Blue\n"
ZERO = 'policy = "zero"'


def plan(late=ZERO, teams=False, more=""):
    counter = f'[assignments.counter]\nweight = 10\nteams = {json.dumps(teams)}\ndue = "2026-01-10 12:00 +00:00"'
    Path("course.toml").write_text(f"{counter}\n{more}\n[late]\n{late}\n")


def on(day):
    return f"2026-01-{day:02} 10:00:00"


def collect(school, assignment="counter"):
    course = school.course()
    sources.register(course, assignment)
    return "\n".join(instructor.collect(course, assignment).renamed.notes)


def upload(school, student, notebook, day):
    school.write(Path("upload", student, "counter.ipynb"), notebook)
    Path("times.csv").write_text(f"student,submitted\n{student},{on(day)} +0000\n")
    output = school("import", "upload", "--times", "times.csv", "--assignment", "counter")
    shutil.rmtree("upload")
    return output


def statuses(school):
    return {row["student_id"]: row["status"] for row in grades.read(school.course()).rows if row["score"] is not None}


@pytest.fixture(params=["exchange", "import"])
def send(request, school):
    school.roster(CLASS)
    if request.param == "exchange":
        return lambda student, notebook, day: school.hand_in(student, notebook, when=on(day))
    return lambda student, notebook, day: upload(school, student, notebook, day)


@pytest.mark.parametrize(
    ("late", "days", "expected"),
    [
        (ZERO, [8, 9, 11], "9"),
        (ZERO, [11, 12], "12"),
        (f"{ZERO}\nfree_days = 2", [9, 12, 13], "12"),
        (f"{ZERO}\ngrace_minutes = 1440", [9, 11], "11"),
        ("percent_per_day = 25", [9, 13, 14], "13"),
        ("percent_per_day = 25\nmax_percent = 90", [9, 20], "20"),
    ],
)
def test_work_that_is_too_late_to_score_replaces_nothing(school, send, late, days, expected):
    plan(late)
    for day in days:
        send("ann", school.work(str(day)), day)
    assert ("too late to score" in collect(school)) == (expected != str(days[-1]))
    assert school.labels() == {"ann": expected}


@pytest.mark.parametrize("teammate", ["ann", "bob"])
def test_a_blank_submission_replaces_nothing(school, send, teammate):
    plan(teams=True)
    send("ann", school.work("good"), 8)
    collect(school)
    send(teammate, school.assignment(), 9)
    notes = collect(school)
    assert (
        f"ann, bob: The earlier submission (ann, 2026-01-08 10:00 UTC) counts, because the latest one ({teammate}"
        in notes
    )
    assert "has no answers" in notes and "also counts" not in notes
    kept = sorted(Path("grading").rglob("*.ipynb"))
    assert (collect(school), sorted(Path("grading").rglob("*.ipynb"))) == (notes, kept)
    assert school.labels() == {"ann": "good", "bob": "good"}
    send(teammate, school.work("better"), 10)
    assert "earlier submission" not in collect(school)
    assert school.labels() == {"ann": "better", "bob": "better"}


@pytest.mark.parametrize("is_blank", [False, True])
def test_teammates_get_the_same_choice_and_the_same_reason(school, is_blank):
    plan(teams=True)
    school.roster(CLASS)
    upload(school, "ann", school.assignment() if is_blank else school.work("good"), 8)
    assert "counts for" not in upload(school, "bob", school.work("late"), 11)
    assert "has no answers" not in collect(school)
    assert school.labels() == dict.fromkeys(["ann", "bob"], "late" if is_blank else "good")


def test_late_work_replaces_a_blank_notebook_but_not_the_answers_before_it(school):
    plan()
    for student, notebook, day in [
        ("ann", school.assignment(), 9),
        ("bob", school.work("good"), 7),
        ("bob", school.assignment(), 8),
        ("bob", None, 9),
    ]:
        school.hand_in(student, notebook, name=notebook and "counter.ipynb", when=on(day))
    for student in ("ann", "bob"):
        school.hand_in(student, school.work("late"), when=on(11))
    collect(school)
    assert school.labels() == {"ann": "late", "bob": "good"}


def test_an_extension_makes_the_later_work_count_once_it_is_graded(school, send):
    plan()
    send("ann", school.work("draft", school.WRONG), 9)
    school("grade", "counter", "--jobs", "1")
    send("ann", school.work("final"), 11)
    school("grade", "counter", "--jobs", "1")
    assert "too late to score" in school.page("ann")
    assert (school.labels(), statuses(school)) == ({"ann": "draft"}, {"ann": "graded"})
    school("deadline", "counter", "--extend", "2d", "--student", "ann")
    assert statuses(school) == {"ann": "newer work waits"}
    school("grade", "counter", "--jobs", "1")
    assert (school.scores()["ann"], statuses(school)) == ("5.0", {"ann": "graded"})


def test_a_corrected_time_belongs_to_the_latest_import(school):
    plan()
    school.roster(CLASS)
    upload(school, "ann", school.work("draft"), 8)
    upload(school, "ann", school.work("final"), 11)
    collect(school)
    Path("times.csv").write_text(f"student,submitted\nann,{on(12)} +0000\n")
    school("import", "--times", "times.csv", "--assignment", "counter", "--student", "ann")
    assert "(ann, 2026-01-08 10:00 UTC) counts, because the latest one (ann, 2026-01-12" in collect(school)


def test_an_import_keeps_the_upload_of_a_dropped_member_for_their_team(school):
    plan(teams=True)
    school.roster(CLASS)
    school("drop", "ann", "cy")
    upload(school, "ann", school.work("ours"), 8)
    assert "Skipped dropped students: cy" in upload(school, "cy", school.work("alone"), 8)
    collect(school)
    assert school.labels() == {"ann": "ours", "bob": "ours"}


def test_staff_can_correct_the_earlier_work(school):
    plan(teams=True)
    school.roster(CLASS)
    school.hand_in("ann", school.work("sent"), when=on(8))
    school.hand_in("bob", school.work("late"), when=on(11))
    collect(school)
    school.write(Path("grading/submitted/bob/counter/counter.ipynb"), school.work("fixed"))
    for _again in range(2):
        collect(school)
        assert school.labels() == {"ann": "fixed", "bob": "fixed"}


def test_a_former_teams_work_is_no_fallback(school):
    plan(teams=True)
    school.roster(CLASS)
    school.hand_in("ann", school.work("ann's"), when=on(8))
    school.hand_in("bob", school.work("late"), when=on(11))
    collect(school)
    school.roster(CLASS.replace("Ray,Red", "Ray,Blue"), "--assignment", "counter")
    collect(school)
    assert school.labels() == {"ann": "ann's", "bob": "late", "cy": "late"}


@pytest.mark.parametrize("order", [("other", "counter"), ("counter", "other", "counter")])
def test_free_days_that_a_teammate_has_spent_do_not_make_work_count(school, order):
    plan(f"{ZERO}\nfree_days = 2", teams=True, more='[assignments.other]\nweight = 10\ndue = "2026-01-01 12:00 +00:00"')
    for language in ("en", "ru"):
        school.write(Path("exercises", language, "other/other.ipynb"), school.assignment(language))
    school.roster(CLASS)
    school.write(Path("grading/submitted/bob/other/other.ipynb"), school.work())
    Path("grading/submitted/bob/other/timestamp.txt").write_text(f"{on(2)} UTC")
    for day in (9, 11, 12):
        school.hand_in("ann", school.work(str(day)), when=on(day))
    for assignment in order:
        instructor.collect(school.course(), assignment)
    assert school.labels() == {"ann": "11", "bob": "11"}


def test_work_that_an_earlier_release_graded_keeps_its_score(school):
    plan('policy = "none"')
    school.hand_in("ann", school.work("good"), when=on(9))
    school.hand_in("ann", school.work("late"), when=on(11))
    school("grade", "counter", "--jobs", "1")
    plan()
    assert statuses(school) == {"ann": "newer work waits"}
    shutil.rmtree("grading/counted")
    assert statuses(school) == {"ann": "graded"}
    collect(school)
    assert (school.labels(), statuses(school)) == ({"ann": "late"}, {"ann": "graded"})


def test_someone_who_studies_alone_is_graded_on_what_they_submit(school):
    own = grading_state.id_or_username(None)
    school.hand_in(own, school.work("good"), when=on(8))
    school.hand_in(own, school.assignment(), when=on(9))
    assert collect(school) == "" and school.labels() != {own: "good"}


def test_an_interrupted_choice_loses_nothing(school, monkeypatch):
    plan()
    school.roster(CLASS)
    upload(school, "ann", school.work("good"), 8)
    upload(school, "ann", school.work("late"), 11)
    rename = Path.rename
    for renames_left in range(6):
        steps = iter(range(renames_left))

        def fail_eventually(path, target, steps=steps):
            if next(steps, None) is None:
                raise KeyboardInterrupt
            return rename(path, target)

        with monkeypatch.context() as patch, contextlib.suppress(KeyboardInterrupt):
            patch.setattr(Path, "rename", fail_eventually)
            collect(school)
        assert "(ann, 2026-01-11 10:00 UTC) is too late" in collect(school) and school.labels() == {"ann": "good"}
