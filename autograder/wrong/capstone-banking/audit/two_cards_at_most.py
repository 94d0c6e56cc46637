"""A flag is given as the number of replacements."""

CHECK = "audit.cards"
REPLACE = [("masked, line)", "masked, line, count=re.I)")]
