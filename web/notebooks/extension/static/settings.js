// The site's settings and translated strings.

// From `settings()` in web/lite.py.
export const settings = JSON.parse(document.getElementById("jupyter-config-data").textContent);
// Read it now, because JupyterLab replaces it with a locale such as "ru-RU" when it starts.
export const pageLanguage = document.documentElement.lang;
export const words = settings.words[pageLanguage];

export const element = (tag, properties) => Object.assign(document.createElement(tag), properties);
