// Helpers for building the views. A string child becomes text, never HTML, and a falsy child is skipped.

// `selector` is a tag with classes, like "p.fx-note". `role` and hyphenated properties are set as attributes.
export function h(selector, properties = {}, ...children) {
  const [tag, ...classes] = selector.split(".");
  const node = document.createElement(tag);
  node.classList.add(...classes);
  for (const [name, value] of Object.entries(properties)) {
    if (name.includes("-") || name === "role") node.setAttribute(name, value);
    else node[name] = value;
  }
  node.append(...children.flat().filter(Boolean));
  return node;
}

export const span = (...children) => h("span", {}, ...children);
export const muted = (text) => h("p.fx-muted", {}, text);
export const button = (classes, props, ...content) => h(`button.${classes}`, { type: "button", ...props }, ...content);
export const tool = (label, onclick, props) => button("fx-tool", { onclick, ...props }, label);

// An `action` looks like a link, and a `primary` is the main button. `key` lets `redraw` keep the focus on either.
export const action = (key, label, onclick) => button("fx-link", { onclick, "data-key": key }, label);
export const primary = (key, label, onclick) => button("fx-primary", { onclick, "data-key": key }, label);
export const actionRow = (...actions) => h("p.fx-actions", {}, ...actions);

// Shows `backticks` in a message as code.
export const withCode = (text) => text.split("`").map((part, index) => (index % 2 ? h("code", {}, part) : part));
export const note = (kind, text, ...links) => h(`p.fx-note.fx-${kind}`, {}, withCode(text), " ", ...links);

const STATE_ICONS = { done: "✓", failing: "✗", started: "◐", untouched: "○", checking: "…" };

export const icon = (state, say, text = STATE_ICONS[state]) =>
  h("span.fx-sign", { "data-kind": state, role: "img", "aria-label": say(state) }, text);
export const meter = (value, max) => h("progress", { max: max || 1, value, "aria-hidden": "true" });

// Replaces a node's children, but only if `inputs` have changed, and restores the keyboard focus.
export function redraw(node, inputs, build) {
  const signature = JSON.stringify(inputs);
  if (node.signature === signature) return;
  node.signature = signature;
  const focusKey = node.contains(document.activeElement) && document.activeElement.dataset.key;
  node.replaceChildren(...build().flat().filter(Boolean));
  const target = focusKey && (node.querySelector(`[data-key="${CSS.escape(focusKey)}"]`) ?? node.closest("[tabindex]"));
  if (target) target.focus({ preventScroll: true });
}

export function addFooter(cell, ...children) {
  // Otherwise, the notebook would take Enter as its own shortcut.
  const footer = h("div.fx.fx-footer", { "data-lm-suppress-shortcuts": "" }, children);
  // A cell that was just added may already end with the page's own buttons.
  cell.ready.then(() => cell.node.insertBefore(footer, cell.node.querySelector(":scope > .fx-bar")));
  return footer;
}

// Cells get their real heights gradually, so keep scrolling to the node until the reader takes over.
export function holdAtTop(notebook, findNode) {
  const observer = new ResizeObserver(() => findNode()?.scrollIntoView({ block: "start" }));
  observer.observe(notebook.viewportNode);
  const stop = () => observer.disconnect();
  for (const event of ["wheel", "pointerdown", "keydown"]) addEventListener(event, stop, { once: true, capture: true });
}
