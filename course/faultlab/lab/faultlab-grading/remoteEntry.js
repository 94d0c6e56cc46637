// Adds "Grade Written Answers" to JupyterLab, if the server extension `autograder.manual_grading` offers it.
//
// This is a hand-written module federation container, like the `faultlab` extension. Its files aren't in static/,
// because browsers cache that folder for a year and our file names have no content hash.
{
  const COMMAND = "faultlab:grade-written-answers";
  const FOLDER = document.currentScript.src;
  const page = JSON.parse(document.getElementById("jupyter-config-data").textContent);
  // Jupyter Notebook loads the same extensions, but it has no tabs to open the view in.
  const config = !page.notebookPage && page.faultlabGrading;
  let sharedPackages;

  const load = async (name) => (await Object.values(sharedPackages[name])[0].get())();

  async function createPlugin() {
    const names = ["application", "apputils", "launcher", "mainmenu", "rendermime", "services", "ui-components"];
    const packages = await Promise.all([...names.map((name) => `@jupyterlab/${name}`), "@lumino/widgets"].map(load));
    const jupyter = Object.assign({}, ...packages);
    const { checkIcon, IRenderMimeRegistry, ServerConnection, Widget, WidgetTracker } = jupyter;

    class GradingTab extends Widget {
      onActivateRequest() { this.view.focus(); }

      async onCloseRequest(message) {
        if (!(await this.view.close())) return;
        super.onCloseRequest(message);
        this.dispose();
      }
    }

    async function createTab(app, rendermime) {
      const { GradingView } = await import(new URL("view.js", FOLDER));
      const settings = app.serviceManager.serverSettings;
      const post = (action, body, options) => ServerConnection.makeRequest(
        `${settings.baseUrl}faultlab/grading/${action}`,
        { method: "POST", body: JSON.stringify(body), ...options }, settings);
      const tab = new GradingTab();
      tab.id = "faultlab-grading";
      Object.assign(tab.title, { label: config.labels.title, icon: checkIcon, closable: true });
      const typeset = (node) => rendermime.latexTypesetter?.typeset(node);
      tab.view = new GradingView(tab.node, { ...config, post, typeset, baseUrl: settings.baseUrl });
      return tab;
    }

    function activate(app, rendermime, palette, launcher, mainMenu, restorer) {
      const tracker = new WidgetTracker({ namespace: "faultlab-grading" });
      let opening = null;
      app.commands.addCommand(COMMAND, {
        label: config.labels.title,
        icon: (args) => (args.inLauncher ? checkIcon : undefined),
        async execute() {
          if (!opening || (await opening).isDisposed) opening = createTab(app, rendermime);
          const tab = await opening;
          if (!tab.isAttached) app.shell.add(tab, "main");
          if (!tracker.has(tab)) await tracker.add(tab);
          app.shell.activateById(tab.id);
        },
      });
      restorer?.restore(tracker, { command: COMMAND, name: () => "view" });
      palette?.addItem({ command: COMMAND, category: "nbgrader" });
      launcher?.add({ command: COMMAND, args: { inLauncher: true }, category: "Faultlab" });
      const findMenu = () => mainMenu?.menus.find(({ id }) => id === "jp-mainmenu-nbgrader");
      app.restored.then(() => findMenu()?.addItem({ command: COMMAND }));
    }

    const optional = [jupyter.ICommandPalette, jupyter.ILauncher, jupyter.IMainMenu, jupyter.ILayoutRestorer];
    return { id: "faultlab-grading:plugin", autoStart: true, requires: [IRenderMimeRegistry], optional, activate };
  }

  globalThis._JUPYTERLAB ??= {};
  globalThis._JUPYTERLAB["faultlab-grading"] = {
    init(shared) { sharedPackages = shared; },
    async get() {
      const plugins = config ? [await createPlugin()] : [];
      return () => ({ __esModule: true, default: plugins });
    },
  };
}
