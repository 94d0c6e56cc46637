"""`faultlab import` and `faultlab export --for`, as an instructor calls them."""

import csv
import io
import json
import shutil
import tarfile
import unicodedata
import zipfile
from pathlib import Path

import pytest
from click.testing import CliRunner

from autograder.cli import main
from autograder.grades import status as grade_status
from autograder.lms import records
from autograder.lms.imports import archives
from autograder.submissions import receipts
from autograder.workflow import instructor, sources
from autograder.workflow.course import Course
from faultlab.i18n import speaking

WORKSHEET = "Identifier,Full name,Email address\nParticipant {},Ann Lee,a1@x.org\nParticipant {},Ann Lee,a2@x.org\n"
CANVAS = 'Student,ID,SIS User ID,SIS Login ID,Section\n  Points Possible,,,,\n"Ли, Анна",51,007,ann,A\n'


def faultlab(*arguments, status=0):
    with speaking("en"):
        result = CliRunner().invoke(main, list(map(str, arguments)), catch_exceptions=False)
    assert result.exit_code == status, result.output
    return result.output


def zipped(files):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for name, contents in files.items():
            archive.writestr(name, contents)
    return data.getvalue()


def tarred(files, kind=tarfile.REGTYPE, mode="w:gz"):
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode=mode) as archive:
        for name, contents in files.items():
            info = tarfile.TarInfo(name)
            info.size, info.type = len(contents), kind
            archive.addfile(info, io.BytesIO(contents))
    return data.getvalue()


def written(name, data):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_bytes(data.encode() if isinstance(data, str) else data)
    return name


def take(files, *arguments, status=0):
    return faultlab("import", written("spring.zip", zipped(files)), *arguments, status=status)


def roster(text):
    return "--roster", written("class.csv", text)


def moodle(name, number, file="counter.ipynb"):
    return f"{name}_{number}_assignsubmission_file_/{file}"


def answer(words="mine", cell="counter"):
    cells = [{"cell_type": "code", "source": words, "metadata": {"nbgrader": {"grade_id": cell, "solution": True}}}]
    return json.dumps({"cells": cells}).encode()


def placed(step="submitted"):
    place = Path("grading", step)
    files = (path for path in place.rglob("*") if path.is_file() and path.name != receipts.FILE)
    return {path.relative_to(place).as_posix(): path.read_bytes() for path in files}


def table(name, separator=","):
    text = Path("grading/export", name).read_text("utf-8")
    assert text.startswith("\ufeff")
    return list(csv.reader(io.StringIO(text[1:]), delimiter=separator))


A, B = answer("a"), answer("b")


@pytest.fixture(autouse=True)
def course(tmp_path, monkeypatch, tiny):
    for name in ("exercises", "grading"):
        shutil.copytree(tiny.root / name, tmp_path / name)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    written("exercises/en/3.9-queue/3.9-queue.ipynb", answer("", "queue"))
    return Course(tmp_path)


@pytest.mark.parametrize(
    ("files", "ann", "bob"),
    [
        (
            {moodle("Ann Lee", 1, "x (1).IPYNB"): A, moodle("Боб", 2, "w.zip"): zipped({"w/x.ipynb": B})},
            "ann-lee",
            "bob",
        ),
        ({"Ann_1_assignsubmission_file/x.ipynb": A, "Bob_2_assignsubmission_file_a_b.ipynb": B}, "ann", "bob"),
        ({"leeann_5_901_counter-1.ipynb": A, "bob_LATE_6_902_w.tar-1.gz": tarred({"x.ipynb": B})}, "leeann", "bob"),
        ({"all/ann/counter/x.ipynb": A, "all/007/x.ipynb": B, "__MACOSX/all/._x.ipynb": b"x"}, "ann", "007"),
        ({"group 1/ann/x.ipynb": A, "group 2\\bob.zip": zipped({"bob/x.ipynb": B})}, "ann", "bob"),
        ({"ann_3_9_queue.ipynb": A, unicodedata.normalize("NFD", "ДЗ1 Андрей (2).ipynb"): B}, "ann", "andrey"),
        ({"ann_2026_101_x.ipynb": A, "bob_2026_101_x.ipynb": B}, "ann_2026_101_x", "bob_2026_101_x"),
    ],
)
def test_every_layout_gives_each_learner_their_notebook(files, ann, bob):
    take(files)
    assert placed() == {f"{ann}/counter/counter.ipynb": A, f"{bob}/counter/counter.ipynb": B}


