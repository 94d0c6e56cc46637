"""A queue of writes keeps their order through any outage."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from faultlab.models.write_queue import WriteQueue
from tests.sampling import examples


@settings(max_examples=examples(60))
@given(st.lists(st.booleans(), max_size=60))
def test_whatever_fails_each_write_arrives_once_and_in_order(answers):
    arrived, coming = [], iter(answers)

    def send(key, value):
        if not next(coming, True):
            raise ConnectionError
        arrived.append((key, value))

    queue = WriteQueue(send)
    made = [("x", n) for n in range(20)]
    for key, value in made:
        queue.write(key, value)
        assert arrived == made[: len(arrived)]
    while not queue.flush():
        pass
    assert arrived == made


def test_a_full_queue_refuses_and_loses_nothing():
    away = True

    def send(key, value):
        if away:
            raise ConnectionError

    queue = WriteQueue(send, most=2)
    assert [queue.write("x", n) for n in range(2)] == [False, False]
    with pytest.raises(OverflowError, match=r"queue is full \(limit: 2\)"):
        queue.write("x", 3)
    assert list(queue.kept) == [("x", 0), ("x", 1)]
    away = False
    assert queue.write("x", 4)
