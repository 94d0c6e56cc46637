// The control room: the requirements on top, the bank at the cursor, and under it fifteen minutes of failures and of what was answered.

import { cover, draggable, fitting, grip, band, hatch, makePressable, mark, marks, round, SHAPES, widthOf } from "../kit/drawing.js";
import { secondsOf } from "../kit/time.js";
import { addFault, at, drawMap, MAP_HEIGHT } from "./map.js";

const HELD = { height: 50, money: 130 };
const HEADLINE = 68;
const MAP = 76;
const FAULTS = { top: MAP + MAP_HEIGHT + 8, row: 19 };
const LINES = { top: FAULTS.top + 3 * FAULTS.row + 4, row: 15 };
const BOTTOM = LINES.top + 7 * LINES.row;
const LEFT = 174;

// The axis has minutes, the bank seconds.
const place = (ctx, second) => ctx.x(second / 60);

// Before the bet the picture shows the bank as it is before anything fails.
function momentOf(ctx) {
  const time = ctx.revealed ? ctx.time : ctx.view.calm_s;
  const second = Math.min(Math.floor(time + 1e-6), ctx.spec.time.end_s - 1);
  const leader = ["here", "zone", "region"].find((one) => at(ctx.view.servers[one], second) === "leads") ?? lastLeader(ctx.view.servers, second);
  return { time, second, leader, faults: ctx.params.faults.filter((one, i) => one.at_s <= second && second < endOf(ctx, one, i)) };
}

// A server that has died is a failure until another one has taken over; a region is lost for good.
function endOf(ctx, fault, i) {
  const phases = ctx.revealed ? ctx.view.phases.filter(([of]) => of === i) : [];
  return fault.at_s + (fault.for_s ?? (fault.kind === "region" ? Infinity : Math.max(ctx.words.step_s, (phases.at(-1)?.[3] ?? 0) - phases[0]?.[2] || 0)));
}

function lastLeader(servers, second) {
  const since = (list) => Math.max(-1, ...list.filter((_v, i) => i % 2 === 0 && list[i + 1] === "leads" && list[i] <= second));
  return Object.keys(servers).reduce((best, one) => (since(servers[one]) > since(servers[best]) ? one : best));
}

// ------------------------------------------------------------------------------------------------ the requirements, in every view

function drawRequirements(ctx) {
  const { svg, view, width } = ctx;
  const wide = (width - HELD.money) / (view.requirements.length - 1);
  marks(svg, "requirements", view.requirements, (one) => one.name, (g, one, i) => {
    const x = round(i * wide);
    const broken = !one.kept;
    const room = i < view.requirements.length - 1 ? wide - 5 : HELD.money - 1;
    mark(g, "rect", "box", { x: x + 0.5, y: 0.5, width: round(room), height: HELD.height, rx: 5, class: "fl-bank-tile" });
    mark(g, "rect", "broken", { x: x + 0.5, y: 0.5, width: round(room), height: HELD.height, rx: 5, class: `fl-answer fl-bank-tile fl-bank-${broken ? "broken" : "kept"}` });
    mark(g, "text", "title", { x: x + 7, y: 14, class: "fl-soft" }, one.title);
    mark(g, "text", "sign", { x: x + 7, y: 30, class: `fl-answer fl-strong ${broken ? "fl-wrong" : "fl-good"}` }, broken ? "✗" : "✓");
    mark(g, "text", "value", { x: x + 20, y: 30, class: "fl-answer fl-strong" }, one.value);
    mark(g, "text", "limit", { x: x + 7, y: 45, class: `fl-soft${one.name === "money" ? " fl-answer" : ""}` }, one.limit);
    mark(g, "title", "measured", {}, ctx.words.measured[one.name] ?? "");
  });
}

// ------------------------------------------------------------------------------------------------ what goes on, in one line

function drawHeadline(ctx, now) {
  const { svg, view, words } = ctx;
  const { lines } = view.bank;
  const phase = view.phases.find(([, , from, to]) => from <= now.second && now.second < to);
  const two = Object.values(view.servers).some((list) => at(list, now.second) === "second");
  const troubles = [...now.faults.map((one) => words.kinds[one.kind]), phase ? words.phases[phase[1]] : "", two ? words.second : ""].filter(Boolean);
  const sum = (share) => Object.values(lines).reduce((all, line) => all + at(line.per_s, now.second) * share(line), 0);
  const rate = sum(() => 1);
  const answered = sum((line) => at(line.served, now.second)) / rate;
  const first = ctx.say(words.answered, { share: ctx.number(100 * answered), n: ctx.number(rate) });
  const g = mark(svg, "g", "headline");
  mark(g, "text", "state", { x: 0, y: HEADLINE, class: `fl-strong ${answered < words.good ? "fl-wrong" : ""}` }, first);
  const x = widthOf(first, 600) + 10;
  mark(g, "text", "why", { x: round(x), y: HEADLINE }, fitting(troubles.join(" · "), ctx.width - x));
}

