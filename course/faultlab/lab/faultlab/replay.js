// Plays the learner's code in a panel, on a sheet over the exercise: a failing test case, or a finished task beside our
// version. `faultlab/checks/replay` builds the panels in the notebook's kernel, so no cell is added to the notebook.

import { lessonLink } from "./contract.js";
import { action, actionRow, button, h, tool, withCode } from "./dom.js";
import { jupyter } from "./host.js";
import { errorName, sourceOf } from "./outline.js";
import { distinctFailures } from "./task-list.js";

/** @typedef {{ id: string, name: string, cell: any, code?: any, picture?: string, snippet?: string, [key: string]: any }} Check */
/** @typedef {{ title: string, checks: Check[], isStale: boolean }} Task */

const MODULE = "__import__('importlib').import_module('faultlab.checks.replay')";
const RESULT_MIME = "application/vnd.faultlab.result"; // as in `checks/judging/results/sidebar.py`
const WIDGET_MIME = "application/vnd.jupyter.widget-view+json";
// A learner who has typed this recently is still at work, so nothing opens by itself.
const TYPING_MS = 3000;
const PANEL_MIN_PX = 560;

document.head.append(h("link", { rel: "stylesheet", href: new URL("replay.css", import.meta.url) }));

/** @param {Task} task */
function showcaseOf({ checks, isStale }) {
  const hasPassed = checks.every(({ status }) => ["right", "not checked here"].includes(status));
  return hasPassed && !isStale ? checks.find(({ picture }) => picture === "showcase") : undefined;
}

export class Replay {
  /** @type {{ node: HTMLElement, renderers: any[], opener: Element | null } | null} */
  #sheet = null;
  #typedAt = -Infinity;
  #checkedAt = -Infinity;

