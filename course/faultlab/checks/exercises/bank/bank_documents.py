"""Parses the architecture, runbook, and test plan, and lists the gaps in each. Their quality is graded manually.

A document that can't be parsed at all raises `ValidationError`.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from faultlab.checks.judging.schema import (
    ValidationError,
    anything,
    at,
    choice,
    invalid,
    list_of,
    map_of,
    optional,
    record,
    string,
)
from faultlab.i18n import N_, _, number

REGIONS = ("us-east-1", "us-west-2")
BOTH = "both"
CHANNEL, SERVICE, STORE, OUTSIDE = KINDS = ("channels", "services", "stores", "outside")
PARTS_MAX, NAME_CHARS_MAX, TEXT_CHARS_MAX = 25, 30, 160

STEPS = ("detection", "response", "rollback")
STEP_GAPS = {
    "who": N_('The step "{what}" needs an "owner".'),
    "check": N_('The step "{what}" needs "verify": how to confirm that it worked.'),
    "else": N_('The step "{what}" needs "on_failure": what to do if it fails.'),
}
RECIPIENTS = ("staff", "customers", "regulator")

TESTS = ("unit", "integration", "chaos", "performance")
TEST_GAPS = {
    "expect": N_('The test "{what}" needs an "expected" result.'),
    "measure": N_('The test "{what}" needs a "measurement".'),
    "stop": N_('The test "{what}" needs "abort": who or what stops it, and when.'),
}

# Internal key -> the key that learners write. Earlier releases had them write the internal one, which still works.
KEYS = {
    OUTSIDE: "external",
    "what": "purpose",
    "response": "failover",
    "rollback": "failback",
    "do": "action",
    "who": "owner",
    "check": "verify",
    "else": "on_failure",
    "if": "condition",
    "fails": "fault",
    "expect": "expected",
    "measure": "measurement",
    "stop": "abort",
}


@dataclass(frozen=True)
class Part:
    """A part of the architecture. `calls` has the data that flow to each part that it calls; `regions` is empty for
    what is not the bank's."""

    name: str
    kind: str
    what: str = ""
    calls: Mapping[str, str] = field(default_factory=dict)
    regions: tuple[str, ...] = ()
    boundary: str = ""
    encryption: str = ""

    @property
    def is_ours(self) -> bool:
        return self.kind in (SERVICE, STORE)


@dataclass(frozen=True)
class Document:
    """What was found: `parts` of an architecture, or `entries` (texts by their key) for each section, and the gaps."""

    parts: Sequence[Part] = ()
    entries: Mapping[str, Sequence[Mapping[str, str]]] = field(default_factory=dict)
    gaps: Sequence[str] = ()


def public(key: str) -> str:
    """The key that learners write for an internal one."""
    return KEYS.get(key, key)


def _fields(path: str, value: Any, keys: Sequence[str]) -> dict[str, Any]:
    """A learner's dict, by its internal `keys`. A missing entry is None."""
    entry = record(
        {public(key): optional(anything, None) for key in keys}, renamed={k: KEYS[k] for k in keys if k in KEYS}
    )
    return dict(zip(keys, entry(value, path).values(), strict=True))


def text(where: str, value: Any) -> str:
    """A string, reduced to one line. None and `...` count as empty."""
    if value is None or value is ...:
        return ""
    return "".join(letter for letter in " ".join(string(value, where).split()) if letter.isprintable())


# ---------------------------------------------------------------- the architecture


def architecture_in(data: Any) -> Document | None:
    """The components of `ARCHITECTURE`, or None if it's still blank."""
    parts = []
    for kind, group in _fields("ARCHITECTURE", data, KINDS).items():
        path = at("ARCHITECTURE", public(kind))
        parts += [_part(kind, name, entry, at(path, name)) for name, entry in map_of(anything)(group, path).items()]
    if not any(part.what or part.calls or part.is_ours for part in parts):
        return None
    if len(parts) > PARTS_MAX:
        raise ValidationError(_("ARCHITECTURE has too many components: {n} (limit: {limit}). Combine some of them.",
                                n=number(len(parts)), limit=PARTS_MAX))  # fmt: skip
    twice = next((part.name for i, part in enumerate(parts) if part.name in [p.name for p in parts[:i]]), None)
    if twice is not None:
        raise ValidationError(_("ARCHITECTURE has two components named {name}. Rename one of them.", name=twice))
    return Document(parts, gaps=list(_gaps(parts)))


def _label(value: Any, path: str) -> str:
    """A description that's short enough for the diagram."""
    label = text(path, value)
    if len(label) > TEXT_CHARS_MAX:
        raise ValidationError(_("{path} is too long for the diagram. Length: {n} (limit: {limit}).", path=path,
                                n=number(len(label)), limit=TEXT_CHARS_MAX))  # fmt: skip
    return label


def _part(kind: str, name: str, value: Any, path: str) -> Part:
    name = text(path, name)
    if not 0 < len(name) <= NAME_CHARS_MAX:
        raise invalid(_("A component's name"), name, _("1 to {limit} characters", limit=NAME_CHARS_MAX))
    ours = ("region", "boundary") if kind in (SERVICE, STORE) else ()
    entry = _fields(path, value, ("what", *ours, *(["encryption"] if kind == STORE else []), "calls"))
    labels = {key: _label(entry.get(key), at(path, public(key))) for key in ("what", "boundary", "encryption")}
    calls = {text(path, callee): flow for callee, flow in map_of(_label)(entry["calls"], at(path, "calls")).items()}
    region = text(at(path, "region"), entry.get("region"))
    regions = choice({**{one: (one,) for one in REGIONS}, BOTH: REGIONS})(region, at(path, "region")) if region else ()
    return Part(name, kind, calls=calls, regions=regions, **labels)


