// Plays the front page's panel in a loop until the visitor touches it. With reduced motion, it shows a still picture.

const REPLAY_AFTER_MS = 2500;
const HEARTBEATS = { duration_s: 0.125, travel_ms: 5000 };  // three rounds

// Replaces the first election with the heartbeats that follow it, so that the demo opens on a working cluster.
function skipFirstElection(panel, text) {
  const { steps } = panel.timeline;
  panel.timeline.steps = () => {
    if (panel.intervened) return steps();
    const [{ at }, ...rest] = steps();
    const { duration_s, travel_ms } = HEARTBEATS;
    return [{ text, since: at, at: at + duration_s, skip_ms: 0, travel_ms, preface: { text, at } }, ...rest];
  };
}

export function playDemo(panel) {
  const { guide, ctx, root } = panel;
  skipFirstElection(panel, root.closest("[data-demo]").dataset.heartbeats);
  // The demo shows no question, so it ends on the cluster's state. Without Explore, Reset goes next to Play.
  function forgetQuestion() {
    panel.asked = null;
    panel.redraw();
  }
  const reset = root.querySelector('[data-action="reset"]');
  forgetQuestion();
  reset.addEventListener("click", forgetQuestion);
  guide.numbers.after(reset);
  if (ctx.reduced) return guide.show(1);
  let wasIdle = false;  // the demo replays once it has been idle at the previous tick
  const loop = setInterval(() => {
    if (wasIdle) guide.play();
    wasIdle = !guide.playing;
  }, REPLAY_AFTER_MS);
  // Mute the captions for screen readers until the visitor takes over.
  guide.caption.ariaLive = "off";
  function handOver() {
    clearInterval(loop);
    guide.caption.ariaLive = "polite";
  }
  for (const event of ["click", "keydown"]) root.addEventListener(event, handOver, { capture: true });
  guide.play();
}
