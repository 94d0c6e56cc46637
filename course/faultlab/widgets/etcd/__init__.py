"""The etcd panel: a failover in a real cluster, reconstructed from the client's requests and the members' logs.

    etcd_panel(failover_recording())

1. The cluster is drawn above a timeline of its leaders and of the client's writes and reads.
2. A bracket marks each write outage, measured from the kill signal to the first successful write after it.
3. Nothing is simulated. The panel shows a live or bundled `Recording` from `faultlab.live`, and says which it is.

Left out: the messages between members. The Raft panel shows those for a simulated cluster.
"""

from collections.abc import Mapping
from typing import Any

from faultlab.i18n import _, ngettext
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, number, outcome, preset, question, text_number

# The panel doesn't depend on `faultlab.live`, so these mirror the types and constants in its `etcd_run.py`.
_Recording = Any
_Outage = Any
_Event = Any
ROLE, WRITE, READ, KILL, RESTART = "role", "write", "read", "kill", "restart"
OK, LEADER, CANDIDATES = "ok", "leader", ("candidate", "pre-candidate")
DOWN = "down"

WHOLE, ONE, MOST = "whole", "one", "most"  # The time ranges: the entire run, the leader crash, and the quorum loss.
BEFORE_S, AFTER_S = 0.6, 0.9  # The margins around an outage.

# The options for the three questions. `GAPS_S` pairs an option with the outage length that it stays under.
GAPS_S = (("short", 0.5), ("timeouts", 3.0), ("long", 10.0))
VERY_LONG = "very_long"
BOTH, LINEAR, SERIAL, NOTHING = "both", "linearizable", "serializable", "nothing"
NONE, SOME, EVERY = "none", "some", "all"


class EtcdPanel(Panel):
    topic = "etcd"

    def __init__(self, run: _Recording, **params: Any) -> None:
        self.run = run
        self.outages = run.outages()
        if len(self.outages) < 2 or any(outage.to_s is None for outage in self.outages[:2]):
            message = _(
                "This recording doesn't show recovery from both a leader crash and a loss of quorum. "
                "Create one with failover_recording()."
            )
            raise ValueError(message)
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        scenarios = _presets(self.run.attempt_limit_s)
        time_ranges = [(WHOLE, _("Entire run")), (ONE, _("Leader crash")), (MOST, _("Quorum loss"))]
        return {
            "title": _("Failover in a real etcd cluster"),
            "chance": False,
            "question": scenarios[0]["question"],
            "reading": _("This is a recording of three real etcd nodes. Each green dot is a successful request."),
            "views": {"run": _("Timeline")},
            "controls": [choice("part", _("Time range"), ONE, time_ranges)],
            "presets": scenarios,
            "words": _words(),
            "time": {"end_s": self.run.end_s, "speeds": [0.2, 1, 5]},
        }

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        run = self.run
        crash, quorum_loss = self.outages[:2]
        outage = quorum_loss if params["part"] == MOST else crash  # The first one in the selected time range.
        if params["part"] == WHOLE:
            from_s, to_s = 0.0, run.end_s
            guide = _overview_steps(run, crash, quorum_loss)
        else:
            from_s = max(0.0, outage.from_s - BEFORE_S)
            to_s = min(run.end_s, outage.to_s + AFTER_S)
            guide = _outage_steps(run, outage, to_s)
        crash_metrics, quorum_metrics = _metrics(run, crash), _metrics(run, quorum_loss)
        return {
            "guide": guide,
            "from_s": from_s,
            "to_s": to_s,
            "time_end_s": to_s,
            "events": [event.at_s for event in told(run)],
            "covered_s": outage.from_s,
            "members": [_lane(run, name) for name in run.members],
            "writes": [[w.at_s, w.end_s, w.outcome == OK, bool(w.applied)] for w in run.of(WRITE)],
            "reads": [
                [[r.at_s, r.end_s, r.outcome == OK] for r in run.of(READ) if r.serializable is serializable]
                for serializable in (False, True)
            ],
            "outages": [[crash.from_s, crash.to_s], [quorum_loss.from_s, quorum_loss.to_s]],
            "source": source(run),
            "answers": {
                "gap": outcome(gap_answer(crash.length_s), _gap_sentence(run, crash)),
                "alone": outcome(alone_answer(run, quorum_loss), _alone_sentence(run, quorum_loss)),
                "lost": outcome(lost_answer(run), _lost_sentence(run)),
            },
            "columns": [_("Leader crash"), _("Quorum loss")],
            "numbers": [number(label, crash_metrics[label], quorum_metrics[label]) for label in crash_metrics],
            "summary": f"{_gap_sentence(run, crash)} {_alone_sentence(run, quorum_loss)} {source(run)}",
            "log": log(run),
        }


