"""A calendar that is computed, and patient failure detection."""

import datetime

STORES = {
    "accounts": {"standby": True, "copies": "daily", "log": True},
    "transactions": {"standby": True, "copies": "12 h", "log": True},
    "sessions": {"log": True, "copies": "1 day"},
    "configuration": {"log": True, "copies": "1 day"},
    "analytics": {"copies": "960 min"},
}
RECOVERY = {
    "server": {"check": "10 s", "misses": 4, "decides": "controller", "fence": True, "clients": "proxy"},
    "region": {
        "check": "20 s",
        "misses": 4,
        "decides": "controller",
        "fence": True,
        "clients": "proxy",
        "witness": True,
    },
    "confirmed": "either",
    "reconcile": True,
}
FAILBACK = ("save", "follow", "stop", "compare", "promote", "send")


def days(first, apart):
    day = datetime.date.fromisoformat(first)
    while day.year == 2027:
        yield day.isoformat()
        day += datetime.timedelta(apart)


CALENDAR = [("restore", day) for day in days("2027-01-05", 28)]
CALENDAR += [("region", day) for day in days("2027-01-26", 91)]
CALENDAR.append(["disaster", "2027-03-09"])
