// The language of JupyterLab's own menus and dialogs.

import { config, jupyter } from "./host.js";

const PLUGIN = "@jupyterlab/translation-extension:plugin";
/** @type {Record<string, string>} */
const LOCALES = { en: "en", ru: "ru_RU" }; // as in workspace/interface_language.py

/**
 * JupyterLab reads this setting only as it loads, so a change reloads the page, on the home screen.
 * @param {string} language
 */
export async function setInterfaceLanguage(language) {
  if (document.documentElement.lang.startsWith(language)) return;
  const { settings } = /** @type {Faultlab.Lab} */ (jupyter).app.serviceManager;
  // Switching back leaves no choice behind, so a server that's started in another language has its menus too.
  const locale = language === config.language ? "default" : LOCALES[language];
  const { settings: others } = await settings.fetch(PLUGIN);
  await settings.save(PLUGIN, JSON.stringify({ ...others, locale }));
  const workspace = location.pathname.replace(/\/tree\/.*|\/$/, "");
  location.assign(`${workspace}/tree/${encodeURI(config.prefix)}course/${language}/index.ipynb`);
}
