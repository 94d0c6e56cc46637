"""The region outage panel: the success rate of active-passive and active-active after one of two regions fails.

The region fails at minute 0. The success rate then depends on how quickly clients fail over, how much capacity the
surviving region has, and whether it sheds or queues the excess. Both designs get the same surviving capacity, and
`models/region_loss.py` does the math.

Failed requests are reported as the equivalent minutes of full downtime. If two regions each run at u% utilization, the
survivor can serve 50 / u of all requests, so it absorbs the failover only if u is at most 50.

The model leaves out retries, which would add to the overload.
"""

from collections.abc import Mapping
from typing import Any

from faultlab.i18n import _
from faultlab.models.region_loss import ACTIVE, WARM, Outage, Preparation, lose_region
from faultlab.widgets.kit.answers import classify, option_for
from faultlab.widgets.kit.guide import step
from faultlab.widgets.kit.panel import Panel, group, number, outcome, preset, question, slider, text_number, toggle

DURATION_MIN = 40
STEP_MIN = 0.1
LATER_MIN = 5  # when the "later" question samples the success rate
ENOUGH = 0.95  # the success rate that counts as recovered
SIXTY = 83  # the surviving capacity, as a percentage of all requests, at 60% utilization (50 / 60)

Json = dict[str, Any]


class RegionsPanel(Panel):
    topic = "regions"

    def describe(self) -> Json:
        text = _(
            "Two regions each get 60 requests per second and reject anything over 100. One goes down, and its "
            "users fail over. What's the success rate five minutes later?"
        )
        return {
            "title": _("Surviving a region outage"),
            "chance": False,
            "question": later_question(text),
            "controls": [
                slider("ready_percent", _("Surviving capacity"), SIXTY, 50, 120, 1, "%", drawn=True),
                *group(
                    _("Surviving region"),
                    toggle("sheds", _("Reject excess load"), True),
                    slider("start_min", _("Scale-up time"), 10, 1, 20, 1, _("min")),
                ),
                *group(
                    _("Traffic failover"),
                    slider("ttl_min", _("DNS TTL"), 1, 1, 20, 1, _("min")),
                    slider("decide_min", _("Time to decide"), 10, 1, 15, 1, _("min")),
                ),
            ],
            "presets": presets(),
            "reading": _("Each tank is a region, filled by its users' requests."),
            "time": {"end_s": DURATION_MIN},
            "words": _words(),
        }

    def compute(self, params: Mapping[str, Any]) -> Json:
        passive = lose_region(prepared(WARM, params))
        active = lose_region(prepared(ACTIVE, params))
        outages = (passive, active)
        names = [_("Active-passive"), _("Active-active")]
        downtime_min = [missed_min(outage) for outage in outages]
        shedding, faster = _mitigations(params)
        mitigations = {_("Shedding excess load"): shedding, _("Scaling up twice as fast"): faster}
        return {
            "step": STEP_MIN,
            "designs": [design(outage) | {"name": name} for name, outage in zip(names, outages, strict=True)],
            "cures": [design(outage) | {"name": name} for name, outage in mitigations.items()],
            "guides": _guides(passive, active, faster),
            "events": sorted({minute for outage in outages for minute in (outage.back_min, outage.scaled_min)}),
            "rest_s": LATER_MIN,
            "answers": {
                "later": later(active),
                "short": how_long_short(active),
                "times": how_many_times(*downtime_min),
                "help": what_helps(params),
            },
            "columns": names,
            "numbers": [
                number(_("Time to redirect traffic (min)"), *(outage.back_min for outage in outages)),
                number(_("Time to full capacity (min)"), *(enough_room_min(outage) for outage in outages)),
                number(_("Time to 95% success rate (min)"), *(round(outage.until(ENOUGH), 1) for outage in outages)),
                number(_("Equivalent full downtime (min)"), *(round(minutes, 1) for minutes in downtime_min)),
            ],
            "summary": in_words(*downtime_min),
        }


def later_question(text: str) -> Json:
    options = [("all", "100%"), ("most", _("70–99%")), ("some", _("1–69%")), ("none", "0%")]
    return question(text, options, name="later")


