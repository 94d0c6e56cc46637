"""The design-review rules of a backup plan, shared by the checks and the workbench.

Each function returns a message for every rule that a dataset breaks. The limits that come from simulating normal
operation are in `month.py`, and the limit on overspending is in `waste.py`.
"""

import math
from collections.abc import Callable, Iterator
from dataclasses import replace
from itertools import combinations

from faultlab.checks.exercises.backup.backup_plan import rules
from faultlab.checks.exercises.backup.backup_plan.labels import LABELS, PLACES
from faultlab.checks.exercises.backup.backup_plan.targets import AFTER, NEEDS, YEARS, recovery_of
from faultlab.checks.exercises.backup.plan_schema import public_name
from faultlab.formatting import duration
from faultlab.i18n import N_, _, number, years
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import BANK, DAY_H, Copy, Plan
from faultlab.quantities import DAY_S, HOUR_S

BUDGET_USD_MONTH = 3_500  # has room for a synchronous standby and nightly full backups of the transactions
LATE_DISCOVERY_D = 21
RECENT_INTERVAL_H_MAX = DAY_H  # one bad log segment loses everything back to the last backup, at worst
TEST_MARGIN_D = 4  # the time to act on a failed restore test, even over a long weekend
RECENT_D_MAX = 180  # anything that's kept longer is an archive
ARCHIVE_YEARS_MAX = 8
WEEK_H = 7 * DAY_H  # an archive runs at most this often, and any other backup at least this often
LINKS_MAX = 400
ARCHIVE_LINKS_MAX = 100
RETENTION_D_MIN = 7
BACKUP_INTERVAL_D_MAX = 30.5  # admits "1 month", but not 31 days, which yields fewer than 12 backups a year
LOG_INTERVAL_H_MAX = 1
JOBS_MAX = 6
# The disasters that the second region's copies must recover from on their own.
OFF_SITE_DISASTERS = {
    "mistake": rules.DISASTERS["mistake"],
    "damage": replace(model.DAMAGE, since_h=LATE_DISCOVERY_D * DAY_H),
}


def links(chain: Copy) -> int:
    return math.ceil(round(chain.keep_d * DAY_H / chain.every_h, 6))


def is_archive(copy: Copy) -> bool:
    return copy.keep_d > RECENT_D_MAX


def is_daily(copy: Copy) -> bool:
    return copy.every_h <= RECENT_INTERVAL_H_MAX


def about(name: str, copy: Copy, problem: str) -> str:
    """Identify the entry that has a problem."""
    settings = [_(LABELS[copy.kind]).lower(), _(PLACES[copy.place]).lower()]
    if copy.kind != model.STANDBY:
        settings.append(duration(copy.keep_d * DAY_S))
    return f"{_(LABELS[name])} ({', '.join(settings)}): {problem}"


def only(plan: Plan, name: str, condition: Callable[[Copy], bool]) -> Plan:
    return replace(plan, copies={name: tuple(filter(condition, plan.copies.get(name, ())))})


def off_site(plan: Plan, name: str) -> Plan:
    return only(plan, name, lambda copy: copy.place == model.REGION)


def outlasting_tests(plan: Plan, name: str) -> Plan:
    retention_d_min = plan.practice_d.get(name, 0) + TEST_MARGIN_D
    return only(plan, name, lambda copy: copy.kind == model.STANDBY or copy.keep_d >= retention_d_min)


def without_rare_backups(plan: Plan, name: str) -> Plan:
    return only(plan, name, lambda copy: copy.kind in (model.STANDBY, model.LOG) or is_daily(copy))


def meets(plan: Plan, name: str, disaster: model.Disaster, needs: tuple[float, float]) -> bool:
    return recovery_of(model.suffer(plan, BANK[name], disaster, needs), needs).met


def stands_alone(plan: Plan, name: str) -> bool:
    return all(meets(plan, name, disaster, NEEDS[name][key]) for key, disaster in OFF_SITE_DISASTERS.items())


def dependable(plan: Plan, name: str) -> Plan:
    """Return the plan with only the copies that count toward the margin."""
    kept = outlasting_tests(without_rare_backups(off_site(plan, name), name), name)
    if name == "transactions":  # payments can't be entered again, so they must not depend on a chain's base
        return only(kept, name, lambda copy: copy.kind != model.CHANGES)
    return kept


