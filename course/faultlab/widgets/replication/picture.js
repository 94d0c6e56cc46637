// The cluster with the pages that Rob sees, and a timeline of each log's length and C's lag.

import { clusterView } from "../kit/_cluster/view.js";
import { clamp, draggableStretch, hatch, line, mark, marks, round, scale, shapes, widthOf } from "../kit/drawing.js";

const LOGS = { top: 40, bottom: 240 };
const LAG = { top: 290, bottom: 340 };
const PAGES_PX = 98;
const HOP_S = 0.25;  // fast messages are drawn this slowly, so that they can be seen
const PLACES = { A: [0.76, 0.27], B: [0.76, 0.72], C: [0.24, 0.72], client: [0.24, 0.27] };
const SERVERS = ["A", "B", "C"];

const showsPages = (view, ctx) => view.about_reads || !ctx.simple;
const aboutName = (view, ctx) => ctx.simple && view.reloads.length > 0;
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
  mark(ground, "text", "title", { x: 0, y: LOGS.top + 16, class: "fl-strong fl-halo" }, words.length);
  const waits = mark(svg, "g", "waits", { class: "fl-answer" });
  marks(waits, "bars", view.writes, (_write, i) => i, (g, [asked, done], i) => {
    const until = x(Math.min(done ?? x.domain[1], x.domain[1]));
    mark(g, "rect", "bar", { x: round(x(asked)), y: round(y(i + 1) - 4), width: round(until - x(asked)), height: 8, class: "fl-replication-wait" });
  });
  const blocked = view.writes.findIndex(([asked, done]) => done - asked > 2);
  mark(waits, "text", "label", { x: end, y: y(blocked + 1) - 6, "text-anchor": "end", class: "fl-halo" }, blocked < 0 ? "" : words.waiting);
  const lines = mark(svg, "g", "lines");
  for (const name of SERVERS) {
    const until = name === "A" ? last : x.domain[1];
    const d = line(steps(view.logs[name], until).map(([at, n]) => [x(at), y(n)]));
    mark(lines, "path", name, { d, class: `fl-replication-log fl-replication-${name}${name === "A" ? "" : " fl-answer"}` });
  }
  // Whoever ends on the same step shares a place.
  const ends = new Map();
  for (const name of SERVERS) {
    const n = view.logs[name].at(-1)[1];
    ends.set(n, [...(ends.get(n) ?? []), name]);
  }
  marks(svg, "ends", [...ends], ([n]) => n, (g, [n, names]) => mark(g, "text", "names", { x: end + 4, y: y(n) + 4, class: "fl-strong fl-answer" }, names.join("")));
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

const timeline = {
  height: LAG.bottom + 6,

  draw(view, ctx) {
    const { svg, x, words } = ctx;
    const y = scale(0, Math.max(11, view.writes.length), LOGS.bottom, LOGS.top);
    drawLogs(view, ctx, y);
    drawLag(view, ctx);
    mark(svg, "path", "lost", { d: shapes("cross", view.lost.map((n) => [x(view.writes[n - 1][1]), y(n)]), 4), class: "fl-shape-failed" });
    drawStuckWord(ctx);
    draggableStretch(ctx, "stuck-ends", {
      from: "stuck_from_s", length: "stuck_s", y: LOGS.top - 14, height: 20, labels: [words.stuck_from, words.stuck_to],
      text: (n) => ctx.say(words.seconds, { n: ctx.number(n, 1) }),
    });
  },

  tick(view, ctx) {
    marks(ctx.svg, "values", [["lag", view.lag.C], ["age", view.age]], ([name]) => name, (g, [name, values], i) => {
      const y = LOGS.bottom + 22 + 16 * i;
      mark(g, "path", "look", { d: `M8 ${y - 4}h14`, class: `fl-replication-${name}` });
      mark(g, "text", "value", { x: 28, y }, ctx.say(ctx.words[name], { n: ctx.number(values[Math.round(ctx.time / view.step_s)], 1, true) }));
    });
  },
};

