// One graph over time. The legend has each line's value, so that lines that coincide can still be compared.

import { svgElement } from "../kit/dom.js";
import { centered, indices } from "../kit/shorthands.js";
import { axisY, clamp, line, mark, scale, ticks, widthOf } from "../kit/drawing.js";
import { el, timeOfDay } from "./format.js";

const MARGIN = { left: 52, right: 8, top: 16, bottom: 20 };
const MIN_LABEL_GAP_PX = { values: 34, times: 52, changes: 6 };
const TICK_INTERVALS_S = [180, 300, 600, 900, 1800, 3600, 7200];
const AXIS_STEP_S = 180;  // the time axis grows in steps, so that the lines don't shift with every redraw
const BEFORE_PAGE_S = 480;

export const createSvg = (width, height, attributes) =>
  svgElement({ width, height, class: "fl-picture", "aria-hidden": "true", ...attributes });

const timeScale = (fromS, toS, width) => scale(fromS, toS, MARGIN.left, width - MARGIN.right);

// Each value is measured at the end of its step. A line's `earlier` values have longer steps, and end at time 0.
function samples({ values, earlier = [] }, spec) {
  const before = earlier.map((value, step) => [(step + 1 - earlier.length) * spec.history_step_s, value]);
  return [...before, ...values.map((value, step) => [(step + 1) * spec.step_s, value])];
}

// A null leaves a gap in the line.
function seriesPath(points, x, y) {
  const segments = [[]];
  for (const [timeS, value] of points) {
    if (value === null || timeS < x.domain[0]) segments.push([]);
    else segments.at(-1).push([x(timeS), y(value)]);
  }
  return segments.map(line).join("");
}

// The time that a pointer event is over, or null if it isn't over a graph.
export function timeAt({ target, clientX }) {
  const svg = target.closest("svg[data-from]");
  if (!svg) return null;
  const { left, width } = svg.getBoundingClientRect();
  const x = timeScale(Number(svg.dataset.from), Number(svg.dataset.to), width);
  return x.invert(clamp(clientX - left, ...x.range));
}

// The [start, end] of the time axis: from before the page or the clue, to the end of the current AXIS_STEP_S.
function timeRange({ view, spec }, clueS, rangeS) {
  const usualStartS = Math.max(0, Math.min(view.paged_s - BEFORE_PAGE_S, clueS ?? Infinity));
  const startS = rangeS ? view.paged_s - rangeS : usualStartS;
  const stepsBegun = 1 + Math.floor((view.now_s - view.paged_s) / AXIS_STEP_S);
  return [startS, view.paged_s + Math.min(spec.end_s, AXIS_STEP_S * stepsBegun)];
}

// The y-axis's ticks: round numbers from 0 up to the first one that covers both the data and `minTop`.
function valueTicks(lines, minTop, height) {
  const highest = Math.max(minTop, ...lines.map(({ values, earlier = [] }) => Math.max(...values, ...earlier)));
  const [, step = highest] = ticks(0, highest, clamp(Math.floor(height / MIN_LABEL_GAP_PX.values), 2, 4));
  const steps = Math.ceil(highest / step - 1e-6);  // a rounding error mustn't add a step
  return indices(steps + 1).map((i) => i * step);
}

// The labels fall on round times of day. `clockS` is the time of day at time 0.
function drawTimeLabels(svg, x, y, clockS) {
  const fitsLabels = (intervalS) => x(intervalS) - x(0) >= MIN_LABEL_GAP_PX.times;
  const everyS = TICK_INTERVALS_S.find(fitsLabels) ?? TICK_INTERVALS_S.at(-1);
  const firstS = x.domain[0] + everyS - ((clockS + x.domain[0]) % everyS);
  for (let timeS = firstS; x(timeS) < x.range[1] - 10; timeS += everyS) {
    centered(svg, timeS, { x: x(timeS), y: y(0) + 15, class: "fl-soft" }, timeOfDay(clockS + timeS));
  }
}

