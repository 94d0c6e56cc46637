"""Gives the two small databases full backups and a log instead of a chain, and tests the transactions daily."""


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
            entry("log", "other_region", "30 s", "30 days", "infrequent"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
        "profiles": [
            entry("full", "other_region", "1 day", "30 days", "instant"),
            entry("log", "other_region", "15 min", "30 days", "infrequent"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
        "documents": [
            entry("incremental", "other_region", "2 h", "30 days", "instant"),
            entry("incremental", "other_zone", "12 h", "30 days", "instant"),
            entry("incremental", "other_region", "30 days", "7 years", "deep"),
            entry("incremental", "other_zone", "30 days", "7 years", "deep"),
        ],
        "audit_log": [
            entry("incremental", "other_region", "12 h", "42 days", "deep"),
            entry("incremental", "other_zone", "1 day", "42 days", "deep"),
            entry("full", "other_region", "30 days", "7 years", "deep"),
        ],
    },
    "first_action": dict.fromkeys(("zone", "region"), "failover")
    | dict.fromkeys(("deletion", "corruption", "ransomware"), "restore"),
    "restore_tests": {"transactions": "1 day", "profiles": "1 week", "documents": "1 week", "audit_log": "1 week"},
    "alerts": {"transactions": "3 min", "profiles": "30 min", "documents": "3 h", "audit_log": "14 h"},
}
