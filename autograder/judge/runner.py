"""The judge: runs a submitted notebook and returns one verdict for each test cell.

The learner's cells run in a worker, a sandboxed process that contains nothing else. The judge stays outside. It parses
each test cell as a single call, `check("<name>", <the learner's objects>)`, and runs that check's test cases against
the worker over RPC.

1. A test cell's source comes from the gradebook, never from the submission. A `check` call is parsed, not
   executed. A cell of assertions runs in the worker (`asserts.py`).
2. Cells run in order, as in a notebook, so a test sees what the cells above it defined.
3. The worker stops code that hangs (`faultlab.sim.hangs`), which fails the current check, or skips one statement of a
   cell. A worker is *lost* if it can't do that, or if it dies, exceeds a limit, or breaks the protocol. The current
   check fails, and a new worker replays the earlier cells, minus any statements that didn't finish.
4. Each submission has a time budget. Once it runs out, the remaining checks score zero and say why.
5. A failure on our side, such as a check that crashes, is a "grader error": the cell is left for manual grading.
6. The worker is untrusted, so its messages are validated against the protocol in `servant.py` before a check sees them.

`sandbox/` confines the worker, and `nbgrader_ext/pipeline.py` turns verdicts into scores.
"""

import platform
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, Protocol

from autograder.context import override
from autograder.judge import asserts, missing_names, postgres
from autograder.judge import progress as judge_progress
from autograder.judge.private import Private
from autograder.sandbox.fair_time import Deadline
from autograder.sandbox.process import deeper_than
from autograder.sandbox.statements import around, statements
from autograder.sandbox.watch import patience
from faultlab.authoring import plain_tests
from faultlab.checks import judging
from faultlab.checks.judging import GRADER_ERROR, RIGHT, WRONG, Verdict
from faultlab.checks.judging.caps import with_caps
from faultlab.checks.judging.results.card import NOT_HERE
from faultlab.checks.judging.results.hangs import with_place
from faultlab.checks.judging.results.story import Event, Story
from faultlab.checks.judging.subject import Ref, Subject, SubjectLost, named
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.checks.judging.trial import TOO_SLOW
from faultlab.i18n import N_, _, ngettext
from faultlab.sim.countdown import TIMER
from faultlab.sim.hangs import Hang
from faultlab.sim.host import Outcome, Step

EVENTS_KEPT_MAX = 300
TEXT_KEPT_MAX = 4_000
LOG_LINE_CHARS_MAX = 2_000
FIRST_LINE_CHARS_MAX = 80
MESSAGE_DEPTH_MAX = 120  # levels of nesting in a worker's message
_EXCEPTION_BASES_MAX = 100
_POLL_S_MAX = 0.01  # a wait that's shorter than this is a poll, which a busy machine doesn't extend
# When several checks judge one cell, the status that comes first here wins.
WORST_FIRST = (GRADER_ERROR, NOT_HERE, WRONG, judging.NOT_ATTEMPTED, judging.PARTLY, RIGHT)


class WorkerFailed(Exception):
    """A worker couldn't be started. This is the grader's fault, not the learner's."""


@dataclass(frozen=True)
class Limits:
    """The limits for one submission. Times are seconds on an idle machine, and stretch on a busy one."""

    submission_s: float = 300.0
    cell_s: float = 10.0  # also caps `answer_s`, so this one setting bounds any endless loop
    check_s: float = 60.0
    answer_s: float = 5.0  # for one call into the learner's code
    settle_s: float = 0.05  # a thread that's silent for this long counts as blocked
    restarts_max: int = 100
    # Per check. The judge keeps the node states that it receives in memory, at several times their encoded size.
    messages_max: int = 300_000
    bytes_max: int = 128 << 20

    @property
    def call_s(self) -> float:
        return min(self.answer_s, self.cell_s)


@dataclass(frozen=True)
class CellRun:
    """One cell's outputs, its exception as "Type: message", and, in `lost`, the reason if it lost the worker."""

    outputs: list[dict[str, Any]] = field(default_factory=list)
    error: str = ""
    lost: str = ""
    stopped: Hang | None = None  # where some code was stopped while the cell ran
    stopped_line: int = 0  # the cell's own line, if that also ended the cell


