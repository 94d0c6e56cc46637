// Ballots at the cursor, and what is said of them. Python tells in `view.flow` by which event each thing happened.

// Four hues, in turn: the class of a ballot's place.
export const HUES = [0, 1, 2, 3];
export const hueOf = (place) => `fl-px-hue fl-px-hue-${place % HUES.length}`;

// The event by which somebody did something in a ballot, or -1.
export const happened = (ballot, what, who) => ballot.at[what]?.[who] ?? -1;
const sofar = (ballot, what, index) => Object.entries(ballot.at[what] ?? {}).filter(([, i]) => i <= index).map(([who]) => who).sort();
const orderOf = (a, b) => a.order[0] - b.order[0] || (a.order[1] < b.order[1] ? -1 : a.order[1] > b.order[1] ? 1 : 0);

// A ballot as it stands after event `index`. A promise counts when it has arrived in time.
function ballotAt(ballot, place, index) {
  const proposed = happened(ballot, "accept", ballot.proposer);
  return {
    ballot, place, name: ballot.name, order: ballot.order, counted: sofar(ballot, "report", index),
    proposed: proposed >= 0 && proposed <= index, accepted: sofar(ballot, "accepted", index), chosen: ballot.chosen >= 0 && ballot.chosen <= index,
  };
}

// All ballots opened so far, from the lowest to the highest, each with the next lower one in which somebody has accepted, and who
// is in the quorums of both.
export function ballotsAt(flow, index) {
  const found = flow.ballots.map((ballot, place) => [ballot, place]).filter(([ballot]) => happened(ballot, "prepare", ballot.proposer) <= index)
    .map(([ballot, place]) => ballotAt(ballot, place, index)).sort(orderOf);
  let lower = null;
  for (const one of found) {
    one.complete = one.proposed || one.counted.length >= flow.majority;
    one.lower = one.complete ? lower : null;
    one.common = one.lower ? one.counted.filter((who) => one.lower.accepted.includes(who)) : [];
    if (one.accepted.length) lower = one;
  }
  return found;
}

// ------------------------------------------------------------------------------------------------ in words

// ["(1, 'p1')"] -> "1.p1"; what is not a ballot stands for itself.
export function ballotName(text) {
  if (text === null || text === "(0, '')" || text === "None") return "";
  const match = /^[([](\d+), ['"](.*)['"][)\]]$/.exec(text);
  return match ? `${match[1]}.${match[2]}` : text;
}

export const bareValue = (text) => (text === null || text === "None" ? "" : text.replace(/^['"]|['"]$/g, ""));
