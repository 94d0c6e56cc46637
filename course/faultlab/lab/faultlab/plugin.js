// The learner's JupyterLab plugin. It's the same for a local install, a hub, Binder, and the site.

import { skipUnchangedEditorStyles } from "./editor-styles.js";
import { openExplanations } from "./explanations.js";
import { avoidFullWindowing } from "./rendering.js";
import { skipHiddenButtons } from "./toolbar.js";
import { h } from "./dom.js";
import { guard } from "./guard.js";
import { config, inCourse, isOnHub, jupyter, translator } from "./host.js";
import { fixReportLinks } from "./report-links.js";
import { autosaveDocuments } from "./saving/autosave.js";
import { holdUnrequestedDialogs } from "./saving/dialogs.js";
import { reportOffline, serverFiles } from "./saving/server-files.js";
import { followSectionLinks } from "./section-links.js";
import { announceUpdate } from "./update-notice.js";

const GRADE = "faultlab:check-and-grade";
const RUN_IN_PLACE = "faultlab:run-in-place";
const RUN_IN_PLACE_CELLS = [".fx-answer", ".fx-demo", ".fx-first-task"];

const addStyle = (name) => document.head.append(h("link", { rel: "stylesheet", href: new URL(name, import.meta.url) }));

export function plugins(packages) {
  if (!config) return [];
  Object.assign(jupyter, packages);
  const requires = [jupyter.IDocumentManager, jupyter.INotebookTracker];
  const optional = [jupyter.IMainMenu, jupyter.ICommandPalette, jupyter.ILayoutRestorer];
  const learner = { id: "faultlab:learner", autoStart: true, requires, optional, activate };
  // A hub's own handler offers to restart the server.
  if (isOnHub || config.role === "site") return [learner];
  return [learner, { id: "faultlab:offline", provides: jupyter.IConnectionLost, activate: () => reportOffline }];
}

// An instructor's sources and settings shouldn't take effect while they're half typed.
function isLearnersWork(path) {
  return inCourse(path).endsWith(".ipynb") || inCourse(path).startsWith("work/");
}

// JupyterLab waits for this before it opens the document in the URL.
async function activate(app, documents, notebooks, mainMenu, palette, restorer) {
  Object.assign(jupyter, { app, documents });
  const forEachPanel = (adapt) => {
    notebooks.forEach(adapt);
    notebooks.widgetAdded.connect((_tracker, panel) => adapt(panel));
  };
  const whenReady = (panel, adapt) => panel.context.ready.then(() => adapt(panel)).catch(console.warn);
  const forEachNotebook = (adapt) => forEachPanel((panel) => whenReady(panel, adapt));
  ["design.css", "base.css", "exercise.css", "prediction.css"].forEach(addStyle);
  skipUnchangedEditorStyles();
  holdUnrequestedDialogs();

  forEachNotebook(guard);
  forEachNotebook(announceUpdate);
  forEachNotebook(openExplanations);
  const controllers = new WeakMap();
  forEachPanel((panel) => {
    if (!inCourse(panel.context.path)) return;
    followSectionLinks(panel);
    // This must happen before the cells load, so we can't yet tell whether the notebook is an exercise.
    const restoreWindowing = avoidFullWindowing(panel.content);
    whenReady(panel, async () => {
      const hasGradedCells = [...panel.model.cells].some((cell) => cell.getMetadata("nbgrader")?.grade);
      const exercise = hasGradedCells && await (await import("./exercise.js")).attach(panel);
      if (exercise) controllers.set(panel, exercise);
      else if (!panel.isDisposed) restoreWindowing();
    });
  });
  const current = () => controllers.get(notebooks.currentWidget);
  skipHiddenButtons(() => current()?.panel.toolbar.node);
  const bind = (command, key, selector, args) => app.commands.addKeyBinding({ command, keys: [key], selector, args });
  app.commands.addCommand(GRADE, { execute: () => current()?.start() });
  bind(GRADE, "Accel Shift Enter", ".fx-exercise");
  // Shift+Enter normally leaves the editor, and the next keys that a newcomer typed would be taken as commands.
  app.commands.addCommand(RUN_IN_PLACE, { execute: (args) => current()?.runAnswer(notebooks.activeCell, args) });
  for (const cell of RUN_IN_PLACE_CELLS) bind(RUN_IN_PLACE, "Shift Enter", `${cell} .cm-content`);
  bind(RUN_IN_PLACE, "Accel Enter", ".fx-answer .cm-content", { examplesOnly: true });
  bind(RUN_IN_PLACE, "Ctrl Enter", ".fx-answer .cm-content", { examplesOnly: true });
  if (config.role === "site") return;

  autosaveDocuments(app, serverFiles, isLearnersWork);
  fixReportLinks(app);
  // A notice that the server is down can't get its text from the server.
  translator(config.language).catch(console.warn);
  ["home.css", "chapter.css"].forEach(addStyle);
  const modules = ["./chapter.js", "./home.js", "./navigation.js", "./saving/submit.js", "./instructor-tools.js"];
  const [{ Chapter }, home, navigation, submit, tools] = await Promise.all(modules.map((name) => import(name)));
  home.install(restorer);
  submit.install();
  tools.install(mainMenu, palette).catch(console.warn);
  forEachNotebook(async (panel) => {
    const path = inCourse(panel.context.path);
    const language = panel.model.getMetadata("faultlab")?.language;
    if (!language || !/^(course|work)\//.test(path)) return;
    const say = await translator(language);
    navigation.addLinks(panel, say);
    if (navigation.CHAPTER.test(path)) controllers.set(panel, new Chapter(panel, path, say));
  });
}
