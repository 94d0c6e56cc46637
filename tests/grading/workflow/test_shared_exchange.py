"""Releasing, and what an enrolled student sees: a staff folder and a student's folder that share one exchange."""

import datetime
import json
import os
import shutil
import stat

import pytest
from click.testing import CliRunner
from hypothesis import given, settings
from hypothesis import strategies as st

from autograder.cli import main
from autograder.grades import score_summary, status
from autograder.grades.enrollment import Enrollment
from autograder.nbgrader_ext import publishing
from autograder.workflow import enrolled, grading_state, learner, releasing
from autograder.workflow.course import Course, CourseError, run_step
from faultlab.workspace import material

PAST, FUTURE = "2020-01-01 00:00 +00:00", "2999-01-01 00:00 +00:00"


class School:
    def __init__(self, place, tiny, monkeypatch):
        self.tiny, self.monkeypatch = tiny, monkeypatch
        self.home, self.exchange = place / "ann", place / "exchange" / "reliability"
        self.home.mkdir()
        self.exchange.mkdir(parents=True)
        for root, role in ((tiny.root, "staff"), (self.home, "student")):
            with (root / "nbgrader_config.py").open("a") as file:
                file.write(f"c.Exchange.root = {str(self.exchange.parent)!r}\nc.Faultlab.role = {role!r}\n")
        self.outbound = self.exchange / "outbound" / "counter"

    @property
    def staff(self):
        return Course(self.tiny.root)

    @property
    def student(self):
        return Course(self.home)

    def plan(self, top="", **settings):
        lines = "".join(f"{key} = {json.dumps(value)}\n" for key, value in {"weight": 10, **settings}.items())
        (self.tiny.root / "course.toml").write_text(f"{top}\n[assignments.counter]\n{lines}")

    def run(self, root, *arguments):
        self.monkeypatch.setenv("FAULTLAB_ROOT", str(root))
        return CliRunner().invoke(main, arguments)

    def edit(self, language="en", **about):
        notebook = self.tiny.assignment(language)
        notebook.cells[0].source = "Edited."
        notebook.cells[3].metadata.nbgrader.update(about)
        self.tiny.write(self.tiny.root / "exercises" / language / "counter" / "counter.ipynb", notebook)

    def answer(self, code):
        self.tiny.write(self.home / "work" / "counter" / "counter.ipynb", self.tiny.filled(code))

    def press(self, course, button, **settings):
        return run_step(course, getattr(course.api.exchange, button), "counter", "*", **settings)

    def listed(self, **settings):
        api = self.student.api
        step = api.exchange.List(coursedir=api.coursedir, authenticator=api.authenticator, parent=api, **settings)
        return [found["assignment_id"] for found in step.start()]

    def row(self):
        (row,) = grading_state.rows(self.student)
        return row


@pytest.fixture
def school(tmp_path, tiny_class, empty_gradebook, monkeypatch):
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path / "staff"))
    return School(tmp_path, tiny_class(tmp_path / "staff", empty_gradebook), monkeypatch)


def refusal(result):
    assert result.exit_code == 1 and len(result.output.splitlines()) == 1, result.output
    return result.output


def test_staff_release_nothing_without_a_date_or_a_name(school):
    releasing.prepare_all(school.staff, pytest.fail)
    assert "no release date" in school.run(school.tiny.root, "release").output
    school.plan(release=FUTURE)
    assert "scheduled for 2999-01-01" in school.run(school.tiny.root, "release").output
    school.tiny.write(school.tiny.root / "work" / "counter" / "counter.ipynb", school.tiny.filled())
    assert "isn't released" in refusal(school.run(school.tiny.root, "submit", "counter"))
    assert not school.outbound.exists()
    assert school.run(school.tiny.root, "release", "counter").output == "Released counter.\n"
    assert school.listed() == ["counter"]


def test_a_date_releases_once_and_only_a_name_publishes_an_edit(school):
    school.plan(release=PAST)
    assert releasing.release_due(school.staff) == ["counter"]
    school.edit()
    assert releasing.release_due(school.staff) == []
    assert "Edited." not in (school.outbound / "counter.ipynb").read_text()
    assert "changed since" in dict(releasing.states(school.staff))["counter"]
    assert "--again" in school.run(school.tiny.root, "release", "counter").output
    assert "Edited." in (school.outbound / "counter.ipynb").read_text()


def test_an_instructors_own_source_is_built_when_it_is_due(school):
    shutil.copytree(material.ROOT / "docs" / "example", school.tiny.root, dirs_exist_ok=True)
    (school.tiny.root / "course.toml").write_text(f'[assignments.rate-limiter]\nweight = 1\nrelease = "{PAST}"')
    assert releasing.release_due(school.staff) == ["rate-limiter"] == school.student.assignments()
    assert dict(releasing.states(school.staff))["rate-limiter"] == "released"
    with (school.tiny.root / "solutions" / "rate-limiter.md").open("a") as file:
        file.write("\nA draft.\n")
    assert "changed since" in dict(releasing.states(school.staff))["rate-limiter"]