def _gaps(parts: Sequence[Part]) -> Iterator[str]:
    """What is missing in each part, and then in the whole."""
    named = {part.name: part for part in parts}
    called = {callee for part in parts for callee in part.calls}
    for part in parts:
        if part.is_ours and not part.what:
            yield _('{part} needs a "purpose".', part=part.name)
        if part.is_ours and not part.regions:
            yield _('{part} needs a "region".', part=part.name)
        if part.is_ours and not part.boundary:
            yield _('{part} needs a security "boundary".', part=part.name)
        if part.kind == STORE and not part.encryption:
            yield _('{part} needs "encryption": how its data is encrypted, and who holds the keys.', part=part.name)
        for callee, flow in part.calls.items():
            if callee not in named:
                yield _("{part} calls {name}, but no component has that name.", part=part.name, name=callee)
            elif not flow:
                yield _("{part} calls {name}, but doesn't say what data it sends.", part=part.name, name=callee)
            elif {part.kind, named[callee].kind} in ({STORE, CHANNEL}, {STORE, OUTSIDE}):
                yield _('{part} calls {name} directly. Channels and third parties must reach stores through a service.',
                        part=part.name, name=callee)  # fmt: skip
        if not part.calls and part.name not in called:
            yield _("{part} isn't connected to any other component.", part=part.name)
    for region in REGIONS:
        for kind, told in (
            (SERVICE, N_("{region} needs at least one service.")),
            (STORE, N_("{region} needs at least one store.")),
        ):
            if not any(part.kind == kind and region in part.regions for part in parts):
                yield _(told, region=region)


# ---------------------------------------------------------------- the runbook and the tests


def runbook_in(data: Any) -> Document | None:
    """The steps, the approval and the messages of a `RUNBOOK`; None as long as nobody has written anything."""
    sections = _fields("RUNBOOK", data, (*STEPS, "approval", "messages"))
    entries = {name: _entries(at("RUNBOOK", public(name)), sections[name], ("do", *STEP_GAPS)) for name in STEPS}
    approval, messages = (
        _texts(at("RUNBOOK", name), sections.get(name), keys)
        for name, keys in (("approval", ("who", "if")), ("messages", RECIPIENTS))
    )
    if not any((*entries.values(), *approval.values(), *messages.values())):
        return None
    gaps = [gap for name in STEPS for gap in _entry_gaps(at("RUNBOOK", public(name)), entries[name], "do", STEP_GAPS)]
    if not approval["who"]:
        gaps.append(_("The approval has no owner. For an automatic failover, name whoever approves the policy."))
    if not approval["if"]:
        gaps.append(_('The approval needs a "condition": when a failover is allowed.'))
    both = people(approval["who"]) & {who for step in entries["response"] for who in people(step["who"])}
    if both:
        gaps.append(_("{who} both approves the failover and performs it. Name a separate approver, who can approve an "
                      "automatic failover in advance.", who=", ".join(sorted(both))))  # fmt: skip
    gaps += [_blank(at("RUNBOOK", "messages", name)) for name in RECIPIENTS if not messages[name]]
    return Document(entries=entries | {"approval": [approval], "messages": [messages]}, gaps=gaps)


def people(who: str) -> set[str]:
    """The people or roles that a text names."""
    return {name for part in re.split(r"[,;/&+]|\b(?:and|or|и|или)\b", who.lower()) if (name := part.strip())}


def tests_in(data: Any) -> Document | None:
    """The tests of each kind in `TESTS`; None as long as nobody has written anything."""
    sections = _fields("TESTS", data, TESTS)
    entries = {name: _entries(at("TESTS", name), sections.get(name), ("fails", *TEST_GAPS)) for name in TESTS}
    if not any(entries.values()):
        return None
    gaps: list[str] = []
    for name in TESTS:
        gaps += _entry_gaps(at("TESTS", name), entries[name], "fails", TEST_GAPS)
        for test in entries[name]:
            if test["expect"] and not re.search(r"\d", test["expect"]):
                gaps.append(_('The test "{what}" needs at least one number in "expected".', what=short(test["fails"])))
    return Document(entries=entries, gaps=gaps)


def _blank(path: str) -> str:
    return _("{path} isn't filled in yet.", path=path)


def _texts(where: str, value: Any, keys: Sequence[str]) -> dict[str, str]:
    return {key: text(at(where, public(key)), given) for key, given in _fields(where, value, keys).items()}


def _entries(where: str, value: Any, keys: Sequence[str]) -> list[dict[str, str]]:
    """The entries of a section; those in which nothing stands yet are left out."""
    found = list_of(lambda entry, path: _texts(path, entry, keys))(value, where)
    return [entry for entry in found if any(entry.values())]


def _entry_gaps(where: str, entries: Sequence[Mapping[str, str]], named: str, told: Mapping[str, str]) -> Iterator[str]:
    if not entries:
        yield _("{part} needs at least one entry.", part=where)
    for n, entry in enumerate(entries):
        if not entry[named]:
            yield _blank(at(where, n, public(named)))
        yield from (_(gap, what=short(entry[named]) or at(where, n)) for key, gap in told.items() if not entry[key])


def short(what: str) -> str:
    """The beginning of a text, by which its author knows it."""
    return what if len(what) <= 50 else f"{what[:50].rsplit(' ', 1)[0]}…"
