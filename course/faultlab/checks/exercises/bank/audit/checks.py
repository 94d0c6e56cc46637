"""The specification of `audit_line` (capstone, task 3), which follows PCI DSS 4.0, sections 3.4.1 and 10.2.2."""

import itertools
import random
import re
from collections.abc import Iterator, Sequence
from typing import ClassVar

from faultlab.checks.judging import EVERY_RULE, Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import HardCases, Isolation
from faultlab.i18n import N_, _

USUAL = {"when": "2027-03-01T09:30:00Z", "who": "ann", "what": "read", "object": "account 8812", "result": "done",
         "from": "10.0.4.7", "note": ""}  # fmt: skip
BREAKS = ("\r\n", *"\n\r\v\f\x1c\x1d\x1e\x85\u2028\u2029")  # everything that `str.splitlines` splits on
CARD = re.compile(rf"\d(?:[- {''.join(BREAKS)}]*\d){{12,18}}")  # 13 to 19 digits, with any separators
TEXTS = ('Zoë said "it\'s  <50%"; a|b, c=d', "order 123456789012, о. петров", "C:\\2027.03.01.093000.csv", "no, " * 70)
# Templates for a field's value: {0} is a line break, and {1} to {3} are card numbers.
FORMATS = (*TEXTS, "first{0}second{0}{0}third", "{1}", "lost {1} today{0}call", "PAN{1}exp", "{1}, {2}, or {3}")
# These change if they're escaped, normalized, used as a template, or taken for a missing value or a card.
_ODD_TEXTS = (
    *("", "0", "None", "a\tb", "a\xa0b", "a\x00\x1b\x1f\x7f\u200bb", "ﬁ e\u0301 № 💳", "{who} {0} {{ %s $who"),
    *("a\\nb \\1", "a | b |", '"a" & b', "a--b ***", "#1234 5678 9012.", "1,234,567,890,123.45", "a@example.com"),
)
_AROUND_CARDS = ("_{0}_", "+{0}.", "no.{0}", "({0})", "*** was {0}", "{0}/{0}", "№{0}я", "a{1}{0}{1}b", "{0}{1}")


def call(**changes: str) -> str:
    return f"audit_line({USUAL | changes})"


def _random_card(rng: random.Random, separators: Sequence[str] = ("",)) -> str:
    first, *digits = rng.choices("0123456789", k=rng.randint(13, 19))
    return first + "".join(rng.choice(separators) + digit for digit in digits)


