"""The solutions to the ungraded steps. They're here so that no editor can show one before the learner has tried."""

from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass
from functools import partial

from faultlab import html_tags
from faultlab.checks.judging import NOT_ATTEMPTED
from faultlab.checks.judging.cell import LATEST
from faultlab.i18n import N_, _


@dataclass(frozen=True)
class Solution:
    code: str
    is_attempted: Callable[..., bool]  # takes the arguments that follow the name in `show_solution`
    remark: str = ""


def has_run(check: str) -> bool:
    """Whether the check has run on code that got past the starter's placeholders."""
    return check in LATEST and LATEST[check].status != NOT_ATTEMPTED


def is_counteroffer(lean_plan: object, plan: object) -> bool:
    """Whether `LEAN_PLAN` differs from `DR_PLAN` by more than the starter's one edit."""
    starter = deepcopy(plan)
    match starter:
        case {"components": {"analytics": dict(analytics)}}:
            analytics["strategy"] = "backup_restore"
    return lean_plan != starter


LEASE = """\
LEASE_S = 5.5
WAIT_S = 8


class Lease:
    def __init__(self):
        self.expires = float("-inf")

    def on_ping(self, sent, now):
        self.expires = max(self.expires, sent + LEASE_S)

    def may_write(self, now):
        return now < self.expires
"""
MAY_SEND = """\
def may_send(message, disk):
    if message == ("cut", "east"):
        disk["fenced"] = True
    return message != ("ping",) or "fenced" not in disk
"""
LAG_GUARD = """\
class LagGuard:
    def __init__(self):
        self.pending = {}

    def on_order(self, number, now):
        self.pending[number] = now

    def on_ack(self, number, now):
        self.pending = {n: at for n, at in self.pending.items() if n > number}

    def may_commit(self, now):
        return now - min(self.pending.values(), default=now) < 60
"""
RESCUE = """\
def rescue(east, west):
    merged, refunds = dict(west), []
    sold = {site for _, site in west.values()}
    for payment, site in east.values():
        if (payment, site) in merged.values() or payment in refunds:
            continue
        if site in sold:
            refunds.append(payment)
        else:
            merged[max([*east, *merged]) + 1] = (payment, site)
    return merged, refunds
"""
LEAN_PLAN = """\
parts["app"]["strategy"] = "pilot_light"
parts["sessions"]["strategy"] = "pilot_light"
parts["notification"]["strategy"] = "pilot_light"
parts["files"]["strategy"] = "pilot_light"
parts["analytics"].update(strategy="backup_restore", backups="12 h")
for name in ("database", "payment", "files"):
    parts[name]["backups"] = "30 min"
LEAN_PLAN["region"] = {"capacity": "50%", "ttl": "1 min"}
LEAN_PLAN["testing"] = {"drills": "92 days", "restore_tests": "30 days"}
"""
ACCESS = 'ACCESS = {"copy_to_west": ["bastion", "dns", "vault"], "vault_storage": "disk", "fence": "lease"}\n'
LINK = 'LINK = {"vpn_tunnels": 3, "extra_peering": 0, "page_at_lag_s": 25}\n'
STARTER_ACCESS = {"copy_to_west": [], "vault_storage": "database", "fence": "power_off"}
STARTER_LINK = {"vpn_tunnels": 2, "extra_peering": 0, "page_at_lag_s": 50}

SOLUTIONS = {
    "Lease": Solution(
        LEASE,
        partial(has_run, "lease.fences"),
        N_("The lease outlasts a 3-second gap plus a fast clock, and the wait outlasts the lease plus a slow clock."),
    ),
    "may_send": Solution(MAY_SEND, partial(has_run, "restart.holds")),
    "LagGuard": Solution(LAG_GUARD, partial(has_run, "lag_guard.rpo")),
    "rescue": Solution(RESCUE, partial(has_run, "rescue.payments")),
    "LEAN_PLAN": Solution(LEAN_PLAN, is_counteroffer),
    "ACCESS": Solution(ACCESS, lambda access: access != STARTER_ACCESS),
    "LINK": Solution(LINK, lambda link: link != STARTER_LINK),
}


def show_solution(name: str, *answers: object) -> None:
    """Show a step's solution if the learner has tried it. It's folded, so that Run All doesn't give it away."""
    from IPython.display import display

    solution = SOLUTIONS[name]
    if not solution.is_attempted(*answers):
        print(_("Try it first: write your own {name}, run its cell, and then run this cell again.", name=name))
        return
    remark = _(solution.remark) if solution.remark else ""
    content = html_tags.without_math(html_tags.preformatted(solution.code.rstrip()), html_tags.paragraph(remark))
    folded = html_tags.disclosure(_("One solution"), content)
    display({"text/html": str(folded), "text/plain": solution.code + remark}, raw=True)
