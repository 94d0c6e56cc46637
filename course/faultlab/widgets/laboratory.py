"""The simulator tutorial's predictions: questions for `world_panel` about runs of the classes that it writes.

    world_panel({"A": Ping, "B": Pong}, 1, faults=[drop("A", "B", 2)], **predict_pongs())

1. Each has a `question`, the `answers` that a finished run gives, and `hide_after_s`: how far the run may be played
   before the learner has predicted.
2. The answer is looked up in the trace, so it stays true for classes that the learner has changed.
"""

from __future__ import annotations

from faultlab.i18n import _, ngettext
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.panel import Json, outcome, question
from faultlab.widgets.kit.player._story import listed

# Without the loss the same run has 50.
STUCK_MAX, HALF_MAX = 2, 40
BEFORE_THE_LOSS_S, AT_THE_END_S, IN_THE_CUT_S = 0.005, 1.0, 2.0


def predict_pongs() -> dict[str, Json]:
    """How many pongs does A get in one second, if one ping is lost? A keeps their number in `pongs`."""
    options = [
        ("stuck", _("Only one pong")),
        ("half", _("About 25 pongs")),
        ("all but one", _("About 49 pongs")),
    ]
    text = _("If only its second ping is lost, how many pongs will A get in one second?")
    steps = [
        ("B deliver 1", _("Replies with a pong"), _("The first ping gets through.")),
        ("B lose 1", "", _("The network drops the second ping and tells no one."), "key"),
        ("A idle 1", _("Both wait forever"), "", "failed"),
    ]
    notes = {"A send 2": _("waits for a pong"), "B lose 1": _("waits for a ping")}
    story = {"steps": steps, "notes": notes, "takeaway": _("Without a timeout, one lost message stops everything.")}
    story["setup"] = _("A sends the next ping on each pong. A round trip averages 20 ms.")
    return {"question": question(text, options), "answers": _pongs, "hide_after_s": BEFORE_THE_LOSS_S, "story": story}


def _pongs(trace: Trace) -> Json:
    pongs = trace.at(AT_THE_END_S)["A"].get("pongs") or 0
    answer = "stuck" if pongs <= STUCK_MAX else "half" if pongs <= HALF_MAX else "all but one"
    because = ngettext(
        "A received {n} pong by the end of the run.", "A received {n} pongs by the end of the run.", pongs
    )
    return {"main": outcome(answer, because)}


def predict_suspects() -> dict[str, Json]:
    """C is cut off from A and B: whom does it suspect? Each node keeps the names in `suspects`."""
    options = [
        ("nobody", _("Neither A nor B")),
        ("one", _("Either A or B")),
        ("both", _("Both A and B")),
    ]
    text = _(
        "A node suspects any peer it hasn't heard from for 0.35 s. At 1 s, a network partition separates C from A "
        "and B. Which nodes does C suspect at 2 s?"
    )
    steps = [
        ("C deliver 20", _("Hears from A and B"), _("Like every node, C gets a heartbeat from each peer every 0.1 s.")),
        ("C timer 12", _("0.35 s timer"), _("The partition blocks heartbeats, so C's timer runs down.")),
        ("C suspects 2", "", _("After 0.35 s of silence, the partition looks just like two crashes to C."), "key"),
        ("C end 1", _("False alarm: no one crashed"), "", "failed"),
    ]
    story: Json = {"steps": steps, "takeaway": _("A timeout can't tell a partition from a crash."), "listener": "C"}
    story |= {"labels": {"alive": _("I'm alive")}, "notes": {"C suspects 2": _("suspects {value}", value="A, B")}}
    return {"question": question(text, options), "answers": _suspicion, "hide_after_s": 0.95, "story": story}


def _suspicion(trace: Trace) -> Json:
    suspects = sorted(map(str, trace.at(IN_THE_CUT_S)["C"].get("suspects") or []))
    if not suspects:
        return {"main": outcome("nobody", _("At 2 s, C doesn't suspect anyone."))}
    because = _("At 2 s, C suspects {names}, because their heartbeats stopped arriving.", names=listed(suspects))
    return {"main": outcome("both" if len(suspects) > 1 else "one", because)}


# Notebooks from earlier releases import these names.
bet_on_pongs, bet_on_suspicion = predict_pongs, predict_suspects

__all__ = ["bet_on_pongs", "bet_on_suspicion", "predict_pongs", "predict_suspects"]
