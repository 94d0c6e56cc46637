"""Reading scores from the files that examiners, Moodle, and Canvas write."""

import contextlib
import csv
import io
import random

import pytest

from autograder.lms import tables
from autograder.lms.exports.exporting import _cell
from autograder.lms.imports import score_sheet
from autograder.lms.students import roster
from autograder.lms.students.people import Person
from autograder.workflow.course import CourseError

PEOPLE = [
    Person("ann", "Ann", "Lee", "ann@x.edu", login="alee", canvas="5001"),
    Person("007", "Пётр", "Иванов", "petr@x.edu", canvas="5002"),
    Person("sam1", "Sam", "Roe"),
    Person("sam2", "Sam", "Roe"),
]
SCALE = score_sheet.Scale(10, 10)


def scores(text, encoding="utf-8", column=None, out_of=None, people=PEOPLE):
    data = text if isinstance(text, bytes) else text.encode(encoding)
    sheet = score_sheet.parse(data, "midterm", SCALE._replace(out_of=out_of), score_sheet.ClassList(people), column)
    return {student: line.value for student, line in sheet.lines.items()}


@pytest.mark.parametrize(
    "text",
    [
        "student_id,name,score,reason\nann,Ann Lee,8.5,\n'007,Пётр Иванов,EX,\nsam1,Sam Roe,,\n",
        "Ведомость\n\n№;ФИО;Оценка\n1;LEE, ann;8,5\n2;Иванов Петр;освобождён\n;Среднее;8,5\n",
        "Email,Exam score\nANN@x.edu,85%\npetr@x.edu,excused\nann@x.edu,17/20\n",
        "Last name,First name,Email address,State,Grade/10.00,Q. 1 /10.00\nLee,Ann,ann@x.edu,Finished,8.50,8.50\n"
        "I,P,petr@x.edu,Finished,EX,-\nRoe,Sam,,Finished,Not yet graded,Requires grading\n"
        "Group average,,,,8.50,8.50\nOverall average,,,,8.50,8.50\n",
        "Фамилия;Имя;Оценка/10,00\nLee;Ann;8,50\nИванов;Пётр;EX\nRoe;Sam;Ещё не оценено\n"
        "Среднее по группе;;8,50\nОбщее среднее;;8,50\n",
        "Email address,Quiz: Midterm (Percentage)\nann@x.edu,85.00 %\npetr@x.edu,EX\n",
        "Student,Midterm 30% (31)\nPoints Possible,10\nann,8.5\n007,EX\n",
        'Last Name,First Name,Email Address,Midterm\nDate,,,"Mar 1, 2030"\nPoints,,,10\nLee,Ann,ann@x.edu,8.5\n'
        "I,P,petr@x.edu,EX\n",
        "Username,Midterm [Total Pts: 10 Score] |481516\nalee,8.50\n007,EX\n",
        "Username,Midterm Points Grade <Numeric MaxPoints:10 Weight:25>,End-of-Line Indicator\n"
        "#alee,8.5,#\n#007,EX,#\n",
        'id,Result (%)\nann,="85"\n007,EX\n',
        "id,Midterm (30%; out of 10)\nann,8.5\n007,EX\n",
        "id,Midterm (30%),Max\nann,8.5,10\n007,EX,\n",
        "id,Midterm (30%)\nann,85%\n007,EX\n",
        "id,Midterm 30% (Percentage)\nann,85\n007,EX\n",
        "id,Midterm (0-100%)\nann,85\n007,EX\n",
        "uid,Day 1\nann,8.5\n007,EX\n",
        "username\tResult (%)\nalee\t85\n007\tex\n",
        "Student,ID,SIS Login ID,Section,Midterm (31),Quiz (32),Current Score\n,,,,Manual Posting,,\n"
        '    Points Possible,,,,10.00,5,(read only)\n"Lee, Ann",5001,alee,A,8.50,1,9\n"Ivanov, P",5002,p,A,EX,1,9\n'
        '"Student, Test",1,t,A,3,1,9\n',
        "Identifier,Full name,Email address,Status,Grade,Maximum Grade,Grade can be changed,Last modified (grade)\n"
        "Participant 1,Ann Lee,ann@x.edu,,8.50,10.00,Yes,-\nParticipant 2,P I,petr@x.edu,,EX,10.00,Yes,-\n",
    ],
)
def test_ordinary_sheets_give_the_same_scores(text):
    for encoding in ("utf-8-sig", "cp1251", "utf-16"):
        assert scores(text, encoding) == {"ann": 8.5, "007": "excused"}


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("id,score\nann,11", "Line 2: Expected a score from 0 to 10, or EX for excused, but found '11'"),
        ("id,score\nann,-1", "found '-1'"),
        ("id,score\nann,nan", "found 'nan'"),
        ("id,score\nann,8/0", "found '8/0'"),
        ("id,score\nann,10-Aug", "found '10-Aug'"),
        ("id,score\nanne,5", "Unknown student 'anne'"),
        ("email,name,score\nother@x.edu,Ann Lee,5", "Unknown student"),
        ("id,score\n,5", "'5' has no student"),
        ("name,score\nSam Roe,5", "more than one student: sam1, sam2"),
        ("id,name,score\n007,Ann Lee,5", "more than one student: 007, ann"),
        ("id,score\nann,5\nANN,6", "Line 3: ann has '6' here, but a different score on line 2"),
        ("id,score\nann,8,5", "Too many columns"),
        ("id,score,reason\nann,8,5", "Too many columns"),
        ("id,Q1,Q2\nann,1,2", "--column: 'Q1', 'Q2'"),
        ("id,score,grade\nann,9,5", "--column: 'score', 'grade'"),
        ("id,Quiz,Course total\nann,1,2", "--column"),
        ("id,Score (out of 20)\nann,8", "out of 20, but the assignment is out of 10"),
        ("Student,Midterm\nPoints Possible,20\nann,8", "out of 20"),
        ("id,Grade,Maximum grade\nann,17,20", "add --out-of 20."),
        ("id,Quiz: Midterm (Real)\nann,8", "Add --out-of"),
        ("id,Quiz: Midterm 1/10 30% (Real)\nann,8", "Add --out-of"),
        ("id,Midterm (30%)\nann,8", "Can't tell what the scores in 'Midterm (30%)' are out of"),
        ("id,Midterm [20]\nann,8", "Add --out-of"),
        ("id,Midterm (20 Punkte)\nann,8", "Add --out-of"),
        ("id,Midterm [Total Pts: 20 Score] |481516\nann,8", "add --out-of 20."),
        ("id,Midterm [Total Pts: up to 20 Score] |481516\nann,8", "add --out-of 20."),
        ("id,Midterm [Total Pts: 10 Percentage] |481516\nann,8", "Add --out-of"),
        ('id,"Midterm [Total Pts: 10,000 Score] |481516"\nann,8', "Add --out-of"),
        ("id,Midterm 2 Points Grade <Numeric MaxPoints:20 Weight:10>\nann,8", "add --out-of 20."),
        ("id,Midterm/10,Max\nann,8,20", "Add --out-of"),
        ("Last Name,Email,Midterm\nLee,ann@x.edu,8\nPoints,,20", "add --out-of 20."),
        ("id,Тест: Midterm (Значение)\nann,8", "Add --out-of"),
        ("Student,Midterm\n,Manual Posting (scores hidden from instructors)\nann,", "Post the grades in Canvas"),
        ("id,name\nann,Ann Lee", "Add a column titled score"),
        ("ann,8", "Can't find the header"),
        ("PK\3\4", "save it as CSV"),
        pytest.param("id,score\n".ljust(tables.BYTES_MAX + 1), "exceeds the 20 MB limit", id="oversized"),
    ],
)
def test_a_mistake_is_reported_with_its_line_and_value(text, problem):
    with pytest.raises(CourseError) as error:
        scores(text)
    assert problem in str(error.value)


