"""The trace player in JupyterLab: how smoothly it plays, and how soon it shows an added fault.

1. It plays traces of 2,000 and 20,000 events at its usual speed, at its highest, and event by event. The time between
   animation frames is compared with the same page while the player is paused. So is guided playback of Raft.
2. We add a crash at random moments to a 60 s simulation of five nodes. The time from the click to the redrawn chart is
   compared with just running that simulation in Python, with no kernel or browser.
"""

from __future__ import annotations

import random
import sys
import time
from statistics import mean, median, quantiles

import browser_fixtures
import goals
import pytest

from tests.panels import explore, opened, show_view

FORKS = 20
PLAYED_MS = 3000

NODES = """
from faultlab.sim import Node, always, sometimes, simulate
from faultlab.widgets import trace_panel, world_panel

class Beat(Node):
    def on_start(self, ctx):
        self.role, self.term, self.beats = "follower", ctx.disk.get("term", 0), 0
        ctx.set_timer("election", ctx.random.uniform(0.15, 0.3))

    def on_timer(self, ctx, timer):
        if timer == "election":
            self.role, self.term = "leader", self.term + 1
            ctx.disk["term"] = self.term
            ctx.note("leads")
        self.beats += 1
        ctx.broadcast(("beat", self.term, self.beats))
        ctx.set_timer("beat", 0.1)

    def on_message(self, ctx, sender, message):
        name, term, number = message
        if name == "beat" and term >= self.term:
            if term > self.term:
                self.role, self.term = "follower", term
                ctx.disk["term"] = term
                ctx.cancel_timer("beat")
            self.beats = number
            ctx.set_timer("election", ctx.random.uniform(0.15, 0.3))
            ctx.send(sender, ("ok", term, number))

def one_leader(s):
    leaders = [n.name for n in s.up if n.get("role") == "leader"]
    return len(leaders) < 2 or f"two leaders: {leaders}"

nodes = dict.fromkeys("ABCDE", Beat)
properties = [always("one leader", one_leader),
              sometimes("somebody leads", lambda s: any(n.get("role") == "leader" for n in s.up))]
"""

# Plays for some time and returns the times between frames in ms, the same while paused, and how many events went by.
PLAY = """async ([mode, speed, ms]) => {
  const panel = document.querySelector('.fl-player'), {player} = panel.faultlab.ctx;
  panel.scrollIntoView();
  player.restretch(mode, player.scale);
  player.seek(-1);
  const select = panel.querySelector('[data-action="speed"]');
  select.value = String(speed);
  select.dispatchEvent(new Event('change'));
  // A page that is not in sight has no frames: then this ends with an error, and not never.
  const frame = () => new Promise((go, fail) => {
    const late = setTimeout(() => fail(new Error('no frame within 5 s')), 5000);
    requestAnimationFrame((now) => { clearTimeout(late); go(now); });
  });
  const paused = [];
  for (let last = await frame(); paused.length < 30;) {
    const now = await frame();
    paused.push(now - last);
    last = now;
  }
  panel.querySelector('[data-action="play"]').click();
  const times = [], from = player.index;
  let before = await frame();
  const end = before + ms;
  while (before < end && player.runner.playing) {
    const now = await frame();
    times.push(now - before);
    before = now;
  }
  const shown = player.index - from;
  player.runner.pause();
  return {times, paused, shown};
}"""

FRAMES = """async (_panel, count) => {
  const stamps = [];
  while (stamps.length <= count) stamps.push(await new Promise(requestAnimationFrame));
  return stamps.slice(1).map((stamp, i) => stamp - stamps[i]);
}"""

# Adds a crash at a moment by the panel's own button, and takes it away again; the time from the click to the redrawn
# picture.
FORK = """async ([moment, who]) => {
  const panel = document.querySelector('.fl-player'), {player} = panel.faultlab.ctx;
  // Waiting must not keep a processor busy that the kernel needs.
  const answered = () => new Promise((done, fail) => {
    const late = setTimeout(() => fail(new Error('not answered')), 10000);
    new MutationObserver((_changes, observer) => {
      observer.disconnect();
      clearTimeout(late);
      done(performance.now());
    }).observe(panel, {attributes: true, attributeFilter: ['data-seq']});
  });
  player.seekPos(moment);
  player.selectNode(who);
  const known = player.trace.n, shown = answered(), start = performance.now();
  panel.querySelector('[data-do="crash"]').click();
  const time = (await shown) - start;
  if (player.trace.kind[player.index] !== 10) throw new Error('the crash is not at the cursor');
  const again = answered();
  panel.faultlab.set('faults', []);
  await again;
  if (player.trace.n !== known) throw new Error('without the fault, the run is another one');
  await new Promise((go) => setTimeout(go, 50));
  return time;
}"""

