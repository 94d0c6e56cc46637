"""A drill's results in words, shared by the HTML and the plain text."""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from faultlab.formatting import money, seconds
from faultlab.i18n import N_, _, ngettext, number
from faultlab.live.payments import runs as names
from faultlab.live.payments.runs import ASYNC, DOWNTIME_MIN_S, NAIVE, SYNC, Run, Tally

PASSED, FAILED, LOSS = "✓", "✗", "△"  # LOSS marks what asynchronous replication lost, which isn't a bug.
FINDINGS = {
    names.UNBALANCED: N_("Money created or destroyed"),
    names.WRONG_BALANCE: N_("Balances that don't match the entries"),
    names.MISSING: N_("Acknowledged but missing"),
    names.DUPLICATED: N_("Posted twice"),
    names.UNEXPECTED: N_("Posted despite a rejection, or not as requested"),
    names.OVERDRAFT: N_("Accounts that went past the credit limit"),
    names.NOT_DEBITED: N_("Paid but not debited"),
    names.NOT_PAID: N_("Debited but neither paid nor refunded"),
}
DOWNTIMES = {
    names.SERVICE: N_("Downtime: service killed"),
    names.PROCESSOR: N_("Downtime: payment processor killed"),
    names.STANDBY: N_("Downtime: standby killed"),
    names.PRIMARY: N_("Downtime: primary killed"),
}


class Value(NamedTuple):
    text: str
    sign: str = ""  # PASSED, FAILED, LOSS, or none


class Table(NamedTuple):
    """Each row has a label and, for each run, the values in its cell."""

    title: str
    rows: list[tuple[str, list[list[Value]]]]


class Summary(NamedTuple):
    verdict: Value
    introduction: str = ""
    columns: Sequence[tuple[str, str]] = ()  # each run's `heading`
    tables: Sequence[Table] = ()
    notes: Sequence[Value] = ()
    definitions: Sequence[str] = ()


def passed(runs: Sequence[Run]) -> bool:
    return {run.setup for run in runs if not run.bugs} >= {SYNC, ASYNC}


def summarize(runs: Sequence[Run], problem: str, software: str, cores: int, seed: int) -> Summary:
    if not runs:
        return Summary(Value(problem, FAILED))
    finished = any(run.setup == ASYNC for run in runs)
    notes = list(_notes(runs))
    if problem and finished:
        notes.append(Value(problem))
    introduction = _(
        "Clients sent transfers, deposits, withdrawals, and bill payments, and retried whenever they got no response. "
        "Meanwhile, the drill killed the service, the external payment processor, the standby database, and finally "
        "the primary database, which the standby replaced. The audit compares the ledger with the clients' and the "
        "processor's own records."
    )
    # The first text repeats CLIENTS and THINK_S from `clients.py`.
    definitions = [
        _(
            "Throughput is completed requests per second, including outages and rejections for insufficient funds. "
            "Each of the eight clients sends its next request 10 ms after a response, so this isn't peak capacity. "
            "Latency runs from the first attempt to the response, even across an outage, and 99% of requests "
            "finished within the p99."
        ),
        _(
            "A kill's downtime is the longest time without any response before the next kill, ignoring pauses under "
            "{limit} s. It includes the drill's own delay before the restart or failover. The total is the sum for "
            "all four kills.",
            limit=number(DOWNTIME_MIN_S, 1),
        ),
        _(
            "Measured on one computer ({software}, fsync off, CPU cores: {cores}) with seed {seed}. The figures vary "
            "from run to run.",
            software=software,
            cores=cores,
            seed=seed,
        ),
    ]
    verdict = _verdict(runs) if finished else Value(problem, FAILED)
    tables = [_audit_table(runs), _performance_table(runs)]
    return Summary(verdict, introduction, list(map(heading, runs)), tables, notes, definitions)


def heading(run: Run) -> tuple[str, str]:
    """Return a run's column heading: whose code ran, and on which setup."""
    setup = _("async replication, lagging standby") if run.setup == ASYNC else _("sync replication")
    name = _("Naive version") if run.setup == NAIVE else run.service
    return name, setup