def test_names_from_a_russian_windows_reach_the_gradebook(course):
    data = zipped({"XXXXXXXXX/x.ipynb": A}).replace(b"XXXXXXXXX", "Юля Яшина".encode("cp866"))
    faultlab("import", written("all.zip", data))
    assert records.students(course)["yulya-yashina"]["last_name"] == "Юля Яшина"


def test_modules_and_scratch_go_along_and_the_blank_notebook_does_not_count(tiny):
    beside = {"lib/own.py": b"1", "Untitled.ipynb": answer(cell="none"), "data.zip": zipped({"a.csv": "1"})}
    blank = json.dumps(tiny.assignment()).encode()
    for name, data in {**beside, "counter.ipynb": blank, "mine.ipynb": A}.items():
        written(f"ann/{name}", data)
    faultlab("import", "ann", "--student", "ann")
    expected = {**beside, "counter.ipynb": A, "other-counter.ipynb": blank}
    assert placed() == {f"ann/counter/{name}": data for name, data in expected.items()}


def test_a_notebook_without_metadata_is_recognised_by_its_tests(tiny):
    cells = [{"cell_type": cell.cell_type, "source": cell.source} for cell in tiny.filled().cells]
    path = written("Untitled.ipynb", json.dumps({"cells": cells}).encode("utf-16-le"))
    assert "--student" in faultlab("import", path, status=1)
    assert "counter: 1 new" in faultlab("import", path, "--student", "ann")


def test_modules_get_back_the_names_that_notebooks_import():
    take({"ann_LATE_5_901_x.ipynb": A, "ann_LATE_5_902_own-1.py": "1", "bob.ipynb": B, "bob_own.py": "2"})
    assert (placed()["ann/counter/own.py"], placed()["bob/counter/own.py"]) == (b"1", b"2")
    assert receipts.read(Path("grading/submitted/ann/counter")).is_marked_late


def test_only_an_instructor_says_when_work_was_handed_in():
    files = {"ann/x.ipynb": A, "ann/timestamp.txt": "2026-03-02 23:30 +0300", "ann/submission_secret.txt": "x"}
    assert "Ignored timestamp.txt" in take(files)
    assert list(placed()) == ["ann/counter/counter.ipynb"]
    for name, data in files.items():
        written(name, data)
    faultlab("import", "ann")
    assert placed()["ann/counter/timestamp.txt"] == b"2026-03-02 20:30:00 UTC"


def test_a_correction_keeps_what_it_replaces_and_outlasts_the_next_download():
    download = {moodle("Ann", 1): A}
    take(download)
    assert "0 new, 0 replaced, 1 unchanged" in take(download)
    faultlab("import", written("ann.ipynb", B))
    assert "these files are older versions" in take(download)
    assert (list(placed().values()), list(placed("replaced").values())) == ([B], [A])
    take(download, "--student", "ann")
    assert (list(placed().values()), sorted(placed("replaced").values())) == ([A], [A, B])


def test_an_interrupted_replacement_leaves_the_earlier_work(monkeypatch):
    take({"ann.ipynb": A})
    rename = Path.rename

    def interrupted(path, target):
        if ".importing" in path.parts:
            raise KeyboardInterrupt
        return rename(path, target)

    monkeypatch.setattr(Path, "rename", interrupted)
    take({"ann.ipynb": B}, status=1)
    assert list(placed().values()) == [A]


def test_an_id_outlasts_participant_numbers_and_a_later_roster(course):
    take({moodle("Иван Сидоров", 1): A})
    assert "by name only: ivan-sidorov" in take({moodle("Иван Сидоров", 9): answer(cell="queue")})
    said = faultlab("import", *roster("ФИО;Почта\nСидоров Иван Ильич;s@x.org\n".encode("cp1251")))
    assert "to ivan-sidorov (Иван Сидоров) because the names are similar" in said
    assert "1 unchanged" in take({moodle("Иван Сидоров", 1): A})
    assert {one: row["email"] for one, row in records.students(course).items()} == {"ivan-sidorov": "s@x.org"}


def test_namesakes_in_moodle_wait_for_the_worksheet_of_each_assignment():
    first, second = {moodle("Ann Lee", 1): A, moodle("Ann Lee", 2): B}, {moodle("Ann Lee", 3): answer(cell="queue")}
    assert take(first, status=1).count("More than one student") == 2
    take(second, status=1)
    assert not placed()
    take(first, *roster(WORKSHEET.format(1, 2)))
    take(second, status=1)
    take(second, *roster(WORKSHEET.format(4, 3)))
    assert placed().keys() == {"a1/counter/counter.ipynb", "a2/counter/counter.ipynb", "a2/3.9-queue/3.9-queue.ipynb"}


