// What the nodes hold after the event at the cursor, and what became of the properties.

import { fill, html, OWN_KEYS, setAttributes, setText } from "../drawing.js";
import { button } from "../controls.js";
import { below, HANDLERS, stateAt, timersAt } from "./trace.js";

const HEIGHT_PX = 400;
const FINDING_SIGNS = { ok: "✓", violated: "⚠", open: "○", error: "!" };

// A view of HTML alone.
export const page = (make, more = {}) => {
  let part = null;
  return {
    height: 0,
    around: HEIGHT_PX,
    make(host, ctx) {
      part = make(ctx.player);
      host.classList.add("fl-pl-page");
      host.append(...part.nodes);
    },
    draw: () => part.draw(),
    tick: () => part.show?.(),
    ...more,
  };
};

export const makeFields = () => page(makeStates);
export const makeFindings = () => page(makeFindingsList, { cursor: false, empty: (view) => !view.trace.findings.length });

// ------------------------------------------------------------------------------------------------ fields

function makeStates(player) {
  const { words } = player;
  const table = html("table", { class: "fl-pl-table", "data-abridged": true });
  const full = html("p", { class: "fl-pl-full", "aria-live": "polite" }, "\u00a0");
  const nodes = [html("div", { class: "fl-pl-table-frame", tabindex: 0, ...OWN_KEYS }, table), full];
  let cells = new Map();
  let order = [];
  let seen = "";

  function draw() {
    const { trace, spec } = player;
    const wanted = [...new Set([...spec.fields, ...trace.fields.filter((_, f) => f === trace.roleField), ...trace.fields])];
    order = wanted.map((name) => trace.fields.indexOf(name)).filter((f) => f >= 0);
    rebuild(trace);
    seen = "";
  }
  function rebuild(trace) {
    cells = new Map();
    const head = html("thead", {}, html("tr", {}, html("th", { scope: "col" }, words.field), ...trace.nodes.map((name) => html("th", { scope: "col" }, name))));
    const row = (key, title, note) => html("tr", {}, html("th", { scope: "row", title: note }, ...title), ...trace.nodes.map((_, who) => {
      const cell = html("td");
      cells.set(`${key} ${who}`, cell);
      return cell;
    }));
    const rows = order.map((f) => row(f, trace.onDisk[f] ? [trace.fields[f].slice(5), " ", html("span", { class: "fl-pl-disk" }, words.disk)] : [trace.fields[f]],
      trace.onDisk[f] ? words.on_disk : trace.fields[f]));
    if (trace.timer_event.length) rows.push(row("timers", [html("i", {}, words.timers)], words.timers));
    table.replaceChildren(html("caption", { class: "fl-unseen" }, words.states_after), head, html("tbody", {}, ...rows));
  }
  table.addEventListener("click", (event) => {
    const cell = event.target.closest("td");
    if (cell?.flFull) setText(full, cell.flFull);
  });
  function show() {
    const { trace, index, state } = player;
    const key = `${trace.id} ${index}`;
    if (key === seen) return;
    seen = key;
    const changed = changesNow(trace, index);
    const width = trace.fields.length;
    trace.nodes.forEach((name, who) => {
      for (const f of order) {
        const text = trace.texts[state[who * width + f]] ?? "";
        showCell(cells.get(`${f} ${who}`), text, changed.has(`${who} ${f}`), () => beforeValue(trace, index, who, f), { node: name, field: trace.fields[f] });
      }
    });
    showTimers();
  }
  function showTimers() {
    const { trace, index, ctx } = player;
    if (!cells.has("timers 0")) return;
    timersAt(trace, index).forEach((timers, who) => {
      const text = [...timers].sort((a, b) => a[1] - b[1]).map(([name, due]) => fill(words.timer_at, { name, t: ctx.number(due, 3) })).join(", ");
      showCell(cells.get(`timers ${who}`), trace.untimed ? [...timers.keys()].join(", ") : text, false, null, { node: trace.nodes[who], field: words.timers });
    });
  }
  function showCell(cell, text, isNew, before, { node: name, field }) {
    const shown = (isNew ? "▸ " : "") + (text.length > 200 ? `${text.slice(0, 200)}…` : text);
    setText(cell, shown);
    cell.classList.toggle("fl-pl-new", isNew);
    const was = isNew ? before() : null;
    cell.flFull = fill(words.full, { node: name, field, value: text || "–" });
    setAttributes(cell, { title: isNew ? `${text}\n${was === null ? words.nothing_before : fill(words.was, { value: was })}` : text });
  }
  return { nodes, draw, show };
}

