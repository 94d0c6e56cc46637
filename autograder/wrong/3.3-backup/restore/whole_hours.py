"""Backups of the same hour count as equally new."""

CHECK = "restore.newest"
REPLACE = [('backup: backup["state"]', 'backup: int(backup["state"])')]
