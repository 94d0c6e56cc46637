"""Who is who: one learner has one id, in every assignment.

1. An id never changes. A new one comes from the roster's id, the login, the address or the name, in this order.
2. A key decides first: an address, a login, Canvas's ID. Moodle's participant number is a key too, but a learner gets
   a new one with each assignment, and only that assignment's grading worksheet says whose it is.
3. Without a key the name decides, if only one learner is known to have it. Namesakes are `Unclear`.
4. A part of a name ("Sidorov") counts only beside a roster, if it fits one learner, and is always told.
5. Ids that differ only in case belong to one learner. If a course has several spellings, the exact one wins.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from itertools import combinations, count

from autograder.lms import names
from autograder.workflow.course import NAME, CourseError
from faultlab.i18n import N_, _

KEYS = ("given", "login", "email", "number", "canvas")
# The width of the gradebook's columns, which PostgreSQL insists on.
VALUE_CHARS_MAX = 128
NAMESAKES = N_(
    "More than one student has this name. Pass --roster with their email addresses (in Moodle, use this "
    "assignment's grading worksheet), or import this submission separately with --student."
)
_TAKEN = N_("This ID or email address already belongs to {student}. Check the roster for duplicates.")


class Unclear(CourseError):
    """It cannot be told who this is."""


@dataclass
class Person:
    """A learner, or what one source says of one. A name that cannot be split is all in `last_name`."""

    id: str = ""
    first_name: str = ""
    last_name: str = ""
    email: str = ""
    given: str = ""  # the id in the instructor's own roster
    login: str = ""
    number: str = ""  # Moodle's ID number, Canvas's SIS User ID
    canvas: str = ""
    section: str = field(default="", compare=False)
    listed: bool = False  # a roster has named them
    # Moodle's participant numbers, each with the assignments that came under it.
    participants: dict[str, list[str]] = field(default_factory=dict)
    # Set only on a roster's row, and only if the roster has a team column. `grades.enrollment` stores it.
    team: str | None = field(default=None, compare=False)

    @property
    def name(self) -> str:
        return f"{self.first_name} {self.last_name}".strip()

    @property
    def keys(self) -> list[tuple[str, str]]:
        return [(key, value.casefold()) for key in KEYS if (value := getattr(self, key))]

    def forms(self) -> set[str]:
        return names.forms(names.words(self.name or self.id))

    def contradicts(self, other: Person) -> bool:
        theirs = dict(other.keys)
        return any(theirs.get(key, value) != value for key, value in self.keys)


def same_learner(people: Collection[Person], exact: str = "") -> Person | None:
    """If these are all spellings of one id, the entry to use: the `exact` one, or else the one from the roster."""
    if len({person.id.casefold() for person in people}) != 1:
        return None
    best = min(people, key=lambda p: (p.id != exact, not p.listed, p.id != p.given, -len(p.keys), p.id))
    return best if best.id == exact or not any(best.contradicts(person) for person in people) else None


class People:
    """Everybody whom the course knows. `shared` has the forms of names that were seen on two people, `told` a sentence
    for each match that somebody should look at, and `by_name` the ids that nothing but the name has led to."""

    def __init__(self, known: Iterable[Person] = (), shared: Iterable[str] = ()) -> None:
        self.known: dict[str, Person] = {}
        self.shared = set(shared)
        self.told: list[str] = []
        self.by_name: set[str] = set()
        # The rows that `enrol` has taken, by student ID.
        self.rows: dict[str, Person] = {}
        self._index: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
        for person in known:
            self._note(person)

    def knows(self, label: str) -> bool:
        """Whether the name of a file or folder is somebody's id, key or whole name."""
        return bool(self._labelled(label) or self._named(Person(last_name=label)))

    def is_listed(self, who: Person) -> bool:
        """Whether a student on a roster has this whole name."""
        return any(self.known[one].listed for one in self._named(who))

    def spelling(self, student: str) -> str:
        """The id as the course already spells it, or unchanged if it's new."""
        found = self._one(self._with("id", student.casefold()), exact=student)
        return found.id if found else student

    def meet(self, different: Iterable[Person]) -> None:
        """Note the namesakes among people who are known to be different ones."""
        seen = Counter(form for person in different for form in person.forms())
        self.shared.update(form for form, times in seen.items() if times > 1)

    def enrol(self, roster: list[Person]) -> list[str]:
        """Take in a roster; returns a line for each row that could not be taken."""
        self.meet(roster)
        taken: set[str] = set()
        left = []
        # The surest first, so that a likeness never takes the learner whom another row names exactly.
        for row in sorted(roster, key=lambda row: (not self._keyed(row), not self._named(row), not row.given)):
            try:
                student = self._mentioned(row, taken)
                student = student or self._learn(self._of_row(row, taken) or Person(self._new_id(row)), row).id
                taken.add(student)
                self.rows[student] = row
            except Unclear as error:
                left.append(f"{row.name or row.keys[0][1]}: {error}")
        return left

    def identify(self, sender: Person, assignments: Collection[str], only_known: bool) -> Person:
        """The learner who sent work for these assignments: a new one if need be, unless `only_known`. Else Unclear."""
        is_label = not (sender.canvas or sender.participants)
        found = self._of_label(sender) if is_label else self._one(self._keyed(sender))
        if found and sender.canvas and not found.listed and not names.agree(found.name, sender.name):
            # ann_2026_101_work.ipynb only looks like Canvas's.
            raise Unclear(_(_TAKEN, student=found.id))
        found = found or self._of_name(sender, assignments)
        if found is None and only_known:
            raise Unclear(
                _("This student isn't on the roster. Add them, or import the submission separately with --student.")
            )
        if is_label and NAME.fullmatch(sender.name):
            sender = Person(sender.name, email=sender.name if "@" in sender.name else "")
        return self.assign(found.id if found else self._new_id(sender), sender, assignments)

    def assign(self, student: str, sender: Person, assignments: Collection[str]) -> Person:
        """Note that the sender is the learner with this id."""
        for other in self._index.pop(("canvas", sender.canvas), ()):
            self.known[other].canvas = ""
        person = self._learn(self.known.get(student) or Person(student), sender)
        for number in sender.participants:
            person.participants[number] = sorted({*person.participants[number], *assignments})
        return person

    # Matching

    def _mentioned(self, row: Person, taken: set[str]) -> str:
        """The ID of the student that a team list names with one value under the wrong header, or an empty string.

        Such a row says nothing new about the student, so it mustn't overwrite their name or username."""
        values = [value for value in (row.name, *dict(row.keys).values()) if value]
        if row.team is None or len(values) != 1 or row.participants or row.canvas:
            return ""
        if any(not row.contradicts(self.known[one]) for one in self._keyed(row) | self._named(row)):
            return ""
        found = self._of_label(Person(last_name=values[0]))
        if found and found.id in taken:
            raise Unclear(_(_TAKEN, student=found.id))
        return found.id if found else ""

    def _of_row(self, row: Person, taken: set[str]) -> Person | None:
        if found := self._one(self._keyed(row), exact=row.given):
            same = {key for key, _value in set(row.keys) & set(found.keys)}
            # The rosters of two groups may both count from 1.
            is_same = same - {"given"} or (names.agree(row.name, found.name) and not row.contradicts(found))
            if found.id in taken or not is_same:
                raise Unclear(_(_TAKEN, student=found.id))
            return found
        named = self._named(row)
        fitting = {one for one in named if one not in taken and not row.contradicts(self.known[one])}
        if row.forms() & self.shared and (fitting or not row.keys):
            text = N_(
                "More than one student has this name. Give each a unique ID in the roster. Existing IDs: {names}."
            )
            raise Unclear(_(text, names=", ".join(sorted(named)) or "—"))
        if found := self._one(fitting):
            if set(row.keys) - set(found.keys):
                self.by_name.add(found.id)
            return found
        if others := named - taken:
            text = N_(
                "Treating {name} as a different student from {names} because the email address or ID doesn't match."
            )
            self.told.append(_(text, name=row.name, names=", ".join(sorted(others))))
        usernames = (key.partition("@")[0].casefold() for key in (row.email, row.login))
        alike = self._alike(row) | self._with("id", *usernames)
        free = [p for p in map(self.known.__getitem__, alike) if p.id not in taken and not row.contradicts(p)]
        free = [p for p in free if names.agree(p.name, row.name) and not row.forms() & self.shared]
        return self._likely(row, {p.id for p in free})

    def _of_label(self, sender: Person) -> Person | None:
        if sender.name in self.known:
            return self.known[sender.name]
        found = self._labelled(sender.name)
        # "Ivanov" is one learner's login, and may be the surname of two.
        return self._one(found | self._alike(sender) if found and sender.name.isalpha() else found)

    def _of_name(self, sender: Person, assignments: Collection[str]) -> Person | None:
        named = {one for one in self._named(sender) if not sender.contradicts(self.known[one])}
        alike = named or {one for one in self._alike(sender) if self.known[one].listed}
        alike = {one for one in alike if not sender.contradicts(self.known[one])}
        if sender.canvas and not alike:
            return None
        # Nobody has two participant numbers in one assignment.
        before = {name for one in alike for sent in self.known[one].participants.values() for name in sent}
        if sender.participants and before.intersection(assignments):
            self.shared |= sender.forms()
        if sender.forms() & self.shared or len({one.casefold() for one in named}) > 1:
            raise Unclear(_(NAMESAKES))
        self.by_name |= named
        return self._one(named) or self._likely(sender, alike)

    def _likely(self, who: Person, ids: set[str]) -> Person | None:
        if found := self._one(ids):
            student = f"{found.id} ({found.name})" if found.name else found.id
            text = N_("Matched {name} to {student} because the names are similar. Check that this is the same student.")
            self.told.append(_(text, name=who.name or who.email, student=student))
        return found

    def _one(self, ids: set[str], exact: str = "") -> Person | None:
        if len(ids) > 1:
            if found := same_learner([self.known[one] for one in ids], exact):
                return found
            raise Unclear(
                _("More than one student matches: {names}. Use the exact student ID.", names=", ".join(sorted(ids)))
            )
        return next((self.known[one] for one in ids), None)

    # Looking up

    def _with(self, kind: str, *values: str) -> set[str]:
        return {one for value in values for one in self._index.get((kind, value), ())}

    def _keyed(self, who: Person) -> set[str]:
        found = {one for key in who.keys for one in self._with(*key)} | self._with("id", who.given.casefold())
        # Canvas's login is often the address.
        found |= self._with("email", who.login.casefold()) | self._with("login", who.email.casefold())
        weaker = self._with("id", who.login.casefold(), who.number.casefold())
        weaker |= self._with("participant", *who.participants)
        fitting = (p for p in map(self.known.__getitem__, weaker) if not who.contradicts(p))
        return found or {p.id for p in fitting if names.agree(p.name, who.name)}

    def _labelled(self, label: str) -> set[str]:
        kinds = ("id", "given", "login", "email", "number")
        return {one for kind in kinds for one in self._with(kind, label.casefold())}

    def _named(self, who: Person) -> set[str]:
        return self._with("name", *who.forms())

    def _alike(self, who: Person) -> set[str]:
        """Those whose name has all of these words and more, or two or three of them and no other."""
        words = names.words(who.name)[: names.WORDS_MAX]
        having = sorted((self._index.get(("word", word), set()) for word in words), key=len)
        parts = (form for n in (2, 3) for part in combinations(words, n) for form in names.forms(part))
        return set.intersection(*having) | self._with("name", *parts) if words else set()

    # Remembering

    def _new_id(self, who: Person) -> str:
        offered = (who.id, who.given, who.login.partition("@")[0], who.email.partition("@")[0])
        fit = (one for one in offered if NAME.fullmatch(one) and len(one) <= names.ID_CHARS_MAX)
        stem = next(fit, "") or names.as_id(who.name or who.id or who.keys[0][1])
        ids = (stem if n == 1 else f"{stem}-{n}" for n in count(1))
        return next(one for one in ids if not self._with("id", one.casefold()))

    def _learn(self, person: Person, news: Person) -> Person:
        """A roster corrects what is known; the name of a file only fills gaps."""
        for entry in _entries(person):
            self._index[entry].discard(person.id)
        is_better = news.listed and news.name and (news.first_name or not person.first_name)
        # A list of nothing but names and teams often shortens the names.
        if person.listed and news.team is not None and not news.keys:
            is_better = False
        if is_better or not person.name:
            person.first_name, person.last_name = news.first_name, news.last_name[:VALUE_CHARS_MAX]
        for key in (*KEYS, "section", "listed"):
            if getattr(news, key) and (news.listed or not getattr(person, key)):
                setattr(person, key, getattr(news, key))
        for number in news.participants:
            for other in self._index.pop(("participant", number), ()):
                del self.known[other].participants[number]
            person.participants.setdefault(number, [])
        self._note(person)
        return person

    def _note(self, person: Person) -> None:
        self.known[person.id] = person
        for entry in _entries(person):
            self._index[entry].add(person.id)


def _entries(person: Person) -> list[tuple[str, str]]:
    return [
        ("id", person.id.casefold()),
        *person.keys,
        *(("name", form) for form in person.forms()),
        *(("word", word) for word in names.words(person.name)),
        *(("participant", number) for number in person.participants),
    ]
