// The cart in each of two regions, and below them, what three strategies make of the two. Explore adds every version's metadata.

import { zigzag } from "../kit/_cluster/view.js";
import { arrowHead, inLines, makePressable, mark, marks, paragraph, setAttributes, SHAPES, widthOf } from "../kit/drawing.js";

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

function layoutOf(width, view, ctx) {
  const now = selected(view, ctx);
  const cards = now?.cards ?? view.results;
  const roomy = ctx.simple && width > 700;
  const region = ctx.simple ? 140 : 132;
  const size = roomy ? 32 : 21;
  const top = region + (roomy ? 36 : 26);
  const height = ctx.narrow ? 273 : Math.round(2.5 * size) + 120;
  const said = now ? ctx.say(ctx.words.version, { n: now.n, what: titleOf(now, view, ctx) }) + (view.results ? "" : `. ${ctx.words.choose}`) : view.meant;
  const reasons = cards.flatMap(({ title, lines }) => lines.filter(({ kind }, i) => i || kind === "why").map(({ text }) => `${title}. ${text}`));
  const notes = ctx.simple ? [] : [said, ...reasons].flatMap((text) => inLines(text, width));
  return { cards, roomy, region, top, height, notes, notesTop: top + height + (ctx.narrow ? 78 : 52), size, gap: roomy ? 54 : 14 };
}

// A shopping cart centered on `x`, with a fixed place for each item. An item has the color of the region that added it.
function drawCart(parent, slots, { x, y, size }, view) {
  const g = mark(parent, "g", "cart", { transform: `translate(${x} ${y})` });
  const pitch = size + 3;
  const [half, floor] = [1.5 * pitch + 4, 2 * pitch + 3];
  mark(g, "path", "basket", { d: `M${-half - size / 2} -4h${size / 3}L${-half} ${floor}H${half}L${half + size / 6} 6`, class: "fl-cm-basket" });
  mark(g, "path", "wheels", { d: [-pitch, pitch].map((at) => SHAPES.dot(at, floor + size / 3, size / 8)).join(""), class: "fl-cm-basket" });
  const shown = slots.filter(({ state }) => state !== "absent");
  marks(g, "slots", shown, ({ item }) => item, (slot, { item, state }) => {
    const i = slots.findIndex((one) => one.item === item);
    const owner = view.picture.apart.findLast(({ label }) => label === `+${item}`)?.at ?? "shared";
    setAttributes(slot, { transform: `translate(${(i % 3 - 1) * pitch} ${i < 3 ? pitch : 0})`, class: `fl-cm-slot fl-cm-${owner} fl-cm-${state}` });
    mark(slot, "rect", "box", { x: -size / 2, width: size, height: size, rx: size / 5 });
    mark(slot, "text", "letter", { y: size / 2 + 5.5, "text-anchor": "middle", class: "fl-big" }, item);
  });
}

function drawRegion(g, { name, title, clock }, i, { roomy, region, size, gap }, ctx) {
  const { root, apart, after, cut } = ctx.view.picture;
  const own = apart.filter(({ at }) => at === name);
  const width = ctx.width / 2 - gap;
  const edits = own.map(({ label, action }) => (roomy || own.length === 1 ? action : label)).slice(-3);
  if (after[1]?.at === name) edits.push(...after.slice(0, 4 - edits.length).map((one) => one.label || titleOf(one, ctx.view, ctx)));
  setAttributes(g, { transform: `translate(${i * (ctx.width - width)} 1)`, class: `fl-cm-${name}` });
  mark(g, "rect", "card", { width, height: region, rx: 12, class: "fl-card" });
  mark(g, "text", "name", { x: roomy ? 24 : 10, y: roomy ? 38 : 20, class: "fl-big fl-cm-name" }, title);
  const lines = [roomy && clock, ...(roomy ? edits : inLines(edits.join(", "), width - 12)), !after[1] && own.at(-1)?.saved].filter(Boolean).slice(roomy ? -4 : -2);
  marks(g, "edits", lines, (_text, k) => k, (row, text, k) => mark(row, "text", "edit", roomy ? { x: 24, y: 64 + 21 * k, class: "fl-node-title" } : { x: 10, y: 38 + 15 * k, class: null }, text));
  // After an earlier merge, the strategies may disagree. A region shows the last of them, the OR-Set.
  drawCart(g, ((cut ? own : after).at(-1) ?? root).cards.at(-1).slots, { x: roomy ? width - 90 : width / 2, y: roomy ? 28 : region - 71, size }, ctx.view);
}

