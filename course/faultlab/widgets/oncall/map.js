// The service map, and the actions of the component that's selected on it.

import { fill, mark } from "../kit/drawing.js";
import { createSvg } from "./chart.js";
import { button, el } from "./format.js";

// Each component's position across the map, from 0 to 1, and its row. Calls go from left to right.
const PLACES = {
  gateway: [0, 2.6], accounts: [0.2, 1], payments: [0.2, 4.2],
  bureau: [1, 0], cache: [1, 1], replica: [1, 2], primary: [1, 3.2], fraud: [1, 4.2], workers: [1, 5.2],
};
const CALLS = [
  ["gateway", "accounts"], ["gateway", "payments"], ["accounts", "bureau"], ["accounts", "cache"],
  ["payments", "primary"], ["payments", "fraud"], ["payments", "workers"],
];
// Every button's tooltip gives its delay. A delay at least this long is also shown beside the label.
const LONG_DELAY_S = 120;
const ROW_PX = 40;
const NODE_HEIGHT_PX = 36;

// A preview has no measurements, and can't be clicked.
export function serviceMap(drill, width, { isPreview = false } = {}) {
  const { view, words } = drill;
  const nodeWidth = Math.min(124, Math.floor(width * 0.37));
  const left = (name) => PLACES[name][0] * (width - nodeWidth);
  const top = (name) => PLACES[name][1] * ROW_PX;
  const height = top("workers") + NODE_HEIGHT_PX;

  const svg = createSvg(width, height);
  for (const [from, to] of [...CALLS, ["accounts", view.reads_from]]) {
    const [y1, y2] = [from, to].map((name) => top(name) + NODE_HEIGHT_PX / 2);
    const x1 = from === "gateway" ? nodeWidth / 6 : left(from) + nodeWidth;
    const x2 = left(to);
    const midX = (x1 + x2) / 2;
    const controlPoints = from === "gateway" ? `${x1} ${y2} ${x1} ${y2}` : `${midX} ${y1} ${midX} ${y2}`;
    mark(svg, "path", `${from} ${to}`, { d: `M${x1} ${y1}C${controlPoints} ${x2} ${y2}`, class: "oc-call" });
  }

  const node = (name) => {
    const style = `left: ${left(name)}px; top: ${top(name)}px; width: ${nodeWidth}px; height: ${NODE_HEIGHT_PX}px`;
    if (isPreview) return el("span.node", { style }, el("b", {}, name));
    const { note, is_failing: isFailing } = view.nodes[name];
    const state = { "data-failing": isFailing, "aria-pressed": String(name === view.component) };
    const attributes = { style, ...state, ...drill.controlId(`node ${name}`), onclick: () => drill.select(name) };
    return el("button.node", attributes, el("b", {}, name), " ", el("small", {}, note));
  };
  return el("div.map", { role: "group", "aria-label": words.map }, svg, Object.keys(PLACES).map(node));
}

// An action with a `confirm` text takes two clicks. After the first, the button shows that text.
export function actionButton(drill, { command, label, title, is_on, is_pending, is_available, confirm }) {
  const canAct = is_available && drill.view.can_act;
  const isConfirming = drill.commandToConfirm === command;
  const press = () => (confirm && !isConfirming ? drill.askToConfirm(command) : drill.act(command));
  return button(isConfirming ? confirm : label, () => canAct && press(), {
    class: "fl-button oc-action", title, "data-command": command, "data-pending": is_pending,
    "aria-pressed": is_on === null ? null : String(is_on), "aria-disabled": String(!canAct),
  });
}

export function levers(drill) {
  const { view, words } = drill;
  const delay = ({ delay_s }) => delay_s >= LONG_DELAY_S && el("small", {}, ` (${fill(words.takes, { n: delay_s })})`);
  const lever = ({ label, help, options }) => el("div.lever", { role: "group", "aria-label": label },
    el("span", {}, label, delay(options[0])),
    el("div", { class: "fl-buttons" }, options.map((option) => actionButton(drill, option))),
    help && el("small", {}, help));
  return el("div.levers", {},
    el("p", {}, el("b", {}, view.component), ` · ${view.about}`),
    view.levers.length > 0 && el("p.heading", {}, words.actions),
    view.levers.map(lever));
}
