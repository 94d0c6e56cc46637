// The drill's state and its clock. It replaces the kit's shell, because it has no prediction and no scenarios.

import { merge, panelRoot } from "../kit/dom.js";
import { isNarrow } from "../kit/drawing.js";
import { makeLink } from "../kit/link.js";
import { timeAt } from "./chart.js";
import { makeFormats, minutes } from "./format.js";
import { layout } from "./layout.js";
import { markPlayed, nextLevel, playedKinds, saveRun, savedRun } from "./progress.js";
import { codeFor, isDrillsPage, isOnSite, linkTo, readLink, showInAddress } from "./sharing.js";

const REAL_MS_PER_STEP = 2000;
const REAL_MS_PER_FAST_STEP = 250;
const UNMEASURED_WIDTH_PX = 846;

class Drill {
  // The request that's sent to Python, or null before the drill starts.
  state = null;
  commandToConfirm = null;
  #hoveredS = null;
  #pinnedS = null;
  isResuming = false;
  isPlaying = false;
  isFast = false;
  #isOnScreen = true;
  #timer = null;
  status = "";
  shareNote = "";

  constructor(model, host) {
    this.spec = model.get("spec");
    this.words = this.spec.words;
    this.labels = this.spec.labels;
    this.formats = makeFormats(this.spec);
    this.view = this.openingView = model.get("view");
    // After a reload, a notebook's kernel still has the run.
    const { seq: _seq, ...saved } = model.get("params");
    if ("elapsed_s" in this.view) this.state = saved;

    this.root = panelRoot("fl-oncall", this.spec);
    this.root.faultlab = this;
    host.replaceChildren(this.root);
    this.link = makeLink(model, {
      onView: (view) => this.#receive(view),
      onSlow: () => this.#showStatus(model.starting ? this.words.starting : this.labels.waiting),
      onLost: () => this.#showStatus(this.labels.no_kernel),
    });
    this.resizeObserver = new ResizeObserver(() => {
      if (this.root.clientWidth !== this.width) requestAnimationFrame(() => this.fit());
    });
    this.viewObserver = new IntersectionObserver((entries) => { this.#isOnScreen = entries.at(-1).isIntersecting; });
    for (const observer of [this.resizeObserver, this.viewObserver]) observer.observe(this.root);
    for (const type of ["pointermove", "pointerleave", "click"]) this.root.addEventListener(type, this.#onPointer);
    addEventListener("hashchange", this.#followLink);
    if (!this.#resume()) this.#followLink();
    this.fit();
  }

  // Brings back the run that this tab had before a reload, paused, unless the address now asks for another one.
  #resume() {
    const run = savedRun(this.spec);
    if (this.state || !Array.isArray(run?.actions)) return false;
    // A reader who follows a link to another page has already seen this debrief.
    const isDebriefed = run.elapsed_s >= this.spec.end_s && run.guess !== null;
    const isNewVisit = performance.getEntriesByType("navigation")[0]?.type === "navigate";
    if (isDebriefed && isNewVisit && !isDrillsPage()) return false;
    const link = isOnSite(this.root) && readLink();
    const ownLink = linkTo(run.is_shared ? run : { ...run, actions: [] });
    if (link ? linkTo(link) !== ownLink : run.is_shared) return false;
    this.isResuming = true;
    this.update(run);
    return true;
  }

  get isNarrow() { return isNarrow(this.width); }
  get stepMs() { return this.isFast ? REAL_MS_PER_FAST_STEP : REAL_MS_PER_STEP; }
  get isOver() { return this.state.elapsed_s >= this.spec.end_s; }

  // The time that every graph shows its values for, or null for now.
  get cursorS() { return this.#hoveredS ?? this.#pinnedS; }

  get shareText() {
    const run = { ...this.state, actions: this.isOver ? this.state.actions : [] };
    return isOnSite(this.root) ? linkTo(run) : codeFor(run, this.spec.file);
  }

  get offeredDrill() {
    const { drill, seed, is_random: isRandom, actions } = this.spec;
    return this.linkedDrill ?? { drill, seed: isRandom ? null : seed, actions };
  }

  #followLink = () => {
    const linkedDrill = isOnSite(this.root) && readLink();
    if (!linkedDrill) return;
    this.linkedDrill = linkedDrill;
    this.#backToBriefing();
    this.fit();
    this.root.scrollIntoView({ block: "center" });
  };

  // Without a `seed`, picks one at random. With `actions`, goes straight to the debrief of that shared run.
  start(drill, { seed = null, actions = null } = {}) {
    const avoid = seed === null ? playedKinds(this.spec) : [];
    seed ??= 1 + Math.floor(Math.random() * this.spec.seed_max);
    const screen = { component: "gateway", split: "", tab: "graphs", query: "", range_s: 0, pinned: null };
    this.state = { drill, seed, avoid, elapsed_s: 0, actions: [], written: [], ...screen };
    // The guided drill's clock waits for the first action, so that reading the hints costs nothing.
    this.isPlaying = drill !== "guided";
    this.isFast = false;
    this.shareNote = "";
    this.#pinnedS = null;
    this.needsFocus = true;
    if (actions) this.end({ actions, is_shared: true, guess: "" });
    else this.update({});
  }

  startNext() { this.start(nextLevel(this.spec, this.state?.drill)); }

  chooseLevel() {
    this.linkedDrill = null;
    this.#backToBriefing();
    showInAddress(null);
    this.fit();
    this.#takeFocus();
  }

  sendMessage(topic) {
    const { written, elapsed_s: elapsedS } = this.state;
    const isRepeat = written.some(([atS, other]) => atS === elapsedS && other === topic);
    if (!this.isOver && !isRepeat) this.update({ written: [...written, [elapsedS, topic]] });
  }

  #backToBriefing() {
    this.state = null;
    this.isResuming = false;
    this.view = this.openingView;
    saveRun(this.spec, null);
  }

  update(changes) {
    this.state = { ...this.state, ...changes };
    this.link.ask(this.state);
    this.fit();
  }

  select(component) {
    this.commandToConfirm = null;
    this.update({ component, tab: "graphs" });
  }

  askToConfirm(command) {
    this.commandToConfirm = command;
    this.fit();
  }

  diagnose(kind) {
    this.needsFocus = true;
    this.update({ guess: kind });
  }

  #onPointer = (event) => {
    const previousS = this.cursorS;
    const timeS = event.type === "pointerleave" ? null : timeAt(event);
    const stepS = timeS < this.spec.step_s / 2 ? this.spec.history_step_s : this.spec.step_s;
    const snappedS = timeS === null ? null : Math.round(timeS / stepS) * stepS;
    // Pointing at the future means now.
    this.#hoveredS = snappedS > this.view.now_s ? null : snappedS;
    const isGraphClick = event.type === "click" && timeS !== null;
    if (isGraphClick) this.#pinnedS = this.#pinnedS === this.#hoveredS ? null : this.#hoveredS;
    if (event.pointerType === "touch") this.#hoveredS = null;
    if (this.cursorS !== previousS) this.fit();
  };

  act(command) {
    const { actions, elapsed_s: elapsedS, drill, tab } = this.state;
    // Until Python replies, the button still looks available, so a double click would count twice.
    const unacknowledged = actions.slice(this.view.actions.length);
    if (this.isOver || unacknowledged.some((line) => line.endsWith(` ${command}`))) return;
    this.commandToConfirm = null;
    this.isPlaying ||= drill === "guided";
    this.update({ actions: [...actions, `${minutes(elapsedS)} ${command}`], tab: drill === "guided" ? "graphs" : tab });
  }

  end(changes = {}) {
    this.needsFocus = true;
    this.#pinnedS = null;
    this.commandToConfirm = null;
    // The guided drill has named its cause already.
    const guess = this.state.drill === "guided" ? "" : null;  // null asks for a diagnosis, and "" skips that
    const request = { elapsed_s: this.spec.end_s, tab: "debrief", guess };
    this.update({ ...request, ...changes });
  }

  play(isPlaying, { isFast = false } = {}) {
    this.isPlaying = isPlaying;
    this.isFast = isFast;
    clearTimeout(this.#timer);
    this.#timer = null;
    this.#schedule();
    this.fit();
  }

  get isRunning() { return this.isPlaying && this.state !== null && !this.isOver; }

  #schedule() {
    if (this.#timer || !this.isRunning) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      // The clock waits for Python, and for a learner who's looking elsewhere.
      if (this.isRunning && !this.link.busy && this.#isOnScreen && !document.hidden) this.#step();
      this.#schedule();
    }, this.stepMs);
  }

  #step() {
    const elapsedS = this.state.elapsed_s + this.spec.step_s;
    if (elapsedS >= this.spec.end_s) this.end();
    else this.update({ elapsed_s: elapsedS });
  }

  async share() {
    const text = this.shareText;
    try {
      await navigator.clipboard.writeText(text);
      this.shareNote = this.labels.copied;
    } catch {
      this.shareNote = text;
    }
    this.fit();
  }

  #receive(view) {
    if (!this.state) return;
    if (view.error) {
      this.isPlaying = false;
      if (!("elapsed_s" in this.view)) this.#backToBriefing();
      const problem = this.linkedDrill && !this.state ? `${this.words.bad_link} ${view.error}` : view.error;
      // A broken link shouldn't keep the page's own drill out of reach.
      this.linkedDrill = null;
      return this.#showStatus(problem);
    }
    // Python may have moved on to a seed with a kind of incident that hasn't been played.
    if (view.asked_seed === this.state.seed) this.state = { ...this.state, seed: view.seed, avoid: [] };
    if (view.seed !== this.state.seed) return;  // a late reply about the previous run
    if (!this.state.is_shared) {
      if (this.needsFocus && !this.isOver) showInAddress(this.state);
      if (view.debrief && this.isOver) markPlayed(this.spec, view.debrief.kind);
    }
    saveRun(this.spec, this.state);
    this.view = view;
    this.status = "";
    this.#schedule();
    this.fit();
    if (this.needsFocus) this.#takeFocus();
  }

