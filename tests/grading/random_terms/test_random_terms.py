"""Runs random terms, and compares every view of the grades with an oracle that can't depend on the order of files.

FAULTLAB_TERMS sets the number of terms, and FAULTLAB_TERMS_ORDER replays the same ones with other names and file
orders. A failure's captured output lists the term's commands.
"""

import copy
import csv
import os
import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from autograder.cli import main
from autograder.grades import score_log, score_summary
from autograder.judge.job import Job
from autograder.nbgrader_ext.formgrader_scores import PenalizedAPI
from autograder.reports.overview.page import Overview
from autograder.workflow import feedback, grading_state, instructor
from tests.commands import faultlab
from tests.grading.random_terms.oracle import DUE, SOLO
from tests.grading.random_terms.term import Term
from tests.sampling import examples

pytestmark = [pytest.mark.sandbox, pytest.mark.slow]

TERMS = int(os.environ.get("FAULTLAB_TERMS") or examples(2))
# Term 2 has none of the optional rules. Term 5 has them all, plus an extension from Moodle and a changed answer.
SEEDS = list(dict.fromkeys([2, 5, *range(1, TERMS + 1)]))[:TERMS]
ORDER = int(os.environ.get("FAULTLAB_TERMS_ORDER") or 0)
ROUNDING = 0.0501  # the grader rounds the total to a tenth, and the oracle doesn't


@pytest.fixture(scope="module", autouse=True)
def judge_each_program_once():
    run, results = Job.run, {}

    def run_once(job):
        program = re.sub(r"# 2026[-\d :]+", "", repr(job.cells))
        if program not in results:
            results[program] = run(job)
        return copy.deepcopy(results[program])

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Job, "run", run_once)
        yield


@pytest.mark.parametrize("seed", SEEDS)
def test_every_view_shows_the_grades_that_the_rules_give(tiny_class, empty_gradebook, tmp_path, monkeypatch, seed):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    term = Term(tiny_class(tmp_path, empty_gradebook), seed, order=seed + ORDER)

    def submit():
        term.submit(term.rng.choice(list(DUE)), count=1)

    def submit_badly():
        term.submit_badly(term.rng.choice(list(DUE)), check=lambda: check_only_right_grades_leave(term))

    for name in DUE:
        term.submit(name, count=term.rng.choice([2, 3]))
    check_only_right_grades_leave(term)
    term.grade()
    term.mark_answers()
    term.enter_exam()
    events = [submit, submit_badly, term.import_again, term.regrade, term.extend, term.enter_score, term.adjust]
    events += [term.regroup, term.lose_gradebook, lambda: check_a_cut_log_stops_exports(term)]
    events += term.rng.choices([submit, submit_badly, term.extend, term.enter_score, term.mark_answers], k=2)
    for event in term.rng.sample(events, len(events)):
        check_progress(term)
        event()
        check_only_right_grades_leave(term)
        term.grade()
        term.confirm_entries()
    totals = check_progress(term)
    # The exports come last, because they bring the stored penalties up to date.
    for name in DUE:
        check_pages(term, name)
    check_exports(term, totals)


def value(cell):
    text = (cell or "").rstrip("*!=~%")
    if text in ("", "–", "?", "waiting"):
        return None
    return "EX" if text in ("EX", "excused") else float(text)


def near(score):
    return pytest.approx(score, abs=0.0051)


def exported(*options):
    """Return an export's rows, or none if it refuses because no grade is final."""
    result = CliRunner().invoke(main, ["--language", "en", "export", "out.csv", *options], catch_exceptions=False)
    if result.exit_code:
        assert re.search("nothing to export|Nothing has been graded|no final grades", result.output)
        return []
    return read_csv("out.csv")


def read_csv(path):
    with open(path, encoding="utf-8-sig") as file:
        return list(csv.DictReader(file))


def cell(rows, student, column):
    own = [row for row in rows if {student, f"{student}@x.org"} & set(row.values())]
    return value(own[0].get(column)) if own else None


def check_only_right_grades_leave(term):
    """Whatever is ungraded, corrupted, or mismatched, an exported grade is the one that the rules give in the end."""
    rows = exported("--total")
    for student in term.oracle.students:
        for name, grade in term.oracle.grades(student).items():
            assert cell(rows, student, name) in (None, "EX" if grade.is_excused else near(grade.score)), (student, name)
        assert cell(rows, student, "total") in (None, pytest.approx(term.oracle.total(student), abs=ROUNDING)), student