def _lane(run: _Recording, name: str) -> dict[str, Any]:
    """Return a member's roles as [from, to, role, term], and its candidacies as [time, term].

    A restarted member counts as down until it logs its first role."""
    stretches: list[list[Any]] = []
    candidacies = []
    for event in run.of(ROLE, KILL):
        if event.who != name:
            continue
        if event.role in CANDIDATES:
            candidacies.append([event.at_s, event.term])
        role, term = (DOWN, None) if event.kind == KILL else (event.role, event.term)
        if stretches:
            stretches[-1][1] = event.at_s  # The previous role ends here.
        stretches.append([event.at_s, run.end_s, role, term])
    return {"name": name, "stretches": stretches, "candidacies": candidacies}


def gap_answer(length_s: float) -> str:
    return next((name for name, limit_s in GAPS_S if length_s < limit_s), VERY_LONG)


def alone_events(run: _Recording, outage: _Outage) -> list[_Event]:
    """Return the requests made while there was no quorum, from the last kill to the next restart."""
    killed_s = max(event.at_s for event in run.of(KILL) if event.who in outage.killed)
    restarted_s = min((e.at_s for e in run.of(RESTART) if e.at_s > killed_s), default=run.end_s)
    return [event for event in run.of(WRITE, READ) if killed_s <= event.at_s and event.end_s <= restarted_s]


def alone_answer(run: _Recording, outage: _Outage) -> str:
    """Classify the requests that succeeded while two of the three members were down."""
    answered = [event for event in alone_events(run, outage) if event.outcome == OK]
    if any(event.kind == WRITE for event in answered):
        return BOTH
    if any(not event.serializable for event in answered):
        return LINEAR
    return SERIAL if answered else NOTHING


def lost_answer(run: _Recording) -> str:
    """Classify how many of the timed-out writes were applied anyway."""
    applied, unknown = run.lost_and_applied()
    if not applied:
        return NONE
    return EVERY if applied == unknown else SOME


def led_before_and_after(run: _Recording, outage: _Outage) -> tuple[_Event | None, _Event | None]:
    """Return the last election before the outage and the last one during it. Either may be None."""
    before = (event for event in reversed(run.leaders()) if event.at_s <= outage.from_s)
    during = (event for event in reversed(run.leaders()) if outage.from_s < event.at_s <= outage.to_s)
    return next(before, None), next(during, None)


def source(run: _Recording) -> str:
    """Say whether the run is live or recorded, and what it ran on."""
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


def seconds(value: float) -> str:
    """Format seconds with two decimals. An attempt can take 0.2 s, so a third would be false precision."""
    return text_number(value, 2)


