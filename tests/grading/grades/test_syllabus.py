"""Reading course.toml, and the final grade that it defines."""

import datetime
import random
import re
import tomllib

import pytest

from autograder.grades import final_grade, status, syllabus
from autograder.grades.final_grade import CAPSTONE, EXERCISES, LEDGER, block_of
from autograder.grades.syllabus_file import SyllabusError, line_of

TWO = 'use = ["3.2-resilience", "3.5-consensus"]\n'
TABLE = '[assignments."3.2-resilience"]\n'
BERLIN = 'timezone = "Europe/Berlin"\n'
STARTER = re.sub(r"(?m)^# (?![A-Z])", "", syllabus.EXAMPLE)


@pytest.fixture
def load(tmp_path):
    """Load a course.toml from a course folder that has one assignment of its own, `queue`."""
    (tmp_path / "exercises").mkdir()
    (tmp_path / "solutions").mkdir()
    (tmp_path / "solutions" / "queue.md").touch()

    def load(text):
        (tmp_path / "course.toml").write_bytes(text if isinstance(text, bytes) else text.encode())
        return syllabus.load(tmp_path / "course.toml")

    return load


def graded(name, share=1.0, **cells):
    """A row with `share` of the points in a cell for each area. `cells` overrides or adds shares."""
    shares = {area.task + "1": share for area in final_grade.AREAS} | cells
    parts = [status.Part(cell, 10 * got, 10, False) for cell, got in shares.items()]
    return {"assignment": name, "status": status.GRADED, "score": sum(p.score for p in parts), "parts": parts}


def weights(loaded):
    return {name: loaded.scheme.worth(name) for name in loaded.scheme.cores}


def test_no_file_and_the_starter_file_give_the_default_course(load, tmp_path):
    assert syllabus.load(tmp_path / "course.toml") == load("") == load(syllabus.EXAMPLE) == syllabus.Syllabus()
    assert load(STARTER).scheme == final_grade.DEFAULT


@pytest.mark.parametrize("text", ["pass_mark = 60", BERLIN + TABLE + "due = 2027-02-14"])
def test_dates_and_the_pass_mark_leave_the_weights_alone(load, text):
    loaded = load(text)
    assert loaded.scheme.areas == final_grade.AREAS and all(map(loaded.uses, [*EXERCISES, "queue"]))


@pytest.mark.parametrize(
    ("more", "expected"),
    [("", (72.7, 27.3)), (TABLE + 'weight = 3\n[assignments."3.5-consensus"]\nweight = 2', (60, 40))],
)
def test_two_chapters_make_a_whole_course(load, more, expected):
    loaded = load(TWO + more)
    assert tuple(weights(loaded).values()) == pytest.approx(expected, abs=0.05) and not loaded.uses("3.1-cap")
    grade = block_of([graded(name, 0.8) for name in EXERCISES], loaded.scheme)
    assert (grade.total.earned, grade.passed, list(grade.areas)) == (100, True, ["resilience", "consistency"])


def test_any_weights_add_up_to_100(load):
    rng = random.Random(1)
    for _ in range(60):
        chosen = {name: rng.choice([1, 3, 0.7, 999]) for name in rng.sample([*EXERCISES, "queue"], rng.randint(1, 10))}
        tables = "".join(f'[assignments."{name}"]\nweight = {n}\nextra_credit = false\n' for name, n in chosen.items())
        scheme = load(f"use = {list(chosen)}\nmax_bonus = 0\n{tables}").scheme
        assert block_of(map(graded, chosen), scheme).total.earned == block_of([], scheme).total.open == 100
        for name, weight in chosen.items():
            assert scheme.worth(name) == pytest.approx(100 * weight / sum(chosen.values()), abs=0.1)


@pytest.mark.parametrize(
    ("text", "rows", "areas"),
    [
        (TWO, [graded("3.2-resilience", 0.4)], {"resilience": 36.4}),
        (TWO + "full_credit = 100", [graded("3.2-resilience", 0.4)], {"resilience": 29.1}),
        (TWO + TABLE + "full_credit = 40", [graded("3.2-resilience", 0.4)], {"resilience": 72.7}),
        ("[assignments.queue]\nweight = 25", [graded("queue", 0.5)], {"other": 10}),
        ("[assignments.queue]\nweight = 0", [graded("queue")], {}),
        ("[assignments.queue]\nweight = 4\nextra_credit = true", [graded("queue", 0.5)], {"bonus": 2}),
        (f'use = ["3.1-cap", "{LEDGER}"]', [graded(LEDGER, 0.8)], {"bonus": 8}),
        (f'use = ["3.1-cap", "{LEDGER}"]\nmax_bonus = 0', [graded(LEDGER)], {}),
        (
            f'use = ["3.1-cap", "{LEDGER}"]\n[assignments.{LEDGER}]\nextra_credit = false',
            [graded(LEDGER)],
            {"other": 50},
        ),
        ("max_bonus = 15", [graded(LEDGER), graded(CAPSTONE, 0, **{"bonus-1": 1})], {"bonus": 15}),
        (
            f'use = ["{CAPSTONE}"]',
            [graded(CAPSTONE)],
            {
                "cap": 23.4,
                "resilience": 23.4,
                "recovery": 23.4,
                "consistency": 14.1,
                "documentation": 15.6,
                "bonus": 10,
            },
        ),
    ],
)
def test_points_by_area(load, text, rows, areas):
    grade = block_of(rows, load(text).scheme)
    assert {key: points.earned for key, points in grade.areas.items() if points.earned} == areas


