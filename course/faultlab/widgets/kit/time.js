// The time bar is the axis of the picture: its knob stands under the cursor. Left of it stand the buttons, the clock and the speed.

import { clamp, followPress, html, mark, marks, placeIn, round, scale, setAttributes, setText, SVG_NAMESPACE, ticks, widthOf } from "./drawing.js";
import { button } from "./controls.js";

const ICONS = {
  play: "M3 1.5L13 8L3 14.5z", pause: "M3 2h3.5v12H3zM9.5 2H13v12H9.5z",
  back: "M13 2L5 8l8 6zM2.5 2h2v12h-2z", forward: "M3 2l8 6l-8 6zM11.5 2h2v12h-2z",
};
const LEFT_PX = 100;
const RIGHT_PX = 12;
const KNOB_PX = 16;
const STILL_STEP_MS = 700;  // with reduced motion the cursor goes from event to event instead of gliding

function iconButton(icon, label, onClick, action) {
  const svg = document.createElementNS(SVG_NAMESPACE, "svg");
  setAttributes(svg, { viewBox: "0 0 16 16", width: 12, height: 12, "aria-hidden": "true" });
  mark(svg, "path", "icon", { d: ICONS[icon] });
  const node = button(svg, onClick, { class: "fl-icon-button", title: label, "aria-label": label, "data-action": action });
  node.flIcon = (name, text) => { mark(svg, "path", "icon", { d: ICONS[name] }); setAttributes(node, { title: text, "aria-label": text }); };
  return node;
}

// What the time bar moves. A picture whose time is of another kind brings its own as `picture.timeline(panel)`:
//
//   start, end, time     numbers                       seek(t), step(direction)   move the cursor; step: to the next event
//   speeds()             [[text, units a second], ...] clock()                    the moment as text
//   tickText(t)          what stands at a tick         spoken()                   optional: the moment for a screen reader
//   unit                 optional: what stands after the last tick, in place of “s”; "" for nothing
//   usual()              optional: which of the speeds to begin with
//   last                 optional: how far it may be played now, also before the bet
//   steps(), placed      optional: the steps of guided playback in its own units, and whether it opens where its cursor is
//   marks()              optional: [[moment, kind], ...], where something happened; theme.css has `.fl-time-<kind>`
export function secondsOf(panel) {
  const { labels, spec, ctx } = panel;
  return {
    start: 0,
    get end() { return panel.timeEnd(); },
    get time() { return panel.time; },
    seek: (time) => panel.seek(time),
    step(direction) {
      const events = panel.view.events ?? [];
      const next = direction > 0 ? events.find((t) => t > panel.time + 1e-6) ?? panel.timeEnd() : events.findLast((t) => t < panel.time - 1e-6) ?? 0;
      panel.seek(next);
    },
    speeds: () => (spec.time.speeds ?? [1, 5, 20]).map((speed) => [`${ctx.number(speed, 2)}×`, speed]),
    clock: () => `${ctx.number(panel.time, 1, true)}\u00a0${labels.seconds}`,
    tickText: (t) => ctx.number(t, 3),
  };
}

