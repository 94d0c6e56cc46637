"""Shows the design workbench on a blank page, with its Python in this process and a stand-in for the answer cell."""

import json

from faultlab.authoring.build import ROOT
from faultlab.checks.designs import design_of
from faultlab.widgets.workbench import source
from faultlab.widgets.workbench.panel import Workbench

MOUNT = """async ([script, spec, text]) => {
  let onMessage;
  const model = {
    get: () => spec,
    on: (_event, listener) => { onMessage = listener; },
    off() { onMessage = null; },
    async send(request) {
      if (window.isOffline) return;
      const message = JSON.parse(await reply(JSON.stringify(request)));
      if (window.repliesToLose) repliesToLose -= 1;
      else onMessage?.(message);
    },
  };
  window.answer = text;
  window.link ??= ({ detail }) => Object.assign(detail, { text: answer, write: (next) => { answer = next; } });
  addEventListener("faultlab-answer", link);
  window.unmount?.();
  const module = await import(`data:text/javascript,${encodeURIComponent(script)}`);
  window.unmount = module.default.render({ model, el: document.querySelector("main") });
}"""


def starter_of(variable, language="en"):
    """The text of the released cell that defines a plan."""
    for path in sorted(ROOT.glob(f"exercises/{language}/*/*.ipynb")):
        for cell in json.loads(path.read_bytes())["cells"]:
            if "nbgrader" in cell["metadata"] and any(line.startswith(f"{variable} = ") for line in cell["source"]):
                return "".join(cell["source"])
    raise LookupError(variable)


class WorkbenchPage:
    def __init__(self, page):
        self.page = page
        self.panel = page.locator(".fl-workbench")
        page.set_content("<!doctype html><body style='margin: 0'><main></main>")
        page.expose_function("reply", self._reply)

    def _reply(self, request):
        return json.dumps(self.widget._reply(json.loads(request)), allow_nan=False)

    def show(self, variable, scenario, text=None):
        starter = starter_of(variable)
        self.widget = Workbench(design_of(variable), variable, source.read(starter, variable), scenario)
        self.page.evaluate(MOUNT, [str(Workbench._esm), self.widget.spec, starter if text is None else text])
        self.panel.locator("[data-met]").first.wait_for()
        return self.panel

    def show_viewer(self, viewer):
        self.page.evaluate(MOUNT, [str(viewer._esm), viewer.spec, ""])
        return self.panel

    @property
    def answer(self):
        return self.page.evaluate("answer")
