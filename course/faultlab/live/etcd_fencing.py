"""A lock on a real etcd cluster: what it guarantees, what it does not, and what a fencing token adds.

`etcd_lock()` plays one story, with two workers that want to write the same file:

1. A takes the lock, with a lease of 2 s. Then its process stands still, as in a long garbage collection.
2. B asks for the lock and does not get it: etcd gives it to one worker at a time.
3. The lease ends, because nobody renews it. etcd removes the lock, B gets it and writes.
4. A goes on where it stood. It has asked for the lock, and has got it, so it writes.

A could look at its clock first, and be paused between the look and the write. So the file has to refuse: each holder
gets a number that is greater than those before it, and shows it with each write. In etcd that is the revision in which
the lock was made. All writes go to two files here, one that takes them all and one that looks at the token.

Left out: renewing a lease, and waiting for a lock with a watch instead of asking again. `etcdctl lock` does both.

Where etcd is missing, a recorded run is the answer. `python -m faultlab.live.etcd_fencing` records it anew.

Source: M. Kleppmann, How to do distributed locking, 2016.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from faultlab.i18n import N_, _, number
from faultlab.live.browser import IN_BROWSER, say_recorded
from faultlab.live.etcd_cluster import EtcdCluster
from faultlab.live.postgres.measurement import Measurement, made_on
from faultlab.live.postgres.steps import table

RECORDED = Path(__file__).with_name("etcd_lock.json")
LOCK = "report.txt"
LEASE_S = 2
PAUSE_S = 3.5  # etcd looks for leases that are over twice a second
ASK_EVERY_S = 0.1
LIMIT_S = 15.0

GETS, PAUSED, ASKS = N_("gets lock (2 s lease)"), N_("stalls"), N_("fails to get lock")
WRITES, WAKES = N_("writes the file"), N_("resumes and writes")
ACCEPTED, REFUSED = N_("accepted"), N_("rejected")


def take_lock(cluster: EtcdCluster, name: str, owner: str, lease_s: int) -> int | None:
    """Take a lock that nobody holds, and return its fencing token; None if somebody does."""
    lease = cluster.lease(lease_s)
    return cluster.transaction(
        # Revision 0 means that there is no such key.
        when=[{"key": name, "target": "CREATE", "create_revision": 0}],
        # The key goes when its lease ends, and with it the lock.
        then=[{"request_put": {"key": name, "value": owner, "lease": lease}}],
    )


class PlainFile:
    """A file that takes every write."""

    text = ""

    def write(self, text: str, token: int) -> bool:
        self.text = text
        return True


class FencedFile:
    """A file that refuses a write whose token is older than one that it has seen."""

    text = ""
    newest = 0

    def write(self, text: str, token: int) -> bool:
        if token < self.newest:
            return False
        self.newest = token
        self.text = text
        return True


@dataclass(frozen=True)
class Act:
    """What a worker did, `at_s` seconds after the beginning, with which token, and what the two files answered."""

    at_s: float
    who: str
    what: str
    token: int | None = None
    answers: tuple[str, str] = ("", "")


@dataclass(frozen=True, repr=False)
class LockRun(Measurement):
    """A run; its text is a table. `plain` and `fenced` are what the files have in the end."""

    acts: tuple[Act, ...]
    plain: str
    fenced: str

    def __repr__(self) -> str:
        columns = (_("time (s)"), _("process"), _("action"), _("token"), _("plain file"), _("fenced file"))
        rows = [
            (number(act.at_s, 1), act.who, _(act.what), act.token, *(answer and _(answer) for answer in act.answers))
            for act in self.acts
        ]
        last = ("", "", _("final contents"), None, self.plain, self.fenced)
        return "\n".join([*table(columns, [*rows, last]), self.origin])

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> Self:
        return super().from_data(
            {**data, "acts": tuple(Act(**{**act, "answers": tuple(act["answers"])}) for act in data["acts"])}
        )


def etcd_lock() -> LockRun:
    """Play the story, which takes about five seconds; a recorded run where etcd cannot be started."""
    try:
        with EtcdCluster() as cluster:
            cluster.wait_for_leader()
            return _play(cluster)
    except OSError as error:
        if IN_BROWSER:
            say_recorded("etcd")
        else:
            print(_("Couldn't run etcd, so this is a recorded run. Reason: {why}", why=error))
        return LockRun.load(RECORDED)


def _play(cluster: EtcdCluster) -> LockRun:
    plain, fenced = PlainFile(), FencedFile()
    acts: list[Act] = []
    begun_s = time.monotonic()

    def note(who: str, what: str, token: int | None = None, answers: tuple[str, str] = ("", "")) -> None:
        acts.append(Act(round(time.monotonic() - begun_s, 1), who, what, token, answers))

    def write(who: str, what: str, token: int) -> None:
        first, second = (ACCEPTED if file.write(who, token) else REFUSED for file in (plain, fenced))
        note(who, what, token, (first, second))

    old = take_lock(cluster, LOCK, "A", LEASE_S)
    assert old is not None
    note("A", GETS, old)
    note("A", PAUSED)  # from here on, A does nothing
    new = take_lock(cluster, LOCK, "B", LEASE_S)
    note("B", ASKS)
    while new is None:
        if time.monotonic() - begun_s > LIMIT_S:
            raise TimeoutError(_("The lock wasn't released within {s} s. Try again.", s=f"{LIMIT_S:g}"))
        time.sleep(ASK_EVERY_S)
        new = take_lock(cluster, LOCK, "B", LEASE_S)
    note("B", GETS, new)
    write("B", WRITES, new)
    time.sleep(max(ASK_EVERY_S, begun_s + PAUSE_S - time.monotonic()))
    write("A", WAKES, old)
    return LockRun(f"etcd {cluster.version}", **made_on(), acts=tuple(acts), plain=plain.text, fenced=fenced.text)


if __name__ == "__main__":
    run = etcd_lock()
    if run.recorded:
        raise SystemExit("The recording wasn't updated because etcd couldn't run.")
    run.save(RECORDED)
    print(run)