# What was measured, our milliseconds, the peer's, and the highest ratio that meets the goal.
rows: list[tuple[str, float, float, float]] = []


def show(notebook_page, panel: str) -> None:
    """One panel, alone on the page."""
    show_view(explore(notebook_page.show(f"{NODES}\npanel = {panel}\npanel", "player")), "messages")
    notebook_page.page.bring_to_front()


@pytest.mark.parametrize(("until_s", "events"), [(12, 2_000), (120, 20_000)])
@pytest.mark.parametrize(
    ("name", "mode", "speed", "frames_max"),
    [("usual speed", "scale", 1, 2), ("highest speed", "scale", 4, 4), ("event by event", "rows", 2, 2)],
)
def test_frame_times(notebook_page, until_s, events, name, mode, speed, frames_max):
    show(notebook_page, f"trace_panel(simulate(nodes, {until_s}))")
    played = notebook_page.page.evaluate("document.querySelector('.fl-player').faultlab.ctx.player.trace.n")
    assert played >= events, played
    result = notebook_page.page.evaluate(PLAY, [mode, speed, PLAYED_MS])
    assert result["shown"] > 0
    what, paused_ms = f"{events:,} events, {name}", median(result["paused"])
    rows.append((f"{what}, median frame vs. paused", median(result["times"]), paused_ms, 1.1))
    # Frame times are whole multiples of the display's, give or take rounding.
    rows.append((f"{what}, p95 frame vs. paused", quantiles(result["times"], n=20)[-1], paused_ms, frames_max + 0.1))


def test_cluster_frame_times(notebook_page):
    panel = opened(notebook_page, "raft_panel", 'preset="figure_8", reveal=True', simple=True)
    panel.scroll_into_view_if_needed()
    paused_ms = median(panel.evaluate(FRAMES, 30))
    panel.locator('[data-action="guide"]').click()
    times = panel.evaluate(FRAMES, 900)
    assert panel.evaluate("(p) => p.faultlab.guide.index") > 1
    rows.append(("five Raft nodes in the cluster view, mean frame vs. paused", mean(times), paused_ms, 1.05))
    rows.append(
        ("five Raft nodes in the cluster view, p95 frame vs. paused", quantiles(times, n=20)[-1], paused_ms, 1.1)
    )


def simulation_ms(properties: str) -> float:
    names = {"__name__": __name__}
    exec(NODES, names)
    times_ms = []
    for _ in range(5):
        start_s = time.perf_counter()
        exec(f"simulate(nodes, 60{properties})", names)
        times_ms.append(1000 * (time.perf_counter() - start_s))
    return median(times_ms)


@pytest.mark.parametrize(("name", "properties"), [("no properties", ""), ("2 properties", ", properties=properties")])
def test_an_added_fault_is_soon_on_the_screen(notebook_page, name, properties):
    show(notebook_page, f"world_panel(nodes, 60{properties})")
    chance = random.Random(7)
    results = []
    for _ in range(FORKS + 2):
        moment = [chance.uniform(1, 59), chance.randrange(5)]
        results.append(notebook_page.page.evaluate(FORK, moment))
    ours_ms = median(results[2:])
    rows.append((f"an added fault with {name}, latency vs. simulation alone", ours_ms, simulation_ms(properties), 3))


def main() -> int:
    browser_fixtures.run_tests_of_main()
    if not rows:
        goals.skip("Chromium isn't installed.")
    for what, ours_ms, peer_ms, limit in rows:
        goals.at_most(f"{what} ({ours_ms:.1f} ms, {peer_ms:.1f} ms)", ours_ms / peer_ms, limit)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())
