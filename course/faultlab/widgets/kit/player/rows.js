// A view with a row for each node and time running left to right. It draws crashes, pauses, partitions, and messages,
// and a topic adds its own marks. Each node's state at the cursor is to the left of its row.
//
//   makeRows({
//     head                                    the gap above the rows, in px
//     across(g, player, places)               optional: draws marks that span several rows, under the lanes
//     side(player, nodeIndex)                 returns { title, lines } to show beside the icon of a node
//     told(player, nodeIndex)                 returns the row as a sentence, for screen readers
//     lane(g, player, nodeIndex, place)       optional: draws one row's marks
//     messages(player)                        optional: returns the messages to draw between the rows
//     over(svg, player, places)               optional: draws on top of all the rows, such as drag handles
//     row                                     optional: the maximum height of a row
//     narrowRow                               optional: the height of a row in a narrow panel
//     namesCuts                               optional: false if the topic labels partitions itself
//   })
// A `place` is a row's { x, top, middle, bottom, high }, where `x` is the time scale and `high` the height in px.

import { centered, drawPath, markEach, rightAligned } from "../shorthands.js";
import { fitting, line, mark, marks, round, setAttributes, SHAPES, widthOf } from "../drawing.js";
import { drawBox, hatchOf, nodeSign } from "./space.js";
import { partitionText, isCut, periodsOf, roleAt, connectedSides, statusAt } from "./trace.js";

const HEIGHT_PX = 422;
const STRIP_PX = 22;  // the hatched strip that marks a partial partition

export function makeRows({
  head, across = () => {}, side, told, lane = () => {}, messages = () => [], over = () => {},
  namesCuts = true, row: rowMax = 72, narrowRow = 64,
}) {
  let drawnKey = "";  // what the last tick drew, so that an identical frame can be skipped
  function layoutOf(ctx) {
    const count = ctx.player.trace?.nodes.length ?? 1;
    const high = ctx.narrow ? narrowRow : Math.min(rowMax, (HEIGHT_PX - head) / count);
    const end = ctx.narrow ? head + high * count : HEIGHT_PX;
    return { high, end, start: end - high * count };
  }
  const placesOf = (ctx) => ctx.player.trace.nodes.map((_name, nodeIndex) => {
    const { high, start } = layoutOf(ctx);
    const top = start + nodeIndex * high;
    return { x: ctx.x, top, middle: top + high / 2, bottom: top + high, high };
  });
  return {
    height: (_width, _view, ctx) => layoutOf(ctx).end,
    cursor: (_view, ctx) => [Math.min(...placesOf(ctx).map((place) => place.top)), layoutOf(ctx).end],
    draw(_view, ctx) {
      const { player, svg } = ctx;
      const places = placesOf(ctx);
      setAttributes(svg, { role: "group", "aria-label": ctx.spec.title });
      mark(svg, "rect", "chosen", { x: -6, width: ctx.width + 12, rx: 6, class: "fl-rows-chosen" });
      const run = mark(svg, "g", "run");
      drawCuts(run, player, places, ctx, namesCuts);
      // The lifelines come first, so that labels cover them.
      const lifelines = places.map(({ x, middle }) => `M${x.range[0]} ${round(middle)}H${x.range[1]}`);
      drawPath(run, "lives", lifelines.join(""), "fl-rows-life");
      drawOutages(run, player, places, ctx);
      drawMessages(run, player, places, ctx, messages(player));
      across(mark(run, "g", "across"), player, places);
      markEach(run, "lanes", places, (g, place, nodeIndex) => lane(mark(g, "g", "lane"), player, nodeIndex, place));
      over(mark(svg, "g", "over"), player, places);
      drawnKey = "";
    },
    tick(_view, ctx) {
      const { player, svg } = ctx;
      const key = `${player.trace.id} ${player.index} ${player.target} ${ctx.width}`;
      if (key === drawnKey) return;
      drawnKey = key;
      const places = placesOf(ctx);
      mark(svg, "rect", "chosen", { y: places[player.target]?.top ?? 0, height: places[player.target]?.high ?? 0 });
      markEach(svg, "now", places, (g, place, nodeIndex) => {
        drawNodeState(g, player, nodeIndex, place, side(player, nodeIndex));
        setAttributes(g, { class: `fl-rows-node fl-rows-${statusAt(player.trace, nodeIndex, player.index)}` });
        g.onclick = () => player.selectNode(nodeIndex);
        if (!player.runner?.playing) setAttributes(g, { role: "img", "aria-label": told(player, nodeIndex) });
      });
    },
  };
}

function drawNodeState(g, player, nodeIndex, { x, middle }, { title, lines }) {
  const { trace, ctx, index, state, roleField } = player;
  const room = x.range[0] - 36;
  const role = roleAt(trace, state, nodeIndex, roleField);
  nodeSign(g, ctx, { x: 13, y: middle, r: 11, status: statusAt(trace, nodeIndex, index), role });
  centered(g, "name", { x: 13, y: round(middle + 4), class: "fl-strong fl-halo" }, trace.nodes[nodeIndex].slice(0, 2));
  markEach(g, "lines", [title, ...lines], (row, text, i) => {
    const y = round(middle + 4 + (i - lines.length / 2) * 15);
    mark(row, "text", "text", { x: 32, y, class: i ? "fl-soft" : "fl-strong" }, fitting(text, room, i ? 400 : 600));
  });
}

