// What is set in the rail: sliders, choices, menus and switches in their groups, and the buttons that a picture asks for.

import { clamp, html, round, setText, widthOf } from "./drawing.js";
import { nameWith } from "./names.js";

const SEGMENTS_PX = 164;  // the rail's width; a row of buttons that needs more becomes a menu
const SEGMENT_MARGIN_PX = 17;

export function button(label, onClick, attributes = {}) {
  const node = html("button", { type: "button", class: "fl-button", ...attributes }, label);
  node.addEventListener("click", onClick);
  return node;
}

function decimals(step) {
  const text = String(step);
  return text.includes(".") ? text.split(".")[1].length : 0;
}

function makeControl(control, panel) {
  const wide = control.options?.reduce((sum, option) => sum + widthOf(option.label, 600, 13) + SEGMENT_MARGIN_PX, 0) > SEGMENTS_PX;
  const kinds = { slider: makeSlider, choice: wide ? makeMenu : makeChoice, menu: makeMenu, toggle: makeToggle };
  const make = panel.spec.recorded ? makeFixed : kinds[control.kind];
  const made = make(control, panel);
  made.node.dataset.control = control.name;
  if (control.help) made.node.title = control.help;
  return made;
}

const withUnit = (text, unit) => (unit && unit !== "%" ? `${text}\u00a0${unit}` : `${text}${unit ?? ""}`);

// Where there is no Python to ask, a control is its value.
function makeFixed(control, panel) {
  const { ctx, labels } = panel;
  const written = {
    slider: (value) => withUnit(ctx.number(value, decimals(control.step)), control.unit),
    toggle: (value) => (value ? labels.yes : labels.no),
  }[control.kind] ?? ((value) => control.options.find((option) => option.value === value)?.label ?? value);
  const output = html("output", {});
  return { node: html("div", { class: "fl-control fl-fixed" }, html("span", {}, control.label), output), show: (value) => setText(output, written(value)) };
}

function makeSlider(control, panel) {
  const id = panel.id(`control-${control.name}`);
  const toPosition = control.log ? (v) => Math.log10(v) : (v) => v;
  const places = decimals(control.step);
  const fromPosition = (p) => {
    const raw = control.log ? 10 ** p : p;
    const snapped = Math.round((raw - control.min) / control.step) * control.step + control.min;
    return clamp(+snapped.toFixed(Math.max(places, decimals(control.min))), control.min, control.max);
  };
  const input = html("input", {
    type: "range", id, min: toPosition(control.min), max: toPosition(control.max),
    step: control.log ? (Math.log10(control.max) - Math.log10(control.min)) / 100 : control.step,
  });
  const output = html("output", { for: id });
  const node = html("div", { class: "fl-control fl-slider" }, html("label", { for: id }, control.label), input, output);
  input.addEventListener("input", () => panel.set(control.name, fromPosition(Number(input.value))));
  if (control.log) input.addEventListener("keydown", (event) => {
    // A step of the position may be less than one of the value: an arrow key moves it all the same.
    const way = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 }[event.key];
    if (!way) return;
    event.preventDefault();
    const now = panel.params[control.name];
    const next = fromPosition(toPosition(now) + way * Number(input.step));
    panel.set(control.name, next === now ? clamp(now + way * control.step, control.min, control.max) : next);
  });
  const show = (value) => {
    if (fromPosition(Number(input.value)) !== value || input.value === "") input.value = toPosition(value);
    const text = withUnit(panel.ctx.number(value, places), control.unit);
    if (output.textContent === text) return;
    output.textContent = text;
    input.setAttribute("aria-valuetext", text);
    const share = (toPosition(value) - toPosition(control.min)) / (toPosition(control.max) - toPosition(control.min));
    input.style.setProperty("--fl-share", `${round(share * 100)}%`);
  };
  return { node, show };
}

