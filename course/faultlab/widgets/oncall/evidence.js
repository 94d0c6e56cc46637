// The tabs that the learner diagnoses from: graphs, changes, logs, traces, and the team's channel.

import { fill } from "../kit/drawing.js";
import { chart } from "./chart.js";
import { actionId, button, el, exactTime, minutes, SCROLLBAR_PX } from "./format.js";
import { actionButton } from "./map.js";

const CURSOR_REACH_S = 20;  // changes this close to the cursor are listed under the graphs
// The series color of each kind of span. A service's own work gets the first.
const SPAN_SERIES = { cache: 1, primary: 2, replica: 2, fraud: 3, bureau: 3, queue: 4, network: 4 };
const RANGES_H = [0, 1, 4];
const GAP_PX = 16;
const TWO_COLUMNS_FROM_PX = 380;

function cursorCaption({ view, spec, cursorS }) {
  const reachS = cursorS > 0 ? CURSOR_REACH_S : spec.history_step_s;
  const nearby = view.change_marks.filter(([, timeS]) => Math.abs(timeS - cursorS) <= reachS);
  const describe = ([, timeS, text]) => ` · ${exactTime(view.clock_s + timeS)}: ${text}`;
  return [el("b", {}, exactTime(view.clock_s + cursorS)), el("small", {}, nearby.map(describe))];
}

function rangeAndCompare(drill) {
  const { view, state, words } = drill;
  const rangeButton = (hours) => {
    const rangeS = 3600 * hours;
    const label = hours ? fill(words.hours, { n: hours }) : words.range_incident;
    const attributes = { "aria-pressed": String(rangeS === state.range_s), ...actionId(`range ${hours}`) };
    return button(label, () => drill.update({ range_s: rangeS }), attributes);
  };
  const togglePin = () => drill.update({ pinned: state.pinned ? null : { component: view.component, split: view.split } });
  return el("div.tools", {},
    el("div", { role: "group", "aria-label": words.range }, RANGES_H.map(rangeButton)),
    button(state.pinned ? words.unpin : words.pin, togglePin, actionId("compare")));
}

// The pinned component's graphs in the left column, and the selected one's in the right.
function sideBySide({ view, state: { pinned }, words }, draw) {
  const isSame = pinned.component === view.component && pinned.split === view.split;
  const column = (component, content) => el("div.column", {}, el("b", {}, component), content);
  return [
    column(pinned.component, view.pinned_charts.map((graph) => draw(graph, pinned.component))),
    isSame ? el("p", {}, words.pick_second) : column(view.component, view.charts.map((graph) => draw(graph, view.component))),
  ];
}

function graphs(drill, totalWidth, isStacked) {
  const { view, state, words } = drill;
  const isComparing = Boolean(state.pinned && view.pinned_charts);
  const columns = totalWidth < TWO_COLUMNS_FROM_PX ? 1 : 2;
  const scrollbarPx = isComparing ? SCROLLBAR_PX : 0;
  const width = Math.floor((totalWidth - scrollbarPx - GAP_PX * (columns - 1)) / columns);
  const isCrowded = columns === 1 || view.charts.length > 4 || view.charts[0].lines.length > 3;
  const roomyHeight = isCrowded ? 106 : 150;
  // Under the map, the graphs share the panel's height with it.
  const height = isComparing || (isStacked && !drill.isNarrow) ? 78 : roomyHeight;
  function draw(graph, component = view.component) {
    const clueS = component === view.debrief?.clue_graph.component ? view.debrief.clue_s : null;
    return chart(drill, graph, { width, height, clueS, rangeS: state.range_s });
  }
  const charts = isComparing ? sideBySide(drill, draw) : view.charts.map((graph) => draw(graph));
  const scrolling = isComparing ? { "data-comparing": true, tabindex: 0, role: "region", "aria-label": words.graphs } : {};
  const scroll = () => drill.root.querySelector(".oc-levers").scrollIntoView({ block: "end" });
  const toActions = view.levers.length > 0 && button(`${words.actions} ↓`, scroll, { class: "fl-link" });
  const splitButton = ([name, label]) => button(label, () => drill.update({ split: name }), {
    "aria-pressed": String(name === view.split), ...drill.controlId(`split ${name}`),
  });
  return [
    el("div.splits", { role: "group", "aria-label": words.split },
      el("b", {}, view.component, drill.isNarrow && toActions), view.splits.length > 1 && view.splits.map(splitButton)),
    el("div.charts", { style: `grid-template-columns: repeat(${columns}, ${width}px)`, ...scrolling }, charts),
    rangeAndCompare(drill),
    el("p.note", {}, drill.cursorS === null ? el("small", {}, words.marks) : cursorCaption(drill)),
  ];
}

