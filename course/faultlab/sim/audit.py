"""Checks that handlers are deterministic: functions of the node's fields, its disk, and the event, and nothing else.

The model checker computes each step once and caches the outcome, which is sound only for deterministic handlers. The
audit reruns a sample of the search's steps to catch three common problems that a passing run would hide:

1. State outside `self`, such as a mutable class attribute, global variable, or default argument. Nodes share it, and
   it survives crashes. Rerunning the steps in another order exposes it.
2. Randomness or time that doesn't come from `ctx`, or iteration over a set, whose order depends on the process's hash
   seed. Rerunning a step immediately, or in two processes with other hash seeds, exposes it.
3. A dependence on a dict's insertion order, which the model checker ignores when it compares states. Rerunning a step
   with its dicts reversed exposes it. This isn't the node's fault, so `explore` searches again and tracks the order.

The audit misses problems that affect only steps outside the sample.
"""

import base64
import json
import os
import subprocess
import sys
from collections import deque
from collections.abc import Callable, Sequence
from pathlib import Path
from random import Random
from types import ModuleType
from typing import Any

from faultlab.sim.cluster import FIFO, Cluster
from faultlab.sim.codec import Classes, has_stand_ins, pack, unpack
from faultlab.sim.error_text import truncate
from faultlab.sim.host import HANDLERS, Host, Outcome, Step
from faultlab.sim.messages import msg
from faultlab.sim.plain import literal, rebuilt, shown
from faultlab.sim.shipping import NoSource, shipped
from faultlab.sim.state import visible
from faultlab.sim.text import fingerprint

SAMPLE_MAX = 300  # steps
VALUE_CHARS_MAX = 100
ANSWER_SECONDS_MAX = 20.0  # how long to wait for each extra process
# One extra seed isn't enough: a two-element set keeps its order under half of all seeds.
HASH_SEEDS = ("1729", "4104")
_SHIPPED = "__shipped__"  # the module that runs the nodes' code, which exists only in an extra process

# A node factory, some steps of its nodes, and their outcomes in this process.
Job = tuple[Any, list[Step], list[Outcome]]


def audit(cluster: Cluster, sample_max: int = SAMPLE_MAX) -> tuple[list[str], str, bool]:
    """Audit a searched cluster. Return the warnings, a reason, and whether a handler depends on a dict's order.

    The reason says why the steps couldn't be rerun in other processes, or is "" if that worked or wasn't tried. Nodes
    in the grader's sandbox are rerun there, and in extra processes if their stepper has an `elsewhere` method."""
    order_matters = False
    problems: list[str] = []
    jobs: list[Job] = []
    remote: list[tuple[Any, list[Step]]] = []
    for stepper, steps, recorded in _samples(cluster, sample_max):
        attributes_before = _class_attributes(stepper)
        problem = _check_reruns(stepper, steps, recorded)
        if not problem and not cluster.dict_order:
            problem = _check_dict_order(stepper, steps, fifo=cluster.network == FIFO)
            order_matters |= bool(problem)
        mutated = [name for name, text in _class_attributes(stepper).items() if attributes_before.get(name) != text]
        if mutated:
            problem = msg(
                "{attribute} is a class attribute, so all nodes share it and it survives crashes. Set it on "
                "self in on_start instead.",
                attribute=mutated[0],
            )
        if problem:
            problems.append(problem)
        elif isinstance(stepper, Host):
            jobs.append((cluster.factories[steps[0]["name"]], steps, stepper.steps(steps)))
        elif hasattr(stepper, "elsewhere"):
            remote.append((stepper, steps))
    # A browser can't start processes, and saying so on every result would tell the learner nothing.
    # An extra process mustn't start its own: if the nodes' module searches on import, that would never end.
    if problems or sys.platform == "emscripten" or _SHIPPED in sys.modules:
        return list(dict.fromkeys(problems)), "", order_matters
    try:
        return _check_hash_seeds(jobs, remote), "", False
    except NoSource as error:
        return [], str(error), False


def _samples(cluster: Cluster, sample_max: int) -> list[tuple[Any, list[Step], list[Outcome]]]:
    """Sample the search's steps, and return each stepper with its steps and their recorded outcomes."""
    # A move is a (node state, input) pair. Rerunning one that timed out would only time out again.
    moves = [move for move, result in cluster.moves.items() if "endless" not in result.outcome]
    if len(moves) > sample_max:
        moves = Random(0).sample(moves, sample_max)
    by_stepper: dict[int, tuple[Any, list[Step], list[Outcome]]] = {}
    for state_id, input_id in moves:
        stepper = cluster.stepper_of(input_id)
        _stepper, steps, outcomes = by_stepper.setdefault(id(stepper), (stepper, [], []))
        steps.append(cluster.step_of(state_id, input_id))
        outcomes.append(cluster.moves[state_id, input_id].outcome)
    return list(by_stepper.values())


