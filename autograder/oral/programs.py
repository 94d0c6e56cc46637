"""Cases to predict for objects and functions, whose test cases are short programs.

The best case is one that the student's code gets wrong, because the rules alone predict a different outcome. Otherwise,
a generated program is cut off at some line, and then shrunk as long as that line's outcome stays the same. Of several
such cases, we keep the one that takes the most thought, and also ask for a value inside their code (`internals.py`).
"""

import re
from collections.abc import Iterator
from itertools import chain, islice
from random import Random

from autograder.oral import simplify
from autograder.oral.cases import Case, from_log, is_short, one_of_each_kind
from autograder.oral.choices import Choice
from autograder.oral.internals import Internal, internal_value
from autograder.oral.session import Session, new_seed
from autograder.oral.sheet import Log
from faultlab.checks.judging import Check, Result, Schedule, Trial
from faultlab.checks.judging.specs.engine import _ENGINES, Findings, Report
from faultlab.i18n import _

CANDIDATES_MAX = 6
MISTAKE_SEEDS = 20  # as many as grading used to find the mistake
SMALL_LINES, SMALL_CHARS = 6, 220  # Shrinking further would give every student the same minimum.
CALL_CHARS_MIN = 100  # A lone call that's shorter than this has too little in it.
CALLBACKS = range(2, 6)  # A line that makes this many callbacks, as a retry loop does, is a question in itself.
TRIVIAL, FAIR, GOOD = range(3)  # Ratings of how much thought a case takes.
# A student can't work out random numbers in their head, or the grader's measurements of time, size, and sharing.
UNPREDICTABLE = ("uniform_at('random')", "count_choices(", "seed=", "within(", "scalars(", "forbid_")


def mistake_case(session: Session, check: Check, rng: Random) -> Case | None:
    """Return a short case whose last line shows a mistake in the student's code."""
    programs = Programs(session, check, rng)
    cases = []
    for program in islice(programs.failing(), CANDIDATES_MAX):
        lines = programs.smallest_failure(program)
        if is_short(lines) and programs.is_traceable(lines):
            cases.append(programs.case(lines))
            if cases[-1].is_round:
                return cases[-1]
    return next(iter(cases), None)


def program_case(session: Session, check: Check, own: list[Choice], rng: Random) -> Case | None:
    programs = Programs(session, check, rng)
    prefixes = programs.prefixes()
    candidates = chain.from_iterable(one_of_each_kind(prefixes, rng) for _round in range(CANDIDATES_MAX))
    best, best_rank = None, (False, False, TRIVIAL)
    for prefix in islice(candidates, CANDIDATES_MAX):
        lines = programs.shrink_until_small(prefix)
        if not lines or (rating := programs.rate(lines)) == TRIVIAL:
            continue
        case = programs.case(lines, programs.internal_value(lines, own))
        if (rank := (case.is_own, case.is_round, rating)) > best_rank:
            best, best_rank = case, rank
        if best_rank == (True, True, GOOD):
            break
    return best


