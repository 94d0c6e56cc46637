"""Checks for read routing with session guarantees (exercise 3.7, task 3).

The model keeps the highest log position that the user has written, and the highest that they've read. A replica is
eligible if it has reached both.
"""

import random
from collections.abc import Iterator
from itertools import product
from typing import ClassVar

from faultlab.checks.judging import Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import Beyond, HardCases, Isolation
from faultlab.i18n import N_, _

# Log positions, as (epoch, index).
POSITIONS = [(1, 0), (1, 1), (1, 9), (1, 10), (1, 11), (1, 5_000_000), (2, 3), (2, 4), (2, 10), (3, 1)]
# Around these, a number gets another digit, or overflows the field that it's packed into.
_LIMITS = [10, 100, 256, 1000, 2**16, 10**9, 2**32, 2**53 + 1, 2**64]
_MANY = 1_100
REASONS = {"own_writes": N_("This user wrote at {seen}."), "no_way_back": N_("This user has already read at {seen}.")}


def example(*calls: str) -> str:
    return "\nsession.".join(["session = Session()", *calls])


def examples_for(method: str) -> list[str]:
    return [
        example(f"{method}((1, 7))", "choose({'B': (1, 6)})", "choose({'B': (1, 6), 'C': (1, 7)})"),
        example(f"{method}((1, 8))", f"{method}((1, 6))", "choose({'B': (1, 7)})"),
        example(f"{method}((2, 3))", "choose({'B': (2, 4)})", "choose({'B': (1, 9)})"),
        example(f"{method}((2, 3))", f"{method}((1, 9))", f"{method}((1, 8))", "choose({'B': (1, 5000000)})"),
    ]


WRITES, READS = examples_for("wrote"), examples_for("read")


