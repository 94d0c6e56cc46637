"""Writes what it is sent to the disk, even if that is older."""

CHECK = "cap_register.cp_memory"
REPLACE = [
    (
        '\n            ctx.disk["store"] = self.store',
        '\n        ctx.disk["store"] = {**self.store, key: (stamp, value)}',
    )
]
