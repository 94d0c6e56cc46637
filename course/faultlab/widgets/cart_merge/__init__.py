"""One cart in two regions: the link is cut, both go on, and three merges make one cart of the two versions.

1. US-East and EU-West hold a copy each. While they are connected, a change is in both at once. A cut leaves both
   writable. To heal is to send each side's state to the other, where it is merged.
2. The same history is played by three carts at the same time:
   - *Last writer wins*: the cart is one value with a time. The newer one stays, whole, and the other is gone.
   - *Union*, the cart of Dynamo (the paper of 2007, not the service DynamoDB). A version vector tells which version
     has seen the other; only versions that have not seen each other are merged, into all that either has. "An 'add to
     cart' operation is never lost. However, deleted items can resurface": that is the paper's own anomaly.
   - *OR-Set*, the cure: each addition has a name, a removal takes the names that it has seen. What was removed stays
     away, unless it was put in where the removal was not known.
3. The yardstick is no merge. It knows both sides' wishes: per item, the last thing done on each side since the cut. Who
   has no wish agrees with whoever has one. Two opposite wishes are nobody's to settle but the customer's: the yardstick
   then says "opposite wishes", and no merge is right or wrong about that item.
4. Step i happens at i seconds of true time. Only the last writer asks a clock, and EU-West's may be wrong.
5. "Once more" delivers the messages of the last heal again. All three merges are idempotent: nothing may change.

Left out: quantities, which are the cart of chapter 3.6 (`widgets/cart`); more than two regions; what it takes to
send a large cart.

Sources: G. DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, sections 4.4 and 6;
M. Shapiro et al., INRIA RR-7506, 2011, section 3.3.5 (observed-remove set).
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from itertools import takewhile
from typing import Any

from faultlab.i18n import N_, _
from faultlab.models.cart import LastWriterCart, UnionCart
from faultlab.models.crdt import ORSet
from faultlab.widgets.cart import Immutable, Versioned
from faultlab.widgets.kit import guide
from faultlab.widgets.kit.panel import number, outcome, preset, question, slider, text_number
from faultlab.widgets.kit.steps import Step, StepsPanel

US, EU = REGIONS = ("us", "eu")
TITLES = {US: "US-East", EU: "EU-West"}
ITEMS = "ABCDEF"
LWW, UNION, OR_SET = MERGES = ("lww", "union", "or_set")
MERGE_TITLES = {LWW: N_("Last writer wins"), UNION: N_("Union (Dynamo)"), OR_SET: "OR-Set"}
_RESULTS = {
    LWW: N_("Under last writer wins, the merged cart is {items}."),
    UNION: N_("After a union merge, the cart is {items}."),
    OR_SET: N_("With an OR-Set, the merged cart is {items}."),
}
STEPS_MAX, SKEW_MAX_S = 18, 20
START, ADD, REMOVE, CUT, HEAL, AGAIN = "start", "add", "remove", "cut", "heal", "again"
# What the customer wants of an item: that it is in the cart, that it is not, or both, said on two sides of a cut.
IN, OUT, TWO = "in", "out", "opposite"
# How an item of a merged cart stands to that: right, missing, too much, and the two ways to settle two wishes.
PRESENT, ABSENT, LOST, BACK, KEPT, GONE = "present", "absent", "lost", "back", "kept", "gone"


# -------- steps, as a chapter writes them


def start(items: str = "AB") -> Step:
    """The cart before anything else happens: in both regions, from the first second on. Only as the first step."""
    return {"do": START, "items": items}


def add(at: str, item: str) -> Step:
    """`at` is "us" or "eu"; `item` one letter of `ITEMS`. An item that is there may be put in once more."""
    return {"do": ADD, "at": at, "item": item}


def remove(at: str, item: str) -> Step:
    return {"do": REMOVE, "at": at, "item": item}


def cut() -> Step:
    """From here on the regions do not hear of each other."""
    return {"do": CUT}


def heal() -> Step:
    """Each region gets the state of the other, and merges it."""
    return {"do": HEAL}


def again() -> Step:
    """The messages of the last `heal` arrive once more."""
    return {"do": AGAIN}


def checked(step: Mapping[str, Any], first: bool = False) -> Step:
    """The step, read. ValueError in one line if it cannot be."""
    do, at, item, items = (step.get(key) for key in ("do", "at", "item", "items"))
    if do in (CUT, HEAL, AGAIN):
        return {"do": do}
    if do in (ADD, REMOVE) and at in REGIONS and isinstance(item, str) and len(item) == 1 and item in ITEMS:
        return {"do": do, "at": at, "item": item}
    if do == START and first and isinstance(items, str) and set(items) <= set(ITEMS):
        return {"do": do, "items": "".join(sorted(set(items)))}
    raise ValueError(_("Invalid step: {step}. Use this format: {example}.", example=add(US, "D"), step=dict(step)))


def checked_all(steps: Iterable[Mapping[str, Any]]) -> list[Step]:
    return [checked(step, first=i == 0) for i, step in enumerate(steps)]


# -------- the carts, and both regions


class Observed(Immutable):
    """An OR-Set in a region."""

    def change(self, do: str, item: str, quantity: int = 1) -> None:
        self.cart = self.cart.remove(item) if do == REMOVE else self.cart.add(self.name, item)

    def items(self) -> dict[str, int]:
        return dict.fromkeys(self.cart.value, 1)


KINDS = {LWW: (Immutable, LastWriterCart), UNION: (Versioned, UnionCart), OR_SET: (Observed, ORSet)}


def settled(before: str, wishes: Sequence[str | None]) -> str:
    """What both sides together want, given what was wanted before and what each has said since (None: nothing)."""
    said = {wish for wish in wishes if wish}
    return TWO if len(said) > 1 else next(iter(said), before)


class Run:
    """The steps played by all three carts: `frames[i]` is how things stand after step i."""

    def __init__(self, skew_s: float = 0.0) -> None:
        self.at_s, self.skew_s = 0.0, skew_s
        self.carts = {
            merge: {at: kind(at, model(), lambda at=at: self.clock_s(at)) for at in REGIONS}
            for merge, (kind, model) in KINDS.items()
        }
        self.connected = True
        self.meant = dict.fromkeys(ITEMS, OUT)
        self.wishes: dict[str, dict[str, str]] = {at: {} for at in REGIONS}
        self.sent: dict[str, dict[str, Any]] | None = None
        self.done: list[dict[str, Any]] = []
        self.frames = [self._frame()]

    def clock_s(self, at: str) -> float:
        return self.at_s + (self.skew_s if at == EU else 0.0)

    def play(self, steps: Iterable[Step]) -> Run:
        for step in steps:
            self.at_s += 1
            acts = {START: self._start, CUT: self._cut, HEAL: self._heal, AGAIN: self._again}
            more = acts.get(step["do"], self._change)(step)
            self.done.append({**step, "at_s": self.at_s, "idle": more is None, **(more or {})})
            self.frames.append(self._frame())
        return self

    # Each returns what is to be remembered of the step, or None if it did nothing.

    def _start(self, step: Step) -> dict[str, Any] | None:
        self._write(US, ADD, step["items"])
        return {}

    def _change(self, step: Step) -> dict[str, Any] | None:
        do, at, item = step["do"], step["at"], step["item"]
        if do == REMOVE and not self.shows(at, item) and self.wishes[at].get(item, self.meant[item]) == OUT:
            return None
        self._write(at, do, item)
        return {"clock_s": self.clock_s(at)}

    def _write(self, at: str, do: str, items: str) -> None:
        for item in items:
            for merge in MERGES:
                self.carts[merge][at].change(do, item, 1)
            self.wishes[at][item] = IN if do == ADD else OUT
        if self.connected:
            self._deliver(self._states())

    def _cut(self, step: Step) -> dict[str, Any] | None:
        was, self.connected = self.connected, False
        return {} if was else None

    def _heal(self, step: Step) -> dict[str, Any] | None:
        if self.connected:
            return None
        self.connected, self.sent = True, self._states()
        stamps = {at: self.sent[LWW][at].stamp for at in REGIONS}
        self._deliver(self.sent)
        winner = max(REGIONS, key=lambda at: stamps[at])
        return {"winner": winner, "stamps_s": {at: stamps[at][0] for at in REGIONS}}

    def _again(self, step: Step) -> dict[str, Any] | None:
        if self.sent is None or not self.connected:
            return None
        self._deliver(self.sent)
        return {}

    def _states(self) -> dict[str, dict[str, Any]]:
        return {merge: {at: cart.state() for at, cart in both.items()} for merge, both in self.carts.items()}

    def _deliver(self, states: Mapping[str, Mapping[str, Any]]) -> None:
        for merge, both in self.carts.items():
            both[US].merge(states[merge][EU])
            both[EU].merge(states[merge][US])
        self.meant = {i: settled(self.meant[i], [self.wishes[at].get(i) for at in REGIONS]) for i in ITEMS}
        self.wishes = {at: {} for at in REGIONS}

    def shows(self, at: str, item: str) -> list[str]:
        """The merges by which this region has the item now."""
        return [merge for merge in MERGES if item in self.carts[merge][at].items()]

    def _frame(self) -> dict[str, Any]:
        return {
            "connected": self.connected,
            "meant": self.meant,
            "carts": {
                at: {merge: "".join(sorted(self.carts[merge][at].items())) for merge in MERGES} for at in REGIONS
            },
            "states": {at: {merge: self.carts[merge][at].state() for merge in MERGES} for at in REGIONS},
        }

    @property
    def last(self) -> dict[str, Any]:
        return self.frames[-1]


def standing(there: bool, wanted: str) -> str:
    """How an item stands to what is wanted of it."""
    if wanted == TWO:
        return KEPT if there else GONE
    if there:
        return PRESENT if wanted == IN else BACK
    return LOST if wanted == IN else ABSENT


def standings(frame: Mapping[str, Any], merge: str) -> dict[str, str]:
    """Each item of the merged cart; both regions have the same one while they are connected."""
    there = frame["carts"][US][merge]
    return {item: standing(item in there, frame["meant"][item]) for item in ITEMS}


def since(run: Run, merge: str, item: str) -> dict[str, Any]:
    """The step that has left this item as it stands now."""
    now = standings(run.last, merge)[item]
    merged = [i for i in range(len(run.done), 0, -1) if run.frames[i]["connected"]]
    unchanged = takewhile(lambda i: standings(run.frames[i], merge)[item] == now, merged)
    return run.done[min(unchanged, default=len(run.done)) - 1]


# -------- scenarios


def only_additions() -> list[Step]:
    """The source's merge: A and B everywhere, C and D in the US, E in Europe."""
    return [start("AB"), cut(), add(US, "C"), add(US, "D"), add(EU, "E"), heal()]


