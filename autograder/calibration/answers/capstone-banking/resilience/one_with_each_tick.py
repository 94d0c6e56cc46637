"""An object for each payment, and only one of them goes out with each tick, questions first. Whoever is new after a
restart begins with a closed breaker."""

from collections import deque


class Order:
    """One payment: what to do next, and what is under way."""

    def __init__(self, name, question=False):
        self.name, self.question = name, question
        self.under_way = self.trial = self.late = False

    def go(self):
        self.under_way = True
        return [("ask" if self.question else "send", self.name)]

    def hear(self, answer):
        """What came of it; True if it is settled."""
        self.under_way = self.trial = self.late = False
        if answer == "timeout":
            self.question = True
        elif answer == "unpaid":
            self.question = False
        return answer == "paid"


class PaymentBreaker:
    def __init__(self, store):
        self.store, self.orders = store, {}
        self.troubles = deque(maxlen=5)
        self.closed, self.again_at = True, 0.0
        for name, unclear in (store.load() or {}).items():
            self.orders[name] = Order(name, unclear)

    def keep(self, actions):
        # Whatever is under way may be paid when the next desk begins.
        self.store.save({order.name: order.question or order.under_way for order in self.orders.values()})
        return actions

    def pay(self, now_s, payment):
        order = self.orders[payment] = Order(payment)
        return self.keep(order.go() if self.closed else [])

    def answer(self, now_s, payment, answer):
        order = self.orders[payment]
        good, trial, late = answer in ("paid", "unpaid"), order.trial, order.late
        if order.hear(answer):
            del self.orders[payment]
        if trial and good:
            self.closed = True
            self.troubles.clear()
        elif trial:
            self.again_at = now_s + 60
        elif self.closed and not good and not late:
            self.troubles.append(now_s)
            if len(self.troubles) == 5 and self.troubles[-1] - self.troubles[0] < 30:
                self.closed, self.again_at = False, now_s + 60
                for other in self.orders.values():
                    other.late = other.under_way
        return self.keep([])

    def tick(self, now_s):
        if not self.closed and (now_s < self.again_at or any(order.trial for order in self.orders.values())):
            return []
        waiting = sorted((order for order in self.orders.values() if not order.under_way), key=lambda o: not o.question)
        if not waiting:
            return []
        waiting[0].trial = not self.closed
        return self.keep(waiting[0].go())


def database_retry(write, error, attempt, chance):
    waits_s = [0.1, 0.2, 0.4, 0.8]
    if error == "deadlock":
        del waits_s[2:]
    elif error == "timeout":
        del waits_s[0 if write else 1 :]
    elif error != "connection":
        waits_s.clear()
    return waits_s[attempt - 1] * chance if attempt <= len(waits_s) else None


BULKHEADS = {
    "pools": {"web": 59, "mobile": 82, "cash": 11, "calls": 7, "payments": 134, "credit": 23, "reports": 84},
    "services": {
        "fraud": {"timeout": "0.25 s", "breaker": True, "without": "later"},
        "bureau": {"timeout": "800 ms", "breaker": True, "without": "later"},
    },
}
