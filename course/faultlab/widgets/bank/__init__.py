"""The bank panel: inject faults into an online bank at peak load, and see which requirements it misses.

The picture shows the clients, connection pools, dependencies, and database servers at the cursor's time. Below it, each
workload (`line` in the code) has a row with its success rate over the 15-minute run.

1. `models/bank` simulates the load as per-second averages, and traces a sample of individual payments through it.
2. Five components can be upgraded independently. The upgrades come from `SOUND`, or from the learner's design, in which
   case they start out enabled. `parts.py` handles errors in a learner's components.
3. Most values rarely change, so the browser gets each time series as `[second, value, second, value, ...]`, without the
   changes that are too small to see.
"""

from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from math import ceil
from typing import Any

from faultlab.formatting import rough_minutes
from faultlab.i18n import _, ngettext
from faultlab.models.bank import demand
from faultlab.models.bank.demand import CUT, DATABASE, LINES, REGION, SAMPLE, SILENCE, SLOW_FRAUD, STUTTER, SURGE, Fault
from faultlab.models.bank.money import LOST, MADE, TWICE, WRONGS
from faultlab.models.bank.play import GOOD, SOUND, UNTIL_S, Design, Run, longest
from faultlab.models.bank.recovery import BACK_S, DECIDE, FAR, HERE, NOTICE, PROMOTE, ZONE
from faultlab.widgets.bank.parts import CHANGES, NAMES, PARTS, played, replaced_in
from faultlab.widgets.bank.told import in_numbers, kinds, moment, requirements, story, usd_text, words
from faultlab.widgets.kit.answers import classify
from faultlab.widgets.kit.guide import step
from faultlab.widgets.kit.panel import Panel
from faultlab.widgets.kit.parts import group, grouped, hidden_list, outcome, preset, question, text_number, toggle

Json = dict[str, Any]

FAULTS_MAX = 3
NOBODY = 0.1  # A channel with a success rate below this counts as completely down.
TAKEOVERS = (DATABASE, STUTTER, REGION)  # The faults that can trigger a failover.
STEP_S = 10  # The picture snaps a fault's start and end to multiples of this.
# The upgrade that the panel suggests, for the faults that have one.
_REMEDIES = {DATABASE: "recovery", SLOW_FRAUD: "bulkheads", SILENCE: "desk", CUT: "reads", SURGE: "retry"}
# The default duration of each fault that has an adjustable one.
LENGTHS_S = {CUT: 300, STUTTER: 20}
LENGTHS_S |= dict.fromkeys((SLOW_FRAUD, demand.SLOW_BUREAU, demand.ERRORS, SILENCE, SURGE), 180)
FIRST_S = 120  # When a fault starts by default.
LATER_S = 120  # How long after the first fault its impact is measured.


def fails(kind: str, at_s: float = FIRST_S, for_s: float | None = None) -> Json:
    """Return an entry for the panel's `faults` list."""
    if kind not in LENGTHS_S:
        return {"kind": kind, "at_s": at_s}
    return {"kind": kind, "at_s": at_s, "for_s": for_s or LENGTHS_S[kind]}


def read_faults(listed: Sequence[Mapping[str, Any]]) -> list[Fault]:
    """Parse the panel's `faults` list. Raises ValueError if it's too long or has an invalid entry."""
    if len(listed) > FAULTS_MAX:
        raise ValueError(_("Too many faults: the limit is {n} per run. Remove some and try again.", n=FAULTS_MAX))
    return [_read_fault(entry) for entry in listed]


def _read_fault(entry: Mapping[str, Any]) -> Fault:
    kind = entry.get("kind")
    if kind not in demand.FAULTS:
        known = ", ".join(demand.FAULTS)
        raise ValueError(_("Unknown fault “{kind}”. Choose one of: {known}.", kind=kind, known=known))
    at_s = entry.get("at_s", FIRST_S)
    for_s = entry.get("for_s", LENGTHS_S[kind]) if kind in LENGTHS_S else None
    if not _is_time(at_s, minimum=0) or (for_s is not None and not _is_time(for_s, minimum=1)):
        message = _("Invalid timing for the “{kind}” fault. Set at_s to 0–{n} s and for_s to 1–{n} s.")
        raise ValueError(message.format(kind=kind, n=UNTIL_S))
    return Fault(kind, at_s) if for_s is None else Fault(kind, at_s, for_s)


