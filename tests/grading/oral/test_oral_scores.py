"""Students who join later get a row in `scores.csv`, however the examiner's spreadsheet saved it."""

import csv
import io
from random import Random

import pytest

from autograder.decoding import decode
from autograder.lms.imports.score_sheet import ClassList, Scale, parse
from autograder.lms.students.people import Person
from autograder.oral.scores import add_students
from autograder.workflow.course import CourseError

NAMES = {"ann": "Анна Ли", "007": "James Bond", "bob": "Lee; Bob, Jr.", "zoe": "Zoë 张", "0042": "=1+1"}
CLASS = ClassList(Person(student, last_name=name) for student, name in NAMES.items())
ENCODINGS = ["utf-8", "utf-8-sig", "utf-16", "utf-16-be", "cp1251", "cp866"]


def table(rows, separator, **style):
    text = io.StringIO()
    csv.writer(text, delimiter=separator, **style).writerows(rows)
    return text.getvalue()


def imported(data):
    return {line.student: (line.value, line.reason) for line in parse(data, "oral", Scale(3, 3), CLASS).lines.values()}


def test_a_resaved_sheet_keeps_its_text_and_its_new_rows_can_be_imported(tmp_path):
    path = tmp_path / "scores.csv"
    for seed in range(150):
        rng = Random(seed)
        rows = [
            ["student_id", "name", "score (out of 3)", "reason", "room"],
            [rng.choice(["ann", "ANN"]), "Анна Ли", "2,5", 'Нужна "подсказка";\nодна', "12"],
            [rng.choice(["'007", "007", '="007"', "7"]), "James Bond", "0", "", ""],
        ]
        columns = [*rng.choice([[0, 1], [0, 1], [1]]), 2, 3, 4]
        rng.shuffle(columns)
        separator, newline = rng.choice(",;\t"), rng.choice(["\n", "\r\n", "\r"])
        text = table([[row[column] for column in columns] for row in rows], separator, lineterminator=newline)
        text = text.removesuffix(rng.choice(["", newline]))
        path.write_bytes(text.encode(rng.choice(ENCODINGS)))
        entered = imported(path.read_bytes())
        late = rng.sample(["bob", "zoe", "0042"], rng.randint(1, 3))
        names = {student: NAMES[student] for student in ["ann", "007", *late]}

        assert add_students(path, names, CLASS) == late, seed
        data = path.read_bytes()
        assert add_students(path, names, CLASS) == [] and path.read_bytes() == data, seed
        updated = decode(data)
        assert updated.startswith(text) and imported(data) == entered, seed
        filled = list(csv.reader(io.StringIO(updated, newline=None), delimiter=separator))
        for row in filled[3:]:
            assert "=1+1" not in row
            row[columns.index(2)] = "3"
        assert imported(table(filled, separator).encode()) == entered | dict.fromkeys(late, (3, "")), seed


def test_a_note_in_place_of_a_score_and_an_unknown_student_stay(tmp_path):
    path = tmp_path / "scores.csv"
    path.write_bytes(b"student_id,score\nann,ask again\nguest,3\n")
    assert add_students(path, {"ann": "", "bob": ""}, CLASS) == ["bob"]
    assert path.read_bytes() == b"student_id,score\nann,ask again\nguest,3\nbob,\n"


@pytest.mark.parametrize("data", [b"PK\x03\x04workbook", b"ann,3\n", b'student_id,score\nann,"3\n'])
def test_an_unreadable_sheet_is_left_alone(tmp_path, data):
    path = tmp_path / "scores.csv"
    path.write_bytes(data)
    with pytest.raises(CourseError):
        add_students(path, NAMES, CLASS)
    assert path.read_bytes() == data
