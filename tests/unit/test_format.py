"""Durations, money, percentages, and shortened values, in both languages."""

import doctest
import math

import pytest

from faultlab import formatting
from faultlab.i18n import speaking


@pytest.mark.parametrize(
    ("function", "arguments", "english", "russian"),
    [
        (formatting.seconds, [90.5], "90.5 s", "90,5 с"),
        (formatting.seconds, [0.999999], "0.999999 s", "0,999999 с"),
        (formatting.seconds, [1.2345, 2], "1.23 s", "1,23 с"),
        (formatting.duration, [0], "0 s", "0 с"),
        (formatting.duration, [0.25], "250 ms", "250 мс"),
        (formatting.duration, [45.4], "45 s", "45 с"),
        (formatting.duration, [5410], "1 h 30 min", "1 ч 30 мин"),
        (formatting.duration, [7199], "2 h", "2 ч"),
        (formatting.duration, [400 * 86400], "1 year 35 d", "1 год 35 сут"),
        (formatting.duration, [math.inf], "never", "никогда"),
        (formatting.duration, [math.inf, "∞"], "∞", "∞"),
        (formatting.rough_minutes, [0.5], "30 s", "30 с"),
        (formatting.rough_minutes, [59.7], "1 h", "1 ч"),
        (formatting.rough_minutes, [90], "90 min", "90 мин"),
        (formatting.rough_minutes, [90, 60], "1.5 h", "1,5 ч"),
        (formatting.rough_minutes, [0.9999], "1 min", "1 мин"),
        (formatting.rough_minutes, [150], "2.5 h", "2,5 ч"),
        (formatting.calendar_duration, [1, 125], "1 d 2 h 5 min", "1 сут 2 ч 5 мин"),
        (formatting.calendar_duration, [0, 24 * 60 + 30], "24 h 30 min", "24 ч 30 мин"),
        (formatting.latency, [0.1 + 0.2], "300 ms", "300 мс"),
        (formatting.latency, [0.030001], "30.1 ms", "30,1 мс"),
        (formatting.latency, [4.0001], "4.1 s", "4,1 с"),
        (formatting.percent_down, [0.9696], "96.9%", "96,9%"),
        (formatting.percent_down, [0.7 + 0.1], "80%", "80%"),
        (formatting.percent_up, [0.0104], "1.1%", "1,1%"),
        (formatting.percent_up, [0.1 + 0.2], "30%", "30%"),
        (formatting.percent_up, [0], "0%", "0%"),
        (formatting.price, [2430.4], "$2,430", "$2\xa0430"),
        (formatting.money, [123450], "$1,234.50", "1\xa0234,50\xa0$"),
        (formatting.money, [-5], "−$0.05", "−0,05\xa0$"),
    ],
)
def test_a_quantity_is_formatted_in_the_current_language(function, arguments, english, russian):
    for language, expected in (("en", english), ("ru", russian)):
        with speaking(language):
            assert function(*arguments) == expected


def test_an_ellipsis_appears_only_when_something_is_left_out():
    assert [formatting.shorten(text, 3) for text in ("abc", "abcd")] == ["abc", "abc…"]
    assert [formatting.first_few(items, 2) for items in ("", "ab", "abc")] == ["", "a, b", "a, b, …"]
    assert formatting.first_few("abc", 2, separator="; ") == "a; b; …"


def test_a_learners_value_is_shown_briefly_however_large_it_is():
    assert formatting.brief("abc") == "'abc'"
    assert formatting.brief(10**100) == "1" + "0" * 79 + "…"
    assert formatting.brief(10**5000) == "<int>"


def test_the_examples_in_the_docstrings_are_correct():
    with speaking("en"):
        results = doctest.testmod(formatting)
    assert results.attempted and not results.failed
