// The messages of a run: the space-time diagram, beside it the nodes at the cursor and the events around it.

import { clamp, followPress, html, line, mark, marks, OWN_KEYS, placeIn, round, setAttributes, setText, SHAPES, SVG_NAMESPACE } from "../drawing.js";
import { button } from "../controls.js";
import { makeVerdicts } from "./states.js";
import { nodeSign, shortened, SPACE, SpaceDiagram, textWidth, messageWords, ZOOM_STEP } from "./space.js";
import { bare, cutsAt, inFlight, nextOf, roleAt, statusAt } from "./trace.js";

const HEIGHT = { tools: 32, diagram: 366, verdicts: 24, graph: 164, narrowDiagram: 320 };
const SIDE_PX = 196;
const GAP_PX = 14;
const NARROW_GRAPH_PX = 330;
const LOG_LINES = 8;
const NARROW_LOG_LINES = 3;

export function makeMessages() {
  let parts = [];
  let space = null;
  return {
    height: (_width, _view, ctx) => (ctx.narrow ? HEIGHT.narrowDiagram : HEIGHT.diagram),
    around: HEIGHT.tools + HEIGHT.verdicts,
    cursor: false,
    width: (width, ctx) => (ctx.narrow ? width : width - SIDE_PX - GAP_PX),
    make(host, ctx) {
      const { player } = ctx;
      space = player.space = new SpaceDiagram(player, ctx.svg);
      parts = [makeTools, makeGraph, makeLog, makeVerdicts].map((make) => make(player));
      const [tools, graph, log, verdicts] = parts;
      host.classList.add("fl-pl-messages");
      host.prepend(tools.node);
      host.append(html("div", { class: "fl-pl-side" }, graph.node, log.node), verdicts.node);
      listen(player, space);
    },
    draw(_view, ctx) {
      space.layout(ctx.width, ctx.height);
      for (const part of parts) part.draw?.();
    },
    tick() {
      space.show();
      for (const part of parts) part.show?.();
    },
  };
}

// ------------------------------------------------------------------------------------------------ pointer and wheel on the diagram

function listen(player, space) {
  const { svg } = space;
  setAttributes(svg, { ...OWN_KEYS, tabindex: 0, role: "slider", "aria-label": player.words.space, class: "fl-picture fl-pl-space", "data-abridged": true });
  const place = (event) => {
    const [x, y] = placeIn(svg, event);
    return [x, y - SPACE.header];
  };
  svg.addEventListener("pointerdown", (event) => {
    if (event.button !== 0 || !player.trace) return;
    const [x, y] = place(event);
    if (y < 0) return chooseColumn(player, space, x);
    svg.focus({ preventScroll: true });
    const from = player.pos;
    // A finger scrolls the page, so it has only the time bar to move through the run.
    const drag = (_x, to) => event.pointerType !== "touch" && player.seekPos(from - player.axis.pos(to - SPACE.header - y));
    followPress(svg, event, { drag, tap: () => chooseAt(player, space, x, y) });
  });
  svg.addEventListener("pointermove", (event) => tell(player, space, event, place(event)));
  svg.addEventListener("wheel", (event) => {
    if (!event.shiftKey && !event.ctrlKey) return;
    event.preventDefault();
    if (event.ctrlKey) player.zoom(event.deltaY < 0 ? ZOOM_STEP : 1 / ZOOM_STEP);
    else player.seekPos(player.pos + player.axis.pos(event.deltaY || event.deltaX));
  }, { passive: false });
}

function chooseColumn(player, space, x) {
  const who = space.columns.findIndex((column) => Math.abs(column - x) < 24);
  if (who >= 0 && who < player.trace.nodes.length) player.selectNode(who);
}

function chooseAt(player, space, x, y) {
  const hit = space.hit(x, y);
  if (hit?.message) player.select(hit.message);
  else if (hit) {
    player.seek(hit.event);
    player.togglePast(true);
  } else {
    player.setPast(false);
    player.seekPos(player.axis.pos(y + space.top()));
  }
}

