// The shell of every panel. It opens with the question, the first view, and a caption (guide.js). Explore replaces the
// caption with the controls, the other views, and the time bar.
//
// A topic's `picture.js` exports `picture`, or a factory if it keeps state, because a notebook may show a panel twice.
// A picture is either a single view or has several in `views`, with their titles in `spec.views`. A view has:
//
//   height                     px, or a function of (width, view, ctx); views.js says how much room it then gets
//   draw(view, ctx)            updates the drawing after new data, a resize, or the reveal
//   tick(view, ctx)            optional: updates what depends on the time cursor
//   make(host, ctx)            optional: called once, to add HTML, whose height in a wide panel is `around` px
//   width(available, ctx)      optional: the drawing's width, if it doesn't fill the available width
//   empty(view, ctx)           optional: true if there's nothing to show, which hides the view's tab
//   cursor                     optional: false if time doesn't run left to right, or (view, ctx) => [top, bottom]
//
// The picture as a whole may also have:
//   actions(view, ctx)         buttons in the rail (controls.js)
//   left, right                the time axis's margins: px, or functions of (width, ctx)
//   openAxis                   true to show the time axis before the prediction, if its length gives nothing away
//   timeline(panel)            a custom timeline (time.js)
//   signs(host, ctx)           fills the "?" dialog with a legend and keyboard shortcuts
//   receive(view, spec)        converts Python's view to the form that `draw` takes. Returns null if the view is a
//                              patch to data that this browser lacks, and the shell then asks again.
//   have(view)                 the ID of the view's data, sent with each request so that Python can send a patch
//   prepare(view, ctx)         computes what the views and the time bar share, before each draw
//   restart(ctx)               called after a scenario is chosen or reset
//   revealed(ctx)              called after the prediction
//   build(panel), close(panel) called when the panel is created and when it's removed
//   mount(model, el)           replaces this shell altogether, and returns the function that closes the panel
//
// ctx: svg, width, height, params, view, spec, words, revealed, time, reduced, x (the scale of the time axis),
//   narrow            true if less than 600 px is available, as on a phone. The panel then has the class `fl-narrow`.
//   simple            true while Explore is off. The panel then has the class `fl-simple`.
//   step              the current step of guided playback, or null; the last has `final`. `arrived`: its time has come.
//   grow(bottom)      in a narrow panel, make the drawing at least this tall: for text that wraps. Call it from `draw`.
//   set(name, value)  change a control     seek(t)  move the time cursor     id(name)  an id unique to this panel
//   add(step)         append to `params.steps`     redraw()  redraw without asking Python
//   question()        the current question     asked()  its name
//   ask()             reset the prediction and ask the question again
//   number(x, digits) a number in the learner's language     say(text, values) a text with its {placeholders} filled in
//   If `text` came from Python's `plural_forms`, `say` picks the form for the number `values.n` and formats it.

import { panelRoot } from "./dom.js";
import { clamp, fill, html, isNarrow, same } from "./drawing.js";
import { makeActions, makeControls, symbolButton } from "./controls.js";
import { makeFullScreen } from "./fullscreen.js";
import { Guide } from "./guide.js";
import { makeLink } from "./link.js";
import { makeFoot, makeSheet, SEED_MAX } from "./share.js";
import { makeHead } from "./question.js";
import { makePlayer, makeTimeBar, secondsOf } from "./time.js";
import { makeNote, makeViews } from "./views.js";

const LOCAL_DEBOUNCE_MS = 300;  // how long a `local` control must rest before Python gets its value

// A request without its bookkeeping: the controls' values.
export const valuesOf = ({ seq: _seq, have: _have, ...values }) => values;

class FaultlabPanel {
  constructor(model, el, picture) {
    this.model = model;
    this.picture = picture;
    this.spec = model.get("spec");
    this.labels = this.spec.labels;
    // A panel may have its own copy of this module, so the counter has to be global.
    this.serial = globalThis.faultlabPanels = (globalThis.faultlabPanels ?? 0) + 1;
    this.params = valuesOf(model.get("params"));
    const view = model.get("view");
    this.view = this.decode(view) ?? { seq: view.seq, error: null };
    this.needsFullView = this.view.error === null;  // the first view was a patch that couldn't be applied
    this.time = 0;
    this.prediction = null;
    this.revealed = Boolean(this.spec.reveal) || !this.spec.question;
    this.revealedFor = this.revealed ? this.scenarioKey() : null;  // the settings that the prediction was made for
    this.simple = true;
    this.preset = this.matchingPreset();
    this.asked = this.preset?.question ?? this.spec.question;
    this.start = { ...this.params };
    this.startRevealed = this.revealed;
    this.width = 606;  // until there's a layout to measure
    this.ctx = this.makeContext();
    this.build(el);
    this.link = makeLink(model, {
      onView: (view) => this.onView(view),
      onSlow: () => this.status(this.labels.waiting),
      onLost: () => this.showError({ error: this.labels.no_kernel }),
      envelope: () => (picture.have ? { have: picture.have(this.view) } : {}),
    });
    model.on("change:params", this.onParams);
    if (this.view.error) this.showError(this.view);
    else if (this.view.notice) this.status(this.view.notice, true);
    this.time = this.restingTime();
    this.redraw();
    this.settle();
    this.resultPending = this.revealed && !this.guide.finished;
    if (this.needsFullView) this.link.ask(this.params);
    if (this.spec.autoplay && this.drawable) this.autoplay();
  }

