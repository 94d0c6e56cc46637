"""Keeps a stamp under the name of the node that passed it on."""

CHECK = "cap_register.ap_last_writer"
REPLACE = [
    (
        "self.learn(ctx, message)",
        "news = {k: e for k, e in message.items() if e[0] > self.store.get(k, NOTHING)[0]}\n        pass",
    ),
    ("        pass", "        self.store |= {k: ((s[0], sender), v) for k, (s, v) in news.items()}"),
]
