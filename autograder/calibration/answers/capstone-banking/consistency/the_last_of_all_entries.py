"""All entries are sorted by what they weigh, and the last one for a field counts."""

CONSISTENCY = dict.fromkeys(["withdrawal", "credit limit"], "primary")
CONSISTENCY |= dict.fromkeys(["balance shown", "profile"], "session")
CONSISTENCY |= dict.fromkeys(["offers", "statistics"], "any")

RANKS = ["system", "user", "admin"]


def merge(one, other):
    entries = sorted([*one.items(), *other.items()], key=repr)
    entries.sort(key=lambda item: (RANKS.index(item[1]["by"]), item[1]["at_s"]))
    return dict(entries)  # of two entries for a field, the last one counts
