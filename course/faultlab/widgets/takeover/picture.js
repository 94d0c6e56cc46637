// The cluster during a failover, and a timeline of the servers' roles, the controller's decisions, and each write's outcome.

import { clusterView } from "../kit/_cluster/view.js";
import { arrowHead, clamp, draggableStretch, hatch, mark, marks, round, SHAPES, widthOf } from "../kit/drawing.js";

const ROW = { top: 30, step: 48, band: 22 };
const PLACES = { A: [0.5, 0.28], B: [0.24, 0.58], C: [0.76, 0.58], controller: [0.5, 0.82] };
const HOP_S = 0.05;
const FATES = ["acknowledged", "lost", "refused", "unanswered"];

// On a phone, every row has its label above it instead of beside it, starting with the outage's grips.
const labelHeight = ({ narrow }) => (narrow ? 16 : 0);
const rowTop = (i, ctx) => ROW.top + i * ROW.step + (i + 2) * labelHeight(ctx);
const controllerY = (ctx) => rowTop(3, ctx) + (ctx.narrow ? 6 : 18);
const fateY = (i, ctx) => controllerY(ctx) + (ctx.narrow ? 60 + i * 40 : 34 + i * 18);
const at = (list, time) => list.findLast(([from]) => from <= time + 1e-9) ?? list[0];

// [from, ...] -> [from, to, ...]
const stretches = (list, end) => list.map(([from, ...rest], i) => [from, list[i + 1]?.[0] ?? end, ...rest]);

function drawServer(g, row, i, ctx) {
  const { x, words } = ctx;
  const top = rowTop(i, ctx);
  const end = x.domain[1];
  mark(g, "text", "name", { x: 0, y: top + (ctx.narrow ? -7 : 15), class: "fl-node-title" }, row.name);
  marks(g, "parts", stretches(row.parts, end), ([from]) => from, (one, [from, to, status, leads, epoch]) => {
    const [left, width] = [round(x(from)), round(x(to) - x(from))];
    const up = status !== "down";
    const leading = up && leads;
    const state = leading ? ctx.say(words.leads, { n: epoch }) : ctx.say(words.epoch, { n: epoch });
    const wanted = status === "up" ? [state, ctx.say(words.epoch, { n: epoch })] : [words[status]];
    const text = wanted.find((one) => widthOf(one, 600) + 12 < width) ?? "";
    mark(one, "line", "line", { x1: left + (text ? widthOf(text) + 12 : 0), x2: left + width, y1: top + ROW.band / 2, y2: top + ROW.band / 2, class: "fl-takeover-replica", display: leading || !up ? "none" : null });
    mark(one, "rect", "band", { x: left, y: top, width, height: ROW.band, class: `fl-takeover-leads fl-band-${(epoch - 1) % 7}`, display: leading ? null : "none" });
    mark(one, "rect", "halt", { x: left, y: top, width, height: ROW.band, fill: hatch(ctx, "halt"), class: "fl-takeover-halt", display: status === "up" ? "none" : null });
    mark(one, "text", "word", { x: round(left + (leading ? 8 : 6)), y: top + 15.5, class: leading ? "fl-strong fl-halo" : "fl-soft fl-halo" }, text);
  });
}

function drawController(g, view, ctx) {
  const { x, words } = ctx;
  const y = controllerY(ctx);
  const end = x.domain[1];
  mark(g, "text", "name", { x: 0, y: y + 4 - labelHeight(ctx), class: "fl-strong fl-halo" }, words.controller);
  const until = view.away_s ?? end;
  mark(g, "line", "line", { x1: x(0), x2: x(until), y1: y, y2: y, class: "fl-takeover-replica" });
  mark(g, "rect", "away", { x: x(until), width: x(end) - x(until), y: y - 9, height: 18, fill: hatch(ctx, "halt"), class: "fl-takeover-halt", display: view.away_s ? null : "none" });
  mark(g, "text", "away-word", { x: round(x(until) + 8), y: y + 4, class: "fl-soft fl-halo" }, view.away_s ? words.down : "");
  const asks = view.decisions.filter((one) => one.kind !== "seal");
  const marked = (answered) => asks.filter((one) => one.answered === answered).map((one) => [x(one.at_s), y]);
  mark(g, "path", "answered", { d: marked(true).map(([px, py]) => SHAPES.dot(px, py, 3)).join(""), class: "fl-shape-ok" });
  mark(g, "path", "silent", { d: marked(false).map(([px, py]) => SHAPES.cross(px, py, 4)).join(""), class: "fl-shape-failed" });
  const seals = view.decisions.filter((one) => one.kind === "seal");
  mark(g, "path", "seals", { d: seals.map(({ at_s }) => SHAPES.box(x(at_s), y, 5)).join(""), class: "fl-takeover-seal" });
  marks(g, "leads", view.decisions.filter((one) => one.kind === "lead"), (one) => one.at_s, (one, { at_s, server, epoch }) => {
    const px = round(x(at_s));
    const row = view.rows.findIndex(({ name }) => name === server);
    mark(one, "line", "arrow", { x1: px, x2: px, y1: y - 5, y2: rowTop(row, ctx) + ROW.band + 2, class: "fl-takeover-arrow", "marker-end": arrowHead(ctx, "lead") });
    const text = ctx.say(seals.some((seal) => seal.epoch === epoch) ? words.sealed : words.lead, { server });
    const wide = widthOf(text, 600);
    const before = px + wide > x.range[1];
    mark(one, "text", "word", { x: before ? Math.max(px, wide) : px, y: y + 21, "text-anchor": before ? "end" : "start", class: "fl-strong" }, text);
  });
}