def comes_back() -> list[Step]:
    return [start("ABC"), cut(), add(US, "D"), remove(EU, "B"), heal()]


def clock_behind() -> list[Step]:
    return [start("ABC"), cut(), add(US, "D"), add(EU, "E"), heal()]


def added_again() -> list[Step]:
    """Both sides take B out, and US-East puts it back in; C only Europe takes out."""
    return [start("ABC"), cut(), remove(EU, "B"), remove(US, "B"), add(US, "B"), remove(EU, "C"), heal()]


def merged_twice() -> list[Step]:
    return [*comes_back(), remove(US, "B"), again()]


# -------- the panel


class CartMergePanel(StepsPanel):
    """A cart in two regions; see the module's docstring."""

    topic = "cart_merge"
    steps_max = STEPS_MAX

    def first_steps(self) -> list[Step]:
        return only_additions()

    def step(self, given: Mapping[str, Any]) -> Step:
        return dict(given)  # `compute` reads them together: `start` may only be the first

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("Merging a shopping cart across two regions"),
            "chance": False,
            "question": self._how_many_keep_all(),
            "controls": [slider("skew", _("EU-West clock skew"), 0, -SKEW_MAX_S, SKEW_MAX_S, 1, _("s"))],
            "presets": self._presets(),
            "words": self._words(),
            "reading": _("Each region has a copy of the cart, and there are three ways to merge them."),
        }

    @staticmethod
    def _how_many_keep_all() -> dict[str, Any]:
        options = [("one", _("Only one")), ("two", _("Two of them")), ("all", _("All three"))]
        return question(
            _("During a partition, US-East adds items C and D, and EU-West adds E. How many of the three strategies "
              "keep every item?"),
            options, name="keep",
        )  # fmt: skip

    def _presets(self) -> list[dict[str, Any]]:
        carts = [("ACD", "A C D"), ("ABCD", "A B C D"), ("AC", "A C"), ("other", _("Something else"))]
        union = question(
            _("During a partition, US-East adds D and EU-West removes B. What's in the cart after a union merge?"),
            carts,
            name="union",
        )
        lost = [("us", _("Item D")), ("eu", _("Item E")), ("none", _("Neither item")),
                ("other", _("Something else"))]  # fmt: skip
        clock = question(
            _("During a partition, US-East adds D. A second later, EU-West adds E, but its clock is 5 s slow. Which "
              "item does LWW lose?"),
            lost, name="lost",
        )  # fmt: skip
        left = [("B", _("Only B")), ("C", _("Only C")), ("both", _("Both items")), ("none", _("Neither item"))]
        which = question(
            _("During a partition, EU-West removes B and C, while US-East removes B and adds it back. Which of the "
              "two items does the OR-Set keep?"),
            left, name="or_set",
        )  # fmt: skip
        back = [("yes", _("Yes")), ("no", _("No"))]
        twice = question(
            _("After a union merge, the customer removes B. Then the old sync messages, which still contain B, "
              "arrive again. Does B come back?"),
            back, name="twice",
        )  # fmt: skip
        return [
            preset("additions", _("Additions only"),
                   _("As long as items are only added, a union works as well as an OR-Set.")),
            preset("comes_back", _("Deleted item"),
                   _("A union brings B back, last writer wins loses D, and only the OR-Set keeps both edits."),
                   union, steps=comes_back()),
            preset("clock", _("Slow clock in EU-West"),
                   _("The slow clock gives the later edit a lower timestamp."),
                   clock, skew=-5, steps=clock_behind()),
            preset("again", _("Item added back"),
                   _("Adding B back creates a new dot, which EU-West never saw and so didn't remove."),
                   which, steps=added_again()),
            preset("twice", _("Duplicate messages"),
                   _("The version vector shows that these messages are old, so the union ignores them."),
                   twice, steps=merged_twice()),
        ]  # fmt: skip

    @staticmethod
    def _words() -> dict[str, Any]:
        return {
            "link": _("Link between regions"),
            "cut": _("Disconnect"),
            "heal": _("Reconnect"),
            "again": _("Resend messages"),
            "no_link": _("partitioned"),
            "before": _("Initial cart"),
            "merge": _("merge"),
            LWW: _("Highest timestamp wins"),
            UNION: _("Combines the two carts"),
            OR_SET: _("Remembers removals"),
            "removed": _("removed"),
            "once_more": _("resend"),
            "version": _("Version {n}: {what}"),
            "choose": _("Reconnect the regions to merge their carts, or click a version to see its metadata."),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        steps = checked_all(params["steps"])
        run = Run(params["skew"]).play(steps)
        found = [verdict(run, merge) for merge in MERGES] if run.connected else None
        return {
            "regions": [region(run, at) for at in REGIONS],
            "connected": run.connected,
            "may_repeat": run.connected and run.sent is not None,
            "picture": _picture(run),
            "results": found,
            "guide": _steps(found or []),
            "goal": _("Shopper wants: {items}", items=spaced([item for item in ITEMS if run.meant[item] == IN])),
            "meant": meant_text(run) if run.connected else "",
            "answers": answers(run),
            "columns": [_(MERGE_TITLES[merge]) for merge in MERGES],
            "numbers": numbers(run) if run.connected else [],
            "summary": summary(run, found),
            "log": [in_words(run, i) for i in range(1, len(run.frames))],
        }


def _steps(results: Sequence[Mapping[str, Any]]) -> list[guide.Step]:
    """One strategy at a time."""
    usual = {OR_SET: _("An OR-Set (observed-remove set) keeps each addition unless someone saw it and removed it.")}
    texts = [usual.get(one["merge"], one["lines"][-1]["text"]) for one in results]
    key = max((i for i, one in enumerate(results, 1) if one["lines"][0]["kind"] in (LOST, BACK)), default=0)
    return [guide.step(text, key=i == key, merge=MERGES[i - 1]) for i, text in enumerate(texts, 1)]


def region(run: Run, at: str) -> dict[str, Any]:
    """A region, and which items any of its three carts has."""
    items = [{"item": item, "there": bool(run.shows(at, item))} for item in ITEMS]
    return {"name": at, "title": TITLES[at], "clock": clock_text(run.skew_s if at == EU else 0.0), "items": items}


def clock_text(skew_s: float) -> str:
    if not skew_s:
        return ""
    n = text_number(abs(skew_s))
    return _("clock {n} s fast", n=n) if skew_s > 0 else _("clock {n} s slow", n=n)


def spaced(items: Iterable[str]) -> str:
    return "\u00a0".join(items) or _("empty")


def listed(items: Iterable[str]) -> str:
    return ", ".join(items)


def groups(carts: Mapping[str, str]) -> list[dict[str, Any]]:
    """The different ones among the three carts, each with the numbers of the merges that have it."""
    found: dict[str, list[int]] = {}
    for i, merge in enumerate(MERGES):
        found.setdefault(carts[merge], []).append(i)
    return [{"merges": who, "items": spaced(items)} for items, who in found.items()]


# -------- the merge diagram


def parted(run: Run) -> tuple[int, list[int], list[int]]:
    """The last cut, or the beginning; which steps then happened on a side of it, and which with both connected."""
    steps = [(i, step) for i, step in enumerate(run.done, 1) if not step["idle"]]
    cut_at = next((i for i, step in reversed(steps) if step["do"] == CUT), None)
    if cut_at is None:
        first = int(bool(run.done) and run.done[0]["do"] == START)
        return first, [], [i for i, _step in steps if i > first]
    heal_at = next((i for i, step in steps if step["do"] == HEAL and i > cut_at), len(run.frames))
    later = [i for i, _step in steps if i > cut_at]
    return cut_at, [i for i in later if i < heal_at], [i for i in later if i >= heal_at]


def _picture(run: Run) -> dict[str, Any]:
    """The last cut and what came of it: the version before, what each side did, and what came after the merge."""
    first, *both = parted(run)
    apart, after = ([_version(run, i, run.done[i - 1]) for i in steps] for steps in both)
    cut = any(step["do"] == CUT for step in run.done)
    return {"root": _version(run, first, None), "cut": cut, "apart": apart, "after": after}


def _version(run: Run, i: int, step: Mapping[str, Any] | None) -> dict[str, Any]:
    """A version of the cart for the diagram: what made it, what is in it, what each of the three carries with it."""
    at = US if step is None else step.get("at", US)
    frame = run.frames[i]
    found = {"n": i, "do": None if step is None else step["do"], "at": at, "label": "", "title": ""}
    if step is not None and step["do"] in (ADD, REMOVE):
        label = change_label(step)
        found |= {"label": label, "title": f"{TITLES[at]}, {label}"}
        found["action"] = (_("Adds {item}") if step["do"] == ADD else _("Removes {item}")).format(**step)
        found["saved"] = _("Saved at {clock} s", clock=signed(step["clock_s"]))
    found["winner"] = step and step.get("winner")
    return {**found, "cards": [carrying(frame, at, merge) for merge in MERGES]}


def card(merge: str, states: Mapping[str, str], lines: list[dict[str, str]]) -> dict[str, Any]:
    """One of the three carts as it is drawn: a place for each item, and lines of text."""
    slots = [{"item": item, "state": state} for item, state in states.items()]
    return {"merge": merge, "title": _(MERGE_TITLES[merge]), "slots": slots, "lines": lines}


def carrying(frame: Mapping[str, Any], at: str, merge: str) -> dict[str, Any]:
    there = frame["carts"][at][merge]
    states = {item: PRESENT if item in there else ABSENT for item in ITEMS}
    return card(merge, states, [{"kind": "why", "text": carried(merge, frame["states"][at][merge])}])


def signed(value: float) -> str:
    return text_number(value).replace("-", "−")


def seconds(value: float) -> str:
    """Seconds for a sentence, in one piece; a cart that was never written has none."""
    return _("{n} s", n=signed(value)).replace(" ", "\u00a0") if math.isfinite(value) else "–"


def change_label(step: Mapping[str, Any]) -> str:
    return f"{'+' if step['do'] == ADD else '−'}{step['item']}"


def carried(merge: str, state: Any) -> str:
    """What a cart carries with it beside its items."""
    if merge == LWW:
        at_s, name = state.stamp
        if not name:
            return _("No timestamp yet")
        return _("Timestamp: {clock} s ({at})", clock=signed(at_s), at=TITLES[name])
    if merge == UNION:
        return _("Version vector: {vector}", vector=vector_text(state[1]))
    dots = [f"{item}·{name.upper()}{n}" for (name, n), item in sorted(state.dots, key=lambda pair: (pair[1], pair[0]))]
    return _("Dots: {dots}. Version vector: {vector}", dots=listed(dots) or "–", vector=vector_text(state.seen))


def vector_text(vector: Mapping[str, int]) -> str:
    return listed(f"{at.upper()}\u00a0{vector.get(at, 0)}" for at in REGIONS)


# -------- what became of it


def verdict(run: Run, merge: str) -> dict[str, Any]:
    """The merged cart item by item, and in a few lines what it loses, brings back or settles."""
    found = standings(run.last, merge)
    by = {kind: [item for item, one in found.items() if one == kind] for kind in (LOST, BACK, KEPT, GONE)}
    lines = [{"kind": kind, "text": _(SAYS[kind], items=listed(items))} for kind, items in by.items() if items]
    if not lines:
        lines.append({"kind": "good", "text": _("Every edit is kept.")})
    reason = why(run, merge, by)
    if reason:
        lines.append({"kind": "why", "text": reason})
    return card(merge, found, lines)


SAYS = {
    LOST: N_("Lost items: {items}."),
    BACK: N_("Back after deletion: {items}."),
    KEPT: N_("Kept after a conflict: {items}."),
    GONE: N_("Removed after a conflict: {items}."),
}


def why(run: Run, merge: str, by: Mapping[str, Sequence[str]]) -> str:
    """The reason for what a merge does, or for what the OR-Set does right."""
    if merge == LWW:
        steps = [since(run, LWW, item) for item in (*by[LOST], *by[BACK], *by[GONE])]
        return " ".join(dict.fromkeys(lost_because(step) for step in steps))
    if merge == UNION and by[BACK]:
        return _("A union keeps an item that one region deleted if the other still has it.")
    if merge == UNION and not any(step["do"] == REMOVE for step in run.done):
        return _("A union is safe as long as items are only added.")
    if merge == OR_SET and by[KEPT]:
        return _("In an OR-Set, an addition wins over a concurrent removal.")
    if merge == OR_SET and any(step["do"] == REMOVE and not step["idle"] for step in run.done):
        return _("A removal applies in both regions, but only to additions it has seen.")
    return ""


def lost_because(step: Mapping[str, Any]) -> str:
    """Why the last writer's cart is what it is since this step."""
    if step["do"] != HEAL:
        return _("LWW discards a write whose timestamp is lower than the cart's.")
    winner = step["winner"]
    newer, older = (seconds(step["stamps_s"][at]) for at in sorted(REGIONS, key=lambda at: at != winner))
    return _("The {at} cart wins on timestamp ({newer} vs. {older}), so the other is discarded.",
             at=TITLES[winner], newer=newer, older=older)  # fmt: skip


def wished(run: Run) -> list[str]:
    """What each side did since the last cut, until the link was healed."""
    apart = [run.done[i - 1] for i in parted(run)[1]]
    done = {at: [change_label(step) for step in apart if step["at"] == at] for at in REGIONS}
    return [f"{TITLES[at]} {listed(labels)}" for at, labels in done.items() if labels]


def meant_text(run: Run) -> str:
    """The yardstick in a sentence or two."""
    wanted = {kind: [item for item in ITEMS if run.meant[item] == kind] for kind in (IN, TWO)}
    done = "; ".join(wished(run))
    text = _("Expected cart: {items}.", items=spaced(wanted[IN]))
    if done:
        text = _("Expected cart: {items} (changes: {done}).", items=spaced(wanted[IN]), done=done)
    return (
        text + " " + _("Added and removed concurrently: {items}.", items=listed(wanted[TWO])) if wanted[TWO] else text
    )


def answers(run: Run) -> dict[str, Any]:
    if not run.connected:
        pending = outcome("", _("The regions are still partitioned, so the carts haven't been merged yet."))
        return dict.fromkeys(("keep", "union", "lost", "or_set", "twice"), pending)
    carts = run.last["carts"][US]
    gone = {merge: [i for i, state in standings(run.last, merge).items() if state == LOST] for merge in MERGES}
    shown = {merge: _(_RESULTS[merge], items=spaced(carts[merge])) for merge in MERGES}
    lossy = _("Last writer wins keeps only one of the carts, so it loses {items}.", items=listed(gone[LWW]))
    keep = "one" if gone[UNION] else "two" if gone[LWW] else "all"
    lost = {"": "none", "D": "us", "E": "eu"}.get("".join(gone[LWW]), "other")
    left = {(True, True): "both", (True, False): "B", (False, True): "C", (False, False): "none"}
    return {
        "keep": outcome(keep, lossy if gone[LWW] else shown[LWW]),
        "union": outcome(carts[UNION] if carts[UNION] in ("ACD", "ABCD", "AC") else "other", shown[UNION]),
        "lost": outcome(lost, shown[LWW]),
        "or_set": outcome(left["B" in carts[OR_SET], "C" in carts[OR_SET]], shown[OR_SET]),
        "twice": outcome("yes" if "B" in carts[UNION] else "no", shown[UNION]),
    }


def numbers(run: Run) -> list[dict[str, Any]]:
    found = [standings(run.last, merge) for merge in MERGES]

    def having(kind: str) -> list[str]:
        return [listed(item for item, state in one.items() if state == kind) or "–" for one in found]

    states = run.last["states"][US]
    sizes = [2 if states[LWW].stamp[1] else 0, len(states[UNION][1]), states[OR_SET].size]
    opposite = [
        number(_("Items kept after a conflict"), *having(KEPT)),
        number(_("Items removed after a conflict"), *having(GONE)),
    ]
    return [
        number(_("Cart contents"), *(spaced(run.last["carts"][US][merge]) for merge in MERGES)),
        number(_("Lost items"), *having(LOST)),
        number(_("Deleted items that came back"), *having(BACK)),
        *(opposite if TWO in run.meant.values() else []),
        number(_("Metadata entries"), *sizes),
    ]


def summary(run: Run, found: Sequence[Mapping[str, Any]] | None) -> str:
    if found is None:
        sides = " ".join(f"{TITLES[at]}: {carts_text(run.last['carts'][at])}." for at in REGIONS)
        return _("The regions are still partitioned, so the carts haven't been merged yet.") + " " + sides
    parts = [meant_text(run)]
    for one in found:
        said = " ".join(line["text"] for line in one["lines"])
        parts.append(f"{one['title']}: {spaced(run.last['carts'][US][one['merge']])}. {said}")
    return " ".join(parts)


def carts_text(carts: Mapping[str, str]) -> str:
    """A region's carts in a sentence: one, if all three are the same."""
    found = groups(carts)
    if len(found) == 1:
        return found[0]["items"]
    return "; ".join(f"{listed(_(MERGE_TITLES[MERGES[i]]) for i in one['merges'])}: {one['items']}" for one in found)


SENTENCES = {
    START: N_("Initial cart: {items}."),
    ADD: N_("{at} adds item {item}."),
    REMOVE: N_("{at} removes item {item}."),
    CUT: N_("A network partition separates the regions."),
    HEAL: N_("The partition heals, and the regions merge their carts."),
    AGAIN: N_("The messages from the last merge arrive again."),
}


def in_words(run: Run, n: int) -> str:
    """A step, and the carts after it."""
    step, carts = run.done[n - 1], run.frames[n]["carts"]
    items = spaced(step.get("items", ""))
    sentence = SENTENCES[step["do"]]
    text = _(sentence, at=TITLES.get(step.get("at", ""), ""), item=step.get("item"), items=items)
    if step["idle"]:
        return f"{text} " + _("This step has no effect.")
    if step["do"] in (START, CUT):
        return text
    if carts[US] == carts[EU]:
        return f"{text} " + _("Cart in both regions: {carts}.", carts=carts_text(carts[US]))
    return " ".join([text, *(f"{TITLES[at]}: {carts_text(carts[at])}." for at in REGIONS)])


def cart_merge_panel(*, steps: Iterable[Step] | None = None, **params: Any) -> CartMergePanel:
    """The panel of one cart in two regions, merged in three ways.

    `steps` is a list of `start("AB")`, `cut()`, `add("us", "D")`, `remove("eu", "B")`, `heal()`, `again()` of this
    module. `skew` is the seconds that EU-West's clock is ahead. `reveal=True` shows the outcome without asking for a
    prediction. ValueError for a value that the panel does not offer.
    """
    if steps is not None:
        params["steps"] = checked_all(steps)
    return CartMergePanel(**params)