// On a phone, the strategies are rows with the cart on the right.
function drawStrategy(g, { merge, title, slots, lines: [verdict] }, i, { top, height, size }, ctx) {
  const { view, step, words, narrow } = ctx;
  const width = narrow ? ctx.width - 16 : (ctx.width - 28) / 3;
  const shown = ctx.revealed && i < (step?.cards ?? 3);
  const focused = step?.final ? merge === ({ union: "union", twice: "union", or_set: "or_set" }[ctx.asked()] ?? "lww") : step?.cards === i + 1;
  const text = shown && verdict.kind !== "why" ? `${SIGNS[verdict.kind]} ${verdict.text.replace(/\.$/, "")}` : "";
  const look = { good: "fl-good", lost: "fl-wrong", back: "fl-wrong" }[verdict.kind] ?? "";
  const write = (key, content, y, className, margin = 8) => paragraph(g, key, content, { x: narrow ? 12 : width / 2, y, width: width - (narrow ? 104 : margin), className: `fl-cm-text ${className}` });
  setAttributes(g, { transform: narrow ? `translate(15 ${top + i * height / 3})` : `translate(${i * (width + 14)} ${top})` });
  mark(g, "path", "input", { d: narrow ? `M-14 ${-14 - i * height / 3}V42h12` : `M${width / 2} -14v12`, class: "fl-cm-way", "marker-end": arrowHead(ctx, "plain") });
  mark(g, "rect", "card", { width, height: narrow ? height / 3 - 6 : height, rx: 12, class: "fl-card fl-cm-card", "data-focused": focused });
  const titleWraps = write("title", title, 22, size > 21 ? "fl-strong fl-big" : "fl-strong", 2 * size - 24) > 41;
  write("rule", titleWraps ? "" : words[merge], 41, "");
  write("verdict", text, narrow ? 60 : 2.5 * size + 97, `fl-strong ${look}`, 28);
  drawCart(g, shown ? slots : [], narrow ? { x: width - 54, y: 16, size } : { x: width / 2, y: 64, size }, view);
}

export const picture = {
  actions,

  height(width, view, ctx) {
    const { top, height, notes, notesTop } = layoutOf(width, view, ctx);
    return ctx.simple ? top + height + 2 : notesTop + 16 * notes.length - 10;
  },

  draw(view, ctx) {
    const { svg, width } = ctx;
    const layout = layoutOf(width, view, ctx);
    const cut = view.picture.cut && !(view.connected && (ctx.simple ? ctx.step?.cards : ctx.revealed));
    marks(svg, "regions", view.regions, ({ name }) => name, (g, region, i) => drawRegion(g, region, i, layout, ctx));
    const link = `M${width / 2 - layout.gap} ${layout.region / 2}h${2 * layout.gap}`;
    mark(svg, "path", "barrier", { d: cut ? zigzag([{ x: width / 2, y: 26 }, { x: width / 2, y: layout.region - 8 }]) : link, class: cut ? "fl-barrier" : "fl-cm-link" });
    mark(svg, "text", "link", { x: width / 2, y: cut ? 15 : 56, class: `fl-cm-text ${cut ? "fl-wrong" : "fl-good"}` }, layout.roomy ? ctx.words[cut ? "no_link" : "linked"] : "");
    const inset = (width - 28) / 6;
    mark(svg, "path", "fork", { d: `M${inset} ${layout.region + 2}V${layout.top - 14}H${ctx.narrow ? 1 : inset}H${width - inset}V${layout.region + 2}`, class: "fl-cm-way" });
    marks(svg, "cards", layout.cards, ({ merge }) => merge, (g, card, i) => drawStrategy(g, card, i, layout, ctx));
    drawVersions(view, ctx, layout.top + layout.height + 8);
    marks(svg, "notes", layout.notes, (_text, i) => i, (g, text, i) => mark(g, "text", "line", { y: layout.notesTop + 16 * i, class: "fl-answer" }, text));
  },

  restart(ctx) {
    ctx.chosen = null;
  },
};