  // Plays from the first step. With reduced motion, it shows the last one instead.
  autoplay() {
    this.guide.show(this.ctx.reduced ? undefined : -1);
    if (!this.ctx.reduced) this.guide.play();
  }

  // Python may send a patch. Returns the full view, or null if the patch can't be applied.
  decode(view) { return view.error || !this.picture.receive ? view : this.picture.receive(view, this.spec); }

  id(name) { return `fl-${this.serial}-${name}`; }

  makeContext() {
    const panel = this;
    const locale = this.spec.language;
    const motion = window.matchMedia("(prefers-reduced-motion: reduce)");
    const formats = new Map();
    const plurals = new Intl.PluralRules(locale);
    return {
      spec: this.spec, words: this.spec.words,
      get params() { return panel.params; },
      get view() { return panel.view; },
      get revealed() { return panel.revealed; },
      get time() { return panel.time; },
      get narrow() { return isNarrow(panel.width); },
      get simple() { return panel.simple; },
      get step() { return panel.simple ? panel.guide.step : null; },
      get arrived() { return panel.guide.arrived; },
      get reduced() { return motion.matches; },
      get x() { return panel.timeBar.scaleFor(this.width); },
      set: (name, value, options) => panel.set(name, value, options),
      add: (step) => panel.set("steps", [...panel.params.steps, step]),
      ask: () => panel.askAgain(),
      question: () => panel.question(),
      asked: () => panel.question()?.name,
      redraw: () => panel.redraw(),
      grow: (bottom) => panel.views.grow(bottom),
      seek(time) {
        panel.player?.pause();
        panel.timeline.seek(time);
      },
      id: (name) => panel.id(name),
      say(text, values) {
        if (typeof text === "string") return fill(text, values);
        return fill(text[plurals.select(values.n)] ?? text.other, { ...values, n: panel.ctx.number(values.n, 3) });
      },
      number(value, digits = 0, fixed = false) {
        const key = `${digits}${fixed}`;
        const options = { maximumFractionDigits: digits, minimumFractionDigits: fixed ? digits : 0 };
        if (!formats.has(key)) formats.set(key, new Intl.NumberFormat(locale, options));
        return formats.get(key).format(value);
      },
    };
  }

  build(el) {
    const { picture, spec } = this;
    this.root = panelRoot(`fl-simple fl-${spec.topic}${spec.recorded ? " fl-recorded" : ""}`, spec);
    this.root.faultlab = this;  // for tests and for debugging in the browser's console
    this.guide = new Guide(this);
    this.timeline = picture.timeline?.(this) ?? (spec.time ? secondsOf(this) : null);
    this.timeBar = makeTimeBar(this, this.timeline);
    this.fullScreen = makeFullScreen(this, el);
    this.head = makeHead(this);
    this.controls = makeControls(this);
    this.actions = makeActions(this);
    this.foot = makeFoot(this);
    this.views = makeViews(this);
    this.note = makeNote(this);
    this.rail = html("aside", { class: "fl-rail" }, this.controls.node, this.actions.node, this.foot.node);
    const signs = picture.signs && this.makeLegendDialog();
    const bar = html("div", { class: "fl-bar" }, this.views.tabs, signs?.opener);
    const sheets = [this.foot.sheet, signs?.sheet];
    this.main = html("div", { class: "fl-main" }, bar, this.note.node, this.views.node, this.timeBar.node, ...sheets);
    this.body = html("div", { class: "fl-body" }, this.rail, this.main);
    this.root.append(this.head.node, this.body, this.guide.node);
    el.replaceChildren(this.root);
    this.player = this.timeline ? makePlayer(this, this.timeline) : null;
    picture.build?.(this);
    this.watchWidth();
  }

  makeLegendDialog() {
    const host = html("div");
    this.picture.signs(host, this.ctx);
    const sheet = makeSheet(this, this.labels.signs, host);
    const open = (event) => sheet.open(event.currentTarget);
    const opener = symbolButton("?", this.labels.signs, open, { class: "fl-close", "data-action": "signs" });
    return { opener, sheet: sheet.node };
  }

