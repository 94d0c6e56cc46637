"""Run the three-bank experiment that `ledger.py` describes."""

import threading
import time
from collections import Counter
from itertools import chain, count
from random import Random

import psycopg

from faultlab.live.postgres import connections
from faultlab.live.postgres.failover_play import LIMIT_S, address, stick
from faultlab.live.postgres.lab import FIRST, SECOND, PostgresLab
from faultlab.live.postgres.ledger import BANKS, NAIVE, SYNCHRONOUS, Bank, BankLedger
from faultlab.live.postgres.steps import Step

TELLER = "teller"
ACCOUNTS = 100
OPENING_USD, TRANSFER_USD = 10_000, 100
# Accounts below PAYERS only send money and the rest only receive it, so transfers can't deadlock. Accounts from OUTSIDE
# up belong to other banks, so the processor pays those transfers out.
PAYERS, OUTSIDE = 50, 75
CUSTOMERS = 5  # per bank
UNANSWERED = 10  # One response in this many is lost.
# The latency range of external services, such as fraud detection. The naive bank calls them between debit and credit.
ELSEWHERE_S = 0.01, 0.03
CALM_S, AFTER_S = 0.8, 0.5  # how long the customers run before the stall and after the promotion
RETRY_S = 0.05

# A trigger derives each balance from the entries. The teller can add entries, but can't set a balance.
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

# The naive bank lacks these constraints. The last one is deferred until commit, because a transfer is unbalanced
# between its two entries.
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

# Each transfer's number of debits and of credits.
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
    """One bank's customers, each on a thread, with their records and the processor's."""

    def __init__(self, lab: PostgresLab, bank: str, stopped: threading.Event) -> None:
        self.bank = bank
        self.stopped = stopped
        mode = "on" if bank == SYNCHRONOUS else "local"
        self.address = {**address(lab, TELLER), "options": f"-c search_path={bank} -c synchronous_commit={mode}"}
        self.acknowledged: set[str] = set()
        self.retried: set[str] = set()
        self.paid_out: Counter[str] = Counter()  # how many times the processor paid each transfer
        self.threads = [threading.Thread(target=self._run, args=(n,), daemon=True) for n in range(CUSTOMERS)]
        for thread in self.threads:
            thread.start()

    def _run(self, customer: int) -> None:
        rng = Random(customer)
        connection = None
        for n in count(1):
            transfer = f"{customer}/{n}"
            payer, payee = rng.randrange(PAYERS), rng.randrange(PAYERS, ACCOUNTS)
            lose_response = n % UNANSWERED == 0
            while True:  # Retry until the transfer is acknowledged.
                try:
                    connection = connection or connections.connect(**self.address)
                    self._transfer(connection, transfer, payer, payee, delay_s=rng.uniform(*ELSEWHERE_S))
                    if not lose_response:
                        self.acknowledged.add(transfer)
                        break
                    lose_response = False
                except psycopg.Error:
                    connection = None
                    if self.stopped.is_set():
                        return
                    time.sleep(RETRY_S)
                self.retried.add(transfer)
            if self.stopped.is_set():
                return

    def _transfer(self, connection: psycopg.Connection, transfer: str, payer: int, payee: int, delay_s: float) -> None:
        debit, credit = (transfer, payer, -TRANSFER_USD), (transfer, payee, TRANSFER_USD)
        is_payout = payee >= OUTSIDE
        if self.bank == NAIVE:
            connection.execute(ENTRY, debit)
            time.sleep(delay_s)
            if is_payout:
                self.paid_out[transfer] += 1
            connection.execute(ENTRY, credit)
        else:
            connection.execute(BOTH_ENTRIES, debit + credit)
            time.sleep(delay_s)
            if is_payout:
                self.paid_out[transfer] = 1  # The processor also deduplicates by idempotency key.


def _total_usd(lab: PostgresLab, server: str, bank: str) -> int:
    return int(lab.server(server).ask(f"SELECT sum(usd) FROM {bank}.accounts"))


def _reconcile(lab: PostgresLab, customers: _Customers, before_usd: int) -> Bank:
    with lab.server(SECOND).connect() as connection:
        rows = connection.execute(ENTRIES.format(bank=customers.bank)).fetchall()
    complete = {transfer for transfer, debits, credits in rows if debits and credits}
    debited = Counter({transfer: debits for transfer, debits, _credits in rows})
    return Bank(
        name=customers.bank,
        confirmed=len(customers.acknowledged),
        lost=len(customers.acknowledged - complete),
        repeated=len(customers.retried),
        twice=sum(max(debits, credits) > 1 for _transfer, debits, credits in rows),
        before_usd=before_usd,
        after_usd=_total_usd(lab, SECOND, customers.bank),
        unbooked_usd=TRANSFER_USD * (customers.paid_out - debited).total(),
    )


def _try_forbidden_statements(customers: _Customers) -> Step:
    lines = []
    with connections.connect(**customers.address) as connection:
        for command in FORBIDDEN:
            try:
                connection.execute(command)
                lines += [command, "OK"]
            except psycopg.Error as error:
                lines += [command, f"{error.diag.severity}:  {error.diag.message_primary}"]
    return Step(said=tuple(lines))


def play(stuck_s: float) -> BankLedger:
    """Run the experiment once. Raises OSError if PostgreSQL can't start."""
    with PostgresLab(payments=1, summarize_wal=False) as lab:
        with lab.server(FIRST).connect() as connection:
            connection.execute(f"CREATE ROLE {TELLER} LOGIN")
            for bank in BANKS:
                connection.execute(f"CREATE SCHEMA {bank}; GRANT USAGE ON SCHEMA {bank} TO {TELLER}")
                connection.execute(f"SET search_path = {bank}")
                connection.execute(BOOKS if bank == NAIVE else BOOKS + RULES)
        lab.standby(SECOND, synchronous=True)  # The other two banks opt out with synchronous_commit=local.
        before_usd = {bank: _total_usd(lab, FIRST, bank) for bank in BANKS}
        stopped = threading.Event()
        customers = {bank: _Customers(lab, bank, stopped) for bank in BANKS}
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
            stopped.set()
        for thread in chain.from_iterable(customers[bank].threads for bank in BANKS):
            thread.join(LIMIT_S)
        banks = tuple(_reconcile(lab, customers[bank], before_usd[bank]) for bank in BANKS)
        rejections = _try_forbidden_statements(customers[SYNCHRONOUS])
        return BankLedger(**lab.made_on(), stuck_s=stuck_s, banks=banks, refused=rejections)
