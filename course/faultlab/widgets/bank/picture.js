// Draws the bank's control room: `view.requirements` on top, the system at the cursor (map.js), and a timeline of the
// faults and each channel's success rate. The second view audits the ledger (`view.money`).

import { callout } from "../kit/callout.js";
import { between, distance } from "../kit/cluster/layout.js";
import { clusterView, drawMessage, drawShape } from "../kit/cluster/view.js";
import { angleOf, centered, clockOf, drawPath, drawRect, groupAt, indices, labelFont, markByName, markEach,
  markScene, measure, moveTo, overriding, rightAligned, ROOMY_PX, setNow, shownIf, sum, textAt, toneOf, tooltip } from "../kit/shorthands.js";
import { band, clamp, clipped, cover, draggable, fitting, grip, hatch, line, makePressable, mark,
  marks, paragraph, round, setAttributes, SHAPES } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";
import { addFault, drawMap, FULL_SHARE, mapLayout, valueAt } from "./map.js";

const TILE = { height: 50, money: 130 };
const LINE_ROW = 15;
const SCENE_PX = 226;
// The downtime bar's y and margins, and where its total and that total's name go, from the right edge.
const DOWNTIME = {
  wide: { y: 304, left: 2, margins: 150, totalY: 27, name: [72, 55] },
  narrow: { y: 288, left: 96, margins: 92, totalY: 123, name: [186, 120] },
};
const BANK_ICON = "M-36 -14l36 -22l36 22zm8 4h12v32h-12zm22 0h12v32h-12zm22 0h12v32h-12zM-36 26h72v8h-72z";
const MONITOR_ICON = "M-34 -26h68v46h-68zM0 20v10m-14 0h28M-26 -2h8l5 -12l8 24l5 -12h26";
const SERVICES = { "slow fraud": "fraud", "slow bureau": "bureau", silence: "processor", errors: "processor" };
const rateAt = (view, second) => sum(Object.values(view.bank.lines).map(({ per_s }) => valueAt(per_s, second)));
const phasesOf = (view) => view.phases.map(([cause, name, from, to]) => ({ cause, name, from, to }));
const capitalized = (text) => text[0].toUpperCase() + text.slice(1);
const isAboutDowntime = (ctx) => ctx.simple && !ctx.spec.reveal && ctx.asked() === "primary" && ctx.view.failover_steps.length > 0;

// The y coordinates of the parts. In a narrow panel, the requirements take two rows, and labels get lines of their own.
function layoutOf(ctx) {
  const { narrow, params } = ctx;
  if (ctx.simple) return { lines: SCENE_PX + 40, bottom: SCENE_PX + (narrow && isAboutDowntime(ctx) ? 190 : 138) };
  const headline = narrow ? 124 : 68;
  const map = headline + (narrow ? 40 : 8);
  const faults = map + mapLayout(ctx).height + 8;
  const row = narrow ? 42 : 19;
  const hint = faults + params.faults.length * row;
  const lines = narrow ? hint + 40 : faults + 3 * row + 4;
  return { headline, map, faults, row, hint, lines, bottom: lines + 7 * LINE_ROW };
}

// The x coordinate of a time in seconds. The axis is in minutes.
const xAt = (ctx, second) => ctx.x(Math.min(second / 60, ctx.x.domain[1]));

// The state at the cursor. Until the prediction, that's the healthy bank before any fault.
function stateAtCursor(ctx) {
  const time = ctx.revealed ? ctx.time : ctx.view.calm_s;
  const second = Math.min(Math.floor(time + 1e-6), ctx.spec.time.end_s - 1);
  const faults = ctx.params.faults.filter((fault, i) => fault.at_s <= second && second < faultEnd(ctx, fault, i));
  return { time, second, faults, leader: latestPrimary(ctx.view.servers, second) };
}

// When fault number `i` ends. A database crash lasts until the failover completes, and a region outage never ends.
function faultEnd(ctx, fault, i) {
  if (Number.isFinite(fault.for_s)) return fault.at_s + fault.for_s;
  if (fault.kind === "region") return Infinity;
  const phases = ctx.revealed ? phasesOf(ctx.view).filter(({ cause }) => cause === i) : [];
  const failoverSeconds = phases.length ? phases.at(-1).to - phases[0].from : 0;
  return fault.at_s + Math.max(ctx.words.step_s, failoverSeconds);
}

