"""The report shows every plan as tables that a reader can follow without the exercise."""

from __future__ import annotations

import json
import random
import re
from functools import cache

import pytest

from autograder.reports import portfolio_page
from autograder.reports.portfolio import EXHIBITS
from autograder.reports.portfolio_plans import BACKUP_PLAN, CAP, PLANS, RECOVERY, STORES
from autograder.reports.portfolio_tables import Table
from autograder.reports.portfolio_texts import CAPTIONS
from faultlab.authoring.build import ROOT, in_language, read_source
from faultlab.i18n import speaking


@pytest.fixture(autouse=True)
def english():
    with speaking("en"):
        yield


@cache
def answers(release):
    """The reference answers by cell, as they are now or as a release had them."""
    if release:
        notebooks = json.loads((ROOT / "tests" / "compatibility" / release / "solved.json").read_text("utf-8")).values()
    else:
        notebooks = [in_language(read_source(path), "en").cells for path in (ROOT / "solutions").glob("*.md")]
    cells = [
        cell for notebook in notebooks for cell in notebook if cell["metadata"].get("nbgrader", {}).get("solution")
    ]
    return {portfolio_page.cell_name(cell): cell["source"] for cell in cells}


def words_in(data):
    if isinstance(data, dict):
        return {*data, *words_in(list(data.values()))}
    return {word for item in data for word in words_in(item)} if isinstance(data, list) else {data}


def test_every_answer_that_is_a_dict_has_tables_or_a_drawing():
    dicts = {name for name, source in answers("").items() if re.search(r"(?m)^[A-Z_]+ = \{", source)}
    assert dicts <= {*PLANS, *EXHIBITS["capstone-banking"].documents}
    assert {*PLANS, *CAPTIONS} <= answers("").keys()


@pytest.mark.parametrize("release", ["", "12aa5a4"])
def test_no_key_or_choice_of_a_reference_answer_is_shown_raw(release):
    raw = set()
    for name, plans in PLANS.items():
        namespace = {}
        exec(answers(release)[name], namespace)
        for plan in plans:
            data = json.loads(json.dumps(namespace[plan.name], default=sorted))
            tables = plan.tables(data)
            assert tables, plan.name
            shown = {text for table in tables for row in (table.columns, *table.rows) for text in row}
            shown |= {part for table in tables for part in table.title.split(": ")}
            raw |= {word for word in shown & words_in(data) if re.fullmatch("[a-z_ ]+", word)}
    # Names that the learner chose, and words that explain themselves.
    names = {
        "api",
        "reports",
        "admin",
        "eu",
        "commander",
        "incident commander",
        "operator",
        "platform engineer",
        "database admin",
        "network admin",
        "spokesperson",
    }
    assert raw <= names | {"quarterly"}


def test_similar_entries_share_a_grid_and_a_choice_is_labeled_by_its_key():
    data = {"server": {"fence": True}, "region": {"fence": False, "witness": True}, "sync_standby": "region"}
    assert RECOVERY.tables(data) == [
        Table("", ["", "Fencing", "Witness"], [["Primary crash", "yes", "–"], ["Regional outage", "no", "yes"]]),
        Table("", (), [["Each commit waits for", "the standby in the other region"]]),
    ]


def test_the_learners_comments_become_notes_and_the_starters_do_not():
    source = 'STORES = {\n    # Cheap,\n    # but slow.\n    "analytics": {},\n    "sessions": {},  # "#1"\n}  # hint'
    assert STORES.notes(source, {"}  # hint"}) == ["Analytics: Cheap, but slow.", 'Login sessions: "#1"']


def test_a_plan_is_text_and_anything_else_falls_back_to_code():
    cell = {"id": "cap", "metadata": {}, "source": "# <i>note"}
    page = portfolio_page.tabulated(cell, [{"<i>row": {"<i>key": "<i>value"}, "audit": {"<i>key": 1}}], ())
    assert "<i>" not in page and page.count("&lt;i&gt;") == 6 and CAP.title in page
    for values in (None, [None], [7], [{"audit": {}}], [{"audit": "x" * 30_000}]):
        assert portfolio_page.tabulated(cell, values, ()) == ""


def test_every_value_of_any_nested_data_reaches_a_table():
    generator = random.Random(1)

    def nested(depth):
        if depth == 0 or generator.random() < 0.3:
            return f"value{generator.random()}"
        items = [nested(depth - 1) for _ in range(generator.randrange(9 if depth == 1 else 4))]
        return items if generator.random() < 0.3 else {f"key{generator.randrange(9)}": item for item in items}

    for _ in range(300):
        data = {"plan": nested(4)}
        tables = BACKUP_PLAN.tables(data)
        assert all(len(row) == (len(table.columns) or 2) for table in tables for row in table.rows)
        assert sorted(re.findall(r"value[\d.e-]+", repr(tables))) == sorted(re.findall(r"value[\d.e-]+", repr(data)))
