// The cluster as a row of servers. Messages arc above them, and each one's entries are stacked below it. A scene's
// `table` (see view.js) selects this layout by having a `rack`, and then has these members:
//
//   slots      how many entries a stack shows
//   names      the servers that have a stack; needed with a `heading`
//   empty      optional: the text in an empty stack
//   earlier    optional: the text for the entries that have scrolled off, with a {range} placeholder
//   rack       its members are all optional:
//     verdict    [text, tone], shown at the last step
//     clients    true to leave room for clients above the servers
//     heading    the text above each stack
//     reigns     a timeline of leaders, [{ from, to, text, short, hue }] in seconds, with `title` above it
//
// An entry may also have a `long` text, a `note`, an `icon`, `blank`, and the entry that it `replaced`. That one drops
// out of its server while the callout has `erased` set.

import { callout } from "../callout.js";
import { centered, indices, markIf, moveTo } from "../shorthands.js";
import { clamp, fill, fitting, hueClass, mark, marks, setAttributes, widthOf } from "../drawing.js";
import { drawEntry, verdictClass } from "./table.js";

const CLIENT_Y = 36;
// Below this width, the gaps shrink to leave room for the text. The rest of the phone layout waits for `isNarrow`.
const COMPACT_BELOW_PX = 640;
const SERVER_MAX_PX = 186;
const SLOT_GAP_PX = 5;
const STACK_PADDING_PX = 3;
// An entry needs to be larger than this to show an icon, or its note on a second line.
const ICON_ABOVE_PX = 140;
const TWO_LINES_ABOVE_PX = 33;
const ICONS = {
  memory: "M-7 -7h14v14h-14zM-3 -7v-4M3 -7v-4M-3 7v4M3 7v4M-7 -3h-4M-7 3h-4M7 -3h4M7 3h4",
  disk: "M-10 -7a10 4 0 0 1 20 0v14a10 4 0 0 1 -20 0zm0 0a10 4 0 0 0 20 0m-20 7a10 4 0 0 0 20 0",
};

// Returns the y of the servers, of the top and bottom of their stacks, and the total height.
export function levelsOf({ slots, rack }) {
  const server = rack.clients ? 148 : 116;
  const stack = server + (rack.heading ? 86 : 68);
  const bottom = stack + Math.min(rack.reigns ? 48 : 126, 60 * slots) + STACK_PADDING_PX;
  return { server, stack, bottom, height: bottom + (rack.reigns ? 130 : 70) };
}

// Returns the nodes by name, each with its `column`, `x`, and `y`. Servers are `pitch` px apart, with clients above.
export function placeRow(nodes, pitch, table) {
  return new Map(nodes.map((node) => {
    const column = nodes.findIndex(({ name }) => name === (node.near ?? node.name));
    const isClient = Boolean(node.near);
    const y = isClient ? CLIENT_Y : levelsOf(table).server;
    const placed = { ...node, column, x: (column + 0.5) * pitch, y, above: isClient };
    // The stack's heading takes the note's place.
    if (table.rack.heading && table.names.includes(node.name)) placed.note = "";
    // A title that's too wide is drawn as a note, in smaller type.
    const isTooWide = !isClient && widthOf(node.title ?? node.note ?? "", 600, 13) > pitch - 2;
    if (isTooWide) Object.assign(placed, { title: "", note: fitting(node.title ?? "", pitch - 2) });
    return [node.name, placed];
  }));
}

