// The controls in the rail beside the picture: sliders, radio buttons, menus, toggles, and the picture's own buttons.

import { clamp, html, round, setAttributes, setText, widthOf } from "./drawing.js";
import { nameWith } from "./names.js";

const SEGMENTS_PX = 164;  // the rail's width; a row of buttons that needs more becomes a menu
const SEGMENT_MARGIN_PX = 17;  // a button's width apart from its label
const LOG_STEPS = 100;  // how many arrow key presses cross a logarithmic slider

export function button(label, onClick, attributes = {}) {
  const node = html("button", { type: "button", class: "fl-button", ...attributes }, label);
  node.addEventListener("click", onClick);
  return node;
}

// A button that shows only a symbol, so `name` is its tooltip and its accessible name.
export const symbolButton = (symbol, name, onClick, attributes) =>
  button(symbol, onClick, { title: name, "aria-label": name, ...attributes });

export const optionsOf = (pairs) => pairs.map(([value, text]) => html("option", { value }, text));

// Replaces a slider's own arrow keys with `move(1)` or `move(-1)`.
export const onArrowKey = (slider, move) => slider.addEventListener("keydown", (event) => {
  const direction = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 }[event.key];
  if (!direction) return;
  event.preventDefault();
  move(direction);
});

const decimals = (step) => String(step).split(".")[1]?.length ?? 0;

// Reinserting a node takes the focus from it, so the children are replaced only if they differ.
function setChildren(node, children) {
  const isSame = children.length === node.childElementCount && children.every((child, i) => node.children[i] === child);
  if (!isSame) node.replaceChildren(...children);
}

// Returns the control's `node`, and `show(value)` to update it.
function makeControl(control, panel) {
  const segmentPx = ({ label }) => widthOf(label, 600, 13) + SEGMENT_MARGIN_PX;
  const isTooWide = control.options?.reduce((sum, option) => sum + segmentPx(option), 0) > SEGMENTS_PX;
  const makers = { slider: makeSlider, choice: isTooWide ? makeMenu : makeRadios, menu: makeMenu, toggle: makeToggle };
  const widget = (panel.spec.recorded ? makeReadOnly : makers[control.kind])(control, panel);
  widget.node.dataset.control = control.name;
  if (control.help) widget.node.title = control.help;
  return widget;
}

const withUnit = (text, unit) => (unit && unit !== "%" ? `${text}\u00a0${unit}` : `${text}${unit ?? ""}`);

// A recorded panel has no Python behind it, so it shows a control's value as text.
function makeReadOnly(control, { ctx, labels }) {
  function format(value) {
    if (control.kind === "slider") return withUnit(ctx.number(value, decimals(control.step)), control.unit);
    if (control.kind === "toggle") return value ? labels.yes : labels.no;
    return control.options.find((option) => option.value === value)?.label ?? value;
  }
  const output = html("output");
  const node = html("div", { class: "fl-control fl-fixed" }, html("span", {}, control.label), output);
  return { node, show: (value) => setText(output, format(value)) };
}

function makeSlider(control, panel) {
  const id = panel.id(`control-${control.name}`);
  const toPosition = (value) => (control.log ? Math.log10(value) : value);
  const digits = decimals(control.step);
  const fromPosition = (position) => {
    const raw = control.log ? 10 ** position : position;
    const snapped = Math.round((raw - control.min) / control.step) * control.step + control.min;
    return clamp(+snapped.toFixed(Math.max(digits, decimals(control.min))), control.min, control.max);
  };
  const [min, max] = [toPosition(control.min), toPosition(control.max)];
  // A browser stops at the last whole step, which rounding can put short of a log scale's end.
  const input = html("input", { type: "range", id, min, max, step: control.log ? "any" : control.step });
  const output = html("output", { for: id });
  const node = html("div", { class: "fl-control fl-slider" }, html("label", { for: id }, control.label), input, output);
  input.addEventListener("input", () => panel.set(control.name, fromPosition(Number(input.value))));
  // At the low end of a log scale, one slider step may round to the same value. An arrow key must still change it.
  if (control.log) onArrowKey(input, (direction) => {
    const current = panel.params[control.name];
    const next = fromPosition(toPosition(current) + direction * (max - min) / LOG_STEPS);
    const nudged = clamp(current + direction * control.step, control.min, control.max);
    panel.set(control.name, next === current ? nudged : next);
  });
  const show = (value) => {
    if (fromPosition(Number(input.value)) !== value || input.value === "") input.value = toPosition(value);
    const text = withUnit(panel.ctx.number(value, digits), control.unit);
    if (output.textContent === text) return;
    output.textContent = text;
    input.setAttribute("aria-valuetext", text);
    const fraction = (toPosition(value) - min) / (max - min);
    input.style.setProperty("--fl-share", `${round(fraction * 100)}%`);
  };
  return { node, show };
}

