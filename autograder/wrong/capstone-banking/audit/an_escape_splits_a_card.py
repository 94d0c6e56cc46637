"""Both halves of a card stand around an escaped line break."""

CHECK = "audit.cards"
REPLACE = [('" ".join(event[key].splitlines())', '"\\\\n".join(event[key].splitlines())')]
