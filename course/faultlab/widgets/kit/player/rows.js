// A run with a row for each node and time to the right: who is down, who is cut off, which messages passed, and in the lanes what
// the topic is about. Left of a lane stands what the node is at the cursor.
//
//   makeRows({
//     head                                    the gap above the rows, in px
//     across(g, player, places)               drawn once for a trace, under the lanes: what joins several of them
//     side(player, who)                       { title, lines }: beside the node's sign
//     told(player, who)                       the row as a sentence, for whoever does not see it
//     lane(g, player, who, place)             drawn once for a trace: { x, top, middle, bottom }
//     messages(player)                        those that are drawn between the rows
//     over(svg, player, places)               what lies over all rows, such as handles
//     row                                     optional: how high a row may be
//     narrowRow                               optional: the height of a row in a narrow panel
//     namesCuts                               optional: false where the topic itself writes who is cut off from whom
//   })

import { fitting, hatch, line, mark, marks, round, setAttributes, SHAPES, widthOf } from "../drawing.js";
import { nodeSign } from "./space.js";
import { groupsOf, roleAt, statusAt } from "./trace.js";

const ROWS = { height: 422, row: 72 };
const STRIP_PX = 22;

export function makeRows({
  head, across = () => {}, side, told, lane = () => {}, messages = () => [], over = () => {},
  namesCuts = true, row: highest = ROWS.row, narrowRow = 64,
}) {
  let drawn = "";
  function layoutOf(ctx) {
    const count = ctx.player.trace?.nodes.length ?? 1;
    const high = ctx.narrow ? narrowRow : Math.min(highest, (ROWS.height - head) / count);
    const end = ctx.narrow ? head + high * count : ROWS.height;
    return { high, end, first: end - high * count };
  }
  const places = (ctx) => {
    const { high, first } = layoutOf(ctx);
    return ctx.player.trace.nodes.map((_name, who) => {
      const top = first + who * high;
      return { x: ctx.x, top, middle: top + high / 2, bottom: top + high, high };
    });
  };
  return {
    height: (_width, _view, ctx) => layoutOf(ctx).end,
    cursor: (_view, ctx) => [Math.min(...places(ctx).map((place) => place.top)), layoutOf(ctx).end],
    draw(_view, ctx) {
      const { player, svg } = ctx;
      const at = places(ctx);
      setAttributes(svg, { role: "group", "aria-label": ctx.spec.title });
      mark(svg, "rect", "chosen", { x: -6, width: ctx.width + 12, rx: 6, class: "fl-rows-chosen" });
      const run = mark(svg, "g", "run");
      drawCuts(run, player, at, ctx, namesCuts);
      // Under the words that stand on them.
      mark(run, "path", "lives", { d: at.map(({ x, middle }) => `M${x.range[0]} ${round(middle)}H${x.range[1]}`).join(""), class: "fl-rows-life" });
      drawOut(run, player, at, ctx);
      drawMessages(run, player, at, ctx, messages(player));
      across(mark(run, "g", "across"), player, at);
      marks(run, "lanes", player.trace.nodes, (_, who) => who, (g, _name, who) => {
        lane(mark(g, "g", "lane"), player, who, at[who]);
      });
      over(mark(svg, "g", "over"), player, at);
      drawn = "";
    },
    tick(_view, ctx) {
      const { player, svg } = ctx;
      const key = `${player.trace.id} ${player.index} ${player.target} ${ctx.width}`;
      if (key === drawn) return;
      drawn = key;
      const at = places(ctx);
      mark(svg, "rect", "chosen", { y: at[player.target]?.top ?? 0, height: at[player.target]?.high ?? 0 });
      marks(svg, "now", player.trace.nodes, (_, who) => who, (g, _name, who) => {
        showSide(g, player, who, at[who], side(player, who));
        setAttributes(g, { class: `fl-rows-node fl-rows-${statusAt(player.trace, who, player.index)}` });
        g.onclick = () => player.selectNode(who);
        if (!player.runner?.playing) setAttributes(g, { role: "img", "aria-label": told(player, who) });
      });
    },
  };
}

function showSide(g, player, who, { x, middle }, { title, lines }) {
  const { trace, ctx, index, state, roleField } = player;
  const room = x.range[0] - 36;
  nodeSign(g, ctx, { x: 13, y: middle, r: 11, status: statusAt(trace, who, index), role: roleAt(trace, state, who, roleField) });
  mark(g, "text", "name", { x: 13, y: round(middle + 4), "text-anchor": "middle", class: "fl-strong fl-halo" }, trace.nodes[who].slice(0, 2));
  const texts = [title, ...lines];
  marks(g, "lines", texts, (_, i) => i, (line_, text, i) => mark(line_, "text", "text", {
    x: 32, y: round(middle + 4 + (i - (texts.length - 1) / 2) * 15), class: i ? "fl-soft" : "fl-strong",
  }, fitting(text, room, i ? 400 : 600)));
}

