// What the panel shows in each phase of a drill: the briefing, the dashboard, the question, and the debrief.

import { fill } from "../kit/drawing.js";
import { chart } from "./chart.js";
import { debrief, question } from "./debrief.js";
import { EVIDENCE } from "./evidence.js";
import { actionId, button, el, minutes, timeOfDay } from "./format.js";
import { levers, serviceMap } from "./map.js";
import { progressIn } from "./progress.js";
import { isOnSite } from "./sharing.js";

const PADDING_PX = 14;
const SIDEBAR_PX = 296;
const STACKED_BELOW_PX = 720;
const MAP_MAX_PX = 330;

const pagedAt = ({ view, words }) => `${timeOfDay(view.clock_s + view.paged_s)} · ${words.paged}`;

// The levels, and for a learner who has played before, their progress and the next kind of incident.
function otherDrills(drill, heading) {
  const { spec, words } = drill;
  const overall = progressIn(spec);
  const offer = (label, name, start, style) =>
    button(label, () => drill.state || start(), { class: style, "aria-disabled": String(!!drill.state), ...actionId(name) });
  const levels = Object.keys(spec.kinds).map((level) => {
    const { n, total } = progressIn(spec, level);
    const label = overall.n > 0 && level !== "any" ? `${words[level]} (${n}/${total})` : words[level];
    return offer(label, level, () => drill.start(level), "fl-link");
  });
  const hasNext = overall.n > 0 && overall.n < overall.total;
  return [
    el("p.levels", {}, el("small", {}, heading), levels),
    hasNext && offer(words.next_unplayed, "next", () => drill.startNext(), "fl-button"),
  ];
}

// The opening screen. A random or linked drill hasn't been simulated yet, so it has no alert to show.
function briefing(drill, innerPx) {
  const { words, view } = drill;
  const { drill: kind, seed, actions } = drill.offeredDrill;
  const isPaged = seed !== null && !drill.linkedDrill;
  const isGuided = kind === "guided";
  // A colleague who opens a link should play first, but a line of code with actions is there to show them.
  const showsRunFirst = actions.length > 0 && !drill.linkedDrill;
  const size = drill.isNarrow ? { width: innerPx, height: 150 } : { width: Math.floor(innerPx / 2), height: 220 };
  function startButton(label, name, ...args) {
    const isPrimary = name === (showsRunFirst ? "shared" : "start");
    const attributes = { class: isPrimary ? "oc-primary" : "fl-link", "aria-disabled": String(!!drill.state) };
    return button(label, () => drill.state || drill.start(...args), { ...attributes, ...actionId(name) });
  }
  const play = startButton(isPaged ? words.start_guided : words.start, "start", kind, { seed });
  const showRun = actions.length > 0 && startButton(words.shared_run, "shared", kind, { seed, actions });
  const pager = el("div.pager", { "data-paged": isPaged },
    el("small", {}, isPaged ? pagedAt(drill) : drill.spec.title),
    el("p.cause", {}, isPaged ? view.alert : words.on_call),
    el("p", {}, isPaged ? words.goal : words.goal_random),
    showsRunFirst ? showRun : play,
    el("small", {}, isGuided ? words.five_minutes : words.pausable),
    showsRunFirst ? play : showRun,
    otherDrills(drill, isGuided ? words.skip : words.levels));
  if (isPaged) return el("div.briefing", {}, pager, chart(drill, view.charts[0], size));
  return el("div.briefing", {}, pager, serviceMap(drill, Math.min(size.width, MAP_MAX_PX), { isPreview: true }));
}

// While requests are failing and no action is under way, ending the drill takes a second click to confirm.
function endButton(drill) {
  const { view, words } = drill;
  const isConfirming = drill.commandToConfirm === "end";
  const isUnresolved = view.nodes.gateway.is_failing && !view.actions.some(({ remaining_s }) => remaining_s);
  const onclick = () => (isUnresolved && !isConfirming ? drill.askToConfirm("end") : drill.end());
  return button(isConfirming ? words.end_anyway : words.end, onclick, drill.controlId("end"));
}

