"""Spends no token after a Retry-After."""

CHECK = "retry.budget"
REPLACE = [("not self._budget.spend()", 'not getattr(error, "retry_after_s", None) and not self._budget.spend()')]
