// Adds a widget's style sheets to the page. styles.py explains why anywidget doesn't do it.

/**
 * @param {Record<string, string>} sheets The CSS by name, in cascade order.
 */
export function addStyles(sheets) {
  const present = [...document.head.querySelectorAll("style")];
  for (const [name, css] of Object.entries(sheets)) {
    let style = present.find((element) => element.dataset.faultlabSheet === name);
    if (!style) {
      style = document.createElement("style");
      style.dataset.faultlabSheet = name;
      document.head.append(style);
    }
    // The text differs if the file was edited or upgraded while the page stayed open.
    if (style.textContent !== css) style.textContent = css;
  }
}
