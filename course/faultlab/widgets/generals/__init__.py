"""The panel of the Byzantine generals: who lies, what each hears, and whether some lie does harm.

1. The learner chooses the traitors and every single lie; a traitor whose lie nobody has set tells the truth. One run of
   `models/generals.py` says what follows: each message, the recursion of OM(m) as a lieutenant sees it, the decisions.
2. The verdict stands twice: for these lies, and for all lies, which `models/generals_lies.py` knows without playing
   them one by one. If some break it, a button sets the worst of them.
3. The table n x m is computed the same way, for every set of at most m traitors.
4. A lie that does not apply any more (its teller has become loyal, or there is no such round) is kept, and ignored: it
   is back when he is a traitor again.
5. Which lieutenant is looked at, and up to which round, is the browser's business alone.

At most seven generals and m = 2: that is 156 messages, and the first case of two traitors that is withstood.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cache
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.i18n import number as in_digits
from faultlab.models import generals as model
from faultlab.models.generals import ATTACK, COMMANDER, ORDERS, RETREAT, Outcome, Path
from faultlab.models.generals_lies import Plot, breaking, oral_plots, signed_plots, withstands, worst
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, hidden_list, number, outcome, preset, question, slider

COUNT_MAX, M_MAX = 7, 2
ORAL, SIGNED = "oral", "signed"
PLOTS = {ORAL: oral_plots, SIGNED: signed_plots}
ORDER_WORDS = {ATTACK: N_("attack"), RETREAT: N_("retreat")}
# What is said: no order (silence), one, or with signatures both.
Says = tuple[str, ...]
Entry = tuple[Path, str]


def as_list(lies: Mapping[Entry, Iterable[str] | str | None]) -> list[dict[str, Any]]:
    """A table of lies as the control keeps it."""
    return [{"path": list(path), "to": to, "says": list(_says(value))} for (path, to), value in lies.items()]


def _says(value: Iterable[str] | str | None) -> Says:
    if value is None:
        return ()
    return (value,) if isinstance(value, str) else tuple(value)


def as_table(listed: Iterable[Mapping[str, Any]]) -> dict[Entry, Says]:
    """The lies of the control as a table. ValueError in one line for an entry that cannot be read."""
    table: dict[Entry, Says] = {}
    for item in listed:
        path, to, says = item.get("path"), item.get("to"), item.get("says")
        readable = isinstance(path, list) and path and isinstance(to, str) and isinstance(says, list)
        if not readable or not all(isinstance(name, str) for name in path) or not set(says) <= set(ORDERS):
            raise ValueError(_("Invalid lie: {item}. Use this format: {example}.", example=EXAMPLE, item=item))
        table[tuple(path), to] = tuple(says)
    return table


EXAMPLE = '{"path": ["C", "L3"], "to": "L1", "says": ["retreat"]}'


class Scenario:
    """The values of the controls, made fit for the model."""

    def __init__(self, params: Mapping[str, Any]) -> None:
        self.count: int = params["n"]
        self.m = min(int(params["m"]), self.count - 2)
        self.kind: str = params["kind"]
        self.order: str = params["order"]
        self.names = model.generals(self.count)
        named = {item.get("name") for item in params["traitors"]}
        self.traitors = frozenset(name for name in self.names if name in named)
        self.lies = as_table(params["lies"])
        # What each traitor could say on each path, which only a run can tell.
        self.possible: dict[Entry, Says] = {}
        self.outcome = self._oral() if self.kind == ORAL else self._signed()

    @property
    def loyal(self) -> list[str]:
        return [name for name in self.names[1:] if name not in self.traitors]

    def _oral(self) -> Outcome:
        def lie(path: Path, to: str, truth: str) -> str | None:
            self.possible[path, to] = ORDERS
            says = self.lies.get((path, to), (truth,))
            return says[0] if says else None

        return model.oral(self.count, self.m, self.traitors, self.order, lie)

    def _signed(self) -> Outcome:
        def lie(path: Path, to: str, possible: Says, honest: Says) -> Says:
            self.possible[path, to] = tuple(order for order in ORDERS if order in possible)
            says = self.lies.get((path, to), honest)
            return tuple(order for order in says if order in possible)

        return model.signed(self.count, self.m, self.traitors, self.order, lie)

    def said(self) -> list[dict[str, Any]]:
        """Every message, one for each path and receiver, round by round; and those that a traitor could send."""
        found: dict[Entry, dict[str, Any]] = {}
        for path, to in self.possible:
            found[path, to] = _message(path, to, self.possible[path, to])
        for one in self.outcome.said:
            message = found.setdefault((one.path, one.to), _message(one.path, one.to, ()))
            message["says"] += [one.value] if one.value is not None else []
            message["truth"] += [one.truth] if one.truth is not None else []
        for message in found.values():
            message["lie"] = sorted(message["says"]) != sorted(message["truth"])
        place = {name: i for i, name in enumerate(self.names)}
        return sorted(found.values(), key=lambda s: (len(s["path"]), [place[n] for n in s["path"]], place[s["to"]]))


def _message(path: Path, to: str, possible: Says) -> dict[str, Any]:
    return {"path": list(path), "to": to, "says": [], "truth": [], "possible": list(possible), "lie": False}


# -------- against all lies


@cache
def cell(kind: str, count: int, m: int) -> bool | None:
    """Whether it withstands every lie of every set of at most m traitors; None where there is no such protocol."""
    return withstands(count, m, plots=PLOTS[kind]) if m <= count - 2 else None


def table_of(kind: str) -> dict[str, Any]:
    """The verdict for every number of generals and of traitors that the panel offers."""
    counts, ms = list(range(3, COUNT_MAX + 1)), list(range(1, M_MAX + 1))
    return {"counts": counts, "ms": ms, "cells": [[cell(kind, count, m) for count in counts] for m in ms]}


@cache
def plots_of(kind: str, count: int, m: int, traitors: frozenset[str], order: str) -> tuple[Plot, ...]:
    return tuple(PLOTS[kind](count, m, traitors, order))


def against_all(s: Scenario) -> dict[str, Any]:
    """What these traitors could do with other lies, and if nothing, whether others could."""
    plots = plots_of(s.kind, s.count, s.m, s.traitors, s.order)
    most = worst(plots, s.traitors, s.order)
    loyal_commander = COMMANDER not in s.traitors
    found = {
        "ways": sum(plot.ways for plot in plots),
        "breaking": sum(plot.ways for plot in plots if plot.harm(s.order, loyal_commander)),
        "worst": {"traitors": as_traitors(s.traitors), "order": s.order, "lies": as_list(most.lies)} if most else None,
    }
    return found | {"text": in_words(s, found), "elsewhere": None if most else elsewhere(s)}


@cache
def breaking_of(kind: str, count: int, m: int) -> tuple[frozenset[str], str, Plot] | None:
    return breaking(count, m, plots=PLOTS[kind])


def elsewhere(s: Scenario) -> dict[str, Any] | None:
    """Traitors, an order and lies that break it, whoever the traitors are now."""
    if not (found := breaking_of(s.kind, s.count, s.m)):
        return None
    traitors, order, plot = found
    return {"traitors": as_traitors(traitors), "order": order, "lies": as_list(plot.lies)}


def as_traitors(names: Iterable[str]) -> list[dict[str, str]]:
    return [{"name": name} for name in sorted(names)]


def in_words(s: Scenario, found: Mapping[str, Any]) -> str:
    """The verdict against all lies of the traitors as they are."""
    if not s.traitors:
        return _("There are no traitors. Click a general to make him one.")
    if not s.loyal:
        return _("There are no loyal lieutenants, so there's nothing to check.")
    if s.kind == SIGNED:
        if found["worst"]:
            return _("These traitors can break consensus by choosing which signed orders to send or withhold.")
        return _("These traitors can't break consensus, no matter which signed orders they send or withhold.")
    if not found["worst"]:
        return ngettext(
            "These traitors have {n} possible strategy, and it doesn't break consensus.",
            "These traitors have {n} possible strategies, and none of them breaks consensus.",
            found["ways"],
        )
    return ngettext(
        "These traitors can break consensus with {harmful} of their {n} possible strategy.",
        "These traitors can break consensus with {harmful} of their {n} possible strategies.",
        found["ways"],
        harmful=in_digits(found["breaking"]),
    )


# -------- the panel


class GeneralsPanel(Panel):
    """Generals, traitors, lies; see the module's docstring."""

    topic = "generals"

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("The Byzantine generals problem"),
            "chance": False,
            "question": self._what_do_they_do(),
            "controls": self._controls(),
            "views": {"run": _("Generals"), "heard": _("Messages"), "lies": _("All strategies")},
            "reading": _("The commander has sent his order. The loyal generals don't know who the traitor is."),
            "presets": self._presets(),
            "words": self._words(),
        }

    @staticmethod
    def _controls() -> list[dict[str, Any]]:
        rounds = [(str(m), str(m)) for m in range(M_MAX + 1)]
        kinds = [(ORAL, _("Unsigned")), (SIGNED, _("Signed"))]
        orders = [(order, _(ORDER_WORDS[order])) for order in ORDERS]
        return [
            slider("n", _("Generals (n)"), 4, 3, COUNT_MAX, 1),
            choice("m", _("Traitor limit (m)"), "1", rounds),
            choice("kind", _("Message type"), ORAL, kinds),
            choice("order", _("Commander's order"), ATTACK, orders),
            hidden_list("traitors", as_traitors(["L3"])),
            hidden_list("lies", as_list(model.oral(4, 1, ["L3"], ATTACK, model.opposite).lies)),
        ]

    def _presets(self) -> list[dict[str, Any]]:
        return [
            preset(
                "lieutenant",
                _("4 generals, lying lieutenant"),
                _("Two true reports outvote one lie, so they don't need to know who the traitor is."),
            ),
            preset(
                "commander",
                _("4 generals, lying commander"),
                _("After comparing orders, all the lieutenants have the same three votes, so they agree."),
                **_case(["C"], {(("C",), "L3"): RETREAT}),
            ),
            preset(
                "three",
                _("3 generals, 1 traitor"),
                _("L1 hears conflicting orders and can't tell whether C or L2 is lying. Three generals aren't enough."),
                question=self._is_there_a_lie(3, 1),
                n=3,
                **_case(["L2"], {(("C", "L2"), "L1"): RETREAT}),
            ),
            preset(
                "six",
                _("6 generals, 2 traitors"),
                _("These lies are harmless, but others aren't: two traitors call for seven generals."),
                question=self._is_there_a_lie(6, 2),
                n=6,
                m="2",
                **_case(["L4", "L5"], _in_round_2(_all_say(6, ["L4", "L5"], RETREAT))),
            ),
            preset(
                "seven",
                _("7 generals, 2 traitors"),
                _("In the vote on what a loyal lieutenant said, the truth wins 3 to 2."),
                question=self._is_there_a_lie(7, 2),
                n=7,
                m="2",
                **_case(["L5", "L6"], _all_say(7, ["L5", "L6"], RETREAT)),
            ),
            preset(
                "signed",
                _("3 generals, signed messages"),
                _("L1 and L2 both see two conflicting orders signed by C, which exposes him, so both retreat."),
                n=3,
                kind=SIGNED,
                **_case(["C"], {(("C",), "L1"): ATTACK, (("C",), "L2"): RETREAT}),
            ),
        ]

    @staticmethod
    def _what_do_they_do() -> dict[str, Any]:
        options = [
            (ATTACK, _("They all attack")),
            (RETREAT, _("They all retreat")),
            ("differ", _("They disagree")),
        ]
        return question(
            _("Lieutenants relay C's order and obey the majority, or retreat on a tie. What do the loyal ones do?"),
            options,
            name="decide",
        )

    @staticmethod
    def _is_there_a_lie(count: int, m: int) -> dict[str, Any]:
        options = [("yes", _("Yes")), ("no", _("No"))]
        text = _("Up to {m} of {n} generals lie. Can they make loyal lieutenants disagree or disobey?", n=count, m=m)
        return question(text, options, name="any")

    def _words(self) -> dict[str, Any]:
        return {
            "orders": {order: _(word) for order, word in ORDER_WORDS.items()},
            "silence": _("no message"),
            "traitor": _("traitor"),
            "make_traitor": _("{name} is loyal. Make him a traitor"),
            "make_loyal": _("{name} is a traitor. Make him loyal"),
            "round": _("Round {n}"),
            "decision": _("Decision"),
            "steps": _("Rounds"),
            "commander": _("commander"),
            "lieutenant": _("lieutenant"),
            "from": _("from {name}"),
            "decisions": {ATTACK: _("attacks"), RETREAT: _("retreats")},
            "votes": _("{name} hears"),
            "hears": _("Recipient"),
            "how": _("Click a general to switch his loyalty, or a traitor's message to change it."),
            "is_lie": _("this is a lie"),
            "change": _("click to change"),
            "new": _("new order"),
            "seen": _("Orders seen: {orders}"),
            "none_seen": _("no orders"),
            "ic1": _("They disagree."),
            "ic2": _("Is disobeyed"),
            "conditions": [
                _("All loyal lieutenants make the same decision."),
                _("Loyal lieutenants obey a loyal commander."),
            ],
            "lies": _("Traitor strategy"),
            "worst": _("Show worst case"),
            "others": _("Find a violation"),
            "opposite": _("Always lie"),
            "truth": _("Never lie"),
            "table": _("For n generals with up to m traitors: ✓ consensus is guaranteed, ✗ traitors can break it."),
            "cell": _("n = {n}, m = {m}: {word}"),
            "cell_true": _("consensus is guaranteed"),
            "cell_false": _("traitors can break consensus"),
            "rule_oral": _("With unsigned messages, consensus requires n > 3m."),
            "rule_signed": _("With signed messages, any n ≥ m + 2 is enough."),
        }

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        s = Scenario(params)
        run, said = s.outcome, s.said()
        return {
            "n": s.count,
            "names": s.names,
            "traitors": sorted(s.traitors),
            "said": said,
            "decisions": dict(run.decisions),
            "ic1": run.ic1,
            "ic2": run.ic2,
            "trees": {name: run.tree(name) for name in s.names[1:]} if s.kind == ORAL else None,
            "m": s.m,
            "kind": s.kind,
            "known": {name: list(orders) for name, orders in run.known.items()},
            "all": against_all(s),
            "opposite": as_list(model.oral(s.count, s.m, s.traitors, s.order, model.opposite).lies),
            "table": table_of(s.kind),
            "answers": answers(s),
            "guide": _guide(s),
            "numbers": numbers(s),
            "summary": summary(s, said),
            "log": log(s, said),
            "notice": notice(s, params),
        }


