"""The MapReduce panel: a Gantt chart of one job, simulated by `models/map_reduce.py`.

It shows three things that delay a job. Worker B is a straggler, worker D can crash, and the first reduce task can get
a hot key. Speculative execution, which the `copies` control turns on, is the usual remedy for the first.
"""

from collections.abc import Mapping, Sequence
from string import ascii_uppercase
from typing import Any

from faultlab import i18n
from faultlab.i18n import _, ngettext
from faultlab.models.map_reduce import BEATEN, DIED, MAP, REDUCE, WASTED, Bar, Job, run
from faultlab.widgets.kit.answers import option_for
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Json, Panel, number, outcome, preset, question, slider, toggle

MAPS, REDUCES, TASK_S = 20, 10, 3.0
SLOW, MORTAL = 1, 3  # the straggler (B) and the worker that can crash (D)
NEVER_S = 40  # the crash time that means "no crash"
AXIS_ENDS_S = (40, 80)
CLEARLY = 0.8  # a change counts as a speedup if it cuts the duration to under this fraction


class MapReducePanel(Panel):
    topic = "map_reduce"

    def describe(self) -> Json:
        return {
            "title": _("MapReduce: stragglers and crashes"),
            "chance": False,
            "question": slow_question(),
            "controls": [
                slider("workers", _("Worker count"), 5, 4, 10, 1),
                slider("speed_percent", _("Worker B speed"), 25, 20, 100, 5, "%"),
                slider("key_percent", _("Hot key's share of data"), 10, 10, 60, 10, "%"),
                toggle("copies", _("Duplicate slow tasks"), False),
                slider("dies_s", _("Worker D crash time"), NEVER_S, 0, NEVER_S, 0.5, _("s"), drawn=True),
            ],
            "presets": presets(),
            "reading": _("A map or reduce task normally takes 3 s. A free worker takes the next one."),
            "featured": "copies",
            "time": {"end_s": AXIS_ENDS_S[0], "speeds": [1, 3, 10]},
            "words": _words(),
        }

    def compute(self, params: Mapping[str, Any]) -> Json:
        bars = run(job_of(params))
        plain = run(job_of({**params, "copies": False}))
        speculative = run(job_of({**params, "copies": True}))
        more_workers = run(job_of({**params, "copies": False, "workers": 2 * params["workers"]}))
        healthy = run(job_of({**params, "speed_percent": 100, "key_percent": 10, "dies_s": NEVER_S}))
        columns = (plain, speculative)
        job_s, healthy_s = end_s(bars), end_s(healthy)
        summary = _("The job takes {end} s, and a healthy one takes {best} s.", end=in_s(job_s), best=in_s(healthy_s))
        return {
            "workers": list(ascii_uppercase[: params["workers"]]),
            "bars": [list(vars(bar).values()) for bar in bars],  # [kind, task, worker, begin_s, end_s, end]
            "guide": _steps(bars, params["dies_s"]),
            "reduce_s": reduce_begins_s(bars),
            "best_s": healthy_s,
            "time_end_s": next(limit_s for limit_s in AXIS_ENDS_S if job_s <= limit_s),
            "rest_s": job_s,
            "events": sorted({moment for bar in bars for moment in (bar.begin_s, bar.end_s)}),
            "answers": {
                "slow": outcome(how_much_longer(job_s / healthy_s), summary),
                "saved": what_copies_save(end_s(plain), end_s(speculative), healthy_s),
                "again": what_runs_again(bars),
                "shorter": what_shortens_reduce(*map(reduce_takes_s, (plain, more_workers, speculative))),
            },
            "columns": [_("Without speculative execution"), _("With speculative execution")],
            "numbers": [
                number(_("Job duration (s)"), *(in_s(end_s(column)) for column in columns)),
                number(_("Reduce phase start (s)"), *(in_s(reduce_begins_s(column)) for column in columns)),
                number(_("Map outputs lost"), *(count(column, WASTED) for column in columns)),
                number(_("Redundant attempts canceled"), *(count(column, BEATEN) for column in columns)),
            ],
            "summary": summary,
        }


