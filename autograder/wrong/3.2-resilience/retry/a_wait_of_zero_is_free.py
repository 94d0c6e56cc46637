"""Spends no token if the wait is 0."""

CHECK = "retry.budget"
REPLACE = [("not self._budget.spend()", "wait_s and not self._budget.spend()")]