class Programs:
    """Runs, shrinks, and rates one check's generated programs against the code that's in the sandbox now."""

    def __init__(self, session: Session, check: Check, rng: Random) -> None:
        self._session, self._check, self._rng, self._seed = session, check, rng, new_seed(rng)
        self._engine = _ENGINES[check.name]
        self._reports: dict[tuple[str, ...], Report] = {}
        self._findings = Findings()

    def prefixes(self) -> dict[str, list[Schedule]]:
        """Return the prefixes of generated programs that could be cases, grouped by their kind of final outcome."""
        by_kind: dict[str, list[Schedule]] = {}
        generated = list(filter(_is_predictable, self._check.hidden_cases(self._seed)))
        for program in generated or filter(_is_predictable, self._engine.visible):
            for end, (result, _now_s) in enumerate(self._run(program).results, start=1):
                outcome = self._engine.spec().describe(result)
                is_setup = self._is_constructor(result.line) or re.match(r"clock\.|\w+ = copy\(", result.line)
                if outcome and not is_setup and len(result.calls) < CALLBACKS.stop:
                    by_kind.setdefault(_kind(outcome), []).append(self._without_needless_calls(program[:end], result))
        return by_kind

    def failing(self) -> Iterator[Schedule]:
        """Yield programs that break a rule. The examples come late, since the student has seen those."""
        generated = (case for seed in range(MISTAKE_SEEDS) for case in self._check.hidden_cases(self._seed + seed))
        for programs in (generated, self._engine.visible):
            yield from islice(filter(self._fails, programs), CANDIDATES_MAX - 2)

    def _fails(self, lines: Schedule) -> bool:
        return _is_predictable(lines) and bool(self._run(lines).violations)

    def smallest_failure(self, lines: Schedule) -> Schedule:
        """Cut a program off at its first violation, and simplify it while it breaks that rule in the same way."""
        if violations := self._run(lines).violations:
            lines = lines[: violations[0].step + 1]
        failure = self._failure(lines)
        if failure is None:
            return lines
        lines = simplify.reduce(lines, self._smaller, lambda smaller: self._failure(smaller) == failure)
        return self._with_round_numbers(lines)

    def _failure(self, lines: Schedule) -> tuple[str, str] | None:
        """Return the broken rule and the type of the exception, if any, when the last line is the first to fail."""
        report = self._run(lines)
        if not report.violations or report.violations[0].step != len(lines) - 1:
            return None
        last, _now_s = report.results[-1]
        return report.violations[0].rules[0], last.error.type if last.error else ""

    def _without_needless_calls(self, lines: Schedule, last: Result) -> Schedule:
        """Drop the earlier calls if there's no state, or if the last line's callbacks make a question on their own."""
        constructors = {line.partition(" = ")[0]: line for line in lines if self._is_constructor(line)}
        if not constructors or len(last.calls) in CALLBACKS:
            return [*constructors.values(), lines[-1]]
        return lines

    def shrink_until_small(self, lines: Schedule) -> Schedule | None:
        """Simplify a program without changing what its last line does. None if it's still too long."""
        outcome = self._last_outcome(lines)
        if outcome is None:
            return None
        lines = simplify.reduce(lines, self._smaller, lambda smaller: self._last_outcome(smaller) == outcome, _is_small)
        lines = self._with_round_numbers(lines)
        return lines if is_short(lines) else None

    def _smaller(self, lines: Schedule) -> Iterator[Schedule]:
        return chain(simplify.with_fewer_lines(lines), self._engine.simplify(lines))

    def _with_round_numbers(self, lines: Schedule) -> Schedule:
        def behavior(program: Schedule) -> object:
            outcome = self._last_outcome(program)
            rules = [violation.rules[0] for violation in self._run(program).violations]
            return outcome and (_kind(" ".join(outcome)), outcome[-1], rules, self._failure(program))

        original = behavior(lines)
        if len(lines) == 1:  # An object's settings have ranges, such as 0 to 1, that renumbering would leave.
            for program in simplify.renumbered(lines, self._rng):
                if behavior(program) == original and simplify.is_round(str(self.log(program))):
                    return program
        return simplify.reduce(lines, simplify.with_rounder_numbers, lambda program: behavior(program) == original)

    def is_traceable(self, lines: Schedule) -> bool:
        results = [result for result, _now_s in self._run(lines).results]
        code = "\n".join(lines)
        has_unmatched_finish = any(f"begin({key}," not in code for key in re.findall(r"finish\((\d+),", code))
        is_too_long = any(len(result.calls) >= CALLBACKS.stop or result.is_stuck for result in results)
        return len(results) == len(lines) and not has_unmatched_finish and not is_too_long

    def rate(self, lines: Schedule) -> int:
        """Rate a case TRIVIAL, FAIR, or GOOD. One that's confusing or too long to trace is TRIVIAL, and never asked."""
        if not self.is_traceable(lines):
            return TRIVIAL
        last, _now_s = self._run(lines).results[-1]
        if len(last.calls) in CALLBACKS:
            return GOOD
        if len(lines) == 1:
            return GOOD if len(lines[0]) >= CALL_CHARS_MIN else FAIR
        # Count the earlier lines that the outcome depends on.
        outcome = self._last_outcome(lines)
        causes = 0
        for index, line in enumerate(lines[:-1]):
            without_line = [*lines[:index], *lines[index + 1 :]]
            if not self._is_constructor(line) and self._last_outcome(without_line) not in (None, outcome):
                causes += 1
        return min(causes, GOOD)  # one cause is FAIR, and two are GOOD

    def log(self, lines: Schedule) -> Log:
        results = self._run(lines).results
        log = self._engine._log(results)
        if log and not log[-1][1]:  # A call log doesn't mention a result of None.
            log[-1][1] = str(results[-1][0])
        return log

    def internal_value(self, lines: Schedule, own: list[Choice]) -> Internal | None:
        if self._findings.hangs:
            return None
        return internal_value(self._session, self._engine, lines, self.log(lines)[-1][1], own)

    def case(self, lines: Schedule, internal: Internal | None = None) -> Case:
        report = self._run(lines)
        last, _now_s = report.results[-1]
        if len(last.calls) in CALLBACKS:
            prompt = _("Walk through the last line. Which calls does it make, and how does it end?")
        elif query := _follow_up_query(last):
            prompt = _("What does the last line do, and what is {query} afterward?", query=query.line)
        else:
            prompt = _("What does the last line do?") if len(lines) > 1 else _("What does this call do?")
        if internal:
            case = from_log(f"{prompt} {internal.question}", self.log(lines), internal.answer)
        else:
            case = from_log(prompt, self.log(lines))
        mistakes = [violation.message for violation in report.violations if violation.step == len(lines) - 1]
        return case.with_mistake(mistakes[0]) if mistakes else case

    def _is_constructor(self, line: str) -> bool:
        return any(f" = {name}(" in line for name in self._session.part.objects)

    def _run(self, lines: Schedule) -> Report:
        key = tuple(lines)
        if key not in self._reports:
            self._reports[key] = self._new_report(lines)
        return self._reports[key]

    def _new_report(self, lines: Schedule) -> Report:
        """Run a program. The report is empty if it's invalid, or if the code has spent too long hanging."""
        if self._findings.hangs > 1 or not all(map(self._engine._is_line, lines)):
            return Report()
        results = self._engine._run(self._session.trial(Trial, self._seed), lines, self._findings)
        try:
            return self._engine._compare(lines, results, keep_results=True)
        except ArithmeticError, AttributeError, LookupError, TypeError, ValueError:
            return Report()  # A model only has to handle what its own generator produces.

    def _last_outcome(self, lines: Schedule) -> tuple[str, ...] | None:
        """Return the last line's (callee, outcome, query's outcome, callback count), or None for an invalid program."""
        report = self._run(lines)
        # The model stops early if shrinking made the case invalid. A case that stops at a violation is still valid.
        if len(report.results) < len(lines) or (report.stopped and not report.violations):
            return None
        last, _now_s = report.results[-1]
        return last.line.partition("(")[0], str(last), str(_follow_up_query(last)), str(len(last.calls))


def _is_predictable(lines: Schedule) -> bool:
    return not any(helper in line for line in lines for helper in UNPREDICTABLE)


def _is_small(lines: Schedule) -> bool:
    return len(lines) <= SMALL_LINES and sum(map(len, lines)) <= SMALL_CHARS


def _kind(outcome: str) -> str:
    """Return an outcome without its data, which is numbers and any string other than a state such as 'OPEN'."""
    return re.sub(r"('[A-Z_]{2,}')|'[^']*'|[-\d.]+", r"\1", outcome)[:100]


def _follow_up_query(result: Result) -> Result | None:
    """Return the result of the line that the specification runs next to observe the object, if there is one."""
    return result.then if result.then and result.then.line != "clock()" else None
