"""The score log's durability, and the arithmetic of excusals and entered scores."""

import getpass
import random
import shutil
from concurrent.futures import ThreadPoolExecutor

import pytest
from jupyter_server.auth.identity import IdentityProvider, User

from autograder.grades import entered, final_grade, score_log
from autograder.grades.enrollment import EnrollmentError
from autograder.grades.final_grade import CAPSTONE, EXERCISES, LEDGER, Weight
from autograder.grades.score_log import EXCUSED, Change
from autograder.grades.status import Part, _empty_row
from autograder.grades.syllabus import Syllabus


def change(student, new=5.0, assignment="oral", points=10):
    return Change(assignment, student, None, new, points, "prof", "command", reason="Болезнь\n\u2028")


def students(path):
    return [one.student for one in score_log.read(path)]


@pytest.fixture
def path(tmp_path, monkeypatch):
    monkeypatch.setattr("os.fsync", lambda _file: None)
    return tmp_path / score_log.ENTERED


def test_a_crash_at_any_byte_loses_only_the_whole_last_import(path, tmp_path):
    score_log.append(path, [change("ann")])
    first, size = path.read_bytes(), (tmp_path / ".entered.size").read_bytes()
    second = score_log.dumps([change("bob"), change("cat")])
    for end in range(len(second) + 1):
        path.write_bytes(first + second[:end])
        (tmp_path / ".entered.size").write_bytes(size)
        kept = ["ann", "bob", "cat"] if end == len(second) else ["ann"]
        assert students(path) == kept
        score_log.append(path, [change("dan")])
        assert students(path) == [*kept, "dan"]


def test_a_log_that_is_cut_at_any_byte_or_deleted_is_refused_until_the_loss_is_accepted(path, tmp_path):
    score_log.append(path, [change("eve", 1)])
    score_log.append(path, [change("eve", 9)])
    whole = path.read_bytes()
    shutil.rmtree(path.parent)
    with pytest.raises(EnrollmentError, match="lost its latest entries"):
        entered.read(tmp_path)
    for end in range(len(whole)):
        with pytest.raises(EnrollmentError, match="lost its latest entries"):
            score_log.append(path, [change("dan")])
        path.write_bytes(whole[:end])
        with pytest.raises(EnrollmentError, match=r"delete .*\.entered\.size to accept"):
            entered.read(tmp_path)
    path.write_bytes(whole[:-2])
    (tmp_path / ".entered.size").unlink()
    score_log.append(path, [change("dan")])
    assert [(one.student, one.new) for one in score_log.read(path)] == [("eve", 1), ("dan", 5)]


def test_a_line_that_an_earlier_release_marked_as_torn_is_skipped(path):
    path.parent.mkdir()
    path.write_bytes(b'[{"assignm #torn\n' + score_log.dumps([change("ann")]) + b"\n")
    score_log.append(path, [change("bob")])
    assert students(path) == ["ann", "bob"]


@pytest.mark.parametrize(("old", "new"), [(b"}]", b"}"), (b"5.0", b'"five"'), (b"5.0", b"NaN"), (b'"ann"', b"7")])
def test_a_corrupted_line_is_an_error_and_not_a_missing_score(tmp_path, old, new):
    path = tmp_path / "log"
    path.write_bytes(score_log.dumps([change("ann")]).replace(b": " + old, b": " + new).replace(old, new) + b"\n")
    with pytest.raises(EnrollmentError, match="log:1 is corrupted"):
        score_log.read(path)


@pytest.mark.parametrize("value", [float("inf"), float("nan"), "five"])
def test_a_line_that_could_not_be_read_back_is_never_written(path, value):
    score_log.append(path, [change("ann")])
    with pytest.raises(ValueError, match="invalid score"):
        score_log.append(path, [change("bob"), change("cat", value)])
    assert students(path) == ["ann"]


def test_an_infinite_score_that_formgrader_once_saved_can_be_read_and_corrected(path):
    infinity = float("inf")
    path.parent.mkdir()
    path.write_bytes(score_log.dumps([Change("a", "ann", 2, infinity, 5, "ta", "formgrader", cell="why")]) + b"\n")
    score_log.append(path, [Change("a", "ann", infinity, 3, 5, "ta", "formgrader", cell="why")])
    assert [(one.old, one.new) for one in score_log.read(path)] == [(2, None), (None, 3)]


def test_concurrent_graders_lose_nothing(path):
    names = [f"s{n}" for n in range(40)]
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda name: score_log.append(path, [change(name)] * 100), names))
    assert sorted(students(path)) == sorted(names * 100)


def test_a_grader_is_named_by_their_login_or_else_their_account(monkeypatch):
    for name in ("JUPYTERHUB_USER", "SUDO_USER"):
        monkeypatch.delenv(name, raising=False)
    handler = IdentityProvider()  # only its log is used
    assert score_log.grader_name(IdentityProvider().generate_anonymous_user(handler)) == getpass.getuser()
    assert score_log.grader_name(User("ta1", "Tom Adams")) == "ta1"


def grade(scores, scheme=final_grade.DEFAULT):
    capstone = _empty_row(CAPSTONE, "ann", {}, 110)
    capstone["parts"] = [Part("cap-plan", 0, 100, True), Part("bonus-text", 0, 10, True)]
    entries = entered.in_effect(
        change("ann", value, name, 110 if name == CAPSTONE else 100) for name, value in scores.items()
    )
    return final_grade.block_of(entered.apply([capstone], {"ann": {}}, entries, Syllabus()), scheme)


def test_a_capstone_score_is_spread_over_its_areas_before_it_earns_a_bonus():
    assert grade({CAPSTONE: 50}).total.earned == 32
    assert grade({CAPSTONE: 50}).areas["documentation"].earned == 5
    assert grade({CAPSTONE: 104}).total.earned == 68


def test_excusing_the_capstone_scales_up_the_exercises_but_not_the_extra_credit():
    block = grade({CAPSTONE: EXCUSED, "3.1-cap": 100, LEDGER: 50})
    assert (block.areas["cap"].earned, block.areas["bonus"].earned) == (27.8, 5)


def test_equal_weights_stay_equal_after_an_excusal():
    scheme = final_grade.scheme_of({name: Weight(1, 1.0, False) for name in "abc"}, 80, 10)
    assert grade({"a": 100, "c": EXCUSED}, scheme).total.earned == 50


def test_full_marks_on_whatever_is_not_excused_make_100():
    required = [name for name in EXERCISES if name != LEDGER]
    for seed in range(50):
        rng = random.Random(seed)
        excused = rng.sample(required, rng.randrange(len(required)))
        assert grade({name: EXCUSED if name in excused else 100 for name in required}).total.earned == 100
    assert grade(dict.fromkeys(required, EXCUSED))._is_excused
