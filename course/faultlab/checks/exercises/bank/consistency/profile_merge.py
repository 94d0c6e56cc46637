"""The specification of `merge`, which resolves conflicts between two versions of a profile (capstone, task 4)."""

import itertools
import random
from collections.abc import Iterator, Sequence
from typing import Any, ClassVar

from faultlab.checks.judging import EVERY_RULE, Result, Spec, Trial, operation
from faultlab.checks.judging.specs.hard_cases import HardCases, Isolation
from faultlab.checks.judging.specs.spec import show
from faultlab.i18n import N_, _

Profile = dict[str, dict[str, Any]]

RANKS = ("system", "user", "admin")  # lowest first
VALUES: dict[str, list[Any]] = {
    "language": ["en", "ru", "de", ""],
    "phone": ["+1 555 0100", "+1 555 0199", None],
    "limit": [500, 1000, 2000, 0],
    "address": ["1 Main St", "9 Elm St"],
}
# Ties, fractions of a second, 9 against 10 (which sort differently as strings), and a gap that dwarfs any rank.
TIMES_S = (0.0, 1.0, 5.1, 5.2, 9.0, 10.0, 4e9)
_ODD_FIELDS = ("", "limit", "Limit", "limit ", "value", "by", "at_s", "_id", "a.b", "7", "007", "язык")
# Neighbors are equal after rounding, or once they're added to a multiple of a rank.
_CLOSE_TIMES_S = (0, 1e-9, 0.3, 0.1 + 0.2, 99.5, 100, 86_399.0, 86_401.0, 1.8e9, 1.8e9 + 1e-6, 1.8e12, 1.8e18)
# Some of these have the same length, hash, magnitude, or truth value, or match after normalization or truncation.
_ODD_VALUES = (
    *(None, "", " ", "en", "EN", "en ", "ne", "é", "e\u0301", "ю", "07", "7", "x" * 70 + "1", "x" * 70 + "2"),
    *(0, 1, -1, -2, 0.3, 0.1 + 0.2, 2**53, 2**53 + 1),
)
_SAME_AS_TEXT = (None, "None", "null", 0, "0", 500, "500", 1.5, "1.5")
_DIVERGES = N_("On a tie, your result depends on the argument order, so the two regions never converge.")


def _profile(**fields: tuple[Any, str, float]) -> Profile:
    return {name: {"value": value, "by": by, "at_s": at_s} for name, (value, by, at_s) in fields.items()}


def _both_ways(left: Profile, right: Profile) -> str:
    return f"merge({left}, {right})\nmerge({right}, {left})"


def _priority(entry: dict[str, Any]) -> tuple[int, float]:
    return RANKS.index(entry["by"]), entry["at_s"]


_TIE = _both_ways(_profile(language=("ru", "user", 5.0)), _profile(language=("en", "user", 5.0)))
_TIED_VALUES = (
    ("language", "ru", "en"),
    ("phone", None, "+1 555 0100"),
    ("phone", "", None),
    ("limit", 0, 500),
    ("limit", 500, "500"),
)


def _check_ties(t: Trial) -> None:
    """Check rule 4: the result of a tie doesn't depend on the argument order."""
    for field, *values in _TIED_VALUES:
        t.log.clear()
        results = []
        for order in (values, values[::-1]):
            left, right = (_profile(**{field: (value, "user", 5.0)}) for value in order)
            t.log.append([f"merge({left}, {right})", ""])
            results.append(t.quietly(t.objects[0], "", left, right))
            t.log[-1][1] = show(results[-1])
        if results[0] != results[1]:
            t.fail(_(_DIVERGES))


