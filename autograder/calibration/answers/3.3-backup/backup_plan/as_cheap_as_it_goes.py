"""Uses chains wherever they're allowed, and the cheapest storage class that's fast enough for each dataset."""


def entry(kind, location, interval, retention, storage_class):
    settings = {"interval": interval, "retention": retention, "storage_class": storage_class}
    is_immutable = location == "other_region" or storage_class == "deep"
    return {"kind": kind, "location": location, "immutable": is_immutable, **settings}


BACKUP_PLAN = {
    "backups": {
        "transactions": [
            {"kind": "standby", "location": "other_zone", "synchronous": True},
            {"kind": "standby", "location": "other_region"},
            entry("full", "other_region", "1 day", "30 days", "instant"),
            entry("log", "other_region", "2 min", "35 days", "instant"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
        "profiles": [
            entry("incremental", "other_region", "3 h", "35 days", "instant"),
            entry("incremental", "other_zone", "1 day", "35 days", "instant"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
        "documents": [
            entry("incremental", "other_region", "3 h", "35 days", "instant"),
            entry("incremental", "other_zone", "1 day", "35 days", "instant"),
            entry("incremental", "other_region", "30 days", "7 years", "deep"),
            entry("incremental", "other_zone", "30 days", "7 years", "deep"),
        ],
        "audit_log": [
            entry("incremental", "other_region", "20 h", "100 days", "deep"),
            entry("incremental", "other_zone", "1 day", "100 days", "deep"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
    },
    "first_action": dict.fromkeys(("zone", "region"), "failover")
    | dict.fromkeys(("deletion", "corruption", "ransomware"), "restore"),
    "restore_tests": {
        "transactions": "1 week",
        "profiles": "1 month",
        "documents": "1 month",
        "audit_log": "quarterly",
    },
    "alerts": {"transactions": "4.5 min", "profiles": "3.8 h", "documents": "3.8 h", "audit_log": "22 h"},
}