function makeChoice(control, panel) {
  const group = panel.id(`control-${control.name}`);
  const buttons = control.options.map((option) => {
    const input = html("input", { type: "radio", name: group, value: option.value });
    input.addEventListener("change", () => panel.set(control.name, option.value));
    return { input, node: html("label", { class: "fl-segment" }, input, html("span", {}, option.label)) };
  });
  const node = html("fieldset", { class: "fl-control fl-choice" },
    html("legend", {}, control.label), html("div", { class: "fl-segments" }, ...buttons.map((b) => b.node)));
  return { node, show: (value) => buttons.forEach((b) => { b.input.checked = b.input.value === value; }) };
}

function makeMenu(control, panel) {
  const id = panel.id(`control-${control.name}`);
  const options = control.options.map((option) => html("option", { value: option.value }, option.label));
  const select = html("select", { id }, ...options);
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
  const node = html("div", { class: "fl-control fl-toggle" }, html("label", {}, input, html("span", {}, control.label)));
  return { node, show: (value) => { input.checked = value; } };
}

// One after the other, those of a group under its name.
function inGroups(controls, made) {
  const groups = [];
  for (const control of controls) {
    if (!groups.length || groups.at(-1).name !== control.group) groups.push({ name: control.group, nodes: [] });
    groups.at(-1).nodes.push(made.get(control.name).node);
  }
  return groups.map(({ name, nodes }) => html("div", { class: "fl-group", role: name ? "group" : null, "aria-label": name || null },
    name ? html("h5", { class: "fl-group-name" }, name) : null, ...nodes));
}

// The rail has two pages: the controls that matter first, and the others.
export function makeControls(panel) {
  const { labels } = panel;
  const shown = panel.spec.controls.filter((control) => control.kind !== "list" && !control.drawn && !control.hidden);  // the picture has the others
  const made = new Map(shown.map((control) => [control.name, makeControl(control, panel)]));
  const first = html("div", { class: "fl-controls" }, ...inGroups(shown.filter((c) => !c.more), made));
  const second = html("div", { class: "fl-controls fl-more", hidden: true }, ...inGroups(shown.filter((c) => c.more), made));
  const turn = button(labels.more, () => {
    const more = !first.hidden;
    first.hidden = more;
    second.hidden = !more;
    turn.textContent = more ? labels.fewer : labels.more;
    turn.setAttribute("aria-expanded", String(more));
  }, { class: "fl-link", "data-action": "more", "aria-expanded": "false" });
  turn.hidden = !second.childElementCount;
  const node = html("div", { class: "fl-controls-all" }, first, second, turn);
  node.hidden = !shown.length;
  // Moves one control out of the rail and into `host`, and puts the previous one back.
  const place = html("span");
  function feature(name, host) {
    const wanted = made.get(name)?.node ?? null;
    if (wanted === host.firstChild) return;
    if (host.firstChild) place.replaceWith(host.firstChild);
    if (!wanted) return;
    wanted.replaceWith(place);
    host.append(wanted);
  }
  return { node, feature, show: (params) => made.forEach((one, name) => one.show(params[name])) };
}

// ------------------------------------------------------------------------------------------------ buttons of the picture's own

// `picture.actions(view, ctx)` says what can be done now, as rows of one of three kinds; a row keeps its place and its focus as
// long as its `key` does:
//
//   { key, title }                                       a heading; { key, note } is a remark
//   { key, label, value, options: [[value, text], ...], choose(value), disabled }   a menu
//   { key, buttons: [{ key, text, label, act, disabled, pressed }] }        buttons, in as many lines as they need
export function makeActions(panel) {
  const node = html("div", { class: "fl-actions", hidden: Boolean(panel.spec.recorded) });
  const known = new Map();
  // Whoever pressed a button that is gone, or cannot be pressed any more, goes on from the next best one.
  function keepFocus(held) {
    if (!held || (held === document.activeElement && !held.disabled)) return;
    const open = (one) => one.isConnected && !one.disabled;
    const next = open(held) ? held : [...(held.flRow?.children ?? []), ...node.querySelectorAll("button, select")].find(open);
    next?.focus({ preventScroll: true });
  }
  function update() {
    if (panel.view.error || panel.incomplete || panel.spec.recorded) return;
    const held = node.contains(document.activeElement) ? document.activeElement : null;
    const rows = [...(panel.picture.actions?.(panel.view, panel.ctx) ?? []), ...stepRows(panel)];
    const wanted = rows.map((row) => {
      const make = row.buttons ? makeButtons : row.options ? makePick : makeLine;
      if (!known.has(row.key)) known.set(row.key, make(panel, row));
      known.get(row.key).update(row);
      return known.get(row.key).node;
    });
    if (wanted.length !== node.childElementCount || wanted.some((one, i) => node.children[i] !== one)) node.replaceChildren(...wanted);
    node.hidden = !wanted.length;
    keepFocus(held);
  }
  return { node, update };
}

