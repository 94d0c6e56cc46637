"""The story of `ledger.py`, played: the books of three banks, their customers, and the outside processor."""

from __future__ import annotations

import threading
import time
from collections import Counter
from itertools import count
from random import Random
from typing import Any

import psycopg

from faultlab.live.postgres.failover_play import LIMIT_S, address, stick
from faultlab.live.postgres.lab import FIRST, SECOND, PostgresLab
from faultlab.live.postgres.ledger import BANKS, NAIVE, SYNCHRONOUS, Bank, BankLedger
from faultlab.live.postgres.steps import Step

TELLER = "teller"
ACCOUNTS, OPENING_USD, TRANSFER_USD = 100, 10_000, 100
# Accounts below the first number pay, the others are paid, so that no two transfers wait for each other. Those from the
# second on belong to other banks, and the processor pays them out.
PAYERS, OUTSIDE = 50, 75
CUSTOMERS, UNANSWERED = 5, 10  # customers of each bank at a time; one answer in so many gets lost
# Services outside of the database (fraud detection, the processor) take between so long and so long. The naive bank
# asks them between its two statements.
ELSEWHERE_S = 0.01, 0.03
CALM_S, AFTER_S, RETRY_S = 0.8, 0.5, 0.05

# An account's balance follows from the entries, and nobody can set it: the teller may only add entries.
BOOKS = f"""
CREATE TABLE accounts (id int PRIMARY KEY, usd bigint NOT NULL);
CREATE TABLE ledger (transfer text NOT NULL, account int NOT NULL REFERENCES accounts, usd bigint NOT NULL);

CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path FROM CURRENT AS $$ BEGIN
    UPDATE accounts SET usd = usd + NEW.usd WHERE id = NEW.account;
    RETURN NULL;
END $$;
CREATE TRIGGER book AFTER INSERT ON ledger FOR EACH ROW EXECUTE FUNCTION book();

GRANT SELECT, INSERT ON ledger TO teller;
INSERT INTO accounts SELECT n, {OPENING_USD} FROM generate_series(0, {ACCOUNTS - 1}) n;
"""

# What the naive bank lacks. The last rule is looked at when the transaction commits, because between its entries a
# transfer does not balance.
RULES = """
ALTER TABLE accounts ADD CONSTRAINT never_below_zero CHECK (usd >= 0);
ALTER TABLE ledger ADD CONSTRAINT booked_once PRIMARY KEY (transfer, account);

CREATE FUNCTION balance() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$ BEGIN
    IF (SELECT sum(usd) FROM ledger WHERE transfer = NEW.transfer) <> 0 THEN
        RAISE 'debit and credit of % differ', NEW.transfer;
    END IF;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER debit_equals_credit AFTER INSERT ON ledger DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION balance();
"""

ENTRIES = """
SELECT transfer, count(*) FILTER (WHERE usd < 0), count(*) FILTER (WHERE usd > 0) FROM {bank}.ledger GROUP BY transfer
"""
ENTRY = "INSERT INTO ledger VALUES (%s, %s, %s)"
BOTH_ENTRIES = "INSERT INTO ledger VALUES (%s, %s, %s), (%s, %s, %s) ON CONFLICT DO NOTHING"
FORBIDDEN = (
    "UPDATE ledger SET usd = 0",
    "DELETE FROM ledger",
    "INSERT INTO ledger VALUES ('mine', 7, 100)",
    "INSERT INTO ledger VALUES ('mine', 8, -1000000), ('mine', 7, 1000000)",
)


