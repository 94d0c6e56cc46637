// The time bar and its playback. The slider doubles as the picture's time axis, so its knob lines up with the cursor.

import { svgElement } from "./dom.js";
import { centered } from "./shorthands.js";
import {
  clamp, followPress, html, mark, marks, placeIn, round, scale, setAttributes, setText, ticks, widthOf,
} from "./drawing.js";
import { button, onArrowKey, optionsOf } from "./controls.js";

const ICONS = {
  play: "M3 1.5L13 8L3 14.5z", pause: "M3 2h3.5v12H3zM9.5 2H13v12H9.5z",
  back: "M13 2L5 8l8 6zM2.5 2h2v12h-2z", forward: "M3 2l8 6l-8 6zM11.5 2h2v12h-2z",
};
const LEFT_PX = 100;  // the axis's default margins
const RIGHT_PX = 12;
const KNOB_PX = 16;
const REDUCED_MOTION_STEP_MS = 700;  // with reduced motion, the cursor jumps from event to event

function iconButton(name, labels, onClick) {
  const svg = svgElement({ viewBox: "0 0 16 16", width: 12, height: 12, "aria-hidden": "true" });
  const node = button(svg, onClick, { class: "fl-icon-button", "data-action": name });
  setIcon(node, name, labels);
  return node;
}

function setIcon(node, name, labels) {
  mark(node.firstChild, "path", "icon", { d: ICONS[name] });
  setAttributes(node, { title: labels[name], "aria-label": labels[name] });
}

// The default timeline, in seconds. A picture can supply its own with `picture.timeline(panel)`. A timeline has:
//
//   start, end, time     numbers, in the timeline's units
//   seek(t), step(±1)    move the cursor to a time, or by one event; during playback, a second argument is true
//   speeds()             [[label, units per second], ...]; the optional usual() is the index of the default
//   clock(), tickText(t) the current time and a tick's label, as text; the optional spoken() is for screen readers
//   unit                 optional: the suffix of the last tick's label, in place of "s"; "" for none
//   last                 optional: how far playback may go, even before the prediction
//   steps(), placed      optional: the steps of guided playback, and whether the panel opens where the cursor is
//   marks()              optional: [[time, kind], ...] to mark on the bar, styled by `.fl-time-<kind>` in theme.css
export function secondsOf(panel) {
  const { labels, spec, ctx } = panel;
  return {
    start: 0,
    get end() { return panel.timeEnd(); },
    get time() { return panel.time; },
    seek: (time) => panel.seek(time),
    step(direction) {
      const events = panel.view.events ?? [];
      if (direction > 0) panel.seek(events.find((t) => t > panel.time + 1e-6) ?? panel.timeEnd());
      else panel.seek(events.findLast((t) => t < panel.time - 1e-6) ?? 0);
    },
    speeds: () => (spec.time.speeds ?? [1, 5, 20]).map((speed) => [`${ctx.number(speed, 2)}×`, speed]),
    clock: () => `${ctx.number(panel.time, 1, true)}\u00a0${labels.seconds}`,
    tickText: (t) => ctx.number(t, 3),
  };
}

