"""Pack Python code for the browser: a few archives of bytecode, rather than a request and a compile for each wheel.

The course keeps its sources, because chapters and tracebacks show them. `runtime/files.mjs` unpacks the archives.
"""

import ast
import gzip
import io
import json
import re
import shutil
import tarfile
import tempfile
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from faultlab import i18n
from faultlab.atomic import atomic_folder
from faultlab.authoring.build import LANGUAGES, ROOT
from web import chapters, tools

NODE_SCRIPTS = tools.HERE / "node"
CACHE = tools.BUILD / "python"

# Babel has hundreds of locales and Pygments hundreds of lexers, but the course uses only a few. Babel's catalog parser
# isn't needed either, because `course_files` parses the catalogs.
UNUSED_LOCALES = re.compile(r"babel/(messages/|locale-data/(?!(root|en|en_US|ru|ru_RU)\.dat))")
UNUSED_LEXERS = re.compile(r"pygments/lexers/(?!(__init__|_mapping|python|special|text|shell|html|javascript|css)\.py)")
# Entry points stay, because that's how matplotlib finds a notebook's backend.
UNUSED_FILES = re.compile(
    r"(^|/)(tests?|labextension|sphinxext)/|\.(pyi|typed|h|c|so|js\.map)$|\.data/"
    r"|\.dist-info/(?!(METADATA|entry_points\.txt)$)"
)
UNUSED = (UNUSED_FILES, UNUSED_LOCALES, UNUSED_LEXERS)
# The parts of the grader that only instructors run.
INSTRUCTOR_ONLY = re.compile(r"autograder/(right|wrong|calibration|sandbox|batch|lms|reports/overview|\w+/templates)/")

Files = dict[str, bytes]  # the contents of files, by their paths in site-packages


def course_files() -> Files:
    package = package_files(ROOT / "course" / "faultlab")
    files = {name: data for name, data in package.items() if not name.endswith(".po")}
    files["faultlab/locale/ru.json"] = json.dumps([*i18n._entries("ru").items()], ensure_ascii=False).encode()
    for name in ("runtime.py", "updates.py"):
        files[f"page_{name}"] = (tools.HERE / "page" / name).read_bytes()
    return files


def grader_files() -> Files:
    return {name: data for name, data in package_files(ROOT / "autograder").items() if not INSTRUCTOR_ONLY.match(name)}


def package_files(folder: Path) -> Files:
    paths = [path for path in sorted(folder.rglob("*")) if path.is_file() and "__pycache__" not in path.parts]
    return {path.relative_to(folder.parent).as_posix(): path.read_bytes() for path in paths}


def useful_files(wheel: Path) -> Files:
    with zipfile.ZipFile(wheel) as archive:
        names = [name for name in archive.namelist() if not name.endswith("/")]
        return {name: archive.read(name) for name in names if not any(rule.search(name) for rule in UNUSED)}


def compile_archives(contents: dict[str, Files], pyodide: Path) -> list[Path]:
    """Return an archive for each entry of `contents`, compiled by the Pyodide that will run it. Results are cached."""
    folders = {}
    for name, files in contents.items():
        parts = (part for path, data in files.items() for part in (path.encode(), data))
        key = tools.digest(Path(__file__), NODE_SCRIPTS / "compile.mjs", pyodide.name.encode(), *parts)
        folders[name] = CACHE / f"{name}-{key[:12]}"
    if stale := [name for name, folder in folders.items() if not folder.exists()]:
        with tempfile.TemporaryDirectory() as work:
            for name in stale:
                for file, data in contents[name].items():
                    tools.write(Path(work, name, file), data)
            tools.node(str(NODE_SCRIPTS / "compile.mjs"), str(pyodide), work)
            for name in stale:
                root = Path(work, name)
                paths = [path for path in root.rglob("*") if path.is_file()]
                files = {path.relative_to(root).as_posix(): path.read_bytes() for path in paths}
                with caching(folders[name]) as staging:
                    pack(files, staging / f"{name}.archive")
    return [folder / f"{name}.archive" for name, folder in folders.items()]


@contextmanager
def caching(folder: Path) -> Iterator[Path]:
    """Yield an empty folder that becomes `folder` (NAME-HASH) on success, replacing NAME's other versions."""
    with atomic_folder(folder) as staging:
        staging.mkdir()
        yield staging
        for old in folder.parent.glob(f"{folder.name.partition('-')[0]}-*"):
            shutil.rmtree(old)


def pack(files: Files, archive: Path) -> None:
    """Write a gzipped tar. The same files always give the same bytes."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        # Files of the same type compress better next to each other.
        for name in sorted(files, key=lambda name: (Path(name).suffix, name)):
            entry = tarfile.TarInfo(name)
            entry.size = len(files[name])
            tar.addfile(entry, io.BytesIO(files[name]))
    archive.write_bytes(gzip.compress(buffer.getvalue(), compresslevel=6, mtime=0))


def read(archive: Path) -> Files:
    with tarfile.open(archive) as tar:
        return {entry.name: file.read() for entry in tar if (file := tar.extractfile(entry))}


def chapter_imports() -> str:
    """Return the statements with which chapters import from `faultlab`, as Python code. Figures are left out."""
    statements = set()
    for path in (ROOT / "course" / LANGUAGES[0]).glob("*.ipynb"):
        for cell in chapters.read(path.stem, LANGUAGES[0]).cells:
            if cell.kind == "code" and not cell.figure and not cell.installed_only:
                nodes = ast.parse(cell.source).body
                statements |= {ast.unparse(node) for node in nodes if isinstance(node, ast.Import | ast.ImportFrom)}
    return "\n".join(sorted(line for line in statements if line.split()[1].startswith("faultlab")))


def for_chapters(files: Files, saved: list[str], imported: list[str]) -> Files:
    """Return the files that a page needs on top of its snapshot, given the bytecode paths from `python.freeze`.

    The snapshot already has `saved`. Other course bytecode is kept only if it's in `imported`, because Python can
    compile a module on import. The panels' scripts and styles are emptied, because a page loads its own copies."""
    unused = {name for name in files if "__pycache__" in name} - set(imported)
    dropped = unused | set(saved)
    return {name: b"" if name.endswith((".js", ".css")) else files[name] for name in files.keys() - dropped}
