"""What the chapters compare by running it, as tables in the learner's language.

Each function runs all the cases with the models, so that other arguments give another table. The panels beside them
show one run closely; here many stand side by side.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from faultlab.i18n import N_, _, number
from faultlab.live.postgres.steps import table
from faultlab.models.approaches import MAJORITY_ONE, ONE, QUORUM, SEVERAL, compare_all
from faultlab.models.backoff import PUBLISHED, average
from faultlab.models.backup import STRATEGIES, chain, week
from faultlab.models.stack import Case, orders, overload

if TYPE_CHECKING:
    from faultlab.live.postgres.failover import Failover

NAMES = {
    # How long a client waits before it tries again
    "none": N_("no delay"),
    "exponential": N_("exponential, no jitter"),
    "equal": N_("equal jitter"),
    "full": N_("full jitter"),
    "decorrelated": N_("decorrelated jitter"),
    # What a client does while a service is slow
    "no retry": N_("no retries"),
    "retry": N_("retries"),
    "jitter": N_("retries with jitter"),
    "budget": N_("retries with a budget"),
    "breaker": N_("retries with a breaker"),
    "deadlines": N_("retries with a deadline"),
    # What is wrapped around what
    "down, breaker outside": N_("service down, breaker outside"),
    "down, retry outside": N_("service down, retry outside"),
    "flaky, breaker outside": N_("30% errors, breaker outside"),
    "flaky, retry outside": N_("30% errors, retry outside"),
    # How three copies are kept
    ONE: N_("single primary, async"),
    MAJORITY_ONE: N_("single primary, majority ack"),
    SEVERAL: N_("multi-primary, last writer wins"),
    QUORUM: N_("quorum: two of three"),
}
BACKUPS = {
    "full": N_("full backups"),
    "incremental": N_("incremental backups"),
    "differential": N_("differential backups"),
}


class Comparison:
    """A table: its titles and the names of its rows are message ids, and None is a value that there is not."""

    def __init__(self, titles: Sequence[str], rows: Mapping[str, Sequence[float | str | None]]) -> None:
        self.titles, self.rows = titles, rows

    def __repr__(self) -> str:
        rows = [(_(name), *map(_shown, values)) for name, values in self.rows.items()]
        return "\n".join(table(("", *map(_, self.titles)), rows))


def _shown(value: float | str | None) -> str:
    if value is None:
        return "–"
    return value if isinstance(value, str) else number(value, 1)


def backoff_table(clients: int = 100, runs: int = 10) -> Comparison:
    """So many clients fail together, and come back by the waits that were compared in 2015; the mean of some runs."""
    means = {name: average(delays, clients=clients, runs=runs) for name, delays in PUBLISHED.items()}
    titles = (N_("total calls"), N_("time to finish (s)"))
    return Comparison(titles, {NAMES[name]: (round(mean.calls), mean.finish_s) for name, mean in means.items()})


def overload_table(seed: int = 1) -> Comparison:
    """A service is slow from 15 s to 25 s. What do its clients send and get from 30 s on?"""

    def row(case: Case) -> tuple[float, ...]:
        timeline = case.run(seed=seed)
        return timeline.load_factor(30, 60), round(100 * timeline.good_share(30, 60))

    titles = (N_("attempts per request"), N_("success rate (%)"))
    return Comparison(titles, {NAMES[name]: row(case) for name, case in overload().items()})


def orders_table(seed: int = 1) -> Comparison:
    """A breaker around a retry, or a retry around a breaker? One service is down for 30 s, one fails now and then."""

    def row(case: Case) -> tuple[float | None, ...]:
        timeline = case.run(seed=seed)
        return timeline.sent_until_open, round(100 * timeline.good_share())

    titles = (N_("attempts before opening"), N_("success rate (%)"))
    return Comparison(titles, {NAMES[name]: row(case) for name, case in orders().items()})


def backups_table(full_gb: float = 100, changes_gb: Sequence[float] = (5, 2, 8)) -> Comparison:
    """A full backup, then one after each change. How much is stored, and how much is read to restore the last one?"""

    def row(strategy: str) -> tuple[float | str, ...]:
        backups = week(strategy, full_gb, changes_gb)
        links = chain(backups, backups[-1].name)
        return _sizes(b.size_gb for b in backups), len(links), sum(b.size_gb for b in links)

    titles = (N_("backup sizes (GB)"), N_("chain length"), N_("restore size (GB)"))
    return Comparison(titles, {BACKUPS[strategy]: row(strategy) for strategy in STRATEGIES})


def _sizes(sizes_gb: Iterable[float]) -> str:
    return ", ".join(f"{size_gb:g}" for size_gb in sizes_gb)


def failovers_table(*runs: Failover) -> Comparison:
    """What `postgres_failover()` has measured, a row for each run."""
    titles = (N_("acknowledged payments lost"), N_("median latency (ms)"))
    names = {False: N_("asynchronous"), True: N_("synchronous")}
    return Comparison(titles, {names[run.synchronous]: (run.count("lost"), run.usual_ms) for run in runs})


def approaches_table(seeds: int = 5) -> Comparison:
    """Four ways to keep three copies, under the same clients, with so many seeds each: what did the clients see?"""
    titles = (N_("stale reads (%)"), N_("lost writes (%)"), N_("longest write stall (s)"), N_("write latency (ms)"))
    rows = {
        NAMES[one.way]: (
            round(100 * one.stale),
            round(100 * one.missing / one.added),
            one.pause_s,
            round(one.answer_ms),
        )
        for one in compare_all(seeds)
    }
    return Comparison(titles, rows)
