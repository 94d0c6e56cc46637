"""Checks for fault-tolerant MapReduce (exercise 3.7, optional task)."""

import ast
import random
from collections.abc import Iterator, Sequence
from itertools import product, zip_longest
from typing import Any, ClassVar

from faultlab.checks.judging import Code, Raises, Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import Beyond, HardCases, Isolation
from faultlab.checks.judging.specs.spec import show
from faultlab.formatting import first_few
from faultlab.i18n import N_, _

# This runs next to the learner's code. `spy` records the calls, which the model reads as `result.calls`.
# The empty string has a falsy key, value, and result, and "the" has no pairs at all.
PRELUDE = """
import ast
def workers_running(task, workers, dies_after, error):
    tasks_left = [dies_after.get(worker, inf) for worker in range(workers)]
    def run(worker, part):
        if worker not in range(workers):
            raise ValueError(f"there's no worker {worker!r}")
        tasks_left[worker] -= 1
        if tasks_left[worker] < 0:
            raise error(f"worker {worker} is dead")
        return task(part)
    return lambda worker, part: spy("ask", run)(worker, part)

def words_by_length(workers, dies_after):
    task = lambda part: [(len(word), word) for word in part.split(" ") if word != "the"]
    return workers_running(task, workers, dies_after, ConnectionError)

def parse_pairs(workers, dies_after, error):
    return workers_running(ast.literal_eval, workers, dies_after, type(error))

def reduce(key, values):
    return key and (key, values)
"""
WORDS = ["a", "I", "to", "be", "or", "is", "not", "the", ""]
_CALL = "map_reduce({parts}, {workers}, words_by_length({workers}, dies_after={dies_after}), reduce)"
_KEYS = [1, "1", "a", "A", "", None, (1, 2), -1, -2]
_VALUES = [None, 0, False, "", [1, 2], [], (3,), "ab", 1 / 3]
_MANY = 1_100


def call(parts: list[str], workers: int, dies_after: dict[int, int]) -> str:
    """Return a test case. `dies_after` maps a worker to the number of parts it finishes before it dies."""
    return _CALL.format(parts=parts, workers=workers, dies_after=dies_after)


