"""Worst-case data loss and downtime."""
