"""Panels that read a learner's fields give the same picture for enums and other supported values."""

import json
from collections import deque
from dataclasses import dataclass
from enum import Enum, IntEnum, StrEnum
from pathlib import Path

import pytest

from faultlab.models import paxos, raft
from faultlab.sim import Node
from faultlab.widgets import paxos_panel, raft_panel, takeover_panel
from faultlab.widgets.cap.account import held_of
from tests.values import Entry, Role


def rewritten(module, old, new, **names):
    """The classes of a model, with one line of its source replaced."""
    source = Path(module.__file__).read_text(encoding="utf-8")
    line = next(line for line in source.splitlines() if line.startswith(old))
    scope = {"__name__": module.__name__, **names}
    exec(source.replace(line, f"{line.partition(' = ')[0]} = {new}"), scope)
    return scope


def picture(panel):
    assert "error" not in panel.view, panel.view["error"]
    return json.loads(json.dumps({**panel.view, "trace": panel.view.get("trace", {}).get("findings")}))


@pytest.mark.parametrize("base", [Enum, IntEnum, StrEnum])
def test_the_raft_panel_reads_roles_from_enums(base):
    roles = base("Role", "FOLLOWER CANDIDATE LEADER PRE_CANDIDATE")
    panel = raft_panel(rewritten(raft, "FOLLOWER, ", "Role", Role=roles)["Raft"])
    assert picture(panel) == picture(raft_panel(raft.Raft))
    assert "'leader'" in panel.view["trace"]["texts"]


def test_the_paxos_panel_accepts_phases_that_are_enums():
    scope = rewritten(paxos, "IDLE, ", "Phase", Phase=Enum("Phase", "IDLE PREPARING PROPOSING WAITING DONE"))
    assert picture(paxos_panel(scope["Proposer"], scope["Acceptor"])) == picture(paxos_panel())


def test_values_that_break_the_contract_still_reach_the_browser():
    class Odd(Node):
        def on_start(self, ctx):
            self.role, self.log = {"follower"}, deque([Entry(1)])
            ctx.set_timer("change", 0.1)
            ctx.broadcast(("seal", Role.LEADER))

        def on_timer(self, ctx, timer):
            self.role = Role.LEADER

    assert picture(takeover_panel(Odd))
    Odd.on_timer = lambda self, ctx, timer: None
    assert picture(raft_panel(Odd))["raft"]["logs"]


def test_the_cap_panel_reads_a_value_from_a_dataclass():
    @dataclass
    class Versioned:
        stamp: Entry
        value: int

    assert held_of({"store": {"x": Versioned(Entry(2, "A"), 7)}}) == ("7", "2 A")
