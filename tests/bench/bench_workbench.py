"""The time from changing a choice to the redrawn workbench, in JupyterLab, for every scenario of every plan.

The peer is ipywidgets' `interact` redrawing one matplotlib chart in the same page, with no simulation behind it.
"""

from __future__ import annotations

import sys
from pathlib import Path
from statistics import median

import browser_fixtures
import goals

sys.path.append(str(Path(__file__).resolve().parents[2]))

from faultlab.checks.designs import MODULES, design_of
from tests.panels import in_page
from tests.workbench import starter_of

PEER = """import matplotlib.pyplot as plt
from ipywidgets import interact
interact(lambda value: plt.barh(range(7), range(value, value + 7)) and plt.show(), value=(0, 30, 1))
"""
# Each change makes a plan that hasn't been simulated yet.
CHANGES = """async (panel) => {
  const times = [];
  const frame = () => new Promise(requestAnimationFrame);
  for (let n = 0; n < 5; n++) {
    const controls = panel.querySelectorAll(".wb-choice :is(select, input, button:not([aria-disabled=true]))");
    const control = controls[n % controls.length], { seq } = panel.dataset, start = performance.now();
    if (control.matches("button")) control.click();
    else {
      control.value = (Number(control.value) + 1) % (control.length ?? Number(control.max) + 1);
      control.dispatchEvent(new Event("input"));
    }
    while (panel.dataset.seq === seq && performance.now() - start < 5000) await frame();
    times.push(performance.now() - start);
  }
  return times;
}"""
latencies_ms: dict[str, dict[str, float]] = {variable: {} for variable in MODULES}
peer_ms: list[float] = []


def open_workbench(notebook_page, variable, scenario, before=""):
    call = f"from faultlab.checks import design_panel\ndesign_panel({variable!r}, {scenario!r})"
    panel = notebook_page.show(f"{before}{starter_of(variable)}\n{call}", "workbench")
    panel.locator("[data-met=undefined]").first.wait_for(state="detached")
    return panel


def test_every_scenario(notebook_page):
    for variable, times in latencies_ms.items():
        for scenario in design_of(variable).scenarios:
            times[scenario] = median(open_workbench(notebook_page, variable, scenario).evaluate(CHANGES))
    open_workbench(notebook_page, "DR_PLAN", "drill", PEER)
    output = notebook_page.page.locator(".widget-interact .widget-output, .widget-interact .jp-OutputArea").first
    output.locator("img").first.wait_for(state="attached")
    peer_ms.extend(in_page(output, "peerTimings", 5, Path(__file__).with_name("bench_panels.js")))


def main() -> int:
    browser_fixtures.run_tests_of_main()
    print(f"interact takes {median(peer_ms):.0f} ms.")
    for variable, times in latencies_ms.items():
        print(f"{variable}:", ", ".join(f"{scenario} {ms:.0f} ms" for scenario, ms in times.items()))
        goals.at_most(f"{variable}, slowest scenario vs. interact", max(times.values()) / median(peer_ms), 1)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())
