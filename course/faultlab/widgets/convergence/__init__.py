"""Each replica's value over time, as gossip spreads writes under one of five merge rules (`models/convergence.py`).

Arrows are the messages that brought something new. Under strong eventual consistency, equal updates give equal states.
One run shows what can happen; the table sets twenty others beside it, and twenty with the gossip four times as often.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import pairwise
from statistics import median
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.models.convergence import (
    ALL,
    COUNTER,
    END_S,
    LAST,
    LWW,
    NAMES,
    PRIMARY,
    RANDOM,
    RING,
    SET,
    STRONG,
    Pair,
    Run,
    Setup,
    Update,
    converged_s,
    delivered_s,
    distinct,
    equal_after_other_order,
    play,
    share_unequal_s,
    unequal,
    unequal_spans,
)
from faultlab.sim.streams import stream
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import (
    Panel,
    choice,
    group,
    hidden_list,
    number,
    outcome,
    preset,
    question,
    slider,
    text_number,
)

RUNS, FASTER = 20, 4
WRITES_MAX, VALUE_MAX = 12, 99
STEP_S = 0.25

Json = dict[str, Any]


# -------- what the learner writes


def write(at: str, s: float, value: int) -> Json:
    """A write of `value` at the replica `at`, `s` seconds after the start."""
    return {"at": at, "s": s, "value": value}


def checked(item: Mapping[str, Any]) -> Json:
    """A write as it should be; ValueError in one line for anything else."""
    at, s, value = (item.get(name) for name in ("at", "s", "value"))
    is_number = all(isinstance(one, (int, float)) and not isinstance(one, bool) for one in (s, value))
    if at not in NAMES or not is_number or not (0 <= s <= END_S and 1 <= value <= VALUE_MAX and value == int(value)):
        raise ValueError(
            _("Invalid write. Use the format {example}, with a replica from A to F, a time from 0 to {end} s, and "
              "an integer value from 1 to {max}.",
              example='{"at": "A", "s": 2.5, "value": 1}', end=int(END_S), max=VALUE_MAX)
        )  # fmt: skip
    return write(at, float(s), int(value))


def three_in_a_row() -> list[Json]:
    return [write("A", 1, 1), write("A", 3, 2), write("A", 4.5, 3)]


def two_at_once() -> list[Json]:
    return [write("A", 2, 1), write("C", 2.5, 2)]


def across_the_cut() -> list[Json]:
    return [write("A", 1, 1), write("B", 5, 2), write("D", 6, 3)]


def beside_the_primary() -> list[Json]:
    return [write("B", 2, 1), write("D", 2.25, 2), write("C", 9, 3), write("B", 9.25, 4)]


def one_alone() -> list[Json]:
    return [write("A", 1, 1)]


# -------- many runs


@lru_cache(maxsize=256)
def many(setup: Setup, updates: tuple[Update, ...], seed: int) -> Json:
    """What twenty runs with other seeds come to; nobody may change it."""
    runs = [play(setup, updates, seed * 1000 + i) for i in range(1, RUNS + 1)]
    after = [None if (at_s := converged_s(run)) is None else at_s - run.last_write_s() for run in runs]
    took = [s for s in after if s is not None]
    return {
        "converged": len(took),
        # In the middle of all runs, if at least half of them converged.
        "median_s": sorted(took + [END_S * 2] * (RUNS - len(took)))[RUNS // 2] if len(took) > RUNS // 2 else None,
        "sent": median(run.sent for run in runs), "lost": median(run.lost for run in runs),
        "most": max(count for run in runs for _at_s, count in distinct(run)),
        "unequal_s": median(share_unequal_s(run) for run in runs),
    }  # fmt: skip


# -------- the panel


class ConvergencePanel(Panel):
    """What replicas show, in time; see the module's docstring."""

    topic = "convergence"

    def describe(self) -> Json:
        rules = [
            (LWW, _("Last writer wins")),
            (LAST, _("Last to arrive wins")),
            (PRIMARY, _("Primary (A) sets order")),
            (SET, _("Grow-only set")),
            (COUNTER, _("Sum (G-Counter)")),
        ]
        topologies = [(RING, _("Next in the ring")), (ALL, _("All peers")), (RANDOM, _("One random peer"))]
        text = _(
            "Once a second, each replica sends its value to the next. How soon after the last write do they agree?"
        )
        delays = [_("Within 3 s"), _("After 3–6 s"), _("After more than 6 s"), _("They don't converge")]
        return {
            "title": _("Gossip between replicas"),
            "question": question(text, list(zip(("soon", "later", "late", "never"), delays, strict=True)), name="when"),
            "controls": [
                slider("replicas", _("Number of replicas"), 3, 3, len(NAMES), 1),
                choice("rule", _("Merge rule"), LWW, rules),
                *group(_("Network"),
                       choice("topology", _("Gossip target"), RING, topologies, menu=True),
                       slider("gossip", _("Gossip interval"), 1, 0.5, 4, 0.5, _("s")),
                       slider("loss", _("Message loss"), 0, 0, 80, 10, "%")),
                slider("cut_from", _("Partition start"), 0, 0, END_S, 0.5, _("s"), drawn=True),
                slider("cut_to", _("Partition end"), 0, 0, END_S, 0.5, _("s"), drawn=True),
                hidden_list("writes", three_in_a_row()),
            ],
            "reading": _("Each row shows a replica's value over time."),
            "views": {"run": _("Replicas")},
            "time": {"end_s": END_S, "speeds": [1, 2, 5]},
            "presets": self._presets(),
            "words": self._words(),
        }  # fmt: skip

    def _presets(self) -> list[Json]:
        held = [("yes", _("Yes")), ("no", _("No"))]
        agree = question(
            _("Two writes reach every replica, and each keeps the one that arrived last. Do they converge?"),
            held,
            name="agree",
        )
        promise = question(_("Replicas apply writes as they arrive, then adopt the order that A chooses. Can two "
                             "replicas that have received the same writes hold different values?"),
                           held, name="promise")  # fmt: skip
        sets = question(_("Each replica adds every value it receives to a set. Can two replicas that have received "
                          "the same writes hold different values?"), held, name="promise")  # fmt: skip
        heal = question(_("Replicas gossip to all peers every second. Both sides of a partition accept writes. How "
                          "soon after it heals do they converge?"),
                        [("before", _("Before it heals")), ("soon", _("Within 2 s")),
                         ("late", _("After more than 2 s")), ("never", _("They don't converge"))],
                        name="heal")  # fmt: skip
        faster = question(_("Six replicas in a ring gossip every 3 s. If they gossip four times as often, what "
                            "happens to the convergence time?"),
                          [("same", _("It stays roughly the same")), ("half", _("It drops to about 1/2")),
                           ("third", _("It drops to 1/3 or less"))], name="faster")  # fmt: skip
        lossy = question(
            _("Replicas gossip to a random peer every second, but half the messages are lost. Do they converge?"),
            held,
            name="agree",
        )
        return [
            preset("source", _("Single writer"),
                   _("Once writes stop, each hop waits only for the next turn, so the replicas soon agree.")),
            preset("last", _("Last to arrive wins"),
                   _("Writes arrive in different orders, so the merge rule must not depend on order."),
                   agree, replicas=4, rule=LAST, writes=two_at_once()),
            preset("cut", _("Network partition"),
                   _("The two sides diverge until gossip can cross again."),
                   heal, replicas=4, topology=ALL, cut_from=3, cut_to=12, writes=across_the_cut()),
            preset("primary", _("Primary sets the order"),
                   _("Replicas differ until they learn A's order, so this isn't strong eventual consistency."),
                   promise, replicas=4, rule=PRIMARY, topology=ALL, gossip=2.5, writes=beside_the_primary()),
            preset("strong", _("Grow-only set"),
                   _("The same writes in any order give the same set: that's strong eventual consistency."),
                   sets, replicas=4, rule=SET, topology=ALL, gossip=2.5, writes=beside_the_primary()),
            preset("gossip", _("Faster gossip"),
                   _("More frequent gossip speeds up convergence at the cost of more messages."),
                   faster, replicas=6, rule=SET, gossip=3, writes=one_alone()),
            preset("loss", _("50% message loss"),
                   _("Each message carries the full state, so a later one makes up for a lost one."),
                   lossy, replicas=4, rule=COUNTER, topology=RANDOM, loss=50, writes=two_at_once()),
        ]  # fmt: skip

    @staticmethod
    def _words() -> Json:
        return {
            "write": _("Add a write"),
            "write_at": _("Add a write on replica {at}"),
            "remove": _("Remove"),
            "moment": _("Write of {value} on replica {at}"),
            "nothing": _("empty"),
            "cut": _("Partition"),
            "no_cut": _("Drag the handle to add a partition"),
            "turn": _("● turn to send"),
            "wrote": _("write {value}"),
            "converged": _("until all agree"),
            "not_converged": _("no agreement"),
        }  # fmt: skip

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> Json:
        items = [checked(item) for item in params["writes"][:WRITES_MAX]]
        setup = Setup(
            int(params["replicas"]), params["rule"], params["topology"], params["gossip"], params["loss"] / 100,
            (params["cut_from"], params["cut_to"]),
        )  # fmt: skip
        updates = tuple(Update(item["at"], item["s"], item["value"]) for item in items if item["at"] in setup.names)
        seen = Seen.of(play(setup, updates, params["seed"]))
        run = seen.run
        others = many(setup, run.updates, params["seed"])
        quicker = many(replace(setup, gossip_s=setup.gossip_s / FASTER), run.updates, params["seed"])
        return {
            "names": list(setup.names), "end_s": END_S, "step_s": STEP_S,
            "writes": [{**item, "index": i} for i, item in enumerate(items) if item["at"] in setup.names],
            "bands": bands(run), "tells": tells(run), "states": states(run), "curve": seen.curve,
            "last_write_s": run.last_write_s() if run.updates else None,
            "delivered_s": seen.delivered_s, "converged_s": seen.converged_s,
            "cut": cut_of(setup), "unequal": seen.unequal, "unequal_s": seen.unequal_s, "pair": pair_of(seen),
            "max": WRITES_MAX, "events": run.moments(),
            "rest_s": run.last_write_s(),
            "phases": [stream(params["seed"], "phase", name).random() for name in setup.names],
            "answers": answers(seen, others, quicker),
            "columns": [_("This run"), ngettext("Median of {n} run", "Median of {n} runs", RUNS),
                        _("Median at {n}× gossip rate", n=FASTER)],
            "numbers": numbers(seen, others, quicker),
            "summary": summary(seen, others),
            "log": log(run),
            "guide": _guide(seen),
            "notice": notice(params, setup),
        }  # fmt: skip