def _presets(attempt_limit_s: float) -> list[dict[str, Any]]:
    short_s, timeouts_s, long_s = (bound_s for _option, bound_s in GAPS_S)
    text = _(
        "Followers give up on a leader after missing 10–20 heartbeats, sent 100 ms apart. If we kill the leader, how "
        "long do writes stop?"
    )
    options = [
        ("short", _("Under {s} s", s=text_number(short_s, 1))),
        ("timeouts", _("{a} to {b} s", a=text_number(short_s, 1), b=text_number(timeouts_s))),
        ("long", _("{a} to {b} s", a=text_number(timeouts_s), b=text_number(long_s))),
        (VERY_LONG, _("Until it restarts")),
    ]
    prediction = question(text, options, name="gap")
    takeaway = _("Most of the outage is spent noticing the crash. The election itself takes milliseconds.")
    scenarios = [preset("leader", _("Leader crash"), takeaway, prediction, part=ONE)]

    text = _("We kill both followers. Which requests still succeed?")
    options = [
        (BOTH, _("All reads and writes")),
        (LINEAR, _("All reads, but no writes")),
        (SERIAL, _("Only local reads")),
        (NOTHING, _("No requests at all")),
    ]
    prediction = question(text, options, name="alone")
    takeaway = _("A lone node serves only local reads, which may be stale.")
    scenarios.append(preset("majority", _("Quorum loss"), takeaway, prediction, part=MOST))

    text = _(
        "Writes time out after {s} s. How many timed-out writes are applied anyway?", s=text_number(attempt_limit_s, 1)
    )
    options = [(NONE, _("None of the writes")), (SOME, _("Some of the writes")), (EVERY, _("All of the writes"))]
    prediction = question(text, options, name="lost")
    takeaway = _("A timeout doesn't mean that a write failed.")
    scenarios.append(preset("lost", _("Timed-out writes"), takeaway, prediction, part=WHOLE))
    return scenarios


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


def _last_kill_s(run: _Recording, outage: _Outage) -> float:
    return max(event.at_s for event in run.of(KILL) if event.at_s <= outage.to_s)


def _kill_step(run: _Recording, outage: _Outage) -> Step:
    """Return a caption that plays up to the outage's first failed write, or at most halfway through the outage."""
    killed_s = _last_kill_s(run, outage)
    failed_s = next((w.end_s for w in run.of(WRITE) if w.end_s > killed_s and w.outcome != OK), killed_s)
    text = _("Writes stop when we kill {nodes}.", nodes=", ".join(outage.killed))
    callout = {"node": outage.killed[0], "text": _("Stops responding"), "tone": "failed"}
    return step(text, min(failed_s, (killed_s + outage.to_s) / 2), says=callout, travel_ms=500)


def _overview_steps(run: _Recording, crash: _Outage, quorum_loss: _Outage) -> list[Step]:
    text = _("A cross is a write that timed out. A ring means that it was applied anyway.")
    end_s = min(run.end_s, quorum_loss.to_s + AFTER_S)
    return [_kill_step(run, crash), _kill_step(run, quorum_loss), step(text, end_s, key=True)]


def _outage_steps(run: _Recording, outage: _Outage, end_s: float) -> list[Step]:
    """Return the captions for guided playback of one outage, including the election that ends it."""
    _old, new = led_before_and_after(run, outage)
    if new is None:
        return [_kill_step(run, outage), step("", end_s)]
    if len(outage.killed) > 1:
        waiting = _("One node of three isn't a quorum, so it waits for a restart.")
        callout = _("No quorum")
    else:
        waiting = _("{node} can't see the crash, so it waits for its timer.", node=new.who)
        callout = _("No heartbeat yet")
    killed_s = _last_kill_s(run, outage)
    candidacies = _lane(run, new.who)["candidacies"]
    election_s = max((at_s for at_s, _term in candidacies if at_s <= new.at_s), default=new.at_s)
    vote = [new.at_s, _("Elected in {ms} ms", ms=round(1000 * (new.at_s - election_s)))]
    elected = _("With its own vote and one more, {node} has a majority and takes over.", node=new.who)
    return [
        _kill_step(run, outage),
        step(waiting, killed_s + 0.7 * (new.at_s - killed_s), key=True, says={"node": new.who, "text": callout}),
        step(_("{node} times out and asks for votes.", node=new.who), election_s),
        step(elected, new.at_s, vote=vote, travel_ms=400),
        step("", end_s, vote=vote),
    ]


