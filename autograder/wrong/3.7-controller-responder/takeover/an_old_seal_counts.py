"""Counts the answer to the seal of an older epoch."""

CHECK = "takeover.late"
REPLACE = [("if message[1] != self.epoch:", 'if message[0] == "leading" and message[1] != self.epoch:')]
