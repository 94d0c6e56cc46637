"""Checks and solutions for the ungraded steps of exercise 3.4: the lease, the lag guard, and the cleanup."""
