// The picture of the stack: both stacks as nested frames, and under them the trouble and what each stack makes of it, on the time bar.

import { axisY, clamp, cover, draggableStretch, legend, line, mark, marks, paragraph, round, scale, shapes, widthOf } from "../kit/drawing.js";

const FRAMES = { row: [19, 26], inset: 6, foot: 4, left: 20, height: 112 };
const TROUBLE_PX = 22;
const LANE = { height: 138, gap: 16, head: 20, queue: 20, space: 6, counted: 10, breakers: 22 };
const LABEL_PX = 18;
// More than this many times the capacity is cut off, with the number written on the bar.
const LOAD_MAX_FACTOR = 5;

const secondAt = (view, time) => clamp(Math.floor(time + 1e-9), 0, view.lanes[0].first.length - 1);

// On a phone, the series are named in one line at the top, unless there are breaker rows to label.
const hasKey = (ctx) => ctx.simple && ctx.narrow && !ctx.view?.lanes.some((lane) => lane.breaker);
const framesOf = (lane, ctx) => (ctx.spec.plain ? [lane.plain] : lane.frames);

// On a phone, the two stacks are drawn one above the other.
function layoutOf(view, ctx) {
  const deepest = Math.max(...view.lanes.map((lane) => framesOf(lane, ctx).length));
  const row = clamp(Math.floor((FRAMES.height - deepest * FRAMES.foot) / (deepest + 1)), ...FRAMES.row);
  const stack = deepest * (row + FRAMES.foot) + row + 8;
  const frames = ctx.narrow ? 2 * stack + 4 : FRAMES.height + 8;
  const trouble = ctx.simple ? 6 + LABEL_PX * hasKey(ctx) : frames;
  const breakers = view.lanes.some((lane) => lane.breaker) ? LANE.space + LANE.counted + LANE.breakers : 0;
  const first = trouble + TROUBLE_PX + 4;
  const height = LANE.height + (ctx.simple ? LABEL_PX : 0) + (ctx.narrow ? 2 * LABEL_PX : 0);
  return { row, stack, trouble, breakers, first, height, bottom: first + 2 * height + LANE.gap };
}

// The vertical positions of a lane's rows. If neither lane has a breaker, the load chart gets that room.
function rowsOf(view, ctx, i) {
  const { breakers, first, height } = layoutOf(view, ctx);
  const top = first + i * (height + LANE.gap);
  const floor = top + height - breakers;
  const queue = [floor - LANE.queue, floor];
  const load = [top + LANE.head + (ctx.narrow ? 2 * LABEL_PX : 4), queue[0] - LANE.space];
  return { top, bottom: top + height, load, queue, counted: floor + LANE.space, breakers: breakers ? top + height - LANE.breakers : null };
}

// ---- the stacks as nested frames

function drawFrames(view, ctx) {
  const { row, stack } = layoutOf(view, ctx);
  const width = ctx.narrow ? ctx.width - 1 : (ctx.width - 20) / 2;
  const [dx, dy] = ctx.narrow ? [0, stack] : [width + 20, 0];
  view.lanes.forEach((lane, i) => {
    const g = mark(ctx.svg, "g", `frames-${lane.name}`, { transform: `translate(${round(i * dx)} ${1 + i * dy})`, display: ctx.simple ? "none" : null });
    mark(g, "text", "name", { x: 0, y: 16, class: `fl-stack-name fl-stack-${lane.name}` }, lane.name);
    const depth = framesOf(lane, ctx).length;
    const layers = [...framesOf(lane, ctx), ["service", `→ ${ctx.words.service}`, ctx.say(ctx.words.can, { n: ctx.number(view.capacity[0][1]) })]];
    marks(g, "layers", layers, (_layer, level) => level, (layer, [kind, title, detail], level) => {
      const x = FRAMES.left + level * FRAMES.inset;
      mark(layer, "rect", "frame", {
        x, y: level * row, width: width - FRAMES.left - 2 * level * FRAMES.inset, height: (depth - level) * (row + FRAMES.foot) + row - 2, rx: 6, class: `fl-stack-frame fl-stack-frame-${kind}`,
      });
      const text = mark(layer, "text", "text", { x: x + 8, y: level * row + row / 2 + 3 });
      mark(text, "tspan", "title", { class: "fl-stack-title" }, title);
      mark(text, "tspan", "detail", { dx: 8, class: "fl-stack-detail" }, detail);
    });
  });
}