// The words of what is under the pointer.
function tell(player, space, event, [x, y]) {
  if (!player.trace || event.buttons) return;
  const hit = y < 0 ? null : space.hit(x, y);
  const seen = hit?.event ?? hit?.message?.send;
  const text = seen === undefined || player.axis.posOf(seen) > player.limit ? "" : `${player.clock(seen)}: ${player.sentence(seen)}`;
  space.svg.style.cursor = text ? "pointer" : "";
  mark(space.svg, "title", "tip", {}, text || player.words.space_help);
}

// ------------------------------------------------------------------------------------------------ tools above the diagram

function makeTools(player) {
  const { words, panel } = player;
  const id = panel.id("group");
  const groups = { all: words.all, messages: words.messages, losses: words.losses, faults: words.fault_events, timers: words.timer_events,
    notes: words.notes, clients: words.clients, changes: words.state_changes };
  const select = html("select", { id, "data-action": "group" }, ...Object.entries(groups).map(([value, text]) => html("option", { value }, text)));
  select.addEventListener("change", () => { player.group = select.value; player.refresh(); });
  const previous = button("‹", () => player.jump(-1), { "data-action": "previous", title: words.previous_kind, "aria-label": words.previous_kind });
  const next = button("›", () => player.jump(1), { "data-action": "next", title: words.next_kind, "aria-label": words.next_kind });
  const past = button(words.past, () => player.togglePast(), { "data-action": "past", "aria-pressed": "false", title: words.past_help });
  const mode = html("select", { "data-action": "mode", "aria-label": words.mode },
    html("option", { value: "scale" }, words.mode_scale), html("option", { value: "rows" }, words.mode_rows));
  mode.addEventListener("change", () => {
    const wanted = mode.value;  // read first: pausing writes the tools anew
    player.runner.pause();
    player.restretch(wanted, player.scale);
  });
  const zooms = [["−", 1 / ZOOM_STEP, words.zoom_out, "zoom-out"], ["+", ZOOM_STEP, words.zoom_in, "zoom-in"]]
    .map(([sign, factor, label, action]) => button(sign, () => player.zoom(factor), { "data-action": action, title: label, "aria-label": label }));
  const node = html("div", { class: "fl-pl-tools" },
    html("label", { for: id }, words.jump), select, previous, next, past, html("span", { class: "fl-pl-right" }, mode, ...zooms));
  function show() {
    setAttributes(past, { "aria-pressed": String(player.past !== null) });
    if (mode.value !== player.mode) mode.value = player.mode;
    mode.hidden = player.trace.untimed;
    for (const zoom of zooms) zoom.disabled = player.mode === "rows";
    setAttributes(player.space.svg, { "aria-valuemin": 0, "aria-valuemax": player.trace.n, "aria-valuenow": player.index + 1,
      "aria-valuetext": player.runner?.playing ? player.clock() : player.sentence() });
  }
  return { node, show };
}

// ------------------------------------------------------------------------------------------------ the nodes at the cursor

function makeGraph(player) {
  const svg = document.createElementNS(SVG_NAMESPACE, "svg");
  setAttributes(svg, { class: "fl-picture fl-pl-graph", role: "img", "aria-label": player.words.topology, "data-abridged": true });
  let places = [];
  let size = {};
  function draw() {
    const { nodes } = player.trace;
    const n = nodes.length;
    const { narrow, width: room } = player.ctx;
    const [width, height] = narrow ? [Math.min(room, NARROW_GRAPH_PX), n === 2 ? 96 : HEIGHT.graph] : [SIDE_PX, HEIGHT.graph];
    setAttributes(svg, { width, height });
    const shape = { r: n > 6 ? 11 : 15, inside: nodes.every((name) => name.length <= 3), roles: n <= 4 };
    shape.lines = (shape.inside ? 0 : 1) + (shape.roles ? 1 : 0);
    const margin = shape.r + 8 + 15 * shape.lines;
    const [rx, ry] = [width / 2 - (shape.lines ? 44 : 26), height / 2 - margin];
    const turn = n === 2 ? Math.PI : -Math.PI / 2;
    // Two neighbours may stand side by side: what is told of them has to fit between them.
    shape.told = n < 3 ? 90 : Math.min(90, 2 * rx * Math.sin(Math.PI / n) - 4);
    places = nodes.map((_, i) => [width / 2 + rx * Math.cos(turn + (2 * Math.PI * i) / n), height / 2 + ry * Math.sin(turn + (2 * Math.PI * i) / n)]);
    size = { width, height, ...shape };
  }
  function show() {
    const { trace, index } = player;
    const cut = new Set(cutsAt(trace, index).map(([a, b]) => `${a}\n${b}`));
    drawLinks(mark(svg, "g", "links"), trace, places, cut);
    drawFlying(mark(svg, "g", "flying", { "data-free": true }), player, places);
    drawNodes(mark(svg, "g", "nodes"), player, places, size);
  }
  return { node: svg, draw, show };
}

