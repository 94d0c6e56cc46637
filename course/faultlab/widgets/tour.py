"""The tour's task: stop a retry from charging a customer twice.

1. A customer's first request with a key charges them once and returns the bank's receipt.
2. Any later request from them with that key charges nothing and returns the same receipt.
3. Another customer's request with that key is a different payment.

The task isn't graded, so it doesn't use `faultlab.checks`, which a page of the site would have to download. The home
screen counts the tour as passed when an output's text starts with "✓".
"""

import inspect
import reprlib
import secrets
import traceback
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

from markupsafe import Markup

from faultlab import html_tags
from faultlab.html_tags import GRAY, GREEN, VERMILLION, tag
from faultlab.i18n import N_, _
from faultlab.sim.limit import HandlerTimeout, TimeLimit

CHARGES_SHOWN = 2  # per request in the diagram, which is enough to show a double charge
LIFELINES = "border:solid #8886;border-width:0 2px;background:linear-gradient(#8886,#8886) center/2px 100% no-repeat"
ANN, BOB = N_("Ann"), N_("Bob")


class Request(NamedTuple):
    key: str
    customer: str
    amount: int
    response_lost: bool = False


RETRY = [Request("a7", ANN, 20, response_lost=True), Request("a7", ANN, 20)]
SAME_PURCHASE = [Request("b2", BOB, 5), Request("c9", BOB, 5)]
LATE_RETRY = [Request("d4", ANN, 30, response_lost=True), Request("e1", ANN, 8), Request("d4", ANN, 30)]
TWO_RETRIES = [Request("f6", BOB, 15, response_lost=is_lost) for is_lost in (True, True, False)]
# The amounts are equal, so only the customer tells these payments apart.
SHARED_KEY = [Request("g3", customer, 12) for customer in (ANN, BOB, ANN, BOB)]
CASES = [RETRY, SAME_PURCHASE, LATE_RETRY, TWO_RETRIES, SHARED_KEY]


class Charge(NamedTuple):
    customer: str
    amount: int
    receipt: str


class Bank:
    def __init__(self) -> None:
        self._charges: list[Charge] = []

    def charge(self, customer: str, amount: int) -> str:
        """Take the customer's money and return a receipt."""
        receipt = f"receipt-{len(self._charges) + 1}"
        self._charges.append(Charge(customer, amount, receipt))
        return receipt


@dataclass
class Call:
    """What the learner's code did with one request. `original` is the call that this one retries."""

    request: Request
    charges: list[Charge]
    response: object
    original: "Call | None"
    shares_key: bool = False  # whether another customer has already used this key

    def problem(self) -> str:
        """Describe the rule that this call broke, or return an empty string."""
        if self.original and self.charges:
            return _("The retry charged the customer again. It has the same key, so it's the same payment.")
        charges = (self.original or self).charges
        if not charges and self.shares_key:
            return _(
                "Almost! Retries work, but Bob wasn't charged, because his app picked the same key as Ann's. "
                "Remember each receipt under the pair (customer, key)."
            )
        if not charges:
            return _("The last request below wasn't charged. A new key is a new payment, so call bank.charge.")
        if len(charges) > 1:
            return _("One request charged the customer more than once. Call bank.charge once, and keep its result.")
        customer, amount, receipt = charges[0]
        if (customer, amount) != (self.request.customer, self.request.amount):
            return _("The bank got the wrong customer or amount. Call bank.charge(customer, amount).")
        if self.response != receipt:
            return _(
                "The customer was charged once, but pay returned {actual} instead of their receipt, {expected}.",
                actual=reprlib.repr(self.response),
                expected=repr(receipt),
            )
        return ""


@dataclass
class Card:
    """The result, with a sequence diagram of `calls`. In a failure, the last call is the one at fault."""

    message: str
    calls: list[Call] = field(default_factory=list)
    passed: bool = False

    @property
    def headline(self) -> str:
        text = _("You fixed it!") if self.passed else _("Not fixed yet")
        return f"{html_tags.status_of(self.passed).sign} {text}"

    def __repr__(self) -> str:
        return f"{self.headline}\n{self.message}"

    def _repr_html_(self) -> str:
        headline = tag("b", self.headline, style="font-size:1.15em")
        status = tag("div", headline, tag("p", self.message, style="margin:.3em 0 .7em"), role="status")
        diagram = _diagram(self.calls) if self.calls else None
        style = "max-width:40em;margin:.8em 0;overflow-wrap:anywhere"
        return str(
            html_tags.card(html_tags.status_of(self.passed).color, status, diagram, class_="fl-tour", style=style)
        )


def check_payments(pay: Callable[..., object], shared_keys: bool = True) -> None:
    """Send payments and retries to `pay`, and show what happened. A failure doesn't raise.

    `shared_keys` has no effect. The cell that holds a learner's answer passes it."""
    from IPython.display import display

    display(judge(pay))


