// Draws the network partitions in `view.cap.cuts`, which the learner can drag on the timeline.

import { drawPath, firstFit, indices, markEach, shownIf, textAt } from "../kit/shorthands.js";
import { draggable, fill, mark, round, setAttributes } from "../kit/drawing.js";

const MIN_LENGTH_S = 0.05;  // of a partition
const splitAt = (nodes, index) => [nodes.slice(0, index), nodes.slice(index)];

// Labels each partition with its groups, just under its line, where there's a gap between two rows' calls.
export function labelPartitions(g, player, rows) {
  const { x } = rows[0];
  const { no_link } = player.ctx.words;
  markEach(g, "names", player.view.cap.cuts, (group, { from_s, to_s, after, text: groups }) => {
    const text = firstFit([no_link ?? groups], x(to_s) - x(from_s) - 10);
    textAt(group, "name", [round(x(from_s) + 9), round(rows[after ?? 0].top + 18)], text, "fl-strong fl-halo");
  });
}

// Each partition is a line between two rows. Its ends drag in time, and its grip drags to other rows.
// `cut.begins` and `cut.ends` are indexes into `params.faults`, and `cut.after` is the number of rows above the line.
export function drawPartitions(svg, player, rows) {
  const { panel, ctx: { words, number } } = player;
  const { x } = rows[0];
  const { cuts, until_s } = player.view.cap;
  const editFault = (index, changes) =>
    panel.set("faults", panel.params.faults.with(index, { ...panel.params.faults[index], ...changes }));
  markEach(svg, "cut-lines", cuts, (g, cut, i) => {
    const y = rows[cut.after ?? 0].top;
    const earliest = cuts[i - 1]?.from_s ?? 0;
    const latest = cuts[i + 1]?.to_s ?? until_s;
    mark(g, "line", "line", { x1: round(x(cut.from_s)), x2: round(x(cut.to_s)), y1: y, y2: y, class: "fl-cap-cut" });
    const drawHandle = (key, value, min, max, label, set) => {
      const circle = mark(g, "circle", key, { cx: round(x(value)), cy: y, r: 6.5 });
      circle.flClass = "fl-cap-handle";
      draggable(circle, { label: fill(label, { text: cut.text }), value: round(value), min, max, step: 0.05,
        text: `${number(value, 2, true)} ${player.words.time_unit}`, at: x.invert, set: (t) => set(round(t)) });
      return circle;
    };
    const latestStart = Math.max(earliest + MIN_LENGTH_S, cut.to_s - MIN_LENGTH_S);
    drawHandle("from", cut.from_s, earliest + (i ? MIN_LENGTH_S : 0), latestStart, words.move_from, (at_s) => editFault(cut.begins, { at_s }));
    const isMovable = cut.ends === null || panel.params.faults[cut.ends]?.kind === "heal";
    const endHandle = drawHandle("to", cut.to_s, cut.from_s + MIN_LENGTH_S, latest, words.move_to, (at_s) => {
      const healIndex = cut.ends ?? panel.params.faults.findIndex((fault) => fault.kind === "heal" && fault.at_s > cut.from_s);
      if (healIndex >= 0) editFault(healIndex, { at_s });
      else panel.set("faults", [...panel.params.faults, { at_s, kind: "heal" }]);
    });
    setAttributes(endHandle, shownIf(isMovable));
    drawGrip(g, player, rows, cut, { x: round((x(cut.from_s) + x(cut.to_s)) / 2), y, editFault });
  });
}

function drawGrip(g, player, rows, cut, { x, y, editFault }) {
  const { nodes } = player.trace;
  const display = cut.after === null || player.ctx.spec.plain ? "none" : null;
  const grip = mark(g, "path", "grip", { d: `M${x - 14} ${y - 7}h28v14h-28z`, display });
  grip.flClass = "fl-cap-handle fl-cap-grip";
  drawPath(g, "arrows", `M${x - 4} ${y - 1}l4 -4l4 4M${x - 4} ${y + 1}l4 4l4 -4`, "fl-cap-arrows", { display });
  if (display === "none") return;
  const gaps = indices(rows.length).slice(1);  // gap `i` is above row `i`
  const nearestGap = (py) => gaps.toSorted((a, b) => Math.abs(rows[a].top - py) - Math.abs(rows[b].top - py))[0];
  draggable(grip, { label: fill(player.ctx.words.move_line, { text: cut.text }), value: cut.after, min: 1, max: nodes.length - 1, step: 1,
    text: fill(player.ctx.words.line_value, { node: nodes[cut.after - 1] }), at: (_px, py) => nearestGap(py),
    set: (gap) => editFault(cut.begins, { groups: splitAt(nodes, gap) }) });
}