def _guide(s: Scenario) -> list[Step]:
    # The opening picture already shows round 1.
    rounds = [
        _("Each loyal lieutenant tells the others which order he got."),
        _("Each lieutenant tells the others what he heard in round 2, and from whom."),
    ]
    rule = _("The majority wins, and a tie means retreat.")
    if s.kind == SIGNED:
        rounds = [_("A lieutenant who receives a new order signs it and forwards it to the others.")] * M_MAX
        rule = _("A lieutenant with exactly one signed order obeys it. Otherwise, he retreats.")
    steps = [step(text, round=n, honest=n == 2) for n, text in enumerate(rounds[: s.m], 2)]
    if liars := [one for one in s.said() if one["lie"] and one["says"] and len(one["path"]) == 2]:
        name = liars[0]["path"][-1]
        says = {"node": name, "text": _("Relays a lie"), "tone": "failed"}
        text = _("{name} lies. For all the others know, the commander may have lied to {name}.", name=name)
        steps.insert(1, step(text, round=2, key=True, lying=True, says=says, doubt=_("Who is lying?")))
    if s.kind == SIGNED or not liars:
        steps.append(step(rule, round=s.m + 1, key=not liars))
    return [*steps, step("")]


def _case(traitors: list[str], lies: Mapping[Entry, Any]) -> dict[str, Any]:
    return {"traitors": as_traitors(traitors), "lies": as_list(lies)}