class Worker(Protocol):
    """A process that runs the learner's cells and serves the judge's RPCs. It's also a `subject.Channel`."""

    def run_cell(self, source: str, timeout_s: float) -> CellRun: ...

    def send(self, message: dict[str, Any]) -> None: ...

    def receive(self, timeout_s: float) -> dict[str, Any] | None: ...

    @property
    def received_bytes(self) -> int: ...

    def close(self) -> None: ...


@dataclass(frozen=True)
class Cell:
    """A code cell of the merged notebook. `grade_id` is set for a test cell, whose `source` can be trusted."""

    source: str
    grade_id: str | None = None
    points: float = 0.0


@dataclass
class Judgement:
    """The result for one notebook. `verdicts` is keyed by grade ID, and the other dicts by a cell's position."""

    verdicts: dict[str, Verdict] = field(default_factory=dict)
    outputs: dict[int, list[dict[str, Any]]] = field(default_factory=dict)
    skipped: dict[int, str] = field(default_factory=dict)  # why a cell didn't run, or didn't finish
    errors: dict[int, str] = field(default_factory=dict)  # the exception that a cell raised
    restarts: int = 0
    seconds: float = 0.0


class GuardedChannel:
    """A channel that raises SubjectLost if a worker's messages are malformed, too many, too large, or too late."""

    def __init__(self, worker: Worker, until: float, messages_max: int, bytes_max: int = Limits.bytes_max) -> None:
        self._worker = worker
        # `until` is on the `time.monotonic` clock. The judge replaces this with a limit that follows the load.
        self._left_s: Callable[[], float] = lambda: until - time.monotonic()
        self._patience = 1.0  # what the callers' timeouts have already been scaled by
        self._messages_left = messages_max
        self._bytes_max = worker.received_bytes + bytes_max  # the worker's count includes earlier checks

    def send(self, message: dict[str, Any]) -> None:
        self._worker.send(message)

    def receive(self, timeout_s: float) -> dict[str, Any] | None:
        message = self._next_message(timeout_s)
        if message is None:
            return None
        if not _is_valid_message(message):
            raise SubjectLost(_("its process sent an invalid response"))
        # Calls to stubs are batched in "scripted", and each counts as a message.
        self._messages_left -= 1 + len(message.get("scripted", ()))
        if self._messages_left < 0:
            raise SubjectLost(_("it exceeded the limit on callbacks"))
        if self._worker.received_bytes > self._bytes_max:
            raise SubjectLost(_("it returned too much data"))
        return message

    def _next_message(self, timeout_s: float) -> dict[str, Any] | None:
        if (check_left_s := self._left_s()) <= 0:
            raise SubjectLost(_("the check timed out"), timed_out=True)
        deadline = Deadline(timeout_s, self._patience)
        message = self._worker.receive(max(0.0, min(timeout_s, check_left_s)))
        while message is None and timeout_s > _POLL_S_MAX:
            if (left_s := min(deadline.left_s(), self._left_s())) <= 0:
                return None
            message = self._worker.receive(left_s)
        return message


def _is_valid_message(message: Any) -> bool:
    if not isinstance(message, dict) or not isinstance(message.get("scripted", []), list):
        return False
    event, call_id = message.get("ev"), message.get("id")
    # Fast path for the most common message, {"ev", "id", "outcomes"}. "outcomes" is validated when it's unpacked.
    if len(message) == 3 and "outcomes" in message:
        return event == "done" and _is_int(call_id)
    if deeper_than(MESSAGE_DEPTH_MAX, {**message, "outcomes": None}):
        return False
    if event == "ask":  # a callback, which has no call ID if it comes from one of the learner's own threads
        return (
            (call_id is None or _is_int(call_id))
            and _is_int(message.get("ask"))
            and _is_int(message.get("handle"))
            and isinstance(message.get("args"), list)
            and isinstance(message.get("kwargs"), dict)
        )
    if event != "done" or not _is_int(call_id):
        return False
    return "error" not in message or _is_valid_error(message["error"])


def _is_valid_error(error: Any) -> bool:
    return (
        isinstance(error, dict)
        and isinstance(error.get("types"), list)  # the exception's class and its bases
        and 0 < len(error["types"]) <= _EXCEPTION_BASES_MAX
        and all(isinstance(name, str) for name in error["types"])
        and isinstance(error.get("message"), str)
        and isinstance(error.get("attributes", {}), dict)
        and (error.get("raised_by") is None or _is_int(error["raised_by"]))
        and isinstance(error.get("traceback", ""), str)
    )


