// Guided playback: the caption under the picture, the progress bar, and the Play button. `guide.py` describes a step.
// After the reveal, a final step gives the result and the takeaway. A view without a question or a scenario can
// supply `reading`, `conclusion`, and `takeaway`. An empty conclusion makes its last step the final one.

import { button } from "./controls.js";
import { clamp, html, marks, mark, placeIn, setAttributes, setText, unbroken } from "./drawing.js";

const SKIP_MS = 1200;  // the default time to fast-forward to a step's `since`
const FRAME_MAX_MS = 250;  // a longer gap between frames counts as this long
const TRAVEL_MS = 2200;  // the default time to play the rest of the step
const HOLD_MIN_MS = 800;  // how long the picture rests once a step has landed, besides the time to read its caption
const READING_MS_PER_CHAR = 22;
const HIGHLIGHT_MARGIN_PX = 4;
// On a phone, this many finger-sized buttons fit beside Play: the previous, current, next, and last steps.
const STEP_BUTTONS_MAX = { wide: 12, narrow: 4 };

// Merges boxes that nearly touch, so that they share one outline.
function mergeNearby(boxes) {
  const merged = [];
  for (const { left, top, right, bottom } of boxes) {
    const gapTo = (box) => Math.max(left - box.right, box.left - right, top - box.bottom, box.top - bottom);
    const neighbor = merged.find((box) => gapTo(box) < 4 * HIGHLIGHT_MARGIN_PX);
    if (neighbor) {
      neighbor.left = Math.min(left, neighbor.left);
      neighbor.top = Math.min(top, neighbor.top);
      neighbor.right = Math.max(right, neighbor.right);
      neighbor.bottom = Math.max(bottom, neighbor.bottom);
    } else merged.push({ left, top, right, bottom });
  }
  return merged;
}

// How a step plays from the time `from`: fast-forward up to `slowFrom`, and then slowly.
function paceOf({ at, since, skip_ms = SKIP_MS, travel_ms = TRAVEL_MS }, from) {
  const slowFrom = Math.max(from, since ?? from);
  const skipMs = slowFrom > from ? skip_ms : 0;
  const travelMs = at > slowFrom ? travel_ms : 0;
  return { slowFrom, skipMs, travelMs, movingMs: skipMs + travelMs };
}

// The time until the CSS animations and transitions inside `node` end.
function animationMs(node) {
  const remaining = node.getAnimations({ subtree: true }).map((animation) =>
    animation.effect.getComputedTiming().endTime - animation.currentTime);
  return Math.max(0, ...remaining.filter(Number.isFinite));
}

export class Guide {
  constructor(panel) {
    Object.assign(this, { panel, steps: [], index: -1, frame: null, skipping: false, animating: false });
    this.caption = html("p", { class: "fl-caption", "aria-live": "polite" });
    const toggle = () => (this.playing ? this.stop() : this.play());
    this.button = button("", toggle, { class: "fl-guide-play", "data-action": "guide" });
    this.numbers = html("div", { class: "fl-guide-steps", role: "group", "aria-label": panel.labels.guide });
    this.featured = html("div", { class: "fl-featured", "data-prompt": panel.labels.try_it });
    this.answer = html("div", { class: "fl-guide-answer" });
    const bar = html("div", { class: "fl-guide-bar" }, this.button, this.numbers, this.featured);
    this.node = html("div", { class: "fl-guide" }, html("div", {}, this.caption, this.answer), bar);
  }

  get step() { return this.steps[this.index] ?? null; }
  get playing() { return this.frame !== null; }
  get arrived() { return !this.step || !this.panel.timeline || this.panel.timeline.time >= this.step.at - 1e-9; }
  // Without a timeline, a step arrives immediately, and lands when the picture has finished animating it.
  get landed() { return this.arrived && !this.animating; }
  get finished() { return this.index === this.steps.length - 1 && this.landed; }

  // The latest step that the picture already shows, if any. A caption must never announce what's still to come.
  get captioned() {
    if (!this.step || this.landed) return this.step;
    const { preface } = this.step;
    return preface && this.panel.timeline.time >= preface.at - 1e-9 ? preface : this.steps[this.index - 1];
  }