def _gap_sentence(run: _Recording, outage: _Outage) -> str:
    old, new = led_before_and_after(run, outage)
    if old is None or new is None:
        return _("Writes were unavailable for {s} s.", s=seconds(outage.length_s))
    text = _("{new} took over after {wait} s, and a write succeeded {rest} s later.")
    return text.format(new=new.who, wait=seconds(new.at_s - outage.from_s), rest=seconds(outage.to_s - new.at_s))


def _alone_sentence(run: _Recording, outage: _Outage) -> str:
    requests = alone_events(run, outage)
    linearizable = [e for e in requests if e.kind == READ and not e.serializable]
    serializable = [e for e in requests if e.kind == READ and e.serializable]
    writes = [e for e in requests if e.kind == WRITE]
    return _(
        "Without a quorum, etcd served {w} of {writes} writes, {r} of {reads} linearizable reads, "
        "and {s} of {serial} serializable (local) reads.",
        w=_successes(writes),
        writes=len(writes),
        r=_successes(linearizable),
        reads=len(linearizable),
        s=_successes(serializable),
        serial=len(serializable),
    )


def _lost_sentence(run: _Recording) -> str:
    applied, unknown = run.lost_and_applied()
    return ngettext(
        "The cluster applied {applied} of the {n} write that never got a response.",
        "The cluster applied {applied} of the {n} writes that never got a response.",
        unknown,
        applied=applied,
    )


def _successes(events: list[_Event]) -> int:
    return sum(event.outcome == OK for event in events)


def _metrics(run: _Recording, outage: _Outage) -> dict[str, str]:
    """Return an outage's column of the metrics table, by row label."""
    old_leader, new_leader = led_before_and_after(run, outage)
    failed = [w for w in run.of(WRITE) if outage.from_s <= w.at_s <= outage.to_s and w.outcome != OK]
    return {
        _("Leader before the outage"): old_leader.who if old_leader else "–",
        _("Term before the outage"): str(old_leader.term) if old_leader else "–",
        _("Leader after the outage"): new_leader.who if new_leader else "–",
        _("Term after the outage"): str(new_leader.term) if new_leader else "–",
        _("Time to a new leader (s)"): seconds(new_leader.at_s - outage.from_s) if new_leader else "–",
        _("Write downtime (s)"): seconds(outage.length_s),
        _("Unacknowledged writes"): str(len(failed)),
        _("Unacknowledged but applied"): str(sum(1 for write in failed if write.applied)),
    }


def told(run: _Recording) -> list[_Event]:
    return run.of(ROLE, KILL, RESTART)  # the cluster's own events, as opposed to the client's requests


def log(run: _Recording) -> list[str]:
    """Describe each kill, restart, and role change. The client's requests are summarized in the metrics instead."""
    templates = {
        KILL: _("{t} s: {who} is killed."),
        RESTART: _("{t} s: {who} restarts."),
        LEADER: _("{t} s: {who} is the leader for term {n}."),
        "follower": _("{t} s: {who} is a follower in term {n}."),
        "candidate": _("{t} s: {who} starts an election for term {n}."),
        "pre-candidate": _("{t} s: {who} starts a pre-vote in term {n}."),
    }
    return [
        templates[event.role or event.kind].format(t=seconds(event.at_s), who=event.who, n=event.term)
        for event in told(run)
    ]


def etcd_panel(run: _Recording, **params: Any) -> EtcdPanel:
    """Open the panel for a `Recording`, such as one from `faultlab.live.failover_recording()`.

    `part` selects the time range: "one" (leader crash), "most" (quorum loss), or "whole". `reveal=True` skips the
    prediction. Raises ValueError unless the recording shows the cluster recovering from two outages."""
    return EtcdPanel(run, **params)