def _is_int(value: object) -> bool:
    return type(value) is int  # `isinstance` would accept a bool


class _CellRunner:
    """Runs one submission's cells, and replaces its worker whenever that is lost (rule 3)."""

    def __init__(
        self, start: Callable[..., Worker], limits: Limits, judgement: Judgement, hash_seeds: Sequence[str] = ()
    ) -> None:
        self.limits = limits
        self.judgement = judgement
        time_scale = patience()
        self.deadline = Deadline(limits.submission_s * time_scale, time_scale)
        self.sources: dict[int, str] = {}  # by position, for messages about failed cells
        self.memo: dict[Any, Any] = {}  # see `Subject.memo`
        self.tally: Counter[str] = Counter()  # see `Subject._tally`
        self.has_seen_hang = False  # whether any cell or check has timed out, been stopped, or lost its worker
        self.unavailable: dict[str, str] = {}  # why a task can't run here, so that we try to install a server only once
        self._start_worker = start
        self._hash_seeds = hash_seeds
        self._worker: Worker | None = None
        self._workers_started = 0
        self._replay_log: list[tuple[int, str]] = []  # the position and source of all code that finished
        # For each hash seed, a worker and the sources in the replay log that it has run.
        self._replicas: dict[str, tuple[Worker, list[str]]] = {}

    @property
    def left_s(self) -> float:
        return self.deadline.left_s()

    @property
    def until(self) -> float:
        return time.monotonic() + self.left_s

    def judge(self, cell: Cell, position: int, *, private: Private, hidden: bool, python: str) -> Verdict:
        verdict = _judge_test(cell, position, self, private=private, hidden=hidden)
        return bounded(_defer_if_newer_python(verdict, python))

    def run(self, position: int, source: str) -> list[dict[str, Any]]:
        """Run a learner's cell and return its outputs. Raises SubjectLost after `restarts_max` restarts."""
        self.sources[position] = source
        self.memo.clear()  # this cell may change the code behind the cached results
        if self.left_s <= 0:
            self.has_seen_hang = True
            self.judgement.skipped[position] = _("the submission ran out of time")
            return []
        run = self._run_in_worker(position, source)
        salvaged = self._salvage(position, source, run) if run.lost or run.stopped_line else []
        if run.error and not run.stopped_line:
            self.judgement.errors[position] = run.error
        return run.outputs + salvaged

    def _salvage(self, position: int, source: str, first_run: CellRun) -> list[dict[str, Any]]:
        """Run an unfinished cell's other statements one by one, to keep the definitions around the one that hangs."""
        if parts := first_run.stopped_line and around(source, first_run.stopped_line):
            finished, cell_statements = parts
            self._replay_log += [(position, statement) for statement in finished]
        elif len(cell_statements := statements(source)) > 1:
            self.drop()  # it may have run some of them
        else:
            return []
        outputs, losses = [], 0
        for statement in cell_statements:
            run = self._run_in_worker(position, statement)
            outputs += run.outputs
            if run.lost:
                losses += 1
            if losses > 1 or self.left_s <= 0:  # each loss may cost a full timeout
                break
        return outputs

    def run_test(self, position: int, statement: str) -> tuple[str, str]:
        """Run a statement of a plain test. Returns its exception and why it didn't finish, each "" if none."""
        # Messages about failed cells quote `sources`, and this statement may be hidden.
        self.sources[position] = ""
        self.memo.clear()
        if self.left_s <= 0:
            self.has_seen_hang = True
            return "", _("the submission ran out of time")
        try:
            run = self._run_in_worker(position, statement)
        except SubjectLost as lost:
            return "", str(lost)
        return run.error, run.lost or (self._why_stopped(run.stopped) if run.stopped else "")

    def _why_stopped(self, hang: Hang) -> str:
        is_learners = any(hang.code in source for source in self.sources.values())  # and not a hidden test's
        return with_place(f"{_('it timed out')}.", hang if is_learners else None).removesuffix(".")

    def execute(self, position: int, source: str) -> CellRun:
        return self._note(self.worker().run_cell(source, self._cell_timeout_s))

    def _run_in_worker(self, position: int, source: str) -> CellRun:
        run = self._note(self.execute(position, source))
        if run.lost:
            self.judgement.skipped[position] = run.lost
            self.drop()
        elif run.stopped and run.stopped_line:
            self.judgement.skipped[position] = self._why_stopped(run.stopped)
        else:
            self._replay_log.append((position, source))
        return run

    def _note(self, run: CellRun) -> CellRun:
        self.has_seen_hang |= bool(run.lost or run.stopped)
        return run

    @property
    def _cell_timeout_s(self) -> float:
        return min(self.limits.cell_s * patience(), max(0.1, self.left_s))

    def worker(self) -> Worker:
        """Return the current worker, or start one and replay the log. Code that loses a worker is never replayed."""
        while self._worker is None:
            if self._workers_started > self.limits.restarts_max:
                raise SubjectLost(_("its process kept crashing"))
            self._worker = self._start_worker()
            self.judgement.restarts = self._workers_started
            self._workers_started += 1
            for position, source in list(self._replay_log):
                run = self._note(self._worker.run_cell(source, self._cell_timeout_s))
                if run.lost:
                    self.judgement.skipped[position] = run.lost
                    self._replay_log.remove((position, source))
                    self.drop()
                    break
        return self._worker

    def replicas(self) -> Iterator[Worker]:
        """Yield a worker for each extra hash seed, caught up on the replay log. Raises SubjectLost if one is lost."""
        for hash_seed in self._hash_seeds:
            if hash_seed not in self._replicas:
                self._replicas[hash_seed] = (self._start_worker(hash_seed), [])
            worker, replayed = self._replicas[hash_seed]
            for _position, source in self._replay_log[len(replayed) :]:
                run = self._note(worker.run_cell(source, self._cell_timeout_s))
                if run.lost:
                    raise SubjectLost(run.lost)
                replayed.append(source)
            yield worker

    def drop(self) -> None:
        if self._worker is not None:
            self._worker.close()
        for replica, _replayed in self._replicas.values():
            replica.close()
        self._worker, self._replicas = None, {}