def _is_time(value: object, minimum: float) -> bool:
    return isinstance(value, (int, float)) and not isinstance(value, bool) and minimum <= value <= UNTIL_S


class BankPanel(Panel):
    topic = "bank"

    def __init__(self, design: Design | None = None, **params: Any) -> None:
        self.design = design or SOUND
        self.at_work = replaced_in(design) if design else set()  # The learner's components, which start out enabled.
        self._has_own_faults = "faults" in params  # If so, the scenarios' questions don't apply.
        self.play = lru_cache(maxsize=8)(self._play)  # Per panel, because the result depends on `self.design`.
        super().__init__(**params)

    def describe(self) -> Json:
        return {
            "title": _("An online bank at peak load"),
            "question": None if self._has_own_faults else how_long(),
            "controls": [
                *group(
                    _("Your components") if self.at_work else _("Upgrades"),
                    *(toggle(part, _(NAMES[part]), part in self.at_work, help=_(CHANGES[part])) for part in PARTS),
                ),
                hidden_list("faults", [fails(DATABASE)]),
            ],
            "presets": [] if self._has_own_faults else presets(),
            "reading": _("Every request goes through the bank to its primary database."),
            "views": {"bank": _("Bank"), "money": _("Money")},
            "time": {"end_s": UNTIL_S},
            "words": words() | {"lengths_s": LENGTHS_S, "faults_max": FAULTS_MAX, "step_s": STEP_S, "good": GOOD},
        }

    def _play(self, replaced: tuple[str, ...], faults: tuple[Fault, ...], seed: int) -> tuple[Run, list[str]]:
        return played(self.design, replaced, faults, seed)

    def compute(self, params: Mapping[str, Any]) -> Json:
        faults = read_faults(params["faults"])
        replaced = tuple(part for part in PARTS if params[part])
        run, notices = self.play(replaced, tuple(faults), params["seed"])
        first_fault_s = min((fault.at_s for fault in faults), default=0)
        results = requirements(run)
        return {
            "steps": _steps(run),
            "failover_steps": _failover_steps(run),
            "served": changes((_success_rate(run, at_s) for at_s in range(UNTIL_S)), least=0.005),
            "featured": _REMEDIES.get(faults[0].kind) if faults else None,
            "requirements": results,
            "bank": at_each_moment(run),
            "servers": servers(run),
            "phases": phases(run),
            "money": money(run),
            "calm_s": max(0, first_fault_s - 1),
            "events": events(run),
            "rest_s": min(UNTIL_S, first_fault_s + LATER_S) if faults else UNTIL_S,
            "answers": answers(run),
            "numbers": [in_numbers(requirement) for requirement in results],
            "columns": [_("This run"), _("Requirement"), ""],
            "summary": in_words(run, results),
            "log": log(run),
            "notice": " ".join(notices) or None,
        }


def changes(values: Iterable[float], least: float = 0.5) -> list[float]:
    """Compress per-second values to [second, value, ...], keeping changes of at least `least` and returns to zero.

    A `least` below 0.5 implies fractions, which keep two decimals. Other values are rounded to integers."""
    series: list[float] = []
    previous = None
    for at_s, value in enumerate(values):
        if previous is None or abs(value - previous) >= least or (value != previous and value == 0):
            previous = value
            rounded = round(value, 2) if least < 0.5 else round(value)
            series += [at_s, rounded]
    return series


