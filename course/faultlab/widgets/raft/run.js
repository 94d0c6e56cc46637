// The first view: who leads when, what is written and whom it reaches; beside it the logs at the cursor.

import { clamp, clipped, fill, fitting, mark, marks, round, setAttributes, shapes, widthOf } from "../kit/drawing.js";
import { nowOf } from "../kit/player/faults.js";
import { makeRows, showEvents } from "../kit/player/rows.js";
import { rolesOf, timersAt } from "../kit/player/trace.js";
import { hueOf, nodeNow, roleWord } from "./nodes.js";
import { brokenNow } from "./promises.js";

const ROW_PX = 120;
const CELL = { wide: 31, high: 30 };
const NARROW = { head: 116, shelf: { head: 62, row: 40 } };
const WRITTEN = { high: 20, margin: 8 };

export const makeRun = () => makeRows({
  head: (ctx) => (ctx.narrow ? NARROW.head : 66),
  shelf: (ctx) => (ctx.spec.logs === false ? null : NARROW.shelf),
  above(g, player, width) {
    const { words, narrow } = player.ctx;
    const broken = brokenNow(player);
    const text = `${broken ? "⚠" : "✓"} ${broken?.text ?? words.all_kept}`;
    clipped(g, "promises", text, { x: 0, y: 12, width, count: narrow ? 3 : 1, className: `fl-strong ${broken ? "fl-wrong" : "fl-good"}` });
    showEvents(g, player, { y: narrow ? 61 : 29, width });
    if (player.panel.spec.logs !== false) drawSigns(g, player, width);
  },
  side(player, who) {
    const node = nodeNow(player, who);
    const voted = node.voted && node.voted !== player.trace.nodes[who] ? player.ctx.say(player.ctx.words.voted, { name: node.voted }) : "";
    return { title: roleWord(player, node), lines: [node.term ? player.ctx.say(player.ctx.words.term, { n: node.term }) : "", node.sign === "candidate" ? "" : voted] };
  },
  told(player, who) {
    const { words } = player.ctx;
    const node = nodeNow(player, who);
    const log = node.log.map(([term]) => term).join(" ") || words.empty;
    return fill(words.row, { node: player.trace.nodes[who], role: roleWord(player, node), term: node.term || "–", log, n: Math.min(node.commit, node.log.length) });
  },
  lane(g, player, who, place) {
    drawLeads(g, player, who, place);
    drawWrites(g, player, who, place);
  },
  now(g, player, who, place) {
    const nodes = player.trace.nodes.map((_, i) => nodeNow(player, i));
    drawVotes(mark(g, "g", "votes"), player, nodes[who], place);
    drawTimer(mark(g, "g", "timer"), player, nodes[who], timersAt(player.trace, player.index)[who], place);
    if (player.panel.spec.logs !== false) drawLog(mark(g, "g", "log"), player, who, nodes, place);
  },
  messages,
  row: ROW_PX,
});

// Of those that are lost again and again on one link, the first says it.
function messages({ trace }) {
  const lost = new Set();
  return trace.messages.filter((m) => {
    if (!matters(trace, m)) return false;
    const link = `${m.from} ${m.to}`;
    const again = m.lost && lost.has(link);
    lost[m.lost ? "add" : "delete"](link);
    return !again;
  });
}

