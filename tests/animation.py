"""Record the README's animation of the Raft panel in both languages: `python -m tests.animation`."""

import io

from PIL import Image
from playwright.sync_api import sync_playwright

from tests.workshop import ROOT, Workshop, chromium, open_panel, served

FRAME_MS = 70
# The animation runs faster than the panel, to stay short.
SPEED = 1.4
PAUSE_MS = 4000
# Replaces the browser's animation frames, so that playback moves only when a script calls `advance(ms)`.
MANUAL_FRAMES = """{
  const pending = new Map();
  let [id, now] = [0, 0];
  window.requestAnimationFrame = (call) => { pending.set(++id, call); return id; };
  window.cancelAnimationFrame = (id) => pending.delete(id);
  window.advance = (ms) => {
    const calls = [...pending.values()];
    pending.clear();
    now += ms;
    for (const call of calls) call(now);
  };
}"""


def frames_of(page):
    panel = page.locator(".fl-panel")
    page.add_style_tag(content=".fl-question > * { display: none }")
    panel.locator('[data-action="guide"]').click()
    box = panel.bounding_box()
    playing = True
    while playing:
        playing = panel.evaluate("(p, ms) => { advance(ms); return p.faultlab.guide.playing; }", FRAME_MS * SPEED)
        yield Image.open(io.BytesIO(page.screenshot(clip=box, animations="disabled"))).convert("RGB")


def palette_of(image):
    """Quantizing alone merges the pale backgrounds, so the most common colors are added as they are."""
    common = sorted(image.getcolors(image.width * image.height), reverse=True)[:32]
    palette = image.quantize(96, method=Image.Quantize.MAXCOVERAGE, kmeans=3)
    palette.putpalette([channel for _count, color in common for channel in color] + palette.getpalette())
    return palette


def main():
    workshop = Workshop("raft", 'preset="stale_leader", reveal=True')
    with sync_playwright() as playwright, served(workshop, still=True) as address:
        page = playwright.chromium.launch(executable_path=chromium()).new_page(viewport={"width": 900, "height": 800})
        page.add_init_script(MANUAL_FRAMES)
        for language in ("en", "ru"):
            open_panel(page, address, language=language)
            frames = list(frames_of(page))
            # With one palette for all frames, the file stores only what changes.
            samples = [*frames[::20], frames[-1]]
            width, height = frames[0].size
            strip = Image.frombytes("RGB", (width, height * len(samples)), b"".join(one.tobytes() for one in samples))
            palette = palette_of(strip)
            first, *rest = (one.quantize(palette=palette, dither=Image.Dither.NONE) for one in frames)
            durations = [FRAME_MS] * len(rest) + [PAUSE_MS]
            first.save(
                ROOT / f"docs/raft-{language}.gif", save_all=True, append_images=rest, duration=durations, loop=0
            )


if __name__ == "__main__":
    main()