def presets() -> list[Json]:
    takeaway = _("To absorb the other's traffic, each region must stay at most half full.")
    scenarios = [preset("sixty", _("60% utilization"), takeaway)]

    text = _(
        "Two active regions each run at 60% of capacity and queue any excess load. One goes down. What's the success "
        "rate five minutes later?"
    )
    takeaway = _("The queue grows until every response arrives after its client has timed out.")
    scenarios.append(preset("queue", _("No load shedding"), takeaway, later_question(text), sheds=False))

    text = _(
        "One of two active regions fails, and the other can handle all the traffic. The DNS TTL is 10 minutes. How "
        "long is the success rate below 95%?"
    )
    options = [
        ("no", _("It never drops that low")),
        ("moment", _("Under 1 min")),
        ("minutes", _("1–5 min")),
        ("long", _("Over 5 min")),
    ]
    prediction = question(text, options, name="short")
    takeaway = _("Clients don't move until their cached DNS records expire.")
    scenarios.append(preset("cached", _("Full spare capacity"), takeaway, prediction, ready_percent=100, ttl_min=10))

    text = _(
        "One region fails, and the other has enough capacity. Deciding to fail over takes 1 minute, and the DNS TTL is "
        "10 minutes. How many requests does active-passive lose compared with active-active?"
    )
    options = [
        ("same", _("Up to 2× as many")),
        ("few", _("2–5× as many")),
        ("many", _("5–20× as many")),
        ("most", _("Over 20× as many")),
    ]
    prediction = question(text, options, name="times")
    takeaway = _("With active-active, half of the clients are already in the surviving region.")
    settings: dict[str, Any] = {"ready_percent": 100, "ttl_min": 10, "decide_min": 1}
    scenarios.append(preset("people", _("Fast decision"), takeaway, prediction, **settings))

    text = _(
        "One of two active regions fails. The other can handle 80% of the traffic, queues the rest, and takes 20 "
        "minutes to scale up. Which change saves more requests?"
    )
    options = [
        ("shed", _("Shedding excess load")),
        ("start", _("Scaling up twice as fast")),
        ("same", _("No difference")),
    ]
    prediction = question(text, options, name="help")
    takeaway = _("Load shedding keeps the region serving requests while it scales up.")
    settings = {"ready_percent": 80, "sheds": False, "start_min": 20}
    scenarios.append(preset("help", _("Shedding vs. scaling"), takeaway, prediction, **settings))
    return scenarios


def _words() -> Json:
    return {
        "min": _("min"),
        "clock": _("{n} min"),
        "percent": "{n}%",
        "carries": _("Capacity: {n}%"),
        "carry": _("{name}: surviving capacity"),
        "servers": _("Scale-up complete"),
        "now": _("{share}% at {n} min"),
        "lost": _("✗ {n} min of traffic lost"),
        "before": _("Before the outage"),
        "after": _("{n} into the outage"),
        "region": _("Region {n}"),
        "rate": _("{n}/s"),
        "limit": _("Limit: {n}/s"),
        "served": _("Success rate: {served} of {all} = {n}%"),
        "late": _("Timeouts"),
        "rejected": _("rejected"),
        "queued": _("queued"),
        "down": _("Outage"),
        "answered": _("Successful requests"),
    }


def prepared(way: str, params: Mapping[str, Any]) -> Preparation:
    settings = {name: params[name] for name in ("ttl_min", "decide_min", "sheds", "start_min")}
    return Preparation(way, ready=params["ready_percent"] / 100, **settings)


def missed_min(one: Outage) -> float:
    return one.missed_hours(DURATION_MIN) * 60


def enough_room_min(one: Outage) -> float:
    """Return the minute from which the surviving region can handle the full load."""
    return 0.0 if one.preparation.running >= 1 else one.scaled_min


def design(one: Outage) -> Json:
    """Return an outage as chart data. Each curve is a percentage of all requests, sampled every `STEP_MIN`."""
    minutes = [n * STEP_MIN for n in range(int(DURATION_MIN / STEP_MIN) + 1)]
    curves = {"served": one.served, "reached": one.reached, "capacity": one.capacity}
    series = {name: [round(100 * curve(minute), 1) for minute in minutes] for name, curve in curves.items()}
    return {**series, "back": one.back_min, "scaled": enough_room_min(one), "missed": missed_min(one)}