function makeRadios(control, panel) {
  const group = panel.id(`control-${control.name}`);
  const radios = control.options.map((option) => {
    const input = html("input", { type: "radio", name: group, value: option.value });
    input.addEventListener("change", () => panel.set(control.name, option.value));
    return { input, node: html("label", { class: "fl-segment" }, input, html("span", {}, option.label)) };
  });
  const segments = html("div", { class: "fl-segments" }, ...radios.map((radio) => radio.node));
  const node = html("fieldset", { class: "fl-control fl-choice" }, html("legend", {}, control.label), segments);
  return { node, show: (value) => radios.forEach(({ input }) => { input.checked = input.value === value; }) };
}

function makeMenu(control, panel) {
  const id = panel.id(`control-${control.name}`);
  const select = html("select", { id }, ...optionsOf(control.options.map(({ value, label }) => [value, label])));
  select.addEventListener("change", () => panel.set(control.name, select.value));
  const face = html("div", { class: "fl-menu-face" }, select);
  const node = html("div", { class: "fl-control fl-menu" }, html("label", { for: id }, control.label), face);
  function show(value) {
    select.value = value;
    face.dataset.label = select.selectedOptions[0]?.text ?? "";
  }
  return { node, show };
}

function makeToggle(control, panel) {
  const input = html("input", { type: "checkbox", role: "switch" });
  input.addEventListener("change", () => panel.set(control.name, input.checked));
  const label = html("label", {}, input, html("span", {}, control.label));
  const node = html("div", { class: "fl-control fl-toggle" }, label);
  return { node, show: (value) => { input.checked = value; } };
}

// Wraps each run of consecutive controls with the same `group` under that group's heading.
function wrapInGroups(controls, widgets) {
  const groups = [];
  for (const { name, group } of controls) {
    if (!groups.length || groups.at(-1).name !== group) groups.push({ name: group, nodes: [] });
    groups.at(-1).nodes.push(widgets.get(name).node);
  }
  return groups.map(({ name, nodes }) => {
    if (!name) return html("div", { class: "fl-group" }, ...nodes);
    const heading = html("h5", { class: "fl-group-name" }, name);
    return html("div", { class: "fl-group", role: "group", "aria-label": name }, heading, ...nodes);
  });
}

// The rail has two pages: the main controls, and those marked `more`.
export function makeControls(panel) {
  const { labels } = panel;
  // The picture handles lists and `drawn` controls itself.
  const shown = panel.spec.controls.filter((control) => control.kind !== "list" && !control.drawn && !control.hidden);
  const widgets = new Map(shown.map((control) => [control.name, makeControl(control, panel)]));
  const groupsOnPage = (isMore) => wrapInGroups(shown.filter(({ more }) => Boolean(more) === isMore), widgets);
  const mainPage = html("div", { class: "fl-controls" }, ...groupsOnPage(false));
  const morePage = html("div", { class: "fl-controls fl-more", hidden: true }, ...groupsOnPage(true));
  const pageButton = button(labels.more, () => {
    [mainPage.hidden, morePage.hidden] = [morePage.hidden, mainPage.hidden];
    pageButton.textContent = mainPage.hidden ? labels.fewer : labels.more;
    pageButton.setAttribute("aria-expanded", String(mainPage.hidden));
  }, { class: "fl-link", "data-action": "more", "aria-expanded": "false" });
  pageButton.hidden = !morePage.childElementCount;
  const node = html("div", { class: "fl-controls-all" }, mainPage, morePage, pageButton);
  node.hidden = !shown.length;
  // Moves one control out of the rail and into `host`, and puts the previous one back.
  const placeholder = html("span");
  function feature(name, host) {
    const featured = widgets.get(name)?.node ?? null;
    if (featured === host.firstChild) return;
    if (host.firstChild) placeholder.replaceWith(host.firstChild);
    if (!featured) return;
    featured.replaceWith(placeholder);
    host.append(featured);
  }
  return { node, feature, show: (params) => widgets.forEach((widget, name) => widget.show(params[name])) };
}

