"""The line is joined first, and then searched for cards."""

import re


def hide_card(match):
    digits = re.sub("[ -]", "", match.group())
    return digits[:6] + "*" * (len(digits) - 10) + digits[-4:]


def audit_line(event):
    line = " | ".join(event[key] for key in ("when", "who", "what", "object", "result", "from", "note"))
    line = " ".join(line.splitlines())
    return re.sub(r"\d(?:[ -]*\d){12,18}", hide_card, line)
