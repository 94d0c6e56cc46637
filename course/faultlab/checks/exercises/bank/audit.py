"""The specification of `audit_line` (capstone, task 3), which follows PCI DSS 4.0, sections 3.4.1 and 10.2.2."""

import random
import re
from collections.abc import Iterator
from typing import ClassVar

from faultlab._compat import retired_names
from faultlab.checks.judging import EVERY_RULE, Result, Spec, operation, register_spec
from faultlab.i18n import N_, _

__getattr__ = retired_names(__name__)

USUAL = {"when": "2027-03-01T09:30:00Z", "who": "ann", "what": "read", "object": "account 8812", "result": "done",
         "from": "10.0.4.7", "note": ""}  # fmt: skip
BREAKS = ("\r\n", *"\n\r\v\f\x1c\x1d\x1e\x85\u2028\u2029")
CARD = re.compile(rf"\d(?:[- {''.join(BREAKS)}]*\d){{12,18}}")
TEXTS = ('Zoë said "it\'s  <50%"; a|b, c=d', "order 123456789012, о. петров", "C:\\2027.03.01.093000.csv", "no, " * 70)
FORMATS = (*TEXTS, "first{0}second{0}{0}third", "{1}", "lost {1} today{0}call", "PAN{1}exp", "{1}, {2}, or {3}")


def call(**changes: str) -> str:
    return f"audit_line({USUAL | changes})"


@register_spec
class AuditLine(Spec):
    topic = "audit"
    objects = ("audit_line",)
    rules: ClassVar = {
        "fields": N_("Rule 1: The line includes every value verbatim"),
        "cards": N_("Rule 2: Card numbers are masked in every field"),
        "lines": N_("Rule 3: Each event takes exactly one line"),
    }
    examples: ClassVar = {
        "fields": [call(), *(call(note=text) for text in TEXTS)],
        "cards": [
            call(object="card 4111111111111111"),
            "\n".join(call(**{field: "4929317560428853"}) for field in USUAL),
            call(who="PAN6304000000000000123exp", note="use 5555 5555 5555 4444, not 3782-822463-10005"),
            call(note="2200 1234\r\n56789"),
            call(note="4111 1111 \n1111 1111"),
        ],
        "lines": ["\n".join(call(**{field: "first\nsecond\rthird\u2028fourth"}) for field in USUAL)],
    }
    _added_in: ClassVar = {("cards", 4): 2}

    @operation("audit_line({event})")
    def audit_line(self, result: Result, event: dict[str, str]) -> None:
        cards = [card for value in event.values() for card in CARD.finditer(value)]
        multiline = [value.splitlines() for value in event.values() if len(value.splitlines()) > 1]
        line = self.value_of(["cards"] * bool(cards) + ["lines"] * bool(multiline) + ["fields"], result)
        # A line that says nothing would satisfy rules 2 and 3 for free.
        if not isinstance(line, str) or sum(value.lower() in line.lower() for value in event.values() if value) < 3:
            self.require(
                EVERY_RULE, False, _("Expected a string with the event's values, but your code {did}.", did=result)
            )
        if len(line.splitlines()) > 1 or any(parts[0] in line for parts in multiline):
            self.expect("lines", len(line.splitlines()), 1, what=_("Number of lines"), keep_going=True)
        for field, value in event.items():
            for piece in map(str.strip, CARD.sub("\n", value).splitlines()):
                missing = _('The line is missing {text} from "{field}".', text=repr(piece), field=field)
                self.require("fields", piece in line, missing, keep_going=True)
        runs = [re.sub(r"\D", "", run) for run in re.findall(r"\d(?:[ -]?\d)*", line)]
        for card in cards:
            self._masked(card, line, runs)
        if long := next((run for run in runs if len(run) >= 13), None):
            self.require("cards", False, _("The line contains {digits}, which reads as a card number.", digits=long))

    def _masked(self, typed: re.Match[str], line: str, runs: list[str]) -> None:
        """A masked card may keep its separators, and any character can stand in for an asterisk."""
        card, before = re.sub(r"\D", "", typed[0]), typed.string[: typed.start()]
        rules = ["cards", "lines", "fields"] if len(typed[0].splitlines()) > 1 else ["cards"]
        message = _("Expected asterisks followed by {last}, the end of card {card}.", last=card[-4:], card=card)
        self.require([*rules, "fields"], card[-4:] in re.sub("[ -]", "", line), message)
        self.require("cards", not before or before + card[-4:] not in line or card.startswith(card[-4:]), message)
        too_much = any(run in card and len(run) > (6 if card.startswith(run) else 4) for run in runs)
        message = _("The line shows more of card {card} than its first six and last four digits.", card=card)
        self.require(rules, not too_much and card not in re.sub(r"[^\d*]", "", line), message)

    def generate(self, rng: random.Random) -> Iterator[str]:
        def card(separators: list[str]) -> str:
            first, *digits = rng.choices("0123456789", k=rng.randint(13, 19))
            return first + "".join(rng.choice(separators) + digit for digit in digits)

        for field in rng.sample(list(USUAL), 3):
            cards = [card(rng.choice([[""], ["", "", " ", "-"], [""] * 9 + [rng.choice(BREAKS)]])) for _n in range(3)]
            yield call(**{field: rng.choice(FORMATS).format(rng.choice(BREAKS), *cards)})