@register_spec
class MapReduce(Spec):
    topic = "map_reduce"
    objects = ("map_reduce",)
    rules: ClassVar = {
        "result": N_("Rule 1: Each key's values are reduced in input order"),
        "death": N_("Rule 2: A dead worker's part is reassigned, and that worker is never called again"),
        "nobody_left": N_("Rule 3: RuntimeError is raised if every worker dies before the job is done"),
    }
    examples: ClassVar = {
        "result": [
            *(call(parts, 2, {}) for parts in (["to be or", "not to be"], ["to", "the", "", "be", "to"], [])),
            call(list("abcdefghijk"), 2, {}),
        ],
        "death": [
            call(["to", "be", "or"], 3, {0: 0, 2: 0}),
            call(["to", "be", "or", "is"], 3, {0: 1, 1: 0}),
            call(["to"], 7, dict.fromkeys(range(6), 0)),
        ],
        "nobody_left": [call(["to", "be"], 1, {0: 1}), call(["to", "be", "or", "is", "a"], 2, {0: 1, 1: 0})],
    }
    prelude = PRELUDE
    cases_per_seed = 4
    calls_max = 4 * _MANY
    _isolation = Isolation("result", per_batch=20)
    _hard_cases = (
        HardCases("_odd_values", 10),
        HardCases("_odd_keys", 10),
        HardCases("_error_subclasses", 1),
        HardCases("_edges", 1),
        HardCases("_large_job", 1),
        HardCases("_many_deaths", 1),
        HardCases("_one_off_errors", 1),
        HardCases("_long_parts", 1),
    )
    _beyond = (Beyond("_long_parts", largest=10_000),)

    @operation(_CALL, shrink=["parts", "dies_after"], can_raise=True)
    def run(self, result: Result, parts: list[str], workers: int, dies_after: dict[int, int]) -> None:
        pairs = [(len(word), word) for part in parts for word in part.split(" ") if word != "the"]
        why = _(
            'Here, ask returns (len(word), word) for each word except "the", '
            "and reduce returns (key, values), or 0 for key 0."
        )
        self._judge(result, pairs, workers, dies_after, why)

    @operation(_CALL.replace("{parts}", "[str(n) for n in range({count})]"), shrink=["dies_after"], can_raise=True)
    def _run_numbers(self, result: Result, count: int, workers: int, dies_after: dict[int, int]) -> None:
        self.run(result, [str(n) for n in range(count)], workers, dies_after)

    @operation(
        _CALL.replace("{dies_after}", "dict.fromkeys(set(range({workers})).difference([{survivor}]), 0)"),
        shrink=["parts"],
        can_raise=True,
    )
    def _run_with_survivor(self, result: Result, parts: list[str], workers: int, survivor: int) -> None:
        self.run(result, parts, workers, {worker: 0 for worker in range(workers) if worker != survivor})

    @operation(
        "map_reduce({parts}, 3, parse_pairs(3, dies_after={dies_after}, error={error}), reduce)",
        shrink=["parts", "dies_after"],
        can_raise=True,
        error=[Code("ConnectionResetError()"), Code("BrokenPipeError()")],
    )
    def _run_pairs(self, result: Result, parts: list[str], dies_after: dict[int, int], error: Exception) -> None:
        self.assume(isinstance(error, ConnectionError))
        why = _("Here, ask returns the pairs that a part spells out, and reduce returns `key and (key, values)`.")
        self._judge(result, [pair for part in parts for pair in ast.literal_eval(part)], 3, dies_after, why)

    @operation("map_reduce(['a'], 2, stub('ask', {error}), reduce)", can_raise=True)
    def _run_with_bug(self, result: Result, error: BaseException) -> None:
        self.assume(not isinstance(error, ConnectionError))
        why = _("Only ConnectionError means that a worker has died.")
        self.expect("death", result, Raises(type(error).__name__), why, what="map_reduce")

    @operation("map_reduce(['a', 'b'], 3, stub('ask', {first}, {error}, []), reduce)", can_raise=True)
    def _run_with_later_bug(self, result: Result, first: object, error: BaseException) -> None:
        self.assume(first == [] or isinstance(first, ConnectionError))
        self._run_with_bug(result, error)

    @operation(_CALL.replace("{parts}", "['to ' * {count} + 'be', 'or not']"), can_raise=True)
    def _run_long_part(self, result: Result, count: int, workers: int, dies_after: dict[int, int]) -> None:
        self.run(result, ["to " * count + "be", "or not"], workers, dies_after)

    def _judge(
        self, result: Result, pairs: list[tuple[Any, Any]], workers: int, dies_after: dict[int, int], why: str
    ) -> None:
        groups: dict[Any, list[Any]] = {}
        for key, value in pairs:
            groups.setdefault(key, []).append(value)
        expected = {key: key and (key, values) for key, values in groups.items()}
        finished_parts: list[Any] = []
        lost_parts: dict[int, Any] = {}  # the part that each dead worker was given
        for worker in range(workers):
            assigned = [ask.args[-1] for ask in result.calls if ask.args[:1] == [worker]]
            survived = dies_after.get(worker, len(assigned))  # how many calls succeed
            finished_parts += assigned[:survived]
            if len(assigned) > survived:
                lost_parts[worker] = assigned[survived]
            if len(assigned) > survived + 1:
                message = _("Worker {worker} raised ConnectionError, but your code called it again.", worker=worker)
                self.require("death", False, message, keep_going=True)
        if len(lost_parts) == workers and (workers or pairs) and result.value != expected:
            why = _("Every worker has died.")
            self.expect(["nobody_left", "death"], result, Raises("RuntimeError"), why, what="map_reduce")
            return
        for worker, part in lost_parts.items():
            message = _("Worker {worker} died on {part}, and no live worker took over.", worker=worker, part=show(part))
            self.require("death", part in finished_parts, message)
        rules = ["death", "result"] if lost_parts else ["result"]
        if len(pairs) >= _MANY and isinstance(result.value, dict) and result.value != expected:
            self._point_at_difference(rules, result.value, groups, why)
        self.expect(rules, result, expected, why, what="map_reduce", keep_going=bool(lost_parts) and not result.error)

    def _point_at_difference(self, rules: list[str], got: dict[Any, Any], groups: dict[Any, Any], why: str) -> None:
        """A message can't show a large result in full."""
        for key, expected in groups.items():
            match got.get(key):
                case _key, list(values):
                    for index, pair in enumerate(zip_longest(values, expected)):
                        self.expect(rules, pair[0], pair[1], why, what=f"map_reduce(...)[{key!r}][1][{index}]")

    def describe(self, result: Result) -> str:
        asks = [f"ask({', '.join(map(show, ask.args))})" for ask in result.calls]
        return "; ".join(filter(None, [first_few(asks, 12), str(result)]))

    def generate(self, rng: random.Random) -> Iterator[str]:
        workers = rng.choice([1, 2, 3, 4, 8])
        death_rate = rng.choice([0, 0.5, 1])
        parts = [" ".join(rng.choices(WORDS, k=rng.randint(1, 3))) for _part in range(rng.choice([0, 1, 2, 3, 5, 12]))]
        spared = rng.randint(0, workers)  # the upper bound isn't a worker, so sometimes all may die
        tasks_max = rng.choice([0, 2])
        mortal = [worker for worker in range(workers) if worker != spared]
        dies_after = {worker: rng.randint(0, tasks_max) for worker in mortal if rng.random() < death_rate}
        yield call(parts + rng.sample(parts, len(parts) // 3), workers, dies_after)  # some parts appear twice

    def _odd_values(self, rng: random.Random, keys: Sequence[Any] = ("a", "A", "")) -> Iterator[str]:
        parts = [[(rng.choice(keys), rng.choice(_VALUES)) for _pair in range(rng.randint(0, 4))] for _part in range(4)]
        yield self.line("_run_pairs", rng, parts=list(map(repr, parts)), dies_after={})

    def _error_subclasses(self, rng: random.Random) -> Iterator[str]:
        for dead in ((0, 1), (1, 2), (0, 1, 2)):
            yield self.line("_run_pairs", rng, parts=["[('a', 1)]"], dies_after=dict.fromkeys(dead, 0))

    def _odd_keys(self, rng: random.Random) -> Iterator[str]:
        return self._odd_values(rng, _KEYS)

    def _edges(self, rng: random.Random) -> Iterator[str]:
        yield call([], 0, {})
        yield call(["a"], 0, {})
        yield call([""], 0, {})
        for error in ("ValueError()", "TimeoutError()", "KeyboardInterrupt()"):
            yield self.line("_run_with_bug", rng, error=Code(error))

    def _one_off_errors(self, rng: random.Random) -> Iterator[str]:
        """A retry would hide these errors, and so would a handler that's meant for the controller's own."""
        for first, name in product(("[]", "ConnectionError()"), ("Value", "Timeout", "OS", "Runtime", "Index", "Key")):
            yield self.line("_run_with_later_bug", rng, first=Code(first), error=Code(f"{name}Error()"))

    def _long_parts(self, rng: random.Random, words: int = _MANY) -> Iterator[str]:
        yield self.line("_run_long_part", rng, count=words, workers=2, dies_after={})

    def _large_job(self, rng: random.Random) -> Iterator[str]:
        yield self.line("_run_numbers", rng, count=_MANY, workers=2, dies_after={})
        yield self.line("_run_numbers", rng, count=_MANY, workers=3, dies_after={0: 1, 1: rng.randint(101, 300)})

    def _many_deaths(self, rng: random.Random) -> Iterator[str]:
        # Retrying by recursion is allowed, so this stays well below Python's limit.
        for workers, survivor in ((12, 11), (12, 0), (270, 269)):
            yield self.line("_run_with_survivor", rng, parts=["to", "be"], workers=workers, survivor=survivor)
