"""ATMs that share one account: how much should one dispense while it can't reach the bank?

Every customer asks for 1,000. One ATM always reaches the bank, and the others report their cash after the partition.
The rules are in `faultlab.models.cash_machine`. The Metrics tab runs the same customers at every offline limit.
For your own ATM, call `cash_machine_panel(MyMachine)`, where `MyMachine(limit)` returns a `Node` for one ATM.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from math import inf
from typing import Any

from faultlab.i18n import _, ngettext
from faultlab.models.cash_machine import BANK, CashMachine, Day, Withdrawal, day
from faultlab.widgets.kit.answers import classify
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel
from faultlab.widgets.kit.parts import Json, choice, grouped, number, outcome, preset, question, slider, text_number

UNTIL_S = 60.0
AMOUNT = 1_000
LIMITS = {"0": 0, "1000": 1_000, "2000": 2_000, "3000": 3_000, "5000": 5_000, "none": inf}
HOME = "H"  # The ATM that stays online. The others are numbered.
CUSTOMERS = 6  # Per ATM.
FIRST_S, EVERY_S, APART_S = 3.0, 8.0, 1.6  # The first arrival, the interval at each ATM, and the offset between ATMs.
_CAPTION_DELAY_S = 0.9  # Playback runs this far past a withdrawal, so that its effect is visible.


class CashMachinePanel(Panel):
    topic = "cash_machine"

    def __init__(self, machine: Callable[..., Any] | None = None, **params: Any) -> None:
        self.machine = machine
        if "limit" in params:
            params["limit"] = str(params["limit"]).replace("inf", "none")
        super().__init__(**params)

    def describe(self) -> Json:
        implementation_controls = []
        if self.machine:
            options = [("mine", getattr(self.machine, "__name__", "?")[:24]), ("model", _("Reference"))]
            implementation_controls.append(choice("program", _("ATM implementation"), "mine", options))
        return {
            "title": _("ATMs that can't reach the bank"),
            "chance": False,
            "question": how_deep(),
            "controls": [
                choice("limit", _("Offline limit per ATM"), "2000", _limit_labels().items()),
                slider("machines", _("Offline ATMs"), 3, 1, 4, 1),
                slider("opening", _("Opening balance"), 10_000, 0, 30_000, 1_000),
                *implementation_controls,
                slider("dead_from_s", _("Partition start"), 10, 0, 50, 0.2, _("s"), drawn=True),
                slider("dead_s", _("Partition duration"), 40, 0, 50, 0.2, _("s"), drawn=True),
            ],
            "presets": presets(),
            "reading": _("All the ATMs draw on one account. Each banknote is 1,000."),
            "views": {"cluster": _("ATMs"), "run": _("Timeline")},
            "featured": "limit",
            "time": {"end_s": UNTIL_S, "speeds": [1, 4, 12]},
            "words": _words(),
        }

    def compute(self, params: Mapping[str, Any]) -> Json:
        runs = {limit: self._simulate(params, limit) for limit in LIMITS}
        run = runs[params["limit"]]
        half_as_long = self._simulate({**params, "dead_s": params["dead_s"] / 2}, params["limit"])
        start_s = params["dead_from_s"]
        end_s = min(UNTIL_S, start_s + params["dead_s"])
        return {
            "machines": [HOME, *far(params)],
            "customers": [[w.machine, w.asked_s, w.told_s, _status(w)] for w in run.withdrawals],
            "dead": [start_s, end_s],
            "balance": run.balance,
            "books": run.books,
            "events": sorted({at_s for w in run.withdrawals for at_s in (w.asked_s, w.told_s) if at_s}),
            "rest_s": end_s,
            "answers": answers(run, half_as_long, params),
            "columns": list(_limit_labels().values()),
            "numbers": numbers(list(runs.values())),
            "summary": told_balance(run),
            "log": log(run),
            "amount": AMOUNT,
            "guide": _guide(run, start_s, end_s),
            "notice": notice(run),
        }

    def _simulate(self, params: Mapping[str, Any], limit: str) -> Day:
        machine = self.machine if self.machine and params["program"] == "mine" else CashMachine
        partition_s = (params["dead_from_s"], params["dead_from_s"] + params["dead_s"])
        return day(
            LIMITS[limit],
            wishes(params),
            far=far(params),
            dead_s=partition_s,
            opening=params["opening"],
            until_s=UNTIL_S,
            machine=machine,
        )


def _limit_labels() -> dict[str, str]:
    return {name: grouped(limit) if limit < inf else _("No limit") for name, limit in LIMITS.items()}


def far(params: Mapping[str, Any]) -> list[str]:
    """Return the names of the ATMs that the partition cuts off."""
    return [str(n) for n in range(1, params["machines"] + 1)]


def wishes(params: Mapping[str, Any]) -> list[tuple[str, float, int]]:
    """Return the withdrawal requests as (ATM, time, amount), staggered so that no two coincide."""
    return [
        (name, round(FIRST_S + EVERY_S * turn + APART_S * index, 1), AMOUNT)
        for index, name in enumerate([HOME, *far(params)])
        for turn in range(CUSTOMERS)
    ]


def what_became(paid: bool, alone: bool, had: bool) -> str:
    """Classify a withdrawal, given whether it was `paid`, handled offline (`alone`), and covered by funds (`had`)."""
    if paid:
        return "alone" if alone else "paid"
    return "denied" if had else "refused"


def _status(withdrawal: Withdrawal) -> str:
    return what_became(withdrawal.paid, withdrawal.alone, withdrawal.had)


def name_of(machine: str) -> str:
    return {BANK: _("Bank"), HOME: _("Online ATM")}.get(machine, _("ATM {n}", n=machine))


def how_deep() -> Json:
    text = _("Each ATM gets five requests for 1,000. Offline ones pay up to a limit. How large is the overdraft?")
    options = [
        ("none", _("No overdraft")),
        ("one", _("Up to {n}", n=grouped(2_000))),
        ("some", _("{a} to {b}", a=grouped(2_001), b=grouped(6_000))),
        ("more", _("More than {n}", n=grouped(6_000))),
    ]
    return question(text, options, name="deep")


def presets() -> list[Json]:
    amount = grouped(AMOUNT)
    takeaway = _("The overdraft can't exceed the limit × the number of offline ATMs.")
    scenarios = [preset("deep", _("Three offline ATMs"), takeaway)]

    text = _("The offline limit is zero. Which customers do the offline ATMs decline despite sufficient funds?")
    options = [
        ("none", _("No one")),
        ("early", _("Early customers")),
        ("late", _("Late customers")),
        ("all", _("Every customer")),
    ]
    prediction = question(text, options, name="had")
    takeaway = _("A zero limit prevents overdrafts but turns away customers who have the money.")
    scenarios.append(preset("had", _("Zero limit"), takeaway, prediction, limit="0", machines=2, opening=6_000))

    text = _("Offline ATMs pay up to a limit. How does the overdraft change with 40 s offline instead of 20 s?")
    options = [
        ("same", _("It stays the same")),
        ("more", _("It grows, but less than 2×")),
        ("double", _("It at least doubles")),
    ]
    prediction = question(text, options, name="longer")
    takeaway = _("Each ATM soon reaches its limit, so a longer partition adds no risk.")
    scenarios.append(preset("longer", _("Longer partition"), takeaway, prediction, opening=5_000))

    text = _(
        "The bank debits {amount} for a withdrawal, but a partition drops its approval, so ATM 1 declines. What "
        "balance does the bank show after the partition heals?",
        amount=amount,
    )
    options = [
        ("less", _("{n} too low", n=amount)),
        ("right", _("The correct one")),
        ("more", _("{n} too high", n=amount)),
    ]
    prediction = question(text, options, name="lost")
    takeaway = _("When the ATM reports that it dispensed nothing, the bank reverses the debit.")
    settings: dict[str, Any] = {"limit": "0", "opening": 14_000, "dead_from_s": 13.2, "dead_s": 30}
    scenarios.append(preset("lost", _("Lost approval"), takeaway, prediction, **settings))
    return scenarios


def answers(found: Day, shorter: Day, params: Mapping[str, Any]) -> dict[str, Json]:
    """Answer each question from the run `found`. `shorter` is the same run with a partition half as long."""
    overdraft_size = classify(found.overdraft, 2_001, 6_000, below="one", within="some", above="more")
    recorded, actual = found.books[-1][1], found.balance[-1][1]
    balances = _("The bank shows {known}, and the actual balance is {left}.")
    balances = balances.format(known=grouped(recorded), left=grouped(actual))
    return {
        "deep": outcome(overdraft_size if found.overdraft else "none", told_balance(found, params["dead_from_s"])),
        "had": _who_was_declined(found),
        "longer": _overdraft_growth(shorter.overdraft, found.overdraft, params["dead_s"]),
        "lost": outcome(classify(recorded, actual, actual, below="less", within="right", above="more"), balances),
    }


def _who_was_declined(run: Day) -> dict[str, str]:
    had_funds = [w.had for w in run.withdrawals if w.alone and w.told_s is not None and not w.paid]
    text = ngettext(
        "Offline ATMs declined {n} withdrawal. The account had enough money for {had} of them.",
        "Offline ATMs declined {n} withdrawals. The account had enough money for {had} of them.",
        len(had_funds),
        had=sum(had_funds),
    )
    if not any(had_funds):
        return outcome("none", text)
    if all(had_funds):
        return outcome("all", text)
    return outcome("early" if had_funds[0] else "late", text)


def _overdraft_growth(before: int, after: int, partition_s: float) -> dict[str, str]:
    text = _("The overdraft is {before} if the partition lasts {a} s and {after} if it lasts {b} s.").format(
        before=grouped(before), a=text_number(partition_s / 2), after=grouped(after), b=text_number(partition_s)
    )
    if after == before:
        return outcome("same", text)
    return outcome("double" if after >= 2 * before else "more", text)


def _guide(run: Day, start_s: float, end_s: float) -> list[Step]:
    if start_s == end_s:
        return [step("", UNTIL_S)]
    payouts = [(w.told_s, w) for w in run.withdrawals if w.paid and w.told_s]
    offline_s = [at_s for at_s, w in payouts if w.alone and start_s < at_s < end_s]
    online_s = [at_s for at_s, w in payouts if not w.alone and start_s < at_s < end_s]
    # Pause at the first withdrawal that the bank approves without the funds, or else just before the partition heals.
    overdrawn_s = [at_s + _CAPTION_DELAY_S for at_s, w in payouts if not w.alone and not w.had]
    pause_s = min([end_s - 0.01, *overdrawn_s])

    steps = []
    if offline_s:
        steps = [caption for caption in _divergence(run, online_s, min(offline_s), end_s) if caption["at"] < pause_s]
        text = _("The bank hasn't heard of that cash, so the online ATM relies on an inflated balance.")
    elif _balance_before(run.books, end_s) < _balance_before(run.balance, end_s):
        text = _("The bank debited a withdrawal, but its approval never reached the ATM.")
    else:
        text = _("Only the online ATM can still ask the bank.")
    steps.append(step(text, pause_s, key=True, travel_ms=6000))
    if approvals := sum(at_s > pause_s for at_s in online_s):
        text = _("The bank approves another {amount} before the link returns.", amount=grouped(approvals * AMOUNT))
        steps.append(step(text, end_s - 0.01))
    if offline_s and end_s + 3 < UNTIL_S:
        text = _("When the link returns, the bank learns what the ATMs paid while they were offline.")
        steps.append(step(text, end_s + 3, travel_ms=4000))
    steps[0] |= {"since": start_s, "skip_ms": 0}
    return [*steps, step("", UNTIL_S, travel_ms=800)]


def _divergence(run: Day, online_s: list[float], first_offline_s: float, end_s: float) -> Iterator[Step]:
    """Yield the captions that show the recorded and actual balances drifting apart."""
    if earlier_s := [at_s for at_s in online_s if at_s < first_offline_s]:
        yield step(_("The online ATM asks the bank first, so both balances drop."), max(earlier_s) + _CAPTION_DELAY_S)
    yield step(_("An offline ATM can't ask, so only the actual balance drops."), first_offline_s + _CAPTION_DELAY_S)
    if empty_s := [at_s for at_s, amount in run.balance if first_offline_s < at_s < end_s and amount <= 0]:
        yield step(_("The ATMs keep paying until the account is empty."), empty_s[0] + 0.01)


def _balance_before(history: Sequence[tuple[float, int]], at_s: float) -> int:
    return [amount for since_s, amount in history if since_s < at_s][-1]


def told_balance(found: Day, start_s: float = 0) -> str:
    """Explain the final balance as the balance at `start_s` minus the withdrawals since."""
    offline = sum(w.amount for w in found.withdrawals if w.paid and w.alone and (w.told_s or 0) > start_s)
    opening = [amount for since_s, amount in found.balance if since_s <= start_s][-1]
    final = found.balance[-1][1]
    approved = opening - final - offline
    text = _("With all cash counted: {opening} − {paid} approved − {alone} paid offline = {left}.")
    return text.format(opening=grouped(opening), paid=grouped(approved), alone=grouped(offline), left=grouped(final))


def numbers(days: list[Day]) -> list[Json]:
    dispensed = [sum(w.amount for w in run.withdrawals if w.paid) for run in days]
    balances = [run.balance[-1][1] for run in days]
    rows = {
        _("Successful withdrawals"): [sum(w.paid for w in run.withdrawals) for run in days],
        _("Declined despite funds"): [run.refused_with_money for run in days],
        _("Overdraft"): [run.overdraft for run in days],
        _("Cash dispensed"): dispensed,
        _("Final balance"): balances,
        _("Final balance + cash dispensed"): [cash + left for cash, left in zip(dispensed, balances, strict=True)],
    }
    return [number(label, *map(grouped, values)) for label, values in rows.items()]


def log(found: Day) -> list[str]:
    templates = {
        "paid": _("{t} s: {machine} dispensed cash with the bank's approval."),
        "alone": _("{t} s: {machine} dispensed cash in stand-in mode."),
        "refused": _("{t} s: {machine} declined a withdrawal that the balance didn't cover."),
        "denied": _("{t} s: {machine} declined a withdrawal even though the account had enough money."),
    }
    answered = sorted(((w.told_s, w) for w in found.withdrawals if w.told_s is not None), key=lambda pair: pair[0])
    return [templates[_status(w)].format(t=text_number(at_s, 1), machine=name_of(w.machine)) for at_s, w in answered]


def notice(found: Day) -> str | None:
    """Describe the first problem with a learner's ATM, if there was one."""
    for event in found.trace:
        if event.kind == "error":
            text = _("{node} raised an exception at {t} s: {what}")
            return text.format(node=name_of(event.node), t=text_number(event.at_s, 3), what=str(event.detail)[:300])
        if event.kind == "end":
            text = _(
                "The simulation hit its event limit at {t} s. Check whether your ATMs send messages in an endless loop."
            )
            return text.format(t=text_number(event.at_s, 1))
    unanswered = sum(w.told_s is None for w in found.withdrawals)
    if unanswered:
        return ngettext(
            "{n} customer got no response. Call ctx.reply or ctx.refuse for every request.",
            "{n} customers got no response. Call ctx.reply or ctx.refuse for every request.",
            unanswered,
        )
    return None


def _words() -> Json:
    return {
        "online": _("online"),
        "scene": {"limit": _("can pay"), "declined": _("{n} declined"), "report": _("reports"), "cut": _("partition")},
        "totals": {"paid": _("Approved by bank"), "alone": _("Paid offline"), "denied": _("Wrongly declined")},
        "home": _("Online ATM"),
        "machine": _("ATM {n}"),
        "dead": _("offline for {n} s"),
        "dead_from": _("Partition start"),
        "dead_to": _("Partition end"),
        "seconds": _("{n} s"),
        "became": {
            "paid": _("Bank approval"),
            "alone": _("Stand-in approval"),
            "refused": _("Insufficient funds"),
            "denied": _("Declined despite funds"),
        },
        "left": _("Actual balance"),
        "known": _("Recorded balance"),
        "unreported": _("Not yet reported"),
    }


def cash_machine_panel(machine: Callable[..., Any] | None = None, **params: Any) -> CashMachinePanel:
    """Open the panel, optionally with your own ATM class. `params` sets the controls, as in `limit=5000`."""
    return CashMachinePanel(machine, **params)