def test_a_task_added_to_the_capstone_counts_without_an_area_prefix():
    solved, unsolved = (block_of([graded(CAPSTONE, mine=share)]) for share in (1, 0))
    assert (solved.total.earned, unsolved.total.earned, unsolved.areas["bonus"].earned) == (74, 63, 10)


def test_the_pass_mark(load):
    rows = [graded("3.2-resilience")]
    assert block_of(rows, load(TWO + "pass_mark = 72.7").scheme).passed
    assert not block_of(rows, load(TWO + "pass_mark = 72.75").scheme).passed


@pytest.mark.parametrize(
    ("written", "utc"),
    [
        ('"2027-03-27 12:00"', "2027-03-27 11:00:00"),
        ('"2027-03-28 12:00"', "2027-03-28 10:00:00"),
        ("2027-03-28 12:00:00", "2027-03-28 10:00:00"),
        ("2027-03-28", "2027-03-28 21:59:59"),
        ('"2027-03-28"', "2027-03-28 21:59:59"),
        ('"2027-10-31 02:30 +0100"', "2027-10-31 01:30:00"),
        ('"2027-10-31 02:30:15 +02:00"', "2027-10-31 00:30:15"),
        ("2027-10-31T02:30:00Z", "2027-10-31 02:30:00"),
    ],
)
def test_dates_follow_daylight_saving_time(load, written, utc):
    loaded = load(f"{BERLIN}{TABLE}release = 2027-01-10\ndue = {written}")
    assert str(loaded.due("3.2-resilience")) == utc
    assert loaded.release_time("3.2-resilience") == datetime.datetime(2027, 1, 9, 23)


@pytest.mark.parametrize(
    ("text", "penalties"),
    [
        ('policy = "none"', [0, 0, 0, 0, 0, 0]),
        ('policy = "zero"', [0, 50, 50, 50, 50, 50]),
        ('policy = "zero"\ngrace_minutes = 15', [0, 0, 50, 50, 50, 50]),
        ("percent_per_day = 10", [0, 5, 5, 5, 10, 50]),
        ("percent_per_day = 10\nmax_percent = 30\ngrace_minutes = 15", [0, 0, 5, 5, 10, 15]),
    ],
)
def test_late_policies(load, text, penalties):
    late = load(f"[late]\n{text}").late
    assert [late.penalty(50, seconds) for seconds in (0, 900, 901, 86_400, 86_401, 10**7)] == penalties


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("\npassmark = 60", "2: passmark: Unknown key. Did you mean pass_mark?"),
        (TABLE + "wieght = 3", '2: assignments."3.2-resilience".wieght: Unknown key. Did you mean weight?'),
        ('[late]\npolicy = "zero"\npass_mark = 6', "3: late.pass_mark: Move this setting to the top"),
        (
            'use = [\n"3.1-cap",  # not "3.2"\n"3.2",\n]',
            "3: use: Unknown assignment '3.2'. Did you mean 3.2-resilience?",
        ),
        ("\n[assignments.qeue]\nweight = 1", "2: assignments.qeue: Unknown assignment 'qeue'. Did you mean queue?"),
        (
            "\n[assignments.3.2-resilience]",
            '2: assignments.3.2-resilience: A name with a dot needs quotes: [assignments."3',
        ),
        ('assignments = ["3.1-cap"]', "1: assignments: Expected a table"),
        ("[[late]]", "1: late: Expected a table"),
        ('use = "3.1-cap"', "1: use: Expected a list"),
        ("use = []", "1: use: Expected a list"),
        *(
            (f"{TWO}{TABLE}weight = {value}", '3: assignments."3.2-resilience".weight: Expected a number')
            for value in ("-1", "nan", "inf", "true", '"5"', "[1]")
        ),
        ("pass_mark = 0.8", "1: pass_mark: Expected a number from 1 to 100"),
        (
            'use = ["3.2-resilience"]\n' + TABLE + "weight = 0",
            '3: assignments."3.2-resilience".weight: The weights add up to 0',
        ),
        (f'\nuse = ["{LEDGER}"]', "2: use: The weights add up to 0"),
        (TABLE + "weight = 60", '2: assignments."3.2-resilience".weight: Weights are relative'),
        (TWO + "[assignments.queue]\nweight = 5", "2: assignments.queue: This assignment isn't listed"),
        ('use = ["queue"]', "1: use: Add a weight"),
        ("\n[assignments.queue]", "2: assignments.queue.weight: Add a weight"),
        (f"[assignments.{LEDGER}]\nweight = 30", f"2: assignments.{LEDGER}.weight: Extra credit can't exceed"),
        (f"[assignments.{CAPSTONE}]\nextra_credit = true", f"2: assignments.{CAPSTONE}.extra_credit: {CAPSTONE} can't"),
        (TABLE + "teams = 1", '2: assignments."3.2-resilience".teams: Expected true or false'),
        ('timezone = "berlin"', '1: timezone: Unknown time zone. Use a name such as "Europe/Berlin".'),
        *(
            (f"timezone = {value}", "1: timezone: Unknown time zone")
            for value in ("3", '"Europe"', '"../x"', '""', "[]")
        ),
        (TABLE + "due = 2027-02-14", '2: assignments."3.2-resilience".due: Set the time zone'),
        *(
            (f"{BERLIN}{TABLE}due = {value}", f'3: assignments."3.2-resilience".due: {problem}')
            for value, problem in [
                ('"2027-03-28 02:30"', "A clock change"),
                ('"2027-10-31 02:30"', "A clock change"),
                ('"2027-02-30"', "Expected a date"),
                ('"03/04/2027"', "Expected a date"),
                ("0001-01-01", "Expected a date"),
                ("23:59:00", "Expected a date"),
                ("2027-02-01\nrelease = 2027-02-02", "The due date must be after"),
            ]
        ),
        ('[late]\npolicy = "Zero"', "2: late.policy: Invalid value. Did you mean zero?"),
        ('[late]\npolicy = "zero"\nmax_percent = 5', "3: late.max_percent: This setting requires"),
        ("\n[late]", "2: late.percent_per_day: Set percent_per_day"),
        (TABLE + "due = 2027-02-14 23:59 +03", "2: due: Invalid TOML"),
        ("\ntimezone = “UTC”", "2: timezone: Invalid TOML (Invalid value). Replace the curly quotes"),
        ('\nuse = ["3.1-cap",\n\n', "2: use: Invalid TOML"),
        ("pass_mark = 1\npass_mark = 2\n", "2: pass_mark: Invalid TOML"),
        ('"a\\nb\\u001b" = 1', '1: "a b'),
    ],
)
def test_errors_name_the_file_line_and_key(load, tmp_path, text, expected):
    with pytest.raises(SyllabusError) as error:
        load(text)
    assert str(error.value).startswith(f"{tmp_path / 'course.toml'}:{expected}") and str(error.value).isprintable()


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1251"])
@pytest.mark.parametrize("newline", ["\r\n", "\r"])
def test_the_file_as_editors_save_it(load, encoding, newline):
    assert load(f"# Весна\n{STARTER}".replace("\n", newline).encode(encoding)) == load(STARTER)


