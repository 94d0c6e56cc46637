// Three logs as steps; below them how far replica C is behind, and the pages that a reader sees.

import { clamp, cover, draggable, draggableStretch, grip, hatch, inLines, line, mark, marks, paragraph, round, scale, SHAPES, widthOf } from "../kit/drawing.js";

const LOGS = { top: 34, bottom: 226 };
const LAG = { top: 246, bottom: 296 };
const PAGES = { top: 312, height: 50, bottom: 400 };
const RIGHT = 34;
const CAPTION = 22;  // on a phone, a line above the pages says what's on them
const KEY_TOP = PAGES.bottom + CAPTION + 28;  // and the key goes below them
const SERVERS = ["A", "B", "C"];

const lengthAt = (log, t) => log.findLast(([at]) => at <= t + 1e-9)?.[1] ?? 0;

// A log as steps: [moment, length] -> corners.
function steps(log, end) {
  const points = [];
  log.forEach(([at, n], i) => {
    if (i) points.push([at, log[i - 1][1]]);
    points.push([at, n]);
  });
  return [...points, [end, log.at(-1)[1]]];
}

function drawLogs(view, ctx, y) {
  const { svg, x, words, params } = ctx;
  const [start, end] = x.range;
  const last = view.gone_s ?? x.domain[1];
  const stuck = params.stuck_s > 0;
  const [from, to] = [x(params.stuck_from_s), x(Math.min(params.stuck_from_s + params.stuck_s, x.domain[1]))];
  const ground = mark(svg, "g", "ground");
  mark(ground, "rect", "stuck", { x: from, y: LOGS.top - 8, width: to - from, height: LOGS.bottom - LOGS.top + 8, fill: hatch(ctx, "stuck", { gap: 9 }), display: stuck ? null : "none" });
  mark(ground, "line", "base", { x1: start, x2: end, y1: y(0), y2: y(0), class: "fl-tick" });
  mark(ground, "line", "renamed", { x1: start, x2: end, y1: y(view.saved), y2: y(view.saved), class: "fl-replication-renamed" });
  mark(ground, "text", "renamed-word", { x: end, y: y(view.saved) + 15, "text-anchor": "end", class: "fl-soft fl-halo" }, words.renamed);
  const waits = mark(svg, "g", "waits", { class: "fl-answer" });
  marks(waits, "bars", view.writes, (_write, i) => i, (g, [asked, done], i) => {
    const until = x(Math.min(done ?? x.domain[1], x.domain[1]));
    mark(g, "rect", "bar", { x: round(x(asked)), y: round(y(i + 1) - 4), width: round(until - x(asked)), height: 8, class: "fl-replication-wait" });
  });
  const lines = mark(svg, "g", "lines");
  for (const name of SERVERS) {
    const until = name === "A" ? last : x.domain[1];
    const d = line(steps(view.logs[name], until).map(([at, n]) => [x(at), y(n)]));
    mark(lines, "path", name, { d, class: `fl-replication-log fl-replication-${name}${name === "A" ? "" : " fl-answer"}` });
  }
  // Whoever ends on the same step shares a place.
  const ends = new Map();
  for (const name of SERVERS) {
    if (name === "A" && view.gone_s) continue;
    const n = view.logs[name].at(-1)[1];
    ends.set(n, [...(ends.get(n) ?? []), name]);
  }
  marks(svg, "ends", [...ends], ([n]) => n, (g, [n, names]) => mark(g, "text", "names", { x: end + 4, y: y(n) + 4, class: "fl-strong fl-answer" }, names.join("")));
}

function drawLoss(view, ctx, y) {
  const group = mark(ctx.svg, "g", "loss", { display: view.gone_s ? null : "none" });
  if (!view.gone_s) return;
  const at = ctx.x(view.gone_s);
  const length = view.logs.A.at(-1)[1];
  mark(group, "path", "cross", { d: SHAPES.cross(at, y(length), 6), class: "fl-replication-cross" });
  mark(group, "text", "word", { x: ctx.x(view.logs.A.at(-1)[0]) - 8, y: y(length) + 4, "text-anchor": "end", class: "fl-halo" }, ctx.words.gone);
  const answer = mark(group, "g", "answer", { class: "fl-answer" });
  marks(answer, "crosses", view.lost, (n) => n, (g, n) => mark(g, "path", "cross", { d: SHAPES.cross(ctx.x(view.writes[n - 1][1]), y(n), 4), class: "fl-replication-cross" }));
  // Left of the steps there is always room.
  const top = view.lost.at(-1) ?? 1;
  const text = view.lost.length ? `⚠ ${ctx.say(ctx.words.lost, { n: view.lost.length })}` : "";
  const className = "fl-strong fl-wrong fl-halo";
  mark(answer, "text", "lost", { x: ctx.x(view.writes[top - 1][0]) - 12, y: y(top) + 4, "text-anchor": "end", class: className }, ctx.narrow ? "" : text);
  paragraph(answer, "lost-narrow", ctx.narrow ? text : "", { x: 0, y: LOGS.top + 16, width: ctx.width / 2, className });
}

