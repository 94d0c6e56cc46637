// The front page's progress: what the learner has done in each chapter, and where to continue.

import { recall } from "./progress.js";

const chapters = [...document.querySelectorAll(".map > li")];
const isRead = (name) => recall(`read/${name}`) !== null;

function showProgress() {
  for (const chapter of chapters) chapter.querySelector(".read").hidden = !isRead(chapter.dataset.chapter);
  for (const counter of document.querySelectorAll("[data-facts]")) {
    const facts = JSON.parse(counter.dataset.facts);
    const done = facts.filter((fact) => recall(fact) !== null).length;
    counter.querySelector("span").textContent = `${done}/${facts.length}`;
    counter.querySelector("progress").value = done;
  }
  const read = chapters.filter(({ dataset }) => isRead(dataset.chapter));
  document.querySelector(".total span").textContent = `${read.length}/${chapters.length}`;
  for (const stats of document.querySelectorAll(".stats")) stats.hidden = false;
}

// The last chapter that the learner opened or, if they finished it, the next one that they haven't.
function offerToContinue() {
  const last = recall("last")?.split("#")[0];
  const at = chapters.findIndex(({ dataset }) => dataset.chapter === last);
  if (at < 0 && !isRead("start-here")) return;
  const next = chapters.slice(Math.max(at, 0)).find(({ dataset }) => !isRead(dataset.chapter)) ?? chapters[at];
  if (!next) return;
  const button = document.querySelector("[data-continue]");
  button.textContent = button.dataset.continue;
  button.href = `${next.dataset.chapter}.html#continue`;
  document.querySelector(".resume").textContent = next.querySelector(".title").textContent;
}

function update() {
  showProgress();
  offerToContinue();
}

update();
// The Back button can restore this page without reloading it, and an exercise may be open in another tab.
for (const event of ["pageshow", "storage"]) addEventListener(event, update);
