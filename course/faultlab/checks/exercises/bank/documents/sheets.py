"""Shows the capstone's runbook and test plan as tables."""

from typing import Any

from faultlab.checks.exercises.bank.documents.rules import RECIPIENTS, STEPS, TESTS, Document, runbook_in, tests_in
from faultlab.checks.judging.plans.sheet import Report, Row, Sheet, report_of
from faultlab.i18n import N_, _

TITLES = {
    "detection": N_("Detection"),
    "response": N_("Failover steps"),
    "rollback": N_("Failback steps"),
    "unit": N_("Unit tests"),
    "integration": N_("Integration tests"),
    "chaos": N_("Chaos experiments"),
    "performance": N_("Performance tests"),
}
TO = {"staff": N_("Staff"), "customers": N_("Customers"), "regulator": N_("Regulator")}
_BLANK = N_("nothing written yet")


def show_runbook(data: Any) -> Report:
    """Show `RUNBOOK` as tables, followed by its gaps."""
    return report_of(data, runbook_in, _runbook, _BLANK)


def show_tests(data: Any) -> Report:
    """Show `TESTS` as tables, followed by its gaps."""
    return report_of(data, tests_in, _tests, _BLANK)


def _runbook(document: Document) -> list[Sheet]:
    columns = (_("Action"), _("Owner"), _("Verification"), _("On failure"))
    detection, failover, failback = (_sheet(document, name, columns, ("do", "who", "check", "else")) for name in STEPS)
    (approval,) = document.entries["approval"]
    (messages,) = document.entries["messages"]
    approver = Sheet(_("Failover approval"), (_("Owner"), _("Condition")), [Row((approval["who"], approval["if"]))])
    rows = [Row((_(TO[name]), messages[name])) for name in RECIPIENTS if messages[name]]
    notices = Sheet(_("Messages"), (_("Audience"), _("Message")), rows)
    return [detection, approver, failover, failback, notices, *map(Sheet._problem, document.gaps)]


def _tests(document: Document) -> list[Sheet]:
    columns = (_("Injected fault"), _("Expected result"), _("Measurement"), _("Abort condition"))
    sheets = [_sheet(document, name, columns, ("fails", "expect", "measure", "stop")) for name in TESTS]
    return [*sheets, *map(Sheet._problem, document.gaps)]


def _sheet(document: Document, name: str, columns: tuple[str, ...], keys: tuple[str, ...]) -> Sheet:
    return Sheet(_(TITLES[name]), columns, [Row([entry[key] for key in keys]) for entry in document.entries[name]])