// Heartbeats and answers would hide the few that change something.
function matters(trace, m) {
  const text = trace.texts[m.detail] ?? "";
  return /^[([]'request_(pre_)?vote'/.test(text) || (/^[([]'append_entries'/.test(text) && !/, (?:\(\)|\[\]), \d+[)\]]$/.test(text));
}

// Solid is committed; the triangle is how far the leader knows a log to agree.
function drawSigns(g, player, width) {
  const { words, narrow, height } = player.ctx;
  const items = [["fl-raft-sure", words.committed], ["fl-raft-open", words.uncommitted], [null, words.matched]];
  const room = (text) => widthOf(text) + 31;
  // The legend sits right above the logs.
  let x = narrow ? 1 : width + 12 - items.reduce((sum, [, text]) => sum + room(text), 0);
  let y = narrow ? height - player.trace.nodes.length * NARROW.shelf.row - 38 : 62;
  for (const [style, text] of items) {
    if (narrow && x + room(text) - 12 > width) [x, y] = [1, y + 17];
    mark(g, "text", text, { x: x + 19, y, class: "fl-soft" }, text);
    if (style) mark(g, "rect", style, { x, y: y - 10, width: 14, height: 11, rx: 2, class: `fl-raft-box ${style}` });
    else mark(g, "path", "match", { d: matchMark(x + 7, y), class: "fl-raft-match" });
    x += room(text);
  }
}

const matchMark = (x, y) => `M${round(x - 5)} ${round(y)}l5 -6l5 6z`;

// Where text has to end. On a phone, the lid would cut off too much of it.
const visibleEnd = ({ ctx, limit, axis }, x) => (ctx.narrow && !ctx.revealed ? x(Math.min(limit, axis.end)) + 6 : x.range[1]);

// A bar from the election to the next role, with the term; a candidate's is dashed.
function drawLeads(g, player, who, { x, middle }) {
  const { trace, axis, ctx } = player;
  const turns = rolesOf(trace, player.spec.roles)[who];
  const crashed = trace.statuses[who].filter(([, word]) => word === "crashed").map(([i]) => i);
  const bars = turns.flatMap(([i, role], k) => {
    if (role === "follower") return [];
    const end = Math.min(turns[k + 1]?.[0] ?? Infinity, crashed.find((at) => at > i) ?? Infinity);
    const term = player.raft.terms[who].findLast(([event]) => event <= i)?.[1];
    return [{ i, role, term, from: axis.posOf(i), to: Number.isFinite(end) ? axis.posOf(end) : axis.end }];
  });
  marks(g, "bars", bars, ({ i }) => i, (bar, { role, term, from, to }) => {
    const wide = Math.max(3, x(to) - x(from));
    const text = fill(ctx.words.term, { n: term });
    const whole = `${ctx.words.roles[role] ?? role}, ${text}`;
    const room = Math.min(wide, visibleEnd(player, x) - x(from)) - 6;
    setAttributes(bar, { class: hueOf(term) });
    mark(bar, "rect", "bar", { x: round(x(from)), y: middle - 11, width: round(wide), height: 22, rx: 4, class: `fl-raft-${role}` });
    mark(bar, "text", "term", { x: round(x(from) + 6), y: middle - 15, class: "fl-strong fl-halo" }, [whole, text, ctx.narrow ? String(term) : ""].find((words) => widthOf(words, 600) < room) ?? "");
  });
}

// What enters a log, where it enters: whose it is. What comes so soon after it that the boxes would overlap shares its box,
// or is a thin mark behind it.
function drawWrites(g, player, who, { x, middle }) {
  const { axis } = player;
  const end = visibleEnd(player, x);
  const added = player.view.raft.logs.filter(([, node, , entries]) => node === who && entries.length);
  const boxes = [];
  for (const [event, , , entries] of added) {
    const place = round(x(axis.posOf(event)));
    const names = entries.map(([, name]) => name || "–");
    const term = entries.at(-1)[0];
    const told = `${player.clock(event)}: ${names.join(" ")}`;
    const last = boxes.at(-1);
    const free = last ? last.place + last.wide + 2 : 0;
    const together = last?.text && place < free && last.term === term ? sized(last.place, [...last.names, ...names]) : null;
    if (together && together.place + together.wide <= end) Object.assign(last, together, { told: `${last.told}\n${told}` });
    else {
      const box = { event, term, told, ...sized(Math.max(place, free), names) };
      const fits = place >= free && place + box.wide <= x.range[1];
      boxes.push(fits ? box : { ...box, text: "", wide: 5 });
    }
  }
  // On a phone, thin marks can pile up past the end of the lane, where the lid wouldn't hide them.
  marks(g, "written", boxes.filter(({ place }) => !player.ctx.narrow || place < end), ({ event }) => event, (one, { place, wide, text, term, told }) => {
    setAttributes(one, { class: hueOf(term) });
    mark(one, "rect", "box", { x: place, y: middle - WRITTEN.high / 2, width: wide, height: WRITTEN.high, rx: 3, class: "fl-raft-box" });
    mark(one, "text", "who", { x: place + wide / 2, y: middle + 4, "text-anchor": "middle" }, text);
    mark(one, "title", "all", {}, told);
  });
}

function sized(place, names) {
  const text = names.length > 1 && new Set(names).size === 1 ? `${names[0]} ×${names.length}` : names.join(" ");
  return { place, names, text, wide: widthOf(text) + WRITTEN.margin };
}

// ---- at the cursor

// A candidate's votes, with a stroke where the majority is.
function drawVotes(g, player, { status, sign, votes }, { middle }) {
  const n = player.trace.nodes.length;
  const asks = status === "up" && sign === "candidate" && n <= 7;
  const points = Array.from({ length: asks ? n : 0 }, (_, i) => [36 + i * 10 + (2 * (i + 1) > n + 1 ? 3 : 0), middle + 14]);
  mark(g, "path", "full", { d: shapes("dot", points.slice(0, votes), 3.6), class: "fl-raft-vote" });
  mark(g, "path", "free", { d: shapes("dot", points.slice(votes), 3.2), class: "fl-raft-no-vote" });
  const at = points[Math.floor(n / 2)];
  mark(g, "path", "majority", { d: at ? `M${round(at[0] + 6.5)} ${middle + 8}v12` : "", class: "fl-raft-majority" });
}

// What is left on the clock of the timer that runs out first, all on one scale: the shortest bar is next.
function drawTimer(g, player, { status, sign }, timers, { middle }) {
  const left = player.trace.untimed || status !== "up" ? Infinity : Math.min(Infinity, ...[...timers.values()].map((due) => due - nowOf(player)));
  const known = Number.isFinite(left) && left >= 0;
  const room = 62;
  const length = known ? clamp(left / player.view.raft.timeout_max_s, 0, 1) * room : 0;
  mark(g, "rect", "room", { x: 32, y: middle + 24, width: room, height: 4, rx: 2, class: "fl-raft-timer-room", display: known ? null : "none" });
  mark(g, "rect", "left", { x: 32, y: middle + 24, width: round(length), height: 4, rx: 2, class: `fl-raft-timer${sign === "leader" ? " fl-raft-heartbeat" : ""}` });
  mark(g, "title", "ms", {}, known ? `${player.ctx.words.timer}: ${player.ctx.number(Math.round(left * 1000))}` : "");
}

// The last entries, as many as there is room for, at the same places in all rows.
function drawLog(g, player, who, nodes, { left, width, level: middle }) {
  const { words } = player.ctx;
  const { status, log, commit } = nodes[who];
  const room = Math.max(1, Math.floor(width / CELL.wide));
  const longest = Math.max(0, ...nodes.map((node) => node.log.length));
  const first = Math.max(0, longest - room);
  const shown = log.slice(first).map((entry, i) => [first + i, entry]);
  marks(g, "entries", shown, ([i]) => i - first, (cell, [i, [term, name, command]]) => {
    const x = left + (i - first) * CELL.wide;
    const sure = status !== "crashed" && i < commit;
    mark(cell, "rect", "box", { x, y: middle - CELL.high / 2, width: CELL.wide - 4, height: CELL.high, rx: 3, class: `fl-raft-box ${sure ? "fl-raft-sure" : "fl-raft-open"} ${hueOf(term)}` });
    mark(cell, "text", "term", { x: x + CELL.wide / 2 - 2, y: middle - 1, "text-anchor": "middle", class: "fl-strong" }, String(term));
    mark(cell, "text", "who", { x: x + CELL.wide / 2 - 2, y: middle + 12, "text-anchor": "middle", "data-abridged": true }, fitting(name, CELL.wide - 5));
    mark(cell, "title", "full", {}, `${fill(words.entry, { index: i + 1, term, command: command || words.empty })}: ${sure ? words.committed : words.uncommitted}`);
  });
  mark(g, "text", "empty", { x: left, y: middle + 4, class: "fl-soft" }, player.ctx.narrow && !log.length ? words.empty : "");
  const leader = nodes.filter((node) => node.sign === "leader" && node.status === "up").sort((a, b) => Number(b.term) - Number(a.term))[0];
  const matched = leader && leader !== nodes[who] ? leader.matches.get(player.trace.nodes[who]) ?? 0 : 0;
  const place = matched - first - 0.5;
  mark(g, "path", "match", { d: matched && place > 0 && place < room ? matchMark(left + place * CELL.wide - 2, middle + 22) : "", class: "fl-raft-match" });
  mark(g, "text", "earlier", { x: left, y: middle - 20, class: "fl-soft", "data-abridged": true }, who === 0 && first ? `${first + 1} …` : "");
}
