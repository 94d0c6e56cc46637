"""Times in Russian, a proxy for both failovers, and restores on Thursdays."""

from datetime import date, timedelta

STORES = {
    "accounts": {"standby": True, "copies": "1 день", "log": True},
    "transactions": {"standby": True, "copies": "1 день", "log": True},
    "sessions": {"copies": "6 мин"},
    "configuration": {"copies": "полчаса"},
    "analytics": {"copies": "12 ч"},
}

RECOVERY = {
    "server": {"check": "10 с", "misses": 4, "decides": "controller", "fence": True, "clients": "proxy"},
    "region": {
        "check": "10 с",
        "misses": 6,
        "decides": "controller",
        "fence": True,
        "clients": "proxy",
        "witness": True,
    },
    "confirmed": "either",
    "reconcile": True,
}

FAILBACK = ["save", "follow", "stop", "compare", "promote", "send"]
CALENDAR = [("restore", str(date(2027, 1, 14) + timedelta(weeks=4 * n))) for n in range(13)]
CALENDAR += [("region", day) for day in ("2027-02-02", "2027-05-04", "2027-08-03", "2027-11-02")]
CALENDAR += [("disaster", "2027-05-18")]