def test_the_test_student_is_skipped_when_canvas_splits_names():
    text = b"LastName,FirstName,ID,SIS Login ID,Section,Midterm (31)\n    Points Possible,,,,,10\n"
    text += b"Lee,Ann,5001,alee,A,8.5\nStudent,Test,1,t,A,3\n"
    assert scores(text) == {"ann": 8.5}
    assert [person.login for person in roster.parse(text)] == ["alee"]


def stating(most):
    blackboard, brightspace = f"[Total Pts: {most} Score] |481516", f"Points Grade <Numeric MaxPoints:{most} Weight:25>"
    endings = [blackboard, brightspace, f"(out of {most})", f"({most} pts)", f"(max: {most})", f"(из {most})"]
    return [f"Grade/{most}.00", *(f"Midterm {ending}" for ending in endings)]


def test_a_maximum_in_a_title_is_never_ignored():
    for seed in range(100):
        rng = random.Random(seed)
        most = rng.randint(11, 200)
        unfamiliar = [f"Midterm {form.format(most)}" for form in ("({})", "[0-{}]", "<sur {}>", "- {} P", "| {}")]
        with pytest.raises(CourseError, match="--out-of"):
            scores(f"id,{rng.choice(stating(most) + unfamiliar)}\nann,8")


def test_out_of_converts_plain_numbers_just_as_a_fraction_does():
    for seed in range(100):
        rng = random.Random(seed)
        out_of = rng.randint(1, 200)
        score = rng.randint(0, 4 * out_of) / 4
        title = rng.choice(["Quiz: Midterm 30% (Real)", "Midterm (30%)", "score", *stating(out_of)])
        expected = round(10 * score / out_of, 2)
        text = f"id,{title}\nann,{score}\n007,{score}/{out_of}\nsam1,50%"
        assert scores(text, out_of=out_of) == {"ann": expected, "007": expected, "sam1": 5}, seed


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("id,Grade/10\nann,4", "out of 10, but --out-of is 5"),
        ("id,Result (%)\nann,4", "out of 100, but --out-of is 5"),
        ("id,score\nann,6", "from 0 to 5"),
    ],
)
def test_out_of_cannot_contradict_the_file(text, problem):
    with pytest.raises(CourseError, match=problem):
        scores(text, out_of=5)


