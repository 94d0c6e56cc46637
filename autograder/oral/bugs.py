"""Plants one small bug in the student's code, and finds a short test case that exposes it."""

import textwrap
from collections.abc import Collection
from itertools import islice
from random import Random
from typing import NamedTuple

from autograder.judge import postgres
from autograder.oral.cases import annotated, legend, with_plain_names
from autograder.oral.listings import code_lines
from autograder.oral.mutants import Definition, Mutant, mutants
from autograder.oral.programs import Programs
from autograder.oral.session import Session, new_seed
from autograder.oral.sheet import Exhibit, Question, rounded
from faultlab.checks.judging import EVERY_RULE, PARTLY, WRONG, Check, Trial, Verdict
from faultlab.checks.judging.results.story import trace_text
from faultlab.checks.judging.specs.engine import _ENGINES
from faultlab.checks.judging.subject import SubjectLost
from faultlab.i18n import _
from faultlab.sim.trace import Trace

MUTANTS_MAX = 6  # to try for one part
SEEDS = 3  # for generating test cases
SHRINK_RUNS = 12  # A simulation can take a tenth of a second.
CODE_LINES_MAX, CASE_LINES_MAX, CASE_CHARS_MAX = 16, 7, 900


class Failure(NamedTuple):
    check: Check
    verdict: Verdict


def planted_bug(session: Session, code: list[Definition], provided: Collection[str], rng: Random) -> Question | None:
    """Ask the student to find a bug planted in `code`, outside the `provided` lines. None if no mutant is suitable."""
    # With new seeds, the page doesn't reveal any of the grader's hidden cases.
    seeds = [new_seed(rng) for _seed in range(SEEDS)]
    positions = sorted({definition.position for definition in code})

    def run_cells_with(mutant: Mutant, source: str) -> None:
        # Later cells may subclass or wrap what this one defines.
        for position in positions[positions.index(mutant.position) :]:
            session.run_cell(position, source if position == mutant.position else session.cells[position])

    for mutant in islice(mutants(session.cells, code, provided, rng), MUTANTS_MAX):
        run_cells_with(mutant, mutant.source)
        failure = _shrunk_failure(session, seeds, rng)
        run_cells_with(mutant, session.cells[mutant.position])
        if failure is None:
            continue
        check, verdict = failure
        case = _case_text(verdict)
        # Blame the planted bug only if the code as submitted passes the same case.
        if case and session.play(check, verdict.schedule or [], verdict.seed or 0):
            return _question(session.part.task, mutant, verdict, case, rng)
    return None


def _shrunk_failure(session: Session, seeds: list[int], rng: Random) -> Failure | None:
    """Find and shrink a wrong result. A crash or a hang doesn't count, because it breaks no particular rule."""
    has_spec = any(check.name in _ENGINES for check in session.part.passed)
    try:
        failure = _clearest_violation(session, seeds) if has_spec else _first_failure(session, seeds[0])
        if failure is None or not _is_wrong_result(failure.verdict):
            return None
        check, verdict = failure
        shrunk = _simplified(session, failure, rng) if has_spec else session.shrink(check, verdict, SHRINK_RUNS)
    except SubjectLost:
        session.restart()
        return None
    return Failure(check, shrunk) if _is_wrong_result(shrunk) else None


def _simplified(session: Session, failure: Failure, rng: Random) -> Verdict:
    programs = Programs(session, failure.check, rng)
    lines = programs.smallest_failure(failure.verdict.schedule or [])
    verdict = session.play(failure.check, lines, failure.verdict.seed or 0)
    if verdict.log and verdict.log[-1][1] == "✗":  # A call log doesn't mention a result of None.
        verdict.log[-1][1] += " " + _("returned {value}", value=None)
    return verdict


def _is_wrong_result(verdict: Verdict) -> bool:
    return verdict.status in (WRONG, PARTLY) and not verdict.lost and not verdict.traceback


