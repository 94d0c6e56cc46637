// Draws the cluster with the pages that the user, Rob, sees (`view.pages`), and a timeline of when each write reaches
// each replica (`view.logs`).

import { clusterView, drawMessage, drawShape } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupAt, labelFont, markEach, markScene, moveTo, overriding,
  sayNumber, textAt } from "../kit/shorthands.js";
import { arrowHead, band, clamp, mark, marks, scale, shapes } from "../kit/drawing.js";

const HOP_S = 0.25;  // fast messages are drawn this slowly, so that they can be seen
const PLACES = { A: [0.76, 0.27], B: [0.76, 0.72], C: [0.24, 0.72], client: [0.24, 0.27] };  // [x, y], from 0 to 1
const LANES = { B: 30, A: 160, C: 290, reads: 350 };
const SERVERS = ["A", "B", "C"];
const showsPages = (view, ctx) => view.about_reads || !ctx.simple;
const pagesHeight = (view, ctx) => (showsPages(view, ctx) ? 90 : 0);
const isRenameScene = (view, ctx) => ctx.simple && view.reloads.length > 0;
const lengthAt = (log, t) => log.findLast(([at]) => at <= t + 1e-9)?.[1] ?? 0;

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
  const arriving = (at, travel_s = HOP_S) => ({ share: 1 + (time - at) / travel_s, shown: time > at - travel_s && time < at + HOP_S });
  const writeStyle = (n) => (n === view.saved ? { text: `✎ ${words.new_name}`, hue: 2 } : { hue: 1 });
  const copies = links.flatMap(({ from, to, cut }) => {
    if (cut) return view.writes.map(([at]) => ({ from, to, lost: true, ...arriving(at + HOP_S) }));
    return view.logs[to].slice(1).map(([at, n]) => ({ from, to, ...writeStyle(n), ...arriving(at, to === "C" ? params.way_s : HOP_S / 5) }));
  });
  const reads = view.pages.map(({ server, length, broken, at_s }) =>
    ({ from: server, to: "client", text: view.profiles[length], hue: broken ? "failed" : "ok", ...arriving(at_s) }));
  const rename = { from: "client", to: "A", ...writeStyle(view.saved), ...arriving(view.writes[view.saved - 1][0]) };
  return [rename, ...copies, ...(showsPages(view, ctx) ? reads : [])].filter(({ shown }) => shown);
}

function clusterScene(view, ctx) {
  const { words, say, params } = ctx;
  const time = ctx.revealed ? ctx.time : view.writes[view.saved - 1][0];
  const length = (name) => lengthAt(view.logs[name], time);
  const down = time >= (view.gone_s ?? Infinity);
  const entries = view.writes.slice(0, length("A")).map(([, acked_s], i) => {
    const entry = i + 1 === view.saved ? { text: "✎", hue: 2 } : { text: "♥", hue: 1 };
    return down && view.lost.includes(i + 1) ? { text: "✕", hue: "failed" } : { ...entry, open: (acked_s ?? Infinity) > time };
  });
  const [primary, replicaB, replicaC] = SERVERS.map((name) =>
    ({ name, text: name, shape: "database", hue: 1, place: PLACES[name], title: words.replica, note: view.profiles[length(name)] }));
  Object.assign(primary, { title: words.primary, lead: true, down, press: ctx.revealed && { label: words.gone, act: () => ctx.set("gone", !params.gone) } });
  if (entries.some(({ open }) => open)) primary.note = words.waiting;
  if (down) primary.note = say(words.lost, { n: view.lost.length });
  if (!ctx.simple) replicaC.title = say(words.lag, { n: ctx.number(view.lag.C[Math.round(time / view.step_s)], 1, true) });
  if (params.quiet) replicaC.note = say(words.age, { n: ctx.number(view.age[Math.round(time / view.step_s)], 1, true) });
  const links = ["B", "C"].map((name) => linkTo(name, time, ctx));
  const behindText = (n) => (n > 0 ? say(words.lacks, { n }) : "");
  const rows = SERVERS.map((name) => ({ name, entries: entries.slice(0, length(name)), text: behindText(entries.length - length(name)) }));
  return {
    nodes: [primary, replicaB, replicaC, { name: "client", shape: "client", title: words.old_name, place: PLACES.client }],
    links: [...links, { from: "B", to: "C", cut: links[0].cut !== links[1].cut }],
    messages: messagesAt(time, view, ctx, links),
    barrier: words.stalled,
    table: { title: words.logs, legend: words.entries, rows },
    clock: say(words.seconds, { n: ctx.number(time, 1, true) }),
    hint: ctx.revealed ? words.hint : "",
  };
}

