"""The runbook for the on-call drills."""
