"""The store has one text. It says what to do for each payment if no answer comes any more, and whether the breaker is
open, so a restart needs no rule of its own. The pools are computed, with more air where a line is small."""

import json
import math


class PaymentBreaker:
    """What is saved is what would have to be done if no answer came any more, so a restart needs no rule of its own."""

    def __init__(self, store):
        self.store = store
        # payment -> "send" or "ask", the next one first; when something failed; until when nothing goes out
        self.owed, self.failed_at, self.shut_until = json.loads(store.load() or "[{}, [], null]")
        self.out = {}  # payment -> what went out, and in which era
        self.era = 0  # a new one begins whenever the breaker opens

    def pay(self, now_s, payment):
        self.owed[payment] = "send"
        return self._leave([payment] if self.shut_until is None else [])

    def answer(self, now_s, payment, answer):
        verb, era = self.out.pop(payment)
        if answer == "paid":
            del self.owed[payment]
        elif answer == "unpaid" or (verb, answer) == ("send", "error"):
            self.owed[payment] = "send"
        if era == self.era:
            if answer in ("error", "timeout"):
                self.failed_at = [*self.failed_at, now_s][-5:]
                many = len(self.failed_at) == 5 and now_s - self.failed_at[0] <= 30
                if many or self.shut_until is not None:
                    self.failed_at, self.shut_until, self.era = [], now_s + 60, era + 1
            elif self.shut_until is not None:
                self.shut_until = None
        return self._leave([])

    def tick(self, now_s):
        waiting = [payment for payment in self.owed if payment not in self.out]
        if self.shut_until is None:
            return self._leave(waiting[:3])
        on_trial = any(era == self.era for _, era in self.out.values())
        return self._leave(waiting[:1] if now_s >= self.shut_until and not on_trial else [])

    def _leave(self, payments):
        calls = [(self.owed.pop(payment), payment) for payment in payments]
        for verb, payment in calls:
            self.owed[payment] = "ask"  # at the end of the queue
            self.out[payment] = verb, self.era
        self.store.save(json.dumps([self.owed, self.failed_at, self.shut_until]))
        return calls


def database_retry(write, error, attempt, chance):
    reads, writes = {"connection": (5, 5), "deadlock": (3, 3), "timeout": (2, 1)}.get(error, (1, 1))
    left = (writes if write else reads) - attempt
    return math.ldexp(chance / 20, attempt) if left > 0 else None


def connections(per_s, held_ms, spare):
    return math.ceil(per_s * held_ms / 1000 * spare)


BULKHEADS = {
    "pools": {
        "web": connections(3300, 8, 2.3),
        "mobile": connections(4600, 8, 2.3),
        "cash": connections(500, 8, 3),
        "calls": connections(100, 20, 4),
        "payments": connections(1450, 52, 1.5),
        "credit": connections(50, 312, 2),
        "reports": connections(20, 3000, 1.45),
    },
    "services": {
        "fraud": {"timeout": "600 ms", "breaker": True, "without": "later"},
        "bureau": {"timeout": "0.9 s", "breaker": True, "without": "later"},
    },
}