def _class_attributes(stepper: Any) -> dict[str, str]:
    """Return the repr of each mutable container on the node's class, keyed by "Class.attribute"."""
    if not isinstance(stepper, Host) or stepper.kind is None:
        return {}
    return {
        f"{cls.__name__}.{name}": repr(value)
        for cls in stepper.kind.__mro__
        for name, value in vars(cls).items()
        if not name.startswith("__") and isinstance(value, list | dict | set | deque)
    }


def _check_reruns(stepper: Any, steps: Sequence[Step], recorded: Sequence[Outcome]) -> str:
    """Run each step twice in a row, then all of them in reverse order. Return a warning, or ""."""
    twice = stepper.steps([step for step in steps for _ in range(2)])
    forward = twice[::2]
    if mismatch := _first_mismatch(steps, forward, twice[1::2]):
        return msg(
            "{call} is nondeterministic: {difference}. Get the time and random numbers from ctx, and keep "
            "all state in self.",
            **mismatch,
        )
    backward = stepper.steps(steps[::-1])[::-1]
    if mismatch := _first_mismatch(steps, forward, recorded) or _first_mismatch(steps, forward, backward):
        return msg(
            "{call} depends on which handlers ran before it: {difference}. Look for shared state in a "
            "class attribute, global variable, or default argument.",
            **mismatch,
        )
    return ""


def _check_dict_order(stepper: Any, steps: Sequence[Step], fifo: bool) -> str:
    """Rerun the steps with the insertion order of every dict reversed. Return a warning, or ""."""
    originals, variants = [], []
    for step in steps:
        variant = {name: _reverse_dicts(part) for name, part in step.items()}
        if fingerprint(step, dict_order=True) != fingerprint(variant, dict_order=True):
            originals.append(step)
            variants.append(variant)
    expected, actual = stepper.steps(originals), stepper.steps(variants)
    if mismatch := _first_mismatch(originals, expected, actual, key=lambda outcome: _unordered_text(outcome, fifo)):
        return msg(
            "{call} depends on a dict's insertion order: {difference}. The model checker ignores that "
            "order, so sort the keys before you iterate.",
            **mismatch,
        )
    return ""


def _reverse_dicts(value: Any) -> Any:
    if type(value) is dict:
        return {key: _reverse_dicts(item) for key, item in reversed(value.items())}
    return value if type(value) is set else rebuilt(value, _reverse_dicts)


def _unordered_text(outcome: Outcome, fifo: bool) -> str:
    """Like `_text`, with the effects sorted. On a FIFO network, messages to the same node keep their order."""
    key = (lambda effect: literal(effect[:2])) if fifo else literal  # an effect starts with its kind and target
    return _text({**outcome, "effects": sorted(outcome.get("effects", ()), key=key)})


def _check_hash_seeds(jobs: Sequence[Job], remote: Sequence[tuple[Any, list[Step]]]) -> list[str]:
    """Rerun the steps in other processes, and return at most one warning. Raises NoSource if that isn't possible."""
    mismatches = []
    for stepper, steps in remote:
        expected = stepper.steps(steps)
        mismatches += [_first_mismatch(steps, expected, actual) for actual in stepper.elsewhere(steps)]
    if jobs and not any(mismatches):
        for results in other_processes([(factory, steps) for factory, steps, _expected in jobs]):
            for (_factory, steps, expected), actual in zip(jobs, results, strict=True):
                mismatches.append(_first_mismatch(steps, expected, actual))
    mismatch = next(filter(None, mismatches), None)
    if mismatch is None:
        return []
    warning = msg(
        "{call} behaves differently in another process: {difference}. A set's iteration order varies "
        "between processes, so sort it before you iterate.",
        **mismatch,
    )
    return [warning]


def _text(outcome: Outcome) -> str:
    if "error" in outcome:
        return str(outcome["error"])
    return literal({name: list(part) if name == "effects" else part for name, part in outcome.items()})