// Only what the question about Rob's name needs: one write, one replica, and his reloads.
function drawRename(view, ctx) {
  const { svg, words, narrow, say } = ctx;
  const [saved_s] = view.writes[view.saved - 1];
  const time = ctx.revealed ? ctx.time : 0;
  const [client, from, to] = (narrow ? [0.06, 0.45, 0.89] : [0.08, 0.42, 0.89]).map((share) => share * ctx.width);
  const [radius, y] = [narrow ? 30 : 56, 96];
  const isReplicated = lengthAt(view.logs.C, time) >= view.saved;
  const label = (g, key, text, x, baseline, className = "") => centered(g, key, [x, baseline], text, `${labelFont(ctx)} ${className}`);
  drawShape(groupAt(svg, "client", client, y), { shape: "client" }, 0.75 * radius);
  label(svg, "user", words.old_name, client, y - radius - 12);
  label(svg, "saved", time >= saved_s ? `✓ ${words.saved}` : "", (client + from - 0.3 * radius) / 2, y + 28, "fl-good");
  const save = [client + 0.7 * radius, from, words.save, 1 + (time - saved_s) / view.step_s];
  const copy = [from + radius + 6, to, sayNumber(ctx, words.copy, ctx.params.way_s, 1), isReplicated ? 1 : (time - saved_s) / ctx.params.way_s];
  markEach(svg, "hops", [save, copy], (g, [start, end, text, share]) => {
    drawMessage(mark(g, "g", "arrow"), { start: { x: start, y }, head: { x: end - radius - 8, y }, angle: 0, share: 1, dim: true });
    label(g, "text", text, (start + end - radius) / 2 - 6, y - (narrow ? 20 : 24), "fl-soft");
    const head = { x: scale(0, 1, start + 10, end - radius - 20)(share), y };
    marks(g, "write", share > 0 && share < 1 ? [{ start: { x: start, y }, head, share, hue: 1 }] : [], () => "write", drawMessage);
    label(g, "value", share > 0 && share < 1 ? words.new_name : "", clamp(head.x, start + 26, end - radius - 30), y + 30);
  });
  markEach(svg, "servers", [[from, time >= saved_s, words.primary], [to, isReplicated, words.replica]], (g, [x, fresh, title]) => {
    moveTo(g, x, y);
    drawShape(g, { shape: "database", hue: Number(fresh) }, radius);
    label(g, "title", title, 0, -radius - 12);
    label(g, "name", fresh ? words.new_name : words.old_name, 0, radius * 0.42);
  });
  drawPages(view, ctx, view.reloads, 246, 108);
  const reload = view.reloads.find((page) => Math.abs(time - page.at_s) < 0.15);
  const head = { x: client, y: y + 0.5 * radius + 8 };
  const hue = reload && (reload.broken ? "failed" : "ok");
  const trail = `M${to} ${y + radius + 6}V198q0 16 -16 16H${client + 16}q-16 0 -16 -16V${head.y}`;
  drawMessage(mark(svg, "g", "read"), { trail, head, angle: -90, share: 1, hue, dim: !reload });
  label(svg, "reading", reload ? say(words.returned, reload) : words.reloads, ctx.width / 2, 203, reload ? "" : "fl-soft");
}