  watchWidth() {
    this.width = this.availableWidth() || this.width;
    this.resizeObserver = new ResizeObserver(() => this.fit());
    // A redraw resizes `main`. Browsers report that as a ResizeObserver loop, unless a shallower element resized first.
    const ruler = html("div");
    this.root.prepend(ruler);
    for (const node of [ruler, this.main]) this.resizeObserver.observe(node);
  }

  availableWidth() { return Math.round(this.views.node.clientWidth); }

  fit() {
    const width = this.availableWidth();
    if (!width) return;
    if (width !== this.width) {
      this.width = width;
      this.body.style.minHeight = "";
      this.holdHeights(false);
      this.draw();
    }
    // Under Explore, a wide panel keeps its height, so nothing jumps when the rail gets shorter.
    if (!this.ctx.narrow && !this.simple) this.body.style.minHeight = getComputedStyle(this.body).height;
  }

  // In a narrow panel the controls follow the picture, for the keyboard and screen readers too.
  placeRail() {
    const { narrow } = this.ctx;
    if (this.root.classList.contains("fl-narrow") === narrow) return;
    this.root.classList.toggle("fl-narrow", narrow);
    if (narrow) this.body.append(this.rail);
    else this.body.prepend(this.rail);
  }

  // In a narrow panel, if the text above the picture shrank, a slider would move from under the finger.
  holdHeights(hold) {
    const isHeld = hold && this.ctx.narrow;
    for (const { node } of [this.head, this.note]) node.style.minHeight = isHeld ? `${node.offsetHeight}px` : "";
  }

  explore(on) {
    this.pause();
    this.simple = !on;
    this.root.classList.toggle("fl-simple", this.simple);
    this.body.style.minHeight = "";
    this.holdHeights(false);
    this.views.remeasure();
    this.width = this.availableWidth() || this.width;
    this.redraw();
    if (on && this.spec.time) this.seek(this.restingTime());
    this.settle();
  }

  pause() {
    this.guide.stop();
    this.player?.pause();
  }

  // Shows the last available step, unless the timeline has positioned its own cursor.
  settle() {
    if (!this.simple || !this.drawable) return;
    if (!this.timeline?.placed) return this.guide.show();
    this.guide.follow(true);
    this.draw();
  }

  // Reveals the result, and plays the steps that lead to it.
  predict(prediction) {
    const setupSteps = this.guide.steps.length;
    this.root.classList.add("fl-predicted");
    this.reveal(prediction);
    if (!this.simple || !this.drawable) return;
    this.guide.show(setupSteps - 1);
    this.guide.play();
  }

  // With `fork`, the change takes effect at the cursor, so guided playback continues from there.
  set(name, value, { fork = false } = {}) {
    if (same(this.params[name], value)) return;
    if (this.spec.recorded) return this.status(this.labels.recorded);
    this.forked = fork;
    this.intervened ||= fork;  // the learner has altered the run since the question was asked
    this.holdHeights(true);
    this.params = { ...this.params, [name]: value };
    if (this.preset && !this.matches(this.preset)) this.preset = null;
    clearTimeout(this.debounceTimer);
    const isLocal = this.controlsByName().get(name)?.local;
    // Python can compute while the controls update.
    if (!isLocal) this.link.ask(this.params);
    this.showValues();
    if (!isLocal) return;
    // A local control needs no new data. Python gets the value after a pause, to update the numbers and the summary.
    this.draw();
    this.debounceTimer = setTimeout(() => this.link.ask(this.params), LOCAL_DEBOUNCE_MS);
  }

  showValues() {
    this.controls.show(this.params);
    const showsFeatured = this.simple && this.revealed && !this.spec.recorded;
    const featured = this.view.featured ?? this.spec.featured;
    this.controls.feature(showsFeatured ? featured : null, this.guide.featured);
    this.actions.update();
    this.rail.hidden = [...this.rail.children].every((child) => child.hidden);
    this.head.update();
    this.note.update();
    this.foot.update();
  }

  replace(params) {
    this.params = { ...params };
    this.preset = this.matchingPreset();
    this.startsNewRun = true;  // for `onView`
    this.forked = false;
    this.controls.show(this.params);
    this.link.ask(this.params);
  }

  choosePreset(preset) { this.startOver({ ...this.defaults(), ...preset.params }, preset); }
  reset() { this.startOver(this.start); }

  startOver(params, preset) {
    this.pause();
    this.replace(params);
    if (preset) this.preset = preset;
    this.askAgain();
  }

  askAgain() {
    this.root.classList.remove("fl-predicted");
    this.intervened = false;
    delete this.guide.node.dataset.played;
    this.guide.node.style.minHeight = "";
    this.holdHeights(false);
    this.asked = this.preset?.question ?? this.spec.question;
    this.prediction = null;
    this.revealed = this.startRevealed;
    this.revealedFor = null;
    this.redraw();
  }

