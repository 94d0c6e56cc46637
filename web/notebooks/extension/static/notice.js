// Messages at the bottom of the window that stay until their cause is gone, and never take the focus from the editor.

// From `settings()` in web/lite.py.
export const settings = JSON.parse(document.getElementById("jupyter-config-data").textContent);
// Read it now, because JupyterLab replaces it with a locale such as "ru-RU" when it starts.
export const pageLanguage = document.documentElement.lang;
export const words = settings.words[pageLanguage];

export const element = (tag, properties) => Object.assign(document.createElement(tag), properties);

const notices = new Map();
const area = document.body.appendChild(element("div", { id: "fl-notices" }));

// Each owner has at most one notice. `actions` maps a button's label to its handler.
export function showNotice(owner, text, actions) {
  if (notices.get(owner)?.firstChild.textContent === text) return;
  hideNotice(owner);
  const notice = element("div", { role: "alert" });
  const buttons = Object.entries(actions).map(([textContent, onclick]) => element("button", { textContent, onclick }));
  notice.append(element("p", { textContent: text }), ...buttons);
  notices.set(owner, area.appendChild(notice));
}

export function hideNotice(owner) {
  notices.get(owner)?.remove();
  notices.delete(owner);
}
