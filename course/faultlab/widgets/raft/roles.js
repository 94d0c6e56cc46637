// The roles of a node and what leads from one to the other, as the model's table has them, with the last turn of the chosen node.

import { arrowHead, fill, html, isNarrow, mark, marks, round, setAttributes } from "../kit/drawing.js";
import { nodeSign } from "../kit/player/space.js";
import { roleOf } from "../kit/player/trace.js";
import { chosenNode, nodeNow } from "./nodes.js";

const ROLES = { height: 300, last: 40, radius: 20 };

// Where a role stands, where its word does, and for each pair of roles how far its line is bent and where its words stand:
// places for all roles and pairs that the model's tables have. What is drawn, the table says.
const ROLE_AT = {
  follower: () => [56, 164], "pre-candidate": (w) => [w * (isNarrow(w) ? 0.36 : 0.45), 82], candidate: (w) => [w - 54, 82], leader: (w) => [w - 54, 232],
};
const ROLE_WORD_AT = { follower: [-52, 46, "start"], "pre-candidate": [0, -62, "middle"], candidate: [52, -62, "end"], leader: [52, 48, "end"] };
const PAIRS = {
  "follower>candidate": { bow: 34, words: [-10, -10, "middle"] }, "candidate>follower": { bow: 22, words: [-52, 18, "middle"] },
  "follower>pre-candidate": { bow: 14, words: [-8, -8, "end"] }, "pre-candidate>follower": { bow: 14, words: [10, 8, "start"] },
  "pre-candidate>candidate": { bow: 8, words: [0, -8, "middle"] }, "candidate>pre-candidate": { bow: 8, words: [0, 16, "middle"] },
  "candidate>leader": { bow: 0, words: [-8, 4, "end"] }, "leader>follower": { bow: 34, words: [0, 17, "middle"] },
};
// With pre-vote the way back from candidate to follower passes below the others.
const WAY_BACK = { bow: 52, words: [14, 16, "middle"] };

function rolePath(from, to, width, bow) {
  const [[x1, y1], [x2, y2]] = [ROLE_AT[from](width), ROLE_AT[to](width)];
  const reach = ROLES.radius + 6;
  if (from === to) return { d: `M${x1 - 10} ${y1 - reach + 2}C${x1 - 30} ${y1 - 62} ${x1 + 30} ${y1 - 62} ${x1 + 10} ${y1 - reach + 2}`, middle: [x1 + 18, y1 - 44] };
  const long = Math.hypot(x2 - x1, y2 - y1);
  const [ux, uy] = [(x2 - x1) / long, (y2 - y1) / long];
  const [nx, ny] = [uy, -ux];
  const top = [(x1 + x2) / 2 + nx * bow * 2, (y1 + y2) / 2 + ny * bow * 2];
  const near = ([x, y]) => { const d = Math.hypot(top[0] - x, top[1] - y); return [x + ((top[0] - x) / d) * reach, y + ((top[1] - y) / d) * reach]; };
  const [[sx, sy], [ex, ey]] = [near([x1, y1]), near([x2, y2])];
  return { d: `M${round(sx)} ${round(sy)}Q${round(top[0])} ${round(top[1])} ${round(ex)} ${round(ey)}`, middle: [(x1 + x2) / 2 + nx * bow, (y1 + y2) / 2 + ny * bow] };
}

// The table as lines: one for each pair of roles, with all events that lead from the one to the other.
function roleEdges(transitions) {
  const edges = new Map();
  for (const [from, event, to] of transitions) {
    const key = `${from}>${to}`;
    if (!edges.has(key)) edges.set(key, { key, from, to, events: [] });
    edges.get(key).events.push(event);
  }
  return [...edges.values()].filter(({ from, to }) => ROLE_AT[from] && ROLE_AT[to]);
}

// On a phone, an edge shows the numbers of its events, and a legend below the diagram spells them out.
const eventsOf = (transitions) => [...new Set(transitions.map(([, event]) => event))];

export function makeRoles() {
  let last = null;
  return {
    height: (_width, view, ctx) => ROLES.height + (ctx.narrow ? 17 * eventsOf(view.raft.transitions).length : 0),
    around: ROLES.last,
    cursor: false,
    make(host, ctx) {
      last = html("p", { class: "fl-raft-last" });
      host.append(last);
      setAttributes(ctx.svg, { role: "img" });
    },
    draw: (view, ctx) => drawEdges(ctx.svg, ctx, view.raft.transitions, ctx.width),
    tick(_view, ctx) {
      const { player } = ctx;
      const who = chosenNode(player);
      const turn = player.raft.turns[who].findLast(([event]) => event <= player.index) ?? null;
      showRoles(ctx.svg, ctx, player, who, ctx.width, turn);
      const text = turnInWords(player, player.trace.nodes[who], turn);
      if (last.textContent !== text) last.textContent = text;
      setAttributes(ctx.svg, { "aria-label": text });
    },
  };
}