  // The button that was pressed is gone, and the panel's height has changed, so the learner would lose their place.
  #takeFocus() {
    this.needsFocus = false;
    const first = this.root.querySelector('.fl-tab, [data-action="play"], [data-action="guess"], [data-action="start"]');
    first.focus({ preventScroll: true });
    const { top, bottom } = this.root.getBoundingClientRect();
    if (top >= 0 && bottom <= innerHeight) return;
    this.root.scrollIntoView({ block: bottom - top > innerHeight || top < 0 ? "start" : "nearest" });
  }

  #showStatus(status) {
    this.status = status;
    this.fit();
  }

  // Attributes that name a control, and highlight it if the guided drill's hint points at it.
  controlId(name) { return { "data-action": name.trim(), "data-hinted": this.view.hint?.target === name }; }

  fit() {
    this.width = this.root.clientWidth || this.width || UNMEASURED_WIDTH_PX;
    merge(this.root, layout(this));
    this.root.classList.toggle("fl-narrow", this.isNarrow);
    this.root.dataset.seq = this.view.seq;
  }

  close() {
    clearTimeout(this.#timer);
    this.link.close();
    for (const observer of [this.resizeObserver, this.viewObserver]) observer.disconnect();
    removeEventListener("hashchange", this.#followLink);
  }
}

export const picture = {
  mount(model, host) {
    const drill = new Drill(model, host);
    return () => drill.close();
  },
};
