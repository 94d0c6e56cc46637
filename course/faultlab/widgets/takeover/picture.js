// Draws the cluster and its logs during a failover. The second view is a timeline of the servers' roles (`view.rows`),
// the controller's decisions (`view.decisions`), and the writes (`view.writes`: [sent at, server, outcome, done at]).

import { clusterView } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, firstFit, markByName, markEach, markIf, measure, overriding,
  rightAligned, shownIf, textAt } from "../kit/shorthands.js";
import { arrowHead, hatch, mark, marks, round, setAttributes, shapes, widthOf } from "../kit/drawing.js";

const ROW = { top: 10, step: 48, band: 22 };
// In a wide panel, each server is level with its log. On a phone, the logs go underneath.
const PLACES = { A: [0.87, 0.53], B: [0.52, 0.24], C: [0.52, 0.82], controller: [0.1, 0.24], clients: [0.1, 0.53] };
const NARROW_PLACES = { A: [0.64, 0.34], B: [0.14, 0.76], C: [0.88, 0.76], controller: [0.09, 0.34], clients: [0.92, 0.34] };
const STAGE_PX = 368;  // the height of the cluster diagram
const HOP_S = 0.05;  // the simulated network's one-way latency
const OUTCOMES = ["acknowledged", "lost", "refused", "unanswered"];

// On a phone, every row has its label above it instead of beside it.
const labelHeight = ({ narrow }) => (narrow ? 16 : 0);
const rowTop = (i, ctx) => ROW.top + i * ROW.step + (i + 1) * labelHeight(ctx);
const controllerY = (ctx) => rowTop(3, ctx) + (ctx.narrow ? 6 : 18);
const outcomeY = (i, ctx) => controllerY(ctx) + (ctx.narrow ? 60 + i * 40 : 34 + i * 18);
const entryAt = (list, time) => list.findLast(([from]) => from <= time + 1e-9) ?? list[0];

function drawServer(g, row, top, ctx) {
  const { x, words } = ctx;
  textAt(g, "name", [0, top + (ctx.narrow ? -7 : 15)], row.name, "fl-node-title");
  marks(g, "parts", row.parts, ([from]) => from, (group, [from, status, isPrimary, epoch], i) => {
    const to = row.parts[i + 1]?.[0] ?? x.domain[1];
    const [left, width] = [round(x(from)), round(x(to) - x(from))];
    const up = status !== "down";
    const leading = up && isPrimary;
    const roleText = leading ? words.leads : words.epoch;
    const epochTexts = [roleText, words.epoch].map((text) => ctx.say(text, { n: epoch }));
    const texts = status === "up" && epoch ? epochTexts : [words[status] ?? ""];
    const text = firstFit(texts, width - 12);
    const middle = top + ROW.band / 2;
    const rule = { x1: left + (text ? widthOf(text) + 12 : 0), x2: left + width, y1: middle, y2: middle };
    const box = { x: left, y: top, width, height: ROW.band };
    mark(group, "line", "line", { ...rule, class: "fl-takeover-replica", ...shownIf(up && !isPrimary) });
    drawRect(group, "band", { ...box, ...shownIf(leading) }, `fl-takeover-leads fl-band-${(epoch - 1) % 7}`);
    drawRect(group, "halt", { ...box, fill: hatch(ctx, "halt"), ...shownIf(status !== "up") }, "fl-takeover-halt");
    textAt(group, "word", [round(left + (leading ? 8 : 6)), top + 15.5], text, leading ? "fl-strong fl-halo" : "fl-soft fl-halo");
  });
}

