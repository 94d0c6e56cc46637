"""No regular expression: the text is read from left to right."""

KEYS = ["when", "who", "from", "what", "object", "result", "note"]


def audit_line(event):
    return ";".join(hidden(" ".join(event[key].splitlines())) for key in KEYS)


def hidden(text):
    found, at = "", 0
    while at < len(text):
        end, digits = at, 0
        while end < len(text) and text[end:].lstrip(" -")[:1].isdigit():
            digits += text[end].isdigit()
            end += 1
        if 13 <= digits <= 19:
            kept = [character for character in text[at:end] if character.isdigit()][-4:]
            found += "****" + "".join(kept)
        else:
            end = max(end, at + 1)
            found += text[at:end]
        at = end
    return found
