"""Writes the files that Moodle's assignment page offers for download."""

import csv
import json
import zipfile
from datetime import datetime, timedelta
from pathlib import Path
from typing import NamedTuple

from autograder.submissions import timestamps
from autograder.workflow.schedule import Schedule

DUE = datetime(2026, 3, 2, 23, 59)
SETTINGS = """timezone = "America/New_York"
[late]
percent_per_day = 10
max_percent = 50
[assignments.counter]
due = "2026-03-02"
weight = 1
"""
HEADERS = {
    "en": "Identifier,Full name,Email address,Status,Group,Due date,Grade,Maximum grade,Grade can be changed,"
    "Last modified (submission),Last modified (grade),Feedback comments",
    "ru": "Идентификатор,Полное имя,Адрес электронной почты,Статус,Группы,Последний срок сдачи,Оценка,"
    "Максимальная оценка,Оценка может быть изменена,Последнее изменение (ответ),Последнее изменение (оценка),Отзыв",
}
MONTHS = "января февраля марта апреля мая июня июля августа сентября октября ноября декабря"


class Sent(NamedTuple):
    """Times are in hours after the due date."""

    student: str
    number: int
    at: float | None
    label: str = "final"
    extension: float = 0
    override: float = 0
    group: str = ""


def date(time, language="en"):
    if language == "ru":
        return f"вторник, {time.day} {MONTHS.split()[time.month - 1]} {time:%Y, %H:%M}"
    return f"{time:%A}, {time.day} {time:%B %Y}, {time.hour % 12 or 12}:{time:%M %p}"


def worksheet(rows, language="en", ahead=0, anonymous=False, maximum="10.00", path="worksheet.csv"):
    """`ahead` is how many hours the teacher's zone is ahead of the course's."""

    def at(hours):
        return date(DUE + timedelta(hours=hours + ahead), language)

    def say(english, russian):
        return english if language == "en" else russian

    table = [HEADERS[language].split(",")]
    for row in rows:
        status = [say("Submitted for grading", "Отправлено для оценивания")]
        late = (row.at or 0) - (row.extension or row.override)
        if late > 0:
            amounts = zip(divmod(late, 24), say(("days", "hours"), ("дн.", "час.")), strict=True)
            amount = " ".join(f"{count} {unit}" for count, unit in amounts if count)
            status.append(say(f"{amount} late", f"Срок выполнения закончился {amount} назад"))
        if row.extension:
            status.append(say("Extension granted until: ", "Продлено до: ") + at(row.extension))
        who = [say("Participant ", "Участник") + str(row.number), f"{row.student.title()} Lee", f"{row.student}@x.org"]
        grade = ["", maximum, say("Yes", "Да"), "-" if row.at is None else at(row.at), "-", "Good"]
        table.append([*who, " - ".join(status) + " -  - ", row.group, at(row.override), *grade])
    shown = {1: not anonymous, 2: not anonymous, 4: any(r.group for r in rows), 5: any(r.override for r in rows)}
    with open(path, "w", encoding="utf-8-sig", newline="") as file:
        csv.writer(file).writerows([cell for i, cell in enumerate(row) if shown.get(i, True)] for row in table)
    return "--roster", path


def download(school, rows, anonymous=False):
    folders = {}
    for row in rows:
        own = f"Participant_{row.number}" if anonymous else f"{row.student.title()} Lee_{row.number}"
        group = row.group if row.group == "Default group" else f"{row.group}_{len(row.group)}"
        if row.at is not None:
            folders[group if row.group else own] = row
    with zipfile.ZipFile("moodle.zip", "w") as archive:
        for folder, row in folders.items():
            time = (DUE + timedelta(hours=row.at)).timetuple()[:6]
            entry = zipfile.ZipInfo(f"{folder}_assignsubmission_file/x.ipynb", time)
            archive.writestr(entry, json.dumps(school.work(row.label)))
    return "moodle.zip"


def exported(school, column="Grade"):
    """The filled-in worksheet's grades by identifier, and the command's output."""
    said = school("export", "--worksheet", "--assignment", "counter", "filled.csv")
    with open("filled.csv", encoding="utf-8-sig") as file:
        return {next(iter(row.values())): row[column] for row in csv.DictReader(file)}, said


def stored():
    files = (path for path in Path("grading").rglob("*") if path.is_file())
    return {path: path.read_bytes() for path in files if not path.name.endswith((".lock", "log.txt"))}


def late_days(school):
    """By student. It's None for undated work."""
    schedule, days = Schedule(school.course(), "counter"), {}
    for folder in Path("grading/submitted").glob("*/counter"):
        time = timestamps.settle_time(folder)
        late = schedule.lateness(folder.parent.name, time)
        days[folder.parent.name] = time and (late.days_started if late else 0)
    return days


def times(rows):
    Path("times.csv").write_text(f"student,submitted,due\n{rows}\n", encoding="utf-8")
    return "--times", "times.csv", "--assignment", "counter"
