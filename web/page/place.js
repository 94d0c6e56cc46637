// The reader's place in a chapter, in a form that fits both languages and any width: "BLOCK_FRACTION_FOLD_FOLD…".
//
// BLOCK is the number of the cell at the top of the window, FRACTION is how much of it has scrolled by, and the rest
// are the numbers of the open folds.

const TOP_PX = 60; // The top bar hides what's above this.

const blocks = () => [...document.querySelectorAll("main section:is(.text, .code), main .more")];
const folds = () => [...document.querySelectorAll("main :is(.more, .text details, .code > details)")];

/** @param {Element} block */
const isFolded = (block) => Boolean(block.parentElement.closest("details:not([open])"));

export function currentPlace() {
  const all = blocks();
  const index = all.findLastIndex((block) => !isFolded(block) && block.getBoundingClientRect().top <= TOP_PX);
  const { top, height } = all[Math.max(index, 0)].getBoundingClientRect();
  const open = folds().flatMap((fold, number) => (fold.hasAttribute("open") ? [number] : []));
  return [Math.max(index, 0), ((TOP_PX - top) / (height || 1)).toFixed(4), ...open].join("_");
}

/** @param {string} place */
export function goTo(place) {
  const [index, fraction, ...open] = place.split("_").map(Number);
  const block = blocks()[index];
  if (!block || !Number.isFinite(fraction)) return;
  const all = folds();
  for (const number of open) all[number]?.setAttribute("open", "");
  const { top, height } = block.getBoundingClientRect();
  scrollBy(0, top + fraction * height - TOP_PX);
}