  reveal(prediction) {
    this.prediction = prediction;
    this.revealed = true;
    this.revealedFor = this.scenarioKey();
    this.firstAnswer = this.outcome().answer;
    this.redraw();
    this.picture.revealed?.(this.ctx);
    this.settle();
    this.root.dispatchEvent(new CustomEvent("faultlab-reveal", { bubbles: true }));
    this.resultPending = true;
    queueMicrotask(() => this.announceResult());
  }

  // The page unfolds the chapter's explanation on this event, so it waits until playback has reached the result.
  announceResult() {
    if (!this.resultPending || !this.revealed || (this.simple && !this.guide.finished)) return;
    this.resultPending = false;
    this.root.dispatchEvent(new CustomEvent("faultlab-result", { bubbles: true }));
  }

  seek(time) {
    this.time = clamp(time, 0, this.timeEnd());
    this.timeBar.update();
    if (this.drawable) this.views.tick();
  }

  onView(response) {
    this.status("");
    if (response.error) return this.showError(response);
    const view = this.decode(response);
    if (!view) return this.link.ask(this.params);
    // A panel that keeps computing sends new views by itself, and those don't interrupt guided playback.
    const isNewRun = this.startsNewRun || this.needsFullView || this.shownScenario !== this.scenarioKey();
    const shouldSettle = isNewRun || this.guide.finished;
    this.shownScenario = this.scenarioKey();
    this.view = view;
    this.needsFullView = false;
    this.root.classList.remove("fl-stale");
    if (this.startsNewRun) {
      this.time = this.restingTime();
      this.picture.restart?.(this.ctx);
      if (this.ctx.narrow || this.simple) this.views.remeasure();
    }
    this.startsNewRun = false;
    this.time = Math.min(this.time, this.timeEnd());
    this.redraw();
    if (this.forked && this.simple) {
      this.guide.follow(true);
      if (!this.guide.finished) this.guide.play();
    } else if (shouldSettle) this.settle();
    this.forked = false;
    if (view.notice) this.status(view.notice, true);
  }

  showError(view) {
    this.root.classList.add("fl-stale");
    this.status(view.error, true);
  }

  onParams = () => {
    const params = valuesOf(this.model.get("params"));
    if (this.link.busy || same(params, this.params)) return;
    this.params = params;
    this.preset = this.matchingPreset();
    this.redraw();
  };

  status(text, isError = false) { this.note.showStatus(text, isError); }

  // The question doesn't change with the controls, but its answer comes from the latest view.
  question() { return this.asked; }
  outcome() { return this.view.answers?.[this.asked?.name] ?? {}; }
  controlsByName() {
    const seed = { name: "seed", kind: "slider", min: 0, max: SEED_MAX, step: 1 };
    return new Map([...this.spec.controls.map((control) => [control.name, control]), ["seed", seed]]);
  }
  defaults() {
    return { ...Object.fromEntries(this.spec.controls.map(({ name, value }) => [name, value])), seed: this.spec.seed };
  }
  matchingPreset() { return this.spec.presets.find((preset) => this.matches(preset)) ?? null; }
  matches(preset) {
    const wanted = { ...this.defaults(), ...preset.params };
    return Object.entries(wanted).every(([name, value]) => name === "seed" || same(this.params[name], value));
  }
  get drawable() { return !this.view.error && !this.needsFullView; }
  scenarioKey() { return JSON.stringify(this.params); }
  timeEnd() { return this.view.time_end_s ?? this.spec.time?.end_s ?? 0; }
  restingTime() { return this.view.rest_s ?? this.timeEnd(); }

  prepare() {
    if (!this.drawable) return;
    this.picture.prepare?.(this.view, this.ctx);
    this.guide.load();
  }

  redraw() {
    this.prepare();
    this.root.classList.toggle("fl-hidden-answer", !this.revealed);
    this.views.update();
    this.showValues();
    this.draw();
  }

  draw() {
    this.placeRail();
    if (!this.drawable) return;
    this.prepare();
    this.guide.update();
    this.views.draw(this.width);
    this.root.dataset.seq = this.view.seq;
  }

  close() {
    clearTimeout(this.debounceTimer);
    this.guide.stop();
    this.player?.close();
    this.picture.close?.(this);
    this.fullScreen.close();
    this.resizeObserver.disconnect();
    this.link.close();
    this.model.off("change:params", this.onParams);
  }
}

export function mountPanel(model, el, picture) {
  if (picture.mount) return picture.mount(model, el);
  const panel = new FaultlabPanel(model, el, typeof picture === "function" ? picture() : picture);
  return () => panel.close();
}
