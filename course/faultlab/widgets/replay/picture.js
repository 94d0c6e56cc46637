// Draws a test program (calls.py): the current column's scene, above a strip that compares every column so far.

import { drawSwitch, STATES } from "../breaker/picture.js";
import { callout } from "../kit/callout.js";
import { clusterView, drawMessage, drawShape } from "../kit/cluster/view.js";
import {
  centered,
  drawPath,
  drawRect,
  groupAt,
  hLine,
  markEach,
  markIf,
  markScene,
  overriding,
  textAt,
} from "../kit/shorthands.js";
import { clamp, hueClass, setAttributes, widthOf } from "../kit/drawing.js";

/**
 * @typedef {{ text: string, hue: number | string, note?: string, seconds?: number }} Cell
 * @typedef {{ label: string, yours: Cell, ours: Cell, scene: any, violation: string }} Column
 * @typedef {{ columns_shown: Column[] }} View
 */

/** @type {Record<string, number>} */
const SCENE_PX = { circuits: 150, replicas: 190, attempt: 110 };
const STRIP = { label: 24, row: 48, gap: 4, callout: 42, columnMin: 62, columnMax: 230 };
const STRIP_PX = STRIP.label + 2 * (STRIP.row + STRIP.gap) + STRIP.callout;
const PLAIN_NODE = { hue: 1, lead: false, down: false };
const SIDES = /** @type {const} */ (["yours", "ours"]);
// The learner's row is the lower one, so that the callout points at it.
const ROWS = SIDES.toReversed();

/** @param {View} view */
const sceneKind = (view) => Object.keys(SCENE_PX).find((kind) => view.columns_shown.some(({ scene }) => scene[kind]));
/** @param {View} view */
const sceneHeight = (view) => SCENE_PX[sceneKind(view) ?? ""] ?? 0;

/**
 * @param {Column} column
 * @param {"yours" | "ours"} side
 */
const hueOf = (column, side) => (column.violation && side === "yours" ? "failed" : column[side].hue);

/**
 * @param {string} text
 * @param {number} room
 */
function fitted(text, room) {
  let kept = text.slice(0, 60);
  while (kept && widthOf(`${kept}…`, 600, 13) > room + 13) kept = kept.slice(0, -1);
  return kept === text ? text : `${kept}…`;
}

/**
 * One breaker between a client and a service, and what happens to the current call.
 * @param {SVGElement} g
 * @param {number} reach
 * @param {[string, boolean | null, Cell["hue"]]} circuit
 * @param {{ reply: string, meter: number[] }} scene
 * @param {boolean} showsCount only the specification's count of failures is known
 */
function drawCircuit(g, reach, [state, isSent, hue], { reply, meter: [threshold, failures] }, showsCount) {
  const known = /** @type {keyof typeof STATES} */ (Object.hasOwn(STATES, state) ? state : "CLOSED");
  const arrows = [];
  if (isSent !== null) arrows.push({ from: 26 - reach, to: isSent ? reach - 30 : -66, y: -4, hue: 1, lost: !isSent });
  if (reply && isSent !== false)
    arrows.push({ from: reach - 30, to: 26 - reach, y: 24, hue: reply === "s" ? "ok" : "failed" });
  drawPath(g, "wire", hLine(-4, 26 - reach, reach - 30), "fl-wire");
  markEach(g, "arrows", arrows, (/** @type {SVGElement} */ group, /** @type {any} */ { from, to, y, ...look }) =>
    drawMessage(group, { start: { x: from, y }, head: { x: to, y }, angle: to > from ? 0 : 180, share: 1, ...look }),
  );
  const slots = showsCount && known === "CLOSED" ? threshold : 0;
  drawSwitch(groupAt(g, "breaker", 0, 0, { class: hueClass(hue) }), known, ["", slots, failures]);
  drawShape(groupAt(g, "client", -reach, 12), { ...PLAIN_NODE, shape: "client" }, 30);
  drawShape(groupAt(g, "service", reach, 10), PLAIN_NODE, 24);
}

/**
 * @param {SVGElement} g
 * @param {Faultlab.Context} ctx
 * @param {Column} column
 */
function drawCircuits(g, ctx, column) {
  const width = (ctx.width - 10) / 2;
  const zoom = Math.min(1, width / 330);
  SIDES.forEach((side, i) => {
    const card = groupAt(g, side, i * (width + 10), 0);
    drawRect(card, "ground", { width, height: SCENE_PX.circuits - 10, rx: 12 }, "fl-card");
    centered(card, "title", [width / 2, 24], `${ctx.words[side]}: ${fitted(column[side].text, width / 2)}`, "fl-big");
    const circuit = groupAt(card, "circuit", 0, 0, { transform: `translate(${width / 2} 84) scale(${zoom})` });
    const [state, isSent] = column.scene.circuits[i];
    drawCircuit(circuit, width / 2 / zoom - 36, [state, isSent, hueOf(column, side)], column.scene, side === "ours");
  });
}

/**
 * The replicas in a row, or the client and the service of a retry, as a scene for the cluster view.
 * @param {Column} column
 * @param {Faultlab.Context} ctx
 */
