// The cluster as a row of servers. Messages arc above them, and each one's entries are stacked below it. A table's `rack` has
// the `verdict` of the last step, [text, tone], and optionally `reigns`, a timeline of leaders: [{ from, to, text, hue }] in seconds.

import { callout } from "../_callout.js";
import { clamp, fitting, hueClass, mark, marks, setAttributes, widthOf } from "../drawing.js";
import { drawEntry, drawLegend, firstShown } from "./table.js";

export const RACK = { client: 40, server: 136, stack: 202, height: 388 };
export const rackBottom = ({ slots }) => RACK.stack + Math.min(132, 56 * slots) + 3;

// A client is drawn above its server.
export function placeRow(nodes, pitch) {
  return new Map(nodes.map((node) => {
    const column = nodes.findIndex(({ name }) => name === (node.near ?? node.name));
    const smaller = !node.near && widthOf(node.title ?? node.note ?? "", 600, 13) > pitch - 2 && { title: "", note: fitting(node.title ?? "", pitch - 2) };
    return [node.name, { ...node, ...smaller, column, x: (column + 0.5) * pitch, y: node.near ? RACK.client : RACK.server, above: Boolean(node.near) }];
  }));
}

export function drawRack(g, { rows, slots, legend = "", empty, rack }, nodes, says, ctx) {
  const bottom = rackBottom({ slots });
  const pitch = (bottom - 3 - RACK.stack) / slots;
  const width = Math.min(ctx.width / rows.length - (ctx.narrow ? 8 : ctx.width / 24), 170);
  const cell = width - (ctx.narrow ? 9 : 20);
  const first = firstShown(rows, slots, ctx);
  const slot = (k) => ({ x: -cell / 2, y: RACK.stack + k * pitch, width: cell, height: pitch - 6, rx: 7 });
  const spots = ctx.step?.spot?.split(" ") ?? [];
  const nameOf = ({ text, long }) => (long && cell > 80 && widthOf(`✓ ${long}`, 600, cell > 100 ? 13 : 12) < cell - 4 ? long : text);
  function draw(parent, entry, k, spot) {
    const check = legend && !entry.open && !entry.gone ? "✓ " : "";
    drawEntry(parent, entry, [check + nameOf(entry), pitch > 40 && (!check || spots.includes(spot)) && entry.note].filter(Boolean), null, slot(k), cell > 100 ? 13 : 12);
    setAttributes(parent, { "data-focus": !legend || spots.includes(spot) });
  }
  marks(g, "servers", rows, ({ name }) => name, (server, { name, entries }) => {
    setAttributes(server, { transform: `translate(${nodes.get(name).x} 0)`, class: "fl-log-row fl-rack", "data-down": Boolean(nodes.get(name).down) });
    const shown = entries.slice(first, first + slots);
    // In a long log, the top entry also stands for those before it.
    if (first && slots > 1 && entries.length) shown[0] = { ...shown[0] ?? entries.at(-1), long: "", text: `1–${Math.min(first + 1, entries.length)}` };
    // An overwritten entry drops out of the card.
    const erased = shown.length < slots && shown.find(({ replaced }) => replaced);
    const room = erased ? shown.length : slots;
    mark(server, "rect", "card", { x: -width / 2, y: RACK.server, width, height: slot(room).y + 3 - RACK.server, rx: 14, class: "fl-card" });
    marks(server, "slots", [...Array(room).keys()], String, (one, k) =>
      mark(one, "rect", "slot", { ...slot(k), class: "fl-log-slot", "data-focus": ctx.arrived && k >= shown.length && spots.includes(`entry-${name}-${first + k + 1}`) }));
    mark(server, "text", "empty", { y: RACK.stack + pitch / 2 + 1, "text-anchor": "middle", class: "fl-soft" }, entries.length || widthOf(empty) > cell ? "" : empty);
    marks(server, "entries", shown, (_entry, k) => first + k, (one, entry, k) => draw(one, entry, k, `entry-${name}-${first + k + 1}`));
    marks(server, "erased", erased ? [erased.replaced] : [], () => "entry", (one, entry) =>
      drawEntry(one, entry, [nameOf(entry)], null, { ...slot(room), y: slot(room).y + 10, height: Math.min(pitch - 9, 28), rx: 14 }, 13));
  });
  const [verdict, tone] = ctx.arrived && ctx.step?.final ? rack.verdict : [""];
  const style = `font-size: ${Math.min(22, Math.floor(11.5 * ctx.width / widthOf(verdict, 700)))}px`;
  mark(g, "text", "verdict", { x: ctx.width / 2, y: bottom + 35, "text-anchor": "middle", class: `fl-huge ${{ ok: "fl-good", failed: "fl-wrong" }[tone] ?? ""}`, style }, verdict);
  // A remark about the last entries points at them, across the empty slots.
  const used = Math.max(...rows.map(({ entries }) => entries.length + entries.filter(({ replaced }) => replaced).length));
  const y = used < slots && spots.includes(`entry-${says?.node}-${used}`) ? slot(used).y - 3 : bottom;
  callout(ctx, g, "says", !verdict && says?.text, { x: nodes.get(says?.node)?.x, y, side: "below", tone: says?.tone });
  drawLegend(g, rack.reigns ? "" : legend, RACK.height + (ctx.narrow ? 14 : 16), ctx.width, "✓");
  if (rack.reigns) drawReigns(g, rack, ctx);
}

function drawReigns(g, { reigns, title }, { width, player: { trace, index, mode, pos } }) {
  const now = mode === "rows" ? trace.at[index] ?? 0 : pos;
  const x = (at) => width * clamp((Math.min(at, now) - reigns[0].from) / (trace.end - reigns[0].from), 0, 1);
  const track = { y: RACK.height - 48, width, height: 38, rx: 7 };
  mark(g, "text", "title", { y: track.y - 8, class: "fl-node-title" }, title);
  mark(g, "rect", "track", { ...track, class: "fl-card" });
  marks(g, "reigns", reigns.filter(({ from, to }) => from < Math.min(to, now + 1e-5)), ({ from }) => from, (bar, { from, to, text, short, hue }) => {
    const length = Math.max(2, x(to) - x(from) - 4);
    setAttributes(bar, { class: `${hue === "failed" ? "fl-entry" : "fl-reign"} ${hueClass(hue)}` });
    mark(bar, "rect", "bar", { ...track, x: x(from) + 2, width: length });
    mark(bar, "text", "name", { x: x(from) + 2 + length / 2, y: track.y + 24, "text-anchor": "middle", class: "fl-node-title" }, [text, short].find((one) => widthOf(one, 600, 13) < length - 2) ?? "");
  });
}
