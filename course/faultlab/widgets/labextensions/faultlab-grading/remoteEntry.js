// Adds "Grade Written Answers" to JupyterLab, if the server extension `autograder.manual_grading` offers it.
//
// This is a hand-written module federation container, like the `faultlab` extension. Its files aren't in static/, because
// browsers cache that folder for a year and our file names have no content hash.
{
  const COMMAND = "faultlab:grade-written-answers";
  const FOLDER = document.currentScript.src;
  const page = JSON.parse(document.getElementById("jupyter-config-data").textContent);
  // Jupyter Notebook loads the same extensions, but it has no tabs to open the view in.
  const config = !page.notebookPage && page.faultlabGrading;
  let sharedPackages;

  const load = async (name) => (await Object.values(sharedPackages[name])[0].get())();

  async function createPlugin() {
    const [{ Widget }, { ICommandPalette, WidgetTracker }, { ILauncher }, { IMainMenu }, { IRenderMimeRegistry }, { ServerConnection }, { checkIcon },
      { ILayoutRestorer }] = await Promise.all([
      "@lumino/widgets", "@jupyterlab/apputils", "@jupyterlab/launcher", "@jupyterlab/mainmenu", "@jupyterlab/rendermime",
      "@jupyterlab/services", "@jupyterlab/ui-components", "@jupyterlab/application",
    ].map(load));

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
      const post = (action, body) => ServerConnection.makeRequest(
        `${settings.baseUrl}faultlab/grading/${action}`, { method: "POST", body: JSON.stringify(body) }, settings);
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
      app.restored.then(() => mainMenu?.menus.find((menu) => menu.id === "jp-mainmenu-nbgrader")?.addItem({ command: COMMAND }));
    }

    const optional = [ICommandPalette, ILauncher, IMainMenu, ILayoutRestorer];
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