def test_a_namesake_from_another_group_replaces_nothing():
    take({moodle("Ann", 1): A})
    take({moodle("Ann", 2): B}, status=1)
    take({"group 1/bob/x.ipynb": A, "group 2/bob/x.ipynb": B}, status=1)
    assert list(placed().values()) == [A]
    take({moodle("Ann", 2): B}, "--student", "other", *roster("id\nother\n"))
    assert "2 unchanged" in take({moodle("Ann", 1): A, moodle("Ann", 2): B})


def test_namesakes_in_canvas_are_told_apart_by_their_ids():
    take({"lee_5_901_x.ipynb": A, "lee_6_902_x.ipynb": B})
    assert "1 unchanged" in take({"lee_6_903_x-1.ipynb": B})
    assert placed() == {"lee/counter/counter.ipynb": A, "lee-2/counter/counter.ipynb": B}


def test_a_surname_counts_if_one_learner_of_the_roster_has_it():
    files = {"Ray.ipynb": A, "Lee.ipynb": B, "Nobody.ipynb": B}
    said = take(files, *roster("id,name\n1,Bob Ray\n2,Ann Lee\n3,Eve Lee\n"), status=1)
    assert all(words in said for words in ("Ray to 1", "student matches: 2, 3", "isn't on the roster"))
    assert list(placed()) == ["1/counter/counter.ipynb"]
    assert "already belongs to" in faultlab("import", *roster("id,name\n1,Tom Fox\n"), status=1)


def test_what_is_not_placed_has_a_line_with_its_cause_and_costs_nobody_else():
    bad = {
        "The notebook is corrupted": (moodle("B", 2), A[:-9]),
        "points outside it": (moodle("C", 3, "w.zip"), zipped({"x.ipynb": A, "../x": "x"})),
        "more than one notebook": (moodle("D", 4, "w.zip"), zipped({"x.ipynb": A, "y.ipynb": B})),
        "unsupported archive format": (moodle("E", 5, "w.rar"), "Rar!"),
        "an assignment notebook: w.pdf": (moodle("F", 6, "w.pdf"), "x"),
        "is for 3.9-queue": (moodle("G", 7), answer(cell="queue")),
        "doesn't identify the student": ("LATE_anon_x7Yz2_901_x.ipynb", A),
        "too long": (moodle("H", 8, "w.zip"), zipped({"x.ipynb": A, "x" * 300: "x"})),
    }
    lines = take({moodle("Ann", 1): A, **dict(bad.values())}, "--assignment", "counter", status=1).splitlines()
    for cause, (name, _data) in bad.items():
        assert [cause in line for line in lines if name.split("/")[0] in line] == [True], cause
    assert list(placed()) == ["ann/counter/counter.ipynb"]


REFUSED = {
    "path /x points outside": tarred({"ann.ipynb": A, "/x": b""}),
    "x points outside": zipped({"ann.ipynb": A, "..\\x": b""}),
    "is a link": tarred({"ann.ipynb": b""}, tarfile.SYMTYPE),
    "corrupted": zipped({"ann.ipynb": A}).replace(b"cells", b"sells"),
    "is corrupted": tarred({"ann.ipynb": A, "bob.ipynb": B}, mode="w")[:1024],
    "password": zipped({"ann.ipynb": A}).replace(b"\x14\3\x14\0\0", b"\x14\3\x14\0\1"),
    "limit of 1 MB": tarred({"ann.ipynb": bytes(archives.MB + 1)}),
    "No files found": zipped({}),
}


@pytest.mark.parametrize("cause", REFUSED)
def test_a_bad_archive_is_refused_in_one_line(cause, monkeypatch):
    monkeypatch.setattr(archives, "BYTES_MAX", archives.MB)
    (line,) = faultlab("import", written("all.zip", REFUSED[cause]), status=1).splitlines()
    assert cause in line
    assert not placed() and not placed(".importing")


def test_a_link_in_a_folder_is_not_followed():
    Path(written("ann/x.ipynb", A)).with_name("own.py").symlink_to("x.ipynb")
    assert "own.py is a link" in faultlab("import", "ann", status=1)


def test_zip_collect_works_below_grading_unless_its_own_folder_is_there():
    assert Course().config.ZipCollectApp.downloaded_directory == "grading/downloaded"
    Path("downloaded").mkdir()
    assert Course().config.ZipCollectApp.downloaded_directory == "downloaded"


