"""No plan setting earns full marks outside the range that its task's `ranges.md` records."""

from dataclasses import replace

import pytest

from autograder.calibration._ranges import table
from autograder.calibration._ranges.search import Search, plans_of
from autograder.calibration._ranges.table import Row
from autograder.calibration.loading import GateError
from tests.answers import tasks

PLAN_TASKS = [name for name, task in tasks().items() if plans_of(task)]
ADVICE = "If that's intended, run `python -m autograder.calibration._ranges --only {}` and review the table."


@pytest.mark.slow
@pytest.mark.parametrize("name", PLAN_TASKS)
def test_no_range_has_widened(name):
    task = tasks()[name]
    assert not list(Search(task).widenings(table.read(task))), ADVICE.format(name)


@pytest.mark.slow
@pytest.mark.thorough
@pytest.mark.parametrize("name", PLAN_TASKS)
def test_the_table_is_up_to_date(name):
    task = tasks()[name]
    recorded = table.read(task)
    assert list(Search(task).measure_all(recorded)) == recorded, ADVICE.format(name)


@pytest.fixture
def stores():
    """A search in which only `recovery.stores` grades the plan, and only two settings vary."""
    task = tasks()["recovery"]
    search = Search(replace(task, objects={"recovery.stores": ["STORES"]}))
    search.settings = {name: search.settings[name] for name in (INTERVAL, "STORES.analytics.wal_archive")}
    return search


INTERVAL = "STORES.analytics.backup_interval"


def test_a_value_just_outside_the_recorded_range_is_reported(stores):
    rows = list(stores.measure_all([]))
    assert rows[0].setting == INTERVAL
    assert rows[0].full_marks.endswith(" to 18 h")  # a daily backup is more than a day old when the next one finishes
    assert not list(stores.widenings(rows))

    narrower = rows[0]._replace(full_marks=rows[0].full_marks.replace("18 h", "12 h"))
    (widening,) = stores.widenings([narrower, *rows[1:]])
    assert widening.startswith(f"{INTERVAL}: 18 h earns full marks")


def test_a_setting_without_a_row_may_not_change(stores):
    assert any(widening.startswith(f"{INTERVAL}: 18 h") for widening in stores.widenings([]))


def test_a_row_for_an_unknown_setting_is_an_error(stores):
    with pytest.raises(GateError, match=r"has no setting STORES\.typo"):
        list(stores.widenings([Row("STORES.typo", "", "1 h")]))