def judge(pay: Callable[..., object]) -> Card:
    try:
        inspect.signature(pay).bind("bank", "key", "customer", "amount")
        is_usable = not inspect.iscoroutinefunction(pay)
    except TypeError, ValueError:
        is_usable = False
    if not is_usable:
        return Card(_("The check needs a function that starts with: def pay(bank, key, customer, amount)"))
    try:
        return TimeLimit().run(lambda: _run_cases(pay))
    except HandlerTimeout:
        return Card(_("pay didn't return. Look for a loop that never ends."))
    except (Exception, SystemExit) as error:
        frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.name == "pay"]
        location = f" ({_('line {line}', line=frames[-1].lineno)}: {frames[-1].line})" if frames else ""
        return Card(_("pay raised {error}", error=f"{type(error).__name__}: {error}{location}"))


def _run_cases(pay: Callable[..., object]) -> Card:
    # The learner's dict may outlive a run, so every run adds a new suffix to the keys. The diagram omits it.
    suffix = secrets.token_hex(4)
    bank = Bank()
    calls_by_case: list[list[Call]] = [[] for _case in CASES]
    for case, calls in zip(CASES, calls_by_case, strict=True):
        for request in case:
            charge_count = len(bank._charges)
            response = pay(bank, request.key + suffix, request.customer, request.amount)
            same_key = [call for call in calls if call.request.key == request.key]
            original = next((call for call in same_key if call.request.customer == request.customer), None)
            shares_key = bool(same_key) and original is None
            calls.append(Call(request, bank._charges[charge_count:], response, original, shares_key))
            if problem := calls[-1].problem():
                return Card(problem, calls)
    praise = _("Nice work. The response still gets lost, but the customer pays once and gets their receipt.")
    return Card(praise, calls_by_case[0], passed=True)


def _diagram(calls: list[Call]) -> Markup:
    """Draw a sequence diagram. It's HTML, not SVG, so that labels wrap on a phone and take the theme's text color."""
    lanes = {"left": _("Customer's app"), "center": _("Your function"), "right": _("Bank")}
    names = [tag("b", name, style=f"flex:1;text-align:{side}") for side, name in lanes.items()]
    header = tag("div", names, style="display:flex;overflow-wrap:normal;margin-bottom:4px")
    body = tag("div", map(_exchange, calls), style=LIFELINES)
    return tag("div", header, body, style="font-size:14px;line-height:1.3")


def _exchange(call: Call) -> Markup:
    key, customer, amount, response_lost = call.request
    if call.original:
        arrows = [_arrow(_("{customer} retries, same key {key}…", customer=_(customer), key=key))]
    else:
        arrows = [_arrow(_("{customer} pays ${amount}, key {key}…", customer=_(customer), amount=amount, key=key))]
    for index, charge in enumerate(call.charges[:CHARGES_SHOWN]):
        charged = reprlib.repr(charge.amount)
        if call.original or index > 0:
            arrows.append(_arrow(_("${amount} charged again", amount=charged), VERMILLION, to_bank=True))
        else:
            arrows.append(_arrow(_("${amount} charged", amount=charged), to_bank=True))
    response = reprlib.repr(call.response)
    if response_lost and not call.problem():
        arrows.append(_arrow(_("{response} is lost on the way", response=response), back=True, lost=True))
    elif call.problem() and not call.charges:
        arrows.append(_arrow(response, VERMILLION, back=True))
    else:
        is_correct_retry = call.original and not call.problem()
        arrows.append(_arrow(response, GREEN if is_correct_retry else GRAY, back=True))
    return tag("div", arrows, style="padding-bottom:16px")


def _arrow(label: str, color: str = GRAY, *, to_bank: bool = False, back: bool = False, lost: bool = False) -> Markup:
    tip, tail = ("left", "right") if back else ("right", "left")
    # The arrow's position, in percent of the diagram's width. A lost response stops short of the customer's lane.
    start = 50 if to_bank else 0
    width = 50
    if lost:
        start, width = 8, 42
        head_style = f"left:-14px;bottom:-13px;font:bold 24px/24px sans-serif;color:{VERMILLION}"
    else:
        head_style = f"{tip}:-6px;bottom:-6px;border:5px solid transparent;border-{tail}:10px solid {color}"
    emphasis = "" if color == GRAY else f"font-weight:bold;background:{color}22"
    style = (
        f"position:relative;box-sizing:border-box;margin:2px 0 0 {start}%;width:{width}%;padding:3px 8px;"
        f"text-align:center;border-bottom:2px {'dashed' if lost else 'solid'} {color};{emphasis}"
    )
    arrowhead = tag("span", "×" if lost else "", aria_hidden="true", style=f"position:absolute;{head_style}")
    return tag("div", label, arrowhead, style=style)
