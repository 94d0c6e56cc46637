"""Backs up every dataset to the second region, and keeps a shorter chain in the second zone."""


def entry(kind, location, interval, retention, storage_class):
    settings = {"interval": interval, "retention": retention, "storage_class": storage_class}
    is_immutable = location == "other_region" or storage_class == "deep"
    return {"kind": kind, "location": location, "immutable": is_immutable, **settings}


BACKUP_PLAN = {
    "backups": {
        "transactions": [
            {"kind": "standby", "location": "other_zone", "synchronous": True},
            {"kind": "standby", "location": "other_region"},
            entry("full", "other_region", "1 day", "28 days", "instant"),
            entry("log", "other_region", "1 min", "28 days", "instant"),
            entry("incremental", "other_zone", "1 day", "14 days", "instant"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
        "profiles": [
            entry("incremental", "other_zone", "2 h", "14 days", "standard"),
            entry("incremental", "other_region", "2 h", "28 days", "instant"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
        "documents": [
            entry("incremental", "other_region", "3 h", "28 days", "instant"),
            entry("incremental", "other_zone", "1 day", "14 days", "instant"),
            entry("incremental", "other_region", "30 days", "7 years", "deep"),
            entry("incremental", "other_zone", "30 days", "7 years", "deep"),
        ],
        "audit_log": [
            entry("incremental", "other_region", "6 h", "28 days", "instant"),
            entry("incremental", "other_zone", "1 day", "14 days", "instant"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
    },
    "first_action": dict.fromkeys(("zone", "region"), "failover")
    | dict.fromkeys(("deletion", "corruption", "ransomware"), "restore"),
    "restore_tests": {"transactions": "3 days", "profiles": "1 week", "documents": "1 week", "audit_log": "10 days"},
    "alerts": {"transactions": "4 min", "profiles": "3 h", "documents": "3.6 h", "audit_log": "8 h"},
}
