"""Building blocks for scripts that drive a Raft cluster. `models/raft_stages.py` defines the commands.

A group of nodes is one string, such as "B C".
"""

from faultlab.models.raft_stages import Script

ALL, FIVE = ("talk", "A B C"), ("talk", "A B C D E")  # deliver every message among three or five nodes
SILENCE = ("silence",)  # drop every message in flight
A_LEADS = (("timeout", "A"), ALL)  # A wins term 1
A_LEADS_FIVE = (("timeout", "A"), FIVE)


def elect(candidate: str, voters: str) -> Script:
    """`candidate` starts an election, and exchanges messages with `voters` until none are left."""
    return ("timeout", candidate), ("talk", f"{candidate} {voters}")


def ask_for_vote(candidate: str, voter: str) -> Script:
    return ("deliver", candidate, voter, "request_vote"), ("deliver", voter, candidate, "vote")


def canvass(candidate: str, voter: str) -> Script:
    """`candidate` starts an election, and only `voter` gets its request and responds."""
    return SILENCE, ("timeout", candidate), *ask_for_vote(candidate, voter)


def heartbeat(receivers: str) -> Script:
    """A sends a heartbeat, which reaches `receivers`."""
    return ("timer", "A", "heartbeat"), *(("deliver", "A", name, "append_entries") for name in receivers.split())


def submit(client: str, leader: str, followers: str) -> Script:
    """A client's request reaches the logs of `leader` and `followers`."""
    return ("ask", client, leader), ("talk", f"{leader} {followers}")


def replicate(client: str, leader: str, followers: str = "") -> Script:
    """Like `submit`, but the messages in flight before and after it are dropped."""
    return SILENCE, *submit(client, leader, followers), SILENCE