function drawController(g, view, ctx) {
  const { x, words } = ctx;
  const y = controllerY(ctx);
  const parts = view.away_s ? [[0, "up"], [view.away_s, "down"]] : [[0, "up"]];
  drawServer(g, { name: words.controller, parts }, y - ROW.band / 2, ctx);
  const points = (decisions) => decisions.map(({ at_s }) => [x(at_s), y]);
  const requests = view.decisions.filter((decision) => decision.kind !== "seal");
  drawPath(g, "answered", shapes("dot", points(requests.filter((request) => request.answered)), 3), "fl-shape-ok");
  drawPath(g, "silent", shapes("cross", points(requests.filter((request) => !request.answered)), 4), "fl-shape-failed");
  const [seals, promotions] = ["seal", "lead"].map((kind) => view.decisions.filter((decision) => decision.kind === kind));
  drawPath(g, "seals", shapes("box", points(seals), 5), "fl-takeover-seal");
  marks(g, "leads", promotions, (decision) => decision.at_s, (group, { at_s, server, epoch }) => {
    const px = round(x(at_s));
    const row = view.rows.findIndex(({ name }) => name === server);
    const arrow = { x1: px, x2: px, y1: y - 5, y2: rowTop(row, ctx) + ROW.band + 2 };
    mark(group, "line", "arrow", { ...arrow, class: "fl-takeover-arrow", "marker-end": arrowHead(ctx, "lead") });
    const text = ctx.say(seals.some((seal) => seal.epoch === epoch) ? words.sealed : words.lead, { server });
    const textWidth = measure.bold(text);
    const overflows = px + textWidth > x.range[1];
    textAt(group, "word", [overflows ? Math.max(px, textWidth) : px, y + 21, overflows ? "end" : "start"], text, "fl-strong");
  });
}

// Each write appears in the row of its outcome, as the name of the server it was sent to.
function drawOutcomes(g, view, ctx) {
  const { x, words, svg } = ctx;
  OUTCOMES.forEach((outcome, i) => {
    const y = outcomeY(i, ctx);
    textAt(svg, `fate-${outcome}`, [0, y + 4 - labelHeight(ctx)], words.fates[outcome], "fl-soft");
    const countEnd = ctx.narrow ? widthOf(words.fates[outcome]) + 8 + measure.bold(`${view.counts[outcome]}`) : x.range[0] - 10;
    rightAligned(svg, `count-${outcome}`, [countEnd, y + 4 - labelHeight(ctx)], view.counts[outcome], "fl-strong fl-answer");
    mark(g, "line", `line-${outcome}`, { x1: x(0), x2: x.range[1], y1: y, y2: y, class: "fl-grid" });
  });
  marks(g, "changes", view.writes, ([at_s]) => at_s, (group, [at_s, server, outcome]) => {
    const className = `fl-halo ${outcome === "acknowledged" ? "fl-good" : "fl-strong"} ${outcome === "lost" ? "fl-wrong" : ""}`;
    centered(group, "server", [round(x(at_s)), outcomeY(OUTCOMES.indexOf(outcome), ctx) + 4], server, className);
  });
}

const timeline = {
  height: (_width, _view, ctx) => outcomeY(OUTCOMES.length - 1, ctx) + 18,
  cursor: (_view, ctx) => [rowTop(0, ctx) - 4, ctx.height - 6],
  draw(view, ctx) {
    const { svg, x, params } = ctx;
    const [from, to] = [x(params.from_s), x(Math.min(params.from_s + params.silent_s, x.domain[1]))];
    drawRect(svg, "silent", { x: from, width: to - from, y: rowTop(0, ctx) - 5, height: ROW.band + 10 }, "fl-takeover-silent");
    const run = mark(svg, "g", "run");
    markByName(run, "rows", view.rows, (g, row, i) => drawServer(g, row, rowTop(i, ctx), ctx));
    drawController(mark(run, "g", "controller"), view, ctx);
    drawOutcomes(mark(svg, "g", "fates", { class: "fl-answer" }), view, ctx);
  },
};

const displayTime = (ctx) => (ctx.revealed ? ctx.time : ctx.view.guide[0].since);
// A second color is needed only when the old primary survives to compete with the new one.
const serverHue = (name, { params }) => (["B", "C"].includes(name) && params.what !== "dies" ? 2 : 1);