def _first_mismatch(
    steps: Sequence[Step], firsts: Sequence[Outcome], seconds: Sequence[Outcome], key: Callable[[Outcome], str] = _text
) -> dict[str, str]:
    """Find the first step whose two outcomes differ, and return the values for a warning's placeholders, or {}."""
    for step, first, second in zip(steps, firsts, seconds, strict=True):
        if second and key(first) != key(second):  # `second` is empty if another process couldn't run the step
            kind, *arguments = step["event"]
            text = truncate(", ".join(map(shown, arguments)), VALUE_CHARS_MAX)
            return {"call": f"{step['name']}.{HANDLERS[kind]}({text})", "difference": _difference(first, second)}
    return {}


def _difference(first: Outcome, second: Outcome) -> str:
    first_error, second_error = first.get("error"), second.get("error")
    if first_error != second_error:
        if not (first_error and second_error):
            return msg("one call succeeded and another failed with “{error}”", error=first_error or second_error)
        return msg("one call failed with “{first}” and another with “{second}”", first=first_error, second=second_error)
    if shown(first.get("effects")) != shown(second.get("effects")):
        values = _excerpts(first.get("effects"), second.get("effects"))
        return msg("one call had the effects {first} and another had {second}", **values)
    for part, path in (("disk", "ctx.disk[{!r}]"), ("fields", "self.{}")):
        first_state, second_state = visible(first.get(part, {})), visible(second.get(part, {}))
        for name in first_state | second_state:
            if literal(first_state.get(name)) != literal(second_state.get(name)):
                values = {"variable": path.format(name), **_excerpts(first_state.get(name), second_state.get(name))}
                return msg("{variable} was {first} after one call and {second} after another", **values)
    return msg("the two calls left the node in different states")


def _excerpts(first: Any, second: Any) -> dict[str, str]:
    return {"first": truncate(shown(first), VALUE_CHARS_MAX), "second": truncate(shown(second), VALUE_CHARS_MAX)}


def other_processes(
    jobs: Sequence[tuple[Any, Sequence[Step]]], hash_seeds: Sequence[str] = HASH_SEEDS
) -> list[list[list[Outcome]]]:
    """Run each (factory, steps) job in one new process per hash seed. The result is indexed by seed, job, and step.

    The outcomes hold stand-ins. An outcome is empty if its step uses a class that the factory's code never mentions.
    Raises NoSource if the code can't be sent, or if a process doesn't respond."""
    Classes(*(factory for factory, _steps in jobs))  # numbers the classes that share a name
    request = [{"code": shipped(factory), "steps": [pack(dict(step)) for step in steps]} for factory, steps in jobs]
    import_root = str(Path(__file__).resolve().parents[2])
    search_path = os.pathsep.join([import_root, *filter(None, sys.path)])
    command = [sys.executable, "-c", "from faultlab.sim.audit import answer; answer()"]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL, "text": True}
    processes: list[subprocess.Popen[str]] = []
    try:
        for seed in hash_seeds:
            environment = {**os.environ, "PYTHONHASHSEED": seed, "PYTHONPATH": search_path}
            processes.append(subprocess.Popen(command, env=environment, **pipes))  # type: ignore[call-overload]
        outputs = [process.communicate(json.dumps(request), timeout=ANSWER_SECONDS_MAX)[0] for process in processes]
        responses = [json.loads(base64.b64decode(output.splitlines()[-1])) for output in outputs]
        return [[[unpack(outcome, trusted=True) for outcome in job] for job in response] for response in responses]
    except (OSError, subprocess.TimeoutExpired, ValueError, IndexError) as error:
        raise NoSource(msg("the process didn't respond ({exception})", exception=type(error).__name__)) from error
    finally:
        for process in processes:
            process.kill()
            process.wait()


def answer() -> None:
    """Run a child of `other_processes`: read the jobs from stdin, and write their outcomes to stdout."""
    outcomes = []
    for job in json.load(sys.stdin):
        # A dataclass looks for its module in `sys.modules`.
        module = sys.modules[_SHIPPED] = ModuleType(_SHIPPED)
        exec(compile(job["code"], "<shipped>", "exec"), vars(module))
        host = Host(module.shipped_factory)
        steps = [unpack(data, host.classes) for data in job["steps"]]
        outcomes.append([pack({} if has_stand_ins(step) else host.step(step)) for step in steps])
    # The nodes may have printed something, so the parent reads only the last line.
    print()
    print(base64.b64encode(json.dumps(outcomes).encode()).decode())
