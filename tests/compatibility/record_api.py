"""Write `api.txt` into a release's folder. Run it under that release's code, as docs/compatibility.md describes.

    python record_api.py RELEASE [EARLIER_RELEASE ...]

Entries that an earlier release already has are left out, so each file lists what its release added.
"""

import sys
from pathlib import Path

import api


def main(release: Path, *earlier: Path) -> None:
    known = {entry for folder in earlier for entry in api.loads((folder / "api.txt").read_text("utf-8"))}
    added = [entry for entry in api.offered(release) if entry not in known]
    text = api.dumps(added)
    if sorted(api.loads(text)) != sorted(added):
        sys.exit("An entry contains a separator of api.txt. Change the format in api/__init__.py.")
    (release / "api.txt").write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
