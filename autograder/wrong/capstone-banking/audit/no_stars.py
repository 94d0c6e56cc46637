"""Nothing stands in place of the hidden digits."""

CHECK = "audit.cards"
REPLACE = [("{digits[:6]}***", "")]
