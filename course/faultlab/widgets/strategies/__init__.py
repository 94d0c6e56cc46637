"""Four disaster recovery strategies, compared by monthly cost and by recovery time.

The numbers come from `models/region_loss.py`, which calls a strategy a `way`. All four get the same settings.

A strategy's monthly cost is its running cost plus its outage losses (the revenue lost to downtime and to data loss),
spread over the months between outages. A service counts as recovered at a 90% success rate, because some clients cache
DNS records for longer than the TTL.

The costs leave out customer churn, fines, and the staff who maintain the second region.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from faultlab.formatting import price, rough_minutes
from faultlab.i18n import N_, _
from faultlab.models.prices import server_usd_month
from faultlab.models.region_loss import ACTIVE, BACKUP, PILOT, WARM, Outage, Preparation, Service, compared
from faultlab.widgets.kit.answers import classify, option_for
from faultlab.widgets.kit.guide import step
from faultlab.widgets.kit.panel import Panel, group, number, outcome, preset, question, slider

BACK = 0.9  # the success rate that counts as recovered
DATA_GB = 500
DATABASES = 4  # the servers that hold the data in the second region
MONTHS = 12  # per year

NAMES = {
    BACKUP: N_("Backup and restore"),
    PILOT: N_("Pilot light"),
    WARM: N_("Warm standby"),
    ACTIVE: N_("Active-active"),
}
# The order sets the colors, which match those of the other recovery panels.
PHASES = {
    "notice": N_("Detection"),
    "decide": N_("Decision"),
    "promote": N_("Promotion"),
    "load the data": N_("Data load"),
    "build": N_("Provisioning"),
    "start servers": N_("Provisioning"),
    "check": N_("Verification"),
}

Json = dict[str, Any]


def money(usd: float) -> str:
    """Format an estimated cost to three significant digits."""
    return price(float(f"{usd:.3g}"))


class StrategiesPanel(Panel):
    topic = "strategies"

    def describe(self) -> Json:
        return {
            "title": _("Disaster recovery strategies"),
            "chance": False,
            "question": cheapest_of(_("$1,000")),
            "controls": [
                *group(
                    _("Service profile"),
                    slider("usd_hour", _("Revenue ($/h)"), 1000, 100, 1_000_000, 100, logarithmic=True),
                    slider("years", _("Years between outages"), 5, 1, 20, 1),
                    slider("data_gb", _("Database size"), DATA_GB, 100, 10_000, 100, _("GB"), logarithmic=True),
                ),
                *group(
                    _("Recovery settings"),
                    slider("copies_h", _("Backup interval"), 4, 1, 24, 1, _("h")),
                    slider("decide_min", _("Time to decide"), 10, 1, 240, 1, _("min"), logarithmic=True),
                    slider("ttl_min", _("DNS TTL"), 1, 1, 60, 1, _("min")),
                ),
            ],
            "presets": presets(),
            "reading": _("Each dot is a server. Time lost counts both failed requests and lost data."),
            "views": {"run": _("Monthly cost"), "time": _("Downtime")},
            "words": _words(),
        }

    def compute(self, params: Mapping[str, Any]) -> Json:
        by_strategy = outages(params)
        months = params["years"] * MONTHS
        rows = [row(outage) | _costs(outage, params["usd_hour"], months) for outage in by_strategy.values()]
        best = cheapest({strategy["way"]: sum(strategy["usd"]) for strategy in rows})
        back_min = {strategy["way"]: strategy["back"] for strategy in rows}
        return {
            "ways": [strategy | {"best": strategy["way"] == best["answer"]} for strategy in rows],
            "guides": _guides(rows, params["usd_hour"], months),
            "answers": {
                "cheapest": best,
                "times": how_much_longer(back_min),
                "data": who_waits_for_data(by_strategy, params),
                "addresses": when_back(back_min[ACTIVE]),
            },
            "columns": [strategy["name"] for strategy in rows],
            "numbers": [
                number(_("Data loss"), *(strategy["loss_text"] for strategy in rows)),
                number(_("Time to redirect traffic"), *(rough_minutes(o.back_min) for o in by_strategy.values())),
                number(_("Time to 90% success rate"), *(strategy["back_text"] for strategy in rows)),
                number(_("Cost per outage"), *(money(sum(strategy["usd"][1:]) * months) for strategy in rows)),
                number(_("Monthly running cost"), *(strategy["bill"] for strategy in rows)),
                number(_("Monthly cost, including outages"), *(strategy["total"] for strategy in rows)),
            ],
            "summary": best["because"],
            "log": [_describe_recovery(strategy) for strategy in rows],
        }


def _costs(outage: Outage, usd_hour: float, months: int) -> Json:
    """Return a strategy's monthly costs. `usd` breaks them down into [running cost, downtime, data loss]."""
    running_usd = outage.usd_month
    breakdown = [running_usd, *(usd / months for usd in outage.lost_usd(usd_hour))]
    total_usd = sum(breakdown)
    lost_usd = total_usd - running_usd
    missed_min = 60 * lost_usd * months / usd_hour  # one outage's losses, in minutes of revenue
    return {
        "usd": breakdown,
        "total": money(total_usd),
        "bill": money(running_usd),
        "lost": money(lost_usd),
        "missed_min": missed_min,
        "missed": rough_minutes(missed_min),
        "costs": [[0, running_usd, _("to run")], [running_usd, total_usd, _("outage losses")]],
    }


