"""The learner's side of a world whose nodes run in another process. `nodes.RemoteNode` is the judge's side.

A round trip costs more than most handlers, so the judge sends the step it needs along with the steps it expects next.

    request     [node, version, packed step] for each step. A "start" step is complete; others have only "event"
                and "now_s". `version` counts the node's earlier steps, including those before a crash.
    response    [packed outcome, unchanged] for the first one or more steps. `unchanged` lists ["fields" or "disk",
                name] for each value that's the same as before the step, and the outcome has None in its place.
                Small, built-in data comes as an outcome of `sim/compact.py` instead of that pair.

If the judge guessed wrong, it asks for the same version again, which rolls back the node's state and random numbers.
"""

import marshal
import time
from collections.abc import Iterable, Sequence
from random import Random
from typing import Any

from faultlab.checks.runtime.shapes import _BUILT_IN, _marshaled, _pack_step, _unpack_step
from faultlab.sim import compact as sim_compact
from faultlab.sim import host
from faultlab.sim.codec import PACK_ROOM, pack, unpack
from faultlab.sim.host import Host, Outcome, Step
from faultlab.sim.limit import Watchdog
from faultlab.sim.text import fingerprint

STATE = ("fields", "disk")
_SMALL_TYPES = frozenset({type(None), bool, int, float, str})  # cheaper to send than to compare
# A guess must never be the reason that a response is too large or too late.
GUESSES_ROOM = 100_000
GUESSES_S = 0.1
_UNAMBIGUOUS_TYPES = _BUILT_IN - {bytes}  # marshal writes a bytearray as bytes
_SET_TAG = marshal.dumps(pack(set())[0], 2)  # the bytes that mark a set in packed, marshaled data

# The `_comparison_key` of each field and disk entry that isn't small.
Keys = dict[tuple[str, str], bytes | str]


def _pack_world_step(step: Step, room: list[int]) -> Any:
    """Pack a step, with its event apart from its time. Events repeat but times don't, so this helps caching."""
    if "fields" in step:
        return _pack_step(step, room)
    return {"event": _pack_step(step["event"], room), "now_s": step["now_s"]}


