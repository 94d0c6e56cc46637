// Moving between the home screen, the chapters, and the exercises on a server.

import { h } from "./dom.js";
import { config, hasTabs, inCourse, jupyter, post, translator } from "./host.js";

export const HOME = "faultlab:home";
export const TOUR = "start-here";
export const CHAPTER = /^course\/(en|ru)\/([\w.-]+)\.ipynb$/;
const EXERCISE_LINK = /\/work\/([\w.-]+)\/\1\.ipynb$/;
const HOME_LINK = /\/course\/(en|ru)\/index\.ipynb$/;

export const openFile = (path) => jupyter.app.commands.execute("docmanager:open", { path: config.prefix + path });

export const openHome = (language) => jupyter.app.commands.execute(HOME, { language });

async function reportingErrors(say, open) {
  try {
    return await open();
  } catch (error) {
    await jupyter.showErrorMessage(say("cantOpen"), say.error(error));
    return null;
  }
}

export const openChapter = (name, say) => reportingErrors(say, () => openFile(`course/${say.language}/${name}.ipynb`));

export const openExercise = (name, say) => reportingErrors(say, async () => {
  const { path } = await post("fetch", { name, language: say.language });
  return openFile(path);
});

// The tour runs by itself, so that a newcomer's first step is to look and not to learn about cells.
export async function openTour(say) {
  const panel = await openChapter(TOUR, say);
  if (!panel) return;
  await panel.context.ready;
  await panel.sessionContext.ready;
  await panel.sessionContext.session?.kernel?.info;
  for (const cell of panel.content.widgets) {
    if (cell.model.type === "code") jupyter.CodeCell.execute(cell, panel.sessionContext).catch(console.warn);
  }
}

export async function adapt(panel) {
  const path = inCourse(panel.context.path);
  const [, folder, chapter] = CHAPTER.exec(path) ?? [];
  if (!chapter && !path.startsWith("work/")) return;
  const say = await translator(folder ?? panel.model.getMetadata("faultlab")?.language ?? config.language);
  panel.node.addEventListener("click", (event) => followLink(event, say), { capture: true });
  if (hasTabs) {
    const button = h("button.fx-tool", { type: "button", onclick: () => openHome(say.language) }, say("home"));
    panel.toolbar.insertItem(0, "faultlab-home", new jupyter.Widget({ node: h("div", {}, button) }));
  }
  if (chapter === TOUR) watchTour(panel);
  else if (chapter) panel.node.addEventListener("focusin", ({ relatedTarget }) => panel.node.contains(relatedTarget) || visit({ name: chapter }));
  if (chapter && panel.isVisible) visit({ name: chapter });
}

const visit = (body) => post("visit", body).catch(console.warn);

function followLink(event, say) {
  const link = event.target.closest(".jp-RenderedMarkdown a[href]");
  if (link?.origin !== location.origin) return;
  const exercise = EXERCISE_LINK.exec(link.pathname)?.[1];
  const language = hasTabs && HOME_LINK.exec(link.pathname)?.[1];
  if (!exercise && !language) return;
  event.preventDefault();
  event.stopPropagation();
  if (exercise) openExercise(exercise, say);
  else openHome(language);
}

function watchTour({ sessionContext, context }) {
  sessionContext.iopubMessage.connect((_session, { content }) => {
    if (!content.data?.["text/plain"]?.startsWith("✓")) return;
    visit({ passed: true }).then(() => context.save()).catch(console.warn);
  });
}