  /** @param {any} exercise */
  constructor(exercise) {
    this.exercise = exercise;
    const { panel } = exercise;
    const onKey = (/** @type {KeyboardEvent} */ { key }) => {
      if (key === "Escape") this.close();
    };
    panel.node.addEventListener("keydown", onKey, true);
    const onClick = (/** @type {Event} */ { target }) => {
      const node = this.#sheet?.node;
      const clicked = /** @type {Element} */ (target);
      // A failure stays open while the learner edits their code beside it.
      const isEditing = node?.dataset.kind === "failure" && clicked.closest(".jp-Cell");
      if (!isEditing && !node?.contains(clicked)) this.close();
    };
    panel.node.addEventListener("click", onClick, true);
    panel.content.node.addEventListener("beforeinput", () => (this.#typedAt = performance.now()), true);
    panel.disposed.connect(() => this.close());
  }

  /**
   * The button for a failure's card, or false if there's nothing to play.
   * @param {Check} check
   */
  buttonFor(check) {
    if (check.picture !== "failure" || check.crash?.isHang) return false;
    const onclick = () => this.#playFailure(check);
    return button("fx-primary.fx-replay", { onclick, "data-key": `${check.id}/replay` }, this.exercise.say("replay"));
  }

  /** @param {Check} check */
  #playFailure(check) {
    const { say, isClass } = this.exercise;
    // A test cell runs only the examples, and a class's students see no more than that until they get feedback.
    const call = isClass ? sourceOf(check.cell) : check.snippet;
    return this.#open("failure", check, call, say("replayTitle"));
  }

  /**
   * The link that opens a finished task's showcase again, or false.
   * @param {Task} task
   */
  linkFor(task) {
    const label = this.exercise.say("showcase");
    return Boolean(showcaseOf(task)) && actionRow(action(`${task.title}/showcase`, label, () => this.#showcase(task)));
  }

  beginCheck() {
    this.close();
    this.#checkedAt = performance.now();
  }

  /** Call this when new results arrive. A contract plays its first failure, unless a Python error explains it. */
  showResult() {
    const { focus, panel } = this.exercise;
    const [failure] = focus.page?.isContract ? distinctFailures(focus.page.checks) : [];
    if (!failure) return this.#celebrate();
    const isWaiting = !this.#sheet && panel.isVisible && this.#typedAt < this.#checkedAt;
    const canPlay = failure.picture === "failure" && !failure.crash && focus.page.state === "failing";
    if (isWaiting && canPlay) this.#playFailure(failure);
  }

  // Opens the current task's showcase, but only once.
  #celebrate() {
    const { focus, currentTask, isClass, outcome, panel } = this.exercise;
    if (!isClass && outcome.warnings?.length) return; // one may be about a cell that would hang the kernel
    const task = focus.task ?? currentTask;
    const check = task && showcaseOf(task);
    // Outside a class, passing the examples isn't full marks yet.
    if (!check || !(isClass || task.checks.every((/** @type {Check} */ { isGraded }) => isGraded))) return;
    if (this.#sheet || !panel.isVisible || performance.now() - this.#typedAt < TYPING_MS) return;
    const key = `faultlab-showcase:${panel.context.path}:${check.name}`;
    try {
      if (localStorage.getItem(key)) return;
      localStorage.setItem(key, "shown");
    } catch {
      return; // without storage, it would open after every grade
    }
    this.#showcase(task);
  }

  close() {
    if (!this.#sheet) return;
    const { node, renderers, opener } = this.#sheet;
    this.#sheet = null;
    const hadFocus = node.contains(document.activeElement);
    for (const renderer of renderers) renderer.dispose();
    node.remove();
    if (hadFocus && opener instanceof HTMLElement) opener.focus({ preventScroll: true });
  }

  /** @param {Task} task */
  #showcase(task) {
    const check = /** @type {Check} */ (showcaseOf(task));
    return this.#open("showcase", check, sourceOf(check.cell), `✓ ${task.title}`);
  }

  /**
   * @param {"failure" | "showcase"} kind
   * @param {Check} check
   * @param {string | undefined} call the source of a call to `check`
   * @param {string} title
   */
  async #open(kind, check, call, title) {
    const { say, panel } = this.exercise;
    this.close();
    const status = h("p.fx-stage-status", { role: "status" }, say("runningCode"));
    const panels = h("div.fx-stage-panels");
    const lesson = kind === "failure" && lessonLink(this.exercise, /** @type {any} */ (check));
    const close = tool(say("closeReplay"), () => this.close());
    const attributes = { "aria-label": title, "data-kind": kind, "data-lm-suppress-shortcuts": "", tabIndex: -1 };
    const node = h(
      "section.fx-stage",
      attributes,
      h("div.fx.fx-stage-head", {}, h("div", {}, h("h2", {}, title), status, lesson), close),
      panels,
    );
    const sheet = { node, renderers: /** @type {any[]} */ ([]), opener: document.activeElement };
    this.#sheet = sheet;
    // A showcase leaves the toolbar in view, and the results too if it has only one panel.
    const results = panel.node.querySelector(".fx-results")?.getBoundingClientRect();
    const resultsPx = results?.width ? panel.node.getBoundingClientRect().right - results.left : 0;
    if (kind === "showcase") node.style.top = `${panel.toolbar.node.offsetHeight}px`;
    node.style.setProperty("--fx-results", `${panel.node.offsetWidth - resultsPx < PANEL_MIN_PX ? 0 : resultsPx}px`);
    panel.node.append(node);
    // Otherwise, typing would edit the code under the sheet.
    node.focus({ preventScroll: true });
    const { tone, headline, outputs } = await this.#run(kind, check, call).catch((error) => {
      console.warn(error);
      return { tone: "failed", headline: say("kernelStopped"), outputs: /** @type {object[]} */ ([]) };
    });
    if (this.#sheet !== sheet) return;
    status.dataset.tone = tone;
    node.classList.toggle("fx-stage-pair", outputs.length > 1);
    status.replaceChildren(...withCode(headline));
    const { rendermime } = panel.content;
    outputs.forEach((/** @type {object} */ data, /** @type {number} */ index) => {
      const name = outputs.length > 1 && h("h3", {}, say(index ? "ourSolution" : "yourSolution"));
      const renderer = rendermime.createRenderer(WIDGET_MIME);
      sheet.renderers.push(renderer);
      /** @type {any} */ (jupyter).Widget.attach(renderer, panels.appendChild(h("div", {}, name)));
      renderer.renderModel(rendermime.createModel({ data, trusted: true })).catch(console.warn);
    });
  }

  /**
   * Brings the kernel up to date with the code on the screen, and asks it for the panels.
   * @param {string} kind
   * @param {Check} check
   * @param {string | undefined} call
   */
  async #run(kind, check, call) {
    const { cells, say } = this.exercise;
    await cells.prepare(check.cell);
    // If the cell no longer runs, the kernel still has its previous class.
    await cells.runner.request("").done;
    const error = check.code?.model.outputs.toJSON().find((/** @type {any} */ { ename }) => ename);
    if (error) {
      const headline = say("cellFailed", { error: `${errorName(error.ename)}: ${error.evalue}` });
      return { tone: "failed", headline, outputs: [] };
    }
    const reply = { tone: "failed", headline: "", outputs: /** @type {object[]} */ ([]) };
    const future = cells.runner.request(`${MODULE}.show(${MODULE}.${kind}, ${JSON.stringify(call)}, globals())`);
    future.onIOPub = (/** @type {any} */ { content: { data = {} } }) => {
      if (data[RESULT_MIME]) Object.assign(reply, JSON.parse(data[RESULT_MIME]));
      else if (data[WIDGET_MIME]) reply.outputs.push(data);
    };
    const { content } = await future.done;
    return content.status === "ok" ? reply : { ...reply, headline: say("replayFailed", { error: content.evalue }) };
  }
}
