// Makes a panel remember the reader's predictions. Reset still asks again, and the new answer replaces the old one.

import { recall, remember } from "./progress.js";

// `id` names the panel, and web/predictions.py builds the same IDs to count them.
export function keepPredictions(host, id) {
  // The panel in `host` is replaced when Python starts on a phone, so look it up each time.
  const currentPanel = () => host.querySelector(".fl-panel").faultlab;
  const scenario = ({ preset }) => `${id}/${preset?.name ?? ""}`;
  // A prediction about settings that the reader changed doesn't apply to the scenario.
  const isScenario = (panel) => panel.preset !== null || panel.scenarioKey() === JSON.stringify(panel.start);

  function restore() {
    const panel = currentPanel();
    const prediction = recall(`prediction/${scenario(panel)}`);
    const option = panel.question()?.options.find(({ value }) => String(value) === prediction);
    const wasOpened = option || recall(`opened/${scenario(panel)}`);
    if (wasOpened && !panel.revealed) panel.reveal(option ? option.value : null);
  }

  host.addEventListener("faultlab-reveal", () => {
    const panel = currentPanel();
    if (!isScenario(panel)) return;
    if (panel.prediction === null) remember(`opened/${scenario(panel)}`);
    else remember(`prediction/${scenario(panel)}`, panel.prediction);
  });
  host.addEventListener("change", ({ target }) => { if (target.dataset.action === "preset") restore(); });
  restore();
}

// An output that the text asks about stays uncovered once the reader has looked at it.
export function keepUncovered(cover, id) {
  const summary = cover.querySelector("summary");
  if (recall(`opened/${id}`)) summary.click();
  summary.addEventListener("click", () => remember(`opened/${id}`));
}
