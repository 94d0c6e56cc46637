"""The questions in another order, and the nodes as frozen sets."""

PREDICTION = {
    "next_leader": 32,
    "returner": frozenset("ADE"),
    "outage": 29,
    "split_brain": frozenset("AB"),
    "electable": frozenset("A"),
    "terms": 6,
    "entry": frozenset("BC"),
    "first_leader": 12,
}
