// The reader's Python, in a thread of its own: the page stays quick while a cell computes, and can end it.
//
// It gets one message at a time and answers each: { run: cell, source, loud } or { ask: panel, params }. runtime.py does the rest.

// Whether the site was built without Python.
let absent = false;
const ready = begin();

async function begin() {
  const entry = new URL("../python/start.mjs", import.meta.url);
  try {
    const { start } = await import(entry);
    const python = await start("page");
    // A crash leaves the running cell's promise pending forever.
    python._api.on_fatal = fail;
    return { python, page: python.pyimport("page_runtime").page };
  } catch (error) {
    // The cached entry point may belong to a deployment that's gone. Refresh it, so that reloading the page helps.
    const response = await fetch(entry, { cache: "reload" }).catch(() => null);
    await response?.text().catch(() => {});
    absent = response?.status === 404;
    throw error;
  }
}

const fail = (error) => postMessage({ failed: String(error?.message ?? error).slice(0, 200), absent });
// Pyodide waits for ever for a file that does not come, and complains only here.
const onLost = (event) => { event.preventDefault(); fail(event.reason); };
addEventListener("unhandledrejection", onLost);
ready.then(() => { removeEventListener("unhandledrejection", onLost); postMessage({ ready: true }); }, fail);

globalThis.onmessage = async ({ data }) => {
  try {
    postMessage({ answer: await carryOut(await ready, data) });
  } catch (error) {
    // A cell's own errors are part of its answer: this one ended Python.
    fail(error);
  }
};

async function carryOut({ python, page }, { run, source, loud, ask, params }) {
  if (ask !== undefined) return page.ask(ask, params);
  // What is not there is fetched: it lies beside Python, or at the address that Pyodide's list names. If not, Python says so.
  const missing = page.missing(source);
  if (missing) await python.loadPackagesFromImports(missing, { messageCallback() {}, errorCallback() {} }).catch(() => {});
  return page.run(run, source, loud);
}
