"""Import and export with kills, full disks, virtual environments, Canvas's renaming, and ids in another case."""

import errno
import json
import os
import shutil
import signal
from itertools import count
from pathlib import Path

import pytest

from autograder.grades import status as grade_status
from autograder.lms import records
from autograder.lms.imports import archives
from autograder.lms.imports.importing import import_work
from autograder.submissions import files as submission_files
from autograder.submissions import sanitize
from autograder.workflow import sources
from tests.grading.lms.test_lms import (
    CANVAS,
    A,
    B,
    answer,
    faultlab,
    moodle,
    placed,
    roster,
    table,
    take,
    tarred,
    written,
    zipped,
)
from tests.grading.lms.test_lms import course as course

C = answer("c")
UUID = "3f2b8c1e-9a4d-4e7f-b1c2-5d6e7f801234"


def folder(files, name="in"):
    for path, data in files.items():
        written(f"{name}/{path}", data)
    return name


def notebook_of(student):
    return placed()[f"{student}/counter/counter.ipynb"]


# Kills


def killed_import(course, source, renames, student=None):
    """Import in a child process that gets SIGKILL after this many renames. False if it finished first."""
    if (pid := os.fork()) == 0:
        calls = count(1)

        def deadly(rename):
            def call(*arguments):
                rename(*arguments)
                if next(calls) == renames:
                    os.kill(os.getpid(), signal.SIGKILL)

            return call

        try:
            os.rename, os.replace = deadly(os.rename), deadly(os.replace)
            import_work(course, Path(source), student=student)
        finally:
            os._exit(0)
    return os.WIFSIGNALED(os.waitpid(pid, 0)[1])


def after_each_kill(course, source, student=None):
    """Yield once for each point at which the import can be killed, starting from the same state every time."""
    shutil.copytree("grading", "before")
    for renames in count(1):
        shutil.rmtree("grading")
        shutil.copytree("before", "grading")
        if not killed_import(course, source, renames, student):
            assert renames > 4
            return
        yield


@pytest.mark.slow
def test_a_correction_survives_the_rerun_of_an_import_killed_at_any_point(course):
    take({"bob.ipynb": A, "cy.ipynb": A})
    source = folder({f"{student}/x.ipynb": B for student in ("ann", "bob", "cy", "di")})
    for _kill in after_each_kill(course, source):
        faultlab("import", folder({"ann.ipynb": C, "bob.ipynb": C}, "fixes"))
        faultlab("import", source)
        assert [notebook_of(student) for student in ("ann", "bob", "cy", "di")] == [C, C, B, B]
        assert len(placed()) == 4
        assert [data for name, data in placed("replaced").items() if name.startswith("cy/")] == [A]


def test_a_kill_during_a_swap_leaves_no_gap_for_old_work_to_fill(course):
    take({"ann.ipynb": A})
    take({"ann.ipynb": B})
    for _kill in after_each_kill(course, written("fixed.ipynb", C), "ann"):
        take({"ann.ipynb": A})
        assert list(placed().values()) in ([B], [C])
        assert B in [*placed().values(), *placed("replaced").values()]


def test_records_are_written_twice_whatever_the_class_size(monkeypatch):
    write, calls = records.Records.write, []
    monkeypatch.setattr(records.Records, "write", lambda *arguments: calls.append(write(*arguments)))
    take({f"s{n:03}/x.ipynb": A for n in range(20)})
    assert (len(calls), len(placed())) == (2, 20)


def test_records_without_pending_work_still_protect_a_correction():
    take({"ann.ipynb": A})
    take({"ann.ipynb": B})
    data = json.loads(Path("grading/lms.json").read_bytes())
    assert data.pop("pending") == {}
    written("grading/lms.json", json.dumps(data))
    take({"ann.ipynb": A})
    assert notebook_of("ann") == B


def test_a_record_that_covers_an_environment_and_a_canvas_suffix_still_protects_a_correction():
    environment = {"env/pyvenv.cfg": b"", "env/lib/m.py": b""}
    recorded = {"counter.ipynb": A, f"own-{UUID}.py": b"1", **environment}
    take({"ann_5_900_x.ipynb": C})
    shutil.rmtree("grading/submitted/ann/counter")
    folder(recorded, "grading/submitted/ann/counter")
    digests = json.dumps({name: submission_files.digest(data) for name, data in recorded.items()}, sort_keys=True)
    data = json.loads(Path("grading/lms.json").read_bytes())
    del data["upload_ids"]  # earlier releases didn't record these
    written(
        "grading/lms.json",
        json.dumps(data | {"imported": {"ann/counter": [submission_files.digest(digests.encode())]}}),
    )
    take({"ann.ipynb": B})
    download = {"ann_5_901_w.zip": zipped({"x.ipynb": A, **environment}), f"ann_5_902_own-{UUID}.py": b"1"}
    take(download)
    assert notebook_of("ann") == B
    take({**download, f"ann_5_902_own-{UUID}.py": b"2"})
    assert notebook_of("ann") == A


