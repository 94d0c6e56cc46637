"""Is a handler what it must be: a function of the node's fields, its disk, and what happened?

The model checker computes each outcome once. That is only right if the outcome would be the same the next time. Three
ordinary mistakes break it, and all are invisible in a run that happens to come out well:

1. State that is not in `self`: a list as an attribute of the class, a global variable, a default argument that is
   changed. Nodes share it, and a crash does not clear it. Computed again in another order, the outcome differs.
2. Chance or time that does not come from `ctx`, and the order of a set, which depends on the hash seed of the process.
   Computed at once again, or in another process with another hash seed, the outcome differs.
3. The order in which a dict was filled. It is the same in every run, but the model checker takes dicts with equal
   contents for equal. Computed again on a dict that was filled the other way round, the outcome differs. This one
   isn't the node's fault, so `explore` then searches again and keeps the order.

So a part of what the search computed is computed again, in this process and in two others. What differs is named, and
where it is kept if it is kept in the class.

Left out: mistakes that show only in steps which are not in the sample.
"""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
from collections import deque
from collections.abc import Iterator, Sequence
from pathlib import Path
from random import Random
from types import ModuleType
from typing import Any

from faultlab.sim.cluster import FIFO, Cluster
from faultlab.sim.codec import Classes, has_stand_ins, pack, unpack
from faultlab.sim.host import HANDLERS, Host, Outcome, Step
from faultlab.sim.messages import msg
from faultlab.sim.plain import literal, rebuilt, shown
from faultlab.sim.shipping import NoSource as NoSource
from faultlab.sim.shipping import shipped as shipped
from faultlab.sim.state import visible
from faultlab.sim.text import fingerprint

SAMPLE_MAX = 300
VALUE_CHARS_MAX = 100
ANSWER_SECONDS_MAX = 20.0
# Two, because a set of two elements has the same order under one half of the seeds.
HASH_SEEDS = ("1729", "4104")


# A factory, steps of its nodes, and what they came to here.
Job = tuple[Any, list[Step], list[Outcome]]


def suspect(cluster: Cluster, sample_max: int = SAMPLE_MAX) -> tuple[list[str], str]:
    """Sentences on what is wrong with the nodes of a cluster that was searched (none if nothing was found), and why the
    other processes could not be asked ("" if they were, or if an answer was found without them).

    Nodes behind a pipe are computed again there, in another order, and if their stepper can have that done `elsewhere`,
    by processes that have the code already, then there.
    """
    return audit(cluster, sample_max)[:2]


def audit(cluster: Cluster, sample_max: int = SAMPLE_MAX) -> tuple[list[str], str, bool]:
    """What `suspect` returns, and whether a handler depends on the insertion order of a dict."""
    order_matters = False
    found: list[str] = []
    jobs: list[Job] = []
    remote: list[tuple[Any, list[Step]]] = []
    for stepper, factory, steps, first_time in _samples(cluster, sample_max):
        before = _kept_in_class(stepper)
        again = _compare_again(stepper, steps, first_time)
        if not again and not cluster.dict_order:
            again = _compare_turned(stepper, steps, cluster.network == FIFO)
            order_matters |= bool(again)
        shared = [name for name, text in _kept_in_class(stepper).items() if before.get(name) != text]
        if shared:
            found.append(
                msg(
                    "{attribute} is a class attribute, so all nodes share it and it survives crashes. Set it on "
                    "self in on_start instead.",
                    attribute=shared[0],
                )
            )
        elif again:
            found += again
        elif isinstance(stepper, Host):
            jobs.append((factory, steps, stepper.steps(steps)))
        elif hasattr(stepper, "elsewhere"):
            remote.append((stepper, steps))
    if found:
        return list(dict.fromkeys(found)), "", order_matters
    if sys.platform == "emscripten":
        # A browser never has a second process, so a warning on every result would tell the learner nothing.
        return [], "", False
    try:
        for stepper, steps in remote:
            here = stepper.steps(steps)
            found += [text for there in stepper.elsewhere(steps) for text in _compare(steps, here, there)]
        return found[:1] or (_compare_elsewhere(jobs) if jobs else []), "", False
    except NoSource as error:
        return [], str(error), False