def at_each_moment(run: Run) -> Json:
    """Return the time series for every workload, pool, and service. Each `least` is the smallest change to show."""
    seconds = run.seconds
    bulkheads = run.design.bulkheads
    waiting = {name: [second.waiting[name] for second in seconds] for name in bulkheads.pools}
    # The payment service counts as paused if over 4 traced payments are unpaid and it has sent none for 10 seconds.
    totals = zip(run.sent, [0] * 10 + list(run.sent), run.unpaid, strict=False)
    paused = [sent == sent_10_s_ago and unpaid > 4 for sent, sent_10_s_ago, unpaid in totals]
    return {
        "lines": {
            line: {
                "pool": bulkheads.uses[line],
                "served": changes((second.served[line] for second in seconds), least=0.02),
                "per_s": changes((second.arriving[line] for second in seconds), least=1),
            }
            for line in LINES
        },
        "pools": {
            name: {
                "size": size,
                "used": changes((second.used[name] for second in seconds), least=max(1, size / 40)),
                "waiting": changes(waiting[name], least=max(20, max(waiting[name]) / 40)),
            }
            for name, size in bulkheads.pools.items()
        },
        "services": {
            name: {
                "breaker": bulkheads.guards[name].breaker,
                "open": changes((second.opened[name] for second in seconds), least=1),
                "waiting": changes((second.backlog[name] for second in seconds), least=2000),
            }
            for name in demand.SERVICES
        },
        "later": changes((second.later for second in seconds), least=5000),  # awaiting a deferred fraud check
        "unpaid": changes((SAMPLE * n for n in run.unpaid[: len(seconds)]), least=4 * SAMPLE),  # scaled to all payments
        "held": changes(paused, least=1)[: 2 * UNTIL_S],
        "unreported": changes((second.unreported for second in seconds), least=5000),
        "lag_s": {place: changes((second.lag_s[place] for second in seconds), least=1) for place in (ZONE, FAR)},
    }


def servers(run: Run) -> Json:
    """Return each database server's state changes, as in `[0, "leads", 120, "dead", ...]`.

    The primary "leads" and a standby "follows". A crashed server is "dead", and a stalled one is "silent". A primary
    that reboots before the failover ends is "back", but unused. A "second" primary's writes are later discarded."""
    timelines: Json = {place: [] for place in (HERE, ZONE, FAR)}
    boundaries_s = [time_s for fault in run.faults for time_s in (fault.at_s, fault.end_s, fault.at_s + BACK_S)]
    boundaries_s += [time_s for span in run.roles.astray for time_s in (span.from_s, span.to_s)]
    boundaries_s += [from_s for from_s, _place in run.roles.leads]
    times_s = sorted({0, *(ceil(time_s) for time_s in boundaries_s if time_s < UNTIL_S)})
    for place, states in timelines.items():
        for at_s in times_s:
            state = server_state(run, place, at_s)
            if not states or states[-1] != state:
                states += [at_s, state]
    return timelines


def server_state(run: Run, place: str, at_s: int) -> str:
    """Return a server's state at `at_s`, as one of the names that `servers` lists."""
    promoted_s, primary = _primary_at(run, at_s)
    for fault in run.faults:
        if at_s < fault.at_s:
            continue
        if fault.kind == REGION and place != FAR:
            return "dead"
        _promoted_s, failed_primary = _primary_at(run, fault.at_s)
        if failed_primary == place:
            if fault.kind == DATABASE and at_s < fault.at_s + BACK_S:
                return "dead"
            if fault.kind == STUTTER and fault.on(at_s):
                return "silent"
            if fault.kind == DATABASE and primary == place and promoted_s <= fault.at_s:
                return "back"
    if place == primary:
        return "leads"
    partitioned = any(fault.kind == CUT and fault.on(at_s) for fault in run.faults)
    split_brain = any(span.has(at_s) for span in run.roles.astray)
    second_primary = FAR if partitioned else HERE
    return "second" if split_brain and place == second_primary else "follows"


def _primary_at(run: Run, at_s: float) -> tuple[float, str]:
    """Return (promotion time, server) for the primary at `at_s`."""
    return next((since_s, place) for since_s, place in reversed(run.roles.leads) if since_s <= at_s)


def phases(run: Run) -> list[list[Any]]:
    """Return each failover phase as [index of the fault that caused it, name, start, end]."""
    rows: list[list[Any]] = []
    cause = 0
    for name, from_s, to_s in run.roles.phases:
        # A failover's first phase starts with its fault, and the later phases inherit that cause.
        triggers = (i for i, fault in enumerate(run.faults) if fault.kind in TAKEOVERS and fault.at_s == from_s)
        cause = next(triggers, cause)
        rows.append([cause, name, round(from_s), round(to_s)])
    return rows


def money(run: Run) -> Json:
    """Return the total for each kind of payment error, and an example of the costliest kind."""
    audit = run.money
    errors = [kind for kind in (MADE, TWICE, LOST) if audit.wrong(kind)]
    example = audit.shortest(max(errors, key=audit.usd)) if errors else audit.shortest()
    return {
        "sums": [
            {"what": kind, "n": len(audit.wrong(kind)), "usd": usd_text(audit.usd(kind), audit.about_usd(kind))}
            for kind in WRONGS
        ],
        "followed": len(audit.payments),
        "story": story(example) if example else None,
    }