def job_of(params: Mapping[str, Any]) -> Job:
    """Build the job. The first reduce task gets the hot key, and the others split the rest of the data evenly."""
    hot_fraction = params["key_percent"] / 100
    other_task_s = REDUCES * TASK_S * (1 - hot_fraction) / (REDUCES - 1)
    return Job(
        maps_s=(TASK_S,) * MAPS,
        reduces_s=(REDUCES * TASK_S * hot_fraction, *(other_task_s,) * (REDUCES - 1)),
        workers=params["workers"],
        speculative=params["copies"],
        speeds={SLOW: params["speed_percent"] / 100},
        dies_s={MORTAL: params["dies_s"]} if params["dies_s"] < NEVER_S else {},
    )


def _steps(bars: Sequence[Bar], dies_s: float) -> list[Step]:
    """Caption whatever delays this job: a straggler in either phase, a canceled duplicate, and a crash."""
    finished = sorted((bar for bar in bars if bar.end not in (BEATEN, DIED)), key=lambda bar: bar.end_s)
    reduce_s = reduce_begins_s(bars)
    *_earlier, previous_map, last_map = (bar for bar in finished if bar.kind == MAP and bar.end_s <= reduce_s)
    pause_s = reduce_s - 0.6  # just before the map phase ends
    straggles = last_map.end_s - last_map.begin_s > TASK_S + 0.1 and previous_map.end_s < pause_s

    steps = []
    if straggles:
        text = _("A free worker takes the next task, however slow that worker is.")
        steps.append(_task_step(last_map, last_map.begin_s + 2, text, callout=_("{name} takes a task")))
    text = _("Reduce can't start until the last map task is done.")
    callout = _("Everyone waits for {name}") if straggles else ""
    steps.append(_task_step(last_map, pause_s, text, callout=callout, key=straggles))

    second_last, last = finished[-2:]
    if last.end_s - last.begin_s > 2 * TASK_S:
        text = _("{name}'s reduce task runs long, and the job can't end without it.")
        steps.append(_task_step(last, (second_last.end_s + last.end_s) / 2, text, key=not straggles))

    canceled_starts_s = {(bar.kind, bar.task): bar.begin_s for bar in bars if bar.end == BEATEN and bar.worker == SLOW}
    duplicates = [bar for bar in finished if bar.begin_s >= canceled_starts_s.get((bar.kind, bar.task), bar.end_s)]
    if duplicates:
        text = _("{name} finishes a duplicate of B's task first, so B's attempt is canceled.")
        steps.append(_task_step(duplicates[0], duplicates[0].end_s, text, key=True))

    if dies_s < min(NEVER_S, end_s(bars)):
        text = _("D crashes at {n} s, and its local disk goes with it.", n=in_s(dies_s))
        steps.append(step(text, dies_s, key=True, says=_("Crashed"), worker=MORTAL))
    return [*steps, step("", end_s(bars), travel_ms=4000)]


def _task_step(bar: Bar, at_s: float, text: str, *, callout: str = "", key: bool = False) -> Step:
    """Return a step that points at a task. In `text` and `callout`, `{name}` stands for the task's worker."""
    name = ascii_uppercase[bar.worker]
    says = callout.format(name=name)
    return step(text.format(name=name), at_s, key=key, says=says, worker=bar.worker, until=bar.end_s, travel_ms=3000)


def end_s(bars: Sequence[Bar]) -> float:
    return max(bar.end_s for bar in bars)


def reduce_begins_s(bars: Sequence[Bar]) -> float:
    return min(bar.begin_s for bar in bars if bar.kind == REDUCE)


def reduce_takes_s(bars: Sequence[Bar]) -> float:
    return end_s(bars) - reduce_begins_s(bars)


def count(bars: Sequence[Bar], end: str) -> int:
    return sum(bar.end == end for bar in bars)


def in_s(seconds: float) -> str:
    return i18n.number(seconds, 1)


def slow_question() -> Json:
    text = _(
        "Reduce tasks can't start until every map task is done. Worker B is four times slower, and it takes one more "
        "map task at 12 s. How much longer is the job?"
    )
    options = [
        ("little", _("Barely longer")),
        ("half", _("About 1.5×")),
        ("twice", _("About 2×")),
        ("more", _("Far more")),
    ]
    return question(text, options, name="slow")


