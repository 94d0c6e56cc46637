"""Correcting a team list leaves the grades that the right list would have given from the start."""

import random
from pathlib import Path

import pytest

from autograder.grades import score_log
from autograder.submissions import provenance
from autograder.workflow import grading_state, instructor, sources

STUDENTS = ["ann", "bob", "cat", "dan", "eve"]
SYLLABUS = '[assignments.counter]\nweight = 10\nteams = true\ndue = "2026-01-01 12:00 +00:00"\n'
RIGHT, WRONG = "RRBB-", "RBBRB"


@pytest.fixture(autouse=True)
def team_work(school):
    Path("course.toml").write_text(SYLLABUS)
    regroup(school, RIGHT)


def regroup(school, letters, *arguments):
    """Each letter is one student's team."""
    rows = [f"{student},{letter.strip('-')}\n" for student, letter in zip(STUDENTS, letters, strict=True)]
    return school.roster("id,team\n" + "".join(rows), "--assignment", "counter", *arguments)


def collect(school):
    course = school.course()
    sources.register(course, "counter")
    instructor.collect(course, "counter")
    return school.labels()


def email(school, student, day, label=None):
    folder = Path("inbox", student)
    school.write(folder / "counter.ipynb", school.work(label or student))
    (folder / "timestamp.txt").write_text(f"2026-01-0{day} 10:00:00 UTC")
    school("import", "inbox")


def forget_provenance():
    for marker in Path("grading").rglob(provenance.FILE):
        marker.unlink()


def extensions(school):
    return {row["student_id"]: row["extension"].days for row in grading_state.rows(school.course()) if row["extension"]}


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_each_student_has_the_latest_work_of_their_current_team(school, seed):
    rng = random.Random(seed)
    authors = rng.sample(STUDENTS, 3)
    for day, student in enumerate(authors, start=1):
        if rng.random() < 0.5:
            email(school, student, day)
        else:
            school.hand_in(student, school.work(student), when=f"2026-01-0{day} 10:00:00")
        collect(school)
    for _round in range(5):
        letters = rng.choices("RB-", k=5)
        if len(set(letters)) == 1:
            continue
        regroup(school, letters)
        team = {s: s if letter == "-" else letter for s, letter in zip(STUDENTS, letters, strict=True)}
        latest = {team[author]: author for author in authors}
        assert collect(school) == {student: latest[team[student]] for student in STUDENTS if team[student] in latest}


@pytest.mark.parametrize("is_unmarked", [False, True])
def test_authors_get_their_own_work_back(school, is_unmarked):
    for day, student in enumerate(["ann", "cat", "eve"], start=1):
        email(school, student, day)
    before = collect(school)
    for letters in (WRONG, RIGHT):
        if is_unmarked:
            forget_provenance()
        regroup(school, letters)
        after = collect(school)
    assert after == before == {"ann": "ann", "bob": "ann", "cat": "cat", "dan": "cat", "eve": "eve"}


def test_submitting_the_same_work_as_a_teammate_counts_as_a_submission(school):
    email(school, "ann", 1, "ours")
    collect(school)
    email(school, "bob", 2, "ours")
    regroup(school, "R-BB-")
    assert collect(school) == {"ann": "ours", "bob": "ours"}
    assert "01-02" in Path("grading/submitted/bob/counter/timestamp.txt").read_text()


def test_a_new_team_that_went_back_to_earlier_work_is_graded_on_it(school):
    for day, (student, label) in enumerate([("ann", "first"), ("eve", "second"), ("ann", "first")], start=1):
        school.hand_in(student, school.work(label), when=f"2026-01-0{day} 10:00:00")
    collect(school)
    regroup(school, "R-BBR")
    assert collect(school) == {"ann": "first", "eve": "first"}