def _all_say(count: int, traitors: list[str], word: str) -> dict[Entry, Any]:
    """The lies of traitors who say one word whatever they have heard."""
    return dict(model.oral(count, M_MAX, traitors, ATTACK, lambda _path, _to, _truth: word).lies)


def _in_round_2(lies: Mapping[Entry, Any]) -> dict[Entry, Any]:
    """Of these lies those about the commander's own word."""
    return {(path, to): word for (path, to), word in lies.items() if len(path) == 2}


def notice(s: Scenario, params: Mapping[str, Any]) -> str | None:
    if int(params["m"]) > s.m:
        return _("With n = {n}, the protocol supports at most m = {m}.", n=s.count, m=s.m)
    return None


def _decisions(s: Scenario) -> str:
    listed = ", ".join(f"{name}: {_(ORDER_WORDS[s.outcome.decisions[name]])}" for name in s.loyal)
    decided = {s.outcome.decisions[name] for name in s.loyal}
    if not decided:
        return _("There are no loyal lieutenants, so there's nothing to check.")
    if len(decided) == 1:
        return _("All loyal lieutenants reach the same decision ({decisions}).", decisions=listed)
    return _("The loyal lieutenants reach different decisions ({decisions}).", decisions=listed)


def answers(s: Scenario) -> dict[str, Any]:
    values = {s.outcome.decisions[name] for name in s.loyal}
    good = cell(s.kind, s.count, s.m) if s.m else withstands(s.count, 0, plots=PLOTS[s.kind])
    values_of = {"n": s.count, "m": s.m}
    because = _("With n = {n} and m = {m}, traitors can break consensus. It takes n > 3m, or signatures.", **values_of)
    if good:
        because = _("With n = {n} and m = {m}, no traitors and no lies can break consensus.", **values_of)
    return {
        "decide": outcome(values.pop() if len(values) == 1 else "differ", _decisions(s)),
        "any": outcome("no" if good else "yes", because),
    }


