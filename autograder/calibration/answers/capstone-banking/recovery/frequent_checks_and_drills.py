"""Health checks every few seconds, frequent backups of the ledger, weekly restores, and quarterly disasters."""

from datetime import date, timedelta

STORES = {
    "accounts": {"standby": True, "backup_interval": "4 h", "wal_archive": True},
    "transactions": {"standby": True, "backup_interval": "6 h", "wal_archive": True},
    "sessions": {"backup_interval": "6 h", "wal_archive": True},
    "configuration": {"standby": True, "backup_interval": "15 min"},
    "analytics": {"backup_interval": "18 h"},
}
RECOVERY = {
    "server": {
        "check_interval": "2.5 s",
        "failure_threshold": 10,
        "trigger": "automatic",
        "fence": True,
        "redirect": "dns",
    },
    "region": {
        "check_interval": "5 s",
        "failure_threshold": 10,
        "trigger": "automatic",
        "fence": True,
        "redirect": "proxy",
        "witness": True,
    },
    "sync_standby": "either",
    "reconcile": True,
}
FAILBACK = ["export", "resync", "stop_writes", "verify", "promote", "redirect"]


def every(weeks, kind, first, count):
    return [(kind, str(first + timedelta(weeks=weeks * n))) for n in range(count)]


CALENDAR = [
    *every(1, "restore", date(2027, 1, 5), 52),
    *every(12, "failover", date(2027, 1, 19), 3),
    ("failover", "2027-10-12"),
    *every(12, "disaster", date(2027, 2, 9), 4),
]
