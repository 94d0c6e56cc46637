// Says what changed when a notebook was brought up to date. workspace/migration.py leaves the text in its metadata.

import { h, tool } from "./dom.js";
import { config, jupyter, translator } from "./host.js";

const KEY = "faultlab_update";

/** @param {Faultlab.NotebookPanel} panel */
export async function announceUpdate(panel) {
  const { model } = panel;
  const { text, kept } = Object(model.getMetadata(KEY));
  if (typeof text !== "string" || panel.context.path.includes("work/kept/")) return;
  const { language } = Object(model.getMetadata("faultlab"));
  const say = await translator(["en", "ru"].includes(language) ? language : config.language);
  if (panel.isDisposed) return;

  const buttons = [tool(say("openPrevious"), open), tool(say("close"), close)];
  const content = h("div.fx-updated", { role: "status" }, h("p", { tabindex: "0" }, text), buttons);
  const banner = new (Reflect.get(jupyter, "Widget"))({ node: h("div.fx", {}, content) });
  // It goes above the notebook, where it can't cover a control. That layout sizes a row only by its minimum height.
  const header = Reflect.get(panel, "contentHeader");
  new ResizeObserver(() => {
    banner.node.style.minHeight = `${content.offsetHeight}px`;
    header.fit();
  }).observe(content);
  header.addClass("fx-notice-row");
  header.addWidget(banner);
  // Another tab can close it too, and a blank copy has none.
  Reflect.get(model, "metadataChanged").connect(() => model.getMetadata(KEY) || banner.dispose(), banner);

  function close() {
    model.deleteMetadata(KEY);
  }

  function open() {
    return Reflect.get(jupyter, "app").commands.execute("docmanager:open", { path: config.prefix + kept });
  }
}
