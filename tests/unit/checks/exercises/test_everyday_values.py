"""The types that a protocol uses must not change its grade, in either direction."""

import pytest

from autograder.calibration import loading
from autograder.calibration.harness import Bench
from faultlab.checks import judging
from faultlab.sim.trace import Trace

TASKS = {task.name: task for task in loading.tasks()}
# Wraps every handler of these classes, so that what they send and reply passes through `convert`.
DRESS = """
from collections import deque, namedtuple
from dataclasses import make_dataclass
from enum import StrEnum

Word = StrEnum("Word", "ping cut promote use lead seal prepare promise accept accepted request_vote vote appended")
TUPLES = [namedtuple("Typed", [f"part{i}" for i in range(n)]) for n in range(8)]
Box = make_dataclass("Box", ["value"])

def equivalent(value):
    if type(value) is tuple and len(value) < 8:
        return TUPLES[len(value)](*map(equivalent, value))
    return Word.__members__.get(value, value) if type(value) is str else value

def dress(cls, convert, kinds):
    def dressed(handler):
        def run(self, ctx, *args):
            handler(self, ctx, *args)
            ctx.effects[:] = [(*e[:2], convert(e[2])) if e[0] in kinds else e for e in ctx.effects]
        return run
    names = ("on_start", "on_message", "on_timer", "on_request")
    return type(cls.__name__, (cls,), {name: dressed(getattr(cls, name)) for name in names})
"""


def verdict_on(check, extra, code=None):
    task = TASKS[check.partition(".")[0]]
    candidate = loading.Candidate("dressed", f"{code or task.reference}\n{DRESS}\n{extra}")
    return Bench(task, candidate).judge(judging.find(check), seeds=[])


def dressing(check, convert, *kinds):
    names = TASKS[check.partition(".")[0]].objects[check]
    return "\n".join(f"{name} = dress({name}, {convert}, {kinds})" for name in names)


@pytest.mark.parametrize(
    "check", ["failover.takes_over", "takeover.watches", "paxos.told", "raft.candidate", "raft.vote_kept"]
)
def test_a_mistake_gets_the_same_verdict_with_named_tuples_and_enums(check):
    task = TASKS[check.partition(".")[0]]
    mutant = next(one for one in loading.mutants(task) if one.meant == check)
    plain, typed = (verdict_on(check, extra, mutant.code) for extra in ("", dressing(check, "equivalent", "send")))
    assert (typed.status, typed.at) == (plain.status, plain.at) and typed.status == judging.WRONG


@pytest.mark.parametrize(
    ("check", "kind"),
    [
        ("failover.takes_over", "send"),
        ("takeover.watches", "send"),
        ("paxos.told", "send"),
        ("raft.elected", "send"),
        ("raft.faults", "reply"),
        ("quorum_log.copies", "reply"),
        ("cap_register.cp_calls", "reply"),
        ("cap_register.ap_spreads", "reply"),
    ],
)
def test_an_object_in_place_of_the_required_format_fails_with_a_trace(check, kind):
    verdict = verdict_on(check, dressing(check, "Box", kind))
    assert verdict.status == judging.WRONG, verdict.message
    assert "Box(value=" in repr(Trace.from_json(verdict.trace).rows)


@pytest.mark.parametrize("values", ["'follower candidate leader'.split()", "[1, 2, 3]"])
def test_raft_roles_may_be_any_enum(values):
    roles = f"FOLLOWER, CANDIDATE, LEADER = Enum('Role', dict(zip(['FOLLOWER', 'CANDIDATE', 'LEADER'], {values})))"
    assert verdict_on("raft.elected", f"from enum import Enum\n{roles}").status == judging.RIGHT


@pytest.mark.parametrize(
    ("check", "name", "method", "line", "expected"),
    [
        ("quorum_log.copies", "QuorumLog", "on_start", "self.guard = Box(Lock())", "self.guard.value: lock objects"),
        ("raft.elected", "Election", "on_start", "arg.disk['guard'] = Lock()", "ctx.disk['guard']: lock objects"),
        ("resilience.opens", "PaymentBreaker", "__init__", "arg.save(Box(Lock()))", "data.value: lock objects"),
    ],
)
def test_a_value_that_cannot_be_copied_gets_one_line_that_names_the_field(check, name, method, line, expected):
    extra = f"from threading import Lock\nclass {name}({name}):\n    def {method}(self, arg):\n        {line}"
    verdict = verdict_on(check, extra)
    assert verdict.status == judging.WRONG and expected in verdict.message and "\n" not in verdict.message