def test_an_unrelease_lasts_until_a_later_date(school):
    school.plan(release=PAST)
    assert school.staff.api.release_assignment("counter")["success"]
    assert (school.exchange / "course.toml").is_file() and (school.exchange / "translations/ru/counter").is_dir()
    assert school.staff.api.unrelease("counter")["success"]
    assert not (school.exchange / "translations/ru/counter").exists()
    assert releasing.release_due(school.staff) == []
    assert "withdrawn" in dict(releasing.states(school.staff))["counter"]
    school.plan(release=f"{publishing.now():%F %T} +00:00")
    (school.exchange / "released" / "counter").write_text("2021-01-01 00:00:00.000000 UTC")
    assert releasing.release_due(school.staff) == ["counter"]


def test_students_get_every_valid_syllabus_and_no_broken_one(school):
    for due in (FUTURE, PAST):
        school.plan(due=due)
        releasing.release_due(school.staff)
        assert school.student.syllabus.due("counter").year == int(due[:4])
    school.plan(due="soon", release=PAST)
    assert "course.toml" in refusal(school.run(school.tiny.root, "release"))
    assert not school.staff.api.release_assignment("counter")["success"]
    assert school.student.syllabus.due("counter").year == 2020 and not school.outbound.exists()
    (school.tiny.root / "course.toml").unlink()
    releasing.release_due(school.staff)
    assert school.student.syllabus.due("counter") is None


def test_a_strict_umask_hides_nothing_from_students(school):
    school.plan(release=PAST)
    before = os.umask(0o077)
    try:
        releasing.release_due(school.staff)
    finally:
        os.umask(before)
    modes = {p.name: stat.S_IMODE(p.stat().st_mode) for p in school.exchange.rglob("*") if p.name != "inbound"}
    assert set(modes.values()) == {0o644, 0o755}, modes


def test_the_other_language_is_released_only_if_it_can_be_graded(school):
    releasing.release_now(school.staff, "counter")
    school.monkeypatch.setenv("FAULTLAB_LANGUAGE", "ru")
    school.press(school.student, "FetchAssignment")
    assert "Счётчик" in str(json.loads((school.home / "work/counter/counter.ipynb").read_text()))
    school.monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    school.edit("ru", points=3)
    (warning,) = school.press(school.staff, "ReleaseAssignment", force=True).warnings
    assert "graded cells differ" in warning and school.student.released("counter", "ru") == school.outbound


def test_a_private_exchange_gets_everything_that_is_not_scheduled(tmp_path, tiny_class, empty_gradebook, monkeypatch):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    tiny = tiny_class(tmp_path, empty_gradebook)
    for text in ('use = ["3.1-cap"]', f'[assignments.counter]\nweight = 1\nrelease = "{FUTURE}"', ""):
        (tmp_path / "course.toml").write_text(text)
        releasing.prepare_all(tiny.course(), pytest.fail)
        assert (tiny.course().exchange / "outbound" / "counter").is_dir() == (not text)
    shutil.rmtree(tiny.course().exchange)
    (tmp_path / "course.toml").write_text("passmark = 60")
    tiny.write(tmp_path / "work" / "counter" / "counter.ipynb", tiny.filled())
    assert learner.submit(tiny.course(), "counter") == []
    assert not (tiny.course().exchange / "course.toml").exists()


def test_a_student_gets_chapters_and_only_released_assignments(school):
    assert "released" in school.run(school.home, "fetch", "counter").output.splitlines()[-1]
    assert (school.home / "course/en/index.ipynb").read_bytes() == material.chapters()[
        "course/en/index.ipynb"
    ].read_bytes()
    releasing.prepare_all(school.student, pytest.fail)
    assert not {"exercises", "build"} & set(os.listdir(school.home)) and not os.listdir(school.exchange)
    for arguments in (["release"], ["release", "counter"]):
        assert "staff" in refusal(school.run(school.home, *arguments))
    releasing.release_now(school.staff, "counter")
    assert school.run(school.home, "fetch", "counter").exit_code == 0
    for arguments in (["fetch", "3.1-cap"], ["check", "3.1-cap"], ["report", "3.1-cap"], ["report"]):
        assert "hasn't been released" in refusal(school.run(school.home, *arguments))
    (school.tiny.root / "course.toml").write_text('use = ["3.1-cap"]')
    releasing.release_due(school.staff)
    assert school.listed() == []
    for arguments in (["fetch", "counter"], ["submit", "counter"], ["check", str(school.home / "work/counter")]):
        assert "isn't part of this course" in refusal(school.run(school.home, *arguments))


