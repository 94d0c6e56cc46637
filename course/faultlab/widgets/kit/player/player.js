// The trace player: the message diagram, the nodes' state, the log, and the properties, all tied to one cursor.
//
// A topic that runs a protocol builds its picture on this one:
//
//   export const picture = () => playerPicture({
//     first: { run: {...} }            extra views, before the messages; the cursor then starts at the end
//     receive(view, spec)              extends a new view, whose `trace` is already decoded
//     prepare(view, ctx)               called once `ctx.player` has a new trace
//     after(view, ctx)                 extra rows for the rail, below the fault buttons
//     planned(ctx)                     extra entries for the list of faults: [{ at_s, text, remove() }]
//   });
//
// shell.js describes views. From `ctx.player`, they can read `trace` (trace.js), `index`, `pos`, `state`, `past`, and
// `value(node, field)` (a string or null), and call `seek(index)`, `seekPos(pos)`, and `selectNode(node)`.

import { clamp, fill, html } from "../drawing.js";
import { mountPanel } from "../shell.js";
import { makeCluster } from "./cluster.js";
import { faultActions, availableFaultsKey, makeSchedule, nowOf } from "./faults.js";
import { makeMessages } from "./messages.js";
import { fillSigns } from "./signs.js";
import { Axis, isSparse, defaultScale, ZOOM_STEP } from "./space.js";
import { makeFields, makeFindings } from "./states.js";
import {
  countBelow, causalPast, eventText, fieldText, GROUPS, indexAt, isInFlight, KIND, messagesBetween, nextInGroup,
  receiveTrace, roleField, stateAt,
} from "./trace.js";

const SCALE_SPEEDS = [20, 70, 200, 700, 3000];  // px per second, when time is drawn to scale
const ROW_SPEEDS = [1, 3, 10, 40, 200];  // events per second, in "rows" mode
const FULL_PLAYBACK_S = 12;
const ANNOUNCE_DELAY_MS = 250;
const MESSAGE_IDENTITY = ["from", "to", "ordinal", "copy"];  // finds a message again after a rerun changes its `number`

const stepInRows = (step) =>
  ({ ...step, since: step.events[0] - 1, at: step.events[1], preface: step.preface && stepInRows(step.preface) });

class TracePlayer {
  constructor(panel, startsAtEnd) {
    Object.assign(this, { panel, startsAtEnd });
    this.ctx = panel.ctx;
    this.spec = panel.spec.player;
    this.words = this.spec.words;
    this.trace = null;
    this.mode = "scale";  // or "rows"; space.js explains these and `pos`
    this.pos = 0;
    this.index = -1;  // the last event at or before the cursor
    this.past = null;  // that event's causal past, while it's highlighted
    this.group = "all";  // the kind of event that the log lists (GROUPS in trace.js)
    this.target = "0";  // where the next fault goes: a node's index, "network", or "message"
    this.message = null;  // the selected message
    this.isolated = new Set();  // one side of the next partition
    this.spoken = html("p", { class: "fl-unseen fl-pl-spoken", role: "status", "aria-live": "polite" });
  }

  // The timeline for the shell's time bar (time.js).
  timeline() {
    const player = this;  // the getters below have their own `this`
    const { words } = player;
    const toTick = (pos) => (player.mode === "rows" ? pos + 1 : pos);  // learners count events from 1
    return {
      get start() { return player.axis?.start ?? 0; },
      get end() { return player.axis?.end ?? 0; },
      get last() { return player.axis ? player.lastPos() : 0; },
      get time() { return player.pos; },
      get unit() { return player.mode === "rows" ? "" : player.words.time_unit; },
      seek: (pos) => player.moveCursor(pos),
      step: (direction, playing) => player.step(direction, playing),
      speeds: () => player.speeds(),
      usual: () => player.defaultSpeed(),
      clock: () => player.clock(),
      spoken: () => `${player.clock()}, ${fill(words.event_of, { i: player.index + 1, n: player.trace?.n ?? 0 })}`,
      tickText: (pos) => (player.trace?.untimed ? "" : player.ctx.number(toTick(pos), 4)),
      marks: () => player.faultMarks(),
      // A question opens at the end of its setup. An attempt at a goal, or a counterexample, opens at the conclusion.
      get placed() {
        const { startsAtEnd, ctx, view, trace, spec, index } = player;
        if (startsAtEnd || !ctx.revealed || (view.goal && trace.faults.length)) return false;
        return !(spec.start > 0 && index >= view.guide.at(-1)?.events[0]);
      },
      steps: () => player.view.guide.map(player.mode === "rows" ? stepInRows : (step) => step),
    };
  }