function clock(drill) {
  const { view, words, labels, isRunning } = drill;
  const isFast = isRunning && drill.isFast;
  const pace = isRunning ? `${drill.spec.step_s * 1000 / drill.stepMs}×` : words.paused;
  const play = button(isRunning ? labels.pause : labels.resume, () => drill.play(!isRunning), drill.controlId("play"));
  const faster = button("▸▸", () => drill.play(true, { isFast: !isFast }), {
    ...drill.controlId("faster"), "aria-label": words.faster, title: words.faster, "aria-pressed": String(isFast),
  });
  return el("div.clock", {},
    el("p.meter", {}, el("small", {}, words.budget), el("b", {}, view.budget)),
    el("p.meter", {}, el("small", {}, pace), el("b", { "data-clock": true }, `+${minutes(view.elapsed_s)}`)),
    el("div", { class: "fl-buttons" }, play, faster, endButton(drill)));
}

function header(drill) {
  const { view, words } = drill;
  const isResolved = view.is_resolved && !view.debrief;
  const alert = [el("small", {}, isResolved ? words.resolved : pagedAt(drill)), el("b", {}, view.alert)];
  return el("div.header", {}, el("p.alert", { "data-resolved": isResolved }, alert), !view.debrief && clock(drill));
}

// A status message, a hint, or a colleague's message, which has a sender in `from`.
function hint(drill) {
  const { from, text } = drill.status ? { text: drill.status } : drill.view.hint ?? {};
  const openChannel = () => drill.update({ tab: "team" });
  const reply = button(drill.words.reply, openChannel, { class: "fl-link", ...actionId("reply") });
  return el("div.hint", { hidden: !text, "data-message": Boolean(from) },
    el("p", { role: "status" }, from && el("b", {}, `${from}: `), text),
    from && drill.view.tab !== "team" && reply);
}

function dashboard(drill, innerPx) {
  const { view, words } = drill;
  const names = [...(view.debrief ? ["debrief"] : []), ...Object.keys(EVIDENCE)];
  const tab = (name) => button(words[name], () => drill.update({ tab: name }), {
    class: "fl-tab", "aria-pressed": String(name === view.tab), ...drill.controlId(`tab ${name}`),
  });
  const tabs = el("div.tabs", { role: "group", "aria-label": drill.labels.views }, names.map(tab));
  const isDebrief = view.tab === "debrief";
  const isStacked = isDebrief || innerPx < STACKED_BELOW_PX;
  const width = isStacked ? innerPx : innerPx - SIDEBAR_PX - 2 * PADDING_PX;
  const main = el("div.main", {}, tabs, { ...EVIDENCE, debrief }[view.tab](drill, width, isStacked));
  // `merge` matches children by position, so a placeholder for the map lets the tabs keep the focus.
  if (isDebrief) return el("div.body", { "data-stacked": true }, el("div", { hidden: true }), main);
  const map = serviceMap(drill, drill.isNarrow ? Math.min(innerPx, MAP_MAX_PX) : SIDEBAR_PX);
  return el("div.body", { "data-stacked": isStacked }, map, main, levers(drill));
}

function footer(drill) {
  const { view, words, state } = drill;
  const item = ({ time, text, remaining_s: remainingS }, i) => {
    const progress = remainingS ? fill(words.remaining, { n: remainingS }) : words.done;
    const [effect, verdict] = view.debrief?.effects[i] ?? [null, progress];
    const attributes = { "data-pending": !effect && remainingS > 0, "data-effect": effect };
    return el("li", attributes, `+${time} ${text} — `, el("b", {}, verdict));
  };
  const title = state.is_shared ? words.shared_actions : words.your_actions;
  const shareLabel = isOnSite(drill.root) ? words.share : words.share_code;
  // During the drill, there's room for only the latest few.
  const items = view.actions.map(item).slice(view.debrief ? 0 : -2);
  return el("div.footer", {},
    el("div.log", { tabindex: 0, role: "region", "aria-label": title },
      el("b", {}, `${title}: `), items.length ? el("ol", {}, items) : words.no_actions),
    el("p.share", {}, `${fill(words.drill_number, { n: state.seed })} · `,
      button(shareLabel, () => drill.share(), { class: "fl-link", ...actionId("share") }),
      el("span", { role: "status" }, drill.shareNote && ` ${drill.shareNote}`)));
}

export function layout(drill) {
  const { state, view } = drill;
  const innerPx = drill.width - 2 * PADDING_PX;
  if (drill.isResuming && !("elapsed_s" in view)) return [el("div.briefing", {}, drill.words.resuming), hint(drill)];
  if (!state || !("elapsed_s" in view)) return [briefing(drill, innerPx), hint(drill)];
  if (view.debrief && state.guess === null) return [header(drill), hint(drill), question(drill)];
  return [header(drill), hint(drill), dashboard(drill, innerPx), footer(drill)];
}
