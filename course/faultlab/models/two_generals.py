"""The Two Generals' Problem: two parties can't guarantee agreement over a lossy network, even if both are honest.

Two armies are camped on either side of an enemy, and they win only if both attack. General A has decided to attack at
dawn, but messengers can be captured as they cross the valley.

1. A sends message 1, "attack at dawn". The receiver of message i replies with message i + 1, up to message k.
2. Each message is carried by `messengers` independent messengers, and it arrives if any of them gets through.
3. At dawn, each general decides based on the last message received. A *rule* is the set of message numbers that make a
   general attack.

We want three properties: (a) if nothing is lost, both attack; (b) whatever is lost, both make the same decision; and
(c) B doesn't attack without receiving a message. No k and no pair of rules satisfies all three. `surviving_rules`
confirms this by testing every pair against every final state that the model checker finds.

Proof: if every message arrives, both attack, by (a). Now drop the last message. Its sender can't tell, and still
attacks, so by (b) the receiver must attack too. That message was therefore unnecessary, and by induction so were all
the others. B then attacks without receiving anything, which violates (c). The argument doesn't depend on the messages'
content, number, or order.

Disagreement can only be made unlikely. If A sends n messengers, each lost with probability p, and attacks regardless, A
attacks alone with probability p ** n. More acknowledgments don't help: they move the doubt to the last message, and
give the attack more ways to fail.

TCP's closing handshake and an in-doubt participant in two-phase commit face the same problem. Real systems retry with
no deadline, let one party decide alone, or ask a majority. The Byzantine Generals Problem (`models/generals.py`) is
different: every message arrives, but some generals lie.

Left out: tampering, and randomized rules, which can reduce the probability of disagreement to about 1 / rounds but no
further (N. Lynch, "Distributed Algorithms", 1996, section 5.2).

Sources: E. A. Akkoyunlu, K. Ekanadham, R. V. Huber, "Some constraints and tradeoffs in the design of network
communications", SOSP 1975, for the problem; J. Gray, "Notes on Data Base Operating Systems", 1978, for the generals and
the proof.
"""

from collections.abc import Collection, Iterator
from functools import partial
from itertools import combinations, product

from faultlab.sim.cluster import Budget, Cluster
from faultlab.sim.node import Context, Factory, Node
from faultlab.sim.plain import Plain

A, B = "A", "B"
BOTH, ALONE, NOBODY = "both attack", "one attacks alone", "nobody attacks"
# A final state: the last message number that A and B each received.
End = tuple[int, int]
# A's rule and B's rule.
Rules = tuple[frozenset[int], frozenset[int]]


class General(Node):
    """A general in a protocol of `last` messages. `heard` is the last message number received, or 0 if none."""

    def __init__(self, last: int, begins: bool, messengers: int = 1) -> None:
        self.last, self.begins, self.messengers = last, begins, messengers

    def on_start(self, ctx: Context) -> None:
        self.heard = 0
        if self.begins:
            self.tell(ctx, 1)

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        number = message[1]
        if number > self.heard:  # ignore duplicates
            self.heard = number
            self.tell(ctx, number + 1)

    def tell(self, ctx: Context, number: int) -> None:
        """Send message `number` by every messenger, unless the protocol is over."""
        if number <= self.last:
            word = "attack at dawn" if number == 1 else "understood"
            for _messenger in range(self.messengers):
                ctx.broadcast((word, number))


def two_generals(last: int, messengers: int = 1) -> dict[str, Factory]:
    """Build nodes A and B for a protocol of `last` messages. Raises ValueError if either count is less than 1."""
    if last < 1 or messengers < 1:
        raise ValueError("there is at least one message, and a messenger who carries it")
    return {name: partial(General, last, begins=name == A, messengers=messengers) for name in (A, B)}


def hears(last: int) -> tuple[list[int], list[int]]:
    """Return the possible values of `heard` for A (even numbers) and for B (0 or odd numbers)."""
    return [*range(0, last + 1, 2)], [0, *range(1, last + 1, 2)]


def all_heard(last: int) -> Rules:
    """Return the obvious rules: attack only after receiving every expected message."""
    heard_by_a, heard_by_b = hears(last)
    return frozenset({max(heard_by_a)}), frozenset({max(heard_by_b)})


def attackers(rules: Rules, end: End) -> list[str]:
    return [name for name, rule, heard in zip((A, B), rules, end, strict=True) if heard in rule]


def ends(last: int) -> set[End]:
    """Return every final state that's reachable when any message can be lost."""
    cluster = Cluster(two_generals(last), budget=Budget(losses=last))
    frontier = cluster.initial()
    seen = set(frontier)
    final_states = set()
    while frontier:
        state = frontier.pop()
        successors = cluster.successors(state)
        if not successors:
            snapshot = cluster.snapshot(state)
            final_states.add((snapshot[A].heard, snapshot[B].heard))
        unseen = {successor for _action, successor in successors} - seen
        seen |= unseen
        frontier += unseen
    return final_states


def every_rule(last: int) -> Iterator[Rules]:
    rules_for_a, rules_for_b = map(_subsets, hears(last))
    return product(rules_for_a, rules_for_b)


def _subsets(numbers: Collection[int]) -> Iterator[frozenset[int]]:
    sizes = range(len(numbers) + 1)
    return (frozenset(subset) for size in sizes for subset in combinations(numbers, size))


def surviving_rules(last: int) -> tuple[int, list[Rules]]:
    """Return the number of rule pairs tested, and those that satisfy (a), (b), and (c)."""
    final_states = ends(last)
    lossless = max(final_states, key=sum)  # the run that got furthest
    candidates = list(every_rule(last))
    survivors = [
        rules
        for rules in candidates
        if attackers(rules, lossless) == [A, B]  # (a)
        and all(len(attackers(rules, end)) != 1 for end in final_states)  # (b)
        and B not in attackers(rules, end=(0, 0))  # (c)
    ]
    return len(candidates), survivors
