// Links from a notebook to the site's pages. They're in the top bar, so notebooks that are already stored get them too.

import { exerciseOf } from "../../../assets/progress.js";
import { canStartOver } from "../../../assets/start-over.js";
import { element, pageLanguage, settings, words } from "./notice.js";
import { offerStartOver } from "./reset.js";

const PAGE_LINK = /^\.\.\/(en|ru)\/[\w.-]+\.html(#|$)/;

// JupyterLab would look for a page among the notebook's files. A link that it leaves alone is relative to the app.
export function allowPageLinks({ urlResolver }) {
  const isLocal = urlResolver.isLocal.bind(urlResolver);
  urlResolver.isLocal = (url, ...options) => !PAGE_LINK.test(url) && isLocal(url, ...options);
}

export function addNavigation(shell, { Dialog, Widget }) {
  const node = element("nav", { id: "fl-navigation", ariaLabel: words.course });
  function update() {
    const context = shell.currentWidget?.context;
    const path = context?.path ?? "";
    const language = /^\w+\/(en|ru)\//.exec(path)?.[1] ?? pageLanguage;
    const chapter = settings.chapters[exerciseOf(path) ?? /^course\/\w+\/(.+)\.ipynb$/.exec(path)?.[1]];
    const links = [["index", words.map], [chapter, words.chapter], ["work", words.work]].filter(([page]) => page);
    const link = ([page, textContent]) => element("a", { href: `../${language}/${page}.html`, textContent });
    const onclick = () => offerStartOver(context, Dialog);
    node.replaceChildren(...links.map(link));
    if (canStartOver(path)) node.append(element("button", { textContent: words.startOver, onclick }));
  }
  update();
  shell.currentChanged?.connect(update);
  shell.add(new Widget({ node }), "top", { rank: 20_000 });
}
