"""The payment breaker, retries, and bulkheads."""