def _has_other_source(run: str, cards: Sequence[str]) -> bool:
    """Whether digits could be the visible start or end of a masked card, and so match part of another by chance."""
    return len(set(run)) > 1 and any(run.endswith(card[:6]) or run.startswith(card[-4:]) for card in cards)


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
        "fields": [
            call(),
            *(call(note=text) for text in TEXTS),
            "forbid_changes()\n" + call(note="a\nb"),
        ],
        "cards": [
            call(object="card 4111111111111111"),
            "\n".join(call(**{field: "4929317560428853"}) for field in USUAL),
            call(who="PAN6304000000000000123exp", note="use 5555 5555 5555 4444, not 3782-822463-10005"),
            call(note="2200 1234\r\n56789"),
            call(note="4111 1111 \n1111 1111"),
        ],
        "lines": ["\n".join(call(**{field: "first\nsecond\rthird\u2028fourth"}) for field in USUAL)],
    }
    _isolation = Isolation("fields")
    _hard_cases = (
        HardCases("_odd_texts", 1),
        HardCases("_line_breaks", 1),
        HardCases("_odd_cards", 1),
        HardCases("_wide_separators", 1),
        HardCases("_field_edges", 1),
        HardCases("_mixed_texts", 1),
    )

    @operation("audit_line({event})")
    def audit_line(self, result: Result, event: dict[str, str]) -> None:
        cards = [card for value in event.values() for card in CARD.finditer(value)]
        multiline_values = [value.splitlines() for value in event.values() if len(value.splitlines()) > 1]
        suspects = ["cards"] if cards else []
        if multiline_values:
            suspects.append("lines")
        line = self.value_of([*suspects, "fields"], result)
        # An empty line would satisfy rules 2 and 3 for free, so it must include at least three of the values.
        if not isinstance(line, str) or sum(value.lower() in line.lower() for value in event.values() if value) < 3:
            message = _("Expected a string with the event's values, but your code {did}.", did=result)
            self.require(EVERY_RULE, False, message)
        if len(line.splitlines()) > 1 or any(value_lines[0] in line for value_lines in multiline_values):
            self.expect("lines", len(line.splitlines()), 1, what=_("Number of lines"), keep_going=True)
        for field, value in event.items():
            # The text between card numbers and line breaks must appear verbatim.
            fragments = CARD.sub("\n", value).splitlines()
            is_plain = fragments == [value]
            copies = list(event.values()).count(value) if is_plain else 1
            for fragment in fragments if is_plain else map(str.strip, fragments):
                message = _('The line is missing {text} from "{field}".', text=repr(fragment), field=field)
                self.require("fields", line.count(fragment) >= copies, message, keep_going=True)
        digit_runs = [re.sub(r"\D", "", run) for run in re.findall(r"\d(?:[ -]?\d)*", line)]
        numbers = [re.sub(r"\D", "", card[0]) for card in cards]
        unexplained = [run for run in digit_runs if not _has_other_source(run, numbers)]
        for card in cards:
            self._require_masked(card, line, unexplained)
        for run in digit_runs:
            if cards and len(run) >= 13:  # the length of the shortest card number
                message = _("The line contains {digits}, which reads as a card number.", digits=run)
                self.require("cards", False, message)

    def _require_masked(self, match: re.Match[str], line: str, digit_runs: list[str]) -> None:
        """A masked card may keep its separators, and any character can stand in for an asterisk."""
        card = re.sub(r"\D", "", match[0])
        last_four = card[-4:]
        rules = ["cards", "lines", "fields"] if len(match[0].splitlines()) > 1 else ["cards"]
        message = _("Expected asterisks followed by {last}, the end of card {card}.", last=last_four, card=card)
        self.require([*rules, "fields"], last_four in re.sub("[ -]", "", line), message)

        # If the last four digits directly follow the preceding text, the rest was deleted instead of masked.
        preceding = match.string[: match.start()]
        is_truncated = preceding and preceding + last_four in line and not card.startswith(last_four)
        self.require("cards", not is_truncated, message)

        shows_too_much = card in re.sub(r"[^\d*]", "", line)  # all of it, with any separators
        for run in digit_runs:
            digits_max = 6 if card.startswith(run) else 4  # the first six and the last four digits may show
            if run in card and len(run) > digits_max:
                shows_too_much = True
        message = _("The line shows more of card {card} than its first six and last four digits.", card=card)
        self.require(rules, not shows_too_much, message)

    def generate(self, rng: random.Random) -> Iterator[str]:
        def card() -> str:
            # A card has no separators, some spaces and dashes, or an occasional line break.
            separators = rng.choice([[""], ["", "", " ", "-"], [""] * 9 + [rng.choice(BREAKS)]])
            return _random_card(rng, separators)

        for field in rng.sample(list(USUAL), 3):
            cards = [card(), card(), card()]
            yield call(**{field: rng.choice(FORMATS).format(rng.choice(BREAKS), *cards)})

    def _odd_texts(self, rng: random.Random) -> Iterator[str]:
        for text in _ODD_TEXTS:
            for fields in (list(USUAL)[:3], list(USUAL)[3:5], list(USUAL)[5:]):
                yield call(**dict.fromkeys(fields, text))
        yield f"audit_line({dict(reversed((USUAL | {'note': 'late'}).items()))})"
        yield call(**{field: f"{field}, " * 200 + "end" for field in USUAL})
        yield call(note="no, " * 2600 + _random_card(rng))

    def _line_breaks(self, rng: random.Random) -> Iterator[str]:
        for line_break in BREAKS:
            for text in ("{0}", "{0}first", "first{0}", "one  two{0}three\tfour{0}{0}", "#123456{0}654321."):
                yield call(**dict.fromkeys([rng.choice(list(USUAL)[:5]), "note"], text.format(line_break)))
        yield call(note="a\n" * 1100 + "end")

    def _odd_cards(self, rng: random.Random) -> Iterator[str]:
        for text in _AROUND_CARDS:
            yield call(note=text.format(_random_card(rng), rng.choice(BREAKS)))
        for separator in (" ", "-", *BREAKS):
            yield call(note=_random_card(rng, [separator]))
        yield call(note=", ".join(_random_card(rng) for _card in range(110)))

    def _wide_separators(self, rng: random.Random) -> Iterator[str]:
        for separator in ("  ", " - ", "--", "-\n", "\n\n", " \r\n    ", " " * 12):
            digits = _random_card(rng)
            yield call(note=separator.join(digits[start : start + 4] for start in range(0, len(digits), 4)))

    def _field_edges(self, rng: random.Random) -> Iterator[str]:
        for field in USUAL:
            yield call(**{field: "   padded   "})
        yield call(**{field: str(rng.randrange(10**7, 10**8)) for field in USUAL})  # no field has a card of its own
        for fields in itertools.pairwise(USUAL):
            yield call(**{field: _random_card(rng) for field in fields})

    def _mixed_texts(self, rng: random.Random) -> Iterator[str]:
        """Masking a card or removing a line break must leave the rest of its field alone."""
        for text in (*TEXTS, *_ODD_TEXTS, "password=x token: y CVV 737 exp 12/29"):
            for other in ("4929-3175 6042-8853", "first\nsecond"):
                yield call(**{rng.choice(list(USUAL)): f"see {text}; {other}; Re-sent {text}."})