def events(run: Run) -> list[float]:
    """Return the stops on the time bar: the start and end of every fault and failover phase."""
    stops_s = [at_s for fault in run.faults for at_s in (fault.at_s, fault.end_s)]
    stops_s += [at_s for _name, *bounds_s in run.roles.phases for at_s in bounds_s]
    return sorted({at_s for at_s in stops_s if 0 < at_s < UNTIL_S})


def how_long() -> Json:
    """Return the opening question, which asks how long a manual failover takes."""
    text = _(
        "The primary database crashes, and an engineer switches to the standby by hand. How long is the bank down?"
    )
    options = [("short", _("Under 2 minutes")), ("some", _("2 to 5 minutes")), ("long", _("Over 5 minutes"))]
    return question(text, options, name="primary")


def presets() -> list[Json]:
    takeaway = _("The standby was there all along. The time goes into switching to it by hand.")
    scenarios = [preset("primary", _("Primary crash"), takeaway)]

    text = _(
        "The fraud check, which only payments use, drops to a tenth of its capacity. How many of the four channels "
        "still work two minutes later?"
    )
    options = [("4", _("All four")), ("some", _("One to three")), ("0", _("None of them"))]
    prediction = question(text, options, name="channels")
    takeaway = _("Payments hold their connections while they wait, which exhausts the shared pool.")
    settings: dict[str, Any] = {"faults": [fails(SLOW_FRAUD, for_s=300)]}
    scenarios.append(preset("fraud", _("Slow fraud check"), takeaway, prediction, **settings))

    text = _(
        "The payment processor stops responding for three minutes but still executes some payments. What goes wrong "
        "most often?"
    )
    options = [
        ("lost", _("Payments are debited but not paid")),
        ("twice", _("Payments are made twice")),
        ("none", _("Nothing goes wrong")),
    ]
    prediction = question(text, options, name="processor")
    takeaway = _("The naive payment service resends after a timeout, even if the payment went through.")
    scenarios.append(preset("processor", _("Processor timeouts"), takeaway, prediction, faults=[fails(SILENCE)]))

    text = _(
        "A partition separates the two regions for eight minutes, but every server stays up. What fraction of requests "
        "fail in that time?"
    )
    options = [("none", _("Almost none")), ("some", _("About a third")), ("most", _("Almost all"))]
    prediction = question(text, options, name="cut")
    takeaway = _("Most requests are reads, which the standby in us-west-2 could serve.")
    scenarios.append(preset("cut", _("Network partition"), takeaway, prediction, faults=[fails(CUT, for_s=480)]))

    text = _(
        "Each workload has its own pool. A bad release multiplies mobile traffic by eight until it's rolled back three "
        "minutes later. When does the app recover?"
    )
    options = [
        ("soon", _("Within a minute of the rollback")),
        ("later", _("A few minutes later")),
        ("never", _("Not during this run")),
    ]
    prediction = question(text, options, name="surge")
    takeaway = _("Bulkheads protect the other workloads, but not the one that retries.")
    scenarios.append(preset("surge", _("Bad release"), takeaway, prediction, faults=[fails(SURGE)], bulkheads=True))

    text = _(
        "Every component is upgraded. The primary crashes while the payment processor is timing out. What happens to "
        "the payments?"
    )
    options = [("right", _("All are correct")), ("twice", _("Some are made twice")), ("lost", _("Some are lost"))]
    prediction = question(text, options, name="both")
    takeaway = _("The payment service persists its queue, so payments survive the failover.")
    settings = {"faults": [fails(SILENCE, 60, 240), fails(DATABASE, 120)], **dict.fromkeys(PARTS, True)}
    scenarios.append(preset("both", _("Double fault"), takeaway, prediction, **settings))
    return scenarios


def answers(run: Run) -> Json:
    return {
        "primary": no_service(run),
        "channels": working_channels(run),
        "processor": commonest_mistake(run),
        "cut": unanswered(run),
        "surge": mobile_again(run),
        "both": what_of_the_money(run),
    }


