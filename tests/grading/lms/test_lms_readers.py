"""Rosters, names of files, archives and seeds, in the forms in which people and their programs save them."""

import csv
import io
import json
import random
import shutil
from contextlib import suppress
from pathlib import Path

import pytest

from autograder.judge.private import Private
from autograder.lms import tables
from autograder.lms.imports.archives import File, files_of
from autograder.lms.imports.layouts import Sorter
from autograder.lms.students import names, roster
from autograder.lms.students.people import People, Person
from autograder.workflow.course import NAME, CourseError
from tests.sampling import examples

RUSSIAN = ["Андрей", "Ёлкин", "Юлия", "Яшина", "Римский-Корсаков", "Мария", "Пётр"]
WESTERN = ["José", "Müller", "O'Neil", "van der Berg", 'Bob "B"', "Lee, Jr.", "François"]
UNICODE = ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"]
TABLES = [
    (["Имя", "Фамилия", "Код"], RUSSIAN, [*UNICODE, "cp1251", "cp866", "mac-cyrillic"]),
    (["First name", " SURNAME", "student_id"], WESTERN, UNICODE),
]


def chances(number):
    return map(random.Random, range(examples(number)))


def damaged(data, rng):
    at = rng.randrange(len(data))
    return rng.choice([data[:at], data[:at] + rng.randbytes(1) + data[at + 1 :]])


def test_a_roster_reads_the_same_however_it_was_saved_and_damage_is_no_crash():
    for rng in chances(200):
        header, words, encodings = rng.choice(TABLES)
        rows = [[*rng.sample(words, 2), f"00{n}"] for n in range(rng.randint(2, 5))]
        text, order = io.StringIO(), rng.sample(range(3), 3)
        form = {"delimiter": rng.choice(",;\t"), "lineterminator": rng.choice(["\n", "\r\n", "\r"])}
        writer = csv.writer(text, quoting=rng.choice([csv.QUOTE_ALL, csv.QUOTE_MINIMAL]), **form)
        writer.writerows(rng.choice([[], [["Spring, 2026"], []], [["sep=;"]]]))
        writer.writerows([row[i] for i in order] for row in [header, *rows, [""] * 3])
        data = text.getvalue().encode(rng.choice(encodings))
        assert [[p.first_name, p.last_name, p.given] for p in roster.parse(data)] == rows, data
        with suppress(CourseError):
            People().enrol(roster.parse(damaged(data, rng)))


@pytest.mark.parametrize(
    ("encoding", "students"),
    [
        ("cp1250", ["Lech Wałęsa", "Małgorzata Żak", "Jiří Dvořák"]),
        ("cp1254", ["Ayşe Yılmaz", "İbrahim Doğan", "Gül Şahin"]),
        ("cp1252", ["José Álvarez", "François Müller", "André García"]),
        ("ascii", ["Ann +AGE- Lee", "Bob ~{<:Ky2;S{#~}"]),
    ],
)
def test_names_are_read_in_the_code_page_that_excel_saved(encoding, students):
    assert [person.name for person in roster.parse("\n".join(["name", *students]).encode(encoding))] == students


def test_the_first_accent_may_come_late_in_a_file():
    text = "name,notes\n" + f"Ann Lee,{'x' * 1000}\n" * 300 + "Zoë Ray,\n"
    assert roster.parse(text.encode())[-1].name == "Zoë Ray"


def test_spaces_after_a_quoted_cell_are_dropped_and_its_text_is_kept():
    for rng in chances(300):
        separator = rng.choice(",;\t|")
        cells = [["".join(rng.choices('a" \n' + separator, k=rng.randrange(8))) for _n in range(3)] for _n in range(3)]
        quoted = [['"' + cell.replace('"', '""') + '"' + " " * rng.randrange(3) for cell in row] for row in cells]
        text = "\n".join(map(separator.join, quoted))
        assert [row for _line, row in tables.rows(text, separator, clean=str)] == list(filter(any, cells)), text


def test_only_rows_with_data_count_toward_the_limit(monkeypatch):
    monkeypatch.setattr(tables, "ROWS_MAX", 3)
    text = "id,name\n1,Ann\n2,Bob\n" + ",\n" * 10
    assert len(roster.parse(text.encode())) == 2
    with pytest.raises(CourseError, match="limit of 3 rows"):
        roster.parse(f"{text}3,Eve".encode())


