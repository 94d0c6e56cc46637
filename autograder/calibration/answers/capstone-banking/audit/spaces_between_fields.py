"""Only a space stands between the last digits of a card and the digits of the next field."""

import re


def hidden(match):
    return "****" + re.sub(r"\D", "", match[0])[-4:]


def audit_line(event):
    return " ".join(re.sub(r"\d(?:[ -]*\d){12,18}", hidden, " ".join(text.splitlines())) for text in event.values())
