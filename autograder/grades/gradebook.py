"""A fast, read-only view of the gradebook that avoids importing nbgrader, which takes seconds.

The classes here have the attributes that `status.rows` needs, under the same names as nbgrader's. Everything is read in
one transaction, so a concurrent grader never exposes a half-written grade. Only SQLite and PostgreSQL are supported.
"""

import datetime
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import psycopg

ADDRESS = "gradebook.url"  # the name of the file in `grading/` that holds the database URL, if `--db` set one
PATIENCE_S = 5.0  # SQLite's busy timeout (how long to wait for a writer's lock), the same as nbgrader's
# Prefixes of the SQLite errors that mean an outdated schema, such as one from before nbgrader 0.7.
OLDER = ("no such table", "no such column")


class OlderGradebook(Exception):
    """The database's schema doesn't match the installed version of nbgrader."""


@dataclass(frozen=True, slots=True)
class Student:
    id: str
    first_name: str | None
    last_name: str | None
    email: str | None


@dataclass(frozen=True, slots=True)
class Cell:
    name: str
    max_score: float


@dataclass(frozen=True, slots=True)
class Notebook:
    name: str
    grade_cells: list[Cell] = field(default_factory=list)
    task_cells: list[Cell] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class Assignment:
    name: str
    duedate: datetime.datetime | None
    notebooks: list[Notebook] = field(default_factory=list)

    @property
    def max_score(self) -> float:
        cells = (cell for notebook in self.notebooks for cell in (*notebook.grade_cells, *notebook.task_cells))
        return sum((cell.max_score for cell in cells), 0.0)


@dataclass(frozen=True, slots=True)
class Grade:
    name: str
    cell_type: str
    auto_score: float | None
    manual_score: float | None
    extra_credit: float | None
    needs_manual_grade: bool

    @property
    def score(self) -> float:
        """A manual score overrides the automatic one. Extra credit counts only if there's one or the other."""
        base = self.auto_score if self.manual_score is None else self.manual_score
        return 0.0 if base is None else base + (self.extra_credit or 0.0)


@dataclass(frozen=True, slots=True)
class SubmittedNotebook:
    notebook: Notebook
    late_submission_penalty: float
    grades: list[Grade] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class Submission:
    timestamp: datetime.datetime | None
    extension: datetime.timedelta | None
    notebooks: list[SubmittedNotebook] = field(default_factory=list)

    @property
    def late_submission_penalty(self) -> float:
        return sum((notebook.late_submission_penalty for notebook in self.notebooks), 0.0)


@dataclass(frozen=True)
class Gradebook:
    students: list[Student] = field(default_factory=list)
    assignments: list[Assignment] = field(default_factory=list)
    submissions: dict[tuple[str, str], Submission] = field(default_factory=dict)  # by (assignment, student)

    def find_submission(self, assignment: str, student: str) -> Submission:
        """Raises ValueError if there's no such submission, as nbgrader does."""
        try:
            return self.submissions[assignment, student]
        except KeyError:
            raise ValueError(f"No such submission: {assignment} for {student}") from None


def address_in(grading: Path) -> str:
    """Return the URL of this folder's gradebook, in the format of nbgrader's `db_url`."""
    try:
        return (grading / ADDRESS).read_text(encoding="utf-8-sig").strip()
    except OSError:  # it hasn't been moved, or this is a student, who can't read the URL and doesn't need it
        return f"sqlite:///{grading / 'gradebook.db'}"


def name_of(url: str) -> Path:
    """Return a SQLite gradebook's path, or a server database's name."""
    server_database = url.partition("?")[0].rpartition("/")[2]
    return Path(url.partition("sqlite:///")[2] or server_database)


def connect_postgres(url: str) -> psycopg.Connection:
    import psycopg
    from sqlalchemy import make_url

    address = make_url(url)
    return psycopg.connect(**address.translate_connect_args(username="user", database="dbname") | address.query)


def read_postgres(url: str, only: tuple[str | None, str] | None = None) -> Gradebook:
    import psycopg

    with connect_postgres(url) as database:
        database.read_only = True
        database.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
        if not database.execute("SELECT to_regclass('student')").fetchall()[0][0]:  # no tables yet
            return Gradebook()
        return _read(database, only, placeholder="%s")


def read_gradebook(path: Path, only: tuple[str | None, str] | None = None) -> Gradebook:
    """Read a SQLite gradebook with every submission, or `only` the one for an (assignment, student) pair.

    An assignment of None selects all of that student's work, and leaves out the other students. A file without tables
    is an empty gradebook. Raises OlderGradebook or sqlite3.Error."""
    with _read_transaction(path) as database:
        if not database.execute("SELECT count(*) FROM sqlite_master").fetchone()[0]:
            return Gradebook()
        try:
            return _read(database, only, placeholder="?")
        except sqlite3.OperationalError as error:
            if str(error).startswith(OLDER):
                raise OlderGradebook(str(error)) from error
            raise
        except (KeyError, TypeError, ValueError) as error:
            # A dangling foreign key or a bad value. Use SQLite's wording, which `errors.of` reports as corruption.
            raise sqlite3.DatabaseError(f"database disk image is malformed: {error!r}") from error


