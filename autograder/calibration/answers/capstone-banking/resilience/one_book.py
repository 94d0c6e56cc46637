"""One list of entries for all payments, saved as a whole; the state of the breaker is computed from two moments."""


class PaymentBreaker:
    def __init__(self, store):
        self.store = store
        self.book = store.load() or []  # [payment, what to do next, is it out?], the oldest first
        for entry in self.book:
            if entry[2]:
                entry[1:] = ["ask", False]
        self.recent = []
        self.closed_from = 0
        self.probing = False

    def out(self, now_s, entries):
        for entry in entries:
            entry[2] = True
        self.store.save(self.book)
        return [(entry[1], entry[0]) for entry in entries]

    def pay(self, now_s, payment):
        entry = [payment, "send", False]
        self.book.append(entry)
        return self.out(now_s, [entry] if self.is_closed() else [])

    def is_closed(self):
        return self.closed_from == 0

    def answer(self, now_s, payment, answer):
        place, entry = next((i, e) for i, e in enumerate(self.book) if e[0] == payment)
        was_probe = self.probing == payment
        if answer == "paid":
            del self.book[place]
        elif answer == "unpaid":
            entry[1:] = ["send", False]
        elif answer == "error":
            entry[2] = False
        else:
            entry[1:] = ["ask", False]
        self.store.save(self.book)
        good = answer in ("paid", "unpaid")
        if was_probe:
            self.probing = False
            self.recent = []
            self.closed_from = 0 if good else now_s + 60
        elif self.is_closed() and not good:
            self.recent = [*self.recent[-4:], now_s]
            if len(self.recent) == 5 and now_s - self.recent[0] < 30:
                self.closed_from = now_s + 60
        return []

    def tick(self, now_s):
        waiting = [entry for entry in self.book if not entry[2]]
        if self.is_closed():
            return self.out(now_s, waiting[:3])
        if now_s >= self.closed_from and not self.probing and waiting:
            self.probing = waiting[0][0]
            return self.out(now_s, waiting[:1])
        return []


LIMITS = {
    ("connection", True): 5,
    ("connection", False): 5,
    ("deadlock", True): 3,
    ("deadlock", False): 3,
    ("timeout", False): 2,
}


def database_retry(write, error, attempt, chance):
    if attempt < LIMITS.get((error, write), 1):
        return chance * (0.1, 0.2, 0.4, 0.8)[attempt - 1]


PER_S = {"web": 3300, "mobile": 4600, "cash": 500, "calls": 100, "payments": 1450, "credit": 50, "reports": 20}
SECONDS = {
    "web": 0.008,
    "mobile": 0.008,
    "cash": 0.008,
    "calls": 0.02,
    "payments": 0.052,
    "credit": 0.312,
    "reports": 3,
}
PAYDAY = dict.fromkeys(PER_S, 2) | dict.fromkeys(["payments", "credit", "reports"], 1.25)
BULKHEADS = {
    "pools": {line: round(PAYDAY[line] * PER_S[line] * SECONDS[line] / 0.9) + 3 for line in PER_S},
    "services": {
        "fraud": {"timeout": "0.4 s", "breaker": True, "without": "later"},
        "bureau": {"timeout": "900 ms", "breaker": True, "without": "later"},
    },
}
