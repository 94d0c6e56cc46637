"""What a check needs when it runs only in the learner's notebook, because its step has no points."""

from dataclasses import replace
from typing import TypeVar

from faultlab.checks.judging import Check, Result, Spec, find
from faultlab.checks.judging.in_kernel import judge_here
from faultlab.checks.judging.specs.engine import add_spec
from faultlab.checks.judging.specs.spec import show
from faultlab.i18n import _

SEEDS = 8

SpecType = TypeVar("SpecType", bound=type[Spec])


def ungraded(spec: SpecType) -> SpecType:
    """Register a specification with its generated cases among its examples, since no grader will ever run them."""
    add_spec(spec, _without_hidden_cases)
    return spec


def _without_hidden_cases(check: Check) -> Check:
    generated = [case for seed in range(SEEDS) for case in check.hidden_cases(seed)]
    return replace(check, examples=[*check.examples, *generated], generate=None, hidden=0)


def decision(spec: Spec, rule: str, method: str, result: Result) -> bool:
    """Return the answer to a yes-or-no question. A forgotten `return` must not pass for a no."""
    value = spec.value_of(rule, result)
    message = _("{method} must return True or False, but it returned {value}.", method=method, value=show(value))
    spec.require(rule, value in (True, False), message)
    return bool(value)


def passes(name: str, *answers: object) -> bool:
    """Run a check without a card, for a later drill that builds on its answers. Print the reason if it fails."""
    by_name = {f"answer_{position}": answer for position, answer in enumerate(answers)}
    verdict = judge_here(find(name), list(by_name), by_name, scope={}, hidden=False)
    if not verdict:
        print("✗", verdict.message)
    return bool(verdict)