  get runner() { return this.panel.player; }  // the shell's playback control, which plays and pauses
  get view() { return this.panel.view; }
  // How far the cursor may go before the prediction.
  get limit() {
    const { trace, spec, ctx } = this;
    if (ctx.revealed) return Infinity;
    return this.mode === "rows" && !trace.untimed ? indexAt(trace, spec.hide_after_s) : spec.hide_after_s;
  }
  lastPos() { return Math.max(this.axis.start, Math.min(this.axis.end, this.limit)); }
  lastIndex() { return this.axis.indexAt(this.lastPos()); }
  value(node, field) { return fieldText(this.trace, this.state, node, this.trace.fields.indexOf(field)) ?? null; }

  load(trace) {
    const isFirst = this.trace === null;
    const previousTime = this.cursorTime();
    const startsOver = isFirst || this.isRestarting;
    this.trace = trace;
    this.state = null;
    this.roleField = roleField(trace, this.spec.roles);
    if (startsOver) {
      if (trace.untimed || this.view.goal || (isFirst && isSparse(trace))) this.mode = "rows";
      this.scale = defaultScale(trace);
    }
    this.axis = new Axis(trace, this.mode, this.scale);
    const isSelected = (message) => MESSAGE_IDENTITY.every((key) => message[key] === this.message[key]);
    if (this.message) this.message = trace.messages.find(isSelected) ?? null;
    if (!startsOver) this.restoreCursor(previousTime);
    else if (this.startsAtEnd) this.setCursor(this.lastPos(), this.lastIndex());
    else {
      const start = this.spec.start > 0 ? Math.min(this.spec.start, trace.n - 1) : -1;
      this.setCursor(this.axis.posOf(start), start);
    }
    this.isRestarting = false;
    this.forkAt = undefined;
    this.highlightPast(this.past !== null);
  }

  // The cursor's time in seconds, or null without a timed trace.
  cursorTime() {
    if (!this.trace || this.trace.untimed) return null;
    return this.mode === "rows" ? this.trace.at[Math.max(0, this.index)] ?? 0 : this.pos;
  }

  // After a rerun, keeps the cursor where it was, or moves it to the fault that was just added.
  restoreCursor(previousTime) {
    const { trace, forkAt } = this;
    const time = forkAt ?? previousTime;
    let index = indexAt(trace, time ?? 0);
    if (forkAt !== undefined) {
      const faultEvent = countBelow(trace.at, forkAt);
      if (trace.at[faultEvent] === forkAt) index = faultEvent;
    } else if (time === null && this.index < trace.kept) index = this.index;
    this.setCursor(this.mode === "rows" ? index : clamp(time, 0, this.axis.end), index);
  }

  // Changes the time axis. `scale` is in px per second.
  restretch(mode, scale) {
    Object.assign(this, { mode, scale });
    this.axis = new Axis(this.trace, mode, scale);
    this.setCursor(this.axis.posOf(this.index), this.index);
    this.panel.draw();
  }

  setCursor(pos, index) {
    if (index !== this.index || !this.state) this.state = stateAt(this.trace, index);
    Object.assign(this, { pos, index });
  }

  moveCursor(pos) {
    const bounded = clamp(pos, this.axis.start, this.lastPos());
    this.setCursor(bounded, this.axis.indexAt(bounded));
    if (this.past) this.highlightPast(false);
    this.refresh();
  }

