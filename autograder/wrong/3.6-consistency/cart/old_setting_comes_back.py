"""A late state overwrites the quantity of a newer setting."""

CHECK = "cart.offline"
REPLACE = [('if theirs["sets"] > mine["sets"]:', 'if theirs["sets"]:')]