def test_a_student_is_told_when_a_test_changed_after_they_fetched(school):
    releasing.release_now(school.staff, "counter")
    school.answer(school.tiny.RIGHT)
    assert learner.submit(school.student, "counter") == []
    school.edit(checksum="changed")
    school.edit("ru", checksum="changed")
    school.press(school.staff, "ReleaseAssignment", force=True)
    assert "is out of date" in learner.submit(school.student, "counter")[0]


@pytest.mark.parametrize("missing", ["inbound", "."])
def test_a_submission_that_cannot_be_delivered_fails_and_keeps_the_work(school, missing):
    releasing.release_now(school.staff, "counter")
    school.answer(school.tiny.RIGHT)
    shutil.rmtree(school.exchange / missing)
    assert "instructor" in refusal(school.run(school.home, "submit", "counter"))
    assert (school.home / "work/counter/counter.ipynb").is_file() and not enrolled.submissions(
        school.student, "counter"
    )


def test_progress_follows_a_submission_from_the_button_to_the_next_term(school):
    school.plan("[late]\npercent_per_day = 10\nmax_percent = 50", release=PAST, due="2020-02-01 00:00 +00:00")
    releasing.release_due(school.staff)
    assert (school.row()["status"], school.row()["max_score"]) == (status.NOT_SUBMITTED, 10)
    school.answer(school.tiny.RIGHT)
    school.press(school.student, "Submit")
    assert school.row()["status"] == status.NOT_GRADED
    assert "hasn't released feedback" in enrolled.feedback_lines(school.student, "counter")[0]

    graded = school.run(school.tiny.root, "grade", "counter", "--jobs", "1")
    assert graded.exit_code == 0, graded.output
    (theirs,), ours = grading_state.rows(school.staff), school.row()
    assert sorted(theirs.pop("parts")) == ours["parts"] and ours["score"] == 2.5
    assert {key: ours[key] or None for key in theirs} == {key: value or None for key, value in theirs.items()}
    (page,) = ours["feedback"]
    page.unlink()
    school.press(school.student, "FetchFeedback")
    assert page.is_file(), "nbgrader's button uses the same path"
    assert not (school.home / "grading" / "gradebook.db").exists()

    output = school.run(school.home, "submit", "counter").output
    assert "late" in output and "extension" in output and "faultlab grade" not in output
    assert school.row()["status"] == status.PENDING, "unchanged work keeps its grade"
    school.answer(school.tiny.WRONG)
    learner.submit(school.student, "counter")
    school.staff.api.unrelease("counter")
    assert (school.row()["status"], school.row()["score"]) == (status.OUTDATED, 2.5)

    publishing.mark_term_start(school.exchange)
    releasing.release_now(school.staff, "counter")
    assert school.row()["status"] == status.NOT_SUBMITTED and school.listed(cached=True) == []
    assert school.run(school.home, "fetch", "counter").exit_code == 0
    assert len(list(school.home.glob("work/kept/counter-*/counter.ipynb"))) == 1
    assert learner.set_up()[1] == [], "this term's copy stays"
    shutil.rmtree(school.exchange)
    assert "Can't find" in refusal(school.run(school.home, "progress"))


def test_a_team_member_sees_the_teams_grade(school):
    school.plan(release=PAST, teams=True)
    releasing.release_due(school.staff)
    Enrollment(roster_teams={"ann": "red", "bob": "red"}).write(school.staff.grading)
    school.monkeypatch.setenv("JUPYTERHUB_USER", "ann")
    school.answer(school.tiny.WRONG)
    learner.submit(school.student, "counter")
    school.tiny.write(school.tiny.root / "grading/submitted/bob/counter/counter.ipynb", school.tiny.filled())
    (school.tiny.root / "grading/submitted/bob/counter/timestamp.txt").write_text(f"{publishing.now()} UTC")
    school.run(school.tiny.root, "grade", "counter", "--jobs", "1")
    assert (school.row()["status"], school.row()["score"]) == (status.PENDING, 5)
    learner.submit(school.student, "counter")
    assert school.row()["status"] == status.OUTDATED


def teammate_submits(school, student, notebook):
    time = f"{publishing.now():%F %T.%f} UTC"
    folder = school.exchange / "inbound" / f"{student}+counter+{time}+random"
    school.tiny.write(folder / "counter.ipynb", notebook)
    (folder / "timestamp.txt").write_text(time)
    (folder / "submission_secret.txt").write_text(f"{student} {time}")
    releasing.release_due(school.staff)


