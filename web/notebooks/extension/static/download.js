// Replaces JupyterLite's download commands. Its own name a file after its whole path, and fail if the file can't be saved first.

import { words } from "./notice.js";

// The document as the contents API takes it.
export function contentOf({ model }) {
  if (model.cells) return { type: "notebook", format: "json", content: model.toJSON() };
  return { type: "file", format: "text", content: model.toString() };
}

function download(url, path) {
  Object.assign(document.createElement("a"), { href: url, download: path.split("/").at(-1) }).click();
}

// Downloads what's on the screen, whether or not it's saved.
export function downloadDocument(context) {
  const { format, content } = contentOf(context);
  const text = format === "json" ? JSON.stringify(content, null, 1) : content;
  // With a more specific type, a browser may append that type's extension to the name.
  download(URL.createObjectURL(new Blob([text], { type: "application/octet-stream" })), context.path);
}

export function addDownloadCommands({ commands, shell, serviceManager }, documents, fileBrowsers) {
  const current = () => shell.currentWidget && documents.contextForWidget(shell.currentWidget);
  const downloadStored = async ({ path }) => download(await serviceManager.contents.getDownloadUrl(path), path);
  commands.addCommand("docmanager:download", {
    label: words.download,
    isEnabled: () => Boolean(current()),
    execute: () => (current().contentsModel.format === "base64" ? downloadStored : downloadDocument)(current()),
  });
  commands.addCommand("filebrowser:download", {
    label: words.download,
    execute() {
      const selected = [...fileBrowsers?.tracker.currentWidget?.selectedItems() ?? []];
      return Promise.all(selected.filter((item) => item.type !== "directory").map(downloadStored));
    },
  });
}