def _guides(rows: Sequence[Json], usd_hour: float, months: int) -> Json:
    """Return the guide for each question, by question name."""
    backup, pilot, warm, active = (step(_describe_recovery(strategy), spot=strategy["way"]) for strategy in rows)
    amortized = _("One outage costs {time} × {rate}/h. Spread over {n} months, that's {usd} a month.")
    amortized = amortized.format(time=rows[0]["missed"], rate=money(usd_hour), n=months, usd=rows[0]["lost"])
    return {
        "cheapest": [
            step(amortized, key=True, way=BACKUP),
            step(_("Pilot light adds a live replica, so there's no old backup to load."), way=PILOT),
            step(_("Warm standby also keeps servers running, which saves only their startup time."), way=WARM),
            step(_("Active-active has nothing to start, but you pay for a whole second region."), way=ACTIVE),
            step(""),
        ],
        "times": [pilot, warm | {"key": True, "spot": f"{PILOT} {WARM}"}],
        "data": [pilot, backup | {"key": True}],
        "addresses": [warm, active | {"key": True}],
    }


def cheapest_of(usd: str) -> Json:
    text = _(
        "A service earns {usd} an hour and has a region outage once every five years. Which strategy costs the "
        "least, including losses from outages?",
        usd=usd,
    )
    return question(text, [(way, _(name)) for way, name in NAMES.items()], name="cheapest")


def presets() -> list[Json]:
    scenarios = [preset("small", _("Small service"), _("At this revenue, idle servers cost more than outages do."))]

    takeaway = _("At this revenue, a replica pays for itself, but idle servers don't.")
    scenarios.append(preset("shop", _("Large online store"), takeaway, cheapest_of(_("$100,000")), usd_hour=100_000))

    text = _("Deciding to fail over takes an hour. How long is a pilot light down, compared with a warm standby?")
    options = [("less", _("Under 1.5× as long")), ("twice", _("1.5–2.5× as long")), ("more", _("Over 2.5× as long"))]
    prediction = question(text, options, name="times")
    takeaway = _("A warm standby saves a fixed number of minutes, which matters less the longer the decision takes.")
    scenarios.append(preset("hour", _("Slow decision"), takeaway, prediction, usd_hour=100_000, decide_min=60))

    text = _("The database grows from 500 GB to 10 TB. How many strategies now take longer to recover?")
    prediction = question(text, [("none", "0"), ("one", "1"), ("some", _("2 or 3")), ("all", "4")], name="data")
    takeaway = _("The other three already have a replica in the second region.")
    scenarios.append(preset("data", _("Large database"), takeaway, prediction, usd_hour=100_000, data_gb=10_000))

    text = _(
        "The DNS TTL is one hour, and one of two active-active regions goes down. How long does it take to get back to "
        "a 90% success rate?"
    )
    options = [
        ("once", _("Under 1 min")),
        ("soon", _("1–10 min")),
        ("later", _("10–40 min")),
        ("late", _("Over 40 min")),
    ]
    prediction = question(text, options, name="addresses")
    takeaway = _("A long TTL slows down every strategy.")
    scenarios.append(preset("addresses", _("Long DNS TTL"), takeaway, prediction, usd_hour=100_000, ttl_min=60))
    return scenarios


