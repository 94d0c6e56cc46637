"""The two generals panel: drop a message or change the attack rules, and see that some run always goes wrong.

A run is determined by its first lost message, because nothing is sent after that. `models/two_generals.py` lists the
final state (`End`) of each run: the last message that each general received. Adjacent final states differ for only one
general, so the other can't tell them apart and must act the same in both. That's the core of the impossibility proof,
and the picture marks that general as `blind`.

The learner's rules are checked against every final state, for three requirements: (a) both attack if nothing is lost,
(b) neither ever attacks alone, and (c) B doesn't attack without hearing from A.
"""

from collections.abc import Mapping
from functools import cache
from itertools import pairwise
from typing import Any

from faultlab import i18n
from faultlab.i18n import _, ngettext, percent
from faultlab.models import two_generals as model
from faultlab.models.two_generals import ALONE, BOTH, NOBODY, A, B, End, Rules
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel, hidden_list, number, outcome, preset, question, slider

LAST_MAX, MESSENGERS_MAX = 7, 8
NAMES = (A, B)
_RESULTS = (NOBODY, ALONE, BOTH)  # by number of attackers
EXAMPLE = '{"last": 2, "A": [2], "B": [1]}'


@cache
def ends_of(last: int) -> tuple[End, ...]:
    """Return the final states of a protocol with `last` messages. In state i, exactly i messages arrived."""
    return tuple(sorted(model.ends(last), key=sum))


@cache
def tried(last: int) -> tuple[int, int]:
    """Return the number of possible pairs of rules, and the number that meet all three requirements."""
    count, valid_rules = model.surviving_rules(last)
    return count, len(valid_rules)


def rules_of(params: Mapping[str, Any]) -> Rules:
    """Return the learner's rules for this protocol length. By default, a general attacks if all his messages arrive."""
    last = params["last"]
    custom = params["rules"]
    if not custom or custom[0].get("last") != last:
        return model.all_heard(last)
    try:
        rules = frozenset(custom[0][A]), frozenset(custom[0][B])
        valid = all(rule <= set(numbers) for rule, numbers in zip(rules, model.hears(last), strict=True))
    except KeyError, TypeError:
        valid = False
    if not valid:
        raise ValueError(_("Invalid rules: {item}. Use this format: {example}.", example=EXAMPLE, item=custom[0]))
    return rules


def lost_of(params: Mapping[str, Any]) -> int:
    """Return the number of the first lost message, or 0 if none is lost."""
    numbers = [item.get("number") for item in params["lost"]]
    return min((n for n in numbers if isinstance(n, int) and 1 <= n <= params["last"]), default=0)


def likelihoods(last: int, messengers: int, loss: float) -> list[float]:
    """Return the probability of each final state: that i messages arrive and the next one, if any, is lost."""
    arrives = 1 - loss**messengers
    return [arrives**i * (1 - arrives) for i in range(last)] + [arrives**last]


