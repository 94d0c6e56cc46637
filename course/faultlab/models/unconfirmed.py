"""The capstone's fallback for two regions: a transfer stays unconfirmed until the other region has it.

The design is this course's own. Azure SQL's `sp_wait_for_database_copy_sync` is the precedent for committing locally
and then waiting for the remote copy. Ann makes one transfer, and the east may be lost at any moment.

1. The east commits its decision, yes or no, as an unconfirmed row, and posts it only once the west has the row.
2. A "no" waits for the west too.
3. A promoted west finishes an unconfirmed row with the recorded decision. It doesn't decide again, or void the row.
4. Finishing a row does nothing unless the row is still unconfirmed.
5. Ann's app retries until it has a final answer.

A promoted west has no one to wait for, so it finishes new transfers immediately.
Each field of `Rules` switches one rule off, in that order.

Left out: standbys within a region, the outbox, a second transfer, and the fence, which is assumed to work.
"""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from faultlab.sim import Context, Exploration, Node, Property, Snapshot, always, eventually, explore, sometimes
from faultlab.sim.messages import msg
from faultlab.sim.plain import Plain

ANN, EAST, WEST = "Ann", "east", "west"
UNCONFIRMED, POSTED, DECLINED = "unconfirmed", "posted", "declined"
DESTROYED = "destroyed"  # Replaces the row's status, because that's what a trace shows under a node.


@dataclass(frozen=True)
class Rules:
    posting_waits: bool = True
    declining_waits: bool = True
    west_keeps_decision: bool = True
    finish_once: bool = True
    app_retries: bool = True


class App(Node):
    def __init__(self, rules: Rules) -> None:
        self.retries = rules.app_retries

    def on_start(self, ctx: Context) -> None:
        self.heard: list[str] = []
        ctx.send(EAST, ("pay",))

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        match message:
            case ("answer", str(status)) if status not in self.heard:
                self.heard.append(status)
            case ("failover",) if self.retries and not self.heard:  # Rule 5
                ctx.send(WEST, ("pay",))


class Region(Node):
    """What both regions store: the transfer's row, and how often Bob has been credited."""

    def __init__(self, rules: Rules) -> None:
        self.rules = rules

    def on_start(self, ctx: Context) -> None:
        self.decision: str | None = None
        self.status: str | None = None
        self.credits = 0
        self.commits = 0
        # Ann's salary can arrive at any moment, so two checks of her balance can reach different decisions.
        self.ann_has_funds = False
        ctx.set_timer("Ann's salary arrives", 1)

    def on_timer(self, ctx: Context, timer: str) -> None:
        self.ann_has_funds = True

    def decide(self) -> None:
        self.decision = POSTED if self.ann_has_funds else DECLINED
        self.status = UNCONFIRMED

    def finish(self, ctx: Context) -> None:
        if self.rules.finish_once and self.status != UNCONFIRMED:  # Rule 4
            return
        self.status = self.decision
        if self.status == POSTED:
            self.credits += 1
        ctx.send(ANN, ("answer", self.status))


class East(Region):
    def on_start(self, ctx: Context) -> None:
        super().on_start(ctx)
        ctx.set_timer("disaster", 1)

    def on_timer(self, ctx: Context, timer: str) -> None:
        if timer == "disaster":
            self.status = DESTROYED
            ctx.send(WEST, ("fenced",))
        else:
            super().on_timer(ctx, timer)

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        if self.status == DESTROYED:
            return
        if message == ("pay",) and self.status is None:
            self.decide()
            self.replicate(ctx)
            waits = self.rules.posting_waits if self.decision == POSTED else self.rules.declining_waits
            if not waits:  # Rules 1 and 2
                self.finish(ctx)
                self.replicate(ctx)
        elif message == ("stored",):
            self.finish(ctx)
            self.replicate(ctx)

    def replicate(self, ctx: Context) -> None:
        # Sending the whole state with its position gives the west a prefix of the history, as log shipping does.
        self.commits += 1
        ctx.send(WEST, ("row", self.commits, self.decision, self.status, self.credits))


class West(Region):
    def on_start(self, ctx: Context) -> None:
        super().on_start(ctx)
        self.is_primary = False

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        match message:
            case ("row", int(commits), str(decision), str(status), int(credit_count)):
                if not self.is_primary and commits > self.commits:
                    self.commits, self.decision, self.status, self.credits = commits, decision, status, credit_count
                    if status == UNCONFIRMED:
                        ctx.send(EAST, ("stored",))
            case ("fenced",) if not self.is_primary:
                self.promote(ctx)
            case ("pay",) if self.status is None:
                self.decide()
                self.finish(ctx)
            case ("pay",):
                ctx.send(ANN, ("answer", self.status))

    def promote(self, ctx: Context) -> None:
        self.is_primary = True
        if self.status == UNCONFIRMED:
            if not self.rules.west_keeps_decision:  # Rule 3
                self.decide()
            self.finish(ctx)
        ctx.send(ANN, ("failover",))


def answers_stay_true(state: Snapshot) -> bool | str:
    west = state[WEST]
    if not west.get("is_primary"):
        return True
    heard = state[ANN].heard
    if POSTED in heard and west.status != POSTED:
        return msg('Ann was told "posted," but Bob has no money in the west')
    if DECLINED in heard and west.status == POSTED:
        return msg('Ann was told "declined," but the west paid Bob')
    return True


def credited_once(state: Snapshot) -> bool | str:
    if any(state[region].get("credits", 0) > 1 for region in (EAST, WEST)):
        return msg("Bob was credited twice")
    return True


def is_answered(state: Snapshot) -> bool:
    return bool(state[ANN].heard)


def west_took_over(state: Snapshot) -> bool:
    return state[EAST].get("credits") == 1 and bool(state[WEST].get("is_primary")) and state[WEST].credits == 1


def properties() -> list[Property]:
    return [
        always("final answers stay true", answers_stay_true),
        always("Bob is credited at most once", credited_once),
        eventually("Ann gets a final answer", is_answered),
        sometimes("the west can take over", west_took_over),
    ]


def search(rules: Rules) -> Exploration:
    """Try every order of events. One message may arrive twice, as the proof does when two workers find the same row."""
    roles: dict[str, Callable[[Rules], Node]] = {ANN: App, EAST: East, WEST: West}
    nodes = {name: partial(role, rules) for name, role in roles.items()}
    return explore(nodes, properties(), duplicates=1, stop_early=False)