// The server that became the primary most recently, even if it has failed since.
function latestPrimary(servers, second) {
  const since = (states) => Math.max(-1, ...states.filter((_v, i) => i % 2 === 0 && states[i + 1] === "leads" && states[i] <= second));
  return Object.keys(servers).reduce((best, server) => (since(servers[server]) > since(servers[best]) ? server : best));
}

function drawRequirements(ctx) {
  const { svg, view, width, narrow } = ctx;
  const columns = view.requirements.length / (narrow ? 2 : 1);
  const lastWidth = narrow ? Math.max(TILE.money + 6, width / columns) : TILE.money;
  const pitch = (width - lastWidth) / (columns - 1);
  markByName(svg, "requirements", view.requirements, (g, { name, title, value, limit, kept }, i) => {
    const x = round((i % columns) * pitch);
    moveTo(g, 0, Math.floor(i / columns) * (TILE.height + 5));
    const room = i % columns < columns - 1 ? pitch - 5 : lastWidth - 1;
    const tile = { x: x + 0.5, y: 0.5, width: round(room), height: TILE.height, rx: 5 };
    drawRect(g, "box", tile, "fl-bank-tile");
    drawRect(g, "broken", tile, `fl-answer fl-bank-tile fl-bank-${kept ? "kept" : "broken"}`);
    textAt(g, "title", [x + 7, 14], title, "fl-soft");
    textAt(g, "sign", [x + 7, 30], kept ? "✓" : "✗", `fl-answer fl-strong ${toneOf(kept)}`);
    textAt(g, "value", [x + 20, 30], value, "fl-answer fl-strong");
    textAt(g, "limit", [x + 7, 45], limit, `fl-soft${name === "money" ? " fl-answer" : ""}`);
    tooltip(g, ctx.words.measured[name] ?? "");
  });
}

function drawHeadline(ctx, now) {
  const { svg, view, words } = ctx;
  const phase = phasesOf(view).find(({ from, to }) => from <= now.second && now.second < to);
  const splitBrain = Object.values(view.servers).some((states) => valueAt(states, now.second) === "second");
  const problems = [...now.faults.map(({ kind }) => words.kinds[kind]), phase && words.phases[phase.name], splitBrain && words.second];
  const successRate = valueAt(view.served, now.second);
  const status = ctx.say(words.answered, { share: ctx.number(100 * successRate), n: ctx.number(rateAt(view, now.second)) });
  const g = mark(svg, "g", "headline");
  const y = layoutOf(ctx).headline;
  textAt(g, "state", [0, y], status, `fl-strong ${successRate < words.good ? "fl-wrong" : ""}`);
  const x = round(measure.bold(status) + 10);
  const area = ctx.narrow ? { x: 0, y: y + 16, width: ctx.width, count: 2 } : { x, y, width: ctx.width - x, count: 1 };
  clipped(g, "why", problems.filter(Boolean).join(" · "), area);
}

