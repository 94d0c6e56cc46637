// The list of a cell's earlier versions: code that Revert changes, another tab, or a restore would otherwise have lost.

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag @param {object} properties @param {(Node | string)[]} children
 */
function create(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

export class VersionList {
  #list = create("details", {});
  node = create("div", { className: "versions" }, this.#list);
  #shown = "[]";

  /**
   * @param {Record<string, string>} words
   * @param {{ use: (text: string) => void, discard: (text: string) => void }} actions
   */
  constructor(words, actions) {
    this.words = words;
    this.actions = actions;
  }

  /** @param {string[]} texts */
  show(texts) {
    if (JSON.stringify(texts) === this.#shown) return;
    this.#shown = JSON.stringify(texts);
    const summary = create("summary", {}, `${this.words.versions} (${texts.length})`);
    this.#list.replaceChildren(summary, ...texts.map((text) => this.#item(text)));
  }

  /** @param {string} text */
  #item(text) {
    /** @param {string} label @param {() => void} onclick */
    const button = (label, onclick) =>
      create("button", { type: "button", className: "button secondary", onclick }, label);
    const use = button(this.words.useVersion, () => this.actions.use(text));
    const discard = button(this.words.discard, () => this.actions.discard(text));
    return create("div", {}, create("pre", { tabIndex: 0 }, text), create("p", {}, use, discard));
  }
}
