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
        teams = dict.fromkeys(self.oracle.team, "Red")
        rows = [f"{id_},{id_.title()},Lee,{id_}@x.org,{id_},{teams.get(id_, 'Blue')}" for id_ in self.oracle.students]
        roster = self._table("roster.csv", "student_id,first_name,last_name,email,username,Team", rows)
        faultlab("import", "--roster", str(roster))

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
        notebook.cells[2].source = self.tiny.RIGHT if work.code_points == 5 else self.tiny.WRONG
        notebook.cells[2].source += f"\n# {work.time}"  # unchanged work would keep its earlier time
        notebook.cells[5].source = work.answer or self.tiny.WRITTEN
        return json.dumps(notebook)

    def submit(self, name: str, count: int) -> None:
        """Have `count` students submit or resubmit, and import everyone's work."""
        oracle = self.oracle
        for student in self.rng.sample(oracle.students, count):
            earlier = oracle.work(name, student)
            time = (earlier.time if earlier else DUE[name] - HOUR) + self.rng.choice([1, 2, 25, 30, 55]) * HOUR
            answer = self.rng.choice([BLANK, *["Memory ends.", "I don't know."] * 3])
            oracle.sent[name, student] = Work(time, self.rng.choice([1, 5]), answer)
            if name == SOLO and self.rng.random() < 0.25:  # granted in Moodle
                oracle.extension_days[name, student] = oracle.extension_days.get((name, student), 0) + 1
        self._download(name)
        self._import(*self._downloads[-1])

    def _download(self, name: str) -> None:
        """Individual work comes from Moodle with a worksheet, and team work with a list of times."""
        stem = f"download-{len(self._downloads)}"
        participants, times = [], []
        with zipfile.ZipFile(f"{stem}.zip", "w") as archive:
            for number, student in self.shuffled(list(enumerate(self.oracle.students, start=1))):
                work = self.oracle.sent.get((name, student))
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

    def import_again(self) -> None:
        """Import any earlier download, with or without its times, which must change nothing."""
        name, archive, tables = self.rng.choice(self._downloads)
        self._import(name, archive, self.rng.choice([tables, {}]), is_new=False)
        self.run("grade", name)

    def regrade(self) -> None:
        name, student = self.rng.choice(list(self.oracle.sent))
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
        value = self.oracle.entered[name, student] = self.rng.choice([EXCUSED, 0, 6.5, 9])
        self.run("score", name, "--student", student, value)

    def mark_answers(self) -> None:
        for name, student in self.oracle.sent:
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
