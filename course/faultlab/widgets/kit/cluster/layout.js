// The geometry of the cluster view: where nodes, barriers, and labels go.

import { indices } from "../shorthands.js";
import { clamp } from "../drawing.js";

export const between = (a, b, fraction) => ({ x: a.x + (b.x - a.x) * fraction, y: a.y + (b.y - a.y) * fraction });
export const distance = (a, b) => Math.hypot(b.x - a.x, b.y - a.y);
const dot = (a, b) => a.x * b.x + a.y * b.y;
const pointOn = ({ a, b, path }, fraction) => (path ? path(fraction) : between(a, b, fraction));
const isSevered = ({ cut, oneWay }) => cut && !oneWay;

export const LABEL_PX = 20;  // the height of a label's pill

// Returns the nodes by name, each with `x`, `y`, and whether its label goes `above` it.
export function placeNodes(nodes, { width, height, radius }) {
  const ring = nodes.filter((node) => !node.place && !node.near);
  const rotation = ring.length % 2 ? 0 : 0.5;  // an odd ring has one node at the top, and an even ring has two
  const angles = ring.map((_node, i) => 2 * Math.PI * (i - rotation) / ring.length);
  const heights = angles.map((angle) => -Math.cos(angle));
  const [top, bottom] = [Math.min(...heights), Math.max(...heights)];
  const margin = radius + 46;
  // With five nodes, the ring is wider and the two at the sides sit lower, to leave room for a barrier under the first.
  const [inset, spread, sag] = ring.length === 5 ? [26, 0.39, 0.72] : [52, 0.33, 1];
  const radiusX = Math.min(width / 2 - inset, Math.max(width * spread, 140), 215);
  const placed = new Map();
  for (const node of nodes.filter(({ near }) => !near)) {
    const i = ring.indexOf(node);
    const depth = ring.length > 2 ? ((heights[i] - top) / (bottom - top)) ** sag : 0.5;
    const x = node.place ? node.place[0] * width : width / 2 + Math.sin(angles[i]) * radiusX;
    const y = node.place ? node.place[1] * height : margin + depth * (height - 2 * margin);
    placed.set(node.name, { above: y < height / 2 - 1, ...node, x, y });
  }
  // A node that's `near` another goes on its outer side. Where that's too tight, it also moves toward the middle row.
  for (const node of nodes.filter(({ near }) => placed.has(near))) {
    const { x, y, above } = placed.get(node.near);
    const idealX = x + (x > width / 2 + 1 ? 3.7 : -3.7) * radius;
    const clampedX = clamp(idealX, 20, width - 20);
    const isCrowded = Math.abs(clampedX - x) < 68;
    const shift = (above ? 3.3 : -3.3) * radius;
    placed.set(node.name, { ...node, x: clampedX, y: isCrowded ? y + shift : y, above: isCrowded ? !above : above });
  }
  return placed;
}

// The groups of nodes that can still reach each other, smallest first.
function partitionSides(links) {
  const sides = new Map(links.flatMap(({ a, b }) => [[a, [a]], [b, [b]]]));
  for (const { a, b } of links.filter((link) => !isSevered(link))) {
    // A node that's down belongs to a side, but can't connect two.
    if ([a, b].some((node) => node.down && sides.get(node).length > 1)) continue;
    const joined = [...new Set([...sides.get(a), ...sides.get(b)])];
    for (const node of joined) sides.set(node, joined);
  }
  return [...new Set(sides.values())].sort((a, b) => a.length - b.length);
}

// Tries every 6 degrees for the line with the widest `gap` between two groups. On it, dot(point, normal) is `offset`.
function separatingLine(side, others) {
  let best = { gap: -Infinity };
  for (let degrees = 0; degrees < 360; degrees += 6) {
    const normal = { x: Math.cos(degrees * Math.PI / 180), y: Math.sin(degrees * Math.PI / 180) };
    const sideEdge = Math.max(...side.map((node) => dot(node, normal)));
    const othersEdge = Math.min(...others.map((node) => dot(node, normal)));
    const gap = othersEdge - sideEdge;
    if (gap > best.gap) best = { gap, normal, offset: (sideEdge + othersEdge) / 2 };
  }
  return best;
}

// The ends of a line through `points` that's perpendicular to `normal`, and reaches `overhang` px past them.
function barrierThrough(points, normal, overhang) {
  const along = { x: -normal.y * overhang, y: normal.x * overhang };
  points.sort((a, b) => dot(a, along) - dot(b, along));
  const [first, last] = [points[0], points.at(-1)];
  return [{ x: first.x - along.x, y: first.y - along.y }, { x: last.x + along.x, y: last.y + along.y }];
}

// Returns the ends of a wall for each side that one line can separate from the rest. Sets `blockedAt` on its links.
export function placeRingWalls(links, radius) {
  const walls = [];
  const sides = partitionSides(links);
  for (const side of sides.slice(0, -1)) {  // the largest side needs no barrier of its own
    const { gap, normal, offset } = separatingLine(side, sides.filter((other) => other !== side).flat());
    const crossing = links.filter(({ a, b, cut }) => cut && side.includes(a) !== side.includes(b));
    if (gap < 2 * radius + 8 || !crossing.length) continue;
    for (const link of crossing) {
      const [start, end] = [dot(link.a, normal), dot(link.b, normal)];
      link.blockedAt = between(link.a, link.b, (offset - start) / (end - start));
    }
    walls.push(barrierThrough(crossing.map((link) => link.blockedAt), normal, radius));
  }
  return walls;
}

