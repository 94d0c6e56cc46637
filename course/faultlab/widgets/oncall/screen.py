"""What the learner sees during a drill."""

import re
from collections.abc import Mapping
from functools import cached_property
from typing import Any

from faultlab.i18n import _, percent
from faultlab.models.oncall import logs
from faultlab.models.oncall.actions import ACTIONS_MAX, minutes
from faultlab.models.oncall.changes import Change
from faultlab.models.oncall.drill import Drill, budget_spent, history
from faultlab.models.oncall.system import COMPONENTS, DEPENDENCY_S, DRILL_S, HEALTHY, STEP_S
from faultlab.models.oncall.telemetry import ALL, SIGNALS, SPLITS, Point, Telemetry
from faultlab.models.oncall.traces import traces_in
from faultlab.widgets.oncall import channel, guide, levers, words
from faultlab.wording import said

Json = dict[str, Any]
TRACES_REFRESH_S = 60  # slow enough to read them
# For each signal: its unit, and the lowest top for its y-axis, so that noise doesn't look like an outage.
_AXES = {
    "traffic": ("count", 100),
    "latency": ("s", 0.1),
    "lag": ("s", 5),
    "age": ("s", 20),
    "saturation": ("share", 1),
}
_SHARE_AXIS = ("share", 0.05)
_TRANSFER_ID = re.compile(r"\bt\d{6}\b")


def _values(points: list[Point], label: str) -> list[float | None]:
    return [float(f"{point[label]:.3g}") if label in point else None for point in points]


