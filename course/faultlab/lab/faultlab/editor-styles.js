// CodeMirror rewrites its <style> element for each new editor, even if the text is the same. The browser then restyles
// the whole page, so opening a notebook would take time quadratic in the number of its cells.

const EDITOR_CLASS_PREFIX = ".\u037c"; // CodeMirror starts every generated class name with this letter

export function skipUnchangedEditorStyles() {
  const observer = new MutationObserver(findStyle);
  observer.observe(document.head, { childList: true });
  findStyle();

  // The element doesn't exist until the first editor does.
  function findStyle() {
    const style = document.head.querySelector("style"); // CodeMirror puts its own first
    if (!style?.textContent.includes(EDITOR_CLASS_PREFIX)) return;
    observer.disconnect();
    skipUnchangedText(style);
  }
}

/** @param {Element} element */
function skipUnchangedText(element) {
  Object.defineProperty(element, "textContent", {
    configurable: true,
    get: () => Reflect.get(Node.prototype, "textContent", element),
    set(text) {
      if (text !== element.textContent) Reflect.set(Node.prototype, "textContent", text, element);
    },
  });
}
