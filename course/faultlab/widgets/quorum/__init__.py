"""N, W and R by hand: whom a write and a read have waited for, where these sets meet, and how often reads are old.

The ring is the store of `models/quorum_store.py`, played in the laboratory:
1. A scenario is a list of steps: a write or a read through a node, a node that fails or comes back, a wait. A step
   follows `STEP_S` after the one before, a wait takes `WAIT_S` more. Every message takes from 5 to 50 ms, by the seed.
2. The write set are the nodes whose acknowledgements the coordinator had when it answered the last write (a stand-in's
   hint counts with sloppy quorums), the read set those whose answers it had when it answered the last read; of a call
   without an answer, those it has so far. They are read from the trace. A node that is in both carries what makes
   R + W > N work.
3. The history of all these calls goes to the checker of linearizability: overlap alone does not give that.

The chart asks how old reads are while nothing fails. One client writes and, t ms after each answer, reads; the share of
fresh reads is measured in the store itself. Beside it stand the simulation of `models/pbs.py` (WARS) with the same
latencies, 1 to 200 ms each way, and the bound for quorums drawn at random, which pretends that a write stops at W.
"""

from __future__ import annotations

import math
import random
from bisect import bisect_left
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache, partial
from typing import Any

from faultlab.i18n import N_, _, percent
from faultlab.models.pbs import Wars, consistent_at, k_staleness, trials
from faultlab.models.quorum_store import NO_STAMP, QuorumStore, preference_list
from faultlab.sim.faults import Fault, crash, restart
from faultlab.sim.history import OK, UNKNOWN, VIOLATED, linearizable
from faultlab.sim.latency import Uniform
from faultlab.sim.scenario import Client, Network
from faultlab.sim.trace import Event, Trace
from faultlab.sim.world import simulate
from faultlab.widgets.kit import guide as kit_guide
from faultlab.widgets.kit.panel import (
    choice,
    number,
    outcome,
    preset,
    question,
    slider,
    toggle,
)
from faultlab.widgets.kit.steps import Step, StepsPanel, _captions

NODES = tuple("ABCDEF")
KEY = "name"  # whose place on the ring is before A, so that A, B and C are its replicas
ONE, TWO, THREE, *SPARE = preference_list(NODES, KEY, 3)
N_MAX, STEPS_MAX = 5, 16
FIRST_S, STEP_S, WAIT_S = 1.0, 0.15, 0.5
BY_HAND = Uniform(0.005, 0.05)
# What the chart draws from, in milliseconds, for each of the four ways of WARS.
LEAST_MS, MOST_MS, T_MAX_MS = 1.0, 200.0, 240
RUNS, WRITES, TRIALS, POINTS = 10, 8, 1000, 25
WRITE, READ, DOWN, UP, WAIT = "write", "read", "down", "up", "wait"


# -------- steps, as a chapter writes them


def write(at: str) -> Step:
    """A client beside node `at` writes; the first write is 1, the second 2, and so on."""
    return {"do": WRITE, "at": at}


def read(at: str) -> Step:
    return {"do": READ, "at": at}


def down(at: str) -> Step:
    """The node fails. What is on its disk stays."""
    return {"do": DOWN, "at": at}


def up(at: str) -> Step:
    return {"do": UP, "at": at}


def wait() -> Step:
    """Time for hints and repairs: half a second."""
    return {"do": WAIT, "at": NODES[0]}


def checked(step: Mapping[str, Any]) -> Step:
    """The step with its defaults. ValueError in one line if it cannot be read."""
    do, at = step.get("do"), step.get("at", NODES[0])
    if do not in (WRITE, READ, DOWN, UP, WAIT) or at not in NODES:
        raise ValueError(_("Invalid step: {step}. Use this format: {example}.", example=write(ONE), step=dict(step)))
    return {"do": do, "at": at}


# -------- the ring


def times_s(steps: Sequence[Step]) -> list[float]:
    """When each step happens, and last the moment that is shown."""
    moments = [FIRST_S]
    for step in steps:
        moments.append(moments[-1] + (WAIT_S if step["do"] == WAIT else STEP_S))
    return moments


