"""What `CAP` may lose in a partition."""

OVERDRAFT_BUDGET_USD = 9_500  # the board's cap, less a reserve, because the accidental overdrafts are an estimate
