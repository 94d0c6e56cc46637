"""A bank's primary is killed while customers transfer money: what do the books of the standby say, and who is poorer?

`bank_ledger` (in `recorded.py`) plays the story with three banks at once. They live on the same two servers, so that
the same failure hits them in the same moment:

- *naive*: a transfer is two statements, debit and credit, each committed by itself. It has no id.
- *asynchronous*: one statement books both entries, so both are there or neither is. Each transfer has an id, and an id
  that is in the ledger already is not booked again.
- *synchronous*: the same, and a commit waits until the standby has it too.

1. Customers transfer $100 at a time. Half of the payments leave the bank: an outside processor pays them out, and what
   it has paid, no database takes back.
2. One answer in ten does not reach the customer's phone, who then sends the transfer again, as do all who see an error.
3. The link to the standby sticks for `stuck_s`, the primary is killed and fenced, and the standby is promoted.
4. The customers go on. In the end the ledger on the new primary is compared with what customers and processor know.

On one machine a standby is hardly ever behind. It is the link that makes the losses visible: how many there are follows
from `stuck_s` and from how much is paid in that time. With `stuck_s=0` most runs lose none. What does not depend on it
are the zeros of the synchronous bank.

The ledger is one of double entry: what one account gives, another gets, so the sum of all accounts never changes. That
finds half a transfer. It does not find one that is missing as a whole; for this one has to ask somebody outside.

Left out: people, and how a bank pays back.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from faultlab.i18n import N_, _, number
from faultlab.live.postgres.measurement import Measurement
from faultlab.live.postgres.steps import Step, table

RECORDED = Path(__file__).with_name("ledger.json")
NAIVE, ASYNCHRONOUS, SYNCHRONOUS = "naive", "asynchronous", "synchronous"
BANKS = {
    NAIVE: N_("Bank 1 (naive)"),
    ASYNCHRONOUS: N_("Bank 2 (atomic)"),
    SYNCHRONOUS: N_("Bank 3 (sync)"),
}
QUESTIONS = {
    "confirmed": N_("Transfers acknowledged"),
    "lost": N_("Acknowledged, then lost"),
    "repeated": N_("Transfers retried"),
    "twice": N_("Transfers posted twice"),
    "before_usd": N_("Total balance before ($)"),
    "after_usd": N_("Total balance after ($)"),
    "unbooked_usd": N_("Paid out, not debited ($)"),
}


@dataclass(frozen=True)
class Bank:
    """What became of a bank. A transfer is `lost` if the new primary does not have both of its entries, and booked
    `twice` if it has one of them more than once. `unbooked_usd` left the bank, and no account was charged for it."""

    name: str
    confirmed: int
    lost: int
    repeated: int
    twice: int
    before_usd: int
    after_usd: int
    unbooked_usd: int


@dataclass(frozen=True, repr=False)
class BankLedger(Measurement):
    """A run; its text is a table. `refused` shows what the database says to whoever breaks a rule of the ledger."""

    stuck_s: float
    banks: tuple[Bank, ...]
    refused: Step

    def __getitem__(self, name: str) -> Bank:
        return next(bank for bank in self.banks if bank.name == name)

    def __repr__(self) -> str:
        rows = [(_(text), *(number(getattr(bank, key)) for bank in self.banks)) for key, text in QUESTIONS.items()]
        return "\n".join([*table(["", *(_(BANKS[bank.name]) for bank in self.banks)], rows), self.origin])

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> Self:
        banks = tuple(Bank(**bank) for bank in data["banks"])
        return super().from_data({**data, "banks": banks, "refused": Step.from_data(data["refused"])})
