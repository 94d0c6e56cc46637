"""What Faultlab keeps in a course's exchange folder, next to nbgrader's `outbound`, `inbound`, and `feedback`.

    course.toml                            the last version that parsed
    translations/<language>/<assignment>/  a released assignment in the other language
    released/<assignment>                  when it was last released, so that a withdrawn assignment stays withdrawn
    term.json                              when the term started, as written by `faultlab new-term`

This module doesn't import nbgrader, because the progress page and the scheduled release have to be fast.
"""

import datetime
import json
import shutil
import stat
from pathlib import Path

from autograder.grades import syllabus
from autograder.submissions import timestamps
from faultlab.atomic import atomic_path
from faultlab.i18n import LANGUAGES


def now() -> datetime.datetime:
    """Return the time in naive UTC, which is how nbgrader stores it."""
    return datetime.datetime.now(datetime.UTC).replace(tzinfo=None)


def publish_syllabus(root: Path, exchange: Path) -> None:
    """Copy `course.toml` to the exchange. Raises SyllabusError, and keeps the published one, if it doesn't parse."""
    source, target = root / syllabus.FILE, exchange / syllabus.FILE
    if not source.exists():
        target.unlink(missing_ok=True)
        return
    data = source.read_bytes()
    syllabus.load(source)
    if source.read_bytes() != data:
        return  # the file changed while we validated it, so leave it for the next run
    if not target.is_file() or target.read_bytes() != data:
        _write(target, data)


def translation(exchange: Path, assignment: str, language: str) -> Path:
    return exchange / "translations" / language / assignment


def _supporting_files(exchange: Path, assignment: str) -> dict[str, Path]:
    """Return the released files in all languages by relative path, except for the main notebook and its checks."""
    from faultlab.checks.judging.custom import BESIDE_NOTEBOOK

    folders = [exchange / "outbound" / assignment]
    folders += [translation(exchange, assignment, language) for language in LANGUAGES]
    paths = {path.relative_to(folder).as_posix(): path for folder in folders for path in sorted(folder.rglob("*"))}
    excluded = (f"{assignment}.ipynb", BESIDE_NOTEBOOK)
    return {name: path for name, path in paths.items() if path.is_file() and name.split("/")[0] not in excluded}


def remove_translations(exchange: Path, assignment: str) -> None:
    for language in LANGUAGES:
        shutil.rmtree(translation(exchange, assignment, language), ignore_errors=True)


def mark_released(exchange: Path, assignment: str) -> None:
    _write(exchange / "released" / assignment, f"{now():%F %T.%f} UTC".encode())


def last_released(exchange: Path, assignment: str) -> datetime.datetime:
    try:
        return timestamps.time_in((exchange / "released" / assignment).read_text(encoding="utf-8"))
    except FileNotFoundError, ValueError:
        return datetime.datetime.min  # never released


def mark_term_start(exchange: Path) -> None:
    _write(exchange / "term.json", json.dumps({"started": f"{now():%F %T.%f} UTC"}).encode())


def term_start(exchange: Path) -> datetime.datetime:
    try:
        return timestamps.time_in(json.loads((exchange / "term.json").read_bytes())["started"])
    except OSError, ValueError, KeyError, TypeError:
        return datetime.datetime.min  # this is the first term


def make_folder(folder: Path) -> None:
    """Create a folder with its parent's permissions, whatever the umask is, but never writable for students."""
    if not folder.is_dir():
        make_folder(folder.parent)
        folder.mkdir(exist_ok=True)
        mode = folder.parent.stat().st_mode
        # nbgrader's `groupshared` folders are setgid. Without that bit, the group may include students.
        mask = 0o2775 if mode & stat.S_ISGID else 0o755
        folder.chmod(mode & mask)


def _write(path: Path, data: bytes) -> None:
    make_folder(path.parent)
    with atomic_path(path) as temporary:
        temporary.write_bytes(data)
        temporary.chmod(0o644)
