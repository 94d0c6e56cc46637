"""The drill's fixed text. Names of components, zones, and clients are identifiers, so they aren't translated."""

from faultlab.i18n import N_, _, number, percent
from faultlab.models.oncall.actions import Action
from faultlab.models.oncall.controls import Controls
from faultlab.models.oncall.drill import Drill
from faultlab.models.oncall.system import HEALTHY, SERVICES, STEP_S
from faultlab.models.oncall.telemetry import ALL

ABOUT = {
    "gateway": N_("The way in. Its errors count against the SLO, except for partners over quota."),
    "accounts": N_("Serves balances from the cache, or from a database on a miss."),
    "payments": N_("Checks each transfer for fraud, commits it, and queues it."),
    "cache": N_("Holds recently read balances."),
    "replica": N_("An asynchronous copy of the primary. Allows 400 connections."),
    "primary": N_("Takes every write. Allows 400 connections."),
    "bureau": N_("A credit bureau, which a few reads ask for an offer."),
    "fraud": N_("Scores every transfer."),
    "workers": N_("Settle queued transfers in order. A wait of over 60 s counts as an error at the gateway."),
}
SIGNALS = {
    "traffic": N_("Requests per second"),
    "errors": N_("Errors"),
    "latency": N_("Latency, p99"),
    "saturation": N_("Saturation"),
    "probes": N_("Failed probes"),
    "misses": N_("Miss ratio"),
    "lag": N_("Replication lag"),
    "timeouts": N_("Timed-out calls"),
    "crashes": N_("Crashing consumers"),
    "age": N_("Oldest message"),
}
_SERVICE_SIGNALS = {"traffic": N_("Attempts per second"), "errors": N_("Failed attempts")}
SPLITS = {
    "": N_("Total"),
    "service": N_("By service"),
    "zone": N_("By zone"),
    "version": N_("By version"),
    "client": N_("By client"),
    "partition": N_("By partition"),
}
LINES = {"threads": N_("threads"), "memory": N_("memory"), "busy": N_("query slots"), "connections": N_("connections")}
_ACTIONS = {
    "drain": N_("Drain {first}"),
    "restore": N_("Return traffic to {first}"),
    "restart": N_("Restart {first}"),
    "scale": N_("Scale {first} to {second} per zone"),
    "shed": N_("Shed {second}% of requests to {first}"),
    "throttle": N_("Throttle {first}"),
    "unthrottle": N_("Stop throttling {first}"),
    "retries": N_("Set retries to {first}"),
    "timeout": N_("Set the {first} timeout to {second} s"),
    "reads": N_("Read from the {first}"),
    "dead-letter": N_("Dead-letter the first message in {first}"),
    "failover": N_("Fail over to the replica"),
}


def action_text(action: Action, controls: Controls) -> str:
    first, second, *_padding = (*action.arguments, "", "")  # an action has at most two arguments
    if action.verb == "rollback":
        change = controls.changes[first]
        if change.kind == "deploy":
            return _("Roll back the deploy of {name} ({id})", name=change.component, id=first)
        return _("Roll back the configuration of {name} ({id})", name=change.component, id=first)
    if action.verb == "shed" and second == "0":
        return _("Stop shedding requests to {name}", name=first)
    if action.verb == "timeout":
        second = number(float(second), 1)
    return _(_ACTIONS[action.verb], first=first, second=second)


def signal_name(component: str, signal: str) -> str:
    # A service sees every retry, while the gateway counts each request once.
    if component in SERVICES and signal in _SERVICE_SIGNALS:
        return _(_SERVICE_SIGNALS[signal])
    return _(SIGNALS[signal])


def graph_name(component: str, signal: str, split: str) -> str:
    name = f"{component}: {signal_name(component, signal)}"
    return f"{name}, {_(SPLITS[split]).lower()}" if split else name