def judge_cells(
    cells: Sequence[Cell],
    start: Callable[..., Worker],
    *,
    hash_seeds: Sequence[str] = (),
    limits: Limits | None = None,
    private: Private | None = None,
    hidden: bool = True,
    python: str = "",
    progress: Callable[[str], None] = lambda name: None,
) -> Judgement:
    """Run the learner's cells in workers from `start()`, and judge every test cell. A learner can't make this raise.

    The model checker repeats some steps in a worker from `start(hash_seed)` for each of `hash_seeds`, to catch code
    that depends on a set's iteration order. `hidden` includes the hidden test cases and the private checks. `python` is
    the version that the notebook was written with, if known. `progress` gets each test's grade ID before it runs."""
    runner = _CellRunner(start, limits or Limits(), Judgement(), hash_seeds)
    return _judge_in_order(cells, runner, private=private or Private(), hidden=hidden, python=python, progress=progress)


@postgres.for_submission()
def _judge_in_order(
    cells: Sequence[Cell],
    runner: _CellRunner,
    *,
    private: Private,
    hidden: bool,
    python: str,
    progress: Callable[[str], None] = lambda name: None,
) -> Judgement:
    judgement = runner.judgement
    started_s = time.monotonic()
    try:
        for position, cell in enumerate(cells):
            if cell.grade_id is None:
                try:
                    judgement.outputs[position] = runner.run(position, cell.source)
                except SubjectLost as lost:
                    judgement.outputs[position] = []
                    judgement.skipped[position] = str(lost)
            else:
                progress(cell.grade_id)
                verdict = runner.judge(cell, position, private=private, hidden=hidden, python=python)
                judgement.verdicts[cell.grade_id] = verdict
                judge_progress.report(cell.grade_id, verdict)
    except Exception as error:
        # Rule 5: leave the remaining test cells for manual grading.
        reason = str(error) if isinstance(error, WorkerFailed) else f"{type(error).__name__}: {error}"
        for cell in cells:
            if cell.grade_id is not None and cell.grade_id not in judgement.verdicts:
                judgement.verdicts[cell.grade_id] = grader_error(cell.grade_id, reason)
    finally:
        runner.drop()
    points = {cell.grade_id: cell.points for cell in cells if cell.grade_id is not None}
    judgement.verdicts = with_caps(judgement.verdicts, points)
    judgement.seconds = time.monotonic() - started_s
    return judgement


