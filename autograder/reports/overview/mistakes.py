"""Matches a failed check to the known mistakes that it resembles.

The test case that broke a student's code is replayed against that check's mutants. A mutant that fails with exactly the
same message is a match. No student code runs, and there's no table of symptoms to go stale.
"""

import json
from collections.abc import Mapping
from typing import Any

from autograder.calibration import harness, loading
from faultlab.checks import judging
from faultlab.checks.judging.play import play_once
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import speaking

ANSWER_S, SETTLE_S = 2.0, 0.05  # the timeouts for a mutant's `Subject`


class Mistakes:
    """An assignment's known mistakes. `skipped` has an error for each mutant that an edited solution has broken."""

    def __init__(self, assignment: str) -> None:
        self.skipped: list[loading.GateError] = []
        self._mutants: dict[str, list[tuple[loading.Task, loading.Candidate]]] = {}  # by the check they should fail
        self._by_message: dict[str, dict[str, list[str]]] = {}  # caches `_replay` by language and test case
        for task in loading.tasks_of(assignment, on_error=self.skipped.append):
            for mutant in loading.mutants(task, on_error=self.skipped.append):
                self._mutants.setdefault(mutant.meant, []).append((task, mutant))

    def __bool__(self) -> bool:
        return bool(self._mutants)

    def like(self, verdict: Mapping[str, Any], language: str) -> list[str]:
        """Describe each known mistake that produces this verdict, which is an entry in `verdicts.json`."""
        if verdict.get("schedule") is None or verdict.get("lost"):
            return []
        test_case = [verdict[name] for name in ("check", "schedule", "seed", "hidden")]
        key = json.dumps([language, *test_case])
        if key not in self._by_message:
            with speaking(language):
                self._by_message[key] = self._replay(*test_case)
        return self._by_message[key].get(verdict["message"], [])

    def _replay(self, check_name: str, schedule: judging.Schedule, seed: int, hidden: bool) -> dict[str, list[str]]:
        """Run a test case against a check's mutants, and return their descriptions by failure message."""
        descriptions: dict[str, list[str]] = {}
        for task, mutant in list(self._mutants.get(check_name, ())):
            try:
                namespace = harness.submission(mutant)
            except loading.GateError as error:
                self.skipped.append(error)
                self._mutants[check_name].remove((task, mutant))
                continue
            subject = Subject(LocalChannel(namespace), answer_timeout_s=ANSWER_S, settle_s=SETTLE_S)
            arguments = [named(object_name) for object_name in task.objects[check_name]]
            verdict = play_once(judging.find(check_name), subject, arguments, schedule, seed=seed, hidden=hidden)
            if verdict.lost:  # the mutant hangs, so don't run it again
                self._mutants[check_name].remove((task, mutant))
            elif verdict.status in (judging.WRONG, judging.PARTLY):
                summary = mutant.description.partition("\n\n")[0]
                descriptions.setdefault(verdict.message, []).append(" ".join(summary.split()))
        return descriptions