def _words() -> Json:
    return {
        "phases": [_(name) for name in PHASES.values()],
        "region": _("Second region"),
        "monthly": _("≈ {usd}/mo"),
        "month": _("Monthly cost"),
        "downtime": _("Downtime"),
        "loss": _("Data loss"),
        "missed": _("Time lost per outage"),
    }


def service_of(params: Mapping[str, Any]) -> Service:
    data_gb = params["data_gb"]
    return Service(data_gb, data_usd_month=DATABASES * server_usd_month(data_gb / DATABASES))


def outages(params: Mapping[str, Any]) -> dict[str, Outage]:
    settings = {name: params[name] for name in ("ttl_min", "decide_min", "copies_h")}
    return compared(Preparation(WARM, **settings), service_of(params))


def row(one: Outage) -> Json:
    """Return a strategy's recovery as chart data, with times in minutes. Each phase is [begin, end, name]."""
    way = one.preparation.way
    second_region = {
        BACKUP: _("Backups only"),
        PILOT: _("Replica, servers off"),
        WARM: _("{share}% of servers on", share=round(100 * one.preparation.running)),
        ACTIVE: _("All servers active"),
    }
    recovered_min = one.until(BACK)  # whereas `one.back_min` is when traffic is redirected
    phases: list[list[Any]] = [[phase.begin_min, phase.end_min, _(PHASES[phase.name])] for phase in one.phases]
    if recovered_min > one.back_min:
        phases.append([one.back_min, recovered_min, _("Partial service")])
    return {
        "way": way,
        "name": _(NAMES[way]),
        "has": second_region[way],
        "phases": phases,
        "running": {WARM: one.preparation.running, ACTIVE: 1}.get(way, 0),
        "back": recovered_min,
        "back_text": rough_minutes(recovered_min),
        "loss": one.loss_min,
        "loss_text": rough_minutes(one.loss_min),
    }


def _describe_recovery(way: Json) -> str:
    phases = ", ".join(f"{name.lower()} {rough_minutes(end - begin)}" for begin, end, name in way["phases"])
    text = _("{name} reaches a 90% success rate after {back} ({phases}).")
    return text.format(name=way["name"], back=way["back_text"], phases=phases)


def cheapest(totals: Mapping[str, float]) -> dict[str, str]:
    best = min(totals, key=totals.__getitem__)
    return outcome(best, _("{first} is the cheapest at {usd} a month.", first=_(NAMES[best]), usd=money(totals[best])))


def how_much_longer(back_min: Mapping[str, float]) -> dict[str, str]:
    pilot, warm = back_min[PILOT], back_min[WARM]
    because = _("Pilot light takes {pilot}, and warm standby {warm}.")
    because = because.format(pilot=rough_minutes(pilot), warm=rough_minutes(warm))
    return outcome(classify(pilot, 1.5 * warm, 2.5 * warm, below="less", within="twice", above="more"), because)


def who_waits_for_data(found: Mapping[str, Outage], params: Mapping[str, Any]) -> dict[str, str]:
    """Count the strategies that fail over more than a minute later than they do with the default database size."""
    baseline = outages({**params, "data_gb": DATA_GB})
    text = _("{name} now takes {after} instead of {before}.")
    changes = []
    for way, outage in found.items():
        if outage.back_min > baseline[way].back_min + 1:
            before = rough_minutes(baseline[way].until(BACK))
            after = rough_minutes(outage.until(BACK))
            changes.append(text.format(name=_(NAMES[way]), after=after, before=before))
    if not changes:
        return outcome("none", _("No strategy takes longer than it does with 500 GB."))
    answer = {1: "one", len(found): "all"}.get(len(changes), "some")
    return outcome(answer, " ".join(changes))


def when_back(back_min: float) -> dict[str, str]:
    answer = option_for(back_min, {"once": 1, "soon": 10, "later": 40}, otherwise="late")
    because = _("Recovery takes {back}, because clients cache the DNS record.", back=rough_minutes(back_min))
    return outcome(answer, because)


def strategies_panel(**params: Any) -> StrategiesPanel:
    """Show the panel. `params` set the controls, as in `usd_hour=100_000`. An invalid one raises ValueError."""
    return StrategiesPanel(**params)