function clusterScene({ scene: { replicas, actor, sender, attempt }, violation }, { words }) {
  if (!replicas) {
    const client = { name: "client", shape: "client", title: words.client, place: [0.25, 0.35], above: false, hue: 1 };
    const service = { name: "service", text: "", title: words.service, place: [0.75, 0.35], above: false, hue: 1 };
    const reply = { from: "service", to: "client", share: 1, ...attempt };
    return { nodes: [client, service], links: [{ from: "client", to: "service" }], messages: attempt ? [reply] : [] };
  }
  const nodes = replicas.map((/** @type {string[]} */ [name, value], /** @type {number} */ i) => {
    const place = [(i + 0.5) / replicas.length, replicas.length > 2 ? [0.62, 0.36][i % 2] : 0.45];
    const hue = violation && name === actor ? "failed" : 1;
    return { name, text: name, shape: "database", title: value, place, hue, lead: name === actor };
  });
  const isMerge = sender !== actor && nodes.some((/** @type {{ name: string }} */ { name }) => name === sender);
  return { nodes, messages: isMerge ? [{ from: sender, to: actor, share: 1, text: "merge", hue: 2 }] : [] };
}

/**
 * @param {SVGElement} g
 * @param {Cell} cell
 * @param {number} width
 * @param {number} longestS the longer of the column's two waits
 */
function drawCell(g, { text, hue, note = "", seconds }, width, longestS) {
  setAttributes(g, { class: hueClass(hue) });
  drawRect(g, "box", { width, height: STRIP.row, rx: 8 }, "fl-replay-cell");
  const barWidth = seconds ? ((width - 16) * seconds) / longestS : 0;
  drawRect(g, "wait", { x: 8, y: STRIP.row - 13, width: barWidth, height: 6, rx: 3 }, "fl-replay-wait");
  centered(g, "text", [width / 2, note || seconds ? 21 : 29], fitted(text, width - 12), "fl-node-title");
  centered(g, "note", [width / 2, 38], fitted(note, width - 12), "fl-replay-note");
}

/**
 * Draws as many of the latest columns as fit.
 * @param {SVGElement} g
 * @param {Faultlab.Context} ctx
 * @param {Column[]} columns
 */
function drawStrip(g, ctx, columns) {
  const rowTop = (/** @type {number} */ i) => STRIP.label + i * (STRIP.row + STRIP.gap);
  /** @type {{ column: Column, width: number }[]} */
  const shown = [];
  const namesPx = Math.max(...SIDES.map((side) => widthOf(ctx.words[side], 600, 13))) + 12;
  let room = ctx.width - namesPx - STRIP.gap;
  for (const column of columns.toReversed()) {
    const texts = [column.label, ...SIDES.flatMap((side) => [column[side].text, column[side].note ?? ""])];
    const wanted = Math.max(...texts.map((text) => widthOf(text, 600, 13))) + 16;
    const width = clamp(wanted, STRIP.columnMin, shown.length ? STRIP.columnMax : Math.min(room - 20, 300));
    if (width + STRIP.gap > room) break;
    room -= width + STRIP.gap;
    shown.unshift({ column, width });
  }
  ROWS.forEach((side, i) => textAt(g, side, [0, rowTop(i) + 29], ctx.words[side], "fl-node-title"));
  textAt(g, "earlier", [namesPx - 20, 15], shown.length < columns.length ? "⋯" : "", "fl-node-title");
  let x = namesPx;
  markEach(
    g,
    "columns",
    shown,
    (/** @type {SVGElement} */ group, /** @type {(typeof shown)[0]} */ { column, width }) => {
      setAttributes(group, { transform: `translate(${x} 0)` });
      centered(group, "label", [width / 2, 15], fitted(column.label, width - 4), "fl-node-title");
      const longestS = Math.max(...SIDES.map((side) => column[side].seconds ?? 0));
      ROWS.forEach((side, i) => {
        const cell = { ...column[side], hue: hueOf(column, side) };
        drawCell(groupAt(group, side, 0, rowTop(i)), cell, width, longestS);
      });
      const outline = { x: -2, y: rowTop(1) - 2, width: width + 4, height: STRIP.row + 4, rx: 10 };
      markIf(group, "wrong", column.violation, (/** @type {SVGElement} */ mark) =>
        drawRect(mark, "outline", outline, "fl-replay-wrong"),
      );
      x += width + STRIP.gap;
    },
  );
  const last = shown[shown.length - 1];
  const tip = { x: x - STRIP.gap - last.width / 2, y: rowTop(2), side: "below", tone: "failed" };
  callout(ctx, g, "says", last.column.violation && ctx.words.wrong, tip);
}

export const picture = {
  height: (/** @type {number} */ _width, /** @type {View} */ view) => sceneHeight(view) + STRIP_PX,
  /**
   * @param {View} view
   * @param {Faultlab.Context} ctx
   */
  draw(view, ctx) {
    const position = /** @type {{ column?: number }} */ (ctx.step)?.column ?? view.columns_shown.length - 1;
    const column = view.columns_shown[position];
    const height = sceneHeight(view);
    markScene(ctx.svg, "scene", position, (/** @type {SVGElement} */ g) => {
      if (column.scene.circuits) return drawCircuits(g, ctx, column);
      if (!height) return null;
      const cluster = clusterView(() => clusterScene(column, ctx), { height, narrowHeight: height });
      return cluster.tick(view, overriding(ctx, { svg: g, height, x: null }));
    });
    drawStrip(groupAt(ctx.svg, "strip", 0, height), ctx, view.columns_shown.slice(0, position + 1));
  },
};