def expiry_violation(name: str) -> str:
    message = N_("{name}: a failed test leaves no time to act. Keep copies {time} longer than the test interval.")
    return _(message, name=_(LABELS[name]), time=duration(TEST_MARGIN_D * DAY_S))


def off_site_violations(plan: Plan, name: str) -> list[str]:
    if stands_alone(dependable(plan, name), name):
        return []
    remote = off_site(plan, name)
    daily = without_rare_backups(remote, name)
    if stands_alone(outlasting_tests(daily, name), name):
        message = N_(
            "{name}: one bad file can break the chain that recoveries rely on. The second region needs a full backup "
            "that runs at least daily and meets the objectives."
        )
        return [_(message, name=_(LABELS[name]))]
    if stands_alone(daily, name):
        return [expiry_violation(name)]
    if stands_alone(remote, name):
        message = N_(
            "{name}: one bad log segment can lose over a day of writes. The second region's backup that recoveries "
            "rely on must run at least daily."
        )
        return [_(message, name=_(LABELS[name]))]
    if meets(remote, name, OFF_SITE_DISASTERS["mistake"], NEEDS[name]["mistake"]):
        message = N_(
            "{name}: the second region's copies can't meet the objectives if corruption is found after {time}. Check "
            "their retention."
        )
        return [_(message, name=_(LABELS[name]), time=duration(LATE_DISCOVERY_D * DAY_S))]
    message = N_("{name}: on their own, the second region's copies are too stale or too slow to undo a deletion.")
    return [_(message, name=_(LABELS[name]))]


def runbook_violations(plan: Plan, disaster: str) -> list[str]:
    if plan.first.get(disaster) == model.RESTORE:
        return []
    message = N_('The first action for "{disaster}" must be "restore", because a standby has the same bad data.')
    return [_(message, disaster=public_name(disaster))]


def recovery_violations(plan: Plan, name: str) -> list[str]:
    violations = [*rules.recovery_violations(plan, name), *off_site_violations(plan, name)]
    if name == "transactions" and "damage" not in plan.first:  # `transaction_rules` covers a failover
        violations += runbook_violations(plan, "damage")
    return violations


def is_essential(plan: Plan, name: str, copy: Copy) -> bool:
    return stands_alone(plan, name) and not stands_alone(only(plan, name, lambda other: other != copy), name)


def ransomware_violations(plan: Plan, name: str) -> list[str]:
    violations = runbook_violations(plan, "ransom") if name == "transactions" else []
    margin = dependable(plan, name)
    if stands_alone(only(margin, name, lambda copy: copy.locked), name):
        return violations
    for copy in margin.copies[name]:
        if not copy.locked and is_essential(margin, name, copy):
            return [*violations, about(name, copy, _("The attacker can delete it, which breaks step 3's margin."))]
    message = N_("{name}: the immutable copies in the second region don't provide step 3's margin on their own.")
    return [*violations, _(message, name=_(LABELS[name]))]


def bad_backup_violations(plan: Plan, name: str) -> list[str]:
    disaster = replace(model.DAMAGE, unreadable=True)
    rto_h, rpo_h = NEEDS[name]["damage"][0], AFTER["unreadable"][1]
    recent = only(plan, name, lambda copy: not is_archive(copy) and copy.every_h <= WEEK_H)
    if meets(outlasting_tests(recent, name), name, disaster, (rto_h, rpo_h)):
        return []
    if meets(recent, name, disaster, (rto_h, rpo_h)):
        return [expiry_violation(name)]
    message = N_("{name}: if the best backup is bad, no other recent one can undo week-old corruption within {time}.")
    return [_(message, name=_(LABELS[name]), time=duration(rto_h * HOUR_S))]


def optional_violations(plan: Plan, name: str, disaster: str) -> list[str]:
    if disaster == "ransom":
        return ransomware_violations(plan, name)
    return bad_backup_violations(plan, name) if disaster == "unreadable" else []


