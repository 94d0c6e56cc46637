"""A card with a letter after it is not found."""

CHECK = "audit.cards"
REPLACE = [("{12,18}", "{12,18}\\b")]