function messagesAt(time, view, ctx) {
  const isDown = (name, at) => name === "A" && entryAt(view.rows[0].parts, at)[1] === "down";
  const requests = view.writes.map(([arrival, to]) => ({ at_s: arrival - HOP_S, from: "clients", to, lost: isDown(to, arrival) }));
  const visibleSeconds = (from) => (from === "controller" ? 0.11 : 0.25);
  const isVisible = ({ at_s, from }) => at_s + 0.002 < time && time < at_s + visibleSeconds(from);
  return [...view.messages, ...requests].filter(isVisible).map((message) => {
    const decision = message.from === "controller" ? view.decisions.find(({ at_s }) => at_s === message.at_s) : null;
    const text = ["B", "C"].includes(message.from) && !message.lost ? ctx.words.overwrite : ctx.words.orders[decision?.kind];
    const hue = message.from === "controller" ? 0 : serverHue(message.from, ctx);
    return { ...message, share: (time - message.at_s) / HOP_S, hue, text };
  });
}

function buildScene(view, ctx) {
  const { words, say, params, simple } = ctx;
  const time = displayTime(ctx);
  const places = ctx.narrow ? NARROW_PLACES : PLACES;
  const pressToSet = (label, name, value) => ctx.revealed && { label, act: () => ctx.set(name, value) };
  const servers = view.rows.map(({ name, parts }) => {
    const [, status, lead, epoch] = entryAt(parts, time);
    const note = simple && ctx.asked() === "gone" ? "" : say(words.epoch, { n: epoch });
    const role = lead ? words.primary : words.replica;
    const labels = status === "up" ? { title: role, note } : { title: words[status] };
    const hue = lead ? serverHue(name, ctx) : 0;
    return { name, text: name, shape: "database", place: places[name], hue, lead, down: status !== "up", ...labels };
  });
  const otherFault = params.what === "dies" ? "still" : "dies";
  servers[0].press = pressToSet(words.silent[otherFault], "what", otherFault);
  const controller = { name: "controller", title: words.controller, place: places.controller, down: time >= (view.away_s ?? Infinity) };
  controller.press = pressToSet(words.controller, "away", !params.away);
  const cuts = view.cuts.findLast(([from]) => from <= time && !servers[0].down)?.[1] ?? [];
  const links = [
    { from: "A", to: "B", press: pressToSet(words.stall, "behind", !params.behind) },
    { from: "A", to: "C", press: pressToSet(words.silent.cut, "what", params.what === "cut" ? "dies" : "cut") },
    { from: "B", to: "C" },
    ...servers.map(({ name }) => ({ from: name, to: "controller" })),
  ];
  const isCut = ({ from, to }) => cuts.includes(`${from} ${to}`);
  const visibleLinks = links.map((link) => ({ ...link, cut: isCut(link) })).filter(({ cut, press }) => cut || press || params.what === "cut");
  const getsThrough = (message) => !(message.lost || isCut(message) || (message.from === "A" && servers[0].down));
  const primary = servers.findLast(({ lead }) => lead) ?? servers[0];
  return {
    nodes: [...servers, controller, { name: "clients", shape: "client", place: places.clients, title: words.clients }],
    links: [...visibleLinks, { from: "clients", to: primary.name }],
    messages: messagesAt(time, view, ctx).filter((message) => !(message.from in view.logs) || getsThrough(message)),
    barrier: params.what === "cut" ? null : words.stalled,
    clock: simple && ctx.asked() !== "again" ? "" : say(words.seconds, { n: ctx.number(time, 1, true) }),
    hint: ctx.revealed && !simple ? words.hint : "",
  };
}