@pytest.mark.parametrize("has_logged_in", [False, True])
def test_a_member_who_never_submitted_sees_the_teams_work_and_is_asked_before_replacing_it(school, has_logged_in):
    school.plan(release=PAST, teams=True)
    releasing.release_due(school.staff)
    Enrollment(roster_teams={"ann": "red", "bob": "red", "cy": "blue", "di": "blue"}).write(school.staff.grading)
    school.monkeypatch.setenv("JUPYTERHUB_USER", "ann")
    if has_logged_in:
        assert school.row()["status"] == status.NOT_SUBMITTED
    teammate_submits(school, "bob", school.tiny.filled())
    teammate_submits(school, "cy", school.tiny.filled(school.tiny.WRONG))
    if has_logged_in:
        assert school.row()["status"] == status.NOT_GRADED
    assert "Can't deliver" not in school.run(school.tiny.root, "grade", "counter", "--jobs", "1").output
    school.row()
    releasing.release_due(school.staff)
    assert (school.row()["status"], school.row()["score"]) == (status.PENDING, 5)
    team, latest = enrolled.status_lines(school.student, "counter")
    assert team == "Your team: ann, bob." and "is from bob" in latest
    assert school.listed(cached=True) == [] and enrolled.assignments(school.student) == ["counter"]

    learner.fetch(school.student, "counter")
    with pytest.raises(CourseError, match="is from bob"):
        school.press(school.student, "Submit")
    assert "Replace it with yours?" in school.run(school.home, "submit", "counter").output
    assert not enrolled.submissions(school.student, "counter")
    school.run(school.home, "submit", "counter", "--anyway")
    assert not enrolled.teammates_work(school.student, "counter")
    school.run(school.tiny.root, "grade", "counter", "--jobs", "1")
    assert (school.row()["status"], school.row()["score"]) == (status.PENDING, 5)
    assert "has no answers" in "".join(enrolled.feedback_lines(school.student, "counter"))
    teammate_submits(school, "bob", school.tiny.filled(school.tiny.WRONG))
    assert school.row()["status"] == status.OUTDATED


def test_a_student_keeps_their_grade_after_submitting_a_blank_notebook(school):
    releasing.release_now(school.staff, "counter")
    school.monkeypatch.setenv("JUPYTERHUB_USER", "ann")
    for notebook in (school.tiny.filled(), school.tiny.assignment()):
        school.tiny.write(school.home / "work/counter/counter.ipynb", notebook)
        learner.submit(school.student, "counter")
    assert "Can't deliver" not in school.run(school.tiny.root, "grade", "counter", "--jobs", "1").output
    assert (school.row()["status"], school.row()["score"]) == (status.PENDING, 5)
    assert "has no answers" in enrolled.status_lines(school.student, "counter")[0]


def test_unchanged_work_submitted_after_the_deadline_is_on_time(school):
    school.plan(due=PAST)
    releasing.release_due(school.staff)
    for year in (2019, 2021):
        folder = school.student.cache / f"ann+counter+{year}-06-01 00:00:00.000000 UTC"
        school.tiny.write(folder / "counter.ipynb", school.tiny.filled())
    assert "still on time" in enrolled.late_warning(school.student, "counter")
    school.tiny.write(folder / "counter.ipynb", school.tiny.filled(school.tiny.WRONG))
    assert "replaces your on-time submission" in enrolled.late_warning(school.student, "counter")


VALID = {
    "version": 1,
    "status": "graded",
    "timestamp": "2026-01-02T03:04:05",
    "parts": [["limit", 4, 4, False]],
    "penalty": 1,
    "late_s": 60,
    "extension_s": 0,
}
JSON = st.recursive(st.none() | st.floats() | st.integers() | st.text(max_size=5), st.lists, max_leaves=6)


@settings(derandomize=True, deadline=None, max_examples=60)
@given(st.dictionaries(st.sampled_from(sorted(VALID)), JSON, max_size=2))
def test_a_corrupted_summary_is_never_an_error(tmp_path_factory, changes):
    page = tmp_path_factory.getbasetemp() / "summary.html"
    content = json.dumps(VALID | changes).replace("&", "&amp;").replace('"', "&#34;").replace("<", "&lt;")
    page.write_text(f'<head><meta name="faultlab-scores" content="{content}"></head>')
    row = score_summary.read(page)
    assert not row or row["status"] == "graded"
    if not changes:
        assert (row["score"], row["late"]) == (3, datetime.timedelta(minutes=1))


def test_a_summary_in_a_students_output_is_ignored(tmp_path):
    content = json.dumps(VALID).replace('"', "&#34;")
    (tmp_path / "page.html").write_text(f'<head></head><meta name="faultlab-scores" content="{content}">')
    assert score_summary.read(tmp_path / "page.html") == {}
