// JupyterLab loads extensions as module federation containers. This one only hands JupyterLab's packages to plain ES
// modules, so it needs no bundler. Its files aren't in static/, because browsers cache that folder for a year.
{
  const WIDGETS = "@jupyter-widgets/jupyterlab-manager";
  const PACKAGES = "application apputils cells docmanager mainmenu notebook services ui-components".split(" ");
  const loading = Promise.all([import("./plugin.js"), import("./panel-notice.js")]);
  let shared;
  const load = async (name) => (await Object.values(shared[name])[0].get())();

  globalThis._JUPYTERLAB ??= {};
  globalThis._JUPYTERLAB.faultlab = {
    init(packages) { shared = packages; },
    // JupyterLab awaits this before it opens any notebook.
    async get() {
      const [{ plugins }, { addFallback }] = await loading;
      for (const version of Object.values(shared[WIDGETS] ?? {})) addFallback((await version.get())().WidgetRenderer);
      const names = [...PACKAGES.map((name) => `@jupyterlab/${name}`), "@lumino/widgets"];
      const jupyter = Object.assign({}, ...await Promise.all(names.map(load)));
      jupyter.codeMirror = Object.assign({}, ...await Promise.all(["@codemirror/state", "@codemirror/view"].map(load)));
      return () => ({ __esModule: true, default: plugins(jupyter) });
    },
  };
}
