"""The Byzantine generals problem: reaching agreement when some participants lie.

A commander sends an order to the lieutenants. Any general, including the commander, may be a traitor who sends
different orders to different recipients, or none at all. The goal is *interactive consistency*:

    IC1. All loyal lieutenants obey the same order.
    IC2. If the commander is loyal, every loyal lieutenant obeys the commander's order.

The network is reliable and synchronous: every message arrives, the recipient knows who sent it, and a missing message
can be detected. For message loss, which is a different problem, see `two_generals.py`.

Oral messages, OM(m) (section 3), can be altered by any general who relays them:
1. The commander sends the order to every lieutenant. A missing order defaults to "retreat".
2. OM(0) ends here. Otherwise, each lieutenant acts as the commander in OM(m - 1), relaying the order to the lieutenants
   who aren't on its path yet.
3. Each lieutenant takes the majority of the order it received and the results of the other lieutenants' OM(m - 1) runs.
   Without a majority, it retreats.

OM(m) tolerates m traitors among n > 3m generals, and no algorithm can do better. With three generals and one traitor, a
lieutenant can't tell whether the commander or the other lieutenant is lying, yet the two cases require different
decisions. Larger cases reduce to this one by splitting the generals into three groups.

OM(m) sends M(n, m) = (n - 1)(1 + M(n - 1, m - 1)) messages, where M(n, 0) = n - 1. The paper quotes the number in the
last round: (n - 1)(n - 2) ... (n - m - 1).

Signed messages, SM(m) (section 4), can't be forged, although traitors can sign for each other:
1. The commander signs the order and sends it to every lieutenant.
2. A lieutenant records each new order that arrives with k + 1 distinct signatures, the commander's first. If k < m, it
   adds its own signature and relays the order to everyone who hasn't signed it.
3. After round m + 1, a lieutenant that knows exactly one order obeys it. Otherwise, it retreats.

SM(m) tolerates m traitors among any number of generals, because two signed orders prove that the commander is a
traitor. It needs all m + 1 rounds. With fewer, a traitor could reveal an order too late for it to be relayed.

A message is identified by its recipient and its *path*: the generals it passed through, ending with the sender. To
script the traitors, pass `oral` or `signed` a function, or a table keyed by (path, recipient).

Left out: missing links between generals (section 5), and asynchronous networks, where a silent general is
indistinguishable from a slow one (see Castro and Liskov, 1999).

Source: L. Lamport, R. Shostak, M. Pease, "The Byzantine Generals Problem", ACM TOPLAS 4(3), 1982.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import permutations
from typing import Any

ATTACK, RETREAT = "attack", "retreat"
ORDERS = (ATTACK, RETREAT)
COMMANDER = "C"

Path = tuple[str, ...]
# A traitor's strategy: (path, recipient, true order) -> the order to send, or None to send nothing.
Lie = Callable[[Path, str, str], "str | None"]
LieTable = Mapping[tuple[Path, str], "str | None"]


def generals(count: int) -> list[str]:
    """Return the names of `count` generals: ["C", "L1", "L2", ...]."""
    if count < 2:
        raise ValueError(f"a commander and a lieutenant are two generals, not {count}")
    return [COMMANDER, *(f"L{i}" for i in range(1, count))]


def majority(orders: Iterable[str]) -> str:
    """Return the order that has a strict majority, or RETREAT if there's none."""
    tally = Counter(orders)
    order, votes = tally.most_common(1)[0]
    return order if 2 * votes > tally.total() else RETREAT


@dataclass(frozen=True)
class Said:
    """A message. `value` is the order sent and `truth` is what a loyal sender would have sent. None means nothing."""

    path: Path
    to: str
    value: str | None
    truth: str | None

    @property
    def round(self) -> int:
        return len(self.path)

    @property
    def is_lie(self) -> bool:
        return self.value != self.truth