@pytest.fixture
def grades(monkeypatch):
    def row(student, score, status=grade_status.GRADED, assignment="3.1-cap", **names):
        parts = [grade_status.Part("x", score or 0, 100, status != grade_status.GRADED)]
        about = {"student_id": student, "assignment": assignment, **dict.fromkeys(records.COLUMNS), **names}
        empty = grade_status._empty_row(assignment, student, {}, 100)
        return empty | {**about, "score": score, "raw_score": score, "status": status, "parts": parts}

    rows = [
        row("ann", 12.5, first_name="Анна", last_name="Ли", email="+Ann@x.org"),
        row("007", 0.0, assignment="3.3-backup", last_name="=1+1", email="b@x.org"),
        row("cy", 40.0, grade_status.PENDING, email="c@x.org"),
        row("di", None, grade_status.NOT_SUBMITTED, email="d@x.org"),
        row("ed", 90.0),
    ]
    monkeypatch.setattr("autograder.grades.status.rows", lambda *_args: rows)


def test_moodle_gets_finished_grades_of_those_whom_it_can_match(grades):
    said = faultlab("export", "--for", "moodle")
    header = ["Email address", "First name", "Last name"]
    # A cell without a grade would erase the one in Moodle, so each assignment has its own file.
    assert table("moodle-3.1-cap.csv") == [[*header, "3.1-cap"], ["+Ann@x.org", "Анна", "Ли", "12.5"]]
    assert table("moodle-3.3-backup.csv") == [[*header, "3.3-backup"], ["b@x.org", "", "'=1+1", "0"]]
    assert "able to identify: ed." in said and "aren't final yet, for cy." in said
    assert "add --assignment" in faultlab("export", "--for", "moodle", "all.csv", status=1)


def test_canvas_gets_its_own_ids_back(grades):
    assert "wouldn't be able to identify" in faultlab("export", "--for", "canvas", status=1)
    faultlab("import", *roster(CANVAS))
    faultlab("export", "--for", "canvas", "--assignment", "3.1-cap")
    assert table("canvas-3.1-cap.csv") == [
        ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", "3.1-cap"],
        ["Points Possible", "", "", "", "", "100"],
        ["Ли, Анна", "51", "007", "ann", "A", "12.5%"],
    ]


def test_the_block_waits_for_all_that_was_handed_in(grades):
    written("grading/submitted/007/3.2-resilience/x.ipynb", A)
    assert "aren't final yet, for 007, cy." in faultlab("export", "--for", "moodle", "--total")
    assert [row[-1] for row in table("moodle-total.csv")] == ["Course total", "1.6", "0"]
    faultlab("export", "--for", "csv", "--total")
    assert [row[:2] + row[10:] for row in table("csv-total.csv")[:4]] == [
        ["student_id", "last_name", "total", "not_graded", "passed", "3.1-cap", "3.2-resilience", "3.3-backup"],
        ["'007", "'=1+1", "", "8", "waiting", "", "waiting", "0"],
        ["ann", "Ли", "1.6", "0", "no", "12.5", "", ""],
        ["cy", "", "", "5", "waiting", "waiting", "", ""],
    ]


def test_a_russian_excel_gets_ids_as_text_and_scores_as_numbers(grades):
    faultlab("--language", "ru", "export", "--for", "csv")
    assert table("csv-all.csv", ";")[1:3] == [
        ["'007", "'=1+1", "", "b@x.org", "", "not submitted", "0", "graded"],
        ["ann", "Ли", "Анна", "'+Ann@x.org", "12,5", "graded", "", "not submitted"],
    ]


def test_the_plain_export_has_the_bytes_of_the_plugin_and_yields_to_its_settings(course):
    take({"ann.ipynb": A}, *roster("id,name\nann,=Анна\nbob,\n"))
    sources.register(course, "counter")
    written("grading/autograded/ann/counter/counter.ipynb", '{"metadata": {"faultlab": {"judged": true}}}')
    with course.api.gradebook as gradebook:
        gradebook.add_submission("counter", "ann", timestamp="2026-03-02 20:30:00.5")
        gradebook.find_grade("limit", "counter", "counter", "ann").auto_score = 0.1
        gradebook.db.commit()
    instructor.export(course, Path("plugin.csv"))
    faultlab("export")
    assert Path("grades.csv").read_bytes() == Path("plugin.csv").read_bytes()
    written("nbgrader_config.py", 'c.ExportApp.plugin_class = "nbgrader.plugins.CsvExportPlugin"')
    assert "can't see waiting grades" in faultlab("export", status=1)
    with course.api.gradebook as gradebook:
        for grade in gradebook.find_submission_notebook("counter", "counter", "ann").grades:
            grade.manual_score, grade.needs_manual_grade = 0, False
        gradebook.db.commit()
    faultlab("export", "--assignment", "counter")
    assert b"status" not in Path("grades.csv").read_bytes()
