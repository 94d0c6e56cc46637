// The timeline: who leads when, what is written, and which nodes it reaches.

import { fill, hueClass, mark, marks, round, setAttributes, widthOf } from "../kit/drawing.js";
import { makeRows } from "../kit/player/rows.js";
import { rolesOf } from "../kit/player/trace.js";
import { nodeNow, roleWord, termAt } from "./nodes.js";

const ROW_PX = 120;
const WRITTEN = { high: 20, margin: 8 };

export const makeRun = () => makeRows({
  head: 8,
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

// A bar from the election to the next role, with the term; a candidate's is dashed.
function drawLeads(g, player, who, { x, middle }) {
  const { trace, axis, ctx } = player;
  const turns = rolesOf(trace, player.spec.roles)[who];
  const crashed = trace.statuses[who].filter(([, word]) => word === "crashed").map(([i]) => i);
  const bars = turns.flatMap(([i, role], k) => {
    if (role === "follower") return [];
    const end = Math.min(turns[k + 1]?.[0] ?? Infinity, crashed.find((at) => at > i) ?? Infinity);
    const term = termAt(trace, who, i);
    return [{ i, role, term, from: axis.posOf(i), to: Number.isFinite(end) ? axis.posOf(end) : axis.end }];
  });
  marks(g, "bars", bars, ({ i }) => i, (bar, { role, term, from, to }) => {
    const wide = Math.max(3, x(to) - x(from));
    const text = fill(ctx.words.term, { n: term });
    const whole = `${ctx.words.roles[role] ?? role}, ${text}`;
    const room = wide - 6;
    setAttributes(bar, { class: hueClass(term) });
    mark(bar, "rect", "bar", { x: round(x(from)), y: middle - 11, width: round(wide), height: 22, rx: 4, class: `fl-raft-${role}` });
    mark(bar, "text", "term", { x: round(x(from) + 6), y: middle - 15, class: "fl-strong fl-halo" }, [whole, text, ctx.narrow ? String(term) : ""].find((words) => widthOf(words, 600) < room) ?? "");
  });
}

// What enters a log, where it enters: whose it is. What comes so soon after it that the boxes would overlap shares its box,
// or is a thin mark behind it.
function drawWrites(g, player, who, { x, middle }) {
  const { axis } = player;
  const end = x.range[1];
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
  // On a phone, thin marks can pile up past the end of the lane.
  marks(g, "written", boxes.filter(({ place }) => !player.ctx.narrow || place < end), ({ event }) => event, (one, { place, wide, text, term, told }) => {
    setAttributes(one, { class: hueClass(term) });
    mark(one, "rect", "box", { x: place, y: middle - WRITTEN.high / 2, width: wide, height: WRITTEN.high, rx: 3, class: "fl-raft-box" });
    mark(one, "text", "who", { x: place + wide / 2, y: middle + 4, "text-anchor": "middle" }, text);
    mark(one, "title", "all", {}, told);
  });
}

function sized(place, names) {
  const text = names.length > 1 && new Set(names).size === 1 ? `${names[0]} ×${names.length}` : names.join(" ");
  return { place, names, text, wide: widthOf(text) + WRITTEN.margin };
}