// Fault number `i`: a button that removes it, its span with the failover's phases, and handles that move and stretch it.
function drawFault(g, fault, i, ctx) {
  const { view, params: { faults }, words, say, narrow } = ctx;
  const [start, end] = ctx.x.range;
  const layout = layoutOf(ctx);
  const top = layout.faults + i * layout.row;
  const track = { y: narrow ? top + 20 : top + 1, height: 16 };
  const what = words.kinds[fault.kind];
  const end_s = ctx.spec.time.end_s;
  const [from, to] = [xAt(ctx, fault.at_s), xAt(ctx, Math.min(end_s, faultEnd(ctx, fault, i)))];
  const remove = mark(g, "g", "remove");
  remove.flClass = "fl-press fl-edits";
  drawRect(remove, "target", { x: 0, y: top, width: 16, height: layout.row - 2 }, "fl-target");
  drawPath(remove, "cross", SHAPES.cross(7, top + 9, 3.5), "fl-bank-remove");
  makePressable(remove, "", say(words.remove, { what }), () => setNow(ctx, "faults", faults.toSpliced(i, 1)));
  textAt(g, "name", [18, top + 13], narrow ? what : fitting(what, start - 22));
  drawRect(g, "ground", { ...track, x: start, width: end - start, rx: 3 }, "fl-bank-track");
  drawRect(g, "stretch", { ...track, x: round(from), width: round(Math.max(2, to - from)), fill: hatch(ctx, "fault") }, "fl-bank-fault");
  const phases = phasesOf(view).filter(({ cause }) => cause === i)
    .map((phase) => [xAt(ctx, phase.from), xAt(ctx, phase.to), words.steps[phase.name]]);
  band(mark(g, "g", "takeover", { class: "fl-answer" }), "phases", phases, { ...track, known: Object.values(words.steps) });
  const handle = (key, x, value, { min, max, changes }) => draggable(grip(g, key, x, track.y + track.height / 2, 15), {
    label: say(words[key], { what }), value, min, max, step: words.step_s, text: clockOf(value),
    at: (px) => 60 * ctx.x.invert(px), set: (t) => setNow(ctx, "faults", faults.with(i, { ...fault, ...changes(t) })),
  });
  handle("start", from, fault.at_s, { min: 0, max: end_s - words.step_s, changes: (at_s) => ({ at_s }) });
  if (!fault.for_s) return;
  const stretching = { min: fault.at_s + words.step_s, max: end_s, changes: (t) => ({ for_s: t - fault.at_s }) };
  handle("end", Math.max(to, from + 14), fault.at_s + fault.for_s, stretching);
}

function drawFaults(ctx) {
  const { svg, params, words } = ctx;
  markEach(svg, "faults", params.faults, (g, fault, i) => drawFault(g, fault, i, ctx));
  const hint = params.faults.length < words.faults_max ? words.hint : "";
  const x = ctx.narrow ? 0 : ctx.x.range[0];
  paragraph(svg, "hint", hint, { x, y: layoutOf(ctx).hint + 13, width: ctx.width - x, className: "fl-soft fl-answer fl-edits" });
}

function drawSuccessRates(ctx) {
  const { svg, view, words, simple } = ctx;
  const { lines, bottom: end } = layoutOf(ctx);
  const g = mark(svg, "g", "answered", { class: "fl-answer" });
  let rows = Object.entries(view.bank.lines);
  if (simple) rows = ["channels", "surge"].includes(ctx.asked()) ? rows.slice(0, 4) : [["all", view]];
  const pitch = (end - lines) / rows.length;
  marks(g, "lines", rows, ([name]) => name, (group, [, { served }], i) => {
    const [top, bottom] = [lines + i * pitch + 1, lines + (i + 1) * pitch - 1];
    const cornerAt = (k) => [round(xAt(ctx, served[2 * k])), round(bottom - (bottom - top) * served[2 * k + 1])];
    const d = indices(served.length / 2).map(cornerAt).map(([x, y], k) => (k ? `H${x}V${y}` : `M${x} ${y}`)).join("");
    const [from, to] = [round(xAt(ctx, 0)), round(xAt(ctx, ctx.spec.time.end_s))];
    drawRect(group, "missing", { x: from, y: top, width: to - from, height: bottom - top }, "fl-bank-missing");
    drawPath(group, "served", `${d}H${to}V${bottom}H${from}z`, "fl-bank-served");
    const labels = simple && !i ? [60, 300].filter((second) => second + 60 < ctx.time + 1) : [];
    marks(group, "labels", labels, String, (label, second) => {
      const [sign, word] = valueAt(served, second) < 0.1 ? ["✗", words.failed] : ["✓", words.served];
      centered(label, "word", [xAt(ctx, second), bottom - 6], ctx.narrow ? sign : `${sign} ${word}`, "fl-strong");
    });
  });
  cover(ctx, { x: xAt(ctx, 0), y: lines, width: ctx.x.range[1] - xAt(ctx, 0), height: end - lines });
  const font = ctx.simple ? "fl-node-title" : "fl-soft";
  marks(svg, "names", rows, ([name]) => name, (group, [name], i) =>
    textAt(group, "name", { y: lines + (i + 0.5) * pitch + 4 }, words.lines[name] ?? words.requests, font));
}

