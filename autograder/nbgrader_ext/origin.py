"""Keeps a copy of a course folder, such as a restored backup, from changing the original.

Settings that point outside the folder still point there in a copy. So a course that has any records them, with its own
path, in `grading/.origin.json`. In a copy, that path leads back to the original.
"""

import hashlib
from pathlib import Path

from traitlets.config import Config

from autograder.grades import gradebook
from autograder.submissions.files import _read_json_object, _write_json_object
from faultlab.i18n import N_, _

FILE = "grading/.origin.json"
PROBLEMS = {
    "gradebook": N_(
        "This folder is a copy of {original}, and still uses its gradebook. To give the copy its own, delete its "
        "grading/gradebook.url or its db_url setting. If the copy replaces the original, rename the original's folder."
    ),
    "exchange": N_(
        "This folder is a copy of {original}, and still uses its exchange. To give the copy its own, add "
        "c.Exchange.root = 'grading/exchange' to its nbgrader_config.py. If the copy replaces the original, rename the "
        "original's folder."
    ),
}


def record(config: Config) -> None:
    root = Path(config.CourseDirectory.root).resolve()
    places = _places(config)
    current = {"folder": str(root), **places} if places else {}
    if _read_json_object(root / FILE) != current:
        _write_json_object(root / FILE, current)


def problem(config: Config) -> str:
    """Return why this folder can't be used, or "" if it shares nothing with a course that it was copied from."""
    root = Path(config.CourseDirectory.root).resolve()
    original = Path(str(_read_json_object(root / FILE).get("folder", root)))
    if original == root:
        return ""
    theirs = _read_json_object(original / FILE)
    if theirs.get("folder") != str(original) or original.samefile(root):
        return ""
    shared = [name for name, place in _places(config).items() if theirs.get(name) == place]
    return _(PROBLEMS[shared[0]], original=original) if shared else ""


def _places(config: Config) -> dict[str, str]:
    """Return the gradebook and the exchange, unless they're where every copy has its own."""
    grading = Path(config.CourseDirectory.root, "grading").resolve()
    url = str(config.CourseDirectory.db_url)
    exchange = Path(config.Exchange.root, config.CourseDirectory.course_id.strip()).resolve()
    places = {}
    if not url.startswith("sqlite"):
        places["gradebook"] = hashlib.sha256(url.encode()).hexdigest()  # the URL may hold a password
    elif (path := gradebook.name_of(url).resolve()) != grading / "gradebook.db":
        places["gradebook"] = str(path)
    if not exchange.is_relative_to(grading / "exchange"):
        places["exchange"] = str(exchange)
    return places
