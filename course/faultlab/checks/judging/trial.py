"""The trial: one run of a check, and all that it has to do with the learner's code.

A check calls the learner's objects through it, runs them as nodes, lets virtual time pass, and says what it demands:
`expect`, `equal`, `fail`. What happens is written down as it happens, so a failure brings its own story.
"""

from __future__ import annotations

import random
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, Any, NoReturn

from faultlab.checks.judging.side_by_side import SideBySide
from faultlab.checks.judging.story import Story
from faultlab.checks.judging.subject import Gate, Outcome, Pending, Ref, RemoteError, Subject, SubjectError
from faultlab.i18n import _, number
from faultlab.sim.clock import VirtualClock
from faultlab.sim.trace import Trace

if TYPE_CHECKING:
    from faultlab.sim.explore import Exploration
    from faultlab.sim.node import Factory
    from faultlab.sim.properties import Property
    from faultlab.sim.scenario import Scenario
    from faultlab.sim.world import World

# The `cause` of a failure that takes too long to reproduce, so its test case isn't shrunk.
TOO_SLOW = "too slow"


class Failed(Exception):
    """The implementation did not do what the check demands; the message says what was expected and what happened."""


class NotHere(Exception):
    """The check cannot be run in this place, whatever the learner's code does; the message says why."""


class TrialClock(VirtualClock):
    """The clock that a trial hands to the code under test; reading it is no event of the story."""

    __slots__ = ()
    name = "clock"
    quiet = True
    script = ("clock",)


