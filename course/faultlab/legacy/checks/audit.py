"""The released names of `audit`, which the checks no longer use."""

from __future__ import annotations

import re

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.quantities import brief
from faultlab.i18n import _
from faultlab.legacy.checks import released

BREAKS = ("\n", "\r\n", "\r", "\u2028")
FIELDS = ("when", "who", "what", "object", "result", "from")
CARD = re.compile(r"\d(?:(?:\r\n|[ \r\n-])?\d){12,18}")
ROW = re.compile(r"\d(?:[ -]?\d)*")
SHORTEST = 13
FIRST, LAST = 6, 4  # digits that may be shown
LINE_CHARS_MAX = 400


def _event(**values: str) -> dict[str, str]:
    usual = {"when": "2027-03-01T09:30:00Z", "who": "ann", "what": "read", "object": "account 8812", "result": "done",
             "from": "10.0.4.7", "note": ""}  # fmt: skip
    return usual | values


def _line(t: Trial, event: dict[str, str]) -> str:
    got = t.call(t.objects[0], "", dict(event))
    if not isinstance(got, str):
        t.fail(_("audit_line returned {got}; it should be a text.", got=brief(got)))
    return str(got)


def _shown(line: str) -> str:
    """A line with its end, where the note usually stands; `brief` would cut that off."""
    return repr(line[:LINE_CHARS_MAX]) + "…" * (len(line) > LINE_CHARS_MAX)


def _is_about(t: Trial, event: dict[str, str], line: str) -> None:
    """A line that says nothing has no card and no break either. A single field that is missing is left to `fields`."""
    there = sum(event[name].lower() in line.lower() for name in FIELDS)
    t.expect(2 * there >= len(FIELDS), _("The line {line} leaves out most of the event.", line=_shown(line)))


@released("audit.fields")
def fields(t: Trial, schedule: Schedule) -> None:
    for event in schedule or [_event()]:
        line = _line(t, event)
        for name in (*FIELDS, "note"):
            # Rules 2 and 3 change cards and line breaks, and nothing around them.
            for piece in CARD.sub("\n", event[name]).splitlines():
                told = _(
                    "The line {line} lacks “{field}”: {value}.", line=_shown(line), field=name, value=piece.strip()
                )
                t.expect(piece.strip() in line, told)


@released("audit.cards")
def cards(t: Trial, schedule: Schedule) -> None:
    for event in schedule or [_event(note="4111111111111111")]:
        line = _line(t, event)
        rows = [re.sub(r"\D", "", row) for row in ROW.findall(line)]
        whole = next((row for row in rows if len(row) >= SHORTEST), None)
        t.expect(whole is None, _("The line {line} has a card number: {card}.", line=_shown(line), card=whole))
        for typed in (found for value in event.values() for found in CARD.finditer(value)):
            _masked(t, typed, line, rows)
        _is_about(t, event, line)


def _masked(t: Trial, typed: re.Match[str], line: str, rows: list[str]) -> None:
    """Rule 2 for one card. Its spaces may stay, and the digits of the next field may follow it after a space."""
    card, tight, shown = re.sub(r"\D", "", typed[0]), re.sub("[ -]", "", line), _shown(line)
    t.expect(
        card not in re.sub(r"[^\d*]", "", line), _("The line {line} has a card number: {card}.", line=shown, card=card)
    )
    t.expect(
        card[-LAST:] in tight, _("The line {line} should keep the last four digits of {card}.", line=shown, card=card)
    )
    more = any(row in card and len(row) > (FIRST if card.startswith(row) else LAST) for row in rows)
    told = _("The line {line} shows more of {card} than the first six and the last four digits.", line=shown, card=card)
    t.expect(not more, told)
    told = _("The line {line} should have stars, and then the last four digits of {card}.", line=shown, card=card)
    # Any sign may serve as a star: notebooks that learners may still have ask for "anything but digits".
    before = typed.string[: typed.start()]
    t.expect(not before or before + card[-LAST:] not in line or card.startswith(card[-LAST:]), told)


@released("audit.lines")
def lines(t: Trial, schedule: Schedule) -> None:
    for event in schedule or [_event(note="a\nb")]:
        line = _line(t, event)
        t.expect(len(line.splitlines()) == 1, _("One event made {n} lines: {line}.", n=len(line.splitlines()),
                                                line=_shown(line)))  # fmt: skip
        _is_about(t, event, line)