def test_a_long_table_is_refused_before_it_is_parsed(monkeypatch):
    monkeypatch.setattr(tables, "ROWS_MAX", 3)
    with pytest.raises(CourseError, match="limit of 3 rows"):
        tables.decode(b"id;score\r1;2\r2;2\r3;2")
    with pytest.raises(CourseError, match="limit of 3 rows"):
        tables.decode(b"id" + b"\n" * (tables.LINES_MAX + 1))
    with pytest.raises(CourseError, match="limit of 3 students"):
        roster.parse(b"team,members\nRed,ann;bob;cat;dan")
    comment = 'id;comment\n1;"a, b\nc, d\ne, f\ng, h"'
    assert tables.decode(comment.encode()) == comment


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("Ann,a@x.org", "no header"),
        ("id,name\n1.2E+11,Ann", "Line 2: the value 1.2E"),
        ("id,name\n1,????", "Line 2: .* corrupted"),
        ("id,name\n1,Lee, Ann", "Line 2 has more columns"),
        ('id,name\n1,"Ann\n2,Bob', "Line 2 isn't valid CSV"),
        ("name,email\nAnn,a@x.org\nBob,A@x.org", "Lines 2 and 3"),
        ("PK\3\4", "workbook"),
    ],
)
def test_a_roster_that_would_be_misread_is_refused(text, cause):
    with pytest.raises(CourseError, match=cause):
        roster.parse(text.encode())


def test_rows_that_are_nobody_are_passed_over():
    data = b"```\nHW,Section,ID,Student\n100,,,Points Possible\n1,A,5,Ann\0\n# left\n1,,,\n,,,Total: 1\n```"
    assert [(person.name, person.canvas) for person in roster.parse(data)] == [("Ann", "5")]


def test_different_learners_get_different_ids_and_keep_them():
    for rng in chances(50):
        named = [" ".join(rng.sample(["Ли", "Li", "李", "../", "Ann"], 2)) for _n in range(8)]
        rows = [
            Person(last_name=name, email=f"{rng.choice('aAя')}@{n}.org", listed=True) for n, name in enumerate(named)
        ]
        people = People()
        assert not people.enrol(rows[:4]) + people.enrol(rows[4:])
        ids = {one: person.email for one, person in people.known.items()}
        assert not people.enrol(rng.sample(rows, 8))
        assert ids == {one: person.email for one, person in people.known.items()}
        assert len({one.lower() for one in ids if NAME.fullmatch(one)}) == 8


def test_what_an_lms_puts_into_a_name_is_read_back():
    sorter = Sorter([], lambda _label: False, lambda _file: True)
    for rng in chances(200):
        first, last = rng.sample(RUSSIAN + WESTERN, 2)
        number, own = str(rng.randint(1, 99999)), "_".join(rng.choices(["a", "12", "345", "LATE", "я (1)"], k=4))
        squeezed, late = "".join(filter(str.isalpha, last + first)).lower(), rng.choice(["", "LATE_"])
        moodle = f"{first} {last}_{number}_assignsubmission_file{rng.choice(['_', '/', '_/'])}{own}"
        for name in (moodle, f"{squeezed}_{late}{number}_{rng.randint(100, 10**9)}_{own}"):
            (parcel,) = sorter.parcels([File(("all.zip", *name.split("/")), Path())])
            assert number in (parcel.sender.canvas, *parcel.sender.participants), name
            assert names.agree(parcel.sender.name, f"{last}, {first}"), name
            assert (parcel.files[0].name, parcel.late) == (own, bool(late) and name != moodle)


@pytest.mark.parametrize("kind", ["zip", "gztar", "bztar", "xztar"])
def test_a_damaged_archive_is_refused_or_read_right(kind, tmp_path):
    (tmp_path / "in").mkdir()
    for name in ("ann", "bob"):
        (tmp_path / "in" / name).write_text(name * 30)
    path = Path(shutil.make_archive(str(tmp_path / "all"), kind, tmp_path / "in"))
    whole = path.read_bytes()
    assert len(files_of(path, tmp_path)) == 2
    for rng in chances(150):
        path.write_bytes(damaged(whole, rng))
        with suppress(CourseError):
            assert [file.path.read_text() for file in files_of(path, tmp_path)] == ["ann" * 30, "bob" * 30]


def test_seeds_read_the_same_however_they_were_written(tmp_path):
    for rng in chances(100):
        seeds = list(range(first := rng.randrange(1000), first + rng.randint(1, 4)))
        value = json.dumps(rng.choice([seeds, list(map(str, seeds)), f"{first}-{seeds[-1]}", str(seeds)[1:-1]]))
        text = '{"a//b": 5, "a//b": ' + value + rng.choice(["", ",", ', // "мои\r\n', "/* , */"]) + "}"
        (tmp_path / "seeds.json").write_bytes(text.encode(rng.choice([*UNICODE, "cp1251"])))
        assert Private.load(tmp_path).seeds == {"a//b": [5, *seeds]}, text


@pytest.mark.parametrize("value", ["[1.5]", "[true]", '"9-1"', '"1-99999999999"', '{"7": 8}', "[1 2]", "[Infinity]"])
def test_what_is_no_seed_is_refused(value, tmp_path):
    (tmp_path / "seeds.json").write_text(f'{{"*": {value}}}')
    with pytest.raises(ValueError, match="Can't read seeds"):
        Private.load(tmp_path)
