"""Counts the second from the answer."""

CHECK = "takeover.watches"
REPLACE = [('"leading":', '"leading":\n            ctx.set_timer("next", 1)')]
