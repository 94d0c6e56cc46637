"""Team submissions, from an LMS and through the exchange, and dropped students."""

import shutil
from pathlib import Path

import pytest

from autograder.grades import enrollment
from autograder.workflow import instructor, sources, team_feedback

CLASS = "id,name,Group,Team\nann,Ann Lee,A,Red\nbob,Bob Ray,A,Red\ncy,Cy Oh,A,Blue\ndi,Di Fox,A,\n"
TEAM_WORK = "[assignments.counter]\nweight = 10\nteams = true\n"
WORKSHEET = (
    "Identifier,Full name,Username,Group\nParticipant 7,Ann Lee,ann,R_&D: 1\nParticipant 8,Bob Ray,bob,R_&D: 1\n"
    "Participant 12,Cy Oh,cy,Default group\nParticipant 13,Di Fox,di,Default group\n"
)
CANVAS = 'Student,ID,SIS Login ID,Section,Team\n"Oh, Cy",51,cy,A,{0}\n"Fox, Di",52,di,A,{0}\n'


def collect(school):
    course = school.course()
    sources.register(course, "counter")
    return "\n".join(instructor.collect(course, "counter").renamed.notes)


def day(student):
    return Path(f"grading/submitted/{student}/counter/timestamp.txt").read_text()[8:10]


@pytest.fixture
def teamed(school):
    Path("course.toml").write_text(TEAM_WORK)
    assert "Found 2 teams" in school.roster(CLASS)
    return school


def test_a_moodle_group_download_reaches_every_member_and_keeps_earlier_work(school):
    school.roster(WORKSHEET, school.download({"Bob Ray_8_assignsubmission_file/x.ipynb": "own"}))
    assert school.labels() == {"bob": "own"}
    # The group's ID happens to be Cy's participant number.
    download = school.download({"R D 1_12_assignsubmission_file/x.ipynb": "ours"})
    assert "R_&D: 1: the submission is from ann, bob" in school.roster(WORKSHEET, download)
    assert (school.labels(), school.labels("replaced")) == ({"ann": "ours", "bob": "ours"}, {"bob": "own"})
    assert enrollment.teams(Path("grading").absolute(), "counter") == [["ann", "bob"]]
    school.roster("username,team\nann,X\nbob,Y\ncy,R_&D: 1\n")
    assert "0 new, 0 replaced, 1 unchanged" in school("import", download)


def test_canvas_says_when_a_team_is_taken_for_one_student(school):
    download = school.download({"team2_51_88320_x.ipynb": "ours"})
    assert 'named "team2" only to cy (Cy Oh)' in school.roster(CANVAS.format(""), download)
    assert school.labels() == {"cy": "ours"}
    assert "Credited" not in school.roster(CANVAS.format("Team #2"), download)
    assert school.labels() == {"cy": "ours", "di": "ours"}


def test_being_on_a_team_does_not_share_an_individual_assignment(school):
    output = school.roster(CANVAS.format("Team 2"), school.download({"ohcy_51_88320_x.ipynb": "mine"}))
    assert "Credited" not in output
    assert (collect(school), school.labels()) == ("", {"cy": "mine"})


def test_the_latest_submission_of_any_member_counts_for_all(teamed):
    for student, label, when in [("bob", "first", "01"), ("ANN", "second", "02"), ("di", "alone", "01")]:
        teamed.hand_in(student, teamed.work(label), when=f"2026-01-{when} 10:00:00")
    assert "graded individually: di" in collect(teamed)
    assert teamed.labels() == {"ann": "second", "bob": "second", "di": "alone"}
    teamed.hand_in("bob", teamed.work("second"), when="2026-01-03 10:00:00")
    assert (collect(teamed), day("ann"), day("bob")) == ("", "02", "02")
    teamed.hand_in("bob", teamed.work("first"), when="2026-01-04 10:00:00")
    assert "from bob also counts for ann" in collect(teamed)
    assert (teamed.labels()["ann"], day("ann"), day("bob")) == ("first", "01", "01")
    kept = sorted(Path("grading/replaced").glob("*/*"))
    assert (collect(teamed), sorted(Path("grading/replaced").glob("*/*"))) == ("", kept)


def test_a_correction_reaches_the_team_and_regrouping_must_be_explicit(teamed):
    teamed.hand_in("ann", teamed.work("sent"))
    collect(teamed)
    teamed.write(Path("grading/submitted/bob/counter/counter.ipynb"), teamed.work("fixed"))
    collect(teamed)
    regrouped = CLASS.replace("Blue", "Red")
    assert "Kept the earlier teams for counter" in teamed.roster(regrouped)
    collect(teamed)
    assert teamed.labels() == {"ann": "fixed", "bob": "fixed"}
    teamed.roster(regrouped, "--assignment", "counter")
    collect(teamed)
    assert teamed.labels() == {"ann": "fixed", "bob": "fixed", "cy": "fixed"}


