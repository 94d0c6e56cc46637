"""The state that an import saves for later imports and for exports.

Names and email addresses are stored in the gradebook, where Formgrader can correct them. `grading/lms.json` has what
the gradebook has no column for: the students' Moodle and Canvas keys, and the digests of the imported work.
"""

import json
import os
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

from autograder.lms.students.people import People, Person
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_path
from faultlab.i18n import _

FILE = "lms.json"
COLUMNS = ("first_name", "last_name", "email")


@dataclass
class Records:
    people: People = field(default_factory=People)
    # The versions imported so far, by "<student>/<assignment>".
    imported: dict[str, list[str]] = field(default_factory=dict)
    # Same keys: the versions that an import was about to place, each with the submission's `state_of` at the time.
    pending: dict[str, dict[str, str]] = field(default_factory=dict)
    # Same keys: the digests of undated work that rivaled a teammate's, and whether the instructor has chosen since.
    _contested: dict[str, dict[str, bool]] = field(default_factory=dict)
    _unconfirmed: list[Person] = field(default_factory=list)  # people who are only on Moodle's participant list
    _held: dict[str, str] = field(default_factory=dict)  # same keys: work that isn't imported, by digest if known
    _upload_ids: dict[str, int] = field(default_factory=dict)  # same keys: the highest Canvas file ID imported
    _zones: dict[str, list[str]] = field(default_factory=dict)  # by assignment: the zones that times were read in
    _ungranted: set[str] = field(default_factory=set)  # submissions whose extension came before the due date was set
    dismissed: dict[str, list[str]] = field(default_factory=dict)  # same keys: the digests of work not to hold again

    @classmethod
    def read(cls, course: Course) -> "Records":
        path = course.grading / FILE
        try:
            data = json.loads(path.read_bytes())
            people = People((Person(**fields) for fields in data["people"]), data["shared"])
            pending = {key: dict(versions) for key, versions in data.get("pending", {}).items()}
            contested = {key: dict(digests) for key, digests in data.get("contested", {}).items()}
            unconfirmed = [Person(**fields) for fields in data.get("unconfirmed", [])]
            held, upload_ids = dict(data.get("held", {})), dict(data.get("upload_ids", {}))
            zones, ungranted = dict(data.get("zones", {})), set(data.get("ungranted", []))
            imported = dict(data["imported"])
            dismissed = {key: list(digests) for key, digests in data.get("dismissed", {}).items()}
            return cls(people, imported, pending, contested, unconfirmed, held, upload_ids, zones, ungranted, dismissed)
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
        data["contested"] = {key: choices for key, choices in self._contested.items() if choices}
        data["held"] = self._held
        data["dismissed"] = self.dismissed
        data["upload_ids"] = self._upload_ids
        data["zones"] = self._zones
        data["ungranted"] = sorted(self._ungranted)
        data["unconfirmed"] = [asdict(person) for person in self._unconfirmed]
        with atomic_path(course.grading / FILE) as temporary:
            with temporary.open("w", encoding="utf-8", errors="backslashreplace") as file:
                json.dump(data, file, ensure_ascii=False, indent=1)
                file.flush()
                os.fsync(file.fileno())

    def _person(self, student: str, row: Mapping[str, Any]) -> Person:
        """Return a student's record, with any corrections from their gradebook row."""
        corrected = {column: row[column] for column in COLUMNS if row.get(column)}
        return replace(self.people.known.get(student) or Person(student), **corrected)

    def resolve_pending(self, key: str, state: str | None) -> None:
        """Count a pending version as imported if the submission has changed since: it was placed, or corrected."""
        for version, planned_state in list(self.pending.get(key, {}).items()):
            if planned_state != state:
                del self.pending[key][version]
                if version not in self.imported.setdefault(key, []):
                    self.imported[key].append(version)


def students(course: Course) -> dict[str, dict[str, str | None]]:
    """Return the names and email addresses in the gradebook, by ID."""
    from autograder.nbgrader_ext.database import read_students

    with course.api.gradebook as gradebook:
        return read_students(gradebook, COLUMNS)


def everybody(recorded: People, entered: dict[str, dict[str, str | None]], submitted: Path) -> People:
    """Return the students who are in the gradebook (`entered`) or have a submission folder. Forget the rest."""
    folders = [p.name for p in submitted.glob("*") if p.is_dir() and not p.name.startswith((".", "__MACOSX"))]
    ids = sorted({*entered, *filter(str.isprintable, folders)})
    people = [recorded.known.get(student) or Person(student) for student in ids]
    for person in people:
        if any(entered.get(person.id, {}).values()):
            for column, value in entered[person.id].items():
                setattr(person, column, value or "")
    return People(people, recorded.shared)


def enter(course: Course, people: People, entered: dict[str, dict[str, str | None]]) -> None:
    """Write the students who are new or differ from their row in `entered` to the gradebook, in one transaction."""
    from autograder.nbgrader_ext.database import write_students

    changed = []
    for student, person in people.known.items():
        values = {column: getattr(person, column) or None for column in COLUMNS}
        if values != entered.get(student):
            changed.append({"id": student, **values})
    if changed:
        with course.api.gradebook as gradebook:
            write_students(gradebook, changed, existing=entered)