function drawLinks(group, trace, places, cut) {
  const d = { open: "", shut: "", crosses: "" };
  for (let a = 0; a < places.length; a++) {
    for (let b = a + 1; b < places.length; b++) {
      const [out, back] = [cut.has(`${trace.nodes[a]}\n${trace.nodes[b]}`), cut.has(`${trace.nodes[b]}\n${trace.nodes[a]}`)];
      const [[x1, y1], [x2, y2]] = [places[a], places[b]];
      d[out || back ? "shut" : "open"] += line([places[a], places[b]]);
      // The cross stands near the node from which nothing gets away; in the middle if neither way is open.
      const share = out && back ? 0.5 : out ? 0.35 : 0.65;
      if (out || back) d.crosses += SHAPES.cross(x1 + (x2 - x1) * share, y1 + (y2 - y1) * share, 4);
    }
  }
  for (const [name, path] of Object.entries(d)) mark(group, "path", name, { d: path, class: `fl-pl-link-${name}` });
}

function drawFlying(group, player, places) {
  const { trace, index } = player;
  const flying = inFlight(trace, index).filter((m) => m.from !== m.to && places[m.from] && places[m.to]);
  const spots = flying.map((m) => flyingPlace(m, player, places));
  // Words that would stand on others are left out.
  const worded = [];
  const room = player.ctx.narrow ? 104 : 60;
  spots.forEach(([x, y], i) => { if (!worded.some((j) => Math.abs(spots[j][0] - x) < room + 14 && Math.abs(spots[j][1] - y) < 15)) worded.push(i); });
  marks(group, "messages", flying, (m) => `${m.number} ${m.end}`, (g, m, i) => {
    setAttributes(g, { transform: `translate(${round(spots[i][0])} ${round(spots[i][1])})`, class: m.lost ? "fl-pl-doomed" : null });
    mark(g, "circle", "dot", { r: 5, class: `fl-pl-dot${m.reply ? " fl-pl-dot-reply" : ""}` });
    mark(g, "text", "name", { x: 8, y: 4, class: "fl-pl-halo", display: worded.includes(i) ? null : "none" }, shortened(messageWords(trace, m, room), room) ?? "");
    g.onclick = () => player.select(m);
  });
}

// Where a message in flight is: on the line between its nodes, by its share of the way; one that will be lost gets half way.
function flyingPlace(m, { axis, pos }, places) {
  const [from, to] = [axis.posOf(m.send), m.end < 0 ? axis.end : axis.posOf(m.end)];
  const reach = m.lost || m.end < 0 ? 0.5 : 1;
  const share = to > from ? clamp(0.16 + 0.68 * reach * ((pos - from) / (to - from)), 0.16, 0.84) : 0.5;
  const [[x1, y1], [x2, y2]] = [places[m.from], places[m.to]];
  return [x1 + (x2 - x1) * share, y1 + (y2 - y1) * share];
}