def scheduled(steps: Sequence[Step], moments: Sequence[float]) -> tuple[list[Client], list[Fault]]:
    """Each call has a client of its own, named after its step. A node that fails twice fails once."""
    clients, faults, writes = [], [], 0
    dead: set[str] = set()
    for i, (step, at_s) in enumerate(zip(steps, moments, strict=False), 1):
        at, do = step["at"], step["do"]
        if do in (WRITE, READ):
            writes += do == WRITE
            call = (WRITE, KEY, writes) if do == WRITE else (READ, KEY)
            clients.append(Client(f"c{i}", [call], at, at_s, timeout_s=60.0))
        elif do == (UP if at in dead else DOWN):
            dead ^= {at}
            faults.append(crash(at, at_s) if do == DOWN else restart(at, at_s))
    return clients, faults


def play(steps: Sequence[Step], seed: int = 1, **options: Any) -> Trace:
    """The steps in the laboratory; `options` are those of `QuorumStore`."""
    moments = times_s(steps)
    clients, faults = scheduled(steps, moments)
    nodes = dict.fromkeys(NODES, partial(QuorumStore, **options))
    return simulate(nodes, moments[-1], clients=clients, faults=faults, network=Network(BY_HAND), seed=seed)


def call_of(trace: Trace, client: str, replicas: Sequence[str]) -> dict[str, Any]:
    """What became of a call: whether it was answered, with what and when, and whom the coordinator waited for."""
    events = list(trace)
    begin = next((i for i, e in enumerate(events) if e.kind == "request" and e.other == client), None)
    end = next((i for i, e in enumerate(events) if e.kind == "reply" and e.other == client), None)
    found: dict[str, Any] = {"answered": end is not None, "value": None, "at_s": None, "quorum": []}
    if end is not None:
        found |= {"value": events[end].detail[1], "at_s": events[end].at_s}
    if begin is not None:
        found["quorum"] = _waited_for(events, begin, len(events) if end is None else end, replicas)
    return found


def _waited_for(events: Sequence[Event], begin: int, end: int, replicas: Sequence[str]) -> list[str]:
    """Who had acknowledged or answered by then: the coordinator itself, if it is a replica, and whose message came."""
    node = events[begin].node
    mine = [e for e in events[begin + 1 :] if e.kind == "send" and e.node == node and e.detail[0] in ("put", "get")]
    waited = [node] if node in replicas and _is_up(events[:begin], node) else []
    if not mine or mine[0].at_s > events[begin].at_s:
        return waited
    number_ = mine[0].detail[1]
    sent = {e.number: e.detail for e in events if e.kind == "send"}
    for event in events[begin:end]:
        if event.kind == "deliver" and event.node == node:
            name, answered, *_rest = sent.get(event.number, ("", None))
            if name in ("ack", "value") and answered == number_ and event.other not in waited:
                waited.append(event.other)
    return waited


def _is_up(events: Sequence[Event], node: str) -> bool:
    return next((e.kind == "start" for e in reversed(events) if e.node == node and e.kind in ("start", "crash")), False)


def calls_of(trace: Trace, steps: Sequence[Step], replicas: Sequence[str]) -> list[dict[str, Any]]:
    """The writes and reads in order, each with its step."""
    found, writes = [], 0
    for i, step in enumerate(steps, 1):
        if step["do"] in (WRITE, READ):
            writes += step["do"] == WRITE
            wrote = writes if step["do"] == WRITE else None
            found.append({"step": i, **step, "wrote": wrote, **call_of(trace, f"c{i}", replicas)})
    return found