# Environments and limits

ENVIRONMENTS = {
    **{f"py311/lib/m{n}.py": b"" for n in range(30)},
    "py311/lib/example.ipynb": B,
    "py311/welcome.ipynb": B,
    "py311/lib/big.so": bytes(2 * archives.MB),
    "py311/pyvenv.cfg": b"",
    "tools/conda/lib/os.py": b"",
    "tools/conda/conda-meta/history": b"",
    "libs/site-packages/demo.ipynb": B,
    f"node_modules/{'a/' * 40}index.js": b"",
    **{f".venv/m{n}.py": b"" for n in range(30)},
}
WORK = {"counter.ipynb": A, "env/own.py": b"1"}
PACKINGS = {
    "folder": lambda files: folder(files, "ann"),
    "zip": lambda files: written("ann.zip", zipped(files)),
    "tar": lambda files: written("ann.tgz", tarred({f"ann/{name}": data for name, data in files.items()})),
    "nested zip": lambda files: written("all.zip", zipped({moodle("Ann", 1, "w.zip"): zipped(files)})),
    "nested tar": lambda files: written("all.zip", zipped({moodle("Ann", 1, "w.tgz"): tarred(files)})),
}


@pytest.mark.parametrize("packing", PACKINGS)
def test_environments_are_skipped_and_do_not_count_toward_limits(packing, monkeypatch):
    limits = {"FILES_MAX": 20, "INNER_FILES_MAX": 20, "INNER_BYTES_MAX": archives.MB, "FILE_BYTES_MAX": archives.MB}
    for name, limit in limits.items():
        monkeypatch.setattr(archives, name, limit)
    assert "py311" in faultlab("import", PACKINGS[packing]({**ENVIRONMENTS, **WORK}))
    assert placed() == {"ann/counter/counter.ipynb": A, "ann/counter/env/own.py": b"1"}


@pytest.mark.parametrize("pack", [folder, lambda files: written("all.zip", zipped(files))])
def test_work_in_the_root_of_an_environment_is_imported(pack):
    names = ["pyvenv.cfg", "bin/activate", "share/demo.ipynb", "lib/python3/site-packages/m.py", "lib/own.py"]
    faultlab("import", pack({"ann/x.ipynb": A, **{f"ann/{name}": B for name in names}}))
    assert placed() == {"ann/counter/counter.ipynb": A, "ann/counter/lib/own.py": B}


def test_ignored_files_in_a_tar_have_a_limit_of_their_own(monkeypatch):
    monkeypatch.setattr(archives, "INNER_FILES_MAX", 2)
    said = take({"ann.tgz": tarred({**ENVIRONMENTS, **WORK}), "bob.ipynb": B}, status=1)
    assert "20 files" in said and list(placed()) == ["bob/counter/counter.ipynb"]


@pytest.mark.parametrize("packing", PACKINGS)
@pytest.mark.parametrize("name", ["big.ipynb", "data.bin"])
def test_a_file_that_is_too_large_is_reported_with_its_true_size(packing, name, monkeypatch):
    monkeypatch.setattr(archives, "FILE_BYTES_MAX", archives.MB)
    monkeypatch.setattr(archives, "INNER_BYTES_MAX", 2 * archives.MB)
    monkeypatch.setattr(sanitize, "BYTES_MAX", archives.MB)
    said = faultlab("import", PACKINGS[packing]({name: bytes(3 * archives.MB)}), status=1)
    assert f"{name}: The file is 3 MB, which exceeds the 1 MB limit" in said


def test_a_single_notebook_is_reported_with_its_true_size():
    os.truncate(written("big.ipynb", A), 200 * archives.MB)
    assert "is 200 MB" in faultlab("import", "big.ipynb", "--student", "ann", status=1)


# Canvas