def span_of(run: Run) -> tuple[int, int]:
    """Return when the first fault starts and the last one ends, or the bounds of the run if there are none."""
    if not run.faults:
        return 0, UNTIL_S
    return int(min(fault.at_s for fault in run.faults)), int(min(UNTIL_S, max(fault.end_s for fault in run.faults)))


def no_service(run: Run) -> Json:
    """Measure the longest period in which every channel is down."""
    down_s = longest(all(second.served[line] < NOBODY for line in demand.CHANNELS) for second in run.seconds)
    if down_s:
        span = _("{n} s", n=down_s) if down_s % 60 else rough_minutes(down_s / 60)
        text = _("The bank is completely down for {span}.", span=span)
    else:
        text = _("At least one channel keeps working throughout the run.")
    return outcome(classify(down_s, 120, 300, below="short", within="some", above="long"), text) | {"down_s": down_s}


def working_channels(run: Run) -> Json:
    """Count the channels that still work `LATER_S` after the first fault."""
    at_s = min(UNTIL_S - 1, span_of(run)[0] + LATER_S)
    second = run.seconds[at_s]
    working = [line for line in demand.CHANNELS if second.served[line] >= GOOD]
    busiest_pool = max(second.used, key=lambda name: second.used[name] / run.design.bulkheads.pools[name])
    text = ngettext(
        "At {time}, {n} of the four channels is working, and the busiest connection pool is at {used} of {all}.",
        "At {time}, {n} of the four channels are working, and the busiest connection pool is at {used} of {all}.",
        len(working),
        time=moment(at_s),
        all=run.design.bulkheads.pools[busiest_pool],
        used=round(second.used[busiest_pool]),
    )
    return outcome(classify(len(working), 1, 3, below="0", within="some", above="4"), text)


def commonest_mistake(run: Run) -> Json:
    twice, lost = (SAMPLE * len(run.money.wrong(kind)) for kind in (TWICE, LOST))
    if not twice and not lost:
        return outcome("none", _("No payments were made twice or debited without being paid."))
    text = _("About {twice} payments were made twice, and about {lost} were debited but never paid.")
    return outcome(TWICE if twice >= lost else LOST, text.format(twice=grouped(twice), lost=grouped(lost)))


def unanswered(run: Run) -> Json:
    """Measure the failure rate while the faults last."""
    from_s, to_s = span_of(run)
    seconds = run.seconds[from_s:to_s]
    arrived = sum(sum(second.arriving.values()) for second in seconds)
    failed = sum(sum(second.given_up.values()) for second in seconds)
    failure_rate = failed / arrived if arrived else 0.0  # A fault that starts at `UNTIL_S` affects no requests.
    if {fault.kind for fault in run.faults} == {CUT}:
        text = _("{n}% of requests arrive in us-west-2 and can't reach the primary.", n=text_number(100 * failure_rate))
    else:
        text = _("During the fault, {n}% of requests fail.", n=text_number(100 * failure_rate))
    if failure_rate < 0.1:
        return outcome("none", text)
    return outcome("some" if failure_rate < 0.6 else "most", text)


def mobile_again(run: Run) -> Json:
    """Measure how long the mobile app takes to recover after the faults end."""
    _from_s, to_s = span_of(run)
    healthy = [second.served["mobile"] >= GOOD for second in run.seconds]
    if all(healthy):
        return outcome("soon", _("The mobile app keeps working throughout the run."))
    delay_s = next((at_s - to_s for at_s in range(to_s, UNTIL_S) if healthy[at_s]), None)
    if delay_s is None:
        return outcome("never", _("The app stays down, because retries keep its pool overloaded."))
    text = _("The mobile app recovers {n} s after the fault ends.", n=delay_s)
    return outcome("soon" if delay_s <= 60 else "later", text)


def what_of_the_money(run: Run) -> Json:
    """Report the costliest kind of payment error."""
    audit = run.money
    costliest = max((TWICE, LOST, MADE), key=audit.usd)
    if not audit.usd(costliest):
        text = ngettext(
            "The simulator traced {n} payment and found no money duplicated, lost, or created.",
            "The simulator traced {n} payments and found no money duplicated, lost, or created.",
            len(audit.payments),
        )
        return outcome("right", text)
    usd = usd_text(audit.usd(costliest), audit.about_usd(costliest))
    sentences = {
        TWICE: _("An estimated {usd} in payments was processed twice.", usd=usd),
        LOST: _("An estimated {usd} in payments was debited but never paid.", usd=usd),
        MADE: _("An estimated {usd} in payments was paid but never debited.", usd=usd),
    }
    # A payment that's paid but never debited counts as lost too, since the bank loses the money.
    return outcome("twice" if costliest == TWICE else "lost", sentences[costliest])


