"""Copying a large field after each handler, at the cost of what changed instead of its size.

A handler may have changed anything, so a `Tracker` still looks at the whole field, but in C. It finds the items that
were added, replaced, or removed by their identity (`sim/splices.py`), and those that were changed in place with a
`Probe`. Only those are copied, and the result is a `Version` (`sim/versions.py`).
"""

import gc
import itertools
from collections import defaultdict
from collections.abc import Iterator, KeysView, Mapping
from dataclasses import dataclass

from faultlab.sim import matching, shapes
from faultlab.sim.parts import Unsupported, attributes_of, slots_of
from faultlab.sim.plain import ATOMS, Plain, Visited, copied, copied_key
from faultlab.sim.splices import Splice, catch_up, ids
from faultlab.sim.text import fingerprint
from faultlab.sim.versions import Edit, Items, Traits, Version

LARGE = 128  # a value with fewer items, counting nested ones, is cheaper to copy whole
LOOK_EVERY = 64  # copies between searches for large fields, so that small simulations don't pay for them
PROBE_ENTRIES_MAX = 16  # the entries that share a probe, and so have to be copied to learn which of them changed
# A list is stored whole after edits that amount to this fraction of it, which bounds the time to read a version.
EDITS_MAX = 1 / 32
_END = [object()]  # its item separates the contents of one object from those of the next

Own = tuple[dict[str, Plain], dict[str, Plain]]  # see `Visited`


def is_large(copy: Plain) -> bool:
    count, pending = 0, [copy]
    while pending and count < LARGE:
        value = pending.pop()
        if shapes.shape(type(value)) != shapes.LEAF:
            items = shapes.split(value)[1]
            count += len(items)
            pending += items
    return count >= LARGE


@dataclass(slots=True, eq=False)
class Entry:
    """An item that isn't immutable. Unless a probe covers it, it's copied or tracked after every handler."""

    fingerprint: str = ""
    tracker: Tracker | None = None
    probe: Probe | None = None


class Probe:
    """Notices a change to any of the mutable objects in some entries, by what those objects refer to."""

    def __init__(self) -> None:
        self.entries: list[Entry] = []
        self._objects: list[object] = []
        self._key_views: list[KeysView[object]] = []  # the garbage collector skips keys that are strings
        # Holding on to the contents keeps their IDs from being reused.
        self._referents: list[object] = []
        self._keys: list[object] = []

    @staticmethod
    def can_see(value: object) -> bool:
        """False if an object can change while its references stay the same, as when a value moves to an empty slot."""
        slots = slots_of(type(value))
        return not isinstance(value, bytearray | itertools.count) and slots.keys() <= attributes_of(value, slots).keys()

    def add(self, entry: Entry, objects: list[object]) -> None:
        objects = objects + [object.__getattribute__(one, "__dict__") for one in objects if type(one).__dictoffset__]
        separated = [item for one in objects for item in (one, _END)]
        key_views = [dict.keys(one) for one in objects if isinstance(one, dict)]
        self.entries.append(entry)
        self._objects += separated
        self._key_views += key_views
        self._referents += gc.get_referents(*separated)
        self._keys += itertools.chain.from_iterable(key_views)

    def is_unchanged(self) -> bool:
        if ids(gc.get_referents(*self._objects)) != ids(self._referents):
            return False
        return ids(list(itertools.chain.from_iterable(self._key_views))) == ids(self._keys)


class Copier:
    """What the trackers of one field share."""

    def __init__(self, own: Own | None) -> None:
        self._own = own
        self.traits = Traits()

    def copy(self, item: Plain, depth: int, is_key: bool) -> tuple[Plain, Visited]:
        visited = Visited()
        visited.own = self._own
        copy = copied_key(item, depth, visited) if is_key else copied(item, depth, visited)
        if visited.typed:
            self.traits.has_objects = True
            self.traits.has_defaultdict |= any(isinstance(one, defaultdict) for one in visited)
        return copy, visited


