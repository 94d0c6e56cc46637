"""Prediction questions for the simulator tutorial, as keyword arguments for `world_panel`.

    world_panel({"A": Ping, "B": Pong}, 1, faults=[drop("A", "B", 2)], **predict_pongs())

Each answer is read from the trace, so it stays correct when the learner changes the tutorial's classes.
"""

from faultlab.i18n import _, ngettext
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.answers import option_for
from faultlab.widgets.kit.panel import Json, outcome, question
from faultlab.widgets.kit.player.story import listed

# The most pongs that match the options "stuck" and "half". A run without message loss has 50.
STUCK_MAX, HALF_MAX = 2, 40
BEFORE_THE_LOSS_S = 0.005
AT_THE_END_S = 1.0
IN_THE_CUT_S = 2.0  # during the partition, which starts at 1 s


def predict_pongs() -> dict[str, Json]:
    """Ask how many pongs A gets in one second if a ping is lost. A must count them in its `pongs` field."""
    options = [("stuck", _("Only one pong")), ("half", _("About 25 pongs")), ("all but one", _("About 49 pongs"))]
    text = _("If only its second ping is lost, how many pongs will A get in one second?")
    steps = [
        ("B deliver 1", _("Replies with a pong"), _("The first ping gets through.")),
        ("B lose 1", "", _("The network drops the second ping and tells no one."), "key"),
        ("A idle 1", _("Both wait forever"), "", "failed"),
    ]
    story = {
        "setup": _("A sends the next ping on each pong. A round trip averages 20 ms."),
        "steps": steps,
        "notes": {"A send 2": _("waits for a pong"), "B lose 1": _("waits for a ping")},
        "takeaway": _("Without a timeout, one lost message stops everything."),
    }
    return {"question": question(text, options), "answers": _pongs, "hide_after_s": BEFORE_THE_LOSS_S, "story": story}


def _pongs(trace: Trace) -> Json:
    pongs = trace.at(AT_THE_END_S)["A"].get("pongs") or 0
    answer = option_for(pongs, {"stuck": STUCK_MAX, "half": HALF_MAX}, otherwise="all but one")
    because = ngettext(
        "A received {n} pong by the end of the run.", "A received {n} pongs by the end of the run.", pongs
    )
    return {"main": outcome(answer, because)}


def predict_suspects() -> dict[str, Json]:
    """Ask which peers C suspects once it's partitioned from A and B. Nodes must list them in a `suspects` field."""
    options = [("nobody", _("Neither A nor B")), ("one", _("Either A or B")), ("both", _("Both A and B"))]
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
    story = {
        "listener": "C",
        "steps": steps,
        "labels": {"alive": _("I'm alive")},
        "notes": {"C suspects 2": _("suspects {value}", value="A, B")},
        "takeaway": _("A timeout can't tell a partition from a crash."),
    }
    return {"question": question(text, options), "answers": _suspicion, "hide_after_s": 0.95, "story": story}


def _suspicion(trace: Trace) -> Json:
    suspects = sorted(map(str, trace.at(IN_THE_CUT_S)["C"].get("suspects") or []))
    if not suspects:
        return {"main": outcome("nobody", _("At 2 s, C doesn't suspect anyone."))}
    because = _("At 2 s, C suspects {names}, because their heartbeats stopped arriving.", names=listed(suspects))
    return {"main": outcome("both" if len(suspects) > 1 else "one", because)}
