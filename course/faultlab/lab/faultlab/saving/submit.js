// Submitting sends the files on disk, so an assignment's unsaved edits are saved first.

import { config, jupyter, translator } from "../host.js";
import { allDrafts } from "./drafts.js";

const isPartOf = (assignment, path) => `/${path}`.includes(`/${assignment}/`);

// Rejects if a file can't be saved.
export function saveAssignment(assignment) {
  const contexts = new Set([...jupyter.app.shell.widgets("main")].map((widget) => widget.context));
  const unsaved = [...contexts].filter((context) => context?.model.dirty && isPartOf(assignment, context.path));
  return Promise.all(unsaved.map((context) => context.save()));
}

// The label that says why nbgrader's Submit would send stale files, if it would.
async function staleFilesLabel(assignment) {
  try {
    await saveAssignment(assignment);
  } catch {
    return "notSaved";
  }
  const drafts = await allDrafts();
  return drafts.some(({ path, isOpen }) => isOpen && isPartOf(assignment, path)) ? "unsavedElsewhere" : null;
}

// nbgrader's Submit button has no hook, so intercept its request. It shows a response's `value` as the error.
export function install() {
  const { makeRequest } = jupyter.ServerConnection;
  jupyter.ServerConnection.makeRequest = async (url, request, settings) => {
    const isSubmit = request.method === "POST" && url === `${settings.baseUrl}assignments/submit`;
    const label = isSubmit && await staleFilesLabel(JSON.parse(request.body).assignment_id);
    if (!label) return makeRequest(url, request, settings);
    const say = await translator(config.language);
    return new Response(JSON.stringify({ success: false, value: say(label) }));
  };
}
