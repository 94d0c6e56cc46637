"""What makes a printed case readable: round numbers, short lines, and a legend."""

import ast
import builtins
import re
from random import Random

from autograder.calibration import loading
from autograder.oral import cases, listings, simplify
from faultlab.checks import judging
from faultlab.checks.exercises.ledger import cases as ledger_cases
from faultlab.checks.judging.specs.engine import _ENGINES


def built_in_programs():
    checks = [judging.find(name) for task in loading.tasks() for name in task.objects]
    for engine, check in {_ENGINES[check.name]: check for check in checks if check.name in _ENGINES}.items():
        for program in [*engine.visible, *check.hidden_cases(1), *check.hidden_cases(2)]:
            yield engine.spec, program


def test_every_helper_is_in_the_legend_and_breaking_a_line_keeps_its_meaning():
    helpers = set()
    for spec, program in built_in_programs():
        helpers |= set(re.findall(r"(?<![\w.])([a-z]\w*)\(", "\n".join(program))) - {*spec.objects, *vars(builtins)}
        for line in program:
            assert ast.dump(ast.parse(listings.laid_out(line))) == ast.dump(ast.parse(line))
    assert "stub" in helpers
    assert [name for name in helpers if not cases.legend(f"{name}(")] == []


def test_simpler_numbers_keep_their_order_and_their_ties_and_leave_strings_alone():
    def ranks(values):
        return [sorted({0, *values}).index(value) for value in values]

    for seed in range(50):
        rng = Random(seed)
        values = [1 / 64, *(rng.choice([rng.randint(0, 4), rng.randint(0, 256) / 64]) for _value in range(6))]
        lines = [repr(["it's 2.5", 'node "7.25"', *values])]
        variants = [*simplify.with_rounder_numbers(lines), *simplify.renumbered(lines, rng)]
        assert simplify.is_round(variants[-1][0])
        for (line,) in variants:
            first, second, *numbers = ast.literal_eval(line)
            assert (first, second) == ("it's 2.5", 'node "7.25"')
            assert ranks(numbers) == ranks(values), seed


def test_a_listing_loses_its_comments_and_docstrings_but_keeps_its_line_numbers():
    source = '%time 1\r\ndef f():\n    """Doc\n    string."""\n    # why\n    return "ё  # kept"  # gone'
    assert listings.code_lines(source) == ["%time 1", "def f():", "", "", "", '    return "ё  # kept"']


def test_a_payment_case_gets_plain_names_and_keeps_different_ones_apart():
    def strings(lines):
        return [arg for step in ledger_cases.parse(lines) for arg in step.args if isinstance(arg, str)]

    checks = [judging.find(name) for name in judging.names("ledger")]
    for lines in (case for check in checks for seed in range(5) for case in check.hidden_cases(seed)):
        before, after = strings(lines), strings(cases.with_plain_names(lines))
        assert list(map(before.index, before)) == list(map(after.index, after))
        assert all(len(name) < 100 for name in after)