# -------- the picture's data


@dataclass(frozen=True)
class Seen:
    """A run, and what the picture and several sentences ask of it: found out once."""

    run: Run
    curve: list[tuple[float, int]]
    converged_s: float | None
    delivered_s: float | None
    unequal: list[tuple[float, float]]
    pair: Pair | None

    @classmethod
    def of(cls, run: Run) -> Seen:
        pair = unequal(run) or equal_after_other_order(run)
        return cls(run, distinct(run), converged_s(run), delivered_s(run), unequal_spans(run), pair)

    @property
    def took_s(self) -> float | None:
        """From the last write to agreement."""
        return None if self.converged_s is None else self.converged_s - self.run.last_write_s()

    @property
    def unequal_s(self) -> float:
        return sum(end - start for start, end in self.unequal)


def _last_hop(run: Run, hop: Json) -> Step:
    """The last replica to get the news, and a value that it never saw, if there is one."""
    a, b = hop["from"], hop["to"]
    held = {look.shown for look in run.looks[b]}
    skipped = [look.shown for look in run.looks[a] if look.shown not in held]
    if skipped and run.setup.rule == LWW:
        text = _("On its turn, {a} sends only its latest value, so {b} never sees {old}.", a=a, b=b, old=skipped[-1])
        return step(text, hop["at_s"] + 0.45)
    return step(_("{b} hears the news only when it's {a}'s turn to send.", a=a, b=b), (hop["sent_s"] + hop["at_s"]) / 2)


