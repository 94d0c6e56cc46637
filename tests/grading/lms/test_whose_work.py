"""An import credits work only to its author, and enrolls only real students."""

import json

import pytest

from autograder.lms import records
from autograder.lms.students.people import People, Person
from autograder.lms.students.roster import parse
from tests.grading.lms.test_lms import A, B, answer, faultlab, moodle, placed, roster, take, written
from tests.grading.lms.test_lms import course as course

CLASS = "username,first name,last name\nalee7,Ann,Lee\nbray2,Bob,Ray\n"
ANN, BOB = (f"Exercise 3_{login}_attempt_2030-03-01-10-00-00_counter" for login in ("alee7", "bray2"))  # Blackboard's


@pytest.mark.parametrize(
    ("anns", "bobs"),
    [
        (f"{ANN}.ipynb", f"{BOB}.ipynb"),
        (f"{ANN}.ipynb", f"{BOB}.pdf"),
        ("71-905 - Ann Lee - Mar 1, 2030 1000 AM/counter.ipynb", "72-905 - Bob Ray - Mar 2, 2030 900 AM/counter.ipynb"),
        ("counter.ipynb", "counter (1).ipynb"),
        ("leeann_5_901_counter.ipynb", "mine.ipynb"),
    ],
)
def test_files_from_unknown_senders_are_never_merged(tiny, anns, bobs):
    faultlab("import", *roster(CLASS))
    said = take({anns: A, bobs: json.dumps(tiny.assignment())}, "--student", "bray2", status=1)
    assert "in a folder named bray2" in said and not placed()


def test_a_students_name_picks_their_files_in_any_layout(tiny):
    faultlab("import", *roster(CLASS))
    blank = json.dumps(tiny.assignment()).encode()
    take({"Ann Lee/counter.ipynb": A, "bray2/counter.ipynb": blank}, "--student", "bray2")
    assert placed() == {"bray2/counter/counter.ipynb": blank}
    assert "from alee7, not bray2" in faultlab("import", written("alee7.ipynb", A), "--student", "bray2", status=1)
    written("bray2/own.py", "1")
    written(f"bray2/{BOB}.ipynb", B)
    faultlab("import", "bray2", "--student", "bray2")
    assert placed() == {"bray2/counter/counter.ipynb": B, "bray2/counter/own.py": b"1"}


@pytest.mark.parametrize("has_roster", [True, False])
def test_a_typo_enrolls_no_one(course, has_roster):
    take({moodle("Ann", 1): A}, *(roster("name\nAnn\n") if has_roster else ()))
    said = faultlab("import", written("x.ipynb", B), "--student", "anm", status=1)
    assert "Unknown student 'anm'. Did you mean ann?" in said
    assert list(records.students(course)) == ["ann"] and list(placed().values()) == [A]


def test_moodles_participant_list_enrolls_only_its_own_people(course):
    faultlab("import", *roster("First name,Last name,Email address,Groups\nAnn,Lee,ann@x.org,\n"))
    faultlab("import", written("x.ipynb", A), "--student", "anm", status=1)
    faultlab("import", "x.ipynb", "--student", "ann")
    assert list(records.students(course)) == ["ann"]


def test_notebooks_with_the_same_cell_ids_are_told_apart_by_name():
    for name in ("a", "b"):
        written(f"exercises/en/pair/{name}.ipynb", answer("", "both"))
    first, second = answer("1", "both"), answer("2", "both")
    assert "ignored" not in take({"ann/class/a.ipynb": first, "ann/class/b.ipynb": second}, *roster("id\nann\n"))
    assert placed() == {"ann/pair/a.ipynb": first, "ann/pair/b.ipynb": second}


def test_deeply_nested_json_is_refused_in_plain_words():
    assert "nested too deeply to be a notebook" in take({"ann.ipynb": "[" * 1_000_000}, status=1)


def test_google_classrooms_rows_arent_students():
    text = 'Last Name,First Name,Email Address,Midterm\nDate,,,"Mar 1, 2030"\nPoints,,,20\nClass average,,,18\n'
    text += "Date,Kimiko,kd@x.edu,18\n"
    assert [person.name for person in parse(text.encode())] == ["Kimiko Date"]


def test_brightspaces_marks_arent_part_of_an_id():
    rows = parse(b"Username,OrgDefinedId,Name,End-of-Line Indicator\n#alee7,#1001,Ann Lee,#\n#bob,,Bob Ray,\n")
    assert [(person.login, person.number) for person in rows] == [("alee7", "1001")]
    people = People([Person("ann-lee", last_name="Ann Lee", login="#alee7", listed=True)])
    assert not people.enrol(rows) and list(people.known) == ["ann-lee"]


def test_new_names_with_accents_are_listed_and_can_be_corrected(course):
    said = faultlab("import", *roster("id,name\n1,Ann Lee\n2,Sřren Berg\n"))
    assert "these names: Sřren Berg." in said
    corrected = roster("id,name\n1,Ann Lee\n2,Søren Berg\n")
    assert "these names: Søren Berg." in faultlab("import", *corrected)
    assert "these names" not in faultlab("import", *corrected)
    assert records.students(course)["2"]["last_name"] == "Søren Berg"
