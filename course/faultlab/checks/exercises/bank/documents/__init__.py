"""The architecture, the runbook, and the test plan."""
