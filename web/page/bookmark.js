// Remembers where the reader is in a chapter and whether they've reached its end. The front page shows both.

import { recall, remember } from "./progress.js";

export function keepBookmark(chapter) {
  // Sections are stored by number, because their IDs differ between languages.
  const sections = [...document.querySelectorAll("main .text > :is(h1, h2)")];
  const [last, section] = (recall("last") ?? "").split("#");
  if (location.hash === "#continue") {
    history.replaceState(null, "", location.pathname);
    if (last === chapter && section > 0) sections[section]?.scrollIntoView();
  }

  function save() {
    const current = sections.findLastIndex((heading) => heading.getBoundingClientRect().top < innerHeight / 2);
    remember("last", `${chapter}#${Math.max(current, 0)}`);
  }
  if (chapter !== "start-here") {
    if (last !== chapter) save();
    let timer;
    addEventListener("scroll", () => { clearTimeout(timer); timer = setTimeout(save, 200); });
  }

  // What follows the link to the exercise is optional.
  const ends = new IntersectionObserver((entries) => {
    if (entries.some((entry) => entry.isIntersecting)) remember(`read/${chapter}`);
  });
  for (const end of document.querySelectorAll(".exercise, .turn")) ends.observe(end);
}