// ------------------------------------------------------------------------------------------------ failures, to be dragged

function drawFaults(ctx) {
  const { svg, view, params, words } = ctx;
  const [start, end] = ctx.x.range;
  const change = (i, values) => {
    ctx.set("faults", params.faults.map((one, k) => (k === i ? { ...one, ...values } : one)));
    ctx.redraw();
  };
  marks(svg, "faults", params.faults, (_one, i) => i, (g, one, i) => {
    const y = FAULTS.top + i * FAULTS.row;
    const what = words.kinds[one.kind];
    const last = ctx.spec.time.end_s;
    const [from, to] = [place(ctx, one.at_s), place(ctx, Math.min(last, endOf(ctx, one, i)))];
    const remove = mark(g, "g", "remove");
    remove.flClass = "fl-press fl-edits";
    mark(remove, "rect", "target", { x: 0, y, width: 16, height: 17, class: "fl-target" });
    mark(remove, "path", "cross", { d: SHAPES.cross(7, y + 9, 3.5), class: "fl-bank-remove" });
    makePressable(remove, "", ctx.say(words.remove, { what }), () => { ctx.set("faults", params.faults.filter((_o, k) => k !== i)); ctx.redraw(); });
    mark(g, "text", "name", { x: 18, y: y + 13 }, fitting(what, LEFT - 22));
    mark(g, "rect", "ground", { x: start, y: y + 1, width: end - start, height: 16, rx: 3, class: "fl-bank-track" });
    mark(g, "rect", "stretch", { x: round(from), y: y + 1, width: round(Math.max(2, to - from)), height: 16, fill: hatch(ctx, "fault"), class: "fl-bank-fault" });
    const phases = view.phases.filter(([of]) => of === i).map(([, name, a, b]) => [place(ctx, Math.min(a, last)), place(ctx, Math.min(b, last)), words.steps[name]]);
    const takeover = mark(g, "g", "takeover", { class: "fl-answer" });
    band(takeover, "phases", phases, { y: y + 1, height: 16, known: Object.values(words.steps) });
    draggable(grip(g, "start", from, y + 9, 15), {
      label: ctx.say(words.start, { what }), value: one.at_s, min: 0, max: last - words.step_s, step: words.step_s, text: clock(one.at_s),
      at: (px) => 60 * ctx.x.invert(px), set: (at_s) => change(i, { at_s }),
    });
    if (!one.for_s) return;
    draggable(grip(g, "end", Math.max(to, from + 14), y + 9, 15), {
      label: ctx.say(words.end, { what }), value: one.at_s + one.for_s, min: one.at_s + words.step_s, max: last, step: words.step_s, text: clock(one.at_s + one.for_s),
      at: (px) => 60 * ctx.x.invert(px), set: (t) => change(i, { for_s: t - one.at_s }),
    });
  });
  const free = params.faults.length < words.faults_max;
  mark(svg, "text", "hint", { x: start, y: FAULTS.top + params.faults.length * FAULTS.row + 13, class: "fl-soft fl-answer fl-edits" }, free ? words.hint : "");
}

const clock = (second) => `${Math.floor(second / 60)}:${String(Math.floor(second % 60)).padStart(2, "0")}`;

// ------------------------------------------------------------------------------------------------ what was answered, line by line

function drawAnswered(ctx) {
  const { svg, view, words } = ctx;
  const last = ctx.spec.time.end_s;
  const g = mark(svg, "g", "answered", { class: "fl-answer" });
  marks(g, "lines", Object.entries(view.bank.lines), ([name]) => name, (one, [, { served }], i) => {
    const [top, bottom] = [LINES.top + i * LINES.row + 1, LINES.top + (i + 1) * LINES.row - 1];
    let d = "";
    for (let k = 0; k < served.length; k += 2) d += `${k ? "H" : "M"}${round(place(ctx, served[k]))}${k ? "V" : " "}${round(bottom - (bottom - top) * served[k + 1])}`;
    const [from, to] = [round(place(ctx, 0)), round(place(ctx, last))];
    mark(one, "rect", "missing", { x: from, y: top, width: to - from, height: bottom - top, fill: hatch(ctx, "missing", { gap: 5 }), class: "fl-bank-missing" });
    mark(one, "path", "served", { d: `${d}H${to}V${bottom}H${from}z`, class: "fl-bank-served" });
  });
  const first = Math.min(last, ...ctx.params.faults.map((fault) => fault.at_s));
  cover(ctx, { x: place(ctx, first), y: LINES.top, width: ctx.x.range[1] - place(ctx, first), height: BOTTOM - LINES.top });
  marks(svg, "names", Object.keys(view.bank.lines), (name) => name, (one, name, i) =>
    mark(one, "text", "name", { x: 18, y: LINES.top + i * LINES.row + 12, class: "fl-soft" }, words.lines[name]));
}

