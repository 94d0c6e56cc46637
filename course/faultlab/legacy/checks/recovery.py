"""The `recovery` requirements as pairs of whether each one is met and its message."""

from __future__ import annotations

from faultlab.checks.exercises.bank.recovery import region_requirements, server_requirements, store_requirements
from faultlab.models.bank.recovery import Recovery
from faultlab.models.bank.stores import Keeping


def store_findings(name: str, keeping: Keeping) -> list[tuple[bool, str]]:
    return [(one.met, one.text) for one in store_requirements(name, keeping)]


def server_findings(recovery: Recovery) -> list[tuple[bool, str]]:
    downtime, _fence, loss, ledger, stall = server_requirements(recovery)
    return [(one.met, one.text) for one in (downtime, loss, ledger, stall)]


def region_findings(recovery: Recovery) -> list[tuple[bool, str]]:
    downtime, fence, loss, ledger, primaries, payments = region_requirements(recovery)
    single_primary = primaries if fence.met or not primaries.met else fence
    return [(one.met, one.text) for one in (downtime, loss, ledger, single_primary, payments)]