// Each change stands in the row of what became of it, as the letter of the server that was asked.
function drawFates(g, view, ctx) {
  const { x, words, svg } = ctx;
  FATES.forEach((fate, i) => {
    const y = fateY(i, ctx);
    mark(svg, "text", `fate-${fate}`, { x: 0, y: y + 4 - labelHeight(ctx), class: "fl-soft" }, words.fates[fate]);
    const countEnd = ctx.narrow ? widthOf(words.fates[fate]) + 8 + widthOf(`${view.counts[fate]}`, 600) : x.range[0] - 10;
    mark(svg, "text", `count-${fate}`, { x: countEnd, y: y + 4 - labelHeight(ctx), "text-anchor": "end", class: "fl-strong fl-answer" }, view.counts[fate]);
    mark(g, "line", `line-${fate}`, { x1: x(0), x2: x.range[1], y1: y, y2: y, class: "fl-grid" });
  });
  marks(g, "changes", view.writes, ([at_s]) => at_s, (one, [at_s, server, fate]) => mark(one, "text", "server", {
    x: round(x(at_s)), y: fateY(FATES.indexOf(fate), ctx) + 4, "text-anchor": "middle", class: `fl-halo ${fate === "acknowledged" ? "fl-good" : "fl-strong"} ${fate === "lost" ? "fl-wrong" : ""}`,
  }, server));
}

// How long A is silent, beside the grips or between them; on a phone, above them.
function drawSilence(ctx) {
  const { svg, x, words, params } = ctx;
  const text = `${words.silent[params.what]}: ${ctx.say(words.seconds, { n: ctx.number(params.silent_s, 1) })}`;
  const [from, to] = [x(params.from_s), x(Math.min(params.from_s + params.silent_s, x.domain[1]))];
  const half = widthOf(text) / 2;
  const inside = ctx.narrow || to - from > 2 * half + 30;
  mark(svg, "text", "silence", { x: round(inside ? clamp((from + to) / 2, half, ctx.width - half) : from - 18), y: ctx.narrow ? 11 : 14, "text-anchor": inside ? "middle" : "end" }, text);
  draggableStretch(ctx, "silence-ends", {
    from: "from_s", length: "silent_s", y: 12 + labelHeight(ctx), height: 20, labels: [words.from, words.to], text: (n) => ctx.say(words.seconds, { n: ctx.number(n, 1) }),
  });
}

const timeline = {
  height: (_width, _view, ctx) => fateY(FATES.length - 1, ctx) + 18,
  cursor: (_view, ctx) => [rowTop(0, ctx) - 4, ctx.height - 6],

  draw(view, ctx) {
    const { svg, x, params } = ctx;
    const [from, to] = [x(params.from_s), x(Math.min(params.from_s + params.silent_s, x.domain[1]))];
    mark(svg, "rect", "silent", { x: from, width: to - from, y: rowTop(0, ctx) - 5, height: ROW.band + 10, class: "fl-takeover-silent" });
    const run = mark(svg, "g", "run");
    marks(run, "rows", view.rows, (row) => row.name, (g, row, i) => drawServer(g, row, i, ctx));
    drawController(mark(run, "g", "controller"), view, ctx);
    drawFates(mark(svg, "g", "fates", { class: "fl-answer" }), view, ctx);
    drawSilence(ctx);
  },
};

// A log is too long to show write by write, so similar writes between two faults share a box. Each server numbers the writes it took.
function batchesOf(writes, time, lost, { view, params, words, say }) {
  const faults = [params.from_s, ...view.cuts.map(([from]) => from).filter((from) => from < params.from_s)];
  const batches = [];
  const stored = (server) => view.writes.filter((write, i) => write[1] === server && view.logs[server].some(([, log]) => log.includes(i)));
  for (const write of writes) {
    const [asked, server, , done] = write;
    const look = { note: server === "A" ? "" : say(words.via, { server }), hue: lost.includes(write) ? "failed" : 1, open: (done ?? Infinity) > time };
    const key = JSON.stringify([look, faults.map((from) => asked < from)]);
    if (batches.at(-1)?.key !== key) batches.push({ ...look, key, first: stored(server).indexOf(write) + 1, count: 0 });
    batches.at(-1).count += 1;
  }
  return batches.map(({ first, count, ...look }) => ({ ...look, text: count > 1 ? `${first}–${first + count - 1}` : String(first) }));
}