const bank = {
  height: BOTTOM + 2,
  cursor: () => [FAULTS.top - 2, BOTTOM],

  draw(view, ctx) {
    drawRequirements(ctx);
    drawAnswered(ctx);
    drawFaults(ctx);
  },

  tick(_view, ctx) {
    const now = momentOf(ctx);
    drawHeadline(ctx, now);
    drawMap(ctx, MAP, now);
  },
};

// ------------------------------------------------------------------------------------------------ where the money went

const money = {
  height: BOTTOM + 2,
  cursor: false,

  draw(view, ctx) {
    const { svg, words, width } = ctx;
    drawRequirements(ctx);
    marks(svg, "sums", view.money.sums, (one) => one.what, (g, one, i) => {
      const y = 76 + i * 20;
      const wrong = one.n > 0;
      mark(g, "text", "sign", { x: 4, y, class: `fl-strong ${wrong ? "fl-wrong" : "fl-good"}` }, wrong ? "✗" : "✓");
      mark(g, "text", "what", { x: 24, y }, words.wrongs[one.what]);
      mark(g, "text", "usd", { x: 330, y, "text-anchor": "end", class: "fl-strong" }, one.usd);
      mark(g, "text", "n", { x: 350, y, class: "fl-soft" }, ctx.say(words.payments, { n: one.n }));
    });
    mark(svg, "text", "followed", { x: 4, y: 158, class: "fl-soft" }, ctx.say(words.followed, { n: ctx.number(view.money.followed) }));
    const { story } = view.money;
    const top = 190;
    mark(svg, "text", "title", { x: 4, y: top, class: "fl-strong" }, story?.title ?? words.right);
    const events = story ? [...story.events, [null, story.end]] : [];
    const step = Math.min(22, (BOTTOM - top - 14) / Math.max(1, events.length));
    mark(svg, "line", "line", { x1: 70, x2: 70, y1: top + 18, y2: round(top + 18 + step * (events.length - 1)), class: "fl-bank-cable", display: events.length ? null : "none" });
    marks(svg, "story", events, (_one, i) => i, (g, [second, text], i) => {
      const y = round(top + 22 + i * step);
      mark(g, "text", "time", { x: 56, y, "text-anchor": "end", class: "fl-soft" }, second === null ? "" : clock(second));
      mark(g, "circle", "dot", { cx: 70, cy: y - 4, r: 4, class: "fl-bank-dot", display: second === null ? "none" : null });
      mark(g, "path", "wrong", { d: SHAPES.cross(70, y - 4, 4.5), class: "fl-shape-failed", display: second === null ? null : "none" });
      mark(g, "text", "text", { x: 86, y, class: second === null ? "fl-strong" : null }, fitting(text, width - 90, second === null ? 600 : 400));
    });
  },
};

// Minutes on the axis; the clock has seconds too.
function timeline(panel) {
  const seconds = secondsOf(panel);
  return {
    start: 0,
    get end() { return seconds.end / 60; },
    get time() { return seconds.time / 60; },
    seek: (minute) => seconds.seek(60 * minute),
    step: (direction) => seconds.step(direction),
    speeds: () => [10, 30, 100].map((speed) => [`${speed}×`, speed / 60]),
    clock: () => clock(seconds.time),
    tickText: (minute) => panel.ctx.number(minute),
    unit: panel.spec.words.minutes,
  };
}

export const picture = {
  left: LEFT,
  timeline,
  views: { bank, money },

  actions(_view, ctx) {
    const { words, params, revealed } = ctx;
    const full = params.faults.length >= words.faults_max;
    const options = [["", full ? words.full : words.choose], ...Object.entries(words.kinds)];
    const parts = ctx.spec.controls.filter((one) => one.kind === "toggle").map((one) => one.name);
    // Python is asked once: with the last of them.
    const change = (on) => {
      const [last, ...others] = parts.filter((name) => params[name] !== on);
      for (const name of others) params[name] = on;
      ctx.set(last, on);
    };
    const all = (on) => ({ key: on ? "new" : "old", text: on ? words.all_new : words.all_old, disabled: parts.every((name) => params[name] === on), act: () => change(on) });
    return [{ key: "parts", buttons: [all(true), all(false)] }, { key: "add", label: words.add, value: "", options, disabled: !revealed || full, choose: (kind) => { if (kind) addFault(ctx, kind); ctx.redraw(); } }];
  },
};