def check_a_cut_log_stops_exports(term):
    log = Path("grading", score_log.ENTERED)
    if log.exists():
        whole = log.read_bytes()
        log.write_bytes(whole[: term.rng.randrange(len(whole) - 1)])
        assert "entered.jsonl" in faultlab("export", "out.csv", ok=False)
        log.write_bytes(whole)


def check_progress(term):
    """Returns each student's total and the points awaiting grading."""
    table, totals = faultlab("progress"), {}
    for student in term.oracle.students:
        grades = term.oracle.grades(student)
        line = next(line for line in table.splitlines() if line.startswith(student))
        *scores, total = line.split()[3:7]
        for shown, grade in zip(scores, grades.values(), strict=True):
            assert value(shown) == ("EX" if grade.is_excused else near(grade.score)), (student, table)
            assert ("*" in shown) == grade.is_waiting, (student, table)
        waiting = sum(map(float, re.findall(r"up to ([\d.]+)", line)))
        if (earned := term.oracle.total(student)) is not None:
            best = term.oracle.total(student, at_best=True)
            assert [float(total), float(total) + waiting] == pytest.approx([earned, best], abs=ROUNDING), table
            totals[student] = float(total), waiting
    return totals


def check_pages(term, name):
    course = term.tiny.course()
    overview = {row["student_id"]: row["score"] for row in Overview(course, name).learners}
    feedback.refresh(course, name, term.oracle.students)  # any page that this leaves has to be current
    formgrader = PenalizedAPI(course.api.coursedir, config=course.config)
    listed = {row["student"]: row["score"] for row in formgrader.get_submissions(name)}
    for student in term.oracle.students:
        grade = term.oracle.grades(student)[name]
        assert overview.get(student) == near(grade.score)
        if grade.notebook_score is None:
            continue
        counted = "excused" if grade.is_excused else pytest.approx(grade.score, abs=0.0051)
        assert listed[student] == formgrader.get_submission(name, student)["score"] == counted
        path = Path("grading/feedback", student, name, f"{name}.html")
        page = path.read_text(encoding="utf-8")
        headline = float(re.search(r"<[bs]>([\d.]+) of 10 points", page)[1])
        assert [headline, score_summary.read(path)["score"]] == near([grade.notebook_score] * 2)
        assert ("score isn't final" in page.replace("&#39;", "'")) != grade.is_final
        assert ("<s>" in page) == ((name, student) in term.oracle.entered)
        assert set(re.findall(r"Worth [\d.]+", page)) == {grade.comment} - {""}
        assert sum(map(int, re.findall(r"Free late days used: (\d+)", page))) == grade.free_days


def check_exports(term, totals):
    instructor.export(term.tiny.course(), Path("plugin.csv"))
    plain = exported()
    assert read_csv("plugin.csv") == plain
    sheet, worksheet = exported("--for", "csv"), exported("--worksheet", "--assignment", SOLO)
    stored = {(row["assignment"], row["student_id"]): row["score"] for row in grading_state.rows(term.tiny.course())}
    for name in term.oracle.weights:
        moodle, canvas = (exported("--for", target, "--assignment", name) for target in ("moodle", "canvas"))
        for student in term.oracle.students:
            grade = term.oracle.grades(student)[name]
            final = grade.score if grade.is_final else None
            percent = near(final and 10 * final)
            assert cell([row for row in plain if row["assignment"] == name], student, "score") == near(final)
            assert cell(sheet, student, name) == near(final)
            assert cell(moodle, student, name) == percent
            assert cell(canvas, student, name) == ("EX" if grade.is_excused else percent)
            assert name != SOLO or cell(worksheet, student, "Grade") == near(final)
            if (name, student) not in term.oracle.adjustments:
                assert stored.get((name, student)) == near(grade.notebook_score)
    for target in (None, "csv", "moodle", "canvas"):
        rows = exported("--total", *(["--for", target] if target else []))
        for student, (total, waiting) in totals.items():
            is_waiting = any(grade.is_waiting for grade in term.oracle.grades(student).values())
            is_lms = target in ("moodle", "canvas")
            assert cell(rows, student, "Course total" if is_lms else "total") == (None if is_waiting else total)
            assert is_lms or cell(rows, student, "not_graded") == waiting
    for student, (total, _waiting) in totals.items():
        line = re.search(r"Course total +(\S+)", faultlab("progress", "--student", student))
        assert (value(line[1]) or 0) == total
