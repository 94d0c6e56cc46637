"""Of two writes with one number the greater value wins."""

CHECK = "cap_register.ap_last_writer"
REPLACE = [
    (
        "items():\n            if stamp > self.store.get(key, NOTHING)[0]",
        "items():\n"
        "            if key not in self.store or (stamp[0], value) > (self.store[key][0][0], self.store[key][1])",
    )
]
