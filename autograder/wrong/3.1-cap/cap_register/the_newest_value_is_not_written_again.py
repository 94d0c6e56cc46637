"""Skips a write of the newest value, which a single node may have."""

CHECK = "cap_register.cp_reads"
REPLACE = [
    (
        'return call[0] == "write" or',
        'if call[0] == "write":\n            return max(answers.values())[1] != call[2]\n        return',
    )
]