// ---- the trouble: one strip for both lanes, with handles

function drawTrouble(view, ctx) {
  const { x, words } = ctx;
  const [kind, from, to] = view.trouble;
  const { trouble: top } = layoutOf(view, ctx);
  const g = mark(ctx.svg, "g", "trouble");
  const [left, right] = [round(x(from)), round(x(to))];
  const text = ctx.say(words[`trouble_${kind}`], { n: view.herd, share: ctx.number(view.errors) });
  mark(g, "rect", "shade", { x: left, y: top, width: Math.max(widthOf(text, 600) + 16, right - left), height: TROUBLE_PX, rx: 6, class: "fl-stack-shade" });
  mark(g, "text", "word", { x: Math.min(left + 8, ctx.width - widthOf(text, 600)), y: top + 15, class: "fl-strong" }, text);
  mark(g, "text", "unit", { x: 0, y: top + 15, class: "fl-soft" }, left > widthOf(words.per_second) - 4 ? words.per_second : "");
  draggableStretch(ctx, "handles", {
    from: "start_s", length: "length_s", y: top + TROUBLE_PX + 6, height: 18, labels: [words.start, words.end], text: (n) => ctx.say(words.seconds, { n }),
  });
  const handles = mark(ctx.svg, "g", "handles", { display: ctx.simple || kind === "errors" ? "none" : null });
  mark(handles, "g", "end", { display: kind === "herd" ? "none" : null });
}

// ---- one lane

// One path for all bars of a kind: from `bases` up to `tops`, a bar for each second.
function bars(x, y, bases, tops) {
  const width = x(1) - x(0) - 1;
  return tops.map((top, i) => (top > bases[i] ? `M${round(x(i) + 0.5)} ${round(y(bases[i]))}V${round(y(top))}h${round(width)}V${round(y(bases[i]))}z` : "")).join("");
}

function steps(x, y, values) {
  return values.map((v, i) => `${i ? "V" : `M${round(x(0))} `}${round(y(v))}H${round(x(i + 1))}`).join("");
}

function drawLoad(g, view, ctx, lane, loadMax, [top, bottom]) {
  const { x } = ctx;
  const y = scale(0, loadMax, bottom, top);
  axisY(mark(g, "g", "scale"), "axis", y, { x: x.range[0], values: [1, 3].map((n) => n * view.capacity[0][1]).filter((v) => y(v) > top + 4) });
  const [from, to] = view.trouble.slice(1).map(x);
  mark(g, "rect", "fault", { x: from, y: top + 4, width: Math.max(8, to - from), height: bottom - top - 4, rx: 6, class: "fl-stack-shade", "data-spot": "fault" });
  const cut = (v) => Math.min(v, loadMax);
  const sum = lane.first.map((n, i) => n + lane.retries[i]);
  mark(g, "path", "first", { d: bars(x, y, lane.first.map(() => 0), lane.first.map(cut)), class: "fl-stack-first" });
  mark(g, "path", "retries", { d: bars(x, y, lane.first.map(cut), sum.map(cut)), class: "fl-stack-retries" });
  const limits = [...view.capacity, [x.domain[1], view.capacity.at(-1)[1]]];
  mark(g, "path", "capacity", { d: limits.map(([t, v], i) => `${i ? `H${round(x(t))}V` : `M${round(x(t))} `}${round(y(v))}`).join(""), class: "fl-stack-capacity" });
  mark(g, "path", "good", { d: ctx.simple ? "" : steps(x, y, lane.good.map(cut)), class: "fl-stack-good" });
  mark(g, "text", "limit", { x: x(0) + 3, y: y(view.capacity[0][1]) - 8 }, hasKey(ctx) ? ctx.words.capacity : "");
  // Bars that are cut off say how high they are, from the highest down, as far as there is room.
  const shown = [];
  for (const i of sum.map((_, n) => n).filter((n) => sum[n] > loadMax).sort((a, b) => sum[b] - sum[a])) {
    if (shown.every((other) => Math.abs(x(other) - x(i)) > 44)) shown.push(i);
  }
  marks(g, "cut", shown, (i) => i, (one, i) => mark(one, "text", "n", { x: round(x(i + 1) + 3), y: top + 11, class: "fl-halo fl-answer" }, `↑ ${ctx.number(sum[i])}`));
}

