"""The window has 29 s."""

CHECK = "resilience.opens"
REPLACE = [("now_s - 30", "now_s - 29")]
