"""Handles a damaged disk in `faultlab serve`: its node stays down, and the cluster runs if a quorum is left."""

from collections.abc import Callable, Mapping
from typing import Any

from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _
from faultlab.live.nodes.cluster import NodeCluster
from faultlab.live.nodes.errors import ClusterError
from faultlab.live.nodes.supervisor import Supervisor
from faultlab.sim.node import Factory

WHY_NODE_STAYS_DOWN = N_(
    "Raft counts on each node to remember its votes and log entries. A node that rejoins with an empty, truncated, or "
    "older disk can help elect a leader that lacks acknowledged writes."
)
WITH_QUORUM = N_(
    "It's safe to keep using the other nodes, which have every acknowledged write. To get all the nodes back, copy "
    "your keys to a new cluster with another --data folder."
)
NO_QUORUM = N_(
    "There's no quorum of intact disks ({intact} of {total}), so the cluster can't run without risking acknowledged "
    "writes. Put the original files back, or start an empty cluster with another --data folder."
)


class DamagedDisks:
    """Tracks the `nodes` whose disks can't be opened. `existed` means that every node had a disk before this run."""

    def __init__(self, total: int, report: Callable[[str], None], existed: bool) -> None:
        self.nodes: set[str] = set()
        self.existed = existed
        self._total, self._report = total, report

    def add(self, errors: Mapping[str, ClusterError]) -> None:
        """Report these nodes. Raises CourseError unless a majority of the disks is intact."""
        self.nodes.update(errors)
        for name, error in errors.items():
            self._report(str(error))
            self._report(_("Node {name} stays down, and its files haven't been changed.", name=name))
        self._report(_(WHY_NODE_STAYS_DOWN))
        intact = self._total - len(self.nodes)
        if 2 * intact <= self._total:
            raise CourseError(_(NO_QUORUM, intact=intact, total=self._total))
        self._report(_(WITH_QUORUM))


class MajorityCluster(NodeCluster):
    """A cluster that starts without the nodes whose disks are damaged."""

    def __init__(self, nodes: Mapping[str, Factory], disks: DamagedDisks, **options: Any) -> None:
        super().__init__(nodes, **options)
        self._disks = disks

    def _configure(self, supervisor: Supervisor) -> None:
        super()._configure(supervisor)
        supervisor._disks_exist = self._disks.existed
        supervisor._on_unusable_disks = self._disks.add