// Crashed and paused: the lane is hatched.
function drawOut(run, player, at, ctx) {
  const { trace, axis } = player;
  const found = trace.statuses.flatMap((list, who) => list.flatMap(([i, word], k) =>
    (word === "up" ? [] : [{ who, word, from: axis.posOf(i), to: list[k + 1] ? axis.posOf(list[k + 1][0]) : axis.end }])));
  marks(run, "out", found, ({ who, from }) => `${who} ${from}`, (g, { who, word, from, to }) => {
    const { x, middle } = at[who];
    const words = ctx.spec.player.words[`sign_${word}`];
    const wide = x(to) - x(from);
    mark(g, "rect", "box", { x: round(x(from)), y: round(middle - 9), width: round(Math.max(2, wide)), height: 18, fill: hatch(ctx, word, word === "paused" ? { gap: 6, angle: 90 } : { gap: 5 }), class: "fl-pl-out" });
    mark(g, "path", "cross", { d: word === "crashed" ? SHAPES.cross(x(from), middle, 6) : "", class: "fl-pl-cross" });
    mark(g, "text", "word", { x: round(x(to) - 4), y: round(middle + 4), "text-anchor": "end", class: "fl-halo" }, widthOf(words) < wide - 36 ? words : "");
  });
}

// Where all can still reach each other by way of others, a strip at the foot of a row names those whom it does not hear.
function brokenCables(trace, pairs) {
  return trace.nodes.flatMap((name, who) => {
    const others = pairs.filter(([a, b]) => a === name && pairs.some(([c, d]) => c === b && d === a)).map(([, b]) => b);
    return others.length ? [{ who, text: `${name} ✕ ${others.join(" ")}`, strip: STRIP_PX }] : [];
  });
}

// Whoever is cut off from most of the others lies in a hatched field, wherever the rows are.
function drawCuts(run, player, at, ctx, named) {
  const { trace, axis } = player;
  const fields = trace.cuts.flatMap(([i, pairs], k) => {
    if (!pairs.length) return [];
    const groups = groupsOf(trace, pairs);
    const [from, to] = [axis.posOf(i), trace.cuts[k + 1] ? axis.posOf(trace.cuts[k + 1][0]) : axis.end];
    if (groups.includes("↔")) return brokenCables(trace, pairs).map((one) => ({ ...one, from, to }));
    const apart = groups.includes("|") ? groups.split(" | ").map((group) => group.split(" ")).sort((a, b) => b.length - a.length).slice(1).flat() : [pairs[0][0]];
    return apart.map((name, n) => ({ who: trace.nodes.indexOf(name), from, to, text: n || !named ? "" : groups })).filter(({ who }) => who >= 0);
  });
  marks(run, "cuts", fields, ({ who, from }) => `${who} ${from}`, (g, { who, from, to, text, strip = 0 }) => {
    const { x, top: highest, high: whole } = at[who];
    const [top, high] = strip ? [highest + whole - strip, strip] : [highest, whole];
    const wide = x(to) - x(from);
    mark(g, "rect", "field", { x: round(x(from)), y: round(top + 2), width: round(Math.max(2, wide)), height: round(high - 4), rx: 3, fill: hatch(ctx, "cut", { gap: 7, angle: -45 }), class: "fl-rows-cut" });
    mark(g, "text", "word", { x: round(x(from) + 5), y: round(top + high - 8), class: "fl-strong fl-halo" }, widthOf(text, 600) < wide - 8 ? text : "");
  });
}

// One line from row to row: a dot where it arrived, a cross where it died.
function drawMessages(run, player, at, ctx, shown) {
  const { axis } = player;
  const d = { lines: "", ends: "", lost: "" };
  for (const m of shown) {
    if (!at[m.from] || !at[m.to] || m.from === m.to) continue;
    const [x1, y1] = [ctx.x(axis.posOf(m.send)), at[m.from].middle];
    const whole = [ctx.x(m.end < 0 ? axis.end : axis.posOf(m.end)), at[m.to].middle];
    // Half way, or a third where half way is the row of somebody else.
    const died = Math.round((whole[1] - y1) / at[m.to].high) % 2 ? 1 / 2 : 1 / 3;
    const [x2, y2] = m.lost || m.end < 0 ? [x1 + (whole[0] - x1) * died, y1 + (whole[1] - y1) * died] : whole;
    d.lines += line([[x1, y1], [x2, y2]]);
    if (m.lost) d.lost += SHAPES.cross(x2, y2, 4);
    else if (m.end >= 0) d.ends += SHAPES.dot(round(x2), round(y2), 2);
  }
  mark(run, "path", "messages", { d: d.lines, class: "fl-pl-out" });
  mark(run, "path", "ends", { d: d.ends, class: "fl-pl-pointer" });
  mark(run, "path", "lost", { d: d.lost, class: "fl-pl-cross" });
}
