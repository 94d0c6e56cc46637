"""The released names of the `merge` checks, which now have a specification."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import permutations
from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.quantities import brief
from faultlab.i18n import _
from faultlab.legacy.checks import released

USER, ADMIN, SYSTEM = ("user", "admin", "system")
RANKS = (SYSTEM, USER, ADMIN)
FIELDS = {"language": ("en", "ru", "de"), "phone": ("+1 555 0100", "+1 555 0199"), "limit": (500, 1000, 2000)}
Entry = dict[str, Any]


def entry(value: Any, by: str, at_s: float) -> Entry:
    return {"value": value, "by": by, "at_s": at_s}


def _weight(one: Entry) -> tuple[int, float]:
    return RANKS.index(one["by"]), one["at_s"]


def _decided(t: Trial, field: str, got: Any, entries: Sequence[Entry]) -> None:
    """The entry that counts is left; of two with the same rank and time, either. Else the card names the rule."""
    expected = max(entries, key=_weight)
    if got not in entries:
        why = _("Each field of both versions keeps one of its entries, unchanged.")
    elif got["by"] != expected["by"]:
        why = _("An admin stands above a customer, and a customer above the system.")
    elif got["at_s"] != expected["at_s"]:
        why = _("Each field is decided for itself, and the later change stays.")
    else:
        return
    told = _("{field}: {got} is left; it should be {expected}.", field=field, got=brief(got), expected=brief(expected))
    t.fail(f"{told} {why}")


def _merged(t: Trial, versions: Sequence[dict[str, Entry]]) -> None:
    """All versions merged, in any order, have for each field the entry that counts."""
    fields = {field for version in versions for field in version}
    for order in permutations(versions):
        got = order[0]
        for other in order[1:]:
            got = t.call(t.objects[0], "", got, other)
            if not isinstance(got, dict):
                t.fail(_("merge returned {got}; it should be a profile.", got=brief(got)))
        for field in sorted(fields):
            _decided(t, field, got.get(field), [version[field] for version in versions if field in version])
        extra = [field for field in got if field not in fields]
        t.expect(not extra, _("The merged profile has fields that neither version has: {got}.", got=brief(extra)))


@released("consistency.devices")
def devices(t: Trial, schedule: Schedule) -> None:
    """The schedule: versions of a profile."""
    _merged(t, schedule or [{"limit": entry(1, USER, 1.0)}, {"phone": entry("2", USER, 2.0)}])


@released("consistency.ranks")
def ranks(t: Trial, schedule: Schedule) -> None:
    _merged(t, schedule or [{"limit": entry(1, ADMIN, 1.0)}, {"limit": entry(2, USER, 2.0)}])