@register_spec
class Session(Spec):
    topic = "session"
    objects = ("Session",)
    rules: ClassVar = {
        "own_writes": N_("Rule 1: The chosen replica has everything this user has written"),
        "no_way_back": N_("Rule 2: The chosen replica isn't behind anything this user has read"),
        "spares_primary": N_("Rule 3: A read goes to the primary only if no replica is eligible"),
    }
    examples: ClassVar = {
        "own_writes": [
            *WRITES,
            example("wrote((1, 7))", "read((1, 5))", "choose({'B': (1, 6)})"),
            example("wrote((1, 7))") + "\nSession().wrote((1, 2))\nsession.choose({'B': (1, 6)})",
        ],
        "no_way_back": READS,
        "spares_primary": [
            WRITES[0],
            READS[0],
            example("read((1, 9))", "read((2, 3))", "choose({'B': (2, 3)})", "choose({'B': (3, 1)})"),
        ],
    }
    cases_per_seed = 6
    _isolation = Isolation("own_writes", per_batch=15)
    _hard_cases = (
        HardCases("_large_positions", 2),
        HardCases("_many_replicas", 4),
        HardCases("_long_session", 1),
        HardCases("_moving_replicas", 12),
    )
    _beyond = (Beyond("_long_session", largest=100_000),)

    @operation("session = Session()")
    def new(self, result: Result) -> None:
        self.seen: dict[str, tuple[int, int]] = {}  # the position that each rule requires
        self.is_plain = True  # whether the case has had no other user and no call to `choose` so far

    @operation("session.wrote({position})")
    def wrote(self, result: Result, position: tuple[int, int], rule: str = "own_writes") -> None:
        self.value_of(rule, result)
        self.seen[rule] = max(self.seen.get(rule, position), position)

    @operation("session.read({position})")
    def read(self, result: Result, position: tuple[int, int]) -> None:
        self.wrote(result, position, "no_way_back")

    @operation("Session().wrote({position})")
    def other_user(self, result: Result, position: tuple[int, int]) -> None:
        self.is_plain = False

    @operation("session.choose({replicas})", shrink=["replicas"])
    def choose(self, result: Result, replicas: dict[str, tuple[int, int]]) -> None:
        # Blame a wrong choice on a single rule only if no other user, earlier choice, or second epoch could explain it.
        is_simple = self.is_plain and all(epoch == 1 for epoch, _index in [*replicas.values(), *self.seen.values()])
        self.is_plain = False
        suspects = list(self.seen) if is_simple else [*self.seen, "own_writes"]
        eligible = [name for name in replicas if all(replicas[name] >= required for required in self.seen.values())]
        expected = _(" or ").join(map(repr, eligible or ["primary"]))
        message = _("Expected {allowed}, but choose {did}.", allowed=expected, did=result)
        if result.value in list(replicas):
            for rule, required in sorted(self.seen.items(), reverse=True):  # "own_writes" (rule 1) first
                has_caught_up = replicas[result.value] >= required
                rules = [rule] if has_caught_up else [rule, *suspects]
                self.require(rules, has_caught_up, f"{message} {_(REASONS[rule], seen=required)}")
        elif eligible or result.value != "primary":
            rules = ["spares_primary"] if is_simple else ["spares_primary", *REASONS]
            self.require(rules, False, message)
        elif replicas:  # it rightly chose the primary over replicas that are all behind
            self.satisfied.add("spares_primary")

    @operation("len([session.wrote(({epoch}, index)) for index in range(1, {stop})])")
    def _wrote_many(self, result: Result, epoch: int, stop: int) -> None:
        self.wrote(result, (epoch, stop - 1))

    @operation("len([session.read(({epoch}, index)) for index in range(1, {stop})])")
    def _read_many(self, result: Result, epoch: int, stop: int) -> None:
        self.read(result, (epoch, stop - 1))

    @operation("list(dict.fromkeys(session.choose({replicas}) for _ in range({count})))")
    def _choose_many(self, result: Result, replicas: dict[str, tuple[int, int]], count: int) -> None:
        for choice in result.value if isinstance(result.value, list) else [None]:
            self.choose(Result(value=choice, error=result.error), replicas)

    def _large_positions(self, rng: random.Random) -> Iterator[str]:
        for method, limit in product(("wrote", "read"), _LIMITS):
            epoch = rng.choice([2, *_LIMITS[:5]])
            rising = [(epoch - 1, limit - 1), (epoch - 1, limit), (epoch - 1, limit + 9), (epoch, 1)]
            yield self.line("new", rng)
            for older, newer in (rising[:2], rising[2:]):
                yield from (self.line(method, rng, position=one) for one in rng.sample([older, newer], 2))
                yield from (self.line("choose", rng, replicas={"B": one}) for one in (older, newer))

    def _many_replicas(self, rng: random.Random) -> Iterator[str]:
        yield self.line("new", rng)
        yield self.line(rng.choice(["wrote", "read"]), rng, position=(1, 7))
        count = rng.choice([12, 40])
        for eligible in (count - 1, rng.randrange(count)):
            yield self.line("choose", rng, replicas={f"r{n}": (1, 6 + (n == eligible)) for n in range(count)})

    def _long_session(self, rng: random.Random, many: int = _MANY) -> Iterator[str]:
        """Neither many reloads nor many late calls may make the session forget its position."""
        for method in ("wrote", "read"):
            yield self.line("new", rng)
            yield self.line(method, rng, position=(2, 5))
            for index in (4, 5, 4):
                yield self.line("_choose_many", rng, replicas={"B": (2, index)}, count=many)
            for epoch, index in ((1, 4), (2, many - 2)):
                yield self.line(f"_{method}_many", rng, epoch=epoch, stop=many)
                yield self.line("choose", rng, replicas={"B": (2, index)})

    def _moving_replicas(self, rng: random.Random) -> Iterator[str]:
        """The user moves up the log, and replicas come and go just behind them, level with them, or ahead."""
        yield self.line("new", rng)
        for place in sorted(rng.sample(range(1, len(POSITIONS) - 1), 4)):
            yield self.line(rng.choice(["wrote", "read"]), rng, position=POSITIONS[place])
            for _read in range(5):
                nearby = rng.sample(POSITIONS[place - 1 : place + 2], rng.randint(1, 2))
                replicas = {name: rng.choice(nearby) for name in rng.sample("BCDE", rng.randint(0, 4))}
                yield self.line("choose", rng, replicas=replicas)

    def generate(self, rng: random.Random) -> Iterator[str]:
        positions = rng.sample(POSITIONS, 4)
        methods = rng.choice([["wrote"], ["read"], ["wrote", "read"]]) * 3 + ["other_user", "choose", "choose"]
        yield self.line("new", rng)
        for name in [*rng.choices(methods, k=rng.randint(0, 7)), "choose", "choose"]:
            replicas = {replica: rng.choice(positions) for replica in rng.sample("BCD", rng.choice([0, 1, 1, 2, 3]))}
            yield self.line(name, rng, position=rng.choice(positions), replicas=replicas)
