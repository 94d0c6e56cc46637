"""The on-call drills: their speed and accuracy beside a per-request SimPy model, their redraws, and their fairness.

The peer simulates only one zone of one service, about a twentieth of the traffic that the drill covers.
"""

from __future__ import annotations

import sys
import time
from pathlib import Path
from statistics import mean, median

import browser_fixtures
import goals

sys.path.append(str(Path(__file__).resolve().parents[2]))

from faultlab.models.oncall.drill import replay
from faultlab.models.oncall.scenario import candidates, choose
from faultlab.models.oncall.system import DRILL_S
from tests.oncall import BLIND, debrief, expert_scenarios, is_solved, memorized_scripts, scenario_at, share_reaching_80
from tests.oncall_simpy import PerRequest, steps_of

SEEDS = 40
# Scoring a long log takes a replay per action.
BLIND_SEEDS = 8
FINALISTS = 8
INCIDENTS = [
    ("retry-storm", "payments", ["3:00 retries 0"]),
    ("slow-dependency", "fraud", ["3:00 timeout fraud 0.1"]),
    ("noisy-tenant", "payroll", ["3:00 throttle payroll"]),
]
# From asking for the next step until the frame after it's drawn, late in a drill, when the graphs are longest.
STEPS = """async (root, screen) => {
  const drill = root.faultlab, times = [];
  const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  const drawn = async () => { while (drill.link.busy) await new Promise((done) => setTimeout(done)); await frame(); };
  drill.update({ elapsed_s: 1400, ...screen });
  await drawn();
  for (let step = 0; step < 30; step++) {
    const start = performance.now();
    drill.update({ elapsed_s: drill.state.elapsed_s + 10 });
    await drawn();
    times.push(performance.now() - start);
  }
  return times;
}"""
SCREENS = {
    "gateway by client": {"tab": "graphs", "component": "gateway", "split": "client"},
    "replica": {"tab": "graphs", "component": "replica"},
    "two components, 4 hours": {
        "tab": "graphs",
        "component": "replica",
        "pinned": {"component": "gateway", "split": "client"},
        "range_s": 4 * 3600,
    },
    "logs": {"tab": "logs"},
    "traces": {"tab": "traces"},
}
redraws_ms: dict[str, list[float]] = {}


def test_redraws(visitor, site):
    visitor.goto(f"{site}/en/on-call.html#drill=retry-storm&seed=1")
    drill = visitor.locator(".fl-oncall")
    drill.locator('[data-action="start"]').click()
    drill.locator('[data-action="play"]').click()
    for name, screen in SCREENS.items():
        redraws_ms[name] = drill.evaluate(STEPS, screen)


def timed(function, *arguments):
    began_s = time.perf_counter()
    return function(*arguments), time.perf_counter() - began_s


def compare_with_simpy() -> None:
    for incident, target, log in INCIDENTS:
        scenario = scenario_at(incident, target)
        own_s = median(timed(replay, scenario, [])[1] for _run in range(5))
        steps = steps_of(scenario, log, 0, DRILL_S)
        peer, peer_s = timed(PerRequest, steps)
        answered = [peer.compared(index)[0] for index in range(len(steps))]
        own, theirs = (sum(1 - pair[side] for pair in answered) for side in (0, 1))
        print(f"{incident}: a replay takes {1000 * own_s:.0f} ms, and SimPy takes {peer_s:.1f} s.")
        goals.at_least(f"{incident}, speed vs. SimPy", peer_s / own_s, 100)
        goals.at_most(f"{incident}, replay in seconds", own_s, 1)
        goals.at_most(f"{incident}, relative difference from SimPy in failed requests", abs(own / theirs - 1), 0.15)


def scenarios(seeds: int) -> list:
    return [choose(kind.name, seed) for kind in candidates("any", None) for seed in range(1000, 1000 + seeds)]


def measure_fairness() -> None:
    solved = [is_solved(debrief(scenario)) for scenario in scenarios(SEEDS)]
    goals.at_least(f"share solved from telemetry ({sum(solved)} of {len(solved)})", mean(solved), 0.95)
    for response, log in BLIND.items():
        average = mean(debrief(scenario, *log).score for scenario in scenarios(BLIND_SEEDS))
        goals.at_most(f"average score, {response}", average, 30)


def measure_expert_level() -> None:
    runs = expert_scenarios(range(1000, 1000 + SEEDS))
    solved = [is_solved(debrief(scenario), is_expert=True) for scenario in runs]
    goals.at_least(f"expert, share solved from telemetry ({sum(solved)} of {len(solved)})", mean(solved), 0.9)

    # Pick the most promising scripts on a few seeds, and then measure those on others.
    scripts = memorized_scripts(expert_scenarios(range(4)))
    tryouts = expert_scenarios(range(100, 104))
    scripts.sort(key=lambda script: share_reaching_80(script, tryouts), reverse=True)
    print(f"The best {FINALISTS} of {len(scripts)} fixed scripts, on {len(runs)} expert drills:")
    for script in scripts[:FINALISTS]:
        goals.at_most(f"share reaching 80, {', '.join(map(str, script))}", share_reaching_80(script, runs), 0.1)


def main() -> int:
    browser_fixtures.run_tests_of_main()
    for name, times in redraws_ms.items():
        print(f"{name}: a step redraws in {median(times):.0f} ms (median), and {max(times):.0f} ms at worst.")
        goals.at_most(f"{name}, median redraw in ms", median(times), 100)
    compare_with_simpy()
    measure_fairness()
    measure_expert_level()
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())