function linkTo(name, time, ctx) {
  const { stuck, stuck_from_s, stuck_s } = ctx.params;
  const cut = (name === "C" || stuck === "both") && time >= stuck_from_s && time < stuck_from_s + stuck_s;
  const stalled = name === "C" ? "C" : "both";
  const changes = cut ? { stuck_s: 0 } : { stuck: stalled, stuck_from_s: Math.min(10, Math.floor(time)), stuck_s: 5 };
  const act = () => Object.entries(changes).forEach(([control, value]) => ctx.set(control, value));
  return { from: "A", to: name, cut, press: ctx.revealed && { label: ctx.words.stuck[stalled], act } };
}

function messagesAt(time, view, ctx, links) {
  const { words, params } = ctx;
  const arriving = (at, takes = HOP_S) => ({ share: 1 + (time - at) / takes, shown: time > at - takes && time < at + HOP_S });
  const write = (n) => (n === view.saved ? { text: `✎ ${words.new_name}`, hue: 2 } : { hue: 1 });
  const copies = links.flatMap(({ from, to, cut }) => {
    if (cut) return view.writes.map(([at]) => ({ from, to, lost: true, ...arriving(at + HOP_S) }));
    return view.logs[to].slice(1).map(([at, n]) => ({ from, to, ...write(n), ...arriving(at, to === "C" ? params.way_s : HOP_S / 5) }));
  });
  const reads = view.pages.map((page) => ({ from: page.server, to: "client", text: view.profiles[page.length], hue: page.broken ? "failed" : "ok", ...arriving(page.at_s) }));
  const rename = { from: "client", to: "A", ...write(view.saved), ...arriving(view.writes[view.saved - 1][0]) };
  return [rename, ...copies, ...(showsPages(view, ctx) ? reads : [])].filter(({ shown }) => shown);
}

function sceneOf(view, ctx) {
  if (aboutName(view, ctx)) return renameScene(view, ctx);
  const { words, say, params } = ctx;
  const time = ctx.revealed ? ctx.time : view.writes[view.saved - 1][0];
  const length = (name) => lengthAt(view.logs[name], time);
  const down = time >= (view.gone_s ?? Infinity);
  const entries = view.writes.slice(0, length("A")).map(([, done], i) => {
    const entry = i + 1 === view.saved ? { text: "✎", hue: 2 } : { text: "♥", hue: 1 };
    return down && view.lost.includes(i + 1) ? { text: "✕", hue: "failed" } : { ...entry, open: (done ?? Infinity) > time };
  });
  const [a, b, c] = SERVERS.map((name) => ({ name, text: name, shape: "database", hue: 1, place: PLACES[name], title: words.replica, note: view.profiles[length(name)] }));
  Object.assign(a, { title: words.primary, lead: true, down, press: ctx.revealed && { label: words.gone, act: () => ctx.set("gone", !params.gone) } });
  if (entries.some(({ open }) => open)) a.note = words.waiting;
  if (down) a.note = say(words.lost, { n: view.lost.length });
  if (params.quiet) c.note = say(words.age, { n: ctx.number(view.age[Math.round(time / view.step_s)], 1, true) });
  const links = ["B", "C"].map((name) => linkTo(name, time, ctx));
  const rows = SERVERS.map((name) => ({ name, entries: entries.slice(0, length(name)), text: length(name) < entries.length ? say(words.lacks, { n: entries.length - length(name) }) : "" }));
  return {
    nodes: [a, b, c, { name: "client", shape: "client", title: words.client, place: PLACES.client }],
    links: [...links, { from: "B", to: "C", cut: links[0].cut !== links[1].cut }],
    messages: messagesAt(time, view, ctx, links),
    barrier: words.stalled,
    table: { title: words.logs, legend: words.entries, rows },
    clock: say(words.seconds, { n: ctx.number(time, 1, true) }),
    hint: ctx.revealed ? words.hint : "",
  };
}