// Draws the downtime as a bar of phases, widening short ones to fit their labels. A phase's length shows as "?" until
// it ends, except for the automatic phases of a `manual` failover, which are given.
function drawDowntime(phases, { manual, second }, ctx) {
  const { svg, words, narrow, width } = ctx;
  const [start, end] = [phases[0].from, phases.at(-1).to];
  const { y, left, margins, totalY, name: [nameInset, nameY] } = DOWNTIME[narrow ? "narrow" : "wide"];
  const weights = phases.map(({ from, to }) => clamp((to - from) / (end - start), width < ROOMY_PX ? 0.24 : 1 / 6, 0.4));
  const x = (i) => left + sum(weights.slice(0, i)) / sum(weights) * (width - margins);
  const bar = groupAt(svg, "downtime", 0, y, { "text-anchor": "middle" });
  const durationText = (s) => (s % 60 ? ctx.say(words.seconds, { n: s }) : `${s / 60} ${words.minutes}`);
  markByName(bar, "phases", phases, (g, { name, from, to }, i) => {
    const box = { x: x(i), y: narrow ? 24 * i : 0, width: x(i + 1) - x(i) - 5, height: narrow ? 20 : 36, rx: 6 };
    const middle = box.x + box.width / 2;
    const halfLabel = measure.title(capitalized(words.steps[name])) / 2 + 1;
    const byHand = manual && ["decide", "promote"].includes(name);
    const known = second >= to || (manual && !byHand);
    const part = mark(g, "g", "part", { class: `fl-entry fl-hue-${byHand ? 3 : 0}`, "data-open": second < to });
    mark(part, "rect", "box", box);
    textAt(part, "length", [middle, box.y + box.height / 2 + 5], known ? durationText(to - from) : "?", labelFont(ctx));
    const labelY = !manual && i % 2 === 0 ? -8 : 55;
    const label = narrow ? [0, box.y + 15, "start"] : [clamp(middle, halfLabel, width - halfLabel), labelY, null];
    textAt(g, "name", label, capitalized(words.steps[name]), width < ROOMY_PX ? null : "fl-node-title");
  });
  const [from, to] = [x(1), x(phases.length - 1)];
  const total = ctx.revealed ? durationText(clamp(second, start, end) - start) : `? ${words.minutes}`;
  mark(bar, "path", "bracket", { d: manual ? `M${from} -6v-4H${to - 5}v4` : "", fill: "none", stroke: "var(--fl-orange-text)" });
  textAt(bar, "manual", [(from + to) / 2, -17], manual ? words.manual : "", "fl-node-title");
  textAt(bar, "total", [width - 72, totalY], total, "fl-huge fl-wrong");
  textAt(bar, "name", [width - nameInset, nameY], words.downtime, "fl-big");
}

function drawOpening(view, ctx) {
  if (isAboutDowntime(ctx)) return drawFailover(phasesOf(view), ctx);
  overview.tick(view, ctx);
  drawSuccessRates(ctx);
  const { kept, limit, value } = view.requirements.find(({ name }) => name === "money");
  const money = kept ? `✓ ${ctx.spec.views.money}: ${limit.toLowerCase()}` : `✗ ${limit}: ${value}`;
  const text = ["channels", "cut", "surge"].includes(ctx.asked()) ? "" : money;
  const className = `${toneOf(kept)} ${measure.big(text) < ctx.width ? "fl-big" : ""}`;
  centered(ctx.svg, "verdict", [ctx.width / 2, SCENE_PX + 29], ctx.step?.final ? text : "", className);
}

// An arrow between two nodes of the failover scene. One that touches the bank also shows moving traffic.
function drawArrow(g, arrow, { nodes, radius, time, narrow }) {
  const [a, b] = [nodes[arrow.from], nodes[arrow.to]];
  const start = between(a, b, 1.35 * radius / distance(a, b));
  const end = between(b, a, (arrow.lost ? 1.8 : 1.35) * radius / distance(a, b));
  const traffic = [a, b].includes(nodes.bank) ? [start, between(start, end, 0.8)] : [];
  drawMessage(g, { ...arrow, start, head: between(start, end, arrow.share), angle: angleOf(a, b) });
  drawPath(g, "traffic", line(traffic.map(({ x, y }) => [x, y])), "fl-bank-traffic", { "stroke-dashoffset": -3 * time });
  const [dx, anchor] = a === nodes.monitor ? [-10, "end"] : [10, "start"];
  const label = a.x === b.x ? [a.x + dx, narrow ? 122 : 134, anchor] : [(a.x + b.x) / 2, a.y - 14, "middle"];
  textAt(g, "label", label, arrow.text ?? "", "fl-node-title");
}

