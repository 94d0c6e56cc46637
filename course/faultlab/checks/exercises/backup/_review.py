"""The design-review rules of revision 4, shared by the checks, the report, and the workbench.

Each function returns a message for every rule that a dataset breaks. The limits that come from simulating normal
operation are in `_month.py`.
"""

import math
from collections.abc import Iterator
from dataclasses import replace
from itertools import combinations

from faultlab._format import duration
from faultlab.checks.exercises.backup import _rules
from faultlab.checks.exercises.backup._targets import NEEDS, YEARS, recovery_of
from faultlab.checks.exercises.backup.plan_schema import LOCATIONS, public_name
from faultlab.checks.judging.quantities import DAY_S, HOUR_S
from faultlab.i18n import N_, _, number, years
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import BANK, DAY_H, Copy, Plan

REVISION = 4
BUDGET_USD_MONTH = 3_300  # has room for the synchronous standby that the ordinary month calls for
LATE_DISCOVERY_D = 21
RECENT_D_MAX = 180  # anything that's kept longer is an archive
ARCHIVE_YEARS_MAX = 8
ARCHIVE_INTERVAL_D_MIN = 7
LINKS_MAX = 400
ARCHIVE_LINKS_MAX = 100
RETENTION_D_MIN = 7
BACKUP_INTERVAL_D_MAX = 31
LOG_INTERVAL_H_MAX = 1
JOBS_MAX = 6
STANDBYS_MAX = {"transactions": 2, "profiles": 1, "documents": 0, "journal": 0}


def links(chain: Copy) -> int:
    return math.ceil(round(chain.keep_d * DAY_H / chain.every_h, 6))


def is_archive(copy: Copy) -> bool:
    return copy.keep_d > RECENT_D_MAX


def about(name: str, copy: Copy, problem: str) -> str:
    """Identify the entry that has a problem."""
    settings = [public_name(copy.kind), LOCATIONS[copy.place]]
    if copy.kind != model.STANDBY:
        settings.append(duration(copy.keep_d * DAY_S))
    return f"{public_name(name)} ({', '.join(settings)}): {problem}"


def late_discovery_violations(plan: Plan, name: str) -> list[str]:
    remote = tuple(copy for copy in plan.copies.get(name, ()) if copy.place == model.REGION)
    disaster = replace(model.DAMAGE, since_h=LATE_DISCOVERY_D * DAY_H)
    needs = NEEDS[name]["damage"]
    outcome = model.suffer(replace(plan, copies={name: remote}), BANK[name], disaster, needs)
    if recovery_of(outcome, needs).met:
        return []
    message = N_(
        "{name}: the second region's copies can't meet the objectives if corruption is found after {time}. Check "
        "their retention."
    )
    return [_(message, name=public_name(name), time=duration(LATE_DISCOVERY_D * DAY_S))]


def runbook_violations(plan: Plan, disaster: str) -> list[str]:
    if plan.first.get(disaster) == model.RESTORE:
        return []
    message = N_('The first action for "{disaster}" must be "restore", because a standby has the same bad data.')
    return [_(message, disaster=public_name(disaster))]


def recovery_violations(plan: Plan, name: str) -> list[str]:
    violations = [*_rules.recovery_violations(plan, name), *late_discovery_violations(plan, name)]
    if name == "transactions" and "damage" not in plan.first:  # revision 2's rule covers a failover
        violations += runbook_violations(plan, "damage")
    return violations


def ransomware_violations(plan: Plan, name: str) -> list[str]:
    if name != "transactions":
        return []
    violations = runbook_violations(plan, "ransom")
    if not any(copy.kind == model.LOG and copy.locked for copy in plan.copies.get(name, ())):
        violations.append(_("No log of the transactions is immutable, so the attacker can erase hours of payments."))
    elif _rules.outcome(plan, name, "ransom").loss_h > NEEDS[name]["damage"][1]:
        violations.append(_("The immutable log of the transactions can't be replayed up to the break-in."))
    return violations


def retention_problems(copy: Copy) -> Iterator[str]:
    links_max = ARCHIVE_LINKS_MAX if is_archive(copy) else LINKS_MAX
    if copy.kind == model.CHANGES and links(copy) > links_max:
        message = N_("A restore depends on up to {count} links, and the limit is {limit}.")
        yield _(message, count=number(links(copy)), limit=number(links_max))
    if not is_archive(copy):
        return
    recent = duration(RECENT_D_MAX * DAY_S)
    if copy.kind == model.LOG:
        yield _("The auditor has no use for a log, so keep it for at most {time}.", time=recent)
    elif not copy.store.wait_s:
        yield _("You pay for fast access to old data. Beyond {time}, use flexible or deep storage.", time=recent)
    if copy.kind != model.LOG and copy.every_h < ARCHIVE_INTERVAL_D_MIN * DAY_H:
        yield _("The auditor needs one backup a month, so run an archive at most once a week.")
    if copy.keep_d > ARCHIVE_YEARS_MAX * model.YEAR_D:
        yield _("Customer data must be deleted within {time}.", time=years(ARCHIVE_YEARS_MAX))


def history_violations(plan: Plan, name: str) -> list[str]:
    copies = plan.copies.get(name, ())
    archives = [copy for copy in copies if model.kept_years(Plan({name: (copy,)}), BANK[name]) >= YEARS]
    remote = [copy for copy in archives if copy.place == model.REGION]
    violations = []
    if archives and not remote:
        message = N_("{name}: one fire can erase all seven years. Keep an archive in the second region.")
        violations.append(_(message, name=public_name(name)))
    elif remote and not any(copy.locked for copy in remote):
        message = N_("{name}: an administrator can delete the second region's archive. Make it immutable.")
        violations.append(_(message, name=public_name(name)))
    if warning := _rules.single_chain_warning(plan, name):
        violations.append(warning)
    return violations + [about(name, copy, problem) for copy in copies for problem in retention_problems(copy)]


def usefulness_problems(name: str, copy: Copy) -> Iterator[str]:
    if copy.place == model.HERE:
        yield _("It's lost along with the primary zone, and the second zone costs the same.")
    if copy.kind == model.STANDBY:
        return
    is_log = copy.kind == model.LOG
    retention_d_min = max(RETENTION_D_MIN, 2 * copy.every_h / DAY_H)
    interval_h_max = LOG_INTERVAL_H_MAX if is_log else BACKUP_INTERVAL_D_MAX * DAY_H
    if copy.every_h > interval_h_max:
        yield _("It runs too rarely to help. Run it at least every {time}.", time=duration(interval_h_max * HOUR_S))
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
        return [_(message, name=public_name(name), limit=JOBS_MAX)]
    if standbys > STANDBYS_MAX[name]:
        message = N_("{name}: the RTO doesn't justify its standbys. The limit is {limit}.")
        return [_(message, name=public_name(name), limit=STANDBYS_MAX[name])]
    violations = [about(name, copy, problem) for copy in copies for problem in usefulness_problems(name, copy)]
    for first, second in combinations(copies, 2):
        if are_duplicates(first, second):
            violations.append(about(name, second, _("It duplicates another entry in the same location.")))
    return violations