function makeLine(panel, { title }) {
  const node = title === undefined ? html("p", { class: "fl-remark" }) : html("h5", { class: "fl-group-name" });
  return { node, update: (row) => setText(node, row.title ?? row.note) };
}

function makePick(panel, { key, label }) {
  const id = panel.id(`action-${key}`);
  const select = html("select", { id, "data-action": key });
  const name = html("label", { for: id }, label);
  const node = html("div", { class: "fl-control fl-menu fl-pick" }, name, select);
  let form = "";
  let now = null;
  select.addEventListener("change", () => now.choose(select.value));
  // A menu with no current value is a list of commands. While it's closed, a key that moves the selection would run one.
  select.addEventListener("keydown", (event) => {
    const moves = /^(Arrow.+|Page.+|Home|End|\S)$/.test(event.key) && !(event.altKey || event.ctrlKey || event.metaKey);
    if (now.value !== "" || !moves || !select.showPicker) return;
    event.preventDefault();
    select.showPicker();
  });
  return {
    node,
    update(row) {
      now = row;
      setText(name, row.label);
      if (form !== JSON.stringify(row.options)) select.replaceChildren(...row.options.map(([value, text]) => html("option", { value }, text)));
      form = JSON.stringify(row.options);
      select.disabled = Boolean(row.disabled);
      if (select.value !== String(row.value)) select.value = row.value;
    },
  };
}

function makeButtons() {
  const node = html("div", { class: "fl-buttons" });
  const made = new Map();
  const makeOne = (one) => {
    const held = { now: one };
    held.node = button("", () => held.now.act(), { "data-do": one.key });
    held.node.flRow = node;
    return held;
  };
  return {
    node,
    update({ buttons }) {
      const wanted = buttons.map((one) => {
        if (!made.has(one.key)) made.set(one.key, makeOne(one));
        const held = made.get(one.key);
        held.now = one;
        setText(held.node, one.text);
        held.node.disabled = Boolean(one.disabled);
        for (const [name, value] of [["aria-label", one.label ? nameWith(one.label, String(one.text)) : null], ["aria-pressed", one.pressed === undefined ? null : String(one.pressed)]]) {
          if (value === null) held.node.removeAttribute(name);
          else if (held.node.getAttribute(name) !== value) held.node.setAttribute(name, value);
        }
        return held.node;
      });
      if (wanted.length !== node.childElementCount || wanted.some((one, i) => node.children[i] !== one)) node.replaceChildren(...wanted);
    },
  };
}

// ------------------------------------------------------------------------------------------------ a list of steps

// The learner builds `params.steps`: a picture's buttons call `ctx.add(step)`; undo, clear and the limit are the same for all.
function stepRows(panel) {
  const { labels, spec: { steps_max: most } } = panel;
  if (!most) return [];
  const { steps } = panel.params;
  const set = (next) => panel.set("steps", next);
  return [{ key: "steps", buttons: [
    { key: "undo", text: labels.undo, disabled: !steps.length, act: () => set(steps.slice(0, -1)) },
    { key: "clear", text: labels.clear, disabled: !steps.length, act: () => set([]) },
  ] }, { key: "steps-left", note: panel.ctx.say(steps.length < most ? labels.steps : labels.steps_full, { n: steps.length, all: most }) }];
}
