"""The critical path of a runbook."""
