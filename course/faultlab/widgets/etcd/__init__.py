"""The etcd panel: one run of a real cluster, as its client and its members' logs tell it.

1. The cluster is drawn above a timeline of its leaders and of the client's writes and reads.
2. A bracket over the writes is a time in which none succeeded, measured from the signal to the first answer after it.
3. Nothing is computed anew: the panel shows a `Recording` of `faultlab.live`, one just played or the one of the
   package, and says in one line which.

    etcd_panel(failover_recording())

Left out: what travelled between the members. The Raft panel shows that, of a cluster that it simulates.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from faultlab._compat import retired_names
from faultlab.i18n import _, ngettext
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, number, outcome, preset, question, text_number

__getattr__ = retired_names(__name__)
# Of the recording, which is not imported: a panel knows no laboratory, only its data.
ROLE, WRITE, READ, KILL, RESTART = "role", "write", "read", "kill", "restart"
OK, LEADER, CANDIDATES = "ok", "leader", ("candidate", "pre-candidate")
DOWN = "down"

WHOLE, ONE, MOST = "whole", "one", "most"
BEFORE_S, AFTER_S = 0.6, 0.9  # shown on both sides of an outage
# The answers to "how long": up to so many seconds.
GAPS_S = (("short", 0.5), ("timeouts", 3.0), ("long", 10.0))
VERY_LONG = "very_long"
BOTH, LINEAR, SERIAL, NOTHING = "both", "linearizable", "serializable", "nothing"
NONE, SOME, EVERY = "none", "some", "all"


class EtcdPanel(Panel):
    topic = "etcd"

    def __init__(self, run: Any, **params: Any) -> None:
        self.run = run
        self.outages = run.outages()
        if len(self.outages) < 2 or any(outage.to_s is None for outage in self.outages[:2]):
            raise ValueError(
                _(
                    "This recording doesn't show recovery from both a leader crash and a loss of quorum. "
                    "Create one with failover_recording()."
                )
            )
        super().__init__(**params)

    # -------- what it consists of

    def describe(self) -> dict[str, Any]:
        asked = _questions(self.run.attempt_limit_s)
        parts = [(WHOLE, _("Entire run")), (ONE, _("Leader crash")), (MOST, _("Quorum loss"))]
        return {
            "title": _("Failover in a real etcd cluster"),
            "chance": False,
            "question": asked["gap"],
            "reading": _("This is a recording of three real etcd nodes. Each green dot is a successful request."),
            "views": {"run": _("Timeline")},
            "controls": [choice("part", _("Time range"), ONE, parts)],
            "presets": [
                preset(
                    "leader",
                    _("Leader crash"),
                    _("Most of the outage is spent noticing the crash. The election itself takes milliseconds."),
                    asked["gap"],
                    part=ONE,
                ),
                preset(
                    "majority",
                    _("Quorum loss"),
                    _("A lone node serves only local reads, which may be stale."),
                    asked["alone"],
                    part=MOST,
                ),
                preset(
                    "lost",
                    _("Timed-out writes"),
                    _("A timeout doesn't mean that a write failed."),
                    asked["lost"],
                    part=WHOLE,
                ),
            ],
            "words": _words(),
            "time": {"end_s": self.run.end_s, "speeds": [0.2, 1, 5]},
        }

    # -------- what it computes

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        run, (first, second) = self.run, self.outages[:2]
        shown = {WHOLE: [first, second], ONE: [first], MOST: [second]}[params["part"]]
        from_s, to_s = 0.0, run.end_s
        if params["part"] != WHOLE:
            from_s, to_s = max(from_s, shown[0].from_s - BEFORE_S), min(to_s, shown[0].to_s + AFTER_S)
        return {
            "guide": [one for outage in shown for one in _steps(run, outage, brief=len(shown) > 1)],
            "from_s": from_s,
            "to_s": to_s,
            "time_end_s": to_s,
            "events": [event.at_s for event in told(run)],
            "covered_s": (second if params["part"] == MOST else first).from_s,
            "members": [_lane(run, name) for name in run.members],
            "writes": [[w.at_s, w.end_s, w.outcome == OK, bool(w.applied)] for w in run.of(WRITE)],
            "reads": [
                [[r.at_s, r.end_s, r.outcome == OK] for r in run.of(READ) if r.serializable is wanted]
                for wanted in (False, True)
            ],
            "outages": [[o.from_s, o.to_s] for o in (first, second)],
            "source": source(run),
            "answers": {
                "gap": outcome(gap_answer(first.length_s), _gap_sentence(run, first)),
                "alone": outcome(alone_answer(run, second), _alone_sentence(run, second)),
                "lost": outcome(lost_answer(run), _lost_sentence(run)),
            },
            "columns": [_("Leader crash"), _("Quorum loss")],
            "numbers": _numbers(run, first, second),
            "summary": f"{_gap_sentence(run, first)} {_alone_sentence(run, second)} {source(run)}",
            "log": log(run),
        }


# ---------------------------------------------------------------- what the recording says


def _lane(run: Any, name: str) -> dict[str, Any]:
    """One member: stretches [from, to, role, term], and the moments of its candidacies.

    From the start to the first word in its log a member is still down.
    """
    stretches: list[list[Any]] = []
    candidacies = []
    for event in run.of(ROLE, KILL):
        if event.who != name:
            continue
        if event.role in CANDIDATES:
            candidacies.append([event.at_s, event.term])
        role, term = (DOWN, None) if event.kind == KILL else (event.role, event.term)
        if stretches:
            stretches[-1][1] = event.at_s
        stretches.append([event.at_s, run.end_s, role, term])
    return {"name": name, "stretches": stretches, "candidacies": candidacies}


def gap_answer(length_s: float) -> str:
    return next((name for name, limit_s in GAPS_S if length_s < limit_s), VERY_LONG)


def alone_events(run: Any, outage: Any) -> list[Any]:
    """What the client tried while the majority was down: from the last signal to the next start."""
    killed_s = max(event.at_s for event in run.of(KILL) if event.who in outage.killed)
    started_s = min((e.at_s for e in run.of(RESTART) if e.at_s > killed_s), default=run.end_s)
    return [event for event in run.of(WRITE, READ) if killed_s <= event.at_s and event.end_s <= started_s]


def alone_answer(run: Any, outage: Any) -> str:
    """Which requests were answered while two of three were down."""
    answered = [event for event in alone_events(run, outage) if event.outcome == OK]
    if any(event.kind == WRITE for event in answered):
        return BOTH
    if any(not event.serializable for event in answered):
        return LINEAR
    return SERIAL if answered else NOTHING


def lost_answer(run: Any) -> str:
    applied, unknown = run.lost_and_applied()
    return NONE if not applied else EVERY if applied == unknown else SOME


def led_before_and_after(run: Any, outage: Any) -> tuple[Any, Any]:
    """The last leadership that began before the outage, and the last that began within it (None: none did)."""
    before = [event for event in run.leaders() if event.at_s <= outage.from_s]
    within = [event for event in run.leaders() if outage.from_s < event.at_s <= outage.to_s]
    return before[-1] if before else None, within[-1] if within else None


def source(run: Any) -> str:
    """Which run this is, in one line."""
    setup = ngettext(
        "{software} on {machine}, {n} core",
        "{software} on {machine}, {n} cores",
        run.cores,
        software=run.software,
        machine=run.machine,
    )
    if not run.recorded:
        return _("Live run: {setup}.", setup=setup)
    if run.because:
        return _("Recorded run: {setup}. The live run failed: {why}", setup=setup, why=run.because)
    return _("Recorded run: {setup}.", setup=setup)


# ---------------------------------------------------------------- in words


def seconds(value: float) -> str:
    """Seconds to the hundredth: an attempt takes 0.2 s, so the next digit would promise too much."""
    return text_number(value, 2)


def _questions(limit_s: float) -> dict[str, dict[str, Any]]:
    return {
        "gap": question(
            _(
                "Followers give up on a leader after missing 10–20 heartbeats, sent 100 ms apart. "
                "If we kill the leader, how long do writes stop?"
            ),
            [
                ("short", _("Under {s} s", s=text_number(GAPS_S[0][1], 1))),
                ("timeouts", _("{a} to {b} s", a=text_number(GAPS_S[0][1], 1), b=text_number(GAPS_S[1][1]))),
                ("long", _("{a} to {b} s", a=text_number(GAPS_S[1][1]), b=text_number(GAPS_S[2][1]))),
                (VERY_LONG, _("Until it restarts")),
            ],
            name="gap",
        ),
        "alone": question(
            _("We kill both followers. Which requests still succeed?"),
            [
                (BOTH, _("All reads and writes")),
                (LINEAR, _("All reads, but no writes")),
                (SERIAL, _("Only local reads")),
                (NOTHING, _("No requests at all")),
            ],
            name="alone",
        ),
        "lost": question(
            _("Writes time out after {s} s. How many timed-out writes are applied anyway?", s=text_number(limit_s, 1)),
            [(NONE, _("None of the writes")), (SOME, _("Some of the writes")), (EVERY, _("All of the writes"))],
            name="lost",
        ),
    }


def _words() -> dict[str, Any]:
    return {
        "roles": {
            "leader": _("leader, term {n}"),
            "follower": _("follower, term {n}"),
            "candidate": _("candidate, term {n}"),
            "pre-candidate": _("pre-vote, term {n}"),
            "down": _("killed"),
        },
        "heartbeats": _("heartbeats"),
        "request": _("Vote for me"),
        "vote": _("Vote: 2 of 3"),
        "timer": _("election timer"),
        "leader": _("Leader"),
        "nobody": _("Waiting: {n} s"),
        "writes": _("Client writes"),
        "linearizable": _("Linearizable reads"),
        "serializable": _("Serializable reads"),
        "gap": _("No writes for {n} s"),
    }


def _steps(run: Any, outage: Any, brief: bool) -> list[Step]:
    killed_s = max(event.at_s for event in run.of(KILL) if event.at_s <= outage.to_s)
    says = {"node": outage.killed[0], "text": _("Stops responding"), "tone": "failed"}
    stopped = _("Writes stop when we kill {nodes}.", nodes=", ".join(outage.killed))
    failed_s = next((one.end_s for one in run.of(WRITE) if one.end_s > killed_s and one.outcome != OK), killed_s)
    steps = [step(stopped, min(failed_s, (killed_s + outage.to_s) / 2), says=says, travel_ms=500)]
    _old, new = led_before_and_after(run, outage)
    end_s = min(run.end_s, outage.to_s + AFTER_S)
    if new and not brief:
        why, text = _("{node} can't see the crash, so it waits for its timer.", node=new.who), _("No heartbeat yet")
        if len(outage.killed) > 1:
            why, text = _("One node of three isn't a quorum, so it waits for a restart."), _("No quorum")
        steps.append(step(why, killed_s + 0.7 * (new.at_s - killed_s), key=True, says={"node": new.who, "text": text}))
        asks = _("{node} times out and asks for votes.", node=new.who)
        won = _("With its own vote and one more, {node} has a majority and takes over.", node=new.who)
        began_s = max((at for at, _term in _lane(run, new.who)["candidacies"] if at <= new.at_s), default=new.at_s)
        vote = [new.at_s, _("Elected in {ms} ms", ms=round(1000 * (new.at_s - began_s)))]
        return [*steps, step(asks, began_s), step(won, new.at_s, vote=vote, travel_ms=400), step("", end_s, vote=vote)]
    is_last = not brief or outage != run.outages()[0]
    ringed = _("A cross is a write that timed out. A ring means that it was applied anyway.")
    return [*steps, step(ringed if brief else "", end_s, key=brief)] if is_last else steps


def _gap_sentence(run: Any, outage: Any) -> str:
    old, new = led_before_and_after(run, outage)
    if old is None or new is None:
        return _("Writes were unavailable for {s} s.", s=seconds(outage.length_s))
    wait, rest = seconds(new.at_s - outage.from_s), seconds(outage.to_s - new.at_s)
    return _("{new} took over after {wait} s, and a write succeeded {rest} s later.", new=new.who, wait=wait, rest=rest)


def _alone_sentence(run: Any, outage: Any) -> str:
    tried = alone_events(run, outage)
    linear = [e for e in tried if e.kind == READ and not e.serializable]
    serial = [e for e in tried if e.kind == READ and e.serializable]
    writes = [e for e in tried if e.kind == WRITE]
    return _(
        "Without a quorum, etcd served {w} of {writes} writes, {r} of {reads} linearizable reads, "
        "and {s} of {serial} serializable (local) reads.",
        w=_answered(writes), writes=len(writes), r=_answered(linear), reads=len(linear),
        s=_answered(serial), serial=len(serial),
    )  # fmt: skip


def _lost_sentence(run: Any) -> str:
    applied, unknown = run.lost_and_applied()
    return ngettext(
        "The cluster applied {applied} of the {n} write that never got a response.",
        "The cluster applied {applied} of the {n} writes that never got a response.",
        unknown,
        applied=applied,
    )


def _answered(events: list[Any]) -> int:
    return sum(event.outcome == OK for event in events)


def _numbers(run: Any, *outages: Any) -> list[dict[str, Any]]:
    led = [led_before_and_after(run, outage) for outage in outages]
    lost = [
        [w for w in run.of(WRITE) if o.from_s <= w.at_s <= o.to_s and w.outcome != OK] for o in outages
    ]  # fmt: skip
    return [
        number(_("Leader before the outage"), *(old.who if old else "–" for old, _new in led)),
        number(_("Term before the outage"), *(str(old.term) if old else "–" for old, _new in led)),
        number(_("Leader after the outage"), *(new.who if new else "–" for _old, new in led)),
        number(_("Term after the outage"), *(str(new.term) if new else "–" for _old, new in led)),
        number(
            _("Time to a new leader (s)"),
            *(seconds(new.at_s - o.from_s) if new else "–" for (_old, new), o in zip(led, outages, strict=True)),
        ),
        number(_("Write downtime (s)"), *(seconds(o.length_s) for o in outages)),
        number(_("Unacknowledged writes"), *(str(len(writes)) for writes in lost)),
        number(_("Unacknowledged but applied"), *(str(sum(bool(w.applied) for w in writes)) for writes in lost)),
    ]


def told(run: Any) -> list[Any]:
    """The events of which the log has a sentence, in the order of time."""
    return run.of(ROLE, KILL, RESTART)


def log(run: Any) -> list[str]:
    """Signals, starts and changes of role in the order of time; the client's attempts are in the numbers."""
    said = {
        KILL: _("{t} s: {who} is killed."),
        RESTART: _("{t} s: {who} restarts."),
        LEADER: _("{t} s: {who} is the leader for term {n}."),
        "follower": _("{t} s: {who} is a follower in term {n}."),
        "candidate": _("{t} s: {who} starts an election for term {n}."),
        "pre-candidate": _("{t} s: {who} starts a pre-vote in term {n}."),
    }
    return [
        said[event.role or event.kind].format(t=seconds(event.at_s), who=event.who, n=event.term) for event in told(run)
    ]


def etcd_panel(run: Any, **params: Any) -> EtcdPanel:
    """The etcd panel for a `Recording`, such as `failover_recording()` of `faultlab.live` gives.

    ValueError for a run without two outages. `part` is "one" (the leader is killed), "most" (two of three are), or
    "whole"; `reveal=True` shows the outcome without asking for a prediction.
    """
    return EtcdPanel(run, **params)
