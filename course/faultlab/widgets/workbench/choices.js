// The controls, in groups. A control can have a note, such as its price or delay.

import { same } from "../kit/drawing.js";
import { button, el, percent } from "./dom.js";

const UNFOLDED_ROWS_MAX = 8;  // counting both headings and controls

const asList = (value) => [value ?? []].flat();

// A value that the learner typed may be none of the options, and is then offered as an extra one.
function menu({ options, label, value }, onChange, labels) {
  const typed = { value, label: value === null ? labels.unset : JSON.stringify(value).replaceAll('"', "") };
  const offered = options.some((option) => same(option.value, value)) ? options : [typed, ...options];
  const index = offered.findIndex((option) => same(option.value, value));
  // The selected option's note is under the menu.
  const optionText = (option, i) => (option.note && i !== index ? `${option.label} · ${option.note}` : option.label);
  const items = offered.map((option, i) => el("option", { value: i }, optionText(option, i)));
  const oninput = ({ target }) => onChange(offered[target.value].value);
  return el("select", { "aria-label": label, title: offered[index].label, value: index, oninput }, items);
}

function slider(choice, onChange, labels) {
  const { options, label, value } = choice;
  const index = options.findIndex((option) => same(option.value, value));
  if (index < 0) return menu(choice, onChange, labels);
  const max = options.length - 1;
  const oninput = ({ target }) => onChange(options[target.value].value);
  const text = options[index].label;
  const attributes = { "aria-label": label, "aria-valuetext": text, style: `--fl-share: ${percent(index / max)}` };
  return [el("b", {}, text), el("input", { type: "range", max, value: index, ...attributes, oninput })];
}

function multiSelect({ options, label, value }, onChange) {
  const chosen = asList(value);
  return el("div.chips", { role: "group", "aria-label": label }, options.map((option) => {
    const others = chosen.filter((item) => !same(item, option.value));
    const isOn = others.length < chosen.length;
    const toggle = () => onChange(isOn ? others : [...chosen, option.value]);
    const note = option.note && el("small", {}, option.note);
    return button([option.label, note], toggle, { "aria-pressed": String(isOn) });
  }));
}

function order({ options, value }, onChange, labels) {
  const values = options.map((option) => option.value);
  const items = [...new Set([...asList(value).filter((item) => values.includes(item)), ...values])];
  return el("ol.order", {}, items.map((item, from) => {
    const { label, note } = options[values.indexOf(item)];
    const moveButton = (to, name, arrow) => {
      const onclick = ({ target }) => {
        if (!items[to]) return;
        onChange(items.with(from, items[to]).with(to, item));
        target.closest("ol").children[to].querySelector(`[name=${name}]`).focus();
      };
      const accessible = { "aria-label": `${labels[name]}: ${label}`, "aria-disabled": String(!items[to]) };
      return button(arrow, onclick, { name, ...accessible });
    };
    const title = el("span", {}, `${from + 1}. ${label}`, el("small", {}, note));
    return el("li", {}, title, moveButton(from - 1, "earlier", "↑"), moveButton(from + 1, "later", "↓"));
  }));
}

const CONTROLS = { select: menu, slider, many: multiSelect, order };

function control(saved, bench) {
  // A control shows its new value before Python has replied.
  const [, value] = bench.pendingEdits.findLast(([path]) => same(path, saved.path)) ?? [saved.path, saved.value];
  const choice = { ...saved, value };
  const note = choice.note || choice.options.find((option) => same(option.value, value))?.note;
  const input = CONTROLS[choice.kind](choice, (next) => bench.edit(choice.path, next), bench.labels);
  return el("div.choice", {}, el("span", {}, choice.label), input, note && el("small", {}, note));
}

// A short list shows every group. A longer one is an accordion, with at most one group open.
export function choices(bench) {
  const { groups } = bench.view;
  const isShort = groups.flatMap((group) => [group, ...group.choices]).length <= UNFOLDED_ROWS_MAX;
  return groups.map((group, index) => {
    const isOpen = isShort || index === bench.openGroup;
    const title = [el("b", {}, group.label), el("small", {}, group.note)];
    const toggle = { "aria-expanded": String(isOpen), onclick: () => bench.showGroup(isOpen ? -1 : index) };
    const head = isShort ? el("p.heading", {}, title) : el("button.heading", toggle, title);
    if (!isOpen) return el("div.group", {}, head);
    const controls = group.choices.map((choice) => control(choice, bench));
    const buttons = group.actions.map((action) => button(action.label, () => bench.act(action)));
    return el("div.group", {}, head, controls, buttons.length > 0 && el("div.chips", {}, buttons));
  });
}
