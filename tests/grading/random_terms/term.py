"""The events of a random term. Each one goes through Faultlab's commands, and is told to the oracle."""

import json
import random
import zipfile
from datetime import timedelta
from pathlib import Path

from nbgrader.utils import compute_checksum

from autograder.lms.imports.importing import import_work
from autograder.manual_grading import handlers
from tests.commands import faultlab
from tests.grading.random_terms.oracle import BLANK, DUE, EXAM, EXCUSED, PAIR, SOLO, Oracle, Work
from tests.grading.roster import moodle

HOUR = timedelta(hours=1)


class Term:
    """`seed` decides what happens. `order` decides only the names, and the order of files, rows, and grading."""

    def __init__(self, tiny, seed: int, order: int) -> None:
        self.tiny = tiny
        self.rng, self._order = random.Random(seed), random.Random(order)
        self.oracle = Oracle(self.rng, sorted(["ann", "bob", "cat"], reverse=order % 2 == 1))
        self._uses_canvas = seed % 2 == 0
        self._downloads: list[tuple[str, Path, dict[str, Path]]] = []
        for name in DUE:
            for language in ("en", "ru"):
                tiny.write(tiny.root / "exercises" / language / name / f"{name}.ipynb", self._released(name, language))
        self._write_syllabus()
        self._import_roster()

    def _import_roster(self, *options: str) -> None:
        teams = dict.fromkeys(self.oracle.team, "Red")
        rows = [f"{id_},{id_.title()},Lee,{id_}@x.org,{id_},{teams.get(id_, 'Blue')}" for id_ in self.oracle.students]
        roster = self._table("roster.csv", "student_id,first_name,last_name,email,username,Team", rows)
        self.run("import", "--roster", roster, *options)

    def shuffled(self, items) -> list:
        return self._order.sample(list(items), len(items))

    def _table(self, name: str, header: str, rows: list[str]) -> Path:
        Path(name).write_text("\n".join([header, *self.shuffled(rows)]))
        return Path(name)

    def _write_syllabus(self) -> None:
        rules = self.oracle
        lines = [f"use = {list(DUE)}", "timezone = 'Asia/Tokyo'", f"drop_lowest = {rules.drop_lowest}", "[late]"]
        for key in ("percent_per_day", "max_percent", "grace_minutes", "free_days"):
            lines.append(f"{key} = {getattr(rules, key)}")
        for name, weight in rules.weights.items():
            lines += [f"[assignments.{name}]", f"weight = {weight}", f"full_credit = {rules.full_credit}"]
            lines.append(f"droppable = {json.dumps(name in rules.droppable)}")
            lines += (
                ["points = 10"] if name == EXAM else [f"due = '{DUE[name]}'", f"teams = {json.dumps(name == PAIR)}"]
            )
        Path("course.toml").write_text("\n".join(lines))

    def _released(self, name: str, language: str = "en"):
        notebook = self.tiny.assignment(language)
        for cell in notebook.cells[2:]:  # an import recognizes an assignment by its cells
            cell.id = cell.metadata.nbgrader.grade_id = f"{name}-{cell.id}"
            cell.metadata.nbgrader.checksum = compute_checksum(cell)
        return notebook

    def _notebook(self, name: str, work: Work) -> str:
        notebook = self._released(name)
        if not work.code_points:
            return json.dumps(notebook)
        notebook.cells[2].source = self.tiny.RIGHT if work.code_points == 5 else self.tiny.WRONG
        notebook.cells[2].source += f"\n# {work.time}"  # unchanged work would keep its earlier time
        notebook.cells[5].source = work.answer or self.tiny.WRITTEN
        return json.dumps(notebook)

    def submit(self, name: str, count: int) -> None:
        """Have `count` students submit or resubmit, and import everyone's work."""
        for student in self.rng.sample(self.oracle.students, count):
            self._write_work(name, student)
        self._download(name)
        self._import(*self._downloads[-1])

    def _write_work(self, name: str, student: str) -> None:
        oracle = self.oracle
        earlier = oracle.versions(name, student)
        everyones = [work for other in oracle.students for work in oracle.sent[name, other]]
        time = (earlier[-1].time if earlier else DUE[name] - HOUR) + self.rng.choice([1, 2, 25, 30, 55]) * HOUR
        while name == PAIR and time in {work.time for work in everyones}:  # any two students may become a team
            time += HOUR
        answer = self.rng.choice([BLANK, *[f"Memory ends, says {student}.", f"I don't know, says {student}."] * 3])
        work = Work(time, self.rng.choice([1, 5]), answer)
        # A second untouched notebook would be unchanged work, which keeps its earlier time.
        if self.rng.random() < 0.2 and all(work.code_points for work in everyones):
            work = Work(time, 0, BLANK)
        oracle.sent[name, student].append(work)
        if name == SOLO and self.rng.random() < 0.25:  # granted in Moodle
            oracle.extension_days[name, student] = oracle.extension_days.get((name, student), 0) + 1

    def submit_badly(self, name: str, check) -> None:
        """Have a student submit. The first import has corrupted or mismatched files, and `check` runs after it."""
        student = self.rng.choice(self.oracle.students)
        _name, old_archive, old_tables = [download for download in self._downloads if download[0] == name][-1]
        self._write_work(name, student)
        self._download(name)
        _name, archive, tables = self._downloads[-1]
        mishaps = [(self._truncated(archive, student), tables), (archive, {})]
        if name == SOLO:  # only Moodle's files show that they come from different moments
            mishaps += [(archive, old_tables), (old_archive, tables)]
        self._import(name, *self.rng.choice(mishaps), is_new=False)
        self.grade()
        check()
        self._import(name, archive, tables)

    def _truncated(self, archive: Path, student: str) -> Path:
        with zipfile.ZipFile(archive) as source, zipfile.ZipFile(f"cut-{archive}", "w") as target:
            for entry in source.infolist():
                data = source.read(entry)
                target.writestr(entry, data[: len(data) // 2] if student in entry.filename.lower() else data)
        return Path(f"cut-{archive}")

    def _download(self, name: str) -> None:
        """Individual work comes from Moodle with a worksheet, and team work with a list of times."""
        stem = f"download-{len(self._downloads)}"
        participants, times = [], []
        with zipfile.ZipFile(f"{stem}.zip", "w") as archive:
            for number, student in self.shuffled(list(enumerate(self.oracle.students, start=1))):
                work = max(self.oracle.sent[name, student], default=None)
                hours = (work.time - DUE[name]) // HOUR if work else None
                extension = 24 * self.oracle.extension_days.get((name, student), 0)
                participants.append(moodle.Sent(student, number, hours, extension=extension))
                if work:
                    path = self._path(name, student, number, hours, is_late=hours > extension)
                    archive.writestr(
                        zipfile.ZipInfo(f"{path}.ipynb", work.time.timetuple()[:6]), self._notebook(name, work)
                    )
                    times.append(f"{student},{work.time}")
        if name == SOLO:
            moodle.worksheet(self.shuffled(participants), path=f"{stem}.csv")
            tables = {"roster": Path(f"{stem}.csv")}
        else:
            tables = {"times": self._table(f"{stem}.csv", "student,submitted", times)}
        self._downloads.append((name, Path(f"{stem}.zip"), tables))

    def _path(self, name: str, student: str, number: int, hours: int, is_late: bool) -> str:
        if name == SOLO:
            return f"{student.title()} Lee_{number}_assignsubmission_file/x"
        if self._uses_canvas:
            mark = "_LATE" if is_late else ""
            upload_id = 9000 + 10 * hours + number
            return f"lee{student}{mark}_{500 + number}_{upload_id}_x"
        return student

    def _import(self, name: str, archive: Path, tables: dict[str, Path], is_new: bool = True) -> None:
        report = import_work(self.tiny.course(), archive, assignment=name, **tables)
        print("import", archive, *tables, *report.told, *report.left, sep="\n  ")
        assert not (is_new and report.left)

    def run(self, *arguments) -> None:
        print(*arguments, "\n", faultlab(*map(str, arguments)))

    def grade(self) -> None:
        for name in self.shuffled(DUE):
            self.run("grade", name)

    def confirm_entries(self) -> None:
        """An entry waits once its notebook has changed. Typing it again confirms it."""
        for (name, student), value in self.oracle.entered.items():
            self.run("score", name, "--student", student, value)
        for (name, student), points in self.oracle.adjustments.items():
            self.run("score", name, "--student", student, "--adjust", points)

    def regroup(self) -> None:
        oracle = self.oracle
        oracle.team = self.rng.choice([oracle.students[1:], oracle.students[::2]])
        self._import_roster("--assignment", PAIR)
        # A mark follows the work that it was given for.
        for (name, _marked, answer), mark in list(oracle.marks.items()):
            for student in oracle.students if name == PAIR else ():
                if (work := oracle.work(PAIR, student)) and work.answer == answer:
                    oracle.marks.setdefault((name, student, answer), mark)
        for student in oracle.students:
            if not oracle.work(PAIR, student) and oracle.adjustments.pop((PAIR, student), None):
                self.run("score", PAIR, "--student", student, "--clear")

    def lose_gradebook(self) -> None:
        Path("grading/gradebook.db").unlink()

    def import_again(self) -> None:
        """Import any earlier download, with or without its times, which must change nothing."""
        name, archive, tables = self.rng.choice(self._downloads)
        self._import(name, archive, self.rng.choice([tables, {}]), is_new=False)

    def _graded(self) -> list[tuple[str, str]]:
        return [(name, student) for name in DUE for student in self.oracle.students if self.oracle.work(name, student)]

    def regrade(self) -> None:
        name, student = self.rng.choice(self._graded())
        self.run("grade", name, "--again", "--student", student)

    def extend(self) -> None:
        name, student = self.rng.choice(list(DUE)), self.rng.choice(self.oracle.students)
        members = self.oracle.members(name, student)
        days = max(self.oracle.extension_days.get((name, member), 0) for member in members) + self.rng.randint(1, 2)
        self.oracle.extension_days[name, student] = days
        self.run("deadline", name, "--extend", f"{days}d", "--student", student)

    def enter_score(self) -> None:
        name, student = self.rng.choice([SOLO, PAIR, EXAM]), self.rng.choice(self.oracle.students)
        if self.oracle.entered.pop((name, student), None) is not None:
            self.run("score", name, "--student", student, "--clear")
            return
        self.oracle.adjustments.pop((name, student), None)
        value = self.oracle.entered[name, student] = self.rng.choice([EXCUSED, 0, 6.5, 9])
        self.run("score", name, "--student", student, value)

    def enter_exam(self) -> None:
        for student in self.oracle.students:
            if self.rng.random() < 0.8:
                value = self.oracle.entered[EXAM, student] = self.rng.choice([0, 7, 9.5])
                self.run("score", EXAM, "--student", student, value)

    def adjust(self) -> None:
        name, student = self.rng.choice(self._graded())
        if (name, student) not in self.oracle.entered:
            points = self.oracle.adjustments[name, student] = self.rng.choice([-2, 1.5, 4])
            self.run("score", name, "--student", student, "--adjust", points)

    def mark_answers(self) -> None:
        for name, student in self._graded():
            answer, members = self.oracle.work(name, student).answer, self.oracle.members(name, student)
            if answer == BLANK or self.rng.random() < 0.3:
                continue
            mark = self.rng.choice([0, 2.5, 4, 5])
            request = {
                "assignment": name,
                "notebook": name,
                "name": f"{name}-why",
                "view": "v",
                "student": min(members),
            }
            _code, opened = handlers.respond(self.tiny.root, "open", request, "grader")
            request |= {"version": opened["version"], "grade": {"score": mark, "comment": f"Worth {mark}."}}
            assert handlers.respond(self.tiny.root, "save", request, "grader")[0] == 200
            self.oracle.marks |= {(name, member, answer): mark for member in members}
