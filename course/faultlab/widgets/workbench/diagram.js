// The architecture at the timeline's cursor, and the results against their targets.

import { fill } from "../kit/drawing.js";
import { el, percent } from "./dom.js";

const STATE_ICONS = { up: "●", standby: "◐", degraded: "▲", down: "✕", absent: "○" };
const FULL_METER_RATIO = 1.5;  // a multiple of the target

// A box that belongs to a group of controls is a button that opens the group.
function box({ label, note, state, changes, group }, bench) {
  const [, currentState] = changes.findLast(([atS]) => atS <= bench.timeline.cursorS) ?? [0, state];
  const index = bench.view.groups.findIndex((candidate) => candidate.label === group);
  const attributes = { "data-state": currentState, title: bench.labels[currentState] };
  const icon = el("i", { role: "img", "aria-label": bench.labels[currentState] }, STATE_ICONS[currentState]);
  const content = [el("span", {}, icon, label), note && el("small", {}, note)];
  if (index < 0) return el("div.box", attributes, content);
  return el("button.box", { ...attributes, onclick: () => bench.showGroup(index) }, content);
}

const arrow = ({ label, direction, is_cut }) => el("div.link", { "data-direction": direction, "data-cut": is_cut },
  el("small", {}, label), el("i", {}, is_cut && "✕"));

export function diagram(bench) {
  const { zones } = bench.view;
  const hasTraffic = zones.some(({ traffic }) => traffic);
  return el("div.diagram", {}, zones.map(({ label, boxes, links, traffic, is_down }, index) => [
    el("div.column", {},
      hasTraffic && el("small", {}, traffic ? `↓ ${traffic}` : "\u00a0"),
      el("div.zone", { "data-down": is_down }, el("b", {}, label), boxes.map((component) => box(component, bench)))),
    index < zones.length - 1 && el("div.links", {}, links.map(arrow)),
  ]));
}

const namedTarget = (target, { deadline }) => `${deadline.toLowerCase()}: ${target}`;
const targetText = (target, labels) => (/^[≤≥<>]/.test(target) ? target : namedTarget(target, labels));

// How many results are met, and the worst miss among those in `focus`. It's empty if there are no results.
export function headline(results, labels, focus = results) {
  if (!results.length) return el("p.headline", { role: "status" });
  const metCount = results.filter(({ is_met }) => is_met).length;
  const isMet = metCount === results.length;
  const misses = focus.filter(({ is_met }) => !is_met);
  // A miss without a ratio is harm that no limit allows, such as lost writes.
  const [miss] = misses.toSorted((a, b) => (b.ratio ?? Number.MAX_VALUE) - (a.ratio ?? Number.MAX_VALUE));
  const count = fill(labels.met, { n: metCount, total: results.length });
  const target = miss?.target && ` (${namedTarget(miss.target, labels)})`;
  return el("p.headline", { role: "status", "data-met": String(isMet) },
    el("strong", {}, el("i", {}, isMet ? "✓" : "✗"), count),
    miss && el("span", {}, ` ${miss.label} → `, el("b", {}, miss.actual), target));
}

// `is_met` is null for a target that a later step deals with.
export function requirement({ label, actual, target, is_met, ratio }, labels) {
  return el("div.requirement", { "data-met": String(is_met) },
    el("span", {}, el("i", {}, { true: "✓", false: "✗" }[is_met]), label),
    el("span", {}, el("b", {}, actual), " ", target && el("small", {}, `(${targetText(target, labels)})`)),
    ratio !== null && el("div.meter", { style: `--share: ${percent(ratio / FULL_METER_RATIO)}` }));
}
