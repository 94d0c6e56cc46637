// The picture of a cart in two regions: its versions from left to right, which part at the cut and meet at the merge, and below
// them the three carts: what the merges made, or what the version that is looked at carries.

import { inLines, makePressable, mark, marks, paragraph, round, SHAPES, widthOf } from "../kit/drawing.js";

const WAYS = { us: 56, stem: 92, eu: 128, from: 112, bend: 36, step: 200 };
const CARDS = { meant: 208, height: 56, gap: 6, pad: 10, line: 16 };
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

const rootWidth = (root, ctx) => Math.max(44, Math.ceil(widthOf(contents(root, ctx), 600)) + 20);

// Where each version stands: before the cut, on the way of its side, and after the merge.
function placesOf({ root, apart, after, cut }, ctx) {
  const [start, bend] = ctx.narrow ? [Math.max(56, rootWidth(root, ctx) + 1), 24] : [WAYS.from - 8, WAYS.bend];
  const from = start + 8 + (cut ? bend : 0);
  const rows = cut ? Math.max(1, apart.length) : 0;
  const behind = Math.max(0, after.length - 1);
  const room = ctx.width - from - bend - (behind ? 28 : widthOf(ctx.words.merge, 600));
  const step = Math.min(WAYS.step, room / Math.max(1, rows + behind));
  const end = from + rows * step;
  const join = cut ? end + bend : from + 20;
  const versions = [
    { one: root, x: start, y: WAYS.stem },
    ...apart.map((one, i) => ({ one, x: from + (i + 0.5) * step, y: WAYS[one.at] })),
    ...after.map((one, i) => ({ one, x: join + i * step, y: WAYS.stem })),
  ];
  return { start, from, end, join, step, versions };
}

// The items of a version, or a count if the three merges disagree.
const contents = ({ carts }, ctx) => (carts.length === 1 ? carts[0].items : ctx.say(ctx.words.several, { n: carts.length }));

function drawWays(view, ctx, { start, from, end, join, versions }) {
  const { root, apart, after, cut, healed } = view.picture;
  const group = mark(ctx.svg, "g", "ways");
  const side = (y) => {
    const middle = (from + start) / 2;
    const back = (join + end) / 2;
    return `M${start} ${WAYS.stem}C${middle} ${WAYS.stem} ${middle} ${y} ${from} ${y}H${round(end)}${healed ? `C${round(back)} ${y} ${round(back)} ${WAYS.stem} ${round(join)} ${WAYS.stem}` : ""}`;
  };
  const last = versions.at(-1).x;
  const stem = after.length && (healed || !cut) ? `M${round(cut ? join : start)} ${WAYS.stem}H${round(last)}` : "";
  mark(group, "path", "ways", { d: `${cut ? side(WAYS.us) + side(WAYS.eu) : ""}${stem}`, class: "fl-cm-way" });
  const zigzag = Array.from({ length: cut ? Math.ceil((end - from) / 9) : 0 }, (_, i) => `${from + i * 9},${WAYS.stem + (i % 2 ? 4 : -4)}`);
  mark(group, "polyline", "barrier", { points: zigzag.join(" "), class: "fl-cm-barrier" });
  mark(group, "text", "no-link", { x: round((from + end) / 2), y: WAYS.stem + 4, "text-anchor": "middle", class: "fl-strong fl-wrong fl-halo fl-cm-partition" }, cut ? ctx.words.no_link : "");
  // The name of a side carries its cart at the end of the cut.
  marks(group, "sides", cut ? view.regions : [], ({ name }) => name, (g, { name, title, clock }) => {
    const own = apart.filter(({ at }) => at === name);
    const y = name === "us" ? 0 : WAYS.eu + 29;
    const { carts } = own.at(-1) ?? root;
    const items = carts.length === 1 ? carts[0].items.match(/[A-F]/g) ?? [] : [];
    const size = ctx.narrow ? 20 : 26;
    mark(g, "text", "name", { x: ctx.narrow ? 0 : from, y: y + 16, class: ctx.narrow ? "fl-strong" : "fl-big" }, [title, clock].filter(Boolean).join(", "));
    marks(g, "cart", items, String, (slot, item, k) => drawSlot(slot, item, "present", (ctx.narrow ? ctx.width : end) + (k - items.length) * (size + 3), y, size));
  });
}

