"""The searches for limits in a learner's code find a number however Python compiles it."""

import pytest

from faultlab.checks.runtime.constants import constants_in
from faultlab.checks.runtime.sql_batches import numbers_in


@pytest.mark.parametrize("number", [64, 700])
@pytest.mark.parametrize("expression", ["len(rows) < {}", "rows[:{}]", "rows[-{}:]", "lambda: rows in (None, {})"])
def test_a_limit_is_found(expression, number):
    names = {"__name__": "answer"}
    exec(f"class Service:\n    def relay(self, rows):\n        return {expression.format(number)}", names)
    assert constants_in(names["Service"]) == [number]
    assert numbers_in(names["Service"](), ["relay"]) == [number]