def retention_problems(copy: Copy) -> Iterator[str]:
    links_max = ARCHIVE_LINKS_MAX if is_archive(copy) else LINKS_MAX
    if copy.kind == model.CHANGES and links(copy) > links_max:
        message = N_("A restore depends on up to {count} links, and the limit is {limit}.")
        yield _(message, count=number(links(copy)), limit=number(links_max))
    if not is_archive(copy):
        if copy.kind != model.LOG and copy.every_h > WEEK_H:
            yield _("It's too stale for a recovery, and expires too soon for the auditor. Run it at least weekly.")
        return
    if copy.kind != model.LOG and copy.every_h > BACKUP_INTERVAL_D_MAX * DAY_H:
        yield _("It skips some months. Run it at least every 30 days.")
    recent = duration(RECENT_D_MAX * DAY_S)
    if copy.kind == model.LOG:
        yield _("The auditor has no use for a log, so keep it for at most {time}.", time=recent)
    elif not copy.store.wait_s:
        yield _("You pay for fast access to old data. Beyond {time}, use flexible or deep storage.", time=recent)
    if copy.kind != model.LOG and copy.every_h < WEEK_H:
        yield _("The auditor needs one backup a month, so run an archive at most once a week.")
    if copy.keep_d > ARCHIVE_YEARS_MAX * model.YEAR_D:
        yield _("Customer data must be deleted within {time}.", time=years(ARCHIVE_YEARS_MAX))
    if not copy.locked:
        yield _("An administrator can delete this archive. Make it immutable.")


def history_violations(plan: Plan, name: str) -> list[str]:
    copies = plan.copies.get(name, ())
    archives = [copy for copy in copies if model.kept_years(Plan({name: (copy,)}), BANK[name]) >= YEARS]
    remote = [copy for copy in archives if copy.place == model.REGION]
    violations = []
    if archives and not remote:
        message = N_("{name}: one fire can erase all seven years. Keep an archive in the second region.")
        violations.append(_(message, name=_(LABELS[name])))
    if remote and not BANK[name].files and all(copy.kind == model.CHANGES for copy in remote):
        message = N_("{name}: one bad base can erase the second region's archive. Keep it as full backups.")
        violations.append(_(message, name=_(LABELS[name])))
    elif warning := rules.single_chain_warning(plan, name):
        violations.append(warning)
    return violations + [about(name, copy, problem) for copy in copies for problem in retention_problems(copy)]


def usefulness_problems(name: str, copy: Copy) -> Iterator[str]:
    if copy.place == model.HERE:
        yield _("It's lost along with the primary zone, and the second zone costs the same.")
    if copy.kind == model.STANDBY:
        return
    is_log = copy.kind == model.LOG
    retention_d_min = max(RETENTION_D_MIN, 2 * copy.every_h / DAY_H)
    if is_log and copy.every_h > LOG_INTERVAL_H_MAX:
        yield _("It runs too rarely to help. Run it at least every {time}.", time=duration(LOG_INTERVAL_H_MAX * HOUR_S))
    elif copy.keep_d < retention_d_min:
        yield _("It expires too soon to help. Keep it for at least {time}.", time=duration(retention_d_min * DAY_S))
    needs_fast_storage = name != "journal" if is_log else BANK[name].files and not is_archive(copy)
    if needs_fast_storage and copy.store.wait_s:
        yield _("In {storage} storage, it's too slow to meet the RTO.", storage=copy.store.name)


def are_duplicates(first: Copy, second: Copy) -> bool:
    if (first.kind, first.place) != (second.kind, second.place):
        return False
    if first.kind in (model.STANDBY, model.LOG):
        return True
    shorter_d, longer_d = sorted((first.keep_d, second.keep_d))
    return longer_d < 2 * shorter_d


def waste_violations(plan: Plan, name: str) -> list[str]:
    copies = plan.copies.get(name, ())
    standbys = sum(copy.kind == model.STANDBY for copy in copies)
    if len(copies) - standbys > JOBS_MAX:
        message = N_("{name}: the team can't maintain this many backups and logs. The limit is {limit}.")
        return [_(message, name=_(LABELS[name]), limit=JOBS_MAX)]
    violations = [about(name, copy, problem) for copy in copies for problem in usefulness_problems(name, copy)]
    for first, second in combinations(copies, 2):
        if are_duplicates(first, second):
            violations.append(about(name, second, _("It duplicates another entry in the same location.")))
    return violations
