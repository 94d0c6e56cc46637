// Keeps a version of a document that's about to be replaced, and says where the copy is.

import { holdAtTop } from "../dom.js";
import { jupyter } from "../host.js";
import { hideNotice, noticeTranslator, showNotice } from "../notices.js";
import { contentOfVersion } from "./document.js";

/**
 * @import { Context } from "./jupyter.js"
 * @import { Snapshot } from "./merge.js"
 * @typedef {{ label: string, name: string, copy: string, cellIndex: number }} News
 */

/** @type {import("./autosave.js").Files} */
let files;
/** @type {BroadcastChannel} */
let otherTabs;

/** @type {(storage: typeof files, baseUrl: string) => void} */
export function keepCopiesIn(storage, baseUrl) {
  files = storage;
  otherTabs = new BroadcastChannel(`faultlab-copies ${baseUrl}`);
  otherTabs.onmessage = ({ data }) => announce(data).catch(console.warn);
}

/** @param {News} news */
async function open({ copy, cellIndex }) {
  const tab = await Reflect.get(jupyter, "app").commands.execute("docmanager:open", { path: copy });
  // Jupyter Notebook opens it in another browser tab.
  await tab?.context.ready;
  if (cellIndex < 0 || !tab?.context.model.cells) return;
  tab.content.activeCellIndex = cellIndex;
  holdAtTop(tab.content, () => tab.content.activeCell?.node);
}

/** @param {News} news */
async function announce(news) {
  const say = await noticeTranslator();
  const actions = { [say("openCopy")]: () => open(news), [say("close")]: () => hideNotice(announce) };
  showNotice(announce, say(news.label, news), actions);
}

/**
 * @param {Context} context
 * @param {Snapshot} version
 * @param {string} label the notice's text
 * @param {string} [cellId] the cell to open the copy at
 */
export async function keepCopy(context, version, label, cellId) {
  const copy = await files.keep(context, contentOfVersion(context.model, version));
  const cellIndex = version.cells.findIndex(({ id }) => id === cellId);
  const news = { label, name: context.path.split("/").at(-1), copy, cellIndex };
  // The text that's replaced may be another tab's.
  otherTabs.postMessage(news);
  announce(news).catch(console.warn);
}
