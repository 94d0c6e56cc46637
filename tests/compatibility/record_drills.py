"""Record `drills/`: action logs of on-call drills with their scores, and an instructor's file of incidents."""

from __future__ import annotations

from pathlib import Path
from typing import TypedDict

from faultlab.models.oncall import incidents
from faultlab.models.oncall.actions import minutes, parse_log
from faultlab.models.oncall.debrief import debrief_of
from faultlab.models.oncall.drill import replay
from faultlab.models.oncall.responder import good_response
from faultlab.models.oncall.scenario import choose

# Every key of the format.
INCIDENTS = """\
[slow-payments]
title.en = "A slow release"
title.ru = "Медленный релиз"
cause = "A new version of {target} takes a lock on every request."
remedy = "Roll it back."
effect = "slow"
targets = ["accounts", "payments"]
size = [8, 12]
ramp_s = [30, 90]
lasts_s = 3000
change = "deploy"
settings = ["retries 3"]
settings_chance = 0.5
log = "lock wait exceeded"
clue = "{target} latency by version"
level = "easy"
chapter = "3.8-operations"
source = "Our postmortem"
url = "https://example.org/postmortem"
"""
DELAY_S = 123  # Costs some of the points, and puts the times between the simulation's steps.
EVERY_VERB = [
    *("0:00 rollback c1", "0:10 drain zone-a", "0:20 restore zone-a", "0:30 restart cache", "1:00 scale workers 6"),
    *("2:00 shed accounts 25", "3:00 throttle payroll", "4:00 unthrottle payroll", "5:00 retries 1"),
    *("6:00 timeout gateway 2", "7:00 reads primary", "8:00 dead-letter p0", "29:50 failover"),
]


class Run(TypedDict):
    drill: str
    seed: int
    file: str  # The file of incidents, or "" for the built-in ones.
    actions: list[str]


class Result(TypedDict):
    incident: str
    score: int
    effects: list[str]


def play(run: Run, folder: Path) -> Result:
    known = incidents.load(folder / run["file"]) if run["file"] else None
    scenario = choose(run["drill"], run["seed"], known)
    debrief = debrief_of(replay(scenario, parse_log(run["actions"])))
    return {"incident": scenario.incident.name, "score": debrief.score, "effects": debrief.effects}


def slow_response(drill: str, seed: int, file: Path | None = None) -> Run:
    """Do what the runbook does, but later, and after a restart that's usually needless."""
    scenario = choose(drill, seed, incidents.load(file) if file else None)
    actions = [f"{minutes(action.at_s + DELAY_S)} {action.command}" for action in good_response(scenario).actions]
    return {
        "drill": drill,
        "seed": seed,
        "file": file.name if file else "",
        "actions": ["0:05 restart workers", *actions],
    }


def record(folder: Path) -> None:
    from record import write  # The tests import this module from a package, where that name doesn't resolve.

    folder.mkdir()
    file = folder / "incidents.toml"
    file.write_text(INCIDENTS, "utf-8")
    drills = ["guided", "easy", "medium", "hard", *incidents.built_in()]
    runs = [slow_response(drill, seed) for seed, drill in enumerate(drills, start=1)]
    runs.append(slow_response("easy", 1, file))
    runs.append({"drill": "medium", "seed": 7, "file": "", "actions": EVERY_VERB})
    write(folder / "logs.json", [{"run": run, "result": play(run, folder)} for run in runs])
