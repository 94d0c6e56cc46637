"""What an answer costs where nothing is cut off: every design is a point, latency against stale reads.

The runs are those of `models/pacelc.py`: four regions, one busy key, a minute of reads and writes. Without a cut a
design has its place on the chart; the browser keeps the places of all designs that the learner has tried under the same
conditions (clients, jitter, batches, seed), pale, and joins those that no other beats: the frontier. With a cut, a
second run says what becomes of the same design, and an arrow leads there.

The boxes of PACELC are those of the model (`letters`); which system stands in which is Abadi's verdict of 2012 on the
defaults of that time, and not measured here.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import lru_cache
from typing import Any

from faultlab import i18n
from faultlab.i18n import N_, _, plural_forms
from faultlab.models.pacelc import (
    ALL,
    ANSWER,
    ONE_WAY_MS,
    OWN,
    READ,
    REFUSE,
    REGIONS,
    SYSTEMS,
    WRITE,
    WRITES,
    Conditions,
    Design,
    Run,
    letters,
    mean_by_leader_ms,
    nearest,
    one_way_ms,
    quantile,
    side_of,
    simulate_design,
    way_of,
)
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, group, number, outcome, preset, question, slider, text_number

EVERYWHERE, NOBODY = "all", "none"
DOTS = 20
JITTER, BATCH_MS, BATCH_MAX_MS = 0.2, 200, 1000
PREDICTED_REGION = "eu"

Json = dict[str, Any]


# -------- what is told of a run


def figures(design: Design, conditions: Conditions) -> Json:
    """A run in numbers, remembered; nobody may change them. What makes no difference asks for no other run."""
    plays = {
        "leader": design.leader if design.route != OWN else REGIONS[0],
        "r": design.r if design.route != ALL else 1,
        "on_cut": design.on_cut if conditions.cut else REFUSE,
    }
    return _figures(replace(design, **plays), conditions)


@lru_cache(maxsize=512)
def _figures(design: Design, conditions: Conditions) -> Json:
    run = simulate_design(design, conditions)
    ages = run.ages_ms()
    return {
        "rows": [_times(run, kind, region) for region in conditions.clients for kind in (READ, WRITE)],
        READ: _times(run, READ, None), WRITE: _times(run, WRITE, None),
        "mean_ms": run.mean_ms(), "stale": run.stale(), "refused": run.refused(),
        "age_50_ms": quantile(ages, 0.5) if ages else None, "age_max_ms": ages[-1] if ages else None,
    }  # fmt: skip


def _times(run: Run, kind: str, region: str | None) -> Json:
    """The latencies of one kind of request: 20 dots of equal weight, median, 99th percentile."""
    times = run.latencies_ms(kind, region)
    dots = [quantile(times, (i + 0.5) / DOTS) for i in range(DOTS)] if times else []
    asked = len(run.of(kind, region))
    return {
        "region": region, "kind": kind, "asked": asked, "refused": asked - len(times), "dots": dots,
        "p50": quantile(times, 0.5) if times else None, "p99": quantile(times, 0.99) if times else None,
        "stale": run.stale(region) if kind == READ else None,
    }  # fmt: skip


_mean_ms = lru_cache(maxsize=512)(mean_by_leader_ms)


def best_leader(design: Design, conditions: Conditions) -> tuple[str, dict[str, float]]:
    """The leader with which a read and a write take least on average, if all goes through it, and the times of all."""
    means = {name: _mean_ms(replace(design, route=ALL, leader=name, r=1), conditions) for name in REGIONS}
    return min(means, key=means.__getitem__), means


# -------- the panel


class PacelcPanel(Panel):
    """Latency against stale reads; see the module's docstring."""

    topic = "pacelc"

    def describe(self) -> Json:
        places = [(name, name) for name in REGIONS]
        text = _("A write in Europe waits for W replicas, counting its own. How much slower is W = 3 than W = 1?")
        slower = [_("No increase"), _("By up to 100 ms"), _("By 100–200 ms"), _("By more than 200 ms")]
        return {
            "title": _("PACELC: latency vs. consistency"),
            "question": question(text, list(zip(("same", "less", "more", "most"), slower, strict=True)), name="w3"),
            "controls": [
                *group(
                    _("Replication"),
                    choice("route", _("Requests via primary"), OWN,
                           [(OWN, _("None (no primary)")), (WRITES, _("Writes only")), (ALL, _("Reads and writes"))],
                           menu=True),
                    choice("leader", _("Primary's region"), "us", places),
                    slider("w", _("Write quorum (W)"), 1, 1, len(REGIONS), 1),
                    slider("r", _("Read quorum (R)"), 1, 1, len(REGIONS), 1),
                ),
                *group(
                    _("Clients and network"),
                    choice("clients", _("Client location"), EVERYWHERE, [(EVERYWHERE, _("All regions")), *places]),
                    choice("cut", _("Partitioned region"), NOBODY, [(NOBODY, _("No partition")), *places]),
                    choice("on_cut", _("Without a quorum"), REFUSE, [(REFUSE, _("Reject")), (ANSWER, _("Respond"))]),
                ),
                slider("jitter", _("Network jitter"), JITTER, 0, 1, 0.1, more=True),
                slider("batch", _("Replication interval"), BATCH_MS, 0, BATCH_MAX_MS, 50, _("ms"), more=True),
            ],
            "views": {"cluster": _("Regions"), "run": _("Trade-off"), "boxes": _("PACELC classes")},
            "reading": _("Each arc is a round trip. A request waits for the replicas in its blue band."),
            "presets": self._presets(),
            "words": self._words(),
        }  # fmt: skip

    @staticmethod
    def _how_stale(text: str, name: str = "stale") -> Json:
        options = [
            ("none", "0%"),
            ("quarter", _("Up to 25%")),
            ("half", _("25% to 50%")),
            ("most", _("Over 50%")),
        ]
        return question(text, options, name=name)

    def _presets(self) -> list[Json]:
        regions = [_("Europe (eu)"), _("United States (us)"), _("Asia (asia)"), _("Oceania (oce)")]
        leader = question(_("Clients in four regions send every request to one primary, with W = 3. Which primary "
                            "region gives the lowest mean latency?"),
                          list(zip(REGIONS, regions, strict=True)), name="leader")  # fmt: skip
        timeline = question(_("Writes go to a primary in the US, and reads use the local replica. A partition "
                              "isolates Asia. Which requests still succeed there?"),
                            [("both", _("Reads and writes")), ("reads", _("Reads only")),
                             ("nothing", _("No requests"))],
                            name="island")  # fmt: skip
        writes = question(_("All four replicas must store each write (W = 4). A partition isolates Asia. Where do "
                            "writes still succeed?"),
                          [("all", _("In every region")), ("some", _("Everywhere but Asia")),
                           ("none", _("In no region"))], name="writes")  # fmt: skip
        two = self._how_stale(_("A partition isolates the primary's region. The other side elects a second primary, "
                                "and both serve requests. What percentage of reads are stale?"),
                              "cut_stale")  # fmt: skip
        quorums = N_("Clients in four regions read and write one key, with W = {w} and R = {r}. What percentage of "
                     "reads are stale?")  # fmt: skip
        home = _("All clients are in Europe (eu), with W = 1 and R = 1. What percentage of reads are stale?")
        return [
            preset("at_once", _("W = 1 vs. W = 3"),
                   _("Waiting for more replicas makes reads fresher, but requests slower.")),
            preset("one_more", "W = 2, R = 1",
                   _("Waiting for a second replica reduces stale reads, but doesn't eliminate them."),
                   self._how_stale(_(quorums, w=2, r=1)), w=2),
            preset("overlap", "W = 3, R = 2",
                   _("Every read overlaps the latest write, but both wait for another region."),
                   self._how_stale(_(quorums, w=3, r=2)), w=3, r=2),
            preset("leader", _("Single primary (PC/EC)"),
                   _("No region is close to all the others, so some clients always see high latency."), leader,
                   route=ALL, leader="eu", w=3),
            preset("timeline", _("Read replicas (PC/EL)"),
                   _("Writes in Asia can't reach the primary, and local reads return stale data."),
                   timeline, route=WRITES, cut="asia"),
            preset("two_leaders", _("Two primaries (PA/EC)"),
                   _("Both sides stay available, but neither sees the other's writes."),
                   two, route=ALL, on_cut=ANSWER, cut="us"),
            preset("farthest", "W = 4, R = 1",
                   _("With W = 4, one unreachable region blocks writes everywhere."), writes,
                   w=4, cut="asia"),
            preset("home", _("Clients in one region"),
                   _("All clients use the same replica, so every read sees the latest write."),
                   self._how_stale(home), clients="eu"),
        ]  # fmt: skip

    @staticmethod
    def _words() -> Json:
        return {
            "stale_share": _("Stale reads:"),
            "read": _("reads"),
            "write": _("writes"),
            "ms": _("ms"),
            "partly": _("{share}% rejected"),
            "mean": _("Mean read/write latency (ms)"),
            "stale": _("Stale reads (%)"),
            "cut": _("{region} partitioned"),
            "forget": plural_forms("Clear {n} point", "Clear {n} points"),
            "frontier": _("Best trade-offs so far"),
            "point": _("Restore {name} (latency {ms} ms, stale reads {stale}%)"),
            "regions": {"eu": _("Europe"), "us": _("United States"), "asia": _("Asia"), "oce": _("Oceania")},
            "latency": _("Otherwise: latency (EL)"),
            "consistency": _("Otherwise: consistency (EC)"),
            "available": _("In a partition: availability (PA)"),
            "consistent": _("In a partition: consistency (PC)"),
            "yours": _("Current"),
            "leads": _("primary"),
            "source": _("Daniel Abadi classified these databases in 2012, by their defaults at the time."),
            "none": _("100% rejected ({what})"),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> Json:
        design = Design(params["route"], params["leader"], int(params["w"]), int(params["r"]), params["on_cut"])
        clients = REGIONS if params["clients"] == EVERYWHERE else (params["clients"],)
        plain = Conditions(clients, params["jitter"], params["batch"], None, params["seed"])
        cut = None if params["cut"] == NOBODY else params["cut"]
        under = replace(plain, cut=cut)
        told, cut_told = figures(design, plain), figures(design, under) if cut else None
        delays = ", ".join(f"{a}–{b} {ms:.0f}" for (a, b), ms in ONE_WAY_MS.items())
        return {
            "rows": (cut_told or told)["rows"], "cut": cut, "leader": None if design.route == OWN else design.leader,
            "point": point(design, told), "cut_point": point(design, cut_told) if cut_told else None,
            "group": repr(plain), "box": letters(design),
            "systems": {box: list(names) for box, names in SYSTEMS.items()},
            "reading": _("One-way delays (ms): {delays}.", delays=delays) if design.route == ALL else None,
            "answers": answers(design, plain, under),
            "columns": [_("No partition"), _("{region} partitioned", region=cut)] if cut else [],
            "numbers": numbers(told, cut_told),
            "summary": summary(design, told, cut_told, cut),
            "log": log(told, cut_told, cut),
            "notice": notice(design),
            "guide": _guide(design, under),
        }  # fmt: skip


NAMES = {OWN: N_("W={w}, R={r}"), WRITES: N_("W={w}, R={r} via {leader}"), ALL: N_("W={w} via {leader}")}


def name_of(design: Design) -> str:
    return _(NAMES[design.route], w=design.w, r=design.r, leader=design.leader)


def point(design: Design, told: Mapping[str, Any]) -> Json:
    """The place of a run on the chart; `ms` is None if not both reads and writes were answered."""
    values = {"route": design.route, "leader": design.leader, "w": design.w, "r": design.r}
    # What the route does not ask for is no difference.
    key = [design.route, design.w, None if design.route == ALL else design.r,
           None if design.route == OWN else design.leader]  # fmt: skip
    return {"key": "/".join(map(str, key)), "name": name_of(design), "params": values,
            "ms": told["mean_ms"], "stale": told["stale"], "refused": told["refused"]}  # fmt: skip


def _guide(design: Design, conditions: Conditions) -> list[Step]:
    """A write and a read, or else a write in the alternative design that a question compares with."""
    steps = [_request(design, conditions, WRITE), _request(design, conditions, READ)]
    if conditions.cut and design.on_cut == REFUSE:
        steps.reverse()
    elif conditions.clients == REGIONS and not conditions.cut:
        if (design.route, design.w, design.r) == (OWN, 1, 1):
            return _comparison(steps[0], _request(replace(design, w=3), conditions, WRITE))
        if design.route == ALL and (best := best_leader(design, conditions)[0]) != design.leader:
            steps[1] = _request(replace(design, leader=best), conditions, WRITE)
    return [steps[0], steps[1] | {"key": True}, steps[1] | {"text": ""}]


def _comparison(one: Step, three: Step) -> list[Step]:
    """W = 1 and W = 3, with the writes that are still on their way to local readers."""
    reads = _("The other replicas get the write later, in the background, so reads there are stale.")
    text = _("The third reply comes from Asia. That's 2 × {far} ms plus network jitter, or about {typical}.")
    text = text.format(far=three["lanes"][2]["ms"], typical=three["latency"])
    later = [one | {"text": reads}, three | {"text": text, "key": True}, three | {"text": ""}]
    return [one, *(told | {"readers": True} for told in later)]


def _request(design: Design, conditions: Conditions, kind: str) -> Step:
    region = conditions.cut if conditions.cut in conditions.clients else conditions.clients[0]
    told, way = figures(design, conditions), way_of(region, kind, design, conditions)
    ms = next(row["p50"] for row in told["rows"] if (row["region"], row["kind"]) == (region, kind))
    places, place = PacelcPanel._words()["regions"], way.place if way else region
    side = side_of(place, conditions.cut)
    names = sorted(nearest(place), key=lambda one: one not in side)
    lanes: list[Json] = [{"name": one, "ms": int(one_way_ms(place, one)), "cut": one not in side} for one in names]
    lanes = [one | {"leads": design.route != OWN and one["name"] == design.leader} for one in lanes]
    awaited = way.needed if way else 0
    for i, lane in enumerate(lanes if kind == WRITE else []):
        # Outside the quorum, a typical write first waits half a replication interval.
        in_time = awaited and not lane["cut"] and conditions.batch_ms / 2 + lane["ms"] < 2 * lanes[awaited - 1]["ms"]
        lane["fresh"] = bool(i < awaited or in_time)
        lane["text"] = _("new") if lane["fresh"] else _("old")
    label, needed = (_("Write, W = {n}"), design.w) if kind == WRITE else (_("Read, R = {n}"), design.r)
    if design.route == ALL and kind == WRITE and not conditions.cut:
        label, ms = _("Mean via {region}", region=place), told["mean_ms"]
    client = _("Client: {region}", region=places[region])
    if place != region:
        client += _(", via the primary {ms} ms away", ms=int(one_way_ms(region, place)))
    what = _("The write") if kind == WRITE else _("The read")
    text = _("{what} can't reach the replicas it needs.")
    if awaited == 1:
        text = _("{what} needs only one reply, so it doesn't wait for the other replicas.")
    elif awaited:
        text = _("{what} waits for {n} replicas, so the farthest one ({region}) sets the pace.")
    text = text.format(what=what, n=awaited, region=places[names[awaited - 1]])
    card: Json = {"label": label.format(n=needed), "latency": _("{ms} ms", ms=in_ms(ms)) if ms else _("rejected")}
    return step(text, client=client, lanes=lanes, awaited=awaited, ms=ms, stale=percent(told["stale"])) | card


# -------- predictions


def answers(design: Design, plain: Conditions, under: Conditions) -> Json:
    told, cut_told = figures(design, plain), figures(design, under)
    best, means = best_leader(design, plain)
    said = ", ".join(f"{name} {text_number(ms)}" for name, ms in means.items())
    return {
        "w3": _three_copies(design, plain),
        "stale": _stale(told),
        "cut_stale": _stale(cut_told),
        "leader": outcome(
            best,
            _("The primary is best placed in {best}. Mean latency (ms) by placement: {said}.", best=best, said=said),
        ),
        "island": _island(cut_told, under),
        "writes": _writes(cut_told),
    }


def _three_copies(design: Design, plain: Conditions) -> dict[str, str]:
    eu = replace(plain, clients=(PREDICTED_REGION,))
    one, three = (figures(replace(design, route=OWN, w=w), eu)[WRITE]["p50"] for w in (1, 3))
    more = three - one
    kind = "same" if more < 1 else "less" if more <= 100 else "more" if more <= 200 else "most"
    return outcome(kind, _("W = 3 takes {ms} ms longer, because it waits for Asia.", ms=text_number(more)))


def _stale(told: Mapping[str, Any]) -> dict[str, str]:
    share = told["stale"]
    kind = "none" if not share else "quarter" if share <= 0.25 else "half" if share <= 0.5 else "most"
    answered = told[READ]["asked"] - told[READ]["refused"]
    because = _("In this run, {share} of reads were stale ({stale} of {reads}).", stale=round(share * answered),
                reads=answered, share=percent(share))  # fmt: skip
    return outcome(kind, because)


def _island(told: Mapping[str, Any], under: Conditions) -> dict[str, str]:
    """What clients get in the region that is cut off."""
    rows = [row for row in told["rows"] if row["region"] == under.cut]
    if not rows:
        return outcome("nothing", _("There are no clients in the partitioned region."))
    read, write = (row["asked"] - row["refused"] for row in rows)
    kind = "both" if read and write else "reads" if read else "nothing"
    because = _("In the partitioned region ({region}), {reads} of reads and {writes} of writes succeeded.",
                region=under.cut,
                reads=percent(read / rows[0]["asked"]), writes=percent(write / rows[1]["asked"]))  # fmt: skip
    return outcome(kind, because)


def _writes(told: Mapping[str, Any]) -> dict[str, str]:
    rows = [row for row in told["rows"] if row["kind"] == WRITE]
    where = [row["region"] for row in rows if row["refused"] < row["asked"]]
    kind = "all" if len(where) == len(rows) else "some" if where else "none"
    if where:
        return outcome(kind, _("Writes succeed in these regions: {where}.", where=", ".join(where)))
    return outcome(kind, _("Every write is rejected because no region can reach a write quorum."))


# -------- numbers and words


def percent(share: float) -> str:
    return i18n.percent(share, 1 if 0 < share < 0.1 else 0)


def in_ms(value: float | None) -> str | None:
    return None if value is None else text_number(value)


def in_s(value: float | None) -> str | None:
    return None if value is None else text_number(value / 1000, 2)


def numbers(told: Mapping[str, Any], cut_told: Mapping[str, Any] | None) -> list[Json]:
    shown = [told, cut_told] if cut_told else [told]
    return [
        number(_("Median read latency (ms)"), *(in_ms(one[READ]["p50"]) for one in shown)),
        number(_("p99 read latency (ms)"), *(in_ms(one[READ]["p99"]) for one in shown)),
        number(_("Median write latency (ms)"), *(in_ms(one[WRITE]["p50"]) for one in shown)),
        number(_("p99 write latency (ms)"), *(in_ms(one[WRITE]["p99"]) for one in shown)),
        number(_("Mean read/write latency (ms)"), *(in_ms(one["mean_ms"]) for one in shown)),
        number(_("Stale read rate"), *(percent(one["stale"]) for one in shown)),
        number(_("Median staleness (s)"), *(in_s(one["age_50_ms"]) for one in shown)),
        number(_("Max staleness (s)"), *(in_s(one["age_max_ms"]) for one in shown)),
        number(_("Rejection rate"), *(percent(one["refused"]) for one in shown)),
    ]


BOXES = {
    "PA/EL": N_("This configuration is PA/EL: it favors availability during a partition and low latency otherwise."),
    "PA/EC": N_("This configuration is PA/EC: it favors availability during a partition and consistency otherwise."),
    "PC/EL": N_("This configuration is PC/EL: it favors consistency during a partition and low latency otherwise."),
    "PC/EC": N_("This configuration is PC/EC: it favors consistency with or without a partition."),
}


def summary(design: Design, told: Mapping[str, Any], cut_told: Mapping[str, Any] | None, cut: str | None) -> str:
    parts = [f"{name_of(design)}.", _(BOXES[letters(design)])]
    parts.append(_("On a healthy network, mean latency is {ms} ms, and {stale} of reads are stale.",
                   ms=in_ms(told["mean_ms"]), stale=percent(told["stale"])))  # fmt: skip
    if cut_told:
        parts.append(_("When the {region} region is partitioned, {refused} of requests are rejected and {stale} of "
                       "reads are stale.", region=cut,
                       refused=percent(cut_told["refused"]), stale=percent(cut_told["stale"])))  # fmt: skip
    return " ".join(parts)


SENTENCES = {
    READ: N_("Reads in {region} ({where}): median {p50} ms, p99 {p99} ms, {stale} stale, {refused} rejected."),
    WRITE: N_("Writes in {region} ({where}): median {p50} ms, p99 {p99} ms, {refused} rejected."),
}


def log(told: Mapping[str, Any], cut_told: Mapping[str, Any] | None, cut: str | None) -> list[str]:
    """A sentence for each region and kind of request, without the cut and with it."""
    runs = [(_("no partition"), told)] + ([(_("{region} partitioned", region=cut), cut_told)] if cut_told else [])
    return [_sentence(where, row) for where, one in runs for row in one["rows"]]


def _sentence(where: str, row: Mapping[str, Any]) -> str:
    values = {"where": where, "region": row["region"], "refused": row["refused"]}
    values |= {"p50": in_ms(row["p50"]) or "–", "p99": in_ms(row["p99"]) or "–", "stale": percent(row["stale"] or 0)}
    return _(SENTENCES[row["kind"]], **values)


def notice(design: Design) -> str | None:
    if design.route == ALL and design.r > 1:
        return _("R has no effect here because the primary serves all reads by itself.")
    return None


def pacelc_panel(**params: Any) -> PacelcPanel:
    """The panel of latency against consistency.

    `route` is "own", "writes" or "all"; `leader` is "eu", "us", "asia" or "oce"; `w` and `r` are from 1 to 4; `clients`
    is "all" or a region; `cut` is "none" or a region; `on_cut` is "refuse" or "answer"; `jitter` is from 0 to 1,
    `batch` from 0 to 1000 milliseconds. `reveal=True` shows the outcome without asking for a prediction. ValueError for
    a value that the panel does not offer.
    """
    return PacelcPanel(**params)