export function makeTimeBar(panel, timeline) {
  const { labels, picture } = panel;
  const drawnWidth = () => Math.round(panel.width / panel.views.zoom);
  const inPx = (margin) => (typeof margin === "function" ? margin(drawnWidth(), panel.ctx) : margin);
  const margins = () => [inPx(picture.left ?? LEFT_PX), inPx(picture.right ?? RIGHT_PX)];
  const play = iconButton("play", labels, () => panel.player.toggle());
  const back = iconButton("back", labels, () => panel.player.step(-1));
  const forward = iconButton("forward", labels, () => panel.player.step(1));
  const range = html("input", { type: "range", min: 0, step: "any", "aria-label": labels.time, "data-action": "time" });
  const axis = svgElement({ class: "fl-picture fl-time-axis", height: 18, "aria-hidden": "true" });
  const clock = html("output", { class: "fl-clock" });
  const speedMenu = html("select", { "aria-label": labels.speed, title: labels.speed, "data-action": "speed" });
  range.addEventListener("input", () => panel.ctx.seek(Number(range.value)));
  onArrowKey(range, (direction) => panel.player.step(direction));
  const transport = html("div", { class: "fl-transport" }, back, play, forward, html("div", {}, clock, speedMenu));
  const track = html("div", { class: "fl-scale" }, range, axis);
  const node = html("div", { class: "fl-time", role: "group", "aria-label": labels.time }, transport, track);
  node.hidden = !timeline;
  let speedsKey = "";  // the menu is rebuilt only when this changes
  let speedIndex = null;
  let x = null;  // the scale from time to px
  let tickLabels = [];  // [element, its left edge in px]
  speedMenu.addEventListener("change", () => {
    speedIndex = Number(speedMenu.value);
    update();
  });

  function scaleFor(width) {
    const [left, right] = margins();
    const bounds = [timeline.start, timeline.end, left, Math.max(left + 1, width - right)];
    if (!x || `${x.domain},${x.range}` !== `${bounds}`) x = scale(...bounds);
    return x;
  }
  function drawAxis(width) {
    const [start, end] = scaleFor(width).range;
    const axisX = (time) => x(time) - start + KNOB_PX / 2;
    const tickGapPx = panel.ctx.narrow ? 60 : 90;
    const tickTimes = ticks(timeline.start, timeline.end, Math.max(2, Math.floor((end - start) / tickGapPx)));
    const suffix = timeline.unit === "" ? "" : `\u00a0${timeline.unit ?? labels.seconds}`;
    setAttributes(axis, { width: end - start + KNOB_PX });
    const events = timeline.marks?.() ?? [];
    marks(axis, "events", [...new Set(events.map(([, kind]) => kind))], String, (g, kind) => {
      const places = events.filter(([, eventKind]) => eventKind === kind).map(([time]) => Math.round(axisX(time)));
      const d = [...new Set(places)].map((place) => `M${place} -5v4`).join("");
      mark(g, "path", "marks", { d, class: `fl-time-${kind}` });
    });
    tickLabels = [];
    marks(axis, "ticks", tickTimes, (t) => t, (g, t, i) => {
      const place = round(axisX(t));
      const text = i === tickTimes.length - 1 ? timeline.tickText(t) + suffix : timeline.tickText(t);
      const halfWidth = widthOf(text) / 2;
      mark(g, "line", "tick", { x1: place, x2: place, y1: 0, y2: 3, class: "fl-tick" });
      const middle = clamp(place, halfWidth, end - start + KNOB_PX - halfWidth);
      const label = centered(g, "label", { x: middle, y: 15, class: "fl-soft" }, text);
      tickLabels.push([label, start - KNOB_PX / 2 + middle - halfWidth]);
    });
  }
  function draw(width) {
    if (!timeline || !panel.drawable) return;
    const speeds = timeline.speeds();
    if (speedsKey !== String(speeds)) speedMenu.replaceChildren(...optionsOf(speeds.map(([text], i) => [i, text])));
    speedsKey = String(speeds);
    speedIndex = Math.min(speedIndex ?? timeline.usual?.() ?? 1, speeds.length - 1);
    speedMenu.value = String(speedIndex);
    setAttributes(range, { min: timeline.start, max: Math.max(timeline.end, timeline.start + 1e-6) });
    const [left, right] = margins();
    setAttributes(node, { style: `--fl-left: ${left}px; --fl-right: ${right}px` });
    node.classList.toggle("fl-time-open", timeline.last !== undefined || Boolean(picture.openAxis && panel.simple));
    node.classList.toggle("fl-time-unused", panel.views.now.view?.cursor === false);
    drawAxis(width);
    update();
  }
  function update() {
    if (!timeline || !panel.drawable) return;
    const { start, end, time } = timeline;
    panel.guide.follow();
    if (panel.guide.playing) return;  // the bar's controls are hidden
    range.value = time;
    const text = timeline.clock();
    setText(clock, text);
    // The clock and the speed menu share a line with the tick labels, so hide the labels that they would overlap.
    const clockWidth = widthOf(text.replace(/\d/g, "0"), 600) + widthOf(speedMenu.selectedOptions[0]?.text ?? "") + 12;
    const overlaps = (left) => !panel.ctx.narrow && !panel.simple && left < clockWidth;
    for (const [label, left] of tickLabels) setAttributes(label, { display: overlaps(left) ? "none" : null });
    range.setAttribute("aria-valuetext", timeline.spoken?.() ?? text);
    range.style.setProperty("--fl-share", `${round(((time - start) / (end - start || 1)) * 100)}%`);
    setIcon(play, panel.player?.playing ? "pause" : "play", labels);
  }
  // Draws the cursor line in the picture, above the knob.
  function cursor({ svg, view }) {
    if (!timeline || view.cursor === false) return;
    const cursorX = round(scaleFor(panel.ctx.width)(timeline.time));
    const [top, bottom] = view.cursor?.(panel.view, panel.ctx) ?? [0, panel.ctx.height];
    // Guided playback uncovers the run as it goes.
    const hidesFuture = panel.ctx.step && !panel.guide.finished && timeline.time < timeline.end;
    const width = hidesFuture ? Math.max(0, x.range[1] + 4 - cursorX) : 0;
    mark(svg, "rect", "time-veil", { x: cursorX, y: top, width, height: bottom - top, class: "fl-veil fl-answer" });
    mark(svg, "line", "time-cursor", { x1: cursorX, x2: cursorX, y1: top, y2: bottom, class: "fl-cursor fl-answer" });
  }
  // Clicking or dragging on the picture's background moves the cursor.
  function press(event, view) {
    if (!timeline || view.cursor === false || !panel.revealed) return;
    if (event.button !== 0 || event.target.closest("[role=button], [role=slider]")) return;
    const svg = event.currentTarget;
    const [start] = placeIn(svg, event);
    if (start < x.range[0] - KNOB_PX / 2) return;
    const seekTo = (px) => panel.ctx.seek(clamp(x.invert(px), timeline.start, timeline.end));
    if (event.pointerType !== "touch") seekTo(start);
    followPress(svg, event, { drag: seekTo, tap: () => seekTo(start) });
  }
  const speed = () => timeline.speeds()[speedIndex][1];
  return { node, draw, update, cursor, press, speed, scaleFor: timeline ? scaleFor : () => null };
}

