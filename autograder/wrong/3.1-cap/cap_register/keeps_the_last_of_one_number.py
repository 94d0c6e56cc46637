"""Of two stamps with one number it keeps the one that comes last."""

CHECK = "cap_register.cp_reads"
REPLACE = [
    (
        "SOLUTION\n        if stamp > self.store.get(key, NOTHING)[0]",
        "SOLUTION\n        if stamp[0] >= self.store.get(key, NOTHING)[0][0]",
    )
]
