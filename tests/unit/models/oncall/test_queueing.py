"""The drill's queueing agrees with the textbook's sums, and with a simulation of every request."""

import random
from fractions import Fraction

import pytest

from faultlab.models.oncall.queueing import Pool
from tests.oncall import scenario_at
from tests.oncall_simpy import PerRequest, steps_of


def test_a_pool_matches_the_birth_death_chain_summed_state_by_state():
    rng = random.Random(1)
    for _case in range(100):
        servers, places, arrivals = rng.randint(1, 12), rng.randint(1, 30), rng.randint(1, 30)
        weights = [Fraction(1)]
        for present in range(1, servers + places + 1):
            weights.append(weights[-1] * arrivals / min(present, servers))
        admitted = weights[:-1]
        wait = sum(weight * (ahead + 1) / servers for ahead, weight in enumerate(admitted[servers:])) / sum(admitted)
        pool = Pool(arrivals, 1.0, servers, places)
        assert pool.rejected == pytest.approx(float(weights[-1] / sum(weights)), rel=0.01, abs=1e-9)
        assert pool.wait_s == pytest.approx(float(wait), rel=0.01, abs=1e-9)


@pytest.mark.parametrize("arrivals_per_s", [0, 1e-9, 999.99, 1000, 1e9])
def test_a_pool_is_finite_at_any_load(arrivals_per_s):
    pool = Pool(arrivals_per_s, 0.3, 300, 20_000)
    assert 0 <= pool.rejected <= 1 and 0 <= pool.wait_s <= 20.01 and 0 <= pool.slower_than(2) <= 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("incident", "target", "log"),
    [
        ("traffic-surge", "payments", []),
        ("slow-dependency", "fraud", []),
        ("slow-dependency", "fraud", ["2:00 timeout fraud 0.1"]),
    ],
)
def test_a_steady_overload_and_its_cure_match_simpy(incident, target, log):
    peer = PerRequest(steps_of(scenario_at(incident, target), log, 300, 330))
    answered, attempts = peer.compared(2)
    assert answered[0] == pytest.approx(answered[1], abs=0.04)
    assert attempts[0] == pytest.approx(attempts[1], rel=0.15)


@pytest.mark.slow
def test_in_simpy_too_a_retry_storm_outlasts_its_trigger_and_ends_with_the_retries():
    scenario = scenario_at("retry-storm", "payments")
    peer = PerRequest(steps_of(scenario, ["0:40 retries 0"], -20, 90))
    assert peer.steps[7].zone.work_s == pytest.approx(peer.steps[0].zone.work_s, rel=0.01), "the trigger is over"
    for index, answered, attempts in [(0, 1, 1), (7, 0, 4), (10, 1, 1)]:
        assert peer.compared(index)[0] == pytest.approx((answered, answered), abs=0.02), index
        assert peer.compared(index)[1] == pytest.approx((attempts, attempts), rel=0.05), index
