"""Active-passive and active-active on one clock, while a region is lost: how much of all requests is answered.

Above, one region serves everybody and the other waits; below, both serve half each. At 0 a region is lost. Three things
decide what becomes of the requests: when clients come to the region that is left, how many it can carry, and what it
does with the rest. All comes from `models/region_loss.py`; both designs have the same room in the region that is left.

1. Requests that are *missed* are counted in minutes: so many minutes' worth of all requests.
2. Two regions that run at u percent of what they can carry leave room for 50 / u of all requests when one is lost.
   Only up to 50% there is room for everybody.

Left out: what clients do who are refused. If they try again at once, even more comes.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from faultlab._compat import retired_names
from faultlab.i18n import _
from faultlab.models.region_loss import ACTIVE, WARM, Outage, Preparation, lose_region
from faultlab.widgets.kit._guide import step
from faultlab.widgets.kit.panel import Panel, group, number, outcome, preset, question, slider, text_number, toggle

__getattr__ = retired_names(__name__)
DURATION_MIN = 40
STEP_MIN = 0.1
LATER_MIN = 5
ENOUGH = 0.95
SIXTY = 83  # % of all requests: what one of two regions can carry that run at 60%

Json = dict[str, Any]


class RegionsPanel(Panel):
    """Two designs lose a region; see the module's docstring."""

    topic = "regions"

    def describe(self) -> Json:
        return {
            "title": _("Surviving a region outage"),
            "chance": False,
            "question": later_question(
                _("Two regions each get 60 requests per second and reject anything over 100. One goes down, and its "
                  "users fail over. What's the success rate five minutes later?")
            ),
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
        }  # fmt: skip

    def compute(self, params: Mapping[str, Any]) -> Json:
        passive, active = found = [lose_region(prepared(way, params)) for way in (WARM, ACTIVE)]
        missed = [missed_min(one) for one in found]
        names = [_("Active-passive"), _("Active-active")]
        cures = {
            _("Shedding excess load"): _cured(params, "shed"),
            _("Scaling up twice as fast"): _cured(params, "start"),
        }
        return {
            "step": STEP_MIN,
            "designs": [design(one) | {"name": name} for name, one in zip(names, found, strict=True)],
            "cures": [design(one) | {"name": name} for name, one in cures.items()],
            "guides": _guides(passive, active, _cured(params, "start")),
            "events": sorted({moment for one in found for moment in (one.back_min, one.scaled_min)}),
            "rest_s": LATER_MIN,
            "answers": {
                "later": later(active),
                "short": how_long_short(active),
                "times": how_many_times(*missed),
                "help": what_helps(params),
            },
            "columns": names,
            "numbers": [
                number(_("Time to redirect traffic (min)"), *(one.back_min for one in found)),
                number(_("Time to full capacity (min)"), *(enough_room_min(one) for one in found)),
                number(_("Time to 95% success rate (min)"), *(round(one.until(ENOUGH), 1) for one in found)),
                number(_("Equivalent full downtime (min)"), *(round(minutes, 1) for minutes in missed)),
            ],
            "summary": in_words(*missed),
        }  # fmt: skip


# ---------------------------------------------------------------- questions


def later_question(text: str) -> Json:
    options = [("all", "100%"), ("most", _("70–99%")), ("some", _("1–69%")), ("none", "0%")]
    return question(text, options, name="later")


def presets() -> list[Json]:
    queue = later_question(
        _("Two active regions each run at 60% of capacity and queue any excess load. One goes down. What's the "
          "success rate five minutes later?")
    )  # fmt: skip
    short = question(
        _("One of two active regions fails, and the other can handle all the traffic. The DNS TTL is 10 minutes. "
          "How long is the success rate below 95%?"),
        [("no", _("It never drops that low")), ("moment", _("Under 1 min")), ("minutes", _("1–5 min")),
         ("long", _("Over 5 min"))],
        name="short",
    )  # fmt: skip
    times = question(
        _("One region fails, and the other has enough capacity. Deciding to fail over takes 1 minute, and the DNS "
          "TTL is 10 minutes. How many requests does active-passive lose compared with active-active?"),
        [("same", _("Up to 2× as many")), ("few", _("2–5× as many")), ("many", _("5–20× as many")),
         ("most", _("Over 20× as many"))],
        name="times",
    )  # fmt: skip
    helps = question(
        _("One of two active regions fails. The other can handle 80% of the traffic, queues the rest, and takes 20 "
          "minutes to scale up. Which change saves more requests?"),
        [("shed", _("Shedding excess load")), ("start", _("Scaling up twice as fast")),
         ("same", _("No difference"))],
        name="help",
    )  # fmt: skip
    return [
        preset("sixty", _("60% utilization"),
               _("To absorb the other's traffic, each region must stay at most half full.")),
        preset("queue", _("No load shedding"),
               _("The queue grows until every response arrives after its client has timed out."), queue,
               sheds=False),
        preset("cached", _("Full spare capacity"),
               _("Clients don't move until their cached DNS records expire."), short,
               ready_percent=100, ttl_min=10),
        preset("people", _("Fast decision"),
               _("With active-active, half of the clients are already in the surviving region."), times,
               ready_percent=100, ttl_min=10, decide_min=1),
        preset("help", _("Shedding vs. scaling"),
               _("Load shedding keeps the region serving requests while it scales up."), helps,
               ready_percent=80, sheds=False, start_min=20),
    ]  # fmt: skip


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


