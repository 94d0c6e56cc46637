// What `bench_panels.py` measures in the page, in ms: from a change until the picture is drawn and laid out.

const PATIENCE_MS = 20000;
const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);

// The picture before is on the screen, and the page has nothing left to do.
async function atRest() {
  await new Promise(requestAnimationFrame);
  await new Promise((resolve) => requestIdleCallback(resolve, { timeout: 200 }));
}

function drawn(panel) {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => reject(new Error(`no answer after ${PATIENCE_MS / 1000} s`)), PATIENCE_MS);
    const observer = new MutationObserver(() => {
      observer.disconnect();
      clearTimeout(late);
      resolve();
    });
    observer.observe(panel, { attributes: true, attributeFilter: ["data-seq", "class"] });
  });
}

// Values of a control, as different from one another as there are, and at last the one that it has now.
function valuesOf(control, now, count) {
  if (control.kind === "toggle") return [!now, now];
  if (control.kind === "list") return now.length ? [now.slice(0, -1), now] : [];
  if (control.options) return [...control.options.map((option) => option.value).filter((value) => value !== now), now];
  const steps = Math.round((control.max - control.min) / control.step);
  const places = Array.from({ length: count }, (_, i) => Math.round((steps * i) / (count - 1)));
  return [...new Set(places)].map((place) => +(control.min + place * control.step).toFixed(6)).filter((value) => value !== now).concat(now);
}

async function time(panel, act, asks) {
  await atRest();
  const answer = asks ? drawn(panel) : null;
  const start = performance.now();
  act();
  await answer;
  panel.getBoundingClientRect();
  return performance.now() - start;
}

export const reseed = (panel, seed) => time(panel, () => panel.faultlab.set("seed", seed), true);

// The times of one control, for about `count` of its values.
export async function controlTimings(panel, [name, count]) {
  const shell = panel.faultlab;
  const control = shell.controlsByName().get(name);
  const times = [];
  for (const value of valuesOf(control, shell.params[name], count)) {
    if (!same(value, shell.params[name])) times.push(await time(panel, () => shell.set(name, value), !control.local));
  }
  clearTimeout(shell.debounceTimer);
  return times;
}

// Every control by its name, whether Python is asked, and its times; and those of the time cursor.
export async function timings(panel, count) {
  const shell = panel.faultlab;
  const found = [];
  for (const { name, local = false } of shell.spec.controls) {
    const times = await controlTimings(panel, [name, count]);
    if (times.length) found.push([name, !local, times]);
  }
  const { timeline } = shell;
  const times = [];
  for (let i = 0; timeline && i < 9 * count; i++) {
    times.push(await time(panel, () => timeline.seek(timeline.start + (timeline.end - timeline.start) * ((i * 0.37) % 1)), false));
  }
  if (times.length) found.push(["the time cursor", false, times]);
  return found;
}

// The same for the slider of `interact`, which ends when its new image is decoded.
export async function peerTimings(output, count) {
  const slider = document.querySelector(".widget-slider .noUi-handle");
  const times = [];
  slider.focus();
  for (let i = 0; i < count; i++) {
    await atRest();
    const [key, keyCode] = i % 2 ? ["ArrowLeft", 37] : ["ArrowRight", 39];
    const start = performance.now();
    await new Promise((resolve) => {
      const observer = new MutationObserver(async () => {
        const picture = output.querySelector("img");
        if (!picture || picture.dataset.seen) return;
        picture.dataset.seen = "1";
        observer.disconnect();
        await picture.decode();
        resolve();
      });
      observer.observe(output, { childList: true, subtree: true, attributes: true });
      slider.dispatchEvent(new KeyboardEvent("keydown", { key, code: key, keyCode, bubbles: true }));
    });
    times.push(performance.now() - start);
  }
  return times;
}
