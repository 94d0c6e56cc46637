// Tells the reader to rerun a panel's cell when the panel is no longer in the kernel.
//
// A saved notebook holds only a widget's ID, so ipywidgets shows "model not found" once that kernel is gone. The output
// also has a plain-text line in the reader's language (kit/panel.py), which ipywidgets ignores and this module shows.

// Matching the line itself also covers notebooks that are already saved. Other libraries' widgets are left alone.
const PANEL_LINE = /: (an interactive panel|интерактивная панель)\./;
// Without a running kernel, ipywidgets shows "Loading widget..." indefinitely.
const KERNEL_WAIT_MS = 5000;
const IN_LITE = "litePluginSettings" in JSON.parse(document.getElementById("jupyter-config-data").textContent);
// In a chapter's reading view, a cell that's about to run by itself needs nothing from the reader, so its old output is
// hidden. That's the notice, or the plain-text line if the notebook isn't trusted.
const STYLES = `
  .fl-rerun {
    margin: 0.4em 0; padding: 0.4em 0.9em; border-left: 4px solid var(--jp-border-color1);
    color: var(--jp-content-font-color1); font: var(--jp-content-font-size1) / 1.5 var(--jp-content-font-family);
  }
  .fx-reading [data-fx-shows="panel"][data-fx-status="pending"] .jp-OutputArea { visibility: hidden; }`;
const notified = new WeakSet();

const isEmpty = (renderer) => !renderer.isDisposed && !renderer.widgets.length;

function showNotice(renderer, line) {
  if (!isEmpty(renderer)) return;
  const notice = Object.assign(document.createElement("p"), { className: "fl-rerun", textContent: line });
  notified.add(renderer);
  renderer.node.replaceChildren(notice);
  renderer.show();
}

// An unresponsive kernel may be busy and still have the panel. In JupyterLite, it's a new one that's starting.
const mayHavePanel = (kernel) => kernel && !(IN_LITE && ["unknown", "starting"].includes(kernel.status));

function watchKernel(renderer, line) {
  let manager = null;
  renderer._manager?.promise?.then((resolved) => { manager = resolved; });
  const timer = setInterval(() => {
    if (!mayHavePanel(manager?.kernel)) showNotice(renderer, line);
    if (!isEmpty(renderer) || notified.has(renderer)) clearInterval(timer);
  }, KERNEL_WAIT_MS);
}

export function addFallback({ prototype }) {
  document.head.append(Object.assign(document.createElement("style"), { textContent: STYLES }));
  const render = prototype.renderModel;
  prototype.renderModel = async function (output) {
    const rendering = render.call(this, output);
    const line = String(output.data["text/plain"]);
    if (!PANEL_LINE.test(line)) return rendering;
    // ipywidgets retries when a kernel connects. Keep the notice up until there's a panel to replace it.
    if (notified.has(this)) showNotice(this, line);
    else watchKernel(this, line);
    await rendering;
    // When ipywidgets gives up, it either prints an error and sets this class or hides the output.
    if (this.hasClass("jupyter-widgets") || this.isHidden) showNotice(this, line);
  };
}