@dataclass(frozen=True)
class Conclusion:
    """One lieutenant's result in the OM run commanded by the last general on `path`."""

    path: Path
    by: str  # The lieutenant.
    heard: str  # The order received directly from that general.
    votes: Mapping[str, str]  # That order and the ones relayed by the other lieutenants, by sender.
    value: str  # The majority of `votes`.


@dataclass(frozen=True)
class Outcome:
    generals: tuple[str, ...]
    traitors: frozenset[str]
    order: str
    said: tuple[Said, ...]  # Every message, ordered by round.
    decisions: Mapping[str, str]  # By lieutenant, including traitors.
    conclusions: Mapping[tuple[Path, str], Conclusion] = field(default_factory=dict)  # OM only, by (path, lieutenant).
    known: Mapping[str, tuple[str, ...]] = field(default_factory=dict)  # SM only: the orders each lieutenant has seen.

    def __bool__(self) -> bool:
        return self.holds

    @property
    def loyal_decisions(self) -> dict[str, str]:
        return {name: order for name, order in self.decisions.items() if name not in self.traitors}

    @property
    def ic1(self) -> bool:
        """All loyal lieutenants obey the same order."""
        return len(set(self.loyal_decisions.values())) <= 1

    @property
    def ic2(self) -> bool:
        """If the commander is loyal, all loyal lieutenants obey the commander's order."""
        return COMMANDER in self.traitors or set(self.loyal_decisions.values()) <= {self.order}

    @property
    def holds(self) -> bool:
        return self.ic1 and self.ic2

    @property
    def messages(self) -> int:
        """The number of messages actually sent, excluding the ones that traitors withheld."""
        return sum(1 for message in self.said if message.value is not None)

    def messages_of_round(self, number: int) -> int:
        return sum(1 for message in self.said if message.value is not None and message.round == number)

    @property
    def lies(self) -> dict[tuple[Path, str], str | None]:
        """The traitors' lies, as a table that `oral` can replay."""
        return {(message.path, message.to): message.value for message in self.said if message.is_lie}

    def tree(self, lieutenant: str, path: Path = (COMMANDER,)) -> dict[str, Any]:
        """Return the OM(m) recursion as `lieutenant` sees it, with one child for each other lieutenant's relay.

        Raises KeyError if the lieutenant didn't take part in the run at `path`, or if this was an SM(m) run."""
        result = self.conclusions[path, lieutenant]
        relays = [name for name in result.votes if name not in (path[-1], lieutenant)]
        children = [self.tree(lieutenant, (*path, name)) for name in relays]
        votes = dict(result.votes)
        return {"path": path, "heard": result.heard, "votes": votes, "value": result.value, "children": children}


class _Oral:
    """One run of OM(m)."""

    def __init__(self, traitors: frozenset[str], lie: Lie) -> None:
        self.traitors, self.lie = traitors, lie
        self.messages: list[Said] = []
        self.conclusions: dict[tuple[Path, str], Conclusion] = {}

    def send(self, path: Path, to: str, truth: str) -> str:
        """Send an order from the last general on `path`, and return the order that the recipient assumes."""
        value = self.lie(path, to, truth) if path[-1] in self.traitors else truth
        self.messages.append(Said(path, to, value, truth))
        return RETREAT if value is None else value  # rule 1

    def run(self, m: int, path: Path, order: str, lieutenants: Sequence[str]) -> None:
        """Run OM(m) with the last general on `path` as the commander."""
        received = {name: self.send(path, name, order) for name in lieutenants}
        votes = {name: {path[-1]: received[name]} for name in lieutenants}
        if m > 0:
            for name in lieutenants:
                recipients = [peer for peer in lieutenants if peer != name]
                self.run(m - 1, (*path, name), received[name], recipients)  # rule 2
                for recipient in recipients:
                    votes[recipient][name] = self.conclusions[(*path, name), recipient].value
        for name in lieutenants:
            value = majority(votes[name].values())  # rule 3
            self.conclusions[path, name] = Conclusion(path, name, received[name], votes[name], value)


