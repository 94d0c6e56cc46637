// The site's JupyterLite plugin. `jupyter` has the exports of the packages that remoteEntry.js lists.

import { notebookFiles } from "../../../assets/notebook-files.js";
import { exerciseOf, recordCheck, recordWorkIn } from "../../../assets/progress.js";
import { autosaveDocuments } from "../../faultlab/saving/autosave.js";
import { replaceDownload } from "./download.js";
import { offerRestart } from "./interrupt.js";
import { addNavigation, allowPageLinks } from "./navigation.js";
import { honorStopOnError } from "./queue.js";
import { words } from "./settings.js";
import { updateBeforeOpening } from "./update.js";

// Matches a full run of a check. A call with `case=` or `seed=` only reproduces one failure, so it isn't progress.
const CHECK_CALL = /^check\("([^"]+)"[\w\s,]*\)\s*$/;

export const plugin = (jupyter) => ({
  id: "faultlab-site:plugin",
  autoStart: true,
  requires: [jupyter.IDefaultDrive, jupyter.IKernelSpecs],
  activate(app, drive, kernelSpecs) {
    honorStopOnError(kernelSpecs, jupyter);
    autosaveDocuments(app, notebookFiles(app.serviceManager.contents, drive, words.storageFailed), () => true);
    // All views of a document share its context.
    const adapted = new WeakSet();
    function createNew(_widget, context) {
      if (adapted.has(context)) return;
      adapted.add(context);
      updateBeforeOpening(context);
      allowPageLinks(context);
      offerRestart(context.sessionContext, jupyter);
      recordChecks(context);
    }
    for (const factory of ["Notebook", "Editor"]) app.docRegistry.addWidgetExtension(factory, { createNew });
    // The Check and grade button runs the checks without their cells.
    addEventListener("faultlab-graded", ({ detail: { exercise, path, passed } }) => {
      recordWorkIn(path);
      for (const [check, hasPassed] of passed) recordCheck(exercise, check, hasPassed);
    });
    replaceDownload(app);
    addNavigation(app.shell, jupyter);
  },
});

function recordChecks(context) {
  let checkId;
  context.sessionContext.iopubMessage.connect((_sender, { header, content }) => {
    if (header.msg_type === "execute_input") checkId = CHECK_CALL.exec(content.code)?.[1];
    const exercise = exerciseOf(context.path);
    const result = content.data?.["application/vnd.faultlab.verdict+json"];
    if (!exercise || !checkId || !result) return;
    recordCheck(exercise, checkId, result.status === "right");
    recordWorkIn(context.path);
  });
}
