// Makes links work when JupyterLab's HTML viewer shows a feedback page or a class overview.
//
// The viewer sends every link, even `#task`, to the server from inside a sandboxed frame. A hub forbids framing,
// and any server rejects a request that it can't trace to JupyterLab. So a link within the page stays in the frame, and
// any other opens a browser tab. The frame still runs no scripts and has no origin.

const REPORT = /(^|\/)(feedback|overview)\/.+\.html$/;
const SANDBOX = "allow-popups allow-popups-to-escape-sandbox";

/**
 * @param {string} html
 * @param {URL} address where the server has the page, including its XSRF token
 * @param {string} filesUrl the prefix of every file's address
 */
function withWorkingLinks(html, address, filesUrl) {
  const page = new DOMParser().parseFromString(html, "text/html");
  for (const link of page.querySelectorAll("a[href]")) {
    const href = link.getAttribute("href");
    if (href.startsWith("#")) {
      link.setAttribute("href", `about:srcdoc${href}`);
      continue;
    }
    const target = URL.parse(href, address);
    if (!target) continue;
    if (target.href.startsWith(filesUrl)) target.search = address.search;
    link.setAttribute("href", target.href);
    link.setAttribute("target", "_blank");
    link.setAttribute("rel", "noreferrer");
  }
  return `<!DOCTYPE html>${page.documentElement.outerHTML}`;
}

/** @param {import("./saving/jupyter.js").App} app */
export function fixReportLinks(app) {
  const filesUrl = new URL("files/", new URL(app.serviceManager.serverSettings.baseUrl, location.href)).href;
  app.docRegistry.addWidgetExtension("HTML Viewer", {
    /**
     * @param {{ content: { node: HTMLElement } }} viewer
     * @param {import("./saving/jupyter.js").Context} context
     */
    createNew(viewer, context) {
      if (!REPORT.test(context.path)) return;
      const frame = viewer.content.node.querySelector("iframe");
      const show = async () => {
        const address = new URL(await app.serviceManager.contents.getDownloadUrl(context.path), location.href);
        frame.setAttribute("sandbox", SANDBOX);
        // This takes precedence over the viewer's own `src`.
        frame.srcdoc = withWorkingLinks(context.model.sharedModel.source, address, filesUrl);
      };
      context.ready.then(() => {
        context.model.contentChanged.connect(show, viewer);
        return show();
      });
    },
  });
}