def oral(
    count: int, m: int, traitors: Iterable[str] = (), order: str = ATTACK, lies: Lie | LieTable | None = None
) -> Outcome:
    """Run OM(m) among `count` generals. Traitors tell the truth wherever `lies` doesn't say otherwise.

    Raises ValueError for an unknown traitor or order, a lie by a loyal general, or too few generals for m + 1 rounds.
    """
    traitors = frozenset(traitors)
    names = _validated_names(count, m, traitors, order)
    lie = lies if callable(lies) else _lie_from_table(lies or {}, traitors)
    root_path, lieutenants = (COMMANDER,), names[1:]
    protocol = _Oral(traitors, lie)
    protocol.run(m, root_path, order, lieutenants)
    decisions = {name: protocol.conclusions[root_path, name].value for name in lieutenants}
    messages = tuple(sorted(protocol.messages, key=lambda message: message.round))
    return Outcome(names, traitors, order, messages, decisions, conclusions=protocol.conclusions)


def _validated_names(count: int, m: int, traitors: frozenset[str], order: str) -> tuple[str, ...]:
    names = tuple(generals(count))
    if unknown := traitors - set(names):
        raise ValueError(f"no general {min(unknown)!r}; known: {', '.join(names)}")
    if order not in ORDERS:
        raise ValueError(f"an order is one of {', '.join(ORDERS)}, not {order!r}")
    if not 0 <= m <= count - 2:
        raise ValueError(f"with {count} generals m is from 0 to {count - 2}, not {m}")
    return names


def _lie_from_table(lies: LieTable, traitors: frozenset[str]) -> Lie:
    for (path, to), value in lies.items():
        if path[-1] not in traitors:
            raise ValueError(f"{path[-1]} is loyal, and says nothing else than what he has heard to {to}")
        if value is not None and value not in ORDERS:
            raise ValueError(f"a lie is one of {', '.join(ORDERS)} or None for silence, not {value!r}")
    return lambda path, to, truth: lies.get((path, to), truth)


def opposite(_path: Path, _to: str, truth: str) -> str:
    """A `Lie` that always sends the opposite order."""
    return RETREAT if truth == ATTACK else ATTACK


def messages_of_last_round(count: int, m: int) -> int:
    """Return the number of messages in the last round of OM(m): (n - 1)(n - 2) ... (n - m - 1)."""
    return (count - 1) * messages_of_last_round(count - 1, m - 1) if m else count - 1


# A traitor's strategy: (path, recipient, orders it could send, orders a loyal general would send) -> orders to send.
SignedLie = Callable[[Path, str, "tuple[str, ...]", "tuple[str, ...]"], Iterable[str]]
SignedLieTable = Mapping[tuple[Path, str], Iterable[str]]