class WorldHost:
    def __init__(self, node_host: Host, *, _encoder: sim_compact.Encoder | None = None) -> None:
        self._encoder = _encoder or sim_compact.Encoder()
        self._decoder = sim_compact.Decoder()
        self._host = node_host
        self._events: sim_compact.Cache[str, Any] = sim_compact.Cache()
        # By node and version: a step with the node's state, the state of its random numbers, and what to compare
        # the next state with. That's its `Keys`, or its compact "fields" and "disk".
        self._versions: dict[str, dict[int, tuple[Step, Any, dict[Any, Any]]]] = {}

    def run(self, steps: Sequence[Any]) -> list[Any]:
        """Run the steps of a request, and return the response. Guesses stop at a failure or at a size or time limit."""
        results: list[Any] = []
        committed = set()
        room_left = GUESSES_ROOM
        deadline_s = time.monotonic() + GUESSES_S
        with Watchdog(lambda: self._host.running):
            for node, version, data in steps:
                if node not in committed:
                    committed.add(node)
                    self._commit(node, version)
                room = [PACK_ROOM]
                result, failed = self._run_step(self._versions[node], version, data, room)
                room_left -= PACK_ROOM - room[0]
                if room_left >= 0 or not results:
                    results.append(result)
                if failed or room_left < 0 or time.monotonic() > deadline_s:
                    break
        return results

    def _commit(self, node: str, version: int) -> None:
        """Make this the node's only version: the earlier steps happened, and any later ones didn't."""
        versions = self._versions.get(node, {})
        step, random_state, keys = versions.get(version, ({}, None, {}))
        if version + 1 in versions and random_state is not None:
            self._random_stream(step).setstate(random_state)
        self._versions[node] = {version: (step, random_state, keys)}

    def _random_stream(self, step: Step) -> Random:
        random = self._host.stream(step["stream"])
        assert random is not None
        return random

    def _unpack(self, data: Any) -> Any:
        if type(data) is not dict:
            return _unpack_step(data, self._host.classes)
        packed = data["event"]
        event = self._events.get(packed) if type(packed) is str else None  # safe to share: a handler gets a copy
        if event is None:
            event = _unpack_step(packed, self._host.classes)
            if type(packed) is str:
                self._events.add(packed, event)
        return {"event": event, "now_s": data["now_s"]}

    def _run_step(self, versions: dict[int, Any], version: int, data: Any, room: list[int]) -> tuple[Any, bool]:
        """Run one step from `version`, and save the next version. Return the encoded outcome and whether it failed."""
        before, random_state, keys = versions[version]
        received = self._unpack(data)
        step = {**before, **received}
        if "fields" in received:  # the node has just started, so there's no earlier state to compare with
            keys = {}
        outcome = host.guarded_step(self._host, step)
        if self._host.used_random or random_state is None:
            random_state = self._random_stream(step).getstate()
        if compact := self._encode_compact(outcome, step, keys, room):
            result, encoded_state = compact
            versions[version + 1] = step, random_state, encoded_state
            return result, False
        versions[version + 1] = step, random_state, keys
        try:
            if type(outcome) is not dict or outcome.keys() != {*STATE, "effects"}:
                return [pack(host.portable(outcome), room), []], True
            changes, unchanged, keys = _changes(outcome, step, keys)
            packed = pack({**changes, "effects": outcome["effects"]}, room)
            # Keep the state as the judge will see it. Packing changes nothing but the order of a set.
            packed_state = packed[:-2]  # without the last key and value, which are the effects
            has_set = _SET_TAG in marshal.dumps(packed_state, 2)
            state = unpack(packed_state, self._host.classes) if has_set else changes
        except Exception as error:
            failure = host.portable(host.failure("the outcome of a handler", error))
            return [pack(failure, [PACK_ROOM]), []], True
        step.update(restore(state, unchanged, step))
        versions[version + 1] = step, random_state, keys
        return [packed, unchanged], False

    def _encode_compact(
        self, outcome: Outcome, step: dict[str, Any], old_state: dict[Any, Any], room: list[int]
    ) -> tuple[dict[str, Any], dict[str, Any]] | None:
        """Update `step`, and return the compact outcome and the full encoded state. None if they can't be encoded."""
        try:
            fields, disk, effects = self._encoder.outcome(outcome)
        except ValueError:
            return None
        result = {"effects": effects.data}
        new_state = {"fields": fields.data, "disk": disk.data}
        for part in STATE:
            result[part] = sim_compact.changes(new_state[part], old_state.get(part))
        changed = [part for part in STATE if result[part] is not None]
        # As in `_run_step`, the node keeps its own objects unless a set needs the order that the judge will see.
        has_set = bool(changed) and sim_compact.has_set([result[part] for part in changed])
        for part in changed:
            if has_set:
                step[part] = self._decoder.state(result[part], step[part])
            else:
                before, after = step[part], outcome[part]  # [] marks a value that hasn't changed
                step[part] = {name: before[name] if item == [] else after[name] for name, item in result[part].items()}
        room[0] -= fields.size + disk.size + effects.size
        return result, new_state


def _changes(outcome: Outcome, before: Step, old_keys: Keys) -> tuple[Outcome, list[list[str]], Keys]:
    """Return the new state without its unchanged values, their names, and the keys for the next comparison."""
    changes, unchanged, keys = {}, [], {}
    for part in STATE:
        old = before[part]
        new = changes[part] = dict(outcome[part])
        for name, value in new.items():
            if type(value) in _SMALL_TYPES:
                continue
            # `==` would miss a change from 1 to True or in dict order, and a learner's `__eq__` can't be trusted.
            old_key = old_keys.get((part, name))
            key = keys[part, name] = old_key if old_key and value is old[name] else _comparison_key(value, old_key)
            if key == old_key:
                new[name] = None
                unchanged.append([part, name])
    return changes, unchanged, keys


def _comparison_key(value: Any, old_key: bytes | str | None) -> bytes | str:
    """Like `shapes.exact_key`, but it doesn't check the types again if the value hasn't changed."""
    try:
        if marshal.dumps(value, 2) == old_key:
            return old_key
    except ValueError:
        return fingerprint(value, dict_order=True)
    return _marshaled(value, _UNAMBIGUOUS_TYPES) or fingerprint(value, dict_order=True)


def restore(outcome: Outcome, unchanged: Iterable[Sequence[str]], before: Step) -> Outcome:
    """Fill in the values that a response left out. LookupError or ValueError if `unchanged` is invalid."""
    for part, name in unchanged:
        if part not in STATE or name not in outcome[part]:
            raise ValueError("only fields and disk entries can be unchanged")
        outcome[part][name] = before[part][name]
    return outcome