@pytest.mark.parametrize(
    "pattern", ["{}-7{}", f"{{}}-{UUID}{{}}", f"{{}}-1-{UUID}{{}}", f"{{}}-{UUID}-2{{}}", f"{{}}{{}}{UUID}"]
)
def test_files_that_canvas_renamed_get_their_names_back(pattern):
    own = {
        "helpers.py": b"1",
        "run-1.csv": b"2",
        "table.csv": b"3",
        "data.tar.gz": tarred({"a": b""}),
        "Makefile": b"4",
    }
    notebook = answer("%run tools.ipynb")
    files = {**own, "tools.ipynb": answer(cell="none"), "counter.ipynb": notebook, "draft.ipynb": B}
    files["code.zip"] = zipped({"lib/m.py": b"5"})
    take({f"ann_5_901_{pattern.format(n.split('.')[0], n[len(n.split('.')[0]) :])}": data for n, data in files.items()})
    expected = {**own, "counter.ipynb": notebook, "lib/m.py": b"5", "tools.ipynb": files["tools.ipynb"]}
    assert {name: placed().get(f"ann/counter/{name}") for name in expected} == expected


def test_a_name_goes_to_the_file_with_the_fewest_suffixes():
    take({"ann_5_901_x.ipynb": A, f"ann_5_902_run-{UUID}.csv": "1", f"ann_5_903_run-1-{UUID}.csv": "2"})
    assert (placed()["ann/counter/run.csv"], placed()["ann/counter/run-1.csv"]) == (b"1", b"2")


def test_anonymous_canvas_work_gets_its_names_back():
    take({"anon_x7Yz2_901_x.ipynb": A, f"anon_x7Yz2_902_own-{UUID}.py": "1"}, "--student", "ann")
    assert placed()["ann/counter/own.py"] == b"1"


# Resubmissions


def submit_at(day, data, *arguments):
    said = faultlab(
        "import", folder({"counter.ipynb": data, "timestamp.txt": f"2026-03-0{day} 10:00 +0000"}, "ann"), *arguments
    )
    return said, int(placed()["ann/counter/timestamp.txt"][8:10])


def test_unchanged_work_keeps_its_first_time_unless_the_instructor_sets_another():
    rerun = json.loads(A) | {"metadata": {"kernelspec": {"name": "other"}}}
    rerun["cells"][0]["outputs"] = [{"output_type": "stream", "name": "stdout", "text": "1"}]
    submit_at(3, A)
    for data in (A, json.dumps(rerun)):
        said, day = submit_at(5, data)
        assert day == 3 and "Kept the original submission time" in said and not placed("replaced")
    assert submit_at(2, A)[1] == 2
    assert submit_at(5, A, "--student", "ann")[1] == 5
    assert submit_at(2, A)[1] == 5


def test_replaced_work_keeps_its_timestamp():
    submit_at(3, A)
    assert submit_at(5, B)[1] == 5
    (kept,) = Path("grading/replaced/ann").glob("counter-*")
    assert {p.name: p.read_bytes() for p in kept.iterdir()} == {
        "counter.ipynb": A,
        "timestamp.txt": b"2026-03-03 10:00:00 UTC",
    }


# Ids in another case

ROSTER = "id,name,email\nAB1234,Ann Lee,ann@x.org\n"


def test_student_means_the_known_learner_in_any_case():
    faultlab("import", *roster(ROSTER))
    faultlab("import", written("x.ipynb", A), "--student", "ab1234")
    assert list(placed()) == ["AB1234/counter/counter.ipynb"]


@pytest.mark.parametrize("column", ["id,AB1234", "username,AB1234", "username,AB1234@x.org", "ID number,AB1234"])
def test_a_later_roster_joins_the_learner_who_already_submitted(column, course):
    written("grading/submitted/ab1234/counter/counter.ipynb", A)
    title, value = column.split(",")
    faultlab("import", *roster(f"{title},name,email\n{value},Ann Lee,ann@x.org\n"))
    assert {one: row["email"] for one, row in records.students(course).items()} == {"ab1234": "ann@x.org"}


def test_with_both_spellings_the_roster_takes_its_exact_id(course):
    for student in ("AB1234", "ab1234"):
        Path("grading/submitted", student).mkdir(parents=True)
    for _twice in range(2):
        faultlab("import", *roster(ROSTER))
    assert {one: row["email"] for one, row in records.students(course).items()} == {
        "AB1234": "ann@x.org",
        "ab1234": None,
    }
    take({"Ab1234.ipynb": A})
    assert list(placed()) == ["AB1234/counter/counter.ipynb"]