def _samples(cluster: Cluster, sample_max: int) -> Iterator[tuple[Any, Any, list[Step], list[Outcome]]]:
    """For each stepper the factory of a node of it, a part of the steps that it has made, and what they came to."""
    pairs = [pair for pair, moved in cluster.moves.items() if "endless" not in moved.outcome]
    chosen = pairs if len(pairs) <= sample_max else Random(0).sample(pairs, sample_max)
    by_stepper: dict[int, list[tuple[int, int]]] = {}
    for pair in chosen:
        by_stepper.setdefault(id(cluster.stepper_of(pair[1])), []).append(pair)
    for some in by_stepper.values():
        steps = [cluster.step_of(*pair) for pair in some]
        first_time = [cluster.moves[pair].outcome for pair in some]
        yield cluster.stepper_of(some[0][1]), cluster.factories[steps[0]["name"]], steps, first_time


def _kept_in_class(stepper: Any) -> dict[str, str]:
    """What the attributes of a node's class hold, as text, by "Class.attribute"."""
    kind = stepper.kind if isinstance(stepper, Host) else None
    return {
        f"{c.__name__}.{name}": repr(value)
        for c in (kind.__mro__ if kind else ())
        for name, value in vars(c).items()
        if not name.startswith("__") and isinstance(value, list | dict | set | deque)
    }


def _compare_again(stepper: Any, steps: Sequence[Step], first_time: Sequence[Outcome]) -> list[str]:
    """Each step twice in a row, then all of them backwards; and all of it beside what they came to in the search."""
    twice = stepper.steps([step for step in steps for _ in range(2)])
    for step, first, second in zip(steps, twice[::2], twice[1::2], strict=True):
        if _text(first) != _text(second):
            return [
                msg(
                    "{call} is nondeterministic: {difference}. Get the time and random numbers from ctx, and keep "
                    "all state in self.",
                    call=_where(step),
                    difference=_difference(first, second),
                )
            ]
    backwards = stepper.steps(steps[::-1])[::-1]
    for other in (first_time, backwards):
        for step, first, second in zip(steps, twice[::2], other, strict=True):
            if _text(first) != _text(second):
                return [
                    msg(
                        "{call} depends on which handlers ran before it: {difference}. Look for shared state in a "
                        "class attribute, global variable, or default argument.",
                        call=_where(step),
                        difference=_difference(first, second),
                    )
                ]
    return []


def _compare_turned(stepper: Any, steps: Sequence[Step], links_in_order: bool) -> list[str]:
    """Each step again with every dict filled backwards: for the model checker that is the same state."""
    turned = [{name: _turned(part) for name, part in step.items()} for step in steps]
    some = [i for i, step in enumerate(steps) if fingerprint(step, True) != fingerprint(turned[i], True)]
    firsts, seconds = (stepper.steps([several[i] for i in some]) for several in (steps, turned))
    for i, first, second in zip(some, firsts, seconds, strict=True):
        if _text(_sorted(first, links_in_order)) != _text(_sorted(second, links_in_order)):
            return [
                msg(
                    "{call} depends on a dict's insertion order: {difference}. The model checker ignores that "
                    "order, so sort the keys before you iterate.",
                    call=_where(steps[i]),
                    difference=_difference(first, second),
                )
            ]
    return []


def _turned(value: Any) -> Any:
    if type(value) is dict:
        return {k: _turned(v) for k, v in reversed(value.items())}
    return value if type(value) is set else rebuilt(value, _turned)


def _sorted(outcome: Outcome, links_in_order: bool) -> Outcome:
    """The outcome with its effects in an order that means nothing; messages of one link may keep theirs."""
    if "error" in outcome:
        return outcome
    key = (lambda effect: literal(effect[:2])) if links_in_order else literal
    return {**outcome, "effects": sorted(outcome["effects"], key=key)}


def _compare_elsewhere(jobs: Sequence[Job]) -> list[str]:
    """The same steps in other processes, each with another hash seed; NoSource if they cannot be asked."""
    for answers in other_processes([(factory, steps) for factory, steps, _here in jobs]):
        for (_factory, steps, here), there in zip(jobs, answers, strict=True):
            if found := _compare(steps, here, there):
                return found
    return []


def _compare(steps: Sequence[Step], here: Sequence[Outcome], there: Sequence[Outcome]) -> list[str]:
    """What differs first, as a list of one sentence; an empty one if nothing does."""
    for step, first, second in zip(steps, here, there, strict=True):
        if second and _text(first) != _text(second):
            return [
                msg(
                    "{call} behaves differently in another process: {difference}. A set's iteration order varies "
                    "between processes, so sort it before you iterate.",
                    call=_where(step),
                    difference=_difference(first, second),
                )
            ]
    return []