def ring(trace: Trace, replicas: Sequence[str], calls: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Each node as it is in the end: what it holds, for whom it keeps a hint, in which sets it is."""
    events = list(trace)
    states = trace.at(events[-1].at_s)
    last = {do: next((c["quorum"] for c in reversed(calls) if c["do"] == do), []) for do in (WRITE, READ)}
    found = []
    for name in NODES:
        state = states.get(name) or {}
        # Of a node that is down, what is on its disk.
        store = state.get("store", state.get("disk.store", {}))
        held = dict(store).get(KEY, (NO_STAMP, None))[1]
        hints = sorted({hint[0] for hint in dict(state.get("hints", state.get("disk.hints", {}))).values()})
        place = replicas.index(name) + 1 if name in replicas else None
        sets = {"in_write": name in last[WRITE], "in_read": name in last[READ]}
        found.append(
            {"name": name, "place": place, "down": not _is_up(events, name), "value": held, "hints": hints, **sets}
        )
    return found


# -------- how old reads are

_Pair = tuple[bool, list[str], list[str], set[str], set[str]]


@lru_cache(maxsize=64)
def measured(n: int, r: int, w: int, t_ms: float, seed: int) -> tuple[int, int]:
    """Of how many reads, each `t_ms` after the answer to a write, how many are old: (old, all)."""
    pairs = _sample(n, r, w, t_ms, seed)
    return sum(pair[0] for pair in pairs), len(pairs)


@lru_cache(maxsize=64)
def _sample(n: int, r: int, w: int, t_ms: float, seed: int) -> list[_Pair]:
    """For each write and the read after it: whether it was stale, the quorums, and who had the write after each."""
    calls = [call for i in range(WRITES) for call in ((WRITE, KEY, i), (READ, KEY))]
    # A client beside the last node of the ring, which is no replica: all four ways lead over the network.
    client = Client("c", calls, preference_list(NODES, KEY, n)[-1], FIRST_S, pause_s=t_ms / 1000, timeout_s=60.0)
    nodes = dict.fromkeys(NODES, partial(QuorumStore, n=n, r=r, w=w))
    network = Network(Uniform(LEAST_MS / 1000, MOST_MS / 1000))
    pairs = []
    for run in range(RUNS):
        trace = simulate(nodes, WRITES * 2.0, clients=[client], network=network, seed=seed * RUNS + run, states=False)
        events = list(trace)
        ends = [i for i, event in enumerate(events) if event.kind in ("request", "reply")]
        for value in range(len(ends) // 4):
            a, b, c, d = ends[4 * value : 4 * value + 4]
            stale = events[d].detail[1] != value
            puts = {e.number for e in events[a:b] if e.kind == "send" and e.at_s == events[a].at_s}
            early, late = ({e.node for e in events[a:i] if e.kind == "deliver" and e.number in puts} for i in (b, d))
            wrote, asked = _waited_for(events[a:b], 0, b - a, ()), _waited_for(events[c:d], 0, d - c, ())
            pairs.append((stale, wrote, asked, early, late))
    return pairs


@lru_cache(maxsize=64)
def predicted(n: int, r: int, w: int, seed: int) -> tuple[float, ...]:
    """The share of fresh reads by WARS at `POINTS` moments from 0 to `T_MAX_MS`."""
    delay = partial(random.Random.uniform, a=LEAST_MS, b=MOST_MS)
    sample = trials(Wars(delay, delay, delay, delay), n, r, w, TRIALS, seed)
    return tuple(consistent_at(sample, t_ms) for t_ms in moments_ms())


def moments_ms() -> list[float]:
    return [T_MAX_MS * i / (POINTS - 1) for i in range(POINTS)]


def interval(hits: int, of: int, z: float = 1.96) -> tuple[float, float]:
    """Wilson's interval for a share: where the true one lies, in 19 of 20 cases."""
    share, spread = hits / of, z * z / of
    middle = (share + spread / 2) / (1 + spread)
    half = z / (1 + spread) * math.sqrt(share * (1 - share) / of + spread / (4 * of))
    return max(0.0, middle - half), min(1.0, middle + half)


def staleness(n: int, r: int, w: int, t_ms: float, seed: int) -> dict[str, Any]:
    """The chart: the measured share with its interval, the curve of WARS, the bound."""
    old, reads = measured(n, r, w, t_ms, seed)
    low, high = interval(reads - old, reads)
    curve = predicted(n, r, w, seed)
    here = curve[min(range(POINTS), key=lambda i: abs(moments_ms()[i] - t_ms))]
    return {
        "old": old, "reads": reads, "fresh": (reads - old) / reads, "low": low, "high": high, "t_ms": t_ms,
        "curve": [[t, share] for t, share in zip(moments_ms(), curve, strict=True)], "wars": here,
        "bound": k_staleness(n, r, w), "end_ms": T_MAX_MS,
    }  # fmt: skip


# -------- scenarios


def plain() -> list[Step]:
    return [write(SPARE[0]), read(SPARE[1])]


def seen_and_missed() -> list[Step]:
    """Ann's write reaches one replica; Bob reads it there; Cy asks the two others."""
    return [down(TWO), down(THREE), write(ONE), up(TWO), read(TWO), down(ONE), up(THREE), read(THREE)]


def stand_in() -> list[Step]:
    """Hints make up the W; the one replica that has the value fails before they are delivered."""
    return [down(TWO), down(THREE), write(ONE), wait(), down(ONE), up(TWO), up(THREE), read(TWO)]


def behind() -> list[Step]:
    return [down(THREE), write(ONE), up(THREE), read(TWO), wait()]


# -------- the panel


class QuorumPanel(StepsPanel):
    """A ring of nodes with N, W and R; see the module's docstring."""

    topic = "quorum"
    steps_max = STEPS_MAX

    def first_steps(self) -> list[Step]:
        return plain()

    def step(self, given: Mapping[str, Any]) -> Step:
        return checked(given)

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("Read and write quorums"),
            "question": self._how_old(),
            "controls": [
                slider("n", _("Replicas (N)"), 3, 1, N_MAX, 1),
                slider("w", _("Write quorum (W)"), 1, 1, N_MAX, 1),
                slider("r", _("Read quorum (R)"), 1, 1, N_MAX, 1),
                slider("t", _("Delay before read"), 0, 0, T_MAX_MS, 10, _("ms"), local=True),
                choice("quorum", _("Quorum type"), "strict",
                       [("strict", _("Strict")), ("sloppy", _("Sloppy"))]),
                toggle("repair", _("Read repair"), True),
            ],
            "reading": _("Requests go to all replicas, and each message is delayed at random."),
            "views": {"chart": _("Fresh reads")},
            "presets": self._presets(),
            "words": self._words(),
        }  # fmt: skip

    @staticmethod
    def _how_old() -> dict[str, Any]:
        options = [("none", _("Never")), ("some", _("Sometimes")), ("many", _("Most of the time"))]
        text = _("A read follows a write. Each waits only for the fastest replicas. How often is the old value read?")
        return question(text, options, name="old")

    def _presets(self) -> list[dict[str, Any]]:
        seen = [("1", _("The new value")), ("nothing", _("No value")), ("no", _("A timeout error"))]
        cy = _("A write reaches only A, one read sees it without repair, and A fails. What does the next read return?")
        bob = _("A sloppy write succeeds with B and C down. They restart, and A fails. What does a read return?")
        held = [("yes", _("Yes")), ("no", _("No"))]
        third = question(_("Replica {node} misses a write while it's down. It restarts, and a client reads the key. "
                           "Does {node} have the value half a second later?",
                           node=THREE), held, name="third")  # fmt: skip
        return [
            preset("one_one", _("Consistency level ONE"),
                   _("With W = R = 1, the write and read quorums don't have to share a replica.")),
            preset("overlap", _("Consistency level QUORUM"),
                   _("The two quorums always share a replica."),
                   self._how_old(), w=2, r=2),
            preset("not_linearizable", _("Timed-out write"),
                   _("R + W > N covers only acknowledged writes, and this one timed out."),
                   question(cy, seen, name="last"), w=2, r=2, repair=False, steps=seen_and_missed()),
            preset("stand_in", _("Sloppy quorum"),
                   _("A hint on another node counted toward W, so the quorums don't overlap even though R + W > N."),
                   question(bob, seen, name="last"), w=2, r=2, quorum="sloppy", steps=stand_in()),
            preset("repair", _("Restarted replica"),
                   _("The coordinator sends the newest value to any replica that returned a stale one."),
                   third, w=2, r=2, steps=behind()),
            preset("all", _("Consistency level ALL"),
                   _("With W = N, one failed replica makes every write time out, though reads may still see it."),
                   question(_("N = W = 3, and one replica is down. A client sends a write. Is it acknowledged?"),
                            held, name="written"),
                   w=3, r=1, steps=[down(THREE), write(SPARE[0]), wait(), read(SPARE[1])]),
        ]  # fmt: skip

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "at": _("Node {at}"),
            "write": _("Write value"),
            "read": _("Read value"),
            "down": _("Stop node"),
            "up": _("Restart node"),
            "wait": _("Wait 0.5 s"),
            "node": _("Node {name}: {what}"),
            "replica": _("replica {n}"),
            "other": _("not a replica"),
            "is_down": _("down"),
            "hint": _("hint for"),
            "old": _("old"),
            "new": _("new"),
            "write_set": _("Write waits for {w} of {n}"),
            "read_set": _("Read waits for {r} of {n}"),
            "sets": [_("acked"), _("replied")],
            "quorums": [_("Write quorum"), _("Read quorum")],
            "both": _("overlap"),
            "stale": _("Stale reads"),
            "tally": _("{n} of {all}"),
            "fresh": _("Fresh reads (no failures)"),
            "after": _("Time since acknowledgment (ms)"),
            "measured": _("Measured"),
            "wars": _("Model estimate"),
            "bound": _("Theoretical minimum"),
            OK: _("✓ History is linearizable"),
            VIOLATED: _("✗ History isn't linearizable"),
            UNKNOWN: _("? Linearizability unknown"),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        n, w, r = (int(params[name]) for name in ("n", "w", "r"))
        w, r = min(w, n), min(r, n)
        steps = params["steps"]
        replicas = preference_list(NODES, KEY, n)[:n]
        options = {"n": n, "r": r, "w": w, "sloppy": params["quorum"] == "sloppy", "repair": params["repair"]}
        trace = play(steps, params["seed"], **options)
        calls, verdict = calls_of(trace, steps, replicas), linearizable(trace.history())
        nodes = ring(trace, replicas, calls)
        chart = staleness(n, r, w, params["t"], params["seed"])
        calls = [{**call, "text": call_text(call), "result": _result(call)} for call in calls]
        pairs = _sample(n, r, w, params["t"], params["seed"]) if steps == plain() else []
        if pairs:
            guide = _sample_steps(replicas, pairs)
        else:
            # A call can outlast its own step, and its caption has to wait for the response.
            pauses = [max(call["step"], bisect_left(times_s(steps), call["at_s"] or 0)) for call in calls]
            guide = _captions(log(steps, calls), pauses)
            for one in guide:
                earlier = play(steps[: one["at"]], params["seed"], **options)
                made = [call for call in calls if call["step"] <= one["at"]]
                one.update(nodes=ring(earlier, replicas, made), calls=made)
        return {
            "n": n, "w": w, "r": r, "nodes": nodes, "chart": chart, "guide": guide,
            "calls": calls, "sample": [pair[0] for pair in pairs] or None, "linearizable": verdict.status,
            "overlap": [node["name"] for node in nodes if node["in_write"] and node["in_read"]],
            "answers": answers(nodes, calls, chart),
            "numbers": numbers(n, r, w, nodes, chart, trace),
            "summary": summary(nodes, calls, chart, verdict.status),
            "log": log(steps, calls),
            "notice": notice(params, n),
        }  # fmt: skip


