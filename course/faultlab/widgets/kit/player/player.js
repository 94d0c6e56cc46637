// The trace player: one cursor for a diagram of the messages, the state of the nodes, the log and the properties.
//
// A topic that runs a protocol makes its picture of this one:
//
//   export const picture = () => playerPicture({
//     first: { run: {...} }            views between the cluster and the messages; the cursor then rests where the run may be played to
//     receive(view, spec)              what the topic adds to a new trace: `view.trace` is decoded already
//     prepare(view, ctx)               what its views need of a new trace: `ctx.player` has it
//     after(view, ctx)                 buttons of its own in the rail, below those for faults
//     planned(ctx)                     what else was put into the run by hand: [{ at_s, text, remove() }]
//   });
//
// Its views are those of the shell. They read `ctx.player`: `trace` (trace.js), `index` (the event at the cursor), `pos`,
// `state`, `past`, `value(node, field)` (a text, or null), and call `seek(index)`, `seekPos(pos)`, `selectNode(node)`.

import { clamp, fill, html } from "../drawing.js";
import { mountPanel } from "../shell.js";
import { makeCluster } from "./_cluster.js";
import { faultActions, faultState, makeSchedule } from "./faults.js";
import { makeMessages } from "./messages.js";
import { fillSigns } from "./signs.js";
import { Axis, isSparse, usualScale, ZOOM_STEP } from "./space.js";
import { makeFields, makeFindings } from "./states.js";
import { below, causalPast, eventText, GROUPS, indexAt, K, messagesBetween, nextOf, receiveTrace, roleField, stateAt } from "./trace.js";

const SPEED_PX = [20, 70, 200, 700, 3000];
const ROW_SPEEDS = [1, 3, 10, 40, 200];
const PLAYED_S = 12;
const SAY_AFTER_MS = 250;

class TracePlayer {
  constructor(panel) {
    this.panel = panel;
    this.ctx = panel.ctx;
    this.spec = panel.spec.player;
    this.words = this.spec.words;
    this.trace = null;
    this.pos = 0;
    this.index = -1;
    this.past = null;
    this.target = "0";
    this.away = new Set();
    this.message = null;
    this.mode = "scale";
    this.spoken = html("p", { class: "fl-unseen fl-pl-spoken", role: "status", "aria-live": "polite" });
  }

  // For the time bar of the shell: a run in virtual time, or event by event.
  timeline() {
    const player = this;
    return {
      get start() { return player.axis?.start ?? 0; },
      get end() { return player.axis?.end ?? 0; },
      get last() { return player.axis ? player.lastPos() : 0; },
      get time() { return player.pos; },
      get unit() { return player.mode === "rows" ? "" : player.words.time_unit; },
      seek: (pos) => player.glide(pos),
      step: (direction, playing) => player.step(direction, playing),
      speeds: () => player.speeds(),
      usual: () => player.usualSpeed(),
      clock: () => player.clock(),
      spoken: () => `${player.clock()}, ${fill(player.words.event_of, { i: player.index + 1, n: player.trace?.n ?? 0 })}`,
      tickText: (t) => (player.trace?.untimed ? "" : player.ctx.number(player.mode === "rows" ? t + 1 : t, 4)),
      marks: () => player.happened(),
      // A question opens at the end of its setup. An attempt at a goal, or a counterexample that starts at its violation, opens at the conclusion.
      get placed() {
        const { rests, ctx, view, trace, spec, index } = player;
        return !rests && ctx.revealed && !(view.goal && trace.faults.length) && !(spec.start > 0 && index >= view.guide.at(-1)?.events[0]);
      },
      steps: () => player.view.guide.map((step) => (player.mode === "rows" ? { ...step, since: step.events[0] - 1, at: step.events[1] } : step)),
    };
  }

  get runner() { return this.panel.player; }

  // ---- the trace

  get view() { return this.panel.view; }
  get limit() { return this.ctx.revealed ? Infinity : this.mode === "rows" && !this.trace.untimed ? indexAt(this.trace, this.spec.hide_after_s) : this.spec.hide_after_s; }
  lastPos() { return Math.max(this.axis.start, Math.min(this.axis.end, this.limit)); }
  lastIndex() { return this.axis.indexAt(this.lastPos()); }
  get roleField() { return this.trace.roleField; }
  value(who, field) { return this.trace.texts[this.state[who * this.trace.fields.length + this.trace.fields.indexOf(field)]] ?? null; }

