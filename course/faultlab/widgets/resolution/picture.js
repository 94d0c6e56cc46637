// The picture of three resolutions: what is written and heard when, and below it on the same time what A and B show with each.

import { arrowHead, clamp, cover, draggable, fitting, inLines, mark, marks, paragraph, round, SHAPES, widthOf } from "../kit/drawing.js";

const LANES = { A: 34, B: 92 };
const RELATION_Y = 142;
const GROUPS = { top: 156, pitch: 88, title: 15, rows: { A: 22, B: 48 }, bar: 22 };

// On a phone, the relation takes two lines, and each verdict goes below its title.
const verdictHeight = (view, width) => 17 * Math.max(...view.runs.map((run) => inLines(`✗ ${run.text}`, width).length));
function groupTop(i, view, ctx, width = ctx.width) {
  return ctx.narrow ? GROUPS.top + 17 + i * (GROUPS.pitch + verdictHeight(view, width)) : GROUPS.top + i * GROUPS.pitch;
}
const rowsTop = (i, view, ctx) => groupTop(i + 1, view, ctx) - GROUPS.pitch;

// ---- what is written, and who hears of it when

function drawTimes(view, ctx) {
  const { x, words, say } = ctx;
  const group = mark(ctx.svg, "g", "times");
  Object.entries(LANES).forEach(([name, y]) => {
    mark(group, "text", `name${name}`, { x: 0, y: y + 5, class: "fl-big" }, name);
    mark(group, "line", `lane${name}`, { x1: x.range[0], x2: x.range[1], y1: y, y2: y, class: "fl-resolution-lane" });
    const at = round(x(view.writes_s[name]));
    mark(group, "path", `write${name}`, { d: SHAPES.dot(at, y, 5), class: "fl-resolution-write" });
    const text = say(words.writes, { n: view.by[name], clock: ctx.number(view.stamps_s[name], 1) });
    const half = widthOf(text, 600) / 2;
    mark(group, "text", `stamp${name}`, { x: clamp(at, half, ctx.width - half), y: y + (name === "A" ? -13 : 24), "text-anchor": "middle", class: "fl-strong fl-halo" }, text);
  });
  const arrows = [["tells", view.writes_s.A, view.heard_s, 1], ["answers", view.writes_s.B, view.a_hears_s, -1], ...(view.settles ? [["settles", ...view.settles, 1]] : [])];
  marks(group, "arrows", arrows, ([name]) => name, (g, [name, from, to, way]) => {
    const [start, end] = way > 0 ? [LANES.A, LANES.B] : [LANES.B, LANES.A];
    mark(g, "line", "line", {
      x1: round(x(from)), y1: start + way * 6, x2: round(x(to)), y2: end - way * 9, class: `fl-resolution-arrow fl-resolution-${name}`, "marker-end": arrowHead(ctx, "plain"),
    });
    mark(g, "path", "start", { d: name === "settles" ? SHAPES.diamond(round(x(from)), start, 6) : "", class: "fl-resolution-write" });
  });
  const handle = mark(group, "circle", "handle", { cx: round(x(view.heard_s)), cy: LANES.B, r: 8 });
  handle.flClass = "fl-resolution-handle";
  draggable(handle, {
    label: words.handle, value: view.heard_s, min: view.range_s[0], max: view.range_s[1], step: 0.5, text: `${ctx.number(view.heard_s, 1)} ${ctx.spec.labels.seconds}`,
    at: x.invert, set: (value) => ctx.set("heard", value),
  });
  const relation = view.relation === "concurrent" ? `∥ ${words.concurrent}` : `→ ${words.before}`;
  paragraph(group, "relation", relation, { x: 0, y: RELATION_Y, width: ctx.width, className: "fl-strong" });
}

// ---- what A and B show

// For how long a replica shows which value.
function stretches(run, name, end) {
  const found = [];
  for (const row of run.rows) if (found.at(-1)?.value !== row.values[name]) found.push({ from: row.at_s, value: row.values[name] });
  return found.map((one, i) => ({ ...one, to: found[i + 1]?.from ?? end }));
}

function drawRun(g, run, i, { view, ctx }) {
  const { x, words } = ctx;
  const top = groupTop(i, view, ctx);
  const [icon, look] = run.lost.length ? ["✗", "fl-wrong"] : run.open ? ["?", null] : ["✓", "fl-good"];
  const title = words[run.method];
  const after = round(widthOf(title, 600)) + 16;
  mark(g, "text", "title", { x: 0, y: top + GROUPS.title, class: "fl-strong" }, title);
  const verdict = `${icon} ${run.text}`;
  const place = ctx.narrow ? { x: 0, y: top + GROUPS.title + 17 } : { x: after, y: top + GROUPS.title };
  paragraph(g, "verdict", ctx.narrow ? verdict : fitting(verdict, ctx.width - after), { ...place, width: ctx.width, className: look });
  for (const [name, down] of Object.entries(GROUPS.rows)) {
    const y = rowsTop(i, view, ctx) + down;
    marks(g, `row${name}`, stretches(run, name, view.end_s), ({ from }) => from, (one, { from, to, value }) => {
      const [start, width] = [round(x(from)), round(x(to) - x(from))];
      mark(one, "rect", "bar", { x: start, y, width, height: GROUPS.bar, rx: 4, class: `fl-resolution-bar${value.includes("|") ? " fl-resolution-two" : ""}` });
      const text = value.replaceAll(" ", "");
      mark(one, "text", "value", { x: round(start + width / 2), y: y + 15.5, "text-anchor": "middle", class: "fl-strong" }, ctx.narrow && widthOf(text, 600) > width ? "" : text);
    });
    // A write that its own replica does not take, as it is older than what is there.
    const refused = run.rows.find((row) => row.what === `write_${name.toLowerCase()}` && !row.changed.includes(name));
    mark(g, "path", `gone${name}`, { d: refused ? SHAPES.cross(x(refused.at_s), y + 11, 7) : "", class: "fl-resolution-gone" });
  }
}

export const picture = {
  height: (width, view, ctx) => groupTop(3, view, ctx, width),
  left: (_width, ctx) => (ctx.narrow ? 66 : 100),
  cursor: (_view, ctx) => [LANES.A, ctx.height],

  draw(view, ctx) {
    drawTimes(view, ctx);
    const group = mark(ctx.svg, "g", "answer", { class: "fl-answer" });
    marks(group, "runs", view.runs, (run) => run.method, (g, run, i) => drawRun(g, run, i, { view, ctx }));
    const top = groupTop(0, view, ctx);
    cover(ctx, { x: 1, y: top, width: ctx.width - 2, height: ctx.height - top - 2 });
  },

  // Each row carries what it shows at the cursor.
  tick(view, ctx) {
    const group = mark(ctx.svg, "g", "now", { class: "fl-answer" });
    view.runs.forEach((run, i) => Object.entries(GROUPS.rows).forEach(([name, down]) => {
      const row = run.rows.findLast((one) => one.at_s <= ctx.time + 1e-9);
      mark(group, "text", `${run.method}${name}`, { x: 0, y: rowsTop(i, view, ctx) + down + 15.5 }, `${name}: ${row.values[name]}`);
    }));
  },
};
