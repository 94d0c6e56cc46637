"""One dict that is saved whole, and a queue; answers are told apart by the round in which their question went out."""


class PaymentBreaker:
    def __init__(self, store):
        self.store = store
        self.data = store.load() or {"queue": [], "sent": {}, "failures": [], "open_until": None, "round": 0}
        # what was out will not be answered any more: ask
        for payment in self.data["sent"]:
            self.data["queue"].append(["ask", payment])
        self.data["sent"] = {}

    def start(self, count):
        """Takes up to `count` actions off the queue, and saves them before they go out."""
        data = self.data
        actions = data["queue"][:count]
        data["queue"] = data["queue"][count:]
        for what, payment in actions:
            data["sent"][payment] = [what, data["round"]]
        self.store.save(data)
        return [(what, payment) for what, payment in actions]

    def pay(self, now_s, payment):
        if self.data["open_until"] is None:
            self.data["queue"].insert(0, ["send", payment])
            return self.start(1)
        self.data["queue"].append(["send", payment])
        return self.start(0)

    def answer(self, now_s, payment, answer):
        data = self.data
        what, round_ = data["sent"].pop(payment)
        if answer == "unpaid" or (answer == "error" and what == "send"):
            data["queue"].append(["send", payment])
        elif answer != "paid":
            data["queue"].append(["ask", payment])

        if round_ == data["round"]:
            failed = answer in ("error", "timeout")
            if data["open_until"] is not None:  # the answer to the probe
                if failed:
                    self.open(now_s)
                else:
                    data["open_until"] = None
            elif failed:
                data["failures"] = [t for t in data["failures"] if now_s - t < 30] + [now_s]
                if len(data["failures"]) >= 5:
                    self.open(now_s)
        return self.start(0)

    def open(self, now_s):
        self.data["open_until"] = now_s + 60
        self.data["failures"] = []
        self.data["round"] += 1

    def tick(self, now_s):
        data = self.data
        if data["open_until"] is None:
            return self.start(5)
        probing = any(round_ == data["round"] for what, round_ in data["sent"].values())
        if now_s >= data["open_until"] and not probing:
            return self.start(1)
        return []


def database_retry(write, error, attempt, chance):
    attempts = {"connection": 5, "deadlock": 3, "timeout": 1 if write else 2}.get(error, 1)
    if attempt >= attempts:
        return None
    return chance * 0.1 * 2 ** (attempt - 1)


BULKHEADS = {
    "pools": {"web": 60, "mobile": 85, "cash": 12, "calls": 8, "payments": 110, "credit": 35, "reports": 90},
    "services": {
        "fraud": {"timeout": "300 мс", "breaker": True, "without": "later"},
        "bureau": {"timeout": "1 с", "breaker": True, "without": "later"},
    },
}
