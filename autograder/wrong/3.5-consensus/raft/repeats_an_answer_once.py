"""Forgets an answer when it has repeated it."""

CHECK = "raft.sessions"
REPLACE = [
    (
        "self.sessions[client] = (number, answer)",
        "self.sessions[client] = (number, answer)\n        else:\n            self.sessions[client] = (last, None)",
    )
]