function drawQueue(g, view, ctx, lane, [top, bottom]) {
  const { x } = ctx;
  const y = scale(0, Math.max(1, view.queue_max), bottom, top);
  mark(g, "path", "floor", { d: `M${x.range[0]} ${bottom}H${x.range[1]}`, class: "fl-tick" });
  mark(g, "path", "area", { d: `${line([[x(0), bottom], ...lane.queue.map((n, i) => [x(i + 1), y(n)])])}V${bottom}z`, class: "fl-stack-queue" });
}

// What users see: the stretches in which most requests succeed or fail.
function showOutcomes(g, ctx, lane, [top, bottom]) {
  const until = ctx.revealed ? ctx.time : ctx.x.domain[1];
  const failing = lane.good.map((n, i) => n === 0 || lane.failed[i] > n);
  const starts = [...failing.keys()].filter((i) => ctx.simple && i < until && failing[i] !== failing[i - 1]);
  marks(g, "outcomes", starts, String, (one, start, i) => {
    const [x, width] = [ctx.x(start), ctx.x(starts[i + 1] ?? until) - ctx.x(start)];
    const [hue, sign, word] = failing[start] ? ["failed", "✕", ctx.words.failing] : ["ok", "✓", ctx.words.working];
    const text = [`${sign} ${word}`, sign].find((label) => widthOf(label, 600) + 6 < width) ?? "";
    mark(one, "rect", "bar", { x, y: top, width: Math.max(0, width - 1), height: bottom - top, rx: 6, class: "fl-stack-outcome", fill: `var(--fl-${hue})` });
    mark(one, "text", "word", { x: x + width / 2, y: top + 14, "text-anchor": "middle", class: x + width / 2 + widthOf(text, 600) / 2 < ctx.x(ctx.view.trouble[1]) ? "fl-strong" : "fl-strong fl-answer" }, text);
  });
}

// Every client's breaker is a row: empty while closed, a bar while open, a diamond for the probe.
function drawBreakers(g, view, ctx, lane, rows) {
  const { x, words } = ctx;
  const shown = lane.breaker && rows.breakers !== null;
  const row = LANE.breakers / view.clients;
  const bar = clamp(row - 0.6, 0.8, 20);
  const rowY = (client) => rows.breakers + (client + 0.5) * row;
  const stretches = lane.ribbon.filter((r) => r[3] === 1);
  const open = stretches.map(([client, from, to]) => {
    const width = round(Math.max(1, x(to) - x(from)));
    return `M${round(x(from))} ${round(rowY(client) - bar / 2)}h${width}v${round(bar)}h${-width}z`;
  });
  const probes = lane.ribbon.filter((r) => r[3] === 2).map(([client, from]) => [x(from), rowY(client)]);
  mark(g, "rect", "ground", { x: x.range[0], y: rows.breakers, width: x.range[1] - x.range[0], height: LANE.breakers, class: "fl-stack-closed", display: shown ? null : "none" });
  mark(g, "path", "open", { d: open.join(""), class: "fl-stack-open" });
  mark(g, "path", "probes", { d: shapes("diamond", probes, clamp(row / 2 + 1, 2.5, 6)), class: "fl-stack-probe" });
  mark(g, "path", "failures", { d: shapes("bar", lane.failures.map((t) => [x(t), rows.counted + 4]), 4), class: "fl-stack-failure" });
  const alone = view.clients === 1 ? stretches.filter(([, from, to]) => x(to) - x(from) > widthOf(words.open, 600) + 8) : [];
  marks(g, "words", alone, ([, from]) => from, (one, [, from, to]) => {
    mark(one, "text", "word", { x: round((x(from) + x(to)) / 2), y: rows.breakers + 15, "text-anchor": "middle", class: "fl-strong" }, words.open);
  });
}

// ---- labels at the end of each series, with the values at the cursor under Explore