function drawPages(view, ctx, pages, top, height) {
  const { words, say, narrow } = ctx;
  const isRename = isRenameScene(view, ctx);
  const pitch = ctx.width / pages.length;
  const width = pitch - (narrow ? 4 : 12) * (pages.length > 3 ? 1 : 2);
  marks(ctx.svg, "pages", pages, (page) => page.at_s, (g, page, i) => {
    const seen = ctx.revealed && ((ctx.step?.final && ctx.arrived) || page.at_s <= ctx.time + 1e-9);
    const drawText = (key, text, y, className) => centered(g, key, [width / 2, y], text, className);
    const [symbol, className, freshness] = page.broken ? ["✗", "fl-wrong", words.stale] : ["✓", "fl-good", words.fresh];
    const address = say(width > 180 ? words.reload : words.seconds, { ...page, n: page.after });
    const server = seen ? page.server : "";
    const middle = height / 2 + (isRename ? 10 : 8);
    moveTo(g, (i + 0.5) * pitch - width / 2, top, { "data-spot": `page-${i}` });
    drawRect(g, "window", { width, height, rx: 10 }, "fl-card");
    drawPath(g, "bar", `M0 26v-16q0 -10 10 -10h${width - 20}q10 0 10 10v16z`, `fl-replication-bar ${seen ? className : ""}`);
    drawText("address", `↻ ${isRename ? address : server}`, 18, narrow ? null : "fl-node-title");
    drawText("name", seen ? page.name : "?", middle, `${isRename && width > 95 ? "fl-huge" : ""} ${seen ? className : "fl-soft"}`);
    const detail = isRename ? freshness : `♥${page.likes}`;
    drawText("detail", seen ? `${symbol} ${detail}` : "", middle + (isRename ? 25 : 21), `${narrow ? "" : "fl-big"} ${className}`);
  });
}

const servers = clusterView(clusterScene, { height: 280, narrowHeight: 228 });

const cluster = {
  cursor: false,
  height: (width, view, ctx) => (isRenameScene(view, ctx) ? 362 : servers.height(width, view, ctx) + pagesHeight(view, ctx)),
  tick: (view, outer) => markScene(outer.svg, "scene", isRenameScene(view, outer), (svg, isRename) => {
    const ctx = overriding(outer, { svg });
    if (isRename) return drawRename(view, ctx);
    servers.tick(view, ctx);
    drawPages(view, ctx, showsPages(view, ctx) ? view.pages : [], ctx.height - 102, 82);
  }),
};

const timeline = {
  height: 380,
  draw(view, ctx) {
    const { svg, x, words } = ctx;
    const role = (name) => (name === "A" ? words.primary : words.replica);
    const run = mark(svg, "g", "run", { class: "fl-answer" });
    marks(svg, "lanes", Object.entries(LANES), String, (g, [name, y]) =>
      textAt(g, "name", { y: y + 5 }, words[name] ?? `${ctx.narrow ? "" : role(name)} ${name}`, "fl-node-title"));
    marks(run, "servers", SERVERS, String, (g, name) => {
      const end = (name === "A" && view.gone_s) || x.domain[1];
      const arrival = (n) => view.logs[name].find(([, length]) => length >= n)?.[0];
      const edge = 13 * Math.sign(LANES[name] - LANES.A);  // keeps the arrows outside the bands
      const renamed = x(arrival(view.saved) ?? end);
      band(g, "names", [[x(0), renamed, words.old_name], [renamed, x(end), words.new_name]], { y: LANES[name] - 12, known: [words.new_name] });
      marks(g, "copies", view.writes.filter((_write, i) => name !== "A" && arrival(i + 1)), String, (group, [at], i) => {
        const d = `M${x(at)} ${LANES.A + edge}L${x(arrival(i + 1))} ${LANES[name] - edge}`;
        drawPath(group, "copy", d, "fl-replication-read", { "data-now": i + 1 === view.saved, "marker-end": arrowHead(ctx, "plain") });
      });
    });
    drawPath(run, "lost", shapes("cross", view.lost.map((n) => [x(view.writes[n - 1][0]), LANES.A + 26]), 5), "fl-shape-failed");
    marks(run, "reads", view.pages, ({ at_s }) => at_s, (g, { at_s, server, broken }) =>
      centered(g, "read", [x(at_s), LANES.reads + 5], `${broken ? "✗" : "✓"} ${server}`, `fl-strong ${broken ? "fl-wrong" : "fl-good"}`));
  },
};

export const picture = { views: { cluster, run: timeline }, left: (_width, { narrow }) => (narrow ? 56 : 144) };