def _sample_steps(replicas: Sequence[str], pairs: Sequence[_Pair]) -> list[kit_guide.Step]:
    """A write, a fresh read, a stale one if there was any, and then all of them."""
    steps: list[kit_guide.Step] = []
    clearest = sorted(pairs, key=lambda pair: (len({*pair[1]} & {*pair[2]}), len(pair[3])))
    examples = [next(pair for pair in clearest if pair[0] == stale) for stale in sorted({pair[0] for pair in pairs})]
    for count, (stale, wrote, asked, early, late) in enumerate(examples, 1):
        nodes = [{"name": name, "place": 1, "sent": True, "value": name in early or None} for name in replicas]
        calls: list[Step] = [{"do": WRITE, "answered": True, "quorum": wrote, "result": _("✓ acknowledged")}]
        text = _("The write goes to all replicas, and is acknowledged once it's on {names}.", names=", ".join(wrote))
        shown = [pair[0] for pair in examples[:count]]
        again = _("On another try, the write is acknowledged while it's still on its way to some replicas.")
        steps.append(kit_guide.step(again if steps else text, nodes=nodes, calls=calls, shown=[*shown[:-1], None]))
        shared = [name for name in asked if name in wrote]
        text, says = _("The read hears first from {names} and returns the newest value there."), _("Shared replica")
        if stale:
            text, says = _("This time, the read reaches {names} before the write does."), _("Write not here yet")
        elif not shared:
            text, says = _("The write has a head start, so it usually gets there before the read."), _("First to reply")
            nodes = [one | {"value": one["name"] in late or None} for one in nodes]
        nodes = [one | {"in_read": True, "stale": stale} if one["name"] in asked else one for one in nodes]
        result = _("✗ stale value") if stale else _("✓ new value")
        calls = [*calls, {"do": READ, "answered": not stale, "quorum": asked, "result": result}]
        told = kit_guide.step(text.format(names=", ".join(asked)), key=count == len(examples), nodes=nodes, calls=calls)
        steps.append(told | {"node": (shared or asked)[0], "says": says, "shown": shown})
    tried = [*examples, *(pair for pair in pairs if all(pair is not one for one in examples))]
    return [*steps, steps[-1] | {"text": "", "key": False, "tried": [pair[0] for pair in tried]}]