  take(trace) {
    const first = this.trace === null;
    const moment = first ? 0 : this.trace.untimed ? null : this.mode === "rows" ? this.trace.at[Math.max(0, this.index)] ?? 0 : this.pos;
    const index = this.index;
    this.trace = trace;
    this.state = null;
    trace.roleField = roleField(trace, this.spec.roles);
    if (first || this.home) {
      this.mode = trace.untimed || this.view.goal || (first && isSparse(trace)) ? "rows" : this.mode;
      this.scale = usualScale(trace);
    }
    this.axis = new Axis(trace, this.mode, this.scale);
    const was = this.message;
    this.message = was && (trace.messages.find((m) => m.from === was.from && m.to === was.to && m.place === was.place && m.copy === was.copy) ?? null);
    if ((first || this.home) && this.rests) this.place(this.lastPos(), this.lastIndex());
    else if (first || this.home) {
      const start = this.spec.start > 0 ? Math.min(this.spec.start, trace.n - 1) : -1;
      this.place(this.axis.posOf(start), start);
    } else {
      // The past is the same: the cursor stays where it was, unless a fault was added: then it goes there.
      const at = this.forkAt ?? moment;
      const stays = this.forkAt === undefined && index < trace.kept && (moment === null || index === indexAt(trace, moment));
      const struck = below(trace.at, this.forkAt ?? Infinity);
      const next = stays ? index : struck < trace.n && trace.at[struck] === this.forkAt ? struck : indexAt(trace, at ?? 0);
      this.place(this.mode === "rows" ? next : clamp(at, 0, this.axis.end), next);
    }
    this.home = false;
    this.forkAt = undefined;
    this.setPast(this.past !== null);
  }

  // Time to scale or event by event, and how much room a second has.
  restretch(mode, scale) {
    Object.assign(this, { mode, scale });
    this.axis = new Axis(this.trace, mode, scale);
    this.place(this.axis.posOf(this.index), this.index);
    this.panel.draw();
  }

  // ---- the cursor

  place(pos, index) {
    if (index !== this.index || !this.state) this.state = stateAt(this.trace, index);
    this.pos = pos;
    this.index = index;
  }

  glide(pos) {
    const bounded = clamp(pos, this.axis.start, this.lastPos());
    this.place(bounded, this.axis.indexAt(bounded));
    if (this.past) this.setPast(false);
    this.refresh();
  }

  seekPos(pos) { this.runner.pause(); this.glide(pos); this.say(); }

  seek(index) {
    this.runner.pause();
    const bounded = clamp(index, -1, this.lastIndex());
    this.place(this.axis.posOf(bounded), bounded);
    if (this.past) this.setPast(true);
    this.refresh();
    this.say();
  }

  step(direction, playing = false) {
    if (!playing) return this.seek(this.index + direction);
    const next = clamp(this.index + direction, -1, this.lastIndex());
    this.place(next >= this.lastIndex() ? this.lastPos() : this.axis.posOf(next), next);
    this.refresh();
  }

  jump(direction) {
    const found = nextOf(this.trace, this.group ?? "all", this.index, direction);
    if (found !== null && found <= this.lastIndex()) this.seek(found);
  }

  setPast(on) {
    this.past = on && this.index >= 0 ? causalPast(this.trace, this.index) : null;
  }

  togglePast(on = this.past === null) {
    this.runner.pause();
    this.setPast(on);
    this.refresh();
    this.say();
  }

  // The message that the event at an index sends or ends.
  messageAt(index) {
    const kind = this.trace.kind[index];
    if (kind === K.send || kind === K.duplicate) return this.trace.messageOf.get(this.trace.number[index]) ?? null;
    if (kind === K.deliver || kind === K.lose) return messagesBetween(this.trace, index, index).find((m) => m.end === index) ?? null;
    return null;
  }

  select(message) {
    this.message = message;
    this.target = "message";
    const flies = message.send <= this.index && (message.end < 0 || message.end > this.index);
    if (flies) this.refresh();
    else this.seek(message.send);
  }

  selectNode(who) { this.target = String(who); this.refresh(); }

  // ---- what is shown

  refresh() {
    if (!this.trace) return;
    this.panel.views.tick();
    this.panel.timeBar.update();
    // Rebuilding the buttons on every frame is too slow, so during playback, do it only when other faults become possible.
    const state = faultState(this);
    if (!this.panel.simple && (!this.runner?.playing || state !== this.faultState)) this.panel.actions.update();
    this.faultState = state;
  }

  sentence(index = this.index, short = false) { return index < 0 ? this.words.before_all : eventText(this.trace, index, this.words, short); }

  clock(index = null) {
    if (!this.trace) return "";
    if (this.trace.untimed) return `${this.words.step_unit}\u00a0${this.trace.at[index ?? this.index] ?? 0}`;
    const moment = index !== null ? this.trace.at[index] : this.mode === "rows" ? this.trace.at[this.index] ?? 0 : this.pos;
    return `${this.ctx.number(moment, 3, true)}\u00a0${this.words.time_unit}`;
  }

  // For those who listen: one sentence for a step, nothing while it plays.
  say() {
    clearTimeout(this.speaking);
    if (this.runner.playing || this.panel.simple) return;
    this.speaking = setTimeout(() => { this.spoken.textContent = `${this.clock()}: ${this.sentence()}`; }, SAY_AFTER_MS);
  }