// In a row of servers, a link is an arc. Returns a function from a fraction of the way to a point on it.
// Arcs nest, and land steeply to keep the arrowheads apart. `count` is the number of servers, and `lane` 1 is inside 0.
export function arc(a, b, radius, count, lane = 0) {
  const hops = Math.abs(a.column - b.column);
  const scale = Math.min(1, distance(a, b) / hops / 140);
  const inset = Math.sign(b.x - a.x) * scale * (17 + (count > 3 ? 9 : 11) * (count - 1 - hops + lane));
  const endHeight = Math.sqrt(Math.max(0.7 * radius ** 2, (radius + 10) ** 2 - inset ** 2));
  const rise = radius + 22 + 30 * ((hops - 1) / Math.max(1, count - 2)) ** 0.8 - 14 * lane - endHeight;
  return (fraction) => ({
    x: a.x + inset + (b.x - a.x - 2 * inset) * (1 - Math.cos(Math.PI * fraction)) / 2,
    y: a.y - endHeight - 4 * fraction * (1 - fraction) * rise,
  });
}

// `placeRingWalls` for a row of servers. Two neighbors get a wall between them if no working link passes over it.
export function placeRowWalls(links, { server, bottom }) {
  const relevant = links.filter(({ a, b, cut }) => cut || !(a.down || b.down));
  const linksOver = (x) => relevant.filter(({ a, b }) => (a.x < x) !== (b.x < x));
  const betweenNeighbors = links.filter(({ a, b, cut }) => cut && Math.abs(a.column - b.column) === 1);
  const wallXs = betweenNeighbors.map(({ a, b }) => (a.x + b.x) / 2).filter((x) => linksOver(x).every(isSevered));
  for (const x of wallXs) for (const link of linksOver(x)) link.blockedAt = { x, y: server };
  return wallXs.map((x) => {
    const highestPeak = Math.min(...linksOver(x).map((link) => pointOn(link, 0.5).y));
    return [{ x, y: Math.min(server - 78, highestPeak) }, { x, y: bottom }];
  });
}

function distanceToLink(point, link) {
  const segments = link.path ? 16 : 1;
  return Math.min(...indices(segments).map((i) => {
    const [start, end] = [pointOn(link, i / segments), pointOn(link, (i + 1) / segments)];
    const along = { x: end.x - start.x, y: end.y - start.y };
    const fraction = (dot(point, along) - dot(start, along)) / dot(along, along);
    return distance(point, between(start, end, clamp(fraction, 0, 1)));
  }));
}

// Gives each cut link that no wall blocks its own `barrier`, which reaches up to `reach` px to either side. It goes
// where it's clear of the working links, so that they don't look cut too.
export function placeLinkBarriers(links, reach) {
  const working = links.filter(({ cut }) => !cut);
  for (const link of links.filter(({ cut, blockedAt }) => cut && !blockedAt)) {
    const roomAt = (at) => Math.min(reach, ...working.map((other) => distanceToLink(pointOn(link, at), other) - 3));
    const spots = [0.5, 0.44, 0.56, 0.37, 0.63, 0.3, 0.7].map((at) => ({ at, room: roomAt(at) }));
    const [{ at, room }] = spots.sort((a, b) => b.room - a.room);
    const [before, after] = [pointOn(link, at - 0.01), pointOn(link, at + 0.01)];
    const length = distance(before, after);
    const direction = { x: (after.x - before.x) / length, y: (after.y - before.y) / length };
    link.blockedAt = pointOn(link, at);
    link.barrier = barrierThrough([link.blockedAt], direction, Math.max(1, room)).sort((a, b) => a.y - b.y);
  }
}

// The area shared by two boxes, each given by its center and size.
export function overlap(a, b) {
  const along = (at, size) => clamp((a[size] + b[size]) / 2 - Math.abs(a[at] - b[at]), 0, Math.min(a[size], b[size]));
  return along("x", "width") * along("y", "height");
}

// Finds a free box for a label near one of `points`, adds it to `obstacles`, and returns it. Returns null if none fits.
export function placeLabel(obstacles, points, width, area) {
  const sideways = width / 2 + 8;
  const shifts = [[0, 0], [0, -18], [0, 18], [sideways, 0], [-sideways, 0], [0, -34], [0, 34], [-30, -34], [30, -34]];
  const sticksOut = (center, size, limit) => center < size / 2 || center > limit - size / 2;
  for (const [dx, dy] of shifts) {
    for (const { x, y } of points) {
      const box = { x: x + dx, y: y + dy, width, height: LABEL_PX };
      if (sticksOut(box.x, width, area.width) || sticksOut(box.y, LABEL_PX, area.height)) continue;
      if (obstacles.some((other) => overlap(box, other) > 0)) continue;
      obstacles.push(box);
      return box;
    }
  }
  return null;
}
