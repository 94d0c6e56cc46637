"""The window has 31 s."""

CHECK = "resilience.opens"
REPLACE = [("now_s - 30", "now_s - 31")]