// A version is a button; the arrow keys go from one to the next.
function drawVersion(g, { one, x, y }, i, { view, ctx, places, now }) {
  const press = mark(g, "g", "press");
  const what = titleOf(one, view, ctx);
  if (one === view.picture.root) {
    const text = contents(one, ctx);
    const wide = rootWidth(one, ctx);
    mark(press, "rect", "node", { x: x - wide, y: y - 13, width: wide, height: 26, rx: 13, class: "fl-cm-node" });
    mark(press, "text", "cart", { x: x - wide / 2, y: y + 4.5, "text-anchor": "middle", class: "fl-strong" }, text);
    marks(g, "title", inLines(what, x).reverse(), (_line, k) => k, (t, line, k) =>
      mark(t, "text", "line", { x: Math.max(x, widthOf(line)), y: y - 20 - 14 * k, "text-anchor": "end", class: "fl-soft" }, line));
  } else {
    const [shape, size] = { add: ["dot", 7], remove: ["box", 6.5], heal: ["diamond", 10] }[one.do] ?? ["diamond", 7];
    mark(press, "rect", "room", { x: round(x - 12), y: y - 13, width: 24, height: 26, class: "fl-cm-room" });
    mark(press, "path", "node", { d: SHAPES[shape](x, y, size), class: `fl-cm-node ${one.do === "heal" ? "fl-cm-join" : ""}` });
    // Left of the merge the two ways come in, so its word stands to the right, where the next one begins.
    const room = places.step - (one.do === "heal" && view.picture.after.length > 1 ? 24 : 0);
    const word = (key, text, place) => mark(g, "text", key, { "text-anchor": "middle", ...place }, widthOf(text, 600) < room ? text : "");
    // On a phone, the words for a merge and a final resend don't fit between their neighbors, so they get lines of their own.
    const apart = ctx.narrow && !one.label && (one.do === "heal" || i === places.versions.length - 1);
    const left = Math.min(x - 6, ctx.width - widthOf(what, 600));
    mark(g, "text", "apart", { x: round(left), y: y + (one.do === "heal" ? -33 : 42), class: "fl-strong" }, apart ? what : "");
    const timed = [one.label || what, ...one.times].join(", ");
    const label = widthOf(timed, 600) < room ? timed : one.label || what;
    const below = y === WAYS.eu;
    word("label", apart ? "" : label, { x: round(one.do === "heal" ? x - 6 : x), y: y + (below ? 23 : -15), "text-anchor": one.do === "heal" ? "start" : "middle", class: "fl-strong" });
    word("time", label === timed ? "" : one.times.at(-1) ?? "", { x: round(x), y: y + (below ? -13 : 22), class: "fl-soft" });
  }
  press.flClass = `fl-cm-version ${now === one ? "fl-cm-chosen" : ""}`;
  const look = (next) => { ctx.chosen = next?.one.n ?? null; ctx.redraw(); };
  const go = (by) => () => {
    const next = places.versions[i + by];
    if (!next) return;
    look(next);
    ctx.svg.querySelectorAll(".fl-cm-version")[i + by].focus();
  };
  const keys = { ArrowDown: go(1), ArrowRight: go(1), ArrowUp: go(-1), ArrowLeft: go(-1) };
  makePressable(press, "fl-press", ctx.say(ctx.words.version, { n: one.n, what }), () => look(ctx.chosen === one.n ? null : places.versions[i]), { pressed: now === one, keys });
}

// ---- the three carts

function linesOf(lines, width) {
  return lines.flatMap(({ kind, text }) => {
    const look = { lost: "fl-strong fl-wrong", back: "fl-strong fl-wrong", good: "fl-strong fl-good", why: "fl-soft" }[kind] ?? "fl-strong";
    return inLines(`${SIGNS[kind] ?? ""} ${text}`.trim(), width - 6, kind === "why" ? 400 : 600).map((line) => ({ line, look }));
  });
}

