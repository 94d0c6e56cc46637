// Downloads the open document. JupyterLite's command names the file after its whole path, and fails if it can't save.

import { download } from "../../faultlab/saving/document.js";
import { words } from "./settings.js";

const COMMAND = "docmanager:download";

// A command can't be replaced without losing its menu entries, so intercept it instead.
export function replaceDownload({ commands, shell }) {
  const execute = commands.execute.bind(commands);
  const label = commands.label.bind(commands);
  commands.label = (id, args) => (id === COMMAND ? words.download : label(id, args));
  commands.execute = (id, args) => {
    const context = shell.currentWidget?.context;
    const isOurs = id === COMMAND && context?.isReady && context.contentsModel.format !== "base64";
    return isOurs ? Promise.resolve(download(context)) : execute(id, args);
  };
}