const diffLine = (text) => el(text.startsWith("+") ? "ins" : "del", {}, text);

const changes = (drill) => el("ul.changes", {}, drill.view.changes.map((change) => el("li", {},
  el("span.when", {}, change.time, el("small", {}, change.id)),
  el("span", {},
    el("b", {}, change.what),
    el("small", {}, `${change.summary} · ${change.team}`),
    el("span.diff", { lang: "en" }, change.diff.map(diffLine))),
  actionButton(drill, change.button))));

function logs(drill) {
  const { view, words, state } = drill;
  const row = ({ first, last, count, level, text }) => el("tr", { "data-level": level },
    el("td", {}, first), el("td", {}, last), el("td", {}, String(count)), el("td", {}, el("b", {}, level), ` ${text}`));
  const head = [words.first_seen, words.last_seen, words.count, words.message].map((text) => el("th", {}, text));
  const oninput = ({ target }) => drill.update({ query: target.value });
  const search = { type: "search", placeholder: words.search, "aria-label": words.search, maxlength: 200 };
  return [
    el("input.search", { ...search, value: state.query, oninput }),
    el("div.lines", { tabindex: 0, role: "region", "aria-label": words.logs },
      el("table", {}, el("thead", {}, el("tr", {}, head)), el("tbody", { lang: "en" }, view.lines.map(row))),
      !view.lines.length && el("p", {}, words.no_lines)),
  ];
}

function traces({ view, words, formats }) {
  const totalS = ({ spans }) => spans.reduce((sum, [, durationS]) => sum + durationS, 0);
  const longestS = Math.max(...view.traces.map(totalS));
  const colorClass = (name, isFailed) => (isFailed ? "oc-failed" : `oc-series-${SPAN_SERIES[name] ?? 0}`);
  const bar = ([name, durationS, isFailed]) =>
    el("i", { class: colorClass(name, isFailed), style: `width: ${100 * durationS / longestS}%` });
  const describe = ([name, durationS, isFailed]) => `${name} ${formats.s(durationS)}${isFailed ? " ✗" : ""}`;
  const trace = (request) => el("li", {},
    el("p", {}, el("b", { "data-failing": request.status !== 200 }, `${request.status} `), request.title),
    el("div.bar", { "aria-hidden": "true" }, request.spans.map(bar)),
    el("small", {}, request.spans.map(describe).join(" → ")));
  return [el("small", {}, words.traces_note), el("ul.traces", {}, view.traces.map(trace))];
}

function team(drill) {
  const { view, words } = drill;
  const messages = view.messages.map(({ at_s: atS, sender, text, is_own: isOwn }) =>
    el("li", { "data-own": isOwn }, el("small", {}, `+${minutes(atS)} · ${sender}`), " ", text));
  function prompt({ topic, label, wait_s: waitS, remaining_s: remainingS }) {
    const delay = remainingS ? fill(words.remaining, { n: remainingS }) : fill(words.takes, { n: waitS });
    const attributes = { "data-topic": topic, "data-pending": remainingS > 0, "aria-disabled": String(remainingS > 0) };
    const send = () => remainingS || drill.sendMessage(topic);
    return button([label, waitS > 0 && el("small", {}, ` (${delay})`)], send, attributes);
  }
  const row = (isInRow) => el("div", { class: "fl-buttons" }, view.prompts.filter(isInRow).map(prompt));
  return el("div.team", {},
    el("div.messages", { tabindex: 0, role: "region", "aria-label": words.team }, el("ol", {}, messages)),
    !view.debrief && [row(({ wait_s }) => wait_s > 0), row(({ wait_s }) => !wait_s)]);
}

export const EVIDENCE = { graphs, changes, logs, traces, team };