function showNames(view, ctx, i) {
  const { words, revealed } = ctx;
  const lane = view.lanes[i];
  const rows = rowsOf(view, ctx, i);
  const second = secondAt(view, ctx.time);
  const g = mark(ctx.svg, "g", `names-${lane.name}`);
  const now = { first: lane.first[second], retries: lane.retries[second], good: lane.good[second], capacity: view.capacity.findLast(([from]) => from <= (ctx.simple ? 0 : second))[1] };
  const heading = ctx.simple ? `${words.systems[i]}: ${ctx.spec.plain ? lane.plain[1].toLowerCase() : lane.patterns}` : lane.name;
  paragraph(g, "name", heading, { x: 0, y: rows.top + 14, width: ctx.width, className: ctx.narrow ? "fl-strong fl-halo" : "fl-big fl-halo" });
  showOutcomes(mark(ctx.svg, "g", `lane-${lane.name}`), ctx, lane, rows.queue);
  const [callout, look] = ctx.time >= ctx.step?.at ? ctx.step.callouts[i] : ["", ""];
  const place = !ctx.narrow && ctx.time < 0.7 * ctx.x.domain[1] ? { x: ctx.x(ctx.time) + widthOf(callout, 600, 15) + 12, y: rows.load[0] + 16 } : { x: ctx.width, y: rows.load[0] - 8 };
  mark(g, "text", "callout", { ...place, "text-anchor": "end", class: `fl-big fl-halo ${look}` }, callout);
  const y = scale(0, ctx.loadMax, rows.load[1], rows.load[0]);
  const ends = { first: revealed ? lane.first.at(-1) / 2 : 0, capacity: view.capacity[0][1] };
  if (!ctx.simple) ends.good = lane.good.at(-1);
  if (revealed && lane.retries.some(Boolean)) ends.retries = lane.first.at(-1) + lane.retries.at(-1) / 2;
  const labels = [["queue", rows.queue[1] - 5, lane.queue[second]]];
  Object.entries(ends).sort((a, b) => a[1] - b[1]).forEach(([key, value], n, all) => {
    const highest = rows.load[0] + 14 * (all.length - n) - 4;
    labels.push([key, clamp(y(value) + 4, highest, labels.at(-1)[1] - 14), now[key]]);
  });
  if (lane.breaker) labels.push(["failures", rows.counted + 8, ""], ["breakers", rows.breakers + 15, lane.open[second]]);
  marks(g, "labels", !hasKey(ctx) && (revealed || ctx.simple) ? labels.slice(ctx.simple ? 1 : 0) : [], ([key]) => key, (one, [key, at, value]) =>
    mark(one, "text", "name", { x: ctx.x.range[1] + 6, y: round(at), class: "fl-stack-now", "data-series": key }, ctx.simple && key !== "capacity" ? words[key] : `${words[key]} ${value}`));
}

export const picture = {
  height: (_width, view, ctx) => layoutOf(view, ctx).bottom + 6,
  left: (_width, ctx) => (ctx.simple || ctx.narrow ? 32 : 100),
  right: (_width, ctx) => (hasKey(ctx) ? 16 : widthOf(ctx.words.first) + 36),
  cursor: (view, ctx) => [layoutOf(view, ctx).trouble + TROUBLE_PX, ctx.height - 2],

  draw(view, ctx) {
    const usual = view.capacity[0][1];
    const highest = Math.max(...view.lanes.flatMap((lane) => lane.first.map((n, i) => n + lane.retries[i])), usual * 1.5);
    ctx.loadMax = Math.min(highest * 1.04, usual * LOAD_MAX_FACTOR);
    const key = [["fl-stack-first", ctx.words.first], ["fl-stack-retries", ctx.words.retries]];
    legend(ctx.svg, "key", hasKey(ctx) ? key : [], { y: 0, width: ctx.width });
    drawFrames(view, ctx);
    const [left, right] = [ctx.x(view.trouble[1]), ctx.x.range[1]];
    view.lanes.forEach((lane, i) => {
      const rows = rowsOf(view, ctx, i);
      const g = mark(ctx.svg, "g", `lane-${lane.name}`, { class: "fl-stack-lane", style: `--fl-unseen: ${ctx.width - left}px` });
      drawLoad(g, view, ctx, lane, ctx.loadMax, rows.load);
      drawQueue(mark(g, "g", "queue", { display: ctx.simple ? "none" : null }), view, ctx, lane, rows.queue);
      drawBreakers(mark(g, "g", "breakers", { class: "fl-answer" }), view, ctx, lane, rows);
      cover(ctx, { x: left, y: rows.load[0], width: right - left, height: rows.bottom - rows.load[0], key: `cover-${lane.name}` });
    });
    mark(ctx.svg, "rect", "time-veil");  // created early, so that it doesn't hide the labels
    drawTrouble(view, ctx);
  },

  tick(view, ctx) {
    view.lanes.forEach((_lane, i) => showNames(view, ctx, i));
  },
};