class Column:
    """Tracks a container's keys or its items. The three lists have an element for each."""

    def __init__(self, copier: Copier, depth: int, are_keys: bool) -> None:
        self._copier, self._depth, self._are_keys = copier, depth, are_keys
        self._originals: list[Plain] = []
        self._copies: list[Plain] = []
        self._entries: list[Entry | None] = []
        self._ids = bytearray()
        self._probes: list[Probe] = []
        self._unprobed: set[Entry] = set()
        self._edited = 0  # the number of edits and new items since the list was stored whole
        self.is_nested = False
        self.items = Items([], (), 0)

    @property
    def is_flat(self) -> bool:
        return not (self._probes or self._unprobed)

    def update(self, now: list[Plain]) -> Items:
        """Return the current version of the list, which is the previous object if nothing has changed."""
        splices = catch_up(self._ids, now)
        if not splices and self.is_flat:
            return self.items
        edits: list[Edit] = []
        for probe in [probe for probe in self._probes if not probe.is_unchanged()]:
            self._drop(probe)
        suspects = set(self._unprobed)
        for splice in splices:
            edits += self._splice(splice, now, suspects)
        for position in self._positions(suspects):
            if self._refresh(position, may_probe=True):
                edits.append((position, position + 1, [self._copies[position]]))
        if edits:
            self.items = self._next_version(edits)
        return self.items

    def _next_version(self, edits: list[Edit]) -> Items:
        last, size = self.items, len(self._copies)
        if type(last.source) is list and edits[0][0] == last.size and len(edits) == 1:
            last.source.extend(edits[0][2])  # earlier versions don't read past their own size
            return Items(last.source, (), size)
        self._edited += sum(1 + len(new) for _start, _stop, new in edits)
        if self._edited <= EDITS_MAX * size:
            return Items(last, tuple(edits), size)
        self._edited = 0
        return Items(self._copies[:], (), size)

    def _splice(self, splice: Splice, now: list[Plain], suspects: set[Entry]) -> Iterator[Edit]:
        start, removed, added = splice
        # A replacement often equals the item before it, as when a handler reads the disk, so the two are compared.
        paired_end = start + min(removed, added)
        paired = slice(start, paired_end)
        self._originals[paired] = now[paired]
        entries = set(filter(None, self._entries[paired]))
        self._release(entries, suspects)
        if 0 < len(entries) == paired_end - start and matching.same(now[paired], self._copies[paired]):
            self._unprobed |= entries
        else:
            for position in range(start, paired_end):
                if self._refresh(position, may_probe=False):
                    yield position, position + 1, [self._copies[position]]
        if removed == added:
            return
        stop, new = start + removed, now[paired_end : start + added]
        self._release(set(filter(None, self._entries[paired_end:stop])), suspects)
        self._originals[paired_end:stop] = new
        self._copies[paired_end:stop] = new
        self._entries[paired_end:stop] = [None] * len(new)
        for position, item in enumerate(new, paired_end):
            if type(item) not in ATOMS:
                self._refresh(position, may_probe=False)
        yield paired_end, stop, self._copies[paired_end : start + added]

    def _refresh(self, position: int, may_probe: bool) -> bool:
        """Bring the copy of one item up to date, and return whether it changed."""
        item, old, entry = self._originals[position], self._copies[position], self._entries[position]
        if entry and entry.tracker and entry.tracker.fits(item):
            self._unprobed.add(entry)
            self._copies[position] = entry.tracker.update(item)
            return self._copies[position] is not old
        copy, visited = self._copier.copy(item, self._depth, self._are_keys)
        if copy is item and (old is item or type(item) in ATOMS or self._are_keys or not is_large(item)):
            self._copies[position], self._entries[position] = copy, None
            self._unprobed.discard(entry)
            return copy is not old
        entry = self._entries[position] = entry or Entry()
        self._unprobed.add(entry)
        text = fingerprint(copy, dict_order=True)
        if text == entry.fingerprint:
            if may_probe and all(map(Probe.can_see, visited)):
                self._probe(entry, visited)
            return False
        entry.fingerprint, entry.tracker = text, None
        if old is not item and not self._are_keys and is_large(copy):
            entry.fingerprint, entry.tracker = "", Tracker(copy, self._copier, self._depth)
            copy, self.is_nested = entry.tracker.update(item), True
        self._copies[position] = copy
        return True

    def _positions(self, entries: set[Entry]) -> list[int]:
        """Find some entries. They're usually the latest ones, so scan from the end."""
        if not entries:
            return []
        matches = map(entries.__contains__, reversed(self._entries))
        return list(itertools.islice(itertools.compress(reversed(range(len(self._entries))), matches), len(entries)))

    def _probe(self, entry: Entry, objects: list[object]) -> None:
        if not self._probes or len(self._probes[-1].entries) == PROBE_ENTRIES_MAX:
            self._probes.append(Probe())
        entry.probe = self._probes[-1]
        entry.probe.add(entry, objects)
        self._unprobed.remove(entry)

    def _drop(self, probe: Probe) -> None:
        self._probes.remove(probe)
        self._unprobed.update(probe.entries)
        for entry in probe.entries:
            entry.probe = None

    def _release(self, entries: set[Entry], suspects: set[Entry]) -> None:
        """Stop watching some entries, because their items have left the list."""
        for entry in entries:
            if entry.probe:
                self._drop(entry.probe)
        self._unprobed -= entries
        suspects -= entries