def numbers(s: Scenario) -> list[dict[str, Any]]:
    """How many messages, by round and in all, and how many the paper counts."""
    run = s.outcome
    by_round = [number(_("Messages in round {n}", n=n), run.messages_of_round(n)) for n in range(1, s.m + 2)]
    rows = [*by_round, number(_("Total messages"), run.messages)]
    if s.kind == ORAL:
        factors = "·".join(str(s.count - i) for i in range(1, s.m + 2))
        last = _("Last round, by formula: (n − 1)(n − 2)…(n − m − 1)")
        rows.append(number(last, f"{factors} = {in_digits(model.messages_of_last_round(s.count, s.m))}"))
    return rows


def word_of(says: Iterable[str]) -> str:
    """What is said, in words."""
    return " + ".join(_(ORDER_WORDS[order]) for order in says) or _("no message")


def summary(s: Scenario, said: Iterable[Mapping[str, Any]]) -> str:
    lies = sum(message["lie"] for message in said)
    traitors = ", ".join(name for name in s.names if name in s.traitors)
    told = ngettext(
        "The traitors ({traitors}) told {n} lie.", "The traitors ({traitors}) told {n} lies.", lies, traitors=traitors
    )
    verdicts = [
        _("Condition {what} holds", what=name) if held else _("Condition {what} is violated", what=name)
        for name, held in (("IC1", s.outcome.ic1), ("IC2", s.outcome.ic2))
    ]
    return " ".join([told if traitors else _("There are no traitors."), _decisions(s), *(f"{v}." for v in verdicts)])


