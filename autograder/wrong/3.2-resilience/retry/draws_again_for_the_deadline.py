"""Compares one random wait with the deadline, and sleeps another."""

CHECK = "retry.deadline"
REPLACE = [("+ wait_s >", "+ self._wait_after(attempt, error) >")]