// Animates the time cursor without involving Python, and only while the panel is on screen.
export function makePlayer(panel, timeline) {
  let frame = null;
  let previousMs = null;
  let visible = true;
  const playbackEnd = () => timeline.last ?? timeline.end;
  const observer = new IntersectionObserver((entries) => {
    visible = entries.at(-1).isIntersecting;
    previousMs = null;
  });
  observer.observe(panel.root);

  function onFrame(nowMs) {
    frame = requestAnimationFrame(onFrame);
    previousMs ??= nowMs;
    const elapsedMs = nowMs - previousMs;
    if (!visible || (panel.ctx.reduced && elapsedMs < REDUCED_MOTION_STEP_MS)) return;
    previousMs = nowMs;
    if (panel.ctx.reduced) timeline.step(1, true);
    else timeline.seek(Math.min(playbackEnd(), timeline.time + (elapsedMs / 1000) * panel.timeBar.speed()), true);
    if (timeline.time >= playbackEnd()) pause();
  }
  function play() {
    if (frame !== null) return;
    panel.guide.stop();
    if (timeline.time >= playbackEnd() - 1e-9) timeline.seek(timeline.start);
    previousMs = null;
    frame = requestAnimationFrame(onFrame);
    panel.timeBar.update();
  }
  function pause() {
    panel.guide.stop();
    if (frame !== null) cancelAnimationFrame(frame);
    frame = null;
    panel.timeBar.update();
  }
  return {
    play, pause, toggle: () => (frame === null ? play() : pause()), get playing() { return frame !== null; },
    get visible() { return visible; },
    step(direction) {
      pause();
      timeline.step(direction);
    },
    close() {
      pause();
      observer.disconnect();
    },
  };
}