function drawEdges(svg, ctx, transitions, width) {
  const edges = roleEdges(transitions);
  const numbered = ctx.narrow ? eventsOf(transitions) : [];
  const nameOf = (event) => ctx.words.events[event] ?? event;
  marks(svg, "legend", numbered, (event) => event, (g, event, i) =>
    mark(g, "text", "text", { x: 0, y: ROLES.height + 6 + i * 17, class: "fl-raft-edge-word" }, `${i + 1}: ${nameOf(event)}`));
  const wayBack = edges.some((e) => e.from === "pre-candidate");
  const heads = [arrowHead(ctx, "role"), arrowHead(ctx, "role-taken")];
  marks(svg, "edges", edges, (e) => e.key, (g, { key, from, to, events }) => {
    const place = key === "candidate>follower" && wayBack ? WAY_BACK : PAIRS[key] ?? { bow: 12, words: [4, -16, "start"] };
    const { d, middle } = rolePath(from, to, width, place.bow);
    g.flHeads = heads;
    mark(g, "path", "line", { d, class: "fl-raft-edge", "marker-end": heads[0] });
    const [dx, dy, anchor] = from === to && from === "candidate" ? [-42, -2, "end"] : from === to ? [6, 5, "start"] : place.words;
    marks(g, "words", events, (e) => e, (word, event, i) => {
      const [x, y] = ctx.narrow ? [(i - (events.length - 1) / 2) * 14, 4] : [dx, dy + i * 15];
      mark(word, "text", "text", {
        x: round(middle[0] + x), y: round(middle[1] + y), "text-anchor": ctx.narrow ? "middle" : anchor, class: "fl-raft-edge-word fl-pl-halo",
      }, ctx.narrow ? String(numbered.indexOf(event) + 1) : nameOf(event));
    });
  });
}

function showRoles(svg, ctx, player, who, width, turn) {
  const { trace, words } = { trace: player.trace, words: ctx.words };
  const nodes = trace.nodes.map((_, i) => nodeNow(player, i));
  const chosen = nodes[who].status === "crashed" ? null : nodes[who].role;
  const roles = [...new Set(player.view.raft.transitions.flatMap(([from, , to]) => [from, to]))].filter((role) => ROLE_AT[role]);
  marks(svg, "states", roles, (role) => role, (g, role) => {
    const [x, y] = ROLE_AT[role](width);
    setAttributes(g, { class: role === chosen ? "fl-raft-here" : null });
    nodeSign(g, ctx, { x, y, r: ROLES.radius, status: "up", role: roleOf(role) });
    mark(g, "text", "token", { x, y: y + 6, "text-anchor": "middle", class: "fl-raft-token" }, role === chosen ? trace.nodes[who].slice(0, 3) : "");
    const [dx, dy, anchor] = ROLE_WORD_AT[role];
    const members = trace.nodes.filter((_, i) => nodes[i].status !== "crashed" && nodes[i].role === role).join(" ");
    const label = mark(g, "text", "word", { x: x + dx, y: y + dy, "text-anchor": anchor, class: "fl-pl-halo" });
    mark(label, "tspan", "role", { class: "fl-raft-role" }, words.roles[role] ?? role);
    // On a phone, the followers' names would run into an edge.
    const below = ctx.narrow && role === "follower";
    mark(label, "tspan", "members", { x: below ? x + dx : null, dy: below ? 16 : null }, below || !members ? members : `: ${members}`);
  });
  for (const [key, g] of mark(svg, "g", "edges").flChildren ?? []) {
    const taken = turn !== null && turn[3] !== null && `${turn[2]}>${turn[4]}` === key;
    setAttributes(g, { class: taken ? "fl-raft-taken" : null });
    mark(g, "path", "line", { "marker-end": g.flHeads[taken ? 1 : 0] });
    for (const [event, word] of mark(g, "g", "words").flChildren ?? []) setAttributes(word, { class: taken && turn[3] === event ? "fl-raft-why" : null });
  }
}

function turnInWords(player, name, turn) {
  const { words } = player.ctx;
  if (!turn) return fill(words.no_turn, { node: name });
  const [event, , from, why, to] = turn;
  const t = player.ctx.number(player.trace.at[event], 3, true);
  const what = why === null ? `⚠ ${words.not_in_table}` : words.events[why] ?? why;
  return fill(words.last, { t, node: name, old: words.roles[from] ?? from, new: words.roles[to] ?? to, what });
}
