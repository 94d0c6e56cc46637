// The paths that messages take in the cluster view: straight lines in a ring of nodes, and arcs over a row of servers.
//
// A route is a message with its `start`, `end`, and current `head`, and the head's `angle`. An arc also has its `trail`
// so far, and the `points` where its label may go.

import { angleOf } from "../shorthands.js";
import { clamp, line } from "../drawing.js";
import { arc, between, distance } from "./layout.js";

const LANE_PX = 8;  // how far each of two opposite messages moves aside

// SVG path data for `path`, a function from a fraction of the way to a point, as far as the fraction `until`.
export function trailOf(path, until = 1, segments = 32) {
  const points = Array.from({ length: segments + 1 }, (_, i) => path(until * i / segments));
  return line(points.map(({ x, y }) => [x, y]));
}

const linkOf = ({ from, to }, links) => links.find((link) => [link.from, link.to].every((end) => end === from || end === to));

// Runs from the edge of the sender to the edge of the receiver, or to where the message is lost.
function straightRoute(message, hasOncoming, { nodes, links, area: { radius } }) {
  const [a, b] = [nodes.get(message.from), nodes.get(message.to)];
  function edgeFacing(node, other) {
    const passesCrown = node.crown && other.y < node.y && other.x === node.x;
    const gap = passesCrown ? 19 : 10;
    return between(node, other, (node.shape === "client" ? radius * 0.7 : radius + gap) / distance(a, b));
  }
  const link = linkOf(message, links);
  let start = edgeFacing(a, b);
  let end = edgeFacing(b, a);
  if (message.lost && link?.blockedAt) end = between(link.blockedAt, a, 14 / distance(link.blockedAt, a));
  else if (message.lost) end = between(start, end, b.down ? 0.95 : 0.6);
  // Opposite messages keep to the right.
  const lane = hasOncoming ? LANE_PX / distance(a, b) : 0;
  [start, end] = [start, end].map(({ x, y }) => ({ x: x - (b.y - a.y) * lane, y: y + (b.x - a.x) * lane }));
  return { ...message, start, end, head: between(start, end, clamp(message.share, 0, 1)), angle: angleOf(a, b) };
}

// A lost message stops short of its first barrier, or of 80% of the way. `labelSide` is 1 for above, or -1 for below.
function curvedRoute(message, path, barriers, labelSide) {
  const [start, end] = [path(0), path(1)];
  const ahead = barriers.map(([top]) => (top.x - start.x) / (end.x - start.x)).filter((fraction) => fraction > 0);
  const lostAt = Math.max(0.05, Math.min(0.8, ...ahead) - 16 / distance(start, end));
  // `lostAt` is a fraction of the width. The arc cosine undoes the easing in `arc`, to get a fraction of the path.
  const reach = message.lost ? Math.acos(1 - 2 * lostAt) / Math.PI : 1;
  const progress = reach * clamp(message.share, 0, 1);
  // The label rides beside the envelope to the middle, then settles on the arrow, unless it would hide a short one.
  const lift = labelSide * Math.max(distance(start, end) < 120 ? 16 : 0, 21 * clamp(4 * (1 - message.share), 0, 1));
  const lifted = ({ x, y }) => ({ x, y: y - lift });
  const points = [0.5, 0.35, 0.65].map((at) => lifted(path(Math.min(at * reach, progress))));
  const angle = angleOf(path(progress - 0.06), path(progress));
  return { ...message, start, end, points, angle, head: path(progress), trail: trailOf(path, progress) };
}

// The arc between two servers in a row, or null if the link is a straight line.
export function arcOf({ from, to }, { nodes, columns, area }, lane = 0) {
  const [a, b] = [nodes.get(from), nodes.get(to)];
  return columns && !a.near && !b.near ? arc(a, b, area.radius, columns, lane) : null;
}

// Returns a route for each message that's shown. `layout` comes from `layOut` in view.js.
export function routeMessages(ctx, messages, layout) {
  const { nodes, links, columns, walls } = layout;
  const lengthOf = ({ from, to }) => distance(nodes.get(from), nodes.get(to));
  const drawable = messages.filter(({ from, to }) => from !== to && nodes.has(from) && nodes.has(to));
  // Of a node's lost messages, a row shows only the one with the shortest route, which stays clear of the client.
  const lost = drawable.filter((message) => message.lost).sort((a, b) => lengthOf(a) - lengthOf(b));
  const shortestLost = (sender) => lost.find(({ from }) => from === sender);
  const shown = drawable.filter((message) => !columns || !message.lost || message === shortestLost(message.from));
  return shown.map((message) => {
    const { from, to } = message;
    const hasOncoming = messages.some((other) => other.from === to && other.to === from);
    const takesInnerLane = ctx.step?.both_ways === true && hasOncoming && from > to;
    const path = arcOf(message, layout, takesInnerLane ? 1 : 0);
    if (!path) return straightRoute(message, hasOncoming, layout);
    const labelBelow = !ctx.narrow && columns < 5 && lengthOf(message) < 1.5 * ctx.width / columns;
    const ownBarrier = linkOf(message, links)?.barrier;
    return curvedRoute(message, path, ownBarrier ? [ownBarrier] : walls, labelBelow ? -1 : 1);
  });
}
