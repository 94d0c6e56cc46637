"""Takes no locks: every transaction is SERIALIZABLE, with three attempts and backoff. Rules protect the entries."""

import functools
import random
import time
from itertools import accumulate

from psycopg import IsolationLevel, errors

ATTEMPTS = 3


def transactional(method):
    @functools.wraps(method)
    def run(self, *args):
        for attempt in range(1, ATTEMPTS + 1):
            try:
                with self.db.transaction():
                    return method(self, *args)
            except errors.SerializationFailure, errors.DeadlockDetected, errors.UniqueViolation:
                if attempt == ATTEMPTS:
                    raise
                time.sleep(random.uniform(0, 0.002 * 2**attempt))

    return run


class Ledger:
    schema = """
        CREATE TABLE accounts (name text PRIMARY KEY, credit_limit bigint);
        CREATE TABLE entries (id serial, key text, account text, amount bigint, created timestamptz DEFAULT now());
        CREATE RULE no_updates AS ON UPDATE TO entries DO INSTEAD NOTHING;
        CREATE RULE no_deletes AS ON DELETE TO entries DO INSTEAD NOTHING;
    """

    def __init__(self, db, processor):
        db.isolation_level = IsolationLevel.SERIALIZABLE
        self.db, self.processor = db, processor

    def rows(self, query, *params):
        with self.db.cursor() as cursor:
            cursor.execute(query, params)
            return cursor.fetchall()

    def open_account(self, name, credit_limit):
        self.db.execute("INSERT INTO accounts VALUES (%s, %s)", (name, credit_limit))

    def balance(self, account):
        return self.rows("SELECT sum(amount) FROM entries WHERE account = %s", account)[0][0] or 0

    def statement(self, account):
        rows = self.rows("SELECT key, amount FROM entries WHERE account = %s ORDER BY id", account)
        return [(*row, total) for row, total in zip(rows, accumulate(amount for _, amount in rows), strict=True)]

    def limit(self, account):
        for (limit,) in self.rows("SELECT credit_limit FROM accounts WHERE name = %s", account):
            return float("inf") if limit is None else limit
        raise ValueError(f"unknown account {account!r}")

    def write(self, key, source, target, amount):
        insert = "INSERT INTO entries (key, account, amount) VALUES (%s, %s, %s)"
        self.db.cursor().executemany(insert, [(key, source, -amount), (key, target, amount)])

    def post(self, key, source, target, amount):
        if type(amount) is not int or amount <= 0 or source == target:
            raise ValueError("invalid transfer")
        self.limit(target)
        if amount - self.balance(source) > self.limit(source):
            return "insufficient_funds"
        self.write(key, source, target, amount)
        return "posted"

    transfer = transactional(post)


class IdempotentLedger(Ledger):
    schema = (
        Ledger.schema
        + """
        CREATE TABLE requests (
            key text, source text, target text, amount bigint, payee text, response text, status text,
            PRIMARY KEY (source, key)
        );
    """
    )

    def submit(self, key, source, target, amount, payee=None):
        query = "SELECT target, amount, payee, response FROM requests WHERE key = %s AND source = %s"
        for *request, response in self.rows(query, key, source):
            if request != [target, amount, payee]:
                raise ValueError("this key was used with other parameters")
            return response
        response = self.post(key, source, target, amount)
        status = "pending" if payee is not None and response == "posted" else None
        row = (key, source, target, amount, payee, response, status)
        self.db.execute("INSERT INTO requests VALUES (%s, %s, %s, %s, %s, %s, %s)", row)
        return response

    transfer = transactional(submit)


ConcurrentLedger = IdempotentLedger


class Payments(ConcurrentLedger):
    @transactional
    def pay_bill(self, key, account, payee, amount):
        return self.submit(key, account, "processor", amount, payee)

    def payment_status(self, key, account):
        rows = self.rows("SELECT status FROM requests WHERE key = %s AND source = %s", key, account)
        return rows[0][0] if rows else None

    def relay(self):
        for key, account, payee, amount in self.rows(
            "SELECT key, source, payee, amount FROM requests WHERE status = 'pending'"
        ):
            try:
                status = self.processor.pay(key=f"{account}:{key}", account=account, payee=payee, amount=amount)
            except TimeoutError:
                continue
            self.settle(key, account, amount, status)

    @transactional
    def settle(self, key, account, amount, status):
        if self.payment_status(key, account) == "pending":
            self.db.execute("UPDATE requests SET status = %s WHERE key = %s AND source = %s", (status, key, account))
            if status == "declined":
                self.write(f"{key}:refund", "processor", account, amount)


class PaymentService(Payments):
    def reconcile(self):
        records = {sent.key: sent._replace(key=sent.key.rsplit(":", 1)[1]) for sent in self.processor.records()}
        restored = [key for key, record in records.items() if record.status == "paid" and self.restore(record)]
        for record in records.values():
            self.settle(record.key, record.account, record.amount, record.status)
        return restored

    @transactional
    def restore(self, record):
        if self.payment_status(record.key, record.account):
            return False
        self.db.execute("DELETE FROM requests WHERE key = %s AND source = %s", (record.key, record.account))
        insert = "INSERT INTO requests VALUES (%s, %s, 'processor', %s, %s, 'posted', 'paid')"
        self.db.execute(insert, (record.key, record.account, record.amount, record.payee))
        self.write(record.key, record.account, "processor", record.amount)
        return True