// Only what the question about Rob's name needs: one write, one replica, and his reloads.
function renameScene(view, ctx) {
  const { words, params } = ctx;
  const [saved] = view.writes[view.saved - 1];
  const time = ctx.revealed ? ctx.time : saved;
  const server = (name, role, x) => {
    const fresh = lengthAt(view.logs[name], time) >= view.saved;
    return { name, text: name, shape: "database", hue: 1, lead: name === "A", place: [x, 0.26], title: `${role}: ${fresh ? words.new_name : words.old_name}` };
  };
  const page = view.reloads.findLast(({ at_s }) => at_s - HOP_S < time);
  const messages = [
    { from: "client", to: "A", hue: 1, text: words.save, share: time / saved },
    { from: "A", to: "C", hue: 1, text: ctx.say(words.copy, { n: ctx.number(params.way_s, 1) }), share: (time - saved) / params.way_s },
  ];
  if (page) messages.push({ from: "C", to: "client", hue: page.broken ? "failed" : "ok", text: `${words.reload}: ${page.name}`, share: 1 + (time - page.at_s) / HOP_S });
  const inset = ctx.narrow ? 0.08 : 0.2;
  return {
    nodes: [server("A", words.primary, inset), server("C", words.replica, 1 - inset), { name: "client", shape: "client", title: words.client, place: [0.5, 0.8] }],
    links: [linkTo("C", time, ctx)],
    messages: messages.filter(({ share }) => share >= 0),
  };
}

function drawPages(g, view, ctx) {
  const { words, say } = ctx;
  const brief = aboutName(view, ctx);
  const pages = brief ? view.reloads : view.pages;
  const tight = ctx.narrow && !brief;
  const top = ctx.height - PAGES_PX + 8;
  const pitch = (ctx.width - 8) / pages.length;
  const old = brief && ctx.step?.final && pages.filter(({ broken }) => broken).length;
  mark(g, "text", "title", { x: 9, y: top - 10, class: old ? "fl-big fl-wrong" : "fl-node-title" }, old ? say(words.old, { n: old }) : words.pages);
  marks(g, "cards", pages, (page) => page.at_s, (card, page, i) => {
    const seen = ctx.revealed && (ctx.step?.final || page.at_s <= ctx.time + 1e-9);
    const stale = seen && Boolean(page.broken);
    let texts = tight ? [page.name, `♥${page.likes}`, page.server] : [view.profiles[page.length], say(words.source, page)];
    if (stale) texts.push(tight ? "⚠" : `⚠ ${words.stale}`);
    if (brief) texts = [`${stale ? "✕" : "✓"} ${page.name}`, say(words.after, page)];
    if (!seen) texts = ["?"];
    const gap = ctx.narrow ? 2 : 10;
    mark(card, "rect", "card", { x: 4 + i * pitch + gap / 2, y: top, width: pitch - gap, height: 66, rx: 10, class: "fl-replication-card", "data-seen": seen, "data-stale": stale, "data-spot": `page-${i}` });
    const heading = brief ? "fl-big" : "fl-node-title";
    marks(card, "lines", texts, (_text, n) => n, (row, text, n) =>
      mark(row, "text", "text", { x: 4 + (i + 0.5) * pitch, y: top + 38 + (n - (texts.length - 1) / 2) * (tight ? 15 : 19), "text-anchor": "middle", class: n || tight ? null : heading }, text));
  });
}

const alone = clusterView(sceneOf, { height: 320, narrowHeight: 250 });
const abovePages = clusterView(sceneOf, { height: 290, narrowHeight: 226 });

const cluster = {
  cursor: false,
  height: (width, view, ctx) => (showsPages(view, ctx) ? abovePages.height(width, view, ctx) + PAGES_PX : alone.height(width, view, ctx)),
  tick(view, ctx) {
    (showsPages(view, ctx) ? abovePages : alone).tick(view, ctx);
    marks(ctx.svg, "pages", showsPages(view, ctx) ? [view] : [], () => "pages", (g) => drawPages(g, view, ctx));
  },
};

export const picture = { views: { cluster, run: timeline }, left: (_width, { narrow }) => (narrow ? 8 : 144), right: 34 };
