"""`payment_drill`: the same kills against the learner's service and the naive one."""

import contextlib
import os
from dataclasses import replace

from faultlab.i18n import _
from faultlab.live.browser import IN_BROWSER
from faultlab.live.payments.results import TEXT_CHARS_MAX, DrillReport, fingerprint
from faultlab.live.payments.runs import ASYNC, NAIVE, SETUPS, SYNC
from faultlab.live.payments.sources import defining_cells
from faultlab.live.progress import ProgressLine

SECONDS, SECONDS_MIN, SECONDS_MAX = 8, 1, 120
SEED_MAX = 2**32 - 1


def payment_drill(
    service: type, naive: type | None = None, *, seconds: float | None = None, seed: int = 0
) -> DrillReport:
    """Run `service` under load, kill it, the processor, the standby, and the primary in turn, and audit its ledger.

    The class must follow the contract of the ledger capstone. It runs once with synchronous replication, and once with
    asynchronous replication and a lagging standby. The `naive` class runs on the synchronous setup, for comparison.
    Different accounts use the same keys, so the processor must get `f"{account}:{key}"`.

    Each run has about `seconds` of load, plus the time for restarts. The default is `FAULTLAB_DRILL_SECONDS`, or 8.
    `seed` selects the requests and the processor's faults, but the timing still varies. If the drill can't run or
    finish, the report's `problem` says why."""
    seconds = _check_arguments(service, naive, seconds, seed)
    if IN_BROWSER:
        return DrillReport(problem=_("This drill runs real servers, so it needs Binder or a local install."))
    if os.name != "posix":
        return DrillReport(problem=_("This drill runs real servers, so it needs Linux, macOS, or WSL."))
    # A broken service should fail before the naive one has used up any time.
    services = {SYNC: service, ASYNC: service}
    if naive:
        services[NAIVE] = naive
    report = DrillReport(sources=tuple(map(fingerprint, defining_cells(service))), seed=seed)
    report = _run(services, seconds, report)
    runs = sorted(report.runs, key=lambda run: SETUPS.index(run.setup))
    return replace(report, runs=tuple(runs), problem=" ".join(report.problem.split())[:TEXT_CHARS_MAX])


def _run(services: dict[str, type], seconds: float, report: DrillReport) -> DrillReport:
    # A browser has none of the libraries behind these imports.
    import psycopg

    from faultlab.live.nodes.errors import ClusterError
    from faultlab.live.nodes.shipping import ship
    from faultlab.live.payments.scenario import Scenario
    from faultlab.live.payments.watchdog import Stopped

    for index, (setup, cls) in enumerate(services.items(), 1):
        title = _("Run {index} of {total} ({name})", index=index, total=len(services), name=cls.__name__)
        try:
            with ProgressLine(title) as progress, contextlib.ExitStack() as cleanup:

                def show(step: str, title: str = title) -> None:
                    progress.show(f"{title}: {step}")

                scenario = Scenario(ship({"service": cls}, None), setup, report.seed, cleanup, show)
                runs = (*report.runs, scenario.run(cls.__name__, seconds))
                machine = scenario.stack.lab.made_on()
                report = replace(report, runs=runs, software=machine["software"], cores=machine["cores"])
        except (Stopped, ClusterError, OSError, psycopg.Error) as error:
            problems = {
                SYNC: _("The drill stopped. {reason}", reason=error),
                ASYNC: _("The run with asynchronous replication stopped. {reason}", reason=error),
                NAIVE: _("The naive version didn't finish, so it isn't shown. {reason}", reason=error),
            }
            return replace(report, problem=problems[setup])
    return report


def _check_arguments(service: object, naive: object, seconds: float | None, seed: int) -> float:
    """Validate the arguments, and return the length of a run."""
    classes = {"service": service} if naive is None else {"service": service, "naive": naive}
    for name, value in classes.items():
        if not isinstance(value, type):
            raise ValueError(_("`{name}` must be a class, such as PaymentService, without parentheses.", name=name))
    if type(seed) is not int or not 0 <= seed <= SEED_MAX:
        raise ValueError(_("`seed` must be an integer from 0 to {high}.", high=SEED_MAX))
    name = "seconds"
    if seconds is None:
        name = "FAULTLAB_DRILL_SECONDS"
        with contextlib.suppress(ValueError):
            seconds = float(os.environ.get(name) or SECONDS)
    if not isinstance(seconds, int | float) or not SECONDS_MIN <= seconds <= SECONDS_MAX:
        text = _("`{name}` must be a number from {low} to {high}.", name=name, low=SECONDS_MIN, high=SECONDS_MAX)
        raise ValueError(text)
    return seconds