class ProfileMerge(Spec):
    topic = "consistency"
    objects = ("merge",)
    rules: ClassVar = {
        "devices": N_("Every field is kept, and the later edit wins"),
        "ranks": N_("Rule 2: A higher-ranked source wins, even if its edit is older"),
    }
    examples: ClassVar = {
        "devices": [
            _both_ways(_profile(language=("ru", "user", 5.0)), _profile(limit=(500, "user", 4.0))),
            _both_ways(_profile(language=("ru", "user", 5.1)), _profile(language=("en", "user", 5.2))),
            _both_ways(
                _profile(limit=(500, "user", 0.0), phone=(None, "user", 3.0)),
                _profile(limit=(0, "user", 2.0), phone=("+1 555 0100", "user", 1.0)),
            ),
            _TIE,
            _both_ways({}, _profile(language=("ru", "user", 5.0))),
            "forbid_changes()\n" + _both_ways(_profile(limit=(500, "user", 1.0)), _profile(limit=(900, "user", 2.0))),
        ],
        "ranks": [
            _both_ways(_profile(limit=(500, "admin", 3.0)), _profile(limit=(2000, "user", 8.0))),
            _both_ways(_profile(language=("en", "system", 4e9)), _profile(language=("ru", "user", 2.0))),
            _both_ways(
                _profile(limit=(500, "admin", 3.0), language=("en", "user", 1.0)),
                _profile(limit=(1000, "admin", 8.0), language=("ru", "user", 5.0)),
            ),
        ],
    }
    _isolation = Isolation("devices", per_batch=12)
    _hard_cases = (
        HardCases("_odd_entries", 12),
        HardCases("_many_fields", 1),
        HardCases("_ties", 1),
        HardCases("_lookalike_ties", 1),
    )
    prelude = """
from copy import deepcopy

def merge_both_ways(one, other):
    return merge(deepcopy(one), deepcopy(other)), merge(other, one)
"""

    @operation("merge({one}, {other})", shrink=["one", "other"])
    def merge(self, result: Result, one: Profile, other: Profile) -> None:
        only_user = all(entry["by"] == "user" for entry in (*one.values(), *other.values()))
        suspects = ["devices"] if only_user else ["ranks", "devices"]  # the rules that a wrong result could break
        merged = self.value_of(suspects, result)
        if not isinstance(merged, dict):
            self.require(EVERY_RULE, False, _("Expected merge to return a dict, got {got}.", got=show(merged)))
        for field in one | other:
            entries = [version[field] for version in (one, other) if field in version]
            winners = [entry for entry in entries if _priority(entry) == max(map(_priority, entries))]
            ranks_differ = len({entry["by"] for entry in entries}) > 1
            # With a falsy value, a wrong result may come from a truthiness test instead of the ranks.
            rules = ["ranks"] if ranks_differ and all(entry["value"] for entry in entries) else suspects
            self._expect_entry(rules, merged, field, entries, winners)
        extra = [field for field in merged if field not in one | other]
        self.require(suspects, not extra, _("The result has fields that neither version has: {got}.", got=show(extra)))

    @operation("merge_both_ways({one}, {other})", shrink=["one", "other"])
    def _merge_both_ways(self, result: Result, one: Profile, other: Profile) -> None:
        first, second = self.value_of("devices", result)
        self.merge(Result(value=first), one, other)
        self.require("devices", first == second, _(_DIVERGES))

    def _expect_entry(self, rules: list[str], merged: Any, field: str, entries: list[Any], winners: list[Any]) -> None:
        """Require the merged `field` to be one of `winners`, the `entries` that tie for the highest priority."""
        if merged.get(field) in winners:
            self.require(rules, True, "")
            return
        if field not in merged:
            text = N_("The field {field} is missing from the result. Expected {expected}.")
            message = _(text, field=show(field), expected=show(winners[0]))
        else:
            if merged[field] not in entries:
                why = _("A field must keep one of its original entries, unchanged.")
            elif merged[field]["by"] != winners[0]["by"]:
                why = _('"{winner}" outranks "{loser}".', winner=winners[0]["by"], loser=merged[field]["by"])
            else:
                why = _("Both entries have the same rank, so the later one wins.")
            text = N_("Wrong entry for {field}: expected {expected}, got {got}. {why}")
            message = _(text, field=show(field), expected=show(winners[0]), got=show(merged[field]), why=why)
        self.require(rules, False, message, keep_going=True)

    def generate(self, rng: random.Random) -> Iterator[str]:
        def version(sources: list[str]) -> Profile:
            fields = rng.sample(list(VALUES), rng.choice([0, 1, 2, 3, 3, 4, 4]))
            return _profile(**{f: (rng.choice(VALUES[f]), rng.choice(sources), rng.choice(TIMES_S)) for f in fields})

        for sources in (["user"], list(RANKS)):
            yield self.line("merge", rng, one=version(sources), other=version(sources))

    def _odd_entries(self, rng: random.Random) -> Iterator[str]:
        for sources in (["user"], [rng.choice(RANKS)], RANKS):
            one: Profile = {}
            other: Profile = {}
            for field in rng.sample(_ODD_FIELDS, 8):
                position = rng.randrange(len(_CLOSE_TIMES_S))
                values = rng.sample(_ODD_VALUES, 2)
                for age, version in enumerate(rng.sample([one, other], rng.choice([1, 2, 2, 2]))):
                    at_s = _CLOSE_TIMES_S[position - age]  # the first and the last are neighbors too
                    entry = [("value", rng.choice(values)), ("by", rng.choice(sources)), ("at_s", at_s)]
                    version[field] = dict(rng.sample(entry, 3))
            yield self.line("merge", rng, one=one, other=other)

    def _many_fields(self, rng: random.Random) -> Iterator[str]:
        one, other = ({f"f{n}": (n, "user", rng.randrange(9)) for n in range(at, at + 600)} for at in (0, 450))
        yield self.line("merge", rng, one=_profile(**one), other=_profile(**other))

    def _ties(self, rng: random.Random, values: Sequence[object] = _ODD_VALUES) -> Iterator[str]:
        for pair in itertools.combinations(values, 2):
            by, at_s = rng.choice(RANKS), rng.choice(TIMES_S)
            one, other = (_profile(note=(value, by, at_s)) for value in pair)
            if rng.random() < 0.2:
                one |= _profile(limit=(500, by, rng.choice(TIMES_S)))
            yield self.line("_merge_both_ways", rng, one=one, other=other)
        # Several ties in one call, with the fields in different orders.
        for _call in range(4):
            orders = (rng.sample(list(VALUES), len(VALUES)) for _version in range(2))
            one, other = (_profile(**{field: (rng.choice(values), "user", 5.0) for field in order}) for order in orders)
            yield self.line("_merge_both_ways", rng, one=one, other=other)

    def _lookalike_ties(self, rng: random.Random) -> Iterator[str]:
        return self._ties(rng, _SAME_AS_TEXT)
