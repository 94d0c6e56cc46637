"""Only payments that fail are counted."""

CHECK = "resilience.opens"
REPLACE = [("elif failed and", 'elif failed and action == "send" and')]
