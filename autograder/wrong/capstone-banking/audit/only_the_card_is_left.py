"""The words around a card are dropped."""

CHECK = "audit.fields"
REPLACE = [
    ('" ".join(event[key].splitlines())', 're.sub(r".*?(\\d{13,19}).*", r"\\1", " ".join(event[key].splitlines()))')
]
