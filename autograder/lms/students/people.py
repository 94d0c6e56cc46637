"""Matches roster rows and senders to students, so that each student has one ID across all assignments.

1. An ID never changes. A new one is the first usable of: the file's label, roster ID, login, email address, and name.
2. A *key* (`KEYS`), such as an email address or a login, takes precedence. Moodle's participant number counts only if
   the names agree too. It changes with each assignment, whose grading worksheet maps it to a student.
3. Without a key, a full name matches if only one known student has it. Namesakes raise `Unclear`.
4. A partial name ("Sidorov") matches only with a roster and only if it fits one student, and it's always reported.
5. IDs that differ only in case belong to one student. If a course has several spellings, the exact one wins.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from itertools import combinations, count

from autograder.lms.students import names
from autograder.workflow.course import NAME, CourseError
from faultlab.i18n import N_, _

KEYS = ("given", "login", "email", "number", "canvas")  # the fields of `Person` that identify a student
# The width of the gradebook's columns, which PostgreSQL enforces.
VALUE_CHARS_MAX = 128
NAMESAKES = N_(
    "More than one student has this name. Pass --roster with their email addresses (in Moodle, use this "
    "assignment's grading worksheet), or import this submission separately with --student."
)
_TAKEN = N_("This ID or email address already belongs to {student}. Check the roster for duplicates.")


class Unclear(CourseError):
    """The student can't be identified unambiguously."""


@dataclass
class Person:
    """A student, or one source's details about one. A name that can't be split goes in `last_name`."""

    id: str = ""
    first_name: str = ""
    last_name: str = ""
    email: str = ""
    given: str = ""  # the ID in the instructor's own roster
    login: str = ""
    number: str = ""  # Moodle's ID number, Canvas's SIS User ID
    canvas: str = ""
    section: str = field(default="", compare=False)
    listed: bool = False  # whether they've been on a roster
    # Moodle's participant numbers, each with the assignments that used it.
    participants: dict[str, list[str]] = field(default_factory=dict)
    # Set only on a roster's row, and only if the roster has a team column. `grades.enrollment` stores it.
    team: str | None = field(default=None, compare=False)

    @property
    def name(self) -> str:
        return f"{self.first_name} {self.last_name}".strip()

    @property
    def keys(self) -> list[tuple[str, str]]:
        # A stored key may have the # that Brightspace puts before it.
        return [(key, value.casefold().removeprefix("#")) for key in KEYS if (value := getattr(self, key))]

    @property
    def _id_and_name(self) -> str:
        return f"{self.id} ({self.name})" if self.name else self.id

    def forms(self) -> set[str]:
        return names.forms(names.words(self.name or self.id))

    def contradicts(self, other: "Person") -> bool:
        other_keys = dict(other.keys)
        return any(other_keys.get(key, value) != value for key, value in self.keys)


def same_learner(people: Collection[Person], exact: str = "") -> Person | None:
    """If these are all spellings of one ID, return the `exact` one, or else the roster's unless their keys conflict."""
    if len({person.id.casefold() for person in people}) != 1:
        return None
    best = min(people, key=lambda p: (p.id != exact, not p.listed, p.id != p.given, -len(p.keys), p.id))
    if best.id != exact and any(best.contradicts(person) for person in people):
        return None
    return best


