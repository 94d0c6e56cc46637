"""The tables of the chapters: what stands in them is computed, in the reader's language, and fits a narrow window."""

import re

import pytest

from faultlab import i18n
from faultlab.live.postgres.failover import recorded_failovers
from faultlab.live.postgres.steps import LINE_MAX
from faultlab.widgets import (
    approaches_table,
    backoff_table,
    backups_table,
    failovers_table,
    orders_table,
    overload_table,
)


def measured():
    return failovers_table(*recorded_failovers())


TABLES = (approaches_table, backoff_table, overload_table, orders_table, backups_table, measured)


def cells(text):
    """The rows as they are shown, without the title's lines and the ruler."""
    lines = text.split("\n")
    ruler = next(i for i, line in enumerate(lines) if line.startswith("─"))
    return [re.split(r" {2,}", line.strip()) for line in lines[ruler + 1 :]]


@pytest.mark.slow
@pytest.mark.parametrize("make", TABLES, ids=lambda make: make.__name__)
def test_it_fits_a_narrow_window_and_speaks_the_readers_language(make):
    table = make()
    english = repr(table)
    i18n.use_language("ru")
    russian = repr(table)
    for text in (english, russian):
        assert max(map(len, text.split("\n"))) <= LINE_MAX
    assert not re.search("[А-я]", english)
    assert set(re.findall("[A-Za-z]+", russian)) <= {"circuit", "breaker"}  # Russian keeps this term in English
    assert len(table.rows) == len(set(table.rows)) >= 2


def test_other_arguments_give_another_table():
    assert cells(repr(backups_table())) == [
        ["full backups", "100, 100, 100, 100", "1", "100"],
        ["incremental backups", "100, 5, 2, 8", "4", "115"],
        ["differential backups", "100, 5, 7, 15", "2", "115"],
    ]
    assert cells(repr(backups_table(40, [3])))[1:] == [
        ["incremental backups", "40, 3", "2", "43"],
        ["differential backups", "40, 3", "2", "43"],
    ]
    few, many = (backoff_table(clients, runs=2).rows["full jitter"] for clients in (10, 50))
    assert few[0] < many[0] and few[1] < many[1]


def test_a_breaker_that_never_opens_has_no_number():
    assert ["30% errors, breaker outside", "–", "99"] in cells(repr(orders_table()))