function messagesAt(time, view, words) {
  const requests = view.writes.map(([asked, to]) => ({ at_s: asked - HOP_S, from: `clients-${to}`, to }));
  const linger = ({ from }) => (from === "controller" ? 0.11 : 0.25);  // seconds on screen
  return [...view.messages, ...requests].filter((one) => one.at_s < time && time < one.at_s + linger(one)).map((message) => {
    const order = message.from === "controller" ? view.decisions.find(({ at_s }) => at_s === message.at_s) : null;
    const text = ["B", "C"].includes(message.from) && !message.lost ? words.overwrite : words.orders[order?.kind];
    return { ...message, share: (time - message.at_s) / HOP_S, hue: order ? 0 : 1, text };
  });
}

function sceneOf(view, ctx) {
  const { words, say, params } = ctx;
  const time = ctx.revealed ? ctx.time : 1.95;  // just before the earliest fault
  const press = (label, name, value) => ctx.revealed && { label, act: () => ctx.set(name, value) };
  const servers = view.rows.map(({ name, parts }) => {
    const [, status, lead, n] = at(parts, time);
    const epoch = ctx.simple && ctx.asked() === "gone" ? "" : say(words.epoch, { n });
    const labels = { text: name, title: lead ? words.primary : words.replica, note: status === "up" ? epoch : words[status] };
    return { name, shape: "database", place: PLACES[name], hue: 1, lead, down: status !== "up", ...labels };
  });
  const other = params.what === "dies" ? "still" : "dies";
  servers[0].press = press(words.silent[other], "what", other);
  const clients = servers.filter(({ lead, note }) => lead && note !== words.down).map(({ name }) => ({ name: `clients-${name}`, shape: "client", near: name, title: words.clients }));
  const controller = { name: "controller", title: words.controller, text: "⚙", place: PLACES.controller, down: time >= (view.away_s ?? Infinity), press: press(words.controller, "away", !params.away) };
  const cuts = view.cuts.findLast(([from]) => from <= time)?.[1] ?? [];
  const links = [
    { from: "A", to: "B", press: press(words.stall, "behind", !params.behind) },
    { from: "A", to: "C", press: press(words.silent.cut, "what", params.what === "cut" ? "dies" : "cut") },
    { from: "B", to: "C" },
  ];
  // An acknowledged write isn't lost while a running server still has it.
  const logOf = (name) => at(view.logs[name], time)[1].map((i) => view.writes[i]);
  const held = servers.filter(({ down }) => !down).flatMap(({ name }) => logOf(name));
  const lost = view.writes.filter((write) => write[2] === "lost" && write[3] <= time && !held.includes(write));
  const rows = servers.map(({ name }) => {
    const once = view.logs[name].filter(([from]) => from <= time).flatMap(([, log]) => log.map((i) => view.writes[i]));
    const erased = batchesOf(lost.filter((write) => once.includes(write) && !logOf(name).includes(write)), time, lost, ctx);
    const behind = lost.length && name === "B" && params.behind && !erased.length && logOf(name).every(([, server]) => server === "A");
    return { name, text: behind ? words.missed : "", entries: [...batchesOf(logOf(name), time, lost, ctx), ...erased.map((batch) => ({ ...batch, gone: true, note: words.erased }))] };
  });
  const waiting = held.some(([asked, , , done]) => asked + 1 < time && time < (done ?? Infinity));
  return {
    nodes: [...servers, controller, ...clients],
    links: links.map((link) => ({ ...link, cut: cuts.includes(`${link.from} ${link.to}`) })),
    messages: messagesAt(time, view, words),
    table: { title: words.logs, legend: waiting && !lost.length ? words.open : "", rows },
    barrier: params.what === "cut" ? null : words.stalled,
    loss: lost.length ? say(words.lost, { n: lost.length }) : "",
    clock: say(words.seconds, { n: ctx.number(time, 1, true) }),
    hint: ctx.revealed ? words.hint : "",
  };
}

const base = clusterView(sceneOf, { height: 360, narrowHeight: 270 });
const cluster = {
  ...base,
  tick(view, ctx) {
    base.tick(view, ctx);
    const underLogs = ctx.narrow ? { x: 0, y: 391 } : { x: ctx.width - Math.min(300, ctx.width * 0.33), y: 286 };
    mark(ctx.svg, "text", "loss", { ...underLogs, class: "fl-big fl-wrong" }, sceneOf(view, ctx).loss);
  },
};

export const picture = {
  views: { cluster, run: timeline },
  left: (_width, { narrow }) => (narrow ? 8 : 140),
};