def _verdict(runs: Sequence[Run]) -> Value:
    learner_runs = [run for run in runs if run.setup != NAIVE]
    for run in learner_runs:
        if run.bugs:
            kind = max(run.bugs, key=lambda kind: run.bugs[kind].cents)
            text = _(
                "{service} failed the audit {setup}, and the largest discrepancy is {amount} ({finding}).",
                service=run.service,
                setup=_("with synchronous replication") if run.setup == SYNC else _("with asynchronous replication"),
                amount=money(run.bugs[kind].cents),
                finding=_(FINDINGS[kind]).lower(),
            )
            return Value(text, FAILED)
    text = ngettext(
        "With synchronous replication, {service} completed {n} request through four crashes without losing a cent.",
        "With synchronous replication, {service} completed {n} requests through four crashes without losing a cent.",
        learner_runs[0].completed,
        service=learner_runs[0].service,
    )
    return Value(text, PASSED)


def _format_tally(tally: Tally) -> str:
    return f"{money(tally.cents)} ({number(tally.cases)})" if tally.cases else "0"


def _audit_table(runs: Sequence[Run]) -> Table:
    def cell(run: Run, kind: str) -> list[Value]:
        by_sign = {FAILED: run.bugs, LOSS: run.replication_losses}
        values = [Value(_format_tally(tallies[kind]), sign) for sign, tallies in by_sign.items() if kind in tallies]
        return values or [Value("0", PASSED)]

    rows = [(_(label), [cell(run, kind) for run in runs]) for kind, label in FINDINGS.items()]
    rows.append((_("Payments restored by reconciliation"), [[Value(_format_tally(run.restored))] for run in runs]))
    return Table(_("Audit: amount (cases)"), rows)


def _performance_table(runs: Sequence[Run]) -> Table:
    def row(label: str, value: Callable[[Run], str]) -> tuple[str, list[list[Value]]]:
        return label, [[Value(value(run))] for run in runs]

    rows = [
        row(_("Requests posted / rejected"), lambda run: f"{number(run.posted)} / {number(run.rejected)}"),
        row(_("Requests that needed a retry"), lambda run: number(run.retried)),
        row(_("Throughput, requests/s"), lambda run: number(run.throughput)),
        row(_("Median latency, ms"), lambda run: number(run.p50_ms)),
        row(_("p99 latency, ms"), lambda run: number(run.p99_ms)),
    ]
    for index, label in enumerate(DOWNTIMES.values()):
        rows.append((_(label), [[Value(seconds(run.kills[index].downtime_s, digits=2))] for run in runs]))
    rows.append(row(_("Total downtime"), lambda run: seconds(run.downtime_s, digits=2)))
    return Table(_("Performance"), rows)


def _notes(runs: Sequence[Run]) -> Iterator[Value]:
    if any(run.bugs for run in runs):
        learner_has_bugs = any(run.bugs for run in runs if run.setup != NAIVE)
        naive_only = _("A bug in the naive version, which is here for comparison.")
        yield Value(_("A bug in the code that ran in that column.") if learner_has_bugs else naive_only, FAILED)
    if any(run.replication_losses for run in runs):
        text = _(
            "The cost of asynchronous replication, not a bug in the service. The drill stalled replication before "
            "the failover, so the primary's last commits never reached the standby. Reconciliation can restore the "
            "bills that the processor paid, even if that overdraws an account. It can't recover the other requests, "
            "because only the clients have a record of them."
        )
        yield Value(text, LOSS)
    for run in runs:
        if run.errors and run.setup != NAIVE:
            text = ngettext(
                "{service} ({setup}) raised {n} exception, and the call was retried: {error}",
                "{service} ({setup}) raised {n} exceptions, and the calls were retried. The last one: {error}",
                run.errors,
                service=run.service,
                setup=heading(run)[1],
                error=run.last_error,
            )
            yield Value(text)