def in_words(run: Run, held: Sequence[Json]) -> str:
    """Summarize the requirements that the run missed. `held` has the rows from `requirements`."""
    missed = [f"{row['title']}: {row['value']} ({row['limit']})" for row in held if not row["kept"]]
    if not missed:
        return _("The bank met all of its requirements.")
    return _("The bank missed some of its requirements. {what}.", what=". ".join(missed))


def _success_rate(run: Run, at_s: int) -> float:
    second = run.seconds[at_s]
    return sum(second.arriving[line] * second.served[line] for line in LINES) / sum(second.arriving.values())


def _failover_steps(run: Run) -> list[Json]:
    """Return a caption per failover phase, if the only fault is a crash and the failover explains the whole outage."""
    if [fault.kind for fault in run.faults] != [DATABASE] or not run.roles.phases:
        return []
    start_s = round(min(from_s for _name, from_s, _to_s in run.roles.phases))
    ends_s = {name: round(to_s) for name, _from_s, to_s in run.roles.phases}
    end_s = max(ends_s.values())
    if no_service(run)["down_s"] != end_s - start_s:
        return []
    captions = {
        NOTICE: (_("The primary crashes, and it takes time for monitoring to notice."), HERE, ""),
        DECIDE: (_("Requests keep failing while the engineer investigates."), "operator", _("Is it really down?")),
        PROMOTE: (_("The standby is promoted, but the bank hasn't reconnected."), "bank", _("Calls the old primary")),
    }
    steps = []
    for name, (text, node, remark) in captions.items():
        if name in ends_s:
            bubble = {"node": node, "text": remark}
            steps.append(step(text, ends_s[name] / 60, key=name == DECIDE, says=bubble, since=start_s / 60, skip_ms=0))
    return [*steps, step("", end_s / 60, says={"node": "bank", "text": _("Back online"), "tone": "ok"})]


def _steps(run: Run) -> list[Json]:
    """Return the captions for guided playback. Their times are in minutes, like the axis."""
    timeline = [(fault.at_s, kinds()[fault.kind]) for fault in run.faults]
    timeline += [(at_s, _("A standby takes over as the primary")) for at_s, _place in run.roles.leads[1:]]
    timeline += [(fault.end_s, _("The bad release is rolled back")) for fault in run.faults if fault.kind == SURGE]
    for states in servers(run).values():
        if "second" in states:
            split_brain_s = states[states.index("second") - 1]  # Each state follows its start time.
            timeline.append((split_brain_s, words()["second"]))
    steps = [step(f"{moment(at_s)} — {text}.", ceil(at_s) / 60) for at_s, text in timeline if at_s < UNTIL_S]
    impact_s = min(UNTIL_S - 1, span_of(run)[0] + LATER_S)
    rate = _success_rate(run, impact_s)
    impact = _("At {time}, the bank serves {n}% of requests.", time=moment(impact_s), n=round(100 * rate))
    return [*steps, step(impact, impact_s / 60, key=True)]


def log(run: Run) -> list[str]:
    phase_names = words()["phases"]
    timeline = [(fault.at_s, kinds()[fault.kind]) for fault in run.faults]
    timeline += [(from_s, phase_names[name]) for name, from_s, _to_s in run.roles.phases]
    timeline.sort(key=lambda entry: entry[0])
    return [f"{moment(at_s)} {text}" for at_s, text in timeline if at_s < UNTIL_S]


def bank_panel(design: Design | None = None, **params: Any) -> BankPanel:
    """Open the panel. Pass a `design` to run your own components in place of the naive ones.

    `params` sets the controls, as in `bank_panel(desk=True, faults=[Fault("silence", 120, 180)])`, and an unknown one
    raises ValueError. `reveal=True` skips the prediction."""
    if "faults" in params:
        params["faults"] = [
            fails(fault.kind, fault.at_s, min(fault.for_s, UNTIL_S)) if isinstance(fault, Fault) else fault
            for fault in params["faults"]
        ]
    return BankPanel(design, **params)