class Tracker:
    """Tracks a container or object. `template` is an earlier copy of it, and `depth` is as for `copied`."""

    def __init__(self, template: Plain, copier: Copier, depth: int = 0) -> None:
        self._template, self._traits = template, copier.traits
        self._keys = Column(copier, depth + 1, are_keys=True)
        self._items = Column(copier, depth + 1, are_keys=shapes.shape(type(template)) == shapes.SET)
        self._version: Version | None = None
        self._traits.has_objects |= type(template) not in (list, tuple, dict, set)
        self._traits.has_defaultdict |= isinstance(template, defaultdict)

    def fits(self, value: Plain) -> bool:
        return shapes.same_class(value, self._template)

    def update(self, value: Plain) -> Version:
        """Return the value's current version, which is the previous object if nothing has changed.

        If the value can't be copied, this raises `Unsupported`, and the tracker can't be used again."""
        now_keys, now_items = shapes.split(value)
        keys = None if now_keys is None else self._keys.update(now_keys)
        items = self._items.update(now_items)
        last = self._version
        if last is None or keys is not last.keys or items is not last.items:
            column = self._items
            last = self._version = Version(self._template, keys, items, self._traits, column.is_nested, column.is_flat)
        return last


class LargeFields:
    """The trackers of the fields in a node's `self`, or on its disk, that have grown large."""

    def __init__(self) -> None:
        self.trackers: dict[str, Tracker] = {}
        self._copy_count = 0

    def count_copy(self) -> bool:
        """Note that something was copied whole, and return whether it's time to call `track`."""
        self._copy_count += 1
        return self._copy_count % LOOK_EVERY == 0

    def track(self, copies: Mapping[str, Plain], own: Own | None = None) -> None:
        """Start to track the large ones among these fields."""
        for name, copy in copies.items():
            if name not in self.trackers and type(copy) is not Version and is_large(copy):
                self.trackers[name] = Tracker(copy, Copier(own))

    def versions(self, fields: Mapping[str, Plain]) -> dict[str, Version]:
        """Return the versions of the tracked fields. The caller copies the rest, and so reports unsupported values."""
        versions = {}
        for name in list(self.trackers):
            if type(fields.get(name)) is Version:  # a value on the disk that the handler didn't touch
                continue
            tracker = self.trackers.pop(name)  # it stays out if its update fails
            if name in fields and tracker.fits(fields[name]):
                try:
                    versions[name] = tracker.update(fields[name])
                except Unsupported, ValueError:  # an integer can be too long for a fingerprint
                    continue
                self.trackers[name] = tracker
        return versions