def _result(call: Mapping[str, Any]) -> str:
    if not call["answered"]:
        return _("no quorum")
    return _("✓ acknowledged") if call["do"] == WRITE else _("sees {value}", value=call["value"] or "∅")


CALLS = {
    (WRITE, True): N_("Node {at} writes {wrote} (quorum: {quorum})"),
    (WRITE, False): N_("Node {at} writes {wrote} but gets no quorum (acks: {quorum})"),
    (READ, True): N_("Node {at} reads {value} (quorum: {quorum})"),
    (READ, False): N_("Node {at} tries to read but gets no quorum (responses: {quorum})"),
}
FINDS_NOTHING = N_("Node {at} finds no value (quorum: {quorum})")


def call_text(call: Mapping[str, Any]) -> str:
    """A call and whom it had: `A writes 1 (quorum: A, B)`."""
    quorum = ", ".join(sorted(call["quorum"])) or "–"
    how = call["do"], call["answered"]
    sentence = FINDS_NOTHING if how == (READ, True) and call["value"] is None else CALLS[how]
    return _(sentence, at=call["at"], wrote=call["wrote"], value=call["value"], quorum=quorum)


def answers(
    nodes: Sequence[Mapping[str, Any]], calls: Sequence[Mapping[str, Any]], chart: Mapping[str, Any]
) -> dict[str, Any]:
    share = chart["old"] / chart["reads"]
    old = _(
        "A read can miss every replica that has the write, and {n} of {all} did.", n=chart["old"], all=chart["reads"]
    )
    if chart["bound"] == 1:
        old = _("Every read reaches a replica that has the write.")
    said = ". ".join(call_text(call) for call in calls) + "."
    reads = [call for call in calls if call["do"] == READ]
    seen = "no" if not reads or not reads[-1]["answered"] else "nothing" if reads[-1]["value"] is None else "1"
    writes = [call for call in calls if call["do"] == WRITE]
    holds = any(node["name"] == THREE and node["value"] is not None for node in nodes)
    held = _("Replica {node} now has the value.") if holds else _("Replica {node} still doesn't have the value.")
    return {
        "old": outcome("none" if not chart["old"] else "some" if share <= 1 / 2 else "many", old),
        "last": outcome(seen, said),
        "third": outcome("yes" if holds else "no", f"{said} {held.format(node=THREE)}"),
        "written": outcome("yes" if writes and writes[-1]["answered"] else "no", said),
    }


