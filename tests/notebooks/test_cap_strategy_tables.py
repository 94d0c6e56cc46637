"""What exercise 3.1 says of its kinds of data is what the model holds a strategy to."""

from __future__ import annotations

import re

import pytest

from faultlab.authoring import build
from faultlab.authoring.markdown import language_of
from faultlab.checks.exercises.cap.cap_strategy import review, rules
from faultlab.checks.exercises.cap.cap_strategy.review import KINDS
from faultlab.checks.exercises.cap.plan_schema import strategy_in
from faultlab.models import cap_month as month
from faultlab.models.cap_strategy import CDN, CLINIC, EXAMPLE, GAME, Kind, Needs, System, shortfalls, simulate

LANGUAGES = ("en", "ru")
HEADINGS = {
    "en": ("### Step 1. The game", "### Step 5. A clinic", "### Step 4. One"),
    "ru": ("### Шаг 1. Игра", "### Шаг 5. Клиника", "### Шаг 4. Один"),
}
SYSTEMS = (GAME, CLINIC, CDN)
# Needs that are demanded in a number of their own; the others are said in words.
NUMBERS = ("read_s_max", "write_s_max", "stale_s_max", "age_s_max", "settled_s", "regions_min", "asked_max")


@pytest.fixture(scope="module")
def cells() -> dict[str, list[str]]:
    """The texts of the assignment in each language."""
    found = build.read_source(build.ROOT / "solutions" / "3.1-cap.md", build.ROOT).notebook.cells
    return {language: [cell.source for cell in found if language_of(cell) == language] for language in LANGUAGES}


def text_of(cells: dict[str, list[str]], language: str, heading: str) -> str:
    return next(text for text in cells[language] if text.startswith(heading))


def amounts(text: str) -> set[float]:
    """The numbers of a text, without those in code; milliseconds as seconds."""
    text = re.sub(r"`[^`]*`|100 (?:requests|запросов)", "", text)
    text = re.sub(r"(\d+) (?:to|до) (\d+)( ms| мс)", r"\1\3, \2\3", text)
    found = re.findall(r"(\d+(?:[.,]\d+)?)( ms| мс)?", text)
    return {float(number.replace(",", ".")) / (1000 if unit else 1) for number, unit in found}


def demanded(kind: Kind) -> set[float]:
    return {value for name in NUMBERS if (value := getattr(kind.needs, name)) is not None}


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
def test_the_needs_of_a_kind_of_data_have_the_numbers_of_the_model(
    cells: dict[str, list[str]], language: str, kind: Kind
) -> None:
    (goal,) = re.findall(rf"(?s)\*\*(?:Goal for|Цель для) `{kind.name}`.*?\n\n", "\n\n".join(cells[language]))
    beyond_run = {"trade": {rules.TRADE_STALE_S_MAX}, "takedowns": {review.BRIEF_PARTITION_S, rules.HEADROOM_S}}
    assert amounts(goal) == demanded(kind) | beyond_run.get(kind.name, set())


@pytest.mark.parametrize(("language", "title"), [("en", "The ordinary month"), ("ru", "Обычный месяц")])
def test_the_month_is_described_as_the_model_has_it(cells: dict[str, list[str]], language: str, title: str) -> None:
    (about,) = re.findall(rf"- \*\*{title}.*", "\n".join(cells[language]))
    deploys = [month.DEPLOY_S, len(month.DEPLOY_DAYS)]
    stalls = [len(month.STALL_DAYS), month.STALL_S]
    assert amounts(about) == {*deploys, month.CRASH_S / 60, *stalls}


@pytest.mark.parametrize(("language", "title"), [("en", "Headroom"), ("ru", "Запас")])
def test_the_headroom_is_that_of_the_rules(cells: dict[str, list[str]], language: str, title: str) -> None:
    (about,) = re.findall(rf"- \*\*{title}\..*", "\n".join(cells[language]))
    assert amounts(about) == {100 * rules.BUDGET_HEADROOM, rules.HEADROOM_S}


def test_the_read_intervals_are_those_of_the_model(cells: dict[str, list[str]]) -> None:
    text = "\n".join(cells["en"])
    for name, noun in (("pages", "page"), ("files", "file"), ("takedowns", "key")):
        assert f"a given {noun} about every {month.read_interval_s(KINDS[name], 'us'):.0f} s" in text


def test_no_need_of_the_model_is_without_words() -> None:
    said_in_words = {"reads_answered_in", "writes_answered_in", "reads_whole", "writes_whole", "fresh", "one_order",
                     "none_lost", "cut_s_max", "share_min"}  # fmt: skip
    assert set(Needs.__dataclass_fields__) == said_in_words | set(NUMBERS)


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("system", SYSTEMS, ids=lambda system: system.name)
def test_a_system_is_described_as_the_model_has_it(cells: dict[str, list[str]], language: str, system: System) -> None:
    """Its regions, the shortest and the longest way between two of them, and how long the cuts last."""
    about = text_of(cells, language, HEADINGS[language][SYSTEMS.index(system)]).split("\n\n")[1]
    ways = {min(system.one_way_s.values()), max(system.one_way_s.values())} if system is not CDN else set()
    assert amounts(about) == ways | {cut.to_s - cut.from_s for cut in system.cuts}
    if system is not CDN:
        assert re.findall(r"`(\w+)`", about)[:4] == list(system.regions)


@pytest.mark.parametrize(
    ("changes", "missed"),
    [
        ({}, set()),
        ({"partition_write": "accept"}, set()),
        ({"write_quorum": 1}, {"regions_min"}),
        ({"replicas": ["eu", "us"]}, {"read_s_max", "reads_answered_in"}),
    ],
)
def test_the_strategy_of_the_example_meets_its_needs_and_the_two_others_do_not(
    changes: dict[str, object], missed: set[str]
) -> None:
    strategy = strategy_in({"profile": {"replicas": list(GAME.regions), "write_quorum": 2, **changes}}, EXAMPLE)
    assert {finding.need for finding in shortfalls(simulate(EXAMPLE, strategy, 1))} == missed
