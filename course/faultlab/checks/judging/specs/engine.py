"""Turns a `Spec` into checks: runs its test cases, decides which rule each difference violates, and reports it.

- All checks of a specification share the same test cases, and each case runs only once.
- One mistake is charged once. When several rules could explain a difference, it's charged to the first of them,
  unless simpler evidence already shows that one of the others is broken.
- A check passes only if its rule was seen to hold. If other failures keep the test cases from getting that far, it
  fails and says so.
- Of a batch's hard cases (`hard_cases.py`), only the first failure counts, and only once all the examples pass.
"""

import ast
import random
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cache, lru_cache, partial
from itertools import chain
from typing import Any, TypeVar

from faultlab.checks.judging.batches import Batch, Finding, once
from faultlab.checks.judging.protocols.evidence import shared
from faultlab.checks.judging.registry import CHECKS, Check, add
from faultlab.checks.judging.results.card import Schedule
from faultlab.checks.judging.specs import hard_cases
from faultlab.checks.judging.specs.spec import EVERY_RULE, Call, Operation, Result, Spec, StopCase, Violation
from faultlab.checks.judging.subject import NOT_AN_ANSWER, RemoteError, SubjectError, SubjectLost
from faultlab.checks.judging.trial import _MINIMIZED, NotHere, Trial
from faultlab.checks.runtime import sharing
from faultlab.checks.runtime.sharing import TWIN
from faultlab.formatting import seconds
from faultlab.i18n import N_, _
from faultlab.sim import hangs, lanes
from faultlab.sim.lanes import NoLanes

SEEDS = 20  # for the hidden cases
HANGS_MAX = 8  # after this many hangs (or one, without hidden cases), only `required` cases still run
BLOCKED_S_MIN = 0.4  # the least real time that a line gets while another call is paused
LOG_LINES_MAX = 60
FATAL = (
    "Stuck",
    "InvalidCase",
    "NoLanes",
    "SharedData",
)  # the errors after which `runtime/program.py` runs no more lines
_ENGINES: "dict[str, Engine]" = {}  # by the name of each check

SpecType = TypeVar("SpecType", bound=type[Spec])


class Pasted(list[str]):
    """A test case that the learner passed to `check`."""


class Original(list[str]):
    """An example or a generated test case. Unlike a shrunk one, it's known to be valid."""


class _Hard(Original):
    """One of a batch's hard cases."""


class _Oversized(_Hard):
    """A case from `Spec._beyond`. Its size depends on the submission, so the batch doesn't list it."""


@dataclass
class Report:
    """What the model found in one test case."""

    violations: list[Violation] = field(default_factory=list)
    satisfied: set[str] = field(default_factory=set)  # the rules that held at least once
    results: list[tuple[Result, float]] = field(default_factory=list)  # with times; kept only if there's a violation
    stopped: bool = False  # whether the model gave up before the end of the case
    lost: SubjectLost | None = None  # set if the learner's process died or hung

    def supports(self, rule: str) -> bool:
        """Whether the rule held, and isn't a suspect in a violation that ended the case."""
        final_suspects = self.violations[-1].rules if self.stopped and self.violations else ()
        return rule in self.satisfied and rule not in final_suspects


@dataclass
class Findings:
    """What's known about one submission so far."""

    reports: dict[tuple[str, ...], Report] = field(default_factory=dict)  # by the lines of the case
    broken: dict[bool, set[str]] = field(default_factory=dict)  # rules to blame, by whether hidden cases count
    hangs: int = 0
    hopeless: Schedule | None = None  # a case that hangs and fails every check, so nothing else needs to run


def register_spec(spec: SpecType) -> SpecType:
    """Register a check for each of the specification's rules."""
    add_spec(spec, lambda check: check)
    return spec