function drawNodes(group, player, places, { width, height, r, inside, roles, told: room }) {
  const { trace, index, state, roleField, words } = player;
  marks(group, "nodes", trace.nodes, (_, i) => i, (g, name, i) => {
    const [x, y] = places[i];
    const status = statusAt(trace, i, index);
    nodeSign(g, player.ctx, { x, y, r, status, role: roleAt(trace, state, i, roleField) });
    mark(g, "circle", "chosen", { cx: round(x), cy: round(y), r: r + 8, class: "fl-pl-chosen", display: player.target === String(i) && player.spec.editable ? null : "none" });
    const told = roles ? shortened(status === "up" ? roleWords(player, i, room) : words[`sign_${status}`], room) ?? "" : "";
    // Words stand away from the middle, where the links are.
    const above = y < height / 2 - 4;
    const first = above ? y - r - 13 - (inside || !roles ? 0 : 15) : y + r + 18;
    const at = { x: round(clamp(x, 45, width - 45)), "text-anchor": "middle" };
    mark(g, "text", "name", { ...at, ...(inside ? { x: round(x), y: round(y + 5) } : { y: round(first) }), class: "fl-strong fl-pl-halo" }, inside ? name : shortened(name, 90));
    mark(g, "text", "role", { ...at, y: round(first + (inside ? 0 : 15)), class: "fl-soft fl-pl-halo" }, told);
    g.onclick = () => player.selectNode(i);
  });
}

// The role of a node and the field that matters first, as "leader, term 3"; the role alone where there is no room for both.
function roleWords(player, who, room) {
  const { trace, state, roleField, spec } = player;
  const role = roleField < 0 ? "" : bare(trace.texts[state[who * trace.fields.length + roleField]]);
  const others = spec.fields.filter((f) => trace.fields.indexOf(f) !== roleField).slice(0, 1)
    .map((f) => [f, player.value(who, f)]).filter(([, v]) => v !== null && v.length < 14).map(([f, v]) => `${f} ${bare(v)}`);
  const both = [role, ...others].filter(Boolean).join(", ");
  return role && textWidth(both) > room ? role : both;
}

// ------------------------------------------------------------------------------------------------ the events around the cursor

function makeLog(player) {
  const list = html("ol", { class: "fl-pl-log", "aria-label": player.words.log, "data-abridged": true });
  const lines = Array.from({ length: LOG_LINES }, () => {
    const time = html("span", { class: "fl-pl-log-time" });
    const text = html("span", { class: "fl-pl-log-text" });
    const row = html("button", { type: "button", tabindex: -1 }, time, text);
    const item = html("li", {}, row);
    row.addEventListener("click", () => { if (row.flIndex !== undefined) { player.seek(row.flIndex); focusNow(); } });
    list.append(item);
    return { item, row, time, text };
  });
  const focusNow = () => lines.find((l) => l.row.tabIndex === 0)?.row.focus({ preventScroll: true });
  list.addEventListener("keydown", (event) => { if (/^(Arrow|Home|End|[np]$)/.test(event.key)) queueMicrotask(focusNow); });
  function show() {
    const shown = linesAround(player);
    lines.forEach((l, k) => {
      const i = shown[k];
      const now = i === player.index;
      const outside = player.past !== null && !now && !player.past.has(i);
      l.row.flIndex = i;
      l.row.tabIndex = now ? 0 : -1;
      setAttributes(l.item, { class: [now && "fl-pl-now", (i > player.index || outside) && "fl-pl-later", outside && "fl-pl-outside"].filter(Boolean).join(" "), hidden: i === undefined });
      setAttributes(l.row, { "aria-current": now ? "step" : null });
      const [time, text] = i === undefined ? ["", ""] : i < 0 ? ["", player.words.before_all] : [shortClock(player, i), player.sentence(i, true)];
      setText(l.time, player.past?.has(i) ? `● ${time}` : time);
      setText(l.text, text);
      l.row.title = i === undefined ? "" : player.sentence(i);
    });
  }
  return { node: list, show };
}

// The unit stands at the clock already.
const shortClock = (player, i) => (player.trace.untimed ? String(i + 1) : player.ctx.number(player.trace.at[i], 3, true));

// Some events before the cursor and some after it, of the chosen kind; the one at the cursor is always among them.
function linesAround(player) {
  const { trace, index } = player;
  const group = player.group ?? "all";
  const count = player.ctx.narrow ? NARROW_LOG_LINES : LOG_LINES;
  const earlier = [];
  const later = [];
  for (let i = index; earlier.length < Math.floor(count / 2) && (i = i > 0 ? nextOf(trace, group, i, -1) : null) !== null;) earlier.unshift(i);
  const wanted = count - 1 - earlier.length;
  for (let i = index; later.length < wanted && (i = nextOf(trace, group, i, 1)) !== null && i <= player.lastIndex();) later.push(i);
  return [...earlier, index, ...later];
}

