// The cart in each of two regions, and what three strategies make of the two. Explore adds every version's metadata.

import { drawLoss, zigzag } from "../kit/_cluster/view.js";
import { inLines, makePressable, mark, marks, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

const SIGNS = { lost: "✕", back: "↩", kept: "?", gone: "?", good: "✓" };

// ---- what can be done next

function actions(view, ctx) {
  const { words, revealed } = ctx;
  const may = !view.full;
  const link = view.connected ? "cut" : "heal";
  // What is in the carts is told after the bet: until then nothing can be put in or taken out.
  const letters = (region) => region.items.map(({ item, there }) => ({
    key: `${region.name}${item}`, text: item, label: `${region.title}: ${item}`, pressed: revealed && there, disabled: !may || !revealed,
    act: () => ctx.add({ do: there ? "remove" : "add", at: region.name, item }),
  }));
  return [
    ...view.regions.flatMap((region) => [{ key: region.name, title: region.title }, { key: `${region.name}-items`, buttons: letters(region) }]),
    { key: "link", title: words.link },
    { key: "link-do", buttons: [
      { key: "link", text: words[link], disabled: !may, act: () => ctx.add({ do: link }) },
      { key: "again", text: words.again, disabled: !may || !view.may_repeat, act: () => ctx.add({ do: "again" }) },
    ] },
  ];
}

// ---- the versions

const titleOf = (one, view, ctx) => (one === view.picture.root ? ctx.words.before : { heal: ctx.words.merge, again: ctx.words.once_more }[one.do] ?? one.title);

const versionsOf = ({ root, apart, after }) => [root, ...apart, ...after];
// Without a merge, some version is always selected.
const selected = (view, ctx) => versionsOf(view.picture).find(({ n }) => n === ctx.chosen) ?? (view.results ? null : versionsOf(view.picture).at(-1));

// The versions are buttons in a row, and the arrow keys move between them.
function drawVersions(view, ctx, y) {
  const versions = ctx.simple ? [] : versionsOf(view.picture);
  const columns = Math.min(versions.length, Math.floor(ctx.width / 29));
  const pitch = ctx.width / columns;
  const look = (n) => { ctx.chosen = n; ctx.redraw(); };
  marks(ctx.svg, "versions", versions, ({ n }) => n, (g, one, i) => {
    const what = titleOf(one, view, ctx);
    const go = (by) => () => {
      if (!versions[i + by]) return;
      look(versions[i + by].n);
      ctx.svg.querySelectorAll(".fl-cm-version")[i + by].focus();
    };
    const keys = { ArrowDown: go(1), ArrowRight: go(1), ArrowUp: go(-1), ArrowLeft: go(-1) };
    setAttributes(g, { transform: `translate(${(i % columns) * pitch} ${y + Math.floor(i / columns) * 27})` });
    mark(g, "rect", "box", { x: 1, width: pitch - 3, height: 24, rx: 8, class: "fl-card" });
    mark(g, "text", "name", { x: pitch / 2, y: 16, "text-anchor": "middle" }, widthOf(what) < pitch - 8 ? what : one.label || String(one.n));
    makePressable(g, "fl-press fl-cm-version", ctx.say(ctx.words.version, { n: one.n, what }), () => look(ctx.chosen === one.n ? null : one.n), { pressed: selected(view, ctx) === one, keys });
  });
}

// ---- the carts

const askedMerge = (ctx) => ({ union: "union", twice: "union", or_set: "or_set" })[ctx.asked()] ?? "lww";
const askedFirst = (ctx) => (a, b) => (b.merge === askedMerge(ctx)) - (a.merge === askedMerge(ctx));
const sceneHeight = (ctx) => (ctx.narrow ? 430 : 310 + 24 * ctx.simple);

function notesOf(width, view, ctx) {
  const now = selected(view, ctx);
  const said = now ? ctx.say(ctx.words.version, { n: now.n, what: titleOf(now, view, ctx) }) + (view.results ? "" : `. ${ctx.words.choose}`) : view.meant;
  const reasons = (now?.cards ?? view.results).flatMap(({ title, lines }) => lines.filter(({ kind }, i) => i || kind === "why").map(({ text }) => `${title}. ${text}`));
  return ctx.simple ? [] : [said, ...reasons].flatMap((text) => inLines(text, width));
}

// A shopping cart centered on `x`, with a fixed place for each item. An item has the color of the region that edited it.
// Lost items are outside the basket, and so are the `removals` that the cart remembers.
function drawCart(parent, { slots, removals = [] }, { x, y, size }, { view, words }) {
  const g = mark(parent, "g", "cart", { transform: `translate(${x} ${y})` });
  const pitch = size + 3;
  const [half, floor] = [1.5 * pitch + 4, 2 * pitch + 3];
  mark(g, "path", "basket", { d: `M${-half - size / 2} -4h${size / 3}L${-half} ${floor}H${half}L${half + size / 6} 6`, class: "fl-cm-basket" });
  mark(g, "path", "wheels", { d: [-pitch, pitch].map((at) => SHAPES.dot(at, floor + size / 3, size / 8)).join(""), class: "fl-cm-basket" });
  const removal = ({ item, state }) => removals.find(({ label }) => state === "absent" && label === `−${item}`);
  const outside = slots.filter((one) => removal(one) || ["lost", "gone"].includes(one.state));
  mark(g, "text", "removed", { x: 2.45 * pitch, y: floor + 11, "text-anchor": "middle", class: "fl-soft" }, size > 31 && slots.some(removal) ? words.removed : "");
  marks(g, "slots", slots.filter((one) => one.state !== "absent" || removal(one)), ({ item }) => item, (slot, one) => {
    const i = slots.indexOf(one);
    const owner = (removal(one) || view.picture.apart.findLast(({ label }) => label === `+${one.item}`))?.at ?? "shared";
    const [column, row] = outside.includes(one) ? [2.45, 1 - outside.indexOf(one) * Math.min(1, 1.5 / (outside.length - 1))] : [i % 3 - 1, Number(i < 3)];
    setAttributes(slot, { transform: `translate(${column * pitch} ${row * pitch})`, class: `fl-cm-slot fl-cm-${owner} fl-cm-${one.state}` });
    mark(slot, "rect", "box", { x: -size / 2, width: size, height: size, rx: size / 5 });
    mark(slot, "text", "letter", { y: size / 2 + (size > 34 ? 9 : 5.5), "text-anchor": "middle", class: size > 34 ? "fl-huge" : "fl-big" }, one.item);
    marks(slot, "lost", ["lost", "gone"].includes(one.state) ? [one.item] : [], String, (lost) => drawLoss(lost, "loss", size / 2, 1, 4 + size / 7));
  });
}

// A cart between its title and its footer. In a low, wide box, the text is to the left of the cart.
function drawLabeledCart(g, cart, { x, y, width, height }, ctx) {
  const beside = width > 2 * height;
  const em = width > 220 && height > 240 ? 17 : ctx.simple && ctx.width > 760 ? 14 : 12;
  const air = 2.5 * (em - 12);  // larger type gets more space around the cart
  const size = beside ? Math.min(26, height / 4.4) : Math.min(38, width / 7.3, (height - 100 - 6 * air) / 2.6);
  const top = height / 2 - 1.3 * size + (beside ? 0 : air + 4);
  const write = (key, text, from, px, look) => marks(g, key, inLines(text, (width - 14 - beside * 6.8 * size) * 12 / px, key === "note" ? 400 : 600), (_line, i) => i, (row, line, i) =>
    mark(row, "text", "line", { x: beside ? 12 : width / 2, y: from + i * px * 1.25, "text-anchor": beside ? "start" : "middle", style: `font-size: ${px}px`, class: look }, line)).childElementCount;
  setAttributes(g, { transform: `translate(${x} ${y})` });
  const titleLines = write("title", cart.title, beside ? height / 2 - 20 : top - 34 - 2 * air, em + !(beside && ctx.narrow), "fl-strong fl-cm-name");
  write("note", titleLines > 1 ? "" : cart.note, beside ? height / 2 - 3 : top - 17 - 1.5 * air, Math.min(em, 15), null);
  write("footer", cart.footer, beside ? height / 2 + 23 : top + 2.5 * size + 28 + air, em + ctx.simple, `fl-strong ${cart.look || ""}`);
  drawCart(g, cart, { x: beside ? width - 4 * size : width / 2, y: top, size }, ctx);
}

// A region shows only what the strategy `merge` looks at, such as the time of its last edit.
function drawRegion(g, { name, title, clock }, box, merge, ctx) {
  const { root, apart, after, cut } = ctx.view.picture;
  const own = apart.filter(({ at }) => at === name);
  const edits = own.map(({ label, action }) => (own.length === 1 && !after[1] ? action : label)).slice(-3);
  if (after[1]?.at === name) edits.push(...after.slice(0, 4 - edits.length).map((one) => one.label || titleOf(one, ctx.view, ctx)));
  // After an earlier merge, the strategies may disagree. A region shows the last of them, the OR-Set.
  const { slots } = ((cut ? own : after).at(-1) ?? root).cards.at(-1);
  const note = ((merge === "lww" || ctx.step?.final || !ctx.simple) && own.at(-1)?.saved) || clock;
  setAttributes(g, { class: `fl-cm-${name}` });
  drawLabeledCart(g, { title, note, slots, footer: edits.join(", "), removals: merge === "or_set" ? own : [] }, box, ctx);
}

function drawStrategy(g, { merge, title, slots, lines: [verdict] }, box, ctx) {
  const footer = ctx.revealed && verdict.kind !== "why" ? `${SIGNS[verdict.kind]} ${verdict.text.replace(/\.$/, "")}` : ctx.revealed ? "" : "?";
  const look = ctx.revealed && { good: "fl-good", lost: "fl-wrong", back: "fl-wrong" }[verdict.kind];
  mark(g, "rect", "card", { width: box.width, height: box.height, rx: 12, class: "fl-card fl-cm-card" });
  drawLabeledCart(g, { title, note: ctx.words[merge], slots: ctx.revealed ? slots : [], footer, look, removals: merge === "or_set" && ctx.simple ? ctx.view.picture.apart : [] }, box, ctx);
}

// The boxes of the regions and of `count` strategies. A single strategy goes between the regions if there's room.
function layoutOf(count, ctx) {
  const height = sceneHeight(ctx);
  const row = (n, y, tall, gap) => Array.from({ length: n }, (_box, i) => ({ x: 1 + i * (ctx.width - 2 + gap) / n, y, width: (ctx.width - 2 + gap) / n - gap, height: tall }));
  const head = 28 * ctx.simple;
  const thirds = row(3, head + 8, height - head - 10, 30);
  if (count < 2 && !ctx.narrow) return { regions: [thirds[0], thirds[2]], merges: [{ ...thirds[1], x: thirds[1].x - 10, width: thirds[1].width + 20 }] };
  const bottom = ctx.narrow ? 172 : 100 + head;
  const top = bottom + (count === 1 ? 36 : 4);
  const pitch = (height + 4 - top) / count;
  const merges = ctx.narrow ? [0, 1, 2].flatMap((i) => row(1, top + i * pitch, pitch - 5, 0)) : row(3, top, height - top - 1, 14);
  return { regions: row(2, head - 4 * ctx.simple, bottom - head + 4, 24).map((box) => (ctx.narrow ? box : { ...box, x: box.x + box.width / 2 - 140, width: 290 })), merges };
}

export const picture = {
  actions,
  height: (width, view, ctx) => sceneHeight(ctx) + (ctx.simple ? 0 : (ctx.narrow ? 68 : 42) + 16 * notesOf(width, view, ctx).length),
  prepare: (view, ctx) => view.guide.sort(askedFirst(ctx)),

  draw(view, ctx) {
    const { svg, width, step, narrow } = ctx;
    const merge = !step?.final && step?.merge;
    const compares = !ctx.simple || (view.connected && (step ? step.final : ctx.asked() === "keep"));
    const cards = (selected(view, ctx)?.cards ?? view.results).filter((one) => compares || one.merge === (merge || (narrow && askedMerge(ctx))));
    const { regions, merges } = layoutOf(cards.length, ctx);
    const cut = view.picture.cut && !(view.connected && (ctx.simple ? step : ctx.revealed));
    const initial = view.picture.root.cards.at(-1).slots.filter(({ state }) => ["present", "kept"].includes(state)).map(({ item }) => item);
    const goal = [`${ctx.words.before}: ${initial.join(" ") || "∅"}`, step && view.results?.[0].slots.every(({ state }) => !["kept", "gone"].includes(state)) && view.goal].filter(Boolean).join(" → ");
    mark(svg, "text", "goal", { x: width / 2, y: 15, "text-anchor": "middle", class: narrow ? "fl-strong" : "fl-big" }, ctx.simple ? goal : "");
    marks(svg, "regions", regions, (_box, i) => i, (g, box, i) => drawRegion(g, view.regions[i], box, merge, ctx));
    mark(svg, "path", "barrier", { d: cut ? zigzag([0.2, 0.9].map((share) => ({ x: width / 2, y: regions[0].y + share * regions[0].height }))) : "", class: "fl-barrier" });
    mark(svg, "text", "link", { x: width / 2, y: narrow ? 192 : 82, "text-anchor": "middle", class: "fl-big fl-wrong" }, cut && !compares ? ctx.words.no_link : "");
    marks(svg, "cards", ctx.simple ? cards.toSorted(askedFirst(ctx)) : cards, (one) => one.merge, (g, card, i) => drawStrategy(g, card, merges[i], ctx));
    marks(svg, "inputs", merge ? view.regions : [], ({ name }) => name, (g, { name }, i) => {
      const place = narrow ? `translate(${regions[i].x + regions[i].width / 2} 190) rotate(90) scale(0.6)` : `translate(${merges[0].x + i * merges[0].width + (2 * i - 1) * 25} 190) scale(0.8) rotate(${180 * i})`;
      const discarded = merge === "lww" && (view.picture.after[0]?.winner ?? name) !== name;
      mark(g, "path", "arrow", { d: discarded ? SHAPES.cross(0, 0, 10) : "M-18 0h36m-10 -10l10 10l-10 10", transform: place, class: discarded ? "fl-barrier" : `fl-cm-way fl-cm-${name}` });
    });
    drawVersions(view, ctx, sceneHeight(ctx) + 8);
    marks(svg, "notes", notesOf(width, view, ctx), (_text, i) => i, (g, text, i) => mark(g, "text", "line", { y: sceneHeight(ctx) + (narrow ? 78 : 52) + 16 * i, class: "fl-answer" }, text));
  },

  restart(ctx) {
    ctx.chosen = null;
  },
};
