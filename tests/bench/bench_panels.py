"""The time from changing a control to the redrawn chart, in JupyterLab, for every control of every panel.

The peer is ipywidgets' `interact` with matplotlib, which redraws three of the panels from the same simulations, in the
same page (`matplotlib_panels.py`). Those three are compared one to one. Every other control is compared with the peer's
quickest redraw, the circuit breaker. Each time is the median over several values of the control.
"""

from __future__ import annotations

import sys
from pathlib import Path
from statistics import median

import browser_fixtures
import goals
import pytest

sys.path.append(str(Path(__file__).resolve().parents[2]))

from tests.panels import PANELS, SUBJECTS, explore, in_page, opened

SCRIPT = Path(__file__).with_suffix(".js")
CHANGES = 5
# The two sides of a pair take turns, so that a slow moment of the machine affects both.
ROUNDS = 9
# The pass over all controls takes minutes, in which the machine's speed changes, so the peer is timed throughout it.
PANELS_PER_PEER = 4
SLOWEST = 6
# By topic: the control that both sides move, and the values of `interact`'s slider.
PEERS = {
    "breaker": ("rate", "(0.5, 4.0, 0.5)"),
    "bulkhead": ("hang_s", "(0, 30, 1)"),
    "timeouts": ("attempts", "(1, 4, 1)"),
}
PAIR = f"""import sys
sys.path.insert(0, {str(Path(__file__).parent)!r})
import matplotlib_panels
from IPython.display import display
from ipywidgets import interact
from faultlab.widgets import {{topic}}_panel
panel = {{topic}}_panel(reveal=True)
display(panel)
interact(lambda value: matplotlib_panels.{{topic}}(panel, value), value={{values}});"""

# Each control's milliseconds and name, by whether it calls Python.
latencies: dict[bool, list[tuple[float, str]]] = {True: [], False: []}
quickest_peer_ms: list[float] = []
# A control's name, and the milliseconds that we and the peer take.
pairs: list[tuple[str, float, float]] = []


def show_pair(notebook_page, topic):
    """Return our panel and the peer's output, once both are drawn."""
    _control, values = PEERS[topic]
    panel = explore(notebook_page.show(PAIR.format(topic=topic, values=values), topic))
    output = notebook_page.page.locator(".widget-interact .widget-output, .widget-interact .jp-OutputArea").first
    output.locator("img").first.wait_for(state="attached")
    return panel, output


def peer_timings(output):
    return in_page(output, "peerTimings", CHANGES - 1, SCRIPT)  # an even number, so the slider doesn't drift


def test_every_control_of_every_panel(notebook_page, monkeypatch):
    # The tests give this panel long time slices, to fill it sooner. Measure the ones that a learner gets.
    monkeypatch.delitem(SUBJECTS, "elections_panel")
    for number, name in enumerate(PANELS):
        if number % PANELS_PER_PEER == 0:
            _panel, output = show_pair(notebook_page, "breaker")
            quickest_peer_ms.extend(peer_timings(output))
        panel = opened(notebook_page, name)
        if panel.locator('[data-action="show"]').is_visible():
            panel.locator('[data-action="show"]').click()
        topic = name.removesuffix("_panel")
        for control, asks, times in in_page(panel, "timings", CHANGES, SCRIPT):
            latencies[asks].append((median(times), f"{topic}: {control}"))


@pytest.mark.parametrize("topic", PEERS)
def test_beside_interact_with_matplotlib(notebook_page, topic):
    control, _values = PEERS[topic]
    panel, output = show_pair(notebook_page, topic)
    ours_ms, peer_ms = [], []
    for number in range(ROUNDS):
        # Otherwise, a panel would answer from its cache after the first round.
        in_page(panel, "reseed", 100 + number, SCRIPT)
        ours_ms += in_page(panel, "controlTimings", [control, CHANGES], SCRIPT)
        peer_ms += peer_timings(output)
    pairs.append((f"{topic}: {control}", median(ours_ms), median(peer_ms)))


def show(title: str, controls: list[tuple[float, str]]) -> tuple[float, float]:
    """Print the slowest controls, and return the median and the highest latency."""
    slowest = sorted(controls, reverse=True)[:SLOWEST]
    median_ms = median(ms for ms, _name in controls)
    print(f"{len(controls)} {title}: median {median_ms:.1f} ms")
    for ms, name in slowest:
        print(f"  {name:<40}{ms:>8.1f} ms")
    return median_ms, slowest[0][0]


def main() -> int:
    browser_fixtures.run_tests_of_main()
    if not pairs:
        goals.skip("Chromium isn't installed.")
        return goals.exit_status()
    for name, ours_ms, peer_ms in pairs:
        print(f"{name}: {ours_ms:.0f} ms, interact {peer_ms:.0f} ms")
        goals.at_most(f"{name}, latency vs. interact", ours_ms / peer_ms, 0.15)
    quickest_ms = median(quickest_peer_ms)
    print(f"interact, timed between the panels: {quickest_ms:.0f} ms")
    median_ms, slowest_ms = show("controls that call Python", latencies[True])
    goals.at_most("the median control that calls Python, latency vs. interact", median_ms / quickest_ms, 0.2)
    goals.at_most("the slowest control that calls Python, latency vs. interact", slowest_ms / quickest_ms, 0.8)
    _median_ms, slowest_ms = show("other controls", latencies[False])
    goals.at_most("the slowest other control, latency vs. interact", slowest_ms / quickest_ms, 0.07)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())
