"""The hours in the index and the chapters match the formula in docs/contributing/chapters.md."""

import math
import re

import pytest

from faultlab.authoring import build, explanations
from tests.notebooks.cells import required

WORDS_MAX = 5500
SLACK_MIN = 10  # so much over a half hour is not the next one yet
CHAPTERS = sorted(path.stem for path in (build.ROOT / build.CHAPTERS).glob("[3c]*.md"))


def minutes(chapter: str) -> float:
    """100 words a minute, 5 minutes for a panel, 10 for a drill, 2 for another cell, and 1 for a review question."""
    cells = required(chapter, "en")
    text = [cell.source for cell in cells if cell.cell_type == "markdown"]
    panels = [cell for cell in cells if cell.cell_type == "code" and re.search(r"^\w+_panel\(", cell.source, re.M)]
    drills = [cell for cell in cells if cell.cell_type == "code" and re.search(r"^oncall_drill\(", cell.source, re.M)]
    questions = sum(len(re.findall(r"^\d+\. .*\?$", source, re.M)) for source in text)
    others = len(cells) - len(text) - len(panels) - len(drills)
    return words(text) / 100 + 5 * len(panels) + 10 * len(drills) + 2 * others + questions


def words(text: list[str]) -> int:
    return sum(len(explanations.unfold(source).split()) for source in text)


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_the_hours_of_a_chapter_are_those_that_it_takes(chapter):
    half_hours = math.ceil((minutes(chapter) - SLACK_MIN) / 30)
    promised = re.search(rf"\({chapter}\.ipynb\) \|[^|]*\| (\S+) h \|", index()).group(1)
    assert promised == f"{half_hours / 2:g}–{half_hours / 2 + 1:g}"
    row = next(cell.source for cell in required(chapter, "en") if "**Time**" in cell.source)
    assert f"**Time** | {promised} hours for this notebook" in row


@pytest.mark.parametrize("chapter", CHAPTERS)
@pytest.mark.parametrize("language", build.LANGUAGES)
def test_what_has_to_be_read_has_at_most_5500_words(chapter, language):
    assert words([cell.source for cell in required(chapter, language) if cell.cell_type == "markdown"]) <= WORDS_MAX


def exercise_text(name):
    return (build.ROOT / "solutions" / f"{name}.md").read_text("utf-8")


def step_hours(name, tasks="(?!Optional)"):
    total, is_counted = 0, False
    for level, title in re.findall(r"^(###?) ([A-Z][a-z].*)", exercise_text(name), re.M):
        if level == "##":
            is_counted = re.match(tasks, title)
        if is_counted and not title.startswith("Optional"):
            total += sum(map(int, re.findall(r"(\d+) min\b", title)))
    return total / 60


@pytest.mark.parametrize("name", [*CHAPTERS, "capstone-ledger"])
def test_an_exercise_its_chapter_and_the_index_give_one_range_that_covers_its_steps(name):
    low, high = re.search(r"([\d.]+) to ([\d.]+) hours", exercise_text(name)).groups()
    assert 0 < step_hours(name) <= float(low)
    chapter = name.replace("ledger", "banking")
    assert f" {low}–{high} h" in re.search(rf"\({chapter}\.ipynb\) \|.*", index())[0]
    assert any(f" {low}–{high} hours" in cell.source for cell in required(chapter, "en") if "**Time**" in cell.source)


def test_the_whole_course_and_the_short_path_add_up():
    without_optional = re.sub(r".*\(optional\)\].*", "", index())
    ends = zip(*re.findall(r"([\d.]+)–([\d.]+) h\b", without_optional), strict=True)
    low, high = (5 * round(sum(map(float, hours)) / 5) for hours in ends)
    assert f"about {low}–{high} hours" in index()
    path = {"3.2-resilience": "Warm-up|Task 1", "3.3-backup": "Task 3", "capstone-ledger": "Task [1-4]"}
    hours = sum(minutes(name.replace("ledger", "banking")) / 60 + step_hours(name, path[name]) for name in path)
    assert f"about {round(hours)} hours" in index()


@pytest.mark.parametrize("name", CHAPTERS)
def test_only_exercises_that_follow_the_tutorial_need_it(name):
    if index().index(f"({name}.ipynb)") < index().index("(laboratory.ipynb)"):
        assert "laboratory.ipynb" not in exercise_text(name)


def index() -> str:
    return " ".join(cell.source for cell in required("index", "en") if cell.cell_type == "markdown")