class Trial:
    """One run of one schedule: the learner's objects, a virtual clock, a random source, and the words to judge by."""

    def __init__(self, subject: Subject, objects: Sequence[Ref], seed: int, hidden: bool) -> None:
        self.subject = subject
        self.objects = list(objects)
        self.seed = seed
        self.hidden = hidden
        self.clock = TrialClock()
        self.story = Story()
        self.trace: Trace | None = None
        self.at: int | None = None
        self.traceback = ""
        self.remark = ""  # what to say of a check that earns a part of its points
        self._advice = ""  # what to say if the check passes
        self.log: list[list[str]] = []  # each line of a program that ran, with its outcome
        self.minimal_case: Sequence[str] = ()  # the lines that reproduce the failure, if a program can
        self.side_by_side: SideBySide | None = None
        self.cause = ""  # the kind of failure, which shrinking must preserve
        self._loses_money = False  # see `_money.py`
        subject.watch, subject.clock, subject.scripted = self._watch, self.clock, hidden

    @cached_property
    def rng(self) -> random.Random:
        """Random numbers from the trial's seed."""
        return random.Random(self.seed)

    # Calls

    def new(self, *args: Any, **kwargs: Any) -> Ref:
        """Construct (call) the first of the learner's objects."""
        made = self.subject.new(self.objects[0], *args, **kwargs)
        if not isinstance(made, Ref):
            raise Failed(_("Expected an object, but the call returned {value}.", value=repr(made)))
        return made

    def call(self, ref: Ref, method: str = "", *args: Any, **kwargs: Any) -> Any:
        return self.subject.call(ref, method, *args, **kwargs)

    def quietly(self, ref: Ref, method: str, *args: Any) -> Any:
        """A call that is no event of the story: there are many, and the check tells what matters."""
        watch, self.subject.watch = self.subject.watch, _unwatched
        try:
            return self.subject.call(ref, method, *args)
        finally:
            self.subject.watch = watch

    def attempt(self, ref: Ref, method: str = "", *args: Any, **kwargs: Any) -> Outcome:
        outcome = self.subject.attempt(ref, method, *args, **kwargs)
        if outcome.error is not None and outcome.error.is_a("NotImplementedError"):
            raise SubjectError(outcome.error)
        return outcome

    def start(self, ref: Ref, method: str = "", *args: Any, **kwargs: Any) -> Pending:
        return self.subject.start(ref, method, *args, **kwargs)

    def get(self, ref: Ref, attribute: str) -> Any:
        return self.subject.get(ref, attribute)

    def value(self, ref: Ref) -> Any:
        watch, self.subject.watch = self.subject.watch, _unwatched  # to read data is no event of the story
        try:
            return self.subject.value(ref)
        finally:
            self.subject.watch = watch

    def gate(self, name: str) -> Gate:
        return Gate(name)

    def sleep(self, seconds: float) -> None:
        """A `sleep` to hand to the code under test: virtual time passes at once."""
        self.clock.sleep(seconds)

    def advance(self, seconds: float) -> None:
        """Let virtual time pass, and say so in the story."""
        self.clock.advance(seconds)
        if seconds:
            self.story.add(self.clock(), 0, "time", _("the clock advances by {seconds} s", seconds=number(seconds, 3)))

    # Nodes

    def explore(
        self, nodes: Mapping[str, Ref | Factory], properties: Iterable[Property] = (), **how: Any
    ) -> Exploration:
        """`faultlab.sim.explore.explore`, with the learner's classes (or classes of the check) as nodes."""
        from faultlab.checks.judging.nodes import Remote
        from faultlab.sim.explore import explore
        from faultlab.sim.node import Node

        behind = {ref: Remote(self.subject, ref) for ref in nodes.values() if isinstance(ref, Ref)}
        steppers = {name: behind[ref] for name, ref in nodes.items() if isinstance(ref, Ref)}
        here = {name: Node if isinstance(node, Ref) else node for name, node in nodes.items()}
        return explore(here, properties, steppers=steppers, **how)

    def world(self, nodes: Mapping[str, Ref | Factory], scenario: Scenario | None = None, **how: Any) -> World:
        """`faultlab.sim.world.World`, with the learner's classes (or classes of the check) as nodes."""
        from faultlab.checks.judging.nodes import remote_factory
        from faultlab.sim.world import World

        here = {n: remote_factory(self.subject, node) if isinstance(node, Ref) else node for n, node in nodes.items()}
        return World(here, scenario, **how)

    def keep(self, trace: Trace, at: int | None = None) -> None:
        """Show this trace, opened at event `at`, if the trial fails from here on."""
        self.trace, self.at = trace, at

    # Judgement

    def not_attempted(self) -> NoReturn:
        """The learner's data is still what the notebook began with."""
        raise SubjectError(RemoteError(("NotImplementedError",)))

    def fail(self, message: str) -> NoReturn:
        self.story.add(self.clock(), 0, "wrong", message)
        raise Failed(message)

    def expect(self, condition: Any, message: str) -> None:
        # Only a real True counts: an object of the learner's could be true in any test.
        if condition is not True:
            self.fail(message)

    def equal(self, got: Any, expected: Any, what: str) -> None:
        """Fail unless `got` is plain data equal to `expected`; `what` names it in a sentence."""
        if (type(got) is not type(expected) and not (_number(got) and _number(expected))) or got != expected:
            self.fail(_("{what}: expected {expected}, got {got}.", what=what, expected=repr(expected), got=repr(got)))

    def part_of(self, found: Iterable[tuple[bool, str]], needs_first: bool = False) -> float:
        """The part of these that is met, for a check that earns a part of its points; the card says what is missed.

        With `needs_first` nothing counts without the first: it is what the others are there for.
        """
        listed = list(found)
        for met, told in listed:
            self.note(f"{'✓' if met else '✗'} {told}")
        missed = [told for met, told in listed if not met]
        if len(missed) == len(listed) or (needs_first and not listed[0][0]):
            self.fail(missed[0])
        self.remark = " ".join(missed)
        return 1 - len(missed) / len(listed)

    def note(self, text: str) -> None:
        self.story.add(self.clock(), 0, "note", text)

    def _watch(self, kind: str, **what: Any) -> None:
        at, lane = self.clock(), what.get("lane")
        match kind:
            case "call":
                self.story.add(at, lane, "call", what["label"])
            case "done":
                outcome = what["outcome"]
                self.story.add(at, lane, "done", str(outcome), not outcome.ok)
            case "ask":
                shown = ", ".join(map(repr, what["args"]))
                self.story.add(at, lane, "ask", f"{what['name']}({shown})")
            case "reply":
                error = what["error"]
                text = f"{type(error).__name__}: {error}" if error is not None else repr(what["value"])
                self.story.add(at, lane, "reply", text, error is not None)


def _unwatched(kind: str, **what: Any) -> None:
    """Nobody looks."""


def _number(value: Any) -> bool:
    return type(value) in (int, float)