def add_spec(spec: type[Spec], adapt: Callable[[Check], Check]) -> None:
    """Like `register_spec`, but register what `adapt` makes of each check."""
    engine = Engine(spec)
    batch = SpecBatch(engine, {f"{spec.topic}.{rule}": rule for rule in spec.rules})
    for rule, title in spec.rules.items():
        name = f"{spec.topic}.{rule}"
        rule_examples = engine.examples.get(rule)
        if not rule_examples:
            raise ValueError(f"check {name!r} has no example")
        run = partial(engine.judge, rule)
        run.__module__ = spec.__module__
        check = Check(
            name=name,
            title=title,
            run=run,
            examples=rule_examples + [case for case in engine.visible if case not in rule_examples],
            generate=engine.generate,
            hidden=SEEDS,
            batch=spec.cases_per_seed,
            pool=engine.pool,
            simplify=engine.simplify,
            parse=engine.parse,
            batches=[batch] if spec._hard_cases or spec._isolation else [],
        )
        add(adapt(check))
        _ENGINES[name] = engine


class SpecBatch(Batch):
    """A specification's hard cases. `rules` has the rule of each check that runs them, by the check's name."""

    def __init__(self, engine: "Engine", rules: Mapping[str, str]) -> None:
        self.checks = list(rules)
        self._engine, self._rules = engine, rules

    def cases(self, check: str, number: int) -> Iterable[Schedule]:
        return self._engine._batch(number)

    def search(self, t: Trial, check: str, case: Schedule) -> Finding | None:
        failure = once(t, (self._engine, t.seed), partial(self._engine._first_hard_failure, t, t.seed))
        if case is not failure and not isinstance(failure, _Oversized):
            return None
        return Finding(self.checks, partial(self._report, self._rules[check], failure))

    def _report(self, rule: str, failure: Schedule, t: Trial) -> float | None:
        """The engine decides whether this rule is to blame, as it does for any other case."""
        if isinstance(failure, _Oversized):
            t.minimal_case, t.cause = list(failure), _MINIMIZED
        return self._engine.judge(rule, t, failure)


def _case_lines(text: str) -> list[str]:
    return [line for line in map(str.strip, text.splitlines()) if line and not line.startswith("#")]