// A column for each write: whether it was acknowledged, and which servers have it.
function drawLogs(view, ctx, { x, y, width }) {
  const { svg, words, narrow } = ctx;
  const time = displayTime(ctx);
  const names = view.rows.map(({ name }) => name);
  const has = (name, { id }) => entryAt(view.logs[name], time)[1].includes(id);
  const everStored = (name, { id }, until) => view.logs[name].some(([from, log]) => from <= until && log.includes(id));
  // Reserve columns for the writes that the guide will show, and after that for all of them, so that cells stay in place.
  const horizon = time <= view.guide.at(-1).at + 1e-9 ? view.guide.at(-1).at : Infinity;
  const allWrites = view.writes.map(([, server, outcome, doneAt], id) => ({ id, server, outcome, doneAt }));
  const writes = allWrites.filter((write) => names.some((name) => everStored(name, write, horizon)));
  writes.sort((a, b) => a.server.localeCompare(b.server));
  const running = view.rows.filter(({ parts }) => entryAt(parts, time)[1] === "up").map(({ name }) => name);
  const acked = writes.filter(({ outcome, doneAt }) => ["acknowledged", "lost"].includes(outcome) && doneAt <= time);
  // An acknowledged write isn't lost while a running server still has it.
  const lost = acked.filter((write) => write.outcome === "lost" && !running.some((name) => has(name, write)));
  const left = narrow ? 26 : 36;
  const cellWidth = (width - left - 8) / Math.max(8, writes.length);
  const column = (write) => x + left + (writes.indexOf(write) + 0.5) * cellWidth;
  const rowY = (i) => (narrow ? y + 60 + 31 * i : PLACES[names[i]][1] * STAGE_PX);
  const [boxWidth, boxHeight] = [0.86 * cellWidth - 2, narrow ? 26 : 40];
  textAt(svg, "title", [x + 4, y + 14], words.logs, width < 300 ? "fl-node-title" : "fl-big");
  const checkY = (write) => (narrow ? y + 35 : rowY(names.indexOf(write.server)) - 39);
  const check = (write) => `M${column(write) - boxWidth / 4} ${checkY(write)}l${boxWidth / 6} 5l${boxWidth / 3} -11`;
  drawPath(svg, "acked", acked.map(check).join(""), "fl-timer fl-hue-ok");
  marks(svg, "logs", names, String, (row, name, i) => {
    drawRect(row, "card", { x, y: rowY(i) - 27, width, height: 54, rx: 12, display: narrow && "none" }, "fl-card");
    centered(row, "name", [x + left / 2, rowY(i) + 5], name, "fl-big");
    markEach(row, "writes", writes, (g, write, k) => {
      const stored = everStored(name, write, time);
      const erased = stored && !has(name, write);
      const hue = running.includes(name) ? serverHue(write.server, ctx) : 0;
      const pale = !hue || names.every((server) => has(server, write));
      const stateClass = `fl-entry fl-hue-${hue} ${pale ? "fl-takeover-pale" : ""}`;
      const className = erased ? "fl-entry fl-hue-failed" : stateClass;
      // Every cell moves when columns are added. Moving its group instead would make the browser restyle it too.
      setAttributes(g, { class: stored ? className : "fl-log-slot", "data-open": erased || !acked.includes(write) });
      const [middleX, middleY] = [column(write), rowY(i)];
      drawRect(g, "box", { x: middleX - boxWidth / 2, y: middleY - boxHeight / 2, width: boxWidth, height: boxHeight, rx: boxWidth / 5 });
      markIf(g, "number", stored && cellWidth > 20, (group) =>
        centered(group, "text", [middleX, middleY + 5], erased ? "✕" : k + 1, cellWidth > 30 ? "fl-big" : "fl-strong"));
    });
  });
  const loss = lost.length && (!ctx.step || ctx.step.final) ? ctx.say(words.lost, { n: lost.length }) : "";
  rightAligned(svg, "loss", [x + width - 8, rowY(2) + (narrow ? 46 : 68)], loss, "fl-huge fl-wrong");
}

const nodes = clusterView(buildScene, { height: STAGE_PX, narrowHeight: 250 });
const cluster = {
  cursor: false,
  height: (width, view, ctx) => nodes.height(width, view, ctx) + (ctx.narrow ? 180 : 0),
  tick(view, ctx) {
    const width = ctx.narrow ? ctx.width : Math.round(0.54 * ctx.width);
    nodes.tick(view, overriding(ctx, { width }));
    textAt(ctx.svg, "order", [4, 16], ctx.simple && ctx.params.decides === "hasty" ? `${ctx.words.list} B, C` : "", "fl-big fl-soft");
    drawLogs(view, ctx, ctx.narrow ? { x: 0, y: 256, width } : { x: width + 8, y: 14, width: ctx.width - width - 9 });
  },
};

export const picture = { views: { cluster, run: timeline }, left: (_width, { narrow }) => (narrow ? 8 : 140) };
