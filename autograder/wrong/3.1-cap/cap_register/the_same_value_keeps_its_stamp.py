"""Keeps a higher stamp only if the value changes."""

CHECK = "cap_register.cp_reads"
REPLACE = [
    (
        "SOLUTION\n        if stamp > self.store.get(key, NOTHING)[0]",
        "SOLUTION\n        if stamp > self.store.get(key, NOTHING)[0] and value != self.store.get(key, NOTHING)[1]",
    )
]