def grader_error(name: str, what: str, title: str = "") -> Verdict:
    text = N_(
        "The grader failed ({what}). You won't lose points for this error: the cell has no score until it's graded "
        "again or scored manually. If you're studying on your own, grade it again."
    )
    return Verdict(name, GRADER_ERROR, message=_(text, what=what), title=title)


def _judge_test(cell: Cell, position: int, runner: _CellRunner, *, private: Private, hidden: bool) -> Verdict:
    """Return the verdict on one test cell: the worst among its public check and any private ones."""
    try:
        # Without its hidden tests, a cell may have no assertions left.
        if plain_tests.is_plain(cell.source, needs_assertion=hidden):
            verdict = asserts.judge(str(cell.grade_id), cell.source, partial(runner.run_test, position))
            return _explain_missing_name(verdict, runner, objects=[])
        name, objects = parse_test(cell.source)
        public_check = judging.find(name)
    except (NotATest, KeyError) as error:
        return grader_error(str(cell.grade_id), f"test cell {cell.grade_id}: {error}")
    checks = private.checks_for(public_check) if hidden else [public_check]
    verdicts = []
    for check in checks:
        verdict = _judge_check(check, objects, runner, private=private, hidden=hidden)
        if verdict.status == NOT_HERE and hidden:  # the grading machine lacks something that the check needs
            verdict = grader_error(check.name, verdict.message.rstrip("."))
        # A private check isn't installed on the learner's machine, so no snippet can call it.
        snippet = verdict.snippet if check is public_check else ""
        verdicts.append(replace(verdict, title=verdict.title or public_check.title, snippet=snippet))
        if verdict.status == WRONG:
            break
    worst = min(verdicts, key=lambda verdict: (WORST_FIRST.index(verdict.status), verdict.fraction))
    return _explain_missing_name(worst, runner, objects)


def first_line_of(source: str) -> str:
    return source.strip().partition("\n")[0].strip()[:FIRST_LINE_CHARS_MAX]


def _explain_missing_name(verdict: Verdict, runner: _CellRunner, objects: list[str]) -> Verdict:
    """If a name is undefined because an earlier cell failed, add that cell's error to the verdict's message."""
    # A verdict has no field for the name, so read it from the message.
    missing_object = next((name for name in objects if verdict.message == _("`{name}` is not defined.", name=name)), "")
    name = missing_object or missing_names.undefined_in(verdict.message)
    failures = runner.judgement.errors | runner.judgement.skipped
    position = missing_names.failed_cell(name, failures, runner.sources)
    if position is None:
        return verdict
    error = failures[position]
    first_line = first_line_of(runner.sources[position])
    sentences = [verdict.message, _("An earlier cell failed: {what}.", what=error.rstrip("."))]
    sentences.append(_("See code cell {number}, which starts with `{line}`.", number=position + 1, line=first_line))
    if error.startswith(("SyntaxError", "IndentationError")):
        sentences.append(_("The grader runs Python {version}.", version=platform.python_version()))
    elif error.startswith("ModuleNotFoundError"):
        sentences.append(_("You can import only the course's libraries and modules in the notebook's folder."))
    # The learner did write the object's cell, so this is a failure rather than "not attempted". Both score zero.
    status = WRONG if missing_object else verdict.status
    return replace(verdict, status=status, message=" ".join(sentences))


def _defer_if_newer_python(verdict: Verdict, python: str) -> Verdict:
    """Leave a failure for manual grading if the code may be valid in the notebook's newer version of Python."""
    # The exception may come from a check or from an earlier cell, so it's recognized by its name in the message.
    if verdict.status != WRONG or not missing_names.is_of_newer_python(verdict.message, python):
        return verdict
    reason = f"{verdict.message} The notebook uses Python {python}, but the grader runs {platform.python_version()}"
    return grader_error(verdict.check, reason, verdict.title)


