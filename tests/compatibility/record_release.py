"""Record a release's API and sample data. Run it under that release's code (docs/contributing/releases.md).

    python record_release.py FOLDER [EARLIER_FOLDER ...]

Whatever an earlier folder already has is left out, so each folder holds what its release added or changed.
"""

import json
import shutil
import sys
from pathlib import Path

import api
import record
import record_browser
import record_class
import record_disk
import record_drills
import record_routes
import record_term


def write_api(release: Path, earlier: list[Path]) -> None:
    known = {entry for folder in earlier for entry in api.loads((folder / "api.txt").read_text("utf-8"))}
    added = [entry for entry in api.offered(release, documented_names()) if entry not in known]
    text = api.dumps(added)
    if sorted(api.loads(text)) != sorted(added):
        sys.exit("An entry contains a separator of api.txt. Change the format in api/__init__.py.")
    (release / "api.txt").write_text(text, encoding="utf-8")


def documented_names() -> set[tuple[str, str]] | None:
    """The names in the release's API reference. The first three releases had no reference."""
    if not (record.ROOT / "docs" / "reference").is_dir():
        return None
    from tests import api_reference

    return set(api_reference.documented())


def contents(path: Path) -> dict[Path, bytes]:
    return {file.relative_to(path): file.read_bytes() for file in [path, *path.rglob("*")] if file.is_file()}


def drop_repeats(path: Path, earlier: list[Path]) -> None:
    """Remove from a file or folder what the earlier copies of it already have."""
    if path.name in ("used.txt", "commands.txt"):
        known = {line for copy in earlier for line in copy.read_text("utf-8").splitlines()}
        record.write_lines(path, set(path.read_text("utf-8").splitlines()) - known)
    elif path.name == "scenarios.json":
        scenarios = [scenario for copy in earlier for scenario in json.loads(copy.read_bytes())]
        record.write(path, [scenario for scenario in json.loads(path.read_bytes()) if scenario not in scenarios])
    elif path.name == "chapters.json":
        chapters = [cells for copy in earlier for cells in json.loads(copy.read_bytes()).values()]
        recorded = json.loads(path.read_bytes())
        record.write(path, {name: cells for name, cells in recorded.items() if cells and cells not in chapters})
    elif path.name not in ("api.txt", "solved.json") and contents(path) in map(contents, earlier):
        shutil.rmtree(path) if path.is_dir() else path.unlink()


def main(release: Path, *earlier: Path) -> None:
    shutil.rmtree(release, ignore_errors=True)
    release.mkdir(parents=True)
    record.solutions(release)
    # First, because making the samples registers checks that aren't part of the release.
    write_api(release, list(earlier))
    record.samples(release)
    record_term.record(release / "term")
    record_class.record(release / "class")
    record_routes.record(release / "routes.json", release / "class")
    record_drills.record(release / "drills")
    record_disk.record(release / "disk")
    record_browser.record(release / "browser")
    for path in list(release.iterdir()):
        drop_repeats(path, [folder / path.name for folder in earlier if (folder / path.name).exists()])


if __name__ == "__main__":
    main(*(Path(argument).resolve() for argument in sys.argv[1:]))
