"""The cluster view marks the links that are cut, and no others."""

from itertools import combinations, permutations

import pytest

from tests.panels import evaluate, explore, opened

# For each period of the run: which links a barrier touches, which cut links can't be seen, and the red labels.
DRAWN = """(panel, times) => times.map((time) => {
  panel.faultlab.ctx.player.seekPos(time);
  const picture = panel.querySelector(".fl-view:not([hidden])");
  const pointsOf = (path) => {
    const length = path.getTotalLength();
    return Array.from({ length }, (_, i) => path.getPointAtLength(i));
  };
  const barrier = picture.querySelector(".fl-barrier"), { x, y, width, height } = barrier.getBBox();
  // A row's arcs are only a few pixels apart, so a lone cross marks the link through its center.
  const barriers = Math.max(width, height) < 13 ? [{ x: x + width / 2, y: y + height / 2 }] : pointsOf(barrier);
  const isNear = (point) => barriers.some(({ x, y }) => Math.hypot(x - point.x, y - point.y) < 1);
  const wires = [...picture.querySelectorAll(".fl-wire")];
  const hasWall = !picture.querySelector("[data-barred]");
  return {
    barred: wires.map((wire) => pointsOf(wire).some(isNear)),
    hidden: hasWall ? 0 : wires.filter((wire) => wire.matches("[data-cut][data-idle]")).length,
    labels: [...picture.querySelectorAll(".fl-tag.fl-hue-failed")].map((label) => label.textContent),
  };
})"""
QUIET_RING = """
from faultlab.sim import Node
from faultlab.sim.faults import Fault
from faultlab.widgets import world_panel

class Quiet(Node):
    pass
"""
PERIOD_S = 0.02


def drawn(stage, layout, names, periods):
    """Run with each period's faults in turn, and return what the view shows in each."""
    faults = [{"at_s": round(PERIOD_S * (i + 1), 3), **fault} for i, period in enumerate(periods) for fault in period]
    if layout == "row":
        panel = opened(stage, "raft_panel", f'preset="free", faults={faults}, reveal=True')
    else:
        call = f"world_panel(dict.fromkeys({names!r}, Quiet), 1, faults=[*map(Fault.from_json, {faults})])"
        panel = explore(stage.show(QUIET_RING + call, "panel"))
    return evaluate(panel, DRAWN, [PERIOD_S * (i + 1.5) for i in range(len(periods))])


def barred_links(picture, names):
    return {link for link, is_barred in zip(combinations(names, 2), picture["barred"], strict=True) if is_barred}


CLUSTERS = [("row", "ABCDE"), ("ring", "ABCDE"), ("ring", "ABCD")]


@pytest.mark.parametrize(("layout", "names"), CLUSTERS)
def test_isolating_any_set_of_nodes_bars_exactly_its_links_to_the_rest(stage, layout, names):
    sides = [side for size in range(1, len(names)) for side in combinations(names, size)]
    groups = [[list(side), [name for name in names if name not in side]] for side in sides]
    pictures = drawn(stage, layout, names, [[{"kind": "partition", "groups": pair}] for pair in groups])
    for side, picture in zip(sides, pictures, strict=True):
        cut = {(a, b) for a, b in combinations(names, 2) if (a in side) != (b in side)}
        assert (barred_links(picture, names), picture["hidden"]) == (cut, 0), side
    assert not stage.complaints


@pytest.mark.parametrize(("layout", "names"), CLUSTERS)
def test_a_one_way_cut_bars_only_its_link_and_names_its_direction(stage, layout, names):
    directions = list(permutations(names, 2))
    periods = [[{"kind": "heal"}, {"kind": "cut", "node": a, "other": b}] for a, b in directions]
    for (a, b), picture in zip(directions, drawn(stage, layout, names, periods), strict=True):
        expected = ({tuple(sorted((a, b)))}, 0, [f"link down: {a} → {b}"])
        assert (barred_links(picture, names), picture["hidden"], picture["labels"]) == expected
    assert not stage.complaints