class Engine:
    def __init__(self, spec: type[Spec]) -> None:
        self.spec = spec
        self.pool = f"{spec.topic}/{spec.__name__}"
        self.operations = spec.operations()
        self.examples = {rule: [Original(_case_lines(text)) for text in texts] for rule, texts in spec.examples.items()}
        self.visible = [case for cases in self.examples.values() for case in cases]
        self._decisive = {tuple(self.examples[rule][i]): rule for rule, i in spec._decisive}
        # These results are the same for every submission, so cache them.
        self.match = lru_cache(maxsize=20_000)(self._match)
        self._generated = lru_cache(maxsize=2_000)(self._generate)
        self._expanded = lru_cache(maxsize=20_000)(self._expand)
        self.hidden = cache(self._hidden)
        self._batch = lru_cache(maxsize=4)(self._generate_batch)

    def _match(self, line: str) -> tuple[str, Operation, dict[str, Any]] | None:
        with suppress(SyntaxError, ValueError, RecursionError, MemoryError):
            tree = ast.parse(line)
            for name, operation in self.operations.items():
                if (values := operation.template.match(tree)) is not None:
                    return name, operation, values
        return None

    def _parse_line(self, line: str) -> tuple[str, Operation, dict[str, Any]]:
        step = self.match(line)
        if step is None:
            forms = "; ".join(operation.template.text for operation in self.operations.values())
            text = N_("Can't run the line {line}. Use one of these forms: {forms}")
            raise ValueError(_(text, line=line[:80], forms=forms))
        return step

    def _is_line(self, line: object) -> bool:
        if not isinstance(line, str):
            return False
        if self.spec._isolation is None:
            return self.match(line) is not None
        return line in sharing.DIRECTIVES or self.match(line.removeprefix(TWIN)) is not None

    def _expand(self, line: str) -> tuple[str, ...]:
        if hard_cases.is_unmodeled(line):
            return (line,)
        _name, operation, values = self._parse_line(line)
        return (line, operation.then.render(values)) if operation.then else (line,)

    def parse(self, text: str) -> Schedule:
        case = Pasted(_case_lines(text))
        for line in case:
            if not self._is_line(line):
                self._parse_line(line)  # raises ValueError
        return case

    def generate(self, rng: random.Random) -> Schedule:
        return self._generated(rng.getrandbits(64))

    def _generate(self, seed: int, generator: str | hard_cases.Generator = "generate") -> Schedule:
        if callable(generator):
            return Original(line for text in generator(random.Random(seed)) for line in _case_lines(text))
        model = self.spec()
        case = Original()
        with suppress(StopCase):
            for line in getattr(model, generator)(random.Random(seed)):
                case.append(line)
                if model.dry_run:
                    name, _declared, values = self._parse_line(line)
                    getattr(model, name)(Result(then=Result()), **values)
        return case

    def _generate_batch(self, batch: int) -> list[_Hard]:
        rng = random.Random(f"{self.pool}/batch {batch}")
        cases = []
        # Cases that reveal shared state go first, because it can also cause any other failure.
        if isolation := self.spec._isolation:
            ordinary = partial(self.generate, rng)
            cases += [_Hard(lines) for lines in isolation.cases(ordinary, rng)]
        for generator, count in self.spec._hard_cases:
            rng = random.Random(f"{self.pool}/batch {batch}/{getattr(generator, '__name__', generator)}")
            cases += [_Hard(self._generate(rng.getrandbits(64), generator)) for _case in range(count)]
        return cases

    def _hidden(self) -> list[Schedule]:
        check = CHECKS[f"{self.spec.topic}.{next(iter(self.spec.rules))}"]
        return [case for seed in range(SEEDS) for case in check.hidden_cases(seed)]

    def simplify(self, case: Schedule) -> Iterator[Schedule]:
        """Yield each version of the case that lacks one item of a list or dict that may be shrunk."""
        for position, line in enumerate(case):
            if not isinstance(line, str) or not (step := self.match(line)):
                continue
            _name, operation, _values = step
            for name in operation.shrink:
                values = operation.template.match(line, as_code=True) or {}
                for smaller in _without_each_item(values[name]):
                    shorter_line = operation.template.render({**values, name: smaller})
                    yield [*case[:position], shorter_line, *case[position + 1 :]]

    def _findings(self, t: Trial) -> Findings:
        return shared(t, self, Findings)

    def report(self, t: Trial, case: Schedule, *, required: bool = False) -> Report:
        """Run a case, unless it has run already. One that isn't `required` is skipped if it can't run or may hang."""
        findings = self._findings(t)
        key = tuple(case)
        if key not in findings.reports:
            hangs_max = HANGS_MAX if t.hidden else 1
            if not required and findings.hangs >= hangs_max:
                return Report()
            try:
                results = self._run(t, case, findings)
                is_too_large = isinstance(case, _Oversized) and results[-1].is_stuck
                report = findings.reports[key] = Report() if is_too_large else self._compare(case, results)
                self._blame_twin(t, case, report)
                if findings.hangs and any(EVERY_RULE in violation.rules[:1] for violation in report.violations):
                    findings.hopeless = case
            except NoLanes:
                if required:
                    raise
                return Report()
            except SubjectLost as lost:
                findings.reports[key] = Report(lost=lost)
                findings.hangs += 1
                raise
        if required and (earlier_loss := findings.reports[key].lost):
            t.fail(_("Your code didn't finish: {what}.", what=earlier_loss))
        return findings.reports[key]

    def _blame_twin(self, t: Trial, case: Schedule, report: Report) -> None:
        """If a case passes without its twin's lines, whatever went wrong is due to state that the two share."""
        if not report.violations or self.spec._isolation is None:
            return
        alone = [line for line in case if not line.startswith(TWIN)]
        if len(alone) == len(case):
            return
        t.subject.forget()
        if not self.report(t, alone).violations:
            first = report.violations[0]
            message = f"{first.message} {hard_cases.twin_explanation()}"
            report.violations = [replace(first, rules=(self.spec._isolation.rule,), message=message, harmful=False)]

    def _run(self, t: Trial, case: Schedule, findings: Findings) -> list[Result]:
        lines = [part for line in case for part in self._expanded(line)]
        t.subject.forget()  # one trial can run many cases
        if t.hidden:
            t.subject._tally.update(cases=1, calls=len(lines))
        blocked_s = max(BLOCKED_S_MIN, 8 * t.subject.settle_s)  # `runtime/program.py` splits this into 8 waits
        timeout_s = t.subject.answer_timeout_s
        # A line must time out before the whole request does. After the first hang, it gets a tenth of the time.
        is_oversized = isinstance(case, _Oversized)
        timeout_fraction = 0.06 if findings.hangs else 0.15 if is_oversized else 0.6
        limit_s = timeout_s * self.spec.time_factor * timeout_fraction
        cpu_s = limit_s / t.subject.patience  # A busy machine extends real-time limits, but not CPU time.
        objects = dict(zip(self.spec.objects, t.objects, strict=False))
        t.subject.watch = lambda kind, **what: None  # the call log is built from the results instead
        t.subject.answer_timeout_s *= self.spec.time_factor * (len(lines) if is_oversized else 1)
        try:
            options = (self.spec.prelude, self.spec.calls_max, limit_s, blocked_s, cpu_s)
            response = t.subject.run_program(lines, objects, *options)
        finally:
            t.subject.answer_timeout_s = timeout_s
        try:
            results = [_parse_result(line, *record) for line, record in zip(lines, response, strict=False)]
        except NOT_AN_ANSWER as error:
            raise SubjectLost(_("its process sent an invalid response")) from error
        last_error = results[-1].error.type if results and results[-1].error else ""
        if len(results) < len(lines) and last_error not in FATAL:
            raise SubjectLost(_("its process sent an invalid response"))
        # Only this process knows whether it's in a browser. Otherwise the learner's code could opt out of a case.
        if last_error == "NoLanes" and lanes.are_stacks():
            raise NoLanes
        if last_error == "Stuck" and not is_oversized:
            findings.hangs += 1
        return results

    def _compare(self, case: Schedule, results: Iterable[Result], keep_results: bool = False) -> Report:
        """Run the model alongside the results. The report keeps them after a violation, or with `keep_results`."""
        model = self.spec()
        report = Report()
        remaining, is_original = iter(results), isinstance(case, Original)
        try:
            for step, line in enumerate(case):
                model.step = step
                self._judge_line(model, line, remaining, report, is_original)
        except StopCase:
            report.stopped = True
        report.violations = model.violations
        report.satisfied = model.satisfied
        if not model.violations and not keep_results:
            report.results = []
        return report

    def _judge_line(self, model: Spec, line: str, results: Iterator[Result], report: Report, is_original: bool) -> None:
        result = next(results)
        if hard_cases.is_unmodeled(line):
            report.results.append((result, model.now))
            model.assume(result.error is None)
            return
        name, operation, values = self._parse_line(line)
        parts = [result]
        if operation.then:
            result.then = next(results, None) or Result(operation.then.render(values), error=result.error)
            parts.append(result.then)
        errors = {part.error.type for part in parts if part.error}
        model.assume("InvalidCase" not in errors or is_original)
        violations_before = len(model.violations)
        try:
            if "SharedData" in errors and self.spec._isolation:
                self._report_shared_data(model, self.spec._isolation.rule, parts)
            getattr(model, name)(result, **values)
        finally:
            report.results.append((result, model.now))
        if not errors:
            return
        ends_program = not errors.isdisjoint(FATAL)
        if len(model.violations) == violations_before:
            # An exception that the model didn't address violates the first rule, unless the line may raise.
            must_not_raise = parts[1:] if operation.can_raise and not ends_program else parts
            for part in must_not_raise:
                model.value_of(next(iter(self.spec.rules)), part)
        model.assume(not ends_program)

    def _report_shared_data(self, model: Spec, rule: str, parts: Sequence[Result]) -> None:
        error = next(part.error for part in parts if part.error and part.error.type == "SharedData")
        for part in parts:
            part.error = None  # the guard raised it, so the call log mustn't attribute it to the learner's code
        parts[0].value = hard_cases.SHARES_DATA
        model.require(rule, False, hard_cases.sharing_explanation(error.attrs))

    def _replay(self, t: Trial, case: Schedule) -> list[list[str]]:
        """Return the call log of a case, whether or not it passes."""
        return self._log(self._compare(case, self._run(t, case, Findings()), keep_results=True).results)

    def _follow(self, t: Trial, case: Schedule, model: Spec) -> Iterator[tuple[str, dict[str, Any], Result]]:
        """Run a case, and yield each line's operation, values, and result once `model` has judged the line."""
        results, report = iter(self._run(t, case, Findings())), Report()
        for step, line in enumerate(case):
            model.step = step
            try:
                self._judge_line(model, line, results, report, is_original=False)
            except StopCase:
                report.stopped = True
            if step < len(report.results) and not hard_cases.is_unmodeled(line):
                name, _operation, values = self._parse_line(line)
                yield name, values, report.results[step][0]
            if report.stopped:
                return

    def _log(self, results: list[tuple[Result, float]]) -> list[list[str]]:
        model = self.spec()
        log, previous_s = [], 0.0
        for result, now_s in results:
            timestamp = f"t = {seconds(now_s)}" if now_s != previous_s else ""
            shares_data = result.value is hard_cases.SHARES_DATA
            outcome = _("shares data with its caller") if shares_data else model.describe(result)
            log.append([result.line, "; ".join(filter(None, [outcome, timestamp]))])
            previous_s = now_s
        return log

    def judge(self, rule: str, t: Trial, case: Schedule) -> float | None:
        """Judge one rule on one case. Fails the trial, or returns partial credit, or returns None for a pass."""
        if not isinstance(case, Pasted | Original) and not (case and all(map(self._is_line, case))):
            # A stored verdict can hold a list of steps instead of a program.
            raise NotHere(N_("This test case was saved in a format that can't be replayed. Grade the answer again."))
        findings = self._findings(t)
        known = findings.reports.get(tuple(case)) if isinstance(case, Original) else None
        if known and not (known.violations or known.lost or findings.hopeless):
            return None  # it ran for an earlier check, and broke no rule
        is_pasted = isinstance(case, Pasted)
        is_rule_example = case in self.examples[rule]
        if hopeless := findings.hopeless:
            case = hopeless
        report = self.report(t, case, required=is_rule_example or is_pasted)
        for violation in sorted(report.violations, key=lambda violation: violation.credit):
            main_suspect, *other_suspects = violation.rules
            is_charged = main_suspect == rule
            if is_charged and other_suspects and not is_pasted:  # a rule known to be broken takes the blame instead
                is_charged = self._broken_rules(t).isdisjoint(other_suspects)
                if isinstance(case, _Hard) and report.violations[0].rules[0] in other_suspects:
                    is_charged = False  # the ordinary cases may not show that the first violation's rule is broken
            if is_rule_example and self._decisive.get(tuple(case)) == rule and violation.step == len(case) - 1:
                is_charged = True
            if is_charged or main_suspect == EVERY_RULE:
                t.minimal_case = case[: violation.step + 1]
                self._fill_card(t, report, violation)
                if not violation.credit:
                    t.fail(violation.message, harmful=violation.harmful)
                t.remark = violation.message
                return violation.credit
        if is_pasted and not report.violations and (report.stopped or not case):
            t.fail(_("This test case is incomplete, or it uses inputs that the contract doesn't cover."))
        is_unproven = bool(report.violations) and not report.supports(rule)
        if is_unproven and (is_pasted or self._is_blocked(t, rule, is_rule_example)):
            cause = report.violations[0]
            self._fill_card(t, report, cause)
            t.fail(_("{what} Fix this first, so that the rest of the check can run.", what=cause.message))
        return None

    def _first_hard_failure(self, t: Trial, batch: int) -> _Hard | None:
        if any(self.report(t, example).violations for example in self.visible):
            return None
        cases = chain(self._batch(batch), self._oversized(t, batch))
        return next((case for case in cases if self.report(t, case).violations), None)

    def _oversized(self, t: Trial, batch: int) -> Iterator[_Oversized]:
        constants = t.subject._constants(t.objects[0]) if self.spec._beyond else []
        for beyond in self.spec._beyond:
            if size := beyond.size_for(constants):
                texts = getattr(self.spec(), beyond.generator)(random.Random(batch), size)
                yield _Oversized(_case_lines("\n".join(texts)))

    def _broken_rules(self, t: Trial) -> set[str]:
        """Return a small set of rules that explains every violation, starting with the visible cases."""
        broken = self._findings(t).broken
        if False not in broken:
            broken[False] = self._blame_rules(t, self.visible, already_broken=set())
        if t.hidden and True not in broken:
            broken[True] = self._blame_rules(t, self.hidden(), already_broken=broken[False])
        return broken[t.hidden]

    def _blame_rules(self, t: Trial, cases: Iterable[Schedule], already_broken: set[str]) -> set[str]:
        """Add rules until every violation has a broken suspect. The least ambiguous violations go first."""
        broken = set(already_broken)
        violations = [violation for case in cases for violation in self.report(t, case).violations]
        for violation in sorted(violations, key=lambda violation: len(violation.rules)):
            if broken.isdisjoint(violation.rules):
                broken.add(violation.rules[0])
        return broken

    def _is_blocked(self, t: Trial, rule: str, is_rule_example: bool) -> bool:
        """Whether other failures kept the test cases from showing that `rule` holds."""
        if not t.hidden:
            reports = (self.report(t, case, required=True) for case in self.examples[rule])
            return is_rule_example and not any(report.supports(rule) for report in reports)
        # Without this, code that memorizes the examples would lose only the rule that hidden cases test first.
        cases = self.hidden()
        if any(rule in self.report(t, case).satisfied for case in cases):
            return False
        return sum(self.report(t, case).stopped for case in cases) > len(cases) / 2

    def _fill_card(self, t: Trial, report: Report, violation: Violation) -> None:
        """Attach the call log and the traceback. Raises SubjectError if the code reached a starter's placeholder."""
        shown = report.results[: violation.step + 1]
        t.log += self._log(shown)
        t.log[-1][1] = f"✗ {t.log[-1][1]}".strip()
        if len(t.log) > LOG_LINES_MAX:
            t.log[1 : 2 - LOG_LINES_MAX] = [["...", ""]]  # keep the first line and the last ones
        last, _at_s = shown[-1]
        errors = [part.error for part in (last.then, last) if part and part.error and part.error.raised_by is None]
        t.subject.hang = next((hangs.parse(error.attrs.get("hang")) for error in errors if error.type == "Stuck"), None)
        for error in errors:
            if error.is_a("NotImplementedError"):
                # An earlier step's bug can lead here, and then the sidebar shows what should have happened instead.
                t.log[-1][1] = f"✗ {violation.message}"
                raise SubjectError(error)
            # The course's own exceptions are raised on purpose, so their tracebacks don't help.
            t.traceback = "" if error.is_a("FaultlabError") else error.traceback


def _parse_result(line: str, value: Any, error: Any, calls: Any) -> Result:
    """Raises one of `NOT_AN_ANSWER` if the learner's process sent something that `runtime/program.py` wouldn't."""
    if error is not None:
        types, message, attributes, raised_by, traceback = error
        raised_by = None if raised_by is None else int(raised_by)
        error = RemoteError(tuple(map(str, types)), str(message), dict(attributes), raised_by, str(traceback))
    if calls == []:  # most lines call no stub
        return Result(line, value, error, calls)
    return Result(line, value, error, [Call(str(name), list(args), float(at_s)) for name, args, at_s in calls])


def _without_each_item(items: Any) -> Iterator[Any]:
    entries = list(items.items()) if isinstance(items, dict) else list(items)
    for position in reversed(range(len(entries))):
        yield type(items)(entries[:position] + entries[position + 1 :])
