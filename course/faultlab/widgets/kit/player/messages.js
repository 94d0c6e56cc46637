// The messages of a run: the space-time diagram, and beside it the events around the cursor.

import { followPress, html, mark, OWN_KEYS, placeIn, setAttributes, setText } from "../drawing.js";
import { button } from "../controls.js";
import { makeVerdicts } from "./states.js";
import { SPACE, SpaceDiagram, ZOOM_STEP } from "./space.js";
import { nextOf } from "./trace.js";

const HEIGHT = { tools: 32, diagram: 366, verdicts: 24, narrowDiagram: 320 };
const SIDE_PX = 196;
const GAP_PX = 14;
const LOG_LINES = 7;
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
      parts = [makeTools, makeLog, makeVerdicts].map((make) => make(player));
      const [tools, log, verdicts] = parts;
      host.classList.add("fl-pl-messages");
      host.prepend(tools.node);
      host.append(log.node, verdicts.node);
      listen(player, space);
    },
    draw: (_view, ctx) => space.layout(ctx.width, ctx.height),
    tick() {
      space.show();
      for (const part of parts) part.show();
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
  const text = seen === undefined ? "" : `${player.clock(seen)}: ${player.sentence(seen)}`;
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
const shortClock = (player, i) => (player.trace.untimed ? String(player.trace.at[i]) : player.ctx.number(player.trace.at[i], 3, true));

// Some events before the cursor and some after it, of the chosen kind; the one at the cursor is always among them.
function linesAround(player) {
  const { trace, index } = player;
  const group = player.group ?? "all";
  const count = player.ctx.narrow ? NARROW_LOG_LINES : LOG_LINES;
  const earlier = [];
  const later = [];
  for (let i = index; earlier.length < Math.floor(count / 2) && (i = i > 0 ? nextOf(trace, group, i, -1) : null) !== null;) earlier.unshift(i);
  const wanted = count - 1 - earlier.length;
  for (let i = index; later.length < wanted && (i = nextOf(trace, group, i, 1)) !== null;) later.push(i);
  return [...earlier, index, ...later];
}
