"""Durations and shares as people write them: clear ones are understood, ambiguous ones are named."""

import random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from faultlab import i18n
from faultlab.formatting import duration
from faultlab.quantities import DAY_S, HOUR_S, MINUTE_S, NotAQuantity, duration_s, share

CLEAR = {
    "30 s": 30, "30s": 30, " 30  sec. ": 30, "0:00:30": 30,
    "30\u00a0с": 30, "５ min": 300, "5 мин": 300, "5 минут": 300,
    "1,5 h": 5400, "1.5 ч": 5400, "0.500 s": 0.5, "0,25 h": 900, "1 h 30 min": 5400, "1h30m": 5400,
    "1 ч 30 мин": 5400,
    "1 000 s": 1000, "1,234.5 s": 1234.5, "1.234,5 с": 1234.5, "<30 s": 30, "≤ 4 hours": 4 * HOUR_S, "до 5 мин": 300,
    "two weeks": 14 * DAY_S, "две недели": 14 * DAY_S, "1 hour and 30 minutes": 5400, "1 h, 30 min": 5400,
    "twice a day": DAY_S / 2, "3 times a day": DAY_S / 3, "2 раза в сутки": DAY_S / 2, "дважды в день": DAY_S / 2,
    "half an hour": 1800, "полчаса": 1800, "daily": DAY_S, "ежедневно": DAY_S, "every 2 weeks": 14 * DAY_S,
    "раз в неделю": 7 * DAY_S, "once a month": 365 / 12 * DAY_S, "7 years": 7 * 365 * DAY_S, "7 лет": 7 * 365 * DAY_S,
    "1 mo": 365 / 12 * DAY_S,
    "hour": HOUR_S, "каждые 3 часа": 3 * HOUR_S, "0": 0, "250 ms": 0.25, "quarterly": 91 * DAY_S, "35 дн.": 35 * DAY_S,
}  # fmt: skip
UNCLEAR = {
    "0:30": "0 min 30 s or 0 h 30 min", "1,500 h": "1.5 or 1500", "5 m": "minutes or months",
    "5 м": "minutes or months",
    "30": "no unit", "1-2 h": "range", "5 – 10 мин": "range", "5 min to 10 min": "range", "soon": "isn't a duration",
    "": "isn't a duration",
    "5 parsecs": "isn't a duration", "-5 min": "isn't a duration", "1 h 1 h": "isn't a duration",
    "5000 years": "1,000 years",
    "9" * 90: "too long", "h 5": "isn't a duration", "1e3 s": "isn't a duration",
    "nan": "isn't a duration", "5 min!": "isn't a duration",
    "P1D": '"P1D" isn', "1M": '"1M" could mean minutes or months. Use "1 min" or "1 mo".', "1-2 H": '"1-2 H" is a',
    "Five Thousand": '"Five Thousand"', "5000 Y": '"5000 Y"',
}  # fmt: skip


@pytest.mark.parametrize("text", CLEAR)
def test_what_is_clear_is_understood(text):
    assert duration_s(text) == pytest.approx(CLEAR[text])


@pytest.mark.parametrize("text", UNCLEAR)
def test_what_is_not_is_named_in_one_line(text):
    with pytest.raises(NotAQuantity) as error:
        duration_s(text)
    assert UNCLEAR[text] in str(error.value) and "\n" not in str(error.value) and len(str(error.value)) < 200


@pytest.mark.parametrize("value", [30, 1.5, None, True, [], float("nan"), float("inf")])
def test_a_value_that_is_no_text_needs_a_unit(value):
    with pytest.raises(NotAQuantity):
        duration_s(value)


UNITS = [(1, "s"), (1, "сек"), (MINUTE_S, "min"), (MINUTE_S, "минуты"), (HOUR_S, "h"), (HOUR_S, "ч"), (DAY_S, "days"),
         (DAY_S, "суток"), (7 * DAY_S, "нед")]  # fmt: skip


@given(st.integers(0, 10**6))
def test_every_way_of_writing_a_duration_is_read_alike(seed):
    rng = random.Random(seed)
    number = rng.choice([rng.randint(1, 999), rng.randint(1, 99) + 0.5, rng.randint(1, 9) + 0.25])
    unit_s, word = rng.choice(UNITS)
    written = f"{number:g}".replace(".", rng.choice(".,"))
    before = rng.choice(["", "every ", "< "])
    assert duration_s(f"{before}{written}{rng.choice(['', ' ', ' '])}{word}") == pytest.approx(number * unit_s)


@given(st.text(max_size=80))
def test_whatever_is_typed_is_a_number_of_seconds_or_one_line(text):
    for read in (duration_s, share):
        try:
            assert 0 <= read(text) < 1e12
        except NotAQuantity as error:
            assert len(str(error).splitlines()) <= 1 or any(c in text for c in "\n\r\v\f\x1c\x1d\x1e\x85\u2028\u2029")


def test_a_number_too_long_to_be_written_is_refused_too():
    with pytest.raises(NotAQuantity, match="no unit"):
        duration_s(10**5000)


def test_a_share_is_a_part_of_the_whole():
    assert [share(value) for value in (0.5, "50%", "0,5", "50 %", "100%", 1, "50 процентов")] == [0.5] * 4 + [1, 1, 0.5]
    for value, why in (
        (50, "Did you mean"),
        ("50", "Did you mean"),
        ("150%", "isn't a percentage"),
        ("101 процент", "isn't a percentage"),
        ("half", "isn't a percentage"),
        (None, "isn't a percentage"),
    ):
        with pytest.raises(NotAQuantity, match=why):
            share(value)


@settings(deadline=None)  # the first Russian sentence waits for its catalogues
@given(st.floats(1, 1e9), st.sampled_from(["en", "ru"]))
def test_what_is_said_can_be_read_again(seconds, language):
    i18n.use_language(language)
    try:
        assert duration_s(duration(seconds)) == pytest.approx(seconds, rel=0.05, abs=0.5)
    finally:
        i18n.use_language("en")
