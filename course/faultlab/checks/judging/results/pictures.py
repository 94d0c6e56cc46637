"""Says which verdicts `faultlab.checks.replay` can draw, so that the sidebar offers only what will play."""

from collections.abc import Mapping
from typing import Any, Literal

Picture = Literal["failure", "showcase", ""]

NAMES_MAX = 127  # the nodes and clients that the trace player can show
# The topics whose failures come with a trace, and those whose failures are short programs.
PROTOCOLS = ("cap_register", "failover", "paxos", "quorum_log", "raft", "takeover")
PROGRAMS = ("breaker", "cart", "or_set", "pn_counter", "resolution", "retry")
# Prefixes of the checks of a plain function, a running time, or the learner's own tests, which have no steps to draw.
UNDRAWN = (
    *(f"retry.{service}_errors" for service in ("redis", "s3", "smtp")),
    *(f"resolution.{rule}" for rule in ("latest", "ties", "sums")),
    "cart.large",
    "cart.tests_",
)
# One check of each task that can run beside our version. Its test cell names the class to run.
SHOWCASES = (
    "breaker.answers",
    "cap_register.ap_heals",
    "cap_register.cp_majority",
    "cart.removal",
    "failover.takes_over",
    "or_set.concurrent",
    "paxos.accept",
    "paxos.orders",
    "pn_counter.merge",
    "quorum_log.catches_up",
    "raft.answers",
    "resolution.concurrent",
    "retry.jitter",
    "takeover.replaces",
)


def picture_of(verdict: Mapping[str, Any]) -> Picture:
    """Return what there is to play for a verdict, given as `vars(verdict)` or as it's stored with a grade."""
    name = verdict.get("check", "")
    if verdict.get("status") == "right":
        return "showcase" if name in SHOWCASES else ""
    if not verdict.get("snippet") or verdict.get("lost") or name.startswith(UNDRAWN):
        return ""
    topic = name.partition(".")[0]
    trace = verdict.get("trace")
    is_playable = trace and len(trace["nodes"]) + len(trace.get("clients", ())) <= NAMES_MAX
    has_evidence = (topic in PROTOCOLS and is_playable) or (topic in PROGRAMS and verdict.get("log"))
    return "failure" if has_evidence else ""
