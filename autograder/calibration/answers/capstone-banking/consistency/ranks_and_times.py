"""The entries are compared by rank and time."""

CONSISTENCY = {
    "withdrawal": "primary",
    "credit limit": "primary",
    "balance shown": "session",
    "profile": "session",
    "offers": "any",
    "statistics": "any",
}


def merge(one, other):
    ranks = {"system": 0, "user": 1, "admin": 2}

    def weight(entry):
        return ranks[entry["by"]], entry["at_s"], repr(entry["value"])

    profile = dict(one)
    for field, entry in other.items():
        if field not in profile or weight(entry) > weight(profile[field]):
            profile[field] = entry
    return profile
