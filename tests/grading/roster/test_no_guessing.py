"""An import doesn't guess who's a student, who's on a team, or whose work counts."""

from pathlib import Path

import pytest

from autograder.grades.enrollment import Enrollment
from autograder.lms import records
from autograder.workflow import instructor
from tests.grading.roster.moodle import stored

CLASS = "id,name,email,Team\nann,Ann Lee,ann@x.org,Red\nbob,Bob Ray,bob@x.org,Red\n"
UPLOADS = {"leeann_5_990_x.ipynb": "ann's", "raybob_6_910_x.ipynb": "bob's"}
PARTICIPANTS = (
    "First name,Last name,Email address,Groups\n"
    "Ann,Lee,ann@x.org,Early lab\nBob,Ray,bob@x.org,Late lab\nTina,Teach,tina@x.org,\n"
)


@pytest.fixture(autouse=True)
def team_work(school):
    Path("course.toml").write_text('timezone = "UTC"\n[assignments.counter]\nweight = 1\nteams = true\n')


def shared(school):
    assert instructor.collect(school.course(), "counter").students == ["ann", "bob"]
    return set(school.labels().values())


@pytest.mark.parametrize(("chosen", "other"), [("ann", "bob"), ("bob", "ann")])
def test_the_instructor_or_the_times_choose_between_teammates(school, chosen, other):
    school.roster(CLASS)
    assert "don't show which is the latest" in school("import", school.download(UPLOADS), status=1)
    assert school.labels() == {}
    school("import", "download.zip", "--student", chosen)
    assert f"Skipped the work of {other}" in school("import", "download.zip")
    assert shared(school) == {f"{chosen}'s"}
    Path("times.csv").write_text(f"id,submitted\n{chosen},2026-03-01 10:00\n{other},2026-03-02 10:00\n")
    school("import", "download.zip", "--times", "times.csv")
    assert shared(school) == {f"{other}'s"}


def test_teams_that_come_after_undated_work_wait_for_a_choice(school):
    school.roster("id,name\nann,Ann Lee\nbob,Bob Ray\n", school.download(UPLOADS))
    school.roster(CLASS)
    assert "ann, bob submitted different work" in school("grade", "counter", status=1)
    assert school.scores() == {"ann": "", "bob": ""}
    school("import", "download.zip", "--student", "bob")
    assert shared(school) == {"bob's"}
    Path("times.csv").write_text("id,submitted\nann,2026-03-02 10:00\nbob,2026-03-01 10:00\n")
    school("import", "download.zip", "--times", "times.csv")
    assert shared(school) == {"ann's"}


def test_only_a_team_column_replaces_teams_and_the_change_is_listed(school):
    school.roster(CLASS)
    school.roster(PARTICIPANTS)
    assert "Kept the current teams" in school.roster("id,Group\nann,Early lab\nbob,Late lab\n")
    assert "Team changes: bob (Red → Blue)." in school.roster("id,Team\nbob,Blue\n", "--dry-run")
    assert Enrollment.read(Path("grading")).roster_teams == {"ann": "Red", "bob": "Red"}
    assert set(records.students(school.course())) == {"ann", "bob"}


def test_staff_and_inactive_students_arent_enrolled(school):
    assert "Didn't enroll Ann Lee, Bob Ray, Tina Teach" in school.roster(PARTICIPANTS)
    school("import", school.download({"Ann Lee_1_assignsubmission_file/x.ipynb": "a"}))
    said = school.roster("id,Role,Status\ncy,Student,Active\ndi,Student,Withdrawn\nted,Teacher,Active\n")
    assert "di (Withdrawn), ted (Teacher)" in said
    emails = {student: row["email"] for student, row in records.students(school.course()).items()}
    assert emails == {"ann": "ann@x.org", "cy": None}


def test_a_typo_doesnt_create_a_student(school):
    school.write(Path("spring/ann.ipynb"), school.work("ann's"))
    school.write(Path("spring/counter.ipynb"), school.work("someone's"))
    assert "Can't identify the student" in school("import", "spring", status=1)
    school.roster(CLASS)
    before = stored()
    for text in ("Team,Members\nRed,ann; bobb", "Team,Members\nRed,ann bob", "name,email,Team\nBob Ray,bb@x.org,Red"):
        assert "Line 2: unknown student" in school.roster(text, status=1)
    assert stored() == before
    for name in ("bobb.ipynb", "Blue_4_assignsubmission_file/x.ipynb", "Ann Lee Wu_9_assignsubmission_file/x.ipynb"):
        assert "isn't on the roster" in school("import", school.download({name: "x"}), status=1)
    assert set(records.students(school.course())) == {"ann", "bob"}


def test_a_download_that_is_named_like_a_student_isnt_their_work(school):
    school.roster("id,name\nann,Ann Lee\nbob,Bob Ray\ns1,Cy Oh\n")
    for files in (UPLOADS, {"raybob_6_911_x.ipynb": "new"}):
        school("import", Path(school.download(files)).replace("s1.zip"))
    assert school.labels() == {"ann": "ann's", "bob": "new"}
    school("import", Path(school.download({"lab_3_2026_final.ipynb": "own"})).replace("s1.zip"))
    assert school.labels()["s1"] == "own"


def test_a_dry_run_of_scores_doesnt_register_the_assignment(school):
    school.roster("id\nann\n")
    Path("scores.csv").write_text("id,score\nann,7\n")
    before = stored()
    assert "ann: 7 of 10." in school("score", "counter", "--from", "scores.csv", "--dry-run")
    assert stored() == before
