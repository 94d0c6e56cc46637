// Makes Interrupt offer a restart.
//
// Pyodide takes interrupts through a SharedArrayBuffer, which needs HTTP headers that a static host may not send.
// Without one, Interrupt only cancels the waiting cells, and the only way to stop the running one is to end its worker.

import { hideNotice, showNotice } from "../../faultlab/notices.js";
import { words } from "./settings.js";

const LONG_RUN_MS = 10_000;

export function offerRestart(session, { Dialog }) {
  const patched = new WeakSet();
  let dialog = null;
  let timer;

  async function confirmRestart() {
    const buttons = [Dialog.cancelButton({ label: words.keepWaiting }), Dialog.warnButton({ label: words.restart })];
    dialog = new Dialog({ title: words.stopTitle, body: words.stopBody, buttons });
    const { button } = await dialog.launch();
    dialog = null;
    if (button.accept) await session.restartKernel();
  }

  session.kernelChanged.connect((_session, { newValue: kernel }) => {
    if (!kernel || patched.has(kernel)) return;
    patched.add(kernel);
    const cancelWaitingCells = kernel.interrupt.bind(kernel);
    kernel.interrupt = async () => {
      await cancelWaitingCells();
      if (kernel.status === "busy" && !dialog) await confirmRestart();
    };
  });

  function showHint() {
    const actions = { [words.stop]: () => session.session.kernel.interrupt() };
    if (!session.pendingInput) showNotice(session, words.stillRunning, actions);
  }

  function dismissPrompts() {
    clearTimeout(timer);
    hideNotice(session);
    dialog?.reject();
  }

  session.disposed.connect(dismissPrompts);
  session.statusChanged.connect((_session, status) => {
    dismissPrompts();
    if (status === "busy") timer = setTimeout(showHint, LONG_RUN_MS);
  });
}