def alert_text(drill: Drill) -> str:
    step = drill.paged_s // STEP_S - 1
    if drill.alert == "burn":
        error_rate = drill.telemetry.point("gateway", "errors", step=step)[ALL]
        return _("{share} of requests are failing. The SLO allows 0.1%.", share=percent(error_rate, 1))
    errors = drill.telemetry.point("gateway", "errors", "service", step)
    is_transfer = errors["payments"] > errors["accounts"]
    if max(errors.values()) < HEALTHY:
        # The probes themselves are broken, and either could have failed first.
        is_transfer = drill.scenario.seed % 2 == 0
    return _("The transfer probe is failing.") if is_transfer else _("The balance probe is failing.")


def clock(drill: Drill, time_s: int) -> str:
    minutes, seconds = divmod(drill.scenario.clock_s + time_s, 60)
    return f"{minutes // 60:02}:{minutes % 60:02}:{seconds:02}"


def words() -> dict[str, str]:
    return {
        "paged": _("You've been paged"),
        "on_call": _("You're on call"),
        "goal": _("You're on call for an online bank. Find out what's wrong, and stop it."),
        "goal_random": _("Your pager is about to go off. Find out whether the bank is in trouble, and if so, fix it."),
        "start_guided": _("Take the page"),
        "start": _("Start the drill"),
        "five_minutes": _("A guided drill. It takes about five minutes."),
        "pausable": _("Time runs at 5× speed. Pause it whenever you need to think."),
        "skip": _("Or play without a guide:"),
        "easy": _("easy outage"),
        "medium": _("medium"),
        "hard": _("hard"),
        "expert": _("expert"),
        "any": _("surprise me"),
        "resuming": _("Bringing back your drill…"),
        "bad_link": _("This link is broken."),
        "resolved": _("The alert has cleared"),
        "team": _("Team"),
        "reply": _("Open the channel"),
        "takes": _("takes {n} s"),
        "end_anyway": _("Still failing. End anyway?"),
        "handled": _("Played: {n} of {total}"),
        "levels": _("Or choose a level:"),
        "next_unplayed": _("Play one that you haven't"),
        "choose": _("Choose a level"),
        "range": _("Time range"),
        "range_incident": _("Incident"),
        "hours": _("{n} h"),
        "pin": _("Compare"),
        "unpin": _("Stop comparing"),
        "pick_second": _("Choose another component on the map, or another split."),
        "actions": _("Actions"),
        "shared_actions": _("Recorded run"),
        "done": _("finished"),
        "question": _("Before the debrief: what was it?"),
        "unsure": _("I don't know"),
        "good_mark": _("done well"),
        "bad_mark": _("needs work"),
        "shared_run": _("See the recorded run"),
        "starting": _("Starting Python…"),
        "budget": _("Error budget spent"),
        "faster": _("Fast-forward"),
        "paused": _("Paused"),
        "end": _("End the drill"),
        "map": _("Service map"),
        "graphs": _("Graphs"),
        "changes": _("Changes"),
        "logs": _("Service logs"),
        "traces": _("Traces"),
        "debrief": _("Debrief"),
        "split": _("Split the graphs"),
        "page_mark": _("page"),
        "deploy_mark": _("deploy"),
        "config_mark": _("config push"),
        "changes_mark": _("changes"),
        "clue_mark": _("first clue"),
        "marks": _(
            "Dotted lines are changes, and ▲ is an action. Point at a graph to read it, or click to pin the cursor."
        ),
        "search": _("Search the logs"),
        "first_seen": _("First seen"),
        "last_seen": _("Last seen"),
        "count": _("Samples"),
        "message": _("Message"),
        "no_lines": _("No lines match."),
        "traces_note": _("For each service: two of the worst attempts in a sample, and a typical one."),
        "your_actions": _("Your actions"),
        "no_actions": _("none"),
        "remaining": _("{n} s left"),
        "ms": _("{ms} ms"),
        "s": _("{n} s"),
        "drill_number": _("Drill {n}"),
        "share": _("Copy link"),
        "share_code": _("Copy as code"),
        "score": _("Score"),
        "next": _("Next drill"),
        "again": _("Try this one again"),
        "postmortem": _("Download a postmortem draft"),
        "chapter": _("Read the chapter"),
        "based_on": _("Real incident:"),
        "good_response": _("A good response"),
    }
