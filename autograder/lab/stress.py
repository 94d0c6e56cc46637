"""The worker's action for the sidebar's stress test. It only reads the notebook, so any role may run it."""

from collections.abc import Collection

from autograder.lab.channel import Channel
from autograder.stress.campaign import Campaign
from autograder.submissions import files
from autograder.workflow.course import Course, CourseError
from faultlab.checks.judging.results import sidebar
from faultlab.i18n import _


def stress(course: Course, name: str, channel: Channel, checks: Collection[str]) -> list[str]:
    campaign = _campaign(course, name, checks)

    def report(elapsed_s: float) -> None:
        channel.send(stress=sidebar.describe_stress(campaign.total, elapsed_s))

    with channel.interruptible():
        campaign.run(sidebar.STRESS_S, report)
    report(sidebar.STRESS_S)
    return []


def _campaign(course: Course, name: str, checks: Collection[str]) -> Campaign:
    for notebook in course.expected(name):
        if path := files.notebook_named(course.work / name, notebook):
            campaign = Campaign(course, path, {notebook: checks})
            if campaign.by_task:
                return campaign
    raise CourseError(_("There's nothing to stress-test yet. Finish a code task first."))