// Hatches a row while its node is crashed or paused.
function drawOutages(run, { trace, axis, words }, places, ctx) {
  const outages = trace.statuses.flatMap((changes, nodeIndex) =>
    periodsIn(axis, changes).filter(({ value }) => value !== "up").map((period) => ({ ...period, nodeIndex })));
  marks(run, "out", outages, periodKey, (g, { nodeIndex, value: status, start, end }) => {
    const { x, middle } = places[nodeIndex];
    const width = x(end) - x(start);
    drawBox(g, "box", [x(start), middle - 9, Math.max(2, width), 18], "fl-pl-out", { fill: hatchOf(ctx, status) });
    drawPath(g, "cross", status === "crashed" ? SHAPES.cross(x(start), middle, 6) : "", "fl-pl-cross");
    const label = widthOf(words[`sign_${status}`]) < width - 36 ? words[`sign_${status}`] : "";
    rightAligned(g, "word", { x: round(x(end) - 4), y: round(middle + 4), class: "fl-halo" }, label);
  });
}

const periodKey = ({ nodeIndex, start }) => `${nodeIndex} ${start}`;
const periodsIn = (axis, changes) => periodsOf(changes, (event) => axis.posOf(event), axis.end);

// Returns the [{ nodeIndex, text, strip }] to hatch for these cut links: the rows outside a partition's largest side,
// or the sender's row for a one-way cut. In a partial partition, a strip in each row names the nodes it can't reach.
function cutAreas(trace, pairs, namesCuts) {
  if (!pairs.length) return [];
  const sides = connectedSides(trace, pairs).sort((a, b) => b.length - a.length);
  const strips = trace.nodes.flatMap((name, nodeIndex) => {
    const unreachable = pairs.filter(([from, to]) => from === name && isCut(pairs, to, from)).map(([, to]) => to);
    return unreachable.length ? [{ nodeIndex, text: `${name} ✕ ${unreachable.join(" ")}`, strip: STRIP_PX }] : [];
  });
  if (sides.length === 1 && strips.length) return strips;
  const isolated = sides.length > 1 ? sides.slice(1).flat() : [pairs[0][0]];
  const rows = isolated.map((name) => trace.nodes.indexOf(name)).filter((nodeIndex) => nodeIndex >= 0);
  return rows.map((nodeIndex, i) => ({ nodeIndex, text: namesCuts && i === 0 ? partitionText(trace, pairs) : "" }));
}

function drawCuts(run, { trace, axis }, places, ctx, namesCuts) {
  const areas = periodsIn(axis, trace.cuts).flatMap((period) =>
    cutAreas(trace, period.value, namesCuts).map((area) => ({ ...period, ...area })));
  marks(run, "cuts", areas, periodKey, (g, { nodeIndex, start, end, text, strip = 0 }) => {
    const { x, top: rowTop, high: rowHeight } = places[nodeIndex];
    const height = strip || rowHeight;
    const top = strip ? rowTop + rowHeight - strip : rowTop;
    const width = x(end) - x(start);
    const box = [x(start), top + 2, Math.max(2, width), height - 4];
    drawBox(g, "field", box, "fl-rows-cut", { rx: 3, fill: hatchOf(ctx, "cut") });
    const place = { x: round(x(start) + 5), y: round(top + height - 8) };
    mark(g, "text", "word", { ...place, class: "fl-strong fl-halo" }, widthOf(text, 600) < width - 8 ? text : "");
  });
}

// A message is a line between rows that ends in a dot if it was delivered, or a cross if it was lost.
function drawMessages(run, { axis }, places, ctx, messages) {
  const paths = { lines: "", ends: "", lost: "" };
  for (const message of messages) {
    if (!places[message.from] || !places[message.to] || message.from === message.to) continue;
    const [x1, y1] = [ctx.x(axis.posOf(message.send)), places[message.from].middle];
    let x2 = ctx.x(message.end < 0 ? axis.end : axis.posOf(message.end));
    let y2 = places[message.to].middle;
    // An undelivered message stops halfway, or a third of the way if halfway is another node's row.
    const progress = (message.to - message.from) % 2 ? 1 / 2 : 1 / 3;
    if (message.lost || message.end < 0) [x2, y2] = [x1 + (x2 - x1) * progress, y1 + (y2 - y1) * progress];
    paths.lines += line([[x1, y1], [x2, y2]]);
    if (message.lost) paths.lost += SHAPES.cross(x2, y2, 4);
    else if (message.end >= 0) paths.ends += SHAPES.dot(round(x2), round(y2), 2);
  }
  drawPath(run, "messages", paths.lines, "fl-pl-out");
  drawPath(run, "ends", paths.ends, "fl-pl-pointer");
  drawPath(run, "lost", paths.lost, "fl-pl-cross");
}
