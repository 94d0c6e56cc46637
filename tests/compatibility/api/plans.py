"""The keys and choices of the plans that learners fill in, in sections such as `[plan DR_PLAN]`.

    /                           the release's reference plan is valid
    /region/ttl                 a key, by its path in the reference plan
    /components/app/way=warm    a choice

No parser lists its vocabulary, so we probe it. A word is accepted if the parser treats it differently from a nonsense
word in the same place. An old key that has become an alias therefore still passes. A vocabulary that applies in several
places is recorded for the first one only.
"""

from __future__ import annotations

import ast
import copy
import json
import re
from collections.abc import Callable, Iterator
from functools import cache
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace
from typing import Any

NONSENSE = "xyzzy"
Place = tuple[str | int, ...]


def at(name: str) -> Any:
    """Look up a name under `faultlab.checks` when it's needed, since early releases lack most of them."""
    module, _, attribute = name.rpartition(".")
    return getattr(import_module(f"faultlab.checks.{module}"), attribute)


def trial(plan: Any) -> Any:
    def fail(message: str) -> None:
        raise ValueError(message)

    return SimpleNamespace(objects=[plan], value=lambda given: given, fail=fail)


def events(case: str) -> Callable[[Any], Any]:
    return lambda plan: [at("hunt.events_of")(at("hunt.CASES")[case], plan)]


def whole(parser: str) -> Callable[[Any], Any]:
    return lambda plan: [at(parser)(plan)]


def dr_plan(plan: Any) -> list[Any]:
    """This parser collects each component's error instead of raising it."""
    parsed = at("judging.dr_plans.plan_in")(plan)
    if parsed is not None and parsed.problems:
        raise ValueError(" ".join(parsed.problems.values()))
    return [parsed]


# Each function returns a list of parsed parts. PREDICTION has no parser of its own: its checks read it.
PARSERS: dict[str, Callable[[Any], Any]] = {
    "CAP_STRATEGY": lambda plan: [at("strategies.strategy_in")(plan, at("strategies.KINDS")[kind]) for kind in plan],
    "POLICIES": lambda plan: [at("retry.policy")(trial(plan), service) for service in plan],
    "BULKHEAD": lambda plan: [at("bulkhead.design_of")(trial(plan))],
    "BACKUP_PLAN": whole("judging.backup_plans.plan_in"),
    "DR_PLAN": dr_plan,
    **{case.upper(): events(case) for case in ("tasks", "replica", "lag", "text", "client")},
    "CAP": lambda plan: [at("judging.bank_plans.choice_in")(plan, kind) for kind in plan],
    "BULKHEADS": whole("judging.bank_plans.bulkheads_in"),
    "STORES": whole("judging.bank_plans.keeping_in"),
    "RECOVERY": whole("judging.bank_plans.recovery_in"),
    "FAILBACK": whole("recovery.order_in"),
    "CALENDAR": whole("recovery.tests_in"),
    "CONSISTENCY": lambda plan: [at("judging.bank_plans.places_in")(plan, tuple(at("consistency.NEEDS")))],
    "ARCHITECTURE": whole("judging.bank_documents.architecture_in"),
    "RUNBOOK": whole("judging.bank_documents.runbook_in"),
    "TESTS": whole("judging.bank_documents.tests_in"),
}


@cache
def code_cells(release: Path) -> list[str]:
    exercises = json.loads((release / "solved.json").read_text("utf-8")).values()
    return [cell["source"] for cells in exercises for cell in cells if cell["cell_type"] == "code"]


@cache
def reference_plans(release: Path) -> dict[str, Any]:
    """The plans in a release's solutions, and the constants next to them, by variable name."""
    plans: dict[str, Any] = {}
    assignment = re.compile(rf"^({'|'.join([*PARSERS, 'PREDICTION'])}) \+?= ", re.MULTILINE)
    for cell in filter(assignment.search, code_cells(release)):
        for statement in ast.parse(cell).body:
            if isinstance(statement, ast.Assign | ast.AugAssign | ast.FunctionDef | ast.Import | ast.ImportFrom):
                exec(ast.unparse(statement), plans)
    return plans


def rejection(name: str, plan: Any) -> str:
    """Why the parser rejects a plan, or "" if it accepts it."""
    try:
        return "the plan counts as empty" if None in PARSERS[name](plan) else ""
    except (ValueError, KeyError) as error:
        # A suggestion depends on the word, which would make a rejected word look accepted.
        return str(error).partition(" Did you mean")[0]


def with_word(plan: Any, place: Place, word: str) -> Any:
    """A copy of `plan` in which `word` is a key of the dict at `place`, or replaces the string there."""
    if not isinstance(plan, dict) and not place:
        return word
    if not place:
        return {**plan, word: plan.get(word)}
    changed = copy.copy(plan) if isinstance(plan, dict) else list(plan)
    changed[place[0]] = with_word(plan[place[0]], place[1:], word)
    return changed


def accepts(name: str, plan: Any, place: Place, word: str) -> bool:
    nonsense = rejection(name, with_word(plan, place, NONSENSE))
    result = rejection(name, with_word(plan, place, word))
    return not result or result != nonsense.replace(NONSENSE, word)


def places(value: Any, place: Place = ()) -> Iterator[tuple[Place, dict[str, Any] | str]]:
    """Every dict and string in a plan."""
    if isinstance(value, dict | str):
        yield place, value
    if isinstance(value, dict | list | tuple):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from places(item, (*place, key))


def vocabulary(name: str, plan: Any, place: Place, value: dict[str, Any] | str) -> tuple[str, ...]:
    """The words accepted at `place`. The candidates come from the error message, which lists what's allowed."""
    message = rejection(name, with_word(plan, place, NONSENSE))
    words = re.findall(r"[a-z_][\w-]*", message)
    phrases = {" ".join(words[start : start + size]) for size in (1, 2, 3) for start in range(len(words))}
    if phrases.isdisjoint(value if isinstance(value, dict) else [value]):
        return ()  # free-form text or names
    return tuple(word for word in sorted(phrases) if NONSENSE not in word and accepts(name, plan, place, word))


def entries(release: Path) -> Iterator[tuple[str, str]]:
    for name, plan in reference_plans(release).items():
        if name not in PARSERS:
            continue
        yield name, "/"
        seen = set()
        for place, value in places(plan):
            words = vocabulary(name, plan, place, value)
            path = "".join(f"/{step}" for step in place) + ("/" if isinstance(value, dict) else "=")
            yield from ((name, path + word) for word in words if words not in seen)
            seen.add(words)


def problem(name: str, entry: str, release: Path) -> str | None:
    plan = reference_plans(release)[name]
    if entry == "/":
        return rejection(name, plan) or None
    path, word = re.fullmatch(r"(.*)[/=](.+)", entry).groups()
    place = tuple(int(step) if step.isdigit() else step for step in path.split("/")[1:])
    return None if accepts(name, plan, place, word) else "rejected"
