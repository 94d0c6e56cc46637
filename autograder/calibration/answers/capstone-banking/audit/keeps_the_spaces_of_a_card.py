"""A card number keeps its spaces and hyphens, and the whole line is cleaned at once."""

import re

LINE_BREAK = re.compile(r"[\n\r\v\f\x1c-\x1e\x85\u2028\u2029]+")
CARD = re.compile(r"(?:\d[ -]*){9,}(?=\d(?:[ -]*\d){3}(?![ -]*\d))")


def audit_line(event):
    who = "{when}, {who} (from {from})".format_map(event)
    line = f"{who}: {event['what']}, {event['object']}: {event['result']} / {event['note']}"
    return CARD.sub(lambda digits: re.sub(r"\d", "•", digits[0]), LINE_BREAK.sub(" ", line))