// Renders the rows that `picture.actions(view, ctx)` returns. A row keeps its DOM node, and so its focus, as long as
// its `key` stays the same. There are three kinds:
//
//   { key, title } or { key, note }                                                 a heading or a remark
//   { key, label, value, options: [[value, text], ...], choose(value), disabled }   a menu
//   { key, buttons: [{ key, text, label, act, disabled, pressed }] }                buttons, which wrap as needed
export function makeActions(panel) {
  const node = html("div", { class: "fl-actions", hidden: Boolean(panel.spec.recorded) });
  const widgets = new Map();
  // If the focused button was removed or disabled, moves the focus to the first usable one, preferably in the same row.
  function keepFocus(focused) {
    if (!focused || (focused === document.activeElement && !focused.disabled)) return;
    const candidates = [focused, ...(focused.flRow?.children ?? []), ...node.querySelectorAll("button, select")];
    candidates.find((element) => element.isConnected && !element.disabled)?.focus({ preventScroll: true });
  }
  function update() {
    if (!panel.drawable || panel.spec.recorded) return;
    const focused = node.contains(document.activeElement) ? document.activeElement : null;
    const rows = [...(panel.picture.actions?.(panel.view, panel.ctx) ?? []), ...stepRows(panel)];
    setChildren(node, rows.map((row) => {
      if (!widgets.has(row.key)) widgets.set(row.key, makeRow(panel, row));
      widgets.get(row.key).update(row);
      return widgets.get(row.key).node;
    }));
    node.hidden = !rows.length;
    keepFocus(focused);
  }
  return { node, update };
}

function makeRow(panel, row) {
  if (row.buttons) return makeButtons();
  if (row.options) return makeActionMenu(panel, row);
  const node = row.title === undefined ? html("p", { class: "fl-remark" }) : html("h5", { class: "fl-group-name" });
  return { node, update: ({ title, note }) => setText(node, title ?? note) };
}

function makeActionMenu(panel, { key, label }) {
  const id = panel.id(`action-${key}`);
  const select = html("select", { id, "data-action": key });
  const name = html("label", { for: id }, label);
  const node = html("div", { class: "fl-control fl-menu fl-pick" }, name, select);
  let optionsJson = "";
  let current = null;
  select.addEventListener("change", () => current.choose(select.value));
  // A menu with no current value is a list of commands. While it's closed, an arrow key would run one, so open it.
  select.addEventListener("keydown", (event) => {
    const hasModifier = event.altKey || event.ctrlKey || event.metaKey;
    const movesSelection = !hasModifier && /^(Arrow.+|Page.+|Home|End|\S)$/.test(event.key);
    if (current.value !== "" || !movesSelection || !select.showPicker) return;
    event.preventDefault();
    select.showPicker();
  });
  return {
    node,
    update(row) {
      current = row;
      setText(name, row.label);
      if (optionsJson !== JSON.stringify(row.options)) select.replaceChildren(...optionsOf(row.options));
      optionsJson = JSON.stringify(row.options);
      select.disabled = Boolean(row.disabled);
      if (select.value !== String(row.value)) select.value = row.value;
    },
  };
}

function makeButtons() {
  const node = html("div", { class: "fl-buttons" });
  const nodesByKey = new Map();
  function render({ key, text, label, act, disabled, pressed }) {
    const element = nodesByKey.get(key) ?? html("button", { type: "button", class: "fl-button", "data-do": key });
    nodesByKey.set(key, element);
    Object.assign(element, { flRow: node, disabled: Boolean(disabled), onclick: () => { act(); } });
    setText(element, text);
    setAttributes(element, {
      "aria-label": label ? nameWith(label, String(text)) : null,
      "aria-pressed": pressed === undefined ? null : String(pressed),
    });
    return element;
  }
  return { node, update: ({ buttons }) => setChildren(node, buttons.map(render)) };
}

// Undo, Clear, and a counter, for a panel whose buttons append to `params.steps` with `ctx.add(step)`.
function stepRows(panel) {
  const { labels, spec } = panel;
  if (!spec.steps_max) return [];
  const { steps } = panel.params;
  const set = (next) => panel.set("steps", next);
  const buttons = [
    { key: "undo", text: labels.undo, disabled: !steps.length, act: () => set(steps.slice(0, -1)) },
    { key: "clear", text: labels.clear, disabled: !steps.length, act: () => set([]) },
  ];
  const text = steps.length < spec.steps_max ? labels.steps : labels.steps_full;
  const note = panel.ctx.say(text, { n: steps.length, all: spec.steps_max });
  return [{ key: "steps", buttons }, { key: "steps-left", note }];
}
