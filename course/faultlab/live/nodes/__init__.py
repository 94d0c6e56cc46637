"""Run `Node` classes as real processes. Start with `cluster.py`."""
