"""The progress line and the report of `faultlab check --stress`."""

from collections.abc import Iterator
from pathlib import Path

from autograder.cli.common import echo
from autograder.stress.campaign import Campaign
from autograder.workflow import check
from autograder.workflow.course import Course, CourseError
from faultlab.checks.judging import stress
from faultlab.checks.judging.results.card import NOT_HERE, RIGHT
from faultlab.i18n import _
from faultlab.sim.progress import status_line

INTERRUPTED = 130  # the shell's exit status for Ctrl+C
LOG_EVERY_S = 10


class ProgressLine:
    """Rewrites one line on a terminal, and otherwise logs one now and then."""

    def __init__(self, campaign: Campaign, seconds: int) -> None:
        self._campaign, self._seconds = campaign, seconds
        self._line = status_line()
        self._logged_s = 0.0

    def show(self, elapsed_s: float) -> None:
        text = stress.describe_progress(self._campaign.total.tally, elapsed_s, self._seconds)
        if self._line:
            self._line(text)
        elif elapsed_s >= self._logged_s + LOG_EVERY_S:
            self._logged_s = elapsed_s
            echo(text, err=True)

    def clear(self) -> None:
        if self._line:
            self._line("")


def stress_test(course: Course, path: Path, seconds: int) -> int:
    """Stress-test the tasks that pass their examples, and return the exit status."""
    echo(_("Running the example cases…"), err=True)
    tasks = _passing_tasks(course, path)
    campaign = Campaign(course, path, tasks)
    for title in tasks:
        if title not in campaign.by_task:
            echo(_("Skipping “{title}”: it has no random test cases.", title=title))
    if not campaign.by_task:
        raise CourseError(_("There's nothing to stress-test yet. Finish a code task first."))
    echo(_("Stress-testing with fresh seeds. This doesn't affect your grade. Press Ctrl+C to stop."), err=True)
    progress = ProgressLine(campaign, seconds)
    status = 0
    try:
        campaign.run(seconds, progress.show)
    except KeyboardInterrupt:
        status = INTERRUPTED
    finally:
        progress.clear()
    for line in _report(campaign):
        echo(line)
    has_survived = campaign.total.failure is None and campaign.total.tally
    return status or (0 if has_survived else 1)


def _passing_tasks(course: Course, path: Path) -> dict[str, list[str]]:
    summary = check.summary_of(check.run_notebook(course, path))
    passing = {}
    for task in summary.tasks:
        verdicts = [summary.verdicts[name] for name in task["checks"]]
        statuses = {verdict.status for verdict in verdicts}
        if statuses == {NOT_HERE}:
            echo(_("Skipping “{title}”. {why}", title=task["title"], why=verdicts[0].message))
        elif statuses - {RIGHT, NOT_HERE}:
            echo(_("Skipping “{title}”: it doesn't pass its example cases yet.", title=task["title"]))
        elif statuses:
            passing[task["title"]] = list(task["checks"])
    return passing


def _report(campaign: Campaign) -> Iterator[str]:
    # The failure goes last, so that it stays on the screen.
    for title, findings in sorted(campaign.by_task.items(), key=lambda item: item[1].failure is not None):
        yield f"\n== {title} =="
        yield from stress.describe_skipped(findings.skipped)
        if findings.failure is None:
            yield stress.describe_survival(findings.tally)
        else:
            yield f"{findings.failure.check}  {findings.failure.to_text()}"