def _clearest_violation(session: Session, seeds: list[int]) -> Failure | None:
    """Return the violation, if any, with the fewest rules that could explain it, so the hint names the right one."""
    passed = {check.name: check for check in session.part.passed if check.name in _ENGINES}
    check_by_engine = {_ENGINES[name]: check for name, check in passed.items()}  # any of its checks can generate cases
    trial = session.trial(Trial, seeds[0])
    candidates = []
    for engine, check in check_by_engine.items():
        generated = [case for seed in seeds for case in check.hidden_cases(seed)]
        for case in [*engine.visible, *generated]:
            if violations := engine.report(trial, case).violations:
                suspects = violations[0].rules
                if suspects[0] == EVERY_RULE:
                    return None  # This mutant breaks too much to be a small bug.
                if broken := passed.get(f"{engine.spec.topic}.{suspects[0]}"):
                    candidates.append((len(suspects), broken, case))
    if not candidates:
        return None
    _rule_count, check, case = min(candidates, key=lambda candidate: candidate[0])
    return Failure(check, session.play(check, case, seeds[0]))


def _first_failure(session: Session, seed: int) -> Failure | None:
    """Return the first failure. None if the first check crashes or the first two both fail: no one rule is to blame."""

    def failure_of(check: Check) -> Failure | None:
        cases = [check.examples[0], *check.hidden_cases(seed)]
        if check.name.partition(".")[0] in postgres.TOPICS:
            cases[1:] = [*check.examples[1:3], *map(with_plain_names, cases[1:])]
        verdicts = (session.play(check, case, seed) for case in cases)
        return next((Failure(check, verdict) for verdict in verdicts if not verdict), None)

    failures = map(failure_of, session.part.passed)  # lazy, because each check takes time to run
    if failure := next(failures):
        is_isolated = _is_wrong_result(failure.verdict) and next(failures, None) is None
        return failure if is_isolated else None
    return next(filter(None, failures), None)


def _case_text(verdict: Verdict) -> str:
    """Format the failing case, or return "" if it's too long for the page. A long trace is cut to its last events."""
    if verdict.log:
        lines = [annotated([entry]) for entry in verdict.log]
    elif verdict.side_by_side:
        lines = [str(step) for step in verdict.schedule or []]
    else:
        events = trace_text(Trace.from_json(verdict.trace), verdict.at) if verdict.trace else verdict.story.to_text()
        lines = [rounded(line) for line in events.splitlines() if "!!" not in line]  # "!!" marks the violation
        if len(lines) > CASE_LINES_MAX:
            lines = ["...", *textwrap.dedent("\n".join(lines[1 - CASE_LINES_MAX :])).splitlines()]
    text = textwrap.dedent("\n".join(lines))
    return text if len(lines) <= CASE_LINES_MAX and len(text) <= CASE_CHARS_MAX else ""


def _question(task: str, mutant: Mutant, verdict: Verdict, case: str, rng: Random) -> Question:
    lines = code_lines(mutant.source)
    nonblank = [index for index in mutant.function if lines[index].strip()]
    shown = _excerpt(nonblank, mutant.index, rng)
    code = textwrap.dedent("\n".join(lines[index] for index in shown)).split("\n")
    listing = [f"{number:2}  {line}".rstrip() for number, line in enumerate(code, start=1)]
    if shown[0] != nonblank[0]:
        listing.insert(0, "    ...")
    if shown[-1] != nonblank[-1]:
        listing.append("    ...")
    failure = Exhibit(_("The changed code fails this test case:"), case)
    # The rule and the expected value point straight at the line, so only the examiner gets them.
    rule = _("If they're stuck, give this hint: the code now breaks the rule “{rule}”.", rule=_(verdict.title))
    hint = Exhibit(f"{rule} {rounded(verdict.message)}")
    prompt = _("We changed one of these lines and removed the comments. What did you write there, and why?")
    diff = f"- {mutant.original.strip()}\n+ {mutant.lines[mutant.index].strip()}"
    key = _("Answer: line {n}. They submitted the version marked with a minus.", n=shown.index(mutant.index) + 1)
    answer = [Exhibit(key, diff, is_key=True), failure, hint]
    return Question(_("Find the bug"), task, [Exhibit(prompt, "\n".join(listing)), failure, *legend(case)], answer)


def _excerpt(indexes: list[int], changed: int, rng: Random) -> list[int]:
    """Choose which of the line `indexes` to show. The window is random, so its position doesn't reveal `changed`."""
    position = indexes.index(changed)
    earliest = max(0, position - CODE_LINES_MAX + 1)
    latest = max(0, min(position, len(indexes) - CODE_LINES_MAX))
    start = rng.randint(earliest, latest)
    return indexes[start : start + CODE_LINES_MAX]