def _judge_check(
    check: judging.Check, objects: list[str], runner: _CellRunner, *, private: Private, hidden: bool
) -> Verdict:
    limits = runner.limits
    if runner.left_s <= 0:
        runner.has_seen_hang = True
        text = N_(
            "This check was skipped because the submission exceeded its {seconds} s time limit. Look for slow code in "
            "the results above."
        )
        return Verdict(check.name, WRONG, title=check.title, message=_(text, seconds=f"{limits.submission_s:g}"))
    task = check.name.partition(".")[0]
    if task in runner.unavailable:
        return Verdict(check.name, NOT_HERE, title=check.title, message=runner.unavailable[task])
    try:
        worker = runner.worker()
    except SubjectLost as lost:
        return _unfinished_verdict(check, lost)
    time_scale = patience()
    deadline = Deadline(limits.check_s * time_scale, time_scale)
    subjects: list[Subject] = []  # the worker's, then those of its replicas

    def left_s() -> float:
        return min(deadline.left_s(), runner.left_s)

    def connect(worker: Worker) -> Subject:
        channel = GuardedChannel(worker, runner.until, limits.messages_max, limits.bytes_max)
        channel._left_s, channel._patience = left_s, time_scale
        answer_s, settle_s = limits.call_s * time_scale, limits.settle_s * time_scale
        subject = Subject(channel, answer_timeout_s=answer_s, settle_s=settle_s, patience=time_scale)
        subject._countdown = lambda seconds: Deadline(seconds, time_scale).left_s
        subjects.append(subject)
        return subject

    def rerun_in_replicas(target: Ref, steps: Sequence[Step]) -> list[list[Outcome]]:
        outcomes = []
        for replica in map(connect, runner.replicas()):
            replica.forget()  # a later cell may have redefined a class that the worker has cached
            outcomes.append(replica.steps(target, steps))
        return outcomes

    subject = connect(worker)
    subject.memo = runner.memo
    subject._tally = runner.tally
    subject.elsewhere = rerun_in_replicas
    try:
        seeds = private.seeds_for(check) if hidden else None
        with postgres._time_limit(left_s), override(TIMER, lambda seconds: Deadline(seconds).left_s):
            verdict = judging.judge(check, subject, [named(name) for name in objects], hidden=hidden, seeds=seeds)
    except SubjectLost as lost:
        verdict = replace(_unfinished_verdict(check, lost), lost=True)
    except WorkerFailed:
        raise
    except Exception as error:
        verdict = replace(grader_error(check.name, f"{type(error).__name__}: {error}", check.title), lost=True)
    if verdict.status == NOT_HERE and task in postgres.TOPICS:
        runner.unavailable[task] = verdict.message
    runner.has_seen_hang |= verdict.lost or verdict.cause == TOO_SLOW or any(each.has_hung for each in subjects)
    # A call that's still running could answer during the next check, or block it by holding a lock.
    if verdict.lost and (subject.is_busy or not subject.has_stopped_call):
        runner.drop()
    return verdict


def _unfinished_verdict(check: judging.Check, lost: SubjectLost) -> Verdict:
    return Verdict(check.name, WRONG, title=check.title, message=_("Your code didn't finish: {what}.", what=lost))


def bounded(verdict: Verdict) -> Verdict:
    """Return the verdict with its message, traceback, events, and log truncated for storage and display."""
    events = verdict.story.events
    if len(events) > EVENTS_KEPT_MAX:
        omitted = len(events) - EVENTS_KEPT_MAX
        text = ngettext("{n} earlier event omitted", "{n} earlier events omitted", omitted)
        events = [Event(events[omitted].at_s, 0, "note", text), *events[omitted:]]
    log = [[_truncate(text) for text in line] for line in verdict.log[-EVENTS_KEPT_MAX:]]
    if omitted := len(verdict.log) - len(log):
        log.insert(0, ["...", ngettext("{n} earlier line omitted", "{n} earlier lines omitted", omitted)])
    message, traceback = verdict.message[:TEXT_KEPT_MAX], verdict.traceback[-TEXT_KEPT_MAX:]
    return replace(verdict, story=Story(events), log=log, message=message, traceback=traceback)


def _truncate(text: str) -> str:
    return text if len(text) <= LOG_LINE_CHARS_MAX else f"{text[:LOG_LINE_CHARS_MAX]}..."


def replay(verdict: Verdict, subject: Subject, objects: list[str]) -> Verdict:
    """Rerun the test case of a saved verdict, for example on appeal. Deterministic code gets the same verdict."""
    case = list(verdict.schedule or [])
    check = replace(judging.find(verdict.check), examples=[], generate=lambda rng: case, batch=1, batches=())
    return judging.judge(check, subject, [named(name) for name in objects], hidden=True, seeds=[verdict.seed or 0])
