"""Only the first item with a conflict is reported."""

CHECK = "cart.conflicts"
REPLACE = [
    (
        "return {item: sorted(",
        "wanted = dict([pair for pair in wanted.items() if len(pair[1]) > 1][:1])\n        return {item: sorted(",
    )
]
