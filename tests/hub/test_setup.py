"""What `faultlab setup-hub` refuses, and what the students' wheels contain. None of this needs root."""

from __future__ import annotations

import os
import random
import subprocess
import sys
import zipfile
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from click.testing import CliRunner

import install
from autograder.cli import main
from autograder.hub import accounts, address, places, server, staff_folder
from autograder.sandbox import backends
from autograder.workflow import releasing
from autograder.workflow.course import CourseError
from faultlab.workspace import layout
from tests.bytecode import reuse_bytecode


def test_a_class_list_may_have_comments_duplicates_and_windows_line_endings(tmp_path: Path) -> None:
    path = tmp_path / "students.txt"
    path.write_bytes(b"\xef\xbb\xbfAnn.Lee\r\n\r\n# group 2\r\n s1234  # Bob\r\nann.lee")
    assert accounts.read_usernames(path) == ["ann.lee", "s1234"]


@pytest.mark.parametrize("name", ["1234", "-r", "a b", "a:b", "a+b", "a#2", "../a", "аня", "a" * 33, "root", "grader"])
def test_a_bad_username_is_reported_with_its_line(tmp_path: Path, name: str) -> None:
    path = tmp_path / "students.txt"
    path.write_text(f"s1\n\n{name}\n", encoding="utf-8")
    result = CliRunner().invoke(main, ["setup-hub", "--students", str(path)])
    assert result.exit_code == 1
    assert result.output.startswith(f"Error: {path}:3: {name!r} ") and result.output.count("\n") == 1


def test_a_missing_class_list_is_named_outside_a_course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(layout, "find", lambda: None)
    result = CliRunner().invoke(main, ["setup-hub", "--students", str(tmp_path / "class.txt")])
    assert result.output == f"Error: {tmp_path / 'class.txt'}: No such file or directory\n"


def test_any_class_list_gives_valid_usernames_or_a_one_line_error(tmp_path: Path) -> None:
    rng, path, accepted = random.Random(0), tmp_path / "students.txt", 0
    pieces = [b"a", b"Z", b"s1", b"\n", b"\r\n", b"#", b" ", b"-", b":", b"\0", b"\xff", "\u212a".encode()]
    for _attempt in range(500):
        path.write_bytes(b"".join(rng.choices(pieces, k=rng.randrange(6))))
        try:
            names = accounts.read_usernames(path)
        except CourseError as error:
            assert str(error).isprintable()
        else:
            assert all(map(accounts.USERNAME.fullmatch, names)) and len(set(names)) == len(names)
            accepted += len(names)
    assert accepted > 50


@pytest.mark.parametrize(("uid", "message"), [(1000, "requires root"), (0, "without solutions")])
def test_setup_needs_root_and_the_students_install(monkeypatch: pytest.MonkeyPatch, uid: int, message: str) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: uid)
    monkeypatch.setattr(sys, "platform", "linux")
    with pytest.raises(CourseError, match=message):
        server._check_prerequisites(install.ROOT, ["prof"])


@pytest.mark.parametrize(
    "url",
    ["hub.example.edu", "http://hub.example.edu", "https://10.0.0.1", "https://a.edu/hub", "https://a.edu:99999", ""],
)
def test_an_address_needs_https_and_a_name_that_can_have_others_under_it(url: str) -> None:
    result = CliRunner().invoke(main, ["setup-hub", "--url", url])
    assert result.output.startswith(f"Error: {url!r} can't be the hub's address.") and result.output.count("\n") == 1


def test_any_address_gives_a_browsers_origin_or_a_one_line_error() -> None:
    rng, accepted = random.Random(0), 0
    pieces = ["Hub", "a.", "a.", "edu", ".localhost", "1", "-", ".", ":443", ":80", "/", "@", "\n", "я"]
    for _attempt in range(10_000):
        text = rng.choice(["https://", "HTTP://", ""]) + "".join(rng.choices(pieces, k=rng.randrange(5)))
        try:
            origin = address.parse(text)
        except CourseError as error:
            assert str(error).isprintable()
        else:
            url = urlsplit(origin)
            assert url.hostname == urlsplit(text).hostname and not url.path and address.parse(origin) == origin
            assert (url.scheme, url.port) not in (("https", 443), ("http", 80))
            assert url.scheme == "https" or url.hostname.endswith(".localhost")
            accepted += 1
    assert accepted > 50