  speeds() {
    const text = this.mode === "rows" ? this.words.per_second : this.words.times;
    const nice = (x) => +x.toPrecision(1);
    const all = this.mode === "rows" ? ROW_SPEEDS : SPEED_PX.map((px) => px / usualScale(this.trace));
    return all.map((speed) => [fill(text, { n: this.ctx.number(nice(speed), 4) }), speed]);
  }

  // Rows are watched from end to end, messages one by one.
  usualSpeed() {
    if (!this.rests || this.mode === "rows") return 1;
    const wanted = this.axis.end / PLAYED_S;
    const far = (speed) => Math.abs(Math.log(speed / wanted));
    const all = this.speeds().map(([, speed]) => speed);
    return all.indexOf(all.toSorted((a, b) => far(a) - far(b))[0]);
  }

  // Faults and losses, on the whole length of the run.
  happened() {
    const { trace, axis } = this;
    const found = [];
    for (let i = 0; i < trace.n; i++) {
      const kind = trace.kind[i];
      const name = kind === K.lose ? "loss" : kind !== K.send && kind !== K.deliver && GROUPS.faults(trace, i) ? "fault" : null;
      if (name && axis.posOf(i) <= this.limit) found.push([axis.posOf(i), name]);
    }
    return found;
  }

  zoom(factor) {
    if (this.mode === "rows") return;
    const usual = usualScale(this.trace);
    const lowest = Math.max(Math.min(usual, 360 / (this.trace.end || 1)), (this.trace.end ? 1200 / (this.trace.n / this.trace.end + 1) : 0) * 0.05);
    this.restretch("scale", clamp(this.scale * factor, Math.min(usual, lowest), usual * 40));
  }

  // ---- keys, wherever the focus is among the views

  onKey(event) {
    // What is dragged or pressed in a picture has its own keys.
    if (event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey) return;
    const { target } = event;
    if (target.matches("select, textarea, input")) return;
    const button = target.matches("button, summary");
    const actions = {
      ArrowRight: () => this.step(1), ArrowLeft: () => this.step(-1), ArrowDown: () => this.step(1), ArrowUp: () => this.step(-1),
      Home: () => this.seek(-1), End: () => this.seekPos(this.lastPos()), n: () => this.jump(1), p: () => this.jump(-1),
      c: () => this.togglePast(), Escape: () => this.togglePast(false), "+": () => this.zoom(ZOOM_STEP), "-": () => this.zoom(1 / ZOOM_STEP),
      ...(button ? {} : { " ": () => this.runner.toggle() }),
    };
    if (!this.trace || !(event.key in actions)) return;
    event.preventDefault();
    event.stopPropagation();
    actions[event.key]();
  }
}

const switchedOff = (row) => (row.buttons ? { ...row, buttons: row.buttons.map((one) => ({ ...one, disabled: true })) } : { ...row, disabled: true });

export function playerPicture({ first = {}, receive = (view) => view, prepare = () => {}, after = () => [], planned = () => [] } = {}) {
  const rests = Object.keys(first).length > 0;
  return {
    views: { cluster: makeCluster(), ...first, messages: makeMessages(), fields: makeFields(), findings: makeFindings(), schedule: makeSchedule(planned) },
    timeline(panel) {
      panel.ctx.player = new TracePlayer(panel);
      panel.ctx.player.rests = rests;
      return panel.ctx.player.timeline();
    },
    build(panel) {
      const { player } = panel.ctx;
      for (const node of [panel.views.node, panel.timeBar.node]) node.addEventListener("keydown", (event) => player.onKey(event));
      panel.views.node.after(player.spoken);
    },
    receive(view, spec) {
      const trace = receiveTrace(view.trace);
      if (!trace) return null;
      return receive({ ...view, trace }, spec);
    },
    have: (view) => view.trace?.id ?? null,
    prepare(view, ctx) {
      if (view.trace === ctx.player.trace) return;
      ctx.player.take(view.trace);
      prepare(view, ctx);
    },
    // They are there before the bet, too, so that nothing jumps; but they would tell of the run.
    actions: (view, ctx) => [...faultActions(ctx), ...after(view, ctx)].map((row) => (ctx.revealed ? row : switchedOff(row))),
    revealed: (ctx) => { if (rests || !ctx.simple) ctx.player.seekPos(ctx.player.lastPos()); },
    signs: fillSigns,
    restart(ctx) { ctx.player.home = true; },
    close(panel) { clearTimeout(panel.ctx.player.speaking); },
  };
}

export const picture = () => ({ ...playerPicture(), left: (_width, ctx) => (ctx.narrow ? 8 : 100) });

// A trace on a page of its own: `data` is what a widget would hold. Nothing asks Python.
export function mountPlayer(el, data) {
  const model = { get: (name) => data[name], set() {}, save_changes() {}, on() {}, off() {} };
  return mountPanel(model, el, picture);
}