function drawFailover(phases, ctx) {
  const { svg, words, narrow, width, step } = ctx;
  const { second, time } = stateAtCursor(ctx);
  const progress = Object.fromEntries(phases.map(({ name, from, to }) => [name, clamp((time + 1e-6 - from) / (to - from), 0, 1)]));
  const [crashed, promoted, manual] = [second >= phases[0].from, progress.promote === 1, "decide" in progress];
  const down = crashed && second < phases.at(-1).to;
  const [radius, hue] = [narrow ? 23 : 36, down ? "failed" : 1];
  const [top, bottom, middle] = narrow ? [74, 168, 0.5 * width] : [62, 196, 0.6 * width];
  const alerting = progress.notice === 1 && progress.promote < 0.01;
  const operator = manual ? { shape: "client", title: words.engineer } : { text: "⚙", title: words.controller };
  const nodes = {
    clients: { x: 0.09 * width, y: narrow ? top : 129, shape: "client", title: words.clients, hue: 0 },
    bank: { x: (narrow ? 0.09 : 0.35) * width, y: narrow ? bottom : 129, icon: BANK_ICON, title: words.bank, hue: 0, lead: true },
    here: { x: middle, y: top, shape: "database", title: words.servers[crashed ? "dead" : "leads"], hue: 1, lead: true, down: crashed },
    zone: { x: middle, y: bottom, shape: "database", title: words.servers[promoted ? "leads" : "follows"], hue: 1, lead: promoted },
    monitor: { x: 0.88 * width, y: top, icon: MONITOR_ICON, title: words.monitoring, hue: alerting ? "failed" : 0 },
    operator: { x: 0.88 * width, y: bottom, ...operator, hue: 0 },
  };
  const traffic = down ? { from: "bank", to: "clients" } : { from: "clients", to: "bank" };
  const arrows = [
    { ...traffic, share: 1, hue, text: down && !narrow ? words.errors.toLowerCase() : "" },
    { from: "bank", to: crashed && !down ? "zone" : "here", share: 1, hue, lost: down },
    { from: "here", to: "zone", share: Number(!crashed), hue: 0, text: words.replication },
    { from: "monitor", to: "here", share: Number(progress.notice < 1), hue: 0, lost: crashed, text: narrow ? "" : words.checks },
    { from: "monitor", to: "operator", share: Number(alerting), hue: 0, text: words.actions.notice },
    { from: "operator", to: "zone", share: down && progress.promote, hue: 0, text: words.actions.promote },
  ];
  const shown = arrows.filter(({ share }) => share > 0.01);
  marks(svg, "arrows", shown, ({ from, to }) => from + to, (g, arrow) => drawArrow(g, arrow, { nodes, radius, time, narrow }));
  markEach(svg, "nodes", Object.values(nodes), (g, node) => {
    moveTo(g, node.x, node.y, { class: `fl-hue-${node.hue}` });
    if (node.icon) drawPath(g, "icon", node.icon, "fl-bank-icon", { transform: `scale(${radius / 36})`, "data-solid": node.lead });
    else drawShape(g, node, radius * (node.shape === "client" ? 1.35 : 1));
    centered(g, "title", { y: node.y < 100 ? -radius - 10 : radius + 20 }, capitalized(node.title), labelFont(ctx));
  });
  const { x, y } = nodes[step?.says?.node ?? "bank"];
  const tip = !narrow && x > middle ? { x: x - radius, y, side: "left", width: x - middle - 2 * radius - 8 } : { x, y: y + radius + 25, side: "below" };
  callout(ctx, svg, "says", ctx.arrived && step?.says?.text, { ...tip, tone: step?.says?.tone });
  drawDowntime(phases, { manual, second }, ctx);
}