def numbers(
    n: int, r: int, w: int, nodes: Sequence[Mapping[str, Any]], chart: Mapping[str, Any], trace: Trace
) -> list[dict[str, Any]]:
    repairs = sum(e.kind == "send" and e.detail[0] == "put" and e.detail[1][1] == "repair" for e in trace)
    between = f"{percent(chart['low'])} – {percent(chart['high'])}"
    return [
        number(_("Minimum overlap of strict quorums (R + W − N)"), max(0, r + w - n)),
        number(_("Replica failures tolerated by writes"), n - w),
        number(_("Replica failures tolerated by reads"), n - r),
        number(_("Fresh reads (measured)"), percent(chart["fresh"]), note=between),
        number(_("95% confidence interval"), between),
        number(_("Fresh reads (WARS model)"), percent(chart["wars"])),
        number(_("Fresh reads (theoretical minimum)"), percent(chart["bound"])),
        number(_("Undelivered hints"), sum(len(node["hints"]) for node in nodes)),
        number(_("Read repairs sent"), repairs),
    ]


VERDICTS = {
    OK: N_("The history is linearizable."),
    VIOLATED: N_("The history isn't linearizable."),
    UNKNOWN: N_("The checker reached its search limit before it could tell whether the history is linearizable."),
}


def summary(
    nodes: Sequence[Mapping[str, Any]], calls: Sequence[Mapping[str, Any]], chart: Mapping[str, Any], verdict: str
) -> str:
    both = ", ".join(node["name"] for node in nodes if node["in_write"] and node["in_read"])
    overlap = _("Nodes in both quorums: {both}.", both=both) if both else _("The quorums don't overlap.")
    good = _(VERDICTS[verdict])
    fresh = _("In the simulation, {measured} of reads are fresh. The model estimates {wars}, and the theoretical "
              "minimum is {bound}.", measured=percent(chart["fresh"]),
              wars=percent(chart["wars"]), bound=percent(chart["bound"]))  # fmt: skip
    return " ".join([*(f"{call_text(call)}." for call in calls), overlap, good, fresh])