// A server's width, the distance between its slots, their font size, and `slot(k)`, the box of the kth one.
function measureServer(table, panelWidth) {
  const { stack, bottom } = levelsOf(table);
  const [gap, padding] = panelWidth < COMPACT_BELOW_PX ? [8, 9] : [panelWidth / 32, 18];
  const width = Math.min(panelWidth / table.columns - gap, SERVER_MAX_PX);
  const slotWidth = width - padding;
  const pitch = (bottom - STACK_PADDING_PX - stack) / table.slots;
  const height = pitch - SLOT_GAP_PX;
  let fontSize = slotWidth > 100 && height > TWO_LINES_ABOVE_PX ? 13 : 12;
  if (slotWidth > ICON_ABOVE_PX) fontSize = 14;
  const slot = (k) => ({ x: -slotWidth / 2, y: stack + k * pitch, width: slotWidth, height, rx: 7 });
  return { width, pitch, fontSize, slot };
}

// Returns the entries that fit, and the index of the first. All stacks scroll together, to the end of the longest log
// or to the entry that the step highlights, as in the spot "entry-A-3".
function visibleEntries(entries, { rows, slots, earlier = "" }, spot) {
  const highlighted = Number(spot.match(/entry-\S+-(\d+)/)?.[1] ?? Infinity);
  const longest = Math.max(...rows.map((row) => row.entries.length));
  const first = Math.max(0, Math.min(longest - slots, highlighted - Math.min(2, slots)));
  const shown = entries.slice(first, first + slots);
  if (first && slots > 1 && entries.length) {
    // The top entry also stands for those before it.
    const range = `1–${Math.min(first + 1, entries.length)}`;
    shown[0] = { ...shown[0] ?? entries.at(-1), long: fill(earlier, { range }), text: range };
  }
  return { first, shown };
}

// A table has a `legend` if its entries can be committed, and those that are get a check mark.
function drawStackEntry(g, entry, box, { legend }, fontSize) {
  const checkMark = legend && !entry.open && !entry.gone ? "✓ " : "";
  const isTall = box.height > TWO_LINES_ABOVE_PX;
  const long = entry.note && !isTall ? `${entry.text}, ${entry.note}` : entry.long;
  const longFits = long && widthOf(`✓ ${long}`, 600, fontSize) < box.width - 4;
  const lines = [checkMark + (longFits ? long : entry.text), isTall && entry.note].filter(Boolean);
  drawEntry(g, entry, lines, box, fontSize);
  const iconAt = { transform: `translate(${box.x + 20} ${box.y + box.height / 2})`, class: "fl-entry-icon" };
  mark(g, "path", "icon", { d: box.width > ICON_ABOVE_PX ? ICONS[entry.icon] : null, ...iconAt });
}

function drawChassis(g, { x, hue, lead, down }, table, { width, slot }) {
  const { server, stack, bottom } = levelsOf(table);
  const state = { "data-down": Boolean(down), "data-lead": Boolean(lead && !down) };
  moveTo(g, x, 0, { class: `fl-log-row fl-rack ${hueClass(down ? 0 : hue)}`, ...state });
  const height = bottom + 1 - server;
  mark(g, "rect", "card", { x: -width / 2, y: server, width, height, rx: 14, class: "fl-rack-case" });
  centered(g, "heading", { y: stack - 8, class: "fl-soft" }, fitting(table.rack.heading ?? "", width));
  marks(g, "slots", indices(table.slots), String, (group, k) =>
    mark(group, "rect", "slot", { ...slot(k), class: "fl-log-slot" }));
}

function drawServer(g, { name, entries }, node, table, speech, ctx) {
  const { legend, empty = "" } = table;
  const { stack, bottom } = levelsOf(table);
  const { width, pitch, fontSize, slot } = measureServer(table, ctx.width);
  drawChassis(g, node, table, { width, slot });
  const showsEmptyText = !entries.length && widthOf(empty) <= slot(0).width;
  centered(g, "empty", { y: stack + pitch / 2 + 2, class: "fl-soft" }, showsEmptyText ? empty : "");

  const spot = ctx.step?.spot ?? "";
  const { first, shown } = visibleEntries(entries, table, spot);
  marks(g, "entries", shown, (entry, k) => `${first + k} ${entry.text}`, (group, entry, k) => {
    drawStackEntry(group, entry, slot(k), table, fontSize);
    const isFocus = spot.split(" ").includes(`entry-${name}-${first + k + 1}`);
    const isSettled = Boolean(legend) && !isFocus;
    setAttributes(group, { "data-focus": isFocus, "data-settled": isSettled, "data-blank": Boolean(entry.blank) });
  });
  const erased = speech?.erased && shown.find(({ replaced }) => replaced)?.replaced;
  const belowCase = { ...slot(0), y: bottom + 11, height: 35 };
  markIf(g, "erased", erased, (group) => drawStackEntry(group, erased, belowCase, table, fontSize));
}

