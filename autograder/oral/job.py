"""Chooses one student's questions. Like a grading job, this is plain data that a judge process can run."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from itertools import cycle, islice
from random import Random
from typing import NamedTuple

from autograder.judge import postgres
from autograder.judge.job import Job, fewer_collections
from autograder.judge.runner import WorkerFailed
from autograder.oral import assumptions, bugs, choices, mutants, predictions
from autograder.oral.session import Part, Session, cells_above, session_for
from autograder.oral.sheet import Question, Sheet
from faultlab.checks import judging
from faultlab.checks.judging import NOT_ATTEMPTED, PARTLY, RIGHT, WRONG, Check, custom
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.i18n import _, speaking

QUESTIONS = 3  # per sheet
ROUNDS = 4  # Going through the parts again gets a second case from a student who solved only one.
REASON_CHARS_MAX, FAILURES_SHOWN_MAX = 200, 4
PARTS_MAX = 4  # to try for each kind of question
Ask = Callable[[Session, Random], Question | None]


class _Test(NamedTuple):
    """A graded test cell. An assert cell has no `check`."""

    task: str
    position: int
    status: str
    check: Check | None
    objects: tuple[str, ...]


@dataclass(frozen=True)
class OralJob:
    """The job that prepares one student's sheet.

    `tasks` and `statuses` map each test cell to its task and its grading result. `provided` has the starter's lines."""

    graded: Job
    tasks: Mapping[str, str]
    statuses: Mapping[str, str]
    provided: frozenset[str]
    seed: str
    language: str

    def run(self) -> Sheet:
        custom.load(self.graded.settings.checks)
        with speaking(self.language), fewer_collections(), postgres.for_submission():
            parts = self._parts()
            # By the course's convention, an uppercase name is data, such as a plan.
            code_parts = [part for part in parts if not all(name.isupper() for name in part.objects)]
            sheet = Sheet(notes=self._notes())
            # The bug is chosen first, so that the opening question can avoid the code in its listing.
            self._add_bug(sheet, [part for part in code_parts if part.passed])
            bug_count = len(sheet.questions)
            self._add_assumption(sheet, [part for part in parts if assumptions.is_design(part)])
            if len(sheet.questions) == bug_count:
                self._add_choice(sheet, code_parts, position=bug_count)
            sheet.questions.reverse()
            sheet.closed_book = len(sheet.questions)
            self._add_predictions(sheet, code_parts)
            if len(sheet.questions) < QUESTIONS and self._add_choice(sheet, code_parts, position=sheet.closed_book):
                sheet.closed_book += 1
        return sheet

    def _tests(self) -> Iterator[_Test]:
        for position, cell in enumerate(self.graded.cells):
            if cell.grade_id is None or cell.grade_id not in self.statuses:
                continue
            try:
                name, objects = parse_test(cell.source)
                check = judging.find(name)
            except NotATest, KeyError:
                check, objects = None, []
            task = self.tasks.get(cell.grade_id, cell.grade_id)
            yield _Test(task, position, self.statuses[cell.grade_id], check, tuple(objects))

    def _parts(self) -> list[Part]:
        """Return the parts that earned points. Asking about the others would only show that they don't work."""
        parts: dict[tuple[str, ...], Part] = {}
        for test in self._tests():
            if test.check and test.status in (RIGHT, PARTLY):
                part = parts.setdefault(test.objects, Part(test.task, test.position, test.objects))
                part.checks.append(test.check)
                if test.status == RIGHT:
                    part.passed.append(test.check)
        for test in self._tests():
            if test.check and test.status in (WRONG, PARTLY) and test.objects in parts:
                parts[test.objects].failed.append(test.check)
        return list(parts.values())

    def _notes(self) -> list[str]:
        """List the skipped tasks and the failed checks, since a student may find their own bug, not the planted one."""
        tests_by_task: dict[str, list[_Test]] = {}
        for test in self._tests():
            tests_by_task.setdefault(test.task, []).append(test)
        notes, failed = [], []
        for task, tests in tests_by_task.items():
            statuses = {test.status for test in tests}
            if statuses == {NOT_ATTEMPTED}:
                notes.append(_("{task}: skipped, because it isn't answered.", task=task))
            elif statuses.isdisjoint((RIGHT, PARTLY)):
                notes.append(_("{task}: skipped, because it passes none of its checks.", task=task))
            elif not any(test.check for test in tests):
                notes.append(_("{task}: skipped, because assert cells can't generate questions.", task=task))
            else:
                failed += [_(test.check.title) for test in tests if test.check and test.status in (WRONG, PARTLY)]
        if failed:
            ending = "; …" if len(failed) > FAILURES_SHOWN_MAX else "."
            titles = "; ".join(failed[:FAILURES_SHOWN_MAX]) + ending
            notes.insert(0, _("As submitted, their work already fails these checks: {titles}", titles=titles))
        return notes

    def _own_choices(self, part: Part) -> list[choices.Choice]:
        cells = cells_above(self.graded, part)
        return choices.names_in(cells, mutants.definitions(cells, part.objects, excluded=()), self.provided)

    def _add_choice(self, sheet: Sheet, parts: list[Part], position: int) -> bool:
        tasks: dict[choices.Choice, str] = {}
        for part in parts:
            for choice in self._own_choices(part):
                if choice.name not in part.objects:
                    tasks.setdefault(choice, part.task)
        question = choices.explained_choice(tasks, sheet.questions, Random(f"{self.seed}/choice"))
        if question:
            sheet.questions.insert(position, question)
        return question is not None

    def _add_predictions(self, sheet: Sheet, parts: list[Part]) -> None:
        """Fill the rest of the sheet, starting with a case that the student's code gets wrong."""

        def ask(session: Session, rng: Random) -> Question | None:
            return predictions.prediction(session, self._own_choices(session.part), rng)

        rng = Random(f"{self.seed}/predictions")
        with_mistakes = _shuffled([part for part in parts if part.failed], rng)[:PARTS_MAX]
        count = self._add_questions(sheet, with_mistakes, predictions.predicted_mistake, rng)
        with_cases = [part for part in parts if any(check._has_hidden_cases for check in part.checks)]
        order = _shuffled(with_cases, rng)[:PARTS_MAX] * ROUNDS
        count += self._add_questions(sheet, order, ask, rng, wanted=QUESTIONS - len(sheet.questions))
        if parts and count == 0:
            sheet.notes.append(_("Found too few short cases to predict."))

    def _add_assumption(self, sheet: Sheet, parts: list[Part]) -> None:
        rng = Random(f"{self.seed}/assumption")
        if parts and self._add_questions(sheet, _shuffled(parts, rng), assumptions.changed_assumption, rng) == 0:
            sheet.notes.append(_("The design is too incomplete to simulate."))

    def _add_bug(self, sheet: Sheet, parts: list[Part]) -> None:
        def ask(session: Session, rng: Random) -> Question | None:
            objects = session.part.objects
            # A base class has checks of its own, which this part doesn't run.
            excluded = {name for part in parts for name in part.objects} - set(objects)
            return bugs.planted_bug(session, mutants.definitions(session.cells, objects, excluded), self.provided, rng)

        rng = Random(f"{self.seed}/bug")
        order = list(islice(cycle(_shuffled(parts, rng)), PARTS_MAX))
        if parts and self._add_questions(sheet, order, ask, rng) == 0:
            sheet.notes.append(_("Found no small bug to plant in the notebook's code."))

    def _add_questions(self, sheet: Sheet, parts: list[Part], ask: Ask, rng: Random, wanted: int = 1) -> int:
        """Try each part in a fresh sandbox until `wanted` distinct questions are added. Returns how many were."""
        added: list[Question] = []
        crashed_parts = []
        for part in parts:
            if len(added) == wanted:
                break
            if part in crashed_parts:
                continue
            try:
                with session_for(self.graded, part) as session:
                    question = ask(session, rng)
            except WorkerFailed:
                raise
            except Exception as error:
                # Submitted code can derail a check in many ways, and the other questions are still worth having.
                crashed_parts.append(part)
                why = f"{type(error).__name__}: {error}"[:REASON_CHARS_MAX]
                sheet.notes.append(_("{task}: skipped a question ({why}).", task=part.task, why=why))
                continue
            if question and question not in (*sheet.questions, *added):
                added.append(question)
        sheet.questions += added
        return len(added)


def _shuffled(parts: list[Part], rng: Random) -> list[Part]:
    """Shuffle the parts, weighted so that those with more checks come earlier and warm-ups are rarely asked about."""
    return sorted(parts, key=lambda part: rng.expovariate(len(part.checks) ** 2))
