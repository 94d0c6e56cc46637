// The course's header. It's in the top bar, so notebooks that are already stored get it too.

import { exerciseOf } from "../../../assets/progress.js";
import { canStartOver } from "../../../assets/start-over.js";
import { translationOf } from "../../../assets/updates.js";
import { download } from "../../faultlab/saving/document.js";
import { element, pageLanguage, settings, words } from "./settings.js";
import { offerStartOver } from "./reset.js";

const PAGE_LINK = /^\.\.\/(en|ru|reference)\/[\w.-]+\.html(#|$)/;
const LANGUAGE_NAMES = { en: "English", ru: "Русский" };

// JupyterLab would look for a page among the notebook's files. A link that it leaves alone is relative to the app.
export function allowPageLinks({ urlResolver }) {
  const isLocal = urlResolver.isLocal.bind(urlResolver);
  urlResolver.isLocal = (url, ...options) => !PAGE_LINK.test(url) && isLocal(url, ...options);
}

function brand(language) {
  const link = element("a", { className: "fl-brand", href: `../${language}/index.html`, title: words.map });
  const icon = element("img", { src: "../assets/icon.svg", alt: "", width: 26, height: 26 });
  link.append(icon, element("span", { textContent: "Faultlab" }));
  return link;
}

// Each language has its own file. Opening it moves the work there from storage, which needs the latest edits first.
function languageLink(context, language) {
  const other = language === "ru" ? "en" : "ru";
  const search = new URLSearchParams({ path: translationOf(context.path) });
  const textContent = other.toUpperCase();
  const ariaLabel = `${textContent}: ${LANGUAGE_NAMES[other]}`;
  const href = `../notebooks/index.html?${search}`;
  function onclick(event) {
    if (!context.model.dirty || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    // If that fails, autosave reports the error and offers a download.
    context.save().then(() => location.assign(href), console.warn);
  }
  return element("a", { href, lang: other, hreflang: other, textContent, ariaLabel, onclick });
}

export function addNavigation(shell, { Dialog, Widget }) {
  const node = element("nav", { id: "fl-navigation", ariaLabel: words.course });
  function update() {
    const context = shell.currentWidget?.context;
    const path = context?.path ?? "";
    const language = /^\w+\/(en|ru)\//.exec(path)?.[1] ?? pageLanguage;
    const chapter = settings.chapters[exerciseOf(path) ?? /^course\/\w+\/(.+)\.ipynb$/.exec(path)?.[1]];
    const link = (page, textContent) => element("a", { href: `../${language}/${page}.html`, textContent });
    const button = (textContent, onclick) => element("button", { textContent, onclick });
    const isCopy = exerciseOf(path) && path.endsWith(".ipynb") && !canStartOver(path);
    const items = [
      brand(language),
      chapter && link(chapter, words.chapter),
      element("span", { className: "fl-spacer" }),
      isCopy && element("b", { className: "fl-copy-label", textContent: words.copy, title: path }),
      link("work", words.work),
      exerciseOf(path) && button(words.download, () => download(context)),
      canStartOver(path) && button(words.startOver, () => offerStartOver(context, Dialog)),
      canStartOver(path) && languageLink(context, language),
    ];
    node.replaceChildren(...items.filter(Boolean));
  }
  update();
  shell.currentChanged?.connect(update);
  shell.add(new Widget({ node }), "top", { rank: 20_000 });
  // The guided view needs no menus. Only Jupyter Notebook's shell gives them a row of their own.
  addEventListener("faultlab-view", ({ detail: { isGuided } }) => shell.menu?.setHidden(isGuided));
}
