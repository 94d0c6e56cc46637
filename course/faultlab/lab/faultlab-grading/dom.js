// Small helpers for building the view. A string child becomes text, so HTML gets in only through `innerHTML`.

export function element(tag, properties = {}, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children.filter(Boolean));
  return node;
}

export const box = (className, ...children) => element("div", { className }, ...children);
export const row = (...children) => box("fg-row", ...children);
export const muted = (...children) => element("span", { className: "fg-muted" }, ...children);
export const key = (name) => element("kbd", {}, name);

const plainButton = (properties, ...children) => element("button", { type: "button", ...properties }, ...children);
export const button = (label, onclick, shortcut) => plainButton({ onclick }, label, shortcut && key(shortcut));
export const iconButton = (icon, title, onclick) => plainButton({ title, ariaLabel: title, onclick }, icon);

export const format = (template, values) => template.replace(/\{(\w+)\}/g, (_match, name) => values[name]);

// Shows `backticks` in a message as code.
const withCode = (text) => text.split("`").map((part, i) => (i % 2 ? element("code", {}, part) : part));
export const message = (text) => element("span", {}, ...withCode(text));
export const notice = (kind, text, ...children) => box(`fg-notice fg-${kind}`, message(text), ...children);
export const fill = (node, ...children) => node.replaceChildren(...children.flat().filter(Boolean));

// Replacing a select's options would close it if it's open, so they're replaced only when they change.
export function setOptions(select, options, selected) {
  const signature = JSON.stringify(options);
  if (select.signature !== signature) fill(select, options.map(([value, label]) => new Option(label, value)));
  select.signature = signature;
  select.value = selected;
}
