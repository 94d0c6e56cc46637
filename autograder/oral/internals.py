"""Picks a field or a variable whose value the student has to predict.

Correct solutions return the same results, so anyone who knows the rules can predict those. What they store differs.
"""

import inspect
import re
from typing import NamedTuple

from autograder.oral import probe
from autograder.oral.choices import FIELD, VARIABLE, Choice
from autograder.oral.session import Session
from autograder.oral.simplify import Program, is_round
from faultlab.checks.judging.specs.engine import Engine
from faultlab.checks.judging.specs.spec import Spec
from faultlab.i18n import _

VALUE_CHARS_MAX = 110
GUESSABLE = ("None", "True", "False", "0", "0.0", "[]", "{}", "()", "set()")
# In a namespace of its own, because a test case's helpers could have the same names.
PRELUDE = f"\n_probe = {{}}\nexec({inspect.getsource(probe)!r}, _probe)"


class Internal(NamedTuple):
    question: str
    answer: str


def internal_value(
    session: Session, engine: Engine, lines: Program, outcome: str, own: list[Choice]
) -> Internal | None:
    """Ask for a short value that the last line computes, other than its `outcome`. None if there's no such value."""
    call = re.sub(r"^\w+ = ", "", lines[-1])
    assigned = re.findall(r"^(\w+) = ", "\n".join(lines[:-1]), re.MULTILINE)
    mentioned = [name for name in re.findall(r"\w+", call) if name in assigned]
    target = next(iter(mentioned or assigned), "None")
    if lines[-1].startswith(f"{target} = "):
        return None  # The line replaces the object, so the probe would look at the old one.
    fields = [choice.name for choice in own if choice.kind == FIELD]
    variables = [(choice.scope, choice.name) for choice in own if choice.kind == VARIABLE]
    probed = f"_probe['observe'](lambda: {call}, {target}, {fields}, {variables})"
    # A value can't be predicted if it's random, or if it depends on the queries that the checks run after each line.
    with_queries = [part for line in lines[:-1] for part in engine._expanded(line)]
    stable = _observed(session, engine.spec, [*lines[:-1], probed])
    stable &= _observed(session, engine.spec, [*with_queries, probed])
    literals = "\n".join([lines[0], *(line for choice in own for line in choice.uses)]).replace('"', "'")
    added = {choice.name for choice in own if choice.is_added}

    def interest(observed: tuple[str, str, str]) -> tuple[bool, bool, bool, int]:
        function, name, value = observed
        return value not in GUESSABLE, name in added, not function, len(value)

    for function, name, value in sorted(sorted(stable), key=interest, reverse=True):
        unquoted = re.escape(value.strip("'"))
        repeats_outcome = re.search(rf"(?<![\w.]){unquoted}(?![\w.])", outcome)
        is_literal = len(value) > 3 and value.removesuffix(".0") in literals and bool(function)
        is_readable = len(value) <= VALUE_CHARS_MAX and is_round(value) and "<" not in value  # as in <Lock at 0x7f>
        if repeats_outcome or is_literal or not is_readable:
            continue
        if function:
            question = _("What's the last value of {name} in your {function}()?", name=name, function=function)
            return Internal(question, f"{name} = {value}")
        return Internal(_("What does {name} hold afterward?", name=f"{target}.{name}"), f"{target}.{name} = {value}")
    return None


def _observed(session: Session, spec: type[Spec], program: Program) -> set[tuple[str, str, str]]:
    subject = session.subject()
    subject.forget()
    objects = dict(zip(spec.objects, session.objects, strict=False))
    limit_s = subject.answer_timeout_s / 2  # a line must time out before the whole request does
    results = subject.run_program(program, objects, spec.prelude + PRELUDE, spec.calls_max, limit_s, limit_s, limit_s)
    values, error, _calls = results[-1]
    return set() if error else {(str(function), str(name), str(value)) for function, name, value in values}
