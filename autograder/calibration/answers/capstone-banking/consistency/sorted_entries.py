"""Sorts the entries of a field, and takes the last one."""

CONSISTENCY = dict.fromkeys(("withdrawal", "credit limit"), "primary")
CONSISTENCY |= dict.fromkeys(("balance shown", "profile", "offers", "statistics"), "Session")


def merge(one, other):
    merged = {}
    for field in {*one, *other}:
        entries = [version[field] for version in (one, other) if field in version]
        entries.sort(key=lambda entry: repr(entry["value"]), reverse=True)
        entries.sort(key=lambda entry: entry["at_s"])
        entries.sort(key=lambda entry: (entry["by"] != "system") + (entry["by"] == "admin"))
        merged[field] = entries[-1]
    return merged