  // Reads the steps of the current view. Before the prediction, only those that set the scene are available.
  load() {
    const { view, timeline, revealed } = this.panel;
    const wasFinal = this.step?.final;
    const steps = timeline?.steps?.() ?? view.guide ?? [];
    const clampToEnd = (step) => ({ ...step, at: Math.min(step.at, timeline.end) });
    this.steps = timeline ? steps.map(clampToEnd).sort((a, b) => a.at - b.at) : [...steps];
    if (revealed) this.addFinalStep();
    else this.steps = this.steps.filter(({ at }) => at <= timeline?.last);
    this.index = wasFinal ? this.steps.length - 1 : Math.min(this.index, this.steps.length - 1);
  }

  addFinalStep() {
    const { panel } = this;
    const last = this.steps.at(-1);
    const answer = panel.outcome().because ?? panel.view.conclusion ?? panel.view.summary ?? "";
    // After the learner's own faults, the answer to the question may no longer describe how the run ends.
    const text = (panel.intervened && panel.view.conclusion) || answer;
    // A report replays the learner's own design without a question, and the takeaway may not hold for it.
    const takeaway = panel.view.takeaway || (panel.spec.recorded && !panel.question() ? "" : panel.preset?.watch);
    const at = last?.at ?? panel.timeline?.last ?? panel.restingTime();
    if (!text || !last?.text) this.steps.pop();  // the final step replaces it if either has no text
    this.steps.push({ ...last, key: false, final: true, text: text || last?.text || "", takeaway, at });
  }

  show(index = this.steps.length - 1) {
    this.stop();
    this.index = index;
    if (this.step) this.seek(this.step.at);
    this.panel.draw();
  }

  seek(time) {
    this.seeking = true;
    this.panel.timeline?.seek(time);
    this.time = this.panel.timeline?.time;
    this.seeking = false;
  }

  // Keeps the caption in step with a cursor that something else has moved.
  follow(force = false) {
    const { time, start } = this.panel.timeline;
    if (this.seeking || (time === this.time && !force)) return;
    this.time = time;
    const next = this.steps.findIndex(({ at }) => at >= time - 1e-9);
    this.index = next < 0 ? this.steps.length - 1 : next;
    if (time <= Math.max(start, 0)) this.index = -1;
    if (this.panel.simple) this.update();
  }

  // Plays up to the next key step. With `once` or reduced motion, it plays only one step.
  play(once = false) {
    const { timeline, ctx } = this.panel;
    // The setup's captions take the question's place, and the Pause button mustn't move.
    this.node.style.minHeight = ctx.revealed ? "" : `${this.node.offsetHeight}px`;
    this.node.dataset.played = "";
    this.stop();
    if (this.finished) this.index = -1;
    if (this.index < 0) this.seek(timeline?.start);
    if (this.arrived) this.index += 1;
    if (ctx.reduced || !this.step) return this.show(Math.min(this.index, this.steps.length - 1));
    const { at, text, key, travel_ms = 0 } = this.step;
    const from = timeline?.time ?? 0;
    const { slowFrom, skipMs, travelMs } = paceOf(this.step, from);
    const next = once || key ? null : this.steps[this.index + 1];
    // The caption stays up while the next step plays, which counts as time to read it.
    const holdMs = next && Math.max(HOLD_MIN_MS, TRAVEL_MS - paceOf(next, at).movingMs) + text.length * READING_MS_PER_CHAR;
    let movingMs = skipMs + travelMs;
    let elapsedMs = 0;
    let previousMs = null;
    const onFrame = (nowMs) => {
      this.frame = requestAnimationFrame(onFrame);
      // Playback waits while the panel is off screen or its tab is in the background.
      if (this.panel.player?.visible === false) return;
      elapsedMs += Math.min(nowMs - (previousMs ?? nowMs), FRAME_MAX_MS);
      previousMs = nowMs;
      this.skipping = elapsedMs < skipMs;
      const traveled = (at - slowFrom) * (elapsedMs - skipMs) / (travelMs || 1);
      if (this.skipping) this.seek(from + (slowFrom - from) * elapsedMs / skipMs);
      else if (!this.arrived) this.seek(elapsedMs < movingMs ? slowFrom + traveled : at);
      this.animating &&= elapsedMs < movingMs;
      if (this.captioned !== this.shown) this.update();
      if (elapsedMs < movingMs + (holdMs ?? 0)) return;
      if (next) this.play();
      else this.stop();
    };
    this.frame = requestAnimationFrame(onFrame);
    this.animating = !timeline;
    if (!skipMs && slowFrom > from) this.seek(slowFrom);
    this.panel.draw();
    if (timeline) return;
    movingMs = Math.max(travel_ms, animationMs(this.panel.views.node));
    this.animating = movingMs > 0;
    this.update();
  }