def _guide(seen: Seen) -> list[Step]:
    run = seen.run

    def values(at_s: float) -> str:
        return ", ".join(f"{name} = {_said(run.at(name, at_s).shown)}" for name in run.looks)

    last_s, hops = run.last_write_s(), sorted(tells(run), key=lambda one: one["at_s"])
    wrote_s = min([last_s + 0.45, *(one["sent_s"] for one in hops if one["sent_s"] >= last_s)])
    text = _("A write changes only one replica at first, so {values}.", values=values(wrote_s))
    steps = [step(text if run.updates else values(wrote_s), wrote_s, travel_ms=3500)]
    if hops:
        text = _("On its turn, each replica passes on what it holds. This is called gossip.")
        if run.setup.rule == LWW:
            text = _("On its turn, each replica passes on its value. The receiver keeps the newer one.")
        steps.append(step(text, hops[0]["at_s"] + 0.6, travel_ms=4500))
    if hops and not seen.pair:
        steps.append(_last_hop(run, hops[-1]) | {"key": True, "travel_ms": 4000})
    if cut := cut_of(run.setup):
        steps.append(step(_("When the partition ends, {values}.", values=values(cut["to_s"])), cut["to_s"]))
    if seen.pair:
        steps.append(step(pair_text(seen.pair), seen.pair.at_s, spot="pair", key=True))
    end_s = min(END_S, max(seen.converged_s or END_S, *(one["at"] for one in steps)) + 2)
    return [*steps, step("", end_s, spot="pair" if seen.unequal else "")]


