"""A calendar that is computed, and patient failure detection."""

import datetime

STORES = {
    "accounts": {"standby": True, "copies": "weekly", "log": True},
    "transactions": {"standby": True, "copies": "2 days", "log": True},
    "sessions": {"standby": True},
    "configuration": {"log": True, "copies": "1 day"},
    "analytics": {"copies": "720 min"},
}
RECOVERY = {
    "server": {"check": "10 s", "misses": 4, "decides": "person", "fence": True, "clients": "proxy"},
    "region": {
        "check": "20 s",
        "misses": 4,
        "decides": "controller",
        "fence": True,
        "clients": "restart",
        "witness": True,
    },
    "confirmed": "zone",
    "reconcile": True,
}
FAILBACK = ("save", "follow", "stop", "compare", "promote", "send")


def days(first, apart):
    day = datetime.date.fromisoformat(first)
    while day.year == 2027:
        yield day.isoformat()
        day += datetime.timedelta(apart)


CALENDAR = [("restore", day) for day in days("2027-01-04", 28)]
CALENDAR += [("region", day) for day in days("2027-01-26", 91)]
CALENDAR.append(["disaster", "2027-09-07"])
