// The opening view of the session guarantees: a lane for each user's session, above the four guarantees.
// Time runs to the right, or downward on a phone. Red marks only a violation, because a stale read alone isn't one.

import { drawLoss, drawShape } from "../kit/cluster/view.js";
import {
  centered,
  drawPath,
  drawRect,
  groupAt,
  markEach,
  markIf,
  moveTo,
  ROOMY_PX,
  textAt,
} from "../kit/shorthands.js";
import { arrowHead, inLines, marks } from "../kit/drawing.js";

/**
 * @typedef {{ client: string, verb: string, noun: string, value: number, replica: number, index: number }} Request
 * @typedef {{ client: string, callee: string }} PhoneCall
 * @typedef {{ status: string, operations: number[] }} Verdict
 * @typedef {{ story: (Request | PhoneCall)[], models: Record<string, Verdict>, clients: string[] }} View
 * @typedef {Record<string, string> & Record<"people" | "names" | "promises", Record<string, string>>} Words
 * @typedef {Faultlab.Context<unknown, Words>} Context
 * @typedef {{ x: number, y: number, width: number, height: number }} Box
 */

const WIDE = { lanes: 228, header: 72, gap: 8, guarantee: 56, columns: 2, headline: 40 };
const NARROW = { lanes: 232, header: 28, gap: 4, guarantee: 39, columns: 1, headline: 26 };
const BUBBLE = "M-10 -10h20q4 0 4 4v10q0 4 -4 4h-12l-6 6v-6h-2q-4 0 -4 -4v-10q0 -4 4 -4z";
const HANDSET = "M-7 -9l4 -1l3 6l-3 2q2 4 5 5l2 -3l6 3l-1 4q-1 3 -6 2q-10 -3 -12 -12q-1 -5 2 -6z";

/** @param {Context} ctx */
export function sessionsHeight({ narrow, revealed }) {
  const { lanes, gap, guarantee, columns, headline } = narrow ? NARROW : WIDE;
  return lanes + gap + (4 / columns) * guarantee + (narrow && !revealed ? 0 : headline);
}

/**
 * Places the lanes, and a slot in each for every event.
 * @param {View} view
 * @param {Context} ctx
 */
function layOut({ story }, { narrow, width }) {
  const { lanes, header, gap } = narrow ? NARROW : WIDE;
  const clients = [...new Set(story.map(({ client }) => client))];
  const [length, breadth] = narrow ? [lanes, width] : [width, lanes];
  const [slotPx, lanePx] = [(length - header) / story.length, breadth / clients.length];
  /** @type {(client: string, start: number, size: number, inset: number) => Box} */
  const box = (client, start, size, inset) => {
    const [side, thickness] = [clients.indexOf(client) * lanePx + inset, lanePx - gap - 2 * inset];
    if (narrow) return { x: side + gap / 2, y: start, width: thickness, height: size };
    return { x: start, y: side, width: size, height: thickness };
  };
  const inset = narrow ? gap : Math.max(5, (lanePx - gap - 72) / 2);
  return {
    clients,
    lane: (/** @type {string} */ client) => box(client, 0, length, 0),
    slot: (/** @type {string} */ client, /** @type {number} */ i) =>
      box(client, header + i * slotPx, slotPx - gap, inset),
  };
}

/** @param {Box} box */
const centerOf = ({ x, y, width, height }) => [x + width / 2, y + height / 2];

/** @type {(g: SVGElement, name: string, hue: number, box: Box, ctx: Context) => void} */
function drawLane(g, name, hue, box, { narrow }) {
  drawRect(g, "band", { ...box, rx: 12 }, "fl-history-tint fl-hue-0");
  const [x, y] = centerOf(box);
  const user = narrow ? groupAt(g, "user", x - 22, 14) : groupAt(g, "user", 36, y - 10);
  drawShape(user, { shape: "client", hue, lead: true, down: false }, narrow ? 13 : 22);
  textAt(g, "name", narrow ? [x - 10, 19, "start"] : [36, y + 23, "middle"], name, "fl-big");
}

/** @type {(g: SVGElement, request: Request, box: Box, isViolation: boolean, ctx: Context) => void} */
function drawRequest(g, { verb, noun, value, replica }, { x, y, width, height }, isViolation, ctx) {
  moveTo(g, x, y, { class: isViolation && "fl-history-is-violated" });
  drawRect(g, "card", { width, height, rx: 10 }, "fl-history-box");
  const iconPx = width > 60 + 8 * Math.max(verb.length, noun.length) ? 34 : 0;
  const icon = { transform: `translate(22 ${height / 2 - 1})`, "data-missing": !value };
  drawPath(g, "post", iconPx ? BUBBLE + (value ? "M-8 -4h16M-8 2h10" : "") : "", "fl-history-post", icon);
  const lines = [verb, noun, ...(ctx.step && height > 54 ? [ctx.say(ctx.words.replica, { name: replica })] : [])];
  markEach(g, "lines", lines, (/** @type {SVGElement} */ row, /** @type {string} */ text, /** @type {number} */ i) => {
    const at = [(width + iconPx) / 2, height / 2 + 4.5 + (i - (lines.length - 1) / 2) * 16];
    centered(row, "line", at, text, i < 2 ? "fl-node-title" : "fl-soft");
  });
  markIf(g, "violation", isViolation, (/** @type {SVGElement} */ group) => drawLoss(group, "loss", width - 5, 5, 8));
}