def bands(run: Run) -> dict[str, list[Json]]:
    """What each replica shows, from when to when."""
    found = {}
    for name, looks in run.looks.items():
        changes = [look for i, look in enumerate(looks) if not i or look.shown != looks[i - 1].shown]
        ends = [look.at_s for look in changes[1:]] + [END_S]
        found[name] = [{"from_s": one.at_s, "to_s": end_s, "shown": one.shown}
                       for one, end_s in zip(changes, ends, strict=True)]  # fmt: skip
    return found


def tells(run: Run) -> list[Json]:
    """The messages that brought something new."""
    return [
        {"from": look.told[0], "sent_s": look.told[1], "to": name, "at_s": look.at_s}
        for name, looks in run.looks.items() for look in looks if look.told is not None
    ]  # fmt: skip


def states(run: Run) -> list[str]:
    """All that is shown anywhere, in the order in which it appears: each has a look of its own."""
    seen = sorted((look.at_s, name, look.shown) for name, looks in run.looks.items() for look in looks)
    return list(dict.fromkeys(shown for _at_s, _name, shown in seen if shown))


def cut_of(setup: Setup) -> Json | None:
    start, end = setup.cut_s
    if start >= end:
        return None
    half = setup.replicas // 2
    return {"from_s": start, "to_s": end, "one": ", ".join(setup.names[:half]), "other": ", ".join(setup.names[half:])}


def pair_of(seen: Seen) -> Json | None:
    """Two replicas with the same updates: in different states if there are such, else in one after another order."""
    pair = seen.pair
    if pair is None:
        return None
    return {"names": list(pair.names), "at_s": pair.at_s, "good": not seen.unequal, "text": pair_text(pair)}


def pair_text(pair: Pair) -> str:
    a, b = pair.names
    updates = ", ".join(str(one.value) for one in sorted(pair.received, key=lambda one: (one.at_s, one.at)))
    values = {"at": text_number(pair.at_s, 1), "a": a, "b": b, "updates": updates,
              "one": _said(pair.shown[0]), "other": _said(pair.shown[1])}  # fmt: skip
    if pair.shown[0] != pair.shown[1]:
        return _("At {at} s, after the same writes ({updates}), {a} holds {one} and {b} holds {other}.", **values)
    return _("At {at} s, {a} and {b} both hold {one}, from the same writes ({updates}) in different orders.", **values)


def _said(shown: str) -> str:
    return shown or _("empty")


# -------- predictions, numbers and words


def answers(seen: Seen, others: Mapping[str, Any], quicker: Mapping[str, Any]) -> Json:
    took, at_s = seen.took_s, seen.converged_s
    when = "never" if took is None else "soon" if took <= 3 else "later" if took <= 6 else "late"
    end = seen.run.setup.cut_s[1]
    heal = "never" if at_s is None else "before" if at_s < end else "soon" if at_s <= end + 2 else "late"
    converged = healed = converged_text(seen)
    if at_s is not None and cut_of(seen.run.setup) and at_s >= end:
        healed = _("The replicas converged {t} s after the partition healed.", t=seconds(at_s - end))
    return {
        "when": outcome(when, converged),
        "agree": outcome("no" if at_s is None else "yes", f"{delivered_text(seen)} {converged}"),
        "heal": outcome(heal, healed),
        "promise": outcome("yes" if seen.unequal else "no", promise_text(seen)),
        "faster": _faster(others, quicker),
    }


def _faster(others: Mapping[str, Any], quicker: Mapping[str, Any]) -> dict[str, str]:
    before, after = others["median_s"], quicker["median_s"]
    share = None if not before or after is None else after / before
    kind = "same" if share is None or share > 0.75 else "half" if share > 0.45 else "third"
    because = _("The median convergence time goes from {before} s to {after} s, and the number of messages goes "
                "from {sent} to {more}.",
                before=seconds(before), after=seconds(after), sent=text_number(others["sent"]),
                more=text_number(quicker["sent"]))  # fmt: skip
    return outcome(kind, because)


def seconds(value: float | None) -> str:
    return "–" if value is None else text_number(value, 1)