class TwoGeneralsPanel(Panel):
    topic = "two_generals"

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("The two generals problem"),
            "chance": False,
            "question": self._attack_question(),
            "controls": [
                slider("last", _("Messages exchanged"), 2, 1, LAST_MAX, 1),
                slider("messengers", _("Messengers per message"), 1, 1, MESSENGERS_MAX, 1),
                slider("loss", _("Capture probability"), 20, 0, 90, 5, "%"),
                hidden_list("lost", [{"number": 2}]),
                hidden_list("rules", []),
            ],
            "reading": _("They win only if both attack, but the enemy can capture a messenger (✗)."),
            "views": {"run": _("Messages"), "ends": _("All outcomes")},
            "presets": self._presets(),
            "words": self._words(),
        }

    def _presets(self) -> list[dict[str, Any]]:
        takeaway = _("Without an acknowledgment, A has to attack without knowing whether B got the order.")
        scenarios = [preset("one", _("No acknowledgment"), takeaway, last=1, lost=[{"number": 1}])]

        takeaway = _("One more reply only moves the risk: if it's lost, A attacks alone.")
        scenarios.append(preset("two", _("One acknowledgment"), takeaway))

        takeaway = _("Adding another acknowledgment only shifts the uncertainty to the other general.")
        scenarios.append(preset("three", _("Two acknowledgments"), takeaway, last=3, lost=[{"number": 3}]))

        takeaway = _("Whatever the rules, the sender of the last message can't know that it arrived.")
        settings: dict[str, Any] = {"last": 7, "lost": [{"number": 7}]}
        scenarios.append(preset("seven", _("Seven messages"), takeaway, self._rules_question(), **settings))

        text = _("A sends six messengers and attacks. At least one reaches B. Who attacks?")
        takeaway = _("More messengers make a lone attack less likely, but never impossible.")
        settings = {"last": 1, "messengers": 6, "loss": 50, "lost": []}
        scenarios.append(preset("many", _("Many messengers"), takeaway, self._attack_question(text), **settings))
        return scenarios

    @staticmethod
    def _attack_question(text: str = "") -> dict[str, Any]:
        options = [("both", _("Both generals")), ("A", _("Only A")), ("B", _("Only B")), ("none", _("Neither general"))]
        text = text or _("Each general attacks at dawn only if every message to him arrives. Who attacks?")
        return question(text, options, name="who")

    @staticmethod
    def _rules_question() -> dict[str, Any]:
        options = [("yes", _("Yes")), ("no", _("No"))]
        text = _(
            "B can't attack until he hears from A. With seven messages, can any rules ensure that both attack "
            "if nothing is lost, and neither ever attacks alone?"
        )
        return question(text, options, name="rules")

    def _words(self) -> dict[str, Any]:
        return {
            "order": _("1: Let's attack"),
            "understood": _("{n}: Got it"),
            "not_sent": _("{n}: not sent"),
            "lose": _("Drop message {n}"),
            "deliver": _("Deliver lost message {n}"),
            "how": _("An attack rule sets when a general attacks, based on the last message he got."),
            "attacks": _("attacks"),
            "cases": [_("If it's lost"), _("If it arrives")],
            "lengths": [_("One reply"), _("A reply to the reply")],
            "stays": _("stays put"),
            "rule": _("Attack rule for {name}"),
            "nothing": _("No message"),
            "rule_after": _("{name} attacks if the last message he received is number {n}"),
            "rule_silent": _("{name} attacks without receiving any message"),
            "natural": _("Reset rules"),
            "lost": _("Lost"),
            "heard": _("{name} received"),
            "same": _("{name} can't tell these cases apart"),
            "demand_a": _("Both attack if no messages are lost."),
            "demand_b": _("Neither general ever attacks alone."),
            "demand_c": _("B doesn't attack without hearing from A."),
            "general": _("General {name}"),
            "alone": _("attacks alone"),
            "victory": _("Victory"),
            "defeat": _("Defeat"),
            "waits": _("No word, so I wait"),
            "enemy": _("Enemy"),
        }

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        last = params["last"]
        rules = rules_of(params)
        lost = lost_of(params)
        ends = ends_of(last)
        attackers = [model.attackers(rules, end) for end in ends]
        probabilities = likelihoods(last, params["messengers"], params["loss"] / 100)
        lost_numbers = [*range(1, last + 1), 0]  # nothing is lost in the last state
        rows: list[dict[str, Any]] = []
        shares = {BOTH: 0.0, ALONE: 0.0, NOBODY: 0.0}
        for lost_number, end, names, probability in zip(lost_numbers, ends, attackers, probabilities, strict=True):
            rows.append({"lost": lost_number, "heard": list(end), "attackers": names, "share": probability})
            shares[_RESULTS[len(names)]] += probability
        demands = {
            "a": len(attackers[-1]) == 2,
            "b": all(len(names) != 1 for names in attackers),
            "c": 0 not in rules[1],  # B's rule doesn't include "no message"
        }
        current = next(row for row in rows if row["lost"] == lost)
        return {
            "last": last,
            "lost": lost,
            "rows": rows,
            "blind": [A if end[0] == next_end[0] else B for end, next_end in pairwise(ends)],
            "now": current,
            "hears": dict(zip(NAMES, model.hears(last), strict=True)),
            "rules": {name: sorted(rule) for name, rule in zip(NAMES, rules, strict=True)},
            "natural": rules == model.all_heard(last),
            "demands": demands,
            "shares": shares,
            "answers": answers(last, current),
            "numbers": numbers(last, params, shares),
            "summary": summary(last, current, demands),
            "log": log(rows),
            "guide": _guide(last, lost, params["loss"], risk=percent(shares[ALONE], 4), attackers=current["attackers"]),
        }