/** @type {(g: SVGElement, from: Box, to: Box, ctx: Context) => void} */
function drawCall(g, from, to, ctx) {
  const [[x, y], [toX, toY]] = [centerOf(from), centerOf(to)];
  const [phoneX, phoneY] = ctx.narrow ? [from.x + 20, y] : [x, y + 4];
  const wire = ctx.narrow
    ? `M${from.x + from.width - 12} ${y}H${toX}V${to.y + to.height}`
    : `M${x} ${y + 24}V${toY}H${to.x + to.width}`;
  drawPath(g, "wire", wire, "fl-history-dashed fl-hue-0", { "marker-end": arrowHead(ctx, "plain") });
  drawPath(g, "handset", HANDSET, "fl-history-post", { transform: `translate(${phoneX} ${phoneY}) scale(1.4)` });
  textAt(
    g,
    "label",
    ctx.narrow ? [phoneX + 20, y + 5, "start"] : [x, y - 18, "middle"],
    ctx.words.call,
    "fl-node-title",
  );
}

/** @type {(g: SVGElement, name: string, status: string, box: Box, ctx: Context) => void} */
function drawGuarantee(g, name, status, { x, y, width, height }, { words, narrow, width: available }) {
  moveTo(g, x, y, { class: `fl-history-is-${status}` });
  drawRect(g, "box", { width, height, rx: 10 }, "fl-history-box");
  textAt(g, "name", [12, height / 2 - 3], words.names[name], narrow ? "fl-node-title" : "fl-big");
  const style = available > ROOMY_PX && "font-size: 13px";
  textAt(g, "promise", { x: 12, y: height / 2 + (narrow ? 12 : 15), style }, words.promises[name]);
  const [sign, tone] = { ok: ["✓", "fl-good"], violated: ["✗", "fl-wrong"] }[status] ?? ["?", "fl-soft"];
  centered(g, "status", [width - 18, height / 2 + (narrow ? 5 : -3)], sign, `${narrow ? "fl-big" : "fl-huge"} ${tone}`);
}

/** @type {(g: SVGElement, view: View, ctx: Context) => void} */
export function drawSessions(g, view, ctx) {
  const { story, models } = view;
  const { words, step, narrow, width } = ctx;
  const { lanes, gap, guarantee, columns } = narrow ? NARROW : WIDE;
  const { clients, lane, slot } = layOut(view, ctx);
  const violated = step?.final && Object.keys(models).find((name) => models[name].status === "violated");
  const allHold = step?.final && !violated;
  const missed = story.findIndex((event) => "value" in event && !event.value);

  marks(g, "lanes", clients, String, (/** @type {SVGElement} */ row, /** @type {string} */ client) =>
    drawLane(row, words.people[client], view.clients.indexOf(client) + 1, lane(client), ctx),
  );
  marks(
    g,
    "events",
    story,
    JSON.stringify,
    (/** @type {SVGElement} */ row, /** @type {Request | PhoneCall} */ event, /** @type {number} */ i) => {
      const box = slot(event.client, i);
      const isEvidence = violated && "index" in event && models[violated].operations.includes(event.index);
      row.toggleAttribute("data-subject", Boolean(isEvidence) || i === (step?.final ? missed : step?.at));
      if ("callee" in event) drawCall(row, box, slot(event.callee, i), ctx);
      else drawRequest(row, event, box, Boolean(violated) && i === missed, ctx);
    },
  );
  // The guarantees protect only what a session has already seen or written.
  const start = slot(story[missed].client, 0);
  const note = allHold ? inLines(words.fresh, start.width * 0.9, 600) : [];
  markEach(g, "note", note, (/** @type {SVGElement} */ row, /** @type {string} */ text, /** @type {number} */ i) => {
    const [x, y] = centerOf(start);
    centered(row, "line", [x, y + 4.5 + (i - (note.length - 1) / 2) * 16], text, "fl-node-title");
  });

  const pitch = (width - 2 + gap) / columns;
  marks(
    g,
    "guarantees",
    Object.keys(models),
    String,
    (/** @type {SVGElement} */ card, /** @type {string} */ name, /** @type {number} */ i) => {
      const place = { x: 1 + (i % columns) * pitch, y: lanes + gap + Math.floor(i / columns) * guarantee };
      drawGuarantee(
        card,
        name,
        step?.final ? models[name].status : "open",
        { ...place, width: pitch - gap, height: guarantee - gap },
        ctx,
      );
    },
  );
  const headline = violated ? ctx.say(words.broken, { name: words.names[violated] }) : words.all_hold;
  const font = `${narrow ? "fl-big" : "fl-huge"} ${violated ? "fl-wrong" : "fl-good"}`;
  centered(g, "headline", [width / 2, ctx.height - 7], step?.final ? headline : "", step?.final && font);
}