def presets() -> list[Json]:
    takeaway = _("Each phase waits for its slowest task, so one slow worker holds up the rest.")
    scenarios = [preset("slow", _("Straggler"), takeaway)]

    text = _(
        "Worker B is four times slower than the rest and delays the job. If idle workers start duplicates of the "
        "longest-running tasks, how much of the delay goes away?"
    )
    options = [
        ("none", _("None of the delay")),
        ("less", _("Less than half of it")),
        ("most", _("More than half of it")),
        ("all", _("The entire delay")),
    ]
    prediction = question(text, options, name="saved")
    takeaway = _("A duplicate on a healthy worker finishes before the straggler does.")
    scenarios.append(preset("copies", _("Speculative execution"), takeaway, prediction, copies=True))

    text = _(
        "Each worker keeps its map output on its local disk. After the map phase, worker D starts a reduce task and "
        "crashes. What has to be rerun?"
    )
    options = [
        ("task", _("Only that reduce task")),
        ("maps", _("That task and D's map tasks")),
        ("all", _("That task and every map task")),
    ]
    prediction = question(text, options, name="again")
    takeaway = _("Map output is lost with the worker's disk. Reduce output is safe in shared storage.")
    scenarios.append(preset("death", _("Worker crash"), takeaway, prediction, speed_percent=100, dies_s=13))

    text = _("Half of the data has one key, so one reduce task gets it. What would speed up the reduce phase?")
    options = [
        ("workers", _("Twice as many workers")),
        ("copies", _("Speculative execution")),
        ("neither", _("Neither of these")),
    ]
    prediction = question(text, options, name="shorter")
    takeaway = _("That task is just as big on any worker. To shrink it, pre-aggregate with a combiner.")
    scenarios.append(preset("key", _("Hot key"), takeaway, prediction, speed_percent=100, key_percent=50))
    return scenarios


def how_much_longer(ratio: float) -> str:
    return option_for(ratio, {"little": 1.2, "half": 1.6, "twice": 2.2}, otherwise="more")


def what_copies_save(alone_s: float, copied_s: float, best_s: float) -> dict[str, str]:
    delay_s = alone_s - best_s
    saved_share = (alone_s - copied_s) / delay_s if delay_s > 0 else 0
    limits = {"none": 0.02, "less": 0.5, "most": 0.98}
    answer = next((option for option, limit in limits.items() if saved_share < limit), "all")
    because = _("Duplicates take the job from {alone} s to {copied} s.", alone=in_s(alone_s), copied=in_s(copied_s))
    return outcome(answer, because)


def what_runs_again(bars: Sequence[Bar]) -> dict[str, str]:
    lost = count(bars, WASTED)
    if not lost:
        return outcome("task" if count(bars, DIED) else "", _("No map output was lost."))
    return outcome("maps", ngettext("{n} finished map task runs again.", "{n} finished map tasks run again.", lost))


def what_shortens_reduce(now_s: float, workers_s: float, copies_s: float) -> dict[str, str]:
    because = _(
        "The reduce phase takes {now} s. It would take {workers} s with twice as many workers, or {copies} "
        "s with speculative execution.",
        now=in_s(now_s),
        workers=in_s(workers_s),
        copies=in_s(copies_s),
    )
    workers_help = workers_s < CLEARLY * now_s
    copies_help = copies_s < CLEARLY * now_s
    if workers_help and copies_help:
        return outcome("", because)  # the question has no option for this
    if workers_help:
        return outcome("workers", because)
    return outcome("copies" if copies_help else "neither", because)


def _words() -> Json:
    return {
        "dies": _("Worker D crash time"),
        "never": _("No crash"),
        "seconds": _("{n} s"),
        "progress": _("{phase}: {n}/{all} done"),
        "best": _("Healthy job: {n} s"),
        "actual": _("This job: {n} s"),
        "slower": _("{n}× slower"),
        "mapped": _("reduce can start"),
        "running": _("So far: {n} s"),
        "copy": _("copy"),
        "rerun": _("rerun"),
        "idle": _("waiting"),
        "ends": {DIED: "✗", WASTED: _("wiped"), BEATEN: _("canceled")},
    }


def map_reduce_panel(**params: Any) -> MapReducePanel:
    """Show the panel. `params` set the controls, as in `copies=True`. An invalid one raises ValueError."""
    return MapReducePanel(**params)