# ---------------------------------------------------------------- what the model says


def prepared(way: str, params: Mapping[str, Any]) -> Preparation:
    return Preparation(way, params["ready_percent"] / 100, params["ttl_min"], params["decide_min"],
                       sheds=params["sheds"], start_min=params["start_min"])  # fmt: skip


def missed_min(one: Outage) -> float:
    return one.missed_hours(DURATION_MIN) * 60


def enough_room_min(one: Outage) -> float:
    return 0.0 if one.preparation.running >= 1 else one.scaled_min


def design(one: Outage) -> Json:
    """What the picture draws: three shares in percent at each step, and two moments."""
    minutes = [n * STEP_MIN for n in range(int(DURATION_MIN / STEP_MIN) + 1)]
    curves = {"served": one.served, "reached": one.reached, "capacity": one.capacity}
    shares = {name: [round(100 * curve(minute), 1) for minute in minutes] for name, curve in curves.items()}
    return {**shares, "back": one.back_min, "scaled": enough_room_min(one), "missed": missed_min(one)}


def _cured(params: Mapping[str, Any], cure: str) -> Outage:
    changes = {"sheds": True} if cure == "shed" else {"sheds": False, "start_min": params["start_min"] / 2}
    return lose_region(prepared(ACTIVE, {**params, **changes}))


def _guides(passive: Outage, active: Outage, faster: Outage) -> Json:
    """The steps for each question."""
    down = step(_("One of the two active regions goes down, so half of all requests fail."), active.back_min)
    text = _("Users switch to Region 2 as their cached DNS records expire.")
    moving = step(text, min(LATER_MIN / 2, active.back_min + active.preparation.ttl_min * 0.357))
    minutes = (n / 500 for n in range(500 * LATER_MIN))
    full_min = next((at for at in minutes if active.reached(at) > active.capacity(at)), None)
    text = _("Region 2 is already full, and more users are still on their way.")
    full = [step(text, full_min, key=True)] if full_min else []
    waits = _("Active-passive serves no one until the failover, {n} min in.", n=text_number(passive.back_min))
    queues = _("Faster scaling only helps once the new servers are up, {n} min in.", n=text_number(faster.scaled_min))
    return {
        "later": [down, moving | {"key": not full}, *full, step("", LATER_MIN, travel_ms=3500)],
        "short": [down, moving | {"key": True}, step("", active.until(ENOUGH))],
        "times": [down, step(waits, passive.back_min, key=True)],
        "help": [down, step(queues, faster.scaled_min, key=True)],
    }


def later(active: Outage) -> dict[str, str]:
    share = active.served(LATER_MIN)
    kind = "all" if share > 0.99 else "most" if share >= 0.7 else "some" if share >= 0.01 else "none"
    load = round(100 * active.reached(LATER_MIN) / active.capacity(0))
    text = _("Region 2 gets {load} requests/s and serves {n}% of all traffic.", load=load, n=round(100 * share))
    return outcome(kind, text)


def how_long_short(active: Outage) -> dict[str, str]:
    short_min = active.until(ENOUGH)
    kind = "no" if short_min == 0 else "moment" if short_min < 1 else "minutes" if short_min <= 5 else "long"
    because = _("The success rate stays below 95% for {n} min.", n=text_number(short_min, 1))  # fmt: skip
    return outcome(kind, because)


def how_many_times(passive_min: float, active_min: float) -> dict[str, str]:
    times = passive_min / active_min
    kind = "same" if times <= 2 else "few" if times <= 5 else "many" if times <= 20 else "most"
    return outcome(kind, in_words(passive_min, active_min))


def in_words(passive_min: float, active_min: float) -> str:
    return _("Active-passive loses the equivalent of {passive} min of traffic, while active-active loses {active} min.",
             passive=text_number(passive_min, 1), active=text_number(active_min, 1))  # fmt: skip


def what_helps(params: Mapping[str, Any]) -> dict[str, str]:
    """Two cures for an active-active service that refuses nobody, each by itself."""
    before = missed_min(lose_region(prepared(ACTIVE, {**params, "sheds": False})))
    after = {name: missed_min(_cured(params, name)) for name in ("shed", "start")}
    near = abs(after["shed"] - after["start"]) < 0.05 * before
    because = _("Shedding cuts {before} min of lost traffic to {shed} min, and faster scaling to {start} min.",
                before=text_number(before, 1), shed=text_number(after["shed"], 1),
                start=text_number(after["start"], 1))  # fmt: skip
    return outcome("same" if near else min(after, key=after.__getitem__), because)


def regions_panel(**params: Any) -> RegionsPanel:
    """The panel of two designs: `regions_panel(sheds=False)`. ValueError for a value that it does not offer."""
    return RegionsPanel(**params)