  seekPos(pos) {
    this.runner.pause();
    this.moveCursor(pos);
    this.announce();
  }

  seek(index) {
    this.runner.pause();
    const bounded = clamp(index, -1, this.lastIndex());
    this.setCursor(this.axis.posOf(bounded), bounded);
    if (this.past) this.highlightPast(true);
    this.refresh();
    this.announce();
  }

  step(direction, playing = false) {
    if (!playing) return this.seek(this.index + direction);
    const next = clamp(this.index + direction, -1, this.lastIndex());
    this.setCursor(next >= this.lastIndex() ? this.lastPos() : this.axis.posOf(next), next);
    this.refresh();
  }

  jump(direction) {
    const next = nextInGroup(this.trace, this.group, this.index, direction);
    if (next !== null && next <= this.lastIndex()) this.seek(next);
  }

  highlightPast(on) { this.past = on && this.index >= 0 ? causalPast(this.trace, this.index) : null; }

  togglePast(on = this.past === null) {
    this.runner.pause();
    this.highlightPast(on);
    this.refresh();
    this.announce();
  }

  // Returns the message that this event sends, delivers, or loses, or null.
  messageAt(index) {
    const kind = this.trace.kind[index];
    if ([KIND.send, KIND.duplicate].includes(kind)) return this.trace.messageOf.get(this.trace.number[index]) ?? null;
    if (kind !== KIND.deliver && kind !== KIND.lose) return null;
    return messagesBetween(this.trace, index, index).find(({ end }) => end === index) ?? null;
  }

  select(message) {
    Object.assign(this, { message, target: "message" });
    if (isInFlight(message, this.index)) this.refresh();
    else this.seek(message.send);
  }

  selectNode(node) { this.choose({ target: String(node) }); }

  // Changes what's selected in the rail or the toolbar.
  choose(selection) {
    Object.assign(this, selection);
    this.refresh();
  }

  refresh() {
    if (!this.trace) return;
    this.panel.views.tick();
    this.panel.timeBar.update();
    // Rebuilding the buttons on every frame is too slow, so playback does it only when other faults become possible.
    const faultsKey = availableFaultsKey(this);
    if (!this.panel.simple && (!this.runner?.playing || faultsKey !== this.faultsKey)) this.panel.actions.update();
    this.faultsKey = faultsKey;
  }

  sentence(index = this.index, useLabels = false) {
    return index < 0 ? this.words.before_all : eventText(this.trace, index, this.words, useLabels);
  }

  clock(index = null) {
    if (!this.trace) return "";
    if (this.trace.untimed) return `${this.words.step_unit}\u00a0${this.trace.at[index ?? this.index] ?? 0}`;
    const seconds = index === null ? nowOf(this) : this.trace.at[index];
    return `${this.ctx.number(seconds, 3, true)}\u00a0${this.words.time_unit}`;
  }

  // Reads the current event to screen readers once the cursor stops moving.
  announce() {
    clearTimeout(this.announceTimer);
    if (this.runner.playing || this.panel.simple) return;
    const speak = () => { this.spoken.textContent = `${this.clock()}: ${this.sentence()}`; };
    this.announceTimer = setTimeout(speak, ANNOUNCE_DELAY_MS);
  }

  speeds() {
    const text = this.mode === "rows" ? this.words.per_second : this.words.times;
    const speeds = this.mode === "rows" ? ROW_SPEEDS : SCALE_SPEEDS.map((px) => px / defaultScale(this.trace));
    return speeds.map((speed) => [fill(text, { n: this.ctx.number(Number(speed.toPrecision(1)), 4) }), speed]);
  }

  // The default speed's index. A topic's own view plays in about FULL_PLAYBACK_S. Otherwise, each message is visible.
  defaultSpeed() {
    if (!this.startsAtEnd || this.mode === "rows") return 1;
    const ideal = this.axis.end / FULL_PLAYBACK_S;
    const errors = this.speeds().map(([, speed]) => Math.abs(Math.log(speed / ideal)));
    return errors.indexOf(Math.min(...errors));
  }