// A label says what kind of change it marks, and ends at its rule. Labels that would touch are merged into one.
// `limitX` is where the page's label starts.
function changeLabels(changes, x, words, limitX) {
  const labels = [];
  for (const [kind, timeS] of changes) {
    const rightOf = (text) => Math.min(Math.max(x(timeS), MARGIN.left + widthOf(text)), limitX - MIN_LABEL_GAP_PX.changes);
    let text = words[`${kind}_mark`];
    while (labels.length > 0 && rightOf(text) - widthOf(text) < labels.at(-1).right + MIN_LABEL_GAP_PX.changes) {
      labels.pop();
      text = words.changes_mark;
    }
    labels.push({ right: rightOf(text), text });
  }
  return labels;
}

function drawMarks(svg, x, y, { view, words, cursorS }, clueS) {
  const extent = { y1: MARGIN.top - 3, y2: y(0) };
  const drawRule = (timeS, name) =>
    mark(svg, "line", `${name} ${timeS}`, { x1: x(timeS), x2: x(timeS), ...extent, class: `oc-${name}` });
  const drawLabel = (at, text, anchor, name) =>
    mark(svg, "text", `${text} ${at}`, { x: at, y: MARGIN.top - 5, "text-anchor": anchor, class: `oc-${name}` }, text);
  if (clueS) {
    drawRule(clueS, "clue");
    drawLabel(x(clueS), words.clue_mark, "middle", "clue-label");
  } else {
    const changes = view.change_marks.filter(([, timeS]) => timeS >= x.domain[0]);
    for (const [, timeS] of changes) drawRule(timeS, "change");
    // In a long time range, the page is at the right edge.
    const pageX = Math.min(x(view.paged_s), x.range[1] + MARGIN.right - widthOf(words.page_mark));
    for (const { right, text } of changeLabels(changes, x, words, pageX)) {
      drawLabel(right, text, "end", "change-label");
    }
    drawLabel(pageX, words.page_mark, "start", "page-label");
  }
  if (cursorS !== null && cursorS >= x.domain[0]) drawRule(cursorS, "cursor");
  drawRule(view.paged_s, "page");
  for (const [i, { time_s: timeS }] of (view.actions ?? []).entries()) {
    mark(svg, "path", `action ${i}`, { d: `M${x(timeS)} ${y(0) - 7}l4.5 8h-9z`, class: "oc-action-mark" });
  }
}

function swatch(i) {
  const svg = createSvg(16, 8);
  mark(svg, "path", "line", { d: "M0 4h16", class: `oc-line oc-series-${i}` });
  return svg;
}

// With `clueS`, the graph marks that time instead of the changes. Without `hasValues`, values show only at a cursor.
// `rangeS` is how long before the page the graph starts, if not the usual few minutes.
export function chart(drill, { title, unit, least, lines }, options) {
  const { width, height, clueS = null, rangeS = 0, hasValues = true } = options;
  const { view, spec, formats, cursorS } = drill;
  const [fromS, toS] = timeRange(drill, clueS, rangeS);
  const yTicks = valueTicks(lines, least, height);
  const x = timeScale(fromS, toS, width);
  const y = scale(0, yTicks.at(-1), height - MARGIN.bottom, MARGIN.top);

  const svg = createSvg(width, height, { "data-from": fromS, "data-to": toS });
  axisY(svg, "y", y, { x: MARGIN.left, values: yTicks, format: formats[unit], grid: x.range[1] - MARGIN.left });
  drawTimeLabels(svg, x, y, view.clock_s);
  drawMarks(svg, x, y, drill, clueS);
  // In reverse, so that the first line ends up on top.
  for (const [i, series] of [...lines.entries()].reverse()) {
    mark(svg, "path", `line ${i}`, { d: seriesPath(samples(series, spec), x, y), class: `oc-line oc-series-${i}` });
  }

  const reading = (series) => {
    const atCursor = () => samples(series, spec).find(([timeS]) => timeS === cursorS)?.[1];
    const value = (cursorS === null ? series.values.at(-1) : atCursor()) ?? null;
    return (hasValues || cursorS !== null) && el("b", {}, value === null ? "–" : formats[unit](value));
  };
  const legendItem = (series, i) => el("span", {}, swatch(i), `${series.label} `, reading(series));
  const isSingle = lines.length === 1 && !lines[0].label;
  return el("figure.chart", {},
    el("figcaption", {}, el("span", {}, title), " ", isSingle && reading(lines[0])),
    svg,
    el("div.legend", {}, !isSingle && lines.map(legendItem)));
}