def test_unmarked_work_that_was_placed_by_hand_is_left_to_the_instructor(school):
    school.write(Path("grading/submitted/ann/counter/counter.ipynb"), school.work("ann"))
    collect(school)
    forget_provenance()
    assert "no record of who wrote the work that ann, bob share" in regroup(school, "R-BB-")
    assert school.labels() == {"ann": "ann", "bob": "ann"}


@pytest.mark.parametrize("with_download", [False, True])
def test_a_group_download_follows_the_group(school, with_download):
    Path("course.toml").unlink()
    email(school, "bob", 1)
    download = school.download({f"{name}_9{n}_assignsubmission_file/x.ipynb": name for n, name in enumerate("RB")})
    school("import", download)
    for letters in ("BBRR-", "R-BRB", "--BB-", RIGHT):
        regroup(school, letters, *([download] if with_download and "R" in letters else []))
        expected = {student: letter for student, letter in zip(STUDENTS, letters, strict=True) if letter != "-"}
        assert collect(school) == {"bob": "bob"} | expected
    regroup(school, "XXYY-")
    assert collect(school) == {"ann": "R", "bob": "R", "cat": "B", "dan": "B"}


@pytest.mark.slow
def test_manual_scores_follow_the_work(school):
    def score(students, points):
        with school.course().api.gradebook as gradebook:
            for student in students:
                gradebook.find_grade("why", "counter", "counter", student).manual_score = points
            gradebook.db.commit()

    def graded(letters):
        regroup(school, letters)
        output, scores = school("grade", "counter", "--jobs", "1"), school.scores()
        assert "bob: a late submission" not in output
        assert output.rpartition("ann ... ")[2].startswith(f"{float(scores['ann']):g} of 10")
        return [value and float(value) for value in scores.values()]

    email(school, "ann", 1)
    email(school, "eve", 2)
    graded(RIGHT)
    score(["ann", "bob"], 1)
    score(["eve"], 4)
    assert graded("R---R") == [9, "", "", "", 9]
    assert school.grades()["bob"]["status"] == "not submitted"
    assert not Path("grading/feedback/bob/counter").exists()
    assert graded(RIGHT) == [6, 6, "", "", 9]
    assert {row["status"] for row in school.grades().values()} == {"graded", "not submitted"}
    log = score_log.read(Path("grading", score_log.CELLS))
    assert [change.new for change in log if change.student == "ann"] == [None, 4, None, 1]


def test_an_extension_follows_the_student_who_was_granted_it(school):
    regroup(school, "-----")
    school("deadline", "counter", "--extend", "3d", "--student", "bob")
    assert "that bob was granted (3 d) now applies to cat, eve" in regroup(school, WRONG)
    assert extensions(school) == {"bob": 3, "cat": 3, "eve": 3}
    school("deadline", "counter", "--extend", "1d", "--student", "cat")
    assert extensions(school) == {"bob": 1, "cat": 1, "eve": 1}
    assert "removed the extension that eve had" in regroup(school, RIGHT)
    assert extensions(school) == {"ann": 3, "bob": 3, "cat": 1, "dan": 1}
    school("deadline", "counter", "--extend", "0", "--student", "ann")
    collect(school)
    assert extensions(school) == {"cat": 1, "dan": 1}


def test_a_teammates_work_does_not_put_an_excusal_in_doubt(school):
    sources.register(school.course(), "counter")
    school("score", "counter", "--student", "bob", "--excuse")
    email(school, "ann", 1)
    output = school("grade", "counter", "--jobs", "1") + school("export", "grades.csv")
    assert "bob (excused)" in output
    assert "confirm" not in output


def test_turning_teams_off_by_mistake_is_announced_and_can_be_undone(school):
    email(school, "ann", 1)
    school("grade", "counter")
    before = school.scores()
    assert before["bob"] == before["ann"] != ""
    Path("course.toml").write_text(SYLLABUS.replace("teams = true\n", ""))
    assert "grading/replaced/ for bob" in school("grade", "counter")
    Path("course.toml").write_text(SYLLABUS)
    school("grade", "counter")
    assert school.scores() == before
