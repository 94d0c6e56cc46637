// A speech bubble that points at the part of a picture that a step is about.

import { centered, markEach, markIf } from "./shorthands.js";
import { clamp, inLines, mark, round, setAttributes, widthOf } from "./drawing.js";

const TIP_PX = 7;
const PADDING_PX = 22;  // left and right together
const SIDES = { above: [0, -1], below: [0, 1], left: [-1, 0], right: [1, 0] };  // unit vectors from the tip

// Lays out a bubble on one `side` of the point (x, y), at most `width` wide. The result's `x` and `y` are its center.
export function calloutBox(ctx, text, { x, y, side = "above", width: maxWidth = ctx.width }) {
  const size = ctx.narrow ? 13 : 14;
  const lines = inLines(text, (maxWidth - PADDING_PX) * 12 / size, 600);  // `inLines` measures 12 px text
  const width = Math.max(...lines.map((line) => widthOf(line, 600, size))) + PADDING_PX;
  const height = lines.length * 18 + 10;
  const [dx, dy] = SIDES[side];
  const centerX = clamp(x + dx * (width / 2 + TIP_PX), width / 2, ctx.width - width / 2);
  return { size, lines, width, height, x: centerX, y: y + dy * (height / 2 + TIP_PX) };
}

// Draws a bubble, or removes it if `text` is empty. `at` is as above, plus a `tone`: "plain", "ok", or "failed".
export function callout(ctx, parent, key, text, at) {
  return markIf(parent, key, text, (g) => {
    const { size, lines, width, height, x, y } = calloutBox(ctx, text, at);
    const [dx, dy] = SIDES[at.side ?? "above"].map((sign) => sign * (TIP_PX + 2));
    setAttributes(g, { class: `fl-callout fl-callout-${at.tone ?? "plain"}` });
    mark(g, "path", "tip", { d: `M${round(at.x)} ${round(at.y)}l${dx - dy} ${dy - dx}l${2 * dy} ${2 * dx}z` });
    mark(g, "rect", "box", { x: round(x - width / 2), y: round(y - height / 2), width: round(width), height, rx: 8 });
    const lineAt = (i) => ({ x: round(x), y: round(y - height / 2 + 19 + 18 * i), style: `font-size: ${size}px` });
    markEach(g, "lines", lines, (row, line, i) => centered(row, "line", lineAt(i), line));
  });
}