class People:
    """An index of the course's students."""

    def __init__(self, known: Iterable[Person] = (), shared: Iterable[str] = ()) -> None:
        self.known: dict[str, Person] = {}
        self.shared = set(shared)  # name forms that belong to more than one person
        self.told: list[str] = []  # a warning for each uncertain match
        self.by_name: set[str] = set()  # IDs that were matched by name alone
        self.rows: dict[str, Person] = {}  # the rows that `enrol` has accepted, by student ID
        self._index: defaultdict[tuple[str, str], set[str]] = defaultdict(set)  # IDs by `_index_entries`
        for person in known:
            self._add(person)

    def knows(self, label: str) -> bool:
        """Whether a file or folder name is a student's ID, key, or full name."""
        return bool(self._by_label(label) or self._by_full_name(Person(last_name=label)))

    def is_listed(self, who: Person) -> bool:
        """Whether a student on a roster has this full name."""
        return any(self.known[student].listed for student in self._by_full_name(who))

    def spelling(self, student: str) -> str:
        """Return the ID of the student with this ID, email address, or username, or else `student` unchanged."""
        match = self._only_student(self._lookup("id", student.casefold()) or self._by_label(student), exact=student)
        return match.id if match else student

    def meet(self, different: Iterable[Person]) -> None:
        """Record the names that are shared within a list of distinct people."""
        form_counts = Counter(form for person in different for form in person.forms())
        self.shared.update(form for form, uses in form_counts.items() if uses > 1)

    def enrol(self, roster: list[Person]) -> list[str]:
        """Add or update the students on a roster, and return an error message for each row that was rejected."""
        self.meet(roster)
        taken: set[str] = set()
        errors = []
        # Match the strongest evidence first, so that a fuzzy match can't claim a student that another row identifies.
        for row in sorted(roster, key=lambda row: (not self._by_key(row), not self._by_full_name(row), not row.given)):
            try:
                student = self._match_mention(row, taken)
                if not student:
                    person = self._match_row(row, taken) or Person(self._new_id(row))
                    student = self._merge(person, row).id
                taken.add(student)
                self.rows[student] = row
            except Unclear as error:
                errors.append(f"{row.name or row.keys[0][1]}: {error}")
        return errors

    def identify(self, sender: Person, assignments: Collection[str], only_known: bool) -> Person:
        """Return the student who sent this work, adding a new one unless `only_known`. Raises Unclear."""
        is_label = not (sender.canvas or sender.participants)  # a file's or folder's name, rather than an LMS's
        match = self._match_label(sender) if is_label else self._only_student(self._by_key(sender))
        if match and sender.canvas and not match.listed and not names.agree(match.name, sender.name):
            # ann_2026_101_work.ipynb only looks like a name from Canvas.
            raise Unclear(_(_TAKEN, student=match.id))
        match = match or self._match_name(sender, assignments)
        if match is None and only_known:
            text = N_("This student isn't on the roster. Add them, or import the submission separately with --student.")
            raise Unclear(_(text))
        if is_label and NAME.fullmatch(sender.name):
            sender = Person(sender.name, email=sender.name if "@" in sender.name else "")
        student = match.id if match else self._new_id(sender)
        return self.assign(student, sender, assignments)

    def assign(self, student: str, sender: Person, assignments: Collection[str]) -> Person:
        """Record that `sender` is the student with this ID."""
        for previous_owner in self._index.pop(("canvas", sender.canvas), ()):
            self.known[previous_owner].canvas = ""
        person = self._merge(self.known.get(student) or Person(student), sender)
        for number in sender.participants:
            person.participants[number] = sorted({*person.participants[number], *assignments})
        return person

    def _match_mention(self, row: Person, taken: set[str]) -> str:
        """Return the ID of the student that a team list names with one value under the wrong header, or "".

        Such a row says nothing new about the student, so it mustn't overwrite their name or username."""
        values = [value for value in (row.name, *dict(row.keys).values()) if value]
        if row.team is None or len(values) != 1 or row.participants or row.canvas:
            return ""
        if self._compatible(row, self._by_key(row) | self._by_full_name(row)):
            return ""
        match = self._match_label(Person(last_name=values[0]))
        if match and match.id in taken:
            raise Unclear(_(_TAKEN, student=match.id))
        return match.id if match else ""

    def _match_row(self, row: Person, taken: set[str]) -> Person | None:
        """Find a roster row's student by key, full name, or similar name. Earlier rows have claimed `taken`."""
        if match := self._only_student(self._by_key(row), exact=row.given):
            equal_keys = {key for key, _value in set(row.keys) & set(match.keys)}
            # A roster's own ID isn't enough, because two sections' rosters may both count from 1.
            is_same_name = names.agree(row.name, match.name) or names.differ_in_accents(row.name, match.name)
            is_consistent = is_same_name and not row.contradicts(match)
            if match.id in taken or not (equal_keys - {"given"} or is_consistent):
                raise Unclear(_(_TAKEN, student=match.id))
            return match
        namesakes = self._by_full_name(row)
        candidates = self._compatible(row, namesakes - taken)
        is_shared_name = bool(row.forms() & self.shared)
        if is_shared_name and (candidates or not row.keys):
            text = N_(
                "More than one student has this name. Give each a unique ID in the roster. Existing IDs: {names}."
            )
            raise Unclear(_(text, names=", ".join(sorted(namesakes)) or "—"))
        if match := self._only_student(candidates):
            if set(row.keys) - set(match.keys):
                self.by_name.add(match.id)
            return match
        if unclaimed := namesakes - taken:
            text = N_(
                "Treating {name} as a different student from {names} because the email address or ID doesn't match."
            )
            self.told.append(_(text, name=row.name, names=", ".join(sorted(unclaimed))))
        if is_shared_name:
            return None
        usernames = (key.partition("@")[0].casefold() for key in (row.email, row.login))
        similar = self._by_similar_name(row) | self._lookup("id", *usernames)
        candidates = self._compatible(row, similar - taken)
        return self._match_with_warning(row, {id_ for id_ in candidates if names.agree(self.known[id_].name, row.name)})

    def _compatible(self, person: Person, ids: set[str]) -> set[str]:
        return {student for student in ids if not person.contradicts(self.known[student])}

    def _match_label(self, sender: Person) -> Person | None:
        if sender.name in self.known:
            return self.known[sender.name]
        ids = self._by_label(sender.name)
        if ids and sender.name.isalpha():  # "Ivanov" can be one student's login and two students' surname
            ids |= self._by_similar_name(sender)
        return self._only_student(ids)

    def _match_name(self, sender: Person, assignments: Collection[str]) -> Person | None:
        exact = self._compatible(sender, self._by_full_name(sender))
        candidates = exact
        if not exact:
            similar = {student for student in self._by_similar_name(sender) if self.known[student].listed}
            if sender.participants or sender.canvas:
                # An LMS writes only names, so a word that the roster lacks may mean a different person.
                words = set(names.words(sender.name))
                similar = {student for student in similar if words <= set(names.words(self.known[student].name))}
            candidates = self._compatible(sender, similar)
        if sender.canvas and not candidates:
            return None
        # A student has only one participant number per assignment, so a second number means a namesake.
        numbered = {name for id_ in candidates for used in self.known[id_].participants.values() for name in used}
        if sender.participants and numbered.intersection(assignments):
            self.shared |= sender.forms()
        if sender.forms() & self.shared or len({student.casefold() for student in exact}) > 1:
            raise Unclear(_(NAMESAKES))
        self.by_name |= exact
        return self._only_student(exact) or self._match_with_warning(sender, candidates)

    def _match_with_warning(self, person: Person, ids: set[str]) -> Person | None:
        if match := self._only_student(ids):
            text = N_("Matched {name} to {student} because the names are similar. Check that this is the same student.")
            self.told.append(_(text, name=person.name or person.email, student=match._id_and_name))
        return match

    def _only_student(self, ids: set[str], exact: str = "") -> Person | None:
        """Return the one student with these IDs, or None if there are none. Raises Unclear if there are several."""
        match = same_learner([self.known[student] for student in ids], exact)
        if ids and not match:
            text = N_("More than one student matches: {names}. Use the exact student ID.")
            raise Unclear(_(text, names=", ".join(sorted(ids))))
        return match

    def _lookup(self, kind: str, *values: str) -> set[str]:
        return {student for value in values for student in self._index.get((kind, value), ())}

    def _by_key(self, person: Person) -> set[str]:
        ids = self._lookup("id", person.given.casefold()).union(*(self._lookup(*key) for key in person.keys))
        # Canvas's login is often the email address.
        ids |= self._lookup("email", person.login.casefold()) | self._lookup("login", person.email.casefold())
        if ids:
            return ids
        # These could be coincidences, so the names have to agree too.
        weak = self._lookup("id", person.login.casefold(), person.number.casefold())
        weak |= self._lookup("participant", *person.participants)
        return {id_ for id_ in self._compatible(person, weak) if names.agree(self.known[id_].name, person.name)}

    def _by_label(self, label: str) -> set[str]:
        kinds = ("id", "given", "login", "email", "number")
        return {student for kind in kinds for student in self._lookup(kind, label.casefold())}

    def _by_full_name(self, person: Person) -> set[str]:
        return self._lookup("name", *person.forms())

    def _by_similar_name(self, person: Person) -> set[str]:
        """Return the students whose name contains all of this name's words, or consists of two or three of them."""
        words = names.words(person.name)[: names.WORDS_MAX]
        if not words:
            return set()
        by_word = sorted((self._index.get(("word", word), set()) for word in words), key=len)
        partial_forms = (form for size in (2, 3) for part in combinations(words, size) for form in names.forms(part))
        return set.intersection(*by_word) | self._lookup("name", *partial_forms)

    def _new_id(self, person: Person) -> str:
        choices = (person.id, person.given, person.login.partition("@")[0], person.email.partition("@")[0])
        valid = (choice for choice in choices if NAME.fullmatch(choice) and len(choice) <= names.ID_CHARS_MAX)
        stem = next(valid, "") or names.as_id(person.name or person.id or person.keys[0][1])
        ids = (stem if n == 1 else f"{stem}-{n}" for n in count(1))  # ann, ann-2, ann-3, ...
        return next(candidate for candidate in ids if not self._lookup("id", candidate.casefold()))

    def _merge(self, person: Person, source: Person) -> Person:
        """Merge `source` into `person`. A roster overwrites known values, but a file name only fills in gaps."""
        for entry in _index_entries(person):
            self._index[entry].discard(person.id)
        has_better_name = source.listed and source.name and (source.first_name or not person.first_name)
        # A list of nothing but names and teams often shortens the names.
        if person.listed and source.team is not None and not source.keys:
            has_better_name = False
        if has_better_name or not person.name:
            person.first_name, person.last_name = source.first_name, source.last_name[:VALUE_CHARS_MAX]
        for key in (*KEYS, "section", "listed"):
            if getattr(source, key) and (source.listed or not getattr(person, key)):
                setattr(person, key, getattr(source, key))
        for number in source.participants:
            for previous_owner in self._index.pop(("participant", number), ()):
                del self.known[previous_owner].participants[number]
            person.participants.setdefault(number, [])
        self._add(person)
        return person

    def _add(self, person: Person) -> None:
        self.known[person.id] = person
        for entry in _index_entries(person):
            self._index[entry].add(person.id)


def _index_entries(person: Person) -> list[tuple[str, str]]:
    return [
        ("id", person.id.casefold()),
        *person.keys,
        *(("name", form) for form in person.forms()),
        *(("word", word) for word in names.words(person.name)),
        *(("participant", number) for number in person.participants),
    ]
