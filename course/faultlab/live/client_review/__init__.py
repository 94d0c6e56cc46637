"""Runs the user's HTTP client against misbehaving servers, and explains what it does wrong. See docs/test-client.md.

`review.py` is the entry point. `runner.py` makes a call for each of the `scenarios.py`, each with its own process and
`server.py`. `judge.py` sees nothing but the resulting `observations.py`, and `report.py` presents its findings.
"""
