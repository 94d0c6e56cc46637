// Says what changed when a notebook was brought up to date. workspace/migration.py leaves the text in its metadata.

import { config, jupyter, translator } from "./host.js";
import { hideNotice, showNotice } from "./notices.js";

const KEY = "faultlab_update";

/** @param {Faultlab.NotebookPanel} panel */
export async function announceUpdate(panel) {
  const { model } = panel;
  const { text, kept } = Object(model.getMetadata(KEY));
  if (typeof text !== "string" || panel.context.path.includes("work/kept/")) return;
  const { language } = Object(model.getMetadata("faultlab"));
  const say = await translator(["en", "ru"].includes(language) ? language : config.language);
  const close = () => {
    model.deleteMetadata(KEY);
    hideNotice(panel);
  };
  const open = () => {
    close();
    return Reflect.get(jupyter, "app").commands.execute("docmanager:open", { path: config.prefix + kept });
  };
  if (panel.isDisposed) return;
  showNotice(panel, text, { [say("openPrevious")]: open, [say("close")]: close });
  panel.disposed.connect(() => hideNotice(panel));
}
