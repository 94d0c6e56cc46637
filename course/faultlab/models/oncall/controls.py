"""The settings that actions change. An action has its cost as soon as it starts, and its benefit after its delay."""

from collections.abc import Iterable
from typing import NamedTuple

from faultlab.models.oncall.actions import DEPLOY_ROLLBACK_S, VERBS, Action
from faultlab.models.oncall.changes import Change
from faultlab.models.oncall.system import CONNECTIONS_PER_INSTANCE, INSTANCES_PER_ZONE, PARTNERS, SERVICES, ZONES

# The fraction of a service's instances that are up during a restart, and during a deploy's rollback.
CAPACITY_IN_RESTART = 0.4
CAPACITY_IN_ROLLBACK = 0.8


class PendingAction(NamedTuple):
    action: Action
    done_s: int


class Controls:
    def __init__(self, changes: Iterable[Change] = (), settings: Iterable[Action] = ()) -> None:
        self.changes = {change.id: change for change in changes}
        self.zones = list(ZONES)
        self.instances_per_zone = dict.fromkeys(CONNECTIONS_PER_INSTANCE, INSTANCES_PER_ZONE)
        self.shed = dict.fromkeys(SERVICES, 0.0)  # The fraction of each service's requests that the gateway rejects.
        self.throttled: set[str] = set()
        self.retries = 2
        self.timeout_s = {"gateway": 2.0, "fraud": 10.0, "bureau": 10.0}
        self.reads_from = "replica"
        self.has_failed_over = False
        self.rollback_started_s: dict[str, int] = {}  # By change ID.
        self.pending: list[PendingAction] = []
        for action in settings:
            self.apply(action)

    def delay_s(self, action: Action) -> int:
        if action.verb == "rollback" and self.changes[action.arguments[0]].kind == "deploy":
            return DEPLOY_ROLLBACK_S
        return VERBS[action.verb].delay_s

    def start(self, action: Action, now_s: int) -> None:
        self.pending.append(PendingAction(action, now_s + self.delay_s(action)))
        if action.verb == "rollback":
            self.rollback_started_s.setdefault(action.arguments[0], now_s)

    def finish_due(self, now_s: int) -> list[Action]:
        """Apply the actions whose delay has passed, and return them."""
        due = [pending.action for pending in self.pending if pending.done_s <= now_s]
        self.pending = [pending for pending in self.pending if pending.done_s > now_s]
        for action in due:
            self.apply(action)
        return due

    def apply(self, action: Action) -> None:
        match action.verb, *action.arguments:
            # The load balancer never drains its last zone.
            case "drain", zone if zone in self.zones and len(self.zones) > 1:
                self.zones.remove(zone)
            case "restore", zone if zone not in self.zones:
                self.zones.append(zone)
            case "scale", service, count:
                self.instances_per_zone[service] = int(count)
            case "shed", service, percent:
                self.shed[service] = int(percent) / 100
            case "throttle", partner:
                self.throttled.add(partner)
            case "unthrottle", partner:
                self.throttled.discard(partner)
            case "retries", count:
                self.retries = int(count)
            case "timeout", component, seconds:
                self.timeout_s[component] = float(seconds)
            case "reads", database if not self.has_failed_over:
                self.reads_from = database
            case ("failover",):
                self.has_failed_over = True
                self.reads_from = "primary"

    def positions(self) -> dict[str, str]:
        """For each `Action.switch`, the command that would put it where it is now."""
        positions = {"retries": f"retries {self.retries}", "reads": f"reads {self.reads_from}"}
        for zone in ZONES:
            positions[zone] = f"restore {zone}" if zone in self.zones else f"drain {zone}"
        for partner in PARTNERS:
            positions[partner] = f"throttle {partner}" if partner in self.throttled else f"unthrottle {partner}"
        for name, count in self.instances_per_zone.items():
            positions[f"scale {name}"] = f"scale {name} {count}"
        for name, share in self.shed.items():
            positions[f"shed {name}"] = f"shed {name} {round(100 * share)}"
        for name, seconds in self.timeout_s.items():
            positions[f"timeout {name}"] = f"timeout {name} {seconds:g}"
        return positions

    def is_pending(self, command: str) -> bool:
        return any(pending.action.command == command for pending in self.pending)

    def deploy_of(self, component: str) -> Change:
        deploys = (change for change in self.changes.values() if change.kind == "deploy")
        return next(deploy for deploy in deploys if deploy.component == component)

    def rollout_fraction(self, change: Change, now_s: int) -> float:
        """The fraction of instances that have this change. A deploy rolls back gradually, and a config all at once."""
        started_s = self.rollback_started_s.get(change.id)
        if started_s is None:
            return change.rollout_at(now_s)
        if change.kind == "config":
            return 1.0 if now_s < started_s + VERBS["rollback"].delay_s else 0.0
        return change.rollout_at(started_s) * max(0.0, 1 - (now_s - started_s) / DEPLOY_ROLLBACK_S)

    def instances_up(self, component: str) -> float:
        """Return how many instances serve in each zone. A restart or a rollback takes some out of service."""
        count = self.instances_per_zone[component]
        if not self.pending:  # The usual case, which needs no search.
            return count
        if self.is_pending(f"restart {component}"):
            return count * CAPACITY_IN_RESTART
        if self.is_pending(f"rollback {self.deploy_of(component).id}"):
            return count * CAPACITY_IN_ROLLBACK
        return count
