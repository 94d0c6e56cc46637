// Runs Python in a worker, so that the page stays responsive and can terminate a cell that hangs.
//
// A message is { run: cell, source, wantsOutput } or { ask: panel, params }. It gets an { answer } from runtime.py.
// While a cell runs, { status } has its line of progress.
// A message { update } gets its answer from updates.py.
// The worker also posts { ready } once Python has started, and { failed, absent } if it can't start or it crashes.

let absent = false;  // whether the site was built without Python
const loading = load();

async function load() {
  const entry = new URL("../python/start.mjs", import.meta.url);
  try {
    const { start } = await import(entry);
    const python = await start("page");
    // A crash leaves the running cell's promise pending forever.
    python._api.on_fatal = fail;
    return { python, page: python.pyimport("page_runtime").page };
  } catch (error) {
    // If this script is gone too, the site has been updated, and reloading the page will help.
    const statusOf = (url) => fetch(url, { method: "HEAD", cache: "no-store" }).then(({ status }) => status, () => 0);
    absent = await statusOf(entry) === 404 && await statusOf(import.meta.url) !== 404;
    throw error;
  }
}

const fail = (error) => postMessage({ failed: String(error?.message ?? error).slice(0, 200), absent });
// If a download fails, Pyodide's promise never settles. An unhandled rejection is the only sign.
const onRejection = (event) => { event.preventDefault(); fail(event.reason); };
addEventListener("unhandledrejection", onRejection);
loading.then(() => { removeEventListener("unhandledrejection", onRejection); postMessage({ ready: true }); }, fail);

globalThis.onmessage = async ({ data }) => {
  try {
    postMessage({ answer: await handle(await loading, data) });
  } catch (error) {
    // A cell's exceptions are part of its reply, so this means that Python itself crashed.
    fail(error);
  }
};

async function handle({ python, page }, { run: cell, source, wantsOutput, ask: panel, params, update }) {
  if (update !== undefined) return python.pyimport("page_updates").update(update);
  if (panel !== undefined) return page.ask(panel, params);
  // Download missing packages from the site or the CDN. If that fails, the cell reports an ImportError.
  const imports = page.missing_imports(source);
  const quiet = { messageCallback() {}, errorCallback() {} };
  if (imports) await python.loadPackagesFromImports(imports, quiet).catch(() => {});
  return page.run(cell, source, wantsOutput, wantsOutput ? (status) => postMessage({ status }) : undefined);
}