def test_setup_stops_if_the_home_folders_can_fill_the_exchanges_disk(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(server, "_check_prerequisites", lambda source, staff: None)
    monkeypatch.setattr(accounts, "set_up_grader", lambda: pytest.fail("setup went on"))
    monkeypatch.setattr(places, "HOMES", tmp_path)
    monkeypatch.setattr(places, "EXCHANGE", tmp_path / "not" / "created")
    with pytest.raises(CourseError, match="shares a disk"):
        list(server.set_up(install.ROOT, ["prof"], [], address.TRIAL))


@pytest.fixture
def site_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The site's nbgrader configuration, for a grader whose home is `tmp_path`."""
    monkeypatch.chdir(tmp_path)
    for name in ("HOME", "JUPYTER_CONFIG_PATH", "FAULTLAB_ROOT"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setattr(releasing, "prepare_all", lambda course, on_error: None)
    (tmp_path / "exchange").mkdir()
    path = tmp_path / "nbgrader_config.py"
    path.write_text(f"c.Exchange.root = {str(tmp_path / 'exchange')!r}")
    return path


def test_setup_warns_if_the_grader_has_no_sandbox(site_file: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(backends, "probe", lambda name: backends.Probe(False, "turned off"))
    assert list(staff_folder.prepare([]))[-1].startswith("Warning: No sandbox is available")


def test_setup_stops_if_the_sites_configuration_has_no_exchange(site_file: Path) -> None:
    site_file.write_text("c.CourseDirectory.course_id = 'other'")
    with pytest.raises(CourseError, match="No shared exchange"):
        list(staff_folder.prepare([]))


def test_setup_stops_if_the_course_id_is_taken(site_file: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    taken = site_file.with_name("exchange") / "reliability"
    taken.mkdir()
    monkeypatch.setattr(os, "getuid", lambda: taken.stat().st_uid + 1)
    with pytest.raises(CourseError, match="belongs to another user"):
        list(staff_folder.prepare([]))
    assert not list(taken.iterdir())


def test_the_hub_is_not_installed_over_other_files(tmp_path: Path) -> None:
    (tmp_path / "thesis.tex").touch()
    with pytest.raises(install.Failed, match="other files"):
        install.install_hub(tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize("files", [install.HUB_FILES, install.STUDENT_FILES], ids=["hub", "own-computer"])
def test_a_students_wheel_has_no_answers(build_wheel, files: tuple[str, ...]) -> None:
    with zipfile.ZipFile(build_wheel(files)) as wheel:
        contents = {name: wheel.read(name) for name in wheel.namelist()}
    assert "faultlab/material/course/ru/index.ipynb" in contents
    assert any("material/exercises/" in name for name in contents) == (files == install.STUDENT_FILES)
    assert "faultlab_launcher/__init__.py" in contents
    assert not [name for name in contents if "/solutions/" in name or "/answers/" in name]
    marked = [name for name, data in contents.items() if b"### BEGIN SOLUTION\n" in data.replace(b"\\n", b"\n")]
    assert all(name.startswith(("autograder/", "faultlab/authoring/")) for name in marked), marked
    answers = {path.read_bytes() for path in (install.ROOT / install.PRIVATE[0]).rglob("*.*") if path.is_file()}
    assert answers and not answers & set(contents.values())


@pytest.mark.slow
def test_a_student_can_work_from_the_wheel_on_their_own_computer(build_wheel, tmp_path: Path) -> None:
    site, folder = tmp_path / "site", tmp_path / "course"
    with zipfile.ZipFile(build_wheel(install.STUDENT_FILES)) as wheel:
        wheel.extractall(site)
    reuse_bytecode(site / "autograder", site / "faultlab")
    folder.mkdir()
    environment = {**os.environ, "PYTHONPATH": str(site), "HOME": str(tmp_path)}
    environment.pop("FAULTLAB_ROOT", None)

    def faultlab(*arguments: str) -> str:
        command = [sys.executable, "-m", "autograder.cli", *arguments]
        done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
        return done.stdout + done.stderr

    assert f"Set up the course in {folder}." in faultlab("fetch", "3.3-backup")
    assert "checks passed" in faultlab("check")
    assert "Submitted 3.3-backup" in faultlab("submit", "3.3-backup")