// The opening view: the path of a request, and at most one service, which fails in this run.
const overview = clusterView((view, ctx) => {
  const { words, say, params } = ctx;
  const { second, leader, faults } = stateAtCursor(ctx);
  const pools = Object.values(view.bank.pools).map(({ used, size }) => ({ n: valueAt(used, second), all: size }));
  const [busiest] = pools.sort((a, b) => b.n / b.all - a.n / a.all);
  const servers = [["here", [0.12, 0.72]], ["zone", [0.5, 0.72]], ["region", [0.88, 0.72]]];
  const databases = servers.map(([name, place]) => {
    const state = valueAt(view.servers[name], second);
    const role = { hue: state === "second" ? "failed" : 1, lead: ["leads", "second"].includes(state) };
    const note = name === "region" ? "us-west-2" : "us-east-1";
    return { name, note, shape: "database", title: words.servers[state], place, down: ["dead", "silent"].includes(state), ...role };
  });
  const service = [...faults, ...params.faults].find(({ kind }) => kind in SERVICES);
  const appearance = faults.includes(service) ? { title: words.kinds[service.kind], text: "!", hue: "failed" } : { title: words.services[SERVICES[service?.kind]], hue: 1 };
  const services = service ? [{ name: "service", ...appearance, place: [0.88, 0.24], above: !ctx.narrow }] : [];
  const isActive = (kind) => faults.some((fault) => fault.kind === kind);
  const partitioned = params.faults.some(({ kind }) => kind === "cut");
  const west = partitioned && !service ? [{ name: "west", shape: "client", title: "us-west-2", place: [0.88, 0.24], above: false }] : [];
  const targets = [...services, ...databases.filter(({ name, lead }) => lead || name === leader)];
  const exhausted = !partitioned && busiest.n >= FULL_SHARE * busiest.all;
  const connections = !partitioned && `${words.connections}: ${say(words.used, busiest)}`;
  const surge = isActive("surge") && words.kinds.surge;
  const crossRegion = [{ from: "zone", to: "region" }, ...west.map(() => ({ from: "bank", to: "west" }))];
  return {
    nodes: [
      { name: "clients", shape: "client", title: words.clients, note: surge, place: [0.12, 0.24], above: false },
      { name: "bank", text: words.bank, title: connections, hue: exhausted ? "failed" : 1, place: [0.5, 0.24] },
      ...databases, ...services, ...west,
    ],
    links: [{ from: "here", to: "zone" }, ...crossRegion.map((link) => ({ ...link, cut: isActive("cut") }))],
    messages: [
      { from: "clients", to: "bank", share: 1, hue: 1 },
      { from: "west", to: "bank", share: 1, hue: 1, lost: isActive("cut") },
      ...targets.map(({ name, down, hue }) => ({ from: "bank", to: name, share: 1, lost: down, hue: down ? "failed" : hue })),
    ],
  };
}, { height: SCENE_PX, narrowHeight: SCENE_PX });

const inLayer = (ctx, draw) => markScene(ctx.svg, "layer", [ctx.simple, isAboutDowntime(ctx)], (svg) => draw(overriding(ctx, { svg })));

const bank = {
  height: (_width, _view, ctx) => layoutOf(ctx).bottom + 2,
  cursor: (_view, ctx) => [ctx.narrow || ctx.simple ? layoutOf(ctx).lines - 2 : layoutOf(ctx).faults - 2, ctx.height - 2],
  draw: (view, outer) => inLayer(outer, (ctx) => {
    ctx.svg.closest(".fl-panel").classList.toggle("fl-bank-downtime", isAboutDowntime(ctx));
    if (ctx.simple) return;
    drawSuccessRates(ctx);
    drawRequirements(ctx);
    drawFaults(ctx);
  }),
  tick: (view, outer) => inLayer(outer, (ctx) => {
    if (ctx.simple) return drawOpening(view, ctx);
    const now = stateAtCursor(ctx);
    drawHeadline(ctx, now);
    drawMap(ctx, layoutOf(ctx).map, now);
  }),
};

// Returns the y coordinate below the sums.
function drawSums({ sums, followed }, ctx) {
  const { svg, words, width, narrow, say } = ctx;
  const [top, row] = [layoutOf(ctx).headline + 8, narrow ? 38 : 20];
  marks(svg, "sums", sums, (entry) => entry.what, (g, entry, i) => {
    const y = top + i * row;
    const wrong = entry.n > 0;
    textAt(g, "sign", [4, y], wrong ? "✗" : "✓", `fl-strong ${wrong ? "fl-wrong" : "fl-good"}`);
    textAt(g, "what", [24, y], words.wrongs[entry.what]);
    rightAligned(g, "usd", [Math.min(330, width), y], entry.usd, "fl-strong");
    textAt(g, "n", [narrow ? 24 : 350, narrow ? y + 16 : y], say(words.payments, { n: entry.n }), "fl-soft");
  });
  const note = say(words.followed, { n: ctx.number(followed) });
  return paragraph(svg, "followed", note, { x: 4, y: top + sums.length * row + 2, width: width - 4, className: "fl-soft" });
}