SENTENCES = {
    DOWN: N_("Node {at} goes down."),
    UP: N_("Node {at} restarts."),
    WAIT: N_("Half a second passes."),
}


def log(steps: Sequence[Step], calls: Sequence[Mapping[str, Any]]) -> list[str]:
    said = {call["step"]: call_text(call) for call in calls}
    actions = ((step["do"], step["at"]) for step in steps)
    return [f"{said[i]}." if i in said else _(SENTENCES[do], at=at) for i, (do, at) in enumerate(actions, 1)]


def notice(params: Mapping[str, Any], n: int) -> str | None:
    if params["w"] > n or params["r"] > n:
        return _("W and R can't exceed N, so they're capped at {n}.", n=n)
    return None


def quorum_panel(*, steps: Iterable[Step] | None = None, **params: Any) -> QuorumPanel:
    """The panel of N, W and R.

    `n`, `w`, `r` are from 1 to 5 (W and R count at most N), `t` the milliseconds between a write's answer and the read
    that is measured, `quorum` "strict" or "sloppy", `repair` whether reads repair. `steps` is a list of `write("A")`,
    `read("B")`, `down("C")`, `up("C")`, `wait()` of this module. `reveal=True` shows the outcome without asking for a
    prediction. ValueError for a value that the panel does not offer.
    """
    if steps is not None:
        params["steps"] = [checked(step) for step in steps]
    return QuorumPanel(**params)
