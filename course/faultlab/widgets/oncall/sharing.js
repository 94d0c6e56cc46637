// Sharing a drill. On the site, a link has its name, seed, and actions. In a notebook, a line of Python does.

export const isOnSite = (host) => Boolean(host.closest("[data-cell]"));

// The drill in the page's URL, or null. Python validates it.
export function readLink() {
  const query = new URLSearchParams(location.hash.slice(1));
  if (!query.has("drill")) return null;
  const numeric = (text) => (/^\d+$/.test(text) ? Number(text) : text);
  const actions = query.get("actions")?.split(",").filter(Boolean) ?? [];
  return { drill: query.get("drill"), seed: numeric(query.get("seed")), actions };
}

export function linkTo({ drill, seed, actions }) {
  const query = new URLSearchParams({ drill, seed });
  if (actions.length) query.set("actions", actions.join(","));
  return new URL(`on-call.html#${String(query).replaceAll("%3A", ":").replaceAll("%2C", ",")}`, location.href).href;
}

export const isDrillsPage = () => document.body.dataset.page === "on-call";

// Puts a run's outage in the address bar of the drills' own page. Without a run, removes it.
export function showInAddress(run) {
  if (isDrillsPage()) history.replaceState(null, "", run ? linkTo({ ...run, actions: [] }) : location.pathname);
}

export function codeFor({ drill, seed, actions }, file) {
  const args = [JSON.stringify(drill), `seed=${seed}`];
  if (actions.length) args.push(`actions=${JSON.stringify(actions)}`);
  if (file) args.push(`file=${JSON.stringify(file)}`);
  return `from faultlab.widgets import oncall_drill; oncall_drill(${args.join(", ")})`;
}
