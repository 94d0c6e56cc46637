"""Helpers and assertions shared by the tests of exercise checks."""

from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named


def verdict_on(item, name, check=None, **options):
    subject = Subject(LocalChannel({"Answer": item}), settle_s=0.02, answer_timeout_s=20.0)
    return judging.judge(check or judging.find(name), subject, [named("Answer")], **options)


def with_schedule(name, schedule):
    found = judging.find(name)
    return judging.Check(name, found.title, found.run, [schedule])


def right(item, name, seeds=range(4)):
    verdict = verdict_on(item, name, hidden=True, seeds=seeds)
    assert verdict.status == judging.RIGHT, verdict.to_text()