function drawWay(view, ctx, y) {
  const { x, words, params, spec } = ctx;
  const { min, max, step } = spec.controls.find((control) => control.name === "way_s");
  const asked = view.writes[0][0];
  const group = mark(ctx.svg, "g", "way");
  const at = x(asked + params.way_s);
  const text = ctx.say(words.way, { n: ctx.number(params.way_s, 1) });
  mark(group, "line", "line", { x1: x(asked), x2: at, y1: y(1), y2: y(1), class: "fl-replication-way" });
  mark(group, "text", "word", { x: at + 9, y: y(1) + 12, class: "fl-halo" }, text);
  draggable(grip(group, "grip", at, y(1), 20), {
    label: words.way_label, value: params.way_s, min, max, step, text,
    at: (px) => x.invert(px) - asked, set: (value) => { ctx.set("way_s", value); ctx.redraw(); },
  });
}

function drawLag(view, ctx) {
  const { svg, x } = ctx;
  const most = Math.max(2, ...view.lag.C, ...view.age);
  const y = scale(0, most, LAG.bottom, LAG.top);
  const points = (values) => values.map((value, i) => [x(i * view.step_s), y(value)]);
  const [start, end] = x.range;
  const group = mark(svg, "g", "lag", { class: "fl-answer" });
  mark(group, "path", "true", { d: `${line([[start, y(0)], ...points(view.lag.C), [end, y(0)]])}z`, class: "fl-replication-lag" });
  mark(group, "path", "age", { d: line(points(view.age)), class: "fl-replication-age" });
}

function drawPages(view, ctx, y) {
  const { svg, x, words } = ctx;
  // On a phone, the cards share the whole width, and their threads bend to reach them.
  const pitch = ctx.narrow ? ctx.width / view.pages.length : x(1.5) - x(0);
  const middleOf = (i) => round(ctx.narrow ? (i + 0.5) * pitch : x(view.pages[i].at_s));
  const wide = Math.min(74, pitch - (ctx.narrow ? 2 : 4));
  const top = PAGES.top + (ctx.narrow ? CAPTION : 0);
  const group = mark(svg, "g", "pages", { class: "fl-answer" });
  marks(group, "all", view.pages, (page) => page.at_s, (g, page, i) => {
    const [read, at] = [round(x(page.at_s)), middleOf(i)];
    const left = at - wide / 2;
    const look = page.broken ? "fl-replication-bad" : "";
    mark(g, "path", "thread", { d: `M${read} ${round(y(page.length))}V${top - 14}L${at} ${top}`, fill: "none", class: "fl-replication-thread" });
    mark(g, "circle", "dot", { cx: read, cy: round(y(page.length)), r: 4, class: `fl-replication-dot ${look}` });
    mark(g, "rect", "card", { x: left, y: top, width: wide, height: PAGES.height, rx: 5, class: `fl-replication-card ${look}` });
    mark(g, "text", "server", { x: at, y: top + 14, "text-anchor": "middle", class: "fl-soft" }, page.server);
    mark(g, "text", "name", { x: at, y: top + 29, "text-anchor": "middle", class: ctx.narrow ? null : "fl-strong" }, page.name);
    mark(g, "text", "likes", { x: at, y: top + 44, "text-anchor": "middle" }, `♥ ${page.likes}`);
  });
  // Pages in a row that break the same promise share its words, which may reach under half of the next page.
  const rows = [];
  for (const [i, { broken }] of view.pages.entries()) {
    if (broken && broken === view.pages[i - 1]?.broken) rows.at(-1).to = middleOf(i);
    else if (broken) rows.push({ broken, from: middleOf(i), to: middleOf(i) });
  }
  marks(group, "told", rows, (row) => row.from, (g, { broken, from, to }) => {
    const lines = inLines(`⚠ ${words.broken[broken]}`, to - from + 1.9 * wide);
    const half = Math.max(...lines.map((text) => widthOf(text))) / 2;
    marks(g, "lines", lines, (_text, i) => i, (one, text, i) => mark(one, "text", "line", {
      x: round(clamp((from + to) / 2, half, ctx.width - half)), y: top + PAGES.height + 15 + 14 * i, "text-anchor": "middle", class: "fl-wrong",
    }, text));
  });
  const caption = [words.answered, words.pages, words.shows].join(" · ");
  mark(group, "text", "caption", { x: 0, y: PAGES.top + 2, class: "fl-soft fl-halo" }, ctx.narrow ? caption : "");
}

