"""The browser's Python is built from what was checked, and asks one public address at most."""

from __future__ import annotations

import hashlib
import io
import re
import tarfile
import zipfile
from pathlib import Path

import pytest

from faultlab import i18n
from faultlab.authoring.build import ROOT
from web import archives, python, tools
from web.tools import SiteError

PINNED = re.compile(r"^([\w.-]+)==(\S+)", re.MULTILINE)


def wheel(folder: Path, name: str, *files: str) -> Path:
    path = folder / f"{name}-1.0-py3-none-any.whl"
    with zipfile.ZipFile(path, "w") as archive:
        for file in files:
            archive.writestr(file, "")
    return path


def npm_package(folder: Path) -> Path:
    path = folder / "pyodide-1.0.tgz"
    with tarfile.open(path, "w:gz") as archive:
        entry = tarfile.TarInfo("package/pyodide.mjs")
        entry.size = 2
        archive.addfile(entry, io.BytesIO(b"ok"))
    return path


def test_pyodide_is_the_package_that_was_checked_or_nothing(tmp_path):
    package = npm_package(tmp_path)
    with pytest.raises(SiteError, match=r"pyodide-1\.0\.tgz is not the file that was checked"):
        python.unpack(package, "0" * 64, tmp_path / "core")
    assert not (tmp_path / "core").exists()
    python.unpack(package, hashlib.sha256(package.read_bytes()).hexdigest(), tmp_path / "core")
    assert (tmp_path / "core" / "pyodide.mjs").read_text() == "ok"


def test_packages_lie_here_or_at_the_public_address(tmp_path):
    theirs = {"packages": {name: {"name": name, "file_name": f"{name}.whl"} for name in ("numpy", "networkx")}}
    found = python.rewrite_lockfile(
        theirs, [wheel(tmp_path, "networkx", "networkx/__init__.py", "networkx-1.0.dist-info/METADATA")]
    )
    assert found["packages"]["numpy"]["file_name"] == f"{python.cdn_address()}numpy.whl"
    assert found["packages"]["networkx"]["file_name"] == "networkx-1.0-py3-none-any.whl"
    assert found["packages"]["networkx"]["imports"] == ["networkx"]
    # Pyodide's own networkx would bring matplotlib.
    assert found["packages"]["networkx"]["depends"] == []


def test_the_public_address_names_the_version_in_one_place():
    assert re.fullmatch(r"https://\S+/v\d+\.\d+\.\d+/full/", python.cdn_address())
    others = [
        path.name
        for path in (ROOT / "web").rglob("*")
        if path.suffix in {".py", ".mjs", ".js", ".html", ".txt", ".in"}
        and re.search(r"cdn\.|jsdelivr|pypi\.org|registry\.", path.read_text("utf-8"))
    ]
    assert others == []


@pytest.mark.parametrize("name", ["tools", "wheels"])
def test_what_is_installed_is_locked_with_its_hash(name):
    wanted = {line for line in (ROOT / "web" / f"{name}.in").read_text().splitlines() if not line.startswith("#")}
    locked = (ROOT / "web" / f"{name}.txt").read_text()
    assert {package for package, _version in PINNED.findall(locked)} == wanted
    assert all("--hash=sha256:" in entry for entry in re.split(r"\n(?=\S)", locked) if "==" in entry)


def test_the_browser_has_the_versions_that_the_tests_of_the_course_have():
    ours = dict(PINNED.findall((ROOT / "requirements.txt").read_text()))
    theirs = dict(PINNED.findall((ROOT / "web" / "wheels.txt").read_text()))
    assert theirs["anywidget"] == ours["anywidget"]
    assert {name: version for name, version in theirs.items() if ours.get(name, version) != version} == {}


def test_only_what_a_browser_can_use_is_packed(tmp_path):
    useful = {"babel/core.py", "babel/locale-data/ru.dat", "babel-1.0.dist-info/METADATA"}
    useless = {"babel/locale-data/fr.dat", "babel/tests/test_core.py", "babel-1.0.dist-info/RECORD", "babel/py.typed"}
    packed = wheel(tmp_path, "babel", *useful, *useless)
    assert set(archives.useful_files(packed)) == useful


def test_the_same_files_give_the_same_archive(tmp_path):
    files = {"a.py": b"a = 1", "b/c.py": b"c = 2"}
    archives.pack(files, tmp_path / "1")
    archives.pack(dict(reversed(files.items())), tmp_path / "2")
    assert (tmp_path / "1").read_bytes() == (tmp_path / "2").read_bytes()
    assert archives.read(tmp_path / "1") == files


def test_the_russian_messages_in_the_archive_equal_the_catalogs(tmp_path, monkeypatch):
    expected = i18n._entries("ru")
    (tmp_path / "ru.json").write_bytes(archives.course_files()["faultlab/locale/ru.json"])
    monkeypatch.setattr(i18n, "LOCALE_DIR", tmp_path)
    assert i18n._entries.__wrapped__("ru") == expected


def test_the_course_goes_along_and_what_only_graders_run_does_not():
    names = set(archives.course_files() | archives.grader_files())
    assert {"faultlab/__init__.py", "faultlab/widgets/breaker/picture.js", "autograder/reports/progress.py"} <= names
    assert not [name for name in names if name.startswith("autograder/calibration") or "__pycache__" in name]


def test_a_program_that_fails_is_told_in_one_line(tmp_path):
    with pytest.raises(SiteError, match="no-such-program: No such file or directory"):
        tools.run([str(tmp_path / "no-such-program")])