def converged_text(seen: Seen) -> str:
    run = seen.run
    if seen.converged_s is None:
        shown = ", ".join(f"{name} = {_said(run.looks[name][-1].shown)}" for name in run.setup.names)
        return _("The replicas didn't converge. Their final values are {shown}.", shown=shown)
    return _("The replicas converged at {at} s, which is {took} s after the last write.",
             at=seconds(seen.converged_s), took=seconds(seen.took_s))  # fmt: skip


def delivered_text(seen: Seen) -> str:
    if seen.delivered_s is None:
        return _("Some writes didn't reach every replica.")
    return _("Every write had reached every replica by {at} s.", at=seconds(seen.delivered_s))


def promise_text(seen: Seen) -> str:
    if seen.pair is not None:
        return pair_text(seen.pair)
    return _("In this run, no two replicas received the same writes in different orders.")


def numbers(seen: Seen, others: Mapping[str, Any], quicker: Mapping[str, Any]) -> list[Json]:
    run, many_runs, most = seen.run, (others, quicker), max(count for _at_s, count in seen.curve)
    converged = _("no") if seen.converged_s is None else _("yes")
    return [
        number(_("Convergence time after the last write (s)"), seconds(seen.took_s),
               *(seconds(one["median_s"]) for one in many_runs)),
        number(_("Replicas converged"), converged,
               *(_("{n} of {all}", n=one["converged"], all=RUNS) for one in many_runs)),
        number(_("Messages sent"), run.sent, *(one["sent"] for one in many_runs)),
        number(_("Messages dropped"), run.lost, *(one["lost"] for one in many_runs)),
        number(_("Peak number of distinct states"), most, *(one["most"] for one in many_runs)),
        number(_("Time with the same writes but different states (s)"), seconds(seen.unequal_s),
               *(seconds(one["unequal_s"]) for one in many_runs)),
    ]  # fmt: skip


def summary(seen: Seen, others: Mapping[str, Any]) -> str:
    agreed = ngettext(
        "With other seeds, the replicas converged in {converged} of {n} run.",
        "With other seeds, the replicas converged in {converged} of {n} runs.",
        RUNS,
        converged=others["converged"],
    )
    strong = _(
        "This merge rule guarantees strong eventual consistency: the same writes produce the same state in any order."
    )
    weak = _("This merge rule doesn't guarantee strong eventual consistency.")
    rule = strong if seen.run.setup.rule in STRONG else weak
    return " ".join([delivered_text(seen), converged_text(seen), promise_text(seen), rule, agreed])


SHOWS, WROTE = (
    N_("{at} s: {name} receives gossip from {source} and now holds {shown}."),
    N_("{at} s: a client writes {value} on replica {name}."),
)


def log(run: Run) -> list[str]:
    """Each write and each change of what is shown, in order."""
    lines = [(one.at_s, _(WROTE, at=seconds(one.at_s), value=one.value, name=one.at)) for one in run.updates]
    for name, looks in run.looks.items():
        for before, look in pairwise(looks):
            if look.told is not None and look.shown != before.shown:
                text = _(SHOWS, at=seconds(look.at_s), name=name, source=look.told[0], shown=_said(look.shown))
                lines.append((look.at_s, text))
    return [text for _at_s, text in sorted(lines)]


def notice(params: Mapping[str, Any], setup: Setup) -> str | None:
    if len(params["writes"]) > WRITES_MAX:
        return _("Some writes were ignored because the limit is {n}. Remove the extra ones.", n=WRITES_MAX)
    absent = sorted({item["at"] for item in params["writes"]} - set(setup.names))
    if absent:
        return _(
            "Writes on {names} were ignored because the cluster is too small. Add replicas to include them.",
            names=", ".join(absent),
        )
    if params["cut_from"] > params["cut_to"]:
        return _("The partition was ignored because it ends before it starts. Move its end to a later time.")
    return None


def convergence_panel(*, writes: Iterable[Json] | None = None, **params: Any) -> ConvergencePanel:
    """The panel of convergence in time.

    `replicas` is from 3 to 6; `rule` is "lww", "last", "primary", "set" or "counter"; `topology` "ring", "all" or
    "random"; `gossip` the seconds between two rounds (0.5 to 4); `loss` in percent (0 to 80); `cut_from`, `cut_to` the
    seconds at which the first half of the replicas is cut from the rest (equal: no cut). `writes` is a list of
    `write("A", 2.5, 1)` of this module. `reveal=True` shows the outcome without asking for a prediction. ValueError for
    a value that the panel does not offer.
    """
    if writes is not None:
        params["writes"] = [checked(item) for item in writes]
    return ConvergencePanel(**params)
