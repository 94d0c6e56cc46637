"""The panel of the two generals: lose a messenger, change the rules, and see that some end always goes wrong.

1. The protocol and its ends come from `models/two_generals.py`: which message each general heard last, if the i-th is
   the first that is lost. Neighbouring ends differ for one general only; the other one cannot tell them apart, and so
   does the same in both. The picture marks him, because that is the proof.
2. The learner sets the rules: for which last message heard each of the two attacks. What is demanded (both attack if
   nothing is lost; never one alone; B not without having been told) is judged over all ends.
3. How likely each end is follows from the number of messengers and their losses.

Left out: two messages lost in one run. After the first loss nothing is sent that could be lost.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from itertools import pairwise
from typing import Any

from faultlab.i18n import _, ngettext, percent
from faultlab.i18n import number as in_digits
from faultlab.models import two_generals as model
from faultlab.models.two_generals import ALONE, BOTH, NOBODY, A, B, End, Rules
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import Panel, hidden_list, number, outcome, preset, question, slider

LAST_MAX, MESSENGERS_MAX = 7, 8
NAMES = (A, B)


@cache
def ends_of(last: int) -> tuple[End, ...]:
    """The ends of the protocol of `last` messages; number i is the one in which the first i arrive."""
    return tuple(sorted(model.ends(last), key=sum))


@cache
def tried(last: int) -> tuple[int, int]:
    """How many pairs of rules there are, and how many meet all demands."""
    count, good = model.surviving_rules(last)
    return count, len(good)


def rules_of(params: Mapping[str, Any]) -> Rules:
    """The rules that the learner has set for this number of messages, else the one that comes to mind."""
    last, own = params["last"], params["rules"]
    if not own or own[0].get("last") != last:
        return model.all_heard(last)
    try:
        rules = frozenset(own[0][A]), frozenset(own[0][B])
        known = all(rule <= set(numbers) for rule, numbers in zip(rules, model.hears(last), strict=True))
    except (KeyError, TypeError):
        known = False
    if not known:
        raise ValueError(_("Invalid rules: {item}. Use this format: {example}.", example=EXAMPLE, item=own[0]))
    return rules


EXAMPLE = '{"last": 2, "A": [2], "B": [1]}'


def lost_of(params: Mapping[str, Any]) -> int:
    """The number of the message that is lost, 0 for none."""
    numbers = [item.get("number") for item in params["lost"]]
    return min((n for n in numbers if isinstance(n, int) and 1 <= n <= params["last"]), default=0)


def likelihoods(last: int, messengers: int, loss: float) -> list[float]:
    """How likely each end is: the first i messages arrive, and the next one, if there is one, does not."""
    arrives = 1 - loss**messengers
    return [arrives**i * (1 - arrives if i < last else 1) for i in range(last + 1)]


class TwoGeneralsPanel(Panel):
    """Two generals and a valley; see the module's docstring."""

    topic = "two_generals"

    def describe(self) -> dict[str, Any]:
        return {
            "title": _("The two generals problem"),
            "chance": False,
            "question": self._who_attacks(),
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
        return [
            preset(
                "one",
                _("No acknowledgment"),
                _("Without an acknowledgment, A has to attack without knowing whether B got the order."),
                last=1,
                lost=[{"number": 1}],
            ),
            preset(
                "two",
                _("One acknowledgment"),
                _("One more reply only moves the risk: if it's lost, A attacks alone."),
            ),
            preset(
                "three",
                _("Two acknowledgments"),
                _("Adding another acknowledgment only shifts the uncertainty to the other general."),
                last=3,
                lost=[{"number": 3}],
            ),
            preset(
                "seven",
                _("Seven messages"),
                _("Whatever the rules, the sender of the last message can't know that it arrived."),
                question=self._are_there_rules(),
                last=7,
                lost=[{"number": 7}],
            ),
            preset(
                "many",
                _("Many messengers"),
                _("More messengers make a lone attack less likely, but never impossible."),
                question=self._who_attacks(
                    _("A sends six messengers and attacks. At least one reaches B. Who attacks?")
                ),
                last=1,
                messengers=6,
                loss=50,
                lost=[],
            ),
        ]

    @staticmethod
    def _who_attacks(text: str = "") -> dict[str, Any]:
        options = [("both", _("Both generals")), ("A", _("Only A")), ("B", _("Only B")), ("none", _("Neither general"))]
        text = text or _("Each general attacks at dawn only if every message to him arrives. Who attacks?")
        return question(text, options, name="who")

    @staticmethod
    def _are_there_rules() -> dict[str, Any]:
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

    # -------- what happens

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        last, rules, lost = params["last"], rules_of(params), lost_of(params)
        ends = ends_of(last)
        who = [model.attackers(rules, end) for end in ends]
        share = likelihoods(last, params["messengers"], params["loss"] / 100)
        # The end after a loss is named by what is lost; the last one has lost nothing.
        rows = [
            {"lost": i + 1 if i < last else 0, "heard": list(end), "attackers": names, "share": p}
            for i, (end, names, p) in enumerate(zip(ends, who, share, strict=True))
        ]
        shares = {BOTH: 0.0, ALONE: 0.0, NOBODY: 0.0}
        for names, p in zip(who, share, strict=True):
            shares[(NOBODY, ALONE, BOTH)[len(names)]] += p
        demands = {
            "a": len(who[-1]) == 2,
            "b": all(len(names) != 1 for names in who),
            "c": 0 not in rules[1],
        }
        now = next(row for row in rows if row["lost"] == lost)
        return {
            "last": last,
            "lost": lost,
            "rows": rows,
            "blind": [A if one[0] == other[0] else B for one, other in pairwise(ends)],
            "now": now,
            "hears": dict(zip(NAMES, model.hears(last), strict=True)),
            "rules": {name: sorted(rule) for name, rule in zip(NAMES, rules, strict=True)},
            "natural": rules == model.all_heard(last),
            "demands": demands,
            "shares": shares,
            "answers": answers(last, now),
            "numbers": numbers(last, params, shares),
            "summary": summary(last, now, demands),
            "log": log(rows),
            "guide": _guide(last, lost, params["loss"], percent(shares[ALONE], 4), who[lost - 1]),
        }


def _guide(last: int, lost: int, loss: int, risk: str, attackers: list[str]) -> list[Step]:
    final = lost or last
    sender = A if final % 2 else B
    text = _("{name} can't tell whether his messenger arrived.", name=sender)
    doubt = step(f"{_loss(lost)} {text}", key=lost != last, sent=final, speaker=sender, thought=_("I've sent it"))
    if lost == last:
        dawn = step(_("Dawn comes, and each general acts on what he has heard.") + " " + _who(attackers))
        seen = _("I got it and replied") if last > 1 else doubt["thought"]
        same = step("", blind=sender, speaker=sender, thought=seen)
        if last != 2 or attackers != [B]:
            return [doubt | {"key": True}, dawn, same]
        same["text"] = _("B sees the same thing whether his reply is lost or not, so he attacks in both cases.")
        longer = {"last": 3, "lost": 3, "attackers": model.attackers(model.all_heard(3), ends_of(3)[2])}
        return [doubt, dawn, same | {"key": True}, step("", blind=sender, longer=longer)]
    text = _("If {loss}% of messengers are captured, the risk of a lone attack is {risk}.", loss=loss, risk=risk)
    return [doubt, step("" if lost else text)]


def _who(names: list[str]) -> str:
    if len(names) == 1:
        return _("Only {name} attacks.", name=names[0])
    return _("Both generals attack.") if names else _("Neither general attacks.")


def _loss(lost: int) -> str:
    return _("Message {n} is lost.", n=lost) if lost else _("No messages are lost.")


def answers(last: int, now: Mapping[str, Any]) -> dict[str, Any]:
    names = now["attackers"]
    count, good = tried(last)
    because = ngettext(
        "Of the {n} possible pair of attack rules, {good} meet all three requirements.",
        "Of the {n} possible pairs of attack rules, {good} meet all three requirements.",
        count,
        good=good,
    )
    who = _who(names)
    # A sends the odd-numbered messages, and B sends the even-numbered ones.
    if now["lost"] == last and names == [A if last % 2 else B]:
        who = _("{name} attacks alone because he can't know that his last message didn't arrive.", name=names[0])
    return {
        "who": outcome("both" if len(names) == 2 else names[0] if names else "none", who),
        "rules": outcome("yes" if good else "no", because),
    }


def numbers(last: int, params: Mapping[str, Any], shares: Mapping[str, float]) -> list[dict[str, Any]]:
    return [
        number(_("Both attack"), percent(shares[BOTH], 4)),
        number(_("One attacks alone"), percent(shares[ALONE], 4)),
        number(_("Neither attacks"), percent(shares[NOBODY], 4)),
        number(_("Maximum messengers sent"), last * params["messengers"]),
        number(_("Rule pairs checked / valid"), " / ".join(map(in_digits, tried(last)))),
    ]


def summary(last: int, now: Mapping[str, Any], demands: Mapping[str, bool]) -> str:
    broken = [name for name, met in demands.items() if not met]
    length = ngettext("The protocol has {n} message.", "The protocol has {n} messages.", last)
    verdict = _("All requirements are met.")
    if broken:
        verdict = _("Requirements not met: {names}.", names=", ".join(f"({n})" for n in broken))
    return " ".join([length, _loss(now["lost"]), _who(now["attackers"]), verdict])


def log(rows: list[dict[str, Any]]) -> list[str]:
    """Every end, from the first message lost to none."""
    lines = []
    for row in rows:
        a, b = row["heard"]
        heard = _("Last message received by A: {a}; by B: {b}.", a=a or "–", b=b or "–")
        lines.append(" ".join([_loss(row["lost"]), heard, _who(row["attackers"])]))
    return lines


def two_generals_panel(
    last: int = 2, lost: int | None = None, rules: Rules | None = None, **params: Any
) -> TwoGeneralsPanel:
    """The panel of the two generals: `last` messages (1 to 7), number `lost` is lost (0: none; default: the last one).

    `rules` say for which last message heard A attacks, and for which B does, as `models.two_generals` has them; without
    them each attacks if all that he waits for has arrived. `reveal=True` shows the outcome without asking for a
    prediction. ValueError for a value that the panel does not offer.
    """
    number_ = last if lost is None else lost
    if not 0 <= number_ <= last:
        raise ValueError(_("There's no message {n}. Use 1 to {last}, or 0 for no loss.", n=number_, last=last))
    own = [] if rules is None else [{"last": last, A: sorted(rules[0]), B: sorted(rules[1])}]
    return TwoGeneralsPanel(last=last, lost=[{"number": number_}] if number_ else [], rules=own, **params)
