"""As few backups as the objectives allow, and applications that restart to find the new primary."""

from datetime import date, timedelta

STORES = {
    "accounts": {"standby": True, "copies": "24 h", "log": True},
    "transactions": {"standby": True, "copies": "24 h", "log": True},
    "sessions": {"copies": "7 min"},
    "configuration": {"copies": "40 min"},
    "analytics": {"copies": "20 h"},
}

RECOVERY = {
    "server": {"check": "4 s", "misses": 8, "decides": "controller", "fence": True, "clients": "restart"},
    "region": {
        "check": "15 s",
        "misses": 4,
        "decides": "controller",
        "fence": True,
        "clients": "address",
        "witness": True,
    },
    "confirmed": "either",
    "reconcile": True,
}

FAILBACK = ["save", "follow", "stop", "compare", "promote", "send"]


def every(test, days, first, times):
    return [(test, str(first + timedelta(days=days * number))) for number in range(times)]


# All of them on Wednesdays. The disaster comes between two planned takeovers.
CALENDAR = [
    *every("restore", 28, date(2027, 1, 6), 13),
    *every("region", 91, date(2027, 1, 27), 4),
    ("disaster", "2027-06-09"),
]