def with_scores(monkeypatch, *scores, emails=()):
    """Stub the gradebook with (student, assignment, score) rows."""
    rows = []
    for student, assignment, score in scores:
        status = grade_status.NOT_SUBMITTED if score is None else grade_status.GRADED
        row = grade_status._empty_row(assignment, student, {}, 100) | {
            "score": score,
            "raw_score": score,
            "status": status,
        }
        row |= dict.fromkeys(records.COLUMNS) | {"email": dict(emails).get(student)}
        rows.append(row | {"parts": [grade_status.Part("x", score or 0, 100, False)]})
        if score is not None:
            written(f"grading/submitted/{student}/{assignment}/x.ipynb", A)
    monkeypatch.setattr("autograder.grades.status.rows", lambda *_args: rows)


def test_an_lms_gets_the_grades_of_both_spellings(monkeypatch):
    faultlab("import", *roster(CANVAS))
    scores = [("ANN", "3.1-cap", 88), ("ann", "3.1-cap", None), ("ANN", "3.3-backup", None), ("ann", "3.3-backup", 70)]
    with_scores(monkeypatch, *scores)
    assert "Skipped students" not in faultlab("export", "--for", "moodle") + faultlab("export", "--for", "canvas")
    for name, score in (("3.1-cap", "88"), ("3.3-backup", "70")):
        assert table(f"moodle-{name}.csv")[1:] == [["ann", "Анна", "Ли", score]]
        assert table(f"canvas-{name}.csv")[2:] == [["Ли, Анна", "51", "007", "ann", "A", f"{score}%"]]


def test_work_under_both_spellings_waits_for_the_instructor_to_choose(monkeypatch):
    faultlab("import", *roster(ROSTER))
    with_scores(monkeypatch, ("AB1234", "3.1-cap", 70), ("ab1234", "3.1-cap", 88))
    for option in ([], ["--total"]):
        assert "AB1234, ab1234 belong to one student" in faultlab("export", "--for", "moodle", *option, status=1)
    shutil.rmtree("grading/submitted/AB1234/3.1-cap")
    faultlab("export", "--for", "moodle")
    assert table("moodle-3.1-cap.csv")[1:] == [["ann@x.org", "", "Ann Lee", "88"]]


def test_different_addresses_keep_similar_ids_apart(monkeypatch):
    with_scores(monkeypatch, ("Li", "3.1-cap", 70), ("li", "3.1-cap", 88), emails={"Li": "a@x.org", "li": "b@x.org"})
    faultlab("export", "--for", "moodle")
    assert [(row[0], row[-1]) for row in table("moodle-3.1-cap.csv")[1:]] == [("a@x.org", "70"), ("b@x.org", "88")]


# Export


@pytest.mark.parametrize(
    ("language", "labels"),
    [
        ("en", ['"Map to" to "Email address"', '"New grade item"']),
        ("ru", ["«Email address»", "«Адрес электронной почты»", "«Новый элемент оценивания»"]),
    ],
)
def test_the_moodle_export_names_every_menu_to_set(language, labels, monkeypatch):
    with_scores(monkeypatch, ("ann", "3.1-cap", 70), emails={"ann": "a@x.org"})
    said = faultlab("--language", language, "export", "--for", "moodle")
    assert [label for label in labels if label not in said] == []


@pytest.mark.parametrize("options", ["", "--total", "--for csv", "--for moodle", "plugin"])
def test_a_full_disk_leaves_the_previous_export_intact(options, course, monkeypatch):
    take({"ann.ipynb": A}, *roster("id,email\nann,a@x.org\n"))
    sources.register(course, "counter")
    if options == "plugin":
        written("nbgrader_config.py", 'c.ExportApp.plugin_class = "nbgrader.plugins.CsvExportPlugin"')
    with_scores(monkeypatch, ("ann", "3.1-cap", 70), emails={"ann": "a@x.org"})
    path, real_open = written("out/grades.csv", "previous"), Path.open

    def full(path, mode="r", *arguments, **settings):
        file = real_open(path, mode, *arguments, **settings)
        if "w" in mode and path.parent.name == "out":
            file.close()
            raise OSError(errno.ENOSPC, "No space left on device")
        return file

    monkeypatch.setattr(Path, "open", full)
    said = faultlab("export", path, *options.replace("plugin", "").split(), status=1)
    assert "out/grades.csv because the disk is full" in said
    assert {p.name: p.read_text() for p in Path("out").iterdir()} == {"grades.csv": "previous"}