def _text(outcome: Outcome) -> str:
    if "error" in outcome:
        return str(outcome["error"])
    return literal({k: list(v) if k == "effects" else v for k, v in outcome.items()})


def _where(step: Step) -> str:
    kind, *what = step["event"]
    return f"{step['name']}.{HANDLERS[kind]}({_short(', '.join(map(shown, what)))})"


def _difference(first: Outcome, second: Outcome) -> str:
    """The first thing that differs between two outcomes of the same step."""
    if first.get("error") != second.get("error"):
        one, two = (outcome.get("error") for outcome in (first, second))
        if one and two:
            return msg("one call failed with “{first}” and another with “{second}”", first=one, second=two)
        return msg("one call succeeded and another failed with “{error}”", error=one or two)
    one, two = (shown(outcome.get("effects")) for outcome in (first, second))
    if one != two:
        return msg("one call had the effects {first} and another had {second}", first=_short(one), second=_short(two))
    for part, path in (("disk", "ctx.disk[{!r}]"), ("fields", "self.{}")):
        here, there = visible(first.get(part, {})), visible(second.get(part, {}))
        for name in {**here, **there}:
            one, two = shown(here.get(name)), shown(there.get(name))
            if literal(here.get(name)) != literal(there.get(name)):
                return msg(
                    "{variable} was {first} after one call and {second} after another",
                    variable=path.format(name),
                    first=_short(one),
                    second=_short(two),
                )
    return msg("the two calls left the node in different states")


def _short(text: str) -> str:
    return text if len(text) <= VALUE_CHARS_MAX else text[: VALUE_CHARS_MAX - 1] + "…"


# Other processes


def other_processes(
    jobs: Sequence[tuple[Any, Sequence[Step]]], hash_seeds: Sequence[str] = HASH_SEEDS
) -> list[list[list[Outcome]]]:
    """For each hash seed, from a fresh Python, and for each job (a factory and its steps) the outcomes.

    The outcomes hold stand-ins. An outcome is empty if its step uses a class that the factory's code never mentions.
    NoSource if the code cannot be brought there, or if a process does not answer.
    """
    Classes(*(factory for factory, _steps in jobs))  # numbers the classes that share a name
    lines = [{"code": shipped(factory), "steps": [pack(dict(s)) for s in steps]} for factory, steps in jobs]
    package = str(Path(__file__).resolve().parents[2])
    path = os.pathsep.join([package, *filter(None, sys.path)])
    command = [sys.executable, "-c", "from faultlab.sim.audit import answer; answer()"]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL, "text": True}
    started: list[subprocess.Popen[str]] = []
    try:
        for seed in hash_seeds:
            environment = {**os.environ, "PYTHONHASHSEED": seed, "PYTHONPATH": path}
            started.append(subprocess.Popen(command, env=environment, **pipes))  # type: ignore[call-overload]
        texts = [process.communicate(json.dumps(lines), timeout=ANSWER_SECONDS_MAX)[0] for process in started]
        answers = [json.loads(base64.b64decode(text.splitlines()[-1])) for text in texts]
        return [[[unpack(outcome, trusted=True) for outcome in job] for job in answer] for answer in answers]
    except (OSError, subprocess.TimeoutExpired, ValueError, IndexError) as error:
        raise NoSource(msg("the process didn't respond ({exception})", exception=type(error).__name__)) from error
    finally:
        for process in started:
            process.kill()
            process.wait()


def answer() -> None:
    """Such a process: read the code and the steps from standard input, write the outcomes."""
    outcomes = []
    for job in json.load(sys.stdin):
        # A dataclass looks for its module in `sys.modules`.
        module = sys.modules["__shipped__"] = ModuleType("__shipped__")
        exec(compile(job["code"], "<shipped>", "exec"), vars(module))
        host = Host(module.shipped_factory)
        steps = [unpack(data, host.classes) for data in job["steps"]]
        outcomes.append([pack({} if has_stand_ins(step) else host.step(step)) for step in steps])
    # The nodes may print: what counts is the last line.
    print()
    print(base64.b64encode(json.dumps(outcomes).encode()).decode())
