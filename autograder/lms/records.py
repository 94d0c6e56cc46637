"""What one import leaves for the next, and for the export.

Names and addresses stand in the gradebook, where the formgrader may correct them. `grading/lms.json` has what the
gradebook has no column for: the learners' keys in Moodle and Canvas, and the digests of the work that was imported.
"""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass, field
from pathlib import Path

from autograder.lms.people import People, Person
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_path
from faultlab.i18n import _

FILE = "lms.json"
COLUMNS = ("first_name", "last_name", "email")


@dataclass
class Records:
    people: People = field(default_factory=People)
    # By "<student>/<assignment>".
    imported: dict[str, list[str]] = field(default_factory=dict)
    # Same keys: the versions that an import was about to place, each with the state of the submission at that time.
    pending: dict[str, dict[str, str]] = field(default_factory=dict)

    @classmethod
    def read(cls, course: Course) -> Records:
        path = course.grading / FILE
        try:
            data = json.loads(path.read_bytes())
            people = People((Person(**one) for one in data["people"]), data["shared"])
            pending = {key: dict(versions) for key, versions in data.get("pending", {}).items()}
            return cls(people, dict(data["imported"]), pending)
        except FileNotFoundError:
            return cls()
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            raise CourseError(_("{path} is corrupted. Restore it from your latest backup.", path=path)) from error

    def write(self, course: Course) -> None:
        people = [asdict(person) for _id, person in sorted(self.people.known.items())]
        for person in people:
            del person["team"]
        data: dict[str, object] = {"people": people, "shared": sorted(self.people.shared), "imported": self.imported}
        data["pending"] = {key: versions for key, versions in self.pending.items() if versions}
        with (
            atomic_path(course.grading / FILE) as temporary,
            temporary.open("w", encoding="utf-8", errors="backslashreplace") as file,
        ):
            json.dump(data, file, ensure_ascii=False, indent=1)
            file.flush()
            os.fsync(file.fileno())

    def resolve_pending(self, key: str, state: str | None) -> None:
        """Count a pending version as imported if the submission has changed since: it was placed, or corrected."""
        for version, then in list(self.pending.get(key, {}).items()):
            if then != state:
                del self.pending[key][version]
                if version not in self.imported.setdefault(key, []):
                    self.imported[key].append(version)


def students(course: Course) -> dict[str, dict[str, str | None]]:
    """The gradebook's names and addresses, by id."""
    from autograder.nbgrader_ext.database import read_students

    with course.api.gradebook as gradebook:
        return read_students(gradebook, COLUMNS)


def everybody(recorded: People, entered: dict[str, dict[str, str | None]], submitted: Path) -> People:
    """Those who are `entered` in the gradebook or have a folder. Whoever was removed from both is forgotten."""
    folders = [p.name for p in submitted.glob("*") if p.is_dir() and not p.name.startswith((".", "__MACOSX"))]
    found = [recorded.known.get(one) or Person(one) for one in sorted({*entered, *filter(str.isprintable, folders)})]
    for person in found:
        if any(entered.get(person.id, {}).values()):
            for column, value in entered[person.id].items():
                setattr(person, column, value or "")
    return People(found, recorded.shared)


def enter(course: Course, people: People, entered: dict[str, dict[str, str | None]]) -> None:
    """Write what is new into the gradebook, in one transaction."""
    from autograder.nbgrader_ext.database import write_students

    now = {one: {c: getattr(person, c) or None for c in COLUMNS} for one, person in people.known.items()}
    changed = [{"id": one, **values} for one, values in now.items() if values != entered.get(one)]
    if not changed:
        return
    with course.api.gradebook as gradebook:
        write_students(gradebook, changed, existing=entered)