const versionsOf = ({ root, apart, after }) => [root, ...apart, ...after];
// Without a merge, some version is always selected.
const selected = (view, ctx) => versionsOf(view.picture).find(({ n }) => n === ctx.chosen) ?? (view.results ? null : versionsOf(view.picture).at(-1));

// One row for each merge, as tall as its text. The opening view leaves the reasons to the guided steps.
function cardsOf(width, view, ctx) {
  const now = selected(view, ctx);
  const meant = ctx.simple ? "" : view.meant;
  const said = now ? ctx.say(ctx.words.version, { n: now.n, what: titleOf(now, view, ctx) }) + (view.results ? "" : `. ${ctx.words.choose}`) : meant;
  const spacious = ctx.simple && width > 700;
  const [left, first] = spacious ? [540, 33] : [176, 42];
  let bottom = CARDS.meant + (said ? 17 * inLines(said, width, 600).length : 0) - 8;
  const cards = (now?.cards ?? view.results).map((one) => {
    const lines = linesOf(one.lines.filter(({ kind }) => kind !== "why" || now || !ctx.simple), width - left);
    const card = { one, lines, left, first, spacious, y: bottom, height: Math.max(CARDS.height, first + lines.length * CARDS.line - 10) };
    bottom += card.height + CARDS.gap;
    return card;
  });
  return { said, cards, bottom };
}

function drawCard(g, { one, lines, left, first, spacious, y, height }, shown, ctx) {
  const [x, top, size] = spacious ? [310, 11, 34] : [CARDS.pad, 26, 24];
  mark(g, "rect", "case", { x: 1, y, width: ctx.width - 2, height, rx: 12, class: "fl-cm-card" });
  mark(g, "text", "title", { x: CARDS.pad, y: y + (spacious ? 24 : 18), class: "fl-big" }, one.title);
  mark(g, "text", "rule", { x: CARDS.pad, y: y + 43 }, spacious || !shown ? ctx.words[one.merge] : "");
  marks(g, "slots", shown ? one.slots : [], ({ item }) => item, (slot, { item, state }, k) => drawSlot(slot, item, state, x + k * (size + 3), y + top, size));
  marks(g, "lines", shown ? lines : [], (_line, k) => k, (t, { line, look }, k) =>
    mark(t, "text", "line", { x: left, y: y + first + k * CARDS.line, class: spacious && left + widthOf(line, 600, 15) < ctx.width ? `${look} fl-big` : look }, line));
}

// A place for each item, the same in all three, so that they can be compared: there, not there, lost, back again, or in question.
function drawSlot(g, item, state, x, y, size) {
  const there = state === "present" || state === "back" || state === "kept";
  mark(g, "rect", "box", { x, y, width: size, height: size, rx: 5, class: `fl-cm-slot fl-cm-${state}` });
  mark(g, "text", "letter", { x: x + size / 2, y: y + size / 2 + 5.5, "text-anchor": "middle", class: there ? "fl-big" : "fl-big fl-wrong" }, state === "absent" ? "" : item);
}

export const picture = {
  height: (width, view, ctx) => cardsOf(width, view, ctx).bottom + 2,
  actions,

  draw(view, ctx) {
    const places = placesOf(view.picture, ctx);
    const now = selected(view, ctx);
    drawWays(view, ctx, places);
    marks(ctx.svg, "versions", places.versions, ({ one }) => one.n, (g, place, i) => drawVersion(g, place, i, { view, ctx, places, now }));
    const answer = mark(ctx.svg, "g", "carts", { class: "fl-answer" });
    const { said, cards } = cardsOf(ctx.width, view, ctx);
    paragraph(answer, "said", said, { x: 0, y: CARDS.meant, width: ctx.width, className: "fl-strong" });
    const count = ctx.revealed ? ctx.step?.cards ?? cards.length : 0;
    marks(ctx.svg, "cards", cards, ({ one }) => one.merge, (g, card, i) => drawCard(g, card, i < count, ctx));
  },

  restart(ctx) {
    ctx.chosen = null;
  },
};