def test_a_team_shares_its_grade_extension_and_feedback(teamed):
    Path("course.toml").write_text(f'{TEAM_WORK}due = "2026-01-01 12:00 +00:00"\n[late]\npolicy = "zero"\n')
    course = teamed.course()
    teamed.hand_in("bob", teamed.work("draft", teamed.WRONG), when="2026-01-01 10:00:00")
    for sent in (course.exchange / "inbound").iterdir():
        shutil.copytree(sent, course.cache / sent.name.removesuffix("+random"))
    teamed.hand_in("ann", teamed.work(), when="2026-01-02 10:00:00")
    assert "Can't deliver" not in teamed("grade", "counter", "--jobs", "1")
    assert teamed.scores() == {"ann": "1.0", "bob": "1.0", "cy": "", "di": ""}
    assert "teammates: ann" in teamed("deadline", "counter", "--extend", "2d", "--student", "bob")
    teamed("grade", "counter", "--jobs", "1")
    assert teamed.scores() == {"ann": "5.0", "bob": "5.0", "cy": "", "di": ""}
    assert [page.read_text("utf-8") for page in team_feedback.fetch_feedback(course, "counter")] == [teamed.page("bob")]


def test_a_dropped_student_stays_out_until_the_drop_is_undone(school):
    school.roster(CLASS)
    school.hand_in("ann", school.work("old"))
    school("grade", "counter")
    assert school("drop", "ann", "zed", status=1).count("\n") == 1
    assert "No students" in school("drop")
    school("drop", "ANN")
    school.hand_in("ann", school.work("new", school.WRONG), when="2026-02-01 10:00:00")
    assert "Skipped dropped students: ann" in school.roster(CLASS, school.download({"ann.ipynb": "emailed"}))
    assert "No submissions found" in school("grade", "counter", status=1)
    assert "drop --undo ann" in school("grade", "counter", "--student", "ann", status=1)
    assert "have been graded" in school("feedback", "counter", status=1)
    assert (school.labels(), list(school.scores())) == ({"ann": "old"}, ["bob", "cy", "di"])
    assert "ann" not in school("progress").split()
    assert "not on this roster: di." in school.roster("id\nbob\ncy\n")
    school("drop", "--undo", "ann")
    assert school.scores()["ann"] == "5.0"


@pytest.mark.parametrize("is_collected", [False, True])
def test_a_team_keeps_what_a_member_submitted_before_being_dropped(teamed, is_collected):
    teamed.hand_in("bob", teamed.work("bob's"), when="2026-01-01 10:00:00")
    teamed.hand_in("ann", teamed.work("ann's"), when="2026-01-02 10:00:00")
    if is_collected:
        collect(teamed)
    teamed("drop", "ann")
    teamed.hand_in("ann", teamed.work("afterward"), when="2999-01-01 10:00:00")
    collect(teamed)
    assert teamed.labels()["bob"] == "ann's"
    for label, when in [("newer", "03"), ("ann's", "04")]:
        teamed.hand_in("bob", teamed.work(label), when=f"2026-01-{when} 10:00:00")
        collect(teamed)
        assert teamed.labels()["bob"] == label


def test_a_corrupted_record_is_reported_in_one_line(school):
    Path("grading/enrollment.json").write_text("[]")
    output = school("drop", status=1)
    assert output.endswith("enrollment.json is corrupted. Restore it from your latest backup.\n")


def test_the_nbgrader_export_follows_drops_and_course_toml(teamed):
    collect(teamed)
    teamed("drop", "ann")
    instructor.export(teamed.course(), Path("all.csv"))
    assert [line.split(",")[3] for line in Path("all.csv").read_text().splitlines()[1:]] == ["bob", "cy", "di"]
    course = teamed.course()
    Path("course.toml").write_text("pass_mark = 'high'")
    with pytest.raises(SystemExit, match="pass_mark"):
        instructor.export(course, Path("all.csv"))


@pytest.mark.parametrize("command", ["export", "import x", "overview counter", "drop ann", "new-term x", "archive"])
def test_a_student_is_told_that_a_command_is_for_staff(school, tmp_path, command):
    with open("nbgrader_config.py", "a") as file:
        file.write(f"c.Exchange.root = {str(tmp_path)!r}\nc.Faultlab.role = 'student'\n")
    assert "Only course staff" in school(*command.split(), status=1)


@pytest.mark.parametrize(
    ("sent", "expected"),
    [
        # Bob only has a copy of his old team's work.
        (["cy", "ann"], {"ann": "ann's", "bob": "cy's", "cy": "cy's"}),
        (["ann"], {"ann": "ann's"}),
        # Bob was on the wrong team by mistake, so his work had replaced Ann's.
        (["cy", "ann", "bob"], {"ann": "ann's", "bob": "bob's", "cy": "bob's"}),
    ],
)
def test_after_regrouping_a_team_is_graded_on_what_its_own_members_submitted(teamed, sent, expected):
    for number, student in enumerate(sent, start=1):
        teamed.hand_in(student, teamed.work(f"{student}'s"), when=f"2026-01-0{number} 10:00:00")
    collect(teamed)
    teamed.roster(CLASS.replace("Ray,A,Red", "Ray,A,Blue"), "--assignment", "counter")
    for _again in range(2):
        collect(teamed)
        assert teamed.labels() == expected


@pytest.mark.parametrize("encoding", ["utf-16", "cp1251"])
def test_teams_and_new_terms_read_course_toml_in_any_encoding_that_loads(teamed, encoding):
    Path("course.toml").write_text(f'# Весна\n{TEAM_WORK}due = "2030-01-01 12:00 +00:00"\n', encoding=encoding)
    assert enrollment.teams(Path("grading").absolute(), "counter") == [["ann", "bob"]]
    teamed("new-term", "spring")
    assert Path("course.toml").read_text(encoding=encoding).startswith(f"# Весна\n{TEAM_WORK}# due")
