// Documents on a Jupyter server, for autosave.js. The other side is autograder/lab/saving.py.

import { inCourse, request, Unreachable } from "../host.js";
import { hideNotice, noticeTranslator, showNotice } from "../notices.js";
import { typeOf } from "./document.js";

/** @import { Context } from "./jupyter.js" */

const RETRY_MS = 1000;
let isOffline = false;

// Shows one notice until the server is back. It also replaces JupyterLab's dialog about the connection.
export async function reportOffline() {
  if (isOffline) return;
  isOffline = true;
  noticeTranslator().then((say) => isOffline && showNotice(reportOffline, say("offline"), {}), console.warn);
  while (isOffline) {
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    isOffline = await request("GET", "api/status").then(
      () => false,
      () => true,
    );
  }
  hideNotice(reportOffline);
  dispatchEvent(new Event("faultlab-online"));
}

/**
 * @param {string} method
 * @param {Context} context
 * @param {Record<string, string>} query
 * @param {object} [body]
 */
async function ask(method, { path, model }, query, body) {
  const encodedPath = path.split("/").map(encodeURIComponent).join("/");
  const search = new URLSearchParams({ ...query, type: typeOf(model) });
  try {
    return await request(method, `faultlab/documents/${encodedPath}?${search}`, body);
  } catch (error) {
    if (error instanceof Unreachable) reportOffline();
    throw error;
  }
}

/** @type {import("./autosave.js").Files} */
export const serverFiles = {
  // A hub stops idle servers, and an open tab alone shouldn't prevent that.
  read: (context, knownVersion) => ask("GET", context, { known: knownVersion ?? "", no_track_activity: "1" }),

  async write(context, content, replaces) {
    const file = await ask("PUT", context, {}, { content, replaces });
    return file.version ? file : null;
  },

  keep: async (context, content) => (await ask("POST", context, {}, { content })).path,
  isOwn: (path) => !inCourse(path).startsWith("course/"),
};