def _mitigations(params: Mapping[str, Any]) -> tuple[Outage, Outage]:
    """Return the active-active outage with load shedding alone, and with a faster scale-up alone."""
    shedding = prepared(ACTIVE, {**params, "sheds": True})
    faster = prepared(ACTIVE, {**params, "sheds": False, "start_min": params["start_min"] / 2})
    return lose_region(shedding), lose_region(faster)


def _guides(passive: Outage, active: Outage, faster: Outage) -> Json:
    """Return the guide for each question, by question name."""
    down = step(_("One of the two active regions goes down, so half of all requests fail."), active.back_min)
    text = _("Users switch to Region 2 as their cached DNS records expire.")
    # Stop partway through the TTL, while clients are still moving.
    moving = step(text, min(LATER_MIN / 2, active.back_min + active.preparation.ttl_min * 0.357))

    minutes = (n / 500 for n in range(500 * LATER_MIN))  # much finer than the chart, to pause just as the region fills
    full_min = next((minute for minute in minutes if active.reached(minute) > active.capacity(minute)), None)
    text = _("Region 2 is already full, and more users are still on their way.")
    filling = [moving, step(text, full_min, key=True)] if full_min else [moving | {"key": True}]

    waits = _("Active-passive serves no one until the failover, {n} min in.", n=text_number(passive.back_min))
    queues = _("Faster scaling only helps once the new servers are up, {n} min in.", n=text_number(faster.scaled_min))
    return {
        "later": [down, *filling, step("", LATER_MIN, travel_ms=3500)],
        "short": [down, moving | {"key": True}, step("", active.until(ENOUGH))],
        "times": [down, step(waits, passive.back_min, key=True)],
        "help": [down, step(queues, faster.scaled_min, key=True)],
    }


def later(active: Outage) -> dict[str, str]:
    served = active.served(LATER_MIN)  # the success rate, from 0 to 1
    load = round(100 * active.reached(LATER_MIN) / active.capacity(0))
    because = _("Region 2 gets {load} requests/s and serves {n}% of all traffic.", load=load, n=round(100 * served))
    answer = classify(served, 0.7, 0.99, below="some", within="most", above="all")
    return outcome("none" if served < 0.01 else answer, because)


def how_long_short(active: Outage) -> dict[str, str]:
    degraded_min = active.until(ENOUGH)
    because = _("The success rate stays below 95% for {n} min.", n=text_number(degraded_min, 1))
    answer = classify(degraded_min, 1, 5, below="moment", within="minutes", above="long")
    return outcome("no" if degraded_min == 0 else answer, because)


def how_many_times(passive_min: float, active_min: float) -> dict[str, str]:
    answer = option_for(passive_min / active_min, {"same": 2, "few": 5, "many": 20}, otherwise="most")
    return outcome(answer, in_words(passive_min, active_min))


def in_words(passive_min: float, active_min: float) -> str:
    return _(
        "Active-passive loses the equivalent of {passive} min of traffic, while active-active loses {active} min.",
        passive=text_number(passive_min, 1),
        active=text_number(active_min, 1),
    )


def what_helps(params: Mapping[str, Any]) -> dict[str, str]:
    """Compare load shedding with a faster scale-up, for an active-active service that queues its excess load."""
    baseline_min = missed_min(lose_region(prepared(ACTIVE, {**params, "sheds": False})))
    shedding_min, faster_min = map(missed_min, _mitigations(params))
    because = _(
        "Shedding cuts {before} min of lost traffic to {shed} min, and faster scaling to {start} min.",
        before=text_number(baseline_min, 1),
        shed=text_number(shedding_min, 1),
        start=text_number(faster_min, 1),
    )
    if abs(shedding_min - faster_min) < 0.05 * baseline_min:  # too close to call
        return outcome("same", because)
    return outcome("shed" if shedding_min <= faster_min else "start", because)


def regions_panel(**params: Any) -> RegionsPanel:
    """Show the panel. `params` set the controls, as in `sheds=False`. An invalid one raises ValueError."""
    return RegionsPanel(**params)