class _Customers:
    """The customers of a bank, each in a thread, until it is `over`; and what they and the processor know."""

    def __init__(self, lab: PostgresLab, bank: str, over: threading.Event) -> None:
        self.bank, self.over = bank, over
        waits = "on" if bank == SYNCHRONOUS else "local"
        self.address = {**address(lab, TELLER), "options": f"-c search_path={bank} -c synchronous_commit={waits}"}
        self.confirmed: set[str] = set()
        self.repeated: set[str] = set()
        self.paid_out: Counter[str] = Counter()
        self.threads = [threading.Thread(target=self._serve, args=(n,), daemon=True) for n in range(CUSTOMERS)]
        for thread in self.threads:
            thread.start()

    def _serve(self, customer: int) -> None:
        chance, connection = Random(customer), None
        for n in count(1):
            transfer, payer, payee = f"{customer}/{n}", chance.randrange(PAYERS), chance.randrange(PAYERS, ACCOUNTS)
            arrives = n % UNANSWERED != 0  # the answer, on the customer's phone
            while True:
                try:
                    connection = connection or psycopg.connect(**self.address)
                    self._transfer(connection, transfer, payer, payee, chance.uniform(*ELSEWHERE_S))
                    if arrives:
                        self.confirmed.add(transfer)
                        break
                    arrives = True
                except psycopg.Error:
                    connection = None
                    if self.over.is_set():  # nobody will answer any more
                        return
                    time.sleep(RETRY_S)
                self.repeated.add(transfer)
            if self.over.is_set():
                return

    def _transfer(self, connection: Any, transfer: str, payer: int, payee: int, elsewhere_s: float) -> None:
        debit, credit = (transfer, payer, -TRANSFER_USD), (transfer, payee, TRANSFER_USD)
        if self.bank == NAIVE:
            connection.execute(ENTRY, debit)
        else:
            connection.execute(BOTH_ENTRIES, debit + credit)
        time.sleep(elsewhere_s)
        if payee >= OUTSIDE:
            # The processor, too, knows an id again, if it is given one.
            self.paid_out[transfer] = self.paid_out[transfer] + 1 if self.bank == NAIVE else 1
        if self.bank == NAIVE:
            connection.execute(ENTRY, credit)


def _money_usd(lab: PostgresLab, server: str, bank: str) -> int:
    return int(lab.server(server).ask(f"SELECT sum(usd) FROM {bank}.accounts"))


def _compare(lab: PostgresLab, customers: _Customers, before_usd: int) -> Bank:
    """Hold the ledger on the new primary to what customers and processor know."""
    with lab.server(SECOND).connect() as connection:
        rows = connection.execute(ENTRIES.format(bank=customers.bank)).fetchall()
    debits, credits = ({row[0]: row[side] for row in rows} for side in (1, 2))
    whole = {transfer for transfer in debits if debits[transfer] and credits[transfer]}
    return Bank(
        name=customers.bank,
        confirmed=len(customers.confirmed),
        lost=len(customers.confirmed - whole),
        repeated=len(customers.repeated),
        twice=sum(max(debits[transfer], credits[transfer]) > 1 for transfer in debits),
        before_usd=before_usd,
        after_usd=_money_usd(lab, SECOND, customers.bank),
        unbooked_usd=TRANSFER_USD * sum(max(0, n - debits.get(t, 0)) for t, n in customers.paid_out.items()),
    )


def _refused(customers: _Customers) -> Step:
    """Break each rule of the ledger, and write down what the database says."""
    said = []
    with psycopg.connect(**customers.address) as connection:
        for command in FORBIDDEN:
            try:
                connection.execute(command)
                said += [command, "OK"]
            except psycopg.Error as error:
                said += [command, f"{error.diag.severity}:  {error.diag.message_primary}"]
    return Step(said=tuple(said))


def play(stuck_s: float) -> BankLedger:
    """Play the story once. OSError where PostgreSQL cannot be started."""
    with PostgresLab(payments=1, summarize_wal=False) as lab:
        with lab.server(FIRST).connect() as connection:
            connection.execute(f"CREATE ROLE {TELLER} LOGIN")
            for bank in BANKS:
                connection.execute(f"CREATE SCHEMA {bank}; GRANT USAGE ON SCHEMA {bank} TO {TELLER}")
                connection.execute(f"SET search_path = {bank}")
                connection.execute(BOOKS if bank == NAIVE else BOOKS + RULES)
        lab.standby(SECOND, synchronous=True)  # who does not want to wait for it says so
        before_usd = {bank: _money_usd(lab, FIRST, bank) for bank in BANKS}
        over = threading.Event()
        groups = [_Customers(lab, bank, over) for bank in BANKS]
        try:
            time.sleep(CALM_S)
            if stuck_s:
                stick(lab)
                time.sleep(stuck_s)
            lab.kill(FIRST)
            lab.fence(FIRST)
            lab.promote(SECOND)
            time.sleep(AFTER_S)
        finally:
            over.set()
        for group in groups:
            for thread in group.threads:
                thread.join(LIMIT_S)
        banks = tuple(_compare(lab, group, before_usd[group.bank]) for group in groups)
        return BankLedger(**lab.made_on(), stuck_s=stuck_s, banks=banks, refused=_refused(groups[-1]))
