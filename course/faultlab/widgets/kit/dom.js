// DOM helpers. With `merge`, a panel can rebuild its HTML for every view without losing the focus or a slider drag.

import { html, OWN_KEYS, setAttributes, SVG_NAMESPACE } from "./drawing.js";

const PROPERTIES = ["onclick", "oninput", "value"];  // set as properties of the element, not as attributes

// Returns `el(selector, attributes, ...children)`. A selector is a tag with an optional class, which gets the prefix.
// Strings always become text.
export const elementsWith = (prefix) => (selector, options = {}, ...children) => {
  const [tag, className] = selector.split(".");
  const attributes = Object.fromEntries(Object.entries(options).filter(([key]) => !PROPERTIES.includes(key)));
  const content = children.flat(2).filter(Boolean);
  const node = html(tag, { class: className && `${prefix}-${className}`, ...attributes }, ...content);
  for (const key of PROPERTIES) if (key in options) node[key] = options[key];
  return node;
};

const el = elementsWith("fl");

// Unlike the button in controls.js, this one has its handler in a property, which `merge` can update.
export const mergeableButton = (label, onclick, attributes) => el("button.button", { ...attributes, onclick }, label);

export const codeToCopy = (value, label, rows) =>
  el("textarea", { readonly: true, rows, "aria-label": label, value, onclick: ({ target }) => target.select() });

// The answer cell's `text`, and `write(text)` to replace it. The course's JupyterLab extension fills them in
// (answer-link.js). In other editors, the text stays empty.
export function answerCell(root, variable) {
  const detail = { variable, text: "" };
  if (variable) root.dispatchEvent(new CustomEvent("faultlab-answer", { bubbles: true, detail }));
  return detail;
}

export const panelRoot = (classes, { title, language }) =>
  html("section", { class: `fl-panel ${classes}`, ...OWN_KEYS, "aria-label": title, lang: language });

export function svgElement(attributes) {
  const svg = document.createElementNS(SVG_NAMESPACE, "svg");
  setAttributes(svg, attributes);
  return svg;
}

// Updates the children of `parent` in place to match `nodes`.
export function merge(parent, nodes) {
  const wanted = nodes.flat().filter(Boolean);
  wanted.forEach((node, index) => {
    const old = parent.childNodes[index];
    if (!old) parent.append(node);
    else if (old.nodeName !== node.nodeName) old.replaceWith(node);
    else if (node.nodeType !== Node.TEXT_NODE) updateElement(old, node);
    else if (old.data !== node.data) old.data = node.data;
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
}

function updateElement(old, node) {
  const properties = PROPERTIES.map((key) => [key, node[key]]);
  for (const name of old.getAttributeNames()) if (!node.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of node.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  merge(old, [...node.childNodes]);
  for (const [key, value] of properties) if (old[key] !== value) old[key] = value;
}