@contextmanager
def _read_transaction(path: Path) -> Iterator[sqlite3.Connection]:
    """Begin a read transaction. If a killed writer left a hot journal, reconnect with write access to roll it back."""
    for mode in ("ro", "rw"):
        with closing(
            sqlite3.connect(f"{path.absolute().as_uri()}?mode={mode}", timeout=PATIENCE_S, uri=True)
        ) as database:
            database.execute("BEGIN")
            try:
                database.execute("SELECT count(*) FROM sqlite_master")
            except sqlite3.OperationalError as error:
                if mode == "ro" and "readonly" in str(error):
                    continue
                raise
            yield database
            return


STUDENTS = "SELECT id, first_name, last_name, email FROM student ORDER BY last_name, first_name"
ASSIGNMENTS = "SELECT id, name, duedate FROM assignment ORDER BY duedate, name"
NOTEBOOKS = "SELECT id, name, assignment_id FROM notebook"
CELLS = "SELECT id, notebook_id, name, max_score, cell_type FROM {table} JOIN base_cell USING (id)"
SUBMISSIONS = "SELECT id, assignment_id, student_id, timestamp, extension FROM submitted_assignment"
SUBMITTED = "SELECT id, assignment_id, notebook_id, late_submission_penalty FROM submitted_notebook"
GRADES = "SELECT notebook_id, cell_id, auto_score, manual_score, extra_credit, needs_manual_grade FROM grade"


def _read(database: Any, only: tuple[str | None, str] | None, placeholder: str) -> Gradebook:
    """Join the tables in Python, because SQLite takes four times as long for a whole class's grades."""
    # The conditions for `only`. Each one narrows the next table to the children of the previous one's rows.
    assignment_query = f"SELECT id FROM assignment WHERE name = COALESCE({placeholder}, name)"
    submission_filter = f"assignment_id IN ({assignment_query}) AND student_id = {placeholder}"
    notebook_filter = f"assignment_id IN (SELECT id FROM submitted_assignment WHERE {submission_filter})"
    grade_filter = f"notebook_id IN (SELECT id FROM submitted_notebook WHERE {notebook_filter})"

    def select(query: str, condition: str) -> Any:
        return database.execute(f"{query} WHERE {condition}", only) if only else database.execute(query)

    if only and only[0] is None:
        student_rows = database.execute(f"SELECT * FROM ({STUDENTS}) AS everyone WHERE id = {placeholder}", only[1:])
    else:
        student_rows = database.execute(STUDENTS)
    students = [Student(*row) for row in student_rows]
    assignments = {row_id: Assignment(name, _as_datetime(due)) for row_id, name, due in database.execute(ASSIGNMENTS)}
    notebooks = {}
    for row_id, name, assignment_id in database.execute(NOTEBOOKS):
        notebooks[row_id] = Notebook(name)
        assignments[assignment_id].notebooks.append(notebooks[row_id])
    cells = {}
    for table in ("grade_cells", "task_cells"):
        for row_id, notebook_id, name, points, cell_type in database.execute(CELLS.format(table=table)):
            cells[row_id] = name, cell_type
            getattr(notebooks[notebook_id], table).append(Cell(name, points))
    submissions, submission_by_id = {}, {}
    for row_id, assignment_id, student, timestamp, extension in select(SUBMISSIONS, submission_filter):
        submission_by_id[row_id] = Submission(_as_datetime(timestamp), _as_timedelta(extension))
        submissions[assignments[assignment_id].name, student] = submission_by_id[row_id]
    submitted_notebooks = {}
    for row_id, submission_id, notebook_id, penalty in select(SUBMITTED, notebook_filter):
        submitted_notebooks[row_id] = SubmittedNotebook(notebooks[notebook_id], penalty or 0.0)
        submission_by_id[submission_id].notebooks.append(submitted_notebooks[row_id])
    for notebook_id, cell_id, auto, manual, extra, needs_manual in select(GRADES, grade_filter):
        grade = Grade(*cells[cell_id], auto, manual, extra_credit=extra, needs_manual_grade=bool(needs_manual))
        submitted_notebooks[notebook_id].grades.append(grade)
    return Gradebook(students, list(assignments.values()), submissions)


def _as_datetime(value: Any) -> Any:
    if not value:
        return None
    return datetime.datetime.fromisoformat(value) if isinstance(value, str) else value


def _as_timedelta(value: Any) -> datetime.timedelta | None:
    """SQLite has no interval type, so SQLAlchemy stores one as a time relative to the Unix epoch."""
    return _as_datetime(value) - datetime.datetime(1970, 1, 1) if isinstance(value, str) else value
