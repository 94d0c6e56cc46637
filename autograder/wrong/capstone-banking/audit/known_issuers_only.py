"""A card begins with a digit from 3 to 6."""

CHECK = "audit.cards"
REPLACE = [("\\d(?:", "(?<!\\d)[3-6](?:")]