// Names stand at the rows and carry the value at the cursor; in the picture the gap itself is drawn.
function drawNow(view, ctx) {
  const { svg, x, words, time } = ctx;
  const y = levels(view);
  const lengths = SERVERS.map((name) => lengthAt(view.logs[name], time));
  marks(svg, "names", SERVERS, (name) => name, (g, name, i) => {
    const top = ctx.narrow ? KEY_TOP + 18 * i : LOGS.top + 8 + i * 50;
    const [now, behind] = ctx.narrow ? [{ x: 110, y: top }, { x: 210, y: top }] : [{ x: 20, y: top + 16 }, { x: 20, y: top + 31 }];
    mark(g, "line", "look", { x1: 0, x2: 14, y1: top - 4, y2: top - 4, class: `fl-replication-log fl-replication-${name}` });
    mark(g, "text", "name", { x: 20, y: top, class: "fl-strong" }, i ? name : `${name}, ${words.primary}`);
    const lacks = lengths[0] - lengths[i];
    mark(g, "text", "now", { ...now, class: "fl-soft fl-answer" }, ctx.say(words.has, { n: lengths[i] }));
    mark(g, "text", "behind", { ...behind, class: "fl-soft fl-answer" }, lacks > 0 ? ctx.say(words.lacks, { n: lacks }) : "");
  });
  const seconds = (values) => values[Math.min(values.length - 1, Math.round(time / view.step_s))];
  const lag = seconds(view.lag.C);
  const waiting = view.writes.filter(([asked, done]) => asked <= time && (done ?? Infinity) > time).length;
  const told = [
    ["fl-replication-wait", words.waiting, waiting, LOGS.bottom - 26],
    ["fl-replication-lag", words.lag, ctx.number(lag, 1, true), LAG.top + 14],
    ["fl-replication-log fl-replication-age", words.age, ctx.number(seconds(view.age), 1, true), LAG.top + 32],
  ];
  marks(svg, "told", told, ([look]) => look, (g, [look, text, n, beside], i) => {
    const top = ctx.narrow ? KEY_TOP + 54 + 18 * i : beside;
    mark(g, "path", "look", { d: look.includes("log") ? `M0 ${top - 4}h14` : SHAPES.box(7, top - 4, 5), class: look });
    const [name, value] = text.split("{n}");
    mark(g, "text", "name", { x: 20, y: top, class: "fl-soft" }, name);
    mark(g, "text", "now", { x: 20 + widthOf(name), y: top, class: "fl-strong fl-answer" }, `${n}${value}`);
  });
  const rows = mark(svg, "g", "page-rows", { display: ctx.narrow ? "none" : null });
  mark(rows, "text", "pages-name", { x: 0, y: PAGES.top + 29, class: "fl-strong" }, words.pages);
  mark(rows, "text", "pages-who", { x: 0, y: PAGES.top + 14, class: "fl-soft" }, words.answered);
  mark(rows, "text", "pages-what", { x: 0, y: PAGES.top + 44, class: "fl-soft" }, words.shows);
  const gap = lengths[0] > lengths[2] ? `M${round(x(time))} ${round(y(lengths[0]))}V${round(y(lengths[2]))}H${round(x(Math.max(0, time - lag)))}` : "";
  mark(svg, "path", "gap", { d: gap, class: "fl-replication-gap fl-answer" });
}

// Beside the grips of the stretch, on the side that has room; on a phone, above them.
function drawStuckWord(ctx) {
  const { x, words, params } = ctx;
  const text = `${words.stuck[params.stuck]}: ${ctx.say(words.seconds, { n: ctx.number(params.stuck_s, 1) })}`;
  const from = x(params.stuck_from_s) - 24;
  const to = x(Math.min(params.stuck_from_s + params.stuck_s, x.domain[1])) + 24;
  const half = widthOf(text) / 2;
  const beside = from - 2 * half > x.range[0] ? from - half : to + half;
  const at = ctx.narrow ? clamp((from + to) / 2, half, ctx.width - half) : beside;
  mark(ctx.svg, "text", "stuck-word", { x: round(at), y: ctx.narrow ? 11 : LOGS.top - 10, "text-anchor": "middle", class: "fl-soft" }, text);
}

const levels = (view) => scale(0, Math.max(11, view.writes.length), LOGS.bottom, LOGS.top);

export const picture = {
  height: (_width, _view, { narrow }) => (narrow ? KEY_TOP + 98 : PAGES.bottom),
  left: (_width, { narrow }) => (narrow ? 8 : 144),
  right: RIGHT,
  cursor: () => [LOGS.top - 8, PAGES.top],

  draw(view, ctx) {
    const { words } = ctx;
    const y = levels(view);
    const [start, end] = ctx.x.range;
    drawLogs(view, ctx, y);
    drawLag(view, ctx);
    drawPages(view, ctx, y);
    drawLoss(view, ctx, y);
    drawWay(view, ctx, y);
    drawStuckWord(ctx);
    draggableStretch(ctx, "stuck-ends", {
      from: "stuck_from_s", length: "stuck_s", y: LOGS.top - (ctx.narrow ? 8 : 14), height: 20, labels: [words.stuck_from, words.stuck_to],
      text: (n) => ctx.say(words.seconds, { n: ctx.number(n, 1) }),
    });
    cover(ctx, { x: start, y: LAG.top, width: end - start, height: PAGES.bottom - LAG.top - 4 + (ctx.narrow ? CAPTION : 0) });
  },

  tick(view, ctx) { drawNow(view, ctx); },
};