  stop() {
    if (!this.playing) return;
    cancelAnimationFrame(this.frame);
    this.frame = null;
    this.skipping = this.animating = false;
    this.update();
  }

  update() {
    const { labels, spec, view, ctx, timeline } = this.panel;
    this.shown = this.captioned;
    const { text = view.reading ?? spec.reading ?? "", takeaway, key, final } = this.shown ?? {};
    const lesson = takeaway ? ` ${takeaway}` : "";
    if (this.caption.textContent !== text + lesson) {
      this.caption.replaceChildren(...unbroken(text), lesson && " ", html("strong", {}, ...unbroken(takeaway || "")));
    }
    const keyLabel = Boolean(key && ctx.revealed) && labels.key_moment;
    const isPast = this.index > 0 && this.shown === this.steps[this.index - 1];
    setAttributes(this.caption, { "data-key": keyLabel, "data-lesson": Boolean(lesson), "data-past": isPast });
    const position = this.step && this.steps.length > 1 && `${this.index + 1}/${this.steps.length}`;
    setAttributes(this.numbers, { "data-position": position });
    if (ctx.simple) this.panel.head.update();
    let action = this.index < 0 ? "play" : "resume";
    if (this.finished) action = ctx.revealed ? "replay" : "play_setup";
    if (this.playing) action = "pause";
    setText(this.button, labels[action]);
    this.button.dataset.state = action;
    this.button.hidden = this.steps.length < (timeline ? 1 : 2);
    const isAsking = !ctx.revealed && (this.button.hidden || action === "play_setup");
    setAttributes(this.node, { "data-final": Boolean(final), "data-asking": isAsking });
    this.updateNumbers();
    this.panel.announceResult();
  }

  // A long run shows only the steps around the current one, and the last one.
  updateNumbers() {
    const { steps, numbers, index } = this;
    const countMax = STEP_BUTTONS_MAX[this.panel.ctx.narrow ? "narrow" : "wide"];
    const count = steps.length < 2 ? 0 : Math.min(steps.length, countMax);
    const first = clamp(index - Math.floor((count - 1) / 2), 0, steps.length - count);
    const choose = (chosen) => (chosen === this.index + 1 && this.arrived ? this.play(true) : this.show(chosen));
    while (numbers.childElementCount > count) numbers.lastChild.remove();
    const onClick = ({ target }) => choose(Number(target.dataset.step));
    while (numbers.childElementCount < count) numbers.append(button("", onClick, { class: null }));
    [...numbers.children].forEach((node, i) => {
      const stepIndex = i === count - 1 ? steps.length - 1 : first + i;
      const title = steps[stepIndex].final ? this.panel.labels.result : String(stepIndex + 1);
      setText(node, title);
      const current = stepIndex === index ? "step" : null;
      setAttributes(node, { "data-step": stepIndex, "aria-current": current, "data-done": stepIndex < index, title });
      node.dataset.number = stepIndex + 1;
    });
  }

  // Highlights what the caption is about, once it has happened.
  drawHighlights(svg) {
    const names = (this.arrived && this.panel.ctx.step?.spot?.match(/\S+/g)) || [];
    const targets = names.flatMap((name) => [...svg.querySelectorAll(`[data-spot~="${CSS.escape(name)}"]`)]);
    const bounds = targets.map((node) => node.getBoundingClientRect());
    const boxes = mergeNearby(bounds.filter((box) => box.width + box.height > 0));
    const margin = this.panel.ctx.narrow ? HIGHLIGHT_MARGIN_PX - 1 : HIGHLIGHT_MARGIN_PX;
    const drawOutlines = (className) => marks(svg, className, boxes, (_box, i) => `${this.index} ${i}`, (g, box) => {
      const [x, y] = placeIn(svg, { clientX: box.left - margin, clientY: box.top - margin });
      const [right, bottom] = placeIn(svg, { clientX: box.right + margin, clientY: box.bottom + margin });
      mark(g, "rect", "spot", { x, y, width: right - x, height: bottom - y, rx: 10, class: className });
    });
    drawOutlines("fl-spot");
    // The glow goes behind the picture, so that it doesn't tint anything.
    const glow = drawOutlines("fl-glow");
    if (svg.firstChild !== glow) svg.prepend(glow);
  }
}
