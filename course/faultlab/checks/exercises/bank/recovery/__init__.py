"""Backups, failover, and drills."""