def test_an_unreadable_or_huge_file_is_an_error(load, tmp_path):
    with pytest.raises(SyllabusError, match="larger than the limit"):
        load("#" * 100_000)
    (tmp_path / "link.toml").symlink_to("gone")
    for path in (tmp_path / "link.toml", tmp_path):
        with pytest.raises(SyllabusError, match=re.escape(str(path))):
            syllabus.load(path)


def test_the_copy_in_the_exchange_may_name_unreleased_assignments(tmp_path):
    (tmp_path / "course.toml").write_text("[assignments.later]\nweight = 100")
    assert syllabus.load(tmp_path / "course.toml").scheme.worth("later") == 50


def test_the_line_of_every_key_in_random_documents():
    rng = random.Random(2)
    values = ["1", '"k1 = 2"', "[\n1, # k2 = 1\n[2],\n]", '"""\n[t1]\nk3 = 1\n"""', "'''\n#\n'''", "{ inner = 1 }"]
    for _ in range(60):
        lines, expected = [], {}
        for table in [(), *rng.sample([("t1",), ("t2", "a.b"), ("t2", "c")], rng.randint(0, 3))]:
            if table:
                lines.append("[" + " . ".join(map(repr, table)) + "]")
                expected[table] = len(lines)
            for key in rng.sample(["k1", "k2", "k3"], rng.randint(0, 3)):
                lines += rng.choices(["", f"# {key} = 1", "  # [t1]"], k=rng.randint(0, 2))
                value, path = rng.choice(values), rng.choice([(key,), (key, "dotted")])
                expected[(*table, *path, *(["inner"] if "inner" in value else []))] = len(lines) + 1
                lines += f"{'.'.join(path)} = {value}".split("\n")
        tomllib.loads("\n".join(lines))
        assert {keys: line_of(lines, keys) for keys in expected} == expected
        assert line_of(lines, ("t1", "missing")) is None


def test_a_damaged_file_loads_or_gives_one_line(load):
    rng = random.Random(3)
    for _ in range(200):
        at = rng.randrange(len(STARTER))
        text = STARTER[:at] + rng.choice([*"\"'[]{}=.,#\n\0-9 \\я", '"""', ""]) + STARTER[at + rng.randint(0, 9) :]
        try:
            scheme = load(text).scheme
        except SyllabusError as error:
            assert re.fullmatch(r".*course\.toml:\d+: .+", str(error)), text
        else:
            assert sum(area.points for area in scheme.areas if area.key != "bonus") == pytest.approx(100)