function drawPaymentTrace(trace, ctx, y) {
  const { svg, words, width, narrow } = ctx;
  const top = paragraph(svg, "title", trace?.title ?? words.right, { x: 4, y, width: width - 4, className: "fl-strong" }) + 5;
  const events = trace ? [...trace.events, [null, trace.end]] : [];
  const pitch = narrow ? 22 : Math.min(22, (ctx.height - top + 6) / Math.max(1, events.length));
  const x = narrow ? 50 : 70;
  const stem = mark(svg, "line", "line", { x1: x, x2: x, y1: top - 4, class: "fl-bank-cable", display: events.length ? null : "none" });
  let nextY = top;
  markEach(svg, "story", events, (g, [second, text]) => {
    const y = round(nextY);
    const isOutcome = second === null;
    rightAligned(g, "time", [x - 14, y], isOutcome ? "" : clockOf(second), "fl-soft");
    mark(g, "circle", "dot", { cx: x, cy: y - 4, r: 4, class: "fl-bank-dot", display: isOutcome ? "none" : null });
    drawPath(g, "wrong", SHAPES.cross(x, y - 4, 4.5), "fl-shape-failed", shownIf(isOutcome));
    setAttributes(stem, { y2: y - 4 });
    const room = width - x - 20;
    const shown = narrow ? text : fitting(text, room, isOutcome ? 600 : 400);
    nextY = paragraph(g, "text", shown, { x: x + 16, y, width: room, className: isOutcome ? "fl-strong" : null }) - 17 + pitch;
  });
  ctx.grow(nextY - 8);
}

const money = {
  height: (_width, _view, ctx) => (ctx.narrow ? 0 : layoutOf(ctx).bottom + 2),
  cursor: false,
  draw(view, ctx) {
    drawRequirements(ctx);
    drawPaymentTrace(view.money.story, ctx, drawSums(view.money, ctx) + 15);
  },
};

// The axis is in minutes, and the clock shows minutes and seconds.
function timeline(panel) {
  const seconds = secondsOf(panel);
  return {
    start: 0,
    get end() { return seconds.end / 60; },
    get time() { return seconds.time / 60; },
    seek: (minute) => seconds.seek(60 * minute),
    step: (direction) => seconds.step(direction),
    speeds: () => [10, 30, 100].map((speed) => [`${speed}×`, speed / 60]),
    clock: () => clockOf(seconds.time),
    tickText: (minute) => panel.ctx.number(minute),
    unit: panel.spec.words.minutes,
  };
}

export const picture = {
  left: (_width, ctx) => (ctx.narrow ? 88 : 174) + (ctx.narrow && ctx.simple ? 48 : 0),
  prepare(view, ctx) { view.guide = isAboutDowntime(ctx) ? view.failover_steps : view.steps; },
  timeline,
  views: { bank, money },
  actions(_view, ctx) {
    const { words, params, revealed } = ctx;
    const full = params.faults.length >= words.faults_max;
    const options = [["", full ? words.full : words.choose], ...Object.entries(words.kinds)];
    const parts = ctx.spec.controls.filter((control) => control.kind === "toggle").map((control) => control.name);
    // Change all but one toggle in place, so that only one request goes to Python.
    const change = (on) => {
      const [sent, ...others] = parts.filter((name) => params[name] !== on);
      for (const name of others) params[name] = on;
      ctx.set(sent, on);
    };
    const setAll = (key, text, on) => ({ key, text, disabled: parts.every((name) => params[name] === on), act: () => change(on) });
    const choose = (kind) => {
      if (kind) addFault(ctx, kind);
      ctx.redraw();
    };
    const buttons = [setAll("new", words.all_new, true), setAll("old", words.all_old, false)];
    return [{ key: "parts", buttons }, { key: "add", label: words.add, value: "", options, disabled: !revealed || full, choose }];
  },
};