class Screen:
    """Builds a drill's views. It keeps the log lines that it has grouped, so each frame's are generated only once."""

    def __init__(self, drill: Drill) -> None:
        self.drill = drill
        self._log_entries: dict[str, Json] = {}
        self._frames_logged = 0

    @cached_property
    def _history(self) -> Telemetry:
        return history(self.drill.scenario)

    def briefing(self) -> Json:
        signal = "probes" if self.drill.alert == "probes" else "errors"
        return self._shared_fields() | {"charts": [self.chart("gateway", signal, "")]}

    def view(self, params: Mapping[str, Any], is_guided: bool) -> Json:
        drill = self.drill
        tab = params.get("tab", "graphs")
        component = params.get("component", "gateway")
        splits = ("", *SPLITS.get(component, ()))
        split = params["split"] if params.get("split") in splits else ""
        view: Json = self._shared_fields() | {
            "seed": drill.scenario.seed,
            "asked_seed": params.get("seed"),
            "elapsed_s": drill.elapsed_s,
            "budget": percent(budget_spent(drill), 1),
            "component": component,
            "about": _(words.ABOUT[component]),
            "levers": levers.levers(component, drill.bank),
            "can_act": drill.elapsed_s < DRILL_S and len(drill.actions) < ACTIONS_MAX,
            "actions": self._actions(),
            "tab": tab,
            "is_resolved": drill.is_resolved,
        }
        written = params.get("written", [])
        conversation = channel.messages(drill, written)
        if drill.elapsed_s < DRILL_S and is_guided:
            view["hint"] = guide.next_hint(drill, component, split, tab)
            # The guided drill hides the levers until its last step, because its own fix is a rollback.
            if view["hint"]["target"] != "end":
                view["levers"] = []
        elif drill.elapsed_s < DRILL_S:
            view["hint"] = self._status_hint(conversation)
        if tab == "graphs":
            view["split"] = split
            view["splits"] = [[name, _(words.SPLITS[name])] for name in splits]
            has_history = bool(params.get("range_s"))
            view["charts"] = self._charts(component, split, has_history)
            if pinned := params.get("pinned"):
                view["pinned_charts"] = self._charts(pinned["component"], pinned["split"], has_history)
        elif tab == "changes":
            view["changes"] = [self._change_row(change) for change in reversed(drill.scenario.changes)]
        elif tab == "logs":
            view["lines"] = self._search_log(str(params.get("query", "")))
        elif tab == "traces":
            view["traces"] = self._traces()
        elif tab == "team":
            view["messages"] = [message._asdict() for message in conversation]
            view["prompts"] = channel.prompts(drill, written, component)
        return view

    def _status_hint(self, conversation: list[channel.Message]) -> Json:
        if self.drill.is_resolved and not channel.is_loss_noticed(self.drill):
            text = _("The alert has cleared. End the drill when you're sure that it will stay that way.")
            return {"text": text, "target": "end"}
        latest = next(message for message in reversed(conversation) if not message.is_own)
        return {"from": latest.sender, "text": latest.text}

    def _shared_fields(self) -> Json:
        drill = self.drill
        return {
            "alert": words.alert_text(drill),
            "clock_s": drill.scenario.clock_s,
            "paged_s": drill.paged_s,
            "now_s": drill.bank.now_s,
            "nodes": {component: self._map_node(component) for component in COMPONENTS},
            "reads_from": drill.bank.controls.reads_from,
            "change_marks": [
                [change.kind, change.at_s, self._change_text(change)] for change in drill.scenario.changes
            ],
        }

    def _map_node(self, component: str) -> Json:
        """Return a component's label on the map, and whether to mark it as failing."""
        if component in DEPENDENCY_S:
            return {"note": _("third party"), "is_failing": False}
        signal = SIGNALS[component][1]  # the second graph is always errors, misses, or crashes here
        rate = self.drill.telemetry.point(component, signal).get(ALL)
        if rate is None:  # the replica has no graphs after a failover
            return {"note": _("promoted"), "is_failing": False}
        notes = {"errors": _("{share} errors"), "misses": _("{share} misses"), "crashes": _("{share} crashing")}
        note = notes[signal].format(share=percent(rate, 1 if rate < 0.1 else 0))
        threshold = 0.2 if signal == "misses" else HEALTHY  # even a healthy cache has misses
        return {"note": note, "is_failing": rate >= threshold}

    def _charts(self, component: str, split: str, has_history: bool) -> list[Json]:
        return [self.chart(component, signal, split, has_history) for signal in SIGNALS[component]]

    def chart(self, component: str, signal: str, split: str, has_history: bool = False) -> Json:
        if signal == "probes" or (signal == "saturation" and split in ("version", "client")):
            split = ""
        points = self.drill.telemetry.graph(component, signal, split)
        earlier = self._history.graph(component, signal, split) if has_history else []
        lines = []
        labels = self.drill.frames[0].services[component].versions if split == "version" else points[0]
        for label in labels:
            legend = _(words.LINES[label]) if label in words.LINES else label
            values = {"values": _values(points, label), "earlier": _values(earlier, label)}
            lines.append({"label": "" if label == ALL else legend, **values})
        unit, min_top = _AXES.get(signal, _SHARE_AXIS)
        return {"title": words.signal_name(component, signal), "unit": unit, "least": min_top, "lines": lines}

    def _actions(self) -> list[Json]:
        drill, controls = self.drill, self.drill.bank.controls
        return [
            {
                "time": minutes(action.at_s),
                "time_s": drill.paged_s + action.at_s,
                "text": words.action_text(action, controls),
                "remaining_s": max(0, action.at_s + controls.delay_s(action) - drill.elapsed_s),
            }
            for action in drill.actions
        ]

    def _change_text(self, change: Change) -> str:
        controls = self.drill.bank.controls
        rollout = controls.rollout_fraction(change, self.drill.bank.now_s)
        if change.kind == "deploy" and change.reach < 1 and change.id not in controls.rollback_started_s:
            text = _("Canary of {name} v{version}, on {share} of instances")
            return text.format(name=change.component, version=change.version, share=percent(rollout))
        if change.kind == "deploy":
            text = _("Deploy of {name} v{version}, on {share} of instances")
            return text.format(name=change.component, version=change.version, share=percent(rollout))
        if rollout:
            return _("Configuration push to {name}", name=change.component)
        return _("Configuration push to {name}, rolled back", name=change.component)

    def _change_row(self, change: Change) -> Json:
        controls = self.drill.bank.controls
        button = levers.button(controls, f"rollback {change.id}", _("Roll back"))
        button["is_available"] = change.id not in controls.rollback_started_s
        return {
            "id": change.id,
            "time": words.clock(self.drill, change.at_s),
            "what": self._change_text(change),
            "summary": said(change.summary),
            "team": _("{name} team", name=change.team),
            "diff": change.diff.splitlines(),
            "button": button,
        }

    def _search_log(self, query: str) -> list[Json]:
        """Return the distinct messages that contain every word of the query, in reverse order of first appearance."""
        drill = self.drill
        for frame in drill.frames[self._frames_logged :]:
            for line in logs.lines_in(frame, drill.scenario.seed):
                time = words.clock(drill, line.time_s)
                key = _TRANSFER_ID.sub("", line.text)  # lines that differ only in the ID count as one message
                entry = self._log_entries.setdefault(key, {"first": time, "count": 0, "level": line.level})
                entry.update(last=time, count=entry["count"] + 1, text=line.text)
        self._frames_logged = len(drill.frames)
        terms = query.lower().split()
        return [
            dict(entry)
            for entry in reversed(self._log_entries.values())
            if all(term in f"{entry['level']} {entry['text']}".lower() for term in terms)
        ]

    def _traces(self) -> list[Json]:
        drill = self.drill
        frames_back = drill.elapsed_s % TRACES_REFRESH_S // STEP_S
        frame = drill.frames[-1 - frames_back]
        return [
            {
                "title": " · ".join([trace.service, trace.zone, trace.version, trace.client]),
                "status": trace.status,
                "spans": [[span.name, round(span.duration_s, 4), span.is_failed] for span in trace.spans],
            }
            for trace in traces_in(frame, drill.scenario.seed)
        ]