// A client's callout opens toward the middle, and a server's opens below it.
function calloutTip({ name, near, x, y }, table, { width, narrow }) {
  const { stack, bottom } = levelsOf(table);
  const hasStack = table.rows.some((row) => row.name === name);
  if (!near) return { x, y: narrow || hasStack ? bottom + 2 : stack + 6, side: "below" };
  const tip = x > width * 0.6 ? { x: x - 20, side: "left" } : { x: x + 20, side: "right" };
  return { ...tip, y: y - 12, width: narrow ? width : width / table.columns - 46 };
}

// Draws the servers and everything below them. `nodes` comes from `placeRow`, and `speech` is the scene's `says`.
export function drawRack(g, table, nodes, speech, ctx) {
  const { rows, legend = "", rack } = table;
  const { bottom, height } = levelsOf(table);
  marks(g, "servers", rows, ({ name }) => name, (server, row) =>
    drawServer(server, row, nodes.get(row.name), table, speech, ctx));
  // The space below the stacks holds one thing at a time: an erased entry, the verdict, or a server's callout.
  const showsVerdict = ctx.arrived && ctx.step?.final && !speech?.erased;
  const [verdict, tone] = showsVerdict && rack.verdict ? rack.verdict : [""];
  const style = `font-size: ${Math.min(22, Math.floor(11.5 * ctx.width / widthOf(verdict, 700)))}px`;
  centered(g, "verdict", { x: ctx.width / 2, y: bottom + 36, class: verdictClass(tone), style }, verdict);
  const node = nodes.get(speech?.node);
  const showsCallout = node && (node.near || !(verdict || speech.erased));
  const tip = showsCallout ? { ...calloutTip(node, table, ctx), tone: speech.tone } : null;
  callout(ctx, g, "says", tip && speech.text, tip);
  mark(g, "text", "legend", { y: height - 3, class: "fl-soft" }, rack.reigns ? "" : legend);
  if (rack.reigns) drawReigns(g, rack, bottom + 70, ctx);
}

function drawReigns(g, { reigns, title }, y, { width, player: { trace, index, mode, pos } }) {
  const now = mode === "rows" ? trace.at[index] ?? 0 : pos;
  const timeToX = (at) => width * clamp((at - reigns[0].from) / (trace.end - reigns[0].from), 0, 1);
  const x = (at) => timeToX(Math.min(at, now));
  const track = { y, width, height: 32, rx: 7 };
  mark(g, "text", "title", { y: y - 9, class: "fl-node-title" }, title);
  mark(g, "rect", "track", { ...track, class: "fl-card" });
  const started = reigns.filter(({ from, to }) => from < Math.min(to, now + 1e-5));
  marks(g, "reigns", started, ({ from }) => from, (bar, { from, to, text, short, hue }) => {
    const length = Math.max(2, x(to) - x(from) - 4);
    setAttributes(bar, { class: `${hue === "failed" ? "fl-entry" : "fl-reign"} ${hueClass(hue)}` });
    mark(bar, "rect", "bar", { ...track, x: x(from) + 2, width: length });
    const label = [text, short].find((option) => widthOf(option, 600, 13) < length - 2) ?? "";
    centered(bar, "name", { x: x(from) + 2 + length / 2, y: y + 21, class: "fl-node-title" }, label);
  });
}
