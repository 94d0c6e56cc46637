"""What `RECOVERY` must do in an ordinary month, and how soon it must notice a real failure."""

from math import ceil

from faultlab.checks.exercises.bank.bank_plans import recovery_in
from faultlab.checks.exercises.bank.inherited import PLANS
from faultlab.checks.judging.schema import ValidationError
from faultlab.checks.judging.scoring import Requirement, at_most, safety, target
from faultlab.formatting import duration
from faultlab.i18n import N_, _
from faultlab.models.bank.month import GLITCHES, PATCH_S, Glitch, blocked_days, false_alarms
from faultlab.models.bank.play import RTO_S
from faultlab.models.bank.recovery import HERE, LAG_S, PERSON, PERSON_REGION_S, PERSON_S, ZONE, Recovery, Takeover
from faultlab.quantities import against

DETECTION_MAX_S = 90
THRESHOLD_MAX = 10  # a failing server still passes the odd check, which restarts the count
GLITCH_MARGIN = 1.5  # next month's worst glitch may be this many times as long as this month's
DOWNTIME_MAX_S = 270  # a real failover is slower than a planned one, so a tenth of the RTO stays in reserve


def describe(glitch: Glitch) -> str:
    if glitch.lost_checks:
        return _("Health checks lost in a row: {n}", n=glitch.lost_checks)
    return _("Unresponsive for {time}", time=duration(glitch.silent_s))


def no_false_alarms(takeover: Takeover, part: str) -> Requirement:
    alarms = false_alarms(takeover, part)
    if takeover.decides == PERSON:
        text = N_("{part}: Needless pages in an ordinary month: {n} (allowed: 0).")
    else:
        text = N_("{part}: False failovers in an ordinary month: {n} (allowed: 0).")
    message = _(text, part=part, n=len(alarms))
    if not alarms:
        return target(True, message)
    worst = max(alarms, key=lambda glitch: (glitch.silent_s, glitch.lost_checks))
    text = N_('{glitch}. That reaches a "failure_threshold" of {n} with a "check_interval" of {interval}.')
    cause = _(text, glitch=describe(worst), n=takeover.misses, interval=duration(takeover.every_s))
    return target(False, f"{message} {cause}")


def glitch_margin(takeover: Takeover, part: str) -> Requirement:
    tolerated_s, tolerated_checks = takeover.every_s * (takeover.misses - 1), takeover.misses - 1
    needed_s = GLITCH_MARGIN * max(glitch.silent_s for glitch in GLITCHES[part])
    needed_checks = ceil(GLITCH_MARGIN * max(glitch.lost_checks for glitch in GLITCHES[part]))
    if tolerated_checks < needed_checks:
        text = N_('{part}: To ride out lost health checks with a margin, raise "failure_threshold" to at least {n}.')
        return target(False, _(text, part=part, n=needed_checks + 1))
    text = N_(
        '{part}: The longest silence that "check_interval" and "failure_threshold" ride out is {time} (with a margin, '
        "it must be at least {needed})."
    )
    text = _(text, part=part, time=against(tolerated_s, needed_s), needed=duration(ceil(needed_s)))
    return target(tolerated_s >= needed_s, text)


def downtime_with_margin(takeover: Takeover, part: str, weight: float = 1.0) -> Requirement:
    down_s = sum(takeover.phases_s(PERSON_S if part == "server" else PERSON_REGION_S).values())
    text = N_("Downtime: {actual} (limit: {limit}, which leaves a margin under the RTO of {rto}).")
    text = _(text, actual=against(down_s, DOWNTIME_MAX_S), limit=duration(DOWNTIME_MAX_S), rto=duration(RTO_S))
    return at_most(down_s, DOWNTIME_MAX_S, text, weight=weight)


def timely_detection(takeover: Takeover, part: str) -> Requirement:
    if takeover.misses > THRESHOLD_MAX:
        text = N_('{part}: A flapping primary may never fail {n} checks in a row ("failure_threshold" limit: {limit}).')
        return target(False, _(text, part=part, n=takeover.misses, limit=THRESHOLD_MAX))
    text = N_('{part}: Time to detect a real failure, "check_interval" × "failure_threshold": {time} (limit: {limit}).')
    text = _(text, part=part, time=against(takeover.notice_s, DETECTION_MAX_S), limit=duration(DETECTION_MAX_S))
    return at_most(takeover.notice_s, DETECTION_MAX_S, text)


def server_takeover(plan: object) -> Takeover | None:
    """Return the server's failover, or None if it's blank, inherited, or invalid. Its own check charges for that."""
    if not isinstance(plan, dict) or plan.get("server") == PLANS["RECOVERY"]["server"]:
        return None
    try:
        recovery = recovery_in(plan, "server")
    except ValidationError:
        return None
    return recovery.server if recovery else None


def server_first(server: Takeover, region: Takeover) -> Requirement:
    """A regional failover loses writes, so the local one must get the first try."""
    earliest_s = region.notice_s - region.every_s  # if the failure comes just before a check
    text = N_("The server's detector must fire first. It can take {server}, and the region's as little as {region}.")
    text = _(text, region=duration(earliest_s), server=duration(server.notice_s))
    return target(earliest_s > server.notice_s, text)


def alerting(takeover: Takeover, part: str, server: Takeover | None = None) -> list[Requirement]:
    """Return the bounds on a failure detector. For a region, pass the `server`'s too, if the plan has one."""
    alarms = no_false_alarms(takeover, part)
    requirements = [glitch_margin(takeover, part) if alarms.met else alarms, timely_detection(takeover, part)]
    if server:
        requirements.append(server_first(server, takeover))
    return requirements


def patching(recovery: Recovery) -> Requirement:
    if not blocked_days(recovery):
        return target(True, _("Payments continue while each standby is patched."))
    text = N_('Commits wait for a single "sync_standby", so payments stop for {time} whenever it restarts for a patch.')
    return target(False, _(text, time=duration(PATCH_S)))


def lossless_crash(recovery: Recovery) -> Requirement:
    if recovery.confirmed != HERE:
        return safety(True, _("A crash loses no acknowledged payments."))
    text = N_(
        'With a "sync_standby" of "none", every crash loses the last {time} of acknowledged transfers (allowed: 0).'
    )
    return safety(False, _(text, time=duration(LAG_S[ZONE])))
