"""Rendering and parsing the lines of a test case."""

import math
import random

import pytest

from faultlab.checks.judging.specs.templates import Code, Template
from faultlab.errors import HTTPError

CALL = Template("{target}.call({first}, *{rest}, key={key}, **{options})")


def value(rng, depth=0):
    atoms = [None, True, 0, -3, 2.5, -math.inf, "", "a, b)", "{key}", "'\"\\\n", "ё", Code("a"), Code("HTTPError(503)")]
    if depth > 2 or rng.random() < 0.6:
        return rng.choice(atoms)
    items = [value(rng, depth + 1) for _ in range(rng.randint(0, 3))]
    return rng.choice([items, tuple(items), dict(enumerate(items))])


@pytest.mark.parametrize("seed", range(5))
def test_parsing_a_rendered_line_gives_the_values_back(seed):
    rng = random.Random(seed)
    for _ in range(100):
        values = {"target": Code("x"), "first": value(rng), "key": value(rng)}
        values["rest"] = [value(rng) for _ in range(rng.randint(0, 2))]
        values["options"] = {name: value(rng) for name in rng.sample("abc", rng.randint(0, 2))}
        line = CALL.render(values)
        assert CALL.match(line, as_code=True) == values
        assert CALL.render(CALL.match(line, as_code=True)) == line


@pytest.mark.parametrize("seed", range(5))
def test_a_corrupted_line_is_parsed_or_rejected_but_never_raises(seed):
    rng = random.Random(seed)
    for _ in range(200):
        line = list("x.call([1, {'a': -2}], HTTPError(503), key=(3,), b=None)")
        for _ in range(rng.randint(1, 3)):
            line[rng.randrange(len(line))] = rng.choice(["", "*", "**", "(", "[", "-", "'", ",", "x", "\0", "="])
        found = CALL.match("".join(line))
        assert found is None or set(found) == {"target", "first", "rest", "key", "options"}


def test_an_exception_is_built_but_no_other_call_is():
    template = Template("f({x})")
    error = template.match("f(HTTPError(429, retry_after_s=5))")["x"]
    assert (type(error), error.status, error.retry_after_s) == (HTTPError, 429, 5)
    assert [template.match(line) for line in ("f(print(1))", "f(subclass(1))", "f(1, 2)", "g(1)")] == [None] * 4


def test_a_repeated_placeholder_has_one_value():
    template = Template("{a}.merge({a})")
    assert (template.match("x.merge(x)"), template.match("x.merge(y)")) == ({"a": "x"}, None)