class _Signed:
    """One run of SM(m)."""

    def __init__(self, names: tuple[str, ...], traitors: frozenset[str], order: str, lie: SignedLie) -> None:
        self.lieutenants = names[1:]
        self.traitors, self.order, self.lie = traitors, order, lie
        self.messages: list[Said] = []
        self.known: dict[str, list[str]] = {name: [] for name in self.lieutenants}
        # For each lieutenant, the orders that arrived in the previous round, and the ones among them that were new.
        self.received: dict[str, dict[Path, list[str]]] = {}
        self.new_orders: dict[str, set[tuple[Path, str]]] = {}

    def run(self, m: int) -> None:
        for round_number in range(1, m + 2):
            senders = self.lieutenants if round_number > 1 else (COMMANDER,)
            sent = [message for sender in senders for message in self.send_round(sender, round_number)]
            self.received = {}
            for path, to, order in sent:
                self.received.setdefault(to, {}).setdefault(path, []).append(order)
            self.new_orders = {name: self.learn_orders(name) for name in self.received}

    def learn_orders(self, lieutenant: str) -> set[tuple[Path, str]]:
        """Record the orders that just arrived, and return each new one with the first path it came by (rule 2)."""
        new_orders = set()
        for path, orders in self.received[lieutenant].items():
            for order in orders:
                if order not in self.known[lieutenant]:
                    self.known[lieutenant].append(order)
                    new_orders.add((path, order))
        return new_orders

    def send_round(self, sender: str, round_number: int) -> Iterator[tuple[Path, str, str]]:
        """Log the sender's messages in this round, and yield each as (path, recipient, order)."""
        for path, possible in self.possible_orders(sender, round_number).items():
            honest = self.honest_orders(sender, path[:-1])
            for to in self.lieutenants:
                if to not in path:
                    yield from ((path, to, order) for order in self.send(path, to, possible, honest))

    def possible_orders(self, sender: str, round_number: int) -> dict[Path, tuple[str, ...]]:
        """Return the orders that the sender can validly sign, by path. A path of only traitors can carry any order."""
        received = self.received.get(sender, {})
        possible = {(*path, sender): tuple(dict.fromkeys(orders)) for path, orders in received.items()}
        if round_number == 1:
            possible = {(sender,): (self.order,)}
        if sender in self.traitors:
            for signers in permutations(sorted(self.traitors - {sender}), round_number - 1):
                path = (*signers, sender)
                if path[0] == COMMANDER:
                    possible[path] = ORDERS
        return possible

    def honest_orders(self, sender: str, incoming_path: Path) -> tuple[str, ...]:
        if not incoming_path:  # The sender is the commander.
            return (self.order,)
        return tuple(order for path, order in sorted(self.new_orders.get(sender, ())) if path == incoming_path)

    def send(self, path: Path, to: str, possible: tuple[str, ...], honest: tuple[str, ...]) -> Iterable[str]:
        """Return the orders sent to one recipient, and log them along with any that were withheld."""
        sent = honest
        if path[-1] in self.traitors:
            # Traitors collude, so they share everything with each other.
            sent = possible if to in self.traitors else tuple(self.lie(path, to, possible, honest))
            if forged := set(sent) - set(possible):
                signers = ", ".join(path[:-1]) or "himself"
                raise ValueError(f"{path[-1]} cannot show {min(forged)!r} signed by {signers}")
        for order in dict.fromkeys((*sent, *honest)):
            value = order if order in sent else None
            truth = order if order in honest else None
            self.messages.append(Said(path, to, value, truth))
        return sent


def signed(
    count: int,
    m: int,
    traitors: Iterable[str] = (),
    order: str = ATTACK,
    lies: SignedLie | SignedLieTable | None = None,
) -> Outcome:
    """Run SM(m) among `count` generals. A lie lists the orders that a traitor sends, which may be none or several.

    Raises ValueError in the same cases as `oral`, and for a lie that would require forging a loyal general's signature.
    """
    traitors = frozenset(traitors)
    names = _validated_names(count, m, traitors, order)
    table = {} if callable(lies) or lies is None else lies
    for path, _to in table:
        if path[-1] not in traitors:
            raise ValueError(f"{path[-1]} is loyal")
    lie = lies if callable(lies) else lambda path, to, _possible, honest: table.get((path, to), honest)
    protocol = _Signed(names, traitors, order, lie)
    protocol.run(m)
    # Rule 3, which the paper calls choice(V).
    decisions = {name: orders[0] if len(orders) == 1 else RETREAT for name, orders in protocol.known.items()}
    known = {name: tuple(sorted(orders)) for name, orders in protocol.known.items()}
    return Outcome(names, traitors, order, tuple(protocol.messages), decisions, known=known)


def camps(count: int, traitors_max: int) -> Iterator[frozenset[str]]:
    """Yield every set of at most `traitors_max` traitors, up to renumbering the lieutenants."""
    for size in range(traitors_max + 1):
        for lieutenant_count in {size, size - 1} & set(range(count)):  # One fewer if the commander is a traitor.
            lieutenants = generals(count)[1 : lieutenant_count + 1]
            yield frozenset(lieutenants if lieutenant_count == size else [COMMANDER, *lieutenants])