  faultMarks() {
    const { trace, axis, limit } = this;
    const marks = [];
    for (let i = 0; i < trace.n && axis.posOf(i) <= limit; i++) {
      if (trace.kind[i] === KIND.lose) marks.push([axis.posOf(i), "loss"]);
      else if (GROUPS.faults(trace, i)) marks.push([axis.posOf(i), "fault"]);
    }
    return marks;
  }

  zoom(factor) {
    if (this.mode === "rows") return;
    const usual = defaultScale(this.trace);
    const { n, end } = this.trace;
    // Zooming out stops when the run fits in 360 px, or when events are about 60 px apart, whichever comes first.
    const densityLimit = end ? 1200 / (n / end + 1) * 0.05 : 0;
    const scaleMin = Math.max(Math.min(usual, 360 / (end || 1)), densityLimit);
    this.restretch("scale", clamp(this.scale * factor, Math.min(usual, scaleMin), usual * 40));
  }

  onKey(event) {
    // A slider or button inside the picture may have handled the key already.
    if (event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey) return;
    if (event.target.matches("select, textarea, input")) return;
    const actions = {
      ArrowRight: () => this.step(1), ArrowLeft: () => this.step(-1),
      ArrowDown: () => this.step(1), ArrowUp: () => this.step(-1),
      Home: () => this.seek(-1), End: () => this.seekPos(this.lastPos()), n: () => this.jump(1), p: () => this.jump(-1),
      c: () => this.togglePast(), Escape: () => this.togglePast(false),
      "+": () => this.zoom(ZOOM_STEP), "-": () => this.zoom(1 / ZOOM_STEP),
    };
    if (!event.target.matches("button, summary")) actions[" "] = () => this.runner.toggle();
    if (!this.trace || !(event.key in actions)) return;
    event.preventDefault();
    event.stopPropagation();
    actions[event.key]();
  }
}

const disable = (row) => (row.buttons ? { ...row, buttons: row.buttons.map(disable) } : { ...row, disabled: true });

export function playerPicture({ first = {}, receive = (view) => view, prepare, after, planned = () => [] } = {}) {
  const startsAtEnd = Object.keys(first).length > 0;
  const details = { messages: makeMessages(), fields: makeFields(), findings: makeFindings() };
  return {
    views: { cluster: makeCluster(), ...first, ...details, schedule: makeSchedule(planned) },
    timeline(panel) {
      panel.ctx.player = new TracePlayer(panel, startsAtEnd);
      return panel.ctx.player.timeline();
    },
    build({ ctx: { player }, views, timeBar }) {
      for (const { node } of [views, timeBar]) node.addEventListener("keydown", (event) => player.onKey(event));
      views.node.after(player.spoken);
    },
    receive(view, spec) {
      const trace = receiveTrace(view.trace);
      return trace && receive({ ...view, trace }, spec);
    },
    have: (view) => view.trace?.id ?? null,
    prepare(view, ctx) {
      if (view.trace === ctx.player.trace) return;
      ctx.player.load(view.trace);
      prepare?.(view, ctx);
    },
    actions(view, ctx) {
      const rows = [...faultActions(ctx), ...after?.(view, ctx) ?? []];
      // Before the prediction, the buttons hold their place but are disabled, because they would give the run away.
      return ctx.revealed ? rows : rows.map(disable);
    },
    revealed: (ctx) => { if (startsAtEnd || !ctx.simple) ctx.player.seekPos(ctx.player.lastPos()); },
    signs: fillSigns,
    restart(ctx) { ctx.player.isRestarting = true; },
    close(panel) { clearTimeout(panel.ctx.player.announceTimer); },
  };
}

export const picture = () => ({ ...playerPicture(), left: (_width, ctx) => (ctx.narrow ? 8 : 100) });

// Mounts a player that needs no Python. `data` has a widget's `spec`, `params`, and `view`.
export function mountPlayer(el, data) {
  const model = { get: (name) => data[name], set() {}, save_changes() {}, on() {}, off() {} };
  return mountPanel(model, el, picture);
}
