"""A limit need not be whole dollars."""

CAP = {
    "balances": {"changes": "$202.50", "answers": True, "merge": "add"},
    "history": {"changes": "accept", "answers": True, "merge": "all"},
    "preferences": {"changes": "accept", "answers": True, "merge": "last"},
    "fraud": {"changes": "accept", "answers": True, "merge": "add"},
    "audit": {"changes": "accept", "answers": False, "merge": "all"},
}
