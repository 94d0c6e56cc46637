// What the extension runs on: a Jupyter server with `autograder.lab`, or the static site, which has no server.

const pageConfig = JSON.parse(document.getElementById("jupyter-config-data").textContent);

// `role` is "solo", "student", "staff", or "site". `prefix` is the course folder's path on the server.
export const config = pageConfig.faultlabLearner;
// Jupyter Notebook loads the same extensions, but it opens each document in a browser tab of its own.
export const hasTabs = !pageConfig.notebookPage;
export const isOnHub = Boolean(pageConfig.hubPrefix);
// The document in the URL that the page was opened with.
export const requestedPath = pageConfig.treePath ?? "";
// The exports of JupyterLab's packages, plus its `app` and its manager of `documents`. plugin.js fills this in.
export const jupyter = {};

// A path relative to the course folder, or "" if it's outside.
export const inCourse = (path) => (path.startsWith(config.prefix) ? path.slice(config.prefix.length) : "");
export class Unreachable extends Error {}  // the server didn't reply, as opposed to reporting an error

export async function request(method, path, body) {
  const settings = jupyter.app.serviceManager.serverSettings;
  const options = { method, body: JSON.stringify(body) };
  let response, result;
  try {
    response = await jupyter.ServerConnection.makeRequest(settings.baseUrl + path, options, settings);
    // A proxy's limit on uploads gets a page in reply.
    result = response.status === 413 ? { message: "HTTP 413" } : await response.json();
  } catch (error) {
    throw new Unreachable(error.message);
  }
  if (response.ok) return result;
  // The other statuses come from Jupyter or a hub, when the server has stopped or the login has expired.
  throw [400, 413, 500].includes(response.status) ? new Error(result.message) : new Unreachable(result.message);
}

export const post = (action, body = {}) => request("POST", `faultlab/learner/${action}`, body);

export async function withErrorDialog(title, say, run) {
  try {
    await run();
  } catch (error) {
    await jupyter.showErrorMessage(title, say.error(error));
  }
}

const TIME_FORMAT = { month: "short", day: "numeric", hour: "numeric", minute: "2-digit" };
const labels = { ...config?.labels };

// Resolves to a function that fills in a label from `autograder/lab/labels.py`: say("score", { score, points }).
export async function translator(language) {
  labels[language] ??= await post("labels", { language });
  const numbers = new Intl.NumberFormat(language, { maximumFractionDigits: 2 });
  const format = (value) => (typeof value === "number" ? numbers.format(value) : value);
  const say = (key, values) => labels[language][key].replace(/\{(\w+)\}/g, (_match, name) => format(values[name]));
  say.language = language;
  say.number = format;
  say.time = (time) => new Date(time).toLocaleString(language, TIME_FORMAT);
  say.error = (error) => (error instanceof Unreachable ? say("unreachable") : error.message);
  return say;
}
