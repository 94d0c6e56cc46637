"""The copy is at hand, and the log that it needs comes after twelve hours."""

CHECK = "backup_plan.transactions"
REPLACE = [('"every": "1 min",', '"every": "1 min", "store": "deep",')]