@pytest.mark.parametrize("title", ["id", "student", "name"])
def test_an_exact_id_or_username_wins_over_a_namesake(title):
    people = [Person("ann.lee", "Ann", "Lee"), Person("ann.lee2", "Ann", "Lee", login="lee.ann")]
    assert scores(f"{title},score\nann.lee,5\nlee.ann,6", people=people) == {"ann.lee": 5, "ann.lee2": 6}
    with pytest.raises(CourseError, match="more than one student"):
        scores("student,score\nAnn Lee,5", people=people)


def test_a_column_can_be_chosen_by_its_title():
    assert scores("id,Q1,Q2\nann,1,2", column="q2") == {"ann": 2}


def test_random_sheets_read_back_exactly_and_corrupted_ones_never_crash():
    for seed in range(200):
        rng = random.Random(seed)
        separator, point = rng.choice([",.", ";,", ",,", "\t."])
        expected = {person.id: rng.randrange(1001) / 100 for person in rng.sample(PEOPLE, rng.randint(1, 4))}
        order = rng.sample(range(3), 3)
        rows = [["student_id", "score", "reason"]]
        rows += [[_cell(student, point), _cell(score, point), 'a, "b"; c'] for student, score in expected.items()]
        text = io.StringIO()
        csv.writer(text, delimiter=separator).writerows([row[place] for place in order] for row in rows)
        assert scores(text.getvalue()) == expected, seed
        corrupted = bytearray(text.getvalue().encode())
        corrupted[rng.randrange(len(corrupted))] = rng.randrange(256)
        with contextlib.suppress(CourseError):
            assert all(0 <= score <= 10 for score in scores(bytes(corrupted)).values()), seed