def _guide(last: int, lost: int, loss: int, risk: str, attackers: list[str]) -> list[Step]:
    last_sent = lost or last
    sender = _sender(last_sent)
    text = _("{name} can't tell whether his messenger arrived.", name=sender)
    doubt = step(f"{_describe_loss(lost)} {text}", key=True, sent=last_sent, speaker=sender, thought=_("I've sent it"))
    if not lost:
        text = _("If {loss}% of messengers are captured, the risk of a lone attack is {risk}.", loss=loss, risk=risk)
        return [doubt, step(text)]
    if lost != last:
        return [doubt, step("")]

    dawn = step(_("Dawn comes, and each general acts on what he has heard.") + " " + _describe_attackers(attackers))
    thought = _("I got it and replied") if last > 1 else doubt["thought"]
    comparison = step("", blind=sender, speaker=sender, thought=thought)
    if last != 2 or attackers != [B]:
        return [doubt, dawn, comparison]

    # The opening scenario continues, to show that a third message only moves the problem to A.
    text = _("B sees the same thing whether his reply is lost or not, so he attacks in both cases.")
    comparison |= {"text": text, "key": True}
    longer = {"last": 3, "lost": 3, "attackers": model.attackers(model.all_heard(3), ends_of(3)[2])}
    return [doubt | {"key": False}, dawn, comparison, step("", blind=sender, longer=longer)]


def _sender(message: int) -> str:
    return A if message % 2 else B


def _describe_attackers(names: list[str]) -> str:
    if len(names) == 1:
        return _("Only {name} attacks.", name=names[0])
    return _("Both generals attack.") if names else _("Neither general attacks.")


def _describe_loss(lost: int) -> str:
    return _("Message {n} is lost.", n=lost) if lost else _("No messages are lost.")


def answers(last: int, now: Mapping[str, Any]) -> dict[str, Any]:
    count, valid = tried(last)
    because = ngettext(
        "Of the {n} possible pair of attack rules, {good} meet all three requirements.",
        "Of the {n} possible pairs of attack rules, {good} meet all three requirements.",
        count,
        good=valid,
    )
    return {"who": _attack_outcome(last, now), "rules": outcome("yes" if valid else "no", because)}


def _attack_outcome(last: int, row: Mapping[str, Any]) -> dict[str, str]:
    names = row["attackers"]
    because = _describe_attackers(names)
    if len(names) != 1:
        return outcome("both" if names else "none", because)
    (name,) = names
    if row["lost"] == last and name == _sender(last):
        because = _("{name} attacks alone because he can't know that his last message didn't arrive.", name=name)
    return outcome(name, because)


def numbers(last: int, params: Mapping[str, Any], shares: Mapping[str, float]) -> list[dict[str, Any]]:
    return [
        number(_("Both attack"), percent(shares[BOTH], 4)),
        number(_("One attacks alone"), percent(shares[ALONE], 4)),
        number(_("Neither attacks"), percent(shares[NOBODY], 4)),
        number(_("Maximum messengers sent"), last * params["messengers"]),
        number(_("Rule pairs checked / valid"), " / ".join(map(i18n.number, tried(last)))),
    ]


def summary(last: int, now: Mapping[str, Any], demands: Mapping[str, bool]) -> str:
    broken = [name for name, met in demands.items() if not met]
    length = ngettext("The protocol has {n} message.", "The protocol has {n} messages.", last)
    verdict = _("All requirements are met.")
    if broken:
        verdict = _("Requirements not met: {names}.", names=", ".join(f"({n})" for n in broken))
    return " ".join([length, _describe_loss(now["lost"]), _describe_attackers(now["attackers"]), verdict])


def log(rows: list[dict[str, Any]]) -> list[str]:
    lines = []
    for row in rows:
        last_at_a, last_at_b = row["heard"]
        heard = _("Last message received by A: {a}; by B: {b}.", a=last_at_a or "–", b=last_at_b or "–")
        lines.append(" ".join([_describe_loss(row["lost"]), heard, _describe_attackers(row["attackers"])]))
    return lines


def two_generals_panel(
    last: int = 2, lost: int | None = None, rules: Rules | None = None, **params: Any
) -> TwoGeneralsPanel:
    """Show a protocol of `last` messages (1 to 7) that loses message `lost` (by default the last one; 0 for none).

    `rules` has a set for A and one for B. A general attacks if the last message he received is in his set. By default,
    he attacks if all his messages arrive. `reveal=True` skips the prediction. An invalid value raises ValueError."""
    if lost is None:
        lost = last
    if not 0 <= lost <= last:
        raise ValueError(_("There's no message {n}. Use 1 to {last}, or 0 for no loss.", n=lost, last=last))
    losses = [{"number": lost}] if lost else []
    custom_rules = [] if rules is None else [{"last": last, A: sorted(rules[0]), B: sorted(rules[1])}]
    return TwoGeneralsPanel(last=last, lost=losses, rules=custom_rules, **params)