def log(s: Scenario, said: Iterable[Mapping[str, Any]]) -> list[str]:
    """Every message by its path, and each lieutenant's decision with its grounds."""
    lines = []
    for message in said:
        if not message["says"] and not message["lie"]:
            continue  # a traitor could have sent something, as a loyal one would not
        values = {
            "round": len(message["path"]),
            "path": " → ".join([*message["path"], message["to"]]),
            "word": word_of(message["says"]),
            "truth": word_of(message["truth"]),
        }
        text = N_("Round {round}, {path}: {word}.")
        if message["lie"]:
            text = N_("Round {round}, {path}: {word}. This is a lie (a loyal general would send: {truth}).")
        lines.append(_(text, **values))
    return lines + [_grounds(s, name) for name in s.names[1:]]


def _grounds(s: Scenario, name: str) -> str:
    decision = _(ORDER_WORDS[s.outcome.decisions[name]])
    if s.kind == SIGNED:
        seen = word_of(s.outcome.known[name])
        return _(
            "Signed orders received by {name}: {seen}. Decision: {decision}.", name=name, seen=seen, decision=decision
        )
    votes = s.outcome.conclusions[(COMMANDER,), name].votes
    listed = ", ".join(f"{voter}: {_(ORDER_WORDS[order])}" for voter, order in votes.items())
    return _("{name} counts the votes ({votes}). Decision: {decision}.", name=name, votes=listed, decision=decision)


def generals_panel(
    n: int = 4,
    m: int = 1,
    traitors: Iterable[str] | None = None,
    lies: Mapping[Entry, Iterable[str] | str | None] | None = None,
    *,
    order: str = ATTACK,
    signed: bool = False,
    **params: Any,
) -> GeneralsPanel:
    """The panel of the Byzantine generals: `n` of them (3 to 7), with OM(m) or, if `signed`, SM(m), m from 0 to 2.

    `traitors` are names ("C" is the commander, "L1", "L2", ... the lieutenants), `lies` a table as `models.generals`
    takes it: ((path), receiver) -> "attack", "retreat", or None for silence (signed: a list of orders to show). Without
    them the last lieutenant is the traitor, and says the opposite of what he should. `reveal=True` shows the outcome
    without asking for a prediction. ValueError for a value that the panel does not offer.
    """
    names = sorted(model.generals(n)[-1:] if traitors is None else traitors)
    if strangers := set(names) - set(model.generals(n)):
        known = ", ".join(model.generals(n))
        raise ValueError(_("There's no general named {name}. Use one of: {known}.", name=min(strangers), known=known))
    told = lies if lies is not None else model.oral(n, min(m, n - 2), names, order, model.opposite).lies
    chosen = {"n": n, "m": str(m), "order": order, "kind": SIGNED if signed else ORAL}
    return GeneralsPanel(**(chosen | params), traitors=as_traitors(names), lies=as_list(told))
