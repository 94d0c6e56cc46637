// Plays the front page's panel in a loop until the visitor touches it. With reduced motion, it shows a still picture.

const REPLAY_AFTER_MS = 2500;

export function playDemo(panel) {
  const { player, timeline, root } = panel;
  if (panel.ctx.reduced) return timeline.seek(timeline.end / 2);
  let finished = false;
  const loop = setInterval(() => {
    if (finished) player.play();
    finished = !player.playing;
  }, REPLAY_AFTER_MS);
  for (const event of ["click", "input", "keydown"]) root.addEventListener(event, () => clearInterval(loop), { capture: true });
  // Adding a fault pauses the run, so resume when Python has computed what happens next.
  panel.model.on("change:view", () => { if (!panel.view.error) player.play(); });
  timeline.seek(timeline.start);
  player.play();
}
