"""Optimistic locking with a version column, raw BEGIN and COMMIT, dict rows, and requests stored as jsonb."""

import psycopg
from psycopg.rows import dict_row
from psycopg.types.json import Jsonb

MATCHES = "key = %s AND params->>'source' = %s"


class Conflict(Exception):
    pass


class Ledger:
    schema = """
        CREATE TABLE accounts (name text PRIMARY KEY, credit_limit bigint, balance bigint, version int);
        CREATE TABLE entries (key text, account text, amount bigint, version int, UNIQUE (account, version));
        REVOKE ALL ON entries FROM CURRENT_USER;
        GRANT SELECT, INSERT ON entries TO CURRENT_USER;
    """

    def __init__(self, db, processor):
        self.db, self.processor = db, processor
        self.cur = db.cursor(row_factory=dict_row)

    def retrying(self, work, *args):
        while True:
            self.cur.execute("BEGIN")
            try:
                result = work(*args)
                self.cur.execute("COMMIT")
                return result
            except Conflict, psycopg.errors.DeadlockDetected, psycopg.errors.UniqueViolation:
                self.cur.execute("ROLLBACK")
            except Exception:
                self.db.rollback()
                raise

    def open_account(self, name, credit_limit):
        self.cur.execute("INSERT INTO accounts VALUES (%s, %s, 0, 0)", (name, credit_limit))

    def account(self, name):
        self.cur.execute("SELECT * FROM accounts WHERE name = %s", (name,))
        if self.cur.rowcount == 0:
            raise ValueError(f"no account {name}")
        return self.cur.fetchone()

    def balance(self, account):
        return self.account(account)["balance"]

    def statement(self, account):
        lines, total = [], 0
        for row in self.cur.execute("SELECT key, amount FROM entries WHERE account = %s ORDER BY version", (account,)):
            total += row["amount"]
            lines.append((row["key"], row["amount"], total))
        return lines

    def post(self, key, source, target, amount, check_limit=True):
        if not isinstance(amount, int) or amount <= 0 or source == target:
            raise ValueError("invalid transfer")
        debited, credited = self.account(source), self.account(target)
        if (
            check_limit
            and debited["credit_limit"] is not None
            and debited["balance"] + debited["credit_limit"] < amount
        ):
            return "insufficient_funds"
        for row, change in ((debited, -amount), (credited, amount)):
            self.cur.execute(
                "UPDATE accounts SET balance = %s, version = version + 1 WHERE name = %s AND version = %s",
                (row["balance"] + change, row["name"], row["version"]),
            )
            if self.cur.rowcount == 0:
                raise Conflict
            self.cur.execute("INSERT INTO entries VALUES (%s, %s, %s, %s)", (key, row["name"], change, row["version"]))
        return "posted"

    def transfer(self, key, source, target, amount):
        return self.retrying(self.post, key, source, target, amount)


class IdempotentLedger(Ledger):
    schema = (
        Ledger.schema
        + """
        CREATE TABLE requests (key text, params jsonb, response text, status text);
        CREATE UNIQUE INDEX ON requests (key, (params->>'source'));
    """
    )

    def request(self, key, source):
        return self.cur.execute(f"SELECT * FROM requests WHERE {MATCHES}", (key, source)).fetchone()

    def handle(self, key, params):
        if earlier := self.request(key, params["source"]):
            if earlier["params"] != params:
                raise ValueError("different parameters")
            return earlier["response"]
        response = self.post(key, params["source"], params.get("target", "processor"), params["amount"])
        status = "pending" if "payee" in params and response == "posted" else None
        self.cur.execute("INSERT INTO requests VALUES (%s, %s, %s, %s)", (key, Jsonb(params), response, status))
        return response

    def transfer(self, key, source, target, amount):
        return self.retrying(self.handle, key, {"source": source, "target": target, "amount": amount})


class ConcurrentLedger(IdempotentLedger):
    pass


class Payments(ConcurrentLedger):
    def pay_bill(self, key, account, payee, amount):
        return self.retrying(self.handle, key, {"source": account, "payee": payee, "amount": amount})

    def payment_status(self, key, account):
        return (self.request(key, account) or {}).get("status")

    def relay(self):
        for row in self.cur.execute("SELECT * FROM requests WHERE status = 'pending' ORDER BY key DESC").fetchall():
            key, params = row["key"], row["params"]
            account = params["source"]
            try:
                status = self.processor.pay(f"{account}:{key}", account, params["payee"], params["amount"])
            except TimeoutError:
                continue
            self.retrying(self.settle, key, account, status)

    def settle(self, key, account, status):
        update = f"UPDATE requests SET status = %s WHERE {MATCHES} AND status = 'pending' RETURNING params"
        row = self.cur.execute(update, (status, key, account)).fetchone()
        if row and status == "declined":
            self.post(f"{key}:refund", "processor", account, row["params"]["amount"])


class PaymentService(Payments):
    def reconcile(self):
        return [record.key for record in self.processor.records() if self.retrying(self.repair, record)]

    def repair(self, record):
        key = record.key.removeprefix(record.account + ":")
        if self.payment_status(key, record.account) or record.status == "declined":
            self.settle(key, record.account, record.status)
            return False
        params = Jsonb({"source": record.account, "payee": record.payee, "amount": record.amount})
        self.cur.execute(f"DELETE FROM requests WHERE {MATCHES} AND status IS NULL", (key, record.account))
        self.cur.execute("INSERT INTO requests VALUES (%s, %s, 'posted', 'paid')", (key, params))
        self.post(key, record.account, "processor", record.amount, check_limit=False)
        return True