export function makeTimeBar(panel, timeline) {
  const { labels, picture } = panel;
  const margins = () => [picture.left ?? LEFT_PX, picture.right ?? RIGHT_PX].map((px) => (typeof px === "function" ? px(Math.round(panel.width / panel.views.zoom), panel.ctx) : px));
  const play = iconButton("play", labels.play, () => panel.player.toggle(), "play");
  const back = iconButton("back", labels.back, () => panel.player.step(-1), "back");
  const forward = iconButton("forward", labels.forward, () => panel.player.step(1), "forward");
  const range = html("input", { type: "range", min: 0, step: "any", "aria-label": labels.time, "data-action": "time" });
  const axis = document.createElementNS(SVG_NAMESPACE, "svg");
  setAttributes(axis, { class: "fl-picture fl-time-axis", height: 18, "aria-hidden": "true" });
  const clock = html("output", { class: "fl-clock" });
  const select = html("select", { "aria-label": labels.speed, title: labels.speed, "data-action": "speed" });
  range.addEventListener("input", () => {
    const wanted = Number(range.value);  // read first: pausing writes the bar anew
    panel.player.pause();
    timeline.seek(wanted);
  });
  range.addEventListener("keydown", (event) => {
    const direction = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 }[event.key];
    if (!direction) return;
    event.preventDefault();
    panel.player.step(direction);
  });
  const transport = html("div", { class: "fl-transport" }, back, play, forward, html("div", {}, clock, select));
  const node = html("div", { class: "fl-time", role: "group", "aria-label": labels.time }, transport, html("div", { class: "fl-scale" }, range, axis));
  node.hidden = !timeline;
  let speeds = "";
  let at = null;
  let x = null;
  let tickLabels = [];
  select.addEventListener("change", () => {
    at = Number(select.value);
    update();
  });

  function scaleFor(width) {
    const [left, right] = margins();
    const wanted = [timeline.start, timeline.end, left, Math.max(left + 1, width - right)];
    if (!x || `${x.domain},${x.range}` !== `${wanted}`) x = scale(...wanted);
    return x;
  }
  function drawAxis(width) {
    const map = scaleFor(width);
    const [start, end] = map.range;
    const shown = ticks(timeline.start, timeline.end, Math.max(2, Math.floor((end - start) / (panel.ctx.narrow ? 60 : 90))));
    const unit = (t, i) => (i === shown.length - 1 && timeline.unit !== "" ? `${timeline.tickText(t)}\u00a0${timeline.unit ?? labels.seconds}` : timeline.tickText(t));
    setAttributes(axis, { width: end - start + KNOB_PX });
    const happened = new Map();
    for (const [moment, kind] of timeline.marks?.() ?? []) happened.set(kind, (happened.get(kind) ?? new Set()).add(Math.round(map(moment) - start + KNOB_PX / 2)));
    marks(axis, "happened", [...happened], ([kind]) => kind, (g, [kind, places]) =>
      mark(g, "path", "marks", { d: [...places].map((place) => `M${place} -5v4`).join(""), class: `fl-time-${kind}` }));
    tickLabels = [];
    marks(axis, "ticks", shown, (t) => t, (g, t, i) => {
      const place = round(map(t) - start + KNOB_PX / 2);
      const text = unit(t, i);
      const half = widthOf(text) / 2;
      mark(g, "line", "tick", { x1: place, x2: place, y1: 0, y2: 3, class: "fl-tick" });
      const middle = clamp(place, half, end - start + KNOB_PX - half);
      const label = mark(g, "text", "label", { x: middle, y: 15, "text-anchor": "middle", class: "fl-soft" }, text);
      tickLabels.push([label, start - KNOB_PX / 2 + middle - half]);
    });
  }
  // A new view, width or reveal.
  function draw(width) {
    if (!timeline || panel.view.error || panel.incomplete) return;
    const wanted = timeline.speeds();
    if (speeds !== `${wanted}`) select.replaceChildren(...wanted.map(([text], i) => html("option", { value: i }, text)));
    speeds = `${wanted}`;
    at = Math.min(at ?? timeline.usual?.() ?? 1, wanted.length - 1);
    select.value = String(at);
    setAttributes(range, { min: timeline.start, max: Math.max(timeline.end, timeline.start + 1e-6) });
    const [left, right] = margins();
    setAttributes(node, { style: `--fl-left: ${left}px; --fl-right: ${right}px` });
    node.classList.toggle("fl-time-open", timeline.last !== undefined || Boolean(picture.openAxis && panel.simple));
    node.classList.toggle("fl-time-unused", panel.views.now.view?.cursor === false);
    drawAxis(width);
    update();
  }
  function update() {
    if (!timeline || panel.view.error || panel.incomplete) return;
    const { start, end, time } = timeline;
    panel.guide.follow();
    if (panel.guide.playing) return;  // the bar's controls are hidden
    range.value = time;
    const text = timeline.clock();
    setText(clock, text);
    // The clock and the speed share a line with the ticks, which give way to them.
    const taken = panel.ctx.narrow || panel.simple ? -Infinity : widthOf(text.replace(/\d/g, "0"), 600) + widthOf(select.selectedOptions[0]?.text ?? "") + 12;
    for (const [label, from] of tickLabels) setAttributes(label, { display: from < taken ? "none" : null });
    range.setAttribute("aria-valuetext", timeline.spoken?.() ?? text);
    range.style.setProperty("--fl-share", `${round(((time - start) / (end - start || 1)) * 100)}%`);
    const playing = Boolean(panel.player?.playing);
    if (node.flPlaying !== playing) play.flIcon(playing ? "pause" : "play", playing ? labels.pause : labels.play);
    node.flPlaying = playing;
  }
  // The line in the picture above the knob; `view.cursor` is false, or from where to where it goes down.
  function cursor({ svg, view }) {
    if (!timeline || view.cursor === false) return;
    const at_ = round(scaleFor(panel.ctx.width)(timeline.time));
    const [top, bottom] = view.cursor?.(panel.view, panel.ctx) ?? [0, panel.ctx.height];
    // Guided playback uncovers the run as it goes.
    const ahead = panel.ctx.step && !panel.guide.finished && timeline.time < timeline.end;
    mark(svg, "rect", "time-veil", { x: at_, y: top, width: ahead ? Math.max(0, x.range[1] + 4 - at_) : 0, height: bottom - top, class: "fl-veil fl-answer" });
    mark(svg, "line", "time-cursor", { x1: at_, x2: at_, y1: top, y2: bottom, class: "fl-cursor fl-answer" });
  }
  // Whoever presses the ground of the picture moves the cursor there, and goes on by dragging.
  function press(event, view) {
    if (!timeline || view.cursor === false || !panel.revealed || event.button !== 0 || event.target.closest("[role=button], [role=slider]")) return;
    const svg = event.currentTarget;
    const [start] = placeIn(svg, event);
    if (start < x.range[0] - KNOB_PX / 2) return;
    const go = (place) => {
      panel.player.pause();
      timeline.seek(clamp(x.invert(place), timeline.start, timeline.end));
    };
    if (event.pointerType !== "touch") go(start);
    followPress(svg, event, { drag: go, tap: () => go(start) });
  }
  return { node, draw, update, cursor, press, scaleFor: timeline ? scaleFor : () => null, speed: () => timeline.speeds()[at][1] };
}

// Moves the time cursor in the browser alone, and only while the panel is in sight.
export function makePlayer(panel, timeline) {
  let frame = null;
  let before = null;
  let visible = true;
  const seen = new IntersectionObserver((entries) => { visible = entries.at(-1).isIntersecting; before = null; });
  seen.observe(panel.root);

  function run(now) {
    frame = requestAnimationFrame(run);
    before ??= now;
    const passed = now - before;
    if (!visible || (panel.ctx.reduced && passed < STILL_STEP_MS)) return;
    before = now;
    if (panel.ctx.reduced) timeline.step(1, true);
    else timeline.seek(Math.min(last(), timeline.time + (passed / 1000) * panel.timeBar.speed()), true);
    if (timeline.time >= last()) pause();
  }
  const last = () => timeline.last ?? timeline.end;
  function play() {
    if (frame !== null) return;
    panel.guide.stop();
    if (timeline.time >= last() - 1e-9) timeline.seek(timeline.start);
    before = null;
    frame = requestAnimationFrame(run);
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
    step(direction) { pause(); timeline.step(direction); },
    close() { pause(); seen.disconnect(); },
  };
}