// What the handler of the event at the cursor changed, as "node field": the cursor may stand at a message that it sent.
function changesNow(trace, index) {
  const changed = new Set();
  for (let i = index; i >= 0 && trace.node[i] === trace.node[index] && trace.at[i] === trace.at[index]; i--) {
    for (let c = below(trace.change_event, i); trace.change_event[c] === i; c++) changed.add(`${trace.node[i]} ${trace.fieldOf.get(trace.change_field[c])}`);
    if (HANDLERS.has(trace.kind[i])) break;
  }
  return changed;
}

function beforeValue(trace, index, who, field) {
  let i = index;
  while (i >= 0 && !HANDLERS.has(trace.kind[i])) i--;
  const text = stateAt(trace, i - 1)[who * trace.fields.length + field];
  return text < 0 ? null : trace.texts[text];
}

// ------------------------------------------------------------------------------------------------ properties

const worst = (findings) => findings.find((f) => f.status === "violated") ?? findings.find((f) => f.status === "error");

function wordsOf(finding, words) {
  const status = finding.status === "error" ? words.property_error : words[`${finding.kind}_${finding.status}`];
  return `${status ?? finding.status}${finding.because ? `: ${finding.because}` : ""}`;
}

function makeFindingsList(player) {
  const list = html("ul", { class: "fl-pl-findings" });
  function draw() {
    list.replaceChildren(...player.trace.findings.map((f) => {
      const sign = html("span", { class: `fl-pl-sign fl-pl-${f.status}`, "aria-hidden": "true" }, FINDING_SIGNS[f.status]);
      const go = button(sign, () => player.seek(f.event), { class: "fl-pl-finding", "data-finding": f.name });
      go.append(html("span", {}, html("strong", {}, f.title ?? f.name), f.means ? ` (${f.means})` : "", ` – ${wordsOf(f, player.words)}`));
      go.disabled = f.event < 0;
      return html("li", {}, go);
    }));
  }
  return { nodes: [list], draw };
}

// One line under the diagram: the first property that is broken, or that all are kept; while a causal past is shown, how large
// it is.
export function makeVerdicts(player) {
  const { words } = player;
  const sign = html("span", { class: "fl-pl-sign", "aria-hidden": "true" });
  const text = html("span", {});
  const node = button(sign, () => player.seek(worst(player.trace.findings).event), { class: "fl-pl-verdicts fl-answer", "aria-live": "polite" });
  node.append(text);
  function show() {
    const { trace, past, index } = player;
    const broken = worst(trace.findings);
    const kept = trace.findings.filter((f) => f.status === "ok");
    const told = past ? ["", fill(words.past_count, { past: past.size, before: Math.max(0, index) })]
      : broken ? [broken.status, `${broken.title ?? broken.name} – ${wordsOf(broken, words)}`] : kept.length ? ["ok", kept.map((f) => f.title ?? f.name).join(" · ")] : ["", ""];
    setText(sign, FINDING_SIGNS[told[0]] ?? "");
    setAttributes(sign, { class: `fl-pl-sign fl-pl-${told[0]}` });
    setText(text, told[1]);
    node.title = told[1];
    node.style.visibility = told[1] ? "" : "hidden";
    node.disabled = past !== null || !broken || broken.event < 0;
  }
  return { node, show };
}
