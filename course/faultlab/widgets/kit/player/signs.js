// The "?" dialog: the diagram's legend and the keyboard shortcuts.

import { svgElement } from "../dom.js";
import { drawPath } from "../shorthands.js";
import { html, SHAPES } from "../drawing.js";
import { drawBox, hatchOf, nodeSign } from "./space.js";

const ARROW = "M2 4L34 14";
const PATHS = {
  message: { d: ARROW, style: "fl-pl-sent" },
  reply: { d: ARROW, style: "fl-pl-reply" },
  lost: { d: "M2 4L22 10", style: "fl-pl-lost", cross: "M18 6l8 8m-8 0l8 -8" },
  copy: { d: ARROW, style: "fl-pl-copy" },
  timer: { d: SHAPES.diamond(18, 9, 5), style: "fl-pl-timers" },
  note: { d: SHAPES.box(18, 9, 3.5), style: "fl-pl-notes" },
  error: { d: SHAPES.cross(18, 9, 6), style: "fl-pl-errors" },
};
const NODES = {
  crashed: { status: "crashed" }, paused: { status: "paused" },
  leader: { role: "leader" }, candidate: { role: "candidate" },
};

export function fillSigns(host, ctx) {
  const { words } = ctx.spec.player;
  const item = (name, draw) => sign(ctx, words[`sign_${name}`], draw);
  const paths = Object.entries(PATHS).map(([name, { d, style, cross = "" }]) => item(name, (svg) => {
    drawPath(svg, "sign", d, style);
    if (name === "copy") drawPath(svg, "core", d, "fl-pl-copy-core");
    drawPath(svg, "cross", cross, "fl-pl-cross");
  }));
  const nodes = Object.entries(NODES).map(([name, state]) =>
    item(name, (svg, iconCtx) => nodeSign(svg, iconCtx, { x: 18, y: 12, r: 7, status: "up", role: "", ...state })));
  const band = item("partition", (svg, iconCtx) =>
    drawBox(svg, "band", [2, 3, 32, 16], "fl-pl-band", { fill: hatchOf(iconCtx, "cut") }));
  host.append(html("ul", { class: "fl-pl-legend" }, ...paths, ...nodes, band), html("p", {}, words.keys));
}

export function sign(ctx, text, draw) {
  const svg = svgElement({ width: 36, height: 24, class: "fl-picture", "aria-hidden": "true" });
  draw(svg, { id: ctx.id, svg });  // a hatch pattern has to be defined in the SVG that uses it
  return html("li", {}, svg, text);
}
