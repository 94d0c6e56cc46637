// Draws the cart in each of two regions (`view.regions`) and the result of each merge strategy (`view.results`). Explore adds
// every version's metadata.

import { drawLoss, zigzag } from "../kit/cluster/view.js";
import { centered, drawPath, drawRect, groupAt, indices, labelFont, markEach, markIf, moveTo,
  remember, ROOMY_PX, textAt } from "../kit/shorthands.js";
import { inLines, makePressable, marks, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const VERDICT_ICONS = { lost: "✕", back: "↩", kept: "?", gone: "?", good: "✓" };
const VERSIONS = { minPitch: 29, row: 27, height: 24 };  // the buttons under the scene
const NOTE_PX = 16;
// An apple, a bottle, a carton, a loaf, a jar, and a bag, each in a square of 30 px.
const GOODS = {
  A: "M0 8C-20 0 -17 33 0 29C17 33 20 0 0 8q-1 -8 8 -8q0 6 -8 8z",
  B: "M-4 -2h8v6q7 3 7 9v14q0 3 -3 3h-16q-3 0 -3 -3v-14q0 -6 7 -9z",
  C: "M-12 30v-21l4 -6v-4h16v4l4 6v21z",
  D: "M-12 30v-16c-7 -6 -1 -13 12 -13s19 7 12 13v16z",
  E: "M-11 1h22v5h-3q5 2 5 6v18h-26v-18q0 -4 5 -6h-3z",
  F: "M-14 30l4 -22l-3 -7h26l-3 7l4 22z",
};

function actions(view, ctx) {
  const { words, revealed } = ctx;
  const linkAction = view.connected ? "cut" : "heal";
  // The carts' contents would give away the answer, so editing is disabled until the prediction.
  const itemButtons = (region) => region.items.map(({ item, there: inCart }) => ({
    key: `${region.name}${item}`, text: item, label: `${region.title}: ${item}`, pressed: revealed && inCart,
    disabled: view.full || !revealed, act: () => ctx.add({ do: inCart ? "remove" : "add", at: region.name, item }),
  }));
  return [
    ...view.regions.flatMap((region) => [{ key: region.name, title: region.title }, { key: `${region.name}-items`, buttons: itemButtons(region) }]),
    { key: "link", title: words.link },
    { key: "link-do", buttons: [
      { key: "link", text: words[linkAction], disabled: view.full, act: () => ctx.add({ do: linkAction }) },
      { key: "again", text: words.again, disabled: view.full || !view.may_repeat, act: () => ctx.add({ do: "again" }) },
    ] },
  ];
}

function versionTitle(version, view, { words }) {
  if (version === view.picture.root) return words.before;
  return { heal: words.merge, again: words.once_more }[version.do] ?? version.title;
}

const allVersions = ({ picture: { root, apart, after } }) => [root, ...apart, ...after];
// Until there are merge results to show, the selection defaults to the latest version.
const selectedVersion = (view, ctx) =>
  allVersions(view).find(({ n }) => n === ctx.chosen) ?? (view.results ? null : allVersions(view).at(-1));

// The versions are buttons in a row, and the arrow keys move between them.
function drawVersions(view, ctx, y) {
  const versions = ctx.simple ? [] : allVersions(view);
  const columns = Math.min(versions.length, Math.floor(ctx.width / VERSIONS.minPitch));
  const pitch = ctx.width / columns;
  const select = (n) => remember(ctx, { chosen: n });
  marks(ctx.svg, "versions", versions, ({ n }) => n, (g, version, i) => {
    const title = versionTitle(version, view, ctx);
    const moveBy = (offset) => () => {
      if (!versions[i + offset]) return;
      select(versions[i + offset].n);
      ctx.svg.querySelectorAll(".fl-cm-version")[i + offset].focus();
    };
    const keys = { ArrowDown: moveBy(1), ArrowRight: moveBy(1), ArrowUp: moveBy(-1), ArrowLeft: moveBy(-1) };
    moveTo(g, (i % columns) * pitch, y + Math.floor(i / columns) * VERSIONS.row);
    drawRect(g, "box", { x: 1, width: pitch - 3, height: VERSIONS.height, rx: 8 }, "fl-card");
    centered(g, "name", [pitch / 2, 16], widthOf(title) < pitch - 8 ? title : version.label || String(version.n));
    const toggle = () => select(ctx.chosen === version.n ? null : version.n);
    makePressable(g, "fl-press fl-cm-version", ctx.say(ctx.words.version, { n: version.n, what: title }), toggle, { pressed: selectedVersion(view, ctx) === version, keys });
  });
}

const askedMerge = (ctx) => ({ union: "union", twice: "union", or_set: "or_set" })[ctx.asked()] ?? "lww";
const askedMergeFirst = (ctx) => (a, b) => (b.merge === askedMerge(ctx)) - (a.merge === askedMerge(ctx));
const wideHeight = (ctx) => (ctx.simple ? 394 : 310);
const sceneHeight = (ctx) => (ctx.narrow ? 430 : wideHeight(ctx));

function noteLines(width, view, ctx) {
  const version = selectedVersion(view, ctx);
  const hint = view.results ? "" : `. ${ctx.words.choose}`;
  const heading = version ? ctx.say(ctx.words.version, { n: version.n, what: versionTitle(version, view, ctx) }) + hint : view.meant;
  const reasons = (version?.cards ?? view.results)
    .flatMap(({ title, lines }) => lines.filter(({ kind }, i) => i > 0 || kind === "why").map(({ text }) => `${title}. ${text}`));
  return ctx.simple ? [] : [heading, ...reasons].flatMap((text) => inLines(text, width));
}

// A shopping cart centered on `x`, with a fixed place for each item. An item has the color of the region that edited it.
// Lost items are outside the basket, and so are the `removals` that the cart remembers.
function drawCart(parent, { slots, removals = [] }, { x, y, size }, { view, words }) {
  const g = groupAt(parent, "cart", x, y);
  const pitch = size + 3;
  const [halfWidth, floor] = [1.5 * pitch + 4, 2 * pitch + 3];
  drawPath(g, "basket", `M${-halfWidth - size / 2} -4h${size / 3}L${-halfWidth} ${floor}H${halfWidth}L${halfWidth + size / 6} 6`, "fl-cm-basket");
  drawPath(g, "wheels", [-pitch, pitch].map((at) => SHAPES.dot(at, floor + size / 3, size / 8)).join(""), "fl-cm-basket");
  const findRemoval = ({ item, state }) => removals.find(({ label }) => state === "absent" && label === `−${item}`);
  const outside = slots.filter((slot) => findRemoval(slot) || ["lost", "gone"].includes(slot.state));
  centered(g, "removed", [2.3 * pitch, floor + 13], size > 29 && slots.some(findRemoval) ? words.removed : "", "fl-soft");
  marks(g, "slots", slots.filter((slot) => slot.state !== "absent" || findRemoval(slot)), ({ item }) => item, (slot, entry) => {
    const i = slots.indexOf(entry);
    const owner = (findRemoval(entry) || view.picture.apart.findLast(({ label }) => label === `+${entry.item}`))?.at ?? "shared";
    let [column, row] = [i % 3 - 1, i < 3 ? 1 : 0];  // the first three items are on the bottom
    const pileIndex = outside.indexOf(entry);
    if (pileIndex >= 0) [column, row] = [2.45, 1 - pileIndex * Math.min(1, 1.5 / (outside.length - 1))];
    moveTo(slot, column * pitch, row * pitch, { class: `fl-cm-slot fl-cm-${owner} fl-cm-${entry.state}` });
    drawPath(slot, "shape", GOODS[entry.item], "fl-cm-goods", { transform: `scale(${size / 30})` });
    centered(slot, "letter", { y: size * 0.64 + 5 }, entry.item, size > 24 ? "fl-big" : "fl-strong");
    markIf(slot, "lost", ["lost", "gone"].includes(entry.state), (lost) => drawLoss(lost, "loss", size / 2, 1, 4 + size / 7));
  });
}

// A cart between its title and its footer. In a low, wide box, the text is to the left of the cart.
function drawLabeledCart(g, cart, { x, y, width, height }, ctx) {
  const sideways = width > 2 * height;
  const fontPx = ctx.simple && ctx.width > ROOMY_PX ? 13 : 12;
  const padding = 2.5 * (fontPx - 12);  // larger type gets more space around the cart
  const size = sideways ? Math.min(28, height / 4.4, width / 12.4) : Math.min(38, width / 7.3, (height - 100 - 6 * padding) / 2.6);
  const top = height / 2 - 1.3 * size + (sideways ? 0 : padding + 4);
  const drawText = (key, text, firstY, px, className) => {
    const room = width - 14 - (sideways ? 6.8 * size : 0);
    const lines = inLines(text, room * 12 / px, key === "note" ? 400 : 600);
    const attributes = { x: sideways ? 12 : width / 2, "text-anchor": sideways ? "start" : "middle", style: `font-size: ${px}px`, class: className };
    markEach(g, key, lines, (row, line, i) => textAt(row, "line", { ...attributes, y: firstY + i * px * 1.25 }, line));
    return lines.length;
  };
  moveTo(g, x, y);
  const [titleY, noteY] = sideways ? [height / 2 - 20, height / 2 - 3] : [top - 34 - 2 * padding, top - 17 - 1.5 * padding];
  const titleLines = drawText("title", cart.title, titleY, sideways && ctx.narrow ? fontPx : fontPx + 1, "fl-strong fl-cm-name");
  drawText("note", titleLines > 1 ? "" : cart.note, noteY, 12, null);
  const footerDrop = height > 110 ? 29 : 23;
  const footerY = sideways ? height / 2 + footerDrop : top + 2.5 * size + 28 + padding;
  drawText("footer", cart.footer, footerY, ctx.simple ? fontPx + 1 : fontPx, `fl-strong ${cart.className || ""}`);
  drawCart(g, cart, { x: sideways ? width - 4 * size : width / 2, y: top, size }, ctx);
}

// A region shows only what the strategy `merge` looks at, such as the time of its last edit.
function drawRegion(g, { name, title, clock }, box, merge, ctx) {
  const { root, apart, after, cut } = ctx.view.picture;
  const versions = apart.filter(({ at }) => at === name);
  const edits = versions.map(({ label, action }) => (versions.length === 1 && !after[1] ? action : label)).slice(-3);
  if (after[1]?.at === name) edits.push(...after.slice(0, 4 - edits.length).map((version) => version.label || versionTitle(version, ctx.view, ctx)));
  // After an earlier merge, the strategies may disagree. A region shows the last of them, the OR-Set.
  const { slots } = ((cut ? versions : after).at(-1) ?? root).cards.at(-1);
  const note = ((merge === "lww" || ctx.step?.final || !ctx.simple) && versions.at(-1)?.saved) || clock;
  setAttributes(g, { class: `fl-cm-${name}` });
  drawRect(g, "card", { width: box.width, height: box.height, rx: 12 }, "fl-card");
  drawLabeledCart(g, { title, note, slots, footer: edits.join(", "), removals: merge === "or_set" ? versions : [] }, box, ctx);
}

function drawStrategy(g, { merge, title, slots, lines: [verdict] }, box, ctx) {
  let footer = "?";
  if (ctx.revealed) footer = verdict.kind === "why" ? "" : `${VERDICT_ICONS[verdict.kind]} ${verdict.text.replace(/\.$/, "")}`;
  const className = ctx.revealed && { good: "fl-good", lost: "fl-wrong", back: "fl-wrong" }[verdict.kind];
  drawRect(g, "card", { width: box.width, height: box.height, rx: 12 }, "fl-card fl-cm-card");
  const removals = merge === "or_set" && ctx.simple && ctx.revealed ? ctx.view.picture.apart : [];
  drawLabeledCart(g, { title, note: ctx.words[merge], slots: ctx.revealed ? slots : [], footer, className, removals }, box, ctx);
}

function layout(count, ctx) {
  const height = sceneHeight(ctx);
  const row = (n, y, boxHeight, gap) => indices(n).map((i) => ({ x: 1 + i * (ctx.width - 2 + gap) / n, y, width: (ctx.width - 2 + gap) / n - gap, height: boxHeight }));
  const headerHeight = ctx.simple ? 24 : 0;
  const bottom = ctx.narrow ? 172 : 100 + 2 * headerHeight;
  const top = bottom + (count === 1 || (ctx.simple && !ctx.narrow) ? 36 : 4);
  const pitch = (height + 4 - top) / count;
  const merges = ctx.narrow ? [0, 1, 2].flatMap((i) => row(1, top + i * pitch, pitch - 5, 0)) : row(3, top, height - top - 1, 14);
  return { regions: row(2, headerHeight + 1, bottom - headerHeight - 1, 24), merges };
}

// An arrow from a region to the current strategy's card. Last writer wins discards one of the two.
function drawInput(g, name, from, to, discarded) {
  const side = name === "us" ? -1 : 1;
  const [x1, x2] = [from.x + from.width * 0.55, to.x + to.width / 2 + side * 24];
  const turn = to.y - 22 + (x1 < x2 ? -4 : 4) * side;
  drawPath(g, "arrow", `M${x1} ${to.y - 36}V${turn}H${x2}V${to.y - 4}m-6 -6l6 6l6 -6`, `fl-cm-way fl-cm-${name}`, { opacity: discarded ? 0.3 : 1 });
  markIf(g, "discarded", discarded, (group) => drawLoss(group, "loss", (x1 + x2) / 2, turn));
}

export const picture = {
  actions,
  height(width, view, ctx) {
    if (ctx.simple) return sceneHeight(ctx);
    return sceneHeight(ctx) + (ctx.narrow ? 68 : 42) + NOTE_PX * noteLines(width, view, ctx).length;
  },
  prepare: (view, ctx) => view.guide.sort(askedMergeFirst(ctx)),
  draw(view, ctx) {
    const { svg, width, step, narrow, words, simple } = ctx;
    const merge = !step?.final && step?.merge;
    const showsAll = !simple || !narrow || (view.connected && (step ? step.final : ctx.asked() === "keep"));
    const cards = (selectedVersion(view, ctx)?.cards ?? view.results).filter((card) => showsAll || card.merge === (merge || askedMerge(ctx)));
    if (simple) cards.sort(askedMergeFirst(ctx));
    const { regions, merges } = layout(cards.length, ctx);
    const cut = view.picture.cut && !(view.connected && (simple ? step : ctx.revealed));
    const initialItems = view.picture.root.cards.at(-1).slots.filter(({ state }) => ["present", "kept"].includes(state)).map(({ item }) => item);
    const showsGoal = step && view.results?.[0].slots.every(({ state }) => !["kept", "gone"].includes(state));
    const goal = [`${words.before}: ${initialItems.join(" ") || "∅"}`, showsGoal && view.goal].filter(Boolean).join(" → ");
    centered(svg, "goal", [width / 2, 15], simple ? goal : "", labelFont(ctx));
    markEach(svg, "regions", regions, (g, box, i) => drawRegion(g, view.regions[i], box, merge, ctx));
    drawPath(svg, "barrier", cut ? zigzag([0.2, 0.9].map((share) => ({ x: width / 2, y: regions[0].y + share * regions[0].height }))) : "", "fl-barrier");
    centered(svg, "link", [width / 2, regions[0].y + regions[0].height + 16], cut && simple && !(narrow && showsAll) ? words.no_link : "", "fl-big fl-wrong");
    const activeCard = cards.findIndex((card) => card.merge === merge);
    marks(svg, "cards", cards, (card) => card.merge, (g, card, i) => drawStrategy(g, card, merges[i], { ...ctx, revealed: ctx.revealed && (!merge || i <= activeCard) }));
    marks(svg, "inputs", merge ? view.regions : [], ({ name }) => name, (g, { name }, i) =>
      drawInput(g, name, regions[i], merges[activeCard], merge === "lww" && (view.picture.after[0]?.winner ?? name) !== name));
    drawVersions(view, ctx, sceneHeight(ctx) + 8);
    const notesTop = sceneHeight(ctx) + (narrow ? 78 : 52);
    markEach(svg, "notes", noteLines(width, view, ctx), (g, text, i) => textAt(g, "line", { y: notesTop + NOTE_PX * i }, text, "fl-answer"));
  },
  restart(ctx) { ctx.chosen = null; },
};
